#include "gui/scene/metrics_layout.hpp"

#include "gui/model/metrics.hpp"

#include <algorithm>

namespace glasslog::gui {

Scene layout_metrics(const View& view, const trace::Snapshot& before) {
    constexpr double step = 19;
    Scene scene(view.size);
    const double right = std::min(view.size.width, 460.0) - 12;
    const auto add_right = [&](Point end, const std::string& text, const Letters& letters) {
        scene.text_at(end - Point(letters.width(text), 0), text, letters);
    };
    double y = 12;
    add_right({right - 62, y}, view.tr("now"), Letters::small(Color::secondary));
    add_right({right, y}, view.tr("in 1 s"), Letters::small(Color::secondary));
    const std::vector<Metric> earlier = metrics_of(before, view.all, view.tr);
    const std::vector<Metric> metrics = metrics_of(view.now, view.all, view.tr);
    for (std::size_t i = 0; i < metrics.size(); ++i) {
        const Metric& metric = metrics[i];
        const Color color = metric.is_alarm && metric.value > 0 ? Color::trouble : Color::ink;
        const std::int64_t change = metric.value - earlier[i].value;
        y += step;
        scene.line({12, y - step / 2}, {right, y - step / 2}, Look::stroke(Color::grid));
        scene.text_at({12, y},
                      metric.name,
                      Letters{.color = color}.fitted(metric.name, right - 130));
        add_right({right - 62, y}, std::to_string(metric.value), Letters::strong(color));
        if (change != 0) add_right({right, y}, fmt::format("{:+}", change), {.color = color});
    }
    return scene;
}

}  // namespace glasslog::gui
