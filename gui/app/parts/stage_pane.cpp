#include "gui/app/parts/stage_pane.hpp"

#include "gui/app/parts/sheet.hpp"
#include "gui/app/parts/term_links.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"
#include "gui/stage/model/moment_text.hpp"
#include "gui/stage/model/terms.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

// Draws the key as a tile, and the value beside it. Returns the y below them.
double draw_record_content(Surface& surface, Box box, const Content& content) {
    const std::string key = type::action.elide(content.key, box.width / 2);
    const Box tile{box.x, box.y, std::max(52.0, type::name.width(key) + 20), 36};
    const Letters letters =
        draw_tile(surface.scene, tile, color_of_key(content.key), TileStyle::solid, 15);
    surface.scene.text(tile, key, letters);
    const Box value{tile.right() + 12, box.y + 7, box.right() - tile.right() - 12, 0};
    const std::string text = content.value.empty() ? surface.tr("no value") : content.value;
    return std::max(tile.bottom(), add_paragraph(surface, "why/value", value, text, type::body));
}

// Draws the causes as stations on a line. Returns the y below the last.
double draw_causes(Surface& surface, Box box, const std::vector<Cause>& causes) {
    Scene& scene = surface.scene;
    for (std::size_t i = 0; i < causes.size(); ++i) {
        const Cause& cause = causes[i];
        const Color color = cause.is_harm ? Color::harm
                            : cause.time  ? Color::accent
                                          : Color::edge_strong;
        const Point station(box.x + 7, box.y + 10);
        const Letters letters{cause.is_harm ? Color::harm
                              : cause.time  ? Color::text
                                            : Color::text_soft,
                              15};
        Box text = box.adjusted(28, 0, 0, 0);
        text.y = add_paragraph(surface, "why/" + std::to_string(i), text, cause.text, letters);
        if (cause.time)
            text.y = scene.paragraph(text, seconds_text(*cause.time, 3, surface.tr), type::note);
        box.y = text.y + 14;
        if (i + 1 < causes.size())
            scene.rectangle({station.x - 1, station.y, 2, box.y + 10 - station.y},
                            Look::solid(Color::edge));
        scene.ellipse(Box::around(station, {11, 11}), Look::framed(color, 2.5, Color::card));
    }
    return box.y;
}

double draw_explanation(Surface& surface, Size size, const Explanation& explanation) {
    Box box{sheet_margin, 6, size.width - 2 * sheet_margin, 0};
    box.y = add_paragraph(surface, "why/title", box, explanation.title, type::name) + 10;
    if (explanation.content && explanation.content->is_known)
        box.y = draw_record_content(surface, box, *explanation.content) + 16;
    const Letters letters{Color::text, 16, Weight::medium};
    const Box inner = box.adjusted(14, 12, -14, 0);
    box.height =
        double(letters.wrap(explanation.summary, inner.width).size()) * letters.line_height() + 24;
    surface.scene.rectangle(box, Look::solid(Color::accent_pale, 12));
    add_paragraph(surface, "why/summary", inner, explanation.summary, letters);
    box.y = box.bottom() + 20;
    return draw_causes(surface, box, explanation.causes);
}

// True if the user has edited the card since it has sent this record.
bool is_outdated(const Gesture& gesture, const StageView& view) {
    const auto* const send = std::get_if<gestures::Send>(&gesture);
    if (send == nullptr || !view.drafts.contains(send->producer)) return false;
    const Draft& draft = view.drafts.at(send->producer);
    return draft.key != send->key || draft.value != send->value;
}

Explanation with_lesson(const Term& term,
                        const std::vector<CourseEntry>& course,
                        const std::string& open_lesson,
                        const Translator& tr) {
    Explanation explanation = term.explanation(tr);
    for (const CourseEntry& entry : course) {
        if (entry.name != term.lesson || entry.name == open_lesson) continue;
        explanation.causes.push_back(
            {std::nullopt,
             tr("Lesson %1.%2 teaches it: %3", entry.part, entry.position, tr(entry.title))});
    }
    return explanation;
}

}  // namespace

std::string seconds_text(Instant time, int decimals, const Translator& tr) {
    const std::int64_t ms = (time - Instant()).milliseconds();
    const std::string fraction = std::to_string(1000 + ms % 1000).substr(1, std::size_t(decimals));
    // Translators: whole seconds, and the digits after the decimal point.
    return tr("%1.%2 s", ms / 1000, fraction);
}

StagePane::StagePane(Navigator& navigator,
                     Tools tools,
                     std::function<void(const Part&)> open_settings)
    : navigator_(navigator),
      actions_{
          .apply = [this](const Gesture& gesture) { apply(gesture); },
          .refusal_of = [this](const Gesture& gesture) { return cluster_->refusal_of(gesture); },
          .open_settings = std::move(open_settings)} {
    view.tools = tools;
}

void StagePane::show(StagedCluster* cluster, Layer layer) {
    cluster_ = cluster;
    has_warned_ = false;
    asked_.reset();
    view = {.tools = view.tools};
    set_layer(layer);
}

void StagePane::set_layer(Layer layer) {
    view.layer = layer;
    if (cluster_ != nullptr) cluster_->set_layer(layer);
}

bool StagePane::apply(const Gesture& gesture) {
    if (cluster_ == nullptr) return false;
    if (const auto warning = cluster_->warning_of(gesture); warning && !has_warned_) {
        has_warned_ = true;
        navigator_.notify(*warning);
        return false;
    }
    auto question = cluster_->question_before(gesture);
    if (!question) return perform(gesture);
    asked_ = Asked{gesture, std::move(*question)};
    navigator_.close_sheet();
    navigator_.move_focus("question/cancel");
    return false;
}

bool StagePane::perform(const Gesture& gesture) {
    const auto applied = cluster_->apply(gesture);
    if (!applied) navigator_.notify(applied.error());
    const auto* const seek = std::get_if<gestures::Seek>(&gesture);
    if (applied && seek != nullptr)
        navigator_.notify(phrase("The group continues at offset %1.", seek->offset));
    return bool(applied);
}

double StagePane::lay_out(Surface& surface, Box room) {
    if (cluster_ == nullptr) return room.bottom();
    const double bottom = lay_out_stage(surface, room, cluster_->model(), view, actions_);
    room.height = bottom - room.y;
    if (view.tools != Tools::playful && !view.is_cutting)
        link_terms(surface, {"stage/term", room}, view.selected);
    return bottom;
}

void StagePane::lay_out_panel(Composer& composer, const std::string& id) {
    composer.add({id, composer.tr("Stage"), composer.room()},
                 Color::ground,
                 [&](Surface& surface, Size size) {
                     return lay_out(surface, {0, 0, size.width, size.height});
                 });
}

void StagePane::lay_out_why(Composer& composer, const std::string& open_lesson) {
    if (cluster_ == nullptr || !view.selected) return;
    const Translator& tr = composer.tr();
    const Term* const term = term_of(*view.selected);
    const Explanation explanation =
        term != nullptr ? with_lesson(*term, navigator_.platform().course(), open_lesson, tr)
                        : cluster_->why(*view.selected, tr);
    add_sheet(
        composer,
        {.id = "why",
         .title = term != nullptr ? tr("What is this?") : tr("Why?"),
         .close = [this] { view.selected.reset(); },
         .width = 340,
         .narrow_share = 0.42},
        [&](Surface& surface, Size size) {
            const double bottom = draw_explanation(surface, size, explanation);
            link_terms(surface, {"why/term", {0, 0, size.width, bottom}, true}, view.selected);
            return bottom;
        });
}

bool StagePane::lay_out_question(Composer& composer) {
    if (asked_ && is_outdated(asked_->gesture, view)) asked_.reset();
    if (!asked_) return false;
    const Translator& tr = composer.tr();
    const auto cancel = [this] { asked_.reset(); };
    const auto confirm = [this] {
        if (const auto asked = std::exchange(asked_, std::nullopt)) perform(asked->gesture);
    };
    const auto draw = [&](Surface& surface, Size size) {
        Box box{sheet_margin, 6, size.width - 2 * sheet_margin, 44};
        box.y = add_paragraph(surface, "question/text", box, tr(asked_->question), type::body) + 16;
        box.width = box.width / 2 - 5;
        add_button(surface,
                   {.id = "question/cancel", .box = box, .name = tr("Cancel"), .press = cancel});
        add_button(surface,
                   {.id = "question/confirm",
                    .box = box.translated(box.width + 10, 0),
                    .name = tr("Change it"),
                    .press = confirm},
                   {ButtonStyle::main});
        return box.bottom() + sheet_margin;
    };
    add_sheet(composer,
              {.id = "question",
               .icon = Icon::warning,
               .title = tr("Change this cluster?"),
               .close = cancel},
              draw);
    return true;
}

Scene StagePane::picture(Size size, const Translator& tr) const {
    Easing easing;
    StageView plain = view;
    plain.tools = Tools::none;
    plain.is_cutting = false;
    StageModel model = cluster_ == nullptr ? StageModel() : cluster_->model();
    if (view.tools == Tools::workshop) model.details.insert(StageDetail::controller);
    // The second layout has no fading, because everything has had time to arrive.
    Scene scene(size, Color::ground);
    for (int pass = 0; pass < 2 && cluster_ != nullptr; ++pass) {
        Surface surface{.scene = Scene(size, Color::ground), .tr = tr, .easing = easing};
        const Box room{0, 0, size.width, size.height};
        const double bottom = lay_out_stage(surface, room, model, plain, actions_);
        scene = std::move(surface.scene);
        scene.resize({size.width, bottom});
        easing.advance(Easing::glide);
    }
    return scene;
}

bool StagePane::escape() {
    if (std::exchange(asked_, std::nullopt)) return true;
    if (!view.selected) return std::exchange(view.is_cutting, false);
    view.selected.reset();
    return true;
}

std::string StagePane::moment_sentence(const Translator& tr) const {
    if (cluster_ == nullptr || !cluster_->model().moment) return {};
    return sentence_of(*cluster_->model().moment, cluster_->model().cast, tr);
}

}  // namespace glasslog::gui
