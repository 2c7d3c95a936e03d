#include "core/rpc/time_shares.hpp"

#include "tests/core/rpc/rig.hpp"

namespace glasslog::rpc {
namespace {

class TimeSharesTest : public RpcTest {
protected:
    void SetUp() override {
        world_.run_for(Duration::seconds(60));
        shares_.emplace(server_runtime());
    }

    void charge(const char* tenant, std::int64_t milliseconds, std::size_t bytes = 100) {
        shares_->charge(tenant,
                        server_runtime().clock.now() - Duration::milliseconds(milliseconds),
                        bytes);
    }

    // Returns how long a hundred requests of 20 ms wait, beside another tenant.
    Duration wait_of_flood(std::size_t bytes) {
        charge("shop", 1);
        const Instant began = world_.now();
        int served_count = 0;
        for (int i = 0; i < 100; ++i) {
            shares_->wait("eve", [&, i] {
                EXPECT_EQ(served_count++, i);
                charge("eve", 20, bytes);
            });
        }
        EXPECT_TRUE(run_until([&] { return served_count == 50; }));
        EXPECT_TRUE(shares_->is_open("shop"));
        EXPECT_FALSE(shares_->is_open("eve"));
        EXPECT_TRUE(run_until([&] { return served_count == 100; }));
        return world_.now() - began;
    }

    std::optional<TimeShares> shares_;
};

TEST_F(TimeSharesTest, ATenantThatIsAloneNeverWaits) {
    for (int i = 0; i < 100; ++i)
        charge("shop", 100);
    EXPECT_TRUE(shares_->is_open("shop"));
}

TEST_F(TimeSharesTest, LargeRequestsGetAllSpareTime) {
    EXPECT_LT(wait_of_flood(1'000'000), Duration::milliseconds(500));
}

TEST_F(TimeSharesTest, SmallButCostlyRequestsGetAFifthOfTheTime) {
    EXPECT_GT(wait_of_flood(1'000), Duration::seconds(8));
}

TEST_F(TimeSharesTest, WorkFromAnotherReactorWaitsOnlyIfItsTenantOwes) {
    charge("shop", 1);
    charge("eve", 5);
    std::string order;

    shares_->run("eve", 100, [&] { order += "1"; });
    shares_->run("eve", 100, [&] { order += "2"; });
    shares_->run("shop", 100, [&] { order += "s"; });
    world_.run_for(Duration::seconds(1));

    EXPECT_EQ(order, "s12");
}

TEST_F(TimeSharesTest, APauseOfTheProcessHoldsNobodyUp) {
    charge("eve", 1);
    charge("shop", 30'000);
    world_.run_for(Duration::milliseconds(10));
    EXPECT_TRUE(shares_->is_open("shop"));
}

}  // namespace
}  // namespace glasslog::rpc
