// The ACLs of requests about producers and transactions.

#include "core/broker/security/screen_parts.hpp"

namespace glasslog::broker {

using protocol::AddOffsetsToTxnRequest;
using protocol::AddPartitionsToTxnRequest;
using protocol::DescribeTransactionsRequest;
using protocol::EndTxnRequest;
using protocol::InitProducerIdRequest;
using protocol::ListTransactionsRequest;
using protocol::TxnOffsetCommitRequest;
using protocol::Version;
using protocol::WireError;
using protocol::WriteTxnMarkersRequest;

Screening<InitProducerIdRequest> screen_entries(const Access& access,
                                                InitProducerIdRequest& body,
                                                Version /*version*/) {
    using Body = InitProducerIdRequest;
    if (!body.transactional_id && access.may_write_any_topic()) return {};
    auto screening =
        body.transactional_id
            ? screen_whole<Body>(access,
                                 AclOperation::write,
                                 AclResource::transaction(*body.transactional_id))
            : screen_whole<Body>(access, AclOperation::idempotent_write, AclResource::cluster());
    if (screening.refusal) screening.refusal->producer_epoch = no_producer_epoch;
    return screening;
}

// Brokers send version 4 and later. If one topic of a producer is denied, none is added.
Screening<AddPartitionsToTxnRequest> screen_entries(const Access& access,
                                                    AddPartitionsToTxnRequest& body,
                                                    Version version) {
    if (version >= Version(4))
        return screen_whole<AddPartitionsToTxnRequest>(access,
                                                       AclOperation::cluster_action,
                                                       AclResource::cluster());
    const AclResource id = AclResource::transaction(body.v3_and_below_transactional_id);
    const bool may_use_id = access.require(AclOperation::write, id);
    bool is_denied = !may_use_id;
    protocol::AddPartitionsToTxnResponse refusal;
    for (const auto& [name, indexes] : body.v3_and_below_topics) {
        WireError error =
            may_use_id ? topic_denial(access, AclOperation::write, name) : id.denial();
        is_denied = is_denied || error != WireError::none;
        if (error == WireError::none) error = WireError::operation_not_attempted;
        refusal.results_by_topic_v3_and_below.push_back({name});
        for (const PartitionIndex index : indexes)
            refusal.results_by_topic_v3_and_below.back().results_by_partition.push_back(
                {index, error});
    }
    if (!is_denied) return {};
    return {std::move(refusal)};
}

Screening<AddOffsetsToTxnRequest> screen_entries(const Access& access,
                                                 AddOffsetsToTxnRequest& body,
                                                 Version /*version*/) {
    using Body = AddOffsetsToTxnRequest;
    auto screening = screen_whole<Body>(access,
                                        AclOperation::write,
                                        AclResource::transaction(body.transactional_id));
    if (screening.refusal) return screening;
    return screen_whole<Body>(access, AclOperation::read, AclResource::group(body.group_id));
}

Screening<TxnOffsetCommitRequest> screen_entries(const Access& access,
                                                 TxnOffsetCommitRequest& body,
                                                 Version /*version*/) {
    using Response = protocol::TxnOffsetCommitResponse;
    const AclResource id = AclResource::transaction(body.transactional_id);
    const AclResource group = AclResource::group(body.group_id);
    const bool may_use_id = access.require(AclOperation::write, id);
    if (may_use_id && access.require(AclOperation::read, group))
        return screen_topics(access, AclOperation::read, body);
    Response refusal;
    for (const auto& topic : body.topics)
        refusal.topics.push_back(
            failed_topic<Response::Topic>(topic, (may_use_id ? group : id).denial()));
    return {std::move(refusal)};
}

Screening<EndTxnRequest> screen_entries(const Access& access,
                                        EndTxnRequest& body,
                                        Version /*version*/) {
    return screen_whole<EndTxnRequest>(access,
                                       AclOperation::write,
                                       AclResource::transaction(body.transactional_id));
}

// An operator with Alter can abort a hanging transaction (KIP-664).
Screening<WriteTxnMarkersRequest> screen_entries(const Access& access,
                                                 WriteTxnMarkersRequest& body,
                                                 Version /*version*/) {
    using Response = protocol::WriteTxnMarkersResponse;
    const AclResource cluster = AclResource::cluster();
    if (access.may(AclOperation::alter, cluster) ||
        access.require(AclOperation::cluster_action, cluster))
        return {};
    Response refusal;
    for (const auto& marker : body.markers) {
        refusal.markers.push_back({marker.producer_id});
        for (const auto& topic : marker.topics)
            refusal.markers.back().topics.push_back(
                failed_topic<Response::Topic>(topic, cluster.denial()));
    }
    return {std::move(refusal)};
}

Screening<DescribeTransactionsRequest> screen_entries(const Access& access,
                                                      DescribeTransactionsRequest& body,
                                                      Version /*version*/) {
    using Response = protocol::DescribeTransactionsResponse;
    std::vector<Response::Transaction> denied;
    remove_denied(access, body.transactional_ids, [&](const std::string& id) {
        const AclResource resource = AclResource::transaction(id);
        if (access.require(AclOperation::describe, resource)) return false;
        denied.push_back({resource.denial(), id});
        return true;
    });
    return {.amend = [access, denied = std::move(denied)](Response& response) mutable {
        for (Response::Transaction& transaction : response.transaction_states) {
            std::erase_if(transaction.topics, [&](const Response::Topic& topic) {
                return !access.may(AclOperation::describe, AclResource::topic(topic.topic));
            });
        }
        append_results(response.transaction_states, denied);
    }};
}

Screening<ListTransactionsRequest> screen_entries(const Access& access,
                                                  ListTransactionsRequest& /*body*/,
                                                  Version /*version*/) {
    return {.amend = [access](protocol::ListTransactionsResponse& response) {
        std::erase_if(response.transaction_states, [&](const auto& one) {
            return !access.may(AclOperation::describe,
                               AclResource::transaction(one.transactional_id));
        });
    }};
}

}  // namespace glasslog::broker
