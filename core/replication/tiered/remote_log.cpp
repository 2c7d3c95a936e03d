#include "core/replication/tiered/remote_log.hpp"

#include "core/log/elapsed.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

// States only advance, so that two leaders agree on who came first. A late `copied` must not revive
// a segment whose objects are being removed, and a late abort must not delete a finished copy. In
// both cases, replicas would delete local records that the store does not have. The test
// `TheFirstOfAFinishAndAnAbortWins` checks it.
bool is_next_state(RemoteState state, const RemoteSegmentUpdate& update) {
    const bool is_abort =
        update.custom_metadata && as_text(update.custom_metadata->view()) == only_if_copying;
    if (state == RemoteState::copying && update.state == RemoteState::deleting) return true;
    return !is_abort && static_cast<int>(update.state) == static_cast<int>(state) + 1;
}

// `matches` are sorted by their first offset. At each offset, this takes the one that reaches
// farthest.
std::vector<RemoteSpan> cover(
    const std::multimap<Offset, std::pair<Offset, const RemoteSegment*>>& matches, Offset from) {
    std::vector<RemoteSpan> spans;
    for (auto next = matches.begin(); next != matches.end();) {
        from = std::max(from, next->first);
        auto best = next->second;
        for (; next != matches.end() && next->first <= from; ++next) {
            if (next->second.first > best.first) best = next->second;
        }
        if (best.first <= from) continue;
        spans.push_back({from, best.first, *best.second});
        from = best.first;
    }
    return spans;
}

}  // namespace

// Two logs that have the same epoch at an offset have the same records up to there. Offsets alone
// prove nothing. Suppose that A copies 0 to 9 in epoch 1, and B is elected uncleanly and writes
// other records from 5 on. If B took A's segment for its own, it would delete the only copy of its
// records, and serve A's instead. The test `UsesOnlyWhatAnUncleanElectionHasKept` and the property
// `tiers-complete` check it.
Offset matching_end(const RemoteSegment& segment, const Lineage& lineage) {
    const Offset end = std::min(segment.end(), lineage.log_end);
    // Only offsets for which the replica knows an epoch can be compared. Epochs are forgotten below
    // the log start, so the others are deleted, or older than all epochs. If they counted as a
    // mismatch, a segment with the log start in its middle could not be read.
    if (lineage.epochs.entries().empty()) return end;
    const Offset known_from = std::max(lineage.epochs.entries().front().start, segment.base);
    // The segment, in turn, lacks the epochs below the log start at the time of its copy. After an
    // unclean election, a replica can have other records there. Only a later offset with the same
    // epoch proves that they are equal.
    Offset matched = std::min(known_from, end);
    for (std::size_t i = 0; i < segment.epochs.size(); ++i) {
        const auto& [epoch, start] = segment.epochs[i];
        const Offset from = std::max(start, known_from);
        const Offset upto =
            i + 1 < segment.epochs.size() ? std::min(segment.epochs[i + 1].start, end) : end;
        if (from >= upto) continue;
        // The match ends where the epochs differ, or where the replica's copy of an epoch ends
        // first.
        if (lineage.epochs.epoch_at(from) != epoch) break;
        matched = std::min(upto, lineage.epochs.end_offset_for(epoch, lineage.log_end).end);
        if (matched < upto) break;
    }
    return matched;
}

std::size_t Chain::span_from(Offset offset) const {
    const auto found = std::ranges::upper_bound(spans, offset, {}, &RemoteSpan::upto);
    return static_cast<std::size_t>(found - spans.begin());
}

Offset Chain::covered_from(Offset offset) const {
    for (std::size_t i = span_from(offset); i < spans.size() && spans[i].from <= offset; ++i)
        offset = spans[i].upto;
    return offset;
}

std::vector<storage::SegmentSummary> Chain::with_local(
    std::span<const storage::SegmentSummary> local) const {
    std::vector<storage::SegmentSummary> all;
    for (const auto& [from, span_end, segment] : spans) {
        const Offset upto = std::min(span_end, local.front().base);
        if (from >= upto) break;
        const std::int64_t bytes =
            segment.size_bytes * (upto - from) / (segment.end() - segment.base);
        all.push_back({from,
                       upto,
                       static_cast<std::uint64_t>(bytes),
                       WallTime::from_milliseconds(segment.max_timestamp)});
    }
    all.insert(all.end(), local.begin(), local.end());
    return all;
}

bool is_copy_due(const CopyLag& lag,
                 const storage::RetentionPolicy& local,
                 std::span<const storage::SegmentSummary> segments,
                 WallTime now) {
    const auto limit = [](std::int64_t set, std::int64_t retention) {
        return set < 0 ? retention : std::min(set, retention);
    };
    const std::int64_t ms = limit(lag.ms, local.time ? local.time->milliseconds() : INT64_MAX);
    const std::int64_t bytes =
        limit(lag.bytes, static_cast<std::int64_t>(local.size_bytes.value_or(INT64_MAX)));
    std::uint64_t newer_bytes = 0;
    for (const storage::SegmentSummary& newer : segments.subspan(1))
        newer_bytes += newer.size_bytes;
    const WallTime newest = segments.front().largest_timestamp;
    return newest > now || log::elapsed_ms(newest, now) >= ms ||
           std::cmp_greater_equal(newer_bytes, bytes);
}

void RemoteLog::replay(RemoteRecord record) {
    chain_.reset();
    if (auto* const segment = std::get_if<RemoteSegment>(&record)) {
        end_ = std::max(end_, segment->end());
        const Uuid id = segment->id.id;
        segments_.try_emplace(id, std::move(*segment));
        return;
    }
    const auto& update = std::get<RemoteSegmentUpdate>(record);
    const auto at = segments_.find(update.id.id);
    if (at == segments_.end() || !is_next_state(at->second.state, update)) return;
    at->second.state = update.state;
    if (update.state == RemoteState::deleted) segments_.erase(at);
}

ChainPtr RemoteLog::chain(const Lineage& lineage, TieringRule rule) {
    if (chain_ && lineage.log_start == lineage_.log_start && lineage.epochs == lineage_.epochs &&
        std::min(lineage.log_end, end_) == std::min(lineage_.log_end, end_))
        return chain_;
    lineage_ = lineage;
    const Lineage any{{}, lineage.log_start, lineage.log_end};
    Chain chain;
    std::multimap<Offset, std::pair<Offset, const RemoteSegment*>> matches;
    for (const auto& [id, segment] : segments_) {
        // Only `copied` guarantees that all objects exist. If an unfinished copy counted, as with
        // the planted mistake counts_started, the local segment could be deleted and the upload
        // then fail. `RemoteScan::get` asserts it for reads, and the property `tiers-complete`
        // checks it for deletions.
        const bool counts =
            segment.state == RemoteState::copied ||
            (segment.state == RemoteState::copying && rule == TieringRule::counts_started);
        if (!counts) continue;
        // The planted mistake ignores_epochs accepts a segment from any history.
        const Offset end =
            matching_end(segment, rule == TieringRule::ignores_epochs ? any : lineage);
        if (end > segment.base) matches.insert({segment.base, {end, &segment}});
        if (end == segment.end()) chain.whole_end = std::max(chain.whole_end, end);
    }
    chain.spans = cover(matches, lineage.log_start);
    return chain_ = std::make_shared<const Chain>(std::move(chain));
}

RemoteState RemoteLog::state_of(const Uuid& segment) const {
    const auto at = segments_.find(segment);
    return at == segments_.end() ? RemoteState::deleted : at->second.state;
}

}  // namespace glasslog::replication
