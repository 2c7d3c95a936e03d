#include "gui/window/shell/launch.hpp"

#include "core/os/network/network_interfaces.hpp"
#include "core/os/process.hpp"
#include "core/os/settings/dialing.hpp"
#include "core/trace/file/reader.hpp"
#include "gui/app/lesson/lesson_run.hpp"
#include "gui/window/class_dialogs.hpp"
#include "gui/window/live/live_cluster.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/measurement.hpp"
#include "gui/window/shell/talk_command.hpp"
#include "gui/workshop/workshop.hpp"
#include "sim/host/linux_host.hpp"

#include <QApplication>
#include <QDir>
#include <QFileInfo>
#include <QScreen>

#include <cstdio>
#include <variant>

namespace glasslog::gui {
namespace {

constexpr Duration stop_patience = Duration::seconds(60);

// The window obeys only the settings for TLS and SASL. Opening the cluster reports an invalid file.
void name_ignored_settings(const std::string& path) {
    if (path.empty()) return;
    const auto settings = os::read_client_file(path);
    if (!settings) return;
    const auto dialing = os::dialing_of(*settings, path);
    std::vector<std::string> ignored;
    for (const auto& [key, value] : *settings) {
        if (dialing && !os::is_used_by(*dialing, key)) ignored.push_back(key);
    }
    if (!ignored.empty())
        fmt::print(stderr, "glasslog-gui: warning: {}\n", os::no_effect_text(ignored));
}

// What the window shows first.
struct OnScreens {
    std::function<void(App&)> open = {};
};

struct OnAttachedStage {
    ClusterAccess access;
};

struct InDebug {
    Input input;
    std::unique_ptr<Source> source;
};

using Opening = std::variant<OnScreens, OnAttachedStage, InDebug>;

// Returns the glasslog command in the directory of this program, or else the one in PATH.
Simulator find_simulator(const GuestConsent& consent) {
    const QString beside = QCoreApplication::applicationDirPath() + "/glasslog";
    return Simulator(
        QFileInfo::exists(beside) ? beside.toStdString() : "glasslog",
        [](const std::string& scenario) { return Workshop::error_in(scenario); },
        [consent](const std::string& scenario, const std::string& folder) {
            return consent.covers(scenario, folder);
        });
}

// The file is a scenario, or a trace, which has its scenario in its header.
Expected<GuestConsent, QString> consent_in(const Request& request) {
    if (!request.allows_guests) return GuestConsent();
    const QStringList& paths = request.input.paths;
    if (paths.size() != 1 || is_for_talk(request))
        return Unexpected{
            QString("--allow-guests opens one scenario or trace, and exports no talk")};
    const auto bytes = os::read_file(paths.front().toStdString());
    if (!bytes) return Unexpected{shown(bytes.error().text())};
    const auto trace = trace::read_trace(bytes->view());
    return GuestConsent(trace ? trace->header.configuration : std::string(as_text(bytes->view())),
                        QFileInfo(paths.front()).absoluteDir().canonicalPath().toStdString(),
                        sim::host::make_linux_host);
}

Expected<Opening, QString> in_debug(const Input& input, const Simulator& simulator) {
    if (input.seed && !input.is_scenario()) return Unexpected{QString("--seed needs a scenario")};
    std::unique_ptr<Source> source = TRY(open_input(input, simulator));
    return Opening(InDebug{input, std::move(source)});
}

Opening in_workshop(const std::string& scenario, const GuestConsent& consent) {
    return OnScreens{[=](App& app) { app.open_workshop(scenario, consent); }};
}

QString unknown_stop(std::size_t stop, std::size_t count) {
    return QString("--stop %1: the run has %2 stops").arg(stop + 1).arg(count);
}

Success check_staged_stop(const std::string& scenario, std::optional<std::size_t> stop) {
    if (!stop) return {};
    const auto run = LessonRun::open(scenario);
    if (!run) return Unexpected{shown(run.error().text())};
    const std::size_t count = (*run)->steps().size();
    if (*stop >= count) return Unexpected{unknown_stop(*stop, count)};
    return {};
}

Expected<Opening, QString> as_lesson(const std::string& scenario, std::optional<std::size_t> stop) {
    TRY(check_staged_stop(scenario, stop));
    return Opening(OnScreens{[scenario, stop](App& app) { app.open_lesson_text(scenario, stop); }});
}

// Without a name, it opens the first lesson.
Expected<Opening, QString> lesson_opening(const Request& request, CourseFiles& course) {
    if (course.lessons().empty())
        return Unexpected{QString("the lessons are not installed; name a file, see --help")};
    const std::string name = request.lesson.value_or(course.lessons().front().name).toStdString();
    const Lesson* const lesson = course.find(name);
    if (lesson == nullptr) return Unexpected{unknown_lesson(shown(name))};
    if (!lesson->is_staged || !request.debug_option.isEmpty())
        return in_debug({.paths = {lesson->path}, .seed = request.input.seed}, course.simulator());
    const auto text = course.read(lesson->path);
    if (!text) return Unexpected{shown(text.error().text())};
    TRY(check_staged_stop(*text, request.stop));
    return Opening(OnScreens{[full_name = lesson->full_name(), stop = request.stop](App& app) {
        app.open_lesson(full_name, stop);
    }});
}

Expected<std::string, Phrase> scenario_in(const Input& input, CourseFiles& course) {
    if (!input.text.empty()) return course.expanded(input.text);
    return course.read(input.paths.front());
}

Expected<Opening, QString> file_opening(const Request& request,
                                        CourseFiles& course,
                                        const GuestConsent& consent) {
    const Input& input = request.input;
    const bool is_one_scenario =
        !input.text.empty() || (input.is_scenario() && input.paths.size() == 1);
    if (is_one_scenario && request.debug_option.isEmpty()) {
        const auto scenario = scenario_in(input, course);
        if (scenario && is_lesson_text(*scenario) && !request.allows_guests)
            return as_lesson(*scenario, request.stop);
        if (scenario && has_stage_line(*scenario) && request.lesson_option.isEmpty())
            return in_workshop(*scenario, consent);
    }
    return in_debug(input, course.simulator());
}

Expected<Opening, QString> opening_of(const Request& request,
                                      CourseFiles& course,
                                      const GuestConsent& consent) {
    const Input& input = request.input;
    const bool has_files = !input.paths.isEmpty() || !input.text.empty();
    const QString debug_option =
        request.debug_option.isEmpty() ? request.lesson_option : request.debug_option;
    if ((request.is_workshop || request.is_cluster) && !debug_option.isEmpty()) {
        return Unexpected{QString("%1 cannot be used with --%2")
                              .arg(debug_option, request.is_cluster ? "cluster" : "workshop")};
    }
    if (request.is_cluster) return Opening(OnScreens{[](App& app) { app.open_cluster(nullptr); }});
    if (request.is_workshop) {
        // A script needs the controls that it names, and must not change the user's last document.
        if (!has_files && !request.script.isEmpty())
            return in_workshop(first_workshop_scenario(), {});
        if (!has_files) return Opening(OnScreens{[](App& app) { app.open_workshop(); }});
        const auto scenario = scenario_in(input, course);
        if (!scenario) return Unexpected{shown(scenario.error().text())};
        return in_workshop(*scenario, consent);
    }
    if (!has_files && input.address.empty()) {
        if (!request.lesson && debug_option.isEmpty()) return Opening(OnScreens());
        return lesson_opening(request, course);
    }
    if (has_files) return file_opening(request, course, consent);
    name_ignored_settings(input.command_config);
    if (!debug_option.isEmpty() || input.is_zookeeper()) return in_debug(input, course.simulator());
    auto access = read_cluster_access(input.address, input.command_config);
    if (!access) return Unexpected{shown(access.error().text())};
    access->lock = input.lock;
    return Opening(OnAttachedStage{std::move(*access)});
}

void show_shell(Shell& shell, const Request& request, const Settings& settings) {
    if (request.size || request.is_for_file()) {
        const bool is_film = request.wanted.path.ends_with('/');
        shell.resize(request.size.value_or(is_film ? request.wanted.size : QSize(1600, 900)));
        return shell.show();
    }
    shell.resize(shell.screen()->availableSize());  // if there is no window manager
    if (request.layout == Layout::present) return shell.showFullScreen();
    if (shell.restoreGeometry(settings.load("geometry").toByteArray())) return shell.show();
    shell.showMaximized();
}

void print_class_address(const std::string& url) {
    std::puts(url.c_str());
    std::fflush(stdout);
}

Success start_class(MainWindow& window, std::optional<std::uint16_t> port) {
    TRY(open_class(window, port));
    print_class_address(window.classroom().url(os::network_interfaces().front().address));
    return {};
}

Success open_screens(const OnScreens& opening, Shell& shell, const Request& request) {
    Screens& screens = shell.show_screens(opening.open);
    if (request.layout == Layout::present) screens.act([](App& app) { app.present(); });
    if (!request.has_class) return {};
    auto audience = shell.invite_class();
    if (!audience) return Unexpected{shown(audience.error().text())};
    print_class_address((*audience)->invitations().front().url);
    screens.act([&audience](App& app) { app.hold_class(std::move(*audience)); });
    return {};
}

// Shows the moment of the layout Debug that the command line names.
Success go_to_first_moment(MainWindow& window, const Request& request) {
    Session& session = window.session();
    const bool is_scripted = request.is_for_file() || request.stop ||
                             !request.branch_steps.isEmpty() || !request.script.isEmpty();
    if (is_scripted && !session.branch().is_live()) session.wait_for(Instant::never());
    if (is_scripted && !session.run().header() && !session.branch().is_live())
        return Unexpected{session.problem().empty() ? "the trace is empty"
                                                    : shown(session.problem())};
    const std::vector<Stop>& stops = session.run().stops();
    if (request.stop >= stops.size()) return Unexpected{unknown_stop(*request.stop, stops.size())};
    const auto time = request.stop ? stops[*request.stop].time : request.time;
    if (time || request.is_for_file()) window.load_until(time.value_or(Instant::never()));
    for (const QString& step : request.branch_steps) {
        if (!session.act_refusal().empty())
            return Unexpected{"--do: " + shown(session.act_refusal())};
        session.act({step.toStdString()});
        session.wait_for(Instant::never());
        if (!session.problem().empty()) return Unexpected{shown(session.problem())};
    }
    if (!request.selected.empty()) session.selected = request.selected;
    window.refresh();
    return {};
}

Success open_first(Opening opening,
                   Shell& shell,
                   const Request& request,
                   const Settings& settings) {
    if (const auto* const screens = std::get_if<OnScreens>(&opening))
        return open_screens(*screens, shell, request);
    if (const auto* const stage = std::get_if<OnAttachedStage>(&opening))
        shell.attach(request.input, attach_cluster(stage->access));
    auto* const debug = std::get_if<InDebug>(&opening);
    if (debug == nullptr) return {};
    Preferences preferences = settings.preferences();
    preferences.layout = request.layout.value_or(preferences.layout);
    shell.show_debug(std::move(debug->source), debug->input, preferences);
    if (request.has_class) TRY(start_class(*shell.debug(), request.class_port));
    return go_to_first_moment(*shell.debug(), request);
}

// An export has the usual page or one pane, so any other choice of panes would be lost.
Success check_exported_panes(MainWindow& window, bool is_layout_chosen) {
    const Docks& docks = window.docks();
    const bool is_page = !is_layout_chosen || docks.layout() == Layout::print;
    const bool has_pane = exported_pane(docks.alone(), window.session()).picture != nullptr;
    if (!docks.has_choices() && (docks.alone().empty() ? is_page : has_pane)) return {};
    return Unexpected{
        QString("--export cannot draw this choice of panes; choose one pane, as with "
                "--press only-logs or only-space-time, or use --screenshot out.png")};
}

std::optional<Layout> debug_layout_of(Shell& shell) {
    if (shell.debug() == nullptr) return std::nullopt;
    return shell.debug()->docks().layout();
}

// Returns the first file that is no scenario, if the request is for what only the stage can show.
QString trace_in_talk(const Request& request) {
    if (!is_for_talk(request) && !request.is_each_stop && !request.screenshot.endsWith('/'))
        return {};
    for (const QString& path : request.input.paths) {
        if (!path.endsWith(".scenario")) return path;
    }
    return {};
}

Success play_script(Shell& shell, const Request& request) {
    Export wanted = request.wanted;
    wanted.theme = shell.appearance.theme;
    wanted.tr = shell.appearance.language;
    Script script(shell, wanted);
    if (request.stop && request.is_for_file() && !request.screenshot.endsWith('/'))
        TRY(script.settle(stop_patience));
    const std::optional<Layout> layout = debug_layout_of(shell);
    TRY(script.play(request.script));
    const bool is_picture = !wanted.path.empty() && !wanted.path.ends_with(".trace");
    // With a screenshot, the panes may have been chosen for that.
    if (shell.debug() != nullptr && is_picture && request.screenshot.isEmpty()) {
        const bool has_changed = layout && layout != debug_layout_of(shell);
        TRY(check_exported_panes(*shell.debug(), request.layout || has_changed));
    }
    if (!wanted.path.empty()) TRY(script.write_export());
    if (!request.screenshot.isEmpty()) TRY(script.write_screenshot(request.screenshot));
    return {};
}

}  // namespace

Success launch(const Request& request, bool has_display) {
    if (const QString trace = trace_in_talk(request); !trace.isEmpty()) {
        return Unexpected{trace +
                          ": slides, films, hand-outs and all stops at once need a lesson or a "
                          ".scenario file; export each stop of a trace on its own, as with "
                          "--stop 3 --export three.svg"};
    }
    const GuestConsent consent = TRY(consent_in(request));
    CourseFiles course(find_simulator(consent));
    if (is_for_talk(request)) return export_talk(request, course);
    if (request.part || request.is_each_stop)
        return Unexpected{
            QString("--part and --stop all need --export, as with --export stop.png")};
    Opening opening = TRY(opening_of(request, course, consent));
    if (!has_display && request.is_interactive())
        return Unexpected{QString("no display; use --screenshot out.png")};
    if (request.screenshot.endsWith('/')) course.omit_listing();
    if (!std::holds_alternative<InDebug>(opening)) course.begin_listing();

    Settings settings(request.is_interactive() ? Memory::lasting : Memory::transient);
    Shell shell(course, settings);
    Appearance& appearance = shell.appearance;
    appearance.language = request.language.value_or(appearance.language);
    appearance.theme = request.theme.value_or(appearance.theme);
    shell.class_port = request.class_port;
    shell.use_own_clock(request.is_interactive() && request.script.isEmpty());
    show_shell(shell, request, settings);
    TRY(open_first(std::move(opening), shell, request, settings));
    TRY(play_script(shell, request));
    if (!request.measured_switch.empty()) return measure_screens(shell, request.measured_switch);
    if (request.is_interactive()) QApplication::exec();
    return {};
}

}  // namespace glasslog::gui
