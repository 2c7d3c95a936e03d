#pragma once

// The part of a transactional Producer that sends requests to coordinators. With
// transaction.version 2, leaders add the partitions, and each transaction has its own epoch.
// Sources: KIP-98, KIP-360, KIP-447, KIP-890.

#include "core/client/group/coordinator_link.hpp"
#include "core/client/producer/accumulator.hpp"
#include "core/client/producer/producer.hpp"
#include "core/client/retries.hpp"

#include <memory>
#include <optional>

namespace glasslog::client {

class Transaction {
public:
    // The functions of the Sender that a transaction needs.
    struct Batches {
        UniqueFunction<void(UniqueFunction<void()>)> flush;
        UniqueFunction<void()> wake;                            // failure() or may_send() changed
        UniqueFunction<void(const ProducerIdentity&)> restart;  // called while there are no batches
        UniqueFunction<bool()> has_unused_sequence;  // a partition cannot continue in this epoch
    };

    // Both references must outlive the transaction.
    Transaction(Cluster& cluster, const ProducerConfig& config, Batches batches);

    // See Producer.
    void init(ClientDone<void> done);
    void send_offsets(const GroupCommit& commit, ClientDone<void> done);
    void commit(ClientDone<void> done);
    void abort(ClientDone<void> done);

    // Called for each record. Returns an error if it cannot be part of a transaction now.
    Expected<void, ClientError> admit_record();

    // Returns false until the coordinator has added the partition, and requests that if necessary.
    // The coordinator writes markers only to the partitions that it knows, so a batch sent earlier
    // could stay in an open transaction for ever.
    bool may_send(const TopicPartition& partition);

    // A record was not delivered, so the transaction cannot commit.
    void fail(const ClientError& error);

    // If this is set, batches are not sent, but fail with this error.
    const std::optional<ClientError>& failure() const { return failure_; }

    rpc::SendOptions produce_options() const;

    TransactionState state() const { return state_; }

    bool has_stale_requests() const { return has_stale_requests_; }

private:
    using Result = Expected<void, ClientError>;

    Result admit(std::initializer_list<TransactionState> states) const;
    bool begin_call(std::initializer_list<TransactionState> states, ClientDone<void>& done);
    void finish_call(Result result);
    rpc::SendOptions options(std::int16_t version_max) const;

    bool needs_epoch();
    void read_transaction_version();
    void request_epoch();
    void continue_as(const ProducerIdentity& identity);
    void add_partitions();
    void partitions_added(const PartitionSet& partitions, const Result& result);
    void commit_offsets(const GroupCommit& commit);
    void finish_offsets(const Result& result);

    enum class Decision : std::uint8_t { abort, commit };

    void end(Decision decision, ClientDone<ProducerIdentity> done);
    void send_commit();
    void renew_after_commit();
    void send_abort();

    Cluster& cluster_;
    const ProducerConfig& config_;
    Batches batches_;
    CoordinatorLink link_;
    std::unique_ptr<CoordinatorLink> group_link_;
    Retries retries_;

    TransactionState state_ = TransactionState::uninitialized;
    ProducerIdentity identity_;
    bool bumps_epoch_ = false;  // transaction.version 2
    bool is_open_ = false;      // has records or offsets
    bool has_gaps_ = false;     // a request has failed, and may still arrive
    bool has_stale_requests_ = false;
    std::optional<ClientError> failure_;
    ClientDone<void> call_;  // the callback of the call in progress

    // The producer adds partitions itself only before transaction.version 2.
    PartitionSet added_;
    PartitionSet wanted_;
    bool is_adding_ = false;
    runtime::Timer add_timer_;
    runtime::Gate add_gate_;  // closed when a transaction ends
    runtime::Gate gate_;
};

}  // namespace glasslog::client
