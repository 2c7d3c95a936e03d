#include "core/client/transaction/processor.hpp"

#include <utility>

namespace glasslog::client {
namespace {

using Result = Expected<void, ClientError>;

GroupConfig exactly_once(GroupConfig config) {
    config.auto_commit_interval.reset();
    config.fetching.isolation = Isolation::read_committed;
    return config;
}

}  // namespace

Processor::Processor(const runtime::Runtime& runtime,
                     const ClusterConfig& cluster,
                     const ProcessorConfig& config,
                     RebalanceListener listener)
    : consumer_(runtime, cluster, exactly_once(config.group), std::move(listener)),
      producer_(runtime, cluster, config.producer),
      runtime_(runtime) {
    CHECK(config.producer.transactional_id.has_value());
    consumer_.subscribe(config.subscription);
}

// Ends the open transaction, or that of the previous process.
void Processor::settle(ClientDone<void> done) {
    switch (producer_.transaction_state()) {
        case TransactionState::uninitialized:
            return producer_.init_transactions(std::move(done));
        case TransactionState::in_doubt:
            return commit_transaction([this, done = std::move(done)](const Result& result) mutable {
                if (result || is_retriable(result.error())) return done(result);
                producer_.init_transactions(std::move(done));
            });
        case TransactionState::ready:
        case TransactionState::must_abort:
        case TransactionState::fenced:
            return producer_.abort_transaction(std::move(done));
    }
}

void Processor::poll(std::size_t records_max, Duration timeout, ClientDone<Records> done) {
    is_settling_ = true;
    settle([this, records_max, timeout, done = std::move(done)](const Result& result) mutable {
        is_settling_ = false;
        if (close_when_settled_) {
            std::exchange(close_when_settled_, {})();
            return done(Unexpected{ClientError{.cause = Cause::closed}});
        }
        if (!result) return done(Unexpected{result.error()});
        read(records_max, timeout, std::move(done));
    });
}

// Partitions change their owner only during this call, so never while a transaction is open.
void Processor::read(std::size_t records_max, Duration timeout, ClientDone<Records> done) {
    rejection_.reset();
    consumer_.seek_to_committed(std::exchange(uncommitted_, {}));
    consumer_.poll(records_max,
                   timeout,
                   [this, done = std::move(done)](Expected<Records, ClientError> records) mutable {
                       if (!records) return done(std::move(records));
                       for (const ConsumedRecord& record : *records)
                           uncommitted_.try_emplace(record.partition, record.offset);
                       done(std::move(records));
                   });
}

Expected<void, ClientError> Processor::produce(NewRecord record, ClientDone<RecordPlace> done) {
    Result accepted = producer_.produce(std::move(record), std::move(done));
    if (!accepted) rejection_ = accepted.error();
    return accepted;
}

void Processor::seek(const TopicPartition& partition, Offset offset) {
    consumer_.seek(partition, offset);
    committed_.erase(partition);
}

void Processor::commit(ClientDone<void> done) {
    GroupOffsets positions = consumer_.positions();
    GroupOffsets moved = positions;
    std::erase_if(moved, [this](const auto& entry) {
        const auto found = committed_.find(entry.first);
        return found != committed_.end() && found->second == entry.second &&
               !uncommitted_.contains(entry.first);
    });
    auto offsets = consumer_.prepare_commit(moved);
    if (!offsets) rejection_ = offsets.error();
    if (rejection_.has_value()) {
        return runtime_.executor.post(gate_.wrap(
            [error = *rejection_, done = std::move(done)]() mutable { done(Unexpected{error}); }));
    }
    auto committed = [this, positions = std::move(positions), done = std::move(done)](
                         const Result& result) mutable {
        if (result) committed_ = std::move(positions);
        done(result);
    };
    producer_.send_offsets(*offsets,
                           [this, next = std::move(committed)](const Result& result) mutable {
                               result ? commit_transaction(std::move(next)) : next(result);
                           });
}

void Processor::commit_transaction(ClientDone<void> done) {
    producer_.commit_transaction([this, done = std::move(done)](const Result& result) mutable {
        if (result) uncommitted_.clear();
        done(result);
    });
}

void Processor::close(ClientDone<void> done) {
    if (is_settling_) {
        close_when_settled_ = [this, done = std::move(done)]() mutable { close(std::move(done)); };
        return;
    }
    auto leave = [this, done = std::move(done)](const Result& settled) mutable {
        consumer_.close(
            [settled, done = std::move(done)](const Result&) mutable { done(settled); });
    };
    const TransactionState state = producer_.transaction_state();
    const bool is_unused = state == TransactionState::uninitialized ||
                           (state == TransactionState::ready && uncommitted_.empty());
    is_unused ? leave({}) : settle(std::move(leave));
}

}  // namespace glasslog::client
