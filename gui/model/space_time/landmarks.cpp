#include "gui/model/space_time/landmarks.hpp"

#include "core/trace/kinds/metadata.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "gui/model/partitions.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {

bool is_failure(const trace::Event& event) {
    const std::uint16_t kind = event.kind.value();
    if (kind != trace::kinds::Verdict::kind.number)
        return kind == trace::kinds::InvariantViolated::kind.number;
    const auto verdict = trace::decode<trace::kinds::Verdict>(event);
    return verdict && !verdict->is_held;
}

void Landmarks::note(const trace::Event& event) {
    namespace kinds = trace::kinds;
    switch (event.kind.value()) {
        case kinds::NodeStarted::kind.number:
        case kinds::NodeCrashed::kind.number:
        case kinds::NodeStopped::kind.number:
        case kinds::NodePaused::kind.number:
        case kinds::NodeResumed::kind.number:
        case kinds::LinkChanged::kind.number:
        case kinds::FaultInjected::kind.number:
            return note_process(event, trace::decode(event));
        case kinds::QuorumRoleChanged::kind.number:
        case kinds::LeaderChanged::kind.number:
        case kinds::RoleClaimed::kind.number:
        case kinds::BrokerFenced::kind.number:
            return note_protocol(event, trace::decode(event));
        case kinds::LogTruncated::kind.number:
        case kinds::RecoveryCut::kind.number:
            return add(event, LandmarkSort::loss);
        default:
            if (is_failure(event)) add(event, LandmarkSort::violation);
    }
}

std::span<const Landmark> Landmarks::between(Instant begin, Instant end) const {
    const auto first = std::ranges::lower_bound(landmarks_, begin, {}, &Landmark::time);
    return {first, std::ranges::lower_bound(first, landmarks_.end(), end, {}, &Landmark::time)};
}

void Landmarks::add(const trace::Event& event, LandmarkSort sort) {
    landmarks_.push_back({event.time, event.id, event.node, sort});
}

void Landmarks::note_process(const trace::Event& event, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    const auto halt = [&](OutageSort outage, LandmarkSort sort) {
        begin_outage({.begin = event.time, .sort = outage, .node = event.node});
        add(event, sort);
    };
    const auto go_on = [&] {
        if (end_outage(event.node, no_node, event.time)) add(event, LandmarkSort::cure);
    };
    kind.match([&](const kinds::NodeCrashed&) { halt(OutageSort::down, LandmarkSort::crash); },
               [&](const kinds::NodeStopped&) { halt(OutageSort::down, LandmarkSort::change); },
               [&](const kinds::NodePaused&) { halt(OutageSort::paused, LandmarkSort::fault); },
               [&](const kinds::NodeStarted&) { go_on(); },
               [&](const kinds::NodeResumed&) { go_on(); },
               [&](const kinds::LinkChanged& k) {
                   end_outage(k.from, k.to, event.time);
                   if (k.state.is_one_of(trace::LinkState::cut, trace::LinkState::clogged))
                       begin_outage({event.time, Instant::never(), OutageSort::link, k.from, k.to});
               },
               [&](const kinds::FaultInjected& k) {
                   using enum trace::FaultSort;
                   if (k.sort.is_one_of(crash, start, pause)) return;  // the node reports it, too
                   add(event,
                       k.is_end()             ? LandmarkSort::cure
                       : k.sort == adjustment ? LandmarkSort::change
                                              : LandmarkSort::fault);
               });
}

void Landmarks::note_protocol(const trace::Event& event, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    kind.match(
        [&](const kinds::QuorumRoleChanged& k) {
            using enum trace::QuorumRole;
            if (k.role == leader) add(event, LandmarkSort::leader);
            if (k.role.is_one_of(prospective, candidate)) add(event, LandmarkSort::candidacy);
            if (k.role == resigned) add(event, LandmarkSort::change);
        },
        [&](const kinds::LeaderChanged& k) {
            if (k.leader != event.node || is_internal_topic(k.topic)) return;
            NodeId& known = leaders_.try_emplace({k.topic, k.partition}, k.leader).first->second;
            if (std::exchange(known, k.leader) != k.leader) add(event, LandmarkSort::leader);
        },
        [&](const kinds::RoleClaimed& k) {
            if (k.state == trace::ClaimState::won) add(event, LandmarkSort::leader);
        },
        [&](const kinds::BrokerFenced& k) {
            // Every node reports it, and the first report counts.
            if (!k.is_fenced) fenced_.erase(k.broker);
            if (k.is_fenced && fenced_.insert(k.broker).second) add(event, LandmarkSort::change);
        });
}

void Landmarks::begin_outage(const Outage& outage) {
    end_outage(outage.node, outage.peer, outage.begin);
    if (outages_.size() == outages_max) return;
    lasting_[{outage.node, outage.peer}] = outages_.size();
    outages_.push_back(outage);
}

// Returns false if there is no such outage.
bool Landmarks::end_outage(NodeId node, NodeId peer, Instant time) {
    const auto found = lasting_.extract({node, peer});
    if (!found.empty()) outages_[found.mapped()].end = time;
    return !found.empty();
}

}  // namespace glasslog::gui
