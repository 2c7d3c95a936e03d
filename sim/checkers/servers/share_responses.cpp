// Judges the responses of the leaders of share partitions, and those of share coordinators.

#include "core/coordinator/share/machine/share_partition.hpp"
#include "core/protocol/messages/share/read_share_group_state.hpp"
#include "core/protocol/messages/share/share_acknowledge.hpp"
#include "core/protocol/messages/share/share_fetch.hpp"
#include "core/protocol/messages/share/write_share_group_state.hpp"
#include "sim/checkers/servers/response_checks.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <functional>
#include <map>
#include <set>

namespace glasslog::sim::servers {
namespace {

using coordinator::share::ShareKey;
using protocol::WireError;

// A member that holds a lock without its record can only let the lock expire.
Complaint judge_acquired(const Exchange& exchange,
                         const ReplicaMirror& mirror,
                         const protocol::ShareFetchResponse::Partition& result) {
    const Bytes records = result.records.flatten();
    coordinator::share::OffsetRanges<bool> delivered;
    for (ByteView rest = records.view(); !rest.empty();) {
        const auto batch = protocol::BatchView::read(rest);
        if (!batch) return "the records end with an incomplete batch";
        if (Complaint complaint = mirror.judge_served(*batch)) return complaint;
        if (!batch->is_control()) delivered.set({batch->base_offset(), batch->last_offset()}, true);
        rest = rest.subspan(batch->size());
    }
    Offset next{0};
    for (const auto& [first, last, delivery_count] : result.acquired_records) {
        if (first < next || last < first || delivery_count < 1)
            return fmt::format("the acquisition at {} is malformed, or out of order", first);
        const auto pieces = delivered.within({first, last});
        if (pieces.size() != 1 || pieces.front().range.count() != last - first + 1)
            return fmt::format("the acquired records from {} are not in the response", first);
        next = last + 1;
    }
    if (next <= mirror.committed_since(exchange.arrival())) return std::nullopt;
    return "records are acquired that this broker has not committed as their leader";
}

// A batch has one type for all its offsets, or one for each.
template <typename Batch>
Complaint judge_accepted(const Exchange& exchange, const ShareKey& key, const Batch& batch) {
    const StoredProgress& stored = exchange.server.past.progress;
    constexpr auto accept = static_cast<std::int8_t>(coordinator::share::AcknowledgeType::accept);
    Offset first = batch.first_offset;
    for (const std::int8_t type : batch.acknowledge_types) {
        const Offset last = batch.acknowledge_types.size() == 1 ? batch.last_offset : first;
        if (type == accept && !stored.has_finished(key, {first, last}, exchange.asked.arrived_at))
            return fmt::format("the acceptance of offset {} is confirmed, but not stored", first);
        first = last + 1;
    }
    return std::nullopt;
}

// `error` selects the field of a partition that answers its acknowledgements.
template <typename Request>
void check_acceptances(const Exchange& exchange, WireError Request::Response::Partition::* error) {
    std::set<ShareKey> confirmed;
    const std::string group = exchange.asked.as<Request>().group_id.value_or("");
    for (const auto& topic : exchange.response_to<Request>().responses) {
        for (const auto& result : topic.partitions) {
            if (result.*error == WireError::none)
                confirmed.insert({group, topic.topic_id, result.partition_index});
        }
    }
    for (const auto& topic : exchange.asked.as<Request>().topics) {
        for (const auto& partition : topic.partitions) {
            const ShareKey key{group, topic.topic_id, partition.partition_index};
            if (!confirmed.contains(key)) continue;
            for (const auto& batch : partition.acknowledgement_batches)
                exchange.report(property::share_answers_stored,
                                judge_accepted(exchange, key, batch));
        }
    }
}

// Calls `is_true` with the entries of the request and the response, and a committed state.
template <typename Request, typename Test>
void check_share_states(const Exchange& exchange, const char* claim, const Test& is_true) {
    const auto& request = exchange.asked.as<Request>();
    std::map<ShareKey, const typename Request::Partition*> asked;
    for (const auto& topic : request.topics) {
        for (const auto& partition : topic.partitions)
            asked[{request.group_id, topic.topic_id, partition.partition}] = &partition;
    }
    for (const auto& topic : exchange.response_to<Request>().results) {
        for (const auto& result : topic.partitions) {
            const ShareKey key{request.group_id, topic.topic_id, result.partition};
            if (result.error_code != WireError::none || !asked.contains(key)) continue;
            const auto shows = [&](const Coordinated<ShareLog>& at) {
                return at.shows(at.log.shares()[key],
                                [&](const std::optional<LoggedShare>& logged) {
                                    return logged && is_true(*asked.at(key), result, *logged);
                                });
            };
            exchange.check_claim<ShareLog>(property::share_answers_stored,
                                           key.text(),
                                           claim,
                                           shows);
        }
    }
}

}  // namespace

void check_share_fetch(const Exchange& exchange) {
    using Request = protocol::ShareFetchRequest;
    check_acceptances<Request>(exchange, &Request::Response::Partition::acknowledge_error_code);
    for (const auto& topic : exchange.response_to<Request>().responses) {
        for (const auto& result : topic.partitions) {
            const ReplicaMirror* const mirror =
                exchange.replica({{}, topic.topic_id, result.partition_index});
            if (mirror == nullptr || result.acquired_records.empty() ||
                !mirror->has_only_grown_since(exchange.arrival()))
                continue;
            exchange.report(property::share_answers_stored,
                            judge_acquired(exchange, *mirror, result),
                            mirror);
        }
    }
}

void check_share_acknowledge(const Exchange& exchange) {
    using Request = protocol::ShareAcknowledgeRequest;
    check_acceptances<Request>(exchange, &Request::Response::Partition::error_code);
}

// The epoch of the reader must be stored, because it fences the earlier leaders.
void check_share_state_read(const Exchange& exchange) {
    const auto is_stored = [](const auto& asked, const auto& result, const LoggedShare& logged) {
        return logged.state_epoch == result.state_epoch &&
               logged.progress == coordinator::share::progress_in(result) &&
               (asked.leader_epoch == no_leader_epoch || logged.leader_epoch == asked.leader_epoch);
    };
    using Request = protocol::ReadShareGroupStateRequest;
    check_share_states<Request>(exchange, "this leader has read this state", is_stored);
}

void check_share_state_write(const Exchange& exchange) {
    const auto is_stored =
        [](const auto& asked, const auto& /*result*/, const LoggedShare& logged) {
            return (asked.state_epoch == -1 || logged.state_epoch == asked.state_epoch) &&
                   (asked.leader_epoch == no_leader_epoch ||
                    logged.leader_epoch == asked.leader_epoch) &&
                   includes(logged.progress, coordinator::share::progress_in(asked));
        };
    using Request = protocol::WriteShareGroupStateRequest;
    check_share_states<Request>(exchange, "the progress is stored", is_stored);
}

}  // namespace glasslog::sim::servers
