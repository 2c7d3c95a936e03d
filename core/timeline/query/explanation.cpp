#include "core/timeline/query/explanation.hpp"

#include "core/timeline/query/event_index.hpp"
#include "core/timeline/query/why.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/guest.hpp"
#include "core/trace/kinds/metadata.hpp"
#include "core/trace/kinds/zookeeper.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::trace {
namespace {

constexpr std::size_t shown_faults_max = 3;
constexpr std::size_t shown_changes_max = 6;

// --- what an event is about ---------------------------------------------------------------------

// Without partitions and groups, the subject is the whole cluster with its quorum.
struct Subject {
    std::set<PartitionName> partitions;
    std::set<std::string> groups;
    std::set<NodeId> nodes;        // the nodes that work on them
    std::optional<Offset> offset;  // the record that a check names

    bool is_cluster() const { return partitions.empty() && groups.empty(); }

    bool has(NodeId node) const { return is_cluster() || nodes.contains(node); }

    bool covers(const Event& event) const {
        const auto partition = partition_of(event);
        if (partition && partitions.contains(*partition)) return true;
        AnyKind kind = decode(event);
        const auto* const group = kind.field<std::string>("group");
        return group != nullptr && groups.contains(*group);
    }
};

// `names` are those of partitions, groups and clients. A client stands for the partitions that it
// uses.
Subject subject_named(const std::set<std::string>& names, const Snapshot& last) {
    Subject subject;
    for (const auto& [key, log] : *last.replicas) {
        if (names.contains(key.name.text())) subject.partitions.insert(key.name);
    }
    for (const auto& [id, group] : *last.groups) {
        if (names.contains(id)) subject.groups.insert(id);
    }
    if (!subject.is_cluster()) return subject;
    for (const auto& [key, used] : *last.clients) {
        if (names.contains(last.node_name(key.node))) subject.partitions.insert(key.name);
    }
    return subject;
}

bool is_guest(const std::string& name, const Snapshot& last) {
    return std::ranges::any_of(*last.nodes, [&](const auto& node) {
        return node.second->role == NodeRole::guest && last.node_name(node.first) == name;
    });
}

// Guests share files and call each other, which no event shows. So the failure of one, such as a
// checker, can come from any node, and from the partitions of any guest.
Subject subject_of_guests(const Snapshot& last) {
    Subject subject;
    for (const auto& [id, node] : *last.nodes)
        subject.nodes.insert(id);
    for (const auto& [key, used] : *last.clients) {
        if (is_guest(last.node_name(key.node), last)) subject.partitions.insert(key.name);
    }
    return subject;
}

// Returns the subject of the last event.
Subject subject_of(std::span<const Event> events, const Snapshot& last) {
    AnyKind kind = decode(events.back());
    const kinds::Affected affected = affected_by(kind);
    if (affected.partition.empty() && affected.group.empty() && is_guest(affected.client, last))
        return subject_of_guests(last);
    std::set<std::string> names{affected.partition, affected.group, affected.client};
    if (const auto* fault = kind.as<kinds::FaultInjected>()) {
        for (const std::string& target : fault->targets.items())
            names.insert(target);
    }
    Subject subject = subject_named(names, last);
    if (affected.offset != no_offset) subject.offset = affected.offset;
    const auto* const group = kind.field<std::string>("group");
    if (group != nullptr && !group->empty()) subject.groups.insert(*group);
    if (const auto partition = partition_of(events.back())) subject.partitions.insert(*partition);
    subject.nodes.insert(events.back().node);
    if (kind.is<kinds::RecoveryCut>()) return subject;  // depends only on the node's own disk
    for (const Event& event : events) {
        if (subject.covers(event)) subject.nodes.insert(event.node);
    }
    return subject;
}

// --- what has happened to it --------------------------------------------------------------------

// Receives the events in order, and describes those that concern the subject.
class Chronicle {
public:
    Chronicle(const Subject& subject, const Snapshot& names) : subject_(subject), names_(names) {}

    // The sentence is empty for other events.
    Incident describe(const Event& event) {
        incident_ = {event.time, event.id, {}, Incident::Sort::change};
        node_ = event.node;
        const AnyKind kind = decode(event);
        if (const auto* fault = kind.as<kinds::FaultInjected>()) see_fault(*fault);
        if (const auto* session = kind.as<kinds::SessionChanged>()) see_session(*session);
        if (!subject_.has(node_)) return incident_;
        see_node(kind);
        see_role(kind);
        if (!subject_.covers(event)) return incident_;
        see_group(kind);
        if (const auto partition = partition_of(event)) see_log(*partition, kind);
        return incident_;
    }

private:
    void note(const std::string& predicate, Incident::Sort sort = Incident::Sort::change) {
        incident_.sentence = fmt::format("{} {}", names_.node_name(node_), predicate);
        incident_.sort = sort;
        incident_.begins_with_name = true;
    }

    void see_fault(const kinds::FaultInjected& fault);
    void see_node(const AnyKind& kind);
    void see_disk(const kinds::DiskCrashed& file);
    void see_session(const kinds::SessionChanged& change);
    void see_role(const AnyKind& kind);
    void see_group(const AnyKind& kind);
    void see_log(const PartitionName& partition, const AnyKind& kind);
    void see_log_end(const PartitionName& partition, Offset end, std::string_view reason);

    const Subject& subject_;
    const Snapshot& names_;
    Incident incident_;  // describes the present event
    NodeId node_ = no_node;
    bool is_acknowledged_ = false;

    // After a loss, another record takes the subject's offset. Their leader epochs tell them apart.
    LeaderEpoch epoch_of_record_ = no_leader_epoch;
    std::map<NodeId, LeaderEpoch> epochs_at_offset_;

    std::set<NodeId> started_;
    std::set<NodeId> admins_;  // they stop when they are done
    std::set<NodeId> exited_;  // guests, whose nodes stop next
    std::map<ReplicaKey, Offset> log_ends_;
    std::map<PartitionName, NodeId> leaders_;
    std::map<PartitionName, NodeList> isrs_;
};

void Chronicle::see_fault(const kinds::FaultInjected& fault) {
    // These have events of their own on the node.
    if (fault.sort.is_one_of(FaultSort::crash, FaultSort::start)) return;
    const std::vector<std::string> targets = fault.targets.items();
    const auto is_named = [&](NodeId node) {
        return std::ranges::count(targets, names_.node_name(node)) > 0 ||
               std::ranges::count(targets, fmt::format("{}", node)) > 0;
    };
    if (!subject_.is_cluster() && std::ranges::none_of(subject_.nodes, is_named)) return;
    incident_.begins_with_name = false;
    if (fault.is_end()) {
        incident_.sentence = fmt::format("The fault '{}' ended", fault.ended);
    } else {
        incident_.sentence = fmt::format("The fault '{}' was injected", fault.text);
        incident_.sort = Incident::Sort::fault;
    }
}

void Chronicle::see_node(const AnyKind& kind) {
    kind.match(
        [&](const kinds::NodeCrashed& k) {
            note(k.how == CrashSort::power ? "lost power" : "crashed", Incident::Sort::fault);
        },
        [&](const kinds::NodeStarted& k) {
            if (k.role == NodeRole::admin) admins_.insert(node_);
            if (!started_.insert(node_).second) note("started again");
        },
        [&](const kinds::NodeStopped&) {
            if (admins_.contains(node_) || exited_.erase(node_) > 0) return;
            note("was shut down", Incident::Sort::fault);
        },
        [&](const kinds::GuestExited& k) {
            if (k.cause != GuestEnd::stopped) exited_.insert(node_);
            if (k.cause != GuestEnd::own) return;
            note(k.signal == 0 ? fmt::format("exited with {}", k.code)
                               : fmt::format("ended by signal {}", k.signal));
        },
        [&](const kinds::DiskCrashed& k) { see_disk(k); },
        [&](const kinds::DiskFailed& k) {
            note(fmt::format("could not {} {}: {}", k.operation, k.path, k.error));
        },
        [&](const kinds::QuorumRoleChanged& k) {
            if (subject_.is_cluster() && k.role == QuorumRole::leader)
                note(fmt::format("became the leader of the quorum in epoch {}", k.epoch));
        });
}

void Chronicle::see_disk(const kinds::DiskCrashed& file) {
    if (!file.path.ends_with(".log") || file.kept_bytes >= file.written_bytes) return;

    for (const PartitionName& partition : subject_.partitions) {
        if (("/" + file.path).find("/" + partition.text() + "/") == std::string::npos) continue;
        note(fmt::format("had not synced {} bytes of {}; its disk kept {} of them",
                         file.written_bytes,
                         partition.text(),
                         file.kept_bytes));
    }
}

// Every server reports a change of a session, and only the first report counts.
void Chronicle::see_session(const kinds::SessionChanged& change) {
    const SessionPicture* const session = names_.zookeeper->session(change.session);
    if (change.change != SessionChange::expired || session == nullptr ||
        session->event != incident_.id)
        return;
    if (!subject_.has(session->client)) return;
    incident_.begins_with_name = false;
    incident_.sentence =
        session->client == no_node
            ? fmt::format("The ZooKeeper session {:#x} expired", std::uint64_t(change.session))
            : fmt::format("The ZooKeeper session of {} expired", names_.node_name(session->client));
}

void Chronicle::see_role(const AnyKind& kind) {
    kind.match(
        [&](const kinds::RoleClaimed& k) {
            if (k.state == ClaimState::won)
                note(fmt::format("won {} with the token {}", k.path, k.token));
            if (k.state == ClaimState::resigned) note(fmt::format("gave up {}", k.path));
        },
        [&](const kinds::TokenChecked& k) {
            if (k.token >= k.newest_token) return;
            note(fmt::format("{} {} from {} with the token {}, which is older than {}",
                             k.is_accepted ? "accepted" : "rejected",
                             k.what,
                             names_.node_name(NodeId(k.from)),
                             k.token,
                             k.newest_token));
        });
}

void Chronicle::see_group(const AnyKind& kind) {
    kind.match(
        [&](const kinds::GroupLoaded& k) {
            note(fmt::format("became the coordinator of group {}", k.group));
        },
        [&](const kinds::MemberRemoved& k) {
            note(fmt::format("removed {} from group {}: {}", k.member, k.group, k.reason));
        },
        [&](const kinds::ReadingResumed& k) {
            note(fmt::format("began to read {}-{} at offset {}", k.topic, k.partition, k.offset));
        });
}

void Chronicle::see_log(const PartitionName& partition, const AnyKind& kind) {
    Offset& end = log_ends_[{partition, node_}];
    kind.match(
        [&](const kinds::BatchAppended& k) {
            end = k.last + 1;
            if (!subject_.offset || *subject_.offset < k.base || *subject_.offset > k.last) return;
            epochs_at_offset_[node_] = k.leader_epoch;
            if (!is_acknowledged_) epoch_of_record_ = k.leader_epoch;
        },
        [&](const kinds::ProduceAcked& k) {
            const std::optional<Offset> offset = subject_.offset;
            if (!offset || *offset < k.base || *offset >= k.base + k.count) return;
            if (std::exchange(is_acknowledged_, true)) return;  // another record has this offset
            note(fmt::format("received an acknowledgement for offset {} of {}",
                             *offset,
                             partition.text()),
                 Incident::Sort::acknowledgement);
        },
        [&](const kinds::RecoveryCut& k) {
            see_log_end(partition, k.offset, "recovery found a damaged batch");
        },
        [&](const kinds::LogOpened& k) {
            see_log_end(partition, k.log_end, "they were not on its disk");
        },
        [&](const kinds::LogTruncated& k) {
            see_log_end(partition, k.to, "the leader does not have them");
        },
        [&](const kinds::PartitionDeleted&) {
            see_log_end(partition, Offset(0), "the replica was deleted");
        },
        [&](const kinds::LeaderChanged& k) {
            if (k.leader != node_) return;
            NodeId& leader = leaders_.try_emplace(partition, node_).first->second;
            if (std::exchange(leader, node_) == node_) return;
            note(fmt::format("became the leader of {}, with the records below offset {}",
                             partition.text(),
                             end));
        },
        [&](const kinds::IsrChanged& k) {
            NodeList& isr = isrs_.try_emplace(partition, k.isr).first->second;
            if (std::exchange(isr, k.isr) == k.isr) return;
            std::vector<std::string> members;
            for (const NodeId member : k.isr.items())
                members.push_back(names_.node_name(member));
            note(fmt::format("led {} with {} in sync", partition.text(), fmt::join(members, ", ")));
        });
}

void Chronicle::see_log_end(const PartitionName& partition, Offset end, std::string_view reason) {
    const Offset before = std::exchange(log_ends_[{partition, node_}], end);
    if (end >= before) return;
    const bool is_loss =
        subject_.offset && *subject_.offset >= end && *subject_.offset < before &&
        epochs_at_offset_.try_emplace(node_, epoch_of_record_).first->second == epoch_of_record_;
    const std::string offsets = before - 1 == end
                                    ? fmt::format("offset {}", end)
                                    : fmt::format("offsets {} to {}", end, before - 1);
    note(fmt::format("lost {} of {}: {}", offsets, partition.text(), reason),
         is_loss ? Incident::Sort::loss : Incident::Sort::change);
}

// The last faults, and the last changes since the first of them. A lost record is found only at the
// end of a run, so what follows its removal is left out.
std::vector<Incident> most_relevant(const std::vector<Incident>& all) {
    auto at = std::ranges::find(all.rbegin(), all.rend(), Incident::Sort::loss, &Incident::sort);
    if (at == all.rend()) at = all.rbegin();
    std::vector<Incident> chosen;
    std::size_t faults = 0;
    for (; at != all.rend() && faults < shown_faults_max; ++at) {
        if (at->sort == Incident::Sort::acknowledgement) continue;
        const bool is_fault = at->sort == Incident::Sort::fault;
        if (is_fault || chosen.size() - faults < shown_changes_max) chosen.push_back(*at);
        if (is_fault) ++faults;
    }
    while (faults > 0 && chosen.back().sort != Incident::Sort::fault)
        chosen.pop_back();
    std::ranges::reverse(chosen);
    return chosen;
}

// --- text ---------------------------------------------------------------------------------------

// Whether the event is the result of a check, or typically follows a timeout or a restart.
bool is_symptom(const AnyKind& kind) {
    if (const auto* k = kind.as<kinds::SessionChanged>())
        return k->change == SessionChange::expired;
    if (const auto* k = kind.as<kinds::ZnodeChanged>())
        return k->change == ZnodeChange::deleted && k->by == 0;
    if (const auto* k = kind.as<kinds::TokenChecked>()) return k->token < k->newest_token;
    return kind.is<kinds::InvariantViolated>() || kind.is<kinds::Expectation>() ||
           kind.is<kinds::Verdict>() || kind.is<kinds::RecoveryCut>() ||
           kind.is<kinds::LogOpened>() || kind.is<kinds::LogTruncated>() ||
           kind.is<kinds::LeaderChanged>() || kind.is<kinds::IsrChanged>() ||
           kind.is<kinds::ProduceFailed>() || kind.is<kinds::BrokerFenced>() ||
           kind.is<kinds::QuorumRoleChanged>() || kind.is<kinds::MemberRemoved>() ||
           kind.is<kinds::CommitRefused>() || kind.is<kinds::RoleClaimed>();
}

Incident as_recorded(const Event& event, const Snapshot& names) {
    std::string result;  // what a check has found
    decode(event).match(
        [&](const kinds::InvariantViolated& k) {
            result = fmt::format("The property {} was violated: {}", k.name, k.text);
        },
        [&](const kinds::Expectation& k) {
            result = fmt::format("The expectation '{}' was {}met", k.text, k.is_met ? "" : "not ");
        },
        [&](const kinds::Verdict& k) { result = fmt::format("The run ended: {}", k.text); });
    if (!result.empty())
        return {.time = event.time,
                .id = event.id,
                .sentence = std::move(result),
                .begins_with_name = false};
    return {event.time,
            event.id,
            fmt::format("{}: {} {}",
                        names.node_name(event.node),
                        kind_name(event.kind.value()),
                        fields_text(event.kind.value(), event.payload))};
}

// The appends, on all replicas, of the last record that the event commits or acknowledges.
std::set<std::size_t> awaited_appends(const Timeline& timeline, std::size_t position) {
    constexpr std::size_t searched_max = 50'000;
    const Event& event = timeline.events()[position];
    std::optional<Offset> record;
    decode(event).match([&](const kinds::HighWatermarkMoved& k) { record = k.to - 1; },
                        [&](const kinds::ProduceAcked& k) { record = k.base + (k.count - 1); });
    std::map<NodeId, std::size_t> newest;
    for (std::size_t at = position; record && at-- > position - std::min(position, searched_max);) {
        const Event& earlier = timeline.events()[at];
        const auto batch = decode<kinds::BatchAppended>(earlier);
        const bool has_it = batch && batch->base <= *record && *record <= batch->last;
        if (has_it && partition_of(earlier) == partition_of(event))
            newest.emplace(earlier.node, at);
    }
    std::set<std::size_t> positions;
    for (const auto& [node, at] : newest)
        positions.insert(at);
    return positions;
}

// Keeps only the last message of a chain, because each Fetch is the cause of the next.
std::vector<Incident> recorded_causes(const Timeline& timeline, EventId id, const Snapshot& names) {
    std::set<std::size_t> positions = awaited_appends(timeline, timeline.find(id).value());
    bool has_message = false;
    for (const Reason& reason : why(timeline, id)) {
        const AnyKind kind = decode(timeline.events()[reason.position]);
        if (reason.depth == 0 || kind.is<kinds::MessageDelivered>()) continue;
        if (kind.is<kinds::MessageSent>() && std::exchange(has_message, true)) continue;
        if (positions.size() < shown_changes_max) positions.insert(reason.position);
    }
    std::vector<Incident> causes;
    for (const std::size_t position : positions)
        causes.push_back(as_recorded(timeline.events()[position], names));
    return causes;
}

std::string section_text(std::string_view title, const std::vector<Incident>& incidents) {
    std::string text = fmt::format("{}:\n", title);
    for (const Incident& one : incidents) {
        const std::int64_t ms = one.time.nanoseconds() / 1'000'000;
        text +=
            fmt::format("{:4}.{:03} s  {} (#{}).\n", ms / 1000, ms % 1000, one.sentence, one.id);
    }
    return text;
}

// With `are_recorded`, the trace links the causes to the event. Otherwise they are only likely.
struct Explanation {
    Incident event;
    std::vector<Incident> causes;
    bool are_recorded = true;
};

// Returns the incidents among all events. The last event always has a sentence.
std::vector<Incident> chronicle_of(std::span<const Event> events,
                                   const Subject& subject,
                                   const Snapshot& names) {
    Chronicle chronicle(subject, names);
    std::vector<Incident> incidents;
    for (const Event& event : events) {
        Incident incident = chronicle.describe(event);
        if (incident.sentence.empty() && &event == &events.back())
            incident = as_recorded(event, names);
        if (!incident.sentence.empty()) incidents.push_back(std::move(incident));
    }
    return incidents;
}

Explanation explain(const Timeline& timeline, EventId id) {
    const auto events = std::span(timeline.events()).first(timeline.find(id).value() + 1);
    const Snapshot names = timeline.after(events.size());
    std::vector<Incident> earlier = chronicle_of(events, subject_of(events, names), names);
    const Incident asked = earlier.back();
    earlier.pop_back();
    if (is_symptom(decode(events.back())) && !earlier.empty())
        return {asked, most_relevant(earlier), false};
    return {asked, recorded_causes(timeline, id, names)};
}

}  // namespace

std::vector<Incident> incidents_up_to(const Timeline& timeline, EventId id) {
    const auto events = std::span(timeline.events()).first(timeline.find(id).value() + 1);
    const Snapshot names = timeline.after(events.size());
    Subject subject = subject_of(events, names);
    for (const Event& event : events)
        subject.nodes.insert(event.node);
    std::vector<Incident> all = chronicle_of(events, subject, names);
    const auto loss =
        std::ranges::find(all.rbegin() + 1, all.rend(), Incident::Sort::loss, &Incident::sort);
    if (loss != all.rend()) all.erase(loss.base(), all.end() - 1);
    return all;
}

std::string explanation_text(const Timeline& timeline, EventId id) {
    const auto [event, causes, are_recorded] = explain(timeline, id);
    const std::string head = section_text("event", {event});
    if (causes.empty()) return head + "No cause was recorded.\n";
    return head + section_text(are_recorded ? "caused by" : "probably caused by", causes);
}

std::vector<EventId> main_causes(const Timeline& timeline, EventId id) {
    // Only a symptom needs a pass over all earlier events.
    const std::size_t position = timeline.find(id).value();
    const std::vector<Incident> causes =
        is_symptom(decode(timeline.events()[position]))
            ? explain(timeline, id).causes
            : recorded_causes(timeline, id, timeline.after(position));
    std::vector<EventId> ids;
    for (const Incident& cause : causes)
        ids.push_back(cause.id);
    return ids;
}

}  // namespace glasslog::trace
