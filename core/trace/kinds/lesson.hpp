#pragma once

// What a lesson asks and shows besides its narration; the node of the event is -1. A text in
// Portuguese may be empty.

#include "core/trace/kinds/kind.hpp"

#include <cstdint>
#include <string>

namespace glasslog::trace::kinds {

// A question that the run will answer. Choices are separated by '\n'. right: the index of the right
// one, from 0.
struct Asked {
    static constexpr KindFacts kind{146, "asked", Level::state};

    std::string en;
    std::string pt;
    std::string choices_en;
    std::string choices_pt;
    std::int32_t right = 0;

    static void walk(auto& self, auto& w) {
        w.field("en", self.en);
        w.field("pt", self.pt);
        w.field("choices_en", self.choices_en);
        w.field("choices_pt", self.choices_pt);
        w.field("right", self.right);
    }
};

// The run has answered the last question.
struct Revealed {
    static constexpr KindFacts kind{147, "revealed", Level::state};

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

// Lasts until the next narration. targets: "node:2 log:orders-0 hw:orders-0 lso:orders-0
// group:billing".
struct Highlighted {
    static constexpr KindFacts kind{148, "highlighted", Level::state};

    std::string targets;

    static void walk(auto& self, auto& w) { w.field("targets", self.targets); }
};

// Lasts until the next event of this kind. panes: of "map logs groups transactions quorum metrics
// disk values".
struct PanesShown {
    static constexpr KindFacts kind{149, "panes_shown", Level::state};

    std::string panes;

    static void walk(auto& self, auto& w) { w.field("panes", self.panes); }
};

// What to try after the lesson.
struct Suggested {
    static constexpr KindFacts kind{150, "suggested", Level::state};

    std::string en;
    std::string pt;

    static void walk(auto& self, auto& w) {
        w.field("en", self.en);
        w.field("pt", self.pt);
    }
};

}  // namespace glasslog::trace::kinds
