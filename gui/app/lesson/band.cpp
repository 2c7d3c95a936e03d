#include "gui/app/lesson/band.hpp"

#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>
#include <cmath>

namespace glasslog::gui {
namespace {

constexpr double wide_band_height = 230;
constexpr double band_button_height = 44;
constexpr double turnout_height = 30;

// In a box without a height, each part takes the height that it needs.
class BandLayout {
public:
    BandLayout(Surface& surface, const LessonBand& band) : surface_(surface), band_(band) {}

    double draw_wide(Size size) {
        const double side_x = std::round(size.width * 0.556);
        const bool has_side = !band_.heading.empty();
        const Box text{40, 26, has_side ? side_x - 76 : std::min(size.width - 80, 1100.0), 128};
        add_texts(text, 29, 19);
        const double margin = band_.choices.size() > 3 || band_.vote_command ? 12 : 20;
        if (has_side)
            add_side({side_x, margin, size.width - 32 - side_x, size.height - 2 * margin}, 20);
        add_commands(
            {text.x, size.height - 24 - band_button_height, text.width, band_button_height},
            18);
        return size.height;
    }

    double draw_narrow(double width) {
        Box box{16, 14, width - 32, 0};
        box.y = add_texts(box, 17, 15) + 12;
        if (!band_.heading.empty()) box.y = add_side(box, 15) + 4;
        box.height = band_button_height;
        add_commands(box, 15);
        return box.bottom() + 14;
    }

private:
    double add_texts(Box box, int pixels, int detail_pixels) {
        const Letters letters{Color::on_band, pixels, Weight::medium};
        if (band_.detail.empty()) return add_fading_sentence(box, letters);
        Box upper = box;
        upper.height = box.height * 0.55;
        const double y = add_fading_sentence(upper, letters) + 6;
        return add_text("detail",
                        below(box, y),
                        detail(box.height > 0),
                        {Color::on_band, detail_pixels});
    }

    double add_fading_sentence(Box box, const Letters& letters) {
        const std::size_t first = surface_.scene.drawables().size();
        const double bottom = add_sentence(surface_, box, band_.sentence, letters);
        if (band_.is_outdated)
            surface_.scene.fade(first, surface_.easing.of("sentence", 1, dim_sentence_opacity));
        return bottom;
    }

    static std::string choice_id(std::size_t index) { return "choice/" + std::to_string(index); }

    // A narrow band is as high as its texts, so there the pointer alone must not change them.
    std::string detail(bool follows_pointer) const {
        std::string text = band_.detail;
        for (std::size_t i = 0; i < band_.choices.size(); ++i) {
            const LessonBand::Choice& choice = band_.choices[i];
            if (choice.meaning.empty()) continue;
            const bool is_pointed_at = follows_pointer && surface_.hovered == choice_id(i);
            if (is_pointed_at || choice.is_chosen)
                text = fmt::format("{}: {}", char('A' + i), choice.meaning);
            if (is_pointed_at) break;
        }
        return text;
    }

    static Box below(Box box, double y) {
        return {box.x, y, box.width, box.height == 0 ? 0 : box.bottom() - y};
    }

    double add_text(const std::string& id, Box box, const std::string& text, Letters letters) {
        if (box.height > 0) letters = letters_to_fill(letters, text, box);
        return add_paragraph(surface_, id, box, text, letters);
    }

    double add_side(Box box, int pixels) {
        if (band_.choices.empty()) return add_aside(box, pixels);
        Letters letters = letters_to_fill({Color::on_band, pixels + 1, Weight::bold},
                                          band_.heading,
                                          {0, 0, box.width, 30});
        letters.pixels = std::max(letters.pixels, 16);
        double y = add_paragraph(surface_, "question", box, band_.heading, letters) + 8;
        const double room = box.bottom() - y + (band_.vote_command ? -turnout_height : 4);
        const double pitch =
            box.height == 0 ? 48 : std::min(50.0, std::floor(room / double(band_.choices.size())));
        const double height = pitch - (pitch < 44 ? 4 : 8);
        for (std::size_t i = 0; i < band_.choices.size(); ++i, y += pitch)
            add_choice({box.x, std::round(y), box.width, height},
                       i,
                       std::min(pixels, int(height / 4) + 10));
        if (!band_.vote_command) return y;
        add_turnout({box.x, std::round(y), box.width, turnout_height});
        return y + turnout_height + 8;
    }

    double add_aside(Box box, int pixels) {
        if (box.height > 0) {
            surface_.scene.rectangle(box, Look::solid(Color::band_raised, 12));
            box = box.adjusted(20, 14, -20, -12);
        }
        const Letters letters{Color::key_4, std::min(pixels, 17), Weight::bold};
        const double y = add_paragraph(surface_, "aside/title", box, band_.heading, letters) + 6;
        return add_text("aside", below(box, y), band_.aside, {Color::on_band, pixels}) + 8;
    }

    void add_choice(Box box, std::size_t index, int pixels) {
        Scene& scene = surface_.scene;
        const LessonBand::Choice& choice = band_.choices[index];
        const std::string id = choice_id(index);
        scene.rectangle(box, Look::solid(Color::band_raised, 10));
        if (choice.votes) draw_share(box, id, choice);
        scene.rectangle(box, {.line = edge_of(id, choice), .width = 2, .corner = 10});

        const Letters strong{Color::on_band, pixels, Weight::bold};
        draw_text(scene, {box.x + 16, box.center().y}, std::string(1, char('A' + index)), strong);
        Box text = box.adjusted(46, 0, 0, 0);
        text.width = draw_signs(box, choice, strong) - text.x;
        const Letters letters = letters_to_fill({Color::on_band, pixels, Weight::medium},
                                                choice.text,
                                                {0, 0, text.width, strong.line_height()});
        text.y += (box.height - wrapped_height(letters, choice.text, text.width)) / 2;
        scene.paragraph(text, choice.text, letters);
        surface_.add({.id = id,
                      .role = Role::option,
                      .box = box,
                      .name = choice.text,
                      .value = state_of(choice),
                      .is_on = choice.is_chosen,
                      .press = choice.choose});
    }

    Color edge_of(const std::string& id, const LessonBand::Choice& choice) const {
        if (choice.is_right == true) return Color::band_good;
        if (choice.is_chosen) return choice.is_right == false ? Color::band_harm : Color::on_band;
        return surface_.hovered == id && choice.choose ? Color::band_edge : Color::none;
    }

    std::string state_of(const LessonBand::Choice& choice) const {
        const Translator& tr = surface_.tr;
        std::vector<std::string> parts;
        if (choice.is_right)
            parts.push_back(*choice.is_right ? tr("the right answer") : tr("a wrong answer"));
        if (choice.votes) parts.push_back(tr("votes: %1", *choice.votes));
        return join(parts, ", ");
    }

    // Fills as much of the choice as its share of all votes.
    void draw_share(Box box, const std::string& id, const LessonBand::Choice& choice) {
        if (choice.votes == 0) return;
        int total = 0;
        for (const LessonBand::Choice& one : band_.choices)
            total += one.votes.value_or(0);
        const double share = surface_.easing.of(id, 0, double(*choice.votes) / total);
        box.width = std::max(20.0, box.width * share);
        Scene& scene = surface_.scene;
        scene.rectangle(
            box,
            Look::solid(choice.is_right == true ? Color::band_good : Color::band_edge, 10));
        scene.fade(scene.drawables().size() - 1, 0.3);
    }

    // Draws the votes and the mark at the right end of a choice. Returns the x to their left.
    double draw_signs(Box box, const LessonBand::Choice& choice, const Letters& letters) {
        Scene& scene = surface_.scene;
        Point at(box.right() - 14, box.center().y);
        if (choice.votes)
            at.x =
                draw_text(scene, at, std::to_string(*choice.votes), letters.right_aligned()).x - 6;
        if (choice.earlier_votes) {
            const Letters small{Color::on_band, 15, Weight::regular, Align::right};
            at.x = draw_text(scene, at, fmt::format("{} →", *choice.earlier_votes), small).x - 6;
        }
        at.x -= 12;
        if (choice.is_right == true)
            draw_icon(scene, Icon::check, at, Color::band_good);
        else if (choice.is_right == false)
            draw_icon(scene, Icon::cross, at, Color::band_harm);
        else if (choice.is_chosen)
            scene.ellipse(Box::around(at, {12, 12}), Look::solid(Color::on_band));
        return at.x - 14;
    }

    void add_turnout(Box box) {
        const ButtonFace face{.style = ButtonStyle::band_plain};
        const double width = std::round(button_width(band_.vote_command->text, face));
        draw_icon(surface_.scene, Icon::phone, {box.x + 12, box.center().y}, Color::key_4, 20);
        const Box text = draw_text(surface_.scene,
                                   {box.x + 28, box.center().y},
                                   band_.turnout,
                                   {Color::on_band, 16, Weight::medium},
                                   box.width - width - 32);
        describe(surface_, "turnout", text, band_.turnout);
        add_command({box.right() - width, box.y, width, box.height}, *band_.vote_command, face);
    }

    void add_commands(Box box, int pixels) {
        const double gap = pixels < 18 ? 6 : 12;
        std::vector<ButtonFace> faces;
        for (const LessonBand::Command& command : band_.commands) {
            const bool is_main = faces.empty() && command.refusal.empty();
            faces.push_back({is_main ? ButtonStyle::band_main : ButtonStyle::band_plain,
                             {},
                             command.text,
                             pixels});
            if (command.is_featured) faces.back().style = ButtonStyle::main;
            if (command.icon == Icon::onward) faces.back().icon = command.icon;
        }
        const auto width_of_face = [&](const ButtonFace& face) {
            return face.text->empty() ? box.height : button_width(*face.text, face);
        };
        const auto spare = [&] {
            double rest = box.width + gap;
            for (const ButtonFace& face : faces)
                rest -= width_of_face(face) + gap;
            return rest;
        };
        for (std::size_t i = faces.size() - 1; i > 0 && spare() < 0; --i)
            faces[i] = {ButtonStyle::band_plain, band_.commands[i].icon, ""};
        const double extra = std::min(spare() / double(faces.size()), 28.0);
        for (std::size_t i = 0; i < faces.size(); ++i) {
            box.width = std::floor(width_of_face(faces[i]) + extra);
            add_command(box, band_.commands[i], faces[i]);
            box.x = box.right() + gap;
        }
    }

    void add_command(Box box, const LessonBand::Command& command, const ButtonFace& face) {
        add_button(surface_,
                   {.id = command.id,
                    .box = box,
                    .name = command.text,
                    .refusal = command.refusal,
                    .press = command.run},
                   face);
    }

    Surface& surface_;
    const LessonBand& band_;
};

double height_of_band(const LessonBand& band, Size window, const Translator& tr) {
    if (window.width >= wide_lesson_width) return wide_band_height;
    Easing easing;
    Surface trial{.tr = tr, .easing = easing};
    return std::ceil(
        std::min(BandLayout(trial, band).draw_narrow(window.width), window.height * 0.55));
}

}  // namespace

void add_band(Composer& composer, const LessonBand& band) {
    const Box place = composer.take_bottom(height_of_band(band, composer.window(), composer.tr()));
    composer.add({"band", composer.tr("Lesson"), place},
                 Color::band,
                 [&](Surface& surface, Size size) {
                     BandLayout layout(surface, band);
                     return size.width >= wide_lesson_width ? layout.draw_wide(size)
                                                            : layout.draw_narrow(size.width);
                 });
}

}  // namespace glasslog::gui
