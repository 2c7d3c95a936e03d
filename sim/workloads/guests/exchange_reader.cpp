#include "sim/workloads/guests/exchange_reader.hpp"

#include "core/client/consumer/fetcher.hpp"
#include "core/log/batch_facts.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/messages/groups/consumer_group_heartbeat.hpp"
#include "core/protocol/messages/groups/delete_groups.hpp"
#include "core/protocol/messages/groups/join_group.hpp"
#include "core/protocol/messages/groups/offset_commit.hpp"
#include "core/protocol/messages/groups/offset_delete.hpp"
#include "core/protocol/messages/partitions/delete_records.hpp"
#include "core/protocol/messages/share/share_group_heartbeat.hpp"
#include "core/protocol/messages/streams/streams_group_heartbeat.hpp"
#include "core/protocol/messages/topics/create_topics.hpp"
#include "core/protocol/messages/topics/delete_topics.hpp"
#include "core/protocol/messages/topics/metadata.hpp"
#include "core/protocol/messages/transactions/end_txn.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/protocol/messages/transactions/txn_offset_commit.hpp"
#include "core/trace/kinds/guest.hpp"

#include <algorithm>
#include <deque>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::size_t tapped_batch_bytes_max = 64 << 20;  // when it is decompressed

// The body of a request or a response.
struct TappedBody {
    const protocol::RequestHeader& header;
    const Bytes& bytes;

    // Returns nothing for the body of another API, and for a malformed one.
    template <typename Message>
    std::optional<Message> as() const {
        if (header.request_api_key != Message::key) return std::nullopt;
        auto message = protocol::decode<Message>(bytes, header.request_api_version);
        if (!message) return std::nullopt;
        return std::move(*message);
    }
};

std::optional<Bytes> copy_of_part(const std::optional<ByteView>& part) {
    return part ? std::optional(Bytes::copy_of(*part)) : std::nullopt;
}

RecordSequence sequence_in(const protocol::BatchView& batch, const protocol::RecordView& record) {
    if (!batch.has_producer_id() || batch.base_sequence() < Sequence(0)) return {};
    return {batch.producer_id(),
            batch.producer_epoch(),
            log::sequence_after(batch.base_sequence(), std::max(record.offset_delta, 0))};
}

}  // namespace

OpenExchange ExchangeReader::see_request(const protocol::RequestFrame& request) {
    OpenExchange exchange{request.header};
    ++activity_.request_counts[static_cast<std::int16_t>(request.header.request_api_key)];
    const TappedBody body{request.header, request.body};
    if (const auto produce = body.as<protocol::ProduceRequest>()) see_produce(*produce, exchange);
    if (const auto fetch = body.as<protocol::FetchRequest>()) see_fetch(*fetch);
    if (const auto commit = body.as<protocol::OffsetCommitRequest>()) see_commit(*commit, exchange);
    if (const auto commit = body.as<protocol::TxnOffsetCommitRequest>()) {
        exchange.transactional_id = commit->transactional_id;
        see_commit(*commit, exchange);
    }
    if (const auto end = body.as<protocol::EndTxnRequest>()) {
        if (end->committed) exchange.transactional_id = end->transactional_id;
        if (!end->committed) open_offsets_.erase(end->transactional_id);
    }
    if (const auto init = body.as<protocol::InitProducerIdRequest>();
        init && init->transactional_id)
        open_offsets_.erase(*init->transactional_id);
    if (const auto join = body.as<protocol::JoinGroupRequest>();
        join && join->protocol_type == "consumer") {
        exchange.group = join->group_id;
        see_member(join->group_id, join->member_id);
    }
    if (const auto heartbeat = body.as<protocol::ConsumerGroupHeartbeatRequest>()) {
        exchange.group = heartbeat->group_id;
        see_member(heartbeat->group_id, heartbeat->member_id);
    }
    if (const auto heartbeat = body.as<protocol::StreamsGroupHeartbeatRequest>())
        see_member(heartbeat->group_id, heartbeat->member_id);
    if (request.header.request_api_key == protocol::ShareGroupHeartbeatRequest::key)
        activity_.reads_queue = true;
    see_administration(request);
    return exchange;
}

// What a guest deletes is not lost.
void ExchangeReader::see_administration(const protocol::RequestFrame& request) {
    const TappedBody body{request.header, request.body};
    if (const auto metadata = body.as<protocol::MetadataRequest>(); metadata && metadata->topics) {
        for (const auto& topic : *metadata->topics)
            want_topic(topic.name.value_or(""));
    }
    if (const auto heartbeat = body.as<protocol::ConsumerGroupHeartbeatRequest>()) {
        for (const std::string& name :
             heartbeat->subscribed_topic_names.value_or(std::vector<std::string>()))
            want_topic(name);
    }
    if (const auto creation = body.as<protocol::CreateTopicsRequest>()) {
        for (const auto& topic : creation->topics)
            activity_.created_topics.insert(topic.name);
    }
    if (const auto deletion = body.as<protocol::DeleteTopicsRequest>()) {
        std::vector<std::string> names = deletion->topic_names;
        for (const auto& topic : deletion->topics)
            names.push_back(partition_named(topic.name.value_or(""), topic.topic_id, {}).topic);
        for (const std::string& name : names)
            history_.promises().edit_topic(name).may_be_deleted = true;
    }
    if (const auto deletion = body.as<protocol::DeleteRecordsRequest>()) {
        for (const auto& topic : deletion->topics) {
            for (const auto& one : topic.partitions)
                history_.operations().deleting_records({topic.name, one.partition_index},
                                                       one.offset);
        }
    }
    if (const auto deletion = body.as<protocol::DeleteGroupsRequest>()) {
        for (const std::string& group : deletion->groups_names)
            history_.operations().changing_offsets({group});
    }
    if (const auto deletion = body.as<protocol::OffsetDeleteRequest>()) {
        for (const auto& topic : deletion->topics)
            history_.operations().changing_offsets({deletion->group_id, topic.name});
    }
}

// The name can be any bytes, and ends up in a scenario.
void ExchangeReader::want_topic(const std::string& name) {
    if (!metadata::topic_name_complaint(name)) activity_.wanted_topics.insert(name);
}

void ExchangeReader::see_response(const OpenExchange& exchange, const Bytes& frame) {
    const protocol::RequestHeader& header = exchange.header;
    const auto response =
        protocol::decode_response_frame(header.request_api_key, header.request_api_version, frame);
    const Bytes bytes = response ? response->body : Bytes();
    const TappedBody body{header, bytes};
    if (const auto produced = body.as<protocol::ProduceResponse>())
        see_produced(*produced, exchange);
    abandon(exchange);  // The records without an acknowledgement may be sent again.
    if (const auto fetched = body.as<protocol::FetchResponse>()) {
        for (const auto& topic : fetched->responses) {
            for (const auto& one : topic.partitions)
                see_fetched(partition_named(topic.topic, topic.topic_id, one.partition_index), one);
        }
    }
    if (const auto committed = body.as<protocol::OffsetCommitResponse>())
        see_committed(*committed, exchange);
    if (const auto committed = body.as<protocol::TxnOffsetCommitResponse>())
        see_committed(*committed, exchange);
    if (const auto end = body.as<protocol::EndTxnResponse>();
        end && end->error_code == protocol::WireError::none)
        see_transaction_committed(exchange.transactional_id);
    if (const auto joined = body.as<protocol::JoinGroupResponse>())
        see_member(exchange.group, joined->member_id);
    if (const auto heartbeat = body.as<protocol::ConsumerGroupHeartbeatResponse>())
        see_member(exchange.group, heartbeat->member_id.value_or(""));
    if (const auto metadata = body.as<protocol::MetadataResponse>()) {
        for (const auto& topic : metadata->topics) {
            if (topic.name && !topic.topic_id.is_zero()) topic_names_[topic.topic_id] = *topic.name;
        }
    }
}

void ExchangeReader::abandon(const OpenExchange& exchange) {
    for (const auto& [partition, numbers] : exchange.records) {
        for (const std::size_t number : numbers)
            activity_.doubt(number);
    }
}

// A client learns the id of a topic from a Metadata response (KIP-516).
TopicPartition ExchangeReader::partition_named(const std::string& name,
                                               const Uuid& id,
                                               PartitionIndex index) {
    const auto known = topic_names_.find(id);
    return {known == topic_names_.end() ? name : known->second, index};
}

void ExchangeReader::recognize(trace::NodeRole role) {
    if (roles_.insert(role).second) trace::emit(sink_, trace::kinds::GuestRecognized{role});
}

// --- writing

void ExchangeReader::see_produce(const protocol::ProduceRequest& request, OpenExchange& exchange) {
    recognize(trace::NodeRole::producer);
    exchange.expects_response = request.acks != 0;
    for (const auto& topic : request.topic_data) {
        for (const auto& one : topic.partition_data) {
            const TopicPartition partition = partition_named(topic.name, topic.topic_id, one.index);
            if (!one.records) continue;
            std::vector<std::size_t>& numbers = exchange.records[partition];
            numbers = see_batches(partition, one.records->flatten(), request.acks);
            if (!exchange.expects_response) acknowledge(partition, numbers, no_offset);
        }
    }
}

std::vector<std::size_t> ExchangeReader::see_batches(const TopicPartition& partition,
                                                     const Bytes& batches,
                                                     std::int16_t acks) {
    std::vector<std::size_t> numbers;
    for (ByteView rest = batches.view(); const auto batch = protocol::BatchView::read(rest);) {
        rest = rest.subspan(batch->size());
        const auto section = protocol::RecordSection::open(*batch, tapped_batch_bytes_max);
        if (!section) break;
        for (protocol::RecordIterator records = section->records(); records.next();) {
            const protocol::RecordView& record = records.record();
            const RecordAttempt attempt{content_of(partition.topic, record),
                                        partition.partition,
                                        sequence_in(*batch, record),
                                        batch->timestamp_of(record),
                                        acks == -1,
                                        history_.promises().now()};
            const auto [number, sort] = activity_.send(attempt);
            numbers.push_back(number);
            if (sort != AttemptSort::same_sequence) history_.sent_unnumbered(attempt.content);
            if (sort != AttemptSort::first || !reporter_.is_on()) continue;
            reporter_.offered(std::int64_t(number),
                              {.topic = partition.topic,
                               .key = copy_of_part(record.key),
                               .value = copy_of_part(record.value)});
        }
        trace::emit(sink_,
                    trace::kinds::RecordProduced{partition.topic,
                                                 partition.partition,
                                                 batch->record_count(),
                                                 std::int64_t(batch->size()),
                                                 batch->base_sequence().value()});
    }
    return numbers;
}

void ExchangeReader::see_produced(const protocol::ProduceResponse& response,
                                  const OpenExchange& exchange) {
    for (const auto& topic : response.responses) {
        for (const auto& one : topic.partition_responses) {
            const auto sent =
                exchange.records.find(partition_named(topic.name, topic.topic_id, one.index));
            if (sent != exchange.records.end() && one.error_code == protocol::WireError::none)
                acknowledge(sent->first, sent->second, one.base_offset);
        }
    }
}

// `base` is no_offset if the broker has not said where the records are.
void ExchangeReader::acknowledge(const TopicPartition& partition,
                                 const std::vector<std::size_t>& numbers,
                                 Offset base) {
    std::int64_t count = 0;
    for (std::size_t at = 0; at < numbers.size(); ++at) {
        const Offset offset = base < Offset(0) ? no_offset : base + std::int64_t(at);
        if (!activity_.acknowledge(numbers[at], offset)) continue;
        ++count;
        reporter_.settled(partition.topic,
                          std::int64_t(numbers[at]),
                          client::RecordPlace{partition, offset},
                          activity_.records[numbers[at]].retry_count);
    }
    if (count == 0) return;
    trace::emit(sink_,
                trace::kinds::ProduceAcked{partition.topic, partition.partition, base, count});
}

// --- reading

void ExchangeReader::see_fetch(const protocol::FetchRequest& request) {
    recognize(trace::NodeRole::consumer);
    for (const auto& topic : request.topics) {
        for (const auto& one : topic.partitions) {
            if (one.fetch_offset < Offset(0)) continue;
            GuestReading& reading =
                activity_.readings[partition_named(topic.topic, topic.topic_id, one.partition)];
            reading.position = one.fetch_offset;
            reading.start = std::min(reading.start, one.fetch_offset);
        }
    }
}

// The first batch can begin before the position. The guest may have moved its position since the
// request, so all batches count as fetched.
void ExchangeReader::see_fetched(const TopicPartition& partition,
                                 const protocol::FetchResponse::Partition& fetched) {
    const auto known = activity_.readings.find(partition);
    if (!fetched.records || known == activity_.readings.end()) return;
    GuestReading& reading = known->second;
    const Bytes batches = fetched.records->flatten();
    const auto first = protocol::BatchView::read(batches.view());
    if (!first) return;
    if (reading.position != no_offset && first->base_offset() > reading.position)
        reading.skipped.emplace(reading.position, first->base_offset());
    // Like the guest's own client, ours drops the records of aborted transactions (KIP-98).
    using Aborted = client::FetchedBatches::Aborted;
    client::FetchedBatches chunk(batches,
                                 fetched.aborted_transactions.value_or(std::vector<Aborted>()));
    const Offset next = *chunk.next_offset();
    Offset& end = reading.ranges.try_emplace(first->base_offset(), Offset(0)).first->second;
    end = std::max(end, next);
    std::deque<client::ConsumedRecord> records;
    Offset position = reading.position;
    for (Expected<bool, client::ClientError> has_more = true; has_more && *has_more;)
        has_more = chunk.decode_next(partition, tapped_batch_bytes_max, position, records);
    for (const client::ConsumedRecord& record : records)
        reading.records.push_back(
            {record.offset, hash_of(record.value), history_.promises().now()});
    if (records.empty()) return;
    activity_.active_at = history_.promises().now();
    trace::emit(sink_,
                trace::kinds::RecordConsumed{partition.topic,
                                             partition.partition,
                                             records.front().offset,
                                             std::ssize(records),
                                             next});
}

// --- groups

void ExchangeReader::see_member(const std::string& group, const std::string& member) {
    if (group.empty()) return;
    activity_.groups.insert(group);
    history_.guests().joined_groups.insert(group);
    if (member.empty() || !members_[group].insert(member).second) return;
    roles_.insert(trace::NodeRole::consumer);
    trace::emit(sink_, trace::kinds::GuestRecognized{trace::NodeRole::consumer, group, member});
}

void ExchangeReader::see_commit(const auto& request, OpenExchange& exchange) {
    exchange.group = request.group_id;
    for (const auto& topic : request.topics) {
        for (const auto& one : topic.partitions) {
            exchange.offsets[partition_named(topic.name, topic.topic_id, one.partition_index)] =
                one.committed_offset;
        }
    }
}

// A guest that commits for a partition which it has never fetched is an operator's tool.
void ExchangeReader::see_committed(const auto& response, const OpenExchange& exchange) {
    for (const auto& topic : response.topics) {
        for (const auto& one : topic.partitions) {
            const auto asked = exchange.offsets.find(
                partition_named(topic.name, topic.topic_id, one.partition_index));
            if (asked == exchange.offsets.end() || one.error_code != protocol::WireError::none ||
                !activity_.readings.contains(asked->first))
                continue;
            activity_.groups.insert(exchange.group);
            GuestCommits& commits = history_.guests().commits[exchange.group][asked->first];
            if (commits.first == no_offset) commits.first = asked->second;
            Offset& latest =
                exchange.transactional_id.empty()
                    ? commits.highest_final
                    : open_offsets_[exchange.transactional_id][exchange.group][asked->first];
            latest = std::max(latest, asked->second);
            if (asked->second <= commits.highest) continue;
            commits.highest = asked->second;
            activity_.failures.clear();
            activity_.active_at = history_.promises().now();
        }
    }
}

void ExchangeReader::see_transaction_committed(const std::string& transactional_id) {
    const auto open = open_offsets_.extract(transactional_id);
    if (open.empty()) return;
    for (const auto& [group, offsets] : open.mapped()) {
        for (const auto& [partition, offset] : offsets) {
            Offset& highest = history_.guests().commits[group][partition].highest_final;
            highest = std::max(highest, offset);
        }
    }
}

}  // namespace glasslog::sim
