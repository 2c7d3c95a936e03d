#include "sim/run/marks.hpp"

#include "sim/language/parser/property_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {

bool has_marks(const Scenario& scenario) {
    return !scenario.sometimes.empty() || !scenario.eventually.empty() ||
           !scenario.measures.empty() ||
           std::ranges::any_of(scenario.always,
                               [](const Always& always) { return !always.unless.empty(); });
}

Marks::Marks(Context context)
    : context_(context), is_open_(context.scenario.eventually.size(), true) {
    const auto watch = [this](const std::string& word) {
        if (const EventWord* const event = find_event_word(word)) watched_.push_back(event);
        awaits_unclean_election_ |= word == unclean_election_word;
    };
    for (const Always& always : context_.scenario.always)
        watch(always.unless);
    for (const Sometimes& mark : context_.scenario.sometimes) {
        watch(mark.event);
        marks_.push_back({print(mark), false});
    }
    for (const Measure& measure : context_.scenario.measures)
        measurements_.push_back({measure.name});
    // A `let` or a `pause` changes no value of the cluster, but a measure can begin with it.
    if (!measurements_.empty()) context_.steps.on_block([this] { poke(); });
    World& world = context_.cluster.world();
    for (std::size_t at = 0; at < is_open_.size(); ++at) {
        const Eventually& goal = context_.scenario.eventually[at];
        world.at(Instant() + goal.from, [this] { poke(); });
        world.at(Instant() + goal.from + goal.within, [this, at] { give_up(at); });
    }
}

void Marks::see(const trace::Event& event) {
    for (const EventWord* const word : watched_) {
        if (word->matches(event)) note(word->word, event.node);
    }
    if (event.kind.value() == trace::kinds::MetadataCommitted::kind.number) poke();
}

void Marks::note(std::string_view event, NodeId node) {
    context_.expectations.see_excuse(event);
    for (std::size_t at = 0; at < marks_.size(); ++at) {
        const Sometimes& mark = context_.scenario.sometimes[at];
        if (mark.event != event || marks_[at].is_reached) continue;
        marks_[at].is_reached = mark.node.empty() || context_.steps.node_of(mark.node) == node;
    }
}

// Conditions read the state of nodes, which is complete only between two events.
void Marks::poke() {
    if (std::exchange(is_poke_planned_, true)) return;
    World& world = context_.cluster.world();
    world.at(world.now(), [this] { evaluate(); });
}

void Marks::evaluate() {
    is_poke_planned_ = false;
    if (awaits_unclean_election_ && has_unclean_leader()) {
        awaits_unclean_election_ = false;
        note(unclean_election_word, no_node);
    }
    for (std::size_t at = 0; at < marks_.size(); ++at) {
        const Condition& condition = context_.scenario.sometimes[at].condition;
        if (condition.empty() || marks_[at].is_reached) continue;
        marks_[at].is_reached = context_.conditions.holds(condition, context_.steps.bound());
    }
    for (std::size_t at = 0; at < is_open_.size(); ++at)
        is_open_[at] = is_open_[at] && !is_reached(context_.scenario.eventually[at]);
    measure();
}

// After the end, the simulator heals the faults, so a later time would say nothing of the cluster.
void Marks::measure() {
    const Instant now = context_.cluster.world().now();
    if (now >= Instant() + context_.scenario.end) return;
    const auto holds = [this](const Condition& condition) {
        return context_.conditions.holds(condition, context_.steps.bound());
    };
    for (std::size_t at = 0; at < measurements_.size(); ++at) {
        Measurement& one = measurements_[at];
        const Measure& line = context_.scenario.measures[at];
        if (!one.began && holds(line.from)) one.began = now;
        if (one.began && !one.time && holds(line.to)) one.time = now - *one.began;
    }
}

// Such a leader is recovering until it has reported to the controller (KIP-704).
bool Marks::has_unclean_leader() {
    const metadata::ImagePtr image = context_.cluster.latest_image();
    if (image == nullptr) return false;
    bool is_found = false;
    image->topics.for_each([&](const std::string&, const metadata::TopicPtr& topic) {
        for (const metadata::PartitionState& partition : topic->partitions)
            is_found |= partition.leader_recovery_state != metadata::leader_recovered;
    });
    return is_found;
}

bool Marks::is_reached(const Eventually& goal) {
    if (context_.cluster.world().now() < Instant() + goal.from) return false;
    if (goal.equal_partition.empty())
        return context_.conditions.holds(goal.condition, context_.steps.bound());
    return context_.replicas == nullptr || context_.replicas->are_equal(goal.equal_partition);
}

void Marks::give_up(std::size_t at) {
    const Eventually& goal = context_.scenario.eventually[at];
    const bool has_failed = is_open_[at] && !is_reached(goal);
    is_open_[at] = false;
    if (!has_failed) return;
    const std::string name = "expected " + print(goal);
    context_.expectations.problem({.text = name + ", but it never was so",
                                   .line = goal.place.line,
                                   .name = name,
                                   .affected = {.partition = goal.equal_partition}});
}

Duration Marks::time_left() const {
    const Instant now = context_.cluster.world().now();
    Duration left;
    for (std::size_t at = 0; at < is_open_.size(); ++at) {
        const Eventually& goal = context_.scenario.eventually[at];
        if (is_open_[at]) left = std::max(left, Instant() + goal.from + goal.within - now);
    }
    return left;
}

}  // namespace glasslog::sim
