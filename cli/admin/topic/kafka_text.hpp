#pragma once

// What `glasslog topic` prints with --kafka-format: the lines of kafka-topics.sh of Kafka 4.3.

#include "cli/admin/topic/describe_text.hpp"

namespace glasslog::cli {

std::string kafka_topic_line(const client::TopicView& topic,
                             const std::vector<client::ConfigEntry>& configs,
                             std::int64_t replication_factor);
std::string kafka_partition_line(const PartitionFacts& facts);

// Kafka's tool reports a refusal on standard output, and scripts look for its words.
void print_kafka_topic_error(const client::ClientError& error, const std::string& topic);

}  // namespace glasslog::cli
