#pragma once

// The applications that write in transactions. Each records its transactions in the History.

#include "core/client/transaction/processor.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/workloads/workload.hpp"

#include <deque>
#include <optional>
#include <vector>

namespace glasslog::sim {

// What both applications do: start a producer, replace it after it was fenced, and end a
// transaction.
class TransactionalProgram : public LoadProgram {
public:
    // The load must have transactions.
    TransactionalProgram(const runtime::Runtime& runtime,
                         const client::ClusterConfig& cluster,
                         const LoadSpec& load,
                         const Scenario& scenario,
                         History& history);

    void start() final;

    void finish() override { is_finished_ = true; }

protected:
    using Result = Expected<void, client::ClientError>;
    using Place = Expected<client::RecordPlace, client::ClientError>;

    // Replaces the client, and continues with it.
    virtual void open() = 0;

    client::ProducerConfig producer_config() const;

    // Adds the next record of this load to the History and to its open transaction.
    std::int64_t next_number();
    client::ClientDone<client::RecordPlace> acknowledgement(std::int64_t number);

    // True if the scenario wants the open transaction to be aborted.
    bool is_abort_due() const;

    void set_outcome(TransactionOutcome outcome);
    void note_commit(const Result& result, const client::Producer& producer);

    // A producer is also fenced if its coordinator has changed at a bad time. Then it starts again,
    // as under a supervisor. If another load has the same id, it stays fenced.
    void handle_fencing();

    void after(Duration delay, UniqueFunction<void()> action);

    runtime::Runtime runtime_;
    client::ClusterConfig cluster_;
    LoadSpec load_;
    TransactionOptions options_;
    History& history_;
    bool has_rival_ = false;       // another load has the same transactional id
    std::int32_t partitions_ = 1;  // how many the load's topic has
    bool is_finished_ = false;

private:
    runtime::Timer timer_;
};

// Produces transactions of a fixed number of records, one after the other.
class TransactionProgram final : public TransactionalProgram {
public:
    using TransactionalProgram::TransactionalProgram;

    void send_record(const SendStep& step) override;
    void finish() override;

    bool is_idle() const override { return record_count_ == 0; }

private:
    void open() override;
    void recover();
    void produce_next();
    void produce();
    void commit();
    bool is_done() const;

    std::optional<client::Producer> producer_;
    std::optional<RegistryClient> serializer_;
    std::int64_t record_count_ = 0;  // records in the open transaction
    std::deque<SendStep> sent_;      // they come before the next automatic record
    bool is_waiting_ = false;        // for the time of the next record, or for a `send` step
};

// A member of a group that writes one record for each record that it reads.
class ProcessorProgram final : public TransactionalProgram {
public:
    using TransactionalProgram::TransactionalProgram;

    bool leave(UniqueFunction<void()> done) override;

    void speed_up() override;

    void stop_writing() override { may_write_ = false; }

    bool is_idle() const override { return !has_transaction_; }

private:
    void open() override;
    void report_change(trace::AssignmentChange change, const client::PartitionSet& partitions);
    void poll();
    void process_next();
    void commit();

    const MemberLoad& member() const { return std::get<MemberLoad>(load_.work); }

    std::optional<client::Processor> processor_;
    std::deque<client::ConsumedRecord> unprocessed_;
    bool is_closed_ = false;
    bool has_transaction_ = false;
    bool may_write_ = true;
    UniqueFunction<void()> left_;
};

}  // namespace glasslog::sim
