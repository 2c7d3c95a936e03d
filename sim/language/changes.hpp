#pragma once

// The `change` and `offer` lines of a scenario. The words of a change are appended to the line that
// it names before that line is parsed, so a change accepts exactly the options of that line.

#include "sim/language/parser/token_reader.hpp"

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// Parses lines without `change` and `offer`. `line_count` is the length of the whole file.
using LineParser = std::function<Expected<Scenario, InputError>(std::vector<TokenReader> lines,
                                                                std::int32_t line_count)>;

// Applies the changes in the order of the text. Checks each offer as the only change. An error that
// a change or an offer causes has the position of its line.
Expected<Scenario, InputError> parse_with_changes(std::string_view text,
                                                  const std::string& where,
                                                  const LineParser& parse);

// "p1 acks=all": the rest of a `change` or `offer` line. Does not check the name or the words.
Expected<Change, InputError> take_change(TokenReader& line);

}  // namespace glasslog::sim
