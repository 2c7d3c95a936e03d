#include "cli/node/verify/replica_reader.hpp"

#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"

namespace glasslog::cli {

using client::ClientError;
using protocol::WireError;

template <typename Response, typename Request>
Expected<Response, ClientError> ReplicaReader::ask(NodeId node,
                                                   Request request,
                                                   rpc::SendOptions options) {
    if (admin_.cluster().view().find_broker(node) == nullptr)
        return Unexpected{client::refused(WireError::broker_not_available, "it is not running")};
    options.timeout = session_.config().request_timeout;
    return session_.wait<Response>([&](auto done) {
        admin_.cluster().send<Response>(
            node,
            std::move(request),
            options,
            [done](Expected<rpc::Answered<Response>, rpc::RpcError> answer) {
                if (!answer) return done(Unexpected{client::from_rpc(answer.error())});
                done(std::move(answer->response));
            });
    });
}

Expected<client::TopicView, ClientError> ReplicaReader::describe(const std::string& topic) {
    return session_.wait<client::TopicView>(
        [&](auto done) { admin_.describe_topic(topic, std::move(done)); });
}

Expected<Offset, ClientError> ReplicaReader::local_start(NodeId node,
                                                         const client::TopicPartition& partition) {
    protocol::ListOffsetsRequest request;
    request.replica_id = debugging_replica;
    request.topics.push_back({partition.topic,
                              {{.partition_index = partition.partition,
                                .timestamp = protocol::earliest_local_timestamp}}});
    const auto response = TRY(ask<protocol::ListOffsetsResponse>(node, request, {}));
    if (response.topics.empty() || response.topics[0].partitions.empty())
        return Unexpected{ClientError{client::Cause::corrupt, {}, "the response is empty"}};
    const auto& answer = response.topics[0].partitions[0];
    if (answer.error_code == WireError::none) return answer.offset;
    return Unexpected{client::refused(answer.error_code, "ListOffsets")};
}

Expected<ReplicaBatches, ClientError> ReplicaReader::fetch(NodeId node,
                                                           const client::TopicPartition& partition,
                                                           Offset from) {
    protocol::FetchRequest request;
    request.replica_id = debugging_replica;
    request.topics.push_back({partition.topic,
                              {},
                              {{.partition = partition.partition,
                                .fetch_offset = from,
                                .partition_max_bytes = 1 << 20}}});
    const auto response =
        TRY(ask<protocol::FetchResponse>(node, request, {.version_max = protocol::Version(12)}));
    if (response.responses.empty() || response.responses[0].partitions.empty())
        return Unexpected{client::refused(response.error_code, "the response is empty")};
    const auto& answer = response.responses[0].partitions[0];
    if (answer.error_code != WireError::none)
        return Unexpected{client::refused(answer.error_code, "Fetch")};
    return ReplicaBatches{answer.records ? answer.records->flatten() : Bytes(),
                          answer.high_watermark};
}

}  // namespace glasslog::cli
