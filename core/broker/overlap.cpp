#include "core/broker/overlap.hpp"

#include "core/protocol/api_list.hpp"

namespace glasslog::broker {
namespace {

template <typename... Requests>
bool is_one_of(rpc::RequestKind request) {
    return ((request.key == Requests::key) || ...);
}

// Each part of these requests goes to the queue of its partition or coordinator, where the parts of
// a later request of the same API line up behind it.
bool is_queued_at_its_owner(rpc::RequestKind request) {
    // Producers send the earlier versions. They would get CONCURRENT_TRANSACTIONS for the second
    // request, whereas a broker repeats it.
    constexpr protocol::Version sent_by_brokers_from{4};
    if (is_one_of<protocol::AddPartitionsToTxnRequest>(request))
        return request.version >= sent_by_brokers_from;
    return is_one_of<protocol::ProduceRequest, protocol::WriteTxnMarkersRequest>(request);
}

// A share coordinator applies these to its state when they arrive, and then waits for replication.
bool changes_share_state(rpc::RequestKind request) {
    return is_one_of<protocol::InitializeShareGroupStateRequest,
                     protocol::ReadShareGroupStateRequest,
                     protocol::WriteShareGroupStateRequest,
                     protocol::DeleteShareGroupStateRequest>(request);
}

// What brokers send to the controller, which decides each request when it arrives. A heartbeat must
// not wait for the commit of other requests, or a busy broker would be fenced.
bool is_decided_on_arrival(rpc::RequestKind request) {
    return is_one_of<protocol::BrokerHeartbeatRequest,
                     protocol::AlterPartitionRequest,
                     protocol::AllocateProducerIdsRequest,
                     protocol::AssignReplicasToDirsRequest,
                     protocol::EnvelopeRequest>(request);
}

}  // namespace

bool may_overlap(rpc::RequestKind unanswered, rpc::RequestKind next) {
    if (unanswered.key == next.key && is_queued_at_its_owner(unanswered))
        return is_queued_at_its_owner(next);
    if (changes_share_state(unanswered)) return changes_share_state(next);
    return is_decided_on_arrival(unanswered) && is_decided_on_arrival(next);
}

}  // namespace glasslog::broker
