// The table of Kafka's error codes.

#include "core/protocol/errors.hpp"

#include <array>
#include <cstddef>

namespace glasslog::protocol {
namespace {

enum class Retry : bool { no, yes };

struct ErrorRow {
    std::string_view name;
    Retry retry;
};

constexpr int first_code = -1;

// ErrorRow i has the error code i + first_code.
constexpr std::array error_rows = {
    ErrorRow{"UNKNOWN_SERVER_ERROR", Retry::no},
    ErrorRow{"NONE", Retry::no},
    ErrorRow{"OFFSET_OUT_OF_RANGE", Retry::no},
    ErrorRow{"CORRUPT_MESSAGE", Retry::yes},
    ErrorRow{"UNKNOWN_TOPIC_OR_PARTITION", Retry::yes},
    ErrorRow{"INVALID_FETCH_SIZE", Retry::no},
    ErrorRow{"LEADER_NOT_AVAILABLE", Retry::yes},
    ErrorRow{"NOT_LEADER_OR_FOLLOWER", Retry::yes},
    ErrorRow{"REQUEST_TIMED_OUT", Retry::yes},
    ErrorRow{"BROKER_NOT_AVAILABLE", Retry::no},
    ErrorRow{"REPLICA_NOT_AVAILABLE", Retry::yes},
    ErrorRow{"MESSAGE_TOO_LARGE", Retry::no},
    ErrorRow{"STALE_CONTROLLER_EPOCH", Retry::no},
    ErrorRow{"OFFSET_METADATA_TOO_LARGE", Retry::no},
    ErrorRow{"NETWORK_EXCEPTION", Retry::yes},
    ErrorRow{"COORDINATOR_LOAD_IN_PROGRESS", Retry::yes},
    ErrorRow{"COORDINATOR_NOT_AVAILABLE", Retry::yes},
    ErrorRow{"NOT_COORDINATOR", Retry::yes},
    ErrorRow{"INVALID_TOPIC_EXCEPTION", Retry::no},
    ErrorRow{"RECORD_LIST_TOO_LARGE", Retry::no},
    ErrorRow{"NOT_ENOUGH_REPLICAS", Retry::yes},
    ErrorRow{"NOT_ENOUGH_REPLICAS_AFTER_APPEND", Retry::yes},
    ErrorRow{"INVALID_REQUIRED_ACKS", Retry::no},
    ErrorRow{"ILLEGAL_GENERATION", Retry::no},
    ErrorRow{"INCONSISTENT_GROUP_PROTOCOL", Retry::no},
    ErrorRow{"INVALID_GROUP_ID", Retry::no},
    ErrorRow{"UNKNOWN_MEMBER_ID", Retry::no},
    ErrorRow{"INVALID_SESSION_TIMEOUT", Retry::no},
    ErrorRow{"REBALANCE_IN_PROGRESS", Retry::no},
    ErrorRow{"INVALID_COMMIT_OFFSET_SIZE", Retry::no},
    ErrorRow{"TOPIC_AUTHORIZATION_FAILED", Retry::no},
    ErrorRow{"GROUP_AUTHORIZATION_FAILED", Retry::no},
    ErrorRow{"CLUSTER_AUTHORIZATION_FAILED", Retry::no},
    ErrorRow{"INVALID_TIMESTAMP", Retry::no},
    ErrorRow{"UNSUPPORTED_SASL_MECHANISM", Retry::no},
    ErrorRow{"ILLEGAL_SASL_STATE", Retry::no},
    ErrorRow{"UNSUPPORTED_VERSION", Retry::no},
    ErrorRow{"TOPIC_ALREADY_EXISTS", Retry::no},
    ErrorRow{"INVALID_PARTITIONS", Retry::no},
    ErrorRow{"INVALID_REPLICATION_FACTOR", Retry::no},
    ErrorRow{"INVALID_REPLICA_ASSIGNMENT", Retry::no},
    ErrorRow{"INVALID_CONFIG", Retry::no},
    ErrorRow{"NOT_CONTROLLER", Retry::yes},
    ErrorRow{"INVALID_REQUEST", Retry::no},
    ErrorRow{"UNSUPPORTED_FOR_MESSAGE_FORMAT", Retry::no},
    ErrorRow{"POLICY_VIOLATION", Retry::no},
    ErrorRow{"OUT_OF_ORDER_SEQUENCE_NUMBER", Retry::no},
    ErrorRow{"DUPLICATE_SEQUENCE_NUMBER", Retry::no},
    ErrorRow{"INVALID_PRODUCER_EPOCH", Retry::no},
    ErrorRow{"INVALID_TXN_STATE", Retry::no},
    ErrorRow{"INVALID_PRODUCER_ID_MAPPING", Retry::no},
    ErrorRow{"INVALID_TRANSACTION_TIMEOUT", Retry::no},
    ErrorRow{"CONCURRENT_TRANSACTIONS", Retry::yes},
    ErrorRow{"TRANSACTION_COORDINATOR_FENCED", Retry::no},
    ErrorRow{"TRANSACTIONAL_ID_AUTHORIZATION_FAILED", Retry::no},
    ErrorRow{"SECURITY_DISABLED", Retry::no},
    ErrorRow{"OPERATION_NOT_ATTEMPTED", Retry::no},
    ErrorRow{"KAFKA_STORAGE_ERROR", Retry::yes},
    ErrorRow{"LOG_DIR_NOT_FOUND", Retry::no},
    ErrorRow{"SASL_AUTHENTICATION_FAILED", Retry::no},
    ErrorRow{"UNKNOWN_PRODUCER_ID", Retry::no},
    ErrorRow{"REASSIGNMENT_IN_PROGRESS", Retry::no},
    ErrorRow{"DELEGATION_TOKEN_AUTH_DISABLED", Retry::no},
    ErrorRow{"DELEGATION_TOKEN_NOT_FOUND", Retry::no},
    ErrorRow{"DELEGATION_TOKEN_OWNER_MISMATCH", Retry::no},
    ErrorRow{"DELEGATION_TOKEN_REQUEST_NOT_ALLOWED", Retry::no},
    ErrorRow{"DELEGATION_TOKEN_AUTHORIZATION_FAILED", Retry::no},
    ErrorRow{"DELEGATION_TOKEN_EXPIRED", Retry::no},
    ErrorRow{"INVALID_PRINCIPAL_TYPE", Retry::no},
    ErrorRow{"NON_EMPTY_GROUP", Retry::no},
    ErrorRow{"GROUP_ID_NOT_FOUND", Retry::no},
    ErrorRow{"FETCH_SESSION_ID_NOT_FOUND", Retry::yes},
    ErrorRow{"INVALID_FETCH_SESSION_EPOCH", Retry::yes},
    ErrorRow{"LISTENER_NOT_FOUND", Retry::yes},
    ErrorRow{"TOPIC_DELETION_DISABLED", Retry::no},
    ErrorRow{"FENCED_LEADER_EPOCH", Retry::yes},
    ErrorRow{"UNKNOWN_LEADER_EPOCH", Retry::yes},
    ErrorRow{"UNSUPPORTED_COMPRESSION_TYPE", Retry::no},
    ErrorRow{"STALE_BROKER_EPOCH", Retry::no},
    ErrorRow{"OFFSET_NOT_AVAILABLE", Retry::yes},
    ErrorRow{"MEMBER_ID_REQUIRED", Retry::no},
    ErrorRow{"PREFERRED_LEADER_NOT_AVAILABLE", Retry::yes},
    ErrorRow{"GROUP_MAX_SIZE_REACHED", Retry::no},
    ErrorRow{"FENCED_INSTANCE_ID", Retry::no},
    ErrorRow{"ELIGIBLE_LEADERS_NOT_AVAILABLE", Retry::yes},
    ErrorRow{"ELECTION_NOT_NEEDED", Retry::yes},
    ErrorRow{"NO_REASSIGNMENT_IN_PROGRESS", Retry::no},
    ErrorRow{"GROUP_SUBSCRIBED_TO_TOPIC", Retry::no},
    ErrorRow{"INVALID_RECORD", Retry::no},
    ErrorRow{"UNSTABLE_OFFSET_COMMIT", Retry::yes},
    ErrorRow{"THROTTLING_QUOTA_EXCEEDED", Retry::yes},
    ErrorRow{"PRODUCER_FENCED", Retry::no},
    ErrorRow{"RESOURCE_NOT_FOUND", Retry::no},
    ErrorRow{"DUPLICATE_RESOURCE", Retry::no},
    ErrorRow{"UNACCEPTABLE_CREDENTIAL", Retry::no},
    ErrorRow{"INCONSISTENT_VOTER_SET", Retry::no},
    ErrorRow{"INVALID_UPDATE_VERSION", Retry::no},
    ErrorRow{"FEATURE_UPDATE_FAILED", Retry::no},
    ErrorRow{"PRINCIPAL_DESERIALIZATION_FAILURE", Retry::no},
    ErrorRow{"SNAPSHOT_NOT_FOUND", Retry::no},
    ErrorRow{"POSITION_OUT_OF_RANGE", Retry::no},
    ErrorRow{"UNKNOWN_TOPIC_ID", Retry::yes},
    ErrorRow{"DUPLICATE_BROKER_REGISTRATION", Retry::no},
    ErrorRow{"BROKER_ID_NOT_REGISTERED", Retry::no},
    ErrorRow{"INCONSISTENT_TOPIC_ID", Retry::yes},
    ErrorRow{"INCONSISTENT_CLUSTER_ID", Retry::no},
    ErrorRow{"TRANSACTIONAL_ID_NOT_FOUND", Retry::no},
    ErrorRow{"FETCH_SESSION_TOPIC_ID_ERROR", Retry::yes},
    ErrorRow{"INELIGIBLE_REPLICA", Retry::no},
    ErrorRow{"NEW_LEADER_ELECTED", Retry::no},
    ErrorRow{"OFFSET_MOVED_TO_TIERED_STORAGE", Retry::no},
    ErrorRow{"FENCED_MEMBER_EPOCH", Retry::no},
    ErrorRow{"UNRELEASED_INSTANCE_ID", Retry::no},
    ErrorRow{"UNSUPPORTED_ASSIGNOR", Retry::no},
    ErrorRow{"STALE_MEMBER_EPOCH", Retry::no},
    ErrorRow{"MISMATCHED_ENDPOINT_TYPE", Retry::no},
    ErrorRow{"UNSUPPORTED_ENDPOINT_TYPE", Retry::no},
    ErrorRow{"UNKNOWN_CONTROLLER_ID", Retry::no},
    ErrorRow{"UNKNOWN_SUBSCRIPTION_ID", Retry::no},
    ErrorRow{"TELEMETRY_TOO_LARGE", Retry::no},
    ErrorRow{"INVALID_REGISTRATION", Retry::no},
    ErrorRow{"TRANSACTION_ABORTABLE", Retry::no},
    ErrorRow{"INVALID_RECORD_STATE", Retry::no},
    ErrorRow{"SHARE_SESSION_NOT_FOUND", Retry::yes},
    ErrorRow{"INVALID_SHARE_SESSION_EPOCH", Retry::yes},
    ErrorRow{"FENCED_STATE_EPOCH", Retry::no},
    ErrorRow{"INVALID_VOTER_KEY", Retry::no},
    ErrorRow{"DUPLICATE_VOTER", Retry::no},
    ErrorRow{"VOTER_NOT_FOUND", Retry::no},
    ErrorRow{"INVALID_REGULAR_EXPRESSION", Retry::no},
    ErrorRow{"REBOOTSTRAP_REQUIRED", Retry::no},
    ErrorRow{"STREAMS_INVALID_TOPOLOGY", Retry::no},
    ErrorRow{"STREAMS_INVALID_TOPOLOGY_EPOCH", Retry::no},
    ErrorRow{"STREAMS_TOPOLOGY_FENCED", Retry::no},
    ErrorRow{"SHARE_SESSION_LIMIT_REACHED", Retry::yes},
    ErrorRow{"GROUP_DELETION_FAILED", Retry::no},
    ErrorRow{"STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED", Retry::no},
    ErrorRow{"CONTROLLER_ID_NOT_REGISTERED", Retry::no},
};

const ErrorRow* find(WireError error) {
    const int row = static_cast<int>(error) - first_code;
    if (row < 0 || static_cast<std::size_t>(row) >= error_rows.size()) return nullptr;
    return &error_rows[static_cast<std::size_t>(row)];
}

}  // namespace

std::string_view name(WireError error) {
    const ErrorRow* row = find(error);
    return row == nullptr ? std::string_view() : row->name;
}

bool is_retriable(WireError error) {
    const ErrorRow* row = find(error);
    return row != nullptr && row->retry == Retry::yes;
}

}  // namespace glasslog::protocol
