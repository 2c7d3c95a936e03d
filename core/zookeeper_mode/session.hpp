#pragma once

// BrokerSession: a broker's session with ZooKeeper. It opens a new one when the old one has
// expired, and sends many requests without waiting for the reply to each.

#include "core/runtime/gate.hpp"
#include "core/zookeeper/client/client.hpp"

namespace glasslog::zookeeper::kafka {

using Replies = std::vector<Reply>;

// A getData for each name below `parent`.
std::vector<Request> read_children(std::string_view parent,
                                   const std::vector<std::string>& names,
                                   Watch watch = Watch::no);

class BrokerSession {
public:
    using Done = UniqueFunction<void(Replies)>;

    // Called after the session has expired. The new session has no watches and no ephemeral znodes.
    using Renewed = UniqueFunction<void()>;

    BrokerSession(const runtime::Runtime& runtime,
                  ClientOptions options,
                  Renewed renewed,
                  UniqueFunction<void(const WatchEvent&)> on_event);

    // Sends the requests once, in order. `done` gets a reply for each.
    void send(std::vector<Request> requests, Done done);

    // Repeats all requests if the connection or the session was lost. For reads, and for writes
    // that do no harm if they are executed twice.
    void send_until_answered(std::vector<Request> requests, Done done);

    // Ends the session. Nothing is repeated or reported afterwards.
    void close(UniqueFunction<void()> done);

    SessionId id() const { return client_->session(); }

private:
    void open();

    const runtime::Runtime& runtime_;
    ClientOptions options_;
    Renewed renewed_;
    UniqueFunction<void(const WatchEvent&)> on_event_;
    std::unique_ptr<Client> client_;
    std::unique_ptr<Client> expired_;  // still has to fail its requests
    std::vector<runtime::Task> retries_;
    runtime::Timer retry_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::zookeeper::kafka
