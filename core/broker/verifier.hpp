#pragma once

// Verifier: before the first batch of a transaction is appended to a partition, asks the
// transaction coordinator whether the partition belongs to the transaction, or has it added.
// Otherwise a late batch could begin a transaction that no marker ends. One for each reactor, for
// its partitions. Source: KIP-890; docs/transactions.md.

#include "core/metadata/broker_channel.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"

#include <deque>
#include <map>
#include <string>
#include <vector>

namespace glasslog::broker {

class Reactor;

// A producer that is about to write to a partition.
struct TransactionalWrite {
    replication::PartitionId partition;
    Bytes transactional_id;  // shared by the partitions of a request
    ProducerId producer_id;
    ProducerEpoch producer_epoch;
    Sequence base_sequence{0};
    bool adds_partition = false;  // transaction.version 2: the producer has not added it itself
};

class Verifier {
public:
    using Done = UniqueFunction<void(replication::VerifyReply)>;

    explicit Verifier(Reactor& reactor);
    ~Verifier();

    // Calls `done` in the order of the calls for the same producer and partition; inside this call
    // if the transaction is open in the partition and nothing waits. Errors: those of the
    // partition; those of AddPartitionsToTxn, with INVALID_PRODUCER_EPOCH for PRODUCER_FENCED and
    // TRANSACTION_ABORTABLE for INVALID_TXN_STATE; COORDINATOR_LOAD_IN_PROGRESS if it is worth
    // asking again.
    void verify(TransactionalWrite write, Done done);

private:
    using Key = std::pair<replication::PartitionId, ProducerId>;

    struct Waiting {
        TransactionalWrite write;
        Done done;
    };

    // Only the first write is being verified.
    struct Queue {
        std::deque<Waiting> waiting;
        replication::Guard guard;
        Instant began;
        runtime::Timer retry;
    };

    std::optional<replication::VerifyReply> begin(const Key& key);
    void finish(const Key& key, replication::VerifyReply reply);
    void ask_soon(const Key& key);
    void ask_all();
    void ask(std::vector<Key> keys);
    void answered(const Key& key, protocol::WireError error);
    Duration setting(std::string_view key) const;

    Reactor& reactor_;
    metadata::BrokerChannel channel_;
    std::map<Key, Queue> queues_;
    std::vector<Key> unsent_;
    std::size_t waiting_count_ = 0;
    std::uint64_t last_guard_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
