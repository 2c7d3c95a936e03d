#include "gui/scene/map/map_replicas.hpp"

#include "gui/scene/logs/partition_logs_layout.hpp"

#include <algorithm>
#include <cmath>
#include <map>

namespace glasslog::gui {
namespace {

using trace::LogState;
using trace::ReplicaPicture;

bool leads(const ReplicaPicture* log) {
    return log->leader == log->node && log->state == LogState::open;
}

std::string title_of(const ReplicaPicture& log) {
    return (leads(&log) ? "★ " : "") + log.name.text();
}

void draw_replica_row(Scene& scene, const View& view, const ReplicaPicture& log, Box row) {
    const bool is_bad = log.state == LogState::uncertain || log.is_offline;
    const bool is_open = log.state == LogState::open;
    const std::string id = log_id(log.name);
    Look look = Look::framed(is_bad ? Color::trouble : Color::ink,
                             leads(&log) ? sizes::leader_line : 1,
                             view.selected == id ? Color::halo : Color::paper);
    if (!is_open) look.dash = Dash::dashed;
    scene.rectangle(row, look, id);
    const Box inner = row.adjusted(5, 0, -5, 0);
    const Letters name = Letters{.weight = bold_if(leads(&log))}.fitted(title_of(log), inner.width);
    const std::vector<NodeId> isr = in_sync_replicas(replicas_of(view.now, log.name));
    const bool lags = is_open && !isr.empty() && std::ranges::count(isr, log.node) == 0;
    const Letters letters = Letters::small(is_bad || lags ? Color::trouble : Color::secondary);
    const double room = inner.width - name.width(title_of(log)) - 6;
    std::string ends = view.tr("end %1 · HW %2", log.log_end, watermark_text(log));
    if (!log.directory.empty()) ends = log.directory + " · " + view.tr("end %1", log.log_end);
    if (letters.width(ends) > room) ends = view.tr("end %1", log.log_end);
    if (lags) ends = view.tr("not in sync");
    if (lags && letters.width(ends) > room) ends = "✕ ISR";
    if (log.is_offline) ends = "✕ " + log.directory;
    if (!is_open) ends = state_words(log, view.tr);
    if (letters.width(ends) > room) ends.clear();  // the lanes have it, too
    scene.text(inner, title_of(log), name);
    scene.text(inner.adjusted(inner.width - letters.width(ends), 0, 0, 0), ends, letters);
}

// Draws below box.top(), and returns the y below the last row. step: of the squares.
double draw_squares(Scene& scene, const View& view, const Replicas& logs, Box box, double step) {
    const auto columns = std::max<std::size_t>(1, std::size_t(box.width / step));
    for (std::size_t i = 0; i < logs.size(); ++i) {
        const ReplicaPicture& log = *logs[i];
        const std::size_t row = i / columns;
        const Point at = box.top_left() + Point(double(i % columns), double(row)) * step;
        const Box square{at.x, at.y, step * 0.76, step * 0.76};
        const std::string id = log_id(log.name);
        if (view.selected == id) scene.rectangle(square.grown(3), Look::solid(Color::ring, 2));
        const Color line = log.state == LogState::open ? Color::ink : Color::outline;
        const Color fill = leads(&log) ? Color::ink : Color::paper;
        const Look offline = Look::framed(Color::trouble, 1, Color::trouble_pale);
        scene.rectangle(square, log.is_offline ? offline : Look::framed(line, 1, fill), id);
    }
    return box.top() + step * std::ceil(double(logs.size()) / double(columns));
}

// Squares are grouped by log directory if the broker has several, and otherwise by topic.
std::string group_title(const View& view, const ReplicaPicture& log) {
    if (log.is_offline) return view.tr("✕ %1 has failed", log.directory);
    return log.directory.empty() ? log.name.topic : log.directory;
}

// False, and nothing is drawn, if they do not fit.
bool draw_groups_of_squares(Scene& scene,
                            const View& view,
                            const std::map<std::string, Replicas>& groups,
                            Box box) {
    for (const double step : {14, 11, 9, 7}) {
        Scene attempt;
        Box rest = box;
        for (const auto& [title, logs] : groups) {
            const Color color = logs.front()->is_offline ? Color::trouble : Color::secondary;
            rest.y = attempt.paragraph(rest, title, Letters::small(color)) + 1;
            rest.y = draw_squares(attempt, view, logs, rest, step);
        }
        if (rest.y > box.bottom() + 3) continue;
        scene.add(std::move(attempt));
        return true;
    }
    return false;
}

}  // namespace

bool draw_replicas(Scene& scene, const View& view, const Replicas& logs, Box box) {
    const auto has_room = [&](const ReplicaPicture* log) {
        return Letters::small(Color::ink, true).width("★ " + log->name.text()) <= box.width - 10;
    };
    const bool is_high_enough = replica_row_height * double(logs.size()) - 5 <= box.height;
    if (is_high_enough && std::ranges::all_of(logs, has_room)) {
        Box row{box.x, box.y, box.width, replica_row_height - 5};
        for (const ReplicaPicture* log : logs) {
            draw_replica_row(scene, view, *log, row);
            row.y += replica_row_height;
        }
        return false;
    }
    std::map<std::string, Replicas> groups;
    for (const ReplicaPicture* log : logs)
        groups[group_title(view, *log)].push_back(log);
    const std::string counts =
        view.tr("leads %1 of %2", std::ranges::count_if(logs, leads), logs.size());
    if (draw_groups_of_squares(scene, view, groups, box) ||
        draw_groups_of_squares(scene, view, {{counts, logs}}, box))
        return true;
    scene.paragraph(box, counts, Letters::small(Color::secondary).centred());
    return false;
}

}  // namespace glasslog::gui
