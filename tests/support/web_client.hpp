#pragma once

// A blocking client for HTTP and WebSocket (RFC 6455) on loopback. It uses no library, so that it
// checks the server independently, and can also send what is invalid.

#include "core/base/check.hpp"
#include "core/os/process.hpp"

#include <arpa/inet.h>
#include <optional>
#include <string>
#include <sys/socket.h>

namespace glasslog {

// Each is one connection.
class WebClient {
public:
    enum Opcode : std::uint8_t { text = 1, binary = 2, closing = 8, ping = 9, pong = 10 };

    // Connects from 127.0.0.HOST.
    WebClient(std::uint16_t port, int host)
        : socket_(::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
        const auto address = [](int last, std::uint16_t at) {
            return sockaddr_in{AF_INET, htons(at), {htonl(0x7F000000 + unsigned(last))}, {}};
        };
        const sockaddr_in from = address(host, 0);
        const sockaddr_in to = address(1, port);
        CHECK(::bind(socket_.get(), reinterpret_cast<const sockaddr*>(&from), sizeof from) == 0);
        CHECK(::connect(socket_.get(), reinterpret_cast<const sockaddr*>(&to), sizeof to) == 0);
    }

    // Errors are ignored: the server may have closed the connection.
    void write(const std::string& bytes) {
        ::send(socket_.get(), bytes.data(), bytes.size(), MSG_NOSIGNAL);
    }

    // Fewer bytes only if the connection ends.
    std::string read(std::size_t count) {
        std::string bytes;
        while (bytes.size() < count) {
            CHECK(os::wait_readable({socket_.get()}, Duration::seconds(120)).has_value());
            const auto piece =
                os::read_some(socket_.get(), std::min<std::size_t>(count - bytes.size(), 65'536));
            if (!piece || piece->empty()) break;
            bytes += as_text(piece->view());
        }
        return bytes;
    }

    std::string read_to_end() { return read(std::string::npos); }

    // The whole response; empty if the server closes the connection without one.
    std::string get(const std::string& path) {
        write("GET " + path + " HTTP/1.1\r\nHost: x\r\n\r\n");
        return read_to_end();
    }

    bool upgrade(const std::string& path) {
        write("GET " + path +
              " HTTP/1.1\r\nHost: x\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n"
              "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\r\n");
        std::string header;
        for (std::string byte; !header.ends_with("\r\n\r\n") && !(byte = read(1)).empty();)
            header += byte;
        return header.starts_with("HTTP/1.1 101");
    }

    // Less than 64 KiB. The mask is zero.
    void send(const std::string& payload, Opcode opcode = text) {
        const std::size_t size = payload.size();
        const std::string length = size < 126
                                       ? std::string{char(0x80 | size)}
                                       : std::string{char(0xFE), char(size >> 8), char(size)};
        write(char(0x80 | opcode) + length + std::string(4, '\0') + payload);
    }

    // The next text message; empty when the server has closed the connection. Answers pings.
    std::optional<std::string> receive() {
        for (std::string head; (head = read(2)).size() == 2;) {
            const int opcode = head[0] & 0x0F;
            const auto size = std::size_t(head[1]);
            std::string payload = read(size < 126 ? size : read_number(size == 126 ? 2 : 8));
            if (opcode == text) return payload;
            if (opcode == ping) send(payload, pong);
            if (opcode == closing) break;
        }
        socket_.close();
        return std::nullopt;
    }

    // Skips messages up to the first one that contains `part`; empty if the connection ends before.
    std::string receive_until(std::string_view part) {
        while (const auto message = receive()) {
            if (message->find(part) != message->npos) return *message;
        }
        return {};
    }

private:
    std::size_t read_number(std::size_t byte_count) {
        std::size_t number = 0;
        for (const char byte : read(byte_count))
            number = number << 8 | std::uint8_t(byte);
        return number;
    }

    os::Descriptor socket_;
};

}  // namespace glasslog
