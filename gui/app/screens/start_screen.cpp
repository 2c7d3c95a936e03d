#include "gui/app/screens/start_screen.hpp"

#include "core/base/check.hpp"
#include "gui/app/parts/top_bar.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

// The suppliers stop by themselves after a minute, so that a window that is left open comes to
// rest.
constexpr const char* restaurant_scenario = R"(scenario "A restaurant"
stage    records
cluster  brokers pantry   group.initial.rebalance.delay.ms=0 offsets.topic.num.partitions=1
net      latency 1ms..3ms
topic    tomatoes
topic    cheese
load     farm  produce tomatoes every 2s count 30 idempotent
load     dairy produce cheese   every 5s count 12 idempotent
load     pizza-chef consume tomatoes group pizza batch 1 work 2300ms
load     pasta-chef consume cheese   group pasta batch 1 work 300ms
actor    farm "Farm" "Fazenda" icon barn
actor    dairy "Dairy" "Laticínio" icon milk
actor    pantry "Pantry" "Despensa"
actor    tomatoes "tomatoes" "tomates" icon tomato
actor    cheese "cheese" "queijos" icon cheese
actor    pizza-chef "Pizza chef" "Pizzaiolo" icon chef
actor    pasta-chef "Pasta chef" "Cozinheira" icon chef
actor    pizza "Pizza chef" "Pizzaiolo"
actor    pasta "Pasta chef" "Cozinheira"
)";

constexpr double start_width_max = 1520;
constexpr double side_by_side_width = 1180;
constexpr double headline_width = 316;
constexpr double restaurant_height = 362;

}  // namespace

void StartScreen::open_restaurant() {
    auto opened = Workshop::open(restaurant_scenario);
    CHECK(bool(opened));
    restaurant_ = std::move(*opened);
    stage_.show(restaurant_.get(), Layer::records);
}

Progress StartScreen::advance(Duration elapsed) {
    if (!restaurant_) open_restaurant();
    restaurant_->ignore_real_time(navigator_.platform().is_scripted());
    return restaurant_->advance(elapsed);
}

void StartScreen::lay_out_bars(Composer& composer) {
    if (!restaurant_) open_restaurant();
    add_top_bar(composer, navigator_, Tab::course, nullptr);
}

void StartScreen::lay_out_body(Composer& composer) {
    composer.add(
        {"start", composer.tr("Course"), composer.room()},
        Color::ground,
        [&](Surface& surface, Size size) {
            const double margin = std::max(size.width < narrow_width ? 16.0 : 36.0,
                                           (size.width - start_width_max) / 2);
            Box box{std::round(margin), 24, size.width - 2 * std::round(margin), restaurant_height};
            if (size.width >= side_by_side_width) {
                box.height = std::clamp(std::round(size.height - 350), restaurant_height, 430.0);
                Box left{box.x, box.center().y - 154, headline_width, 0};
                left.y = add_headline(surface, left) + 24;
                const double bottom = add_first_steps(surface, left);
                box.y =
                    std::max(bottom,
                             add_restaurant(surface, box.adjusted(headline_width + 32, 0, 0, 0)));
            } else {
                box.y = add_headline(surface, box.translated(0, -8)) + 16;
                box.y = add_first_steps(surface, box) + 16;
                box.y = add_restaurant(surface, box) + 12;
            }
            return list_.lay_out(surface, box.translated(0, 19)) + 16;
        });
}

double StartScreen::add_headline(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    const std::string first = tr("See Kafka work.");
    const std::string second = tr("Then break it.");
    const bool is_phone = surface.scene.size().width < narrow_width;
    Letters letters{Color::text, is_phone ? 28 : 39, Weight::bold};
    while (std::max(letters.width(first), letters.width(second)) > box.width && letters.pixels > 20)
        --letters.pixels;
    const Box top =
        draw_text(surface.scene, {box.x, box.y + letters.line_height() / 2}, first, letters);
    draw_text(surface.scene,
              {box.x, box.y + letters.line_height() * 1.5 - 2},
              second,
              letters.in(Color::accent));
    describe(surface, "headline", top, first + " " + second, Role::heading);
    box.y += 2 * letters.line_height() + 8;
    const std::string text =
        tr("A real broker runs behind this. Click the farm to deliver a tomato, or switch the "
           "pantry off.");
    return add_paragraph(surface, "invitation", box, text, {Color::text_soft, is_phone ? 16 : 18});
}

double StartScreen::add_first_steps(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    const bool is_row = box.width > 2 * headline_width;
    Box button{box.x, box.y, is_row ? headline_width : box.width, 48};
    if (const CourseEntry* const next = course_.first_unfinished()) {
        const bool is_first = next == &course_.entries().front();
        const bool is_first_hour = next->part == 1 && !course_.is_selection();
        const std::string text = is_first && is_first_hour ? tr("Begin the first hour")
                                 : is_first                ? tr("Begin")
                                 : next->is_exercise       ? tr("Next exercise")
                                                           : tr("Next lesson");
        const std::string minutes =
            is_first || next->minutes == 0 ? "" : "  ·  " + tr("%1 min", next->minutes);
        add_button(surface,
                   {.id = "first-lesson",
                    .box = button,
                    .name = text + ": " + tr(next->title),
                    .press = [this, entry = *next] { navigator_.open_lesson(entry); }},
                   {ButtonStyle::main,
                    {},
                    first_fitting({text + minutes, text},
                                  {.pixels = 17, .weight = Weight::semibold},
                                  button.width - 20),
                    17});
        button.translate(is_row ? button.width + 12 : 0, is_row ? 0 : 60);
    }
    add_button(surface,
               {.id = "build",
                .box = button,
                .name = tr("Build your own cluster"),
                .press = [this] { navigator_.show(Tab::workshop); }},
               {.pixels = 17});
    return button.bottom();
}

// The height of the stage is known only after its layout, but its area must lie beneath it.
double StartScreen::add_restaurant(Surface& surface, Box box) {
    Scene page = std::exchange(surface.scene, Scene(surface.scene.size()));
    box.height = stage_.lay_out(surface, box) - box.y;
    page.rectangle(box, Look::solid(Color::area, 22));
    page.add(std::move(surface.scene));
    surface.scene = std::move(page);
    return box.bottom();
}

std::vector<MenuEntry> StartScreen::menu(const Translator& tr) {
    return {{"again", Icon::undo, tr("Start the restaurant again"), [this] { open_restaurant(); }},
            {"open", Icon::folder, tr("Open a scenario…"), [this] {
                 navigator_.platform().open_scenario();
             }}};
}

}  // namespace glasslog::gui
