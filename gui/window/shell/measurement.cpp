#include "gui/window/shell/measurement.hpp"

#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/view/panel_view.hpp"

#include <QApplication>
#include <QFile>
#include <QMouseEvent>

#include <algorithm>
#include <cstdio>
#include <ctime>
#include <set>

namespace glasslog::gui {
namespace {

constexpr int measured_clicks = 10;
constexpr int frames_between_counts = 10;

using TilePlaces = std::set<std::pair<double, double>>;

// Each tile has one filled rectangle in the colour of its key.
TilePlaces tile_places(const Frame& frame) {
    TilePlaces places;
    for (const Panel& panel : frame.panels) {
        for (const Drawable& drawable : panel.scene.drawables()) {
            const Color color = drawable.look.color;
            if (color >= Color::key_0 && color <= Color::keyless)
                places.emplace(drawable.box.x, drawable.box.y);
        }
    }
    return places;
}

// Calls a function each time that a window has been painted and sent to the screen.
class FrameWatcher final : public QObject {
public:
    FrameWatcher(QWidget& window, std::function<void()> painted) : painted_(std::move(painted)) {
        window.installEventFilter(this);
    }

    bool eventFilter(QObject* window, QEvent* event) override {
        if (event->type() != QEvent::UpdateRequest) return false;
        window->event(event);
        painted_();
        return true;
    }

private:
    std::function<void()> painted_;
};

double cpu_milliseconds() {
    return 1e3 * double(std::clock()) / CLOCKS_PER_SEC;
}

double ranked(std::vector<double> values, double part) {
    std::ranges::sort(values);
    return values.empty() ? 0 : values[std::size_t(part * double(values.size() - 1))];
}

void print_figure(const char* name, const std::string& figure) {
    std::puts(fmt::format("{:<24}{}", name, figure).c_str());
    std::fflush(stdout);
}

void measure_frame_rate(Shell& shell, const Screens& screens) {
    constexpr int seconds = 10;
    std::vector<double> gaps;
    std::vector<double> moving;
    TilePlaces before;
    QElapsedTimer clock;
    clock.start();
    const FrameWatcher watcher(shell, [&] {
        gaps.push_back(double(clock.restart()));
        if (gaps.size() % frames_between_counts == 1) before = tile_places(screens.frame());
        if (gaps.size() % frames_between_counts != 2) return;
        const auto is_new = [&before](const auto& place) { return !before.contains(place); };
        moving.push_back(double(std::ranges::count_if(tile_places(screens.frame()), is_new)));
    });
    const double begin = cpu_milliseconds();
    run_event_loop(Duration::seconds(seconds));
    const double cpu = (cpu_milliseconds() - begin) / double(std::max<std::size_t>(1, gaps.size()));
    print_figure("moving tiles",
                 fmt::format("median {}, most {}", ranked(moving, 0.5), ranked(moving, 1)));
    print_figure("frames in a second", fmt::format("{:.0f}", double(gaps.size()) / seconds));
    print_figure("time between frames",
                 fmt::format("median {} ms, p99 {} ms", ranked(gaps, 0.5), ranked(gaps, 0.99)));
    print_figure("CPU time of a frame", fmt::format("{:.1f} ms", cpu));
}

Success measure_clicks(Shell& shell, const Screens& screens, const std::string& id) {
    std::vector<double> delays;
    for (int i = 0; i < measured_clicks; ++i) {
        PanelView* const view = screens.view_with(id);
        if (view == nullptr) return Unexpected{"--measure: there is no control " + shown(id)};
        const bool was_on = view->control(id)->is_on;
        const QPointF at = view->place_of(view->control(id)->box).center();
        std::optional<double> delay;
        QElapsedTimer clock;
        clock.start();
        const FrameWatcher watcher(shell, [&] {
            const Control* const control = screens.control(id);
            if (!delay && control != nullptr && control->is_on != was_on)
                delay = double(clock.elapsed());
        });
        for (const auto type : {QEvent::MouseButtonPress, QEvent::MouseButtonRelease}) {
            QMouseEvent click(type, at, view->mapToGlobal(at), Qt::LeftButton, Qt::LeftButton, {});
            QApplication::sendEvent(view, &click);
        }
        run_event_loop(Duration::milliseconds(1'500));
        if (!delay) return Unexpected{"--measure: a click does not switch " + shown(id)};
        delays.push_back(*delay);
    }
    print_figure("click to picture",
                 fmt::format("median {} ms, most {} ms", ranked(delays, 0.5), ranked(delays, 1)));
    return {};
}

void measure_memory() {
    QFile status("/proc/self/status");
    if (!status.open(QIODevice::ReadOnly)) return;
    const QString kilobytes = QString(status.readAll()).section("VmHWM:", 1).section("kB", 0, 0);
    print_figure("most memory", fmt::format("{} MB", kilobytes.trimmed().toLong() / 1'000));
}

void measure_rest(Screens& screens) {
    screens.act([](App& app) { app.key(Key::space); });
    run_event_loop(Duration::seconds(2));
    const double begin = cpu_milliseconds();
    run_event_loop(Duration::seconds(3));
    print_figure("CPU time in a pause",
                 fmt::format("{:.1f} ms in 3 s", cpu_milliseconds() - begin));
}

}  // namespace

Success measure_screens(Shell& shell, const std::string& switch_id) {
    if (shell.debug() != nullptr) return Unexpected{QString("--measure needs the stage")};
    Screens& screens = shell.show_screens();
    measure_frame_rate(shell, screens);
    TRY(measure_clicks(shell, screens, switch_id));
    measure_memory();
    measure_rest(screens);
    return {};
}

}  // namespace glasslog::gui
