#include "gui/app/course/first_hour.hpp"

#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr double station_size = 36;

struct PathStation {
    Point center;
    Box title;
    Box area;
};

PathStation place_station(Box room, std::size_t index, std::size_t count, bool is_level) {
    constexpr double row_height = 60;
    if (!is_level) {
        const Box row{room.x, room.y + row_height * double(index), room.width, row_height};
        return {{row.x + 26, row.center().y}, row.adjusted(56, 0, 0, 0), row};
    }
    const double width = room.width / double(count);
    const Box column{room.x + width * double(index), room.y, width, room.height};
    return {{column.center().x, column.y + 28}, column.adjusted(4, 54, -4, 0), column};
}

void draw_station(Scene& scene, Point center, std::size_t number, bool is_finished, bool is_next) {
    const Box disc = Box::around(center, {station_size, station_size});
    if (is_finished) {
        scene.ellipse(disc, Look::solid(Color::good));
        return draw_icon(scene, Icon::check, center, Color::on_accent, 22);
    }
    if (is_next) scene.ellipse(disc.grown(5), Look::solid(Color::accent_pale));
    scene.ellipse(
        disc,
        is_next ? Look::solid(Color::accent) : Look::framed(Color::edge_strong, 1.5, Color::card));
    draw_text(scene,
              center,
              std::to_string(number),
              type::name.in(is_next ? Color::on_accent : Color::text_soft).centred());
}

}  // namespace

// The height of the card is known only after its content, but it must lie beneath it.
double add_first_hour_path(Surface& surface, Box box, const Course& course, Navigator& navigator) {
    const Translator& tr = surface.tr;
    Scene& scene = surface.scene;
    Scene page = std::exchange(scene, Scene(scene.size()));
    const bool is_level = box.width >= level_path_width;
    const std::vector<const CourseEntry*> lessons = course.in_part(1);
    const double top = add_paragraph(
        surface,
        "path",
        box.adjusted(22, 18, -22, 0),
        tr("Never heard of Kafka? Follow this path, one short lesson after the other."),
        type::title);
    const Box room{box.x + 12, top + 14, box.width - 24, box.bottom() - top - 24};
    for (std::size_t i = 0; i < lessons.size(); ++i) {
        const CourseEntry& entry = *lessons[i];
        const std::string id = "path/" + entry.name;
        const bool is_finished = course.is_finished(entry.name);
        const bool is_next = &entry == course.first_unfinished();
        PathStation station = place_station(room, i, lessons.size(), is_level);
        if (i + 1 < lessons.size())
            scene.line(station.center,
                       place_station(room, i + 1, lessons.size(), is_level).center,
                       Look::stroke(is_finished ? Color::good : Color::edge, 3));
        draw_station(scene, station.center, i + 1, is_finished, is_next);

        const Letters letters{is_next || surface.hovered == id ? Color::accent : Color::text,
                              14,
                              Weight::medium,
                              is_level ? Align::centre : Align::left};
        const auto line_count = double(letters.wrap(tr(entry.title), station.title.width).size());
        if (!is_level) station.title.y = station.center.y - line_count * letters.line_height() / 2;
        const double bottom = scene.paragraph(station.title, tr(entry.title), letters);
        box.height = std::max({box.bottom(), bottom + 10, station.area.bottom() + 10}) - box.y;
        surface.add({.id = id,
                     .box = station.area,
                     .name = tr(entry.title),
                     .value = is_finished ? tr("finished") : "",
                     .press = [&navigator, entry] { navigator.open_lesson(entry); }});
    }
    draw_card(page, box);
    page.add(std::move(scene));
    scene = std::move(page);
    return box.bottom();
}

}  // namespace glasslog::gui
