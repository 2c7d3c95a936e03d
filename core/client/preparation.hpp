#pragma once

// The requests with which a Kafka client gets ready for its work, whatever that work is.

#include "core/protocol/api_list.hpp"

namespace glasslog::client {

constexpr bool is_preparation(protocol::ApiKey key) {
    return key == protocol::ApiVersionsRequest::key || key == protocol::SaslHandshakeRequest::key ||
           key == protocol::SaslAuthenticateRequest::key ||
           key == protocol::DescribeClusterRequest::key ||
           key == protocol::FindCoordinatorRequest::key ||
           key == protocol::OffsetForLeaderEpochRequest::key;
}

}  // namespace glasslog::client
