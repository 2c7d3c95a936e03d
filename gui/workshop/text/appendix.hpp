#pragma once

// A document of the workshop is the scenario that the stage shows. What else the user has made
// follows it in comments, so that every program can run the file:
//
//     # The workshop keeps other branches, undo and unfinished text below. A run ignores them.
//     #: draft
//     #| cluster half written

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::gui::workshop {

struct Section {
    enum class Kind : std::uint8_t { branch, rewrite, position, draft, unknown };

    Kind kind = Kind::unknown;
    std::vector<std::int64_t> numbers = {};  // none is negative
    std::string text = {};
};

struct Document {
    // Accepts any text. A line that somebody has added below the appendix belongs to the scenario.
    static Document read(std::string_view text);

    // Without sections, this is the scenario alone.
    std::string text() const;

    // Returns the text of the editor that has not run yet.
    std::optional<std::string> draft() const;

    std::string scenario;
    std::vector<Section> sections = {};
};

}  // namespace glasslog::gui::workshop
