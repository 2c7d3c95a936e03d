// Round trips of all codecs, limits, and corrupt input, which is rejected or decoded.

#include "core/protocol/batch/compression.hpp"

#include "core/base/encoding/crc32c.hpp"
#include "core/base/random.hpp"
#include "tests/support/allocations.hpp"
#include "tests/support/golden.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>

namespace glasslog::protocol {
namespace {

constexpr std::array every_codec = {
    Compression::none, Compression::gzip, Compression::snappy, Compression::lz4, Compression::zstd};

// Half repeated text, half random bytes.
std::vector<std::uint8_t> content(std::size_t size) {
    std::vector<std::uint8_t> bytes(size);
    for (std::size_t i = 0; i < size; ++i) {
        bytes[i] = i % 200 < 100 ? static_cast<std::uint8_t>('a' + i % 7)
                                 : static_cast<std::uint8_t>(keyed_draw(1, "content", "", i));
    }
    return bytes;
}

TEST(CompressionTest, RoundTripsContentOfEachSize) {
    for (const Compression codec : every_codec) {
        for (const std::size_t size :
             {0U, 1U, 100U, 4096U, 32768U, 32769U, 65536U, 65537U, 300'000U}) {
            const std::vector<std::uint8_t> original = content(size);

            const auto back = decompress(codec, compress(codec, original).view(), size);

            ASSERT_TRUE(back.has_value()) << name(codec) << ' ' << size;
            EXPECT_TRUE(std::ranges::equal(back->view(), original)) << name(codec) << ' ' << size;
        }
    }
}

TEST(CompressionTest, RejectsContentAboveTheLimit) {
    const std::vector<std::uint8_t> original = content(70'000);
    for (const Compression codec : every_codec) {
        const Bytes packed = compress(codec, original);

        EXPECT_EQ(decompress(codec, packed.view(), original.size() - 1).error(),
                  DecompressFault::too_large)
            << name(codec);
        EXPECT_EQ(decompress(codec, packed.view(), 0).error(), DecompressFault::too_large)
            << name(codec);
    }
}

TEST(CompressionTest, ADecompressionBombUsesNoMoreMemoryThanTheLimit) {
    const std::vector<std::uint8_t> zeros(16U << 20);
    constexpr std::size_t limit = 100'000;
    for (const Compression codec : every_codec) {
        const Bytes bomb = compress(codec, zeros);
        const auto before = support::allocations();

        const auto result = decompress(codec, bomb.view(), limit);

        EXPECT_EQ(result.error(), DecompressFault::too_large) << name(codec);
        EXPECT_LE((support::allocations() - before).bytes, 4 * limit) << name(codec);
    }
}

TEST(CompressionTest, RoundTripsAllLevels) {
    const std::vector<std::uint8_t> original = content(5000);
    for (const Compression codec : {Compression::gzip, Compression::lz4, Compression::zstd}) {
        const CompressionLevels levels = compression_levels(codec);
        for (int level = std::max(levels.lowest, -3); level <= levels.highest; ++level) {
            const Bytes packed = compress(codec, original, level);
            const auto back = decompress(codec, packed.view(), original.size());
            EXPECT_TRUE(back && std::ranges::equal(back->view(), original)) << name(codec) << level;
        }
    }
}

TEST(CompressionTest, ReadsGzipOfSeveralMembers) {
    const Bytes first = compress(Compression::gzip, as_bytes("one "));
    const Bytes second = compress(Compression::gzip, as_bytes("two"));
    std::vector<std::uint8_t> both(first.view().begin(), first.view().end());
    both.insert(both.end(), second.view().begin(), second.view().end());

    EXPECT_EQ(as_text(decompress(Compression::gzip, both, 100).value().view()), "one two");
}

TEST(CompressionTest, ReadsARawSnappyBlock) {
    const std::vector<std::uint8_t> block{5, 4 << 2, 'h', 'e', 'l', 'l', 'o'};

    EXPECT_EQ(as_text(decompress(Compression::snappy, block, 100).value().view()), "hello");
}

TEST(CompressionTest, WritesXerialSnappyInBlocksOf32KiB) {
    const Bytes packed = compress(Compression::snappy, content(40'000));

    EXPECT_EQ(to_hex(packed.view().first(16)), "82534e41505059000000000100000001");
    const auto first_block = load_be<std::uint32_t>(packed.data() + 16);
    const auto second_block = load_be<std::uint32_t>(packed.data() + 20 + first_block);
    EXPECT_EQ(packed.size(), 16 + 4 + first_block + 4 + second_block);
}

TEST(CompressionTest, WritesLz4FramesThatJavaReads) {
    const Bytes packed = compress(Compression::lz4, content(100'000));

    EXPECT_EQ(to_hex(packed.view().first(4)), "04224d18");
    EXPECT_EQ(packed.data()[4], 0x60);  // version 1, independent blocks, no checksums, no size
    EXPECT_EQ(packed.data()[5], 0x40);  // blocks of 64 KiB
}

TEST(CompressionTest, RefusesLz4WithLinkedBlocks) {
    Bytes packed = compress(Compression::lz4, content(100));
    std::vector<std::uint8_t> linked(packed.view().begin(), packed.view().end());
    linked[4] = 0x40;
    linked[6] = 0xC0;  // its header checksum: (xxh32 of 40 40) >> 8

    EXPECT_EQ(decompress(Compression::lz4, linked, 1000).error(), DecompressFault::corrupt);
}

TEST(CompressionTest, RefusesEveryTruncation) {
    const std::vector<std::uint8_t> original = content(700);
    for (const Compression codec :
         {Compression::gzip, Compression::snappy, Compression::lz4, Compression::zstd}) {
        const Bytes packed = compress(codec, original);
        support::for_each_truncation(packed.view(), [&](ByteView cut) {
            const auto result = decompress(codec, cut, 10'000);
            // A stream cut between snappy's blocks is valid and shorter; zstd accepts no bytes as
            // an empty one.
            if (result) {
                EXPECT_LT(result->size(), original.size()) << name(codec) << cut.size();
            }
        });
    }
}

TEST(CompressionTest, SurvivesEveryFlippedBit) {
    const std::vector<std::uint8_t> original = content(300);
    constexpr std::size_t limit = 20'000;
    for (const Compression codec :
         {Compression::gzip, Compression::snappy, Compression::lz4, Compression::zstd}) {
        support::for_each_bit_flip(compress(codec, original).view(), [&](ByteView flipped) {
            const auto before = support::allocations();
            const auto result = decompress(codec, flipped, limit);
            EXPECT_LE((support::allocations() - before).bytes, 4 * limit) << name(codec);
            if (result) {
                EXPECT_LE(result->size(), limit) << name(codec);
            }
        });
    }
}

TEST(CompressionTest, HasTheNamesOfCompressionType) {
    for (const Compression codec : every_codec)
        EXPECT_EQ(compression_named(name(codec)), codec);
    EXPECT_EQ(compression_named("producer"), std::nullopt);
}

// libdeflate 1.14 reads the reserved length symbol 286 like 285. Consumers use zlib, and could not
// get past a stored batch that has it. Source: RFC 1951, section 3.2.6.
TEST(CompressionTest, RefusesGzipThatOnlyALenientLibraryReads) {
    std::vector<std::uint8_t> packed{0x1f, 0x8b, 8, 0,    0,    0,    0,    0, 2, 3, 0x4b,
                                     0x1c, 5,    0, 0x56, 0xfa, 0xc2, 0x34, 3, 1, 0, 0};
    ASSERT_EQ(decompress(Compression::gzip, packed, 1000)->size(), 259U);

    packed[12] = 3;

    EXPECT_EQ(decompress(Compression::gzip, packed, 1000).error(), DecompressFault::corrupt);
}

TEST(CompressionTest, ChecksTheTrailerOfEachGzipMember) {
    const Bytes member = compress(Compression::gzip, content(5000));
    std::vector<std::uint8_t> two(member.view().begin(), member.view().end());
    two.insert(two.end(), member.view().begin(), member.view().end());
    ASSERT_EQ(decompress(Compression::gzip, two, 10'000)->size(), 10'000U);

    for (const std::size_t end : {member.size(), two.size()}) {
        for (std::size_t at = end - 8; at < end; ++at) {
            std::vector<std::uint8_t> wrong = two;
            wrong[at] ^= 1;
            EXPECT_FALSE(decompress(Compression::gzip, wrong, 10'000)) << at;
        }
    }
}

TEST(CompressionTest, ChecksTheChecksumOfAGzipHeader) {
    const Bytes member = compress(Compression::gzip, content(5000));
    std::vector<std::uint8_t> packed(member.view().begin(), member.view().end());
    packed[3] = 2;
    const std::uint32_t crc = gzip_crc32(ByteView(packed).first(10));
    packed.insert(packed.begin() + 10, {std::uint8_t(crc), std::uint8_t(crc >> 8)});
    ASSERT_TRUE(decompress(Compression::gzip, packed, 5000));

    packed[10] ^= 1;

    EXPECT_FALSE(decompress(Compression::gzip, packed, 5000));
}

TEST(CompressionTest, DecompressesAUsualBatchIntoOneBuffer) {
    const std::vector<std::uint8_t> original = content(500'000);
    for (const Compression codec : every_codec) {
        const Bytes packed = compress(codec, original);
        const auto before = support::allocations();

        const auto result = decompress(codec, packed.view(), 128U << 20);

        EXPECT_EQ((support::allocations() - before).count, 1U) << name(codec);
        EXPECT_EQ(result->size(), original.size()) << name(codec);
    }
}

TEST(CompressionTest, KeepsTheContentWhenItsBufferGrows) {
    std::vector<std::uint8_t> original = content(1000);
    original.resize(1'000'000, 'x');
    for (const Compression codec : every_codec) {
        const auto back = decompress(codec, compress(codec, original).view(), 128U << 20);

        EXPECT_TRUE(std::ranges::equal(back->view(), original)) << name(codec);
    }
}

}  // namespace
}  // namespace glasslog::protocol
