#include "core/metadata/driver/broker_channel.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/runtime/rare_paths.hpp"

#include <utility>

namespace glasslog::metadata {

BrokerChannel::BrokerChannel(const runtime::Runtime& runtime, Options options)
    : runtime_(runtime), options_(std::move(options)) {}

BrokerChannel::~BrokerChannel() {
    clear_in_order(clients_);
}

void BrokerChannel::disconnect(NodeId broker) {
    if (const auto client = clients_.find(broker); client != clients_.end())
        client->second->disconnect();
}

std::optional<Instant> BrokerChannel::time_of_forced_copy() {
    if (copy_timer_.is_armed()) return std::nullopt;
    const Duration pause = forced_pause(runtime_, runtime::RarePath::late_request_copy);
    if (pause == Duration()) return std::nullopt;
    return runtime_.clock.now() + pause;
}

void BrokerChannel::plan_copy(Instant time,
                              NodeId broker,
                              UniqueFunction<void(rpc::Client&)> send_copy) {
    auto send_now = [this, broker, send_copy = std::move(send_copy)]() mutable {
        send_copy(*clients_.at(broker));
        copy_timer_.cancel();
    };
    copy_timer_ = runtime_.executor.at(time, gate_.wrap(std::move(send_now)));
}

// The client of a former address is destroyed after it has reported the failure of its requests.
rpc::Client* BrokerChannel::find_client(const Image& image, NodeId broker) {
    const Broker* const found = image.find_broker(broker);
    const auto* const listener =
        found == nullptr ? nullptr : found->find_endpoint(options_.listener);
    if (listener == nullptr) return nullptr;
    const runtime::Endpoint endpoint{listener->host, listener->port};
    std::unique_ptr<rpc::Client>& client = clients_[broker];
    if (client && client->peer() != endpoint) {
        client->disconnect();
        runtime_.executor.post(gate_.wrap([former = std::move(client)] {}));
    }
    if (!client) {
        rpc::ClientConfig config;
        config.client_id = options_.client_id;
        config.in_flight_count_max = 16;
        config.expected = {image.cluster_id, broker};
        client = std::make_unique<rpc::Client>(runtime_, endpoint, config);
    }
    return client.get();
}

}  // namespace glasslog::metadata
