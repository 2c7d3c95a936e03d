#include "sim/direct/raft/plan.hpp"

#include "sim/direct/raft/model.hpp"

#include <span>

namespace glasslog::sim::kraft {
namespace {

using direct::Dice;

int voters_of(Dice& dice) {
    constexpr std::array<int, 20> often{3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 3, 5, 5, 5, 5, 4, 4, 2, 1};
    return often.at(below(dice.draw(), often.size()));
}

void plan_world(Plan& plan, Dice& dice, const direct::ExploreOptions& options) {
    WorldOptions& world = plan.world;
    const int drawn = voters_of(dice);
    world.voters = options.voters.value_or(drawn);
    world.spares = static_cast<int>(dice.upto(3));
    world.observers = static_cast<int>(dice.upto(2));
    world.kraft_version = dice.holds(1, 7) ? 0 : 1;
    if (plan.strategy == Strategy::reconfigure) {
        world.kraft_version = 1;
        world.spares = 2;
        world.joins_by_itself = dice.holds(1, 8);
    }
    if (world.kraft_version == 0) world.spares = 0;
    const bool is_fast = dice.holds(1, 2);
    if (!is_fast) world.timing.fast_election_delay_max = Duration{};
    world.seed = plan.seed;
}

void plan_pace(Plan& plan, Dice& dice) {
    Pace& pace = plan.world.pace;
    pace.seed = plan.seed;
    pace.latency_max = dice.between_ms(1, 40);
    pace.sync_max = dice.between_ms(1, dice.holds(1, 4) ? 300 : 15);
    plan.length = dice.between_ms(2'000, 10'000);
    plan.every_of(Act::propose) = dice.between_ms(20, 200);
    plan.every_of(Act::read) = dice.between_ms(100, 1'000);
}

// Returns the intervals of all acts except Act::upgrade, which plan_upgrade() decides.
std::span<Duration> faults_of(Plan& plan) {
    return std::span(plan.every).first(static_cast<std::size_t>(Act::upgrade));
}

void plan_uniform(Plan& plan, Dice& dice) {
    for (Duration& every : faults_of(plan)) {
        if (every == Duration{}) every = dice.between_ms(2'000, 8'000);
    }
    plan.drop = {1, 100};
    plan.fail = {1, 200};
    plan.duplicate = {1, 50};
    plan.world.pace.slow = {1, 50};
}

void plan_swarm(Plan& plan, Dice& dice) {
    for (Duration& every : faults_of(plan)) {
        const bool is_on = dice.holds(1, 3);
        const Duration drawn = dice.between_ms(150, 4'000);
        if (every == Duration{} && is_on) every = drawn;
    }
    for (Ratio* const ratio : {&plan.drop, &plan.fail, &plan.duplicate, &plan.world.pace.slow}) {
        const bool is_on = dice.holds(1, 3);
        const auto parts = dice.upto(25);
        if (is_on) *ratio = {parts + 1, 100};
    }
}

void plan_crashes(Plan& plan, Dice& dice) {
    plan.every_of(Act::crash_pair) = dice.between_ms(200, 1'500);
    plan.world.pace.slow = {1, 40};
    plan.duplicate = {1, 50};
    if (dice.holds(1, 3)) plan.every_of(Act::isolate) = dice.between_ms(800, 3'000);
}

void plan_triggers(Plan& plan, Dice& dice) {
    for (Ratio& ratio : plan.triggers) {
        const bool is_on = dice.holds(1, 2);
        const auto rare = 3 + dice.upto(40);
        if (is_on) ratio = {1, rare};
    }
    plan.triggers[dice.upto(trigger_count)] = {1, 5};
    plan.world.pace.slow = {1, 60};
    if (dice.holds(1, 3)) plan.every_of(Act::isolate) = dice.between_ms(800, 3'000);
}

void plan_changes(Plan& plan, Dice& dice) {
    plan.every_of(Act::change_voters) = dice.between_ms(50, 400);
    plan.every_of(Act::isolate) = dice.between_ms(300, 2'000);
    if (dice.holds(1, 2)) plan.every_of(Act::crash) = dice.between_ms(400, 3'000);
    if (dice.holds(1, 3)) plan.every_of(Act::snapshot) = dice.between_ms(400, 3'000);
    if (dice.holds(1, 3)) plan.every_of(Act::resign) = dice.between_ms(500, 3'000);
    if (dice.holds(1, 4)) plan.triggers[static_cast<std::size_t>(Trigger::lead)] = {1, 6};
    plan.world.pace.slow = {1, 50};
}

// Draws rare settings. They come late, so that they do not change the earlier draws of the seed.
void plan_extremes(Plan& plan, Dice& dice) {
    // Fetching a snapshot takes longer than the fetch timeout.
    const auto chunks = 50 + dice.upto(150);
    if (dice.holds(1, 6)) plan.world.snapshot_chunks = chunks;
    // With few writes, faults often occur when all records are committed.
    if (!dice.holds(1, 6)) return;
    plan.every_of(Act::propose) = dice.between_ms(1'000, 5'000);
    plan.every_of(Act::read) = dice.between_ms(300, 3'000);
}

// Plans a quorum with static voters. Some are upgraded to kraft.version 1 during the run, after
// which their voters can change.
void plan_upgrade(Plan& plan, Dice& dice) {
    const bool is_late = dice.holds(1, 6);
    if (plan.strategy == Strategy::reconfigure && is_late) plan.world.kraft_version = 0;
    if (plan.world.kraft_version > 0) return;
    const bool is_raised = plan.strategy == Strategy::reconfigure || dice.holds(2, 3);
    const Duration every = dice.between_ms(300, 2'000);
    const auto spares = static_cast<int>(dice.upto(3));
    if (is_raised) {
        plan.every_of(Act::upgrade) = every;
        plan.world.spares = spares;
        return;
    }
    plan.every_of(Act::change_voters) = Duration{};
}

}  // namespace

Plan Model::plan(const direct::ExploreOptions& options, std::size_t strategy, std::uint64_t seed) {
    constexpr std::uint64_t plan_key = 0x506C616E;  // It keeps these draws apart from the run's.
    Dice dice(StableHash().add(seed).add(plan_key));
    Plan plan;
    plan.seed = seed;
    plan.strategy = static_cast<Strategy>(strategy);
    plan_world(plan, dice, options);
    plan_pace(plan, dice);
    plan.epilogue = static_cast<Epilogue>(dice.upto(3));
    switch (plan.strategy) {
        case Strategy::uniform:
        case Strategy::wild:
            plan_uniform(plan, dice);
            break;
        case Strategy::swarm:
            plan_swarm(plan, dice);
            break;
        case Strategy::paired_crashes:
            plan_crashes(plan, dice);
            break;
        case Strategy::state_triggered:
            plan_triggers(plan, dice);
            break;
        case Strategy::reconfigure:
            plan_changes(plan, dice);
            break;
    }
    plan_extremes(plan, dice);
    plan_upgrade(plan, dice);
    plan.world.begins_asking = seed % 5 == 0;
    return plan;
}

std::uint32_t planned_effects(const Plan& plan) {
    std::uint32_t effects = 0;
    const auto request = [&](bool is_on, std::initializer_list<FaultEffect> kinds) {
        for (const FaultEffect kind : kinds)
            effects |= is_on ? 1U << static_cast<unsigned>(kind) : 0U;
    };
    const auto comes = [&](Act act) { return plan.every_of(act) > Duration{}; };
    request(
        comes(Act::crash) || comes(Act::crash_pair),
        {FaultEffect::crash, FaultEffect::lost_unsynced, FaultEffect::restart, FaultEffect::reset});
    request(comes(Act::isolate) || comes(Act::one_way) || comes(Act::cut_incoming),
            {FaultEffect::cut});
    request(comes(Act::pause), {FaultEffect::pause});
    request(comes(Act::wipe), {FaultEffect::wipe});
    request(comes(Act::resign), {FaultEffect::resign});
    request(comes(Act::snapshot), {FaultEffect::snapshot, FaultEffect::install});
    request(comes(Act::change_voters), {FaultEffect::voters_change});
    request(comes(Act::upgrade), {FaultEffect::upgrade});
    request(plan.drop.parts > 0, {FaultEffect::drop});
    request(plan.fail.parts > 0, {FaultEffect::failure});
    request(plan.duplicate.parts > 0, {FaultEffect::duplicate});
    request(plan.world.pace.slow.parts > 0, {FaultEffect::reorder});
    const bool is_fast = plan.world.timing.fast_election_delay_max > Duration{};
    request(is_fast && comes(Act::crash), {FaultEffect::refused});
    return effects;
}

}  // namespace glasslog::sim::kraft
