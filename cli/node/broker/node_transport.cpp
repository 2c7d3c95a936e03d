#include "cli/node/broker/node_transport.hpp"

namespace glasslog::cli {

NodeTransport::NodeTransport(const runtime::Runtime& plain, const NodeSecurity& security)
    : plain_(plain),
      brokers_(plain, security.to_brokers),
      controllers_(plain, security.to_controllers) {
    for (const auto& [name, context] : security.tls.listening())
        listeners_.try_emplace(name, plain, context);
}

Expected<std::unique_ptr<runtime::Listener>, IoError> NodeTransport::listen(
    const runtime::ListenerConfig& config) {
    const auto secure = listeners_.find(config.name);
    return (secure == listeners_.end() ? plain_.transport : secure->second).listen(config);
}

}  // namespace glasslog::cli
