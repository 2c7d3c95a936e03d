// The models of a connector, a job and a schema registry: their words, and runs with faults that
// the lessons do not have.

#include "core/trace/event.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/history/schemas.hpp"
#include "sim/run/run.hpp"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;

const std::string three_topics =
    "cluster brokers b1\ntopic in\ntopic out\ntopic two partitions 2\n";

// The printed scenario, or the error.
std::string reprinted_load(const std::string& lines) {
    const auto parsed = parse_scenario(three_topics + lines, "x");
    return parsed ? print(*parsed) : parsed.error().text();
}

// Expects that the scenario holds, and returns the log lines of all runs.
std::string run_seeds(const std::string& lines, std::uint64_t seed_count = 1) {
    const auto scenario = parse_scenario(three_topics + "always acked-records-kept\n" + lines, "x");
    CHECK(scenario.has_value(), "{}", scenario.error().text());
    std::string log;
    for (std::uint64_t seed = 1; seed <= seed_count; ++seed) {
        RunOptions options;
        options.observe = [&](const trace::Event& event) {
            if (event.kind.value() != trace::kinds::LogLine::kind.number) return;
            trace::decode(event).match(
                [&](const trace::kinds::LogLine& line) { log += line.text + "\n"; });
        };
        const RunReport report = run_scenario(*scenario, seed, std::move(options));
        EXPECT_EQ(report.code, RunCode::holds) << report_text(report);
    }
    return log;
}

TEST(EcosystemParserTest, PrintsLoadsAsTheyWereWritten) {
    for (const std::string words :
         {"source in positions out rows ana, bia every 1s store-every 2 later",
          "source in rows tea, cake keys ana, bia every 1s store-every 2",
          "count in writes out store-every 4 offset-only",
          "registry out compatibility full",
          "consume in needs id, price registry r",
          "linger 5ms fields id, price registry r"}) {
        const std::string verb = words.starts_with("linger") ? "produce in " : "";
        EXPECT_THAT(reprinted_load("load r registry out\nload a " + verb + words),
                    HasSubstr(words + "\n"));
    }
}

TEST(EcosystemParserTest, ReportsThePlaceOfAnErrorAndAHint) {
    struct Case {
        std::string line;
        std::string error;
        std::string hint;
    };

    std::string many_rows = "load a source in positions out rows x";
    for (int i = 0; i < 100; ++i)
        many_rows += ",x";
    const std::vector<Case> cases{
        {"load a sorce in", "x:5:8: unexpected word 'sorce'", "did you mean 'source'?"},
        {"load a source in out", "x:5:18: unexpected word 'out'", "positions"},
        {"load a source in positions out rows x,", "unexpected end of the line", "a row"},
        {many_rows, "the list is too long", "at most 100"},
        {"load a registry two", "x:5:17: 'two' has several partitions", "one log"},
        {"load a count in writes out store-every 0", "x:5:40: unexpected word '0'", "1"},
        {"load a registry in compatibility forwards", "x:5:34: ", "did you mean 'forward'?"},
        {"load a produce in fields a=1", "x:5:26: 'a=1' cannot be a field", "by commas"},
        {"load a consume in needs a registry r",
         "x:5:27: there is no registry",
         "load r1 registry"},
        {"load a consume in\nexpect stored-position(a) == 1", "x:6:24: ", "a source or a job"}};

    for (const auto& [line, error, hint] : cases)
        EXPECT_THAT(reprinted_load(line), testing::AllOf(HasSubstr(error), HasSubstr(hint)))
            << line;
}

TEST(SchemasTest, AValueBeginsWithTheIdOfItsSchemaOrNamesItsFields) {
    const Bytes with_id = encode_fields({"a", "b"}, 258, 0);
    const Bytes without = encode_fields({"a", "b"}, std::nullopt, 1);

    EXPECT_EQ(to_hex(with_id.view()), "000000010231302c3131");
    EXPECT_EQ(readable_value(with_id.view()), "#258 10,11");
    EXPECT_EQ(schema_id_of(with_id.view().first(4)), std::nullopt);
    EXPECT_EQ(readable_value(without.view()), "a=20,b=21");
    EXPECT_EQ(named_fields(without.view()), (Schema{"a", "b"}));
}

// As for Avro fields without a default.
TEST(SchemasTest, EachRuleAcceptsItsChanges) {
    const auto accepted = [](Compatibility rule) {
        std::string changes;
        if (!incompatibility({rule}, {"a", "b"}, {"a", "b", "c"})) changes += "add ";
        if (!incompatibility({rule}, {"a", "b"}, {"a"})) changes += "remove ";
        if (!incompatibility({rule}, {"a", "b"}, {"a", "c"})) changes += "rename ";
        return changes;
    };

    EXPECT_EQ(accepted(Compatibility::backward), "remove ");
    EXPECT_EQ(accepted(Compatibility::forward), "add ");
    EXPECT_EQ(accepted(Compatibility::full), "");
    EXPECT_EQ(accepted(Compatibility::none), "add remove rename ");
}

// Crashes at a time that depends on the seed, also while the broker is down.
std::string crashes_of(const std::string& load) {
    return fmt::format(
        "net latency 1ms..80ms\nat 2s crash {0} for 100ms\nat 3s crash b1 for 1s\n"
        "at 3500ms crash {0} for 100ms\nat 6s crash {0} for 100ms\nend at 30s\n",
        load);
}

TEST(SourceProgramTest, CopiesEveryRowDespiteCrashes) {
    run_seeds(
        "load s source in positions out rows a,b,c,d,e,f,g,h,i,j,k,l every 100ms store-every 5\n"
        "load sink consume in\nexpect keys(sink) == 12 and stored-position(s) == 12\n" +
            crashes_of("s"),
        20);
}

TEST(JobProgramTest, CountsEachRecordOnceDespiteCrashes) {
    run_seeds(
        "load p produce in rate 5/s count 40 keys 3 idempotent\nload j count in writes out\n"
        "load screen consume out\nexpect total(screen) == 40 and keys(screen) == 3\n" +
            crashes_of("j"),
        20);
}

TEST(JobProgramTest, WritesNothingDuringTheAudit) {
    run_seeds(
        "topic last\nload p produce in rate 1000/s count 900\nload j count in writes out\n"
        "load k count out writes last\nload c consume last\nalways consumed-in-order\n"
        "always transactions-sound\nload t produce two rate 10/s transaction 2\nend at 1s\n",
        3);
}

TEST(ModelProgramTest, AValueIsNotTakenForTheNameOfItsWriter) {
    run_seeds(
        "load s source in positions out rows a,b,c every 100ms\n"
        "load p produce two count 3 rate 10/s idempotent fields price\n"
        "always idempotence-sound\nexpect acked(p) == 3 and stored-position(s) == 3\n");
}

TEST(RegistryProgramTest, KeepsItsSchemasAndClientsWaitForItsRestart) {
    const std::string log = run_seeds(
        "load r registry out compatibility forward\n"
        "load v1 produce in count 2 fields price registry r\n"
        "load v2 produce in count 2 fields cost registry r later\n"
        "load v3 produce in count 2 fields price, tip registry r later\n"
        "load c consume in needs price registry r\n"
        "when consumed(c) == 2\n crash r for 2s\n restart v2\n restart v3\n"
        "after 1s check running(v2) == 1 and produced(v3) == 0\n"
        "expect refused-schemas(r) == 1 and running(v2) == 0 and produced(v2) == 0\n"
        "expect consumed(c) == 4 and log-end(out-0) == 2\n",
        20);

    EXPECT_THAT(log,
                HasSubstr("v2 ended: r refuses the schema: old consumers need the field 'price'"));
}

TEST(RegistryProgramTest, GivesARestartedProducerTheSameId) {
    run_seeds(
        "load r registry out\nload p produce in rate 2/s count 6 fields price registry r\n"
        "when acked(p) == 2\n bounce p\nexpect acked(p) == 6 and log-end(out-0) == 1\n");
}

TEST(RegistryClientTest, AConsumerEndsAtARecordThatItCannotDecode) {
    const std::string log = run_seeds(
        "load r registry out\nload p1 produce in count 1 fields price\n"
        "load p2 produce two count 1 fields price registry r\n"
        "load c1 consume in needs price, tip\nload c2 consume in needs price registry r\n"
        "load c3 consume two needs price\n"
        "expect consumed(c1) == 0 and consumed(c2) == 0 and consumed(c3) == 0\n");

    EXPECT_THAT(
        log,
        HasSubstr("c1 ended: cannot process the record at in-0 offset 0: it has no field 'tip'"));
    EXPECT_THAT(
        log,
        HasSubstr("c2 ended: cannot process the record at in-0 offset 0: it has no schema id"));
    EXPECT_THAT(log, HasSubstr("it has a schema id, but there is no registry"));
}

}  // namespace
}  // namespace glasslog::sim
