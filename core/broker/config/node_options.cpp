#include "core/broker/config/node_options.hpp"

#include "core/broker/config/security.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/internal.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/metadata/image/features.hpp"
#include "core/zookeeper_mode/znode_protection.hpp"

#include <algorithm>
#include <string_view>

namespace glasslog::broker {

namespace {

constexpr raft::KraftRange kraft_levels{0, 1};

std::vector<raft::Endpoint> controller_endpoints(const Config& config) {
    std::vector<raft::Endpoint> endpoints;
    for (const ListenerAddress& listener : config.quorum.listeners) {
        endpoints.push_back(
            {listener.bind.name, listener.advertised.host, listener.advertised.port});
    }
    return endpoints;
}

// The voters in the configuration: those of controller.quorum.voters, without their directory ids
// (kraft.version 0); this node, if it is a cluster by itself; otherwise none, because the log has
// them.
raft::VotersAt configured_voters(const Config& config, const Uuid& directory_id) {
    std::vector<raft::Voter> voters;
    if (!config.quorum.voters.empty()) {
        for (const ConfiguredVoter& voter : config.quorum.voters) {
            voters.push_back(
                {voter.id,
                 {},
                 {{config.quorum.listener_name, voter.endpoint.host, voter.endpoint.port}},
                 {}});
        }
        return {no_offset, raft::VoterSet(std::move(voters)), 0};
    }
    if (config.quorum.bootstrap_servers.empty() && config.roles.is_controller) {
        voters.push_back(
            {config.node_id, directory_id, controller_endpoints(config), kraft_levels});
    }
    return {no_offset, raft::VoterSet(std::move(voters)), 1};
}

raft::QuorumOptions quorum_options(const Config& config, const storage::OpenedDirectory& opened) {
    const QuorumConfig& quorum = config.quorum;
    raft::QuorumOptions options;
    options.machine.self = {config.node_id, opened.meta.directory_id};
    options.machine.can_vote = config.roles.is_controller;
    options.machine.endpoints = controller_endpoints(config);
    options.machine.kraft_version = kraft_levels;
    options.machine.joins_by_itself = config.get(settings::controller_quorum_auto_join_enable);
    options.machine.timing = quorum.timing;
    options.cluster_id = opened.meta.cluster_id;
    options.listener = quorum.listener_name;
    options.bootstrap_servers = quorum.bootstrap_servers;
    options.configured = configured_voters(config, opened.meta.directory_id);
    options.shutdown =
        opened.clean_shutdown ? storage::Shutdown::clean : storage::Shutdown::unclean;
    options.is_new = std::none_of(
        opened.partitions.begin(),
        opened.partitions.end(),
        [](const storage::FoundPartition& one) { return one.name.topic == metadata_topic; });
    options.is_foreign = opened.is_foreign;
    options.scrub_bytes_per_second = config.get(settings::scrub_bytes_per_second);
    options.scrub_interval = config.get(settings::scrub_interval);
    options.fetch_bytes_max = config.get(settings::controller_quorum_fetch_max_bytes);
    options.snapshot_bytes_max = config.get(settings::controller_quorum_fetch_snapshot_max_bytes);
    return options;
}

// How often the controller moves leaders back to the preferred replicas.
Duration balance_interval(const Config& config) {
    if (!config.get(settings::auto_leader_rebalance_enable)) return Duration::max();
    const std::int64_t seconds = config.get(settings::leader_imbalance_check_interval_seconds);
    return Duration::seconds(std::clamp<std::int64_t>(seconds, 1, INT32_MAX));
}

metadata::ControllerOptions controller_options(const Config& config, const BrokerRules& rules) {
    metadata::ControllerOptions options;
    options.node = config.node_id;
    options.file = config.properties;
    options.balance_interval = balance_interval(config);
    options.unclean_interval = config.get(settings::unclean_leader_election_interval);
    options.has_authorizer = config.security.authorizer.has_value();
    options.tokens = config.security.tokens;
    options.rules = rules.controller;
    return options;
}

}  // namespace

bool is_part_of_cluster(const Config& config) {
    return !config.quorum.voters.empty() || !config.quorum.bootstrap_servers.empty();
}

replication::ReplicaOptions replica_options(const Config& config, const BrokerRules& rules) {
    replication::ReplicaOptions options;
    options.node = config.node_id;
    options.file = config.properties;
    options.rules = rules.replication;
    options.storage_rules = rules.storage;
    options.on_step = rules.on_partition_step;
    options.observer = rules.replica_observer;
    options.creating_logs_max = config.creating_logs_max;
    options.reserve_bytes_max =
        static_cast<std::uint64_t>(config.get(settings::disk_reserve_bytes));
    options.retention_check_interval = config.get(settings::log_retention_check_interval);
    options.high_watermark_checkpoint_interval =
        config.get(settings::replica_high_watermark_checkpoint_interval);
    options.recovery_point_checkpoint_interval =
        config.get(settings::log_flush_offset_checkpoint_interval);
    options.log_start_checkpoint_interval =
        config.get(settings::log_flush_start_offset_checkpoint_interval);
    options.replica_lag_max = config.get(settings::replica_lag_time_max);
    options.scrub_interval = config.get(settings::scrub_interval);
    options.scrub_bytes_per_second = config.get(settings::scrub_bytes_per_second);
    options.fetcher.listener = config.replication_listener;
    options.fetcher.wait_max = config.get(settings::replica_fetch_wait_max);
    options.fetcher.bytes_min = config.get(settings::replica_fetch_min_bytes);
    options.fetcher.partition_bytes_max = config.get(settings::replica_fetch_max_bytes);
    options.fetcher.response_bytes_max = config.get(settings::replica_fetch_response_max_bytes);
    options.fetcher.backoff_max = config.get(settings::replica_fetch_backoff);
    options.fetcher.request_timeout =
        options.fetcher.wait_max + config.get(settings::replica_socket_timeout);
    options.active_producers_max = config.get(settings::glasslog_partition_producers_max);
    options.producer_expiration = config.get(settings::producer_id_expiration);
    return options;
}

metadata::ServiceOptions service_options(const Config& config,
                                         const storage::OpenedDirectory& opened,
                                         const BrokerRules& rules) {
    metadata::ServiceOptions options;
    options.controller = controller_options(config, rules);
    options.controller.cluster_id = opened.meta.cluster_id;
    options.controller.notices_disconnects = config.get(settings::glasslog_fast_fence);
    options.controller.session_timeout = config.life.session_timeout;
    // NoOpRecords show followers that the controller is active. A single node needs none.
    const Duration idle_interval = config.get(settings::metadata_max_idle_interval);
    if (!config.quorum.listeners.empty() && idle_interval > Duration())
        options.controller.no_op_interval = idle_interval;
    options.quorum = quorum_options(config, opened);
    options.quorum.machine.rules = rules.quorum;
    options.quorum.on_step = rules.on_quorum_step;
    options.on_step = rules.on_controller_step;
    options.on_fold = rules.on_metadata_fold;
    options.snapshot_after_bytes = config.get(settings::metadata_log_max_bytes_between_snapshots);
    options.snapshot_delay_max = config.get(settings::glasslog_snapshot_delay_max);
    options.snapshot_after = config.get(settings::metadata_log_max_snapshot_interval);
    return options;
}

zookeeper::kafka::ModeOptions zookeeper_options(const Config& config, const BrokerRules& rules) {
    const ZookeeperConfig& mode = *config.zookeeper;
    zookeeper::kafka::ModeOptions options;
    options.client.ensemble = {mode.servers, mode.chroot};
    options.client.session_timeout = mode.session_timeout;
    options.client.login = mode.login;
    const std::string* const sets_acl = config.find(settings::zookeeper_set_acl);
    if (mode.login && (sets_acl == nullptr || *sets_acl != "false"))
        options.client.acl_for = zookeeper::kafka::protecting_acl;
    options.looks_for_acls = is_authorizer_undecided(config);
    options.connection_timeout = mode.connection_timeout;
    // A new leader of the ensemble begins the timeout of the last session again.
    options.registration_timeout =
        std::max(config.life.registration_timeout, mode.session_timeout * 3);
    // A broker that is away for longer has lost its session, and reads all settings again.
    options.notification_lifetime =
        std::max(config.get(settings::glasslog_zookeeper_notification_lifetime),
                 mode.session_timeout * 3);
    options.controller = controller_options(config, rules);
    options.listener = config.replication_listener;
    options.deletes_topics = config.get(settings::delete_topic_enable);
    options.rules = rules.zookeeper_mode;
    return options;
}

std::vector<protocol::RegisteredFeature> registered_features(const BrokerRules& rules) {
    std::vector<protocol::RegisteredFeature> all;
    for (auto [name, levels] : metadata::supported_features()) {
        if (name == metadata::metadata_version)
            levels.last = std::min(levels.last, rules.metadata_version_max);
        all.push_back({std::string(name), levels.first, levels.last});
    }
    return all;
}

std::optional<std::string> ignored_min_isr_warning(const Config& config,
                                                   const metadata::Image& image) {
    const std::string key = settings::min_insync_replicas.key;
    const auto& cluster = image.configs_of({metadata::ConfigResourceType::broker, ""});
    if (!cluster.contains(key) || !config.properties.contains(key)) return std::nullopt;
    if (cluster.at(key) == config.properties.at(key)) return std::nullopt;
    return fmt::format(
        "{0}={1} of this broker is ignored, because the cluster has the value {2}; "
        "change it with: kafka-configs --alter --entity-type brokers "
        "--entity-default --add-config {0}={1}",
        key,
        config.properties.at(key),
        cluster.at(key));
}

std::vector<std::string> log_directories(const Config& config) {
    std::vector<std::string> all = config.further_log_directories;
    all.insert(all.begin(), config.log_directory);
    return all;
}

}  // namespace glasslog::broker
