#include "core/zookeeper/wire/codec.hpp"

#include "core/zookeeper/wire/path.hpp"
#include "tests/support/golden.hpp"

#include <gtest/gtest.h>

#include <charconv>
#include <deque>
#include <map>
#include <sstream>

namespace glasslog::zookeeper {
namespace {

// The text after `key` in a line of JSON, up to the next quote or comma.
std::string value_after(std::string_view line, std::string_view key) {
    const std::size_t at = line.find(key);
    if (at == std::string_view::npos) return "";
    line.remove_prefix(at + key.size());
    return std::string(line.substr(0, line.find_first_of("\",")));
}

Bytes bytes_of_hex(const std::string& text) {
    std::vector<std::uint8_t> bytes(text.size() / 2);
    for (std::size_t i = 0; i < bytes.size(); ++i)
        std::from_chars(&text[2 * i], &text[2 * i + 2], bytes[i], 16);
    return Bytes::from(std::move(bytes));
}

// Decodes and encodes the frames of one recorded connection. Empty: the frame is not valid.
class RecordedConnection {
public:
    std::optional<Bytes> from_client(ByteView frame) {
        if (!std::exchange(has_greeted_, true)) return encoded(decode_connect_request(frame));
        const auto header = peek_request(frame);
        asked_[header->xid].push_back(header->op);
        return encoded(decode_request(frame));
    }

    std::optional<Bytes> from_server(ByteView frame) {
        if (!std::exchange(has_answered_, true)) return encoded(decode_connect_response(frame));
        std::deque<OpCode>& asked = asked_[*peek_xid(frame)];
        // One request is too large to be in the recording.
        OpCode op = peek_xid(frame) == notification_xid ? OpCode::notification : OpCode::set_data;
        if (!asked.empty()) {
            op = asked.front();
            asked.pop_front();
        }
        return encoded(decode_reply(frame, op));
    }

private:
    static std::optional<Bytes> encoded(const auto& decoded) {
        return decoded ? std::optional(encode(*decoded)) : std::nullopt;
    }

    bool has_greeted_ = false;
    bool has_answered_ = false;
    std::map<std::int32_t, std::deque<OpCode>> asked_;
};

// How many frames of a recording are encoded to the same bytes, and how many are rejected.
std::pair<int, int> round_trips(const std::string& name) {
    std::map<std::string, RecordedConnection> connections;
    std::pair<int, int> counts;
    std::istringstream lines(support::unzipped_golden("zookeeper/" + name + ".jsonl.gz"));
    for (std::string line; std::getline(lines, line);) {
        const Bytes frame = bytes_of_hex(value_after(line, R"("hex":")"));
        if (frame.empty()) continue;
        RecordedConnection& connection = connections[value_after(line, R"("c":)")];
        const auto again = value_after(line, R"("from":")") == "client"
                               ? connection.from_client(frame.view())
                               : connection.from_server(frame.view());
        EXPECT_TRUE(!again || *again == frame) << line;
        ++(again ? counts.first : counts.second);
    }
    return counts;
}

TEST(ZooKeeperCodecTest, EncodesTheRecordedFramesOfClientsToTheSameBytes) {
    for (const char* client : {"kazoo", "zkcli", "curator"}) {
        const auto [equal, rejected] = round_trips(client);
        EXPECT_GT(equal, 50);
        EXPECT_EQ(rejected, 0);
    }
    // An unknown opcode, and a first frame that is too short.
    EXPECT_EQ(round_trips("edge-cases").second, 2);
}

TEST(ZooKeeperCodecTest, EncodesTheRecordedFramesOfKafkaToTheSameBytes) {
    for (const char* name : {"kafka-cluster", "kafka-paused-controller"}) {
        const auto [equal, rejected] = round_trips(name);
        EXPECT_GT(equal, 500);
        EXPECT_EQ(rejected, 0);
    }
}

TEST(ZooKeeperCodecTest, RejectsEveryTruncationAndSurvivesEveryFlippedBit) {
    const Bytes frame =
        encode(multi({create("/a", "x"), set_data("/a", std::nullopt), check("/", 0)}));

    support::for_each_truncation(frame.view(),
                                 [](ByteView cut) { EXPECT_FALSE(decode_request(cut)); });
    support::for_each_bit_flip(frame.view(), [](ByteView damaged) {
        if (const auto request = decode_request(damaged)) {
            EXPECT_LE(encode(*request).size(), damaged.size());
        }
    });
}

TEST(ZooKeeperCodecTest, RejectsAMultiInsideAMulti) {
    EXPECT_FALSE(decode_request(encode(multi({multi({})})).view()));
}

TEST(ZooKeeperPathTest, AcceptsOnlyThePathsThatZooKeeperDoes) {
    for (const char* path : {"/", "/a", "/a/.b", "/a/...", "/ação", "/a b"})
        EXPECT_TRUE(is_valid_path(path)) << path;
    for (const char* path : {"",
                             "a",
                             "/a/",
                             "//a",
                             "/a/./b",
                             "/a/..",
                             "/\x01",
                             "/\ue000",
                             "/\xc3",
                             "/\xe0\x80\xaf",
                             "/😀"})
        EXPECT_FALSE(is_valid_path(path)) << path;
}

}  // namespace
}  // namespace glasslog::zookeeper
