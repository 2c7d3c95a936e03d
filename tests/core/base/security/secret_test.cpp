#include "core/base/security/secret.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <concepts>

namespace glasslog {
namespace {

static_assert(!fmt::is_formattable<Secret>::value);
static_assert(!std::is_constructible_v<std::string_view, Secret>);
static_assert(!std::equality_comparable<Secret>);

TEST(SecretTest, ComparesAllBytesAndTheSize) {
    EXPECT_TRUE(is_same_secret("key", as_bytes("abc"), as_bytes("abc")));
    EXPECT_FALSE(is_same_secret("key", as_bytes("abc"), as_bytes("abd")));
    EXPECT_FALSE(is_same_secret("key", as_bytes("abc"), as_bytes("ab")));
}

}  // namespace
}  // namespace glasslog
