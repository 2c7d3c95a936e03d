#include "gui/scene/zookeeper/failover_layout.hpp"

#include "gui/model/zookeeper/failovers.hpp"

#include <algorithm>
#include <set>

namespace glasslog::gui {
namespace {

// How a system of the table is named and drawn.
struct PlottedSystem {
    const char* key;
    const char* name;
    Color color;
    Dash dash;
    bool has_squares;  // else circles
};

constexpr PlottedSystem plotted_systems[]{
    {"apache-zookeeper", "Kafka 3.9, ZooKeeper", Color::trouble, Dash::solid, true},
    {"apache-kraft", "Kafka 3.9, KRaft", Color::committed, Dash::solid, false},
    {"ours-zookeeper", "Glasslog, ZooKeeper", Color::trouble, Dash::dashed, true},
    {"ours-kraft", "Glasslog, KRaft", Color::committed, Dash::dashed, false}};

// The columns of the table are below the points of the lines, so it also labels the x axis.
class FailoverPlot {
public:
    FailoverPlot(Size size, Translator tr) : scene_(size), tr_(tr) {}

    Scene build();

private:
    double draw_title(double width);
    void draw_grid();
    void draw_system(const PlottedSystem& system, double y);
    void draw_point(const PlottedSystem& system, Point at);
    void write_cell(std::int64_t partitions, double y, const std::string& text, Color color);
    std::string time_text(double seconds) const;
    double x_of(std::int64_t partitions) const;

    double y_of(double seconds) const { return area_.bottom() - area_.height * seconds / top_; }

    static constexpr double edge = 12;
    static constexpr double row = 22;
    static constexpr double names_width = 180;
    static constexpr int grid_seconds = 10;

    Scene scene_;
    Translator tr_;
    std::vector<Failover> rows_ = measured_failovers();
    std::set<std::int64_t> sizes_;
    int top_ = grid_seconds;
    Box area_;
};

Scene FailoverPlot::build() {
    for (const Failover& one : rows_) {
        sizes_.insert(one.partitions);
        while (top_ < one.work_seconds)
            top_ += grid_seconds;
    }
    const double width = std::min(scene_.size().width, 900.0) - 2 * edge;
    const double top = draw_title(width) + 16;
    const double table = row * double(std::size(plotted_systems) + 1) + 16;
    area_ = {edge + names_width, top, width - names_width, scene_.size().height - top - table};
    if (area_.empty()) return std::move(scene_);
    draw_grid();
    double y = area_.bottom() + row;
    for (const PlottedSystem& system : plotted_systems)
        draw_system(system, y += row);
    return std::move(scene_);
}

// Returns the y below it.
double FailoverPlot::draw_title(double width) {
    const double y = scene_.paragraph(
        {edge, 8, width, 0},
        tr_("Real servers: the controller is killed. When are all partitions served again?"),
        Letters{.pixels = sizes::title, .weight = Weight::bold});
    const auto [least, most] = std::ranges::minmax(rows_, {}, &Failover::wait_seconds);
    const std::string note = tr_("Counted from the end of the timeouts, which add %1 to %2.",
                                 time_text(least.wait_seconds),
                                 time_text(most.wait_seconds));
    return scene_.paragraph({edge, y + 2, width, 0}, note, {.color = Color::secondary});
}

void FailoverPlot::draw_grid() {
    const Letters letters = Letters::small(Color::secondary);
    for (int seconds = 0; seconds <= top_; seconds += grid_seconds) {
        const double y = y_of(seconds);
        const std::string label = fmt::format("{} s", seconds);
        scene_.line({area_.x, y}, {area_.right(), y}, Look::stroke(Color::grid));
        scene_.text_at({area_.x - letters.width(label) - 4, y}, label, letters);
    }
    scene_.text_at({edge, area_.bottom() + row}, tr_("partitions"), Letters::strong(Color::ink));
    for (const std::int64_t partitions : sizes_)
        write_cell(partitions, area_.bottom() + row, std::to_string(partitions), Color::ink);
}

void FailoverPlot::draw_system(const PlottedSystem& system, double y) {
    const Look look = Look::stroke(system.color, 2.5, system.dash);
    std::optional<Point> last;
    for (const Failover& one : rows_) {
        if (one.system != system.key) continue;
        const Point at(x_of(one.partitions), y_of(one.work_seconds));
        if (last) scene_.line(*last, at, look);
        last = at;
        draw_point(system, at);
        write_cell(one.partitions, y, time_text(one.work_seconds), system.color);
    }
    if (!last) return;
    scene_.line({edge, y}, {edge + 32, y}, look);
    draw_point(system, {edge + 16, y});
    scene_.text_at({edge + 38, y}, system.name, Letters().fitted(system.name, names_width - 38));
}

void FailoverPlot::draw_point(const PlottedSystem& system, Point at) {
    const Color fill = system.dash == Dash::solid ? system.color : Color::paper;
    const Look look = Look::framed(system.color, 2, fill);
    if (system.has_squares) return scene_.rectangle(Box::around(at, {8, 8}), look);
    scene_.ellipse(Box::around(at, {9, 9}), look);
}

void FailoverPlot::write_cell(std::int64_t partitions,
                              double y,
                              const std::string& text,
                              Color color) {
    const double width = area_.width / double(sizes_.size());
    scene_.text(Box::around({x_of(partitions), y}, {width, row}),
                text,
                Letters::strong(color).fitted(text, width).centred());
}

// Returns a text such as "35.5 s", or "0.02 s" below a second.
std::string FailoverPlot::time_text(double seconds) const {
    return tr_.decimal(fmt::format("{:.{}f} s", seconds, seconds < 1 ? 2 : 1));
}

double FailoverPlot::x_of(std::int64_t partitions) const {
    const auto index = std::distance(sizes_.begin(), sizes_.find(partitions));
    return area_.x + area_.width * (double(index) + 0.5) / double(sizes_.size());
}

}  // namespace

Scene layout_failover(Size size, Translator tr) {
    return FailoverPlot(size, tr).build();
}

}  // namespace glasslog::gui
