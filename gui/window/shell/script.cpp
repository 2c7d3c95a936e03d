#include "gui/window/shell/script.hpp"

#include "core/os/process.hpp"
#include "gui/controls/easing.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/window/paint/painter.hpp"

#include <QAction>
#include <QApplication>
#include <QKeyEvent>

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

// A control may appear or be enabled only after the cluster has reacted to the previous step.
constexpr Duration control_patience = Duration::seconds(10);
constexpr Duration control_look = film_frame * 5;
constexpr Duration script_wait_max = Duration::seconds(3'600);
constexpr int slider_steps_max = 100;
constexpr double picture_lines = 768;

Success save_picture_of(QWidget& widget, const QString& path) {
    if (widget.grab().save(path)) return {};
    return Unexpected{
        "cannot write " + path +
        "; its directory must exist, and its name end with .png (--export writes .svg)"};
}

Success run_debug_command(MainWindow& window, const QString& name) {
    window.refresh();
    auto* const action = window.findChild<QAction*>(name);
    if (action == nullptr) {
        QStringList names;
        for (const QAction* const known : window.actions())
            names << known->objectName();
        names.sort();
        return Unexpected{QString("--press: there is no command %1; expected one of %2")
                              .arg(name, names.join(", "))};
    }
    if (!action->isEnabled())
        return Unexpected{QString("--press %1: %2").arg(name, action->toolTip())};
    action->trigger();
    if (!window.session().branch().is_live()) window.session().wait_for(Instant::never());
    window.refresh();
    return {};
}

Success press_key(QWidget& window, const QString& name) {
    const QKeySequence keys(name, QKeySequence::PortableText);
    if (keys.count() != 1 || keys[0].key() == Qt::Key_unknown)
        return Unexpected{
            QString("--press key=%1: expected a key, such as Tab or Ctrl+Z").arg(name)};
    QKeyEvent event(QEvent::KeyPress, keys[0].key(), keys[0].keyboardModifiers());
    QApplication::sendEvent(window.focusWidget(), &event);
    return {};
}

QString unknown_control(const Frame& frame, const std::string& id) {
    QString text = QString("--press: there is no control '%1'; these exist:").arg(shown(id));
    for (const Panel& panel : frame.panels) {
        for (const Control& control : panel.controls) {
            if (control.takes_focus())
                text += shown(fmt::format("\n  {:<36} {}", control.id, control.name));
        }
    }
    return text;
}

}  // namespace

void run_event_loop(Duration time) {
    QEventLoop loop;
    QTimer::singleShot(int(time.milliseconds()), &loop, &QEventLoop::quit);
    loop.exec();
}

Script::Script(Shell& shell, Export wanted) : shell_(shell), wanted_(std::move(wanted)) {
    shell_.use_own_clock(false);
}

Script::~Script() {
    shell_.use_own_clock(true);
}

Screens& Script::screens() {
    return shell_.show_screens();
}

Success Script::play(const QStringList& steps) {
    for (const QString& step : steps) {
        const bool has_value = step.contains('=');
        const auto value = has_value ? std::optional(step.section('=', 1)) : std::nullopt;
        const bool was_debug = shell_.debug() != nullptr;
        has_just_waited_ = false;
        TRY(was_debug ? run_debug_command(*shell_.debug(), step)
                      : play_on_screens(step.section('=', 0, 0), value));
        shell_.exporter()->wait();
        QApplication::sendPostedEvents();
        MainWindow* const opened = was_debug ? nullptr : shell_.debug();
        if (opened == nullptr || opened->session().branch().is_live()) continue;
        opened->session().wait_for(Instant::never());
        opened->refresh();
    }
    return {};
}

Success Script::play_on_screens(const QString& name, const std::optional<QString>& value) {
    if (name == "film" && !value) {
        if (!wanted_.path.ends_with('/'))
            return Unexpected{QString("--press film needs --export with a directory: frames/")};
        if (const auto made = os::make_directories(wanted_.path); !made)
            return Unexpected{shown(made.error().text())};
        frames_written_ = frames_written_.value_or(0);
        return {};
    }
    if (name == "key" && value) return press_key(shell_, *value);
    if (name == "wait" && value) {
        const std::optional<Instant> end = parse_time(value->toStdString());
        if (end && *end - Instant() <= script_wait_max) return wait(*end - Instant());
        return Unexpected{
            QString("--press wait=%1: expected a time up to an hour, such as 2s").arg(*value)};
    }
    if ((name != "focus" && name != "hover") || !value)
        return use_control(name.toStdString(), value);
    const std::string id = value->toStdString();
    TRY(wait_for_control(id));
    screens().act([id, is_focus = name == "focus"](App& app) {
        is_focus ? app.focus(id, Pointing::keyboard) : app.hover(id);
    });
    return {};
}

Success Script::use_control(const std::string& id, const std::optional<QString>& value) {
    TRY(wait_for_control(id));
    const Control& control = *screens().control(id);
    const bool takes_text = control.edit != nullptr;
    const int steps = value && control.step ? value->toInt() : 0;
    if (value && !takes_text &&
        (steps == 0 || steps > slider_steps_max || steps < -slider_steps_max))
        return Unexpected{QString("--press %1=%2: only a field takes a text, and only a slider a "
                                  "number of steps")
                              .arg(shown(id), *value)};
    screens().act([id](App& app) { app.focus(id, Pointing::pointer); });
    if (!value && !takes_text) screens().act([id](App& app) { app.press(id); });
    if (value && takes_text)
        screens().act([id, text = value->toStdString()](App& app) { app.edit(id, text); });
    for (int i = 0; i < std::abs(steps); ++i)
        screens().act([id, steps](App& app) { app.step(id, steps < 0 ? -1 : 1); });
    return {};
}

Success Script::wait_for_control(const std::string& id) {
    const auto is_ready = [&] {
        const Control* const control = screens().control(id);
        return control != nullptr && control->refusal.empty();
    };
    for (Duration waited; !is_ready() && waited < control_patience;
         waited = waited + control_look) {
        for (Duration rest = control_look; rest > Duration(); rest = rest - film_frame)
            TRY(pass_frame(rest == film_frame));
    }
    if (screens().control(id) == nullptr) return Unexpected{unknown_control(screens().frame(), id)};
    return {};
}

// Only the last second is laid out, which is enough for all glides to arrive.
Success Script::wait(Duration time) {
    for (Duration rest = time; rest > Duration(); rest = rest - film_frame)
        TRY(pass_frame(rest <= Duration::seconds(1)));
    has_just_waited_ = true;
    return {};
}

Success Script::settle(Duration longest) {
    if (shell_.debug() != nullptr) return {};
    is_moving_ = true;
    for (Duration waited; is_moving_ && waited < longest; waited = waited + film_frame)
        TRY(pass_frame(true));
    return {};
}

Success Script::pass_frame(bool is_shown) {
    if (shell_.has_real_cluster()) run_event_loop(film_frame);
    is_moving_ = screens().advance(film_frame) == Duration();
    if (is_shown || is_filming()) screens().refresh();
    if (!is_filming()) return {};
    return save_picture_of(shell_, shown(frame_path(wanted_.path, (*frames_written_)++)));
}

// A script that ends with `wait` has chosen its moment.
Success Script::settle_for_picture() {
    if (has_just_waited_) return {};
    return wait(Duration::seconds(shell_.has_real_cluster() ? 4 : 1));
}

Success Script::write_export() {
    if (MainWindow* const debug = shell_.debug()) {
        wanted_.time = debug->session().time();
        wanted_.theme = debug->theme();
        wanted_.tr = debug->session().tr;
        wanted_.pane = exported_pane(debug->docks().alone(), debug->session());
        wanted_.selected = debug->session().selected;
        const auto written = gui::write_export(debug->session().run(), wanted_);
        if (!written) return Unexpected{shown(written.error())};
        return {};
    }
    if (wanted_.path.ends_with('/')) {
        TRY(play({"film"}));
        while (is_filming())
            TRY(pass_frame(true));
        return {};
    }
    TRY(settle_for_picture());
    const double scale = std::max(1.0, wanted_.size.height() / picture_lines);
    const Size size{wanted_.size.width() / scale, wanted_.size.height() / scale};
    Scene picture;
    screens().act([&picture, size](App& app) { picture = app.stage_picture(size); });
    const auto written = write_picture(picture, wanted_);
    if (!written) return Unexpected{shown(written.error())};
    return {};
}

// Long frames reach a stop with few layouts, and light compression saves most of the rest.
Success Script::write_each_stop(const std::string& directory) {
    constexpr int frames_to_stop_max = 2'000;
    constexpr int quick_png_quality = 80;
    const auto id_of = [](int number) { return "stop/" + std::to_string(number); };
    if (shell_.debug() != nullptr || screens().control(id_of(1)) == nullptr)
        return Unexpected{
            QString("--screenshot with a directory needs a lesson on the stage; for one picture of "
                    "the window, name a .png file")};
    if (const auto made = os::make_directories(directory); !made)
        return Unexpected{shown(made.error().text())};
    for (int number = 1; screens().control(id_of(number)) != nullptr; ++number) {
        screens().act([id = id_of(number)](App& app) { app.press(id); });
        for (int i = 0; i < frames_to_stop_max && screens().advance(Easing::glide) == Duration();
             ++i)
            screens().refresh();
        const QString path = shown(fmt::format("{}{:02}.png", directory, number));
        if (!shell_.grab().save(path, "PNG", quick_png_quality))
            return Unexpected{"cannot write " + path};
    }
    return {};
}

// The panes of the layout Debug that work on their own get time to finish.
Success Script::write_screenshot(const QString& path) {
    if (path.endsWith('/')) return write_each_stop(path.toStdString());
    if (MainWindow* const debug = shell_.debug()) {
        const bool is_slow =
            debug->docks().is_shown("message") || debug->docks().is_shown("browser");
        debug->session().play(false);
        run_event_loop(Duration::milliseconds(is_slow ? 2'000 : 100));
    } else {
        TRY(settle_for_picture());
        QApplication::processEvents();
    }
    QWidget* const dialog = QApplication::activeModalWidget();
    return save_picture_of(dialog == nullptr ? shell_ : *dialog, path);
}

}  // namespace glasslog::gui
