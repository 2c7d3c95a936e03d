#include "sim/checkers/condition_evaluator.hpp"

#include "core/timeline/snapshot/snapshot.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "sim/checkers/tiers.hpp"
#include "sim/language/parser/step_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

namespace glasslog::sim {
namespace {

namespace kinds = trace::kinds;

constexpr std::array relevant{
    kinds::NodeStarted::kind.number,        kinds::NodeCrashed::kind.number,
    kinds::NodeStopped::kind.number,        kinds::LogOpened::kind.number,
    kinds::RecoveryCut::kind.number,        kinds::RecoveryFinished::kind.number,
    kinds::BatchAppended::kind.number,      kinds::LogSynced::kind.number,
    kinds::HighWatermarkMoved::kind.number, kinds::LogStartMoved::kind.number,
    kinds::LogTruncated::kind.number,       kinds::LeaderChanged::kind.number,
    kinds::IsrChanged::kind.number,         kinds::MetadataCommitted::kind.number,
    kinds::QuorumRoleChanged::kind.number,  kinds::QuorumVoteAnswered::kind.number,
    kinds::QuorumCommitted::kind.number,    kinds::RecordConsumed::kind.number,
    kinds::GroupChanged::kind.number,       kinds::GroupLoaded::kind.number,
    kinds::MemberJoined::kind.number,       kinds::MemberAssigned::kind.number,
    kinds::MemberRemoved::kind.number,      kinds::OffsetCommitted::kind.number,
    kinds::CommitRefused::kind.number,      kinds::PartitionsChanged::kind.number,
    kinds::ReadingResumed::kind.number,     kinds::RecordProcessed::kind.number,
    kinds::CommitAnswered::kind.number,     kinds::LogLine::kind.number,
    kinds::MarkerAppended::kind.number,     kinds::LastStableOffsetMoved::kind.number,
    kinds::OffsetPending::kind.number,      kinds::SegmentsCompacted::kind.number,
    kinds::DiskFailed::kind.number,         kinds::PartitionDeleted::kind.number,
    kinds::ZnodeChanged::kind.number,       kinds::ZnodeWriteRejected::kind.number,
    kinds::SessionChanged::kind.number,     kinds::WatchFired::kind.number,
    kinds::SessionSeen::kind.number,        kinds::RoleClaimed::kind.number,
    kinds::TokenChecked::kind.number,       kinds::ShareLoaded::kind.number,
    kinds::ShareChanged::kind.number,       kinds::WorkReported::kind.number,
    kinds::SegmentCopied::kind.number,      kinds::RemoteSegmentDeleted::kind.number,
    kinds::LocalStartMoved::kind.number,    kinds::RemoteRead::kind.number,
    kinds::StartedFromStore::kind.number};

// Indexed by kind number; the last entry stands for all higher numbers.
constexpr auto is_relevant = [] {
    std::array<bool, 512> flags{};
    for (const std::uint16_t number : relevant)
        flags[number] = true;
    return flags;
}();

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

std::int64_t key_count(const ConsumerHistory& consumer) {
    std::int64_t sum = 0;
    for (const auto& [partition, table] : consumer.tables)
        sum += std::ssize(table);
    return sum;
}

// See ScenarioSecurity::counts().
std::int64_t count_of(const Call& call, const std::map<std::string, std::int64_t>& bound) {
    const auto node = bound.find(call.argument);
    if (node == bound.end()) return -1;
    const auto count = bound.find(fmt::format("{} {}", call.function, node->second));
    return count == bound.end() ? 0 : count->second;
}

std::int64_t total_of(const ConsumerHistory& consumer) {
    std::int64_t sum = 0;
    for (const auto& [key, number] : consumer.numbers)
        sum += number;
    return sum;
}

}  // namespace

trace::AnyKind decode_if_relevant(const trace::Event& event) {
    if (!is_relevant[std::min<std::size_t>(event.kind.value(), is_relevant.size() - 1)]) return {};
    return trace::decode(event);
}

bool ConditionEvaluator::see(NodeId node, const trace::AnyKind& kind) {
    const bool is_of_group = shares_.see(node, kind) || groups_.see(node, kind);
    const bool is_of_ensemble = ensemble_.see(node, kind);
    return see_server(node, kind) || see_transactions(node, kind) || see_tiers(node, kind) ||
           is_of_group || is_of_ensemble;
}

bool ConditionEvaluator::see_server(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::LogOpened& e) {
            PartitionValues& values = partitions_[partition_text(e)].replicas[node];
            values.log_start = e.log_start.value();
            values.local_start = 0;
            values.log_end = e.log_end.value();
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

bool ConditionEvaluator::see_transactions(NodeId node, const trace::AnyKind& kind) {
    return kind.match(
        [&](const kinds::MarkerAppended& e) {
            ++partitions_[partition_text(e)].replicas[node].markers;
        },
        [&](const kinds::LastStableOffsetMoved& e) {
            partitions_[partition_text(e)].replicas[node].held_at = e.is_held ? e.to.value() : -1;
        });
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
        },
        [&](const kinds::RemoteRead& e) { ++partitions_[partition_text(e)].remote_reads; },
        [](const kinds::RemoteSegmentDeleted&) {});
}

std::optional<std::int64_t> ConditionEvaluator::of_tiers(const Call& call) const {
    if (call.function == "disk-bytes") return disk_bytes(*world_, call.argument);
    if (call.function == "store-bytes") return store_bytes(*world_, call.argument);
    const auto found = partitions_.find(call.argument);
    const bool is_known = found != partitions_.end();
    if (call.function == "copied-end") return is_known ? found->second.copied_end : 0;
    if (call.function == "remote-reads") return is_known ? found->second.remote_reads : 0;
    if (call.function == "starts-from-store") return is_known ? found->second.starts_from_store : 0;
    return std::nullopt;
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

std::int64_t ConditionEvaluator::of_partition(const std::string& function,
                                              const PartitionValues& values) const {
    if (function == "log-start") return values.log_start;
    if (function == "local-start") return std::max(values.log_start, values.local_start);
    if (function == "log-end") return values.log_end;
    if (function == "high-watermark") return values.high_watermark;
    if (function == "last-stable")
        return values.held_at >= 0 ? values.held_at : values.high_watermark;
    if (function == "markers") return values.markers;
    if (function == "synced") return values.synced;
    if (function == "leader") return values.leader;
    if (function == "follower") return values.follower;
    if (function == "isr") return values.isr;
    if (function == "recoveries") return values.recoveries;
    if (function == "recovery-cuts") return values.cuts;
    if (function == "compactions") return values.compactions;
    if (function == "compacted") return values.compacted;
    CHECK(function == "cut-bytes", "{}", function);
    return values.cut_bytes;
}

std::int64_t ConditionEvaluator::of_member(const Call& call,
                                           const std::map<std::string, std::int64_t>& bound) const {
    const auto node = bound.find(call.argument);
    if (node == bound.end()) return -1;
    if (call.function == "metadata-version") {
        const auto level = bound.find(fmt::format("metadata-version {}", node->second));
        return level == bound.end() ? -1 : level->second;
    }
    const NodeId id(static_cast<std::int32_t>(node->second));
    if (call.function == "led-by" || call.function == "in-sync-on")
        return of_broker(call.function, id);
    const auto found = members_.find(id);
    const QuorumMemberValues values =
        found == members_.end() ? QuorumMemberValues() : found->second;
    if (call.function == "epoch") return values.epoch;
    if (call.function == "elections") return values.elections;
    // A follower receives the high watermark before it has written the records below it.
    const auto log = partitions_.find("__cluster_metadata-0");
    if (log == partitions_.end() || !log->second.replicas.contains(id)) return values.committed;
    return std::min(values.committed, log->second.replicas.at(id).log_end);
}

std::int64_t ConditionEvaluator::of_broker(const std::string& function, NodeId broker) const {
    return std::ranges::count_if(partitions_, [&](const auto& entry) {
        const auto& [name, partition] = entry;
        if (name.starts_with("__")) return false;
        if (function == "led-by") return partition.leader == broker;
        return std::ranges::count(partition.isr, broker) > 0;
    });
}

std::int64_t ConditionEvaluator::of_group(const std::string& function,
                                          const GroupRecord& group) const {
    const CoordinatorView& view = group.newest();
    const auto is_idle = [](const auto& entry) { return entry.second.partitions.empty(); };
    if (function == "coordinator") return partition(group.offsets_partition).leader;
    if (function == "members") return std::ssize(view.members);
    if (function == "idle") return std::ranges::count_if(view.members, is_idle);
    if (function == "generation") return view.generation;
    if (function == "stable") return view.is_stable ? 1 : 0;
    if (function == "refused-commits") return group.refused;
    if (function == "processed-twice") return group.repeated;
    std::int64_t sum = 0;
    for (const auto& [name, one] : group.partitions) {
        const std::int64_t committed = std::max(Offset(0), view.committed(name)).value();
        if (function == "offsets") sum += committed;
        if (function == "lag")
            sum += std::max(partition(name).high_watermark, committed) - committed;
        if (function == "processed") sum += std::ssize(one.processed);
        if (function == "skipped") sum += group.skipped(name);
    }
    return sum;
}

void ConditionEvaluator::coordinates(const std::string& writer, PartitionIndex partition) {
    state_partitions_[writer] = fmt::format("__transaction_state-{}", partition);
}

bool ConditionEvaluator::are_transaction_states_replicated() const {
    return std::ranges::all_of(state_partitions_, [this](const auto& entry) {
        const PartitionValues values = partition(entry.second);
        return values.high_watermark >= values.log_end;
    });
}

std::int64_t ConditionEvaluator::of_writer(const std::string& function,
                                           const std::string& writer) const {
    if (function == "transaction-coordinator")
        return partition(state_partitions_.at(writer)).leader;
    const TransactionalClient& client = history_.transactions().clients().at(writer);
    if (function == "commits") return client.commits;
    return function == "aborts" ? client.aborts : client.fenced;
}

std::int64_t ConditionEvaluator::of_queue(const std::string& function,
                                          const std::string& group) const {
    return shares_.value(function, group, [this](const std::string& name) {
        return Offset(partition(name).high_watermark);
    });
}

std::int64_t ConditionEvaluator::of_topics(const std::string& function,
                                           const std::string& creator) const {
    const auto found = history_.creators().find(creator);
    if (found == history_.creators().end()) return 0;
    if (function == "topics-asked") return std::ssize(found->second.topics);
    if (function == "topics-failed") return found->second.failed;
    return function == "topics-lost" ? found->second.lost : found->second.acked;
}

std::int64_t ConditionEvaluator::call(const Call& call,
                                      const std::map<std::string, std::int64_t>& bound) const {
    const auto function = std::ranges::find_if(condition_functions(), [&](const auto& f) {
        return f.name == call.function;
    });
    CHECK(function != condition_functions().end(), "{}", call.function);
    if (function->subject == Subject::partition) {
        if (const auto value = of_tiers(call)) return *value;
        return of_partition(call.function, partition(call.argument));
    }
    if (call.function == "running") {
        const auto running = bound.find("running " + call.argument);
        return running == bound.end() ? 0 : running->second;
    }
    if (function->subject == Subject::opener) return count_of(call, bound);
    if (function->subject == Subject::znode)
        return ensemble_.of_znode(call.function, call.argument);
    if (function->subject == Subject::zookeeper_client) {
        const auto node = bound.find(call.argument);
        if (node == bound.end()) return -1;
        return ensemble_.of_client(call.function, NodeId(static_cast<std::int32_t>(node->second)));
    }
    if (function->subject == Subject::group)
        return of_group(call.function, groups_.groups().at(call.argument));
    if (function->subject == Subject::queue) return of_queue(call.function, call.argument);
    if (call.function == "assigned") return std::ssize(groups_.application(call.argument).owned);
    if (call.function == "processed-by") return groups_.application(call.argument).processed;
    if (function->subject == Subject::server) return of_member(call, bound);
    if (function->subject == Subject::creator) return of_topics(call.function, call.argument);
    if (function->subject == Subject::changer || function->subject == Subject::mover)
        return history_.changes(call.argument);
    if (call.function == "pipelined") return history_.pipelined_reads(call.argument).count;
    if (call.function == "stale-reads") return history_.pipelined_reads(call.argument).stale_count;
    if (function->subject == Subject::writer) return of_writer(call.function, call.argument);
    if (function->subject == Subject::resumer) return history_.stored(call.argument).position;
    if (function->subject == Subject::registry) return history_.refused_schemas(call.argument);
    if (call.function == "aborted-read")
        return history_.transactions().aborted_received(call.argument);
    if (call.function == "behind") return behind(call.argument);
    const auto producer = history_.producers().find(call.argument);
    if (producer != history_.producers().end()) {
        if (call.function == "produced") return std::ssize(producer->second.records);
        if (call.function == "acked") return producer->second.acked;
        if (call.function == "failed") return producer->second.failed;
        const ProducerAudit audit = audit_producer(history_, call.argument);
        if (call.function == "in-log") return audit.in_log;
        if (call.function == "lost") return audit.lost;
        if (call.function == "duplicated") return audit.duplicated;
    }
    const auto consumer = history_.consumers().find(call.argument);
    if (consumer != history_.consumers().end()) {
        if (call.function == "consumed") return consumer->second.consumed;
        if (call.function == "reordered") return consumer->second.reordered;
        if (call.function == "gaps") return consumer->second.gaps;
        if (call.function == "repeats") return consumer->second.repeats;
        if (call.function == "keys") return key_count(consumer->second);
        if (call.function == "total") return total_of(consumer->second);
    }
    return 0;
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

std::string ConditionEvaluator::why_not(const Condition& condition,
                                        const std::map<std::string, std::int64_t>& bound) const {
    for (const Comparison& comparison : condition) {
        if (holds({comparison}, bound)) continue;
        const auto left = value(comparison.left, bound);
        const auto right = value(comparison.right, bound);
        const auto say = [](std::optional<std::int64_t> number) {
            return number ? std::to_string(*number) : std::string("unknown");
        };
        if (!comparison.set.empty())
            return fmt::format("{}, but the left side was {}", print({comparison}), say(left));
        return fmt::format("{}, but the left side was {} and the right side {}",
                           print({comparison}),
                           say(left),
                           say(right));
    }
    return "";
}

}  // namespace glasslog::sim
