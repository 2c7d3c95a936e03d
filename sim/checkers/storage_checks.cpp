#include "sim/checkers/storage_checks.hpp"

#include "core/base/text/parse.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/compaction/swap.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "sim/checkers/tiers.hpp"
#include "sim/language/parser/token_reader.hpp"
#include "sim/properties/storage.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;
using storage::SegmentFile;

// A setting of topics, and its name in the configuration of a broker.
struct Limit {
    std::string_view topic_key;
    std::string_view broker_key;
    std::int64_t otherwise = 0;
};

constexpr std::int64_t day_ms = 24 * 3600 * 1000;
constexpr Limit delete_retention{"delete.retention.ms", "log.cleaner.delete.retention.ms", day_ms};
constexpr Limit retention_time{"retention.ms", "log.retention.ms", 7 * day_ms};
constexpr Limit retention_size{"retention.bytes", "log.retention.bytes", INT64_MAX};

// -1 means no limit.
std::optional<std::int64_t> value_of(const Settings& settings, std::string_view key) {
    const auto found = std::ranges::find(settings, key, &Settings::value_type::first);
    const auto value =
        found == settings.end() ? std::nullopt : parse_number<std::int64_t>(found->second);
    return value && *value < 0 ? INT64_MAX : value;
}

// The lowest value that the topic has at any time.
std::int64_t lowest(const Scenario& scenario, const std::string& topic, const Limit& limit) {
    std::int64_t value =
        value_of(scenario.broker_configs, limit.broker_key).value_or(limit.otherwise);
    const auto spec = std::ranges::find(scenario.topics, topic, &TopicSpec::name);
    if (spec != scenario.topics.end())
        value = value_of(spec->configs, limit.topic_key).value_or(value);
    const auto see = [&](const Step& step) {
        if (const auto* const all = std::get_if<SetBrokerStep>(&step))
            value = std::min(value, value_of(all->configs, limit.broker_key).value_or(value));
        const auto* const set = std::get_if<SetTopicStep>(&step);
        if (set == nullptr || set->topic != topic) return;
        value = std::min(value, value_of(set->configs, limit.topic_key).value_or(value));
    };
    for (const Block& block : scenario.blocks)
        std::ranges::for_each(block.steps, see);
    for (const Branch& branch : scenario.branches)
        see(branch.step);
    return value;
}

// Reads the offset from the file `kind`-offset-checkpoint. Returns 0 if the partition is not
// listed.
Offset saved_offset(const DiskImage& disk,
                    std::string_view kind,
                    const storage::PartitionName& name) {
    const std::string folder = folder_of(disk, storage::partition_directory_name(name));
    const std::string root = folder.substr(0, folder.find('/'));
    const Bytes text =
        disk.contents(fmt::format("{}/{}-offset-checkpoint", root, kind)).value_or(Bytes());
    const auto offsets = storage::decode_offset_checkpoint(text.view());
    return offsets && offsets->contains(name) ? offsets->at(name) : Offset(0);
}

std::optional<std::string> unsynced(const DiskImage& disk, const std::string& path) {
    const auto file = disk.find(path);
    if (!file || disk.unsynced_bytes(*file) == 0) return std::nullopt;
    return fmt::format("{} counts as durable, but {} of its bytes are not synced",
                       path,
                       disk.unsynced_bytes(*file));
}

}  // namespace

void StorageChecks::note(const Property& property,
                         const Place& where,
                         const std::optional<std::string>& text) {
    if (text) report_(property, where.text + ": " + *text, where.affected);
}

StorageChecks::Place StorageChecks::place(NodeId node, const Partition& where) const {
    const std::string name = storage::partition_directory_name(where.name);
    return {name + " on " + world_.name_of(node), {.partition = name}};
}

StorageChecks::Partition& StorageChecks::partition(const storage::PartitionName& name) {
    Partition& found = partitions_[name];
    found.name = name;
    return found;
}

std::string StorageChecks::folder(NodeId node, const Partition& where) const {
    return folder_of(world_.disk(node), storage::partition_directory_name(where.name));
}

void StorageChecks::see(NodeId node, const trace::AnyKind& kind) {
    const auto of = [this](const auto& e) -> Partition& {
        return partition({e.topic, e.partition});
    };
    if (kind.is<kinds::NodeCrashed>() || kind.is<kinds::NodeStopped>()) {
        for (auto& [name, one] : partitions_) {
            if (one.replicas.contains(node)) one.replicas[node].is_open = false;
        }
    }
    kind.match([&](const kinds::NodeStarted&) { see_start(node); },
               [&](const kinds::LogOpened& e) { see_opened(node, of(e), e.log_end); },
               [&](const kinds::BatchAppended& e) { see_appended(of(e), e); },
               [&](const kinds::LogSynced& e) { see_synced(node, of(e), e.upto); },
               [&](const kinds::LogStartMoved& e) { see_log_start(node, of(e), e.to); },
               [&](const kinds::DiskFailed& e) { see_failure(node, e); },
               [&](const kinds::SegmentsCompacted& e) { see_swap(node, of(e), e); },
               [&](const kinds::PartitionDeleted& e) { of(e).replicas.erase(node); },
               [&](const kinds::LogTruncated& e) {
                   Replica& replica = of(e).replicas[node];
                   replica.synced = e.to;
                   replica.local_start = Offset(0);
                   replica.synced_max = std::max(replica.synced_max, e.to);
               },
               [&](const kinds::HighWatermarkMoved& e) {
                   Partition& where = of(e);
                   where.replicas[node].high_watermark = e.to;
                   where.log.read(world_.disk(node), folder(node, where), e.to, world_.now());
               });
    if (has_store(scenario_)) see_tiers(node, kind);
}

void StorageChecks::see_tiers(NodeId node, const trace::AnyKind& kind) {
    const auto check = [this](const auto& e) {
        const Partition& where = partition({e.topic, e.partition});
        check_store(where, where.log_start);
    };
    const auto start_at = [&](const auto& e) {
        see_log_start(node, partition({e.topic, e.partition}), e.log_start);
    };
    kind.match(
        [&](const kinds::BatchAppended& e) {
            std::int64_t& bytes = partition({e.topic, e.partition}).appended_bytes[e.base];
            bytes = std::max(bytes, e.bytes);
        },
        [&](const kinds::LeaderChanged& e) {
            Partition& where = partition({e.topic, e.partition});
            if (e.leader != node || e.leader_epoch < where.leader_epoch) return;
            where.leader = node;
            where.leader_epoch = e.leader_epoch;
            check(e);
        },
        [&](const kinds::LogOpened& e) { start_at(e); },
        [&](const kinds::StartedFromStore& e) { start_at(e); },
        [&](const kinds::RemoteSegmentDeleted& e) { check(e); },
        // The event comes before the files are renamed.
        [&](const kinds::LocalStartMoved& e) {
            Partition& where = partition({e.topic, e.partition});
            where.replicas[node].local_start = e.to;
            if (node == where.leader) check(e);
        });
}

// The committed records from `start` up to the leader's first segment must be in the store.
void StorageChecks::check_store(const Partition& where, Offset start) {
    const auto leader = where.replicas.find(where.leader);
    if (leader == where.replicas.end() || !leader->second.is_open ||
        where.name.topic.starts_with("__"))
        return;
    const std::string name = storage::partition_directory_name(where.name);
    const Offset end =
        std::max(leader->second.local_start, first_local_offset(world_.disk(where.leader), name));
    if (const auto missing = missing_in_store(world_, name, where.log.from(start), end)) {
        note(property::tiers_complete,
             place(where.leader, where),
             fmt::format("offset {} is neither on the disk nor in the store", *missing));
    }
}

// The log start has moved from `before`. Either the deleted records are old, or the rest of the log
// has at least retention.bytes.
void StorageChecks::check_tiered_retention(NodeId node, const Partition& where, Offset before) {
    std::int64_t bytes = 0;
    for (const auto& [base, size] : where.appended_bytes)
        bytes += base >= where.log_start ? size : 0;
    if (bytes >= lowest(scenario_, where.name.topic, retention_size)) return;
    const std::int64_t retention_ms = lowest(scenario_, where.name.topic, retention_time);
    for (const CommittedBatch& batch : where.log.from(std::max(before, where.compacted_end))) {
        if (batch.facts.base_offset >= where.log_start) break;
        const auto age_ms = wall_ms(world_.now()) - batch.facts.max_timestamp.milliseconds();
        if (age_ms >= retention_ms) continue;
        return note(property::tiers_complete,
                    place(node, where),
                    fmt::format("offset {} is deleted after {} ms, and only {} bytes are left",
                                batch.facts.base_offset,
                                age_ms,
                                bytes));
    }
}

// Checks the files as the last process has left them.
void StorageChecks::see_start(NodeId node) {
    const DiskImage& disk = world_.disk(node);
    note(property::checkpoints_complete, {world_.name_of(node)}, checkpoints_complete(disk));
    const bool is_clean = disk.find("data/.kafka_cleanshutdown").has_value();
    for (const auto& [name, where] : partitions_) {
        const auto replica = where.replicas.find(node);
        if (replica == where.replicas.end()) continue;
        const Offset point = saved_offset(disk, "recovery-point", name);
        if (point > replica->second.synced_max) {
            note(property::synced_is_durable,
                 place(node, where),
                 fmt::format("the saved recovery point is {}, but the log was only synced up to {}",
                             point,
                             replica->second.synced_max));
        }
        if (!is_clean) continue;
        for (const Offset base : bases_in(disk, folder(node, where), SegmentFile::log))
            note(property::synced_is_durable,
                 place(node, where),
                 unsynced(disk, FileSegment{folder(node, where), base, ""}.path(SegmentFile::log)));
    }
}

// A crash during a truncation can remove synced records above the high watermark.
void StorageChecks::see_opened(NodeId node, Partition& where, Offset log_end) {
    Replica& replica = where.replicas[node];
    const Offset kept = std::min(replica.synced, replica.high_watermark);
    if (log_end < kept) {
        note(property::synced_is_durable,
             place(node, where),
             fmt::format("the log was synced and committed up to {}, but ends at {}",
                         kept,
                         log_end));
    }
    replica = {true, Offset(0), log_end, std::max(replica.synced_max, log_end), std::nullopt};
    inspect(node, where, segments_below(node, where, Offset(INT64_MAX)), log_end);
}

// Followers and former leaders also append below the committed end, but not in a new epoch.
void StorageChecks::see_appended(Partition& where, const kinds::BatchAppended& batch) {
    if (batch.base >= where.log.end()) return;
    const bool is_new_epoch = batch.leader_epoch > where.log.batches().back().facts.leader_epoch;
    if (is_new_epoch || scenario_.brokers.size() == 1) where.log.cut_to(batch.base);
}

void StorageChecks::see_synced(NodeId node, Partition& where, Offset upto) {
    Replica& replica = where.replicas[node];
    if (replica.failed && upto > *replica.failed) {
        note(property::failed_sync_stops,
             place(node, where),
             fmt::format(
                 "a sync of segment {} has failed, but the log then counts as synced up to {}",
                 *replica.failed,
                 upto));
    }
    replica.synced = upto;
    replica.synced_max = std::max(replica.synced_max, upto);
}

void StorageChecks::see_failure(NodeId node, const kinds::DiskFailed& failure) {
    if (!failure.is_sync()) return;
    const std::size_t slash = failure.path.rfind('/');
    const auto file = storage::parse_segment_file_name(failure.path.substr(slash + 1));
    if (!file || file->kind != SegmentFile::log) return;
    for (auto& [name, where] : partitions_) {
        if (failure.path.substr(0, slash) != folder(node, where)) continue;
        std::optional<Offset>& failed = where.replicas[node].failed;
        failed = std::min(failed.value_or(file->base), file->base);
    }
}

// Scenarios do not send DeleteRecords. The size of a log is not compared with retention.bytes.
void StorageChecks::see_log_start(NodeId node, Partition& where, Offset start) {
    where.replicas[node].log_start = start;
    const Offset before = std::exchange(where.log_start, std::max(where.log_start, start));
    if (start <= before || where.name.topic == "__cluster_metadata") return;
    if (start > where.log.end()) {
        note(property::retention_legal,
             place(node, where),
             fmt::format("the log starts at {}, but is only committed up to {}",
                         start,
                         where.log.end()));
    }
    if (has_store(scenario_)) check_tiered_retention(node, where, before);
    if (lowest(scenario_, where.name.topic, retention_size) < INT64_MAX) return;
    const std::int64_t retention_ms = lowest(scenario_, where.name.topic, retention_time);
    const std::int64_t now_ms = wall_ms(world_.now());
    for (const CommittedBatch& batch : where.log.from(std::max(before, where.compacted_end))) {
        if (batch.facts.base_offset >= start) break;
        const std::int64_t age_ms = now_ms - batch.facts.max_timestamp.milliseconds();
        if (age_ms >= retention_ms) continue;
        return note(property::retention_legal,
                    place(node, where),
                    fmt::format("offset {} is deleted after {} ms, but retention.ms is {}",
                                batch.facts.base_offset,
                                age_ms,
                                retention_ms));
    }
}

// The event is emitted when the `.cleaned` files are complete, and the old segments still exist.
void StorageChecks::see_swap(NodeId node, Partition& where, const kinds::SegmentsCompacted& swap) {
    const DiskImage& disk = world_.disk(node);
    where.compacted_end = std::max(where.compacted_end, swap.upto);
    std::vector<FileSegment> segments = segments_below(node, where, swap.base);
    segments.push_back({folder(node, where), swap.base, std::string(storage::cleaned_suffix)});
    read_batches(disk, segments.back());
    for (const SegmentFile kind : {SegmentFile::log,
                                   SegmentFile::offset_index,
                                   SegmentFile::time_index,
                                   SegmentFile::txn_index})
        note(property::synced_is_durable,
             place(node, where),
             unsynced(disk, segments.back().path(kind)));
    const Offset committed_end = inspect(node, where, std::move(segments), swap.upto);
    if (committed_end == swap.upto) return;
    note(property::compaction_keeps_latest,
         place(node, where),
         fmt::format("compacted up to {}, but only committed up to {}", swap.upto, committed_end));
}

std::vector<FileSegment> StorageChecks::segments_below(NodeId node,
                                                       const Partition& where,
                                                       Offset end) {
    std::vector<FileSegment> segments;
    for (const Offset base : bases_in(world_.disk(node), folder(node, where), SegmentFile::log)) {
        if (base >= end) break;
        segments.push_back({folder(node, where), base, ""});
        read_batches(world_.disk(node), segments.back());
    }
    return segments;
}

// Returns the offset, at most `end`, below which the segments have committed batches only.
Offset StorageChecks::inspect(NodeId node,
                              const Partition& where,
                              std::vector<FileSegment> segments,
                              Offset end) {
    if (segments.empty()) return end;
    const Offset agreed = std::min(end, divergence(where.log, segments));
    const ReplicaFiles files{where.log,
                             std::move(segments),
                             agreed,
                             where.compacted_end,
                             world_.now(),
                             lowest(scenario_, where.name.topic, delete_retention)};
    const Place who = place(node, where);
    note(property::log_intact, who, log_intact(files));
    note(property::compaction_keeps_latest, who, compaction_keeps_latest(files));
    note(property::compaction_keeps_latest, who, horizons_late_enough(files));
    const Offset clean_end = saved_offset(world_.disk(node), "cleaner", where.name);
    note(property::compaction_keeps_latest, who, clean_keys_unique(files, clean_end));
    note(property::marker_outlives_data, who, marker_outlives_data(files));
    note(property::indexes_agree, who, indexes_agree(files, world_.disk(node)));
    note(property::producer_state_kept, who, last_batches_kept(files));
    note(property::producer_state_kept, who, snapshot_is_a_fold(files, world_.disk(node)));
    return agreed;
}

void StorageChecks::conclude() {
    for (const auto& [name, where] : partitions_) {
        // A new leader can have a lower log start than the last one, but not for long.
        if (const auto leader = where.replicas.find(where.leader); leader != where.replicas.end())
            check_store(where, leader->second.log_start);
        for (const auto& [node, replica] : where.replicas) {
            const auto entries = world_.disk(node).list(folder(node, where));
            const auto is_swap = [](const auto& one) {
                return one.name.ends_with(storage::swap_suffix);
            };
            if (!replica.is_open || !entries || std::ranges::any_of(*entries, is_swap)) continue;
            inspect(node,
                    where,
                    segments_below(node, where, Offset(INT64_MAX)),
                    replica.high_watermark);
        }
    }
    conclude_producers();
    conclude_tables();
}

void StorageChecks::conclude_producers() {
    ProducerIdUnique ids;
    for (const auto& [name, where] : partitions_) {
        if (name.topic.starts_with("__")) continue;
        const std::string text = storage::partition_directory_name(name);
        const Place whole{text, {.partition = text}};
        note(property::no_duplicate_in_log, whole, no_duplicate_record(where.log));
        note(property::sequence_contiguous, whole, sequences_contiguous(where.log));
        note(property::producer_id_unique, whole, ids.see(where.log));
    }
}

void StorageChecks::conclude_tables() {
    for (const LoadSpec& load : scenario_.loads) {
        const auto consumer = history_.consumers().find(load.client);
        if (!std::holds_alternative<ConsumeLoad>(load.work) ||
            consumer == history_.consumers().end() ||
            !world_.is_running(*world_.find_node(load.client)))
            continue;
        for (const auto& [name, where] : partitions_) {
            if (name.topic != load.topic || where.log_start > Offset(0)) continue;
            const bool reads_aborted =
                !std::get<ConsumeLoad>(load.work).is_read_committed &&
                std::ranges::any_of(where.log.batches(), &CommittedBatch::is_aborted);
            if (reads_aborted) continue;
            const auto table = consumer->second.tables.find({name.topic, name.index});
            const std::string text = storage::partition_directory_name(name);
            note(property::table_matches_log,
                 {text + " at " + load.client, {.partition = text, .client = load.client}},
                 table_matches_log(
                     table == consumer->second.tables.end() ? KeyTable() : table->second,
                     where.log));
        }
    }
}

}  // namespace glasslog::sim
