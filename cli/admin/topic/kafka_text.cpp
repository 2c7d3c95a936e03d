#include "cli/admin/topic/kafka_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace glasslog::cli {

std::string kafka_topic_line(const client::TopicView& topic,
                             const std::vector<client::ConfigEntry>& configs,
                             std::int64_t replication_factor) {
    std::vector<std::string> changed;
    for (const client::ConfigEntry& config : configs) {
        if (config.source != protocol::ConfigSource::default_value)
            changed.push_back(fmt::format("{}={}", config.name, config.value.value_or("null")));
    }
    return fmt::format(
        "Topic: {}\tTopicId: {}\tPartitionCount: {}\tReplicationFactor: {}\tConfigs: {}",
        topic.name,
        topic.id,
        topic.partitions.size(),
        replication_factor,
        fmt::join(changed, ","));
}

std::string kafka_partition_line(const PartitionFacts& facts) {
    std::string moves;
    if (facts.reassignment) {
        moves = fmt::format("\tAdding Replicas: {}\tRemoving Replicas: {}",
                            fmt::join(facts.reassignment->adding, ","),
                            fmt::join(facts.reassignment->removing, ","));
    }
    return fmt::format(
        "\tTopic: {}\tPartition: {}\tLeader: {}\tReplicas: {}\tIsr: {}{}\tElr: {}\tLastKnownElr: "
        "{}",
        facts.partition.topic,
        facts.partition.partition,
        is_offline(facts) ? "none" : std::to_string(facts.view.leader.value()),
        fmt::join(facts.view.replicas, ","),
        fmt::join(facts.view.isr, ","),
        moves,
        fmt::join(facts.sets.elr, ","),
        fmt::join(facts.sets.last_known_elr, ","));
}

void print_kafka_topic_error(const client::ClientError& error, const std::string& topic) {
    if (error.cause != client::Cause::refused) return;
    std::string text = error.detail;
    if (error.code == protocol::WireError::topic_already_exists)
        text = fmt::format("Topic '{}' already exists.", topic);
    if (error.code == protocol::WireError::unknown_topic_or_partition)
        text = fmt::format("Topic '{}' does not exist as expected", topic);
    fmt::print("Error while executing topic command : {}\n", text);
    std::fflush(stdout);
}

}  // namespace glasslog::cli
