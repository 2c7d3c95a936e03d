// At every stop of every lesson, twin and exercise, the picture shows what the sentence says.
// docs/reference/scenario-lessons.md lists the rules, and rules_test.cpp breaks each of them.

#include "tests/gui/course/review.hpp"
#include "tests/gui/scenario_paths.hpp"

#include <gtest/gtest.h>

#include <sstream>

namespace glasslog::gui {
namespace {

// The value is the session and the position in it.
using CoursePlaces = std::map<std::string, std::pair<int, int>>;

CoursePlaces read_course_places() {
    CoursePlaces places;
    for (const std::string& name : course_file_names()) {
        const std::string text = text_of_file(lesson_path(name));
        std::istringstream line(text.substr(text.find("\ncourse ") + 1));
        std::string keyword;
        std::pair<int, int> place;
        char dot = 0;
        if (line >> keyword >> place.first >> dot >> place.second) places[name] = place;
    }
    return places;
}

const CoursePlaces& course_places() {
    static const CoursePlaces places = read_course_places();
    return places;
}

// A twin may use the terms of its lesson.
std::set<std::string> lessons_after(const std::string& name) {
    const auto own =
        course_places().at(name.starts_with("twins/") ? split(name, '/').back() : name);
    std::set<std::string> later;
    for (const auto& [other, place] : course_places()) {
        if (place > own) later.insert(other);
    }
    return later;
}

class CourseTest : public testing::TestWithParam<std::string> {};

TEST_P(CourseTest, ShowsWhatItSays) {
    const std::string text = text_of_file(lesson_path(GetParam()));

    const std::string flaws = rules::Review(GetParam(), lessons_after(GetParam())).of(text);

    if (!flaws.empty()) ADD_FAILURE() << flaws;
}

INSTANTIATE_TEST_SUITE_P(
    Each, CourseTest, testing::ValuesIn(course_file_names()), [](const auto& one) {
        std::string name = one.param;
        std::ranges::replace_if(name, [](char c) { return c == '-' || c == '/'; }, '_');
        return name;
    });

TEST(CourseTermsTest, EachTermHasALesson) {
    for (const Term& term : terms())
        EXPECT_TRUE(course_places().contains(std::string(term.lesson))) << term.name();
}

}  // namespace
}  // namespace glasslog::gui
