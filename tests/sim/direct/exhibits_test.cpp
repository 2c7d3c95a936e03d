// Each mistake of a direct simulation has a script in scenarios/exhibits. With the mistake, the
// script violates the property that it expects; without it, all properties hold. Random runs find
// each mistake, too.

#include "sim/direct/partitions/model.hpp"
#include "sim/direct/raft/model.hpp"
#include "sim/direct/zookeeper/model.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

namespace glasslog::sim::direct {
namespace {

// The scripts of one model, and the number of random runs within which a mistake must be found.
template <Model M>
struct Collection {
    const char* folder;
    const char* extension;
    std::uint64_t seeds_max;

    std::filesystem::path path() const {
        return std::filesystem::path(GLASSLOG_SOURCE_DIR) / "scenarios/exhibits" / folder;
    }

    Script<M> script_of(const Mistake& mistake) const {
        const std::string name = std::string(mistake.name) + extension;
        std::ifstream stream(path() / name);
        const auto script =
            parse_script<M>(std::string(std::istreambuf_iterator(stream), {}), name);
        EXPECT_TRUE(script) << script.error().text();
        return script ? *script : Script<M>();
    }

    bool is_found(const ExploreOptions& options) const {
        for (std::uint64_t seed = 1; seed <= seeds_max; ++seed) {
            if (explore<M>(options, seed).finding) return true;
        }
        return false;
    }
};

void visit_collection(Simulation simulation, const auto& test) {
    if (simulation == Simulation::raft) test(Collection<kraft::Model>{"direct", ".direct", 600});
    if (simulation == Simulation::partitions)
        test(Collection<partitions::Model>{"partitions", ".partitions", 3'000});
    if (simulation == Simulation::zookeeper)
        test(Collection<zk::Model>{"zookeeper-direct", ".zookeeper", 500});
}

constexpr Simulation direct_simulations[]{
    Simulation::raft, Simulation::partitions, Simulation::zookeeper};

// This mistake fails a CHECK, which ends the process.
constexpr std::string_view aborting_mistake = "zk-unappliable-write";
constexpr const char* abort_message = "has no TTL mode";

struct Planting {
    Simulation simulation;
    const Mistake* mistake;

    // GoogleTest would print the address, which differs between runs.
    friend void PrintTo(const Planting& planting, std::ostream* out) {
        *out << planting.mistake->name;
    }
};

std::vector<Planting> all_plantings() {
    std::vector<Planting> all;
    for (const Simulation simulation : direct_simulations) {
        for (const Mistake* const mistake : mistakes_of(simulation))
            all.push_back({simulation, mistake});
    }
    return all;
}

class ExhibitTest : public testing::TestWithParam<Planting> {
protected:
    const Mistake& mistake = *GetParam().mistake;
    const Simulation simulation = GetParam().simulation;
};

TEST_P(ExhibitTest, ViolatesItsPropertyWithTheMistake) {
    visit_collection(simulation, [&](const auto& collection) {
        const auto script = collection.script_of(mistake);
        ASSERT_EQ(script.planted, std::vector{&mistake});
        if (mistake.name == aborting_mistake) {
            EXPECT_DEATH(replay(script), abort_message);
            return;
        }

        const std::optional<Finding> finding = replay(script).finding;

        ASSERT_TRUE(finding);
        EXPECT_EQ(finding->property, script.expected) << finding->property->name;
    });
}

TEST_P(ExhibitTest, HoldsWithoutTheMistake) {
    visit_collection(simulation, [&]<Model M>(const Collection<M>& collection) {
        Script<M> script = collection.script_of(mistake);
        ASSERT_FALSE(script.commands.empty());
        script.world.rules = {};
        script.world.watched = {};
        const char* const settle = simulation == Simulation::raft ? "settle 60000" : "settle";
        script.commands.push_back(*M::parse_command(settle, ""));

        const Outcome<M> outcome = replay(script);

        EXPECT_FALSE(outcome.finding) << outcome.finding->text;
        EXPECT_GT(outcome.steps, 0U);
    });
}

TEST_P(ExhibitTest, IsFoundByRandomRuns) {
    visit_collection(simulation, [&](const auto& collection) {
        ExploreOptions options{.planted = {&mistake}};
        // In Raft, the property of the script must fail. Only the loss in figure 8 is too rare, so
        // the commit that leads to it counts.
        if (mistake.name == "raft-figure-8") {
            options.watched.watch(property::ready_at_epoch_start);
        } else if (simulation == Simulation::raft) {
            options.watched = {collection.script_of(mistake).expected};
        }

        if (mistake.name == aborting_mistake) {
            EXPECT_DEATH(collection.is_found(options), abort_message);
        } else {
            EXPECT_TRUE(collection.is_found(options));
        }
    });
}

INSTANTIATE_TEST_SUITE_P(AllMistakes,
                         ExhibitTest,
                         testing::ValuesIn(all_plantings()),
                         [](const auto& instance) {
                             std::string name(instance.param.mistake->name);
                             std::erase(name, '-');
                             return name;
                         });

TEST(ExhibitsTest, EveryScriptBelongsToAMistake) {
    for (const Simulation simulation : direct_simulations) {
        visit_collection(simulation, [&](const auto& collection) {
            for (const auto& entry : std::filesystem::directory_iterator(collection.path())) {
                const std::string name = entry.path().stem().string();
                // This is a second script for hw-truncation-loss, which the catalogue checks.
                if (name == "hw-truncation-divergence") continue;
                EXPECT_TRUE(find_mistake(name, simulation, "")) << name;
            }
        });
    }
}

}  // namespace
}  // namespace glasslog::sim::direct
