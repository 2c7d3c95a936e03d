#include "sim/run/chaos.hpp"

#include "core/base/random.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/trace/kinds/client.hpp"
#include "core/trace/kinds/network.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/parser/chaos_parser.hpp"
#include "sim/language/parser/fault_parser.hpp"
#include "sim/language/timeouts.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

// The time between the two faults of a pair.
constexpr Duration pair_gap_max = Duration::milliseconds(300);

// A program reacts to a response within a few system calls, or after work that takes a tenth of a
// second. So the delay of a fault is drawn below this time, doubled a random number of times.
constexpr Duration reaction_time_min = Duration::microseconds(16);
constexpr std::uint64_t reaction_doublings_max = 13;

// What a line on messages has waited for.
struct AimedMessage {
    NodeId peer;  // no_node if it is not known
    Instant time;
};

// Most responses to Fetch are empty, so their receipt counts only if they bring records.
std::optional<AimedMessage> aimed_message(const Chaos& chaos, const trace::Event& event) {
    const bool is_of_receipt = chaos.event == receipt_word;
    if (is_of_receipt && protocol::ApiKey{chaos.api_key} == protocol::FetchRequest::key) {
        if (event.kind.value() != trace::kinds::RecordConsumed::kind.number) return std::nullopt;
        return AimedMessage{no_node, event.time};
    }
    const auto sent = trace::decode<trace::kinds::MessageSent>(event);
    if (!sent || sent->api_key != chaos.api_key || sent->to == no_node ||
        sent->is_response == (chaos.event == request_word))
        return std::nullopt;
    if (!is_of_receipt) return AimedMessage{sent->to, event.time};
    if (sent->due_ns < 0) return std::nullopt;
    return AimedMessage{sent->to, Instant() + Duration::nanoseconds(sent->due_ns)};
}

// Loads talk only to servers, and few of them to controllers.
std::vector<std::string> peers_of(const Chaos& chaos, const Scenario& scenario) {
    if (chaos.targets == ChaosTargets::guests) return scenario.brokers;
    if (!chaos.is_varied) return targets_of(chaos, scenario);
    return are_loads(chaos.targets) && scenario.ensemble.empty() ? scenario.brokers
                                                                 : all_server_names(scenario);
}

}  // namespace

FaultStep random_fault(const FaultKind& kind, const std::string& target, Duration lasting) {
    FaultStep step{.kind = &kind, .values = values_in_chaos(kind), .lasting = lasting};
    if (kind.nodes != FaultNodes::none) step.nodes.push_back(target);
    if (kind.has_two_nodes()) step.nodes.emplace_back(other_nodes_word);
    return step;
}

// The words keep the order of the line, so that its author recognizes it.
std::string name_of(const Chaos& chaos) {
    std::vector<std::string_view> kinds;
    for (const ChaosKind& kind : chaos.kinds)
        kinds.push_back(kind.fault->name);
    const std::string from = "from " + duration_text(chaos.from);
    const std::string occasion =
        chaos.api_key >= 0 ? fmt::format("on {} {}",
                                         chaos.event,
                                         protocol::api_name(protocol::ApiKey{chaos.api_key}))
                           : "on event " + chaos.event;
    const bool is_of_times = chaos.event.empty();
    return fmt::format("{} … {} … {}on {}",
                       is_of_times ? from : occasion,
                       fmt::join(kinds, ", "),
                       is_of_times || chaos.from == Duration() ? "" : from + " … ",
                       trace::spelling(chaos.targets));
}

std::string name_of(const TimedFault& fault) {
    return fmt::format("at {} {}", duration_text(fault.time), print(Step(fault.step)));
}

std::string name_of_frozen(const FaultStep& step) {
    return "frozen " + print(Step(step));
}

void ChaosPlay::begin(const Scenario& scenario) {
    // The end of a staged run can move, so nothing before it may depend on it.
    end_ = scenario.stage ? Instant::never() : Instant() + scenario.end;
    for (const Chaos& chaos : scenario.chaos) {
        if (chaos.event == rare_event_word) watch_rare_events(scenario);
        counts_.injected.try_emplace(name_of(chaos));
        if (std::ranges::any_of(chaos.kinds, &ChaosKind::is_past_timeout))
            timeouts_ = timeouts_of(scenario);
        lines_.push_back({.chaos = chaos,
                          .key = fmt::format("line {}", lines_.size() + 1),
                          .nodes = targets_of(chaos, scenario),
                          .peers = peers_of(chaos, scenario),
                          .end = chaos.to == Duration::max() ? end_ : Instant() + chaos.to,
                          .budget = budget_of(chaos),
                          .event = find_event_word(chaos.event),
                          .is_of_rare_events = chaos.event == rare_event_word});
        Line& line = lines_.back();
        if (chaos.event.empty() && !line.nodes.empty()) choose_kinds(line);
        line.waits_for_message =
            chaos.api_key >= 0 &&
            (!chaos.is_swarm || draw(line, "swarm", chaos.kinds.front(), 2) == 0);
    }
    for (const FaultStep& fault : scenario.frozen_faults)
        counts_.injected.try_emplace(name_of_frozen(fault));
    for (const TimedFault& fault : scenario.timed_faults) {
        counts_.injected.try_emplace(name_of(fault));
        if (Instant() + fault.time > end_) continue;
        world_.at(Instant() + fault.time, [this, &fault] { inject(name_of(fault), fault.step); });
    }
}

void ChaosPlay::watch_rare_events(const Scenario& scenario) {
    Chaos everywhere;
    everywhere.targets = ChaosTargets::all;
    names_ = targets_of(everywhere, scenario);
    round_trip_ = scenario.latency.high * 2 + scenario.disk.sync.high;
    rarity_.emplace();
}

// A line with a named event shares the budget of the first line with the same targets. A line of
// rare events would leave nothing of it.
ChaosPlay::Budget* ChaosPlay::budget_of(const Chaos& chaos) {
    const bool is_named = find_event_word(chaos.event) != nullptr;
    for (const Line& line : lines_) {
        if (is_named && !line.is_of_rare_events && line.chaos.targets == chaos.targets)
            return line.budget;
    }
    return &budgets_.emplace_back();
}

void ChaosPlay::choose_kinds(const Line& line) {
    bool is_any = false;
    for (const ChaosKind& kind : line.chaos.kinds) {
        const bool is_in = draw(line, "swarm", kind, 2) == 0;
        const bool is_last = &kind == &line.chaos.kinds.back();
        if (line.chaos.is_swarm && !is_in && (is_any || !is_last)) continue;
        is_any = true;
        plan(line, kind, Instant() + line.chaos.from);
    }
}

// Plans the next fault of a kind, at the rate of the line on average.
void ChaosPlay::plan(const Line& line, const ChaosKind& kind, Instant after) {
    const auto mean = static_cast<std::uint64_t>(1'000'000'000'000 / kind.per_thousand_seconds);
    const std::uint64_t gap = draw(line, "gap", kind, 2 * mean) + 1;
    const Instant at = after + Duration::nanoseconds(static_cast<std::int64_t>(gap));
    if (at > line.end) return;
    world_.at(at, [this, &line, &kind, at] {
        const auto target = std::size_t(draw(line, "target", kind, line.nodes.size()));
        const std::optional<Duration> lasting = strike(line, kind, target);
        if (lasting && line.chaos.is_together) strike_together(line, kind, target);
        if (lasting && line.chaos.is_paired) plan_second(line, kind, target, *lasting);
        plan(line, kind, at);
    });
}

// The budget ends the round when `at_most` targets are faulty.
void ChaosPlay::strike_together(const Line& line, const ChaosKind& kind, std::size_t first) {
    const std::size_t count = line.nodes.size();
    const auto start = std::size_t(draw(line, "together", kind, count));
    for (std::size_t i = 0; i < count; ++i) {
        if ((start + i) % count != first) strike(line, kind, (start + i) % count);
    }
}

Duration ChaosPlay::draw_lasting(const Line& line, const ChaosKind& kind) {
    Duration shortest = kind.lasting_min;
    Duration longest = kind.lasting_max;
    if (kind.is_past_timeout) {
        // The end of the scenario heals the fault, so a later timeout would never expire.
        const auto fitting = std::ranges::count_if(timeouts_, [this](Duration timeout) {
            return world_.now() + timeout < end_;
        });
        const auto count = std::uint64_t(std::max<std::ptrdiff_t>(fitting, 1));
        const Duration timeout = timeouts_[std::size_t(draw(line, "timeout", kind, count))];
        shortest = timeout + timeout / 10;
        longest = timeout + timeout / 2;
    }
    const auto range = std::uint64_t((longest - shortest).nanoseconds());
    const Duration lasting =
        shortest + Duration::nanoseconds(std::int64_t(draw(line, "time", kind, range) + 1));
    // A bounce differs from a crash only in that it is brief.
    const bool is_brief = kind.fault->is_in_world() && kind.fault->lasts > Duration();
    return is_brief ? std::min(lasting, kind.fault->lasts) : lasting;
}

// While the first fault lasts, if the budget allows two, and else as soon as it allows the next.
void ChaosPlay::plan_second(const Line& line,
                            const ChaosKind& kind,
                            std::size_t first,
                            Duration lasting) {
    const std::size_t count = line.nodes.size();
    if (count < 2) return;
    const auto second = (first + 1 + std::size_t(draw(line, "second", kind, count - 1))) % count;
    const auto gap_max = std::uint64_t(std::min(lasting, pair_gap_max).nanoseconds());
    const Duration gap =
        line.chaos.at_most > 1
            ? Duration::nanoseconds(std::int64_t(draw(line, "pair", kind, gap_max)))
            : lasting + settling_time;
    if (world_.now() + gap > line.end) return;
    world_.at(world_.now() + gap, [this, &line, &kind, second] { strike(line, kind, second); });
}

// The fault comes a nanosecond later, so that a `chaos at` line with its time repeats it exactly.
void ChaosPlay::see(const trace::Event& event) {
    const RatedEvent rated = rarity_ ? rarity_->see(event) : RatedEvent();
    for (Line& line : lines_) {
        if (event.time < Instant() + line.chaos.from || event.time >= line.end) continue;
        if (line.waits_for_message) see_message(line, event);
        if (line.is_of_rare_events && rated.weight > 0) consider(line, event, rated);
        if (line.event == nullptr || !line.event->matches(event)) continue;
        const ChaosKind& kind = line.chaos.kinds.front();
        const auto node = std::ranges::find(line.nodes, world_.name_of(event.node));
        if (node == line.nodes.end()) continue;
        if (std::int64_t(draw(line, "chance", kind, 100)) >= line.chaos.percent) continue;
        const auto target = std::size_t(node - line.nodes.begin());
        world_.at(event.time + Duration::nanoseconds(1),
                  [this, &line, &kind, target] { strike(line, kind, target); });
    }
}

// The fault strikes the sender if that is a target, and else the receiver. A fault of a link
// strikes the link of the message. The faults of one line strike together, so they take one place
// in its budget.
void ChaosPlay::see_message(Line& line, const trace::Event& event) {
    const std::optional<AimedMessage> message = aimed_message(line.chaos, event);
    if (!message) return;
    std::string node = world_.name_of(event.node);
    std::string peer = message->peer == no_node ? node : world_.name_of(message->peer);
    if (std::ranges::count(line.nodes, node) == 0) std::swap(node, peer);
    const auto target = std::size_t(std::ranges::find(line.nodes, node) - line.nodes.begin());
    const ChaosKind& kind = line.chaos.kinds.front();
    if (target == line.nodes.size() ||
        std::int64_t(draw(line, "chance", kind, 100)) >= line.chaos.percent)
        return;
    line.waits_for_message = !line.chaos.is_once;
    // A `chaos at` line cannot name a client of the simulator itself.
    if (peer == node || peer == "admin" || peer == "operator") peer = other_nodes_word;
    Duration delay = Duration::nanoseconds(1);
    if (line.chaos.event == receipt_word) {
        const std::uint64_t bound = std::uint64_t(reaction_time_min.nanoseconds())
                                    << draw(line, "scale", kind, reaction_doublings_max + 1);
        delay = delay + Duration::nanoseconds(std::int64_t(draw(line, "delay", kind, bound)));
    }
    world_.at(message->time + delay, [this, &line, target, peer] {
        // The faults count as one, which lasts as long as the longest.
        const std::string& name = line.nodes[target];
        Instant healed;
        for (const ChaosKind& one : line.chaos.kinds) {
            if (&one != &line.chaos.kinds.front()) line.budget->erase(name);
            if (!strike(line, one, target, peer)) return;
            healed = line.budget->at(name) = std::max(healed, line.budget->at(name));
        }
    });
}

// The fault strikes the node of the event or its peer, at once or within a round trip. A message
// has a peer of its own; for another event, it is any server or none.
void ChaosPlay::consider(const Line& line, const trace::Event& event, const RatedEvent& rated) {
    const auto roll = [&](std::uint64_t bound) {
        return glasslog::below(world_.draw(no_node, "rare chaos", line.key), bound);
    };
    if (roll(100 * rarity_weight_max) >= std::uint64_t(line.chaos.percent) * rated.weight) return;
    std::string node = world_.name_of(event.node);
    const auto other = std::size_t(roll(2 * line.peers.size() + 1));
    std::string peer = other < line.peers.size() ? line.peers[other] : "";
    if (rated.peer != no_node) peer = world_.name_of(rated.peer);
    if (roll(rated.peer == no_node ? 3 : 2) == 0 && !peer.empty()) std::swap(node, peer);
    if (std::ranges::count(line.nodes, node) == 0) return;
    if (peer == node || std::ranges::count(names_, peer) == 0) peer = other_nodes_word;
    // Two faults hardly ever get the same time, at which `chaos at` lines might change their order.
    const std::int64_t delay_max = roll(3) == 0 ? 1'000 : round_trip_.nanoseconds() >> roll(4);
    const auto delay = Duration::nanoseconds(1 + std::int64_t(roll(std::uint64_t(delay_max) + 1)));
    if (event.time + delay >= line.end) return;
    world_.at(event.time + delay,
              [this, &line, node, peer] { strike_transition(line, node, peer); });
}

// The node counts as faulty only while the fault lasts, because its recovery is a transition too.
void ChaosPlay::strike_transition(const Line& line,
                                  const std::string& node,
                                  const std::string& peer) {
    const std::vector<ChaosKind>& kinds = line.chaos.kinds;
    const ChaosKind& kind = kinds[std::size_t(draw(line, "kind", kinds.front(), kinds.size()))];
    if (!has_room(line, kind, node)) return;
    const Duration lasting = draw_lasting(line, kind);
    FaultStep step = random_fault(*kind.fault, node, lasting);
    step.values = drawn_values(*kind.fault, draw(line, "values", kind, UINT64_MAX));
    aim_at_next_steps(line, kind, step);
    if (kind.fault->has_two_nodes()) step.nodes.back() = peer;
    if (inject(name_of(line.chaos), std::move(step))) (*line.budget)[node] = world_.now() + lasting;
}

// A fault that waits for a write or a message must take one of those that the event has caused.
void ChaosPlay::aim_at_next_steps(const Line& line, const ChaosKind& kind, FaultStep& step) {
    if (kind.fault->ends_by == FaultEnding::disarming) {
        const std::uint64_t number_max = std::uint64_t{2} << draw(line, "reach", kind, 4);
        step.values.at(1) = std::int64_t(1 + draw(line, "change", kind, number_max));
    } else if (kind.fault == &kind_of(HoldMessage{})) {
        step.values.at(0) = HoldMessage::any;
        step.values.at(2) = std::int64_t{1};
    }
}

bool ChaosPlay::has_room(const Line& line, const ChaosKind& kind, const std::string& node) {
    const Instant now = world_.now();
    Budget& faulty = *line.budget;
    std::erase_if(faulty, [now](const auto& entry) { return entry.second <= now; });
    if (!faulty.contains(node) && std::ssize(faulty) < line.chaos.at_most) return true;
    ++counts_.skipped[std::string(kind.fault->name)][Skip::too_many];
    return false;
}

// Returns the duration of the fault; empty if the budget does not allow it. Without a `peer`, the
// other end of a faulty link is drawn.
std::optional<Duration> ChaosPlay::strike(const Line& line,
                                          const ChaosKind& kind,
                                          std::size_t target,
                                          const std::string& peer) {
    const std::string& node = line.nodes[target];
    const auto other = std::size_t(draw(line, "other", kind, line.peers.size() + 1));
    const Duration lasting = draw_lasting(line, kind);
    if (!has_room(line, kind, node)) return std::nullopt;
    (*line.budget)[node] = world_.now() + lasting + settling_time;
    FaultStep step = random_fault(*kind.fault, node, lasting);
    if (line.chaos.is_varied || kind.fault->is_always_varied())
        step.values = drawn_values(*kind.fault, draw(line, "values", kind, UINT64_MAX));
    // Each step of the work that the event has begun is equally likely to be interrupted.
    const std::uint64_t change_count = line.event == nullptr ? 0 : line.event->disk_change_count;
    if (line.chaos.is_varied && change_count > 0 && kind.fault->ends_by == FaultEnding::disarming) {
        step.values.at(0) = static_cast<std::int64_t>(CountedStep::disk_change);
        step.values.at(1) = std::int64_t(1 + draw(line, "change", kind, change_count));
    }
    if (kind.fault->has_two_nodes() && other < line.peers.size() && line.peers[other] != node)
        step.nodes.back() = line.peers[other];
    if (kind.fault->has_two_nodes() && !peer.empty()) step.nodes.back() = peer;
    inject(name_of(line.chaos), std::move(step));
    return lasting;
}

// Returns false if the fault is skipped.
bool ChaosPlay::inject(const std::string& line, FaultStep step) {
    const FaultKind& kind = *step.kind;
    return count(line, kind, happen_(std::move(step)));
}

bool ChaosPlay::count(const std::string& line, const FaultKind& kind, std::optional<Skip> skip) {
    ++(skip ? counts_.skipped[std::string(kind.name)][*skip] : counts_.injected[line]);
    return !skip;
}

std::uint64_t ChaosPlay::draw(const Line& line,
                              const char* purpose,
                              const ChaosKind& kind,
                              std::uint64_t bound) {
    const std::string key = fmt::format("{} {} {}", line.key, purpose, kind.fault->name);
    return glasslog::below(world_.draw(no_node, "chaos", key), bound);
}

}  // namespace glasslog::sim
