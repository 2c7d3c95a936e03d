#pragma once

// The batches of one partition that wait to be sent. The producer's Sender passes the current time,
// and sends the batches.
//
// A batch that may be stored keeps its producer epoch and sequence, so that the broker recognizes
// it when it arrives again. If an earlier batch was not stored, the later ones do not follow the
// last sequence that the broker knows: then the partition gets a new producer epoch, which begins
// at sequence 0. Batches that may be stored are never renumbered: if only the response was lost,
// the broker would take the renumbered batch for a new one, and store its records twice.

#include "core/base/time.hpp"
#include "core/client/cluster.hpp"
#include "core/client/records.hpp"
#include "core/protocol/batch/batch_builder.hpp"

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <vector>

namespace glasslog::client {

// Producer id and epoch, which make batches idempotent.
struct ProducerIdentity {
    ProducerId id = no_producer_id;
    ProducerEpoch epoch = no_producer_epoch;

    bool is_known() const { return id != no_producer_id; }

    friend bool operator==(const ProducerIdentity&, const ProducerIdentity&) = default;
};

// Callback and timestamp of a record in a batch.
struct PendingRecord {
    ClientDone<RecordPlace> done;
    WallTime timestamp;
    std::uint64_t number = 0;  // counts the producer's records
};

struct Batch {
    explicit Batch(const protocol::BatchOptions& options)
        : builder(options), base_sequence(options.base_sequence) {}

    // Encodes the batch. No records can be added afterwards.
    void close();

    // Replaces the producer id, epoch and sequence of a closed batch.
    void stamp(const ProducerIdentity& identity, Sequence sequence);

    bool is_closed() const { return !bytes.empty(); }

    std::uint64_t number = 0;  // the number of its first record
    protocol::BatchBuilder builder;
    Bytes bytes;                  // when closed
    std::size_t plain_bytes = 0;  // when closed: its size before compression
    std::vector<PendingRecord> records;
    std::size_t counted_bytes = 0;  // in the producer's buffer
    Sequence base_sequence;
    Instant opened_at;
    Instant deadline;
    std::int32_t attempt_count = 0;
    bool may_be_stored = false;          // sent at least once without a definite answer
    std::optional<ClientError> refusal;  // the answer to its last attempt, if that blamed the disk
};

struct AccumulatorConfig {
    std::size_t batch_bytes = 16 * 1024;
    Duration linger;
    Duration delivery_timeout = Duration::seconds(120);
    protocol::Compression compression = protocol::Compression::none;
    std::size_t in_flight_count_max = 5;  // for each partition
    bool is_transactional = false;
};

// The batches of one partition that wait or are in flight. After a failure the failed batch returns
// to the front, and no batch is sent until all batches in flight have returned. Otherwise a new
// batch could be sent before the retry of an older one that fails a moment later.
class PartitionQueue {
public:
    // `config` must outlive the queue.
    explicit PartitionQueue(const AccumulatorConfig& config)
        : config_(&config), batch_bytes_(config.batch_bytes) {}

    // counted_bytes: the size of the record in the producer's buffer (buffer.memory).
    void append(const NewRecord& record,
                PendingRecord pending,
                std::size_t counted_bytes,
                const ProducerIdentity& identity,
                Instant now);

    // The time at which the first batch can be sent; never() if none can be sent.
    Instant ready_at() const;

    // Closes the first batch and marks it as in flight. The reference is valid until
    // remove_in_flight().
    Batch& take();

    // Removes a batch that was in flight. The caller completes its records.
    std::unique_ptr<Batch> remove_in_flight(const Batch& batch);

    // Until the first acknowledgement, only one batch is in flight. A broker accepts any sequence
    // from a producer that it has not seen, so a second batch could overtake the first
    // (KAFKA-15591).
    void note_acknowledgement() { is_known_to_leader_ = true; }

    // Returns a failed batch to its position in the queue. No batch is sent before `not_before`.
    void give_back(std::unique_ptr<Batch> batch, Instant not_before);

    // Like give_back(), in two halves that keep the sequences of their records (KIP-126). Later
    // batches are not larger than these halves. Requires two records.
    void give_back_halves(std::unique_ptr<Batch> batch);

    // Removes the waiting batches whose deadline has passed.
    std::vector<std::unique_ptr<Batch>> take_expired(Instant now);

    // Called when a batch was certainly not stored, and is not sent again with its sequence.
    void require_new_epoch() { needs_new_epoch_ = identity_.is_known(); }

    // True when a new epoch is required and can begin: nothing is in flight, and the next batch was
    // not stored.
    bool can_begin_epoch() const;

    // Renumbers the waiting batches from sequence 0. Requires can_begin_epoch(). Returns the
    // batches that may be stored, which must fail.
    std::vector<std::unique_ptr<Batch>> begin_epoch(const ProducerIdentity& identity);

    // Returns the producer id and epoch of the last batch.
    const ProducerIdentity& identity() const { return identity_; }

    // Makes all waiting batches ready immediately, without waiting for linger.ms.
    void flush() { is_flushing_ = !waiting_.empty(); }

    std::size_t in_flight_count() const { return in_flight_.size(); }

    bool is_empty() const { return waiting_.empty() && in_flight_.empty(); }

    // Number of the oldest batch; empty without batches.
    std::optional<std::uint64_t> oldest_number() const;

    // Deadline of the oldest waiting batch; never() if none waits.
    Instant first_deadline() const;

    std::size_t first_bytes() const;

private:
    Batch& open_batch(Instant now);
    void settle();

    const AccumulatorConfig* config_;
    std::size_t batch_bytes_;  // less than in config_ after a batch was too large for the broker
    std::deque<std::unique_ptr<Batch>> waiting_;
    std::vector<std::unique_ptr<Batch>> in_flight_;
    ProducerIdentity identity_;
    Sequence next_sequence_{0};
    bool needs_new_epoch_ = false;
    bool is_known_to_leader_ = false;
    bool is_recovering_ = false;
    bool is_flushing_ = false;
    Instant not_before_;
};

}  // namespace glasslog::client
