#pragma once

// The options of glasslog-gui.

#include "core/manual/manual.hpp"
#include "gui/window/docks.hpp"
#include "gui/window/export/files.hpp"
#include "gui/window/input.hpp"

#include <QCommandLineParser>

namespace glasslog::gui {

// The parser, --help, the manual page and shell completion all follow from this.
manual::Command command_line();

void add_options(QCommandLineParser& parser, const manual::Command& command);

// All values of the command line.
struct Request {
    // What to open.
    Input input;
    std::optional<QString> lesson;
    std::optional<std::int64_t> part;  // the number of a part of the course
    bool is_workshop = false;
    bool is_cluster = false;
    bool allows_guests = false;
    QString debug_option;   // one that needs the layout Debug, if there is any
    QString lesson_option;  // one that needs either a lesson on the stage or that layout

    // How it looks. What is empty comes from the settings.
    std::optional<Language> language;
    std::optional<Theme> theme;
    std::optional<Layout> layout;
    std::optional<QSize> size;
    bool has_class = false;
    std::optional<std::uint16_t> class_port;

    // What happens first.
    std::optional<Instant> time;
    std::optional<std::size_t> stop;  // counted from 0
    bool is_each_stop = false;
    QStringList branch_steps;
    std::string selected;
    QStringList script;

    // What is written.
    QString screenshot;
    Export wanted;
    std::string measured_switch;

    bool is_for_file() const { return !screenshot.isEmpty() || !wanted.path.empty(); }

    // False if the program ends by itself.
    bool is_interactive() const { return !is_for_file() && measured_switch.empty(); }
};

// The error names the first invalid option.
Expected<Request, QString> read_request(const QCommandLineParser& parser);

// Returns the error for a value of --lesson.
QString unknown_lesson(const QString& name);

}  // namespace glasslog::gui
