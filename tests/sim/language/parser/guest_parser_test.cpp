// The line `guest`, the chaos lines that aim at messages, and what keeps a guest from running.

#include "sim/language/parser/guest_parser.hpp"

#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;

const std::string guest_cluster = "cluster brokers 3 controllers 1\ntopic orders replicas 3\n";

std::string guest_error_in(const std::string& lines) {
    const auto scenario = parse_scenario(guest_cluster + lines + "\n", "x");
    return scenario ? "valid" : scenario.error().text();
}

TEST(GuestParserTest, PrintsWhatItHasRead) {
    const std::string lines =
        "guest    till \"./till 'a b'\" in \"bin\" env A=1 B=\"x y\" later retries 1s drain 5s\n"
        "guest    cache \"redis-server\" service restarts 2s\n"
        "guest    audit \"./audit\" last\n";
    const auto scenario =
        parse_scenario(guest_cluster + lines +
                           "chaos on response Produce chance 5% once swarm crash node on guests\n"
                           "expect printed(till, \"sold\") >= 1\n",
                       "x");
    ASSERT_TRUE(scenario) << scenario.error().text();

    const std::string text = print(*scenario);

    EXPECT_THAT(text, HasSubstr(lines));
    EXPECT_EQ(print(*parse_scenario(text, "x")), text);
    EXPECT_EQ(targets_of(scenario->chaos.front(), *scenario), std::vector<std::string>{"till"});
}

TEST(GuestParserTest, RefusesWhatCannotWork) {
    const std::string guest = "guest g \"true\"";

    EXPECT_THAT(guest_error_in("guest g true"), HasSubstr("a command in double quotes"));
    EXPECT_THAT(guest_error_in(guest + " last retries 1s"), HasSubstr("contradicts"));
    EXPECT_THAT(guest_error_in("guest g \"a\rb\""), HasSubstr("control character"));
    EXPECT_THAT(guest_error_in(guest + " # \x1b[2K"), HasSubstr("control character"));
    EXPECT_THAT(guest_error_in(guest + " env 1=2"), HasSubstr("a variable"));
    EXPECT_THAT(guest_error_in(guest + "\nat 1s power-loss g"), HasSubstr("no simulated disk"));
    EXPECT_THAT(guest_error_in("security tls\n" + guest), HasSubstr("cannot use TLS"));
    EXPECT_THAT(guest_error_in(guest + " last\nchaos from 1s to 2s { crash 1/s } on guests"),
                HasSubstr("no guest can be struck"));
    EXPECT_THAT(guest_error_in(guest + "\nchaos on request Prodce chance 5% crash node"),
                HasSubstr("did you mean 'Produce'"));
}

TEST(GuestParserTest, AParsedScenarioCannotRunItsGuests) {
    const auto scenario = parse_scenario(guest_cluster + "guest g \"true\"\n", "x");

    EXPECT_EQ(run_scenario(*scenario, 1).code, RunCode::refused);
}

TEST(GuestParserTest, AFaultAimsAtTheRequestsOfLoadsToo) {
    const auto scenario =
        parse_scenario(guest_cluster +
                           "load p produce orders rate 10/s\n"
                           "chaos on request Produce chance 100% once crash node\n"
                           "end at 3s\n",
                       "x");

    const RunReport report = run_scenario(*scenario, 1);

    EXPECT_THAT(report.chaos.injected, testing::ElementsAre(testing::Pair(testing::_, 1)));
    EXPECT_THAT(report.fault_texts.front(), HasSubstr("crash p"));
}

}  // namespace
}  // namespace glasslog::sim
