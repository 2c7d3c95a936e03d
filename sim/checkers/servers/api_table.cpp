#include "sim/checkers/servers/api_table.hpp"

#include "core/protocol/api_list.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/messages/control/control.hpp"
#include "sim/checkers/servers/response_checks.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::servers {
namespace api_rows {
namespace {

using protocol::ApiKey;
using protocol::MessageFacts;
using protocol::WireError;
using enum WireError;

constexpr WireError of_every_api[]{none,
                                   invalid_request,
                                   unsupported_version,
                                   request_timed_out,
                                   cluster_authorization_failed,
                                   topic_authorization_failed,
                                   group_authorization_failed,
                                   transactional_id_authorization_failed};

// A coordinator returns UNKNOWN_SERVER_ERROR if its records are too large for its log, and a
// controller if its response is too large to be forwarded.
// clang-format off
constexpr WireError of_logs[]{
    unknown_topic_or_partition, unknown_topic_id, not_leader_or_follower, kafka_storage_error,
    fenced_leader_epoch, unknown_leader_epoch};
constexpr WireError of_groups[]{
    not_coordinator, coordinator_not_available, coordinator_load_in_progress, invalid_group_id,
    group_id_not_found, unknown_server_error};
constexpr WireError of_transactions[]{
    not_coordinator, coordinator_not_available, coordinator_load_in_progress,
    concurrent_transactions, invalid_producer_epoch, producer_fenced, invalid_producer_id_mapping,
    invalid_txn_state, transaction_abortable, unknown_server_error};
constexpr WireError of_share_states[]{
    not_coordinator, coordinator_not_available, coordinator_load_in_progress,
    unknown_topic_or_partition, fenced_leader_epoch, fenced_state_epoch, unknown_server_error};
constexpr WireError of_controllers[]{
    not_controller, policy_violation, record_list_too_large, throttling_quota_exceeded,
    unknown_server_error};
constexpr WireError of_quorum[]{
    inconsistent_cluster_id, unknown_topic_or_partition, not_leader_or_follower,
    fenced_leader_epoch, unknown_leader_epoch, invalid_voter_key, broker_not_available};
constexpr WireError of_tokens[]{
    not_controller, policy_violation, delegation_token_auth_disabled, delegation_token_not_found,
    delegation_token_owner_mismatch, delegation_token_request_not_allowed, delegation_token_expired,
    delegation_token_authorization_failed, invalid_principal_type, unknown_server_error};
constexpr WireError of_zookeeper_mode[]{
    not_controller, stale_controller_epoch, stale_broker_epoch, broker_not_available,
    fenced_leader_epoch, unknown_topic_or_partition, inconsistent_topic_id, kafka_storage_error};
// clang-format on

// A client of an earlier version does not know the error.
struct LateError {
    ApiKey key;
    WireError error;
    std::int16_t first_version = 0;
};

constexpr LateError late_errors[]{
    {protocol::ProduceRequest::key, transaction_abortable, 11},
    {protocol::ProduceRequest::key, concurrent_transactions, 12},
    {protocol::ProduceRequest::key, unknown_topic_id, 13},
    {protocol::FetchRequest::key, unknown_topic_id, 13},
    {protocol::MetadataRequest::key, listener_not_found, 6},
    {protocol::JoinGroupRequest::key, member_id_required, 4},
    {protocol::OffsetCommitRequest::key, stale_member_epoch, 9},
    {protocol::OffsetCommitRequest::key, unknown_topic_id, 10},
    {protocol::OffsetFetchRequest::key, unstable_offset_commit, 7},
    {protocol::InitProducerIdRequest::key, producer_fenced, 4},
    {protocol::AddPartitionsToTxnRequest::key, producer_fenced, 2},
    {protocol::AddOffsetsToTxnRequest::key, producer_fenced, 2},
    {protocol::EndTxnRequest::key, producer_fenced, 2},
    {protocol::TxnOffsetCommitRequest::key, transaction_abortable, 4}};

using Errors = std::vector<WireError>;
using Family = std::span<const WireError>;
using Check = void (*)(const Exchange&);
using Note = void (*)(ServerView&, Asked&);
using Wait = bool (*)(const Unanswered&);

struct Named {
    ApiKey key;
    const MessageFacts& (*request)();
    const MessageFacts& (*response)();
};

template <typename Request>
constexpr Named api{Request::key,
                    &protocol::MessageCodec<Request>::facts,
                    &protocol::MessageCodec<typename Request::Response>::facts};

class Table {
public:
    // Adds an API.
    Table& add(const Named& named, Family family = {}, Errors errors = {}) {
        rows_.push_back(
            {named.key, &named.request(), &named.response(), family, std::move(errors)});
        return *this;
    }

    // These four complete the API that was added last.
    Table& echoes(Echo echo) {
        rows_.back().echo = echo;
        return *this;
    }

    Table& waits(Wait may_wait) {
        rows_.back().may_wait = may_wait;
        return *this;
    }

    Table& fails(bool (*is_absurd)(const Asked&)) {
        rows_.back().is_absurd = is_absurd;
        return *this;
    }

    void checks(Check check, Note note = nullptr) {
        rows_.back().check = check;
        rows_.back().note = note;
    }

    // all_messages() has each response directly after its request.
    void add_unlisted() {
        const std::vector<const MessageFacts*> all = protocol::all_messages();
        for (std::size_t i = 0; i < all.size(); ++i) {
            if (all[i]->head.kind != protocol::MessageKind::request) continue;
            const ApiKey key{*all[i]->head.key};
            if (std::ranges::count(rows_, key, &ApiRules::key) == 0)
                rows_.push_back(
                    {.key = key, .request = all[i], .response = all[i + 1], .is_listed = false});
        }
    }

    std::vector<ApiRules> sorted() && {
        std::ranges::sort(rows_, {}, &ApiRules::key);
        return std::move(rows_);
    }

private:
    std::vector<ApiRules> rows_;
};

// clang-format off
void add_partition_apis(Table& t) {
    t.add(api<protocol::ProduceRequest>, of_logs,
          {corrupt_message, invalid_record, invalid_timestamp, message_too_large,
           record_list_too_large, unsupported_compression_type, invalid_required_acks,
           invalid_topic_exception, not_enough_replicas, not_enough_replicas_after_append,
           out_of_order_sequence_number, invalid_producer_epoch, invalid_producer_id_mapping,
           invalid_txn_state, transaction_abortable, concurrent_transactions})
        .echoes(Echo::partitions).waits(produce_waits).fails(is_absurd_produce)
        .checks(check_produce, note_produce);
    t.add(api<protocol::FetchRequest>, of_logs,
          {offset_out_of_range, offset_not_available, offset_moved_to_tiered_storage,
           fetch_session_id_not_found, invalid_fetch_session_epoch, fetch_session_topic_id_error,
           broker_id_not_registered, inconsistent_cluster_id, broker_not_available})
        .waits(fetch_waits).fails(is_absurd_fetch).checks(check_fetch);
    t.add(api<protocol::ListOffsetsRequest>, of_logs, {offset_not_available, leader_not_available})
        .echoes(Echo::partitions).waits(list_offsets_waits).fails(is_absurd_listing)
        .checks(check_list_offsets);
    t.add(api<protocol::OffsetForLeaderEpochRequest>, of_logs)
        .echoes(Echo::partitions).waits(never_waits).checks(check_epoch_ends);
    t.add(api<protocol::DeleteRecordsRequest>, of_logs,
          {offset_out_of_range, policy_violation, invalid_topic_exception})
        .echoes(Echo::partitions).waits(delete_records_waits).checks(check_delete_records);
    t.add(api<protocol::DescribeProducersRequest>, of_logs, {invalid_topic_exception})
        .echoes(Echo::partitions).waits(never_waits).checks(check_described_producers);
    // A cordoned directory refuses with the last of these errors (KIP-1066).
    t.add(api<protocol::AlterReplicaLogDirsRequest>, of_logs,
          {log_dir_not_found, replica_not_available, invalid_topic_exception,
           invalid_replica_assignment})
        .echoes(Echo::partitions).waits(never_waits);
    t.add(api<protocol::DescribeLogDirsRequest>, {}, {kafka_storage_error}).waits(never_waits);
    const Errors of_topics{unknown_topic_or_partition, unknown_topic_id, invalid_topic_exception,
                           leader_not_available, listener_not_found};
    t.add(api<protocol::MetadataRequest>, {}, of_topics)
        .waits(never_waits).fails(is_absurd_metadata).checks(check_metadata);
    t.add(api<protocol::DescribeTopicPartitionsRequest>, {}, of_topics)
        .waits(never_waits).checks(check_described_partitions);
}

void add_group_apis(Table& t) {
    t.add(api<protocol::FindCoordinatorRequest>, {}, {coordinator_not_available})
        .echoes(Echo::names).waits(never_waits).checks(check_find_coordinator);
    t.add(api<protocol::JoinGroupRequest>, of_groups,
          {unknown_member_id, fenced_instance_id, member_id_required, rebalance_in_progress,
           inconsistent_group_protocol, invalid_session_timeout, group_max_size_reached})
        .waits(join_waits).checks(check_join_group);
    t.add(api<protocol::SyncGroupRequest>, of_groups,
          {unknown_member_id, fenced_instance_id, illegal_generation, rebalance_in_progress,
           inconsistent_group_protocol})
        .waits(sync_waits).checks(check_sync_group, note_sync_group);
    t.add(api<protocol::HeartbeatRequest>, of_groups,
          {unknown_member_id, fenced_instance_id, illegal_generation, rebalance_in_progress})
        .waits(waits_for_coordinator_log).checks(check_heartbeat, note_heartbeat);
    t.add(api<protocol::LeaveGroupRequest>, of_groups, {unknown_member_id, fenced_instance_id})
        .echoes(Echo::names).waits(waits_for_coordinator_log).checks(check_leave_group);
    t.add(api<protocol::ConsumerGroupHeartbeatRequest>, of_groups,
          {unknown_member_id, fenced_member_epoch, fenced_instance_id, unreleased_instance_id,
           unsupported_assignor, invalid_regular_expression, group_max_size_reached})
        .waits(waits_for_coordinator_log).checks(check_consumer_heartbeat);
    t.add(api<protocol::StreamsGroupHeartbeatRequest>, of_groups,
          {unknown_member_id, fenced_member_epoch, fenced_instance_id, unreleased_instance_id,
           group_max_size_reached, streams_invalid_topology, streams_invalid_topology_epoch,
           streams_topology_fenced})
        .waits(waits_for_coordinator_log).checks(check_streams_heartbeat);
    t.add(api<protocol::StreamsGroupTopologyDescriptionUpdateRequest>, of_groups,
          {unknown_member_id, streams_topology_description_update_failed});
    t.add(api<protocol::OffsetCommitRequest>, of_groups,
          {unknown_member_id, fenced_instance_id, illegal_generation, rebalance_in_progress,
           stale_member_epoch, unknown_topic_or_partition, unknown_topic_id,
           offset_metadata_too_large, invalid_commit_offset_size})
        .echoes(Echo::partitions).waits(waits_for_coordinator_log)
        .checks(check_offset_commit, note_offset_commit);
    t.add(api<protocol::OffsetFetchRequest>, of_groups,
          {unknown_member_id, stale_member_epoch, unstable_offset_commit,
           unknown_topic_or_partition, unknown_topic_id})
        .echoes(Echo::partitions_and_others).waits(waits_for_coordinator_log)
        .checks(check_offset_fetch);
    t.add(api<protocol::OffsetDeleteRequest>, of_groups,
          {non_empty_group, group_subscribed_to_topic, unknown_topic_or_partition})
        .echoes(Echo::partitions).waits(waits_for_coordinator_log).checks(check_offset_delete);
    t.add(api<protocol::DeleteGroupsRequest>, of_groups, {non_empty_group, group_deletion_failed})
        .echoes(Echo::names).checks(check_delete_groups);
    t.add(api<protocol::ListGroupsRequest>, of_groups).waits(waits_for_coordinator_log);
    t.add(api<protocol::ConsumerGroupDescribeRequest>, of_groups)
        .echoes(Echo::names).waits(waits_for_coordinator_log).checks(check_described_consumers);
    t.add(api<protocol::ShareGroupDescribeRequest>, of_groups)
        .echoes(Echo::names).waits(waits_for_coordinator_log).checks(check_described_workers);
    t.add(api<protocol::DescribeGroupsRequest>, of_groups)
        .echoes(Echo::names).waits(waits_for_coordinator_log).checks(check_described_groups);
    t.add(api<protocol::StreamsGroupDescribeRequest>, of_groups)
        .echoes(Echo::names).waits(waits_for_coordinator_log);
}

void add_share_apis(Table& t) {
    t.add(api<protocol::ShareGroupHeartbeatRequest>, of_groups,
          {unknown_member_id, fenced_member_epoch, group_max_size_reached})
        .waits(waits_for_coordinator_log).checks(check_share_heartbeat);
    const Errors of_sessions{share_session_not_found, invalid_share_session_epoch,
                             share_session_limit_reached, invalid_record_state, corrupt_message,
                             coordinator_not_available, unknown_server_error};
    t.add(api<protocol::ShareFetchRequest>, of_logs, of_sessions)
        .waits(share_fetch_waits).checks(check_share_fetch);
    t.add(api<protocol::ShareAcknowledgeRequest>, of_logs, of_sessions)
        .checks(check_share_acknowledge);
    t.add(api<protocol::ReadShareGroupStateRequest>, of_share_states)
        .echoes(Echo::partitions).waits(waits_for_coordinator_log).checks(check_share_state_read);
    t.add(api<protocol::WriteShareGroupStateRequest>, of_share_states)
        .echoes(Echo::partitions).waits(waits_for_coordinator_log).checks(check_share_state_write);
    for (const Named& named : {api<protocol::InitializeShareGroupStateRequest>,
                               api<protocol::DeleteShareGroupStateRequest>,
                               api<protocol::ReadShareGroupStateSummaryRequest>})
        t.add(named, of_share_states).echoes(Echo::partitions).waits(waits_for_coordinator_log);
    for (const Named& named : {api<protocol::DescribeShareGroupOffsetsRequest>,
                               api<protocol::AlterShareGroupOffsetsRequest>,
                               api<protocol::DeleteShareGroupOffsetsRequest>})
        t.add(named, of_share_states,
              {invalid_group_id, group_id_not_found, non_empty_group, kafka_storage_error});
}

void add_transaction_apis(Table& t) {
    t.add(api<protocol::InitProducerIdRequest>, of_transactions, {invalid_transaction_timeout})
        .checks(check_init_producer);
    t.add(api<protocol::AddPartitionsToTxnRequest>, of_transactions,
          {unknown_topic_or_partition, operation_not_attempted})
        .echoes(Echo::partitions).waits(waits_for_coordinator_log).checks(check_add_partitions);
    t.add(api<protocol::AddOffsetsToTxnRequest>, of_transactions)
        .waits(add_offsets_waits).checks(check_add_offsets);
    t.add(api<protocol::EndTxnRequest>, of_transactions)
        .waits(end_transaction_waits).checks(check_end_transaction);
    t.add(api<protocol::TxnOffsetCommitRequest>, of_transactions,
          {invalid_group_id, group_id_not_found, unknown_member_id, fenced_instance_id,
           illegal_generation, stale_member_epoch, unknown_topic_or_partition, unknown_topic_id,
           offset_metadata_too_large, invalid_commit_offset_size})
        .echoes(Echo::partitions).checks(check_pending_offsets, note_pending_offsets);
    t.add(api<protocol::WriteTxnMarkersRequest>, of_logs,
          {not_enough_replicas, not_enough_replicas_after_append, invalid_producer_epoch,
           transaction_coordinator_fenced, invalid_topic_exception})
        .echoes(Echo::partitions).waits(markers_wait).checks(check_markers);
    t.add(api<protocol::DescribeTransactionsRequest>, of_transactions, {transactional_id_not_found})
        .echoes(Echo::names).waits(waits_for_coordinator_log).checks(check_described_transactions);
    t.add(api<protocol::ListTransactionsRequest>, of_transactions, {invalid_regular_expression})
        .waits(waits_for_coordinator_log);
}

void add_admin_apis(Table& t) {
    t.add(api<protocol::CreateTopicsRequest>, of_controllers,
          {topic_already_exists, invalid_topic_exception, invalid_partitions, invalid_config,
           invalid_replication_factor, invalid_replica_assignment})
        .echoes(Echo::names).checks(check_create_topics);
    t.add(api<protocol::DeleteTopicsRequest>, of_controllers,
          {unknown_topic_or_partition, unknown_topic_id, topic_deletion_disabled})
        .checks(check_delete_topics);
    t.add(api<protocol::CreatePartitionsRequest>, of_controllers,
          {unknown_topic_or_partition, invalid_partitions, invalid_replication_factor,
           invalid_replica_assignment, reassignment_in_progress})
        .echoes(Echo::names).checks(check_create_partitions);
    t.add(api<protocol::AlterPartitionReassignmentsRequest>, of_controllers,
          {unknown_topic_or_partition, invalid_replica_assignment, invalid_replication_factor,
           no_reassignment_in_progress})
        .echoes(Echo::partitions).checks(check_reassignments);
    t.add(api<protocol::ElectLeadersRequest>, of_controllers,
          {unknown_topic_or_partition, election_not_needed, preferred_leader_not_available,
           eligible_leaders_not_available})
        .echoes(Echo::partitions).checks(check_elections);
    const Errors of_configs{unknown_topic_or_partition, invalid_topic_exception, invalid_config,
                            broker_id_not_registered};
    t.add(api<protocol::IncrementalAlterConfigsRequest>, of_controllers, of_configs)
        .echoes(Echo::names).checks(check_config_changes);
    t.add(api<protocol::AlterConfigsRequest>, of_controllers, of_configs).echoes(Echo::names);
    t.add(api<protocol::DescribeConfigsRequest>, {}, of_configs)
        .echoes(Echo::names).waits(never_waits).checks(check_described_configs);
    t.add(api<protocol::UpdateFeaturesRequest>, of_controllers,
          {invalid_update_version, feature_update_failed})
        .checks(check_feature_updates);
    t.add(api<protocol::ListPartitionReassignmentsRequest>, of_controllers)
        .checks(check_listed_reassignments);
    for (const Named& named : {api<protocol::ListConfigResourcesRequest>,
                               api<protocol::DescribeClientQuotasRequest>,
                               api<protocol::AlterClientQuotasRequest>})
        t.add(named, of_controllers);
    t.add(api<protocol::CreateAclsRequest>, of_controllers, {security_disabled})
        .checks(check_create_acls);
    t.add(api<protocol::DeleteAclsRequest>, of_controllers, {security_disabled})
        .checks(check_delete_acls);
    t.add(api<protocol::DescribeAclsRequest>, {}, {security_disabled});
    for (const Named& named : {api<protocol::AlterUserScramCredentialsRequest>,
                               api<protocol::DescribeUserScramCredentialsRequest>})
        t.add(named, of_controllers, {resource_not_found, duplicate_resource,
                                      unacceptable_credential, unsupported_sasl_mechanism});
    for (const Named& named : {api<protocol::CreateDelegationTokenRequest>,
                               api<protocol::RenewDelegationTokenRequest>,
                               api<protocol::ExpireDelegationTokenRequest>,
                               api<protocol::DescribeDelegationTokenRequest>})
        t.add(named, of_tokens);
}

void add_cluster_apis(Table& t) {
    t.add(api<protocol::ApiVersionsRequest>, {}, {rebootstrap_required, illegal_sasl_state});
    for (const Named& named : {api<protocol::SaslHandshakeRequest>,
                               api<protocol::SaslAuthenticateRequest>})
        t.add(named, {},
              {illegal_sasl_state, unsupported_sasl_mechanism, sasl_authentication_failed});
    t.add(api<protocol::DescribeClusterRequest>, {},
          {mismatched_endpoint_type, unsupported_endpoint_type})
        .waits(never_waits).checks(check_described_cluster);
    t.add(api<protocol::EnvelopeRequest>, of_controllers, {principal_deserialization_failure})
        .waits(waits_for_quorum);
    t.add(api<protocol::AlterPartitionRequest>, of_controllers,
          {stale_broker_epoch, unknown_topic_id, unknown_topic_or_partition, fenced_leader_epoch,
           invalid_update_version, ineligible_replica, new_leader_elected})
        .echoes(Echo::partitions).waits(waits_for_quorum).checks(check_alter_partition);
    t.add(api<protocol::AssignReplicasToDirsRequest>, of_controllers,
          {stale_broker_epoch, unknown_topic_id, unknown_topic_or_partition,
           not_leader_or_follower})
        .echoes(Echo::partitions).waits(waits_for_quorum);
    const Errors of_nodes{stale_broker_epoch, broker_id_not_registered, invalid_registration,
                          duplicate_broker_registration, inconsistent_cluster_id,
                          controller_id_not_registered};
    t.add(api<protocol::BrokerRegistrationRequest>, of_controllers, of_nodes)
        .waits(waits_for_quorum).checks(check_broker_registration);
    t.add(api<protocol::BrokerHeartbeatRequest>, of_controllers, of_nodes)
        .waits(waits_for_quorum).checks(check_broker_heartbeat, note_broker_heartbeat);
    t.add(api<protocol::AllocateProducerIdsRequest>, of_controllers, of_nodes)
        .waits(waits_for_quorum).checks(check_producer_id_block);
    for (const Named& named : {api<protocol::UnregisterBrokerRequest>,
                               api<protocol::ControllerRegistrationRequest>,
                               api<protocol::UnregisterControllerRequest>})
        t.add(named, of_controllers, of_nodes);
    t.add(api<protocol::VoteRequest>, of_quorum).echoes(Echo::partitions)
        .waits(waits_for_room).checks(check_vote);
    for (const Named& named : {api<protocol::BeginQuorumEpochRequest>,
                               api<protocol::EndQuorumEpochRequest>,
                               api<protocol::FetchSnapshotRequest>})
        t.add(named, of_quorum, {snapshot_not_found, position_out_of_range, unknown_server_error})
            .echoes(Echo::partitions).waits(waits_for_room);
    for (const Named& named : {api<protocol::DescribeQuorumRequest>,
                               api<protocol::AddRaftVoterRequest>,
                               api<protocol::RemoveRaftVoterRequest>,
                               api<protocol::UpdateRaftVoterRequest>})
        t.add(named, of_quorum,
              {not_controller, duplicate_voter, voter_not_found, unknown_server_error});
    for (const Named& named : {api<protocol::LeaderAndIsrRequest>,
                               api<protocol::StopReplicaRequest>,
                               api<protocol::UpdateMetadataRequest>,
                               api<protocol::ControlledShutdownRequest>})
        t.add(named, of_zookeeper_mode);
}

// clang-format on

std::vector<ApiRules> all() {
    Table table;
    for (const auto add : {add_partition_apis,
                           add_group_apis,
                           add_share_apis,
                           add_transaction_apis,
                           add_admin_apis,
                           add_cluster_apis})
        add(table);
    table.add_unlisted();
    return std::move(table).sorted();
}

}  // namespace
}  // namespace api_rows

bool ApiRules::allows(protocol::WireError error, protocol::Version version) const {
    if (!is_listed) return !protocol::name(error).empty();
    for (const api_rows::LateError& late : api_rows::late_errors) {
        if (late.key == key && late.error == error) return version.value() >= late.first_version;
    }
    return std::ranges::count(api_rows::of_every_api, error) + std::ranges::count(family, error) +
               std::ranges::count(errors, error) >
           0;
}

const ApiRules* find_rules(protocol::ApiKey key) {
    static const std::vector<ApiRules> all = api_rows::all();
    const auto found = std::ranges::lower_bound(all, key, {}, &ApiRules::key);
    return found == all.end() || found->key != key ? nullptr : &*found;
}

}  // namespace glasslog::sim::servers
