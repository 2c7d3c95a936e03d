#pragma once

// CompactionLab: a log with keys and transactions, and a list of all that was appended to it.
// finding() reads the log like a read_committed consumer, and compares it with the list.

#include "tests/core/storage/storage_lab.hpp"

#include <map>
#include <set>

namespace glasslog::storage::test {

// The words of a batch: "a=1" is a record, "a" a tombstone, "=1" a record without a key.
struct KeyedBatch {
    std::vector<std::string> words = {};
    std::int64_t producer = -1;  // from `first_transactional` on, it writes transactions
    protocol::Compression codec = protocol::Compression::none;
    std::optional<log::EndMarker::Kind> marker = {};
    std::int16_t producer_epoch = 0;
};

inline constexpr std::int64_t first_transactional = 10;

using Table = std::map<std::string, std::string>;

class CompactionLab : public StorageLab {
public:
    explicit CompactionLab(CompactionRule rule = CompactionRule::correct, std::uint64_t seed = 1);

    void write(const KeyedBatch& batch);
    void roll();
    void truncate(Offset end);

    // Opens the log after close() or crash(), with the checkpoints below.
    void reopen(Shutdown shutdown);

    // Starts a pass; is_compacting() until it has ended.
    void begin_compaction();
    void compact();

    bool is_compacting() const { return *is_compacting_; }

    // The records of the log, "0:a=1 2:b 3:commit"; a batch without records is "(4)".
    std::string text();

    // A consumer reads on from `position` to the last stable offset.
    void consume(Offset& position, Table& table);

    // What such a consumer has if nothing was removed.
    Table expected_table() const;

    // Empty if the log agrees with what was appended.
    std::string finding();

    CompactionRequest request;
    std::optional<Offset> high_watermark;  // empty: the log end
    LeaderEpoch epoch{0};
    OpenLog checkpoints;
    std::optional<IoError> error;  // set if the last pass has failed

private:
    Offset committed_end() const;
    Offset stable_end() const;
    std::vector<Bytes> batches_from(Offset from);
    std::string changed_record(const std::vector<Bytes>& batches) const;
    std::string state_finding(const std::vector<Bytes>& batches);

    StorageRules rules_;
    std::vector<Bytes> written_;
    Offset end_{0};
    bool has_truncated_ = false;  // then the last batch of a producer can be one that was removed
    std::map<std::pair<std::int64_t, std::int16_t>, std::int32_t> sequences_;
    std::shared_ptr<bool> is_compacting_ = std::make_shared<bool>(false);
};

}  // namespace glasslog::storage::test
