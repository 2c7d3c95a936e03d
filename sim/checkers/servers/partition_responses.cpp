// Judges the responses to Produce, ListOffsets, OffsetForLeaderEpoch and DeleteRecords.

#include "core/coordinator/record_bytes.hpp"
#include "core/protocol/messages/partitions/delete_records.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/partitions/offset_for_leader_epoch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "sim/checkers/servers/response_checks.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::sim::servers {
namespace {

using protocol::BatchView;
using protocol::ListOffsetsRequest;
using protocol::ListOffsetsResponse;
using protocol::ProduceRequest;
using protocol::ProduceResponse;
using protocol::WireError;

// ----------------------------------------------------------------------------------------- Produce

// One partition of a Produce.
struct Production {
    const Exchange& exchange;
    const ReplicaMirror& mirror;
    const BatchView& sent;
    const ProduceResponse::Partition& result;

    bool waits_for_all() const { return exchange.asked.as<ProduceRequest>().acks == -1; }
};

// After one of these errors, a producer reports to its application that nothing was stored.
bool is_definite(WireError error) {
    return error != WireError::not_leader_or_follower && error != WireError::request_timed_out &&
           error != WireError::kafka_storage_error && error != WireError::unknown_server_error &&
           error != WireError::not_enough_replicas_after_append;
}

Complaint judge_stored(const Production& one) {
    const Offset base = one.result.base_offset;
    const MirroredBatch* const batch = one.mirror.at(base);
    const bool is_new = batch != nullptr && batch->at > one.exchange.arrival();
    if (batch == nullptr && (base < one.mirror.known_from() || one.mirror.is_compacted()))
        return std::nullopt;
    if (batch == nullptr || batch->facts.base_offset != base)
        return "no batch begins at its offset";
    if (!is_new && !one.sent.has_producer_id()) return "its offset is that of an earlier batch";
    const BatchView stored = batch->view();
    const bool has_same_bytes = as_text(stored.record_bytes()) == as_text(one.sent.record_bytes());
    const bool is_same =
        stored.producer_id() == one.sent.producer_id() &&
        stored.producer_epoch() == one.sent.producer_epoch() &&
        stored.base_sequence() == one.sent.base_sequence() &&
        stored.last_offset_delta() == one.sent.last_offset_delta() &&
        (has_same_bytes || !is_new || stored.compression() != one.sent.compression());
    if (!is_same) return "the log has other records at its offset";
    // As in Kafka, a duplicate gets the time that the producer state has, even with CreateTime.
    const std::int64_t time = one.result.log_append_time_ms;
    const bool has_log_time = stored.timestamp_type() == protocol::TimestampType::log_append_time;
    // A follower can copy the original while the retry waits, and answer as the next leader.
    const auto has_written_it = [&](const Stance& stance) {
        return stance.leads() && stance.epoch == stored.leader_epoch();
    };
    const bool may_be_duplicate =
        !one.exchange.server.arrived.is_only_copy(one.sent.crc()) ||
        !one.mirror.stances().ever(one.exchange.arrival(), has_written_it);
    if (!is_new || time == (has_log_time ? stored.max_timestamp() : -1) ||
        (may_be_duplicate && one.sent.has_producer_id()))
        return std::nullopt;
    return "its batch has another log append time";
}

Complaint judge_acknowledged(const Production& one) {
    const Offset end = one.result.base_offset + one.sent.last_offset_delta() + 1;
    const bool has_log_start = one.exchange.version() >= 5;
    const auto is_satisfied = [&](const Stance& stance) {
        const bool is_safe = one.waits_for_all()
                                 ? stance.high_watermark >= end && !stance.lacks_replicas
                                 : stance.local_end >= end;
        return stance.leads() && is_safe &&
               (!has_log_start || stance.log_start == one.result.log_start_offset);
    };
    if (one.result.base_offset < Offset(0)) return "a batch is acknowledged without an offset";
    if (!one.mirror.stances().ever(one.exchange.arrival(), is_satisfied))
        return "a batch is acknowledged, but no leader with this log start has satisfied its acks";
    if (!one.mirror.has_only_grown_since(one.exchange.arrival())) return std::nullopt;
    const Complaint complaint = judge_stored(one);
    return complaint ? "a batch is acknowledged, but " + *complaint : complaint;
}

// True if the batch is the next one of its producer, or repeats the last one.
bool is_in_sequence(const Production& one) {
    const auto producer = one.mirror.producers().find(one.sent.producer_id());
    if (producer == one.mirror.producers().end() || one.mirror.is_compacted()) return false;
    const MirroredProducer& known = producer->second;
    const MirroredBatch* const last = one.mirror.at(known.last);
    if (known.changed_at > one.exchange.arrival() || last == nullptr || last->facts.is_control ||
        known.epoch != one.sent.producer_epoch())
        return false;
    const BatchView previous = last->view();
    const std::int64_t next = std::int64_t{previous.last_sequence().value()} + 1;
    return one.sent.base_sequence().value() == next ||
           (one.sent.base_sequence() == previous.base_sequence() &&
            one.sent.last_sequence() == previous.last_sequence());
}

// As a follower, the replica could copy the batch from a leader that has got it, too.
bool has_appended(const Production& one) {
    const auto leads = [](const Stance& stance) { return stance.leads(); };
    if (!one.mirror.stances().always(one.exchange.arrival(), leads)) return false;
    const ReplicaMirror::Batches& batches = one.mirror.batches();
    for (auto batch = batches.rbegin();
         batch != batches.rend() && batch->at > one.exchange.arrival();
         ++batch) {
        if (batch->view().crc() == one.sent.crc()) return true;
    }
    return false;
}

// A batch can also be too large after the broker has decompressed or rebuilt it.
Judgement judge_size(const Production& one) {
    const Recent<Stance>& stances = one.mirror.stances();
    const auto is_exceeded = [&](const Stance& stance) {
        return std::cmp_greater(one.sent.size(), stance.batch_bytes_max);
    };
    if (stances.ever(one.exchange.arrival(), is_exceeded)) return {};
    const auto recompresses = [](const Stance& stance) { return stance.recompresses; };
    if (one.sent.compression() != protocol::Compression::none ||
        stances.ever(one.exchange.arrival(), recompresses))
        return not_judged;
    return {"a batch is refused as too large, although it is within the limits"};
}

// The errors of a transactional batch can also be those of its coordinator.
Judgement judge_refused(const Production& one) {
    const Tick arrival = one.exchange.arrival();
    const WireError error = one.result.error_code;
    if (is_definite(error) && one.exchange.server.arrived.is_only_copy(one.sent.crc()) &&
        has_appended(one))
        return {"a batch is refused for good, but it was appended"};
    if (error == WireError::message_too_large || error == WireError::record_list_too_large)
        return judge_size(one);
    if (one.sent.is_transactional() && error != WireError::not_leader_or_follower)
        return not_judged;
    if (error == WireError::not_enough_replicas) {
        const auto lacks_replicas = [](const Stance& stance) { return stance.lacks_replicas; };
        if (one.waits_for_all() && one.mirror.stances().ever(arrival, lacks_replicas)) return {};
        return {"a batch is refused, although there were enough replicas"};
    }
    const bool is_of_sequence = error == WireError::out_of_order_sequence_number ||
                                error == WireError::invalid_producer_epoch;
    if (is_of_sequence && one.mirror.has_only_grown_since(arrival) && is_in_sequence(one))
        return {
            "a batch is refused, although it continues or repeats the last one of its producer"};
    return judge_redirection(one.exchange, one.mirror, error, no_leader_epoch);
}

// ------------------------------------------------------------------------------------- ListOffsets

// One partition of a ListOffsets.
struct Listing {
    const Exchange& exchange;
    const ReplicaMirror& mirror;
    const ListOffsetsRequest::Partition& asked;
    const ListOffsetsResponse::Partition& result;

    Offset readable_end(const Stance& stance) const {
        const auto& request = exchange.asked.as<ListOffsetsRequest>();
        return stance.readable_end(request.replica_id, request.isolation_level);
    }

    // A new leader's end can be lower than one that a consumer has seen before (KIP-207).
    bool may_answer(const Stance& stance) const {
        const NodeId reader = exchange.asked.as<ListOffsetsRequest>().replica_id;
        const bool is_tool = reader < no_node;
        const bool needs_end = reader == no_node && asked.timestamp != protocol::earliest_timestamp;
        return (stance.leads() || is_tool) && stance.has_epoch(asked.current_leader_epoch) &&
               (!needs_end || stance.high_watermark >= stance.epoch_start);
    }
};

struct TimedRecord {
    Offset offset = no_offset;
    std::int64_t timestamp = -1;
};

// Returns the first record in [from, end) whose timestamp is at least `timestamp`.
TimedRecord first_record_since(const ReplicaMirror& mirror,
                               std::int64_t timestamp,
                               Offset from,
                               Offset end) {
    TimedRecord found;
    for (auto batch = mirror.from(from);
         batch != mirror.batches().end() && batch->facts.base_offset < end &&
         found.offset == no_offset;
         ++batch) {
        if (batch->facts.max_timestamp.milliseconds() < timestamp) continue;
        const BatchView view = batch->view();
        const auto see = [&](const protocol::RecordView& record) -> Expected<void, DecodeError> {
            const TimedRecord one{view.base_offset() + record.offset_delta,
                                  view.timestamp_of(record)};
            const bool fits = one.offset >= from && one.offset < end && one.timestamp >= timestamp;
            if (fits && found.offset == no_offset) found = one;
            return {};
        };
        ignore(coordinator::for_each_record(view, see), "log-intact reports a damaged batch");
    }
    return found;
}

Complaint judge_found(const Listing& one) {
    const Offset offset = one.result.offset;
    const auto is_readable = [&](const Stance& stance) {
        return one.may_answer(stance) && offset >= stance.log_start &&
               offset < one.readable_end(stance);
    };
    if (!one.mirror.stances().ever(one.exchange.arrival(), is_readable))
        return "the search has found a record that the client may not read";
    if (offset < one.mirror.known_from()) return std::nullopt;
    const TimedRecord record = first_record_since(one.mirror, -1, offset, offset + 1);
    if (record.offset != offset || record.timestamp != one.result.timestamp ||
        record.timestamp < one.asked.timestamp)
        return "the log has no such record with this timestamp";
    const bool has_epoch = one.exchange.version() < 4 ||
                           one.result.leader_epoch == one.mirror.at(offset)->facts.leader_epoch;
    return has_epoch ? Complaint() : "the record has another leader epoch";
}

// Only the records that were readable during the whole search must be found.
Complaint judge_search(const Listing& one) {
    const ReplicaMirror& mirror = one.mirror;
    const auto stances = mirror.stances().since(one.exchange.arrival());
    if (stances.empty() || !mirror.has_only_grown_since(one.exchange.arrival()))
        return std::nullopt;
    const bool has_found = one.result.offset != no_offset;
    if (Complaint complaint = has_found ? judge_found(one) : Complaint()) return complaint;
    if (mirror.is_compacted()) return std::nullopt;
    const Offset from =
        std::max(stances.back().value.log_start, mirror.replica().log().log_start());
    const Offset end = one.readable_end(stances.front().value);
    const bool wants_largest = one.asked.timestamp == protocol::max_timestamp;
    // The largest timestamp can be that of a record which is not readable yet.
    if (wants_largest && !has_found && end < mirror.end()) return std::nullopt;
    const std::int64_t wanted =
        wants_largest ? std::max<std::int64_t>(one.result.timestamp, 0) : one.asked.timestamp;
    const Offset before = has_found ? std::min(one.result.offset, end) : end;
    TimedRecord missed = first_record_since(mirror, wanted, from, before);
    if (missed.offset == no_offset && wants_largest)
        missed = first_record_since(mirror, wanted + 1, from, end);
    if (missed.offset == no_offset) return std::nullopt;
    return fmt::format("the search has missed offset {} with the timestamp {}",
                       missed.offset,
                       missed.timestamp);
}

// A follower that starts from the store relies on these positions (KIP-405, KIP-1005, KIP-1023).
Offset tier_position(std::int64_t timestamp, const Stance& stance) {
    if (timestamp == protocol::earliest_local_timestamp)
        return std::max(stance.log_start, stance.local_start);
    if (stance.copied_end <= stance.log_start) return no_offset;
    if (timestamp == protocol::latest_tiered_timestamp) return stance.copied_end - 1;
    return stance.copied_end < stance.log_end ? stance.copied_end : no_offset;
}

Judgement judge_listed(const Listing& one) {
    const Recent<Stance>& stances = one.mirror.stances();
    const Tick arrival = one.exchange.arrival();
    const std::int64_t timestamp = one.asked.timestamp;
    const Offset offset = one.result.offset;
    const WireError error = one.result.error_code;
    if (error == WireError::offset_not_available) {
        const auto knows_end = [](const Stance& at) { return at.high_watermark >= at.epoch_start; };
        if (!stances.always(arrival, knows_end)) return {};
        return {"the end of the log is withheld, although the leader knows it"};
    }
    if (error != WireError::none)
        return judge_redirection(one.exchange, one.mirror, error, one.asked.current_leader_epoch);
    if (timestamp >= 0 || timestamp == protocol::max_timestamp) return {judge_search(one)};
    const auto fits = [&](const Stance& stance) {
        if (timestamp == protocol::latest_timestamp)
            return one.may_answer(stance) && offset == one.readable_end(stance) &&
                   (one.exchange.version() < 4 || one.result.leader_epoch == stance.epoch);
        if (timestamp == protocol::earliest_timestamp)
            return one.may_answer(stance) && offset == stance.log_start;
        return offset == tier_position(timestamp, stance);
    };
    return {stances.ever(arrival, fits) ? Complaint() : "the leader has never had this offset"};
}

// ---------------------------------------------------------- OffsetForLeaderEpoch and DeleteRecords

Judgement judge_epoch_end(const Exchange& exchange,
                          const ReplicaMirror& mirror,
                          const protocol::OffsetForLeaderEpochRequest::Partition& asked,
                          const protocol::OffsetForLeaderEpochResponse::Partition& result) {
    if (result.error_code != WireError::none)
        return judge_redirection(exchange, mirror, result.error_code, asked.current_leader_epoch);
    const auto fits = [&](const Stance& stance) {
        return stance.leads() && stance.has_epoch(asked.current_leader_epoch) &&
               mirror.ends_of(asked.leader_epoch, stance)
                   .contains(result.leader_epoch, result.end_offset);
    };
    const Tick arrival = exchange.arrival();
    if (!mirror.has_only_grown_since(arrival)) return not_judged;
    if (mirror.stances().ever(arrival, fits)) return {};
    return {"the batches of the leader have another end of this epoch"};
}

// If a member of the ISR still had the records, its election would bring them back.
Judgement judge_deletion(const Exchange& exchange,
                         const ReplicaMirror& mirror,
                         Offset wanted,
                         const protocol::DeleteRecordsResponse::Partition& result) {
    const bool is_outside = result.error_code == WireError::offset_out_of_range;
    if (result.error_code != WireError::none && !is_outside)
        return judge_redirection(exchange, mirror, result.error_code, no_leader_epoch);
    const auto fits = [&](const Stance& stance) {
        if (is_outside) return wanted < no_offset || wanted > stance.high_watermark;
        return stance.leads() && wanted <= result.low_watermark &&
               result.low_watermark <= stance.isr_log_start;
    };
    if (mirror.stances().ever(exchange.arrival(), fits)) return {};
    return {is_outside ? "the offset is within the committed log"
                       : "the records are confirmed as deleted, but a member of the ISR has them"};
}

}  // namespace

Judgement judge_redirection(const Exchange& exchange,
                            const ReplicaMirror& mirror,
                            WireError error,
                            LeaderEpoch current) {
    const bool is_elsewhere = error == WireError::not_leader_or_follower ||
                              error == WireError::unknown_topic_or_partition ||
                              error == WireError::unknown_topic_id;
    const bool is_of_epoch =
        error == WireError::fenced_leader_epoch || error == WireError::unknown_leader_epoch;
    if (!is_elsewhere && !is_of_epoch) return not_judged;
    const auto is_founded = [&](const Stance& stance) {
        if (error == WireError::fenced_leader_epoch)
            return current != no_leader_epoch && current < stance.epoch;
        return is_elsewhere ? !stance.leads() : current > stance.epoch;
    };
    if (mirror.stances().ever(exchange.arrival(), is_founded)) return {};
    if (exchange.server.is_stopping()) return not_judged;
    // A broker whose metadata log hangs knows only that the controller has taken its partitions.
    const replication::Replica& replica = mirror.replica();
    if (error == WireError::not_leader_or_follower && replica.has_peers() &&
        exchange.server.owner_of(replica.id()).replicas().is_outdated())
        return not_judged;
    return {fmt::format("the replica has had no reason for {}", protocol::name(error))};
}

// Compressed records can be garbage, and a transaction can get the error from its coordinator.
bool is_absurd_produce(const Asked& asked) {
    const auto& request = asked.as<ProduceRequest>();
    for (const ProduceRequest::Topic& topic : request.topic_data) {
        for (const ProduceRequest::Partition& partition : topic.partition_data) {
            const Bytes records = partition.records.value_or(Payload()).flatten();
            const auto batch = BatchView::read(records.view());
            if (!batch || batch->compression() != protocol::Compression::none) return true;
        }
    }
    return request.transactional_id.has_value();
}

bool is_absurd_listing(const Asked& asked) {
    return !is_known(asked.as<ListOffsetsRequest>().isolation_level);
}

void note_produce(ServerView& server, Asked& asked) {
    const auto& request = asked.as<ProduceRequest>();
    asked.expects_response = request.acks != 0;
    for (const ProduceRequest::Topic& topic : request.topic_data) {
        for (const ProduceRequest::Partition& partition : topic.partition_data) {
            const Bytes records = partition.records.value_or(Payload()).flatten();
            if (const auto batch = BatchView::read(records.view()))
                server.arrived.add(batch->crc());
        }
    }
}

// If a request lists a partition twice, the last entry counts.
void check_produce(const Exchange& exchange) {
    std::map<NamedPartition, Bytes> sent;
    for (const ProduceRequest::Topic& topic : exchange.asked.as<ProduceRequest>().topic_data) {
        for (const ProduceRequest::Partition& partition : topic.partition_data)
            sent[{topic.name, topic.topic_id, partition.index}] =
                partition.records.value_or(Payload()).flatten();
    }
    for (const ProduceResponse::Topic& topic : exchange.response_to<ProduceRequest>().responses) {
        for (const ProduceResponse::Partition& result : topic.partition_responses) {
            const NamedPartition named{topic.name, topic.topic_id, result.index};
            const auto [leader, epoch] = result.current_leader;
            check_leader_hint(exchange, named, leader, epoch);
            const ReplicaMirror* const mirror = exchange.replica(named);
            const auto batch = BatchView::read(sent[named].view());
            if (mirror == nullptr || !batch) continue;
            const Production one{exchange, *mirror, *batch, result};
            const bool is_done = result.error_code == WireError::none;
            exchange.report(property::produce_matches_log,
                            is_done ? Judgement{judge_acknowledged(one)} : judge_refused(one),
                            mirror);
        }
    }
}

void check_list_offsets(const Exchange& exchange) {
    std::map<NamedPartition, ListOffsetsRequest::Partition> asked;
    for (const ListOffsetsRequest::Topic& topic : exchange.asked.as<ListOffsetsRequest>().topics) {
        for (const ListOffsetsRequest::Partition& partition : topic.partitions)
            asked[{topic.name, {}, partition.partition_index}] = partition;
    }
    for (const auto& topic : exchange.response_to<ListOffsetsRequest>().topics) {
        for (const ListOffsetsResponse::Partition& result : topic.partitions) {
            const NamedPartition named{topic.name, {}, result.partition_index};
            if (const ReplicaMirror* const mirror = exchange.replica(named))
                exchange.report(property::offsets_match_log,
                                judge_listed({exchange, *mirror, asked[named], result}),
                                mirror);
        }
    }
}

// This API answers each entry of a partition, in order.
void check_epoch_ends(const Exchange& exchange) {
    using Request = protocol::OffsetForLeaderEpochRequest;
    std::multimap<NamedPartition, Request::Partition> asked;
    for (const Request::Topic& topic : exchange.asked.as<Request>().topics) {
        for (const Request::Partition& partition : topic.partitions)
            asked.insert({{topic.topic, {}, partition.partition}, partition});
    }
    for (const auto& topic : exchange.response_to<Request>().topics) {
        for (const auto& result : topic.partitions) {
            const NamedPartition named{topic.topic, {}, result.partition};
            const ReplicaMirror* const mirror = exchange.replica(named);
            if (mirror == nullptr || !asked.contains(named)) continue;
            const Request::Partition first = asked.extract(asked.lower_bound(named)).mapped();
            exchange.report(property::offsets_match_log,
                            judge_epoch_end(exchange, *mirror, first, result),
                            mirror);
        }
    }
}

void check_delete_records(const Exchange& exchange) {
    using Request = protocol::DeleteRecordsRequest;
    std::map<NamedPartition, Offset> wanted;
    for (const Request::Topic& topic : exchange.asked.as<Request>().topics) {
        for (const Request::Partition& partition : topic.partitions)
            wanted[{topic.name, {}, partition.partition_index}] = partition.offset;
    }
    for (const auto& topic : exchange.response_to<Request>().topics) {
        for (const auto& result : topic.partitions) {
            const NamedPartition named{topic.name, {}, result.partition_index};
            if (const ReplicaMirror* const mirror = exchange.replica(named))
                exchange.report(property::offsets_match_log,
                                judge_deletion(exchange, *mirror, wanted[named], result),
                                mirror);
        }
    }
}

}  // namespace glasslog::sim::servers
