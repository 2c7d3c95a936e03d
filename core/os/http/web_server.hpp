#pragma once

// WebServer: one page and its WebSocket, both at a secret path, for clients that are not trusted.
// It has a thread of its own; its owner polls. HTTP and WebSocket are those of Boost.Beast.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/base/time.hpp"
#include "core/runtime/transport.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::os {

// A connection that exceeds a limit is closed. Timeouts are checked once a second.
struct WebLimits {
    std::size_t connections_max = 400;
    std::size_t address_connections_max = 16;
    std::uint32_t header_bytes_max = 8'192;
    std::size_t message_bytes_max = 4'096;
    std::size_t rate_max = 20;  // messages and pings of a connection, in one second
    std::size_t read_rate_bytes_max = 128 * 1024;  // more is read in the next second
    std::size_t address_rate_max = 100;            // those of an address, and its new connections
    std::size_t events_max = 2'000;                // messages that wait for take()
    Duration request_timeout = Duration::seconds(10);  // for the header, and for the first message
    Duration page_timeout = Duration::seconds(180);
    Duration write_timeout = Duration::seconds(20);
    Duration idle_timeout = Duration::seconds(30);  // a ping is sent after half of it
};

// Identifies a connection. Numbers are not reused.
enum class WebConnection : std::uint64_t {};

// A text message from a client. Without `text`: a connection that has sent messages has ended.
struct WebEvent {
    WebConnection connection;
    std::string address;
    std::optional<std::string> text;
};

// A text message to a client. It replaces a message of the same topic that still waits, so a slow
// client has no queue; lower topics are sent first. A null text closes the connection in its turn.
struct WebMessage {
    WebConnection connection;
    int topic = 0;
    std::shared_ptr<const std::string> text;
};

class WebSite;

// Answers every request for another path, or with another method than GET, with the same 404.
class WebServer {
public:
    // endpoint: an IPv4 address; port 0 is any free port. Fails if the port is in use.
    static Expected<std::unique_ptr<WebServer>, IoError> start(const runtime::Endpoint& endpoint,
                                                               std::string page,
                                                               const WebLimits& limits = {});

    explicit WebServer(std::unique_ptr<WebSite> site);

    // Closes the port. Messages that still wait get a quarter of a second.
    ~WebServer();

    // Returns the oldest events, without waiting for any.
    std::vector<WebEvent> take(std::size_t count_max);

    // Applies all messages at once. Those for connections that have ended are skipped.
    void send(std::vector<WebMessage> messages);

    std::uint16_t port() const;

    // Returns the secret path: "/c/" and ten random characters.
    const std::string& path() const;

private:
    std::unique_ptr<WebSite> site_;
};

}  // namespace glasslog::os
