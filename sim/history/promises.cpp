#include "sim/history/promises.hpp"

#include "core/base/check.hpp"
#include "sim/specification/replication.hpp"
#include "sim/specification/servers.hpp"
#include "sim/specification/storage.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

// Each server keeps these by itself, also in a wild run.
constexpr const Property* properties_of_one_server[]{&property::log_contiguous,
                                                     &property::high_watermark_sound,
                                                     &property::checkpoints_complete,
                                                     &property::synced_is_durable,
                                                     &property::failed_sync_stops,
                                                     &property::no_false_damage,
                                                     &property::recovery_matches_files,
                                                     &property::responses_well_formed,
                                                     &property::errors_legal,
                                                     &property::produce_matches_log,
                                                     &property::fetch_matches_log,
                                                     &property::offsets_match_log,
                                                     &property::metadata_matches_image};

// True if a leader has appended at this offset, and a later one has taken over without that record
// before it was committed. A deposed leader can go on appending, so the time does not matter.
bool was_overwritten(const PartitionFate& fate, Offset offset) {
    bool is_appended = false;
    for (const LeaderTerm& term : fate.terms) {
        if (is_appended && offset >= std::max(term.start, term.committed_before)) return true;
        is_appended = is_appended || (term.start <= offset && offset < term.end);
    }
    return false;
}

}  // namespace

std::string excuse_for(std::optional<LossReason> reason) {
    if (!reason) return {};
    switch (*reason) {
        case LossReason::below_log_start:
            return "retention or DeleteRecords has moved the log start";
        case LossReason::compaction:
            return "the topic is compacted";
        case LossReason::topic_deleted:
            return "the topic was deleted";
        case LossReason::uncommitted:
            return "with acks=1, a record is acknowledged before it is committed";
        case LossReason::unclean_election:
            return "an unclean election was allowed";
        case LossReason::power_loss:
            return "a replica that Kafka had to trust has lost unsynced records with its power";
        case LossReason::failed_sync:
            return "a sync has failed on a replica that Kafka had to trust";
        case LossReason::disk_replaced:
            return "the disk of a replica that Kafka had to trust was replaced";
        case LossReason::disk_restored:
            return "a replica that Kafka had to trust was restored from a backup";
        case LossReason::clone:
            return "two machines have served under one node.id";
        case LossReason::bit_rot:
            return "the files of a replica are damaged";
        case LossReason::meddling:
            return "a meddler has changed records on a connection without TLS";
        case LossReason::metadata_lost:
            return "the voters have lost metadata that they had synced";
        case LossReason::producer_forgotten:
            return forgotten_producer_excuse;
    }
    UNREACHABLE();
}

OffsetFacts PartitionFate::facts_at(Offset offset) const {
    const bool is_known = offset >= Offset(0) && offset.value() < std::ssize(offsets);
    return is_known ? offsets[static_cast<std::size_t>(offset.value())] : OffsetFacts();
}

bool PartitionFate::may_be_compacted(Offset offset) const {
    const OffsetFacts facts = facts_at(offset);
    return offset < compacted_end && (facts.is_obsolete || facts.is_aborted);
}

std::string Breach::text() const {
    return fmt::format("little was promised after {}: {}", at, excuse_for(reason));
}

void Promises::make_wild(LossReason reason) {
    if (!breach_) breach_ = {reason, now()};
    may_replicas_differ_ = may_replicas_differ_ || reason > LossReason::failed_sync;
}

std::optional<LossReason> Promises::why_not_promised(const Property& property) const {
    const bool needs_sound_files =
        &property == &property::replicas_equal || &property == &property::log_intact;
    const bool is_owed = std::ranges::count(properties_of_one_server, &property) > 0 ||
                         (needs_sound_files && !may_replicas_differ_);
    return breach_ && !is_owed ? std::optional(breach_->reason) : std::nullopt;
}

Offset Promises::forgotten_end(NodeId voter) const {
    const auto found = forgotten_ends_.find(voter);
    return found == forgotten_ends_.end() ? Offset(0) : found->second;
}

const PartitionFate& Promises::of(const TopicPartition& partition) const {
    static const PartitionFate untouched;
    const auto found = partitions_.find(partition);
    return found == partitions_.end() ? untouched : found->second;
}

const TopicFate& Promises::of_topic(const std::string& topic) const {
    static const TopicFate untouched;
    const auto found = topics_.find(topic);
    return found == topics_.end() ? untouched : found->second;
}

// The intended reasons come first: a record that was due for deletion is not reported as lost.
std::optional<LossReason> Promises::why_gone(const WrittenRecord& record) const {
    const PartitionFate& fate = of(record.partition);
    std::optional<LossReason> lost;
    for (const Loss& loss : fate.losses) {
        if (record.sent_at > loss.at || record.offset < loss.from || record.offset >= loss.to)
            continue;
        if (is_intended(loss.reason)) return loss.reason;
        if (!lost) lost = loss.reason;
    }
    if (record.offset < fate.log_start) return LossReason::below_log_start;
    if (lost) return lost;
    if (!record.is_committed && was_overwritten(fate, record.offset))
        return LossReason::uncommitted;
    if (fate.may_be_compacted(record.offset)) return LossReason::compaction;
    return std::nullopt;
}

std::optional<Offset> Promises::first_due(const TopicPartition& partition,
                                          Offset from,
                                          Offset to,
                                          bool is_read_committed) const {
    const PartitionFate& fate = of(partition);
    for (Offset offset = std::max(from, fate.log_start); offset < to; offset = offset + 1) {
        const OffsetFacts facts = fate.facts_at(offset);
        const bool is_hidden = facts.is_marker || (facts.is_aborted && is_read_committed);
        if (!is_hidden && !fate.may_be_compacted(offset)) return offset;
    }
    return std::nullopt;
}

std::optional<LossReason> Promises::why_repeated(const TopicPartition& partition,
                                                 Offset first,
                                                 Offset second) const {
    const PartitionFate& fate = of(partition);
    const auto next = fate.unrecognized.upper_bound(first);
    if (next != fate.unrecognized.end() && *next <= second) return LossReason::producer_forgotten;
    return std::nullopt;
}

bool Promises::was_deleted_since(const TopicPartition& partition, Instant since) const {
    return std::ranges::any_of(of(partition).losses, [since](const Loss& loss) {
        return loss.reason == LossReason::topic_deleted && since <= loss.at;
    });
}

}  // namespace glasslog::sim
