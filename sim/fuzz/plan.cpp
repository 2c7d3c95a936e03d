#include "sim/fuzz/plan.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::fuzz {
namespace {

constexpr Duration patience_min = Duration::milliseconds(600);

// A few strict runs become wild although the gate has admitted each of their faults.
constexpr std::size_t wild_percent = 8;

Coordination draw_coordination(std::optional<Feature> focus, Dice& dice) {
    if (focus && kind_of(*focus).needs != Coordination::any) return kind_of(*focus).needs;
    std::size_t percent = 0;
    for (const FeatureKind& kind : feature_kinds())
        percent += kind.needs == Coordination::zookeeper ? kind.percent : 0;
    return dice.percent(percent) ? Coordination::zookeeper : Coordination::kraft;
}

// The first feature often brings the second, because much code exists only for their combination.
// Two rare features have two rows, and so two chances.
constexpr std::pair<Feature, Feature> companions[]{
    {Feature::compaction, Feature::transactions},
    {Feature::tiers, Feature::transactions},
    {Feature::tiers, Feature::retention},
    {Feature::tiers, Feature::deleted_records},
    {Feature::tiers, Feature::deleted_records},
    {Feature::consumer_groups, Feature::classic_groups},
    {Feature::share_groups, Feature::deleted_records},
    {Feature::deleted_records, Feature::transactions},
    {Feature::damage, Feature::snapshots},
    {Feature::damage, Feature::replication},
    {Feature::durable_acks, Feature::transactions},
    {Feature::voters, Feature::snapshots}};

// Most scenarios have few features, which then work hard, and some have many (Groce and others,
// "Swarm Testing", 2012).
Features draw_features(Turn turn, Coordination coordination, Dice& dice) {
    const std::size_t quarters =
        turn.is_dense ? 1 + dice.below(3) : dice.pick<std::size_t>({3, 4, 4, 8});
    Features features;
    for (const FeatureKind& kind : feature_kinds()) {
        if (kind.needs != Coordination::any && kind.needs != coordination) continue;
        const bool is_basic = kind.percent >= 35;
        if (dice.percent(is_basic ? kind.percent : kind.percent * quarters / 4))
            features.insert(kind.feature);
    }
    if (turn.focus) features.insert(*turn.focus);
    for (const auto& [feature, companion] : companions) {
        if (features.contains(feature) && dice.percent(feature == turn.focus ? 40 : 20))
            features.insert(companion);
    }
    return features;
}

// An ensemble can run without brokers, but then few features make sense.
void choose_use_of_ensemble(std::optional<Feature> focus, Dice& dice, Plan& plan) {
    const bool is_free = !focus || focus == Feature::zookeeper_clients;
    plan.has_brokers = !is_free || dice.percent(65);
    if (!plan.has_brokers || dice.percent(20)) plan.features.insert(Feature::zookeeper_clients);
    if (plan.has_brokers) {
        plan.features.insert(Feature::zookeeper_mode);
        return;
    }
    const Features possible{Feature::zookeeper_clients,
                            Feature::snapshots,
                            Feature::rare_paths,
                            Feature::storms,
                            Feature::damage,
                            Feature::quiet};
    std::erase_if(plan.features, [&](Feature feature) { return !possible.contains(feature); });
}

// Some waits are fixed, such as those of the quorum's Fetch and of a client's retry, so a short
// patience is cheapest. Two short runs also find more than a long one. The quiet phase outlasts the
// periods that no setting can shorten, most of which are a minute.
void draw_phases(Dice& dice, Plan& plan) {
    const bool is_quiet = plan.has(Feature::quiet);
    const Duration patience_max = dice.percent(95) ? patience_min * 2 : Duration::seconds(9);
    plan.patience = is_quiet ? dice.between(Duration::seconds(2), Duration::seconds(5))
                             : dice.magnitude(patience_min, patience_max);
    const Duration from =
        dice.percent(8) ? Duration() : dice.between(plan.patience / 2, plan.patience * 3 / 2);
    std::int64_t rounds = plan.subject ? dice.between(6, 14) : dice.between(3, 6);
    if (is_quiet) rounds = dice.between(2, 3);
    const Duration length = plan.patience * rounds;
    plan.busy = {{from, from + length}};
    if (!is_quiet) return;
    const Duration rest_max = Duration::seconds(dice.percent(95) ? 80 : 640);
    const Duration again =
        plan.end() + plan.fault_time_max() + dice.magnitude(Duration::seconds(65), rest_max);
    plan.busy.push_back({again, again + length});
}

}  // namespace

bool Plan::has_any(std::initializer_list<Feature> some) const {
    return std::ranges::any_of(some, [this](Feature feature) { return has(feature); });
}

bool Plan::has_groups() const {
    return has_any({Feature::classic_groups, Feature::consumer_groups, Feature::streams_groups});
}

bool Plan::has_cleanup() const {
    return has_any(
        {Feature::compaction, Feature::retention, Feature::tiers, Feature::deleted_records});
}

void Plan::delay_by(Duration delay) {
    for (Phase& phase : busy) {
        if (phase.from > Duration()) phase.from = phase.from + delay;
        phase.to = phase.to + delay;
    }
}

Duration Plan::draw_timeout(Dice& dice) const {
    return dice.magnitude(patience / 2, patience * 2);
}

Duration Plan::draw_period(Dice& dice) const {
    const Duration shortest = std::min(end() / 200, patience);
    return dice.magnitude(dice.percent(12) ? shortest : std::max(shortest, patience / 6),
                          patience * 2);
}

Duration Plan::draw_moment(Dice& dice) const {
    const Phase& phase = dice.pick(busy);
    return dice.between(phase.from, phase.to - Duration::milliseconds(1));
}

Duration Plan::draw_late_moment(Dice& dice) const {
    return dice.between(end() - busy.back().length() / 2, end() - patience / 2);
}

Plan draw_plan(Turn turn, Dice& dice) {
    const Coordination coordination = draw_coordination(turn.focus, dice);
    Plan plan;
    plan.features = draw_features(turn, coordination, dice);
    if (turn.is_dense) plan.subject = turn.focus;
    if (coordination == Coordination::zookeeper) choose_use_of_ensemble(turn.focus, dice, plan);
    plan.is_strict = !dice.percent(wild_percent);
    plan.is_frozen = plan.is_strict && plan.has_brokers && dice.percent(50);
    draw_phases(dice, plan);
    const bool needs_segments = plan.has_any({Feature::compaction, Feature::tiers});
    const std::int64_t batch_count =
        dice.magnitude(needs_segments ? 32 : 16, dice.percent(97) ? 64 : 512) *
        (plan.subject ? 2 : 1);
    const std::int64_t busy_ms = plan.busy.front().length().milliseconds() * std::ssize(plan.busy);
    plan.gap = Duration::milliseconds(busy_ms / batch_count + 1);
    plan.has_safe_defaults = plan.has(Feature::durable_acks) && dice.percent(75);
    return plan;
}

}  // namespace glasslog::sim::fuzz
