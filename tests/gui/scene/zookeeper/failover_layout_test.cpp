#include "gui/scene/zookeeper/failover_layout.hpp"

#include "gui/model/zookeeper/failovers.hpp"
#include "tests/gui/describe.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

namespace glasslog::gui {
namespace {

Failover measured(std::string_view system, std::int64_t partitions) {
    for (const Failover& one : measured_failovers()) {
        if (one.system == system && one.partitions == partitions) return one;
    }
    ADD_FAILURE() << "no row for " << system << " with " << partitions << " partitions";
    return {};
}

TEST(FailoverLayoutTest, ShowsEveryRowOfTheTable) {
    std::ifstream table(GLASSLOG_SOURCE_DIR "/docs/images/failover.csv");
    std::string line;
    std::getline(table, line);
    ASSERT_THAT(line,
                ::testing::StartsWith("system,partitions,elected_s,ready_s,leaders_s,total_s"));

    const std::string words = layout_failover({800, failover_height}, {}).words();

    while (std::getline(table, line)) {
        const double seconds = std::stod(split(line, ',').at(4));
        const std::string cell = fmt::format("\n{:.{}f} s", seconds, seconds < 1 ? 2 : 1);
        EXPECT_THAT(words, ::testing::HasSubstr(cell)) << line;
    }
}

TEST(FailoverLayoutTest, IsReadableOnAPhone) {
    EXPECT_EQ(unreadable_texts(layout_failover({420, failover_height}, Language::portuguese)), "");
}

// If this fails after a new measurement, correct the sentences of why-kraft.scenario.
TEST(FailoverLayoutTest, AgreesWithTheSentencesOfItsLesson) {
    const Failover small_zookeeper = measured("apache-zookeeper", 100);
    const Failover small_kraft = measured("apache-kraft", 100);

    EXPECT_LT(std::max(small_zookeeper.work_seconds, small_kraft.work_seconds), 1);
    EXPECT_GT(small_kraft.wait_seconds, small_zookeeper.wait_seconds);
    EXPECT_GT(measured("apache-zookeeper", 10'000).work_seconds, 30);
    EXPECT_NEAR(measured("apache-kraft", 10'000).work_seconds, 3, 0.5);
}

}  // namespace
}  // namespace glasslog::gui
