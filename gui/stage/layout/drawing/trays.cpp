#include "gui/stage/layout/drawing/trays.hpp"

#include "gui/controls/widgets.hpp"
#include "gui/stage/layout/drawing/canvas.hpp"

#include <algorithm>
#include <span>

namespace glasslog::gui::staging {
namespace {

// The texts of a tile. The lower one is empty unless values are drawn.
struct TileWords {
    std::string upper;
    std::string lower = {};
};

TileWords tile_words(const Sketcher& sketcher, const Chip& chip) {
    const Cast& cast = sketcher.model.cast;
    const Content& content = chip.content;
    const auto word = [&](const std::string& text) {
        return cast.word_of(excerpt_of(text), sketcher.tr);
    };
    if (chip.mark.form == TileMark::Form::control)
        return {cast.text_of(chip.mark.badge.text, sketcher.tr)};
    if (!content.is_known) return {};
    if (content.key.empty()) return {word(content.value)};
    if (!sketcher.model.draws(StageDetail::values)) return {word(content.key)};
    return {word(content.key), word(content.value)};
}

// The words of a lesson take the colours in turn, because hashes would give two of them the same.
Color word_color(const Cast& cast, const std::string& text) {
    constexpr int colors = int(Color::keyless) - int(Color::key_0);
    const auto word = cast.words.find(text);
    if (word == cast.words.end() || word->second.icon) return color_of_key(text);
    return Color(int(Color::key_0) + std::distance(cast.words.begin(), word) % colors);
}

// Until a lesson has keys, the values tell its records apart.
Color tile_color(const StageModel& model, const Content& content) {
    if (!content.is_known) return Color::keyless;
    const auto has_key = [](const Tile& tile) { return !tile.content.key.empty(); };
    const auto has_keys = [&](const StageBroker& broker) {
        return std::ranges::any_of(broker.logs, [&](const StageLog& log) {
            return std::ranges::any_of(log.tiles, has_key);
        });
    };
    const bool is_by_value = content.key.empty() && !model.cast.words.empty() &&
                             std::ranges::none_of(model.brokers, has_keys);
    return word_color(model.cast, is_by_value ? content.value : content.key);
}

std::string first_character(const std::string& text) {
    std::size_t size = 1;
    while (size < text.size() && (static_cast<unsigned char>(text[size]) & 0xC0) == 0x80)
        ++size;
    return text.substr(0, size);
}

void draw_tile_words(Scene& scene, Box box, const TileWords& words, Letters letters) {
    if (words.upper.empty() || box.height < 17) return;
    Point at = box.center();
    if (!words.lower.empty() && box.height >= valued_tile_height_min && box.width >= 34) {
        letters.pixels = std::min(letters.pixels, int(box.height * 0.37));
        const Letters small{letters.color,
                            std::max(letters.pixels - 3, type::pixels_min),
                            Weight::regular,
                            Align::centre};
        draw_name(scene, at + Point(0, letters.pixels * 0.58), words.lower, small, box.width - 3);
        at.y -= small.pixels * 0.58;
    }
    if (box.width >= 34 && !draw_name(scene, at, words.upper, letters, box.width - 3).empty())
        return;
    letters.pixels = type::pixels_min;
    draw_fitting(scene, at, {first_character(words.upper)}, letters, box.width - 2);
}

void draw_control_tile(Scene& scene, Box box, const Caption& badge, const std::string& text) {
    scene.rectangle(box, Look::solid(color_of(badge.tone), std::min(8.0, box.height * 0.3)));
    const Letters letters{Color::on_accent,
                          box.width > 76 ? 17 : 14,
                          Weight::semibold,
                          Align::centre};
    const bool has_text = !text.empty() && letters.width(text) <= box.width - 2;
    const bool has_icon = badge.icon && (!has_text || box.height >= valued_tile_height_min);
    const Point apart(0, has_text && has_icon ? std::min(box.height * 0.21, 12.0) : 0);
    if (has_icon)
        draw_icon(scene, *badge.icon, box.center() - apart, Color::on_accent, letters.pixels + 5);
    if (has_text) draw_text(scene, box.center() + apart, text, letters);
}

void draw_tile_badge(Scene& scene, Box tile, const Caption& badge, const std::string& text) {
    constexpr Letters letters{Color::on_accent, 14, Weight::bold, Align::centre};
    const double height = tile.height >= 66 ? 26 : 19;
    const double icon = badge.icon ? height : 0;
    const double width =
        std::max(icon + (text.empty() ? 0 : letters.width(text) + (badge.icon ? 3 : 8)), height);
    const Box box{tile.right() + 2 - width, tile.y - badge_overhang, width, height};
    scene.rectangle(box, Look::framed(Color::card, 1.5, color_of(badge.tone), height / 2));
    if (badge.icon)
        draw_icon(scene,
                  *badge.icon,
                  {box.x + icon / 2, box.center().y},
                  Color::on_accent,
                  height * 0.76);
    draw_text(scene, box.center() + Point(std::max(icon / 2 - 2, 0.0), 0), text, letters);
}

Scene sketch_chips(const Sketcher& sketcher, std::span<const Chip> chips, double width) {
    constexpr double gap = 5;
    if (chips.empty()) return Scene();
    Size tile{38, sketcher.pixels * 2.0};
    double above = 0;
    for (const Chip& chip : chips) {
        if (!sketcher.mark_of(chip).badge.empty()) above = badge_overhang - 4;
        if (sketcher.chip_icon) continue;
        tile.width = std::min(std::max(tile.width, sketcher.width_of(chip)), width);
        if (!tile_words(sketcher, chip).lower.empty()) tile.height = sketcher.pixels * 2.0 + 10;
    }
    const auto columns = std::max<std::size_t>(std::size_t((width + gap) / (tile.width + gap)), 1);
    tile.width =
        std::min((width + gap) / double(std::min(columns, chips.size())) - gap, tile.width + 14);
    const std::size_t places = std::max<std::size_t>(columns * sketcher.chip_lines_max, 2);
    Scene scene;
    std::size_t taken = 0;
    const auto next_place = [&] {
        const std::size_t line = taken / columns;
        const Box box{double(taken++ % columns) * (tile.width + gap),
                      above + double(line) * (tile.height + above + gap),
                      tile.width,
                      tile.height};
        scene.resize({width, box.bottom() + 2});
        return box;
    };
    if (chips.size() > places) {
        draw_text(scene,
                  next_place().center(),
                  hidden_tiles_text(chips.size(), places - 1),
                  type::label.centred());
        chips = chips.last(places - 1);
    }
    const int pixels = chips.size() < columns ? sketcher.pixels : type::pixels_min;
    for (const Chip& chip : chips)
        sketcher.draw_chip(scene,
                           next_place(),
                           chip,
                           {sketcher.chip_icon, TileStyle::solid, pixels});
    return scene;
}

// The right part goes below the left one if they cannot share a line.
Scene sketch_row(const Sketcher& sketcher, const TrayRow& row, double width) {
    Scene left = sketcher.caption(row.left, width);
    if (!row.key.empty()) {
        const Cast& cast = sketcher.model.cast;
        const std::string text = row.left.empty() ? cast.word_of(row.key, sketcher.tr)
                                                  : cast.text_of(row.left.text, sketcher.tr);
        const Box tile{0,
                       0,
                       std::min(std::max(type::name.width(text) + 10, 52.0), width),
                       sketcher.pixels + 8.0};
        left = Scene({tile.width, tile.height + 1});
        draw_tile_words(left,
                        tile,
                        {text},
                        draw_tile(left,
                                  tile,
                                  word_color(cast, row.key),
                                  TileStyle::solid,
                                  std::min(sketcher.pixels, 16)));
    }
    return flow({left, sketcher.caption(row.right, width)}, width);
}

}  // namespace

std::string hidden_tiles_text(std::size_t listed_count, std::size_t shown_count) {
    return listed_count >= tiles_max ? "…" : "+" + std::to_string(listed_count - shown_count);
}

Color color_of(Tone tone) {
    constexpr Color colors[] =
        {Color::text, Color::text_soft, Color::accent, Color::good, Color::warning, Color::harm};
    return colors[std::size_t(tone)];
}

Scene Sketcher::caption(const Caption& words, double room) const {
    const Weight weight = words.tone == Tone::muted   ? Weight::regular
                          : words.tone == Tone::plain ? Weight::medium
                                                      : Weight::semibold;
    return caption({model.cast.text_of(words.text, tr), {color_of(words.tone), pixels, weight}},
                   words.icon,
                   room);
}

Scene Sketcher::caption(const TextRun& text, std::optional<Icon> icon, double room) const {
    Letters letters = text.letters;
    const double line = std::round(letters.pixels * 1.25);
    const double indent = icon ? line + 5 : 0;
    // Slightly smaller letters are better than a second line.
    Letters smaller = letters;
    smaller.pixels = std::max(letters.pixels * 7 / 8, type::pixels_min);
    if (letters.width(text.text) > room - indent && smaller.width(text.text) <= room - indent)
        letters = smaller;

    Scene scene;
    Size size;
    if (icon) {
        draw_icon(scene, *icon, {line / 2, line / 2}, letters.color, line);
        size = {line, line};
    }
    double y = 0;
    for (const std::string& part : even_lines(text.text, letters, room - indent)) {
        const Box box = draw_text(scene, {indent, y + line / 2}, part, letters);
        y += line;
        size = {std::max(size.width, std::ceil(box.right())), y};
    }
    scene.resize(size);
    return scene;
}

Scene Sketcher::plate(const Caption& words, double room) const {
    const Scene text = caption(words, room - 12);
    Scene scene({text.size().width + 12, text.size().height + 6});
    scene.rectangle({0, 0, scene.size().width, scene.size().height},
                    Look::framed(color_of(words.tone),
                                 1.2,
                                 words.tone == Tone::harm ? Color::harm_pale : Color::card,
                                 8));
    scene.add(text, {7, 3});
    return scene;
}

Scene Sketcher::tray(const Tray& content, double width) const {
    const bool is_framed = content.title.tone == Tone::harm && !content.chips.empty();
    const double inset = is_framed ? 6 : 0;
    const double room = width - 2 * inset;
    Scene inner({width, 0});
    stack(inner, caption(content.title, room), 0);
    stack(inner, sketch_chips(*this, content.chips, room), 5);
    for (const TrayRow& row : content.rows)
        stack(inner, sketch_row(*this, row, room), pixels > 15 ? 5 : 3);
    if (!is_framed) return inner;
    Scene framed({width, inner.size().height + 2 * inset + 2});
    framed.rectangle({-3, 0, width + 6, framed.size().height},
                     Look::framed(Color::harm, 2.5, Color::harm_pale, 12));
    framed.add(std::move(inner), {inset, inset});
    return framed;
}

Scene Sketcher::trays(const std::vector<Tray>& contents, double width) const {
    constexpr double gap = 20;
    const std::size_t columns =
        std::max<std::size_t>(std::min(contents.size(), std::size_t(width / 180)), 1);
    const double pitch = (width + gap) / double(columns);
    Scene scene({width, 0});
    for (std::size_t first = 0; first < contents.size(); first += columns) {
        Scene line;
        for (std::size_t i = first; i < std::min(first + columns, contents.size()); ++i) {
            Scene one = tray(contents[i], pitch - gap);
            line.resize({width, std::max(line.size().height, one.size().height)});
            line.add(std::move(one), {double(i - first) * pitch, 0});
        }
        stack(scene, std::move(line), pixels - 7);
    }
    return scene;
}

// A wide board has its title at the left, as a broker has its name.
Scene Sketcher::board(const Board& content, double width) const {
    const Point inset(14, pixels - 5);
    const bool is_wide = width > 240 + 200 * double(std::max<std::size_t>(content.trays.size(), 1));
    const double room = width - 2 * inset.x;
    const Letters letters{color_of(content.title.tone), pixels + 3, Weight::bold};
    const Scene title = caption({model.cast.text_of(content.title.text, tr), letters},
                                content.title.icon,
                                is_wide ? 190 : room);
    Scene inner = title;
    if (is_wide) {
        inner = flow({title, trays(content.trays, room - title.size().width - 25)}, room, 24);
    } else {
        stack(inner, trays(content.trays, room), 6);
    }
    Scene scene({width, inner.size().height + 2 * inset.y});
    const bool is_hostile = content.title.tone == Tone::harm;
    scene.rectangle({0, 0, width, scene.size().height},
                    is_hostile ? Look::framed(Color::harm, 1.2, Color::harm_pale, 16)
                               : Look::framed(Color::edge, 1, Color::area, 16));
    scene.add(std::move(inner), inset);
    return scene;
}

double Sketcher::width_of(const Chip& chip) const {
    const TileWords words = tile_words(*this, chip);
    return std::ceil(std::max(type::section.width(words.upper), type::note.width(words.lower))) + 5;
}

TileMark Sketcher::mark_of(const Chip& chip) const {
    TileMark mark = chip.mark;
    for (const std::string* text : {&chip.content.value, &chip.content.key}) {
        const auto word = model.cast.words.find(*text);
        if (word == model.cast.words.end() || !word->second.icon) continue;
        const bool is_fraud = word->second.icon == Icon::mask;
        if (mark.badge.empty())
            mark.badge = {{}, is_fraud ? Tone::harm : Tone::accent, word->second.icon};
        if (is_fraud && !mark.frame) mark.frame = Tone::harm;
    }
    return mark;
}

void Sketcher::draw_chip(Scene& scene, Box box, const Chip& chip, const TileFace& face) const {
    using enum TileMark::Form;
    const TileMark mark = mark_of(chip);
    const TileWords words = tile_words(*this, chip);
    const Color color = tile_color(model, chip.content);
    const double corner = std::min(8.0, box.height * 0.3);
    if (mark.form == control) return draw_control_tile(scene, box, mark.badge, words.upper);
    if (mark.form == faded) {
        const bool is_lost = mark.frame == Tone::harm;
        const Color edge = mark.frame ? color_of(*mark.frame) : Color::edge_strong;
        scene.rectangle(box,
                        {edge,
                         1.6,
                         Dash::dashed,
                         is_lost ? Fill::solid : Fill::none,
                         Color::harm_pale,
                         corner});
        draw_tile_words(scene,
                        box,
                        words,
                        {is_lost ? Color::harm : Color::text_soft,
                         face.pixels,
                         Weight::regular,
                         Align::centre});
    } else if (face.icon) {
        Look look = Look::framed(Color::edge, 1, Color::raised, corner);
        if (face.style == TileStyle::outlined) look.fill = Fill::none;
        scene.rectangle(box, look);
        draw_icon(scene,
                  *face.icon,
                  box.center(),
                  Color::accent,
                  std::min(box.width, box.height) * 0.72);
    } else {
        draw_tile_words(scene,
                        box,
                        words,
                        draw_tile(scene,
                                  box,
                                  mark.form == struck ? Color::keyless : color,
                                  face.style,
                                  face.pixels));
    }
    if (mark.form == struck) {
        scene.line(box.grown(-4).bottom_left(),
                   box.grown(-4).top_right(),
                   Look::stroke(Color::harm, 2.2));
        scene.fade(scene.drawables().size() - 1, 0.7);
    }
    if (mark.frame && mark.form != faded) draw_frame(scene, box, color_of(*mark.frame), 3, corner);
    if (!mark.badge.empty() && box.height >= 24)
        draw_tile_badge(scene, box, mark.badge, model.cast.text_of(mark.badge.text, tr));
}

void stack(Scene& scene, Scene part, double gap, double x) {
    const Size size = part.size();
    if (size.height == 0) return;
    const double y = scene.size().height + (scene.size().height > 0 ? gap : 0);
    scene.add(std::move(part), {x, y});
    scene.resize({std::max(scene.size().width, x + size.width), y + size.height});
}

Scene flow(std::vector<Scene> parts, double room, double gap) {
    std::erase_if(parts, [](const Scene& part) { return part.size().height == 0; });
    Scene scene;
    for (auto part = parts.begin(); part != parts.end();) {
        Size size = part->size();
        auto end = part + 1;
        for (; end != parts.end() && size.width + gap + end->size().width <= room; ++end)
            size = {size.width + gap + end->size().width,
                    std::max(size.height, end->size().height)};
        Scene line(size);
        for (double x = 0; part != end; ++part) {
            const Size own = part->size();
            line.add(std::move(*part), {x, (size.height - own.height) / 2});
            x += own.width + gap;
        }
        stack(scene, std::move(line), 3);
    }
    return scene;
}

std::string spoken(const Scene& sketch) {
    return join(split(sketch.words(), '\n'), ", ");
}

Box add_sketch(Surface& surface, const std::string& id, const Scene& sketch, Point at) {
    const Box box{at.x, at.y, sketch.size().width, sketch.size().height};
    surface.scene.add(sketch, at);
    if (const std::string words = spoken(sketch); !words.empty()) describe(surface, id, box, words);
    return box;
}

}  // namespace glasslog::gui::staging
