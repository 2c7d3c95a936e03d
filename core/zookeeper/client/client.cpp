#include "core/zookeeper/client/client.hpp"

#include "core/base/check.hpp"
#include "core/base/text/parse.hpp"
#include "core/rpc/frame_buffer.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/zookeeper/client/message_tag.hpp"
#include "core/zookeeper/wire/path.hpp"
#include "core/zookeeper/wire/watch_rules.hpp"

#include <algorithm>
#include <deque>
#include <set>
#include <utility>

namespace glasslog::zookeeper {
namespace {

constexpr std::uint16_t usual_port = 2181;

// Limits the paths in one setWatches request, as in ZooKeeper's own client.
constexpr std::size_t set_watches_bytes_max = 128U << 10;

// The pause after each round of failed connections doubles within these bounds.
constexpr Duration backoff_min = Duration::milliseconds(50);
constexpr Duration backoff_max = Duration::milliseconds(800);

}  // namespace

Expected<Ensemble, InputError> parse_ensemble(std::string_view text) {
    const auto reject = [](std::string what) {
        return Unexpected{InputError{"",
                                     std::move(what),
                                     "HOST:PORT,… and an optional path: zoo:2181/kafka",
                                     ""}};
    };
    Ensemble ensemble;
    const std::size_t slash = std::min(text.find('/'), text.size());
    const std::string_view chroot = trim(text.substr(slash));
    if (!chroot.empty() && !is_valid_path(chroot))
        return reject(fmt::format("'{}' is not a valid path", chroot));
    if (chroot != "/") ensemble.chroot = chroot;
    for (const std::string_view address : split_list(text.substr(0, slash), ',')) {
        std::string_view rest = address;
        const std::string_view host = take_host(rest);
        const auto port = rest.empty() ? std::optional(usual_port) : parse_port(rest.substr(1));
        if (host.empty() || !port) return reject(fmt::format("'{}' is not an address", address));
        ensemble.servers.push_back({std::string(host), *port});
    }
    if (ensemble.servers.empty()) return reject("no server is named");
    return ensemble;
}

const char* name(SessionState state) {
    return trace::spelling(static_cast<trace::SeenState>(state));
}

class Client::Session {
public:
    Session(const runtime::Runtime& runtime, ClientOptions options, ClientListener listener)
        : timeout(options.session_timeout),
          runtime_(runtime),
          options_(std::move(options)),
          listener_(std::make_shared<ClientListener>(std::move(listener))),
          frames_(options_.reply_bytes_max) {
        CHECK(!options_.ensemble.servers.empty());
        // Clients begin at different servers, which spreads the load.
        server_index_ = static_cast<std::size_t>(runtime_.random.draw("zookeeper-server", "") %
                                                 options_.ensemble.servers.size());
        connect();
    }

    void send(Request request, Done done) {
        Call call{std::move(request), std::move(done)};
        if (has_ended()) return fail(std::move(call), Error::session_expired);
        if (queued_.size() >= options_.queued_count_max)
            return fail(std::move(call), Error::throttled);
        if (options_.acl_for) choose_acl(call.request);
        add_chroot(call.request);
        queued_.push_back(std::move(call));
        send_queued();
    }

    void close(UniqueFunction<void()> done) {
        is_closing_ = true;
        if (state != SessionState::connected && !has_ended()) end(SessionState::closed);
        send({.op = OpCode::close_session}, [done = std::move(done)](Reply) mutable { done(); });
    }

    const runtime::Endpoint& server() const { return options_.ensemble.servers[server_index_]; }

    SessionState state = SessionState::connecting;
    SessionId id;
    Duration timeout;
    Zxid last_zxid;
    std::string last_failure;

private:
    // Paths in the request include the chroot. done: empty for the client's own requests.
    struct Call {
        Request request;
        Done done;
    };

    using Connected = Expected<std::unique_ptr<runtime::Connection>, IoError>;

    bool has_ended() const { return state >= SessionState::expired; }

    Instant now() const { return runtime_.clock.now(); }

    // --- the connection

    void connect() {
        CHECK(state == SessionState::connecting, "a session that has ended stays ended");
        const auto count = static_cast<std::int64_t>(options_.ensemble.servers.size());
        timer_ = runtime_.executor.at(now() + timeout / count, [this] { time_out(); });
        runtime_.transport.connect(server(), connection_gate_.wrap([this](Connected connected) {
            if (!connected) return lose_connection(connected.error());
            connection_ = std::move(*connected);
            const auto timeout_ms = std::min<std::int64_t>(timeout.milliseconds(), INT32_MAX);
            // Suppose that the ensemble is restored from a backup that has this session, but lacks
            // its last writes. The client would resume, and see those writes undone. With
            // `last_zxid`, a server refuses a client that has seen more than it has. The test
            // `AServerThatHasLostItsDataRefusesItsClients` checks it.
            const ConnectRequest request{last_zxid, std::int32_t(timeout_ms), id, password_, false};
            write({.op = OpCode::connect}, encode(request));
            read();
        }));
    }

    void write(const RequestHeader& header, const Bytes& frame) {
        std::vector<std::uint8_t> bytes;
        append_frame(bytes, frame.view());
        last_sent_ = now();
        // The read reports a broken connection.
        connection_->write(Bytes::from(std::move(bytes)),
                           tag_of(header, Sender::client),
                           [](const Expected<void, IoError>&) {});
    }

    void read() {
        frames_.read_from(*connection_,
                          SIZE_MAX,
                          connection_gate_.wrap([this](Expected<Bytes, IoError> chunk) {
                              if (!chunk) return lose_connection(chunk.error());
                              if (chunk->empty()) return lose_connection("closed by the server");
                              last_received_ = now();
                              frames_.append(std::move(*chunk));
                              if (const auto received = receive_frames(); !received)
                                  return lose_connection(received.error().c_str());
                              send_queued();
                              read();
                          }));
    }

    // The error says why the connection cannot be used any longer.
    Expected<void, std::string> receive_frames() {
        while (true) {
            const auto next = frames_.next();
            if (std::holds_alternative<rpc::FrameBuffer::NeedsMore>(next)) return {};
            const Bytes* const frame = std::get_if<Bytes>(&next);
            if (frame != nullptr && login_) {
                TRY(receive_login(frame->view()));
                continue;
            }
            const bool is_first = state == SessionState::connecting;
            if (frame == nullptr ||
                !(is_first ? receive_session(frame->view()) : receive_reply(frame->view())))
                return Unexpected{"invalid reply"};
        }
    }

    void drop_connection() {
        connection_gate_.close();
        timer_.cancel();
        login_ = {};
        // The connection is destroyed later, because its callback may be running.
        runtime_.executor.post([connection = std::move(connection_)] {});
        frames_ = rpc::FrameBuffer(options_.reply_bytes_max);
    }

    // After a pause, a reply can arrive in the same instant. The gate would keep it from the
    // program, but the simulator's checker would see it being read, and count it as received. So
    // the connection is destroyed at once, which is safe in a timer.
    void time_out() {
        connection_.reset();
        lose_connection("no answer");
    }

    void lose_connection(const char* why) {
        lose_connection(IoError{IoCode::failed, server().text(), 0, why});
    }

    void lose_connection(const IoError& error) {
        if (has_ended()) return;
        last_failure = error.text();
        drop_connection();
        if (state == SessionState::connected) {
            // A write in flight may have been executed or not. Sent again, it could create a second
            // sequential znode. The queued requests fail, too: if "write the settings" was lost,
            // the "create /ready" behind it must not go out on the next connection.
            // `receive_session` asserts that nothing is left in flight.
            fail_all(Error::connection_loss);
            if (is_closing_) return end(SessionState::closed);
            enter(SessionState::connecting);
        }
        const std::size_t count = options_.ensemble.servers.size();
        server_index_ = (server_index_ + 1) % count;
        Duration pause;
        if (++failure_count_ > count) {
            failure_count_ = 1;
            pause = std::min(backoff_, timeout / 10);
            backoff_ = std::min(backoff_ * 2, backoff_max);
        }
        timer_ = runtime_.executor.at(now() + pause, [this] { connect(); });
    }

    // Pings after a third of the timeout, and leaves a server that is silent for two thirds.
    // Suppose that the network cuts off the holder of a lock. The ensemble expires its session
    // after a whole timeout, and gives the lock to another; a client that waited for its socket to
    // fail would still be using it. The last third is the program's time to stop. A pause or a long
    // delay can use that up, so a resource must also check a fencing token. The test
    // `AClientLeavesASilentServerBeforeItsSessionCanExpire` checks the timing, and the property
    // `lock-exclusion` the token.
    void keep_alive() {
        const Instant silence_end = last_received_ + timeout * 2 / 3;
        if (now() >= silence_end) return time_out();
        if (now() >= last_sent_ + timeout / 3) {
            const Request ping{.op = OpCode::ping, .xid = ping_xid};
            write({ping.xid, ping.op}, encode(ping));
        }
        timer_ = runtime_.executor.at(std::min(silence_end, last_sent_ + timeout / 3), [this] {
            if (is_forced(runtime_, runtime::RarePath::zookeeper_reconnect)) return time_out();
            keep_alive();
        });
    }

    // --- the session

    bool receive_session(ByteView frame) {
        const auto response = decode_connect_response(frame);
        if (!response) return false;
        // The session has expired, and its locks may have new holders. If the client opened another
        // session by itself, the program would not notice, and go on as their holder. So this is
        // final, as `connect` asserts.
        if (response->timeout_ms <= 0) {
            end(SessionState::expired);
            return false;
        }
        CHECK(in_flight_.empty(), "no request outlives its connection");
        id = response->session;
        password_ = response->password;
        timeout = Duration::milliseconds(response->timeout_ms);
        if (options_.login) {
            login_ = options_.login();
            return continue_login("").has_value();
        }
        begin_requests();
        return true;
    }

    // Nothing else is sent until the login has succeeded. A client that went on without it would
    // take znodes that it may not read for lost, and create others that anybody can change.
    Expected<void, std::string> receive_login(ByteView frame) {
        const auto reply = decode_reply(frame, OpCode::sasl);
        if (!reply) return Unexpected{"invalid reply"};
        if (reply->error != Error::ok) return fail_login("invalid user name or password");
        if (reply->data.value_or("").empty()) return fail_login("the server has no users for SASL");
        return continue_login(*reply->data);
    }

    Expected<void, std::string> continue_login(std::string_view token) {
        auto step = login_(token);
        if (!step) return fail_login(step.error());
        if (step->user) {
            login_ = {};
            begin_requests();
            return {};
        }
        const Request request{.op = OpCode::sasl, .xid = next_xid(), .data = step->token};
        write({request.xid, request.op}, encode(request));
        return {};
    }

    Unexpected<std::string> fail_login(const std::string& why) {
        runtime_.executor.post(gate_.wrap([listener = listener_, why] {
            if (listener->on_login_failed) listener->on_login_failed(why);
        }));
        return {"cannot log in: " + why};
    }

    void begin_requests() {
        failure_count_ = 0;
        backoff_ = backoff_min;
        enter(SessionState::connected);
        // Identities and watches end with their connection, so both are sent before any queued
        // request. Otherwise a write would be refused by its ACL, and a read could show a change
        // before the event of the watch that has missed it. The server handles a connection's
        // requests in order. The property `watch-before-value` checks it.
        for (const std::string& credentials : options_.digest_credentials)
            transmit({{.op = OpCode::auth, .data = credentials, .texts = {"digest"}}, {}});
        restore_watches();
        keep_alive();
    }

    void enter(SessionState next) {
        state = next;
        trace::emit(runtime_.trace,
                    trace::kinds::SessionSeen{id.value(), static_cast<trace::SeenState>(state)});
        runtime_.executor.post(gate_.wrap([listener = listener_, next] {
            if (listener->on_state) listener->on_state(next);
        }));
    }

    void end(SessionState how) {
        drop_connection();
        enter(how);
        fail_all(Error::session_expired);
    }

    // --- requests

    void send_queued() {
        while (state == SessionState::connected && !queued_.empty() &&
               in_flight_.size() < options_.in_flight_count_max) {
            transmit(std::move(queued_.front()));
            queued_.pop_front();
        }
    }

    std::int32_t next_xid() { return last_xid_ = last_xid_ % (INT32_MAX - 1) + 1; }

    void transmit(Call call) {
        const std::int32_t xid = next_xid();
        call.request.xid = call.request.op == OpCode::auth ? auth_xid : xid;
        write({call.request.xid, call.request.op}, encode(call.request));
        if (call.request.op != OpCode::auth || call.done) in_flight_.push_back(std::move(call));
    }

    bool receive_reply(ByteView frame) {
        const auto xid = peek_xid(frame);
        if (xid == ping_xid) return true;
        if (xid == notification_xid) return receive_event(frame);
        // A correct server answers in order, so any other xid ends the connection. Given to the
        // oldest request, such a reply could report the success of a write that has failed. The
        // replies to the client's own logins are exempt, because those are not kept in flight;
        // after a failed login, the server closes the connection.
        if (in_flight_.empty() || xid != in_flight_.front().request.xid) return xid == auth_xid;
        auto reply = decode_reply(frame, in_flight_.front().request.op);
        if (!reply) return false;
        Call call = std::move(in_flight_.front());
        in_flight_.pop_front();
        // The reply to a setWatches must not advance the zxid. Suppose that the watches need two
        // requests, and the connection breaks after the first reply. The next connection would
        // restore the second half with that reply's zxid, which hides the changes that they have
        // missed. The test `RestoringWatchesDoesNotAdvanceTheClientsZxid` checks it.
        if (!call.done) return true;
        last_zxid = std::max(last_zxid, reply->zxid);
        note_watches(call.request, *reply);
        remove_chroot(*reply);
        deliver(std::move(call.done), std::move(*reply));
        if (call.request.op == OpCode::close_session) end(SessionState::closed);
        return !has_ended();
    }

    void deliver(Done done, Reply reply) {
        runtime_.executor.post(
            gate_.wrap([done = std::move(done), reply = std::move(reply)]() mutable {
                done(std::move(reply));
            }));
    }

    void fail(Call call, Error error) {
        if (call.done) deliver(std::move(call.done), {.op = call.request.op, .error = error});
    }

    void fail_all(Error error) {
        for (auto* calls : {&in_flight_, &queued_}) {
            for (Call& call : std::exchange(*calls, {}))
                fail(std::move(call), error);
        }
    }

    void choose_acl(Request& request) const {
        if (request.acl && request.op != OpCode::set_acl)
            request.acl = options_.acl_for(request.path);
        for (Request& part : request.parts)
            choose_acl(part);
    }

    void add_chroot(Request& request) const {
        const std::string& chroot = options_.ensemble.chroot;
        if (chroot.empty()) return;
        if (!request.path.empty())
            request.path = request.path == "/" ? chroot : chroot + request.path;
        for (Request& part : request.parts)
            add_chroot(part);
    }

    void remove_chroot(Reply& reply) const {
        const std::string& chroot = options_.ensemble.chroot;
        if (chroot.empty()) return;
        if (reply.path == chroot) reply.path += '/';
        if (reply.path.starts_with(chroot)) reply.path.erase(0, chroot.size());
        for (Reply& part : reply.parts)
            remove_chroot(part);
    }

    // --- watches

    void note_watches(const Request& request, const Reply& reply) {
        if (const auto type = watch_set_by(request, reply.error))
            watches_.emplace(*type, request.path);
        if (request.op == OpCode::remove_watches) {
            for (const WatchType type : watch_types_of(request.mode))
                watches_.erase({type, request.path});
        }
        for (std::size_t i = 0; i < std::min(request.parts.size(), reply.parts.size()); ++i)
            note_watches(request.parts[i], reply.parts[i]);
    }

    void restore_watches() {
        for (auto next = watches_.begin(); next != watches_.end();) {
            Request request{.op = OpCode::set_watches, .zxid = last_zxid};
            request.watches.resize(watch_type_count);
            for (std::size_t bytes = 0; next != watches_.end() && bytes < set_watches_bytes_max;) {
                const auto& [type, path] = *next++;
                if (!fires_once(type)) request.op = OpCode::set_watches2;
                request.watches[static_cast<std::size_t>(type)].push_back(path);
                bytes += path.size();
            }
            transmit({std::move(request), {}});
        }
    }

    bool receive_event(ByteView frame) {
        auto reply = decode_reply(frame, OpCode::notification);
        if (!reply) return false;
        const auto type = static_cast<EventType>(reply->number);
        for (const WatchType watch : all_watch_types) {
            if (fires_once(watch) && is_fired_by(watch, type)) watches_.erase({watch, reply->path});
        }
        trace::emit(runtime_.trace,
                    trace::kinds::WatchFired{reply->zxid.value(),
                                             id.value(),
                                             reply->path,
                                             name(type),
                                             true});
        remove_chroot(*reply);
        runtime_.executor.post(
            gate_.wrap([listener = listener_, event = WatchEvent{type, reply->path, reply->zxid}] {
                if (listener->on_event) listener->on_event(event);
            }));
        return true;
    }

    runtime::Runtime runtime_;
    ClientOptions options_;
    std::shared_ptr<ClientListener> listener_;  // outlives a call that destroys the client
    Buffer password_ = std::string(password_bytes, '\0');
    std::set<std::pair<WatchType, std::string>> watches_;
    std::deque<Call> queued_;
    std::deque<Call> in_flight_;
    std::int32_t last_xid_ = 0;
    bool is_closing_ = false;

    std::size_t server_index_ = 0;
    std::size_t failure_count_ = 0;  // in this round over all servers
    Duration backoff_ = backoff_min;
    std::unique_ptr<runtime::Connection> connection_;
    rpc::FrameBuffer frames_;
    protocol::SaslExchange login_;  // set while the connection logs in
    Instant last_sent_;
    Instant last_received_;
    runtime::Timer timer_;
    runtime::Gate connection_gate_;
    runtime::Gate gate_;
};

Client::Client(const runtime::Runtime& runtime, ClientOptions options, ClientListener listener)
    : session_(std::make_unique<Session>(runtime, std::move(options), std::move(listener))) {}

Client::~Client() = default;

void Client::send(Request request, Done done) {
    session_->send(std::move(request), std::move(done));
}

void Client::close(UniqueFunction<void()> done) {
    session_->close(std::move(done));
}

SessionState Client::state() const {
    return session_->state;
}

SessionId Client::session() const {
    return session_->id;
}

Duration Client::session_timeout() const {
    return session_->timeout;
}

Zxid Client::last_zxid_seen() const {
    return session_->last_zxid;
}

const runtime::Endpoint& Client::server() const {
    return session_->server();
}

const std::string& Client::last_failure() const {
    return session_->last_failure;
}

}  // namespace glasslog::zookeeper
