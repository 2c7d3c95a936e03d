#include "core/broker/metrics/activity.hpp"

#include <algorithm>

namespace glasslog::broker {

void TopicTraffic::add(const TopicTraffic& more) {
    produce_count += more.produce_count;
    failed_produce_count += more.failed_produce_count;
    produced_records += more.produced_records;
    produced_bytes += more.produced_bytes;
    fetched_bytes += more.fetched_bytes;
}

void ActivityCounters::add(const ActivityCounters& more) {
    all_topics.add(more.all_topics);
    for (const auto& [id, traffic] : more.topics)
        topics[id].add(traffic);
    replicated_bytes += more.replicated_bytes;
    isr_shrink_count += more.isr_shrink_count;
    isr_expand_count += more.isr_expand_count;
}

void Activity::apply(const metadata::Image& image) {
    using Change = const metadata::TopicPtr*;
    const auto changed = [this](const Uuid& id, Change before, Change after) {
        if (after == nullptr) {
            counters_.topics.erase(id);
        } else if (before != nullptr && leader_ != no_node) {
            count_isr_changes(**before, **after);
        }
    };
    Topics::for_each_change(topics_, image.topics_by_id, changed);
    topics_ = image.topics_by_id;
}

void Activity::count(const Uuid& topic, const TopicTraffic& traffic) {
    counters_.all_topics.add(traffic);
    // A request can complete after its topic was deleted.
    if (topics_.find(topic) != nullptr) counters_.topics[topic].add(traffic);
}

void Activity::count_isr_changes(const metadata::Topic& before, const metadata::Topic& after) {
    for (std::size_t i = 0; i < std::min(before.partitions.size(), after.partitions.size()); ++i) {
        if (after.partitions[i].leader != leader_) continue;
        const std::size_t old_size = before.partitions[i].isr.size();
        const std::size_t new_size = after.partitions[i].isr.size();
        if (new_size < old_size) ++counters_.isr_shrink_count;
        if (new_size > old_size) ++counters_.isr_expand_count;
    }
}

}  // namespace glasslog::broker
