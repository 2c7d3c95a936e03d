#pragma once

// What a lesson asks and shows besides its narration. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace::kinds {

struct Asked {
    static constexpr KindFacts kind{146, "asked", Level::state};
    static constexpr auto about =
        "A lesson asks a question that the run will answer. Each choice is a line, and `right` "
        "is the index of the right one, from 0.";

    std::string en;
    std::string pt;
    std::string choices_en;
    std::string choices_pt;
    std::int32_t right = 0;

    Sentence sentence() const { return tr_later("question: “{en}”"); }

    static void walk(auto& self, auto& w) {
        w.field("en", self.en);
        w.field("pt", self.pt);
        w.field("choices_en", self.choices_en);
        w.field("choices_pt", self.choices_pt);
        w.field("right", self.right);
    }
};

struct Revealed {
    static constexpr KindFacts kind{147, "revealed", Level::state};
    static constexpr auto about = "The run has answered the last question.";

    Sentence sentence() const { return tr_later("the question is answered"); }

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

struct Highlighted {
    static constexpr KindFacts kind{148, "highlighted", Level::state, Interest::routine};
    static constexpr auto about =
        "A lesson points at objects until its next narration. Spaces separate the `targets`, as "
        "in `node:2 log:orders-0 hw:orders-0 lso:orders-0 group:billing`.";

    std::string targets;

    Sentence sentence() const { return tr_later("the lesson highlights {targets}"); }

    static void walk(auto& self, auto& w) { w.field("targets", self.targets); }
};

struct PanesShown {
    static constexpr KindFacts kind{149, "panes_shown", Level::state, Interest::routine};
    static constexpr auto about =
        "A lesson shows these panes until the next event of this kind. Spaces separate their "
        "names, as in `map logs groups`.";

    std::string panes;

    Sentence sentence() const { return tr_later("the lesson shows {panes}"); }

    static void walk(auto& self, auto& w) { w.field("panes", self.panes); }
};

struct Suggested {
    static constexpr KindFacts kind{150, "suggested", Level::state};
    static constexpr auto about = "A lesson suggests what to try after it.";

    std::string en;
    std::string pt;

    Sentence sentence() const { return tr_later("suggestion: “{en}”"); }

    static void walk(auto& self, auto& w) {
        w.field("en", self.en);
        w.field("pt", self.pt);
    }
};

struct LessonKinds : KindList<Asked, Revealed, Highlighted, PanesShown, Suggested> {
    static constexpr auto title = "Lessons";
    static constexpr auto about = "These events have no node. A text in Portuguese may be empty.";
};

}  // namespace glasslog::trace::kinds
