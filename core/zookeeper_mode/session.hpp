#pragma once

// BrokerSession: a broker's session with ZooKeeper. It opens a new one when the old one has
// expired, and sends many requests without waiting for the reply to each.

#include "core/runtime/gate.hpp"
#include "core/zookeeper/client/client.hpp"

#include <set>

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
    // that do no harm if they are executed twice. If an ACL denies a list of children, it logs that
    // once, and repeats the requests until the ACL allows it.
    void send_until_answered(std::vector<Request> requests, Done done);

    // Ends the session. Nothing is repeated or reported afterwards.
    void close(UniqueFunction<void()> done);

    // `report` is called if the next login fails, instead of a line in the log.
    void on_login_failure(UniqueFunction<void(std::string why)> report) {
        login_failed_ = std::move(report);
    }

    SessionId id() const { return client_->session(); }

private:
    // Requests that are sent again together, after a delay.
    struct Retries {
        Duration delay;
        std::vector<runtime::Task> tasks = {};
        runtime::Timer timer = {};
    };

    void open();
    void report_login(const std::string& why);
    bool note_denied_lists(const std::vector<Request>& requests, const Replies& replies);
    void retry_later(Retries& retries, std::vector<Request> requests, Done done);

    const runtime::Runtime& runtime_;
    ClientOptions options_;
    Renewed renewed_;
    UniqueFunction<void(const WatchEvent&)> on_event_;
    UniqueFunction<void(std::string)> login_failed_;
    bool is_login_reported_ = false;  // since the last one that succeeded
    std::unique_ptr<Client> client_;
    std::unique_ptr<Client> expired_;  // still has to fail its requests
    Retries unanswered_{Duration::milliseconds(50)};
    Retries denied_{Duration::seconds(1)};
    std::set<std::string> denied_paths_;  // were logged, and have not been listed since
    runtime::Gate gate_;
};

}  // namespace glasslog::zookeeper::kafka
