#include "core/os/store/directory_store.hpp"

#include "core/os/disk/directory_work.hpp"
#include "tests/core/os/support.hpp"

#include <gmock/gmock.h>

namespace glasslog::os {
namespace {

class DirectoryStoreTest : public TemporaryDirectoryTest, public StoreProgress {
protected:
    DirectoryStoreTest() { EXPECT_TRUE(make_directories(path("store"))); }

    void advance() override {}

    bool is_cancelled() const override { return is_cancelled_; }

    Expected<void, IoError> put(const std::string& key, std::string_view text) {
        return store_->put(key, Bytes::copy_of(as_bytes(text)), *this);
    }

    Expected<void, IoError> put_file(const std::string& key, std::string_view text) {
        TRY(write_file(path("segment"), as_bytes(text)));
        return store_->put(key, runtime::LocalFile{path("segment")}, *this);
    }

    std::string get(const std::string& key, runtime::ByteRange range = {0, 64 << 20}) {
        const auto bytes = store_->get(key, range, *this);
        return bytes ? std::string(as_text(bytes->view())) : name(bytes.error().code);
    }

    std::size_t folder_count() const { return list_directory(path("store"))->size(); }

    std::unique_ptr<BlockingStore> store_ = make_directory_store(path("store"));
    bool is_cancelled_ = false;
};

TEST_F(DirectoryStoreTest, ReturnsRangesUpToTheEndOfAnObject) {
    ASSERT_TRUE(put_file("a-0/1.log", "0123456789"));
    ASSERT_TRUE(put("a-0/1.index", ""));

    EXPECT_EQ(get("a-0/1.log"), "0123456789");
    EXPECT_EQ(get("a-0/1.log", {2, 3}), "234");
    EXPECT_EQ(get("a-0/1.log", {8, 3}), "89");
    EXPECT_EQ(get("a-0/1.log", {11, 3}), "");
    EXPECT_EQ(get("a-0/1.index"), "");
    EXPECT_EQ(get("a-0/2.log"), name(IoCode::not_found));
}

TEST_F(DirectoryStoreTest, RemovesAFolderWithItsLastObject) {
    ASSERT_TRUE(put("a-0/1.log", "one"));
    ASSERT_TRUE(put("a-0/2.log", "two"));

    EXPECT_TRUE(store_->remove("a-0/1.log", *this));
    EXPECT_EQ(get("a-0/1.log"), name(IoCode::not_found));
    EXPECT_EQ(get("a-0/2.log"), "two");
    EXPECT_TRUE(store_->remove("a-0/2.log", *this));
    EXPECT_EQ(folder_count(), 0U);
    EXPECT_TRUE(store_->remove("a-0/2.log", *this));
}

TEST_F(DirectoryStoreTest, ACancelledPutLeavesNothing) {
    is_cancelled_ = true;

    EXPECT_FALSE(put_file("a-0/1.log", "one"));

    EXPECT_EQ(folder_count(), 0U);
}

TEST_F(DirectoryStoreTest, HidesAndRemovesThePutOfAKilledProcess) {
    ASSERT_TRUE(make_directories(path("store/a-0")));
    ASSERT_TRUE(write_file(path("store/a-0/1.log~"), as_bytes("hal")));

    EXPECT_EQ(get("a-0/1.log"), name(IoCode::not_found));
    EXPECT_TRUE(store_->remove("a-0/1.log", *this));
    EXPECT_EQ(folder_count(), 0U);
}

TEST_F(DirectoryStoreTest, AMissingDirectoryIsNotAnEmptyStore) {
    ASSERT_TRUE(remove_tree(path("store")));

    EXPECT_THAT(put("a-0/1.log", "one").error().text(), testing::HasSubstr("mount"));
    EXPECT_EQ(get("a-0/1.log"), name(IoCode::failed));
    EXPECT_FALSE(store_->remove("a-0/1.log", *this));
    EXPECT_FALSE(path_exists(path("store")));
}

TEST_F(DirectoryStoreTest, AcceptsTheLongestTopicName) {
    const std::string topic(249, 't');

    ASSERT_TRUE(put(topic + "-0-Xq2Yl3kGQ1iZq0m8b7cVxA/1.log", "zero"));
    ASSERT_TRUE(put(topic + "-1-Xq2Yl3kGQ1iZq0m8b7cVxA/1.log", "one"));

    EXPECT_EQ(get(topic + "-0-Xq2Yl3kGQ1iZq0m8b7cVxA/1.log"), "zero");
}

}  // namespace
}  // namespace glasslog::os
