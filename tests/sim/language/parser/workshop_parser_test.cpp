#include "sim/checkers/parse.hpp"
#include "sim/language/load_options.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

using testing::HasSubstr;

const std::string small_shop =
    "cluster brokers 2 controllers 1\ntopic orders\nload shop produce orders rate 0/s\n"
    "load clerk consume orders group billing\n";

// Returns the printed scenario, or the error.
std::string printed_shop(const std::string& lines) {
    const auto parsed = parse_scenario(small_shop + lines, "x");
    return parsed ? print(*parsed) : parsed.error().text();
}

TEST(WorkshopParserTest, PrintsLinesAsTheyWereWritten) {
    for (const std::string line :
         {"stage    protocol",
          R"(actor    shop "Shop" "Loja" icon barn)",
          R"(actor    billing "Billing")",
          R"(branch   at 1s beat "Deliveries" "Entregas")",
          "branch   at 1s add broker b3",
          "branch   at 1s add topic payments partitions 2 replicas 2 retention.ms=5",
          R"(branch   at 1s add load till produce orders rate 0/s size 100 acks=1 linger 5ms )"
          R"(keys "1", "ana" values "2 pizzas, #1" delivery-timeout 600s)",
          "branch   at 1s remove b2",
          "branch   at 1s remove topic orders",
          "branch   at 1s remove group billing",
          "branch   at 1s send shop",
          R"(branch   at 1s send shop key "zoë" value "")",
          "branch   at 1s spread __consumer_offsets replicas 2",
          "branch   at 1s seek billing orders-0 to 3",
          R"(branch   at 1s set shop acks=1 rate=0/s keys="ana, bia")",
          "branch   at 1s set clerk work=2s commit=auto",
          R"(branch   at 1s set orders cleanup.policy="compact,delete")",
          "branch   at 1s set cluster log.retention.ms=5",
          "branch   at 1s set b2 broker.rack=north"}) {
        const std::string printed = printed_shop(line);
        EXPECT_THAT(printed, HasSubstr("\n" + line + "\n"));
        const auto again = parse_scenario(printed, "printed");
        ASSERT_TRUE(again.has_value()) << again.error().text();
        EXPECT_EQ(print(*again), printed);
    }
}

TEST(WorkshopParserTest, LaterLinesCanNameWhatAStepAdds) {
    const std::string lines =
        "actor b3 \"New\"\nbranch at 2s cut b3 | till\nbranch at 1s add broker b3\n"
        "branch at 1s grow orders to 2\nbranch at 1s add load till produce orders\n"
        "branch at 3s remove till\nexpect leader(orders-1) == b3 and lost(till) == 0\n";

    EXPECT_THAT(printed_shop(lines), HasSubstr("expect   leader(orders-1) == b3"));
}

TEST(WorkshopParserTest, ADamagedFileIsOfAKnownPartition) {
    const auto damage = [](const std::string& partition) {
        return printed_shop("at 1s lose-file b1 segment(" + partition + ")");
    };

    EXPECT_THAT(damage("ordres-0"), HasSubstr("did you mean 'orders-0'?"));
    EXPECT_THAT(damage("orders-1"), HasSubstr("unexpected word 'orders-1'"));
    EXPECT_THAT(damage("__consumer_offset-0"), HasSubstr("unexpected word"));
    EXPECT_THAT(damage("__consumer_offsets-0"), HasSubstr("segment(__consumer_offsets-0)\n"));
}

TEST(WorkshopParserTest, AnAddedLoadCannotUseWhatIsRemoved) {
    const std::string removal =
        "topic old\nload schemas registry old\nat 1s remove topic old\n add load late ";

    for (const std::string work : {"count orders writes old",
                                   "source orders positions old rows ana",
                                   "consume orders share q dead-letters old"})
        EXPECT_THAT(printed_shop(removal + work), HasSubstr("old has been removed"));
    EXPECT_THAT(printed_shop(removal + "produce orders fields id registry schemas"),
                HasSubstr("schemas has been removed"));
}

TEST(WorkshopParserTest, TheTimesOfALoadAreAtMostAnHour) {
    for (const std::string work : {"drift every",
                                   "produce orders every",
                                   "produce orders linger",
                                   "produce orders transaction 1 hold",
                                   "consume orders group g work",
                                   "consume orders share q work",
                                   "source orders rows ana every"}) {
        EXPECT_THAT(printed_shop("load slow " + work + " 60min"), HasSubstr("load     slow"));
        EXPECT_THAT(printed_shop("load slow " + work + " 61min"), HasSubstr("a time from"));
    }
}

TEST(WorkshopParserTest, AGuestHasNoOptionsToSet) {
    EXPECT_THAT(printed_shop("guest till \"./till\"\nat 1s set till versions=2.1"),
                HasSubstr("unexpected word 'till'"));
}

TEST(WorkshopParserTest, RefusesWhatCannotRun) {
    const std::vector<std::pair<std::string, std::string>> cases{
        {"stage record", "did you mean 'records'?"},
        {"actor shp \"Shop\"", "did you mean 'shop'?"},
        {"actor shop \"Shop\" icon bran", "did you mean 'barn'?"},
        {"at 1s add broker shop", "x:5:18: the name 'shop' is already used"},
        {"at 1s add topic __x", "cannot be a name"},
        {"at 1s add topic t replicas 3", "a number from 1 to 2"},
        {"at 1s add load w consume orders share billing", "a group of another kind"},
        {"at 1s add load m consume orders group g session 1s", "refuse the session timeout"},
        {"at 1s remove b2\n add broker b2", "is already used"},
        {"at 1s remove b2\n crash b2", "x:6:2: b2 has been removed"},
        {"at 1s remove b2\n remove b1", "b1 is the last broker"},
        {"at 1s remove b2\n spread orders replicas 2", "the cluster has 1"},
        {"at 1s remove c1", "c1 is the last controller"},
        {"at 1s remove topic orders\n send shop", "shop has been removed"},
        {"at 1s remove group billing\n set clerk work=1s", "clerk has been removed"},
        {"branch at 2s add broker b3\nbranch at 1s crash b3", "x:6:20: unexpected word 'b3'"},
        {"at 1s seek billing orders-1 to 0", "a partition that the group reads"},
        {"at 1s set clerk wrk=1s", "did you mean 'work'?"},
        {"at 1s set shop acks=2", "one of 0, 1, all"},
        {"at 1s set cluster log.retention.m=1", "did you mean 'log.retention.ms'?"},
        {"at 1s set cluster log.retention.ms=soon", "x:5:19: "},
        {"at 1s set b1 node.id=7", "cannot change in a simulation"}};

    for (const auto& [lines, error] : cases)
        EXPECT_THAT(printed_shop(lines), HasSubstr(error));
}

TEST(WorkshopParserTest, EveryOptionAcceptsItsPresentValue) {
    const Scenario scenario = *parse_scenario(small_shop, "x");

    for (const LoadSpec& load : scenario.loads) {
        ASSERT_GE(options_of(load).size(), 10U);
        for (const auto& [key, value] : options_of(load)) {
            LoadSpec changed = load;
            EXPECT_TRUE(value.empty() || set_option(changed, key, value)) << key;
            EXPECT_EQ(print(changed), print(load));
        }
    }
}

}  // namespace
}  // namespace glasslog::sim
