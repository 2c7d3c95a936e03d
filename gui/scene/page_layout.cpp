#include "gui/scene/page_layout.hpp"

#include "gui/model/lesson.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/scene/groups_layout.hpp"
#include "gui/scene/logs/partition_logs_layout.hpp"
#include "gui/scene/map/map_layout.hpp"
#include "gui/scene/quorum_layout.hpp"
#include "gui/scene/transactions_layout.hpp"
#include "gui/scene/zookeeper/failover_layout.hpp"
#include "gui/scene/zookeeper/zookeeper_layout.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double page_margin = 16;
constexpr double heading_height = 36;

// True if a topic of a user has a partition with several replicas.
bool has_replication(const trace::Snapshot& snapshot) {
    const auto is_same = [](const auto& a, const auto& b) {
        return a.first.name == b.first.name && !is_internal_topic(a.first.name.topic);
    };
    return std::ranges::adjacent_find(*snapshot.replicas, is_same) != snapshot.replicas->end();
}

bool has_topics(const trace::Snapshot& snapshot) {
    return std::ranges::any_of(*snapshot.replicas, [](const auto& entry) {
        return !is_internal_topic(entry.first.name.topic);
    });
}

Box column_at(const Scene& page, double y) {
    return {page_margin, y, page.size().width - 2 * page_margin, 0};
}

void draw_heading(Scene& page, const std::string& title, const std::string& right) {
    const Letters letters{.pixels = sizes::clock, .weight = Weight::bold};
    const double end = page.size().width - page_margin - letters.width(right);
    page.text({page_margin, 6, end - 2 * page_margin, 24},
              title,
              letters.fitted(title, end - 2 * page_margin));
    page.text({end, 6, letters.width(right), 24}, right, letters);
}

// The map and the details, in the rest of the page from `top` to `bottom`.
void draw_panes(Scene& page, const View& view, const Run& run, double top, double bottom) {
    const bool has_map = shows_pane(run, view.time, "map");
    const double middle = has_map ? page.size().width * 0.45 : 0;
    if (has_map) page.add(layout_map(view.sized({middle, bottom - top})), {0, top});
    page.add(layout_details(view.sized({page.size().width - middle, bottom - top}), run),
             {middle, top});
}

}  // namespace

View view_of(const Run& run, Instant time, Size size, Translator tr) {
    const Stop* const stop = lesson_at(run, time).stop;
    const trace::Snapshot now = run.at(time);
    return {.now = now,
            .all = run.all(),
            .time = time,
            .size = size,
            .focus = run.head().focus,
            .tr = tr,
            .highlights = stop == nullptr ? std::vector<std::string>() : stop->highlights,
            .has_disks = !run.is_sampled && shows_pane(run, time, "disk"),
            .has_values = shows_pane(run, time, "values"),
            .is_lesson = !run.panes_at(time).empty(),
            .effects = transaction_effects(run, now, time),
            .voters = run.elections().at(time)};
}

bool shows_pane(const Run& run, Instant time, std::string_view pane) {
    const trace::Snapshot all = run.all();
    if (pane == "quorum" && !has_quorum(all)) return false;
    if (pane == "zookeeper" && !has_zookeeper(all)) return false;
    const std::vector<std::string> shown = run.panes_at(time);
    if (!shown.empty()) return std::ranges::count(shown, pane) > 0;
    const std::string& focus = run.head().focus;
    if (pane == "quorum")
        return focus.empty() ? !has_replication(all) : focus == trace::quorum_focus;
    if (pane == "logs" && has_zookeeper(all)) return has_topics(all);
    if (pane == "metrics" && has_zookeeper(all))
        return has_topics(all) && !run.head().has_narration;
    if (pane == "failover") return false;
    if (pane == "groups") return !all.groups->empty();
    // Beside several groups, it would leave no room for the logs.
    if (pane == "transactions") return !all.transactions->empty() && all.groups->size() <= 1;
    return pane != "metrics" || !run.head().has_narration;
}

Scene layout_details(const View& view, const Run& run) {
    if (shows_pane(run, view.time, "failover")) return layout_failover(view.size, view.tr);
    Scene scene(view.size);
    double y = 0;
    const auto add = [&](Scene (*layout)(const View&), double height) {
        if (y + height > view.size.height) return;
        scene.add(layout(view.sized({view.size.width, height})), {0, y});
        y += height;
    };
    if (shows_pane(run, view.time, "quorum"))
        add(layout_quorum, quorum_height(voters_of(view.all).size()));
    if (shows_pane(run, view.time, "zookeeper")) {
        const double logs = shows_pane(run, view.time, "logs") ? lanes_height(view) : 0;
        const double least = std::min(zookeeper_height_min, view.size.height);
        add(layout_zookeeper,
            std::max(least, std::min(zookeeper_height(view), view.size.height - logs)));
    }
    if (shows_pane(run, view.time, "groups")) add(layout_groups, groups_height(view.all));
    if (shows_pane(run, view.time, "transactions"))
        add(layout_transactions, transactions_height(view.all.transactions->size()));
    const double rest = view.size.height - y;
    if (shows_pane(run, view.time, "logs") && rest >= lanes_height_min) add(layout_lanes, rest);
    return scene;
}

double details_height(const View& view, const Run& run) {
    if (shows_pane(run, view.time, "failover")) return failover_height;
    double height = 0;
    if (shows_pane(run, view.time, "quorum")) height += quorum_height(voters_of(view.all).size());
    if (shows_pane(run, view.time, "zookeeper")) height += zookeeper_height(view);
    if (shows_pane(run, view.time, "groups")) height += groups_height(view.all);
    if (shows_pane(run, view.time, "transactions"))
        height += transactions_height(view.all.transactions->size());
    if (shows_pane(run, view.time, "logs")) height += lanes_height(view);
    return height;
}

Scene layout_page(const View& view, const Run& run, const PanePicture& pane) {
    Scene page(view.size);
    draw_heading(page, view.tr(run.head().title), "t = " + short_time_text(view.time, view.tr));
    const Stop* const stop = lesson_at(run, view.time).stop;
    const Letters letters{.pixels = sizes::clock};
    double top = heading_height + (run.stops().empty() ? 0 : 2.4 * letters.line_height());
    if (stop != nullptr) {
        const Box column = column_at(page, heading_height);
        const double below = page.paragraph(column, view.tr(stop->text), letters) + 6;
        top = std::max(top, std::min(below, view.size.height / 2));
    }
    if (pane) {
        page.add(pane(view.sized({view.size.width, view.size.height - top})), {0, top});
    } else {
        draw_panes(page, view, run, top, view.size.height);
    }
    return page;
}

}  // namespace glasslog::gui
