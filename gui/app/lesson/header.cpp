#include "gui/app/lesson/header.hpp"

#include "gui/app/lesson/band.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>
#include <cmath>
#include <span>

namespace glasslog::gui {
namespace {

constexpr double breadcrumb_width_min = 230;
constexpr Letters present_step{Color::text, 14, Weight::bold, Align::centre};

class LessonHeaderLayout {
public:
    LessonHeaderLayout(Surface& surface, const LessonHeader& header)
        : surface_(surface), header_(header) {}

    // The names of the steps come first: the title shrinks for them, and then the tools give way.
    void draw_wide(Size size) {
        const double left = add_back({16, 14, 40, 40});
        std::span<const LessonHeader::Tool> tools = header_.tools;
        const auto room = [&] { return size.width - 48 - width_of_tools(tools) - left; };
        if (room() - breadcrumb_width_min < names_width()) tools = tools.last(1);
        const double roomy = names_width() + 34 * double(header_.steps.size());
        const bool is_one_line = breadcrumb_width() + names_width() + 24 <= room();
        const double wanted = is_one_line ? breadcrumb_width() : type::title.width(header_.title);
        const double width = std::min(std::clamp(room() - wanted - 24, names_width(), roomy),
                                      room() - breadcrumb_width_min);
        add_breadcrumb({left, 4, room() - width, 60});
        add_steps({left + room() - width + 16, 8, width, 56});
        add_tools({size.width - 16 - width_of_tools(tools), 8}, tools);
    }

    void draw_narrow(Size size) {
        const auto tools = std::span(header_.tools).last(1);
        const double left = add_back({8, 10, 40, 40});
        const double right = size.width - 6 - width_of_tools(tools);
        add_breadcrumb({left, 2, right - left - 4, 56});
        add_steps({12, 54, size.width - 24, 26});
        add_tools({right, 2}, tools);
    }

private:
    static double width_of_name(const std::string& name) {
        return std::ceil(present_step.width(name)) + 12;
    }

    static double width_of_tools(std::span<const LessonHeader::Tool> tools) {
        double sum = 0;
        for (const LessonHeader::Tool& tool : tools)
            sum += width_of_name(tool.text);
        return sum;
    }

    double names_width() const {
        double sum = 0;
        for (const std::string& name : header_.steps)
            sum += width_of_name(name);
        return sum;
    }

    TextRun part_run() const {
        return {header_.part.empty() ? "" : header_.part + "  ›  ",
                {Color::text_soft, 18, Weight::medium}};
    }

    double breadcrumb_width() const { return width_of({part_run(), {header_.title, type::title}}); }

    // Returns the x at which the breadcrumb begins.
    double add_back(Box box) {
        if (!header_.back) return box.x * 2;
        add_button(surface_,
                   {.id = "back",
                    .box = box,
                    .name = surface_.tr("Back to the course"),
                    .press = header_.back},
                   {ButtonStyle::plain, Icon::left, ""});
        return box.right() + 12;
    }

    void add_breadcrumb(Box box) {
        Scene& scene = surface_.scene;
        describe(surface_, "title", box, header_.title, Role::heading);
        if (breadcrumb_width() <= box.width + 1) {
            draw_runs(scene, {box.x, box.center().y}, {part_run(), {header_.title, type::title}});
            return;
        }
        const double part_height = type::label.line_height();
        const Letters letters =
            letters_to_fill(type::title, header_.title, box.adjusted(0, part_height, 0, 0));
        const double height = wrapped_height(letters, header_.title, box.width);
        const bool has_part = !header_.part.empty() && part_height + height <= box.height;
        box.y += std::max(0.0, box.height - height + (has_part ? part_height : 0)) / 2;
        if (has_part)
            draw_text(scene,
                      {box.x, box.y - part_height / 2},
                      header_.part,
                      type::label,
                      box.width);
        scene.paragraph(box, header_.title, letters);
    }

    // The steps are evenly spaced, unless a name needs more than its share.
    std::vector<Box> places_of_steps(Box box, bool has_names) const {
        const auto count = double(header_.steps.size());
        const bool is_even =
            !has_names || std::ranges::all_of(header_.steps, [&](const std::string& name) {
                return width_of_name(name) <= box.width / count;
            });
        const double spare = (box.width - names_width()) / count;
        std::vector<Box> places;
        for (const std::string& name : header_.steps) {
            const double x = places.empty() ? box.x : places.back().right();
            places.push_back(
                {x, box.y, is_even ? box.width / count : width_of_name(name) + spare, box.height});
        }
        return places;
    }

    void add_steps(Box box) {
        if (header_.steps.empty()) return;
        const bool has_names = box.height > 40 && names_width() <= box.width;
        const std::vector<Box> places = places_of_steps(box, has_names);
        const double first = places.front().center().x;
        const double done = surface_.easing.of("stops", places[header_.step].center().x - first);
        surface_.scene.rectangle({first, box.y + 13.5, places.back().center().x - first, 3},
                                 Look::solid(Color::edge));
        surface_.scene.rectangle({first, box.y + 13.5, done, 3}, Look::solid(Color::accent));
        for (std::size_t i = 0; i < places.size(); ++i)
            add_step(places[i], i, has_names);
    }

    void add_step(Box box, std::size_t index, bool has_name) {
        const Point at(box.center().x, box.y + 15);
        const bool is_present = index == header_.step;
        const double size = is_present ? 19 : 13;
        const std::string name = header_.is_secret(index) ? "?" : header_.steps[index];
        surface_.scene.ellipse(Box::around(at, {size, size}),
                               index <= header_.step
                                   ? Look::framed(Color::ground, 2, Color::accent)
                                   : Look::framed(Color::edge_strong, 1.5, Color::card));
        if (has_name)
            draw_text(surface_.scene,
                      at + Point(0, 24),
                      name,
                      is_present ? present_step : type::note.centred());
        surface_.add(
            {.id = "stop/" + std::to_string(index + 1),
             .role = Role::option,
             .box = box,
             .name = surface_.tr("Step %1 of %2", index + 1, header_.steps.size()) + ": " + name,
             .is_on = is_present,
             .is_tab_stop = is_present,
             .press = [go_to = header_.go_to, index] { go_to(index); }});
    }

    void add_tools(Point at, std::span<const LessonHeader::Tool> tools) {
        Scene& scene = surface_.scene;
        if (tools.size() > 1) draw_rule(scene, {at.x - 8, at.y + 6, 1, 42});
        for (const LessonHeader::Tool& tool : tools) {
            const Box box{at.x, at.y, width_of_name(tool.text), 52};
            if (tool.is_on || surface_.hovered == tool.id)
                scene.rectangle(box, Look::solid(Color::accent_pale, 10));
            draw_icon(scene, tool.icon, {box.center().x, box.y + 16}, Color::accent, 21);
            draw_text(scene,
                      {box.center().x, box.y + 39},
                      tool.text,
                      type::label.in(Color::accent).centred());
            surface_.add({.id = tool.id,
                          .box = box,
                          .name = tool.text,
                          .is_on = tool.is_on,
                          .press = tool.run});
            at.x = box.right();
        }
    }

    Surface& surface_;
    const LessonHeader& header_;
};

}  // namespace

void add_lesson_header(Composer& composer, const LessonHeader& header) {
    const bool is_wide = composer.window().width >= wide_lesson_width;
    composer.add({"stops", header.title, composer.take_top(is_wide ? 68 : 80)},
                 Color::ground,
                 [&](Surface& surface, Size size) {
                     LessonHeaderLayout layout(surface, header);
                     is_wide ? layout.draw_wide(size) : layout.draw_narrow(size);
                     return size.height;
                 });
}

}  // namespace glasslog::gui
