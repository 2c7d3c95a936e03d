#pragma once

// ProducerState detects duplicates and gaps in the batches of idempotent producers, per partition.
// For each producer id, it keeps its epoch, its last five batches, and the start of its open
// transaction. It depends only on the batches, so replicas agree, also after recovery (snapshot,
// then replay). Source: KIP-98, KIP-360; docs/explanation/storage.md, "Producer state".

#include "core/base/expected.hpp"
#include "core/base/ids.hpp"
#include "core/base/time.hpp"
#include "core/log/aborted_transactions.hpp"
#include "core/log/batch_facts.hpp"
#include "core/protocol/errors.hpp"

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <variant>
#include <vector>

namespace glasslog::log {

// Duplicates are detected among the last five batches of a producer. A client has at most five
// batches in flight.
inline constexpr std::size_t batch_window = 5;

// For this long after a batch, its producer may send it again. It is the default of librdkafka's
// message.timeout.ms; Java's delivery.timeout.ms is shorter.
inline constexpr Duration retry_time_max = Duration::seconds(300);

// The second value is a planted mistake, for the simulator.
enum class DuplicateRule : std::uint8_t {
    answer_again,  // a duplicate is acknowledged with the offset of the stored batch
    forget,        // duplicates are not detected, so a retried batch is appended twice
};

// Says who has made a batch. Batches of coordinators have no sequence numbers to check.
enum class Writer : std::uint8_t {
    client,
    coordinator,
    bumping_coordinator,  // transaction.version 2: a marker has a higher epoch than its transaction
};

struct AppendIt {};

// The batch is already in the log. The response contains the offset and the timestamp of the stored
// batch, without an error.
struct Duplicate {
    Offset base_offset;
    Offset last_offset;
    WallTime timestamp;  // the stored batch's largest

    friend bool operator==(const Duplicate&, const Duplicate&) = default;
};

using Verdict = std::variant<AppendIt, Duplicate, protocol::WireError>;

class ProducerState {
public:
    struct Batch {
        Sequence last_sequence = no_sequence;
        Offset last_offset = no_offset;
        std::int32_t offset_delta = 0;  // last offset - base offset
        WallTime timestamp;

        Sequence base_sequence() const { return sequence_before(last_sequence, offset_delta); }

        Offset base_offset() const { return last_offset - offset_delta; }

        friend bool operator==(const Batch&, const Batch&) = default;
    };

    struct Producer {
        ProducerEpoch epoch = no_producer_epoch;
        std::array<Batch, batch_window> window;  // oldest first
        std::uint8_t batch_count = 0;  // the used entries of the window, all from this epoch
        std::int32_t coordinator_epoch = -1;
        Offset transaction_start = no_offset;  // no_offset unless a transaction is open
        WallTime last_timestamp;               // the largest timestamp of the last batch
        WallTime last_append;  // by the clock of this node; the start of the node for older batches

        std::span<const Batch> batches() const { return {window.data(), batch_count}; }

        // True if it has batches that it may still repeat, or an open transaction.
        bool is_active(WallTime now) const;

        // Compares what the log determines: all but last_append.
        friend bool operator==(const Producer& a, const Producer& b);
    };

    // Beyond producer_count_max, the least recently used producers without an open transaction are
    // removed, an eighth at a time, and active ones last. Any sequence is accepted from an unknown
    // producer, so the leader admits no more active ones than fit (ProducerAdmission).
    explicit ProducerState(std::size_t producer_count_max = 20'000,
                           DuplicateRule rule = DuplicateRule::answer_again);

    // Called by the leader for a batch of a client or a transaction coordinator; followers only
    // apply(). Errors: OUT_OF_ORDER_SEQUENCE_NUMBER for a gap, INVALID_PRODUCER_EPOCH for a fenced
    // producer, INVALID_TXN_STATE for a plain batch during an open transaction, and
    // TRANSACTION_COORDINATOR_FENCED for the marker of a former coordinator.
    Verdict check(const BatchFacts& facts, Writer writer = Writer::client) const;

    // Updates the state with a batch that is appended, or replayed from the log. Returns the
    // transaction that the batch aborts.
    std::optional<AbortedTransaction> apply(const BatchFacts& facts);

    // Removes producers without an open transaction whose last batch was appended at least `after`
    // ago; the timestamps of its records have no effect. Returns their number.
    std::size_t expire(WallTime now, Duration after);

    // The first offset of the oldest open transaction.
    std::optional<Offset> first_open_transaction() const;

    // Returns nullptr if the producer is unknown.
    const Producer* find(ProducerId id) const;

    const std::map<ProducerId, Producer>& producers() const { return producers_; }

    std::size_t producer_count_max() const { return producer_count_max_; }

    friend bool operator==(const ProducerState& a, const ProducerState& b) {
        return a.producers_ == b.producers_;
    }

    // Called when a snapshot is loaded.
    void insert(ProducerId id, Producer producer);

private:
    Producer& entry(ProducerId id, WallTime now);
    void forget_the_most_silent(WallTime now);
    bool knows_open_transactions() const;

    std::map<ProducerId, Producer> producers_;
    std::set<std::pair<Offset, ProducerId>> open_;  // the transactions, by their first offset
    std::size_t producer_count_max_;
    DuplicateRule rule_;
};

// One batch of a producer in a snapshot file; one entry without a batch if the producer has none.
struct ProducerSnapshot {
    ProducerId producer_id;
    ProducerEpoch epoch;
    Sequence last_sequence;
    Offset last_offset;
    std::int32_t offset_delta = 0;
    WallTime timestamp;
    std::int32_t coordinator_epoch = -1;
    Offset transaction_start = no_offset;

    friend bool operator==(const ProducerSnapshot&, const ProducerSnapshot&) = default;
};

// The bytes of `<offset>.snapshot`: version i16 (1), CRC-32C u32 of all that follows, count i32,
// then per entry 46 bytes: id i64, epoch i16, last sequence i32, last offset i64, offset delta i32,
// timestamp i64, coordinator epoch i32, start of the open transaction i64 (-1 none). Apache Kafka
// writes only the last batch of a producer. If it finds several entries, which are sorted oldest
// first, it uses the last one.
Bytes encode_snapshot(const ProducerState& state);

// Errors: another version, a wrong checksum, a count that does not match the size.
Expected<std::vector<ProducerSnapshot>, DecodeError> decode_snapshot(ByteView bytes);

// Inserts the producers into `state`, which must be empty.
void load(ProducerState& state, std::span<const ProducerSnapshot> entries);

}  // namespace glasslog::log
