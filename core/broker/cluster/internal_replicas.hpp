#pragma once

// The replication factor and min.insync.replicas of the topics that brokers create for themselves.
// A number in the node's file applies as in Kafka. Otherwise a topic begins with as many replicas
// as the cluster can give it, up to three, and grows as brokers join (replica_growth.hpp).

#include "core/base/internal_topics.hpp"
#include "core/broker/config/config.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/metadata/image/image.hpp"

#include <cstdint>
#include <string_view>

namespace glasslog::broker {

struct InternalTopic {
    std::string_view name;
    const char* factor_key;
    const char* min_isr_key;  // null if it has the minimum of all topics
};

inline constexpr InternalTopic internal_topics[]{
    {offsets_topic, settings::offsets_topic_replication_factor.key, nullptr},
    {transaction_topic,
     settings::transaction_state_log_replication_factor.key,
     settings::transaction_state_log_min_isr.key},
    {share_state_topic,
     settings::share_coordinator_state_topic_replication_factor.key,
     settings::share_coordinator_state_topic_min_isr.key},
    {remote_log_metadata_topic,
     settings::remote_log_metadata_topic_replication_factor.key,
     settings::remote_log_metadata_topic_min_isr.key}};

// Returns null for a topic of users.
const InternalTopic* find_internal_topic(std::string_view name);

struct Redundancy {
    std::int16_t replication_factor = 1;
    std::int64_t min_isr = 1;
};

// Returns the numbers with which this broker would create the topic now.
Redundancy redundancy_of(const InternalTopic& topic,
                         const Properties& file,
                         const metadata::Image& image);

}  // namespace glasslog::broker
