#pragma once

// ControllerShard adapts the controller to the machine interface of core/shard/shard.hpp, and
// QuorumLog adapts the metadata log to its log interface.

#include "core/base/bytes.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/controller/decision_batches.hpp"
#include "core/metadata/controller/step_observer.hpp"
#include "core/metadata/image/image.hpp"
#include "core/raft/driver/replicated_log.hpp"
#include "core/shard/shard.hpp"

#include <cstdint>
#include <functional>
#include <vector>

namespace glasslog::metadata {

class ControllerShard {
public:
    using Request = metadata::Request;
    using Response = metadata::Response;
    using Reply = metadata::Reply;
    using Batch = DecisionBatch;
    using Decision = shard::Decision<ControllerShard>;

    struct Options {
        ControllerOptions controller;
        BatchLimits batch;
        StepObserver on_step;
        // If it returns true, a decision gets a batch for each record. It may be empty.
        std::function<bool()> splits_decision = {};
    };

    // The state of the committed log, and the records to append before the first decision.
    struct Start {
        Image image;
        bool has_open_transaction = false;  // if so, begin() aborts it (KIP-868)
        std::vector<Record> bootstrap;      // the first records, if the log is empty
    };

    // The options must outlive it.
    ControllerShard(const Options& options, Start start);

    Decision begin(Instant now);
    Decision handle(const Request& request, RequestToken token, Instant now, Offset log_end);
    Decision on_timer(Instant now, Offset log_end);
    void replay(const DecisionBatch& batch, const shard::Appended& at);
    void replay_kraft_version(std::int16_t level);

    static Response refuse(const Request& request, shard::Refusal why);

    // The image after the last appended record.
    const Image& image() const { return controller_.state(); }

private:
    // The rare path does not split the records of a user's request.
    enum class Origin : std::uint8_t { user, controller };

    std::vector<DecisionBatch> batches_for(std::vector<Record> records,
                                           Origin origin = Origin::controller) const;
    void observe(const ControllerStep& step) const;

    // Replays records, and calls the observer with the image before and after.
    template <typename Replay>
    void replay_observed(Replay replay);

    const Options& options_;
    Controller controller_;
    bool has_open_transaction_;
    std::vector<Record> bootstrap_;
};

// The metadata log on its leader.
class QuorumLog final : public shard::LeaderLog<DecisionBatch> {
public:
    explicit QuorumLog(raft::ReplicatedLog& log) : log_(log) {}

    Expected<shard::Appended, shard::Refusal> propose(const DecisionBatch& batch) override;

    Offset end() const override { return log_.end(); }

    std::optional<LeaderEpoch> leader_epoch() const override;

private:
    raft::ReplicatedLog& log_;
};

}  // namespace glasslog::metadata
