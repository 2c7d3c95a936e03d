#include "core/storage/integrity/small_files.hpp"

#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/report.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr std::string_view adopted_quorum_state = "__cluster_metadata-0/quorum-state";

bool is_folder_of_log(const runtime::DirectoryEntry& entry) {
    const auto folder = parse_partition_directory_name(entry.name);
    return entry.is_directory && folder && folder->kind == DirectoryKind::partition;
}

// Java's Properties.store adds a second comment with the date, so a file without it is not Kafka's
// work. That matters when a power loss has taken the first seals of all logs.
bool may_be_rewritten_by_kafka(const CheckedPair& meta) {
    return !meta.copy || !meta.file ||
           as_text(meta.file->view()).find("\n#") != std::string_view::npos;
}

// An error that leaves the old files in place need not stop a start.
Expected<void, IoError> unless_full(Expected<void, IoError> outcome) {
    if (!outcome && outcome.error().code == IoCode::full) return {};
    return outcome;
}

// A log without a line begins at 0 if Glasslog has written the file. For Kafka, it begins at its
// first segment.
void add_zero_starts(SmallFiles::Checkpoints& all) {
    static_assert(CheckpointKind::recovery_point < CheckpointKind::log_start, "it is read first");
    for (const auto& [name, end] : all.at(static_cast<std::size_t>(CheckpointKind::recovery_point)))
        all.at(static_cast<std::size_t>(CheckpointKind::log_start)).emplace(name, Offset(0));
}

}  // namespace

SmallFiles::SmallFiles(const runtime::Runtime& runtime, std::string path)
    : runtime_(runtime), path_(std::move(path)), runner_(runtime.executor, runtime.disk) {
    for (std::size_t i = 0; i < checkpoint_kind_count; ++i) {
        checkpoints_.at(i) =
            std::make_unique<CheckedFile>(runtime,
                                          in(checkpoint_file_name(static_cast<CheckpointKind>(i))));
    }
}

void SmallFiles::read_meta(Entries entries,
                           Writers writers,
                           runtime::IoDone<std::optional<Bytes>> done) {
    entries_ = std::move(entries);
    authorship_ = {};
    is_adopting_ = has_entry_named(entries_, adoption_file_name);
    const auto pair = std::make_shared<CheckedPair>();
    auto judge =
        [this, pair, writers, done = std::move(done)](Expected<void, IoError> read) mutable {
            if (!read) return done(Unexpected{std::move(read).error()});
            if (writers != Writers::unchecked && authorship_.has_unsealed_records)
                is_meta_foreign_ &= may_be_rewritten_by_kafka(*pair);
            meta_ = judge_pair(*pair, is_meta_foreign_);
            if (meta_.state != PairState::copy_damaged || !meta_.content ||
                as_text(meta_.content->view()).ends_with('\n'))
                return done(meta_.content);
            // The rest of a shortened id would pass for an id, and would get a new checked copy.
            report_damage(runtime_.trace,
                          meta_.damaged_path(in(meta_file_name)),
                          meta_.reason,
                          "it cannot be written again");
            done(Unexpected{IoError{
                .code = IoCode::failed,
                .subject = in(meta_file_name),
                .detail = "it ends within a line, and its checked copy cannot replace it; compare "
                          "its cluster.id with that of another node, and end its last line"}});
        };
    list_folder(0, writers, [this, pair, judge = std::move(judge)](auto) mutable {
        runner_.run(read_pair(in(meta_file_name), pair), std::move(judge));
    });
}

// The first seal settles the question, so an ordinary start lists one folder. A folder that cannot
// be listed is reported when its log is opened.
void SmallFiles::list_folder(std::size_t index, Writers writers, runtime::IoDone<void> done) {
    while (index < entries_.size() && !is_folder_of_log(entries_[index]))
        ++index;
    if (index == entries_.size() || (authorship_.has_seal && !is_adopting_)) {
        had_seals_ = !is_adopting_ &&
                     has_entry_named(entries_, fmt::format("{}{}", meta_file_name, copy_suffix));
        const bool is_ours =
            writers == Writers::only_glasslog && had_seals_ && authorship_.has_unsealed_records;
        is_foreign_ = writers == Writers::unchecked || !(authorship_.has_seal || is_ours);
        is_meta_foreign_ =
            writers == Writers::unchecked || (!is_ours && authorship_.is_meta_foreign(entries_));
        return done({});
    }
    auto listed =
        [this, index, writers, done = std::move(done)](Expected<Entries, IoError> found) mutable {
            if (found) authorship_.add_folder(*found);
            list_folder(index + 1, writers, std::move(done));
        };
    runtime_.disk.list(in(entries_[index].name), gate_.wrap(std::move(listed)));
}

void SmallFiles::keep_meta(Bytes content, runtime::IoDone<void> done) {
    const std::string path = in(meta_file_name);
    const std::string damaged = meta_.damaged_path(path);
    if (meta_.is_damaged()) {
        const char* const remedy =
            meta_.state == PairState::copy_damaged
                ? "it is written again"
                : "it is restored from meta.properties.checked; to change the file on purpose, "
                  "delete that copy while the node is stopped";
        report_damage(runtime_.trace, damaged, meta_.reason, remedy);
    }
    // The marker of the adoption comes first: with the copy, a directory can count as ours.
    std::vector<DiskOp> operations;
    if (is_foreign_ && authorship_.has_unsealed_records && !std::exchange(is_adopting_, true)) {
        operations = write_atomically(in(adoption_file_name), Bytes());
        trace::log(runtime_.trace,
                   trace::LogLevel::info,
                   "storage",
                   fmt::format("no log in {} has a seal, as after Apache Kafka has used it; all "
                               "logs are verified once",
                               path_));
    }
    for (DiskOp& operation : meta_.content ? mend_pair(path, meta_) : write_pair(path, content))
        operations.push_back(std::move(operation));
    auto kept = [this, damaged, done = std::move(done)](Expected<void, IoError> outcome) mutable {
        if (!meta_.is_damaged() || !meta_.content) return done(std::move(outcome));
        if (outcome) report_repair(runtime_.trace, damaged, "it was written again");
        done(unless_full(std::move(outcome)));
    };
    runner_.run(run_in_order(std::move(operations)), std::move(kept));
}

// The marker is valid for one start: it is removed, durably, before any log is written. If it came
// back after a power loss, the next start would trust logs with torn tails, and the controller
// would take the replicas for complete. The property `synced-is-durable` checks it.
void SmallFiles::take_clean_marker(runtime::IoDone<std::optional<BrokerEpoch>> done) {
    const auto pair = std::make_shared<CheckedPair>();
    auto judge = [this, pair, done = std::move(done)](Expected<void, IoError> read) mutable {
        if (!read) return done(Unexpected{std::move(read).error()});
        if (!pair->file && !pair->copy) return done(std::optional<BrokerEpoch>());
        const std::string path = in(clean_file_name);
        const PairVerdict verdict = judge_pair(*pair, is_foreign_);
        std::optional<BrokerEpoch> epoch;
        if (verdict.is_damaged()) {
            const bool is_alone = !pair->copy;
            report_damage(runtime_.trace,
                          is_alone ? path : verdict.damaged_path(path),
                          is_alone ? "it has no checked copy, and may be outdated" : verdict.reason,
                          "the node starts as after a crash");
        } else if (pair->file) {
            if (const auto decoded = decode_clean_shutdown(pair->file->view())) epoch = *decoded;
        }
        // Kafka leaves the copy as it is, and its own marker has a later epoch, or none.
        has_own_marker_ = verdict.state == PairState::intact && epoch >= BrokerEpoch(0);
        had_seals_ &= has_own_marker_ || !epoch;
        runner_.run(run_in_order(remove_pair(path)),
                    [epoch, done = std::move(done)](Expected<void, IoError> removed) mutable {
                        if (!removed) return done(Unexpected{std::move(removed).error()});
                        done(epoch);
                    });
    };
    runner_.run(read_pair(in(clean_file_name), pair), std::move(judge));
}

void SmallFiles::read_checkpoints(runtime::IoDone<Checkpoints> done) {
    adopt([this, done = std::move(done)](Expected<void, IoError> adopted) mutable {
        if (!adopted) return done(Unexpected{std::move(adopted).error()});
        spare_.load(is_foreign_,
                    [this, done = std::move(done)](Expected<PairVerdict, IoError> spare) mutable {
                        if (!spare) return done(Unexpected{std::move(spare).error()});
                        spare_found_ = spare->content;
                        has_spare_ = spare->content.has_value();
                        read_checkpoint(0, {}, std::move(done));
                    });
    });
}

// Another log can get its seal before the quorum reads its state, so that copy is replaced here.
void SmallFiles::adopt(runtime::IoDone<void> done) {
    if (is_adopting_ && !authorship_.has_unsealed_records)
        return runner_.run(run_in_order(end_adoption()), std::move(done));
    if (!is_foreign_ || !authorship_.has_unsealed_records) return done({});
    const auto pair = std::make_shared<CheckedPair>();
    auto mend = [this, pair, done = std::move(done)](Expected<void, IoError> read) mutable {
        if (!read) return done(std::move(read));
        runner_.run(run_in_order(mend_pair(in(adopted_quorum_state), judge_pair(*pair, true))),
                    std::move(done));
    };
    runner_.run(read_pair(in(adopted_quorum_state), pair), std::move(mend));
}

void SmallFiles::read_checkpoint(std::size_t index,
                                 Checkpoints all,
                                 runtime::IoDone<Checkpoints> done) {
    if (index == checkpoint_kind_count) return read_new_partitions(std::move(all), std::move(done));
    auto loaded = [this, index, all = std::move(all), done = std::move(done)](
                      Expected<PairVerdict, IoError> verdict) mutable {
        if (!verdict) return done(Unexpected{std::move(verdict).error()});
        const auto kind = static_cast<CheckpointKind>(index);
        all.at(index) = offsets_of(kind, *verdict);
        const OffsetCheckpoint offsets = all.at(index);
        had_seals_ &= verdict->state != PairState::foreign || !verdict->content ||
                      !decode_offset_checkpoint(verdict->content->view());
        const bool is_intact = verdict->state == PairState::intact && verdict->content;
        if (kind == CheckpointKind::log_start && is_intact && has_own_marker_) add_zero_starts(all);
        auto next = [this, index, all = std::move(all), done = std::move(done)](
                        Expected<void, IoError> written) mutable {
            if (!unless_full(written)) return done(Unexpected{written.error()});
            read_checkpoint(index + 1, std::move(all), std::move(done));
        };
        // After a crash or a run of Kafka, the spare can be behind.
        const bool needs_spare =
            kind == CheckpointKind::log_start && (has_spare_ || !offsets.empty());
        if (!verdict->rival && !needs_spare) return next({});
        write_checkpoint(kind, offsets, std::move(next));
    };
    checkpoints_.at(index)->load(is_foreign_, std::move(loaded));
}

// Kafka does not keep this file up to date, so after its run the lines are void.
void SmallFiles::read_new_partitions(Checkpoints all, runtime::IoDone<Checkpoints> done) {
    has_new_partitions_file_ = std::ranges::any_of(entries_, [](const auto& entry) {
        return !entry.is_directory && entry.name.starts_with(new_partitions_name);
    });
    if (!has_new_partitions_file_) return done(std::move(all));
    auto loaded = [this, all = std::move(all), done = std::move(done)](
                      Expected<PairVerdict, IoError> verdict) mutable {
        if (!verdict) return done(Unexpected{std::move(verdict).error()});
        if (verdict->content && !(is_foreign_ && authorship_.has_unsealed_records)) {
            const Bytes& content = *verdict->content;
            for (const auto& line : safe_offsets(content, verdict->rival.value_or(content), {})) {
                new_partitions_[line.first] = listing_count_;
                all.at(static_cast<std::size_t>(CheckpointKind::recovery_point)).insert(line);
            }
        }
        write_new_partitions([all = std::move(all), done = std::move(done)](
                                 const Expected<void, IoError>& written) mutable {
            if (!unless_full(written)) return done(Unexpected{written.error()});
            done(std::move(all));
        });
    };
    new_partitions_file_.load(is_foreign_, std::move(loaded));
}

void SmallFiles::list_new_partition(const PartitionName& name, runtime::IoDone<void> done) {
    has_new_partitions_file_ = true;
    new_partitions_[name] = ++listing_count_;
    write_new_partitions(std::move(done));
}

void SmallFiles::write_new_partitions(runtime::IoDone<void> done) {
    OffsetCheckpoint lines;
    for (const auto& [name, number] : new_partitions_)
        lines.emplace(name, Offset(0));
    write_file(new_partitions_file_,
               Bytes::copy_of(as_bytes(encode_offset_checkpoint(lines))),
               std::move(done));
}

// Returns the callback for a write of the recovery points that begins now. The partitions that are
// new at this moment are in that write, or are being given up. So their lines go when it is
// durable, and before a folder is renamed. Otherwise a start would take a deleted replica for a
// lost one. A failed write takes the same way, so that the callbacks stay in order. The test
// `ADeletedOneDoesNotCountAsLostAfterAnyCrash` checks it.
runtime::IoDone<void> SmallFiles::drop_new_partitions_before(runtime::IoDone<void> done) {
    return
        [this, last = listing_count_, done = std::move(done)](Expected<void, IoError> all) mutable {
            if (all)
                std::erase_if(new_partitions_, [last](auto& one) { return one.second <= last; });
            write_new_partitions(
                [all = std::move(all), done = std::move(done)](
                    const Expected<void, IoError>& rest) mutable { done(all ? rest : all); });
        };
}

// An unreadable checkpoint counts as empty: recovery then scans more, and the log starts at the
// first segment.
OffsetCheckpoint SmallFiles::offsets_of(CheckpointKind kind, const PairVerdict& verdict) {
    // Kafka creates its checkpoints empty.
    if (!verdict.content || verdict.content->empty()) return {};
    const auto spare = kind == CheckpointKind::log_start ? spare_found_ : std::nullopt;
    if (verdict.rival) return safe_offsets(*verdict.content, *verdict.rival, spare);
    auto offsets = decode_offset_checkpoint(verdict.content->view());
    if (offsets) return std::move(*offsets);
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "storage",
               fmt::format("ignoring the unreadable checkpoint {}: {}",
                           in(checkpoint_file_name(kind)),
                           offsets.error().text()));
    return {};
}

void SmallFiles::write_checkpoint(CheckpointKind kind,
                                  const OffsetCheckpoint& offsets,
                                  runtime::IoDone<void> done) {
    CheckedFile& file = *checkpoints_.at(static_cast<std::size_t>(kind));
    const Bytes content = Bytes::copy_of(as_bytes(encode_offset_checkpoint(offsets)));
    if (kind == CheckpointKind::recovery_point && has_new_partitions_file_)
        done = drop_new_partitions_before(std::move(done));
    if (kind == CheckpointKind::log_start && !offsets.empty()) has_spare_ = true;
    if (kind != CheckpointKind::log_start || !has_spare_)
        return write_file(file, content, std::move(done));
    write_file(file,
               content,
               [this, content, done = std::move(done)](Expected<void, IoError> written) mutable {
                   written ? write_file(spare_, content, std::move(done))
                           : done(std::move(written));
               });
}

void SmallFiles::write_file(CheckedFile& file, Bytes content, runtime::IoDone<void> done) {
    // The deletion of a topic writes a checkpoint, and goes on if the disk is full. If that error
    // stayed with the file, the next checkpoint would stop the broker although it has room again.
    auto written = [&file, done = std::move(done)](Expected<void, IoError> outcome) mutable {
        if (!outcome && outcome.error().code == IoCode::full && file.is_idle())
            file.forget_failure();
        done(std::move(outcome));
    };
    file.recheck();
    file.write(std::move(content), gate_.wrap(std::move(written)));
}

std::vector<DiskOp> SmallFiles::end_adoption() {
    if (!std::exchange(is_adopting_, false)) return {};
    return {RemovePath{in(adoption_file_name), IfMissing::go_on}, SyncDirectory{path_}};
}

}  // namespace glasslog::storage
