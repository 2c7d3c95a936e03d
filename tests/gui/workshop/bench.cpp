#include "tests/gui/workshop/bench.hpp"

#include "core/base/check.hpp"
#include "sim/checkers/parse.hpp"

#include <gtest/gtest.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr int bench_frames_max = 5 * 60 * 25;

}  // namespace

Bench::Bench(const std::string& scenario) {
    auto opened = Workshop::open(scenario);
    CHECK(opened.has_value(), "{}\n{}", opened.error().text(), scenario);
    workshop_ = std::move(*opened);
    workshop_->ignore_real_time();
    catch_up();
}

Bench& Bench::make(const Gesture& gesture) {
    EXPECT_EQ(refusal(gesture), "") << "gesture " << gesture.index() << " after\n" << steps();
    return *this;
}

std::string Bench::refusal(const Gesture& gesture) {
    const auto applied = workshop_->apply(gesture);
    return applied ? "" : applied.error().text();
}

Bench& Bench::catch_up() {
    EXPECT_TRUE(play_until([&] { return !workshop_->catching_up(); }));
    return *this;
}

Bench& Bench::play(Duration time) {
    for (Duration played; played < time; played = played + bench_frame)
        workshop_->advance(bench_frame);
    return *this;
}

bool Bench::play_until(const std::function<bool()>& condition) {
    for (int frame = 0; frame < bench_frames_max; ++frame) {
        if (condition()) return true;
        workshop_->advance(bench_frame);
    }
    return false;
}

Bench& Bench::settle() {
    for (int frame = 0; frame < bench_frames_max; ++frame) {
        if (workshop_->advance(bench_frame).wait == Duration::max()) return *this;
    }
    ADD_FAILURE() << "the workshop does not come to rest:\n" << workshop_->text();
    return *this;
}

Bench& Bench::with_three_brokers(int partition_count) {
    make(gestures::AddBroker{}).make(gestures::AddBroker{});
    if (partition_count > 1) make(gestures::SetPartitions{"orders", partition_count});
    return make(gestures::SetReplicas{"orders", 3}).settle();
}

std::string Bench::steps() const {
    const auto scenario = sim::parse_scenario(workshop_->text(), "text");
    if (!scenario) return scenario.error().text();
    std::string steps;
    for (const sim::Branch& branch : scenario->branches)
        steps += sim::print(branch.step) + "\n";
    return steps;
}

std::string Bench::keys_on(const std::string& broker, int partition) const {
    std::vector<std::string> keys;
    for (const StageBroker& one : model().brokers) {
        const PartitionName name{model().topics.at(0).name, PartitionIndex(partition)};
        const auto log = std::ranges::find(one.logs, name, &StageLog::partition);
        if (one.node.name != broker || log == one.logs.end()) continue;
        for (const Tile& tile : log->tiles)
            keys.push_back(tile.content.key);
    }
    return join(keys, " ");
}

std::string Bench::leader_of(int partition) const {
    const NodeId leader = model().topics.at(0).partitions.at(std::size_t(partition)).leader;
    return leader == no_node ? "" : workshop_->run().world().name_of(leader);
}

std::string Bench::difference_from_saved_run() const {
    const auto scenario = sim::parse_scenario(workshop_->text(), "text");
    if (!scenario) return scenario.error().text();
    if (Instant() + scenario->end < workshop_->edge()) return "the text ends before the edge";
    sim::Run saved(*scenario, scenario->seed, {});
    saved.run_until(workshop_->now());
    const std::uint64_t hash = saved.world().hash();
    const sim::RunReport report = saved.finish();
    if (hash != workshop_->run().world().hash()) return "the hashes differ";
    return saved.is_aborted() && !workshop_->problem() ? report.verdict : "";
}

}  // namespace glasslog::gui
