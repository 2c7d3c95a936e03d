#include "sim/search/tape.hpp"

#include "tests/sim/search/support.hpp"

namespace glasslog::sim::test {
namespace {

std::vector<std::uint8_t> tape_of(const Scenario& scenario) {
    TapeRecorder recorder;
    RunOptions options;
    recorder.attach(options);
    run_scenario(scenario, scenario.seed, std::move(options));
    return *recorder.finish();
}

TEST(TapeTest, RepeatsARunWithoutItsSeed) {
    Scenario scenario = parsed(crashes);
    Tape tape = *read_tape(tape_of(scenario));
    const std::uint64_t hash = run_scenario(scenario, scenario.seed).hash;
    scenario.seed = 99;

    const Replayed replayed = replay(tape, scenario, ReplayMode::strict, nullptr);

    EXPECT_FALSE(replayed.has_diverged()) << replayed.event_divergence;
    EXPECT_EQ(replayed.report->hash, hash);
    tape.choices.clear();
    EXPECT_TRUE(replay(tape, scenario, ReplayMode::strict, nullptr).has_diverged());
}

TEST(TapeTest, RepeatsAFailedExpectationOnAnotherLine) {
    const Scenario scenario = parsed("#\n#\n" + three_brokers + "expect acked(p1) == 0\nend at 3s");

    const Replayed replayed =
        replay(*read_tape(tape_of(scenario)), parsed(print(scenario)), ReplayMode::strict, nullptr);

    EXPECT_FALSE(replayed.has_diverged()) << replayed.event_divergence;
}

TEST(TapeTest, ReportsBothEventsOfADivergence) {
    const std::string text = three_brokers + "end at 5s\nat 3s crash ";
    const Tape tape = *read_tape(tape_of(parsed(text + "b1")));

    const Replayed strict = replay(tape, parsed(text + "b2"), ReplayMode::strict, nullptr);
    const Replayed onward = replay(tape, parsed(text + "b2"), ReplayMode::onward, nullptr);

    EXPECT_THAT(strict.event_divergence,
                testing::ContainsRegex("left .*crash b1.*right .*crash b2"));
    EXPECT_FALSE(strict.report);
    EXPECT_EQ(onward.event_divergence, strict.event_divergence);
    EXPECT_EQ(onward.report->code, RunCode::holds);
    EXPECT_GT(onward.new_choice_count, 0U);
}

TEST(TapeTest, ReportsAnotherChoiceBeforeItChangesAnEvent) {
    const Scenario scenario = parsed("cluster brokers 1\nend at 1s");
    Tape tape = *read_tape(tape_of(scenario));
    tape.choices.insert(tape.choices.begin() + 50, Choice{1, 1});

    const Replayed replayed = replay(tape, scenario, ReplayMode::strict, nullptr);

    EXPECT_THAT(replayed.choice_divergence, HasSubstr("choice 51 differs from the tape"));
    EXPECT_EQ(replayed.event_divergence, "");
}

TEST(TapeTest, RejectsDamage) {
    const std::vector<std::uint8_t> file = tape_of(parsed("cluster brokers 1\nend at 1s"));

    for (const std::size_t at :
         {std::size_t{8}, std::size_t{15}, file.size() / 2, file.size() - 40}) {
        std::vector<std::uint8_t> changed = file;
        changed[at] ^= 0x10;
        EXPECT_FALSE(read_tape(changed)) << at;
        EXPECT_FALSE(read_tape(ByteView(file).first(at))) << at;
    }
}

}  // namespace
}  // namespace glasslog::sim::test
