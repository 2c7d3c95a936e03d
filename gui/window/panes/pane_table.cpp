// The list of panes. Docks, menu entries and keys are derived from it.

#include "gui/model/faults.hpp"
#include "gui/scene/comparison_layout.hpp"
#include "gui/scene/groups_layout.hpp"
#include "gui/scene/lesson_layout.hpp"
#include "gui/scene/logs/partition_logs_layout.hpp"
#include "gui/scene/map/map_layout.hpp"
#include "gui/scene/metrics_layout.hpp"
#include "gui/scene/page_layout.hpp"
#include "gui/scene/quorum_layout.hpp"
#include "gui/scene/space_time/space_time_layout.hpp"
#include "gui/scene/transactions_layout.hpp"
#include "gui/scene/zookeeper/failover_layout.hpp"
#include "gui/scene/zookeeper/zookeeper_layout.hpp"
#include "gui/window/panes/canvas.hpp"
#include "gui/window/panes/events.hpp"
#include "gui/window/panes/text_panes.hpp"

#include <algorithm>
#include <memory>

namespace glasslog::gui {
namespace {

// With more room than this, a few logs are drawn larger.
constexpr double lanes_width = 450;
constexpr double lane_height = 230;
constexpr double live_lane_height = 195;  // three replicas and one group
constexpr double zoom_step = 1.3;         // for each notch of the wheel

// A stroke cuts all links that it crosses.
void cut_links(Session& session, const std::vector<std::string>& links) {
    const Fault& cut = *std::ranges::find(faults(), std::string_view("cut"), &Fault::name);
    std::vector<std::string> steps;
    for (const std::string& link : links) {
        if (const auto step = step_of(cut, session.now(), link, session.tr)) steps.push_back(*step);
    }
    if (!steps.empty()) session.act(steps);
}

Pane* make_map(Host& host) {
    auto* const canvas = new Canvas(host, [&host](Size size) {
        View view = host.session().view(size);
        view.moving = host.session().moving();
        return layout_map(view);
    });
    canvas->on_stroke = [&host, canvas](const Line& stroke) {
        cut_links(host.session(), canvas->scene().crossed_by(stroke));
        host.refresh();
    };
    return canvas;
}

// How far the logs are scrolled, and the selection when they were drawn last.
struct Scroll {
    std::size_t skipped = 0;
    std::string selected;
};

// Scrolls to a log that was selected in another pane.
Scene layout_scrolled_lanes(View view, Scroll& scroll) {
    const std::vector<Replicas> partitions = partitions_in_order(view);
    scroll.skipped = std::min(scroll.skipped, std::max<std::size_t>(partitions.size(), 1) - 1);
    view.skipped = scroll.skipped;
    Scene scene = layout_lanes(view);
    const bool is_new = std::exchange(scroll.selected, view.selected) != view.selected;
    const auto wanted = std::ranges::find(partitions, view.selected, [](const Replicas& replicas) {
        return log_id(replicas.front()->name);
    });
    if (!is_new || wanted == partitions.end() || scene.box_of(view.selected)) return scene;
    view.skipped = scroll.skipped = std::size_t(wanted - partitions.begin());
    return layout_lanes(view);
}

Pane* make_logs(Host& host) {
    const auto scroll = std::make_shared<Scroll>();
    auto* const canvas = new Canvas(host, [&host, scroll](Size size) {
        return layout_scrolled_lanes(host.session().view(size), *scroll);
    });
    canvas->on_wheel = [canvas, scroll](int steps, Point) {
        if (steps > 0 || scroll->skipped > 0) scroll->skipped += std::size_t(steps);
        canvas->refresh();
    };
    canvas->zoom = [&host](Size size) {
        View view = host.session().view(size);
        view.now = view.all;
        const auto count = std::ranges::count_if(
            partitions_in_order(view),
            [](const Replicas& logs) { return !logs.front()->name.topic.starts_with("__"); });
        // The logs of a running cluster are all of interest, so they shrink a little to fit.
        if (host.session().branch().is_live() && count > 1) {
            const double fitting = size.height / (live_lane_height * double(count) + 60);
            return std::clamp(fitting, std::min(1.0, 0.85 / host.scale()), 1.0);
        }
        const double needed = lane_height * double(std::max<std::ptrdiff_t>(count, 1)) + 110;
        return std::clamp(std::min(size.width / lanes_width, size.height / needed), 1.0, 1.5);
    };
    return canvas;
}

template <Scene (*layout)(const View&)>
Pane* make_picture(Host& host) {
    return new Canvas(host, [&host](Size size) { return layout(host.session().view(size)); });
}

Pane* make_failover(Host& host) {
    return new Canvas(host,
                      [&host](Size size) { return layout_failover(size, host.session().tr); });
}

Pane* make_metrics(Host& host) {
    return new Canvas(host, [&host](Size size) {
        const Session& session = host.session();
        return layout_metrics(session.view(size),
                              session.run().at(session.time() - Duration::seconds(1)));
    });
}

Pane* make_timeline(Host& host) {
    auto* const canvas = new Canvas(host, [&host](Size size) {
        return layout_time(host.session().time_view(size));
    });
    const auto time_at = [&host, canvas](Point at) {
        return TimeAxis(host.session().time_view(canvas->scene().size())).time_at(at.x);
    };
    canvas->on_drag = [&host, time_at](Point at) {
        host.session().play(false);
        host.session().seek(time_at(at));
        host.refresh();
    };
    canvas->on_wheel = [&host, time_at](int steps, Point at) {
        host.session().zoom(steps > 0 ? zoom_step : 1 / zoom_step, time_at(at));
        host.refresh();
    };
    return canvas;
}

// A click on the times at the left goes there.
Pane* make_space_time(Host& host) {
    auto* const canvas = new Canvas(host, [&host](Size size) {
        return layout_space_time(host.session().diagram_view(size));
    });
    const auto frame = [&host, canvas] {
        return DiagramFrame(host.session().diagram_view(canvas->scene().size()));
    };
    canvas->on_pan = [&host, canvas, frame](Point by) {
        host.session().scroll_diagram(-by.y / frame().plot().height);
        canvas->refresh();
    };
    canvas->on_wheel = [&host, canvas, frame](int steps, Point at) {
        host.session().zoom_diagram(steps > 0 ? zoom_step : 1 / zoom_step, frame().part_at(at.y));
        canvas->refresh();
    };
    canvas->on_click = [&host, frame](Point at) {
        const Box plot = frame().plot();
        if (!Box(0, plot.y, plot.x, plot.height).contains(at)) return false;
        host.session().play(false);
        host.session().seek(frame().time_at(at.y));
        host.refresh();
        return true;
    };
    return canvas;
}

Pane* make_lesson(Host& host) {
    return new Canvas(host, [&host](Size size) {
        Session& session = host.session();
        return layout_lesson(
            {.head = session.run().head(),
             .state = session.lesson(),
             .answers = session.answers() ? *session.answers() : Answers(),
             .offers = session.offers(),
             .suggestion = session.suggestion(),
             .verdict = session.result(),
             .is_verdict_bad = session.is_result_bad(),
             .reason = session.is_at_end() ? session.run().loss_reason() : Bilingual(),
             .is_solved = session.is_solved(),
             .is_playing = session.is_playing(),
             .is_changed = session.is_changed(),
             .size = size,
             .tr = session.tr});
    });
}

Pane* make_comparison(Host& host) {
    return new Canvas(host, [&host](Size size) {
        return layout_comparison(host.session().view(size), host.session().comparison());
    });
}

bool is_always_wanted(const Session&) {
    return true;
}

bool is_never_wanted(const Session&) {
    return false;
}

bool shows(const Session& session, std::string_view pane) {
    return shows_pane(session.run(), session.time(), pane);
}

}  // namespace

std::span<const PaneSpec> pane_specs() {
    // clang-format off
    static constexpr PaneSpec specs[] = {
        {"map", tr_later("Cluster"), "Ctrl+1", make_map,
         [](const Session& s) { return shows(s, "map"); }},
        {"space-time", tr_later("Space-time diagram"), "Ctrl+Shift+D", make_space_time,
         [](const Session& s) { return s.has_diagram(); }},
        {"logs", tr_later("Partition logs"), "Ctrl+2", make_logs,
         [](const Session& s) { return shows(s, "logs"); }},
        {"groups", tr_later("Consumer groups"), "Ctrl+3", make_picture<layout_groups>,
         [](const Session& s) { return shows(s, "groups"); },
         [](const Session& s) { return groups_height(s.run().all()); }},
        {"transactions", tr_later("Transactions"), "Ctrl+Shift+X",
         make_picture<layout_transactions>,
         [](const Session& s) { return shows(s, "transactions"); },
         [](const Session& s) { return transactions_height(s.run().all().transactions->size()); }},
        {"quorum", tr_later("Metadata quorum"), "Ctrl+4", make_picture<layout_quorum>,
         [](const Session& s) { return shows(s, "quorum"); },
         [](const Session& s) { return double(quorum_height(quorum_rows(s.run().all()).size())); }},
        {"zookeeper", tr_later("ZooKeeper"), "Ctrl+Shift+K", make_picture<layout_zookeeper>,
         [](const Session& s) { return shows(s, "zookeeper"); }},
        {"failover", tr_later("Measured fail-overs"), "Ctrl+Shift+M", make_failover,
         [](const Session& s) { return shows(s, "failover"); }},
        {"lesson", tr_later("Lesson"), "Ctrl+5", make_lesson,
         [](const Session& s) { return s.run().head().has_narration || !s.offers().empty(); }},
        {"inspector", tr_later("Inspector"), "Ctrl+6", make_inspector_pane,
         [](const Session& s) { return !s.selected.empty() || !s.run().head().has_narration; }},
        {"events", tr_later("Events"), "Ctrl+7", make_event_pane, is_always_wanted},
        {"message", tr_later("Message"), "Ctrl+8", make_message_pane,
         [](const Session& s) { return kind_in(s.selected) == "message"; }},
        {"metrics", tr_later("Metrics"), "Ctrl+9", make_metrics,
         [](const Session& s) { return shows(s, "metrics"); },
         [](const Session&) { return metrics_height; }},
        {"faults", tr_later("Faults"), "Ctrl+Shift+F", make_fault_pane, is_never_wanted},
        {"narration", tr_later("Narration"), "Ctrl+Shift+N", make_narration_pane, is_never_wanted},
        {"comparison", tr_later("Comparison"), "Ctrl+Shift+C", make_comparison, is_never_wanted},
        {"browser", tr_later("Topics and records"), "Ctrl+Shift+B", make_browser_pane,
         is_never_wanted},
        {"timeline", tr_later("Timeline"), "Ctrl+Shift+T", make_timeline, is_always_wanted,
         [](const Session& s) { return time_height(s.time_view({}).rows.size()); }}};
    // clang-format on
    return specs;
}

ExportedPane exported_pane(std::string_view name, const Session& session) {
    constexpr Size column_of_paper{600, 360};
    if (name == "map") return {layout_map};
    if (name == "logs") return {layout_lanes, column_of_paper};
    if (name == "groups") return {layout_groups, column_of_paper};
    if (name == "quorum") return {layout_quorum, column_of_paper};
    if (name == "zookeeper") return {layout_zookeeper};
    if (name != "space-time") return {};
    const auto layout_diagram = [&session](const View& view) {
        DiagramView diagram = session.diagram_view(view.size);
        diagram.view = view;
        diagram.has_buttons = false;
        // The frames of a film scroll with their time.
        const bool is_in_sight =
            diagram.window.begin() <= view.time && view.time <= diagram.window.end();
        if (view.time != session.time() && !is_in_sight) diagram.window.place(view.time, 0.5);
        return layout_space_time(diagram);
    };
    return {layout_diagram, column_of_paper};
}

}  // namespace glasslog::gui
