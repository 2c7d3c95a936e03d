#include "core/broker/cluster/internal_replicas.hpp"

#include "core/metadata/configs/redundancy.hpp"
#include "core/metadata/controller/placement.hpp"

#include <algorithm>

namespace glasslog::broker {

const InternalTopic* find_internal_topic(std::string_view name) {
    const auto* const found = std::ranges::find(internal_topics, name, &InternalTopic::name);
    return found == std::end(internal_topics) ? nullptr : found;
}

Redundancy redundancy_of(const InternalTopic& topic,
                         const Properties& file,
                         const metadata::Image& image) {
    const auto written = [&](const char* key) {
        const auto found = key == nullptr ? file.end() : file.find(key);
        return found == file.end() ? std::nullopt : config::parse_integer(found->second);
    };
    // In ZooKeeper mode, the controller places no replica on a broker that is down.
    const auto broker_count = std::ranges::count_if(
        metadata::usable_brokers(image),
        [&](const metadata::UsableBroker& one) {
            return !one.is_fenced || config::mode_of(file) == config::Mode::kraft;
        });
    const std::int64_t factor =
        written(topic.factor_key).value_or(metadata::safe_replicas_on(broker_count));
    // Beside a written factor, the minimum is Kafka's 2.
    const std::int64_t usual_min_isr = written(topic.factor_key) ? std::min<std::int64_t>(factor, 2)
                                                                 : metadata::safe_min_isr(factor);
    return {static_cast<std::int16_t>(std::min<std::int64_t>(factor, INT16_MAX)),
            written(topic.min_isr_key).value_or(usual_min_isr)};
}

}  // namespace glasslog::broker
