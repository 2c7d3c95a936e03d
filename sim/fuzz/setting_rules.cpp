#include "sim/fuzz/setting_rules.hpp"

#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/internal.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/streams_groups.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/config/values.hpp"
#include "core/zookeeper/keys.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::fuzz {
namespace {

constexpr SettingRule in_range(std::int64_t low, std::int64_t high) {
    return {.scale = Scale::range, .range = {low, high}};
}

constexpr SettingRule among(std::array<std::string_view, 6> words) {
    return {.scale = Scale::words, .words = words};
}

constexpr SettingRule never(std::string_view reason) {
    return {.scale = Scale::excluded, .reason = reason};
}

constexpr SettingRule at_start(SettingRule rule, std::optional<Feature> unless = {}) {
    rule.is_fixed = true;
    rule.unless = unless;
    return rule;
}

constexpr SettingRule any_flag = among({"true", "false"});
constexpr SettingRule any_rate = in_range(4'000, 400'000);  // in bytes per second
constexpr SettingRule any_memory = in_range(64 << 10, 1 << 20);
constexpr SettingRule any_group_size = at_start(in_range(3, 6));  // a group begins with up to 3
constexpr SettingRule any_partition_count = at_start(in_range(1, 3));
constexpr SettingRule any_replica_count = at_start({Scale::replicas});
constexpr SettingRule beyond_quorum_fetch{Scale::timeout, {.low = 700}};  // which waits 500 ms
constexpr SettingRule an_address = never("the simulator chooses the addresses and ids of nodes");
constexpr SettingRule set_by_workers = never("a worker sets it according to its options");
constexpr SettingRule set_by_throttling = never("the step throttle-replicas sets it");
constexpr SettingRule outside_the_node = never("only the program around a real node reads it");

namespace zoo = zookeeper::keys;

using SpecialSetting = std::pair<std::string_view, SettingRule>;

// A range is narrower than the bounds of its setting only where a smaller value would keep a
// correct cluster from ever serving the generated loads.
constexpr SpecialSetting special_settings[]{
    // --- connections
    {settings::max_connections.key, in_range(150, 600)},
    {settings::max_connections_per_ip.key, in_range(24, 96)},
    {settings::max_connections_per_ip_overrides.key, among({"10.0.0.1:48"})},
    {settings::max_connection_creation_rate.key, in_range(20, 200)},
    {settings::connections_max_idle.key, {Scale::timeout}},
    {settings::socket_request_max_bytes.key, in_range(1 << 21, 1 << 22)},
    {settings::queued_max_request_bytes.key, in_range(16 << 10, 1 << 20)},
    {settings::quota_window_size_seconds.key, in_range(1, 2)},
    // --- nodes
    {settings::broker_rack.key, at_start(among({"north"}))},
    {settings::glasslog_defaults.key, {Scale::own_stage}},
    {settings::glasslog_metrics_listener.key, outside_the_node},
    {settings::glasslog_log_json.key, outside_the_node},
    {settings::connection_failed_authentication_delay.key, {Scale::period}},
    {settings::delegation_token_secret_key.key,
     at_start(among({"secret"}), Feature::zookeeper_mode)},
    {settings::delegation_token_expiry_time_ms.key, {Scale::age}},
    {settings::delegation_token_max_lifetime_ms.key, {Scale::age}},
    // --- controllers. A broker that cannot register in time stops, and no step would start it.
    {settings::initial_broker_registration_timeout.key, {Scale::whole_run}},
    {settings::controller_quorum_fetch_timeout.key, beyond_quorum_fetch},
    {settings::controller_quorum_election_timeout.key, {Scale::brief}},
    {settings::metadata_max_idle_interval.key, {Scale::seldom}},
    {settings::controller_quorum_request_timeout.key, beyond_quorum_fetch},
    {settings::glasslog_quorum_observer_session.key, beyond_quorum_fetch},
    {settings::controller_quorum_fetch_snapshot_max_bytes.key, in_range(64, 8'192)},
    {settings::glasslog_quorum_fast_election.key, in_range(0, 200)},
    {settings::metadata_log_max_bytes_between_snapshots.key, in_range(200, 6'400)},
    // --- logs and replicas
    {settings::auto_create_topics_enable.key, at_start(any_flag, Feature::topic_changes)},
    {settings::delete_topic_enable.key, at_start(any_flag, Feature::topic_changes)},
    {settings::num_partitions.key, in_range(1, 4)},
    {settings::default_replication_factor.key, any_replica_count},
    {settings::log_cleaner_dedupe_buffer_size.key, in_range(256, 16'384)},
    {settings::log_cleaner_io_buffer_size.key, in_range(1, 16'384)},
    {settings::log_cleaner_io_buffer_load_factor.key, among({"0.4", "0.9", "0.99"})},
    {settings::log_cleaner_io_max_bytes_per_second.key, any_rate},
    {settings::glasslog_durable_acks.key, {Scale::own_stage}},
    {settings::scrub_bytes_per_second.key, in_range(0, 64 << 20)},
    {settings::scrub_interval.key, {Scale::timeout}},
    {settings::replica_lag_time_max.key, {Scale::timeout}},
    {settings::disk_stall_timeout.key, in_range(500, 4'000)},
    {settings::disk_reserve_bytes.key, in_range(0, 64 << 10)},
    {settings::leader_imbalance_check_interval_seconds.key, in_range(1, 8)},
    {settings::replica_selector_class.key,
     among({"org.apache.kafka.common.replica.RackAwareReplicaSelector"})},
    {settings::leader_replication_throttled_rate.key, set_by_throttling},
    {settings::follower_replication_throttled_rate.key, set_by_throttling},
    {settings::replica_alter_log_dirs_io_max_bytes_per_second.key, set_by_throttling},
    {settings::glasslog_min_insync_replicas_written.key, never("the controller sets it")},
    {settings::cordoned_log_dirs.key, never("the step drain sets it")},
    {settings::glasslog_partition_producers_max.key, never("no generated load has so many")},
    // --- topics
    {settings::cleanup_policy.key, among({"delete", "compact", "compact,delete"})},
    {settings::min_cleanable_dirty_ratio.key, among({"0", "0.01", "0.1", "0.5"})},
    {settings::segment_ms.key, {Scale::period}},
    {settings::segment_index_bytes.key, in_range(4, 256)},
    {settings::index_interval_bytes.key, in_range(0, 1'024)},
    {settings::retention_ms.key, {Scale::age, {.low = 1}}},  // brokers refuse 0 as a default
    {settings::retention_bytes.key, in_range(0, 16'384)},
    {settings::local_retention_bytes.key, in_range(1, 16'384)},
    {settings::max_message_bytes.key, in_range(32 << 10, 256 << 10)},
    {settings::max_decompressed_message_bytes.key, in_range(4 << 10, 256 << 10)},
    {settings::message_timestamp_before_max_ms.key, {Scale::timeout}},
    {settings::message_timestamp_after_max_ms.key, {Scale::timeout}},
    {settings::min_insync_replicas.key, {Scale::replicas}},
    {settings::leader_replication_throttled_replicas.key, among({"*", "0:1"})},
    {settings::follower_replication_throttled_replicas.key, among({"*", "0:2"})},
    {settings::remote_storage_enable.key, {Scale::own_stage}},
    // --- groups
    {settings::group_coordinator_rebalance_protocols.key,
     never("a protocol that is switched off only keeps its loads from running")},
    {settings::group_min_session_timeout.key, in_range(0, 200)},
    {settings::group_max_session_timeout.key, in_range(60'000, 600'000)},
    {settings::group_max_size.key, any_group_size},
    {settings::group_consumer_max_size.key, any_group_size},
    {settings::group_consumer_assignors.key, among({"uniform,range", "range,uniform"})},
    {settings::group_consumer_migration_policy.key,
     at_start(among({"bidirectional", "upgrade", "downgrade", "disabled"}))},
    {settings::offsets_topic_num_partitions.key, any_partition_count},
    {settings::offsets_topic_replication_factor.key, any_replica_count},
    {settings::glasslog_groups_memory_bytes.key, any_memory},
    {settings::group_streams_max_size.key, any_group_size},
    {settings::group_streams_num_standby_replicas.key, at_start(in_range(0, 2))},
    {settings::group_streams_num_standby_replicas.per_group.key,
     never("the checker of standby tasks reads their number from the line `cluster`")},
    {settings::group_streams_assignors.key, among({"sticky"})},
    {settings::group_streams_rack_aware_assignment_tags.key, among({"zone"})},
    {settings::group_streams_topology_description_plugin.key,
     among({"org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin"})},
    // --- share groups
    {settings::group_share_max_size.key, any_group_size},
    {settings::group_share_max_share_sessions.key, in_range(12, 24)},
    {settings::group_share_record_lock_duration.key, {Scale::timeout}},
    {settings::group_share_partition_max_record_locks.key, in_range(2, 128)},
    {settings::share_auto_offset_reset.key, set_by_workers},
    {settings::errors_deadletterqueue_topic_name.key, set_by_workers},
    {settings::errors_deadletterqueue_topic_name_prefix.key, among({"dlq", "d"})},
    {settings::share_coordinator_state_topic_num_partitions.key, any_partition_count},
    {settings::share_coordinator_state_topic_replication_factor.key, any_replica_count},
    {settings::share_coordinator_state_topic_min_isr.key, any_replica_count},
    // --- transactions
    {settings::transaction_max_timeout.key, in_range(300'000, 900'000)},
    {settings::transactional_id_expiration.key, {Scale::timeout}},
    {settings::transaction_state_log_num_partitions.key, any_partition_count},
    {settings::transaction_state_log_replication_factor.key, any_replica_count},
    {settings::transaction_state_log_min_isr.key, any_replica_count},
    {settings::glasslog_transactions_memory_bytes.key, any_memory},
    // --- tiers
    {settings::remote_log_storage_system_enable.key, {Scale::own_stage}},
    {settings::remote_log_manager_copy_max_bytes_per_second.key, any_rate},
    {settings::remote_log_manager_fetch_max_bytes_per_second.key, any_rate},
    {settings::remote_log_metadata_topic_num_partitions.key, any_partition_count},
    {settings::remote_log_metadata_topic_replication_factor.key, any_replica_count},
    {settings::remote_log_metadata_topic_min_isr.key, any_replica_count},
    // --- ZooKeeper
    {settings::zookeeper_connection_timeout.key, {Scale::whole_run}},
    {settings::zookeeper_set_acl.key, never("simulated brokers have no login at ZooKeeper")},
    {settings::host_name.key, an_address},
    {settings::port.key, an_address},
    {settings::advertised_host_name.key, an_address},
    {settings::advertised_port.key, an_address},
    {zoo::client_port.key, an_address},
    {zoo::secure_client_port.key, an_address},
    {zoo::tick_time.key, {Scale::tick}},
    {zoo::min_session_timeout.key, in_range(10, 200)},
    {zoo::max_session_timeout.key, {Scale::timeout}},
    {zoo::container_check_interval.key, {Scale::period}},
    {zoo::extended_types_enabled.key, among({"true", "true", "true", "false"})},
    {zoo::snap_count.key, in_range(2, 64)},
    {zoo::sync_limit.key, in_range(4, 12)},
    {zoo::init_limit.key, in_range(8, 24)},
    {zoo::max_client_connections.key, in_range(16, 64)},
    {zoo::max_connections.key, in_range(100, 400)},
    {zoo::jute_max_buffer.key, in_range(4'096, 65'536)},
    {zoo::session_requires_sasl.key, never("the simulated clients of ZooKeeper do not log in")},
};

constexpr std::size_t usually = 98;
constexpr std::size_t often = 30;

// A row without a feature applies to every scenario.
struct UsualSetting {
    std::string_view key;
    std::optional<Feature> with = {};
    std::size_t percent = usually;
};

constexpr UsualSetting usual_settings[]{
    {settings::broker_session_timeout.key},
    {settings::replica_lag_time_max.key},
    {settings::replica_socket_timeout.key},
    {settings::disk_stall_timeout.key},
    {settings::controller_quorum_fetch_timeout.key},
    {settings::controller_quorum_election_timeout.key},
    {settings::controller_quorum_election_backoff_max.key},
    {settings::controller_quorum_retry_backoff.key},
    {settings::metadata_max_idle_interval.key},
    {settings::replica_high_watermark_checkpoint_interval.key},
    {settings::log_flush_offset_checkpoint_interval.key},
    {settings::scrub_interval.key, Feature::damage, 60},
    {settings::log_cleaner_backoff_ms.key, Feature::compaction},
    {settings::segment_ms.synonyms[0], Feature::compaction},  // for the internal topics
    {settings::min_cleanable_dirty_ratio.synonyms[0], Feature::compaction},
    {settings::log_retention_check_interval.key, Feature::retention},
    {settings::log_retention_check_interval.key, Feature::tiers},
    {settings::log_retention_check_interval.key, Feature::deleted_records},
    {settings::remote_log_manager_task_interval_ms.key, Feature::tiers},
    {settings::glasslog_remote_metadata_cleanup_interval.key, Feature::tiers},
    {settings::group_initial_rebalance_delay.key, Feature::classic_groups},
    {settings::group_consumer_session_timeout.key, Feature::consumer_groups},
    {settings::group_consumer_assignment_interval.key, Feature::consumer_groups},
    {settings::group_streams_session_timeout.key, Feature::streams_groups},
    {settings::group_streams_initial_rebalance_delay.key, Feature::streams_groups},
    {settings::group_share_session_timeout.key, Feature::share_groups},
    {settings::group_share_record_lock_duration.key, Feature::share_groups},
    {settings::group_share_delivery_count_limit.key, Feature::share_groups},
    {settings::share_coordinator_updates_per_snapshot.key, Feature::share_groups},
    {settings::metadata_log_max_bytes_between_snapshots.key, Feature::snapshots},
    {settings::delegation_token_secret_key.key, Feature::security},
    {settings::replica_fetch_wait_max.key, Feature::quiet},
    {settings::offsets_retention_minutes.key},
    {settings::offsets_retention_check_interval.key},
    {zoo::tick_time.key},
    {zoo::snap_count.key, Feature::snapshots},
    // These decide whether something expires, or is done in several pieces.
    {settings::producer_id_expiration.key, {}, often},
    {settings::log_retention_check_interval.key, {}, often},  // which also expires producers
    {settings::log_flush_start_offset_checkpoint_interval.key, Feature::deleted_records},
    {settings::log_flush_start_offset_checkpoint_interval.key, {}, often},
    {settings::file_delete_delay_ms.synonyms[0], {}, often},
    {settings::share_coordinator_prune_interval.key, Feature::share_groups, often},
    {settings::max_compaction_lag_ms.synonyms[0], Feature::compaction, often},
    {settings::glasslog_fast_fence.key, {}, often},
    {settings::max_incremental_fetch_session_cache_slots.key, {}, often},
    {settings::glasslog_fetch_session_eviction.key, {}, often},
    {settings::leader_imbalance_check_interval_seconds.key, {}, often},
    {settings::unclean_leader_election_interval.key, {}, often},
    {settings::index_interval_bytes.synonyms[0], {}, often},
    {settings::replica_fetch_max_bytes.key, Feature::replication, often},
    {settings::replica_selector_class.key, Feature::replication, often / 2},
    {settings::transactional_id_expiration.key, Feature::transactions, often},
    {settings::log_cleaner_dedupe_buffer_size.key, Feature::compaction, often},
    {settings::log_cleaner_io_buffer_size.key, Feature::compaction, often},
    {settings::group_share_partition_max_record_locks.key, Feature::share_groups, often},
    {settings::controller_quorum_fetch_snapshot_max_bytes.key, Feature::snapshots, often},
    // A full group must still take back the members that it has.
    {settings::group_max_size.key, Feature::classic_groups, often},
    {settings::group_consumer_max_size.key, Feature::consumer_groups, often},
    {settings::group_streams_max_size.key, Feature::streams_groups, often},
    {settings::group_share_max_size.key, Feature::share_groups, often},
    {zoo::container_check_interval.key, Feature::zookeeper_clients},
    {zoo::extended_types_enabled.key, Feature::zookeeper_clients}};

constexpr std::string_view ensemble_section = "zoo.cfg";

bool mentions_any(std::string_view key, std::initializer_list<std::string_view> words) {
    return std::ranges::any_of(words,
                               [&](std::string_view word) { return key.find(word) != key.npos; });
}

bool is_time(std::string_view key) {
    return key.ends_with(".ms") || config::milliseconds_per_unit(key) > 1;
}

bool is_number(config::Type type) {
    using enum config::Type;
    return type == int16 || type == int32 || type == int64;
}

// Returns an empty text unless a whole class of settings is left out.
std::string_view reason_for_class(const config::Definition& setting) {
    if (setting.effect == config::Effect::none || setting.effect == config::Effect::rejected)
        return "no code reads it";
    if (setting.resource == config::Resource::client_metrics) return "no load pushes metrics";
    if (setting.section == settings::security_title.text)
        return "the line `security` stands for the settings of TLS, SASL and ACLs";
    if (setting.key.starts_with("rsm.config.")) return "the simulator has its own object store";
    if (is_fixed_setting(std::string(setting.key))) return "the line `cluster` determines it";
    if (setting.section == ensemble_section && setting.type == config::Type::string)
        return "it names files, addresses or credentials";
    return {};
}

// Kafka's names of settings say what their numbers are.
SettingRule rule_by_name(std::string_view key, const config::Bounds& bounds) {
    if (mentions_any(key, {"bytes"})) return in_range(1, 65'536);
    if (!is_time(key)) return in_range(bounds.first == 0 ? 0 : 1, 16);
    if (mentions_any(key, {"timeout", "session"})) return {Scale::timeout};
    if (mentions_any(key, {"interval", "backoff", "wait", "delay"})) return {Scale::period};
    return {Scale::age};
}

// A range that begins at zero has it in one of eight draws.
std::int64_t draw_in(NumberRange range, Dice& dice) {
    if (range.low == 0 && dice.below(8) == 0) return 0;
    return dice.magnitude(std::max<std::int64_t>(range.low, 1), range.high);
}

Duration draw_time(Scale scale, const Plan& plan, Dice& dice) {
    if (scale == Scale::timeout) return plan.draw_timeout(dice);
    if (scale == Scale::brief) return dice.between(plan.patience / 3, plan.patience);
    if (scale == Scale::seldom && dice.percent(80)) return dice.between(plan.patience, plan.end());
    if (scale == Scale::period || scale == Scale::seldom) return plan.draw_period(dice);
    if (scale == Scale::tick) return dice.between(plan.patience / 8, plan.patience / 4);
    if (scale == Scale::whole_run) return plan.end() + Duration::seconds(dice.between(600, 900));
    return dice.percent(8) ? Duration() : dice.magnitude(plan.patience / 32, plan.end() / 2);
}

}  // namespace

SettingRule rule_of(const config::Definition& setting) {
    using enum config::Relation;
    if (setting.relation == lowest_of_groups) return in_range(0, 1);
    if (setting.section == ensemble_section && setting.key == settings::glasslog_defaults.key)
        return never("in zoo.cfg, it only chooses the addresses that the process binds");
    const bool is_synonym =
        setting.relation == default_of_topics || setting.relation == override_of_group;
    const std::string_view key = is_synonym ? setting.related_key : setting.key;
    for (const std::string_view name : {setting.key, key}) {
        const auto* const special =
            std::ranges::find(special_settings, name, &SpecialSetting::first);
        if (special != std::end(special_settings)) return special->second;
    }
    if (const std::string_view reason = reason_for_class(setting); !reason.empty())
        return never(reason);
    if (setting.type == config::Type::boolean) return any_flag;
    if (!setting.bounds.words.empty()) return {Scale::words};
    return is_number(setting.type) ? rule_by_name(key, setting.bounds) : SettingRule();
}

std::vector<config::Definition> ensemble_settings() {
    std::vector<config::Definition> all;
    for (const zookeeper::KeySection& section : zookeeper::key_sections()) {
        for (const zookeeper::Key& key : section.keys)
            all.push_back({.key = key.name,
                           .type = key.type,
                           .bounds = key.bounds,
                           .section = ensemble_section});
    }
    return all;
}

bool can_draw(const SettingRule& rule, const Plan& plan) {
    const bool has_values = rule.scale != Scale::unknown && rule.scale != Scale::excluded &&
                            rule.scale != Scale::own_stage;
    return has_values && !(rule.unless && plan.has(*rule.unless));
}

std::size_t percent_drawn(const config::Definition& setting, const Plan& plan) {
    // Without a lower limit, the controller would refuse the short times that set-group asks for.
    if (setting.relation == config::Relation::lowest_of_groups)
        return plan.has(Feature::setting_changes) ? usually : 0;
    const auto* const found = std::ranges::find_if(usual_settings, [&](const UsualSetting& usual) {
        return usual.key == setting.key && (!usual.with || plan.has(*usual.with));
    });
    return found == std::end(usual_settings) ? 0 : found->percent;
}

std::string draw_value(const config::Definition& setting,
                       const Plan& plan,
                       std::int64_t replica_count,
                       Dice& dice) {
    const SettingRule rule = rule_of(setting);
    if (rule.scale == Scale::words) {
        const auto listed_count =
            static_cast<std::size_t>(std::ranges::find(rule.words, "") - rule.words.begin());
        if (listed_count == 0) return std::string(dice.pick(setting.bounds.words));
        return std::string(rule.words[dice.below(listed_count)]);
    }
    std::int64_t number = 0;
    if (rule.scale == Scale::range) {
        number = draw_in(rule.range, dice);
    } else if (rule.scale == Scale::replicas) {
        number = dice.between(1, replica_count);
    } else {
        const std::int64_t unit_ms = config::milliseconds_per_unit(setting.key);
        const std::int64_t ms = draw_time(rule.scale, plan, dice).milliseconds();
        number = std::max((ms + unit_ms - 1) / unit_ms, rule.range.low);
    }
    // A delay of zero often has code of its own.
    if (rule.scale == Scale::period && mentions_any(setting.key, {"delay"}) && dice.percent(10))
        number = 0;
    if (!is_number(setting.type)) return std::to_string(number);
    const config::Bounds bounds = config::integer_bounds(setting);
    return std::to_string(std::clamp(number, bounds.first, bounds.last));
}

bool has_retention(const Settings& topic_configs) {
    return std::ranges::any_of(topic_configs, [](const auto& one) {
        const bool is_limit =
            one.first == settings::retention_ms.key || one.first == settings::retention_bytes.key;
        return is_limit && one.second != "-1";
    });
}

bool has_compaction(const Settings& topic_configs) {
    return std::ranges::any_of(topic_configs, [](const auto& one) {
        return one.first == settings::cleanup_policy.key &&
               std::ranges::count(config::words_of(one.second), "compact") > 0;
    });
}

}  // namespace glasslog::sim::fuzz
