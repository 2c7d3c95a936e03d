#pragma once

// Transport: byte streams between endpoints. Resolves host names. A transport with TLS wraps
// another one.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/payload.hpp"
#include "core/base/security/secret.hpp"
#include "core/base/unique_function.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::runtime {

struct Endpoint {
    std::string host;
    std::uint16_t port = 0;

    std::string text() const;  // "127.0.0.1:9092", "[::1]:9092"

    friend auto operator<=>(const Endpoint&, const Endpoint&) = default;
};

struct ListenerConfig {
    std::string name;   // as in Kafka's `listeners`: PLAINTEXT, CONTROLLER, …
    Endpoint endpoint;  // port 0: any free port, see Listener::endpoint()
};

// Identifies a message for the trace and for the simulated network, which can delay or hold single
// messages. The real network ignores it.
struct MessageTag {
    std::int16_t api_key = -1;  // -1: not a message of Kafka
    std::int16_t api_version = -1;
    std::int32_t correlation_id = -1;
    bool is_response = false;
};

// Memory that a read may fill. `owner` keeps it alive.
struct ReadBuffer {
    std::shared_ptr<void> owner;
    std::span<std::uint8_t> room;
};

// One end of a byte stream. Destruction without close() resets the connection: the peer gets
// IoCode::reset, and unread data is lost.
class Connection {
public:
    using ReadDone = UniqueFunction<void(Expected<Bytes, IoError>)>;
    using WriteDone = UniqueFunction<void(Expected<void, IoError>)>;

    virtual ~Connection() = default;

    // Returns 1 to `max` bytes as soon as some have arrived; empty at the end of the stream.
    // One read at a time. A receiver that does not read slows the sender down.
    virtual void read(std::size_t max, ReadDone done) = 0;

    // Works like read(), but the result is the start of `buffer`. By default it is copied there.
    virtual void read_into(ReadBuffer buffer, ReadDone done);

    // Writes the whole payload, after earlier writes. `done` runs when the payload has been copied
    // to the system's buffers, so its memory can be freed. The caller must limit the bytes that
    // wait: write_queue_bytes().
    virtual void write(Payload payload, MessageTag tag, WriteDone done) = 0;

    // Sends everything that was written, then closes the stream in this direction. Reads continue.
    virtual void close() = 0;

    virtual std::size_t write_queue_bytes() const = 0;

    // In the simulator, both ends have the same id. On a real machine, the id is unique in the
    // process.
    virtual std::uint64_t id() const = 0;

    virtual const std::string& listener() const = 0;  // name, empty on the connecting side
    virtual const Endpoint& local() const = 0;
    virtual const Endpoint& peer() const = 0;

    // True until the handshake of TLS is complete. Reads and writes wait for it.
    virtual bool is_in_handshake() const { return false; }

    // The subject of the peer's verified certificate (RFC 2253): "CN=alice,O=example". Empty if it
    // has sent none, and during the handshake.
    virtual std::optional<std::string> peer_subject() const { return std::nullopt; }
};

// The destructor stops listening. Accepted connections stay open.
class Listener {
public:
    using AcceptDone = UniqueFunction<void(Expected<std::unique_ptr<Connection>, IoError>)>;

    virtual ~Listener() = default;

    // Accepts the next connection. Only one accept may be in progress; until it is called, peers
    // wait in the backlog.
    virtual void accept(AcceptDone done) = 0;

    // Returns the endpoint with the port that was actually bound.
    virtual const Endpoint& endpoint() const = 0;
};

// What a client presents to a listener with SASL.
struct Credentials {
    std::string mechanism;  // PLAIN, SCRAM-SHA-256, SCRAM-SHA-512 or OAUTHBEARER
    std::string user;       // a name, or the id of a delegation token
    Secret password;        // a password or a bearer token
    bool is_delegation_token = false;
};

class Transport {
public:
    using ConnectDone = UniqueFunction<void(Expected<std::unique_ptr<Connection>, IoError>)>;

    virtual ~Transport() = default;

    // Several reactors of a node may listen on one endpoint. Each connection goes to one of them.
    virtual Expected<std::unique_ptr<Listener>, IoError> listen(const ListenerConfig& config) = 0;

    virtual void connect(const Endpoint& endpoint, ConnectDone done) = 0;

    // Returns the credentials with which rpc::Client logs in after connect(). It is called for each
    // login, because tokens change.
    virtual std::optional<Credentials> credentials() const { return std::nullopt; }

    // The transport with which a node connects to controllers, whose listener has its own security.
    virtual Transport& to_controllers() { return *this; }
};

}  // namespace glasslog::runtime
