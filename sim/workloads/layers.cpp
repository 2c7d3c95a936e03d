#include "sim/workloads/layers.hpp"

namespace glasslog::sim {

void LayeredConnection::write(Payload payload, runtime::MessageTag tag, WriteDone done) {
    Bytes message = payload.flatten();
    if (filter_) filter_(message, tag);
    inner_->write(std::move(message), tag, std::move(done));
}

class LayeredTransport::Listener final : public runtime::Listener {
public:
    Listener(LayeredTransport& owner, std::unique_ptr<runtime::Listener> inner)
        : owner_(owner), inner_(std::move(inner)) {}

    void accept(AcceptDone done) override { inner_->accept(owner_.wrapping(std::move(done))); }

    const runtime::Endpoint& endpoint() const override { return inner_->endpoint(); }

private:
    LayeredTransport& owner_;
    std::unique_ptr<runtime::Listener> inner_;
};

Expected<std::unique_ptr<runtime::Listener>, IoError> LayeredTransport::listen(
    const runtime::ListenerConfig& config) {
    auto listener = inner_.listen(config);
    if (listener) *listener = std::make_unique<Listener>(*this, std::move(*listener));
    return listener;
}

void LayeredTransport::connect(const runtime::Endpoint& endpoint, ConnectDone done) {
    inner_.connect(endpoint, wrapping(std::move(done)));
}

runtime::Transport::ConnectDone LayeredTransport::wrapping(ConnectDone done) {
    return [this, done = std::move(done)](Expected<ConnectionPtr, IoError> connection) mutable {
        if (connection) *connection = wrap_(std::move(*connection));
        done(std::move(connection));
    };
}

}  // namespace glasslog::sim
