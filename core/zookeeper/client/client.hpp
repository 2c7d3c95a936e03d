#pragma once

// Client: one ZooKeeper session, with any ensemble. It connects to one server after another until
// one accepts the session and the login, sends pings, and sets its watches again after a
// reconnection.
//
//   connecting <──> connected ──> closed
//        └──> expired                         A new session needs a new Client.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/unique_function.hpp"
#include "core/protocol/sasl.hpp"
#include "core/runtime/runtime.hpp"
#include "core/zookeeper/wire/messages.hpp"

#include <memory>

namespace glasslog::zookeeper {

// A connection string: "zoo1:2181,zoo2/kafka". All paths of a client are relative to its chroot.
struct Ensemble {
    std::vector<runtime::Endpoint> servers;
    std::string chroot;  // "/kafka", or empty
};

// The default port is 2181. InputError::where is left empty.
Expected<Ensemble, InputError> parse_ensemble(std::string_view text);

struct ClientOptions {
    Ensemble ensemble;
    Duration session_timeout = Duration::seconds(18);  // the server may change it
    std::vector<std::string> digest_credentials;       // "user:password"
    protocol::SaslLogin login = {};                    // empty: no SASL
    // If set, gives each new znode its ACL. The path is relative to the chroot.
    std::function<std::vector<Acl>(std::string_view path)> acl_for = {};
    std::size_t in_flight_count_max = 1'000;
    std::size_t queued_count_max = 1'000'000;  // further requests fail with Error::throttled
    std::size_t reply_bytes_max = 64U << 20;
};

enum class SessionState : std::uint8_t { connecting, connected, expired, closed };

const char* name(SessionState state);

struct ClientListener {
    UniqueFunction<void(SessionState)> on_state;
    UniqueFunction<void(const WatchEvent&)> on_event;
    // The client remains in the state connecting, and tries again.
    UniqueFunction<void(const std::string& why)> on_login_failed = {};
};

// Replies, events and states are reported in the order in which the server sent them, never inside
// a call. A callback may destroy the client.
class Client {
public:
    using Done = UniqueFunction<void(Reply)>;

    // Begins to connect. Destroying the client leaves the session to expire.
    Client(const runtime::Runtime& runtime, ClientOptions options, ClientListener listener);
    ~Client();
    Client(const Client&) = delete;
    Client& operator=(const Client&) = delete;

    // Requests are sent in order; they wait while the client is connecting. If the connection is
    // lost, all requests, sent or not, fail with connection_loss, and are not retried: a write may
    // have been executed. After the end of the session they fail with session_expired.
    void send(Request request, Done done);

    // Ends the session, which deletes its ephemeral znodes. `done` runs when the server has
    // confirmed this, or as soon as the client has no connection.
    void close(UniqueFunction<void()> done);

    SessionState state() const;

    // Returns no_session before the first connection.
    SessionId session() const;

    // Returns the timeout that the server has granted.
    Duration session_timeout() const;

    // Returns the newest zxid in a reply to a request of the program.
    Zxid last_zxid_seen() const;

    // Returns the server of the current or last connection.
    const runtime::Endpoint& server() const;

    // Why the last connection failed or ended, with the server's address; empty if none has.
    const std::string& last_failure() const;

private:
    class Session;
    std::unique_ptr<Session> session_;
};

}  // namespace glasslog::zookeeper
