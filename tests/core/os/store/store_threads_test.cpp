#include "core/os/store/store_threads.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <optional>

namespace glasslog::os {
namespace {

// A get returns its key. Writes hang until the end of the test, as on a dead network file system.
class HangingStore final : public BlockingStore {
public:
    Expected<void, IoError> put(const std::string& key,
                                const runtime::ObjectContent&,
                                StoreProgress& progress) override {
        return remove(key, progress);
    }

    Expected<Bytes, IoError> get(const std::string& key,
                                 runtime::ByteRange,
                                 StoreProgress&) override {
        return Bytes::copy_of(as_bytes(key));
    }

    Expected<runtime::ObjectNames, IoError> list(const std::string&, StoreProgress&) override {
        return runtime::ObjectNames();
    }

    Expected<void, IoError> remove(const std::string&, StoreProgress&) override {
        is_hanging = true;
        is_hanging.notify_all();
        is_released.wait(false);
        return {};
    }

    std::atomic<bool> is_hanging = false;
    std::atomic<bool> is_released = false;
};

class StoreThreadsTest : public testing::Test {
protected:
    ~StoreThreadsTest() override {
        store_->is_released = true;
        store_->is_released.notify_all();
    }

    // Returns when the only writer hangs.
    void start(Duration stall_max) {
        threads_.emplace(node_,
                         store_,
                         StoreThreadOptions{.reader_count = 1,
                                            .writer_count = 1,
                                            .call_count_max = 1,
                                            .stall_max = stall_max,
                                            .stop_wait_max = Duration::milliseconds(50)});
        put();
        store_->is_hanging.wait(false);
    }

    void put() {
        threads_->of(ReactorId(1)).put("a/b", Bytes(), [this](Expected<void, IoError> result) {
            errors_.push_back(result.error().code);
        });
    }

    bool run_until_errors(std::size_t count) {
        return node_.run_until([&] { return errors_.size() == count; }, Duration::seconds(20));
    }

    OsNode node_{{.reactors = 2}};
    std::shared_ptr<HangingStore> store_ = std::make_shared<HangingStore>();
    std::optional<StoreThreads> threads_;
    std::vector<IoCode> errors_;
};

TEST_F(StoreThreadsTest, ReadsDoNotWaitForWrites) {
    start(Duration::seconds(60));
    std::string text;

    threads_->of(ReactorId(1)).get("a/c", {0, 9}, [&](Expected<Bytes, IoError> result) {
        text = as_text(result->view());
    });

    EXPECT_EQ(text, "");
    EXPECT_TRUE(node_.run_until([&] { return text == "a/c"; }, Duration::seconds(20)));
}

TEST_F(StoreThreadsTest, HangingAndWaitingCallsTimeOut) {
    start(Duration::milliseconds(20));

    put();

    ASSERT_TRUE(run_until_errors(2));
    EXPECT_EQ(errors_, std::vector(2, IoCode::timed_out));
}

TEST_F(StoreThreadsTest, RejectsCallsBeyondTheLimit) {
    start(Duration::seconds(60));

    put();
    put();

    EXPECT_TRUE(errors_.empty());
    ASSERT_TRUE(run_until_errors(1));
    EXPECT_EQ(errors_.front(), IoCode::full);
}

TEST_F(StoreThreadsTest, StopsWhileACallHangs) {
    start(Duration::seconds(60));

    threads_.reset();

    EXPECT_TRUE(errors_.empty());
}

}  // namespace
}  // namespace glasslog::os
