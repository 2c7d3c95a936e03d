// The simulated object store, and each of its faults.

#include "sim/world/sim_store.hpp"
#include "tests/sim/world/support.hpp"

#include <gtest/gtest.h>

#include <utility>

namespace glasslog::sim {
namespace {

class SimStoreTest : public testing::Test {
protected:
    SimStoreTest() {
        node_ = add_script(world_, "b1", [this](Script& self) {
            store_ = &world_.store().attach(self.runtime());
        });
        world_.run_for(Duration());
    }

    void begin_put(const std::string& key, runtime::ObjectContent content) {
        store_->put(key, std::move(content), [this](auto result) {
            result_ = result ? "ok" : word(result.error().code);
        });
    }

    std::string wait() {
        world_.run_until([this] { return !result_.empty(); }, Duration::seconds(10));
        return std::exchange(result_, "");
    }

    std::string put(const std::string& key) {
        begin_put(key, Bytes::copy_of(as_bytes("abcdef")));
        return wait();
    }

    std::string get(const std::string& key, runtime::ByteRange range = {0, 100}) {
        store_->get(key, range, [this](auto got) {
            result_ = got ? "=" + std::string(as_text(got->view())) : word(got.error().code);
        });
        return wait();
    }

    std::string remove(const std::string& key) {
        store_->remove(key, [this](auto result) { result_ = result ? "ok" : "error"; });
        return wait();
    }

    World world_{exact_world(1)};
    NodeId node_;
    runtime::ObjectStore* store_ = nullptr;
    std::string result_;
};

TEST_F(SimStoreTest, ReturnsRangesOfAnUploadedFile) {
    world_.disk(node_).put("data/0.log", Bytes::copy_of(as_bytes("abcdef")));

    begin_put("t/a", runtime::LocalFile{"data/0.log"});

    EXPECT_EQ(wait(), "ok");
    EXPECT_EQ(get("t/a", {2, 3}), "=cde");
    EXPECT_EQ(get("t/a", {9, 3}), "=");
    begin_put("t/b", runtime::LocalFile{"data/1.log"});
    EXPECT_EQ(wait(), "not_found");
}

TEST_F(SimStoreTest, ADeadStoreFailsUntilItIsHealed) {
    const FaultId fault = world_.inject(DeadStore{});

    EXPECT_NE(put("t/a"), "ok");
    world_.heal(fault);
    EXPECT_EQ(get("t/a"), "not_found");
}

TEST_F(SimStoreTest, ASlowStoreDelaysEachCall) {
    world_.inject(SlowStore{Duration::seconds(2)});

    EXPECT_EQ(put("t/a"), "ok");
    EXPECT_GT(world_.now(), Instant() + Duration::seconds(2));
}

TEST_F(SimStoreTest, AStaleStoreShowsChangesLate) {
    world_.inject(StaleStore{Duration::seconds(1)});

    put("t/a");
    EXPECT_EQ(get("t/a"), "not_found");
    world_.run_for(Duration::seconds(1));
    remove("t/a");
    EXPECT_EQ(get("t/a"), "=abcdef");
    world_.run_for(Duration::seconds(1));
    EXPECT_EQ(get("t/a"), "not_found");
}

TEST_F(SimStoreTest, SomeFailedPutsTakeEffectLater) {
    world_.inject(FlakyStore{1});

    for (int i = 0; i < 30; ++i)
        EXPECT_EQ(put("t/" + std::to_string(i)), "failed");

    const std::size_t at_once = world_.store().objects().size();
    world_.run_for(Duration::seconds(1));
    EXPECT_GT(world_.store().objects().size(), at_once);
    EXPECT_LT(world_.store().objects().size(), 30U);
}

TEST_F(SimStoreTest, AnUploadAtACrashArrivesOrNotAndHasNoCallback) {
    world_.inject(SlowStore{Duration::seconds(1)});
    begin_put("t/sent", Bytes());
    world_.run_for(Duration::milliseconds(500));
    begin_put("t/unsent", Bytes());

    world_.crash(node_);

    EXPECT_EQ(wait(), "");
    EXPECT_TRUE(world_.store().objects().contains("t/sent"));
    EXPECT_FALSE(world_.store().objects().contains("t/unsent"));
}

}  // namespace
}  // namespace glasslog::sim
