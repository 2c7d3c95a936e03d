#pragma once

// Producer: collects records into a batch per partition, compresses, sends and retries them.

#include "core/base/expected.hpp"
#include "core/client/client_error.hpp"
#include "core/client/cluster.hpp"
#include "core/client/group/group_config.hpp"
#include "core/client/records.hpp"
#include "core/protocol/batch/compression.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::client {

enum class Acks : std::int16_t { all = -1, none = 0, leader = 1 };

enum class Idempotence : std::uint8_t { off, on };

// When a producer renews its epoch below transaction.version 2. With `never`, as in the Java
// client, a request without a response can later count for the next transaction. The exhibits of
// the simulator use that.
enum class EpochRenewal : std::uint8_t { after_lost_response, never };

struct ProducerConfig {
    Acks acks = Acks::all;
    Idempotence idempotence = Idempotence::on;  // needs Acks::all
    protocol::Compression compression = protocol::Compression::none;
    std::size_t batch_bytes = 16 * 1024;              // batch.size, uncompressed
    Duration linger = Duration::milliseconds(5);      // linger.ms
    std::size_t buffer_bytes_max = 32 * 1024 * 1024;  // buffer.memory
    std::size_t request_bytes_max = 1024 * 1024;      // max.request.size
    Duration delivery_timeout = Duration::seconds(120);

    // Batches of one partition; empty: 5 with idempotence, which allows no higher number, and
    // otherwise 1. Without idempotence, a retry can change the order of several batches.
    std::optional<std::size_t> in_flight_count_max;

    // With an id, all records belong to transactions; it implies idempotence and Acks::all.
    std::optional<std::string> transactional_id;
    Duration transaction_timeout = Duration::seconds(60);  // then the coordinator aborts
    Duration blocking_time_max = Duration::seconds(60);    // max.block.ms: retries at coordinators
    EpochRenewal epoch_renewal = EpochRenewal::after_lost_response;
};

// What a transactional producer can do next.
enum class TransactionState : std::uint8_t {
    uninitialized,  // init_transactions
    ready,          // produce, send_offsets, commit_transaction, abort_transaction
    must_abort,     // abort_transaction; the transaction will never commit
    in_doubt,       // commit_transaction, or init_transactions, which does not reveal the outcome
    fenced,         // nothing: another producer has the transactional id
};

struct ProducerCounters {
    std::uint64_t record_count = 0;  // accepted by produce()
    std::uint64_t acked_count = 0;
    std::uint64_t failed_count = 0;
    std::uint64_t batch_count = 0;  // sent, without retries
    std::uint64_t retry_count = 0;  // batches sent again
    std::uint64_t request_count = 0;
    std::uint64_t batch_bytes = 0;  // as sent, without retries
};

// Records of one partition keep the order of the calls to produce(). At most five batches per
// partition are in flight (by default one without idempotence); after a failure, later batches wait
// for the retry.
class Producer {
public:
    Producer(const runtime::Runtime& runtime,
             const ClusterConfig& cluster,
             const ProducerConfig& config);
    ~Producer();
    Producer(const Producer&) = delete;
    Producer& operator=(const Producer&) = delete;

    // Accepts the record, or returns an error at once (full, too_large, or that of a transaction)
    // without calling `done`. `done` is called once: when the brokers have acknowledged the record,
    // or when delivery failed.
    Expected<void, ClientError> produce(NewRecord record, ClientDone<RecordPlace> done);

    // Sends without lingering; calls `done` when all records accepted so far are settled.
    void flush(UniqueFunction<void()> done);

    // The following functions need a transactional_id, and run one at a time; produce() fails
    // meanwhile. After an error, transaction_state() determines the next call. Source: KIP-98.

    // Fences earlier producers with this id, and ends their transaction. The first record or offset
    // then begins a transaction.
    void init_transactions(ClientDone<void> done);

    // The offsets are committed if the transaction is.
    void send_offsets(const GroupCommit& commit, ClientDone<void> done);

    // Flushes, and commits if all records were delivered.
    void commit_transaction(ClientDone<void> done);

    // Records that were not sent yet fail. Also recovers from a timeout of the transaction, if the
    // coordinator allows that.
    void abort_transaction(ClientDone<void> done);

    TransactionState transaction_state() const;

    // True if a request of an ended transaction may still arrive, and count for a later one with
    // the same epoch. Only EpochRenewal::never lets that happen.
    bool has_stale_requests() const;

    std::size_t buffered_bytes() const;
    const ProducerCounters& counters() const;
    Cluster& cluster();

private:
    class Sender;
    std::unique_ptr<Sender> sender_;
};

}  // namespace glasslog::client
