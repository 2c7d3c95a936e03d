#pragma once

// Processor: reads, processes and writes exactly once. The results of a poll and the offsets of
// its records are one transaction. Sources: KIP-98, KIP-447.

#include "core/client/group/group_consumer.hpp"
#include "core/client/producer/producer.hpp"

#include <optional>
#include <vector>

namespace glasslog::client {

struct ProcessorConfig {
    Subscription subscription;
    GroupConfig group;        // always with read_committed, and without automatic commits
    ProducerConfig producer;  // needs a transactional_id, another one for each running process
};

// The application repeats poll(), produce() for each result, and commit(); one call at a time.
// Effects outside of the cluster are not part of the transaction, and can be repeated.
// The listener must not commit or seek.
class Processor {
public:
    Processor(const runtime::Runtime& runtime,
              const ClusterConfig& cluster,
              const ProcessorConfig& config,
              RebalanceListener listener = {});

    // Like GroupConsumer::poll. If the previous poll was not committed, its results are aborted
    // first, and its records are returned again. Can be repeated after an error, unless
    // is_fenced().
    void poll(std::size_t records_max,
              Duration timeout,
              ClientDone<std::vector<ConsumedRecord>> done);

    // Like Producer::produce; `done` may be empty. After an error the poll cannot be committed.
    Expected<void, ClientError> produce(NewRecord record, ClientDone<RecordPlace> done = {});

    // Moves the position in an assigned partition. Call it directly before commit(), which stores
    // the new position together with the results.
    void seek(const TopicPartition& partition, Offset offset);

    // Commits the results and the positions. Call it also after an empty poll, which can have moved
    // a position past markers. After an error, poll again: that finds out what was committed.
    void commit(ClientDone<void> done);

    // Aborts what is not committed, and leaves the group. Ends a waiting poll with Cause::closed.
    void close(ClientDone<void> done);

    // Another process has taken the transactional id, so this one must exit.
    bool is_fenced() const { return producer_.transaction_state() == TransactionState::fenced; }

    const GroupConsumer& consumer() const { return consumer_; }

    const Producer& producer() const { return producer_; }

private:
    using Records = std::vector<ConsumedRecord>;

    void settle(ClientDone<void> done);
    void read(std::size_t records_max, Duration timeout, ClientDone<Records> done);
    void commit_transaction(ClientDone<void> done);

    GroupConsumer consumer_;
    Producer producer_;
    runtime::Runtime runtime_;
    GroupOffsets uncommitted_;              // the first offset of each partition in the last poll
    GroupOffsets committed_;                // the positions at the last commit
    std::optional<ClientError> rejection_;  // why a result of the last poll was rejected
    bool is_settling_ = false;
    UniqueFunction<void()> close_when_settled_;
    runtime::Gate gate_;
};

}  // namespace glasslog::client
