// Every row of the catalogues of faults and of conditions is parsed, printed and run, so that a new
// row is tested without a line here.

#include "sim/checkers/conditions/condition_table.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/language/parser/fault_parser.hpp"
#include "sim/run/chaos.hpp"
#include "sim/run/run.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <set>

namespace glasslog::sim {
namespace {

const std::string cluster_for_every_fault =
    "cluster brokers b1 b2 controllers combined directories 2\ntopic orders\n"
    "load p1 produce orders\nsecurity tls sasl acls\n";

Scenario scenario_for_faults(const std::string& lines) {
    auto scenario = parse_scenario(cluster_for_every_fault + lines + "\n", "example");
    CHECK(scenario.has_value(), "{}", scenario.error().text());
    return *scenario;
}

FaultStep example_of(const FaultKind& kind) {
    const Scenario scenario = scenario_for_faults(fmt::format("at 1s {}", kind.example));
    return std::get<FaultStep>(scenario.blocks.at(0).steps.at(0));
}

template <typename Kind>
RunOptions collecting(std::vector<Kind>& events) {
    RunOptions options;
    options.observe = [&events](const trace::Event& event) {
        if (const auto fields = trace::decode<Kind>(event)) events.push_back(*fields);
    };
    return options;
}

TEST(FaultCatalogueTest, NamesAreUniqueAndDescribed) {
    for (const FaultKind& kind : fault_kinds()) {
        EXPECT_EQ(find_fault_kind(kind.name), &kind) << kind.name;
        EXPECT_TRUE(kind.about.ends_with('.')) << kind.name;
    }
}

TEST(FaultCatalogueTest, EveryExampleIsOfItsKindAndPrintsAsItIsWritten) {
    for (const FaultKind& kind : fault_kinds()) {
        const FaultStep step = example_of(kind);

        EXPECT_EQ(step.kind, &kind) << kind.name;
        EXPECT_EQ(print_fault(step), kind.example);
    }
}

TEST(FaultCatalogueTest, EveryStructOfTheWorldHasARow) {
    std::set<std::size_t> alternatives;
    for (const FaultKind& kind : fault_kinds()) {
        if (!kind.is_in_world()) continue;
        const FaultStep step = example_of(kind);
        std::vector<FaultArgument> arguments(step.nodes.size(), NodeId(1));
        arguments.insert(arguments.end(), step.values.begin(), step.values.end());
        if (kind.is_damage()) arguments.at(1) = std::string("data/meta.properties");
        const Fault fault = kind.world.make(arguments);
        alternatives.insert(fault.index());

        // A search counts the effects of a random fault under the name of its struct.
        EXPECT_EQ(kind_of(fault).name, reported_name(kind)) << kind.name;
    }

    EXPECT_EQ(alternatives.size(), std::variant_size_v<Fault>);
}

// The shrinker writes random faults down in this way.
TEST(FaultCatalogueTest, EveryRandomFaultCanBeWrittenDown) {
    for (const FaultKind& kind : fault_kinds()) {
        if (kind.in_chaos == nullptr) continue;
        FaultStep step = random_fault(kind, "b1", Duration::seconds(1));
        if (kind.has_two_nodes()) step.nodes.back() = "b2";

        const Scenario scenario = scenario_for_faults("chaos at 1s " + print_fault(step));

        EXPECT_EQ(print_fault(scenario.timed_faults.at(0).step), print_fault(step));
    }
}

// `stop` and `resume` show in the trace as events of the node, and `change-acl` as its ACL step.
TEST(FaultCatalogueTest, EveryExampleRunsAndNamesItsTargetsInTheTrace) {
    for (const FaultKind& kind : fault_kinds()) {
        const bool needs_backup = kind.operation == FaultOperation::restore;
        const Scenario scenario = scenario_for_faults(
            fmt::format("{}at 1ms {}", needs_backup ? "at 0s backup b1\n" : "", kind.example));
        std::vector<trace::kinds::FaultInjected> events;

        sim::Run(scenario, 1, collecting(events)).run_until(Instant() + Duration::milliseconds(2));

        if (kind.operation == FaultOperation::stop || kind.operation == FaultOperation::resume)
            continue;
        if (needs_backup) events.erase(events.begin());
        ASSERT_FALSE(events.empty()) << kind.name;
        const std::vector<std::string> nodes = example_of(kind).nodes;
        if (kind.operation == FaultOperation::change_acl || nodes.empty()) continue;
        EXPECT_EQ(events.front().targets.items(), nodes);
    }
}

TEST(FaultCatalogueTest, ALostFolderIsNoticedHoweverItsPathIsWritten) {
    for (const char* const path : {"data/t-0/", "data//t-0", "data/./t-0"}) {
        const Scenario scenario = *parse_scenario(
            fmt::format(
                "cluster brokers 2 controllers 1\ntopic t replicas 2\nload p produce t rate 20/s\n"
                "at 2s lose-file b1 {}\nat 2.5s bounce b1\nend at 4s\n",
                path),
            "x");

        EXPECT_EQ(run_scenario(scenario, 1, {}).code, RunCode::holds) << path;
    }
}

TEST(FaultCatalogueTest, HealingAFaultThatIsOverDoesNothing) {
    const Scenario scenario = *parse_scenario(
        "cluster brokers b1\nat 1s backup b1 for 1ms as old\nat 2s heal old\nend at 2s\n",
        "x");

    EXPECT_EQ(run_scenario(scenario, 1, {}).code, RunCode::holds);
}

TEST(ConditionCatalogueTest, NamesAreUniqueAndDescribed) {
    for (const ConditionRow& row : condition_rows()) {
        const std::string_view name = row.function.name;
        EXPECT_EQ(find_condition_row(name), &row) << name;
        EXPECT_TRUE(row.about.ends_with('.')) << name;
        EXPECT_EQ(row.function.yields == Yields::node, !row.without_node.empty()) << name;
    }
}

TEST(ConditionCatalogueTest, AFailedExpectationSaysWhatItMeans) {
    const Scenario scenario = *parse_scenario(
        "cluster brokers b1\ntopic orders\nload p1 produce orders count 3\nload c1 consume orders\n"
        "expect acked(p1) == 3 and consumed(c1) == 5\nexpect acked(p1) > 3\nend at 2s\n",
        "x");
    std::vector<trace::kinds::Expectation> events;

    run_scenario(scenario, 1, collecting(events));

    ASSERT_EQ(events.size(), 2U);
    EXPECT_EQ(events[0].comparison, "consumed(c1) == 5");
    EXPECT_EQ(events[0].found, "3");
    EXPECT_EQ(Phrase::unpack(events[0].summary).text(),
              "records that c1 has received: 3 instead of 5");
    EXPECT_EQ(Phrase::unpack(events[1].summary).text(),
              "expected acked(p1) > 3, but the left side was 3 and the right side 3");
}

std::string summary_of_failure(const std::string& lines) {
    std::vector<trace::kinds::Verdict> verdicts;
    run_scenario(*parse_scenario(lines + "end at 1s\n", "x"), 1, collecting(verdicts));
    return Phrase::unpack(verdicts.at(0).summary).text();
}

TEST(ConditionCatalogueTest, AFailedConditionClaimsNothingThatHasNotHappened) {
    EXPECT_EQ(summary_of_failure("cluster ensemble 1\nload r resource unfenced\n"
                                 "expect tokens-stale(r) == 1\n"),
              "expected tokens-stale(r) == 1, but the left side was 0 and the right side 1");
    EXPECT_EQ(summary_of_failure("cluster brokers b1\ntopic t\nat 0s check leader(t-0) != none\n"),
              "expected leader(t-0) != none, but the left side was -1 and the right side -1");
}

}  // namespace
}  // namespace glasslog::sim
