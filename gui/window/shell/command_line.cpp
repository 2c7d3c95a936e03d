#include "gui/window/shell/command_line.hpp"

#include "core/base/encoding/form_encoding.hpp"
#include "core/base/text/parse.hpp"
#include "gui/app/course/course.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/settings.hpp"
#include "gui/window/talk/talk_files.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr const char* summary =
    "Shows Kafka at work: a course, a workshop to build clusters in, real clusters and traces.";

constexpr const char* notes =
    "Without arguments it opens the course. Traces, and scenarios without a stage line, open in "
    "the layout Debug, where ? lists the keys.\n\n"
    "On the other screens, a step of --press is the ID of a control, ID=TEXT, focus=ID, hover=ID, "
    "key=NAME, wait=TIME, or film, which begins the exported frames. An unknown ID lists the known "
    "ones.\n\n"
    "Examples:\n"
    "  glasslog-gui --workshop\n"
    "  glasslog-gui --cluster\n"
    "  glasslog-gui --lesson leader-crash --lang pt_BR\n"
    "  glasslog-gui my.scenario --seed 4242      opens a failing seed at its violation\n"
    "  glasslog-gui 'https://example.org/glasslog.html#s=from+acks'\n"
    "  glasslog-gui run.trace\n"
    "  glasslog-gui cluster                      after glasslog up --data cluster --trace\n"
    "  glasslog-gui --attach 127.0.0.1:9092\n"
    "  glasslog-gui --attach 127.0.0.1:9092 --schema-registry http://localhost:8081\n"
    "  glasslog-gui --attach zoo1:2181,zoo2:2181,zoo3:2181 --zookeeper\n"
    "  glasslog-gui --part 1 --lang pt_BR --export talk.pptx\n"
    "  glasslog-gui --lesson restaurant,acks --export talk.pptx\n"
    "  glasslog-gui --lesson acks --stop 3 --export crash.gif\n"
    "  glasslog-gui workshop.scenario --export film.mp4\n"
    "  glasslog-gui --lesson acks --stop all --export stop.png\n"
    "  glasslog-gui --lesson acks --export hand-out.pdf\n"
    "  glasslog-gui --lesson acks --stop 3 --export picture.svg\n"
    "  glasslog-gui run.trace --stop 3 --press only-logs --size 600x360 --export logs.svg\n"
    "  glasslog-gui --lesson acks --from 4s --to 7s --frames 90 --export frames/\n"
    "  glasslog-gui --lesson acks --at 3s --do 'crash b1' --press end,compare --screenshot "
    "out.png\n"
    "  glasslog-gui --press wait=5s --screenshot start.png\n"
    "Exit codes: 0 success, 2 invalid input, or a file that cannot be written.";

std::vector<std::string> words_of(const QStringList& names) {
    std::vector<std::string> words;
    for (const QString& name : names)
        words.push_back(name.toStdString());
    return words;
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
        return read("size", "a size from 320x300 to 16000x16000", [](const QString& text) {
            const QSize size(text.section('x', 0, 0).toInt(), text.section('x', 1).toInt());
            const bool is_valid = size == size.expandedTo({320, 300}).boundedTo({16'000, 16'000});
            return is_valid ? std::optional(size) : std::nullopt;
        });
    }

    Expected<void, QString> outcome;

private:
    const QCommandLineParser& parser_;
};

Expected<void, QString> check_combination(const QCommandLineParser& parser) {
    for (const char* option : {"schema-registry", "zookeeper", "command-config"}) {
        if (parser.isSet(option) && !parser.isSet("attach"))
            return Unexpected{QString("--%1 needs --attach").arg(option)};
    }
    const qsizetype file_count = parser.positionalArguments().size();
    const int count = int(parser.isSet("lesson")) + int(parser.isSet("attach")) +
                      int(parser.isSet("cluster")) + int(parser.isSet("part")) +
                      int(parser.isSet("workshop") || file_count > 0);
    if (count > 1) {
        return Unexpected{QString(
            "only one of --lesson, --part, --workshop, --cluster, --attach and files can be used")};
    }
    if (parser.isSet("workshop") && file_count > 1)
        return Unexpected{QString("--workshop opens one scenario")};
    const QString path = parser.value("export");
    if (parser.isSet("export") && !talk::format_of(path) && !path.endsWith(".trace") &&
        !path.endsWith('/')) {
        return Unexpected{path +
                          ": unknown format; the name must end with .pptx, .gif, .mp4, .png, "
                          ".svg, .pdf, .txt, .trace or /"};
    }
    return {};
}

// Returns the first option that only the layout Debug understands, or "" if there is no such one.
QString debug_option_in(const QCommandLineParser& parser) {
    if (parser.isSet("layout") && parser.value("layout") != "present") return "--layout";
    const QStringList
        options{"do", "at", "seed", "select", "from", "to", "zookeeper", "schema-registry"};
    for (const QString& option : options) {
        if (parser.isSet(option)) return "--" + option;
    }
    const QString path = parser.value("export");
    return path.endsWith(".trace") ? "--export " + path : "";
}

Input input_in(const QCommandLineParser& parser) {
    const QStringList paths = parser.positionalArguments();
    if (const auto text = scenario_in_link(paths.join(' ').toStdString())) return {.text = *text};
    return {.paths = paths,
            .address = parser.value("attach").toStdString(),
            .schema_registry = parser.value("schema-registry").toStdString(),
            .has_zookeeper_option = parser.isSet("zookeeper"),
            .command_config = parser.value("command-config").toStdString()};
}

std::vector<manual::Option> export_options() {
    return {
        {{"--screenshot"},
         "FILE",
         "Write a picture of the window, or of each stop of a lesson into a directory (name/), and "
         "exit; needs no display."},
        {{"--export"},
         "FILE",
         "Write slides (.pptx), a film (.gif, .mp4), a picture (.png, .svg), a hand-out (.pdf), "
         "the speaker's text (.txt), a part of the trace (.trace) or a "
         "directory of frames (name/), and exit; needs no display."},
        {{"--from"}, "TIME", "The beginning of the exported trace or frames."},
        {{"--to"}, "TIME", "Their end."},
        {{"--frames"},
         "COUNT",
         "The number of frames (default: 100); the stage has 25 in a second."}};
}

}  // namespace

manual::Command command_line() {
    std::vector<manual::Option> options{
        {{"--lesson"},
         "NAME",
         "Play the lesson or exercise with this name or number (1.4); glasslog sim course lessons "
         "lists them. With --export, there can be several, separated by commas."},
        {{"--part"}, "NUMBER", "With --export: all lessons of this part; 1 is the first hour."},
        {{"--workshop"}, "", "Open the workshop, with a copy of INPUT or else your last cluster."},
        {{"--allow-guests"},
         "",
         "Run the commands in the guest lines of INPUT, with all your rights."},
        {{"--cluster"}, "", "Start a cluster of real processes on this computer, and show it."},
        {{"--attach"},
         "HOST:PORT",
         "Follow a running cluster, read-only; the addresses of some brokers."},
        {{"--command-config"}, "FILE", "With --attach: Kafka's client settings for TLS and SASL."},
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
        {{"--layout"},
         "LAYOUT",
         "Open the layout Debug with these panes: teach, debug, present or print. With present, a "
         "lesson stays on the stage, and fills the screen.",
         words_of(layout_names)},
        {{"--size"}, "SIZE", "Size of the picture or the window (1920x1080)."},
        {{"--class"}, "", "Let phones take part, and print the address that they open."},
        {{"--class-port"}, "PORT", "The port for --class (default: 8092, or else any free one)."},
        {{"--at"}, "TIME", "Show this time of the run (3s, 250ms)."},
        {{"--stop"},
         "NUMBER",
         "Show this stop of the lesson or trace, counted from 1. With --export of a lesson, a film "
         "has only the way to it, and all gives a picture of each."},
        {{"--do"}, "STEP", "Branch there with this step of a scenario; can be repeated."},
        {{"--select"}, "ID", "Select an object: node:1, log:orders-0, group:billing."},
        {{"--press"},
         "STEPS",
         "Then press these controls or, in the layout Debug, run these commands of its menus; "
         "separated by commas."}};
    std::ranges::move(export_options(), std::back_inserter(options));
    options.insert(options.end(),
                   {{{"--measure"},
                     "ID",
                     "Then measure the frames, and clicks on this switch of the stage, and exit."},
                    {{"--man"}, "", "Print the manual page, and exit."},
                    {{"--completion"},
                     "SHELL",
                     "Print a script that completes the options in bash, zsh or fish, and exit.",
                     manual::shell_names()},
                    {{"--version"}, "", "Print the version, and exit."},
                    {{},
                     "[INPUT...]",
                     "A .scenario file, a link from the page, traces, or a directory of traces."}});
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

Expected<Request, QString> read_request(const QCommandLineParser& parser) {
    OptionReader options(parser);
    Request request;
    request.input = input_in(parser);
    if (parser.isSet("lesson")) request.lesson = parser.value("lesson");
    request.is_workshop = parser.isSet("workshop");
    request.allows_guests = parser.isSet("allow-guests");
    request.is_cluster = parser.isSet("cluster");
    request.debug_option = debug_option_in(parser);
    for (const char* option : {"layout", "class", "stop"}) {
        if (parser.isSet(option)) request.lesson_option = QString("--") + option;
    }
    request.time = options.time("at");
    request.part = options.number("part", 1, std::ssize(course_parts()));
    request.is_each_stop = parser.value("stop") == "all";
    if (const auto stop = request.is_each_stop ? std::nullopt : options.number("stop", 1, 1'000))
        request.stop = std::size_t(*stop - 1);
    if (const auto seed = options.number("seed", 0, INT64_MAX))
        request.input.seed = std::uint64_t(*seed);

    const auto language_in = [](const QString& text) { return parse_language(text.toStdString()); };
    request.language = options.read("lang", "en or pt_BR", language_in);
    request.theme = options.one_of<Theme>("theme", theme_names);
    request.layout = options.one_of<Layout>("layout", layout_names);
    request.size = options.size();
    request.has_class = parser.isSet("class");
    if (const auto port = options.number("class-port", 0, UINT16_MAX))
        request.class_port = std::uint16_t(*port);

    request.branch_steps = parser.values("do");
    request.selected = parser.value("select").toStdString();
    request.script = parser.values("press").join(',').split(',', Qt::SkipEmptyParts);
    request.screenshot = parser.value("screenshot");
    request.measured_switch = parser.value("measure").toStdString();
    Export& wanted = request.wanted;
    wanted.path = parser.value("export").toStdString();
    wanted.from = options.time("from").value_or(wanted.from);
    wanted.to = options.time("to").value_or(wanted.to);
    wanted.frame_count = int(options.number("frames", 1, frames_max).value_or(wanted.frame_count));
    wanted.size = request.size.value_or(wanted.size);
    TRY(options.outcome);
    TRY(check_combination(parser));
    return request;
}

QString unknown_lesson(const QString& name) {
    return QString("--lesson '%1': expected a name or a number from glasslog sim course lessons")
        .arg(name);
}

}  // namespace glasslog::gui
