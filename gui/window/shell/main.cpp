// glasslog-gui: plays lessons and scenarios, shows traces, follows running clusters, and exports
// pictures of all these.

#include "core/base/encoding/form_encoding.hpp"
#include "core/base/text/parse.hpp"
#include "core/manual/manual.hpp"
#include "core/os/network/network_interfaces.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/window/appearance.hpp"
#include "gui/window/class_dialogs.hpp"
#include "gui/window/export/files.hpp"
#include "gui/window/main_window.hpp"

#include <QAction>
#include <QApplication>
#include <QCommandLineParser>
#include <QFileInfo>
#include <QScreen>
#include <QSettings>

#include <algorithm>
#include <cstdio>
#include <optional>

namespace glasslog::gui {
namespace {

constexpr int exit_unusable = 2;

constexpr const char* summary =
    "Plays a lesson or a scenario in the simulator, shows traces, or follows a running cluster.";

constexpr const char* notes =
    "Without arguments it opens the course. In the window, ? lists the keys.\n\n"
    "Examples:\n"
    "  glasslog-gui --lesson leader-crash --lang pt_BR\n"
    "  glasslog-gui my.scenario --seed 4242      opens a failing seed at its violation\n"
    "  glasslog-gui 'https://example.org/glasslog.html#s=from+acks'\n"
    "  glasslog-gui run.trace\n"
    "  glasslog-gui /tmp/cluster                 after glasslog up --data /tmp/cluster --trace\n"
    "  glasslog-gui --attach 127.0.0.1:9092\n"
    "  glasslog-gui --attach 127.0.0.1:9092 --schema-registry http://localhost:8081\n"
    "  glasslog-gui --attach zoo1:2181,zoo2:2181,zoo3:2181 --zookeeper\n"
    "  glasslog-gui --lesson acks --export hand-out.pdf\n"
    "  glasslog-gui --lesson acks --stop 3 --export picture.svg\n"
    "  glasslog-gui --lesson acks --from 4s --to 7s --frames 90 --export frames/\n"
    "  glasslog-gui --lesson acks --at 3s --do 'crash b1' --press end,compare --screenshot "
    "out.png\n"
    "Exit codes: 0 success, 2 invalid input, or a file that cannot be written.";

const QStringList theme_names{"light", "dark", "projector", "print"};
const QStringList layout_names{"teach", "debug", "present", "print"};

using Outcome = Expected<void, QString>;

std::vector<std::string> words_of(const QStringList& names) {
    std::vector<std::string> words;
    for (const QString& name : names)
        words.push_back(name.toStdString());
    return words;
}

// The parser, --help, the manual page and shell completion all follow from this.
manual::Command command_line() {
    std::vector<manual::Option> options{
        {{"--lesson"}, "NAME", "Play this lesson or exercise; glasslog sim lessons lists them."},
        {{"--attach"}, "HOST:PORT", "Follow a running cluster; the address of any broker."},
        {{"--zookeeper"},
         "",
         "With --attach: the address lists ZooKeeper servers. Not needed for port 2181."},
        {{"--schema-registry"},
         "URL",
         "With --attach: decode records with the schemas of this registry."},
        {{"--seed"}, "NUMBER", "Run the scenario with this seed."},
        {{"--lang"},
         "LANGUAGE",
         "Language: en or pt_BR (default: the last one, or from LANG).",
         {"en", "pt_BR"}},
        {{"--theme"}, "THEME", "Colours: light, dark, projector or print.", words_of(theme_names)},
        {{"--layout"}, "LAYOUT", "Panes: teach, debug, present or print.", words_of(layout_names)},
        {{"--size"}, "SIZE", "Size of the picture or the window (1920x1080)."},
        {{"--no-stops"}, "", "Do not pause at the stops of a lesson."},
        {{"--class"}, "", "Let phones take part, and print the address that they open."},
        {{"--class-port"}, "PORT", "The port for --class (default: 8092, or else any free one)."},
        {{"--at"}, "TIME", "Show this time of the run (3s, 250ms)."},
        {{"--stop"}, "NUMBER", "Show this stop of the lesson, counted from 1."},
        {{"--do"}, "STEP", "Branch there with this step of a scenario; can be repeated."},
        {{"--select"}, "ID", "Select an object: node:1, log:orders-0, group:billing."},
        {{"--press"}, "NAMES", "Then run these commands of the menus, such as end,compare."},
        {{"--screenshot"}, "FILE", "Write a picture of the window, and exit; needs no display."},
        {{"--export"},
         "FILE",
         "Write a picture (.png, .svg), a hand-out (.pdf), a part of the trace (.trace) or a "
         "directory of frames (name/), and exit; needs no display."},
        {{"--from"}, "TIME", "The beginning of the exported trace or frames."},
        {{"--to"}, "TIME", "Their end."},
        {{"--frames"}, "COUNT", "The number of frames (default: 100)."},
        {{"--man"}, "", "Print the manual page, and exit."},
        {{"--completion"},
         "SHELL",
         "Print a script that completes the options in bash, zsh or fish, and exit.",
         manual::shell_names()},
        {{"--version"}, "", "Print the version, and exit."},
        {{},
         "[INPUT...]",
         "A .scenario file, a link from the page, traces, or a directory of traces."}};
    return {"glasslog-gui", summary, notes, std::move(options)};
}

void add_options(QCommandLineParser& parser, const manual::Command& command) {
    parser.setApplicationDescription(shown(command.about + "\n" + command.notes));
    parser.addHelpOption();
    for (const manual::Option& option : command.options) {
        const QString value = shown(option.value).toLower();
        if (option.names.empty())
            parser.addPositionalArgument("input", shown(option.about), value);
        else
            parser.addOption({shown(option.names.front().substr(2)), shown(option.about), value});
    }
}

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

// Reads the values of options. The first invalid one is kept.
class OptionReader {
public:
    explicit OptionReader(const QCommandLineParser& parser) : parser_(parser) {}

    template <typename Parse>
    auto read(const QString& name, const QString& expected, Parse parse) {
        const QString text = parser_.value(name);
        const auto value = parser_.isSet(name) ? parse(text) : std::nullopt;
        if (parser_.isSet(name) && !value && outcome)
            outcome = Unexpected{QString("--%1 '%2': expected %3").arg(name, text, expected)};
        return value;
    }

    std::optional<Instant> time(const QString& name) {
        return read(name, "a time, such as 3s or 250ms", [](const QString& text) {
            return parse_time(text.toStdString());
        });
    }

    std::optional<std::int64_t> number(const QString& name, std::int64_t least, std::int64_t most) {
        const QString range = QString("a number from %1 to %2").arg(least).arg(most);
        return read(name, range, [=](const QString& text) {
            const auto found = parse_number<std::int64_t>(text.toStdString());
            return found && *found >= least && *found <= most ? found : std::nullopt;
        });
    }

    template <typename Enum>
    std::optional<Enum> one_of(const QString& name, const QStringList& names) {
        return read(name, "one of " + names.join(", "), [&](const QString& text) {
            return names.contains(text) ? std::optional(Enum(names.indexOf(text))) : std::nullopt;
        });
    }

    std::optional<QSize> size() {
        return read("size", "a size from 400x300 to 16000x16000", [](const QString& text) {
            const QSize size(text.section('x', 0, 0).toInt(), text.section('x', 1).toInt());
            const bool is_valid = size == size.expandedTo({400, 300}).boundedTo({16'000, 16'000});
            return is_valid ? std::optional(size) : std::nullopt;
        });
    }

    Outcome outcome;

private:
    const QCommandLineParser& parser_;
};

Preferences stored_preferences(const QSettings& settings, Preferences usual) {
    const auto index = [&](const char* key, const QStringList& names) {
        return std::max<qsizetype>(0, names.indexOf(settings.value(key).toString()));
    };
    const std::string language = settings.value("language").toString().toStdString();
    return {.language = parse_language(language).value_or(usual.language),
            .theme = Theme(index("theme", theme_names)),
            .layout = Layout(index("layout", layout_names)),
            .has_stops = settings.value("stops", true).toBool(),
            .zoom = std::clamp(settings.value("zoom", 1.0).toDouble(), 0.5, 3.0)};
}

void store_preferences(QSettings& settings, const MainWindow& window) {
    const Preferences& chosen = window.preferences();
    settings.setValue("language", QString::fromStdString(std::string(chosen.language.code)));
    settings.setValue("theme", theme_names[int(chosen.theme)]);
    settings.setValue("layout", layout_names[chosen.layout == Layout::debug ? 1 : 0]);
    settings.setValue("stops", chosen.has_stops);
    settings.setValue("zoom", chosen.zoom);
    if (!window.isFullScreen()) settings.setValue("geometry", window.saveGeometry());
}

// The glasslog command in the directory of this program, or else in PATH.
Simulator find_simulator() {
    const QString beside = QCoreApplication::applicationDirPath() + "/glasslog";
    return Simulator(QFileInfo::exists(beside) ? beside.toStdString() : "glasslog");
}

// Without arguments, the input is the first lesson.
Expected<Input, QString> input_of(const QCommandLineParser& parser, const Simulator& simulator) {
    Input input{.paths = parser.positionalArguments(),
                .address = parser.value("attach").toStdString(),
                .schema_registry = parser.value("schema-registry").toStdString(),
                .has_zookeeper_option = parser.isSet("zookeeper")};
    for (const char* option : {"schema-registry", "zookeeper"}) {
        if (parser.isSet(option) && !parser.isSet("attach"))
            return Unexpected{QString("--%1 needs --attach").arg(option)};
    }
    const int count =
        int(parser.isSet("lesson")) + int(parser.isSet("attach")) + int(!input.paths.isEmpty());
    if (count > 1)
        return Unexpected{QString("only one of --lesson, --attach and files can be used")};
    if (const auto text = scenario_in_link(input.paths.join(' ').toStdString()))
        return Input{.text = *text};
    if (count == 1 && !parser.isSet("lesson")) return input;
    QStringList names;
    for (const Lesson& lesson : list_lessons(simulator)) {
        if (count == 0 || lesson.name == parser.value("lesson"))
            return Input{.paths = {lesson.path}};
        names << lesson.name;
    }
    if (names.isEmpty())
        return Unexpected{QString("the lessons are not installed; name a file, see --help")};
    return Unexpected{
        QString("--lesson '%1': expected one of %2").arg(parser.value("lesson"), names.join(", "))};
}

QString unknown_command(const MainWindow& window, const QString& name) {
    QStringList names;
    for (const QAction* const action : window.findChildren<QAction*>()) {
        const QString known = action->objectName();
        if (!known.isEmpty() && !known.startsWith('_')) names << known;  // Qt's own begin with _.
    }
    names.sort();
    return QString("--press: there is no command %1; expected one of %2")
        .arg(name, names.join(", "));
}

// What the command line says about the moment that is shown first.
struct Start {
    std::optional<Instant> time;
    std::optional<std::int64_t> stop;
    bool is_for_file = false;
};

Outcome go_to_start(MainWindow& window, const QCommandLineParser& parser, const Start& start) {
    Session& session = window.session();
    const bool is_scripted =
        start.is_for_file || start.stop || parser.isSet("do") || parser.isSet("press");
    if (is_scripted && !session.branch().is_live()) session.wait_for(Instant::never());
    if (is_scripted && !session.run().header() && !session.branch().is_live())
        return Unexpected{session.problem().empty() ? "the trace is empty"
                                                    : shown(session.problem())};
    const std::vector<Stop>& stops = session.run().stops();
    if (start.stop > std::ssize(stops))
        return Unexpected{
            QString("--stop %1: the run has %2 stops").arg(*start.stop).arg(stops.size())};
    const auto time = start.stop ? stops[std::size_t(*start.stop - 1)].time : start.time;
    if (time || start.is_for_file) window.load_until(time.value_or(Instant::never()));
    for (const QString& step : parser.values("do")) {
        if (!session.act_refusal().empty())
            return Unexpected{"--do: " + shown(session.act_refusal())};
        session.act({step.toStdString()});
        session.wait_for(Instant::never());
        if (!session.problem().empty()) return Unexpected{shown(session.problem())};
    }
    if (parser.isSet("select")) session.selected = parser.value("select").toStdString();
    for (const QString& name : parser.value("press").split(',', Qt::SkipEmptyParts)) {
        window.refresh();
        auto* const action = window.findChild<QAction*>(name);
        if (action == nullptr) return Unexpected{unknown_command(window, name)};
        action->trigger();
        if (!session.branch().is_live()) session.wait_for(Instant::never());
    }
    window.refresh();
    return {};
}

// Panes that work on their own get time to finish. An open dialog is shown instead of the window.
Outcome write_screenshot(MainWindow& window, const QString& path) {
    const bool is_slow = window.docks().is_shown("message") || window.docks().is_shown("browser");
    QEventLoop loop;
    window.session().play(false);
    QTimer::singleShot(is_slow ? 2'000 : 100, &loop, &QEventLoop::quit);
    loop.exec();
    QWidget* const dialog = QApplication::activeModalWidget();
    if ((dialog == nullptr ? &window : dialog)->grab().save(path)) return {};
    return Unexpected{"cannot write " + path +
                      "; its directory must exist, and its name end with .png"};
}

// All values of the command line.
struct Request {
    Preferences preferences;
    Start start;
    Export wanted;
    std::optional<std::int64_t> seed;
    std::optional<QSize> size;
    std::optional<std::uint16_t> class_port;
};

Expected<Request, QString> read_request(const QCommandLineParser& parser,
                                        const QSettings& settings) {
    OptionReader options(parser);
    Request request;
    request.start = {options.time("at"),
                     options.number("stop", 1, 1'000),
                     parser.isSet("screenshot") || parser.isSet("export")};
    Preferences& chosen = request.preferences;
    chosen.language = parse_language(qgetenv("LANG").toStdString()).value_or(chosen.language);
    if (!request.start.is_for_file) chosen = stored_preferences(settings, chosen);
    const auto language_in = [](const QString& text) { return parse_language(text.toStdString()); };
    chosen.language = options.read("lang", "en or pt_BR", language_in).value_or(chosen.language);
    chosen.theme = options.one_of<Theme>("theme", theme_names).value_or(chosen.theme);
    chosen.layout = options.one_of<Layout>("layout", layout_names).value_or(chosen.layout);
    if (parser.isSet("no-stops")) chosen.has_stops = false;
    request.seed = options.number("seed", 0, INT64_MAX);
    request.size = options.size();
    if (const auto port = options.number("class-port", 0, UINT16_MAX))
        request.class_port = std::uint16_t(*port);
    Export& wanted = request.wanted;
    wanted.path = parser.value("export").toStdString();
    wanted.from = options.time("from").value_or(wanted.from);
    wanted.to = options.time("to").value_or(wanted.to);
    wanted.frame_count = int(options.number("frames", 1, frames_max).value_or(wanted.frame_count));
    wanted.size = request.size.value_or(wanted.size);
    wanted.theme = chosen.theme;
    wanted.tr = chosen.language;
    TRY(options.outcome);
    return request;
}

void show_window(MainWindow& window, const Request& request, const QSettings& settings) {
    if (request.size || request.start.is_for_file) {
        window.resize(request.size.value_or(QSize(1600, 900)));
        return window.show();
    }
    window.resize(window.screen()->availableSize());  // if there is no window manager
    if (request.preferences.layout == Layout::present) return window.showFullScreen();
    if (window.restoreGeometry(settings.value("geometry").toByteArray())) return window.show();
    window.showMaximized();
}

Outcome start_class(MainWindow& window, std::optional<std::uint16_t> port) {
    TRY(open_class(window, port));
    std::puts(window.classroom().url(os::network_interfaces().front().address).c_str());
    std::fflush(stdout);
    return {};
}

Outcome run(bool has_display) {
    QCommandLineParser parser;
    add_options(parser, command_line());
    if (!parser.parse(QApplication::arguments())) return Unexpected{parser.errorText()};
    parser.process(QApplication::arguments());  // --help
    if (const std::string text = TRY(self_description(parser)); !text.empty()) {
        std::fputs(text.c_str(), stdout);
        return {};
    }
    QSettings settings("glasslog", "glasslog-gui");
    Request request = TRY(read_request(parser, settings));
    const Simulator simulator = find_simulator();
    Input input = TRY(input_of(parser, simulator));
    input.seed = request.seed;
    if (input.seed && !input.is_scenario()) return Unexpected{QString("--seed needs a scenario")};
    std::unique_ptr<Source> source = TRY(open_input(input, simulator));
    if (!has_display && !request.start.is_for_file)
        return Unexpected{QString("no display; use --screenshot out.png")};
    MainWindow window(std::move(source), input, simulator, request.preferences);
    show_window(window, request, settings);
    if (parser.isSet("class")) TRY(start_class(window, request.class_port));
    TRY(go_to_start(window, parser, request.start));
    if (parser.isSet("export")) {
        request.wanted.time = window.session().time();
        const auto written = write_export(window.session().run(), request.wanted);
        if (!written) return Unexpected{shown(written.error())};
    }
    if (parser.isSet("screenshot")) TRY(write_screenshot(window, parser.value("screenshot")));
    if (request.start.is_for_file) return {};
    const bool has_input = parser.isSet("lesson") || parser.isSet("attach");
    if (!has_input && parser.positionalArguments().isEmpty()) window.action("lessons")->trigger();
    QApplication::exec();
    store_preferences(settings, window);
    return {};
}

// Skips warnings of Qt that are normal without a display.
void skip_noise(QtMsgType type, const QMessageLogContext& context, const QString& text) {
    if (text.contains("XDG_RUNTIME_DIR not set") || text.contains("plugin does not support"))
        return;
    std::fprintf(stderr, "%s\n", qPrintable(qFormatLogMessage(type, context, text)));
}

}  // namespace
}  // namespace glasslog::gui

int main(int argc, char** argv) {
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
