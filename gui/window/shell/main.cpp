// glasslog-gui: the course, the workshop, real clusters and traces in a window, and pictures of all
// these.

#include "core/os/arguments.hpp"
#include "gui/window/appearance.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/launch.hpp"

#include <QApplication>

#include <algorithm>
#include <cstdio>

namespace glasslog::gui {
namespace {

constexpr int exit_unusable = 2;

// Returns what the options ask about the program itself, or "" if they ask nothing.
Expected<std::string, QString> self_description(const QCommandLineParser& parser) {
    if (parser.isSet("version")) return std::string("glasslog-gui " GLASSLOG_VERSION "\n");
    if (parser.isSet("man")) return manual::man_page(command_line(), GLASSLOG_VERSION);
    if (!parser.isSet("completion")) return std::string();
    const QString shell = parser.value("completion");
    const auto script = manual::completion_script(command_line(), shell.toStdString());
    if (script) return *script;
    return Unexpected{QString("--completion '%1': expected bash, zsh or fish").arg(shell)};
}

Success run(bool has_display) {
    QCommandLineParser parser;
    add_options(parser, command_line());
    if (!parser.parse(QApplication::arguments())) return Unexpected{parser.errorText()};
    parser.process(QApplication::arguments());  // --help
    if (const std::string text = TRY(self_description(parser)); !text.empty()) {
        std::fputs(text.c_str(), stdout);
        return {};
    }
    return launch(TRY(read_request(parser)), has_display);
}

// Skips warnings of Qt that are normal without a display.
void skip_noise(QtMsgType type, const QMessageLogContext& context, const QString& text) {
    if (text.contains("XDG_RUNTIME_DIR not set") || text.contains("plugin does not support"))
        return;
    std::fprintf(stderr, "%s\n", qPrintable(qFormatLogMessage(type, context, text)));
}

}  // namespace
}  // namespace glasslog::gui

int main(int argc, char** visible) {
    std::vector<std::string> words = glasslog::os::take_arguments({visible, visible + argc});
    std::vector<char*> arguments;
    for (std::string& word : words)
        arguments.push_back(word.data());
    arguments.push_back(nullptr);
    char** const argv = arguments.data();
    const char* const displays[] = {"QT_QPA_PLATFORM", "DISPLAY", "WAYLAND_DISPLAY"};
    const bool has_display =
        std::any_of(std::begin(displays), std::end(displays), qEnvironmentVariableIsSet);
    const bool is_for_file = std::any_of(argv, argv + argc, [](std::string_view word) {
        return word.starts_with("--screenshot") || word.starts_with("--export");
    });
    if (!has_display || (is_for_file && !qEnvironmentVariableIsSet("QT_QPA_PLATFORM")))
        qputenv("QT_QPA_PLATFORM", "offscreen");
    if (qgetenv("QT_QPA_PLATFORM") == "offscreen")
        qInstallMessageHandler(glasslog::gui::skip_noise);
    const QApplication application(argc, argv);
    QApplication::setApplicationName(QStringLiteral("glasslog-gui"));
    QApplication::setDesktopFileName(QStringLiteral("glasslog"));
    glasslog::gui::use_style();
    QApplication::setWindowIcon(glasslog::gui::application_icon());
    const auto outcome = glasslog::gui::run(has_display);
    if (outcome) return 0;
    std::fprintf(stderr, "glasslog-gui: %s\n", qPrintable(outcome.error()));
    return glasslog::gui::exit_unusable;
}
