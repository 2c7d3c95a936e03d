#pragma once

// Why a request to a cluster failed.

#include "core/protocol/errors.hpp"
#include "core/rpc/client.hpp"

#include <cstdint>
#include <string>

namespace glasslog::client {

enum class Cause : std::uint8_t {
    unreachable,   // no connection to a broker
    timed_out,     // no response in time; the request may have been carried out
    refused,       // a broker returned the error in `code`
    unsupported,   // the broker does not support a version of the request that this client can use
    full,          // the buffer of this client is full; nothing was sent
    too_large,     // the record exceeds the largest request; nothing was sent
    out_of_range,  // the offset is not in the log
    corrupt,       // the response cannot be decoded
    closed,        // the client was closed or interrupted
};

struct ClientError {
    Cause cause = Cause::refused;
    protocol::WireError code = protocol::WireError::none;
    std::string detail;

    // These let a program give advice without reading `detail`.
    rpc::Symptom symptom = rpc::Symptom::none;  // set with Cause::unreachable
    runtime::Endpoint peer = {};                // set with Cause::unreachable
    bool is_of_transaction = false;             // it concerns a transaction's coordinator

    // A producer sets this for a record that it has sent without getting a definite answer. If it
    // is false, the application can send the record again without causing a duplicate.
    bool may_be_stored = false;

    // "NOT_LEADER_OR_FOLLOWER: orders-0: …"
    std::string text() const;
};

// detail: the subject of the request, "orders-0".
ClientError refused(protocol::WireError code, std::string detail);
ClientError from_rpc(const rpc::RpcError& error);

// True if the same request may succeed later.
bool is_retriable(const ClientError& error);

}  // namespace glasslog::client
