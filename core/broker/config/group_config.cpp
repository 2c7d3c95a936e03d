// The settings of the coordinators of groups and transactions.

#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/config/values.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

// Reads settings into their options, and keeps the first error.
class OptionReader {
public:
    OptionReader(const std::string& where, const Properties& properties)
        : where_(where), properties_(properties) {}

    void read(const char* key,
              std::int64_t& number,
              std::int64_t low = 1,
              std::int64_t high = INT32_MAX) {
        if (!properties_.contains(key)) return;
        const auto given = parse_number<std::int64_t>(properties_.at(key));
        number = given.value_or(number);
        require(given && low <= number && number <= high,
                key,
                fmt::format("a number from {} to {}", low, high));
    }

    void read(const char* key, Duration& time, std::int64_t low_ms = 1) {
        std::int64_t ms = time.milliseconds();
        read(key, ms, low_ms, milliseconds_max(key));
        if (result_) time = configured_time(ms);
    }

    std::string text(const char* key, const char* fallback) const {
        return properties_.contains(key) ? properties_.at(key) : fallback;
    }

    // In lower case.
    std::string word(const char* key, const char* fallback) const {
        std::string lower = text(key, fallback);
        for (char& c : lower)
            c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
        return lower;
    }

    void require(bool holds, const char* key, std::string expected) {
        if (holds || !result_) return;
        result_ =
            Unexpected{InputError{where_,
                                  fmt::format("{}={} is not valid", key, word(key, "(default)")),
                                  std::move(expected),
                                  "docs/reference/settings.md lists the settings"}};
    }

    const Expected<void, InputError>& result() const { return result_; }

private:
    const std::string& where_;
    const Properties& properties_;
    Expected<void, InputError> result_;
};

void read_classic(OptionReader& settings, coordinator::ClassicOptions& options) {
    settings.read("group.min.session.timeout.ms", options.session_timeout_min, 0);
    settings.read("group.max.session.timeout.ms", options.session_timeout_max);
    settings.read("group.initial.rebalance.delay.ms", options.initial_rebalance_delay, 0);
    settings.read("group.max.size", options.member_count_max);
    settings.require(options.session_timeout_min <= options.session_timeout_max,
                     "group.max.session.timeout.ms",
                     "at least group.min.session.timeout.ms");
}

void read_consumer(OptionReader& settings, coordinator::ConsumerOptions& options) {
    settings.read("group.consumer.session.timeout.ms", options.session_timeout);
    settings.read("group.consumer.heartbeat.interval.ms", options.heartbeat_interval);
    settings.read("group.consumer.assignment.interval.ms", options.assignment_interval, 0);
    settings.read("group.consumer.max.size", options.member_count_max);
    settings.require(options.heartbeat_interval < options.session_timeout,
                     "group.consumer.heartbeat.interval.ms",
                     "less than group.consumer.session.timeout.ms");

    const std::string protocols =
        settings.word("group.coordinator.rebalance.protocols", "consumer");
    options.is_enabled = std::ranges::count(split_list(protocols, ','), "consumer") > 0;

    const std::string policy = settings.word("group.consumer.migration.policy", "bidirectional");
    options.may_upgrade = policy == "bidirectional" || policy == "upgrade";
    options.may_downgrade = policy == "bidirectional" || policy == "downgrade";
    settings.require(options.may_upgrade || options.may_downgrade || policy == "disabled",
                     "group.consumer.migration.policy",
                     "bidirectional, upgrade, downgrade or disabled");

    const std::string assignors = settings.word("group.consumer.assignors", "uniform,range");
    const auto names = split_list(assignors, ',');
    options.assignors.clear();
    for (const std::string_view name : names) {
        if (name == "uniform" || name.ends_with(".uniformassignor"))
            options.assignors.emplace_back("uniform");
        if (name == "range" || name.ends_with(".rangeassignor"))
            options.assignors.emplace_back("range");
    }
    settings.require(!names.empty() && options.assignors.size() == names.size(),
                     "group.consumer.assignors",
                     "uniform, range or both; assignors in Java cannot be loaded");
}

void read_share(OptionReader& settings, coordinator::ShareOptions& options) {
    settings.read("group.share.session.timeout.ms", options.session_timeout);
    settings.read("group.share.heartbeat.interval.ms", options.heartbeat_interval);
    settings.read("group.share.assignment.interval.ms", options.assignment_interval, 0);
    settings.read("group.share.record.lock.duration.ms", options.lock_duration);
    settings.read("group.share.delivery.count.limit", options.delivery_count_max, 1, 25);
    settings.read("group.share.partition.max.record.locks", options.lock_count_max, 1, 10'000);
    settings.read("group.share.max.size", options.member_count_max, 1, 1000);
    settings.read("group.share.max.share.sessions", options.session_count_max);
    settings.require(options.heartbeat_interval < options.session_timeout,
                     "group.share.heartbeat.interval.ms",
                     "less than group.share.session.timeout.ms");
    coordinator::ShareStateOptions& state = options.state;
    settings.read("share.coordinator.state.topic.num.partitions", state.partition_count);
    settings.read("share.coordinator.state.topic.replication.factor",
                  state.replication_factor,
                  1,
                  INT16_MAX);
    settings.read("share.coordinator.state.topic.min.isr", state.min_isr);
    settings.read("share.coordinator.state.topic.segment.bytes", state.segment_bytes, 1 << 20);
    settings.read("share.coordinator.snapshot.update.records.per.snapshot",
                  state.updates_per_snapshot,
                  0);
    settings.read("share.coordinator.write.timeout.ms", state.write_timeout);
}

void read_streams(OptionReader& settings, coordinator::StreamsOptions& options) {
    settings.read("group.streams.session.timeout.ms", options.session_timeout);
    settings.read("group.streams.heartbeat.interval.ms", options.heartbeat_interval);
    settings.read("group.streams.assignment.interval.ms", options.assignment_interval, 0);
    settings.read("group.streams.initial.rebalance.delay.ms", options.initial_rebalance_delay, 0);
    settings.read("group.streams.num.standby.replicas", options.standby_count, 0, 100);
    settings.read("group.streams.max.size", options.member_count_max);
    settings.require(options.heartbeat_interval < options.session_timeout,
                     "group.streams.heartbeat.interval.ms",
                     "less than group.streams.session.timeout.ms");
    const std::string protocols = settings.word("group.coordinator.rebalance.protocols", "streams");
    options.is_enabled = std::ranges::count(split_list(protocols, ','), "streams") > 0;
    const std::string assignor = settings.word("group.streams.assignors", "sticky");
    settings.require(assignor == "sticky" || assignor.ends_with(".stickytaskassignor"),
                     "group.streams.assignors",
                     "sticky; assignors in Java cannot be loaded");
    options.rack_tags = settings.text("group.streams.rack.aware.assignment.tags", "");
    constexpr const char* plugin_key = "group.streams.topology.description.plugin.class";
    const std::string plugin = settings.text(plugin_key, "");
    options.keeps_descriptions = plugin.ends_with("InMemoryTopologyDescriptionPlugin");
    settings.require(plugin.empty() || options.keeps_descriptions,
                     plugin_key,
                     "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin; plugins "
                     "in Java cannot be loaded");
}

void read_offsets(OptionReader& settings, coordinator::OffsetOptions& options) {
    settings.read("offsets.topic.num.partitions", options.partition_count);
    settings.read("offsets.topic.replication.factor", options.replication_factor, 1, INT16_MAX);
    settings.read("offsets.topic.segment.bytes", options.segment_bytes, 1 << 20);
    settings.read("offset.metadata.max.bytes", options.metadata_bytes_max, 0);
    settings.read("offsets.commit.timeout.ms", options.commit_timeout);
    settings.read("offsets.retention.minutes", options.retention_minutes);
    settings.read("offsets.retention.check.interval.ms", options.retention_check_interval);
}

void read_transactions(OptionReader& settings, coordinator::transaction::Options& options) {
    coordinator::transaction::TopicOptions& topic = options.topic;
    settings.read("transaction.state.log.num.partitions", topic.partition_count);
    settings.read("transaction.state.log.replication.factor",
                  topic.replication_factor,
                  1,
                  INT16_MAX);
    settings.read("transaction.state.log.min.isr", topic.min_isr);
    settings.read("transaction.state.log.segment.bytes", topic.segment_bytes, 1 << 20);
    settings.read("transaction.max.timeout.ms", options.timeout_max);
    settings.read("transactional.id.expiration.ms", options.id_expiration);
    settings.read("glasslog.transactions.memory.bytes", options.memory_bytes_max, 1, INT64_MAX);
}

}  // namespace

Expected<void, InputError> read_groups(const std::string& where, Config& config) {
    // A node without a quorum or ZooKeeper will never have a second broker.
    if (!config.zookeeper && config.quorum.voters.empty() &&
        config.quorum.bootstrap_servers.empty()) {
        config.groups.offsets.replication_factor = 1;
        config.transactions.topic.replication_factor = 1;
        config.transactions.topic.min_isr = 1;
        config.groups.share.state.replication_factor = 1;
        config.groups.share.state.min_isr = 1;
    }
    OptionReader settings(where, config.properties);
    read_classic(settings, config.groups.classic);
    read_consumer(settings, config.groups.consumer);
    read_share(settings, config.groups.share);
    read_streams(settings, config.groups.streams);
    read_offsets(settings, config.groups.offsets);
    settings.read("glasslog.groups.memory.bytes", config.groups.memory_bytes_max, 1, INT64_MAX);
    read_transactions(settings, config.transactions);
    return settings.result();
}

}  // namespace glasslog::broker
