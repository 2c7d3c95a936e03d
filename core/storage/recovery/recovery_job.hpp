#pragma once

// RecoveryJob is the state machine of recover_log(), and is private to storage. recovery.hpp has
// its states and its safety argument. recovery.cpp has the phases in the order in which they run,
// recovery_segment.cpp the scan of one segment, and recovery_seal.cpp all that concerns damage.

#include "core/storage/names.hpp"
#include "core/storage/recovery/recovery.hpp"
#include "core/storage/segment/batch_scan.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::storage {

// The slot of a file that is open during one phase only.
inline constexpr FileSlot scratch_slot{1};

class RecoveryJob {
public:
    RecoveryJob(RecoveryPlan plan, std::shared_ptr<RecoveredLog> result);

    Step step(Completion completion);

private:
    // Each phase begins with the completion of the operations that the previous one requested.
    enum class Phase : std::uint8_t {
        list,
        sort,
        seal,
        merge,
        epochs,
        aborted,
        other_snapshots,
        snapshot,
        sealed_finished,
        tail_offset_index,
        tail_time_index,
        tail_open,
        tail_first_header,
        base_snapshot,
        scan_open,
        scan_reloaded,
        scanning,
        probing,
        cut,
        scanned,
        finish,
        done,
    };

    // Says how a segment is scanned.
    enum class Pass : std::uint8_t {
        recover,  // completely; truncated at a torn batch
        rebuild,  // completely, for its index or producer state; below the recovery point
        tail,     // after the last index entry, when the shutdown was clean
    };

    // One segment in the listing of the directory.
    struct Found {
        Offset base;
        std::uint64_t log_bytes = 0;
        std::optional<std::uint64_t> offset_index_bytes{};
        std::optional<std::uint64_t> time_index_bytes{};
        bool has_txn_index = false;
        log::AbortedTransactions aborted{};  // the content of its .txnindex
        bool has_claimed_aborts = false;     // that is what the seal claims
        bool is_missing = false;
    };

    // A batch in an epoch that neither the seal nor leader-epoch-checkpoint has.
    struct Unconfirmed {
        LeaderEpoch epoch;
        std::uint64_t position = 0;
        Offset offset;
    };

    // A replay of one segment, which only serves to verify its .txnindex.
    struct AbortCheck {
        log::ProducerState producers;
        log::AbortedTransactions aborted{};
        bool knows_earlier_transactions = false;
    };

    // --- recovery.cpp
    Step run_phase(Completion& completion);
    Step go(Phase phase);
    Step ask(DiskOp operation, Phase then);
    Step read_file(const std::string& name, Phase then);
    Step fail(std::string detail);
    Step list_segments(Completion& completion);
    Step sort_entries();
    Step load_epochs();
    Step load_aborted();
    void check_aborted(ByteView content);
    void expect_snapshots();
    Step next_snapshot();
    Step load_snapshot();
    Step verify_snapshots();
    bool may_lack_markers() const;
    Step make_plan();
    void mark_restart(Offset start);
    void forget_everything();
    void write_history(const History& history);
    void begin_empty(Offset base);
    Step next_segment();
    Step finish_log();
    Step finish_or_repeat();
    Step repeat();
    bool is_intact_and_synced() const;
    bool try_postpone_epochs();
    void write_epochs_if_changed();
    void remove_snapshots();
    void enqueue(std::vector<DiskOp> operations);

    // --- recovery_segment.cpp
    Step trust_segment();
    Step sealed_finished(const Completion& completion);
    bool has_claimed_indexes();
    Step begin_pass(Pass pass);
    Step read_index(SegmentFile kind, Phase then);
    Step tail_indexes();
    Step tail_opened(const Completion& completion);
    Step scan_opened(const Completion& completion);
    Step scan_on();
    std::optional<std::string> accept(const ScannedBatch& batch);
    Step scan_broke(const BrokenBatch& broken);
    Step set_tail_aside();
    Step cut_segment();
    bool has_hole() const;
    std::optional<std::string> missing_end() const;
    Step scan_reached_end();
    Step scan_ended();
    void drop_segments_from(std::size_t index, bool sets_aside);
    void seal_segment();
    void write_indexes();
    void write_aborted();
    void write_missing_snapshot(Offset next_base);
    Step pass_finished();
    Step recover_last_segment(SegmentFile suspect, const std::string& why);
    Step recover_from(Offset base);
    bool has_unverified_aborts() const;
    Step begin_abort_check();
    bool has_lost_abort();
    void replace_aborts();

    // --- recovery_seal.cpp
    Step load_seal();
    bool has_vanished_successor(std::size_t index) const;
    Step look_for_merge();
    Step adopt_seal(bool is_outdated);
    void note_broken_seal(const std::string& reason);
    bool is_seal_outdated() const;
    void expect_records();
    bool has_lost_seal() const;
    void expect_first_records();
    void seal_lost_records();
    void expect_active_indexes();
    void name_active_indexes();
    void set_deleted_segments_aside();
    void set_merged_segments_aside();
    bool lacks_successor(const SegmentClaim& claim) const;
    void expect_segment(Offset base);
    const SegmentClaim* claim_of(std::size_t index) const;
    void find(const std::string& name, const std::string& reason);
    void find(Finding finding);
    void check_epoch_file(ByteView content);
    void compare_epochs();
    std::optional<std::string> check_unprotected(const ScannedBatch& batch);
    void begin_without_snapshot();
    Step distrust(std::uint64_t position);
    Step judge_break(BrokenBatch broken);
    Step probed(const Completion& completion);
    Damage damage_here(DamageExtent extent) const;
    Step skip_damaged_segment();
    Step stop_at_damage(DamageExtent extent);
    void withdraw_claims(Offset end);
    void withdraw_seal();
    void finish_seal();
    bool try_extend_seal();
    void write_seal();

    std::size_t holding(Offset offset) const;

    bool is_opening() const { return !plan_.seal && !plan_.cut_at && !plan_.restart_at; }

    std::string path(const std::string& name) const;
    std::string segment_path(Offset base, SegmentFile kind) const;

    bool is_last() const { return current_ + 1 == found_.size(); }

    RecoveryPlan plan_;
    std::shared_ptr<RecoveredLog> result_;
    Phase phase_ = Phase::list;
    std::deque<DiskOp> queue_;  // runs before the next phase
    Job reading_;               // reads a whole file, or completes interrupted swaps
    std::shared_ptr<std::vector<std::uint8_t>> content_;
    bool is_missing_ = false;

    std::vector<runtime::DirectoryEntry> entries_;
    std::vector<Found> found_;  // by base offset
    std::set<Offset> snapshots_;
    bool has_made_folder_ = false;
    bool has_epochs_ = false;
    bool must_write_epochs_ = false;
    bool is_restart_marked_ = false;
    std::optional<Offset> candidate_;  // snapshot being read
    bool has_damaged_file_ = false;    // a snapshot, a .txnindex or the epoch checkpoint
    Offset producers_end_{0};          // where the snapshot in use ends; later batches are replayed
    std::size_t first_recovered_ = 0;  // index into found_: segments from here on are recovered
    std::size_t first_replayed_ = 0;   // index into found_: batches from here on are read
    std::size_t current_ = 0;          // index into found_: the segment that is being scanned

    Pass pass_ = Pass::recover;
    std::optional<BatchScanner> scanner_;
    std::unique_ptr<SegmentIndexes> indexes_;
    Segment segment_;
    BrokenBatch broken_;  // where its scan has stopped
    bool is_at_cut_ = false;
    std::optional<std::uint64_t> after_gap_;  // where its last batch is, if that follows a gap
    std::optional<Unconfirmed> after_rise_;   // its last batch, if that begins an unsealed epoch
    std::optional<Unconfirmed> unconfirmed_;
    std::optional<AbortCheck> abort_check_;

    std::size_t probed_count_ = 0;        // look_for_merge() has considered this many segments
    std::shared_ptr<Offset> probed_end_;  // where the batches of the last of them end

    DecodedSeal file_;  // the seal, as it is to be written
    Seal saved_;        // as it is in its file
    bool has_seal_file_ = false;
    bool has_seal_ = false;         // the file was valid, and had claims
    bool is_seal_current_ = false;  // lines can be appended to it
    log::EpochCache file_epochs_;   // as leader-epoch-checkpoint has them
    FileSum epoch_file_sum_;
    Offset synced_end_{0};              // a bad or missing batch below it is damage
    Offset flushed_end_{0};             // so is one in a segment that ends at or below it
    Offset snapshot_limit_{INT64_MAX};  // the replay begins at or below it, to rewrite a snapshot
    std::set<Offset> damaged_snapshots_;
    std::set<Offset> unverified_snapshots_;
    std::optional<Finding> doubt_;  // holds unless the batches turn out to be damaged
    bool is_stopped_ = false;       // at damage
};

}  // namespace glasslog::storage
