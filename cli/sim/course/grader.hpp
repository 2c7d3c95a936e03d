#pragma once

// Grader: judges the answers of students. An answer is untrusted text. Only the exercise that it
// names and its `change` line count; the run uses the grader's own copy of the exercise.

#include "cli/sim/course/course.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::cli {

// `invalid`: the file is not an answer with exactly one offered change, so nothing was run.
enum class GradeResult : std::uint8_t { passed, failed, invalid };

// The judgement of one answer.
struct Grade {
    std::string exercise = {};  // its name; empty if it is unknown
    std::string change = {};    // "p1 acks=all"; printable ASCII of a limited length
    GradeResult result = GradeResult::invalid;
    std::string reason = {};
};

// Runs each offer of each exercise at most once.
class Grader {
public:
    // Fails if the directory has an invalid file, no exercise, or two with the same title.
    static Expected<Grader, InputError> open(const std::string& directory);

    // `content` is `from exercises/NAME` with a `change` line, a link that contains these lines, or
    // a whole scenario with the title of an exercise.
    Grade grade(std::string_view content);

private:
    explicit Grader(std::vector<Lesson> exercises) : exercises_(std::move(exercises)) {}

    const Grade& run(const Lesson& exercise, const std::string& offer);

    std::vector<Lesson> exercises_;
    std::map<std::pair<std::string, std::string>, Grade> grades_;  // by exercise and offer
};

}  // namespace glasslog::cli
