// Judges the responses to a Fetch of a consumer or a follower. The properties of the quorum judge
// those for the metadata log.

#include "sim/checkers/servers/response_checks.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>

namespace glasslog::sim::servers {
namespace {

using protocol::FetchRequest;
using protocol::FetchResponse;
using protocol::IsolationLevel;
using protocol::WireError;

// One partition of a Fetch.
class PartitionFetch {
public:
    PartitionFetch(const Exchange& exchange,
                   const ReplicaMirror& mirror,
                   const FetchRequest::Partition& asked)
        : exchange_(exchange),
          mirror_(mirror),
          asked_(asked),
          reader_(fetcher_of(exchange.asked)),
          isolation_(exchange.asked.as<FetchRequest>().isolation_level) {}

    Judgement judge(const FetchResponse::Partition& result) const {
        if (result.error_code != WireError::none) return judge_error(result.error_code);
        return {judge_success(result)};
    }

    Complaint judge_success(const FetchResponse::Partition& result) const {
        if (Complaint complaint = judge_near_replica(result)) return complaint;
        const Bytes records = result.records.value_or(Payload()).flatten();
        std::vector<log::BatchFacts> served;
        if (Complaint complaint = read_batches(records.view(), served)) return complaint;
        const Offset end = served.empty() ? no_offset : served.back().last_offset + 1;
        if (Complaint complaint = judge_offsets(result, end)) return complaint;
        if (!is_steady()) return std::nullopt;
        if (Complaint complaint = judge_sequence(served)) return complaint;
        const bool hides_aborted = is_consumer() && isolation_ == IsolationLevel::read_committed;
        return hides_aborted ? judge_aborted(result, served) : std::nullopt;
    }

    // A session may omit a partition only if the consumer already has its offsets, and is due no
    // error.
    Complaint judge_omission(const FetchSession::Position& known) const {
        const auto has_no_news = [&](const Stance& stance) {
            return may_serve(stance) && stance.high_watermark == known.high_watermark &&
                   stance.log_start == known.log_start;
        };
        if (ever(has_no_news)) return std::nullopt;
        return "the session omits the partition, although its offsets or its leader have changed";
    }

    // True if a batch could be read from the disk during the whole request.
    bool has_had_records() const {
        const MirroredBatch* const next = mirror_.at(asked_.fetch_offset);
        if (next == nullptr || mirror_.is_compacted() || !is_steady() ||
            asked_.fetch_offset < mirror_.replica().log().local_start())
            return false;
        return mirror_.stances().always(exchange_.arrival(), [&](const Stance& stance) {
            return may_serve(stance) && next->facts.last_offset < readable_end(stance);
        });
    }

private:
    bool is_consumer() const { return reader_ == no_node; }

    bool is_follower() const { return reader_ > no_node; }

    bool is_steady() const { return mirror_.has_only_grown_since(exchange_.arrival()); }

    template <typename Test>
    bool ever(const Test& test) const {
        return mirror_.stances().ever(exchange_.arrival(), test);
    }

    Offset readable_end(const Stance& stance) const {
        return stance.readable_end(reader_, isolation_);
    }

    // Since version 11, a follower serves consumers, too (KIP-392).
    bool may_serve(const Stance& stance) const {
        // A log that has stopped at damage has no role, but supplies batches for repairs.
        if (!is_follower() && !is_consumer() && stance.role == replication::Role::none) return true;
        const bool may_follow = !is_follower() && (!is_consumer() || exchange_.version() >= 11);
        return (stance.leads() || (may_follow && stance.role == replication::Role::follower)) &&
               stance.has_epoch(asked_.current_leader_epoch);
    }

    // A leader also refuses a follower that it does not know as a replica, or by its broker epoch.
    Judgement judge_error(WireError error) const {
        if (error == WireError::offset_out_of_range) return {judge_out_of_range()};
        const Judgement found =
            judge_redirection(exchange_, mirror_, error, asked_.current_leader_epoch);
        const bool may_have_other_reason = is_follower() && error != WireError::fenced_leader_epoch;
        return found.complaint && may_have_other_reason ? not_judged : found;
    }

    // A leader may send a consumer to a follower in its rack, in place of records (KIP-392).
    Complaint judge_near_replica(const FetchResponse::Partition& result) const {
        const NodeId near = result.preferred_read_replica;
        if (near == no_node) return std::nullopt;
        const auto has_rack = [&](const metadata::ImagePtr& image) {
            const metadata::Broker* const broker = image->find_broker(near);
            return broker != nullptr && broker->rack == exchange_.asked.as<FetchRequest>().rack_id;
        };
        if (!has_rack(exchange_.asked.image) && !has_rack(exchange_.image))
            return "the preferred replica is in another rack";
        const bool has_led = ever([](const Stance& stance) { return stance.leads(); });
        if (is_consumer() && has_led && (!result.records || result.records->empty()))
            return std::nullopt;
        return "only a leader names a preferred replica, to a consumer and without records";
    }

    // This error makes a consumer skip records or read them again, and a follower drop its log.
    Complaint judge_out_of_range() const {
        const Offset offset = asked_.fetch_offset;
        const auto is_outside = [&](const Stance& stance) {
            const Offset end = is_follower() ? stance.log_end : stance.local_end;
            const LeaderEpoch newest = stance.leads() ? stance.epoch : no_leader_epoch;
            return offset < stance.log_start || (offset > end && stance.leads()) ||
                   asked_.last_fetched_epoch > newest || stance.is_truncating;
        };
        // Retention moves the start of the log before the machine learns of it.
        if (offset < mirror_.replica().log().log_start() || ever(is_outside)) return std::nullopt;
        return "the offset is within the log";
    }

    Complaint read_batches(ByteView rest, std::vector<log::BatchFacts>& served) const {
        while (!rest.empty()) {
            const auto facts = log::read_facts(rest);
            if (!facts) return "the records end with an incomplete batch";
            if (is_steady()) {
                if (Complaint complaint = mirror_.judge_served(*protocol::BatchView::read(rest)))
                    return complaint;
            }
            served.push_back(*facts);
            rest = rest.subspan(facts->size_bytes);
        }
        return std::nullopt;
    }

    // All offsets of a result must be from one moment. `end` is that of the records, if any.
    Complaint judge_offsets(const FetchResponse::Partition& result, Offset end) const {
        const auto has_offsets = [&](const Stance& stance) {
            return may_serve(stance) && stance.high_watermark == result.high_watermark &&
                   stance.stable_end == result.last_stable_offset &&
                   (exchange_.version() < 5 || stance.log_start == result.log_start_offset);
        };
        if (!ever(has_offsets))
            return "no replica that may serve this request has had the offsets of the result";
        // A follower can get a new high watermark without a read.
        const bool is_read = end != no_offset || !is_follower();
        const auto is_within = [&](const Stance& stance) {
            return has_offsets(stance) && end <= readable_end(stance) &&
                   (!is_read || asked_.fetch_offset >= stance.log_start);
        };
        if (!ever(is_within)) return "the result is from outside of what its receiver may read";
        const auto compares_rightly = [&](const Stance& stance) {
            return is_within(stance) && is_compared_rightly(result.diverging_epoch, stance);
        };
        if (!is_steady() || ever(compares_rightly)) return std::nullopt;
        return "the batches of the leader call for another diverging epoch";
    }

    // The metadata at the arrival and the leader at present can each be from another moment than
    // the decision, so both must list the reader.
    bool is_in_sync(LeaderEpoch epoch) const {
        const auto& [topic_id, index] = mirror_.replica().id();
        const auto* const before = exchange_.asked.image->find_partition(topic_id, index);
        return before != nullptr && before->leader_epoch == epoch &&
               std::ranges::count(before->isr, reader_) > 0 &&
               std::ranges::count(mirror_.replica().state()->isr, reader_) > 0;
    }

    // An empty follower cannot be compared, so a leader may send it back to its own log start. A
    // member of the ISR could be elected with the shorter log.
    bool is_sent_back(const FetchResponse::EpochEndOffset& diverging, const Stance& stance) const {
        return is_follower() && asked_.log_start_offset == asked_.fetch_offset &&
               asked_.fetch_offset > stance.log_start && diverging.epoch == stance.epoch &&
               diverging.end_offset == stance.log_start && !is_in_sync(stance.epoch);
    }

    // A follower gives up all its records if tombstones or markers beyond them can have expired.
    bool is_sent_to_zero(const FetchResponse::EpochEndOffset& diverging,
                         const Stance& stance) const {
        return is_follower() && asked_.fetch_offset < mirror_.replica().log().expiry().end &&
               diverging.epoch == asked_.last_fetched_epoch && diverging.end_offset == Offset(0) &&
               !is_in_sync(stance.epoch);
    }

    // The reader's log diverges if this one lacks its last epoch, or ends it earlier (KIP-595).
    bool is_compared_rightly(const FetchResponse::EpochEndOffset& diverging,
                             const Stance& stance) const {
        const LeaderEpoch last = asked_.last_fetched_epoch;
        const bool diverges = diverging.end_offset != no_offset;
        if (last == no_leader_epoch) return !diverges || is_sent_back(diverging, stance);
        if (!stance.leads() || is_sent_to_zero(diverging, stance)) return true;
        const EpochEnds ends = mirror_.ends_of(last, stance);
        if (!diverges) return ends.epoch_max == last && ends.end_max >= asked_.fetch_offset;
        return ends.contains(diverging.epoch, diverging.end_offset) &&
               (diverging.epoch < last || diverging.end_offset < asked_.fetch_offset);
    }

    Complaint judge_sequence(std::span<const log::BatchFacts> served) const {
        Offset next = asked_.fetch_offset;
        for (const log::BatchFacts& batch : served) {
            const bool is_first = &batch == &served.front();
            if ((is_first ? batch.last_offset : batch.base_offset) < next)
                return fmt::format("the batch at {} goes back behind {}", batch.base_offset, next);
            if (batch.base_offset > next && !may_lack(next, batch.base_offset))
                return fmt::format("the offsets from {} to {} are skipped",
                                   next,
                                   batch.base_offset - 1);
            next = batch.last_offset + 1;
        }
        return std::nullopt;
    }

    // True if the log may have no batch in [from, end). Compaction spares the active segment.
    bool may_lack(Offset from, Offset end) const {
        const auto own = mirror_.from(from);
        if (own == mirror_.batches().end() || own->facts.base_offset >= end)
            return from >= mirror_.known_from() || mirror_.is_compacted() ||
                   from < mirror_.replica().log().local_start();
        return mirror_.is_compacted() && end <= mirror_.replica().log().segments().back().base;
    }

    Complaint judge_aborted(const FetchResponse::Partition& result,
                            std::span<const log::BatchFacts> served) const {
        AbortedFilter filter;
        if (result.aborted_transactions) {
            for (const FetchResponse::AbortedTransaction& aborted : *result.aborted_transactions)
                filter.list(aborted.producer_id, aborted.first_offset);
        }
        for (const log::BatchFacts& batch : served) {
            const MirroredBatch* const own = mirror_.at(batch.base_offset);
            const Fate fate = own == nullptr ? Fate::no_transaction : own->fate;
            if (fate == Fate::open)
                return fmt::format("the transaction of the batch at {} is open", batch.base_offset);
            if (Complaint complaint = filter.judge(batch, fate)) return complaint;
        }
        return std::nullopt;
    }

    const Exchange& exchange_;
    const ReplicaMirror& mirror_;
    const FetchRequest::Partition& asked_;
    NodeId reader_;
    IsolationLevel isolation_;
};

// What the partitions of a response have together.
struct FetchTotals {
    std::set<NamedPartition> answered;
    bool has_news = false;  // records, an error, or another replica to ask
};

void check_fetched(const Exchange& exchange,
                   const NamedPartition& named,
                   const FetchResponse::Partition& result,
                   FetchTotals& totals) {
    const bool has_failed = result.error_code != WireError::none;
    totals.has_news =
        totals.has_news || has_failed || (result.records && !result.records->empty()) ||
        result.preferred_read_replica != no_node || result.diverging_epoch.end_offset != no_offset;
    const auto position = exchange.session.positions.find(named);
    const bool is_full = exchange.asked.as<FetchRequest>().session_epoch <= 0;
    const bool is_known = position != exchange.session.positions.end();
    if (!totals.answered.insert(named).second || (is_full && !is_known))
        exchange.report(property::responses_well_formed,
                        "the response has a partition twice, or one that was not requested");
    if (!is_known) return;
    position->second.high_watermark = has_failed ? no_offset : result.high_watermark;
    position->second.log_start = result.log_start_offset;
    const ReplicaMirror* const mirror = exchange.replica(named);
    if (mirror == nullptr) return;
    const auto [leader, epoch] = result.current_leader;
    check_leader_hint(exchange, named, leader, epoch);
    exchange.report(property::fetch_matches_log,
                    PartitionFetch(exchange, *mirror, position->second.asked).judge(result),
                    mirror);
}

// A consumer that gets no batch although one is there would wait for ever (KIP-74).
void check_nothing_withheld(const Exchange& exchange, const FetchTotals& totals) {
    const auto& request = exchange.asked.as<FetchRequest>();
    for (const auto& [named, position] : exchange.session.positions) {
        const bool is_omitted = !totals.answered.contains(named);
        if (is_omitted && request.session_epoch <= 0)
            exchange.report(property::responses_well_formed, "the response omits a partition");
        const ReplicaMirror* const mirror = exchange.replica(named);
        if (mirror == nullptr) continue;
        const PartitionFetch fetch(exchange, *mirror, position.asked);
        if (is_omitted && position.high_watermark != no_offset)
            exchange.report(property::fetch_matches_log, fetch.judge_omission(position), mirror);
        if (!totals.has_news && request.min_bytes <= 1 && fetch.has_had_records())
            exchange.report(property::fetch_matches_log,
                            "the readable records are withheld",
                            mirror);
    }
}

}  // namespace

bool is_absurd_fetch(const Asked& asked) {
    const auto& request = asked.as<FetchRequest>();
    return !is_known(request.isolation_level) || request.max_bytes < 0;
}

void check_fetch(const Exchange& exchange) {
    const auto& response = exchange.response_to<FetchRequest>();
    if (response.error_code != WireError::none) {
        exchange.session = {};
        return;
    }
    exchange.session.follow(exchange.asked.as<FetchRequest>());
    exchange.session.id = response.session_id;
    FetchTotals totals;
    for (const FetchResponse::Topic& topic : response.responses) {
        for (const FetchResponse::Partition& result : topic.partitions)
            check_fetched(exchange,
                          {topic.topic, topic.topic_id, result.partition_index},
                          result,
                          totals);
    }
    // A consumer that is over its quota gets no partitions (KIP-219).
    const std::string client_id = exchange.asked.header.client_id.value_or("");
    const bool may_be_throttled =
        totals.answered.empty() &&
        (response.throttle_time_ms > 0 || !exchange.has_same_image() ||
         may_have_quota(*exchange.image, client_id, broker::QuotaKind::fetched_bytes));
    if (fetcher_of(exchange.asked) == no_node && !may_be_throttled)
        check_nothing_withheld(exchange, totals);
}

}  // namespace glasslog::sim::servers
