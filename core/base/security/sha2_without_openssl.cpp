// SHA-2 without OpenSSL, for builds as WebAssembly. Slow, and not for real credentials: the
// simulator only needs the same results.

#include "core/base/check.hpp"
#include "core/base/security/sha2.hpp"

#include <algorithm>
#include <array>
#include <bit>
#include <functional>

namespace glasslog {
namespace {

// FIPS 180-4, section 4.2.3. The constants of SHA-256 are the upper halves of the first 64.
constexpr std::array<std::uint64_t, 80> round_constants{
    0x428a2f98d728ae22, 0x7137449123ef65cd, 0xb5c0fbcfec4d3b2f, 0xe9b5dba58189dbbc,
    0x3956c25bf348b538, 0x59f111f1b605d019, 0x923f82a4af194f9b, 0xab1c5ed5da6d8118,
    0xd807aa98a3030242, 0x12835b0145706fbe, 0x243185be4ee4b28c, 0x550c7dc3d5ffb4e2,
    0x72be5d74f27b896f, 0x80deb1fe3b1696b1, 0x9bdc06a725c71235, 0xc19bf174cf692694,
    0xe49b69c19ef14ad2, 0xefbe4786384f25e3, 0x0fc19dc68b8cd5b5, 0x240ca1cc77ac9c65,
    0x2de92c6f592b0275, 0x4a7484aa6ea6e483, 0x5cb0a9dcbd41fbd4, 0x76f988da831153b5,
    0x983e5152ee66dfab, 0xa831c66d2db43210, 0xb00327c898fb213f, 0xbf597fc7beef0ee4,
    0xc6e00bf33da88fc2, 0xd5a79147930aa725, 0x06ca6351e003826f, 0x142929670a0e6e70,
    0x27b70a8546d22ffc, 0x2e1b21385c26c926, 0x4d2c6dfc5ac42aed, 0x53380d139d95b3df,
    0x650a73548baf63de, 0x766a0abb3c77b2a8, 0x81c2c92e47edaee6, 0x92722c851482353b,
    0xa2bfe8a14cf10364, 0xa81a664bbc423001, 0xc24b8b70d0f89791, 0xc76c51a30654be30,
    0xd192e819d6ef5218, 0xd69906245565a910, 0xf40e35855771202a, 0x106aa07032bbd1b8,
    0x19a4c116b8d2d0c8, 0x1e376c085141ab53, 0x2748774cdf8eeb99, 0x34b0bcb5e19b48a8,
    0x391c0cb3c5c95a63, 0x4ed8aa4ae3418acb, 0x5b9cca4f7763e373, 0x682e6ff3d6b2b8a3,
    0x748f82ee5defb2fc, 0x78a5636f43172f60, 0x84c87814a1f0ab72, 0x8cc702081a6439ec,
    0x90befffa23631e28, 0xa4506cebde82bde9, 0xbef9a3f7b2c67915, 0xc67178f2e372532b,
    0xca273eceea26619c, 0xd186b8c721c0c207, 0xeada7dd6cde0eb1e, 0xf57d4f7fee6ed178,
    0x06f067aa72176fba, 0x0a637dc5a2c898a6, 0x113f9804bef90dae, 0x1b710b35131c471b,
    0x28db77f523047d84, 0x32caab7b40c72493, 0x3c9ebe0a15c9bebc, 0x431d67c49c100d4c,
    0x4cc5d4becb3e42b6, 0x597f299cfc657e2a, 0x5fcb6fab3ad6faec, 0x6c44198c4a475817,
};

// Section 5.3.5. The initial hash value of SHA-256 consists of the upper halves.
constexpr std::array<std::uint64_t, 8> initial_hash{
    0x6a09e667f3bcc908,
    0xbb67ae8584caa73b,
    0x3c6ef372fe94f82b,
    0xa54ff53a5f1d36f1,
    0x510e527fade682d1,
    0x9b05688c2b3e6c1f,
    0x1f83d9abfb41bd6b,
    0x5be0cd19137e2179,
};

template <typename Word>
constexpr bool is_sha512 = sizeof(Word) == 8;

template <typename Word>
constexpr Word upper_part(std::uint64_t constant) {
    return static_cast<Word>(is_sha512<Word> ? constant : constant >> 32);
}

// Section 4.1: the distances of three rotations; in small_0 and small_1 the last one is a shift.
struct Distances {
    std::array<int, 3> big_0;
    std::array<int, 3> big_1;
    std::array<int, 3> small_0;
    std::array<int, 3> small_1;
};

template <typename Word>
constexpr Distances distances =
    is_sha512<Word> ? Distances{{28, 34, 39}, {14, 18, 41}, {1, 8, 7}, {19, 61, 6}}
                    : Distances{{2, 13, 22}, {6, 11, 25}, {7, 18, 3}, {17, 19, 10}};

template <typename Word>
Word big_sigma(Word x, const std::array<int, 3>& by) {
    return std::rotr(x, by[0]) ^ std::rotr(x, by[1]) ^ std::rotr(x, by[2]);
}

template <typename Word>
Word small_sigma(Word x, const std::array<int, 3>& by) {
    return std::rotr(x, by[0]) ^ std::rotr(x, by[1]) ^ (x >> by[2]);
}

// Section 6.2.2 and 6.4.2, with the names used there.
template <typename Word>
void add_block(std::array<Word, 8>& hash, const std::uint8_t* block) {
    constexpr Distances by = distances<Word>;
    std::array<Word, is_sha512<Word> ? 80 : 64> w{};
    for (std::size_t t = 0; t < 16; ++t)
        w[t] = load_be<Word>(block + t * sizeof(Word));
    for (std::size_t t = 16; t < w.size(); ++t) {
        w[t] = small_sigma(w[t - 2], by.small_1) + w[t - 7] + small_sigma(w[t - 15], by.small_0) +
               w[t - 16];
    }
    auto [a, b, c, d, e, f, g, h] = hash;
    for (std::size_t t = 0; t < w.size(); ++t) {
        const Word choice = (e & f) ^ (~e & g);
        const Word majority = (a & b) ^ (a & c) ^ (b & c);
        const Word t1 =
            h + big_sigma(e, by.big_1) + choice + upper_part<Word>(round_constants[t]) + w[t];
        const Word t2 = big_sigma(a, by.big_0) + majority;
        h = g;
        g = f;
        f = e;
        e = d + t1;
        d = c;
        c = b;
        b = a;
        a = t1 + t2;
    }
    const std::array<Word, 8> sums{a, b, c, d, e, f, g, h};
    std::ranges::transform(hash, sums, hash.begin(), std::plus());
}

template <typename Word>
Digest digest_of(ByteView input) {
    constexpr std::size_t block_bytes = 16 * sizeof(Word);
    constexpr std::size_t length_bytes = 2 * sizeof(Word);

    // Section 5.1: a one bit, zeros, and the length in bits at the end of the last block.
    std::vector<std::uint8_t> padded(input.begin(), input.end());
    padded.push_back(0x80);
    const std::size_t blocks = (padded.size() + length_bytes + block_bytes - 1) / block_bytes;
    padded.resize(blocks * block_bytes);
    store_be(&padded.back() - 7, std::uint64_t{input.size()} * 8);

    std::array<Word, 8> hash{};
    std::ranges::transform(initial_hash, hash.begin(), upper_part<Word>);
    for (std::size_t i = 0; i < blocks; ++i)
        add_block(hash, padded.data() + i * block_bytes);
    Digest digest;
    for (const Word word : hash)
        append_be(digest, word);
    return digest;
}

}  // namespace

Digest sha2(Sha2 kind, ByteView input) {
    return kind == Sha2::sha256 ? digest_of<std::uint32_t>(input) : digest_of<std::uint64_t>(input);
}

Digest hmac(Sha2 kind, ByteView key, ByteView input) {
    const std::size_t block_bytes = kind == Sha2::sha256 ? 64 : 128;
    Digest padded_key = key.size() > block_bytes ? sha2(kind, key) : Digest(key.begin(), key.end());
    padded_key.resize(block_bytes);
    const auto hash_with_key = [&](std::uint8_t pad, ByteView text) {
        Digest message = padded_key;
        for (std::uint8_t& byte : message)
            byte ^= pad;
        message.insert(message.end(), text.begin(), text.end());
        return sha2(kind, message);
    };
    return hash_with_key(0x5c, hash_with_key(0x36, input));
}

Digest pbkdf2(Sha2 kind, const Stretching& how) {
    CHECK(how.iteration_count > 0);
    Digest salt_and_block(how.salt.begin(), how.salt.end());
    append_be(salt_and_block, std::uint32_t{1});
    Digest last = hmac(kind, how.password, salt_and_block);
    Digest digest = last;
    for (std::int32_t i = 1; i < how.iteration_count; ++i) {
        last = hmac(kind, how.password, last);
        std::ranges::transform(digest, last, digest.begin(), std::bit_xor());
    }
    return digest;
}

}  // namespace glasslog
