// Each kind of coordinator is hosted on a partition, and is notified of leader epochs out of order.

#include "core/coordinator/host.hpp"

#include "core/coordinator/group/driver/group_shard.hpp"
#include "core/coordinator/share/driver/state_shard.hpp"
#include "core/coordinator/transaction/driver/transaction_shard.hpp"
#include "tests/core/replication/replica_lab.hpp"

#include <gtest/gtest.h>

namespace glasslog::coordinator {
namespace {

template <typename Machine>
class HostTest : public testing::Test {
protected:
    using MachineSurroundings = typename Machine::Surroundings;

    // The log has a record, so that the load takes more than one task.
    void SetUp() override {
        ASSERT_TRUE(lab.start());
        lab.create("state");
        lab.append(lab.id("state"), {});
        epoch = lab.manager().find(lab.id("state"))->leader_epoch;
        surroundings.emplace(MachineSurroundings{lab.lab().runtime(),
                                                 options,
                                                 std::make_shared<const metadata::Image>()});
        host.emplace(*surroundings, lab.manager(), lab.id("state"));
        ASSERT_TRUE(reaches(shard::Refusal::loading));
    }

    // Runs until the shard has this reason to refuse requests, or no reason.
    bool reaches(std::optional<shard::Refusal> refusal) {
        return lab.lab().run_until([&] { return host->shard().refusal() == refusal; },
                                   Duration::seconds(10));
    }

    LeaderEpoch earlier_epoch() const { return LeaderEpoch(epoch.value() - 1); }

    replication::test::ReplicaLab lab;
    std::remove_cvref_t<decltype(MachineSurroundings::options)> options;
    std::optional<MachineSurroundings> surroundings;
    std::optional<Host<Machine>> host;
    LeaderEpoch epoch;
};

using HostedMachines = testing::Types<GroupShard, TransactionShard, share::StateShard>;
TYPED_TEST_SUITE(HostTest, HostedMachines, );

TYPED_TEST(HostTest, KeepsLoadingAfterAResignationFromAnEarlierEpoch) {
    this->host->on_resigned(this->earlier_epoch());

    EXPECT_TRUE(this->reaches(std::nullopt));
}

TYPED_TEST(HostTest, KeepsLoadingAfterAnElectionInAnEarlierEpoch) {
    this->host->on_leader(this->earlier_epoch());

    EXPECT_TRUE(this->reaches(std::nullopt));
}

TYPED_TEST(HostTest, StaysUnloadedIfItsElectionIsRepeatedAfterItHasResigned) {
    this->host->on_resigned(this->epoch);
    this->host->on_leader(this->epoch);

    EXPECT_FALSE(this->reaches(std::nullopt));
    EXPECT_EQ(this->host->shard().refusal(), shard::Refusal::not_leader);
}

TYPED_TEST(HostTest, DropsItsMachineWhenThePartitionLosesItsLeader) {
    ASSERT_TRUE(this->reaches(std::nullopt));

    this->lab.fence();

    EXPECT_TRUE(this->lab.lab().run_until([&] { return this->host->shard().machine() == nullptr; },
                                          Duration::seconds(10)));
}

}  // namespace
}  // namespace glasslog::coordinator
