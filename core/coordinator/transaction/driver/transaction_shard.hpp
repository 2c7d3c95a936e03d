#pragma once

// TransactionShard: the transaction Coordinator in the form that a Host runs
// (core/coordinator/host.hpp). It supplies the context of each step, encodes the records, and
// writes the trace.

#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/coordinator/transaction/machine/coordinator.hpp"
#include "core/coordinator/transaction/machine/log_format.hpp"
#include "core/replication/maintenance/retention_clock.hpp"
#include "core/replication/shard_log.hpp"
#include "core/runtime/runtime.hpp"
#include "core/shard/shard.hpp"

namespace glasslog::coordinator {

// What all transaction shards of a reactor share.
struct TransactionSurroundings {
    runtime::Runtime runtime;
    transaction::Options options;
    metadata::ImagePtr image;
    replication::RetentionClock wall_clock = {};
};

class TransactionShard {
public:
    using Surroundings = TransactionSurroundings;
    using Request = transaction::Request;
    using Response = transaction::Response;
    using Token = Strong<struct TransactionTokenTag, std::uint64_t>;
    using Batch = replication::ShardBatch;
    using Decision = shard::Decision<TransactionShard>;

    struct Reply {
        Token token;
        Response response;
    };

    static constexpr std::string_view topic = transaction_topic;
    static shard::ShardOptions shard_options(const Surroundings& surroundings);

    explicit TransactionShard(Surroundings& surroundings);

    Expected<void, DecodeError> load(const protocol::BatchView& batch);
    void end_load(Offset log_end);
    Decision begin(Instant now);
    Decision handle(const Request& request, Token token, Instant now, Offset log_end);
    Decision on_timer(Instant now, Offset log_end);
    void replay(const Batch& batch, const shard::Appended& appended);
    static Response refuse(const Request& request, shard::Refusal why);

    // Calls Coordinator::on_marked(). The caller must wake the shard afterwards.
    void on_marked(const std::string& id, const transaction::Partitions& partitions);

    transaction::Coordinator& coordinator() { return coordinator_; }

private:
    transaction::Context context();
    Decision decide(std::optional<transaction::Record> record, const transaction::Context& context);
    void report(const Request& request, protocol::WireError error);

    Surroundings& surroundings_;
    transaction::Transactions loaded_;  // until end_load()
    transaction::Owners owners_;        // likewise
    transaction::Coordinator coordinator_;
    transaction::Record proposed_;  // the record that the next replay() applies
};

}  // namespace glasslog::coordinator
