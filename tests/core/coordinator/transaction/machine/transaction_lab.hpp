#pragma once

// TransactionLab: a transaction Coordinator with a model of its log and of the partitions. After
// each step it checks the invariants of the machine, and those that need the history.

#include "core/coordinator/transaction/machine/coordinator.hpp"

namespace glasslog::coordinator::transaction {

// Partitions of the topic "orders", which has three.
Partitions orders(std::initializer_list<std::int32_t> indexes);

class TransactionLab {
public:
    explicit TransactionLab(const Options& options = {}, std::int16_t feature_level = 2);

    // Starts with this committed record in the log.
    void preload(const std::string& id, const Transaction& stored);

    // Supplies a producer id if the coordinator needs one. The record is appended, not committed.
    Response ask(Request request);

    void pass(Duration time);
    void commit();

    // One partition writes its marker: the nth of those that are due, modulo their number.
    void mark(std::size_t nth);

    // Commits and writes markers until nothing is left to do.
    void settle();

    // A new coordinator loads the log, which keeps at most `kept` of the uncommitted records.
    void fail_over(std::size_t kept);

    const State& state() const { return coordinator_.state(); }

    std::size_t log_size() const { return log_.size(); }

    const std::vector<Markers>& due_markers() const { return due_; }

    // The first invariant that was violated, or empty.
    std::string_view violation() const { return violation_; }

    bool refuses_appends = false;

private:
    struct Logged {
        Record record;
        Bytes batch;
        std::optional<Producer> fenced;  // by this record
        Partitions marked;               // for a decision
    };

    Context context() const;
    Logged* last_of(const std::string& id);
    void append(const Record& record, std::optional<Producer> fenced);
    void check_not_fenced(Producer producer);
    void take_markers();
    void report(std::optional<std::string_view> violation);

    Options options_;
    metadata::Image image_;
    Coordinator coordinator_;
    Instant now_;
    std::vector<Logged> log_;
    std::size_t committed_count_ = 0;
    std::vector<Markers> due_;  // one partition each
    ProducerId last_id_{100};
    std::string_view violation_;
};

}  // namespace glasslog::coordinator::transaction
