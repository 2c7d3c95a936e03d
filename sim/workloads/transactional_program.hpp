#pragma once

// The applications that write in transactions. Each records its transactions in the History.

#include "core/client/transaction/processor.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/workloads/workload.hpp"

#include <deque>
#include <optional>
#include <utility>
#include <vector>

namespace glasslog::sim {

// What all these applications do: start a producer, replace it after it was fenced, and end a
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

    // Like !is_abort_due(), but a member that aborts every transaction can catch up after the end.
    bool may_commit_results() const;

    // Adds the input to the open transaction of a member, and returns its result with its number.
    std::pair<std::int64_t, client::NewRecord> next_result(const client::ConsumedRecord& input);

    void set_outcome(TransactionOutcome outcome);
    void note_commit(const Result& result, const client::Producer& producer);

    // Must be called between any two transactions.
    void note_epoch(const client::Producer& producer);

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
    bool has_flawed_record_ = false;  // see is_flaw_of_record()
    bool has_denied_record_ = false;  // see is_denial()

private:
    runtime::Timer timer_;
};

// An application that has a producer of its own.
class TransactionalProducer : public TransactionalProgram {
public:
    using TransactionalProgram::TransactionalProgram;

protected:
    // Each of these ends whatever is open, and then calls recovered().
    void recover();
    void commit();

    // Unless it is fenced, the producer is ready for the next transaction.
    virtual void recovered(bool is_fenced) = 0;

    std::optional<client::Producer> producer_;
};

// Produces transactions of a fixed number of records, one after the other.
class TransactionProgram final : public TransactionalProducer {
public:
    using TransactionalProducer::TransactionalProducer;

    // After finish(), it goes on with further records until one is committed, flawed or denied.
    void send_record(const SendStep& step) override;
    void finish() override;

    bool is_idle() const override {
        return record_count_ == 0 && ((sent_.empty() && !is_insisting_) || is_replaced_);
    }

private:
    void open() override;
    void recovered(bool is_fenced) override;
    void produce_next();
    void produce();
    bool is_done() const;

    std::optional<RegistryClient> serializer_;
    std::int64_t record_count_ = 0;  // records in the open transaction
    std::deque<SendStep> sent_;      // they come before the next automatic record
    bool is_waiting_ = false;        // for the time of the next record, or for a `send` step
    bool is_replaced_ = false;       // its rival has fenced it
    bool is_insisting_ = false;      // it got a record after finish()
};

// Writes the results of a member that reads and commits by itself, one transaction at a time. The
// member passes on the calls of a LoadProgram.
class ResultWriter final : public TransactionalProducer {
public:
    struct Order {
        std::vector<client::ConsumedRecord> inputs;  // at least one; each gets a result
        std::optional<client::GroupCommit> offsets;  // a part of the transaction
        UniqueFunction<void(TransactionOutcome)> done;
    };

    using TransactionalProducer::TransactionalProducer;

    // Makes one attempt, as soon as the producer is ready. The previous order must be done.
    void write(Order order);

    void speed_up() override { options_.hold = Duration(); }

private:
    void open() override;
    void recovered(bool is_fenced) override;
    void begin_when_ready();
    void begin();
    void end(bool commits);

    std::optional<Order> order_;
    bool is_ready_ = false;  // the producer waits for an order
    bool has_begun_ = false;
};

// A member of a group that writes one record for each record that it reads, in one transaction with
// the offsets.
class ProcessorProgram final : public TransactionalProgram {
public:
    using TransactionalProgram::TransactionalProgram;

    bool leave(UniqueFunction<void()> done) override;

    void speed_up() override;

    void stop_writing() override { may_write_ = false; }

    void seek(const SeekOrder& order) override;

    bool is_idle() const override { return !has_transaction_; }

private:
    void open() override;
    void report_change(trace::AssignmentChange change, const client::PartitionSet& partitions);
    void poll();
    void decode(std::vector<client::ConsumedRecord> records);
    void process_next();
    void commit();
    void follow_seek();
    bool owns(const TopicPartition& partition) const;

    const MemberLoad& member() const { return std::get<MemberLoad>(load_.work); }

    std::optional<client::Processor> processor_;
    RegistryClient deserializer_{runtime_, member().schema};
    std::deque<client::ConsumedRecord> unprocessed_;
    std::optional<SeekOrder> seek_;  // it waits for the next commit
    bool is_closed_ = false;
    bool has_transaction_ = false;
    bool may_write_ = true;
    UniqueFunction<void()> left_;
};

}  // namespace glasslog::sim
