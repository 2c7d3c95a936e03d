#pragma once

// Transports and connections that add something to those of the simulated network.

#include "core/runtime/transport.hpp"

#include <functional>
#include <utility>

namespace glasslog::sim {

using ConnectionPtr = std::unique_ptr<runtime::Connection>;

// Passes everything on. `filter` sees each message that is written, and may replace it.
class LayeredConnection : public runtime::Connection {
public:
    using Filter = std::function<void(Bytes& message, const runtime::MessageTag& tag)>;

    explicit LayeredConnection(ConnectionPtr inner, Filter filter = {})
        : inner_(std::move(inner)), filter_(std::move(filter)) {}

    void read(std::size_t max, ReadDone done) override { inner_->read(max, std::move(done)); }

    void write(Payload payload, runtime::MessageTag tag, WriteDone done) override;

    void close() override { inner_->close(); }

    std::size_t write_queue_bytes() const override { return inner_->write_queue_bytes(); }

    std::uint64_t id() const override { return inner_->id(); }

    const std::string& listener() const override { return inner_->listener(); }

    const runtime::Endpoint& local() const override { return inner_->local(); }

    const runtime::Endpoint& peer() const override { return inner_->peer(); }

    bool is_in_handshake() const override { return inner_->is_in_handshake(); }

    std::optional<std::string> peer_subject() const override { return inner_->peer_subject(); }

private:
    ConnectionPtr inner_;
    Filter filter_;
};

// Calls `wrap` for each connection that it opens or accepts. It must outlive them.
class LayeredTransport final : public runtime::Transport {
public:
    using Wrap = std::function<ConnectionPtr(ConnectionPtr)>;

    LayeredTransport(Transport& inner, Wrap wrap, std::optional<runtime::Credentials> credentials)
        : inner_(inner), wrap_(std::move(wrap)), credentials_(std::move(credentials)) {}

    Expected<std::unique_ptr<runtime::Listener>, IoError> listen(
        const runtime::ListenerConfig& config) override;
    void connect(const runtime::Endpoint& endpoint, ConnectDone done) override;

    std::optional<runtime::Credentials> credentials() const override { return credentials_; }

private:
    class Listener;

    ConnectDone wrapping(ConnectDone done);

    Transport& inner_;
    Wrap wrap_;
    std::optional<runtime::Credentials> credentials_;
};

}  // namespace glasslog::sim
