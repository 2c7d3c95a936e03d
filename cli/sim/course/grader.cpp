#include "cli/sim/course/grader.hpp"

#include "sim/checkers/parse.hpp"
#include "sim/language/changes.hpp"
#include "sim/run/run.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <optional>
#include <set>

namespace glasslog::cli {
namespace {

constexpr std::size_t quoted_bytes_max = 100;

// The lines of a file that count.
struct StudentAnswer {
    std::optional<std::string> from;
    std::optional<std::string> title;
    std::vector<std::string> changes;
};

// Makes a text of a student safe for a table and a terminal.
std::string excerpt_of(const std::string& text) {
    std::string out = text.substr(0, quoted_bytes_max);
    std::ranges::replace_if(out, [](char c) { return c < ' ' || c > '~'; }, '?');
    return text.size() > quoted_bytes_max ? out + "..." : out;
}

StudentAnswer read_answer(std::string_view text) {
    StudentAnswer answer;
    while (!text.empty()) {
        const std::string_view raw = text.substr(0, text.find('\n'));
        text.remove_prefix(std::min(raw.size() + 1, text.size()));
        auto line = sim::TokenReader::split(raw, "", 1);
        if (!line) continue;
        if (line->skip("change")) {
            const auto change = sim::take_change(*line);
            answer.changes.push_back(change ? sim::print(*change) : std::string(raw));
        } else if (!answer.from && line->skip("from")) {
            answer.from = line->peek().text;
        } else if (!answer.title && line->skip("scenario")) {
            answer.title = line->peek().text;
        }
    }
    return answer;
}

bool is_answer_to(const StudentAnswer& answer, const Lesson& exercise) {
    if (answer.from) return *answer.from == "exercises/" + exercise.name;
    return answer.title == exercise.scenario.title;
}

std::string why_unknown(const StudentAnswer& answer) {
    if (!answer.from && !answer.title)
        return "the file names no exercise; expected a link, or from exercises/NAME";
    const std::string& name = answer.from ? *answer.from : *answer.title;
    return fmt::format("there is no exercise '{}'", excerpt_of(name));
}

// A saved scenario begins with the changes that the exercise itself has.
void remove_own_changes(StudentAnswer& answer, const sim::Scenario& exercise) {
    for (const sim::Change& own : exercise.changes) {
        if (answer.from || answer.changes.empty() || answer.changes.front() != sim::print(own))
            return;
        answer.changes.erase(answer.changes.begin());
    }
}

}  // namespace

Expected<Grader, InputError> Grader::open(const std::string& directory) {
    std::vector<Lesson> exercises = TRY(read_valid_course(directory));
    std::erase_if(exercises, [](const Lesson& one) { return one.scenario.offers.empty(); });
    if (exercises.empty()) {
        return Unexpected{
            InputError{directory, "there are no exercises", "scenarios with offer lines", {}}};
    }
    std::set<std::string> titles;
    for (const Lesson& exercise : exercises) {
        if (titles.insert(exercise.scenario.title).second) continue;
        return Unexpected{InputError{exercise.path,
                                     "another exercise has the same title",
                                     "a different title for each exercise",
                                     "a saved answer names its exercise by the title"}};
    }
    return Grader(std::move(exercises));
}

Grade Grader::grade(std::string_view content) {
    if (content.find('\0') != std::string_view::npos)
        return {.reason = "the file is not plain text in UTF-8"};
    StudentAnswer answer = read_answer(scenario_text(content));
    const auto exercise = std::ranges::find_if(exercises_, [&](const Lesson& one) {
        return is_answer_to(answer, one);
    });
    if (exercise == exercises_.end()) return {.reason = why_unknown(answer)};
    remove_own_changes(answer, exercise->scenario);
    Grade invalid{.exercise = exercise->name,
                  .change = excerpt_of(fmt::format("{}", fmt::join(answer.changes, " + ")))};
    if (answer.changes.size() != 1) {
        invalid.reason = fmt::format(
            "the answer has {} changes, not exactly one; only a line that begins with "
            "`change` counts, not an edit of another line",
            answer.changes.size());
        return invalid;
    }
    for (const sim::Change& offer : exercise->scenario.offers) {
        if (sim::print(offer) == answer.changes.front()) return run(*exercise, sim::print(offer));
    }
    invalid.reason = "the exercise does not offer this change";
    return invalid;
}

const Grade& Grader::run(const Lesson& exercise, const std::string& offer) {
    const auto [entry, is_new] = grades_.try_emplace({exercise.name, offer});
    Grade& grade = entry->second;
    if (!is_new) return grade;
    grade = {.exercise = exercise.name, .change = excerpt_of(offer)};
    const std::string text = fmt::format("{}\nchange {}\n", exercise.text, offer);
    const auto scenario = sim::parse_scenario(text, exercise.path);
    if (!scenario) {
        grade.reason = scenario.error().text();
        return grade;
    }
    const sim::RunReport report = sim::run_scenario(*scenario, scenario->seed);
    // The right change can leave a fault without effect, so only the problems count.
    const bool is_solved = report.problems.empty() && report.code != sim::RunCode::refused;
    grade.result = is_solved ? GradeResult::passed : GradeResult::failed;
    grade.reason = is_solved ? "all checks hold" : report.verdict;
    return grade;
}

}  // namespace glasslog::cli
