#include "gui/page/mirror.hpp"

#include "core/base/text/json.hpp"
#include "gui/page/drawing.hpp"
#include "gui/page/input.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::page {
namespace {

using gui::Color;
using gui::Control;
using gui::Theme;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

class ControlMirrorTest : public ::testing::Test {
protected:
    ControlMirrorTest() { mirror_.changes(controls_, Theme::light); }

    JsonMembers changes() {
        return parse_json_object(mirror_.changes(controls_, Theme::light)).value_or(JsonMembers());
    }

    std::vector<Control> controls_{{.id = "send", .name = "Send"}, {.id = "undo", .name = "Undo"}};
    ControlMirror mirror_;
};

TEST_F(ControlMirrorTest, SendsOnlyTheControlsThatHaveChanged) {
    EXPECT_EQ(mirror_.changes(controls_, Theme::light), "");

    controls_[1].refusal = "There is nothing to undo.";
    JsonMembers sent = changes();

    EXPECT_THAT(sent.keys, ElementsAre("changed"));
    ASSERT_EQ(sent.arrays_of_objects["changed"].size(), 1U);
    EXPECT_EQ(sent.arrays_of_objects["changed"][0].strings["id"], "undo");
}

TEST_F(ControlMirrorTest, SendsAControlAgainThatHasBeenAway) {
    const Control undo = controls_.back();
    controls_.pop_back();
    EXPECT_THAT(changes().arrays_of_strings["order"], ElementsAre("send"));

    controls_.insert(controls_.begin(), undo);
    JsonMembers sent = changes();

    EXPECT_THAT(sent.arrays_of_strings["order"], ElementsAre("undo", "send"));
    EXPECT_EQ(sent.arrays_of_objects["changed"].size(), 1U);
}

TEST_F(ControlMirrorTest, SplitsTheLinesOfAnEditorByColour) {
    Control editor{.id = "editor", .role = gui::Role::editor, .value = "pão b1\n"};
    editor.typing.letters.color = Color::text;
    editor.typing.colors_of = [](std::string_view) {
        return std::vector<gui::ColoredSpan>{{0, 4, Color::accent}};
    };

    EXPECT_THAT(mirror_.changes({editor}, Theme::light),
                HasSubstr(R"("lines":[[["pão","#4338ca"],[" b1","#16202e"]],[]])"));
}

TEST(PictureTest, PaintsAChangeOnlyOnceTheCanvasCoversIt) {
    const gui::Box top{0, 0, 400, 1'000};
    gui::Scene scene({400, 5'000});
    Picture picture;
    const std::size_t empty = picture.show(scene, Theme::light, top, Canvas::blank)->numbers.size();

    scene.rectangle({10, 3'000, 20, 20}, gui::Look::solid(Color::accent));

    EXPECT_EQ(picture.show(scene, Theme::light, top, Canvas::kept), nullptr);
    const Drawing* const lower =
        picture.show(scene, Theme::light, top.translated(0, 2'500), Canvas::kept);
    ASSERT_NE(lower, nullptr);
    EXPECT_GT(lower->numbers.size(), empty);
}

TEST(PageInputTest, AFingerPrefersASwitchToTheCardAroundIt) {
    const std::vector<Control> controls{{.id = "card", .box = {0, 0, 300, 200}},
                                        {.id = "switch", .box = {240, 10, 40, 22}}};

    EXPECT_EQ(aimed_at(controls, {260, 40}, 14)->id, "switch");
    EXPECT_EQ(aimed_at(controls, {260, 40}, 2)->id, "card");
    EXPECT_EQ(aimed_at(controls, {260, 100}, 14)->id, "card");
    EXPECT_EQ(aimed_at(controls, {400, 100}, 14), nullptr);
}

TEST(PageInputTest, ReadsTheCourse) {
    const auto course = course_in(R"({"entries": [{"name": "exercises/one-copy", "session": 14,
        "kind": "exercise", "position": 2, "title_pt": "Uma cópia", "is_staged": 1}]})");

    ASSERT_EQ(course.size(), 1U);
    EXPECT_EQ(course[0].title.pt, "Uma cópia");
    EXPECT_EQ(std::pair(course[0].part, course[0].position), std::pair(14, 2));
    EXPECT_TRUE(course[0].is_exercise && course[0].is_staged);
}

}  // namespace
}  // namespace glasslog::page
