// How a MetadataLog is opened. Each step checks one kind of file:
//
//   quorum-memory -> folder -> snapshots -> quorum-state -> log -> scan -> save -> done
//                                                            ^       |
//                                                            + stall +
//
// Safety: if the opened log lacks a record that this node may have acknowledged, the result has a
// Loss, which is durable before any trace of the record is removed. The only voter fails instead,
// and keeps its log and its snapshots as they are.

#include "core/protocol/batch/record_batch.hpp"
#include "core/raft/driver/log_batches.hpp"
#include "core/raft/driver/metadata_log.hpp"
#include "core/storage/integrity/report.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

constexpr std::size_t scan_bytes_max = 1 << 20;

constexpr std::string_view fetch_remedy =
    "the node fetches the records again, and helps to elect no leader that lacks them";

}  // namespace

runtime::IoDone<void> MetadataLog::then(void (MetadataLog::*next)()) {
    return open_gate_.wrap([this, next](Expected<void, IoError> done) {
        if (!done) return fail_open(std::move(done).error());
        (this->*next)();
    });
}

void MetadataLog::open(runtime::IoDone<Opened> done) {
    opening_ = std::move(done);
    found_.voters = {options_.configured};
    files_.load_memory(then(&MetadataLog::list_folder));
}

void MetadataLog::list_folder() {
    using Entries = std::vector<runtime::DirectoryEntry>;
    runtime_.disk.list(path_, open_gate_.wrap([this](Expected<Entries, IoError> listed) {
        if (listed) return judge_folder(*listed);
        if (listed.error().code != IoCode::not_found) return fail_open(std::move(listed).error());
        judge_folder({});
    }));
}

// With its seal, the log itself notices what it lacks.
void MetadataLog::judge_folder(const std::vector<runtime::DirectoryEntry>& entries) {
    for (const runtime::DirectoryEntry& entry : entries) {
        has_seal_ = has_seal_ || entry.name == storage::seal_file_name;
        const auto name = storage::parse_segment_file_name(entry.name);
        if (!name || name->kind != storage::SegmentFile::log) continue;
        if (!first_segment_) first_segment_ = name->base;
        has_records_ = has_records_ || entry.size > 0 || name->base > Offset(0);
    }
    options_.is_new = options_.is_new || entries.empty();
    has_topic_id_ =
        options_.is_new || storage::has_entry_named(entries, storage::partition_metadata_name);
    has_lost_folder_ = files_.has_memory() && !has_seal_ && !first_segment_;
    if (!has_lost_folder_) return create_folder();
    const std::string reason = "the whole log is missing";
    if (is_alone()) return refuse(reason, forget_remedy());
    storage::report_damage(runtime_.trace, path_, reason, fetch_remedy);
    note_loss(unknown_tail());
    files_.memory().snapshot.reset();
    files_.save_memory(then(&MetadataLog::create_folder));
}

void MetadataLog::create_folder() {
    if (!options_.is_new) return list_snapshots();
    directory_.create_partition({std::string(metadata_topic), log_partition},
                                metadata_topic_id,
                                open_gate_.wrap([this](Expected<std::string, IoError> made) {
                                    const bool is_there =
                                        made || made.error().code == IoCode::exists;
                                    if (!is_there) return fail_open(made.error());
                                    list_snapshots();
                                }));
}

void MetadataLog::list_snapshots() {
    snapshots_.open(open_gate_.wrap([this](Expected<std::vector<SnapshotId>, IoError> listed) {
        if (!listed) return fail_open(std::move(listed).error());
        if (const auto& written = files_.memory().snapshot) snapshots_.expect(*written);
        if (files_.memory().has_bootstrap_snapshot && has_seal_) snapshots_.expect_bootstrap();
        load_snapshot(snapshots_.all().size());
    }));
}

// Loads the newest intact one of the oldest `count` snapshots, and checks the bootstrap snapshot.
void MetadataLog::load_snapshot(std::size_t count) {
    if (count == 0) return load_state();
    const SnapshotId id = snapshots_.all()[count - 1];
    if (found_.snapshot && id != bootstrap_snapshot) return load_snapshot(count - 1);
    snapshots_.load(id, open_gate_.wrap([this, id, count](Expected<Snapshot, IoError> loaded) {
        if (!loaded && loaded.error().code != IoCode::damaged)
            return fail_open(std::move(loaded).error());
        if (loaded && !found_.snapshot) take_snapshot(id, std::move(*loaded));
        load_snapshot(count - 1);
    }));
}

void MetadataLog::take_snapshot(SnapshotId id, Snapshot snapshot) {
    const bool is_bootstrap = id == bootstrap_snapshot;
    if (!is_bootstrap) found_.snapshot = id;
    if (snapshot.kraft_version < dynamic_voters) return;
    found_.voters = {{is_bootstrap ? no_offset : id.end - 1,
                      VoterSet(std::move(snapshot.voters.voters)),
                      snapshot.kraft_version}};
}

// A log gets its seal with its first record, but a node can vote before that.
void MetadataLog::load_state() {
    using Writer = QuorumFiles::Writer;
    Writer writer = Writer::glasslog;
    if (options_.is_foreign && !has_seal_)
        writer = has_records_ || !files_.has_memory() ? Writer::kafka : Writer::probably_glasslog;
    files_.load_state(writer, then(&MetadataLog::open_log));
}

void MetadataLog::open_log() {
    storage::OpenLog how{.shutdown = options_.shutdown};
    how.is_foreign = options_.is_foreign || has_lost_folder_;
    if (has_topic_id_) how.topic_id = metadata_topic_id;
    // An outdated seal lists segments that a snapshot has replaced. If they counted as missing, the
    // node would give up its whole log, and take from that seal how little it has lost.
    if (first_segment_ && *first_segment_ <= base().end) how.log_start = *first_segment_;
    log_.open(how, open_gate_.wrap([this](Expected<storage::Loaded, IoError> loaded) {
        if (!loaded) return fail_open(std::move(loaded).error());
        is_open_ = true;
        judge_recovery(loaded->recovery);
    }));
}

// Without a seal, recovery takes all damage for a torn write. A clean stop tears nothing, and if
// the seal itself is lost, nothing shows that the records were unsynced.
void MetadataLog::judge_recovery(const storage::RecoveryReport& report) {
    const bool has_lost_seal = !has_seal_ && !options_.is_foreign && !files_.memory().lost &&
                               files_.memory().committed_end > Offset(0);
    if (has_lost_seal) {
        const std::string seal = fmt::format("{}/{}", path_, storage::seal_file_name);
        storage::report_damage(runtime_.trace, seal, "it is missing", "the log is verified");
        storage::report_repair(runtime_.trace, seal, "it was written again");
    }
    const bool was_synced = has_lost_seal || options_.shutdown == storage::Shutdown::clean;
    if (has_seal_ || !was_synced || report.cut_bytes == 0) return judge_log();
    storage::report_damage(runtime_.trace,
                           path_,
                           report.reason,
                           "the records from there on are set aside");
    note_loss(unknown_tail());
    files_.save_memory(then(&MetadataLog::judge_log));
}

LogTail MetadataLog::tail() const {
    return {log_.epochs().latest().value_or(base().epoch), log_.log_end()};
}

// Runs again after each repair, and each time that records were given up.
void MetadataLog::judge_log() {
    found_.voters.resize(1);
    implausible_.reset();
    if (log_.damage() && is_needed(*log_.damage())) return judge_damage(*log_.damage());
    const SnapshotId newest = base();
    // Without that snapshot, the node would apply the rest of the log to an incomplete state.
    // `Applier::load_snapshot` asserts that it exists.
    if (newest.end < log_.log_start()) {
        const std::string reason = fmt::format(
            "the log begins at offset {}, but the snapshot of the earlier records is missing",
            log_.log_start());
        if (snapshots_.damaged().empty() && !is_alone())
            storage::report_damage(runtime_.trace, path_, reason, fetch_remedy);
        const SnapshotId written = files_.memory().snapshot.value_or(SnapshotSum()).id;
        const bool is_empty = log_.log_start() == log_.log_end();
        const bool is_known = !is_empty || written.end == log_.log_end();
        const LogTail had = is_empty ? LogTail{written.epoch, written.end} : tail();
        return lack(is_known ? had : unknown_tail(), reason);
    }
    // The log ends below the snapshot, or has a different record there. The node crashed before a
    // fetched snapshot had replaced the log, or lost unsynced records that its own snapshot
    // contains. The snapshot is committed, so it wins. Otherwise the node would apply the records
    // of a deposed leader on top of it, or append at offsets that it already covers. The test
    // `FetchingASnapshotSurvivesAPowerLossAtAnyMoment` crashes a node during the replacement.
    const bool is_inside = newest.end > log_.log_start() && newest.end <= log_.log_end();
    const bool is_other = is_inside && log_.epochs().epoch_at(newest.end - 1) != newest.epoch;
    if (newest.end > log_.log_end() || is_other)
        return restart_at(newest, then(&MetadataLog::judge_remainder));
    scanned_epoch_ = newest.epoch;
    scanned_epoch_start_ = newest.end;
    scan(newest.end);
}

// A segment below the snapshot is dealt with while the node runs.
bool MetadataLog::is_needed(const storage::Damage& damage) const {
    return log_.is_incomplete() ||
           std::ranges::any_of(log_.segments(), [&](const storage::SegmentSummary& one) {
               return one.base == damage.segment && one.end > base().end;
           });
}

void MetadataLog::judge_damage(const storage::Damage& damage) {
    const std::string reason = fmt::format("the records from offset {} on cannot be read: {}",
                                           damage.offset,
                                           damage.reason);
    LogTail had = tail();
    if (log_.is_incomplete()) {
        // Only a seal says how far the log reached.
        const bool is_known = has_seal_ && damage.last_epoch != no_leader_epoch;
        had = is_known ? LogTail{damage.last_epoch, damage.end} : unknown_tail();
    }
    // The snapshot has all that the log had.
    if (log_.is_incomplete() && had.end <= base().end && !std::exchange(has_given_up_, true))
        return log_.abandon_damage(then(&MetadataLog::judge_log));
    if (damage.extent != storage::DamageExtent::index) return lack(had, reason);
    stall_ = files_.memory().loss_of(had);
    damaged_();
}

// The log cannot be used as it is, and has had this tail.
void MetadataLog::lack(LogTail had, const std::string& reason) {
    if (is_alone()) {
        const std::string remedy =
            fmt::format(", or give them up with glasslog verify --accept-loss {} --force", path_);
        return refuse(reason, log_.damage() || implausible_ ? remedy : "");
    }
    stall_ = files_.memory().loss_of(had);
    if (has_given_up_) return give_up();
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "raft",
               fmt::format("{}: {}; this node joins the quorum when another voter has supplied "
                           "the records; start all voters",
                           path_,
                           reason));
    damaged_();
}

void MetadataLog::resume_open() {
    stall_.reset();
    judge_log();
}

void MetadataLog::give_up() {
    const LogTail had = std::exchange(stall_, std::nullopt)->tail;
    if (is_alone()) return refuse("an index cannot be rebuilt", "");
    has_given_up_ = true;
    note_loss(had);
    files_.save_memory(then(&MetadataLog::drop_lacking));
}

void MetadataLog::give_up_behind(LogTail tail) {
    stall_->tail = tail;
    give_up();
}

void MetadataLog::note_loss(LogTail had) {
    QuorumMemory& memory = files_.memory();
    memory.lost = std::max(had, memory.lost.value_or(had));
}

void MetadataLog::drop_lacking() {
    if (log_.damage()) return log_.abandon_damage(then(&MetadataLog::judge_log));
    if (!implausible_) return restart_at(base(), then(&MetadataLog::judge_log));
    log_.set_committed_end(log_.log_end());  // so that the records are set aside
    log_.truncate_to(*implausible_, then(&MetadataLog::judge_log));
}

std::string MetadataLog::forget_remedy() const {
    return fmt::format(", or remove {0} and {0}{1} to start with what is left",
                       files_.memory_path(),
                       storage::copy_suffix);
}

void MetadataLog::refuse(const std::string& reason, std::string_view remedy) {
    const std::string advice = fmt::format(
        "this node is the only voter, so no other has the records; restore the data directory from "
        "a backup{}",
        remedy);
    // The log and the snapshots have reported their own damage.
    if (!(is_open_ && log_.damage()) && snapshots_.damaged().empty())
        storage::report_damage(runtime_.trace, path_, reason, "the node does not start");
    fail_open({.code = IoCode::damaged,
               .subject = path_,
               .detail = fmt::format("the metadata log is damaged: {}; {}", reason, advice)});
}

// Checks each batch, and reads the voter changes from the control records.
void MetadataLog::scan(Offset from) {
    if (from >= log_.log_end()) return end_scan();
    auto scanned = [this, from](Expected<storage::ReadResult, IoError> result) {
        if (!result && log_.damage()) return judge_damage(*log_.damage());
        if (!result) return fail_open(std::move(result).error());
        const Bytes bytes = result->batches.flatten();
        std::optional<std::string> complaint;
        if (bytes.empty()) complaint = "is missing";
        implausible_ = from;
        for (ByteView left = bytes.view(); !left.empty() && !complaint;) {
            const auto batch = protocol::BatchView::read(left);
            complaint = batch ? take_batch(*batch) : "is invalid";
            if (batch) left = left.subspan(batch->size());
        }
        if (!complaint) {
            implausible_.reset();
            return scan(result->next);
        }
        const std::string reason =
            fmt::format("the batch at offset {} {}", *implausible_, *complaint);
        if (!is_alone()) storage::report_damage(runtime_.trace, path_, reason, fetch_remedy);
        lack(unknown_tail(), reason);
    };
    read({from, log_.log_end(), scan_bytes_max}, open_gate_.wrap(std::move(scanned)));
}

// Returns what is wrong with the batch at `implausible_`, or else moves that offset behind it. No
// CRC covers the epoch, and the seal knows it only for records that this program has synced. With
// too high an epoch, a stale log would win elections.
std::optional<std::string> MetadataLog::take_batch(const protocol::BatchView& view) {
    if (!view.is_crc_right()) return "has a wrong CRC";
    if (view.leader_epoch() < scanned_epoch_) {
        implausible_ = scanned_epoch_start_;
        return "has a higher epoch than a later one";
    }
    const bool begins_epoch = view.leader_epoch() > scanned_epoch_;
    if (begins_epoch != is_leader_change(view))
        return "has an epoch that does not fit the LeaderChange records";
    if (begins_epoch) {
        scanned_epoch_ = view.leader_epoch();
        scanned_epoch_start_ = view.base_offset();
    }
    if (view.is_control()) {
        const auto batch = describe_batch(view);
        if (!batch) return "has an invalid control record";
        const VotersAt before = found_.voters.back();
        if ((batch->voters || batch->kraft_version) && batch->end - 1 > before.offset) {
            found_.voters.push_back({batch->end - 1,
                                     batch->voters.value_or(before.voters),
                                     batch->kraft_version.value_or(before.kraft_version)});
        }
    }
    implausible_ = view.next_offset();
    return std::nullopt;
}

// A node that is not alone saves an epoch before it acknowledges records of it, and the seal covers
// all that it has acknowledged. So in a sealed log, the records of a later epoch are a torn tail.
void MetadataLog::end_scan() {
    const bool is_ahead = files_.has_state() && !is_alone() && scanned_epoch_ > base().epoch &&
                          scanned_epoch_ > files_.memory().state.epoch;
    if (!is_ahead) return judge_remainder();
    implausible_ = scanned_epoch_start_;
    const std::string reason =
        fmt::format("the batch at offset {} has a higher epoch than quorum-state",
                    scanned_epoch_start_);
    if (!has_seal_) {
        storage::report_damage(runtime_.trace, path_, reason, fetch_remedy);
        return lack(unknown_tail(), reason);
    }
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "raft",
               fmt::format("{}: {}; it was never acknowledged, and is removed", path_, reason));
    drop_lacking();
}

// The log is consistent, but may be outdated together with its seal, or lack its first voters.
void MetadataLog::judge_remainder() {
    const QuorumMemory& memory = files_.memory();
    const bool is_known_loss = memory.lost && memory.lost->end >= memory.committed_end;
    if (log_.log_end() < memory.committed_end && !is_known_loss) {
        const std::string reason = fmt::format("it ends at offset {}, but has reached offset {}",
                                               log_.log_end(),
                                               memory.committed_end);
        if (is_alone()) return refuse(reason, forget_remedy());
        storage::report_damage(runtime_.trace, path_, reason, fetch_remedy);
        note_loss(unknown_tail());
    }
    const bool lacks_voters = found_.voters.back().voters.size() == 0;
    if (lacks_voters && memory.voters.offset == no_offset && memory.voters.voters.size() > 0) {
        found_.voters = {memory.voters};
    } else if (snapshots_.damaged().contains(bootstrap_snapshot) && !files_.has_state() &&
               !has_given_up_) {
        // The node has promised nothing yet, and the first leader writes the voters into the log.
        if (options_.configured.voters.size() == 0)
            return lack(tail(), "the file with the first voters is damaged");
        return fail_open({.code = IoCode::damaged,
                          .subject = snapshots_.path_of(bootstrap_snapshot),
                          .detail = "the file with the first voters is damaged; the node has no "
                                    "data yet, so empty its directory and format it again"});
    }
    // A node with a loss does not stand for election until its log has named the voters again.
    const bool awaits_voters = memory.lost && memory.voters.offset != no_offset;
    if (auto refusal = check_alone(); refusal && !awaits_voters)
        return fail_open(std::move(*refusal));
    if (memory.lost && tail() < *memory.lost && is_alone())
        return refuse("it has lost records", forget_remedy());
    if (!files_.needs_save() && !memory.lost) return save_findings();
    if (!files_.has_state()) return save_findings();
    files_.save_state(memory.state, known_voters(), then(&MetadataLog::save_findings));
}

void MetadataLog::save_findings() {
    if (snapshots_.damaged().empty()) return finish_open();
    for (const SnapshotId id : snapshots_.damaged()) {
        storage::report_repair(runtime_.trace,
                               snapshots_.path_of(id),
                               "it is set aside, and the log or the leader supplies its content");
    }
    snapshots_.set_damaged_aside(then(&MetadataLog::finish_open));
}

// Without settings for the quorum, a node is its only voter. If it has been in a quorum with other
// nodes, it would commit records that these nodes do not have.
std::optional<IoError> MetadataLog::check_alone() const {
    const VotersAt& configured = options_.configured;
    const bool is_alone = configured.kraft_version >= dynamic_voters &&
                          configured.voters.size() == 1 && found_.voters.back() == configured;
    if (!is_alone) return std::nullopt;
    const NodeId self = configured.voters.all().front().voter_id;
    std::vector<NodeId> known = files_.named_nodes();
    for (const Voter& voter : files_.memory().voters.voters.all())
        known.push_back(voter.voter_id);
    const auto other =
        std::ranges::find_if(known, [&](NodeId one) { return one != self && one != no_node; });
    if (other == known.end()) return std::nullopt;
    return IoError{
        .subject = path_,
        .detail = fmt::format("this node belongs to a quorum with controller {}, but its "
                              "configuration names no controllers; start it with its "
                              "configuration file, and set controller.quorum.voters or "
                              "controller.quorum.bootstrap.servers there",
                              *other)};
}

void MetadataLog::finish_open() {
    const QuorumMemory& memory = files_.memory();
    start_ = base().end;
    log_.set_committed_end(Offset(0));
    found_.quorum = memory.state;
    found_.log_start = start_;
    found_.log_end = log_.log_end();
    found_.epochs = log_.epochs();
    found_.epochs.truncate_from_start(start_);
    found_.is_empty = memory.state.epoch == LeaderEpoch(0) && found_.log_end == Offset(0);
    if (memory.lost) found_.loss = memory.loss_of(*memory.lost);
    log_.on_failure([this](IoError error) { fail(std::move(error)); });
    log_.on_damage([this] { damaged_(); });
    snapshots_.on_damage([this] { damaged_(); });
    requested_end_ = found_.log_end;
    durable_end_ = found_.log_end;
    synced_count_ = change_count_;
    std::exchange(opening_, {})(found_);
    if (log_.damage()) damaged_();
}

void MetadataLog::fail_open(IoError error) {
    if (!opening_) return;
    has_failed_ = true;
    std::exchange(opening_, {})(Unexpected{std::move(error)});
}

}  // namespace glasslog::raft
