#pragma once

// BatchFilter decides what compaction keeps of each batch. It has no I/O. First it gets the dirty
// batches (`map`), then all batches from the first segment on (`filter`). The safety argument is in
// compaction_job.hpp; see also docs/explanation/compaction.md, "What is kept".

#include "core/base/expected.hpp"
#include "core/log/aborted_transactions.hpp"
#include "core/log/batch_facts.hpp"
#include "core/protocol/batch/record_batch.hpp"
#include "core/storage/compaction/offset_map.hpp"
#include "core/storage/compaction/plan.hpp"
#include "core/storage/compaction/transaction_survey.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::storage {

// What remains of one batch. The views are valid until the next call of the filter.
struct FilteredBatch {
    ByteView bytes;                                  // empty if the whole batch is removed
    std::span<const Offset> removed;                 // the offsets of the removed records
    std::optional<log::AbortedTransaction> aborted;  // the .txnindex entry of an abort marker
};

class BatchFilter {
public:
    enum class Place : std::uint8_t { inside, ends_segment };

    explicit BatchFilter(const CompactionPlan& plan);

    // Must be called before map() gets a transactional batch.
    void set_survey(TransactionSurvey survey);

    // Returns false when end() is reached. The error of map() and filter() says why the records
    // cannot be decoded.
    Expected<bool, std::string> map(const log::BatchFacts& facts, ByteView bytes);

    Expected<FilteredBatch, std::string> filter(const log::BatchFacts& facts,
                                                ByteView bytes,
                                                Place place);

    // The records from this offset on are copied unchanged. It is below dirty.end if the map is
    // full, or a transaction is open.
    Offset end() const { return end_; }

    // After the pass, returns where the next one must begin.
    Offset clean_end() const { return std::min(end_, unmapped_tombstone_); }

    // The latest delete horizon of the tombstones and markers that were kept.
    std::optional<WallTime> latest_horizon() const { return latest_horizon_; }

    // The offset after the last tombstone or marker that has expired so far, or 0.
    Offset expired_end() const { return expired_end_; }

    // The size of all records that were decoded, without compression.
    std::uint64_t decoded_bytes() const { return decoded_bytes_; }

private:
    // A transaction whose marker filter() has not reached.
    struct Transaction {
        Offset first_offset;
        bool has_kept_batch = false;
    };

    Expected<void, std::string> decode(const protocol::BatchView& batch);
    std::optional<WallTime> select_records(const log::BatchFacts& facts,
                                           std::optional<WallTime> horizon);
    std::optional<WallTime> select_marker(const log::BatchFacts& facts,
                                          std::optional<WallTime> horizon);
    bool is_aborted(const log::BatchFacts& facts) const;
    bool is_last_of_producer(const log::BatchFacts& facts) const;
    std::optional<log::AbortedTransaction> follow_transaction(const log::BatchFacts& facts,
                                                              const FilteredBatch& kept);
    WallTime new_horizon() const;
    bool has_passed(std::optional<WallTime> horizon) const;

    const CompactionPlan& plan_;
    OffsetMap map_;
    std::optional<TransactionSurvey> survey_;
    Offset end_;
    Offset unmapped_tombstone_{INT64_MAX};
    Offset expired_end_{0};
    std::optional<WallTime> latest_horizon_;
    std::optional<LeaderEpoch> leader_epoch_;  // the epoch of the previous batch
    std::map<ProducerId, Transaction> transactions_;
    std::map<ProducerId, Offset> last_mapped_;  // the last offset of each producer; see map()
    std::uint64_t decoded_bytes_ = 0;

    // These buffers belong to the current batch.
    std::optional<protocol::RecordSection> section_;
    std::vector<protocol::RecordView> records_;
    std::vector<Offset> removed_;
    std::vector<std::uint8_t> rewritten_;
};

}  // namespace glasslog::storage
