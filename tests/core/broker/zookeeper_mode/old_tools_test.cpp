// Tools from before Kafka 2.8 write the znodes themselves, and omit the topic id (KAFKA-14190).

#include "tests/core/broker/zookeeper_mode/cluster_lab.hpp"

#include <gmock/gmock.h>

namespace glasslog::broker::test {
namespace {

using testing::HasSubstr;

// Topic t has a record on broker 2.
class OldToolsTest : public testing::Test {
protected:
    OldToolsTest() {
        lab.create("t", {2});
        lab.produce(2, "t");
        id = fmt::format("{}", lab.broker(2).image()->find_topic("t")->id);
    }

    void add_partition() {
        lab.znode(zookeeper::set_data("/brokers/topics/t", R"({"partitions":{"0":[2],"1":[1]}})"));
    }

    std::string stored(const std::string& topic) {
        return lab.znode(zookeeper::get_data("/brokers/topics/" + topic)).data.value_or("");
    }

    ClusterLab lab{2};
    std::string id;
};

TEST_F(OldToolsTest, TheControllerRestoresAnOmittedTopicId) {
    add_partition();
    lab.settle();

    EXPECT_THAT(stored("t"), testing::AllOf(HasSubstr(id), HasSubstr(R"("1":[1])")));
    EXPECT_EQ(lab.produce(2, "t"), 1);
}

TEST_F(OldToolsTest, TheNextControllerRestoresAnOmittedTopicId) {
    lab.world.crash(NodeId(1));

    add_partition();
    lab.settle(ClusterLab::expiry);

    EXPECT_THAT(stored("t"), HasSubstr(id));
    EXPECT_EQ(lab.produce(2, "t"), 1);
}

TEST_F(OldToolsTest, AnIdThatIsOmittedWhileNoBrokerRunsComesFromTheLogs) {
    lab.stop(2);
    lab.stop(1);

    add_partition();
    lab.start(1);
    lab.settle();
    lab.start(2);
    lab.stop(1);
    lab.settle();

    EXPECT_THAT(stored("t"), HasSubstr(id));
    EXPECT_EQ(lab.produce(2, "t"), 1);
}

TEST_F(OldToolsTest, ATopicThatIsCreatedAgainGetsAnotherId) {
    std::vector<zookeeper::Request> parts;
    for (const char* path : {"/partitions/0/state", "/partitions/0", "/partitions", ""})
        parts.push_back(zookeeper::remove(fmt::format("/brokers/topics/t{}", path)));
    parts.push_back(zookeeper::create("/brokers/topics/t", R"({"partitions":{"0":[1]}})"));

    lab.znode(zookeeper::multi(parts));
    lab.settle();

    EXPECT_THAT(stored("t"), testing::AllOf(HasSubstr("topic_id"), testing::Not(HasSubstr(id))));
    EXPECT_EQ(lab.produce(1, "t"), 0);
}

// KAFKA-9478. Some delays put the second write between the controller's read and its removal.
TEST_F(OldToolsTest, AReassignmentThatIsWrittenOverAnotherIsNotLost) {
    const std::string path = "/admin/reassign_partitions";
    for (int round = 0; round < 16; ++round) {
        const std::string replicas = round % 2 == 0 ? "[2,1]" : "[1,2]";
        const std::string move =
            R"({"partitions":[{"topic":"t","partition":0,"replicas":)" + replicas + "}]}";

        lab.znode(zookeeper::create(path, R"({"partitions":[]})"));
        lab.settle(Duration::microseconds(200 * round));
        if (lab.znode(zookeeper::set_data(path, move)).error != zookeeper::Error::ok)
            lab.znode(zookeeper::create(path, move));
        lab.settle();

        ASSERT_THAT(stored("t"), HasSubstr(R"({"0":)" + replicas)) << round;
    }
}

}  // namespace
}  // namespace glasslog::broker::test
