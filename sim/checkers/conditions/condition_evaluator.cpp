#include "sim/checkers/conditions/condition_evaluator.hpp"

#include "core/base/check.hpp"
#include "core/timeline/snapshot/snapshot.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/guest.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "sim/checkers/conditions/condition_table.hpp"
#include "sim/properties/server_files.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

bool compare(std::int64_t left, Relation relation, std::int64_t right) {
    switch (relation) {
        case Relation::equal:
            return left == right;
        case Relation::unequal:
            return left != right;
        case Relation::less:
            return left < right;
        case Relation::at_most:
            return left <= right;
        case Relation::more:
            return left > right;
        case Relation::at_least:
            return left >= right;
        case Relation::in:
        case Relation::not_in:
            break;
    }
    return false;
}

// The meaning of a function that yields a node assumes that there is one: a partition without a
// leader has not kept its leader.
bool meaning_applies(const ConditionRow& row,
                     const Comparison& comparison,
                     std::optional<std::int64_t> left) {
    if (row.function.yields == Yields::node && left == no_node.value()) return false;
    const FalseMeaning& meaning = row.if_false;
    if (meaning.pattern == nullptr || meaning.relation != comparison.relation) return false;
    const auto* const number = std::get_if<Number>(&comparison.right);
    return !meaning.right || (number != nullptr && number->value == *meaning.right);
}

trace::kinds::Affected affected_by(const Call& call) {
    const Subject subject = find_condition_row(call.function)->function.subject;
    if (subject == Subject::partition) return {.partition = call.argument};
    if (subject == Subject::group || subject == Subject::queue) return {.group = call.argument};
    if (subject == Subject::server || subject == Subject::znode || subject == Subject::node)
        return {};
    return {.client = call.argument};
}

// Completes a mismatch whose comparison and values are set.
void interpret(Mismatch& mismatch, const Comparison& comparison, std::optional<std::int64_t> left) {
    const auto* const call = std::get_if<Call>(&comparison.left);
    const ConditionRow* const row = call == nullptr ? nullptr : find_condition_row(call->function);
    if (call != nullptr) mismatch.affected = affected_by(*call);
    if (!comparison.set.empty()) {
        mismatch.meaning =
            phrase("expected %1, but the left side was %2", mismatch.comparison, mismatch.found);
    } else if (row != nullptr && meaning_applies(*row, comparison, left)) {
        const FalseMeaning& known = row->if_false;
        mismatch.meaning = {known.pattern, {call->argument, mismatch.found, mismatch.wanted}};
        mismatch.is_damage = known.is_damage;
    } else {
        mismatch.meaning = phrase("expected %1, but the left side was %2 and the right side %3",
                                  mismatch.comparison,
                                  mismatch.found,
                                  mismatch.wanted);
    }
}

}  // namespace

trace::AnyKind decode_if_relevant(const trace::Event& event) {
    const trace::KindType* const type = trace::find_kind(event.kind.value());
    if (type == nullptr || type->facts.level > trace::Level::state) return {};
    return trace::decode(event);
}

bool ConditionEvaluator::see(NodeId node, const trace::AnyKind& kind) {
    const bool is_of_group = shares_.see(node, kind) || groups_.see(node, kind);
    const bool is_of_ensemble = ensemble_.see(node, kind);
    return see_server(node, kind) || see_transactions(node, kind) || see_tiers(node, kind) ||
           see_damage(kind) || is_of_group || is_of_ensemble ||
           kind.is<trace::kinds::GuestPrinted>();
}

bool ConditionEvaluator::see_server(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::LogOpened& e) {
            PartitionValues& values = partitions_[partition_text(e)].replicas[node];
            values.log_start = e.log_start.value();
            values.local_start = 0;
            values.log_end = e.log_end.value();
            // The broker may have been down while a former topic of this name was deleted.
            values.high_watermark = std::min(values.high_watermark, values.log_end);
            values.synced = e.log_end.value();
            values.held_at = -1;
        },
        [&](const kinds::RecoveryCut& e) {
            PartitionValues& values = partitions_[partition_text(e)].replicas[node];
            ++values.cuts;
            values.cut_bytes += e.bytes;
        },
        [&](const kinds::RecoveryFinished& e) {
            ++partitions_[partition_text(e)].replicas[node].recoveries;
        },
        [&](const kinds::BatchAppended& e) {
            partitions_[partition_text(e)].replicas[node].log_end = e.last.value() + 1;
        },
        [&](const kinds::LogSynced& e) {
            partitions_[partition_text(e)].replicas[node].synced = e.upto.value();
        },
        [&](const kinds::HighWatermarkMoved& e) {
            partitions_[partition_text(e)].replicas[node].high_watermark = e.to.value();
        },
        [&](const kinds::LogStartMoved& e) {
            partitions_[partition_text(e)].replicas[node].log_start = e.to.value();
        },
        [&](const kinds::LogTruncated& e) {
            PartitionValues& values = partitions_[partition_text(e)].replicas[node];
            values.log_end = e.to.value();
            values.synced = e.to.value();
            // After an unclean election a truncation can lower the high watermark, as in Kafka's
            // UnifiedLog.truncateTo, and no HighWatermarkMoved follows.
            values.high_watermark = std::min(values.high_watermark, values.log_end);
        },
        [&](const kinds::SegmentsCompacted& e) {
            PartitionValues& values = partitions_[partition_text(e)].replicas[node];
            ++values.compactions;
            values.compacted += e.removed_records;
        },
        [&](const kinds::LeaderChanged& e) { partitions_[partition_text(e)].see_leader(e); },
        // The topic may have been deleted, and a new one with its name begins at epoch 0.
        [&](const kinds::PartitionDeleted& e) {
            ReplicatedPartition& partition = partitions_[partition_text(e)];
            partition.replicas.erase(node);
            partition.leader_epoch = no_leader_epoch;
        },
        [&](const kinds::TopicCreated& e) { see_topic(e); },
        [&](const kinds::IsrChanged& e) { partitions_[partition_text(e)].isr = e.isr.items(); },
        [&](const kinds::QuorumRoleChanged& e) {
            QuorumMemberValues& values = members_[node];
            values.epoch = e.epoch.value();
            if (e.role == trace::QuorumRole::prospective || e.role == trace::QuorumRole::candidate)
                ++values.elections;
        },
        [&](const kinds::QuorumCommitted& e) { members_[node].committed = e.to.value(); },
        // Values that are read from the nodes may change at these events.
        [](const kinds::LogLine&) {},
        [](const kinds::MetadataCommitted&) {},
        [](const kinds::NodeCrashed&) {},
        [](const kinds::NodeStopped&) {});
}

// The replicas of a former topic can all become strays, which no PartitionDeleted announces. Every
// node reports the new topic, and does so again after a restart.
void ConditionEvaluator::see_topic(const kinds::TopicCreated& topic) {
    if (!topic_ids_.insert(topic.id).second) return;
    for (std::int32_t index = 0; index < topic.partitions; ++index) {
        const auto former =
            partitions_.find(TopicPartition{topic.topic, PartitionIndex(index)}.text());
        if (former != partitions_.end()) former->second.leader_epoch = no_leader_epoch;
    }
}

bool ConditionEvaluator::see_transactions(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::MarkerAppended& e) {
            ++partitions_[partition_text(e)].replicas[node].markers;
        },
        [&](const kinds::LastStableOffsetMoved& e) {
            partitions_[partition_text(e)].replicas[node].held_at = e.is_held ? e.to.value() : -1;
        });
}

bool ConditionEvaluator::see_damage(const trace::AnyKind& kind) {
    const auto count = [this](const std::string& path, std::int64_t ReplicatedPartition::* sum) {
        if (const auto name = partition_in_path(path)) ++(partitions_[name->text()].*sum);
    };
    return kind.match(
        [&](const kinds::DamageFound& e) { count(e.path, &ReplicatedPartition::damage_reports); },
        [&](const kinds::DamageRepaired& e) { count(e.path, &ReplicatedPartition::repairs); });
}

bool ConditionEvaluator::see_tiers(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::SegmentCopied& e) {
            partitions_[partition_text(e)].copied_end = e.upto.value();
        },
        [&](const kinds::LocalStartMoved& e) {
            partitions_[partition_text(e)].replicas[node].local_start = e.to.value();
        },
        [&](const kinds::StartedFromStore& e) {
            ReplicatedPartition& partition = partitions_[partition_text(e)];
            ++partition.starts_from_store;
            partition.replicas[node].log_start = e.log_start.value();
            partition.replicas[node].local_start = e.local_start.value();
            // The store has only committed records, and no HighWatermarkMoved follows.
            partition.replicas[node].high_watermark = e.local_start.value();
        },
        [&](const kinds::RemoteRead& e) { ++partitions_[partition_text(e)].remote_reads; },
        [](const kinds::RemoteSegmentDeleted&) {});
}

void ReplicatedPartition::see_leader(const kinds::LeaderChanged& change) {
    if (change.leader_epoch < leader_epoch) return;
    leader_epoch = change.leader_epoch;
    leader = change.leader;
    if (leader != no_node) last_leader = leader;
}

PartitionValues ConditionEvaluator::partition(const std::string& name) const {
    const auto found = partitions_.find(name);
    if (found == partitions_.end()) return {};
    const ReplicatedPartition& partition = found->second;
    const auto leader = partition.replicas.find(partition.last_leader);
    PartitionValues values;
    if (leader != partition.replicas.end()) values = leader->second;
    values.recoveries = values.cuts = values.cut_bytes = 0;
    for (const auto& [node, replica] : partition.replicas) {
        values.recoveries += replica.recoveries;
        values.cuts += replica.cuts;
        values.cut_bytes += replica.cut_bytes;
    }
    values.leader = partition.leader.value();
    const std::vector<NodeId> following = followers(name);
    if (!following.empty()) values.follower = following.front().value();
    values.isr = std::ssize(partition.isr);
    return values;
}

std::vector<NodeId> ConditionEvaluator::followers(const std::string& partition) const {
    std::vector<NodeId> nodes;
    const auto found = partitions_.find(partition);
    if (found == partitions_.end()) return nodes;
    for (const auto& [node, replica] : found->second.replicas) {
        if (node != found->second.leader) nodes.push_back(node);
    }
    return nodes;
}

void ConditionEvaluator::reads(const std::string& consumer, TopicPartition partition) {
    reading_[consumer].push_back(std::move(partition));
}

std::int64_t ConditionEvaluator::behind(const std::string& consumer) const {
    const auto partitions = reading_.find(consumer);
    const auto mine = history_.consumers().find(consumer);
    std::int64_t sum = 0;
    if (partitions == reading_.end()) return 0;
    for (const TopicPartition& partition : partitions->second) {
        std::int64_t next = 0;
        if (mine != history_.consumers().end()) {
            const auto position = mine->second.next.find(partition);
            if (position != mine->second.next.end()) next = position->second.value();
        }
        sum += std::max<std::int64_t>(0, this->partition(partition.text()).log_end - next);
    }
    return sum;
}

void ConditionEvaluator::coordinates(const std::string& writer, PartitionIndex partition) {
    state_partitions_[writer] = fmt::format("__transaction_state-{}", partition);
}

PartitionValues ConditionEvaluator::transaction_state(const std::string& writer) const {
    return partition(state_partitions_.at(writer));
}

QueueCounts ConditionEvaluator::queue(const std::string& share_group) const {
    return shares_.counts(share_group, [this](const std::string& name) {
        return Offset(partition(name).high_watermark);
    });
}

std::int64_t ConditionEvaluator::call(const Call& call,
                                      const std::map<std::string, std::int64_t>& bound) const {
    const ConditionRow* const row = find_condition_row(call.function);
    CHECK(row != nullptr, "{}", call.function);
    const Subject subject = row->function.subject;
    const bool needs_node = subject == Subject::server || subject == Subject::zookeeper_client ||
                            subject == Subject::opener;
    // A role such as `controller` has no value while no node plays it.
    const auto node = bound.find(call.argument);
    if (node == bound.end())
        return needs_node ? -1 : row->evaluate({*this, call.argument, no_node});
    const NodeId id(static_cast<std::int32_t>(node->second));
    return row->evaluate({*this, call.argument, id, call.text});
}

std::optional<std::int64_t> ConditionEvaluator::value(
    const Term& term, const std::map<std::string, std::int64_t>& bound) const {
    if (const auto* number = std::get_if<Number>(&term)) return number->value;
    if (const auto* name = std::get_if<Name>(&term)) {
        const auto found = bound.find(name->name);
        if (found == bound.end()) return std::nullopt;
        return found->second;
    }
    return call(std::get<Call>(term), bound);
}

bool ConditionEvaluator::holds(const Condition& condition,
                               const std::map<std::string, std::int64_t>& bound) const {
    return std::ranges::all_of(condition, [&](const Comparison& comparison) {
        if (!comparison.set.empty()) return holds_for_set(comparison, bound);
        const auto left = value(comparison.left, bound);
        const auto right = value(comparison.right, bound);
        return left && right && compare(*left, comparison.relation, *right);
    });
}

bool ConditionEvaluator::holds_for_set(const Comparison& comparison,
                                       const std::map<std::string, std::int64_t>& bound) const {
    std::set<std::int64_t> right;
    for (const Term& term : comparison.set) {
        const auto element = value(term, bound);
        if (!element) return false;
        right.insert(*element);
    }
    if (comparison.relation == Relation::in || comparison.relation == Relation::not_in) {
        const auto left = value(comparison.left, bound);
        return left && right.contains(*left) == (comparison.relation == Relation::in);
    }
    std::set<std::int64_t> isr;
    const auto partition = partitions_.find(std::get<Call>(comparison.left).argument);
    if (partition == partitions_.end()) return false;
    for (const NodeId member : partition->second.isr)
        isr.insert(member.value());
    return (isr == right) == (comparison.relation == Relation::equal);
}

std::optional<Mismatch> ConditionEvaluator::mismatch(
    const Condition& condition, const std::map<std::string, std::int64_t>& bound) const {
    const auto text_of = [&](const Term& term) {
        const std::optional<std::int64_t> number = value(term, bound);
        return number ? std::to_string(*number) : std::string("unknown");
    };
    for (const Comparison& comparison : condition) {
        if (holds({comparison}, bound)) continue;
        Mismatch first;
        first.comparison = print({comparison});
        first.found = text_of(comparison.left);
        if (comparison.set.empty()) first.wanted = text_of(comparison.right);
        interpret(first, comparison, value(comparison.left, bound));
        return first;
    }
    return std::nullopt;
}

std::string Mismatch::text() const {
    const std::string left = fmt::format("{}, but the left side was {}", comparison, found);
    return wanted.empty() ? left : left + " and the right side " + wanted;
}

}  // namespace glasslog::sim
