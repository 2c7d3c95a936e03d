#include "gui/window/input.hpp"

#include "core/os/trace/trace_files.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/sources/cluster_source.hpp"
#include "gui/window/sources/zookeeper/ensemble_source.hpp"

#include <QDir>
#include <QFileInfo>
#include <QJsonArray>
#include <QJsonDocument>
#include <QJsonObject>

namespace glasslog::gui {
namespace {

Expected<void, QString> check_path(const QString& path, qsizetype path_count) {
    if (!QFileInfo::exists(path)) return Unexpected{QObject::tr("%1: no such file").arg(path)};
    if (path.endsWith(".scenario") && path_count > 1) {
        return Unexpected{
            QObject::tr("%1: a scenario cannot be opened together with other files").arg(path)};
    }
    if (!QFileInfo(path).isDir()) return {};
    const auto found = os::trace_files(path.toStdString());
    if (!found) return Unexpected{shown(found.error().text())};
    if (!found->empty()) return {};
    return Unexpected{
        QObject::tr("%1: the directory has no traces; glasslog up --trace writes them").arg(path)};
}

void add_listed(std::vector<Lesson>& lessons, QProcess& process, bool is_exercise) {
    process.waitForFinished();
    for (const QJsonValue entry : QJsonDocument::fromJson(process.readAll()).array()) {
        const auto text = [&](const char* key) { return entry[key].toString().toStdString(); };
        lessons.push_back({.name = entry["name"].toString(),
                           .path = entry["path"].toString(),
                           .session = entry["session"].toInt(),
                           .position = entry["position"].toInt(),
                           .title = {text("title"), text("title_pt")},
                           .about = {text("about"), text("about_pt")},
                           .level = entry["level"].toString(),
                           .minutes = entry["minutes"].toInt(),
                           .is_exercise = is_exercise,
                           .is_staged = entry["is_staged"].toBool()});
    }
}

}  // namespace

bool Input::is_zookeeper() const {
    return has_zookeeper_option ||
           address.substr(0, address.find_first_of(",/")).ends_with(":2181");
}

QString Input::name() const {
    if (!text.empty()) return QObject::tr("shared run");
    return paths.isEmpty() ? shown(address) : QDir(paths.front()).dirName();
}

Expected<std::unique_ptr<Source>, QString> open_input(const Input& input,
                                                      const Simulator& simulator) {
    if (!input.text.empty()) return simulator.run_text(input.text);
    if (input.paths.isEmpty() && input.is_zookeeper()) {
        auto source = attach_to_ensemble(input.address);
        if (!source) return Unexpected{shown(source.error().text())};
        return std::move(*source);
    }
    if (input.paths.isEmpty()) {
        const auto access = read_cluster_access(input.address, input.command_config);
        if (!access) return Unexpected{shown(access.error().text())};
        return std::unique_ptr<Source>(attach(*access));
    }
    std::vector<std::string> paths;
    for (const QString& path : input.paths) {
        TRY(check_path(path, input.paths.size()));
        paths.push_back(path.toStdString());
    }
    if (input.is_scenario()) return simulator.run_file(paths.front(), input.seed);
    if (paths.size() == 1 && !QFileInfo(input.paths.front()).isDir())
        return open_file(paths.front());
    return open_merged(std::move(paths));
}

LessonListing::LessonListing(const Simulator& simulator) {
    lessons_.start(shown(simulator.program()), {"sim", "course", "lessons", "--json"});
    exercises_.start(shown(simulator.program()),
                     {"sim", "course", "lessons", "--json", "--exercises"});
}

LessonListing::~LessonListing() {
    for (QProcess* const process : {&lessons_, &exercises_}) {
        process->kill();
        process->waitForFinished();
    }
}

std::vector<Lesson> LessonListing::take() {
    std::vector<Lesson> lessons;
    add_listed(lessons, lessons_, false);
    add_listed(lessons, exercises_, true);
    return lessons;
}

std::vector<Lesson> list_lessons(const Simulator& simulator) {
    return LessonListing(simulator).take();
}

QString twin_of(const Input& input) {
    if (!input.is_scenario()) return {};
    const QFileInfo file(input.paths.front());
    const QString twin = file.dir().filePath("twins/" + file.fileName());
    return QFileInfo::exists(twin) ? twin : QString();
}

}  // namespace glasslog::gui
