#include "gui/app/course/course_list.hpp"

#include "gui/app/course/first_hour.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr double course_gap = 16;
constexpr Size part_card{236, 226};
constexpr double lesson_width_min = 380;
constexpr double lesson_indent = 58;
constexpr Letters lesson_title{Color::text, 16, Weight::semibold};

// Columns of equal width that fill a box.
struct CardColumns {
    CardColumns(Box box, double width_min)
        : count(std::max<std::size_t>(
              1, std::size_t((box.width + course_gap) / (width_min + course_gap)))),
          left(box.x),
          width((box.width + course_gap) / double(count) - course_gap) {}

    double x_of(std::size_t column) const { return left + double(column) * (width + course_gap); }

    std::size_t count;
    double left;
    double width;
};

double height_of_lesson(const CourseEntry& entry, double width, const Translator& tr) {
    const double room = width - lesson_indent - 16;
    return double(lesson_title.wrap(tr(entry.title), room).size()) * lesson_title.line_height() +
           double(type::note.wrap(tr(entry.description()), room).size() + 1) *
               type::note.line_height() +
           36;
}

// Returns "5.4 · 8 min". A teacher's own lesson may have neither a number nor a length.
std::string facts_about(const CourseEntry& entry, const Translator& tr) {
    std::string facts = entry.part > 0 ? entry.number() : tr("From your teacher");
    if (entry.minutes > 0) facts += " · " + tr("%1 min", entry.minutes);
    return facts;
}

std::string count_of_entries(std::size_t count, bool are_exercises, const Translator& tr) {
    return are_exercises ? tr(plural("%1 exercise", "%1 exercises", count))
                         : tr(plural("%1 lesson", "%1 lessons", count));
}

}  // namespace

double CourseList::lay_out(Surface& surface, Box box) {
    box.y = add_heading(surface, box);
    if (query_.empty())
        return course_.is_selection() ? add_selection(surface, box) : add_parts(surface, box);
    Entries found;
    for (const std::string& name : found_) {
        if (const CourseEntry* const entry = course_.find(name)) found.push_back(entry);
    }
    if (!found.empty()) return add_lessons(surface, box, found);
    const std::string advice =
        surface.tr("No lesson has these words. Try a single word, such as “leader”.");
    return add_paragraph(surface,
                         "nothing-found",
                         box.translated(0, 8),
                         advice,
                         type::body.in(Color::text_soft));
}

bool CourseList::escape() {
    return !std::exchange(query_, {}).empty() ||
           std::exchange(open_part_, std::nullopt).has_value();
}

double CourseList::add_heading(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    const std::vector<CourseEntry>& entries = course_.entries();
    const auto exercises =
        std::size_t(std::ranges::count(entries, true, &CourseEntry::is_exercise));
    const auto finished = std::ranges::count_if(entries, [&](const CourseEntry& entry) {
        return course_.is_finished(entry.name);
    });
    std::vector<std::string> kinds;
    if (entries.size() > exercises)
        kinds.push_back(count_of_entries(entries.size() - exercises, false, tr));
    if (exercises > 0) kinds.push_back(count_of_entries(exercises, true, tr));
    std::string counts = join(kinds, ", ");
    if (finished > 0) counts = tr("%1 of %2 finished", finished, entries.size());
    if (!query_.empty()) counts = tr("%1 found", found_.size());

    const Box title =
        draw_text(surface.scene, {box.x, box.y + 18}, tr("The course"), type::heading);
    draw_text(surface.scene,
              {title.right() + 10, box.y + 20},
              counts,
              (box.width < 400 ? type::note : type::body).in(Color::text_soft));
    describe(surface, "course", title, tr("The course") + ": " + counts, Role::heading);
    const Box field = box.width < narrow_width ? Box{box.x, box.y + 44, box.width, 42}
                                               : Box{box.right() - 320, box.y, 320, 36};
    add_field(surface,
              {.id = "search",
               .box = field,
               .name = tr("Search the course"),
               .value = query_,
               .edit =
                   [this](const std::string& text) {
                       query_ = text;
                       found_.clear();
                       for (const CourseEntry* entry : course_.search(text))
                           found_.push_back(entry->name);
                   },
               .typing = {{Color::text, 14}, tr("Search: partition, ZooKeeper, Flink…")}},
              Icon::search);
    return field.bottom() + 17;
}

double CourseList::add_selection(Surface& surface, Box box) {
    Entries all;
    for (const CourseEntry& entry : course_.entries())
        all.push_back(&entry);
    return add_lessons(surface, box, all);
}

double CourseList::add_parts(Surface& surface, Box box) {
    const CardColumns columns(box, part_card.width);
    box.y = add_lessons(surface, box, course_.in_part(no_part));
    box.y = add_first_hour(surface, box, columns.width);

    const auto last = int(course_parts().size());
    for (int first = 2; first <= last; first += int(columns.count)) {
        const int end = std::min(first + int(columns.count), last + 1);
        for (int number = first; number < end; ++number) {
            const double x = columns.x_of(std::size_t(number - first));
            add_part(surface, {x, box.y, columns.width, part_card.height}, number);
        }
        box.y += part_card.height + course_gap;
        if (open_part_ && *open_part_ >= first && *open_part_ < end)
            box.y = add_lessons(surface, box, course_.in_part(*open_part_)) + course_gap;
    }
    return box.y;
}

// The path lies beside the card of its part, or else below it.
double CourseList::add_first_hour(Surface& surface, Box box, double card_width) {
    const bool is_beside = box.width - card_width - course_gap >= level_path_width;
    box.height = part_card.height;
    add_part(surface, {box.x, box.y, is_beside ? card_width : box.width, box.height}, 1);
    const Box path = is_beside ? box.adjusted(card_width + course_gap, 0, 0, 0)
                               : box.translated(0, box.height + course_gap);
    box.y = add_first_hour_path(surface, path, course_, navigator_) + course_gap;
    return open_part_ == 1 ? add_lessons(surface, box, course_.in_part(1)) + course_gap : box.y;
}

void CourseList::add_part(Surface& surface, Box box, int number) {
    Scene& scene = surface.scene;
    const Translator& tr = surface.tr;
    const CoursePart& part = *course_part(number);
    const Entries entries = course_.in_part(number);
    const std::string id = "part/" + std::to_string(number);
    const bool is_open = number == open_part_;
    draw_card(scene,
              box,
              is_open || surface.hovered == id ? Color::accent : Color::edge,
              is_open ? 2.5 : 1);
    const Box well{box.x + 10, box.y + 10, box.width - 20, part_picture_size.height};
    scene.rectangle(well, Look::solid(Color::well, 9));
    Scene picture;
    part.draw(picture, tr);
    scene.add(std::move(picture),
              {std::round(well.center().x - part_picture_size.width / 2), well.y});

    const double room = box.width - 28;
    const double x = draw_text(scene,
                               {box.x + 16, box.y + 146},
                               std::to_string(number),
                               type::title.in(Color::accent))
                         .right() +
                     6;
    Letters name = type::title;
    while (name.pixels > 15 && name.width(tr(part.name)) > box.right() - 12 - x)
        --name.pixels;
    draw_text(scene, {x, box.y + 146}, tr(part.name), name);
    draw_text(scene,
              {box.x + 16, box.y + 172},
              tr(part.topics),
              type::soft.width(tr(part.topics)) > room ? type::note : type::soft,
              room);

    const std::string count =
        count_of_entries(entries.size(), std::size_t(number) == course_parts().size(), tr);
    const Box label =
        draw_text(scene, {box.right() - 16, box.y + 203}, count, type::note.right_aligned());
    const double pitch = std::min(26.0, (label.x - box.x - 22) / double(entries.size()));
    std::size_t finished = 0;
    for (std::size_t i = 0; i < entries.size(); ++i) {
        const bool is_finished = course_.is_finished(entries[i]->name);
        const Box bar = Box::around({box.x + 14 + pitch * (double(i) + 0.5), box.y + 203},
                                    {pitch - 4, is_finished ? 10.0 : 6.0});
        scene.rectangle(bar, Look::solid(is_finished ? Color::good : Color::edge, 3));
        finished += is_finished ? 1 : 0;
    }
    surface.add({.id = id,
                 .box = box,
                 .name = std::to_string(number) + ". " + tr(part.name) + ": " + tr(part.topics),
                 .value = tr("%1 of %2 finished", finished, entries.size()),
                 .corner = 14,
                 .is_on = is_open,
                 .press = [this, number] { toggle_part(number); }});
}

// The focus moves to the first lesson, so that the list scrolls into view.
void CourseList::toggle_part(int number) {
    if (std::exchange(open_part_, number) == number) return open_part_.reset();
    navigator_.move_focus("lesson/" + course_.in_part(number).front()->name);
}

double CourseList::add_lessons(Surface& surface, Box box, const Entries& entries) {
    const CardColumns columns(box, lesson_width_min);
    for (std::size_t first = 0; first < entries.size(); first += columns.count) {
        const auto row =
            std::span(entries).subspan(first, std::min(columns.count, entries.size() - first));
        double height = 0;
        for (const CourseEntry* entry : row)
            height = std::max(height, height_of_lesson(*entry, columns.width, surface.tr));
        for (std::size_t i = 0; i < row.size(); ++i)
            add_lesson(surface,
                       {columns.x_of(i), box.y, columns.width, std::ceil(height)},
                       *row[i]);
        box.y += std::ceil(height) + 12;
    }
    return box.y;
}

void CourseList::add_lesson(Surface& surface, Box box, const CourseEntry& entry) {
    Scene& scene = surface.scene;
    const Translator& tr = surface.tr;
    const std::string id = "lesson/" + entry.name;
    const bool is_finished = course_.is_finished(entry.name);
    draw_card(scene, box, surface.hovered == id ? Color::accent : Color::edge);
    const Point sign(box.x + 31, box.y + 30);
    scene.ellipse(Box::around(sign, {32, 32}),
                  Look::solid(is_finished ? Color::good : Color::accent));
    draw_icon(scene,
              is_finished ? Icon::check : Icon::play,
              sign,
              Color::on_accent,
              is_finished ? 20 : 15);

    const std::string facts = facts_about(entry, tr);
    const std::string about = tr(entry.description());
    Box text = box.adjusted(lesson_indent, 14, -16, 0);
    text.y = scene.paragraph(text, facts, type::label.in(Color::accent)) + 2;
    text.y = scene.paragraph(text, tr(entry.title), lesson_title) + 4;
    scene.paragraph(text, about, type::note);
    surface.add({.id = id,
                 .box = box,
                 .name = tr(entry.title),
                 .value = (is_finished ? tr("finished") + ", " : "") + facts + ". " + about,
                 .corner = 14,
                 .press = [this, entry] { navigator_.open_lesson(entry); }});
}

}  // namespace glasslog::gui
