// The settings of the coordinators of groups and transactions.

#include "core/base/text/parse.hpp"
#include "core/broker/config/config.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/internal.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/streams_groups.hpp"
#include "core/config/settings/transactions.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

// Reads settings into their options, and keeps the first error. config_from() has checked each
// value by itself, so what remains are combinations and the names of plug-ins.
class OptionReader {
public:
    OptionReader(const std::string& where, const Config& config) : where_(where), config_(config) {}

    // An option keeps its value if the file does not have the setting.
    template <typename T, typename Option>
    void read(const config::Setting<T>& setting, Option& option) const {
        if (config_.find(setting) != nullptr) option = config_.get(setting);
    }

    std::string text(const config::Setting<config::Text>& setting) const {
        return config_.get(setting);
    }

    std::string lower_case(const config::Setting<config::Text>& setting) const {
        return lowered(text(setting));
    }

    void require(bool holds, const char* key, std::string expected) {
        if (holds || !result_) return;
        const auto found = config_.properties.find(key);
        const std::string value =
            found == config_.properties.end() ? "(default)" : lowered(found->second);
        result_ = Unexpected{InputError{where_,
                                        fmt::format("{}={} is not valid", key, value),
                                        std::move(expected),
                                        "docs/reference/settings.md lists the settings"}};
    }

    const Expected<void, InputError>& result() const { return result_; }

private:
    static std::string lowered(std::string text) {
        for (char& c : text)
            c = c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c;
        return text;
    }

    const std::string& where_;
    const Config& config_;
    Expected<void, InputError> result_;
};

void read_classic(OptionReader& file, coordinator::ClassicOptions& options) {
    file.read(settings::group_min_session_timeout, options.session_timeout_min);
    file.read(settings::group_max_session_timeout, options.session_timeout_max);
    file.read(settings::group_initial_rebalance_delay, options.initial_rebalance_delay);
    file.read(settings::glasslog_group_first_join_timeout, options.first_join_timeout);
    file.read(settings::group_max_size, options.member_count_max);
    file.require(options.session_timeout_min <= options.session_timeout_max,
                 settings::group_max_session_timeout.key,
                 "at least group.min.session.timeout.ms");
}

void read_consumer(OptionReader& file, coordinator::ConsumerOptions& options) {
    file.read(settings::group_consumer_session_timeout, options.session_timeout);
    file.read(settings::group_consumer_heartbeat_interval, options.heartbeat_interval);
    file.read(settings::group_consumer_assignment_interval, options.assignment_interval);
    file.read(settings::group_consumer_max_size, options.member_count_max);
    file.require(options.heartbeat_interval < options.session_timeout,
                 settings::group_consumer_heartbeat_interval.key,
                 "less than group.consumer.session.timeout.ms");

    const std::string protocols = file.lower_case(settings::group_coordinator_rebalance_protocols);
    options.is_enabled = std::ranges::count(split_list(protocols, ','), "consumer") > 0;

    const std::string policy = file.lower_case(settings::group_consumer_migration_policy);
    options.may_upgrade = policy == "bidirectional" || policy == "upgrade";
    options.may_downgrade = policy == "bidirectional" || policy == "downgrade";
    file.require(options.may_upgrade || options.may_downgrade || policy == "disabled",
                 settings::group_consumer_migration_policy.key,
                 "bidirectional, upgrade, downgrade or disabled");

    const std::string assignors = file.lower_case(settings::group_consumer_assignors);
    const auto names = split_list(assignors, ',');
    options.assignors.clear();
    for (const std::string_view name : names) {
        if (name == "uniform" || name.ends_with(".uniformassignor"))
            options.assignors.emplace_back("uniform");
        if (name == "range" || name.ends_with(".rangeassignor"))
            options.assignors.emplace_back("range");
    }
    file.require(!names.empty() && options.assignors.size() == names.size(),
                 settings::group_consumer_assignors.key,
                 "uniform, range or both; assignors in Java cannot be loaded");
}

void read_share(OptionReader& file, coordinator::ShareOptions& options) {
    file.read(settings::group_share_session_timeout, options.session_timeout);
    file.read(settings::group_share_heartbeat_interval, options.heartbeat_interval);
    file.read(settings::group_share_assignment_interval, options.assignment_interval);
    file.read(settings::group_share_record_lock_duration, options.lock_duration);
    file.read(settings::group_share_delivery_count_limit, options.delivery_count_max);
    file.read(settings::group_share_partition_max_record_locks, options.lock_count_max);
    file.read(settings::group_share_max_size, options.member_count_max);
    file.read(settings::group_share_max_share_sessions, options.session_count_max);
    file.require(options.heartbeat_interval < options.session_timeout,
                 settings::group_share_heartbeat_interval.key,
                 "less than group.share.session.timeout.ms");
    coordinator::ShareStateOptions& state = options.state;
    file.read(settings::share_coordinator_state_topic_num_partitions, state.partition_count);
    file.read(settings::share_coordinator_state_topic_segment_bytes, state.segment_bytes);
    file.read(settings::share_coordinator_updates_per_snapshot, state.updates_per_snapshot);
    file.read(settings::share_coordinator_write_timeout, state.write_timeout);
    file.read(settings::share_coordinator_prune_interval, state.prune_interval);
}

void read_streams(OptionReader& file, coordinator::StreamsOptions& options) {
    file.read(settings::group_streams_session_timeout, options.session_timeout);
    file.read(settings::group_streams_heartbeat_interval, options.heartbeat_interval);
    file.read(settings::group_streams_assignment_interval, options.assignment_interval);
    file.read(settings::group_streams_initial_rebalance_delay, options.initial_rebalance_delay);
    file.read(settings::group_streams_num_standby_replicas, options.standby_count);
    file.read(settings::group_streams_max_size, options.member_count_max);
    file.require(options.heartbeat_interval < options.session_timeout,
                 settings::group_streams_heartbeat_interval.key,
                 "less than group.streams.session.timeout.ms");
    const std::string protocols = file.lower_case(settings::group_coordinator_rebalance_protocols);
    options.is_enabled = std::ranges::count(split_list(protocols, ','), "streams") > 0;
    const std::string assignor = file.lower_case(settings::group_streams_assignors);
    file.require(assignor == "sticky" || assignor.ends_with(".stickytaskassignor"),
                 settings::group_streams_assignors.key,
                 "sticky; assignors in Java cannot be loaded");
    options.rack_tags = file.text(settings::group_streams_rack_aware_assignment_tags);
    const std::string plugin = file.text(settings::group_streams_topology_description_plugin);
    options.keeps_descriptions = plugin.ends_with("InMemoryTopologyDescriptionPlugin");
    file.require(plugin.empty() || options.keeps_descriptions,
                 settings::group_streams_topology_description_plugin.key,
                 "org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin; plugins "
                 "in Java cannot be loaded");
}

void read_offsets(OptionReader& file, coordinator::OffsetOptions& options) {
    file.read(settings::offsets_topic_num_partitions, options.partition_count);
    file.read(settings::offsets_topic_segment_bytes, options.segment_bytes);
    file.read(settings::offset_metadata_max_bytes, options.metadata_bytes_max);
    file.read(settings::offsets_commit_timeout, options.commit_timeout);
    file.read(settings::offsets_retention_minutes, options.retention_minutes);
    file.read(settings::offsets_retention_check_interval, options.retention_check_interval);
}

void read_transactions(OptionReader& file, coordinator::transaction::Options& options) {
    coordinator::transaction::TopicOptions& topic = options.topic;
    file.read(settings::transaction_state_log_num_partitions, topic.partition_count);
    file.read(settings::transaction_state_log_segment_bytes, topic.segment_bytes);
    file.read(settings::transaction_max_timeout, options.timeout_max);
    file.read(settings::transactional_id_expiration, options.id_expiration);
    file.read(settings::glasslog_transactions_memory_bytes, options.memory_bytes_max);
}

}  // namespace

Expected<void, InputError> read_groups(const std::string& where, Config& config) {
    OptionReader file(where, config);
    read_classic(file, config.groups.classic);
    read_consumer(file, config.groups.consumer);
    read_share(file, config.groups.share);
    config.groups.share.reads_committed = config::has_safe_defaults(config.properties);
    read_streams(file, config.groups.streams);
    read_offsets(file, config.groups.offsets);
    file.read(settings::glasslog_groups_memory_bytes, config.groups.memory_bytes_max);
    read_transactions(file, config.transactions);
    return file.result();
}

}  // namespace glasslog::broker
