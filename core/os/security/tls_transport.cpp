#include "core/os/security/tls_transport.hpp"

#include "core/os/security/tls_connection.hpp"

namespace glasslog::os {

class TlsTransport::TlsListener final : public runtime::Listener {
public:
    TlsListener(TlsTransport& transport, std::unique_ptr<runtime::Listener> inner)
        : transport_(transport), inner_(std::move(inner)) {}

    void accept(AcceptDone done) override {
        inner_->accept(transport_.securing(std::nullopt, std::move(done)));
    }

    const runtime::Endpoint& endpoint() const override { return inner_->endpoint(); }

private:
    TlsTransport& transport_;
    std::unique_ptr<runtime::Listener> inner_;
};

Expected<std::unique_ptr<runtime::Listener>, IoError> TlsTransport::listen(
    const runtime::ListenerConfig& config) {
    auto inner = TRY(runtime_.transport.listen(config));
    return {std::make_unique<TlsListener>(*this, std::move(inner))};
}

void TlsTransport::connect(const runtime::Endpoint& endpoint, ConnectDone done) {
    runtime_.transport.connect(endpoint, securing(endpoint.host, std::move(done)));
}

TlsTransport::ConnectDone TlsTransport::securing(std::optional<std::string> server_name,
                                                 ConnectDone done) {
    return gate_.wrap([this, server_name = std::move(server_name), done = std::move(done)](
                          Expected<std::unique_ptr<runtime::Connection>, IoError> inner) mutable {
        if (inner)
            *inner = std::make_unique<TlsConnection>(runtime_,
                                                     context_->current(),
                                                     std::move(*inner),
                                                     server_name);
        done(std::move(inner));
    });
}

}  // namespace glasslog::os
