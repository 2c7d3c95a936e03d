#include "core/rpc/frame_buffer.hpp"

#include "tests/support/scripted_connection.hpp"

#include <gtest/gtest.h>

#include <string>
#include <vector>

namespace glasslog::rpc {
namespace {

using support::ScriptedConnection;

Bytes framed(const std::string& body) {
    std::vector<std::uint8_t> bytes;
    append_be(bytes, static_cast<std::int32_t>(body.size()));
    bytes.insert(bytes.end(), body.begin(), body.end());
    return Bytes::from(std::move(bytes));
}

Bytes joined(const std::vector<Bytes>& parts) {
    std::vector<std::uint8_t> bytes;
    for (const Bytes& part : parts)
        bytes.insert(bytes.end(), part.view().begin(), part.view().end());
    return Bytes::from(std::move(bytes));
}

std::vector<std::string> all_frames(FrameBuffer& buffer) {
    std::vector<std::string> frames;
    for (FrameBuffer::Next next = buffer.next(); std::holds_alternative<Bytes>(next);
         next = buffer.next()) {
        frames.emplace_back(as_text(std::get<Bytes>(next).view()));
    }
    return frames;
}

TEST(FrameBufferTest, ReceivesFramesOfMixedSizesInAnySteps) {
    std::vector<Bytes> sent;
    for (const std::size_t size :
         {300'000U, 0U, 40'000U, 7U, 900'000U, 508U, 2'500'000U, 65'532U}) {
        std::string body;
        while (body.size() < size)
            body += std::to_string(body.size());
        sent.push_back(framed(body.substr(0, size)));
    }
    for (const std::size_t step : {511U, 4096U, 70'001U, 10'000'000U}) {
        FrameBuffer buffer(1 << 30);

        const std::vector<Bytes> frames = ScriptedConnection(joined(sent), step).drain(buffer);

        ASSERT_EQ(frames.size(), sent.size()) << step;
        for (std::size_t i = 0; i < sent.size(); ++i)
            EXPECT_TRUE(frames[i] == sent[i].slice(4, sent[i].size() - 4)) << step << " " << i;
    }
}

TEST(FrameBufferTest, ReceivesTheSecondLargeFrameInItsPlace) {
    const Bytes frame = framed(std::string(900'000, 'x'));
    ScriptedConnection connection(joined({frame, frame}), SIZE_MAX);
    FrameBuffer buffer(1 << 30);

    const ByteView second = connection.drain(buffer).at(1).view();

    const ByteView room = connection.rooms.back();
    EXPECT_GT(room.size(), 899'000U);
    EXPECT_EQ(room.data(), second.last(room.size()).data());
}

TEST(FrameBufferTest, ChargesAGuessAndMakesNoneWithoutSpareMemory) {
    const Bytes frame = framed(std::string(900'000, 'x'));
    for (const std::size_t spare_bytes : {1'000U, 1'000'000U}) {
        FrameBuffer buffer(1 << 30);

        ScriptedConnection(joined({frame, frame.slice(0, 100)}), SIZE_MAX)
            .drain(buffer, spare_bytes);

        EXPECT_EQ(buffer.charged_bytes(), spare_bytes > frame.size() ? frame.size() / 2 : 100);
    }
}

TEST(FrameBufferTest, TheLastSmallFrameDoesNotKeepItsChunk) {
    const Bytes chunk = joined({framed(std::string(1000, 'l')), framed("small")});
    FrameBuffer buffer(10'000);

    const Bytes last = ScriptedConnection(chunk, SIZE_MAX).drain(buffer).at(1);

    EXPECT_NE(last.data(), chunk.view().last(5).data());
}

TEST(FrameBufferTest, ReturnsTheSameFramesForAllChunkSizes) {
    const Bytes stream = joined({framed("first"), framed(""), framed("the third frame")});
    for (std::size_t size = 1; size <= stream.size(); ++size) {
        FrameBuffer buffer(100);
        std::vector<std::string> frames;

        for (std::size_t at = 0; at < stream.size(); at += size) {
            buffer.append(stream.slice(at, std::min(size, stream.size() - at)));
            for (std::string& frame : all_frames(buffer))
                frames.push_back(std::move(frame));
        }

        EXPECT_EQ(frames, (std::vector<std::string>{"first", "", "the third frame"})) << size;
        EXPECT_EQ(buffer.held_bytes(), 0U) << size;
    }
}

TEST(FrameBufferTest, RejectsALengthThatIsNegativeOrAboveTheLimit) {
    for (const std::int32_t length : {-1, INT32_MIN, 101, INT32_MAX}) {
        std::vector<std::uint8_t> bytes;
        append_be(bytes, length);
        FrameBuffer buffer(100);

        buffer.append(Bytes::from(std::move(bytes)));

        const FrameBuffer::Next next = buffer.next();
        ASSERT_TRUE(std::holds_alternative<BadFrameLength>(next)) << length;
        EXPECT_EQ(std::get<BadFrameLength>(next).announced_bytes, length);
    }
}

TEST(FrameBufferTest, AcceptsAFrameOfTheMaximumSize) {
    FrameBuffer buffer(100);

    buffer.append(framed(std::string(100, 'x')));

    EXPECT_EQ(all_frames(buffer), std::vector<std::string>{std::string(100, 'x')});
}

TEST(FrameBufferTest, ReadsNoMoreThanHasArrivedForALargeLength) {
    std::vector<std::uint8_t> bytes;
    append_be(bytes, std::int32_t{1} << 30);
    bytes.resize(100'000);
    FrameBuffer buffer(std::size_t{1} << 31);
    ScriptedConnection connection(Bytes::from(std::move(bytes)), 1000);

    EXPECT_TRUE(connection.drain(buffer).empty());

    EXPECT_LE(connection.largest_read, 100'000U);
    EXPECT_EQ(buffer.charged_bytes(), 100'000U);
}

TEST(FrameBufferTest, CopiesOnlySmallFrames) {
    const Bytes large = framed(std::string(1000, 'l'));
    const Bytes chunk = joined({large, framed("small")});
    FrameBuffer buffer(10'000);

    buffer.append(chunk);
    const Bytes first = std::get<Bytes>(buffer.next());
    buffer.append(Bytes());
    buffer.append(Bytes::copy_of(std::vector<std::uint8_t>(100)));
    const Bytes second = std::get<Bytes>(buffer.next());

    EXPECT_EQ(first.data(), chunk.data() + 4);
    EXPECT_EQ(as_text(second.view()), "small");
    EXPECT_FALSE(second.data() >= chunk.data() && second.data() < chunk.data() + chunk.size());
}

}  // namespace
}  // namespace glasslog::rpc
