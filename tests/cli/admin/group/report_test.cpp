#include "cli/admin/group/report.hpp"

#include <gtest/gtest.h>

namespace glasslog::cli {
namespace {

TEST(GroupReportTest, ShowsAssignedAndCommittedPartitionsWithTheirLag) {
    const client::TopicPartition first{"orders", PartitionIndex{0}};
    const client::TopicPartition second{"orders", PartitionIndex{1}};
    client::GroupDescription group{{"billing", "classic", "Stable"}, "range", {}};
    group.members.push_back({"m-1", std::nullopt, "app\n", "/h", {second}});
    group.coordinator = {NodeId{2}, {.host = "b2", .port = 9092}};
    auto progress = progress_of(group, {{first, {Offset{7}}}});
    progress.at(0).end = Offset{10};

    EXPECT_EQ(group_text(group, progress),
              "GROUP    PROTOCOL  STATE   ASSIGNOR  MEMBERS  COORDINATOR\n"
              "billing  classic   Stable  range     1        node 2 (b2:9092)\n\n"
              "MEMBER  INSTANCE  CLIENT  HOST  PARTITIONS\n"
              "m-1     -         app?    /h    orders:1\n\n"
              "PARTITION  COMMITTED  END  LAG  MEMBER\n"
              "orders-0   7          10   3    -\n"
              "orders-1   -          -    -    m-1\n");
}

TEST(GroupReportTest, AResetStaysWithinTheLog) {
    const LogBounds bounds{Offset{10}, Offset{20}};

    EXPECT_EQ(shifted_within(bounds, Offset{15}, -3), Offset{12});
    EXPECT_EQ(shifted_within(bounds, Offset{3}, 0), Offset{10});
    EXPECT_EQ(shifted_within(bounds, Offset{15}, INT64_MIN), Offset{10});
    EXPECT_EQ(shifted_within(bounds, Offset{INT64_MAX}, INT64_MAX), Offset{20});
}

}  // namespace
}  // namespace glasslog::cli
