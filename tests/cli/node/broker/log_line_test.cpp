#include "cli/node/broker/log_line.hpp"

#include <gtest/gtest.h>

namespace glasslog::cli {
namespace {

constexpr WallTime logged_at = WallTime::from_milliseconds(86'400'007);

TEST(LogLineTest, ReplacesControlCharactersInText) {
    EXPECT_EQ(text_log_line({trace::LogLevel::info, "rpc", "a\nb\033"}, logged_at, ""),
              "1970-01-02 00:00:00.007 INFO  rpc: a?b?\n");
}

TEST(LogLineTest, IsOneLineOfValidJsonForAnyBytes) {
    EXPECT_EQ(json_log_line({trace::LogLevel::warning, "rpc", "\"\n\xff"}, logged_at, NodeId(3)),
              R"({"time":"1970-01-02T00:00:00.007Z","level":"WARN","node":3,"component":"rpc",)"
              "\"message\":\"\\\"\\n\xef\xbf\xbd\"}\n");
}

}  // namespace
}  // namespace glasslog::cli
