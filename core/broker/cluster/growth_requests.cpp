#include "core/broker/cluster/growth_requests.hpp"

#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::broker {

// Controllers of Apache Kafka accept the anonymous user unless they have an authorizer.
Requester own_requester(const Config& config) {
    return config.security.authorizer ? Requester{std::string(node_principal)} : Requester();
}

void GrowthRequests::follow_image(metadata::ImagePtr image) {
    growth_.see(std::move(image));
    send();
}

template <typename Body>
void GrowthRequests::send(Body body, const std::string& description) {
    is_busy_ = true;
    if (std::exchange(last_description_, description) != description)
        trace::log(runtime_.trace, trace::LogLevel::info, "broker", description);
    // Kafka 3 has only the first version of AlterPartitionReassignments.
    channel_.forward(std::move(body),
                     protocol::Version(0),
                     own_requester(config_),
                     gate_.wrap([this](const typename Body::Response&) {
                         timer_ =
                             runtime_.executor.at(runtime_.clock.now() + pause, gate_.wrap([this] {
                                 is_busy_ = false;
                                 send();
                             }));
                     }));
}

void GrowthRequests::send() {
    if (is_busy_) return;
    if (auto request = growth_.additions(); !request.topics.empty()) {
        const std::string description =
            fmt::format("adding replicas to {}, because more brokers run than it has replicas",
                        request.topics.front().name);
        return send(std::move(request), description);
    }
    if (auto request = growth_.minimums(); !request.resources.empty()) {
        const std::string description =
            fmt::format("setting min.insync.replicas=2 for {}, because it now has three replicas",
                        request.resources.front().resource_name);
        send(std::move(request), description);
    }
}

}  // namespace glasslog::broker
