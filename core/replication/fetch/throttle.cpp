#include "core/replication/fetch/throttle.hpp"

#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/replication/requests.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace glasslog::replication {

namespace {

std::optional<std::int64_t> configured_rate(const metadata::Image& image,
                                            NodeId broker,
                                            const std::string& key) {
    for (const std::string& name : {fmt::format("{}", broker), std::string()}) {
        const auto& values = image.configs_of({metadata::ConfigResourceType::broker, name});
        const auto at = values.find(key);
        if (at == values.end()) continue;
        if (const auto rate = config::parse_integer(at->second)) return rate;
    }
    return std::nullopt;
}

// True if the broker, in this role, copies records to a replica that is not in sync.
bool is_catching_up(const metadata::PartitionState& partition, NodeId broker, Role role) {
    if (role == Role::leader)
        return partition.leader == broker && partition.isr.size() < partition.replicas.size();
    return is_member(partition.replicas, broker) && !is_member(partition.isr, broker);
}

}  // namespace

bool is_throttled(std::string_view replicas, PartitionIndex partition, NodeId broker) {
    if (replicas.empty()) return false;
    if (replicas == "*") return true;
    const std::string wanted = fmt::format("{}:{}", partition, broker);
    while (!replicas.empty()) {
        const std::size_t end = std::min(replicas.find(','), replicas.size());
        if (replicas.substr(0, end) == wanted) return true;
        replicas.remove_prefix(std::min(end + 1, replicas.size()));
    }
    return false;
}

std::optional<std::int64_t> rate_per_reactor(const metadata::Image& image,
                                             NodeId broker,
                                             Role role,
                                             std::int32_t reactor_count) {
    const bool leads = role == Role::leader;
    const auto rate = configured_rate(image,
                                      broker,
                                      leads ? settings::leader_replication_throttled_rate.key
                                            : settings::follower_replication_throttled_rate.key);
    if (!rate) return std::nullopt;
    const std::string_view list_key = leads ? settings::leader_replication_throttled_replicas.key
                                            : settings::follower_replication_throttled_replicas.key;
    std::set<ReactorId> busy;
    image.topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
        const auto& values = image.configs_of({metadata::ConfigResourceType::topic, name});
        const auto list = values.find(list_key);
        if (list == values.end()) return;
        for (std::size_t at = 0; at < topic->partitions.size(); ++at) {
            if (!is_catching_up(topic->partitions[at], broker, role)) continue;
            const PartitionIndex index(static_cast<std::int32_t>(at));
            const ReactorId owner = reactor_of({topic->id, index}, reactor_count);
            if (!busy.contains(owner) && is_throttled(list->second, index, broker))
                busy.insert(owner);
        }
    });
    return std::max<std::int64_t>(*rate / std::max<std::int64_t>(std::ssize(busy), 1), 1);
}

std::optional<std::int64_t> share_of_rate(const metadata::ConfigLayers& layers,
                                          const config::Setting<std::int64_t>& setting,
                                          std::int32_t reactor_count) {
    constexpr std::int64_t unlimited_from = std::int64_t{1} << 40;
    const std::int64_t rate = metadata::broker_value(layers, setting);
    if (rate >= unlimited_from) return std::nullopt;
    return std::max<std::int64_t>(rate / reactor_count, 1);
}

void Throttle::set_rate(Instant now, std::optional<std::int64_t> bytes_per_second) {
    if (bytes_per_second == rate_) return;
    const std::int64_t ahead_ms = std::max(free_at_ - now, Duration()).milliseconds();
    const std::int64_t ahead_bytes = ahead_ms * rate_.value_or(0) / 1'000;
    rate_ = bytes_per_second;
    free_at_ = now;
    add(now, static_cast<std::size_t>(ahead_bytes));
}

Instant Throttle::free_at(Instant now) const {
    return rate_ ? std::min(free_at_, now + Duration::milliseconds(500)) : now;
}

void Throttle::add(Instant now, std::size_t bytes) {
    if (!rate_) return;
    constexpr std::int64_t second = 1'000'000'000;
    const auto amount = static_cast<std::int64_t>(std::min<std::size_t>(bytes, UINT32_MAX));
    // The delay is at most an hour, so that the sum cannot overflow.
    const std::int64_t time = std::min(amount * second / *rate_, 3'600 * second);
    free_at_ = std::max(free_at_, now) + Duration::nanoseconds(time);
}

}  // namespace glasslog::replication
