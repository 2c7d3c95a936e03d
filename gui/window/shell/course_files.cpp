#include "gui/window/shell/course_files.hpp"

#include "core/base/encoding/form_encoding.hpp"
#include "core/os/process.hpp"
#include "gui/app/parts/plain_text.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/workshop/limits.hpp"
#include "gui/workshop/text/pieces.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

Expected<std::string, Phrase> read_scenario_text(const QString& path) {
    const auto bytes = os::read_file(path.toStdString(), workshop::scenario_bytes_max);
    if (bytes) return std::string(as_text(bytes->view()));
    return Unexpected{phrase("Cannot read %1: %2", path.toStdString(), bytes.error().reason())};
}

}  // namespace

bool has_stage_line(std::string_view scenario) {
    return std::ranges::any_of(
        workshop::split_lines(scenario),
        [](const workshop::SplitLine& line) { return line.word(0) == "stage"; });
}

void CourseFiles::begin_listing() {
    if (!lessons_ && !listing_) listing_.emplace(simulator_);
}

const std::vector<Lesson>& CourseFiles::lessons() {
    if (lessons_) return *lessons_;
    begin_listing();
    lessons_ = listing_->take();
    listing_.reset();
    for (const Lesson& lesson : *lessons_) {
        entries_.push_back({.name = lesson.full_name(),
                            .title = lesson.title,
                            .about = lesson.about,
                            .part = lesson.session,
                            .position = lesson.position,
                            .minutes = lesson.minutes,
                            .is_exercise = lesson.is_exercise,
                            .is_staged = lesson.is_staged});
    }
    return *lessons_;
}

const std::vector<CourseEntry>& CourseFiles::entries() {
    lessons();
    return entries_;
}

const Lesson* CourseFiles::find(const std::string& name) {
    const auto found = std::ranges::find_if(lessons(), [&](const Lesson& lesson) {
        const std::string number = fmt::format("{}.{}", lesson.session, lesson.position);
        return lesson.name == shown(name) || lesson.full_name() == name || number == name;
    });
    return found == lessons().end() ? nullptr : &*found;
}

Expected<std::string, Phrase> CourseFiles::read(const QString& path) {
    return expanded(TRY(read_scenario_text(path)));
}

// The name is only compared with those of the course, so a link cannot refer to any other file.
QString CourseFiles::installed_path(const std::string& name) {
    for (const Lesson& lesson : lessons()) {
        if (name == lesson.full_name()) return lesson.path;
        if (shown(name) == "twins/" + lesson.name) return twin_of({.paths = {lesson.path}});
    }
    return {};
}

std::string CourseFiles::expanded(std::string_view text) {
    text = without_byte_order_mark(text);
    std::string scenario = scenario_in_link(text).value_or(std::string(text));
    std::erase(scenario, '\r');
    const std::vector<workshop::SplitLine> lines = workshop::split_lines(scenario);
    auto line = std::ranges::find_if(lines, [](const workshop::SplitLine& one) {
        return !one.is_blank() && !one.is_comment();
    });
    if (line == lines.end() || line->word(0) != "from") return scenario;
    const auto installed = read_scenario_text(installed_path(std::string(line->word(1))));
    if (!installed) return scenario;
    const std::string rest =
        ++line == lines.end() ? ""
                              : scenario.substr(std::size_t(line->text.data() - scenario.data()));
    return *installed + (installed->ends_with('\n') ? "" : "\n") + rest;
}

}  // namespace glasslog::gui
