#pragma once

// Files of tests/golden, and corrupt copies of bytes for tests of decoders: all truncations and all
// single flipped bits.

#include "core/base/bytes.hpp"

#include <gtest/gtest.h>

#include <array>
#include <cstdint>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

namespace glasslog::support {

// path: relative to tests/golden.
inline std::string golden_path(const std::string& path) {
    return GLASSLOG_SOURCE_DIR "/tests/golden/" + path;
}

// A missing file fails the test.
inline Bytes read_file(const std::filesystem::path& path) {
    const std::ifstream in(path, std::ios::binary);
    EXPECT_TRUE(in.good()) << path;
    std::ostringstream content;
    content << in.rdbuf();
    return Bytes::copy_of(as_bytes(content.view()));
}

inline Bytes golden(const std::string& path) {
    return read_file(golden_path(path));
}

// One word for the shell, because the path of a clone may have spaces.
inline std::string shell_word(const std::string& text) {
    std::string word = "'";
    for (const char c : text)
        word += c == '\'' ? std::string("'\\''") : std::string(1, c);
    return word + "'";
}

// The content of a file that gzip has compressed. A missing file fails the test.
inline std::string unzipped_golden(const std::string& path) {
    std::FILE* const pipe = popen(("gzip -dc " + shell_word(golden_path(path))).c_str(), "r");
    EXPECT_NE(pipe, nullptr) << path;
    if (pipe == nullptr) return "";
    std::string text;
    std::array<char, 4096> block{};
    while (const std::size_t size = std::fread(block.data(), 1, block.size(), pipe))
        text.append(block.data(), size);
    EXPECT_EQ(pclose(pipe), 0) << path;
    return text;
}

// Calls check(damaged) with every proper prefix of `whole`.
template <typename F>
void for_each_truncation(ByteView whole, F check) {
    for (std::size_t size = 0; size < whole.size(); ++size) {
        // A buffer of exactly this size, so that a sanitizer detects reads beyond it.
        const std::vector<std::uint8_t> cut(whole.begin(),
                                            whole.begin() + static_cast<std::ptrdiff_t>(size));
        check(ByteView(cut));
    }
}

template <typename F>
void for_each_bit_flip(ByteView whole, F check) {
    std::vector<std::uint8_t> bytes(whole.begin(), whole.end());
    for (std::size_t bit = 0; bit < bytes.size() * 8; ++bit) {
        const auto mask = static_cast<std::uint8_t>(1U << (bit % 8));
        bytes[bit / 8] ^= mask;
        check(ByteView(bytes));
        bytes[bit / 8] ^= mask;
    }
}

}  // namespace glasslog::support
