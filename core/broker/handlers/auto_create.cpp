#include "core/broker/handlers/auto_create.hpp"

#include "core/broker/cluster/growth_requests.hpp"
#include "core/broker/cluster/internal_replicas.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/broker/handlers/forward.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/topics.hpp"
#include "core/protocol/messages/topics/create_topics.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::broker {
namespace {

using NewTopic = protocol::CreateTopicsRequest::Topic;

constexpr std::size_t asks_while_creating_max = 1'000;  // leaves the rest to Produce

// Returns the partitions and the settings of an internal topic, apart from those about replicas.
NewTopic internal_topic_to_create(const Config& config, const std::string& name) {
    const auto with = [&](std::int64_t partition_count, decltype(NewTopic::configs) configs) {
        return NewTopic{.name = name,
                        .num_partitions = static_cast<std::int32_t>(partition_count),
                        .configs = std::move(configs)};
    };
    if (name == offsets_topic) {
        const coordinator::OffsetOptions& options = config.groups.offsets;
        return with(options.partition_count,
                    {{settings::cleanup_policy.key, "compact"},
                     {settings::compression_type.key, "producer"},
                     {settings::segment_bytes.key, std::to_string(options.segment_bytes)}});
    }
    if (name == transaction_topic) {
        const coordinator::transaction::TopicOptions& options = config.transactions.topic;
        return with(options.partition_count,
                    {{settings::cleanup_policy.key, "compact"},
                     {settings::compression_type.key, "uncompressed"},
                     {settings::segment_bytes.key, std::to_string(options.segment_bytes)},
                     {settings::unclean_leader_election_enable.key, "false"}});
    }
    if (name == share_state_topic) {
        const coordinator::ShareStateOptions& options = config.groups.share.state;
        return with(options.partition_count,
                    {{settings::cleanup_policy.key, "delete"},
                     {settings::compression_type.key, "producer"},
                     {settings::retention_bytes.key, "-1"},
                     {settings::retention_ms.key, "-1"},
                     {settings::segment_bytes.key, std::to_string(options.segment_bytes)}});
    }
    // A lost record of __remote_log_metadata makes a segment unreadable, so retention must not
    // delete any.
    const auto& count = settings::remote_log_metadata_topic_num_partitions;
    return with(config.find(count) != nullptr || is_part_of_cluster(config) ? config.get(count) : 1,
                {{settings::cleanup_policy.key, "delete"},
                 {settings::flush_messages.key, "1"},
                 {settings::retention_bytes.key, "-1"},
                 {settings::retention_ms.key, "-1"},
                 {settings::unclean_leader_election_enable.key, "false"}});
}

NewTopic topic_to_create(const Reactor& reactor, const std::string& name) {
    const Config& config = reactor.config();
    const InternalTopic* const internal = find_internal_topic(name);
    if (internal == nullptr) {
        // As in Kafka, a number in this broker's file goes before the controller's default.
        const auto& factor = settings::default_replication_factor;
        return {.name = name,
                .num_partitions = -1,
                .replication_factor = static_cast<std::int16_t>(
                    config.find(factor) == nullptr ? -1 : config.get(factor))};
    }
    const Redundancy redundancy = redundancy_of(*internal, config.properties, reactor.image());
    NewTopic topic = internal_topic_to_create(config, name);
    topic.replication_factor = redundancy.replication_factor;
    if (internal->min_isr_key != nullptr) {
        topic.configs.push_back(
            {settings::min_insync_replicas.key, std::to_string(redundancy.min_isr)});
        std::ranges::sort(topic.configs, {}, [](const auto& one) { return one.name; });
    }
    return topic;
}

void create_in_background(Reactor& reactor, NewTopic topic) {
    if (reactor.ask_count() >= asks_while_creating_max) return;
    protocol::CreateTopicsRequest request;
    request.topics.push_back(std::move(topic));
    ask_controller(reactor,
                   std::move(request),
                   protocol::Version(protocol::CreateTopicsRequest::versions.last),
                   own_requester(reactor.config()),
                   [](const protocol::CreateTopicsResponse&) {});
}

}  // namespace

void auto_create_topic(Reactor& reactor, const std::string& name) {
    create_in_background(reactor, topic_to_create(reactor, name));
}

void create_dead_letter_topic(Reactor& reactor, const std::string& name) {
    NewTopic topic = topic_to_create(reactor, name);
    topic.configs.push_back({settings::errors_deadletterqueue_group_enable.key, "true"});
    create_in_background(reactor, std::move(topic));
}

std::string prepare_internal_topic(Reactor& reactor, std::string_view name) {
    NewTopic topic = topic_to_create(reactor, std::string(name));
    const auto broker_count = std::ssize(reactor.image().brokers);
    if (broker_count >= topic.replication_factor) {
        create_in_background(reactor, std::move(topic));
        return fmt::format("{} is being created", name);
    }
    const std::string message = fmt::format(
        "cannot create {}: {} is {}, but the number of brokers is {}; start more brokers, or "
        "lower the setting",
        name,
        find_internal_topic(name)->factor_key,
        topic.replication_factor,
        broker_count);
    trace::log(reactor.runtime().trace, trace::LogLevel::warning, "coordinator", message);
    return message;
}

}  // namespace glasslog::broker
