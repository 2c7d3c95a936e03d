#include "core/client/operations/operation_runner.hpp"

#include "core/base/byte_count.hpp"

#include <fmt/format.h>

namespace glasslog::client::operations {

namespace {

using Outcome = Expected<void, ClientError>;

// A plan can be outdated when it arrives, so one refusal is not final.
constexpr int refusal_count_max = 5;
constexpr std::size_t altered_topic_count_max = 1'000;

Outcome first_refusal(const Expected<PartitionResults, ClientError>& results) {
    if (!results) return Unexpected{results.error()};
    for (const auto& [partition, result] : *results) {
        if (result.error != protocol::WireError::none)
            return Unexpected{refused(result.error, partition.text() + ": " + result.message)};
    }
    return {};
}

}  // namespace

std::string text_of(const actions::Wait& wait) {
    using enum actions::Wait::For;
    const std::string partition = wait.partition.text();
    const std::string partitions =
        wait.count > 1 ? fmt::format("{} and {} more", partition, wait.count - 1) : partition;
    switch (wait.what) {
        case controller:
            return "waiting for an active controller";
        case agreement:
            return "waiting for the brokers to agree on the metadata";
        case broker:
            return fmt::format("waiting for broker {}, which is down", wait.node);
        case voter:
            return fmt::format("waiting for controller {}, which is down or behind", wait.node);
        case in_sync:
            return fmt::format("waiting for the in-sync replicas of {}; broker {} is behind",
                               partitions,
                               wait.node);
        case copies:
            return fmt::format("moving {}: {} left to copy",
                               partitions,
                               byte_count_text(wait.bytes));
        case hidden_replica:
            return fmt::format(
                "waiting for {} on broker {}, which is being deleted or which you may not describe",
                partition,
                wait.node);
        case restart:
            return fmt::format("waiting for node {} to restart", wait.node);
    }
    return {};
}

std::string text_of(const TooFewBrokers& lack) {
    return fmt::format("{} needs a broker for each of {} replicas, and would have {}",
                       lack.partition.text(),
                       lack.replica_count,
                       lack.broker_count);
}

OperationRunner::OperationRunner(const runtime::Runtime& runtime,
                                 const ClusterConfig& config,
                                 Operation& operation,
                                 RunnerOptions options)
    : runtime_(runtime),
      operation_(operation),
      options_(std::move(options)),
      admin_(runtime, config),
      inspector_(admin_.cluster()) {}

void OperationRunner::run(ClientDone<void> done) {
    done_ = std::move(done);
    deadline_ = runtime_.clock.now() + options_.patience;
    inspect();
}

void OperationRunner::inspect() {
    inspector_.inspect([this](const Expected<Inspection, ClientError>& now) { decide(now); });
}

void OperationRunner::decide(const Expected<Inspection, ClientError>& now) {
    if (!now) return end_action(Unexpected{now.error()});
    if (now->controller_error && !is_retriable(*now->controller_error))
        return end_action(Unexpected{*now->controller_error});
    action_ = now->controller_error ? actions::Wait{actions::Wait::For::controller}
                                    : operation_.next(*now);
    options_.observe(action_);
    std::visit([this](const auto& action) { this->carry_out(action); }, action_);
}

ClientDone<void> OperationRunner::then_end_action() {
    return [this](const Outcome& outcome) { end_action(outcome); };
}

void OperationRunner::end_action(const Outcome& outcome) {
    const Instant now = runtime_.clock.now();
    if (outcome) {
        operation_.confirm(action_);
        deadline_ = now + options_.patience;
        least_left_.clear();
        refusal_count_ = 0;
    } else if (now >= deadline_ ||
               (!is_retriable(outcome.error()) && ++refusal_count_ == refusal_count_max)) {
        return done_(outcome);
    }
    timer_ = runtime_.executor.at(now + options_.interval, [this] { inspect(); });
}

void OperationRunner::carry_out(const actions::Wait& wait) {
    const Instant now = runtime_.clock.now();
    const std::pair left(wait.count, wait.bytes);
    const auto [least, is_new] = least_left_.emplace(wait.what, left);
    if (is_new || left < least->second) {
        least->second = left;
        deadline_ = now + options_.patience;
    }
    if (now >= deadline_)
        return done_(Unexpected{
            ClientError{.cause = Cause::closed, .detail = "no progress while " + text_of(wait)}});
    timer_ = runtime_.executor.at(now + options_.interval, [this] { inspect(); });
}

void OperationRunner::carry_out(const actions::Cordon& cordon) {
    using protocol::ConfigOperation;
    ReplicaAdmin::ConfigChange change;
    change.resource_type = protocol::ConfigResourceType::broker;
    change.resource_name = fmt::format("{}", cordon.broker);
    change.configs.push_back(
        {.name = settings::cordoned_log_dirs.key,
         .config_operation = cordon.is_on ? ConfigOperation::set : ConfigOperation::remove,
         .value = cordon.is_on ? std::optional<std::string>("*") : std::nullopt});
    if (cordon.is_down) return admin_.alter_topics({change}, then_end_action());
    admin_.alter_broker(cordon.broker, change, then_end_action());
}

// Sends one request, and calls itself with the rest.
void OperationRunner::carry_out(actions::Move move) {
    const auto then_rest = [&] {
        return [this, rest = std::move(move)](const Outcome& outcome) mutable {
            if (!outcome) return end_action(outcome);
            carry_out(std::move(rest));
        };
    };
    if (auto& brokers = move.throttle.brokers; !brokers.empty()) {
        const auto first = brokers.extract(brokers.begin());
        return admin_.alter_broker(first.key(), first.mapped(), then_rest());
    }
    if (auto& topics = move.throttle.topics; !topics.empty()) {
        std::vector<ReplicaAdmin::ConfigChange> some;
        for (; !topics.empty() && some.size() < altered_topic_count_max; topics.pop_back())
            some.push_back(std::move(topics.back()));
        return admin_.alter_topics(some, then_rest());
    }
    if (move.targets.empty()) return end_action({});
    admin_.reassign(
        move.targets,
        [this](const Expected<PartitionResults, ClientError>& results) {
            end_action(first_refusal(results));
        },
        ReplicaCount::stays);
}

// A preferred leader that cannot lead now is left to the controller's own rebalancing.
void OperationRunner::carry_out(actions::ElectPreferred) {
    admin_.elect_leaders(protocol::ElectionType::preferred,
                         std::nullopt,
                         [this](const Expected<PartitionResults, ClientError>& results) {
                             end_action(results ? Outcome() : Unexpected{results.error()});
                         });
}

void OperationRunner::carry_out(const actions::Unregister& order) {
    admin_.unregister_broker(order.broker, then_end_action());
}

void OperationRunner::carry_out(const actions::Restart& order) {
    options_.restart(order, [this](const Outcome& outcome) {
        if (!outcome) return done_(outcome);
        end_action(outcome);
    });
}

void OperationRunner::carry_out(actions::Finish) {
    done_(Outcome());
}

void OperationRunner::carry_out(const TooFewBrokers& lack) {
    done_(Unexpected{ClientError{.cause = Cause::closed, .detail = text_of(lack)}});
}

}  // namespace glasslog::client::operations
