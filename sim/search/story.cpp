#include "sim/search/story.hpp"

#include "core/protocol/api.hpp"
#include "core/timeline/query/event_index.hpp"
#include "core/timeline/query/explanation.hpp"
#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/guest.hpp"
#include "core/trace/kinds/quorum.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "core/zookeeper/wire/types.hpp"
#include "sim/faults/fault_kind.hpp"
#include "sim/search/guest_story.hpp"
#include "sim/search/happens_before.hpp"
#include "sim/specification/catalogue.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <set>
#include <utility>

namespace glasslog::sim {
namespace {

using trace::Incident;
using Sort = Incident::Sort;

constexpr std::size_t story_changes_max = 12;
constexpr std::size_t story_faults_max = 50;

// An older message has only started a timer.
constexpr Duration reaction_time_max = Duration::milliseconds(20);

const trace::Event& event_of(const trace::Timeline& timeline, trace::EventId id) {
    return timeline.events()[timeline.find(id).value()];
}

// Returns the first violation, or else the verdict.
const trace::Event* symptom_of(const trace::Timeline& timeline) {
    for (const trace::Event& event : timeline.events()) {
        const std::uint16_t kind = event.kind.value();
        if (kind == trace::kinds::InvariantViolated::kind.number) return &event;
        const auto expectation = trace::decode<trace::kinds::Expectation>(event);
        if (expectation && !expectation->is_met) return &event;
        if (kind == trace::kinds::Verdict::kind.number) return &event;
    }
    return nullptr;
}

// Returns a text such as " (Fetch response from c1)" if the node was handling a message.
std::string occasion_of(const trace::Timeline& timeline, const trace::Event& event) {
    const trace::Event* cause = &event;
    while (const auto position = timeline.find(cause->cause)) {
        const bool is_recent = event.time - cause->time <= reaction_time_max;
        cause = &timeline.events()[*position];
        if (!is_recent) break;
        const auto sent = trace::decode<trace::kinds::MessageSent>(*cause);
        if (!sent) continue;
        if (sent->to != event.node || sent->api_key < 0) break;
        const std::string api = sent->api_key < zookeeper::api_key_base
                                    ? protocol::api_name(protocol::ApiKey(sent->api_key))
                                    : "ZooKeeper";
        return fmt::format(" ({} {} from {})",
                           api,
                           sent->is_response ? "response" : "request",
                           timeline.after(*position).node_name(cause->node));
    }
    return {};
}

// Removes the oldest incidents of one sort, until `count` are left.
void keep_last(std::vector<Incident>& incidents, Sort sort, std::size_t count) {
    auto left = static_cast<std::size_t>(std::ranges::count(incidents, sort, &Incident::sort));
    std::erase_if(incidents,
                  [&](const Incident& one) { return one.sort == sort && left-- > count; });
}

bool concerns_aborts(const trace::AnyKind& symptom) {
    const auto* const violation = symptom.as<trace::kinds::InvariantViolated>();
    if (violation == nullptr) return false;
    const Property* const found = find_property(violation->property, Simulation::scenario);
    return found == &property::no_aborted_read || found == &property::all_or_nothing ||
           found == &property::g1a;
}

// What applications have done with the records of the symptom: who has processed its offset, and
// which transactions were aborted while others read.
std::vector<Incident> client_incidents(const trace::Timeline& timeline, const Incident& symptom) {
    namespace kinds = trace::kinds;
    const trace::AnyKind kind = trace::decode(event_of(timeline, symptom.id));
    const kinds::Affected affected = trace::affected_by(kind);
    const bool is_of_aborts = concerns_aborts(kind);
    const trace::Snapshot names = timeline.after(timeline.find(symptom.id).value());
    std::vector<Incident> found;
    std::set<std::string> seen;
    for (const trace::Event& event : timeline.events()) {
        if (event.id == symptom.id) break;
        const auto add = [&](const std::string& what, Sort sort) {
            found.push_back({event.time, event.id, names.node_name(event.node) + " " + what, sort});
        };
        const auto processed = trace::decode<kinds::RecordProcessed>(event);
        if (processed && processed->offset == affected.offset &&
            trace::partition_of(event)->text() == affected.partition)
            add(fmt::format("processed offset {}", processed->offset), Sort::acknowledgement);
        const auto marker =
            is_of_aborts ? trace::decode<kinds::MarkerAppended>(event) : std::nullopt;
        if (marker && marker->result == trace::MarkerResult::abort &&
            !marker->topic.starts_with("__")) {
            const std::string what = fmt::format("stored an abort marker at offset {} of {}-{}",
                                                 marker->offset,
                                                 marker->topic,
                                                 marker->partition);
            if (seen.insert(what).second) add(what, Sort::change);
        }
        const auto read = is_of_aborts ? trace::decode<kinds::RecordConsumed>(event) : std::nullopt;
        if (read && names.node_name(event.node) == affected.client)
            add(fmt::format("received {}-{} up to offset {}",
                            read->topic,
                            read->partition,
                            read->from + read->count - 1),
                Sort::change);
    }
    return found;
}

// Says what a new role means for an election. The chronicle has the elections that are won.
std::string candidacy_text(const trace::Word<trace::QuorumRole>& before,
                           const trace::kinds::QuorumRoleChanged& now) {
    using Role = trace::QuorumRole;
    if (before == Role::candidate && now.role != Role::leader && now.role != Role::candidate)
        return "failed to win its election";
    if (now.role == Role::candidate)
        return fmt::format("stood for election in epoch {}", now.epoch);
    if (now.role == Role::prospective)
        return fmt::format("heard no leader in epoch {}, and asked for pre-votes", now.epoch);
    if (before == Role::prospective) return "failed to win its pre-vote";
    if (before == Role::leader && now.role == Role::resigned)
        return fmt::format("gave up the lead of epoch {}", now.epoch);
    return {};
}

// The elections from `begin` on that have brought no leader: those of the quorum, unless the
// symptom names something else, and those of its partition. A sentence appears once, however often
// a node tries again.
std::vector<Incident> election_incidents(const trace::Timeline& timeline,
                                         Instant begin,
                                         const Incident& symptom) {
    namespace kinds = trace::kinds;
    const kinds::Affected affected =
        trace::affected_by(trace::decode(event_of(timeline, symptom.id)));
    const bool is_of_cluster =
        affected.partition.empty() && affected.group.empty() && affected.client.empty();
    const trace::Snapshot names = timeline.after(timeline.find(symptom.id).value());
    std::vector<Incident> found;
    std::set<std::string> seen;
    std::map<NodeId, trace::Word<trace::QuorumRole>> roles;
    for (const trace::Event& event : timeline.events()) {
        if (event.id == symptom.id) break;
        std::string what;
        if (trace::decode<kinds::NodeStarted>(event)) roles.erase(event.node);
        const auto role = trace::decode<kinds::QuorumRoleChanged>(event);
        if (role && is_of_cluster)
            what = candidacy_text(std::exchange(roles[event.node], role->role), *role);
        const auto vote = trace::decode<kinds::QuorumVoteAnswered>(event);
        if (vote && is_of_cluster && !vote->is_granted) {
            what = fmt::format("refused {} its {} in epoch {}",
                               names.node_name(vote->candidate),
                               vote->is_pre_vote ? "pre-vote" : "vote",
                               vote->epoch);
        }
        const auto change = trace::decode<kinds::LeaderChanged>(event);
        const std::string partition = change ? trace::partition_of(event)->text() : "";
        if (change && change->leader == no_node &&
            (is_of_cluster || partition == affected.partition))
            what = fmt::format("learned that no replica could be elected for {}", partition);
        if (what.empty() || event.time < begin) continue;
        what = names.node_name(event.node) + " " + what;
        if (seen.insert(what).second) found.push_back({event.time, event.id, what, Sort::change});
    }
    return found;
}

std::string line_of(const Incident& incident, const std::string& text) {
    const std::int64_t ms = incident.time.nanoseconds() / 1'000'000;
    return fmt::format("{:3}.{:03} s  {}.", ms / 1'000, ms % 1'000, text);
}

std::string continued(const char* word, const Incident& incident) {
    std::string sentence = incident.sentence;
    if (!incident.begins_with_name)
        sentence.front() = static_cast<char>(std::tolower(sentence.front()));
    return fmt::format("{} {}", word, sentence);
}

}  // namespace

std::vector<std::string> story_of(const trace::Timeline& timeline) {
    const trace::Event* const symptom = symptom_of(timeline);
    if (symptom == nullptr) return {};
    std::vector<Incident> incidents = trace::incidents_up_to(timeline, symptom->id);
    const Incident last = incidents.back();
    incidents.pop_back();
    keep_last(incidents, Sort::fault, story_faults_max);

    const HappensBefore order(timeline);
    const auto position = [&](const Incident& one) { return timeline.find(one.id).value(); };
    std::vector<std::vector<bool>> after_faults;
    for (const Incident& one : incidents) {
        if (one.sort == Sort::fault) after_faults.push_back(order.later_than(position(one)));
    }
    std::erase_if(incidents, [&](const Incident& one) {
        return one.sort == Sort::change && !after_faults.empty() &&
               std::ranges::none_of(after_faults,
                                    [&](const auto& is_later) { return is_later[position(one)]; });
    });
    keep_last(incidents, Sort::change, story_changes_max);
    std::vector<Incident> of_clients = client_incidents(timeline, last);
    keep_last(of_clients, Sort::change, story_changes_max / 2);
    keep_last(of_clients, Sort::acknowledgement, story_changes_max / 2);
    const auto fault = std::ranges::find(incidents, Sort::fault, &Incident::sort);
    std::vector<Incident> of_elections =
        election_incidents(timeline, fault == incidents.end() ? Instant() : fault->time, last);
    keep_last(of_elections, Sort::change, story_changes_max);
    std::vector<Incident> of_guests = guest_incidents(timeline, incidents, last);
    // With guests, the mistake is seldom that of a broker.
    if (!of_guests.empty()) keep_last(incidents, Sort::change, story_changes_max / 3);
    for (const auto* const more : {&of_clients, &of_elections, &of_guests}) {
        for (const Incident& one : *more) {
            if (std::ranges::count(incidents, one.id, &Incident::id) == 0) incidents.push_back(one);
        }
    }
    // The exit of a guest has no occasion, and the violation that it causes repeats it.
    for (const Incident& one : incidents) {
        if (trace::decode<trace::kinds::GuestExited>(event_of(timeline, one.id)))
            of_guests.push_back(one);
    }
    std::erase_if(incidents, [&](const Incident& one) {
        return one.time == last.time &&
               trace::decode<trace::kinds::GuestExited>(event_of(timeline, one.id));
    });
    std::ranges::stable_sort(incidents, {}, position);

    std::vector<std::string> lines;
    for (std::size_t at = 0; at < incidents.size(); ++at) {
        const Incident& one = incidents[at];
        std::string text = one.sentence;
        const bool is_of_guest = std::ranges::count(of_guests, one.id, &Incident::id) > 0;
        if (one.sort != Sort::fault && at > 0 && !is_of_guest) {
            const bool follows = order.later_than(position(incidents[at - 1]))[position(one)];
            text = continued(follows ? "Then" : "Meanwhile", one);
        }
        if (one.sort != Sort::fault && !is_of_guest)
            text += occasion_of(timeline, event_of(timeline, one.id));
        lines.push_back(line_of(one, text));
    }
    lines.push_back(line_of(last, last.sentence));
    return lines;
}

std::string causal_shape(const trace::Timeline& timeline, std::span<const FaultReport> faults) {
    const trace::Event* const symptom = symptom_of(timeline);
    if (symptom == nullptr) return {};
    std::vector<Incident> incidents = trace::incidents_up_to(timeline, symptom->id);
    incidents.pop_back();
    std::string fault = "no fault";
    std::string change;
    for (const Incident& one : incidents) {
        const trace::Event& event = event_of(timeline, one.id);
        const auto injected = trace::decode<trace::kinds::FaultInjected>(event);
        const auto crash = trace::decode<trace::kinds::NodeCrashed>(event);
        if (one.sort != Sort::fault) {
            if (!injected) change = fmt::format(", then {}", trace::kind_name(event.kind.value()));
            continue;
        }
        const auto is_idle = [&](const FaultReport& report) {
            return report.effects == 0 && report.injected_at == one.time &&
                   kind_of(report.fault).name == injected->name;
        };
        if (injected && std::ranges::any_of(faults, is_idle)) continue;
        change.clear();
        fault = injected ? injected->name : std::string(kind_of(FaultOperation::stop).name);
        if (crash)
            fault =
                (crash->how == trace::CrashSort::power ? kind_of(PowerLoss{}) : kind_of(Crash{}))
                    .name;
    }
    return fault + change;
}

}  // namespace glasslog::sim
