#pragma once

// Operations as Jepsen writes them to history.edn, one on each line:
//
//   {:index 1, :time 5000, :type :ok, :process 0, :f :send, :value [[:send 3 [17 42]]]}
//
// The time is in nanoseconds. Source: github.com/edn-format/edn.

#include "core/base/expected.hpp"
#include "sim/history/operation.hpp"

#include <string>
#include <string_view>

namespace glasslog::sim::jepsen {

std::string to_edn(const Operation& operation, std::int64_t index);

struct EdnLine {
    // Empty for a blank line, a comment, an operation of the nemesis, and an unknown function.
    std::optional<Operation> operation;
    std::optional<std::int64_t> index;
};

// The whole history may be one vector, so a line may begin with "[" and end with "]". Unknown
// fields are skipped.
Expected<EdnLine, std::string> parse_edn(std::string_view line);

}  // namespace glasslog::sim::jepsen
