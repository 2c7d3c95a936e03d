#pragma once

// The facts of a scenario that a reader of its trace needs before the first event. The simulator
// writes them into the header, so that the window does not have to know the scenario language.

#include "core/protocol/codec/walk.hpp"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::trace {

// An offer or a change of an exercise. The line `offer c1 batch 5` has the text "c1 batch 5", the
// subject "c1", the setting "batch" and the value "5". A setting such as "idempotent" has no value.
// A change of several settings has only its text.
struct SettingChange {
    std::string text;
    std::string subject = {};
    std::string setting = {};
    std::string value = {};
    std::string old_value = {};  // empty if the scenario does not set it

    static void walk(auto& self, auto& w) {
        w.field("text", self.text);
        w.field("subject", self.subject);
        w.field("setting", self.setting);
        w.field("value", self.value);
        w.field("old_value", self.old_value);
    }

    friend bool operator==(const SettingChange&, const SettingChange&) = default;
};

// Describes the offer or change `text`, such as "c1 batch 5". `setup` is the printed scenario
// without changes, which has the old value.
SettingChange setting_change_of(std::string_view text, std::string_view setup);

// It is encoded like the fields of an event, so a field that is added must be tagged.
struct ScenarioHead {
    std::string title = {};
    std::string title_pt = {};
    std::string about = {};
    std::string about_pt = {};
    std::string task = {};  // what an exercise asks
    std::string task_pt = {};
    std::vector<SettingChange> offers = {};
    std::vector<SettingChange> changes = {};
    std::string focus = {};  // a partition such as "orders-0", quorum_focus, or empty
    std::int64_t end_ns = -1;
    std::int64_t first_branch_ns = -1;  // -1 if no step was added by a `branch` line
    bool has_narration = false;
    bool has_question = false;

    static void walk(auto& self, auto& w) {
        w.field("title", self.title);
        w.field("title_pt", self.title_pt);
        w.field("about", self.about);
        w.field("about_pt", self.about_pt);
        w.field("task", self.task);
        w.field("task_pt", self.task_pt);
        w.array("offers", self.offers);
        w.array("changes", self.changes);
        w.field("focus", self.focus);
        w.field("end_ns", self.end_ns);
        w.field("first_branch_ns", self.first_branch_ns);
        w.field("has_narration", self.has_narration);
        w.field("has_question", self.has_question);
    }

    friend bool operator==(const ScenarioHead&, const ScenarioHead&) = default;
};

inline constexpr std::string_view quorum_focus = "quorum";

}  // namespace glasslog::trace
