// Scenarios with an ensemble: the exhibits, the words of the language, and ZooKeeper mode.

#include "core/base/check.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <iterator>

namespace glasslog::sim {
namespace {

const std::filesystem::path exhibits = GLASSLOG_SOURCE_DIR "/scenarios/exhibits/full/zookeeper";

Scenario parsed(const std::string& text) {
    auto scenario = parse_scenario(text, "test");
    CHECK(scenario.has_value(), "{}", scenario.error().text());
    EXPECT_EQ(print(*parse_scenario(print(*scenario), "printed")), print(*scenario));
    return *std::move(scenario);
}

Scenario exhibit(const std::filesystem::path& path) {
    std::ifstream file(path);
    return parsed(std::string(std::istreambuf_iterator<char>(file), {}));
}

void expect_holds(const Scenario& scenario) {
    const RunReport report = run_scenario(scenario, scenario.seed);
    EXPECT_EQ(report.code, RunCode::holds) << report_text(report);
}

TEST(ZooKeeperScenarioTest, EachExhibitViolatesAllItsPropertiesAndHoldsWithoutItsMistake) {
    for (const auto& entry : std::filesystem::directory_iterator(exhibits)) {
        Scenario scenario = exhibit(entry.path());
        if (entry.path().stem() == "lease-clock-drift")
            continue;  // has no mistake; see the catalogue
        EXPECT_EQ(scenario.mistake, entry.path().stem());

        if (scenario.mistake != "zk-unappliable-write") {
            const RunReport wrong = run_scenario(scenario, scenario.seed);
            EXPECT_EQ(std::ranges::count(wrong.violations, true, &Violation::is_named),
                      std::ssize(scenario.always))
                << report_text(wrong);
        }
        scenario.mistake.clear();
        expect_holds(scenario);
    }
}

TEST(ZooKeeperScenarioDeathTest, AnUnappliableWriteFailsAnAssertion) {
    const Scenario scenario = exhibit(exhibits / "zk-unappliable-write.scenario");

    EXPECT_DEATH(run_scenario(scenario, 1), "has no TTL mode");
}

TEST(ZooKeeperScenarioTest, FencingMakesAControllerThatResignsLateHarmless) {
    Scenario scenario = exhibit(exhibits / "zk-expiry-zombie.scenario");

    scenario.mistake = "zk-resigns-late";

    expect_holds(scenario);
}

TEST(ZooKeeperScenarioTest, ConditionsDescribeZnodesSessionsAndWatches) {
    expect_holds(parsed(R"(cluster ensemble 3
load k1 client
load s1 watch /config
load s2 watch /config once
load s3 watch /config never
load w1 present /workers session 1s
load w2 present /workers persistent session 1s
when children(/workers) == 2 and connected(k1) == 1
    check owner(/workers/w1) == w1 and owner(/workers/w2) == -1 and exists(/config) == 0
    zk k1 create /config 1
after 200ms zk k1 set /config 2
after 200ms zk k1 set /config 3 version 1
    zk k1 delete /config version 0
    pause w1 for 3s
    crash w2
when expired(w1) == 1 and expired(w2) == 1
    check exists(/workers/w1) == 0 and sessions(w1) == 1 and connected(w1) == 1
    crash server(k1)
expect copy(s1) == 3 and copy(s2) == 2 and copy(s3) == 1 and events(s1) == 3
expect data(/config) == 3 and version(/config) == 2 and rejected(k1) == 1
expect children(/workers) == 2 and sessions(w1) == 2 and sessions(k1) == 1
expect violation copies-current
always ensemble-sound
end at 7s
)"));
}

TEST(ZooKeeperScenarioTest, OneWordReplacesTheControllersWithAnEnsemble) {
    const Scenario scenario =
        parsed(R"(cluster brokers 3 controllers 3 broker.session.timeout.ms=3000
change cluster coordination zookeeper
topic orders replicas 3
load p1 produce orders rate 10/s idempotent
when acked(p1) >= 5
    let OLD = controller
    check owner(/controller) == {OLD} and token({OLD}) == 1
    crash controller
    crash c1
when controller != {OLD} and token(controller) == 2
always quorum-sound
always replication-sound
always acked-records-kept
end at 10s
)");

    EXPECT_EQ(scenario.ensemble, (std::vector<std::string>{"c1", "c2", "c3"}));
    expect_holds(scenario);
}

TEST(ZooKeeperScenarioTest, RejectsWhatTheClusterCannotRun) {
    for (const char* text :
         {"cluster brokers b1\nload k1 client",
          "cluster ensemble 3\ntopic orders",
          "cluster ensemble 3\nload a1 topics",
          "cluster ensemble 3 tickTme=100",
          "cluster brokers 3 ensemble 3",
          "cluster ensemble 3\nat 1s finalize",
          "cluster ensemble 3\nload a1 lock /lock writes r1",
          "cluster ensemble 3\nload s1 watch /config/",
          "cluster ensemble 3\nload k1 client\nat 1s zk k1 get /a and set /a 1",
          "cluster ensemble 3\nchaos from 1s to 2s { crash 1/s ..1s } on brokers"}) {
        EXPECT_FALSE(parse_scenario(text, "test")) << text;
    }
}

}  // namespace
}  // namespace glasslog::sim
