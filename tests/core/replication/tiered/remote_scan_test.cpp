#include "core/replication/tiered/remote_scan.hpp"

#include "core/protocol/batch/batch_builder.hpp"
#include "sim/world/disk/crash_test_node.hpp"
#include "tests/core/replication/tiered/kafka_segments.hpp"

#include <gtest/gtest.h>

namespace glasslog::replication::test {
namespace {

// Has the objects of Kafka's store, unless `objects` replaces them.
class GoldenStore final : public runtime::ObjectStore {
public:
    explicit GoldenStore(runtime::Executor& executor) : executor_(executor) {}

    void put(const std::string&, runtime::ObjectContent, runtime::IoDone<void>) override { FAIL(); }

    void list(const std::string&, runtime::IoDone<runtime::ObjectNames>) override { FAIL(); }

    void remove(const std::string&, runtime::IoDone<void>) override { FAIL(); }

    void get(const std::string& key,
             runtime::ByteRange range,
             runtime::IoDone<Bytes> done) override {
        ++get_count;
        const Bytes whole =
            objects.contains(key) ? objects.at(key) : support::golden("tiered/" + key);
        const std::size_t begin = std::min<std::size_t>(range.position, whole.size());
        Expected<Bytes, IoError> result =
            whole.slice(begin, std::min(range.max_bytes, whole.size() - begin));
        if (failure_count-- > 0) result = Unexpected{IoError{.subject = key}};
        executor_.post([result, done = std::move(done)]() mutable { done(result); });
    }

    std::map<std::string, Bytes> objects;
    int get_count = 0;
    int failure_count = 0;

private:
    runtime::Executor& executor_;
};

class RemoteScanTest : public testing::Test {
protected:
    RemoteScanTest() {
        runtime_.store = &store_;
        cache_.set_bytes_max(16 << 20);
    }

    Expected<RemoteResult, IoError> scan(RemoteQuery query) {
        std::optional<Expected<RemoteResult, IoError>> result;
        RemoteScan running(cache_, chain_, std::move(query), TieringRule::correct);
        running.start([&](auto got) { result = std::move(got); });
        node_.run();
        return std::move(result).value();
    }

    static RemoteQuery from(int offset, std::size_t max_bytes = 1 << 20) {
        return {{Offset(offset), Offset(23), max_bytes, true}, Offset(23)};
    }

    std::string key(std::size_t span, std::string_view suffix) const {
        const RemoteSegment& segment = chain_->spans.at(span).segment;
        return object_key(segment.id, segment.base, suffix);
    }

    // Replaces the first segment by five batches of one record, and returns them.
    std::vector<Bytes> fill_first_segment(std::size_t value_bytes) {
        std::vector<Bytes> batches;
        Payload log;
        for (int offset = 0; offset < 5; ++offset) {
            const std::string value(value_bytes, static_cast<char>('a' + offset));
            batches.push_back(protocol::single_record_batch(
                {.base_offset = Offset(offset), .leader_epoch = LeaderEpoch(0)},
                {.value = as_bytes(value)}));
            log.append(batches.back());
        }
        store_.objects[key(0, ".log")] = log.flatten();
        Chain changed = *chain_;
        changed.spans[0].segment.size_bytes = static_cast<std::int32_t>(log.size());
        chain_ = std::make_shared<const Chain>(changed);
        return batches;
    }

    sim::CrashTestNode node_;
    runtime::Runtime runtime_ = node_.runtime();
    GoldenStore store_{runtime_.executor};
    ObjectCache cache_{runtime_};
    ChainPtr chain_ = kafka_log(8).chain({{}, Offset(0), Offset(23)});
};

TEST_F(RemoteScanTest, ReadsKafkasObjectsUpToTheEndOfTheSegment) {
    const auto result = scan(from(7));

    ASSERT_TRUE(result.has_value());
    EXPECT_EQ(result->read.batches, support::golden("tiered/" + key(1, ".log")));
    EXPECT_EQ(result->read.next, Offset(10));
}

TEST_F(RemoteScanTest, FindsTheAbortMarkerInALaterSegment) {
    RemoteQuery query = from(10);
    query.local_aborted.emplace();

    const auto result = scan(query);

    ASSERT_EQ(result->aborted.size(), 1U);
    EXPECT_EQ(result->aborted[0].first_offset, Offset(10));
    EXPECT_EQ(result->aborted[0].last_offset, Offset(15));
}

TEST_F(RemoteScanTest, FindsTheAbortMarkerInTheLocalLog) {
    const log::AbortedTransaction local{ProducerId(3), Offset(10), Offset(15), Offset(16)};

    const auto result = scan({{Offset(10), Offset(15), 1000}, Offset(15), {}, {{local}}});

    EXPECT_EQ(result->aborted, log::AbortedTransactions{local});
}

TEST_F(RemoteScanTest, SearchesByTimeAcrossSegments) {
    RemoteQuery query = from(0);
    query.timestamp = WallTime::from_milliseconds(chain_->spans[1].segment.max_timestamp + 1);
    EXPECT_EQ(scan(query)->found.value().offset, Offset(10));

    query.timestamp = WallTime::from_milliseconds(chain_->spans[3].segment.max_timestamp + 1);
    EXPECT_FALSE(scan(query)->found.has_value());
}

TEST_F(RemoteScanTest, JoinsBatchesThatAreLargerThanABlock) {
    const std::vector<Bytes> batches = fill_first_segment(2'500'000);

    for (int offset = 0; offset < 5; ++offset)
        EXPECT_TRUE(scan(from(offset))->read.batches == batches[static_cast<std::size_t>(offset)]);
}

TEST_F(RemoteScanTest, ReadsEachBlockOnceAndKeepsTheCacheBounded) {
    fill_first_segment(700'000);
    for (int offset = 0; offset < 5; ++offset)
        ASSERT_EQ(scan(from(offset))->read.next, Offset(offset + 1));
    EXPECT_EQ(store_.get_count, 5);  // the index and four blocks

    cache_.set_bytes_max(1'000);
    EXPECT_TRUE(scan(from(7)).has_value());
    EXPECT_LE(cache_.size_bytes(), 1'000U);
}

TEST_F(RemoteScanTest, RetriesAFailedCallButNotForEver) {
    store_.failure_count = store_attempt_count;
    EXPECT_FALSE(scan(from(0)).has_value());

    store_.failure_count = store_attempt_count - 1;
    EXPECT_TRUE(scan(from(0)).has_value());
}

TEST_F(RemoteScanTest, RejectsAnIndexThatWouldSkipRecords) {
    const auto position = static_cast<std::uint8_t>(2 * fill_first_segment(1).front().size());
    store_.objects[key(0, ".index")] = Bytes::from({0, 0, 0, 1, 0, 0, 0, position});

    EXPECT_FALSE(scan(from(1)).has_value());
}

// The CRC covers neither the offset nor the epoch of a batch.
TEST_F(RemoteScanTest, NeverReturnsDamagedOrShiftedRecords) {
    const Bytes whole = support::golden("tiered/" + key(1, ".log"));
    const auto check = [&](ByteView damaged) {
        store_.objects[key(1, ".log")] = Bytes::copy_of(damaged);
        cache_.evict(key(1, ".log"));
        EXPECT_FALSE(scan(from(5)).has_value())
            << to_hex(damaged.first(std::min<std::size_t>(damaged.size(), 21)));
    };

    support::for_each_truncation(whole.view(), check);
    support::for_each_bit_flip(whole.view(), check);
}

}  // namespace
}  // namespace glasslog::replication::test
