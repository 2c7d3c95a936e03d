#pragma once

// ClientLinks: the sockets of a server's clients. It passes their frames to the Member when that is
// ready for them, and writes its outputs, those of one turn of the executor together. A client that
// does not read is not read either; if events pile up for it, its connection is closed.

#include "core/rpc/frame_buffer.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/zookeeper/member/member.hpp"
#include "core/zookeeper/server/config.hpp"

#include <list>

namespace glasslog::zookeeper {

class ClientLinks {
public:
    struct Owner {
        UniqueFunction<void(MemberEffects)> execute;  // must call write() with them
        UniqueFunction<std::string(std::string_view word)> answer_word;
    };

    ClientLinks(const runtime::Runtime& runtime, const Config& config, Member& member, Owner owner);
    ~ClientLinks();

    // secure: null for plain TCP. Returns the bound endpoint.
    Expected<runtime::Endpoint, IoError> listen(const runtime::Endpoint& endpoint,
                                                runtime::Transport* secure);

    // Executes the outputs and the closings. The reply to a reconfig, and all that follows it on
    // its connection, is held until release().
    void write(MemberEffects& effects);

    void release();

    // When the last held reply was written; empty if no reply is held.
    std::optional<Instant> held_at() const { return held_at_; }

    // Closes the listeners and all connections.
    void stop();

private:
    struct Port {
        std::unique_ptr<runtime::Listener> listener;
        runtime::Timer retry = {};
    };

    enum class Phase : std::uint8_t { first_bytes, greeting, requests, closing };

    struct Link {
        ConnectionId id;
        std::unique_ptr<runtime::Connection> connection;
        rpc::FrameBuffer frames;
        Phase phase = Phase::first_bytes;
        std::vector<std::uint8_t> first_bytes = {};
        std::optional<Bytes> waiting = {};      // a frame for which the member is not ready
        std::vector<std::uint8_t> unsent = {};  // the output of this turn
        runtime::MessageTag tag = {};           // describes the first frame in `unsent`
        std::size_t counted_bytes = 0;          // its part of bytes_
        bool is_reading = false;
        runtime::Timer timer = {};  // closes it before the first frame, and after the last
    };

    void accept(Port& port);
    void admit(std::unique_ptr<runtime::Connection> connection);
    Link* find(ConnectionId id);
    void read(Link& link);
    void received(ConnectionId id, Expected<Bytes, IoError> chunk);
    void begin(Link& link, const Bytes& chunk);
    void advance(ConnectionId id);
    std::optional<Bytes> pass_frame(Link& link);
    void flush(Link& link);
    void settle_soon(ConnectionId id);
    void settle();
    void count_bytes(Link& link);
    void limit_memory();
    void close(Link& link, const std::string& reason);
    void drop(ConnectionId id, const std::string& reason);

    const runtime::Runtime& runtime_;
    const Config& config_;
    Member& member_;
    Owner owner_;
    std::list<Port> ports_;
    std::map<ConnectionId, Link> links_;
    std::map<std::string, std::size_t> count_by_host_;
    std::set<ConnectionId> unsettled_;  // have something to send, or may be able to continue
    std::set<ConnectionId> blocked_;    // wait for the writes of other connections
    std::size_t bytes_ = 0;             // in the buffers of all links
    std::set<ConnectionId> held_;
    std::optional<Instant> held_at_;
    bool is_settling_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::zookeeper
