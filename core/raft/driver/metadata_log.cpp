#include "core/raft/driver/metadata_log.hpp"

#include "core/log/batch_facts.hpp"
#include "core/storage/integrity/report.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

// A broker fetches without waiting for its writes, so it could queue them without end.
constexpr std::size_t waiting_count_max = 100'000;

storage::LogConfig log_config(const MetadataLogOptions& options) {
    storage::LogConfig config;
    // Only snapshots remove metadata records, never their age or size.
    config.retention.deletes_by_time_and_size = false;
    config.tail_bytes_max = options.tail_bytes_max;
    // After a snapshot has replaced the log, the next Fetch needs the epoch of the snapshot.
    config.saves_epochs_at_once = true;
    // Otherwise damage to an acknowledged record could pass for a torn write.
    config.syncs_seal = true;
    return config;
}

}  // namespace

MetadataLog::MetadataLog(const runtime::Runtime& runtime,
                         storage::LogDirectory& directory,
                         MetadataLogOptions options)
    : runtime_(runtime),
      directory_(directory),
      options_(std::move(options)),
      path_(directory.partition_path({std::string(metadata_topic), log_partition})),
      log_(runtime, path_, log_config(options_)),
      files_(runtime, directory.path(), path_, options_.self.directory),
      snapshots_(runtime, path_) {}

// --------------------------------------------------------------------------------------- changes

void MetadataLog::append(Bytes batch) {
    if (has_failed_ || is_closing_) return;
    auto facts = log::read_facts(batch.view());
    CHECK(facts.has_value(), "only valid batches are appended");
    CHECK(facts->base_offset == requested_end_, "{} {}", facts->base_offset, requested_end_);
    requested_end_ = facts->last_offset + 1;
    ++change_count_;
    when_complete([this, batch = std::move(batch), facts = *facts] {
        log_.append({.batches = batch, .facts = {&facts, 1}}, or_fail());
    });
}

void MetadataLog::truncate(Offset end) {
    if (has_failed_ || is_closing_) return;
    requested_end_ = std::min(requested_end_, end);
    ++change_count_;
    // Suppose that a sync up to offset 10 is running, and the log is cut at 8 and gets new records
    // 8 and 9. That sync has not written them, so it must report 8, or they would be acknowledged.
    // `check_round` asserts it.
    if (round_) round_->upto = std::min(round_->upto, end);
    durable_end_ = std::min(durable_end_, end);
    when_complete([this, end] { cut(end); });
}

// A truncation reads the remaining records again, and can find damage. The log is then incomplete,
// and takes no further operation until it is repaired.
void MetadataLog::cut(Offset end) {
    cut_ = end;
    log_.truncate_to(end, gate_.wrap([this](Expected<void, IoError> done) {
        if (!done) return fail(std::move(done).error());
        if (log_.is_incomplete()) return damaged_();
        cut_.reset();
        run_waiting();
    }));
}

void MetadataLog::when_complete(runtime::Task task) {
    if (!is_blocked()) return task();
    if (waiting_.size() < waiting_count_max) return waiting_.push_back(std::move(task));
    fail({.code = IoCode::full,
          .subject = path_,
          .detail = "too many writes wait for a repair; check the disk, and restart the node"});
}

void MetadataLog::run_waiting() {
    while (!is_blocked() && !waiting_.empty() && !has_failed_ && !is_closing_) {
        runtime::Task task = std::move(waiting_.front());
        waiting_.pop_front();
        task();
    }
}

runtime::IoDone<void> MetadataLog::or_fail() {
    return gate_.wrap([this](Expected<void, IoError> done) {
        if (!done) fail(std::move(done).error());
    });
}

// Returns the callback for a save that the next sync() must wait for.
runtime::IoDone<void> MetadataLog::count_save() {
    running_saves_.insert(++saves_requested_);
    return gate_.wrap([this, number = saves_requested_](Expected<void, IoError> written) {
        if (!written) return fail(std::move(written).error());
        running_saves_.erase(number);
        check_round();
    });
}

void MetadataLog::save(const QuorumState& state, const VotersAt& voters) {
    if (has_failed_ || is_closing_) return;
    files_.save_state(state, voters, count_save());
}

// The first voters may be outdated, so the next start must not conclude from them that this node is
// one of two voters.
void MetadataLog::save_debt(LogTail debt, const State& state) {
    if (has_failed_ || is_closing_) return;
    has_debt_ = true;
    QuorumMemory& memory = files_.memory();
    memory.lost = debt;
    memory.partner = no_node;
    files_.save_state(state.saved, state.voter_history.back(), count_save());
}

// New voters are durable here before their record is acknowledged. Otherwise a node that loses the
// record could take itself for one of two voters. During a loss, the machine has older voters than
// the file.
void MetadataLog::remember(const State& state, bool will_save) {
    if (has_failed_ || is_closing_) return;
    if (std::exchange(has_loss_, state.loss.has_value()) && !state.loss && !has_debt_)
        storage::report_repair(runtime_.trace, path_, "the lost records were fetched again");
    high_watermark_ = std::max(high_watermark_, state.high_watermark);
    QuorumMemory& memory = files_.memory();
    memory.committed_end = std::max(memory.committed_end, std::min(high_watermark_, durable_end_));
    const auto snapshot = snapshots_.newest();
    bool has_changed = std::exchange(memory.snapshot, snapshot) != snapshot;
    const bool has_bootstrap = std::ranges::binary_search(snapshots_.all(), bootstrap_snapshot);
    has_changed |= std::exchange(memory.has_bootstrap_snapshot, has_bootstrap) != has_bootstrap;
    bool has_other_voters = false;
    if (!state.loss) {
        // The next start would report the loss again, if the leader has lost these records, too.
        if (memory.lost) memory.committed_end = std::min(memory.committed_end, durable_end_);
        const VotersAt& voters = state.voter_history.back();
        const bool is_dynamic = voters.kraft_version >= dynamic_voters;
        has_other_voters = is_dynamic ? memory.voters != voters : memory.voters != VotersAt();
        if (has_other_voters) memory.voters = is_dynamic ? voters : VotersAt();
        NodeId partner = no_node;
        if (voters.voters.size() == 2 && state.is_voter() && voters.offset < memory.committed_end) {
            const auto all = voters.voters.all();
            partner = all[all[0].voter_id == state.self.id ? 1 : 0].voter_id;
        }
        has_changed |= std::exchange(memory.partner, partner) != partner;
        has_changed |= std::exchange(memory.lost, std::nullopt).has_value();
    }
    if (will_save || (!has_changed && !has_other_voters)) return;
    files_.save_memory(has_other_voters ? count_save() : or_fail());
}

void MetadataLog::sync(UniqueFunction<void(Offset)> done) {
    CHECK(!round_, "one sync at a time");
    if (has_failed_ || is_closing_) return;
    round_ = Round{.is_log_done = false,
                   .upto = requested_end_,
                   .saves = saves_requested_,
                   .done = std::move(done)};
    const std::uint64_t covered = change_count_;
    auto log_done = [this, covered](const Expected<Offset, IoError>& synced) {
        if (!synced) return fail(synced.error());
        synced_count_ = covered;
        round_->is_log_done = true;
        check_round();
    };
    if (synced_count_ < change_count_) {
        when_complete([this, log_done] { log_.sync(gate_.wrap(log_done)); });
    } else {
        runtime_.executor.post(gate_.wrap(
            [log_done = std::move(log_done), end = requested_end_]() mutable { log_done(end); }));
    }
}

// A sync is complete when both the log and quorum-state are durable. They are separate files. If
// the sync of the log alone released a vote, a power loss could erase that vote, and the node could
// vote again in the epoch. The property `vote-once` checks it.
void MetadataLog::check_round() {
    if (!round_ || !round_->is_log_done) return;
    if (!running_saves_.empty() && *running_saves_.begin() <= round_->saves) return;
    Round over = *std::exchange(round_, std::nullopt);
    CHECK(over.upto <= requested_end_, "a sync does not vouch for truncated records");
    durable_end_ = over.upto;
    over.done(over.upto);
}

void MetadataLog::restart_at(SnapshotId snapshot, runtime::IoDone<void> done) {
    if (has_failed_ || is_closing_) return;
    requested_end_ = snapshot.end;
    ++change_count_;
    // As in truncate(), a running sync must not vouch for the records that will follow the
    // snapshot.
    if (round_) round_->upto = std::min(round_->upto, snapshot.end);
    durable_end_ = std::min(durable_end_, snapshot.end);
    start_ = snapshot.end;
    when_complete([this, snapshot, done = std::move(done)]() mutable {
        log_.restart_at(snapshot.end, gate_.wrap(std::move(done)));
        log_.assign_epoch(snapshot.epoch, snapshot.end);
    });
}

void MetadataLog::advance_start(Offset start, Offset high_watermark) {
    if (has_failed_ || is_closing_) return;
    CHECK(std::ranges::count(snapshots_.all(), start, &SnapshotId::end) > 0,
          "records are deleted only after their snapshot is durable");
    start_ = start;
    high_watermark_ = std::max(high_watermark_, high_watermark);
    snapshots_.remove_below(start);
    when_complete([this] { trim(); });
}

// Deletes the segments that end at or below the log start.
void MetadataLog::trim() {
    Offset first = log_.log_start();
    for (const storage::SegmentSummary& segment : log_.segments()) {
        if (segment.end <= start_) first = segment.end;
    }
    log_.advance_log_start(first);
    log_.apply_retention(runtime_.clock.wall(),
                         high_watermark_,
                         gate_.wrap([this](Expected<storage::RetentionResult, IoError> applied) {
                             if (!applied) fail(std::move(applied).error());
                         }));
}

std::optional<storage::ReadResult> MetadataLog::read_cached(const Wanted& wanted) const {
    if (is_blocked()) return std::nullopt;
    auto cached = log_.read_cached({.from = wanted.from,
                                    .upto = wanted.upto,
                                    .max_bytes = wanted.bytes_max,
                                    .min_one_batch = true});
    // The records are not in the cache yet if their append waits for a new segment.
    if (cached && cached->batches.empty()) return std::nullopt;
    return cached;
}

void MetadataLog::read(const Wanted& wanted, runtime::IoDone<storage::ReadResult> done) {
    when_complete([this, wanted, done = std::move(done)]() mutable {
        log_.read({.from = wanted.from,
                   .upto = wanted.upto,
                   .max_bytes = wanted.bytes_max,
                   .min_one_batch = true},
                  std::move(done));
    });
}

// ---------------------------------------------------------------------------------------- damage

IoError MetadataLog::wrong_crc(Offset batch) const {
    return {.subject = path_,
            .detail = fmt::format("the batch at offset {} is damaged: its CRC is wrong; restart "
                                  "the node, which then checks and repairs its files",
                                  batch)};
}

const VotersAt& MetadataLog::known_voters() const {
    const VotersAt& remembered = files_.memory().voters;
    const VotersAt& found = found_.voters.back();
    const bool is_newer = remembered.offset >= found.offset || !opening_;
    return remembered.voters.size() > 0 && is_newer ? remembered : found;
}

bool MetadataLog::is_alone() const {
    const VoterSet& voters = known_voters().voters;
    return voters.size() == 1 && voters.contains(options_.self);
}

void MetadataLog::repair(storage::BatchSource source, runtime::IoDone<void> done) {
    if (cut_ && !log_.is_incomplete()) {
        return runtime_.executor.post(gate_.wrap([this, done = std::move(done)]() mutable {
            done(Unexpected{IoError{.subject = path_, .detail = "a truncation is running"}});
        }));
    }
    // A repair ends with a recovery, which can leave the log incomplete. So writes wait as soon as
    // it has something to change, but not while it only asks peers that may be down.
    is_rewriting_ = log_.damage()->extent == storage::DamageExtent::index;
    auto watched = [this, source = std::move(source)](Offset from,
                                                      std::uint32_t attempt,
                                                      runtime::IoDone<Bytes> got) {
        const std::uint64_t number = repair_count_;
        source(from,
               attempt,
               gate_.wrap(
                   [this, number, got = std::move(got)](Expected<Bytes, IoError> batches) mutable {
                       if (batches && number == repair_count_) is_rewriting_ = true;
                       got(std::move(batches));
                   }));
    };
    // The damage may have interrupted a truncation, which must be completed.
    auto repaired = [this, was_cut = cut_.has_value(), done = std::move(done)](
                        Expected<void, IoError> outcome) mutable {
        ++repair_count_;
        is_rewriting_ = false;
        if (was_cut && !log_.is_incomplete() && !is_closing_) cut(*cut_);
        run_waiting();
        done(std::move(outcome));
    };
    log_.repair(std::move(watched), gate_.wrap(std::move(repaired)));
}

void MetadataLog::scrub(Offset from,
                        std::size_t bytes_max,
                        runtime::IoDone<storage::Scrubbed> done) {
    when_complete([this, from, bytes_max, done = std::move(done)]() mutable {
        log_.scrub(from, bytes_max, std::move(done));
    });
}

// The first snapshot only has to pass the damage, so that followers no longer need these records.
// The segment can be deleted when it is sealed, and a snapshot has reached its end.
std::optional<Offset> MetadataLog::outgrow_damage() {
    if (is_blocked()) return std::nullopt;
    const storage::Damage damage = *log_.damage();
    const std::vector<storage::SegmentSummary> segments = log_.segments();
    const auto next = std::ranges::find_if(segments, [&](const storage::SegmentSummary& one) {
        return one.base > damage.segment;
    });
    const Offset end = next == segments.end() ? log_.log_end() : next->base;
    if (next == segments.end()) log_.roll(or_fail());
    if (start_ >= end) {
        trim();
        return std::nullopt;
    }
    return damage.offset >= start_ ? damage.offset + 1 : end;
}

void MetadataLog::forget_damaged_snapshot(runtime::IoDone<void> done) {
    files_.memory().snapshot = snapshots_.newest();
    files_.save_memory(std::move(done));
}

bool MetadataLog::has_record(Offset offset) const {
    return is_open_ && !is_closing_ && !has_failed_ && offset >= log_.log_start() &&
           offset < log_.log_end();
}

void MetadataLog::read_for_repair(Offset from,
                                  std::size_t bytes_max,
                                  runtime::IoDone<storage::ReadResult> done) {
    log_.read({.from = from, .upto = log_.log_end(), .max_bytes = bytes_max, .min_one_batch = true},
              std::move(done));
}

// ------------------------------------------------------------------------------------------- end

void MetadataLog::fail(IoError error) {
    if (std::exchange(has_failed_, true)) return;
    if (failed_) failed_(std::move(error));
}

void MetadataLog::close(runtime::IoDone<void> done) {
    open_gate_.close();
    is_closing_ = true;
    if (is_open_ && (opening_ || has_failed_)) return log_.close(std::move(done));
    // The last save notes how far the log reaches. Without it, the file is weaker, but not wrong.
    if (is_open_) {
        return files_.save_memory(
            [this, done = std::move(done)](const Expected<void, IoError>&) mutable {
                log_.close(std::move(done));
            });
    }
    runtime_.executor.post(gate_.wrap([this, done = std::move(done)]() mutable {
        done(Unexpected{IoError{.code = IoCode::closed, .subject = path_}});
    }));
}

}  // namespace glasslog::raft
