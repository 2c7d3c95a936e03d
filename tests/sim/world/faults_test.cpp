// Every kind of fault acts on clocks and processes, and counts its effects.

#include "core/trace/kinds.hpp"
#include "sim/world/world.hpp"
#include "tests/sim/world/support.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <array>
#include <memory>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

class ClockFaultTest : public testing::Test {
protected:
    void SetUp() override {
        node_ = add_script(world_, "a", [this](Script& self) {
            clock_ = &self.runtime().clock;
            executor_ = &self.runtime().executor;
        });
        world_.run_for(Duration::seconds(1));
    }

    std::uint64_t effects(FaultId id) {
        return world_.faults().at(static_cast<std::size_t>(id.value()) - 1).effects;
    }

    // The time of the world at which a timer `after` from now fires.
    Duration fires_after(Duration after, Duration patience) {
        Instant fired = Instant::never();
        const Instant start = world_.now();
        const runtime::Timer timer =
            executor_->at(clock_->now() + after, [&] { fired = world_.now(); });
        world_.run_for(patience);
        return fired == Instant::never() ? Duration() : fired - start;
    }

    World world_{exact_world(5)};
    NodeId node_;
    runtime::Clock* clock_ = nullptr;
    runtime::Executor* executor_ = nullptr;
};

TEST_F(ClockFaultTest, SkewMovesOnlyTheWallClock) {
    const Instant now = clock_->now();
    const WallTime wall = clock_->wall();

    const FaultId skew = world_.inject(ClockSkew{node_, Duration::seconds(-30)});

    EXPECT_EQ(clock_->now(), now);
    EXPECT_EQ(clock_->wall() - wall, Duration::seconds(-30));
    EXPECT_EQ(effects(skew), 1U);
    world_.heal(skew);
    EXPECT_EQ(clock_->wall(), wall);
}

TEST_F(ClockFaultTest, DriftChangesTheRateOfBothClocksAndOfTimers) {
    const FaultId drift = world_.inject(ClockDrift{node_, 100'000});
    const Instant now = clock_->now();
    const WallTime wall = clock_->wall();

    EXPECT_EQ(fires_after(Duration::milliseconds(1100), Duration::seconds(10)),
              Duration::seconds(1));
    EXPECT_EQ(clock_->now() - now, Duration::seconds(11));
    EXPECT_EQ(clock_->wall() - wall, Duration::seconds(11));
    EXPECT_GT(effects(drift), 0U);
}

TEST_F(ClockFaultTest, AChangeOfTheRateAffectsRunningTimers) {
    Instant fired;
    const Instant start = world_.now();
    const runtime::Timer timer =
        executor_->at(clock_->now() + Duration::seconds(2), [&] { fired = world_.now(); });
    world_.run_for(Duration::seconds(1));

    world_.inject(ClockDrift{node_, -500'000});
    world_.run_for(Duration::seconds(5));

    EXPECT_EQ(fired - start, Duration::seconds(3));
}

TEST_F(ClockFaultTest, AJumpFiresTheTimersThatAreDueThen) {
    Instant fired;
    const runtime::Timer timer =
        executor_->at(clock_->now() + Duration::seconds(2), [&] { fired = world_.now(); });
    const Instant now = clock_->now();
    const WallTime wall = clock_->wall();

    const FaultId jump =
        world_.inject(ClockJump{node_, Duration::seconds(5), Duration::seconds(-1)});
    world_.run_for(Duration::microseconds(1));

    EXPECT_EQ(fired, world_.now());
    EXPECT_EQ(clock_->now() - now, Duration::seconds(5) + Duration::microseconds(1));
    EXPECT_EQ(clock_->wall() - wall, Duration::seconds(-1));
    EXPECT_GT(effects(jump), 0U);
}

TEST_F(ClockFaultTest, AJumpAffectsOnlyTheClockThatJumped) {
    const FaultId wall = world_.inject(ClockJump{node_, Duration(), Duration::seconds(1)});
    ignore(clock_->now(), "a reading");
    EXPECT_EQ(effects(wall), 0U);
    ignore(clock_->wall(), "a reading");
    EXPECT_EQ(effects(wall), 1U);

    const FaultId monotonic = world_.inject(ClockJump{node_, Duration::seconds(1), Duration()});
    ignore(clock_->wall(), "a reading");
    EXPECT_EQ(effects(monotonic), 0U);
    ignore(clock_->now(), "a reading");
    EXPECT_EQ(effects(monotonic), 1U);

    world_.inject(Crash{node_});
    world_.inject(Restart{node_});
    world_.run_for(Duration::milliseconds(1));
    ignore(clock_->now(), "a reading");
    EXPECT_EQ(effects(monotonic), 1U) << "the monotonic clock has restarted";
}

TEST_F(ClockFaultTest, ADriftThatChangesNothingCountsNone) {
    const FaultId drift = world_.inject(ClockDrift{node_, 0});
    ignore(clock_->now(), "a reading");
    ignore(clock_->wall(), "a reading");

    EXPECT_EQ(effects(drift), 0U);
}

TEST_F(ClockFaultTest, HealingADriftRestoresTheOneBeforeIt) {
    world_.inject(ClockDrift{node_, 500'000});
    world_.heal(world_.inject(ClockDrift{node_, 0}));

    EXPECT_EQ(fires_after(Duration::seconds(3), Duration::seconds(5)), Duration::seconds(2));
}

// Counts a tick of each reactor every 10 ms.
class Ticking final : public Program {
public:
    Ticking(std::vector<runtime::Runtime> reactors, std::array<int, 2>& ticks)
        : reactors_(std::move(reactors)), ticks_(ticks), timers_(reactors_.size()) {}

    void start() override {
        for (std::size_t i = 0; i < reactors_.size(); ++i)
            tick(i);
    }

private:
    void tick(std::size_t i) {
        const runtime::Runtime& reactor = reactors_[i];
        timers_[i] =
            reactor.executor.at(reactor.clock.now() + Duration::milliseconds(10), [this, i] {
                ++ticks_.at(i);
                tick(i);
            });
    }

    std::vector<runtime::Runtime> reactors_;
    std::array<int, 2>& ticks_;
    std::vector<runtime::Timer> timers_;
};

NodeId add_ticking(World& world, const NodeConfig& config, std::array<int, 2>& ticks) {
    const NodeId node = world.add_node(config, [&ticks](std::vector<runtime::Runtime> reactors) {
        return std::make_unique<Ticking>(std::move(reactors), ticks);
    });
    world.start(node);
    return node;
}

TEST(FaultTest, ABusyReactorHandlesNothingWhileTheOthersGoOn) {
    World world(exact_world(1));
    std::array<int, 2> ticks{};
    NodeConfig config;
    config.name = "a";
    config.reactors = 2;
    const NodeId node = add_ticking(world, config, ticks);
    world.run_for(Duration::milliseconds(100));
    const std::array<int, 2> before = ticks;

    const FaultId busy = world.inject(Busy{node});
    world.run_for(Duration::milliseconds(100));

    const bool is_first = ticks[0] == before[0];
    EXPECT_EQ(ticks[is_first ? 0 : 1], before[is_first ? 0 : 1]);
    EXPECT_GT(ticks[is_first ? 1 : 0], before[is_first ? 1 : 0] + 5);
    world.heal(busy);
    world.run_for(Duration::milliseconds(100));
    EXPECT_GT(ticks[is_first ? 0 : 1], before[is_first ? 0 : 1] + 5);
    EXPECT_GT(world.faults().front().effects, 0U);
}

TEST(FaultTest, TimersFireLateOnABusyMachine) {
    WorldConfig config;
    config.seed = 3;
    World world(config);
    std::array<int, 2> ticks{};
    add_ticking(world, {.name = "a"}, ticks);

    world.run_for(Duration::seconds(10));

    EXPECT_LT(ticks[0], 1000) << "every 10 ms, and each a little late";
    EXPECT_GT(ticks[0], 900);
}

TEST(FaultTest, APauseOfAnIdleProcessCountsNone) {
    World world(exact_world(1));
    const NodeId a = add_script(world, "a", [](Script&) {});
    world.run_to_end();

    const FaultId pause = world.inject(Pause{a});
    world.run_for(Duration::seconds(1));
    world.heal(pause);

    EXPECT_EQ(world.faults().at(0).effects, 0U);
}

TEST(FaultTest, PrintsAsTheScenarioLanguageWritesIt) {
    const std::vector<std::string> names{"b1", "p1"};
    const NodeId b(1);
    const NodeId p(2);

    EXPECT_EQ(fault_event(Cut{b, p}, names).text, "cut b1 | p1");
    EXPECT_EQ(fault_event(Cut{b, no_node}, names).text, "cut b1 | others");
    EXPECT_EQ(fault_event(PowerLoss{b, {}}, names).text, "power-loss b1 lose-unsynced");
    EXPECT_EQ(fault_event(SlowDisk{b, 10}, names).text, "slow-disk b1 x10");
}

TEST(FaultTest, OnlyLastingFaultsHeal) {
    World world(exact_world(1));
    std::vector<std::string> healed;
    world.observe([&](const trace::Event& event) {
        const auto fault = trace::decode<trace::kinds::FaultInjected>(event);
        if (fault && fault->is_end()) healed.push_back(fault->text);
    });
    const NodeId a = add_script(world, "a", [](Script&) {});
    const NodeId b = add_script(world, "b", [](Script&) {});
    world.inject(Crash{a});
    world.inject(PowerLoss{b, {}});
    world.inject(Restart{a});
    world.inject(Reset{a, b});
    world.inject(HalfOpen{a, b});
    world.inject(ClockJump{a, Duration::seconds(1), Duration()});
    world.inject(BitRot{a, "x", 0, 0});
    world.inject(Cut{a, b});

    for (const FaultReport& report : world.faults())
        world.heal(report.id);

    EXPECT_EQ(healed, std::vector<std::string>{"heal cut a | b"});
}

TEST(FaultTest, AFaultWithoutEffectCountsNone) {
    World world(exact_world(1));
    const NodeId a = add_script(world, "a", [](Script&) {});
    world.run_to_end();
    world.crash(a);

    world.inject(Crash{a});
    world.inject(Cut{a, no_node});
    world.inject(BitRot{a, "none", 0, 0});
    world.inject(PowerLoss{a, {}});

    for (const FaultReport& report : world.faults())
        EXPECT_EQ(report.effects, 0U) << kind_of(report.fault).name;
}

}  // namespace
}  // namespace glasslog::sim
