#include "sim/checkers/promises/topic_limits.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

constexpr Duration settings_delay_max = Duration::seconds(1);

}  // namespace

void TopicLimits::loosen(const TopicLimits& other) {
    retention_ms = std::min(retention_ms, other.retention_ms);
    retention_bytes = std::min(retention_bytes, other.retention_bytes);
    delete_retention_ms = std::min(delete_retention_ms, other.delete_retention_ms);
    flush_messages = std::max(flush_messages, other.flush_messages);
    is_compacting = is_compacting || other.is_compacting;
    is_tiered = is_tiered || other.is_tiered;
    allows_unclean_election = allows_unclean_election || other.allows_unclean_election;
}

TopicLimits limits_of(const metadata::ConfigLayers& layers, std::string_view topic) {
    const metadata::TopicSettings all = metadata::topic_settings(layers, topic);
    const auto if_deleting = [&](std::int64_t limit) {
        return all.is_deleting && limit >= 0 ? limit : INT64_MAX;
    };
    return {
        .retention_ms = if_deleting(all.retention_ms),
        .retention_bytes = if_deleting(all.retention_bytes),
        .delete_retention_ms = metadata::topic_value(layers, topic, settings::delete_retention_ms),
        .flush_messages = all.flush_messages,
        .is_compacting = all.is_compacting,
        .is_tiered = all.is_tiered,
        .allows_unclean_election =
            metadata::topic_value(layers, topic, settings::unclean_leader_election_enable)};
}

void ReplicaLimits::change(const TopicLimits& limits) {
    if (limits == present_) return;
    present_ = limits;
    loosest_.loosen(limits);
    working_since_.reset();
}

void ReplicaLimits::see_work(Instant now) {
    if (!working_since_) working_since_ = now;
    if (now - *working_since_ >= settings_delay_max) loosest_ = present_;
}

}  // namespace glasslog::sim
