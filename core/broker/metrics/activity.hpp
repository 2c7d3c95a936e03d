#pragma once

// Activity: what one reactor counts for the metrics while it works. All other metrics are read from
// the state when they are requested (sample.hpp).

#include "core/metadata/image/image.hpp"

#include <cstdint>
#include <map>

namespace glasslog::broker {

// Bytes are those of record batches. Requests count once for each of their partitions.
struct TopicTraffic {
    std::int64_t produce_count = 0;
    std::int64_t failed_produce_count = 0;
    std::int64_t produced_records = 0;
    std::int64_t produced_bytes = 0;
    std::int64_t fetched_bytes = 0;  // by consumers

    void add(const TopicTraffic& more);
};

// Totals since the start.
struct ActivityCounters {
    TopicTraffic all_topics;              // with deleted ones
    std::map<Uuid, TopicTraffic> topics;  // only those that exist
    std::int64_t replicated_bytes = 0;    // sent to followers
    std::int64_t isr_shrink_count = 0;
    std::int64_t isr_expand_count = 0;
    std::int64_t election_count = 0;  // that this broker has won
    std::int64_t unclean_election_count = 0;
    std::int64_t login_count = 0;
    std::int64_t failed_login_count = 0;

    void add(const ActivityCounters& more);
};

class Activity {
public:
    // Counts the elections and ISR changes of the partitions that `leader` leads. One reactor does
    // that for the broker; the others pass no_node.
    explicit Activity(NodeId leader) : leader_(leader) {}

    // Called for each image. The cost is proportional to the changed topics.
    void apply(const metadata::Image& image);

    void count(const Uuid& topic, const TopicTraffic& traffic);

    void count_replicated(std::int64_t bytes) { counters_.replicated_bytes += bytes; }

    void count_login() { ++counters_.login_count; }

    void count_failed_login() { ++counters_.failed_login_count; }

    const ActivityCounters& counters() const { return counters_; }

private:
    using Topics = metadata::PersistentMap<Uuid, metadata::TopicPtr>;

    void count_changes(const metadata::Topic& before, const metadata::Topic& after);

    NodeId leader_;
    Topics topics_;
    ActivityCounters counters_;
};

}  // namespace glasslog::broker
