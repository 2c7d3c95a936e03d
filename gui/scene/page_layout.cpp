#include "gui/scene/page_layout.hpp"

#include "gui/model/lesson.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/text/tasks.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/scene/groups_layout.hpp"
#include "gui/scene/lesson_layout.hpp"
#include "gui/scene/logs/partition_logs_layout.hpp"
#include "gui/scene/map/map_layout.hpp"
#include "gui/scene/quorum_layout.hpp"
#include "gui/scene/transactions_layout.hpp"
#include "gui/scene/zookeeper/failover_layout.hpp"
#include "gui/scene/zookeeper/zookeeper_layout.hpp"

#include <algorithm>
#include <ranges>

namespace glasslog::gui {
namespace {

constexpr double page_margin = 16;
constexpr double heading_height = 36;
constexpr double task_height = 190;  // below the picture of a hand-out
constexpr std::size_t blanks_max = 4;

constexpr Letters task_letters{.pixels = sizes::title};
constexpr Letters question_letters{.pixels = sizes::title, .weight = Weight::bold};

// True if a topic of a user has a partition with several replicas.
bool has_replication(const trace::Snapshot& snapshot) {
    const auto is_same = [](const auto& a, const auto& b) {
        return a.first.name == b.first.name && !a.first.name.topic.starts_with("__");
    };
    return std::ranges::adjacent_find(*snapshot.replicas, is_same) != snapshot.replicas->end();
}

bool has_topics(const trace::Snapshot& snapshot) {
    return std::ranges::any_of(*snapshot.replicas, [](const auto& entry) {
        return !entry.first.name.topic.starts_with("__");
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

void draw_blank(Scene& page, Point at, double right, const std::string& text) {
    const Point begin = page.text_at(at, text, task_letters) + Point(6, 9);
    page.line(begin, {right, begin.y}, Look::stroke(Color::outline));
}

bool can_be_read(const ReadingTask& task, const Scene& page) {
    const std::optional<Box> box = page.box_of(task.id);
    if (!box) return false;
    return std::ranges::any_of(page.drawables(), [&](const Drawable& one) {
        if (task.is_inside) return one.text == task.evidence && box->contains(one.box.center());
        return (one.text + " ").find(task.evidence + " ") != std::string::npos;
    });
}

// The pages of a hand-out, and the answers to their tasks.
class Handout {
public:
    Handout(const Run& run, Translator tr) : run_(run), tr_(tr) {}

    void add_question(const Stop& stop, const Stop* reveal);
    void add_blanks(Instant time);
    std::vector<Scene> finish();

private:
    Scene& add_page(const View& view);

    std::string next_task() { return std::to_string(++task_count_) + ". "; }

    const Run& run_;
    Translator tr_;
    std::vector<Scene> pages_;
    std::vector<std::string> answers_;
    int task_count_ = 0;
};

Scene& Handout::add_page(const View& view) {
    Scene& page = pages_.emplace_back(handout_size);
    const double bottom = handout_size.height - task_height;
    draw_heading(page, tr_(run_.head().title), "t = " + short_time_text(view.time));
    draw_panes(page, view, run_, heading_height, bottom);
    page.line({page_margin, bottom},
              {handout_size.width - page_margin, bottom},
              Look::stroke(Color::ink));
    return page;
}

void Handout::add_question(const Stop& stop, const Stop* reveal) {
    const Question& question = *stop.question;
    Scene& page = add_page(view_of(run_, stop.time, handout_size, tr_));
    const std::string task = next_task();
    double y = handout_size.height - task_height + 8;
    y = page.paragraph(column_at(page, y), tr_(stop.text), task_letters) + 4;
    y = page.paragraph(column_at(page, y), task + tr_(question.text), question_letters) + 4;
    for (std::size_t i = 0; i < question.choices.size(); ++i) {
        const std::size_t row = i / 2;
        const Box half = column_at(page, y + 22 * double(row));
        const std::string text = "☐ " + choice_letter(i) + "  " + tr_(question.choices[i]);
        const Point at(half.x + half.width / 2 * double(i % 2), half.y + 10);
        page.text_at(at, text, task_letters.fitted(text, half.width / 2 - 8));
    }
    const double right = handout_size.width - page_margin;
    draw_blank(page, {page_margin, handout_size.height - 48}, right, tr_("Why?"));
    draw_blank(page, {page_margin, handout_size.height - 18}, right, "");
    if (question.right >= question.choices.size()) return;
    answers_.push_back(task + choice_letter(question.right) + ": " +
                       tr_(question.choices[question.right]) + ". " +
                       (reveal == nullptr ? "" : tr_(reveal->text)));
}

void Handout::add_blanks(Instant time) {
    View view = view_of(run_, time, handout_size, tr_);
    std::vector<ReadingTask> tasks = reading_tasks(run_, view.now, view.highlights, tr_);
    view.highlights.clear();
    Scene& page = add_page(view);
    std::erase_if(tasks, [&page](const ReadingTask& task) { return !can_be_read(task, page); });
    if (tasks.empty()) return;
    double y = handout_size.height - task_height + 20;
    page.text_at({page_margin, y}, tr_("Read from the picture:"), question_letters);
    for (const ReadingTask& reading : tasks | std::views::take(blanks_max)) {
        const std::string task = next_task() + reading.name + ":";
        draw_blank(page, {page_margin, y += 36}, handout_size.width * 0.7, task);
        answers_.push_back(task + " " + reading.answer);
    }
}

std::vector<Scene> Handout::finish() {
    Scene& page = pages_.emplace_back(handout_size);
    draw_heading(page, tr_(run_.head().title), tr_("Answers"));
    double y = heading_height + 16;
    for (const std::string& answer : answers_)
        y = page.paragraph(column_at(page, y), answer, task_letters) + 12;
    return std::move(pages_);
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

Scene layout_page(const View& view, const Run& run) {
    Scene page(view.size);
    draw_heading(page, view.tr(run.head().title), "t = " + short_time_text(view.time));
    const Stop* const stop = lesson_at(run, view.time).stop;
    const Letters letters{.pixels = sizes::clock};
    if (stop != nullptr)
        page.paragraph(column_at(page, heading_height), view.tr(stop->text), letters);
    const double top = heading_height + (run.stops().empty() ? 0 : 2.4 * letters.line_height());
    draw_panes(page, view, run, top, view.size.height);
    return page;
}

std::vector<Scene> layout_handout(const Run& run, Instant time, Translator tr) {
    Handout handout(run, tr);
    bool has_question = false;
    for (const Stop& stop : run.stops()) {
        const std::optional<Instant> reveal = lesson_at(run, stop.time).reveal;
        if (!stop.question || reveal.value_or(stop.time) >= run.head().changed_at) continue;
        has_question = true;
        handout.add_question(stop, reveal ? lesson_at(run, *reveal).stop : nullptr);
        if (reveal) handout.add_blanks(*reveal);
    }
    if (!has_question) handout.add_blanks(time);
    return handout.finish();
}

}  // namespace glasslog::gui
