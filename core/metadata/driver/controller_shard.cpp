#include "core/metadata/driver/controller_shard.hpp"

#include "core/base/check.hpp"
#include "core/metadata/controller/invariants.hpp"
#include "core/metadata/image/features.hpp"

#include <span>
#include <string>
#include <utility>
#include <variant>

namespace glasslog::metadata {

namespace {

using protocol::WireError;

// The finalized metadata.version. In a new log it is the one that `records` finalize.
std::int16_t metadata_version_of(const Image& image, std::span<const Record> records) {
    const auto at = image.features.find(std::string(metadata_version));
    if (at != image.features.end()) return at->second;
    for (const Record& record : records) {
        const auto* level = std::get_if<protocol::FeatureLevelRecord>(&record);
        if (level != nullptr && level->name == metadata_version) return level->feature_level;
    }
    return default_metadata_version;
}

WireError error_of(shard::Refusal why) {
    switch (why) {
        case shard::Refusal::not_leader:
        case shard::Refusal::loading:
        case shard::Refusal::log_unavailable:
            return WireError::not_controller;
        case shard::Refusal::too_large:
            return WireError::record_list_too_large;
        case shard::Refusal::overloaded:
        case shard::Refusal::timed_out:
        case shard::Refusal::stopping:
            return WireError::request_timed_out;
    }
    UNREACHABLE("refusal {}", static_cast<int>(why));
}

}  // namespace

ControllerShard::ControllerShard(const Options& options, Start start)
    : options_(options),
      controller_(options.controller, std::move(start.image)),
      has_open_transaction_(start.has_open_transaction),
      bootstrap_(std::move(start.bootstrap)) {}

ControllerShard::Decision ControllerShard::begin(Instant now) {
    metadata::Decision decision = controller_.begin(now);
    CHECK(decision.records.empty(), "a new controller only starts sessions and timers");
    std::vector<DecisionBatch> batches;
    // The last controller failed within a decision. Unless its transaction is aborted first, all
    // new records would count as a part of it, and would not take effect. Readers of the log would
    // hide a topic whose creation was acknowledged. The test `ANewLeaderAbortsAnOpenTransaction`
    // checks it.
    if (std::exchange(has_open_transaction_, false)) {
        batches =
            batches_for({protocol::AbortTransactionRecord{"another controller became active"}});
    }
    for (DecisionBatch& batch : batches_for(std::exchange(bootstrap_, {})))
        batches.push_back(std::move(batch));
    return {std::move(batches), {}, decision.wake_at};
}

ControllerShard::Decision ControllerShard::handle(const Request& request,
                                                  RequestToken token,
                                                  Instant now,
                                                  Offset log_end) {
    metadata::Decision decision = controller_.handle(request, token, {now, log_end});
    observe({image(), image(), &request, &decision, &controller_.soft()});
    const Origin origin = is_user_operation(request) ? Origin::user : Origin::controller;
    Decision result{batches_for(std::move(decision.records), origin),
                    std::move(decision.replies),
                    decision.wake_at};
    // The controller has limited the number of records, so the batch has too many bytes.
    if (decision.must_fit_one_batch && result.batches.size() > 1) {
        result.batches.clear();
        result.replies = {{token, refuse(request, shard::Refusal::too_large)}};
    }
    return result;
}

ControllerShard::Decision ControllerShard::on_timer(Instant now, Offset log_end) {
    metadata::Decision decision = controller_.on_timer({now, log_end});
    observe({image(), image(), nullptr, &decision, &controller_.soft()});
    return {batches_for(std::move(decision.records)),
            std::move(decision.replies),
            decision.wake_at};
}

void ControllerShard::replay(const DecisionBatch& batch, const shard::Appended& at) {
    replay_observed([&] { controller_.replay(batch.records, at.base, at.epoch); });
}

void ControllerShard::replay_kraft_version(std::int16_t level) {
    replay_observed([&] { controller_.replay_kraft_version(level); });
}

Response ControllerShard::refuse(const Request& request, shard::Refusal why) {
    return refuse_all(request, error_of(why));
}

std::vector<DecisionBatch> ControllerShard::batches_for(std::vector<Record> records,
                                                        Origin origin) const {
    const std::int16_t level = metadata_version_of(image(), records);
    BatchLimits limits = options_.batch;
    const bool can_split =
        origin == Origin::controller && records.size() > 1 && level >= transactions_since;
    if (can_split && options_.splits_decision && options_.splits_decision()) limits.records_max = 1;
    return batches_of(std::move(records), level, limits);
}

void ControllerShard::observe(const ControllerStep& step) const {
    if (options_.on_step) options_.on_step(step);
}

template <typename Replay>
void ControllerShard::replay_observed(Replay replay) {
    // The copy shares everything with the image, so the step must copy all that it changes.
    const Image before = options_.on_step ? image() : Image();
    replay();
    observe({before, image()});
}

Expected<shard::Appended, shard::Refusal> QuorumLog::propose(const DecisionBatch& batch) {
    const auto proposal = log_.propose(batch.values);
    if (!proposal) return Unexpected{shard::Refusal::not_leader};
    return shard::Appended{proposal->base, proposal->epoch};
}

std::optional<LeaderEpoch> QuorumLog::leader_epoch() const {
    if (!log_.is_active()) return std::nullopt;
    return log_.state().epoch;
}

}  // namespace glasslog::metadata
