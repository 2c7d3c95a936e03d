// Leader elections: after a broker has changed, on request, and periodically. Sources: KIP-460,
// KIP-966; docs/explanation/controller.md, "Elections".

#include "core/base/check.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::ElectionType;
using protocol::ElectLeadersRequest;
using protocol::ElectLeadersResponse;
using protocol::WireError;

// Calls visit(index, partition) for each partition until it returns false.
template <typename Visit>
bool for_each_partition(const Topic& topic, Visit visit) {
    for (std::size_t at = 0; at < topic.partitions.size(); ++at) {
        const PartitionIndex index(static_cast<std::int32_t>(at));
        if (!visit(index, topic.partitions[at])) return false;
    }
    return true;
}

// Without directory ids, the image does not show that the last member of the ISR has withdrawn.
// If it were elected, it would only withdraw again, and no other replica would ever get its turn.
NodeId withdrawn_member(const PartitionState& state, const LogComparison& comparison) {
    for (const ReportedLog& one : comparison.logs) {
        if (one.log.is_withdrawn && contains(state.isr, one.node)) return one.node;
    }
    return no_node;
}

// A sole replica has acknowledged all that it had, whatever its checkpoint says. If it is damaged,
// the logs that a reassignment has just added must not replace it. A new controller cannot know
// that one of them has been in sync, and leaves that decision to the operator.
// The scenarios `added-replica-does-not-replace` and `added-replica-in-sync-leads` check it.
void count_sole_replica_as_committed(const PartitionState& state, LogComparison& comparison) {
    const std::vector<NodeId> original = without(state.replicas, state.adding_replicas);
    if (original.size() != 1 || !comparison.witnesses.empty()) return;
    for (ReportedLog& one : comparison.logs) {
        if (one.node == original.front() && one.log.condition == protocol::LogCondition::incomplete)
            one.log.high_watermark = std::max(one.log.high_watermark, one.log.log_end);
    }
}

}  // namespace

// The controller must use the leaders' minimum. If it had 3 and they had 2, they would commit with
// the ISR {A, B} while C stays eligible without these records. Leaving out this node's own settings
// is only a second line of defence: add_elr_records() removes the values of single brokers, and
// broker_key_refusal() accepts no new ones.
std::int64_t Controller::min_isr(const Topic& topic) const {
    return topic_value(cluster_layers(), topic.name, settings::min_insync_replicas);
}

bool Controller::allows_unclean_election(const Topic& topic) const {
    return topic_value(cluster_layers(), topic.name, settings::unclean_leader_election_enable);
}

ChangeScope Controller::scope_of(const Topic& topic, ElectionKind kind) const {
    return {.image = image_,
            .rules = options_.rules,
            .has_elr = has_elr(),
            .min_isr = min_isr(topic),
            .election = kind,
            .presence = {}};
}

// Removes the leaving broker from the ISR of the affected partitions, and elects new leaders where
// necessary. All affected partitions must have a replica on the broker of `presence`.
void Controller::update_leaders(const Presence& presence,
                                const Affected& affected,
                                Records& records) const {
    const std::vector<NodeId> gone{presence.leaves, presence.unclean};
    const NodeId broker = std::max({presence.leaves, presence.returns, presence.unclean});
    for (const auto& mentioned : by_broker_.topics_of(broker)) {
        const Uuid& id = mentioned.first;
        const Topic* topic = image_.find_topic(id);
        CHECK(topic != nullptr, "the index has only topics of the image");
        std::optional<ChangeScope> scope;
        for_each_partition(*topic, [&](PartitionIndex index, const PartitionState& before) {
            if (!affected(before)) return true;
            if (!scope) {
                const bool is_unclean = allows_unclean_election(*topic);
                scope.emplace(
                    scope_of(*topic, is_unclean ? ElectionKind::unclean : ElectionKind::online));
                scope->presence = presence;
                scope->awaits_logs = true;
            }
            const PartitionTarget target{.isr = without(before.isr, gone)};
            auto change = change_partition({id, index}, before, target, *scope);
            if (change) records.emplace_back(std::move(*change));
            return true;
        });
    }
}

Controller::Outcome Controller::elect_leader(const Topic& topic,
                                             PartitionIndex index,
                                             ElectionKind kind,
                                             Records& records) const {
    const PartitionState* before = topic.find(index);
    if (before == nullptr) return {WireError::unknown_topic_or_partition, "unknown partition"};
    CHECK(!before->replicas.empty(), "{}-{} has replicas", topic.name, index);
    const bool is_preferred = kind == ElectionKind::preferred;
    const bool is_done =
        is_preferred ? before->leader == before->replicas.front() : before->leader != no_node;
    // This only selects the error code. choose_leader() keeps a valid leader even in an unclean
    // election, and asserts that.
    if (is_done) return {WireError::election_not_needed, "leader election not needed"};
    PartitionTarget target;
    const LogComparison comparison = compare_logs(topic, index);
    if (!is_preferred) target.most_complete = longest_available(comparison);
    // With safe defaults, brokers keep such replicas offline until an operator asks for this
    // election. The winner then reports its new directory.
    if (!is_preferred && has_lost_all_disks(image_, *before) &&
        config::has_safe_defaults(options_.file) && !allows_unclean_election(topic)) {
        const auto running = std::ranges::find_if(before->replicas, [this](NodeId node) {
            return is_active(image_, node);
        });
        if (running != before->replicas.end()) target.directory = {*running, unassigned_directory};
    }
    ChangeScope scope = scope_of(topic, kind);
    scope.presence.leaves = withdrawn_member(*before, comparison);
    auto change = change_partition({topic.id, index}, *before, target, scope);
    // A change need not be the election: it can also end a reassignment whose added replica has won
    // an unclean election. The scenario `election-that-only-ends-a-move` checks it. It can
    // also elect another replica than the preferred one, if the leader has withdrawn but stays the
    // last member of the ISR. The scenario `election-of-a-withdrawn-replica` checks that.
    const auto elects = [&] {
        const NodeId preferred = change->replicas.value_or(before->replicas).front();
        const bool has_new_leader = change->leader > no_node && change->leader != before->leader;
        return (has_new_leader && !is_preferred) || change->leader == preferred;
    };
    if (!change || !elects()) {
        return is_preferred ? Outcome{WireError::preferred_leader_not_available,
                                      "the preferred leader is not available"}
                            : Outcome{WireError::eligible_leaders_not_available,
                                      "no eligible leader is available"};
    }
    records.emplace_back(std::move(*change));
    return {};
}

namespace {

ElectLeadersResponse::Partition election_answer(PartitionIndex index,
                                                WireError error,
                                                std::optional<std::string> message) {
    ElectLeadersResponse::Partition answer;
    answer.partition_id = index;
    answer.error_code = error;
    answer.error_message = std::move(message);
    return answer;
}

// Answers an invalid election type with an error for the request and for each of its partitions.
ElectLeadersResponse unknown_election(const ElectLeadersRequest& request) {
    ElectLeadersResponse response;
    response.error_code = WireError::invalid_request;
    if (!request.topic_partitions) return response;
    const auto message =
        fmt::format("unknown election type {}", static_cast<int>(request.election_type));
    for (const auto& asked : *request.topic_partitions) {
        auto& answer = response.replica_election_results.emplace_back();
        answer.topic = asked.topic;
        for (const PartitionIndex index : asked.partitions) {
            answer.partition_result.push_back(
                election_answer(index, WireError::invalid_request, message));
        }
    }
    return response;
}

}  // namespace

template <>
Response Controller::decide(const ElectLeadersRequest& request,
                            const Moment& /*at*/,
                            Records& records) {
    const bool is_preferred = request.election_type == ElectionType::preferred;
    if (!is_preferred && request.election_type != ElectionType::unclean) {
        return unknown_election(request);
    }
    const ElectionKind kind = is_preferred ? ElectionKind::preferred : ElectionKind::unclean;
    ElectLeadersResponse response;
    if (!request.topic_partitions) {
        // The request means all partitions. The response omits those that need no election.
        image_.topics.for_each([&](const std::string& name, const TopicPtr& topic) {
            auto& answer = response.replica_election_results.emplace_back();
            answer.topic = name;
            for_each_partition(*topic, [&](PartitionIndex index, const PartitionState& /*state*/) {
                auto [error, message] = elect_leader(*topic, index, kind, records);
                if (error == WireError::election_not_needed) return true;
                answer.partition_result.push_back(
                    election_answer(index, error, std::move(message)));
                return true;
            });
        });
        return response;
    }
    std::set<std::pair<std::string_view, PartitionIndex>> elected;
    for (const auto& asked : *request.topic_partitions) {
        auto& answer = response.replica_election_results.emplace_back();
        answer.topic = asked.topic;
        const Topic* topic = image_.find_topic(asked.topic);
        for (const PartitionIndex index : asked.partitions) {
            // The message omits the name, because a request can have one long name and a million
            // partitions.
            Outcome outcome{WireError::unknown_topic_or_partition, "unknown topic"};
            // The image does not have the first election yet, so a second one would repeat its
            // record, and raise the leader epoch twice for one leader. The test
            // `ElectsOneLeaderForAPartitionThatIsListedTwice` checks it.
            if (elected.contains({asked.topic, index})) {
                outcome = {WireError::election_not_needed, "the partition is listed twice"};
            } else if (topic != nullptr) {
                outcome = elect_leader(*topic, index, kind, records);
            }
            if (outcome.error == WireError::none) elected.emplace(asked.topic, index);
            answer.partition_result.push_back(
                election_answer(index, outcome.error, std::move(outcome.message)));
        }
    }
    return response;
}

// Reports end with their leader epoch, because a leader can change the logs.
void Controller::note_changes(const Uuid& topic, const Topic* before, const Topic* after) {
    if (before == nullptr) return;
    for_each_partition(*before, [&](PartitionIndex index, const PartitionState& was) {
        const SoftState::Partition key{topic, index};
        const PartitionState* const is = after == nullptr ? nullptr : after->find(index);
        if (is != nullptr && is->partition_epoch == was.partition_epoch) return true;
        if (is == nullptr || is->leader_epoch != was.leader_epoch) soft_.reports.erase(key);
        if (is == nullptr || is->isr.size() > 1) {
            soft_.witnesses.erase(key);
            return true;
        }
        if (was.isr.size() > 1) soft_.witnesses[key] = was.isr;
        const auto known = soft_.witnesses.find(key);
        if (known == soft_.witnesses.end()) return true;
        std::vector<NodeId>& nodes = known->second;
        if (is->leader != no_node && !contains(nodes, is->leader)) nodes.push_back(is->leader);
        if (!contains_all(is->replicas, nodes)) soft_.witnesses.erase(known);
        return true;
    });
}

// A replica that lacks records, or cannot store any, must not keep others from being elected. In
// KRaft its lost directory takes it out of the ISR, but leaves it eligible.
std::optional<protocol::PartitionChangeRecord> Controller::withdrawal(
    const Topic& topic, NodeId sender, const protocol::LogReport& report) const {
    const PartitionState& before = *topic.find(report.partition_index);
    const bool was_lost = directory_of(before, sender) == lost_directory;
    // A broker whose disk was replaced before the upgrade to the ELR can become eligible by a clean
    // stop. Its directory is gone, so the partition would wait for it for ever.
    const bool has_other_log = !report.is_withdrawn && report.leader_epoch == before.leader_epoch &&
                               report.condition == protocol::LogCondition::complete && !was_lost &&
                               is_replica_offline(image_, before, sender);
    ChangeScope scope = scope_of(topic, ElectionKind::online);
    PartitionTarget target;
    if (options_.is_zookeeper_mode) {
        if (was_lost == report.is_withdrawn) return std::nullopt;
        target.directory = {sender, was_lost ? migrating_directory : lost_directory};
        if (report.is_withdrawn) target.doubted = sender;
    } else if (!has_directory_ids(image_)) {
        // No directory can be reported as lost, so only this takes the replica out of the ISR.
        // The last member stays in it, and only this elects it again after its repair.
        if (!contains(before.isr, sender)) return std::nullopt;
        if (!report.is_withdrawn && before.leader != no_node) return std::nullopt;
    } else if ((!was_lost && !has_other_log) ||
               !contains(before.eligible_leader_replicas, sender)) {
        return std::nullopt;
    }
    if (report.is_withdrawn || has_other_log) {
        scope.presence.unclean = sender;
        target.isr = without(before.isr, {sender});
    }
    auto change = change_partition({topic.id, report.partition_index}, before, target, scope);
    // Without a lost directory, the leader would take the replica back at once, because its last
    // Fetch was up to date. Naming the leader again raises the epoch, which voids that Fetch.
    const bool keeps_leader = before.leader != no_node && before.leader != sender;
    if (change && keeps_leader && !options_.is_zookeeper_mode && !has_directory_ids(image_) &&
        change->leader == protocol::leader_unchanged)
        change->leader = before.leader;
    return change;
}

LogComparison Controller::compare_logs(const Topic& topic, PartitionIndex index) const {
    const PartitionState& state = *topic.find(index);
    const auto reports = soft_.reports.find({topic.id, index});
    LogComparison comparison;
    if (reports == soft_.reports.end()) return comparison;
    for (const NodeId node : state.replicas) {
        const Broker* const broker = image_.find_broker(node);
        // An operator has unregistered this broker, because it never returns.
        if (broker == nullptr && !options_.is_zookeeper_mode) continue;
        const auto entry = reports->second.entries.find(node);
        if (broker == nullptr || entry == reports->second.entries.end() ||
            entry->second.sender != broker->epoch) {
            comparison.silent.push_back(node);
            continue;
        }
        const protocol::LogReport& log = entry->second.log;
        const bool is_online = !log.is_withdrawn && !is_replica_offline(image_, state, node);
        comparison.logs.push_back({node, log, is_online && is_active(image_, node)});
        // A replica with bad batches stays withdrawn while another one is in the ISR. If it counted
        // as the most complete log, nobody would ever be elected.
        if (log.is_withdrawn && log.condition == protocol::LogCondition::complete &&
            !without(state.isr, {node}).empty())
            comparison.logs.back().log.condition = protocol::LogCondition::incomplete;
    }
    const auto witnesses = soft_.witnesses.find({topic.id, index});
    if (witnesses != soft_.witnesses.end()) comparison.witnesses = witnesses->second;
    if (state.last_known_elr.size() == 1) comparison.last_leader = state.last_known_elr.front();
    comparison.min_isr = min_isr(topic);
    count_sole_replica_as_committed(state, comparison);
    return comparison;
}

// Brokers repeat their reports, so each one decides again whether the wait is over.
void Controller::take_report(NodeId sender,
                             const protocol::LogReport& report,
                             Instant now,
                             Records& records) {
    const PartitionRef which{report.topic_id, report.partition_index};
    const PartitionState* const state = image_.find_partition(which.topic, which.index);
    if (state == nullptr || !contains(state->replicas, sender) || state->replicas.size() == 1)
        return;
    const Topic& topic = *image_.find_topic(which.topic);
    if (auto change = withdrawal(topic, sender, report)) {
        records.emplace_back(std::move(*change));
        return;
    }
    // Naming the leader again raises the epoch.
    if (report.is_withdrawn && state->leader != no_node &&
        state->leader_epoch == report.epoch_to_end) {
        protocol::PartitionChangeRecord fence;
        fence.topic_id = which.topic;
        fence.partition_id = which.index;
        fence.leader = state->leader;
        records.emplace_back(std::move(fence));
    }
    if (state->leader != no_node || state->leader_epoch != report.leader_epoch ||
        report.epochs.size() > protocol::LogReport::epoch_count_max ||
        options_.rules.recovery != RecoveryRule::most_complete_log)
        return;
    ReportedLogs& reported =
        soft_.reports.try_emplace({which.topic, which.index}, ReportedLogs{now, {}}).first->second;
    reported.entries[sender] = {image_.find_broker(sender)->epoch, report};
    LogComparison comparison = compare_logs(topic, which.index);
    comparison.waited = now - reported.since;
    // A topic that allows unclean elections waits only for the brokers that are running.
    const bool is_unclean = allows_unclean_election(topic);
    const auto is_running = [this](NodeId node) { return is_active(image_, node); };
    if (is_unclean && comparison.waited < repair_patience &&
        std::ranges::any_of(comparison.silent, is_running))
        return;
    const NodeId winner = is_unclean ? longest_available(comparison) : most_complete(comparison);
    const bool is_in_doubt = without(state->isr, state->last_known_elr).empty() &&
                             state->eligible_leader_replicas.empty();
    // In ZooKeeper mode an empty ISR says that all replicas have lost their disks (Plan::settle).
    const bool needs_operator = options_.is_zookeeper_mode && state->isr.empty() &&
                                config::has_safe_defaults(options_.file);
    if (winner == no_node || (!is_unclean && (!is_in_doubt || needs_operator))) return;
    ChangeScope scope = scope_of(topic, is_unclean ? ElectionKind::unclean : ElectionKind::online);
    scope.presence.leaves = withdrawn_member(*state, comparison);
    auto change = change_partition(which, *state, {.most_complete = winner}, scope);
    if (change) records.emplace_back(std::move(*change));
}

// Moves leadership back to the preferred leaders that are alive and in sync.
void Controller::move_leaders_back(Records& records) const {
    for (const auto& lacking : by_broker_.without_preferred_leader()) {
        const Topic* const topic = image_.find_topic(lacking.first);
        for_each_partition(*topic, [&](PartitionIndex index, const PartitionState& state) {
            if (records.size() >= options_.elections_per_pass_max) return false;
            if (state.leader == no_node || state.leader == state.replicas.front()) return true;
            if (is_avoided(state.replicas.front())) return true;
            ignore(elect_leader(*topic, index, ElectionKind::preferred, records),
                   "the next pass retries");
            return true;
        });
    }
    CHECK(records.size() <= options_.elections_per_pass_max);
}

void Controller::elect_uncleanly(Records& records) const {
    for (const auto& lacking : by_broker_.without_preferred_leader()) {
        const Topic* const topic = image_.find_topic(lacking.first);
        std::optional<bool> is_allowed;
        for_each_partition(*topic, [&](PartitionIndex index, const PartitionState& state) {
            if (records.size() >= options_.elections_per_pass_max) return false;
            if (state.leader != no_node) return true;
            if (!is_allowed) is_allowed = allows_unclean_election(*topic);
            // An unclean election can lose committed records, so without the topic's consent the
            // partition stays offline. The test `ElectsUncleanlyOnlyIfEnabled` checks it.
            if (!*is_allowed) return false;
            ignore(elect_leader(*topic, index, ElectionKind::unclean, records),
                   "the next pass retries");
            return true;
        });
    }
    CHECK(records.size() <= options_.elections_per_pass_max);
}

}  // namespace glasslog::metadata
