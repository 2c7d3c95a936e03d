#pragma once

// The server of one reactor: accepts connections, reads frames, passes requests to a Handler, and
// sends the responses of each connection in the order of its requests. ServerLimits limits the
// memory that clients can use.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/payload.hpp"
#include "core/base/time.hpp"
#include "core/base/time_histogram.hpp"
#include "core/base/unique_function.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/security.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/frame.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::rpc {

struct MemoryAccount;

class TimeShares;

// Limits of one reactor.
struct ServerLimits {
    // Further connections are closed. Descriptors are limited, so a tenant within its share
    // (core/base/tenants.hpp) does not exceed this, but replaces a connection of the heaviest.
    std::size_t connection_count_max = settings::max_connections.default_value;
    std::size_t request_bytes_max = settings::socket_request_max_bytes.default_value;

    // The most requests of one connection that the handler may leave unanswered. Further frames are
    // not read. Only requests that Handler::may_overlap permits are unanswered together. A Fetch
    // overlaps with no later request, because it may return megabytes.
    std::size_t in_flight_count_max = 16;

    // While a connection has more bytes of unsent responses, none of its requests is read or passed
    // to the handler. Otherwise a client that sends requests and never reads could fill the memory.
    std::size_t response_queue_bytes_max = 1024 * 1024;

    // The largest response, without its header. A longer one closes the connection, because the
    // length of a frame is an int32.
    std::size_t answer_frame_bytes_max = INT32_MAX - 1024;

    // For all connections: responses that are not yet sent. A Fetch reads at most
    // answer_bytes_left(). While less than half is left, a connection gets its next response only
    // after the previous one was sent, and a connection without progress for `stall_max` is closed.
    // This limits the memory for clients that do not read, at little cost for those that do.
    // Other responses are built whatever is left: beyond four times the limit, a large one closes
    // its connection.
    std::size_t answer_bytes_max = 32 * 1024 * 1024;

    // For all connections: unanswered requests and unsent responses (queued.max.request.bytes).
    // When it is used up, only tenants within their share (core/base/tenants.hpp) and connections
    // that use almost no memory continue. Those that use most are then closed if they make no
    // progress for `stall_max`. Beyond their share, they also must not take `transfer_time_max` for
    // one request or response, after which clients give up by default. At least request_bytes_max.
    std::size_t memory_bytes_max = 128 * 1024 * 1024;
    Duration stall_max = Duration::seconds(5);
    Duration transfer_time_max = Duration::seconds(30);

    // Further memory for the requests that others wait for, such as the Fetch of a follower that
    // ends the wait of Produce requests: any Fetch, AddPartitionsToTxn and WriteTxnMarkers, and all
    // but Produce on a protected listener. A connection gets it for one request at a time, of at
    // most a quarter of this size.
    std::size_t reserve_bytes_max = 16 * 1024 * 1024;

    // Closes a connection without traffic and without an unanswered request.
    Duration idle_max = settings::connections_max_idle.default_value;

    // Names of the listeners that the cluster itself needs. At connection_count_max, a connection
    // to one of them replaces the least recently used one, as in Kafka (KIP-402).
    std::vector<std::string> protected_listeners = {};

    // Names of the listeners with SASL. A connection is a *stranger* during the handshake of TLS,
    // and at these listeners until a response accepts its login. It has one small request at a
    // time, is closed after `login_time_max`, and does not count for connection_count_max. At
    // `stranger_count_max`, a new one replaces the oldest from the address that has most.
    std::vector<std::string> login_listeners = {};
    Duration login_time_max = Duration::seconds(10);
    // Limits the size of a request before the login.
    std::size_t login_bytes_max = settings::sasl_server_max_receive_size.default_value;
    std::size_t stranger_count_max = 1'000;
};

// Totals since the start, for metrics, tests and the window.
struct ServerCounters {
    std::uint64_t accepted_count = 0;
    std::uint64_t rejected_count = 0;  // closed because of connection_count_max, or by the handler
    std::uint64_t idle_closed_count = 0;  // connections.max.idle.ms
    std::uint64_t stall_closed_count = 0;
    std::uint64_t garbage_closed_count = 0;  // invalid frame length or header
    std::uint64_t request_count = 0;
    std::uint64_t response_count = 0;
    std::uint64_t received_bytes = 0;
    std::uint64_t sent_bytes = 0;
    std::uint64_t memory_bytes_peak = 0;  // maximum of memory_bytes()
    std::map<protocol::ApiKey, TimeHistogram> request_times;
    std::map<std::pair<protocol::ApiKey, protocol::WireError>, runtime::Tally> errors;
};

// The connection of a request. Valid only during Handler::handle.
struct ConnectionFacts {
    std::uint64_t id = 0;  // runtime::Connection::id()
    std::string listener;  // name, as in `listeners`
    runtime::Endpoint local;
    runtime::Endpoint peer;
    Instant accepted_at = {};
    bool is_stranger = false;                 // see ServerLimits::login_listeners
    std::optional<std::string> subject = {};  // runtime::Connection::peer_subject()
};

// Sends the response to one request, once, during Handler::handle or later. Responses may be given
// in any order; the server sends them in the order of the requests. A responder must stay on the
// reactor of its connection. Destroying it without a response closes the connection. It has no
// effect after the connection or the server is closed.
class Responder {
public:
    // What a response means for a stranger.
    enum class Login : std::uint8_t {
        unchanged,
        accepted,
        rejected,    // closes the connection after this response
        bare_tokens  // after SaslHandshake v0: frames have no headers until the login has ended
    };

    struct Body {
        Payload bytes;
        std::int16_t error = 0;
        Login login = Login::unchanged;
    };

    struct NoAnswer {};

    struct Close {};

    using Answer = std::variant<Body, NoAnswer, Close>;

    using Deliver = UniqueFunction<void(Answer, Duration throttle_time, std::size_t charged_bytes)>;

    Responder() = default;

    // charged_bytes: the memory that the server counts in `account` for the request.
    Responder(Deliver deliver, MemoryAccount& account, std::size_t charged_bytes)
        : deliver_(std::move(deliver)), account_(&account), charged_bytes_(charged_bytes) {}

    Responder(Responder&&) noexcept = default;
    Responder& operator=(Responder&& other) noexcept;
    ~Responder();

    // body: encoded; the server adds length and header. error: the first WireError in the
    // body, for the trace and the metrics.
    void respond(Payload body, std::int16_t error = 0);

    // Responds to a connection that has yet to log in. A bare token arrives as the body of a
    // SaslAuthenticate.
    void respond(Payload body, Login login);

    // Sends no response and keeps the connection open, as Produce with acks=0 requires.
    void no_answer();

    // Closes the connection after the responses to earlier requests.
    void close_connection();

    // After this response, no request of the connection is handled for `time` (KIP-219). If it is
    // called several times, the longest time counts.
    void throttle(Duration time);

    Duration throttle_time() const { return throttle_time_; }

    // The memory that the server counts for the request: its frame, and what was decoded from it.
    std::size_t charged_bytes() const { return charged_bytes_; }

    // False after a response was given.
    bool is_open() const { return static_cast<bool>(deliver_); }

private:
    friend class Server;

    void give(Answer answer);

    Deliver deliver_;
    MemoryAccount* account_ = nullptr;  // valid while the responder is open
    std::size_t charged_bytes_ = 0;
    Duration throttle_time_;
};

// A received request. `body` shares the memory of the frame, which counts as used until the
// response is given. Code that stores bytes for longer must copy them.
struct Request {
    protocol::RequestHeader header;
    Bytes body;
    Instant received_at;
    runtime::EventId event;  // RequestReceived in the trace: second cause of a later response
    Responder responder;
    std::string tenant = {};
    std::size_t tenant_load = 0;  // the connections and unanswered requests of its tenant
};

// What the first bytes of a request state. It is not validated.
struct RequestKind {
    protocol::ApiKey key;
    protocol::Version version;
};

// Handles the requests of a reactor. Called for each frame with a valid header and a supported API,
// for each connection in order. The version may be unsupported.
class Handler {
public:
    virtual ~Handler() = default;

    // Called for each new connection within ServerLimits. False closes it.
    virtual bool admit(const ConnectionFacts& /*from*/) { return true; }

    // Lowers ServerLimits::connection_count_max for the listeners that are not protected.
    virtual std::size_t connection_count_max() const { return SIZE_MAX; }

    // Called after each new connection: how long the next one waits in the backlog of the listener.
    virtual Duration accept_delay(const std::string& /*listener*/) { return {}; }

    // Who pays for the memory of a connection. Called when it stops being a stranger.
    virtual std::string tenant_of(const ConnectionFacts& /*from*/) const { return {}; }

    virtual void handle(const ConnectionFacts& from, Request request) = 0;

    // True if `next` may be handled while an earlier request of its connection is unanswered;
    // otherwise it waits. A handler whose requests do not take effect inside handle() must override
    // this. The relation must be transitive: only the oldest unanswered request is compared.
    virtual bool may_overlap(RequestKind /*unanswered*/, RequestKind /*next*/) const {
        return true;
    }

    // Called once if another request arrives, or the peer closes the connection, while a Fetch of
    // this connection is unanswered. The handler should not let the Fetch wait any longer.
    virtual void interrupt(const ConnectionFacts& /*from*/) {}

    // A connection was closed. Never called during handle().
    virtual void closed(const ConnectionFacts& /*from*/) {}
};

class Server {
public:
    // `handler` must outlive the server.
    Server(const runtime::Runtime& runtime, const ServerLimits& limits, Handler& handler);
    ~Server();
    Server(const Server&) = delete;
    Server& operator=(const Server&) = delete;

    // Starts to accept connections. May be called for several listeners. Returns the bound
    // endpoint.
    Expected<runtime::Endpoint, IoError> listen(const runtime::ListenerConfig& config);

    // Stops accepting and reading, and closes each connection when all its responses are sent, at
    // the latest at `deadline`. Then runs `done`.
    void stop(Instant deadline, UniqueFunction<void()> done);

    // Counts further memory of a request, such as its decoded form, until it is answered.
    void charge(Responder& responder, std::size_t bytes);

    // Stops counting a request whose contents the handler does not keep. Required if the client
    // decides how long it waits: padded requests would use up the memory of all others.
    void discharge(Responder& responder);

    bool is_protected(const std::string& listener) const;
    std::size_t connection_count() const;

    // These count the connections that are not strangers: all of them, or those of one listener.
    std::size_t member_count() const;
    std::size_t member_count_at(const std::string& listener) const;

    // Bytes of unanswered requests and unsent responses, and the remaining part of
    // memory_bytes_max.
    std::size_t memory_bytes() const;
    std::size_t memory_bytes_left() const;

    // The part of memory_bytes() that open connections have received, but not yet passed to the
    // handler. It visits every connection.
    std::size_t buffered_bytes() const;

    // The remaining part of answer_bytes_max. Requests do not reduce it.
    std::size_t answer_bytes_left() const;

    // What the response to a client may use: what is left of both limits, or of its tenant's share.
    std::size_t room_for(const Responder& responder) const;

    // What the tenant of an open responder may use although others have used up the memory.
    std::size_t share_left(const Responder& responder) const;

    const ServerLimits& limits() const;
    const ServerCounters& counters() const;

    // For the work that the requests of other reactors cause on this one.
    TimeShares& time_shares();

private:
    class Reactor;  // the connections and their common state

    std::unique_ptr<Reactor> reactor_;
};

}  // namespace glasslog::rpc
