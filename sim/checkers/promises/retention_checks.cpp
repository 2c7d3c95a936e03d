#include "sim/checkers/promises/retention_checks.hpp"

#include "core/metadata/configs/configs.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "sim/checkers/tiers.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

// A delete horizon becomes the base timestamp of a batch, so each delta can grow by this much.
constexpr std::int64_t timestamp_bytes_max = 10;

bool may_be_compacted_away(const PartitionFate& fate, const CommittedBatch& batch) {
    if (batch.facts.is_control) return batch.facts.base_offset < fate.compacted_end;
    return std::ranges::any_of(batch.records, [&](const FileRecord& record) {
        return record.timestamp_ms == batch.facts.max_timestamp.milliseconds() &&
               fate.may_be_compacted(record.offset);
    });
}

}  // namespace

void RetentionChecks::see(NodeId node, const trace::AnyKind& kind) {
    const auto find = [&](const auto& e) { return model_.find(node, e.topic, e.partition); };
    const auto check_store_of = [&](const auto& e, bool only_on_leader) {
        const PromiseModel::Found found = find(e);
        if (found && (!only_on_leader || found.partition->leader == node))
            check_store(*found.partition, found.partition->fate.log_start);
    };
    kind.match(
        [&](const kinds::HighWatermarkMoved&) {
            std::erase_if(claims_, [&](const SizeClaim& one) { return is_settled(one, false); });
        },
        [&](const kinds::LogStartMoved& e) { see_log_start(find(e)); },
        [&](const kinds::LogOpened& e) { see_log_start(find(e)); },
        [&](const kinds::StartedFromStore& e) { see_log_start(find(e)); },
        [&](const kinds::LeaderChanged& e) { check_store_of(e, true); },
        [&](const kinds::RemoteSegmentDeleted& e) { check_store_of(e, false); },
        // The event comes before the files are renamed.
        [&](const kinds::LocalStartMoved& e) { check_store_of(e, true); });
}

void RetentionChecks::report_deletion(PromiseModel::Found found,
                                      const std::optional<std::string>& text,
                                      std::string excuse) {
    const auto [partition, replica] = found;
    std::optional<Evidence> evidence;
    if (text) {
        evidence = {.text = fmt::format("{} on {}: {}",
                                        partition->text,
                                        world_.name_of(replica->machine),
                                        *text),
                    .affected = {.partition = partition->text},
                    .excuse = std::move(excuse)};
    }
    report_(property::retention_legal, evidence);
    if (partition->loosest.is_tiered) report_(property::tiers_complete, evidence);
}

// The replica that moves the log start first decides by its own settings and its own clock.
void RetentionChecks::see_log_start(PromiseModel::Found found) {
    if (!found || found.partition->name.topic == metadata_topic) return;
    const auto [partition, replica] = found;
    const Offset start = partition->fate.log_start;
    if (start <= partition->previous_log_start) return;
    if (start > partition->committed.end()) {
        return report_deletion(found,
                               fmt::format("the log starts at {}, but is only committed up to {}",
                                           start,
                                           partition->committed.end()));
    }
    // The share coordinator deletes the records that its snapshots have replaced (KIP-932).
    if (partition->name.topic == share_state_topic) return;
    // So does MetadataCleaner. If it deletes too much, the segments cannot be read any more.
    if (partition->name.topic == remote_log_metadata_topic) return;
    const TopicLimits& limits = replica->limits.loosest();
    const CommittedBatch* const young = last_young_batch(*partition, limits.retention_ms, no_node);
    if (young == nullptr) return report_deletion(found, std::nullopt);
    const std::int64_t now_ms = wall_ms(world_.now());
    const CommittedBatch* const surely_young =
        last_young_batch(*partition, limits.retention_ms, replica->machine);
    if (surely_young != nullptr && limits.retention_bytes < INT64_MAX) {
        return claims_.push_back({partition->name,
                                  partition->serial,
                                  replica->machine,
                                  replica->generation,
                                  surely_young->facts.last_offset + 1,
                                  limits.retention_bytes,
                                  now_ms + model_.timestamp_lead_ms()});
    }
    if (limits.retention_bytes < INT64_MAX) return;
    const std::string rule = limits.retention_ms == INT64_MAX
                                 ? "the topic has no retention"
                                 : fmt::format("retention.ms is {}", limits.retention_ms);
    report_deletion(found,
                    fmt::format("offset {} is deleted after {} ms, but {}",
                                young->facts.base_offset,
                                now_ms - young->facts.max_timestamp.milliseconds(),
                                rule),
                    surely_young == nullptr ? "a fault has moved the clock of the broker" : "");
}

// Returns the last batch that the present event deletes, although neither its age nor an operator
// allows that; or nullptr. When tiered storage is turned off, the store's records go (KIP-950).
// The age is measured by the clock of the node `clock`, or by the true time with no_node.
const CommittedBatch* RetentionChecks::last_young_batch(const TrackedPartition& partition,
                                                        std::int64_t retention_ms,
                                                        NodeId clock) const {
    const Offset start = partition.fate.log_start;
    const CommittedBatch* young = nullptr;
    for (const CommittedBatch& batch : partition.records.from(partition.previous_log_start)) {
        if (batch.facts.base_offset >= start) break;
        const Offset last = std::min(batch.facts.last_offset, start - 1);
        const auto lead_ms = model_.clocks().lead_ms(clock, batch.appended_at, world_.now());
        const auto age_ms =
            wall_ms(world_.now()) + lead_ms - batch.facts.max_timestamp.milliseconds();
        if (age_ms >= retention_ms || last < partition.untiered_end ||
            history_.operations().may_have_deleted(partition.name, last) ||
            may_be_compacted_away(partition.fate, batch))
            continue;
        young = &batch;
    }
    return young;
}

// Counts the records up to the first one that was created after the deletion. Returns false while
// that is not committed. A crash or a truncation may have removed some of them without a trace.
bool RetentionChecks::is_settled(const SizeClaim& claim, bool is_final) {
    const auto found = model_.find(claim.machine, claim.partition.topic, claim.partition.partition);
    if (!found || found.partition->serial != claim.serial ||
        found.replica->generation != claim.generation)
        return true;
    const TrackedPartition& partition = *found.partition;
    const std::int64_t later_ms = claim.wall_ms + model_.clock_error_ms();
    const auto is_later = [&](const CommittedBatch& batch) {
        return batch.facts.max_timestamp.milliseconds() > later_ms &&
               !partition.records.has_future_timestamps();
    };
    std::int64_t bytes = 0;
    bool is_complete = is_final && partition.records.end() >= found.replica->log.end;
    for (const CommittedBatch& batch : partition.records.from(claim.from)) {
        if (bytes >= claim.bytes) break;
        if (is_later(batch)) {
            is_complete = batch.facts.last_offset < found.replica->log.high_watermark;
            break;
        }
        bytes += batch.facts.size_bytes;
        if (batch.facts.base_offset < partition.fate.compacted_end)
            bytes += timestamp_bytes_max * std::ssize(batch.records);
    }
    if (bytes >= claim.bytes) {
        report_deletion(found, std::nullopt);
    } else if (is_complete) {
        report_deletion(found,
                        fmt::format("offset {} is deleted with {} bytes after it, but "
                                    "retention.bytes is {}",
                                    claim.from - 1,
                                    bytes,
                                    claim.bytes));
    }
    return bytes >= claim.bytes || is_complete;
}

// The committed records from `start` up to the leader's first segment must be in the store.
void RetentionChecks::check_store(const TrackedPartition& partition, Offset start) {
    const auto leader = partition.replicas.find(partition.leader);
    if (!partition.loosest.is_tiered || leader == partition.replicas.end() ||
        !leader->second.log.is_open || leader->second.is_damaged())
        return;
    const Offset end = std::max(leader->second.local_start,
                                first_local_offset(world_.disk(partition.leader), partition.text));
    const auto batches = partition.records.from(std::max(start, partition.untiered_end));
    // DeleteRecords can move the local start into a batch, which then stays on the disk.
    if (batches.empty() || batches.front().facts.last_offset >= end) return;
    const auto missing = missing_in_store(world_, partition.text, batches, end);
    if (!missing) return report_.compared(property::tiers_complete);
    report_(
        property::tiers_complete,
        Evidence{.text = fmt::format("{} on {}: offset {} is neither on the disk nor in the store",
                                     partition.text,
                                     world_.name_of(partition.leader),
                                     *missing),
                 .affected = {.partition = partition.text}});
}

void RetentionChecks::conclude() {
    for (const SizeClaim& claim : std::exchange(claims_, {}))
        is_settled(claim, true);
    for (const auto& [name, partition] : model_.partitions()) {
        // A new leader can have a lower log start than the last one, but not for long.
        const auto leader = partition.replicas.find(partition.leader);
        if (leader == partition.replicas.end()) continue;
        // A replica that does not lead serves nobody, and keeps the start of its last checkpoint.
        const TrackedReplica& last = leader->second;
        const Offset deleted_end = last.leads() ? Offset(0) : partition.fate.log_start;
        check_store(partition, std::max(last.log_start, deleted_end));
    }
}

}  // namespace glasslog::sim
