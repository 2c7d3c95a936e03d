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
    election_count += more.election_count;
    unclean_election_count += more.unclean_election_count;
    login_count += more.login_count;
    failed_login_count += more.failed_login_count;
}

void Activity::apply(const metadata::Image& image) {
    using Change = const metadata::TopicPtr*;
    const auto changed = [this](const Uuid& id, Change before, Change after) {
        if (after == nullptr) {
            counters_.topics.erase(id);
        } else if (before != nullptr && leader_ != no_node) {
            count_changes(**before, **after);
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

void Activity::count_changes(const metadata::Topic& before, const metadata::Topic& after) {
    for (std::size_t i = 0; i < std::min(before.partitions.size(), after.partitions.size()); ++i) {
        const metadata::PartitionState& was = before.partitions[i];
        const metadata::PartitionState& is = after.partitions[i];
        if (is.leader != leader_) continue;
        if (is.isr.size() < was.isr.size()) ++counters_.isr_shrink_count;
        if (is.isr.size() > was.isr.size()) ++counters_.isr_expand_count;
        if (was.leader == leader_) continue;
        ++counters_.election_count;
        if (is.leader_recovery_state != 0) ++counters_.unclean_election_count;
    }
}

}  // namespace glasslog::broker
