#include "gui/window/shell/talk_command.hpp"

#include "gui/app/course/course.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/talk/talk_files.hpp"
#include "gui/workshop/workshop.hpp"

#include <QDeadlineTimer>

#include <cstdio>

namespace glasslog::gui {
namespace {

constexpr std::chrono::seconds export_report_interval{2};

// Returns an option that needs a window, or "".
QString window_option_of(const Request& request) {
    if (!request.script.isEmpty()) return "--press";
    if (!request.screenshot.isEmpty()) return "--screenshot";
    if (!request.input.address.empty()) return "--attach";
    return request.is_cluster ? "--cluster" : request.debug_option;
}

Expected<QStringList, QString> exported_paths(const Request& request, CourseFiles& course) {
    QStringList paths = request.input.paths;
    for (const QString& name : request.lesson.value_or("").split(',', Qt::SkipEmptyParts)) {
        const Lesson* const lesson = course.find(name.toStdString());
        paths << (lesson == nullptr ? course.installed_path(name.toStdString()) : lesson->path);
        if (paths.back().isEmpty()) return Unexpected{unknown_lesson(name)};
    }
    if (!request.part) return paths;
    for (const CourseEntry& entry : course.entries()) {
        if (part_of(entry) == request.part) paths << course.installed_path(entry.name);
    }
    return paths;
}

Expected<std::vector<ExportedRun>, QString> exported_runs(const Request& request,
                                                          CourseFiles& course) {
    std::vector<ExportedRun> runs;
    if (!request.input.text.empty())
        runs.push_back({.scenario = course.expanded(request.input.text), .stop = request.stop});
    const QStringList paths = TRY(exported_paths(request, course));
    for (const QString& path : paths) {
        const auto scenario = course.read(path);
        if (!scenario) return Unexpected{shown(scenario.error().text())};
        if (auto error = Workshop::error_in(*scenario)) {
            error->where = path.toStdString();
            return Unexpected{shown(error->text())};
        }
        runs.push_back({.scenario = *scenario, .stop = request.stop});
    }
    if (!runs.empty()) return runs;
    return Unexpected{QString("--export needs --lesson NAME, --part NUMBER or a .scenario file")};
}

}  // namespace

bool is_for_talk(const Request& request) {
    const std::optional<ExportFormat> format = talk::format_of(shown(request.wanted.path));
    if (format != ExportFormat::png && format != ExportFormat::svg) return format.has_value();
    return request.is_each_stop || request.part ||
           (request.lesson && request.stop && window_option_of(request).isEmpty());
}

Success export_talk(const Request& request, CourseFiles& course) {
    talk::Destination destination{shown(request.wanted.path)};
    if (const QString option = window_option_of(request); !option.isEmpty())
        return Unexpected{QString("%1 cannot be used with --export %2, which shows the stage; omit "
                                  "it, or export one picture, as with --stop 3 --export three.svg")
                              .arg(option, destination.path)};
    if (request.size) destination.width = request.size->width();
    const Language usual = Settings(Memory::transient).usual_appearance().language;
    ExportOrder order{.format = *talk::format_of(destination.path),
                      .language = request.language.value_or(usual),
                      .theme = request.theme.value_or(Theme::light)};
    order.runs = TRY(exported_runs(request, course));

    QDeadlineTimer next_report(export_report_interval);
    const talk::Meter meter([&next_report](int percent) {
        if (next_report.hasExpired()) {
            next_report.setRemainingTime(export_report_interval);
            std::printf("exporting: %d%%\n", percent);
            std::fflush(stdout);
        }
        return true;
    });
    const auto paths = talk::write_files(order, destination, meter);
    if (!paths) return Unexpected{shown(paths.error().text())};
    std::puts(qPrintable(paths->join('\n')));
    return {};
}

}  // namespace glasslog::gui
