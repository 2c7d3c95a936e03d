#include "gui/app/parts/export_sheet.hpp"

#include "gui/app/parts/plain_text.hpp"
#include "gui/app/parts/sheet.hpp"
#include "gui/app/parts/stage_pane.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"
#include "gui/workshop/workshop.hpp"
#include "sim/language/scenario.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr Duration export_look_interval = Duration::milliseconds(100);

struct OfferedFormat {
    ExportFormat format;
    Icon icon;
    const char* name;
    const char* about;
};

// They are in the order of ExportFormat.
constexpr OfferedFormat offered_formats[] = {
    {ExportFormat::deck,
     Icon::screen,
     tr_later("Slides"),
     tr_later(
         "A slide for each step, with speaker's notes. Edit them in PowerPoint or LibreOffice.")},
    {ExportFormat::gif,
     Icon::bolt,
     tr_later("Animation"),
     tr_later("A GIF with captions. Drag it onto a slide, where it plays by itself.")},
    {ExportFormat::video,
     Icon::play,
     tr_later("Video"),
     tr_later("An MP4 file with captions, which you can pause while you speak.")},
    {ExportFormat::png,
     Icon::picture,
     "PNG",
     tr_later("The picture alone, in colour, for your own slides.")},
    {ExportFormat::svg,
     Icon::code,
     "SVG",
     tr_later("The picture as a drawing that you can edit, and that is sharp at any size.")},
    {ExportFormat::handout,
     Icon::receipt,
     tr_later("Hand-out"),
     tr_later("A PDF with pictures and room to write. A lesson adds its tasks, and a page of "
              "answers.")}};

void add_tick_row(Surface& surface, Control row, const Letters& letters) {
    Scene& scene = surface.scene;
    const Point center(row.box.x + 14, row.box.center().y);
    if (surface.hovered == row.id) scene.rectangle(row.box, Look::solid(Color::well, 8));
    scene.rectangle(Box::around(center, {20, 20}),
                    row.is_on ? Look::solid(Color::accent, 5)
                              : Look::framed(Color::edge_strong, 1.5, Color::card, 5));
    if (row.is_on) draw_icon(scene, Icon::check, center, Color::on_accent, 16);
    draw_text(scene, center + Point(20, 0), letters.elide(row.name, row.box.width - 36), letters);
    row.role = Role::toggle;
    surface.add(std::move(row));
}

}  // namespace

void ExportSheet::open(Screen& screen, std::optional<std::string> lesson) {
    screen_ = &screen;
    lesson_ = std::move(lesson);
    ticked_ = {lesson_.value_or("")};
    shows_result_ = false;
    navigator_.move_focus("export/save");
}

bool ExportSheet::close() {
    return std::exchange(screen_, nullptr) != nullptr;
}

Progress ExportSheet::advance() {
    if (navigator_.platform().exporter() == nullptr) return {};
    if (is_open() && screen_->stage().view.selected) close();
    const ExportStatus before = std::exchange(status_, exporter().status());
    if (status_.state == ExportStatus::State::working)
        return {before != status_, export_look_interval};
    if (before == status_) return {};
    shows_result_ = status_.state != ExportStatus::State::idle;
    if (!is_open()) navigator_.notify(phrase("%1", status_.message));
    if (is_open()) navigator_.move_focus(shows_result_ ? "export/more" : "export/save");
    return {true};
}

// --- the order

std::vector<const CourseEntry*> ExportSheet::offered_lessons() const {
    const CourseEntry* const entry = lesson_ && is_document() ? course_.find(*lesson_) : nullptr;
    if (entry == nullptr || part_of(*entry) == no_part) return {};
    return course_.in_part(part_of(*entry));
}

std::string ExportSheet::name_of(Scope scope, const Translator& tr) const {
    if (scope == Scope::run) return lesson_ ? tr("This lesson") : tr("The whole run");
    if (lesson_) return tr("This step");
    return is_picture() ? tr("This moment") : tr("My last change");
}

Expected<ExportOrder, Phrase> ExportSheet::order() const {
    const Appearance& appearance = navigator_.appearance();
    const Translator tr(appearance.language);
    const Workshop& shown = *screen_->exportable_run();
    ExportOrder wanted{.format = format_,
                       .name = file_name_for(tr(shown.title())),
                       .language = appearance.language,
                       .theme = appearance.theme};
    if (!offered_lessons().empty() && ticked_ != std::set{*lesson_})
        return with_ticked_lessons(std::move(wanted));
    ExportedRun& run =
        wanted.runs.emplace_back(ExportedRun{shown.text(), screen_->stage().view.layer});
    if (is_document() || scope_ == Scope::run) return wanted;
    if (lesson_) {
        run.stop = screen_->step();
        wanted.name += "-" + std::to_string(*run.stop + 1);
    } else if (is_picture()) {
        wanted.picture = screen_->stage().picture(exported_stage_size, tr);
    } else {
        run.is_from_last_gesture = true;
    }
    return wanted;
}

Expected<ExportOrder, Phrase> ExportSheet::with_ticked_lessons(ExportOrder wanted) const {
    if (ticked_.empty()) return Unexpected{phrase("Tick at least one lesson.")};
    const Translator tr(wanted.language);
    for (const CourseEntry* const entry : offered_lessons()) {
        if (!ticked_.contains(entry->name)) continue;
        std::string scenario = TRY(navigator_.platform().lesson_text(entry->name));
        wanted.runs.push_back({std::move(scenario)});
        const CoursePart& part = *course_part(part_of(*entry));
        wanted.name = file_name_for(ticked_.size() == 1 ? tr(entry->title) : tr(part.name));
    }
    return wanted;
}

void ExportSheet::save() {
    const auto wanted = order();
    wanted ? exporter().begin(*wanted) : navigator_.notify(wanted.error());
}

// --- layout

void ExportSheet::lay_out(Composer& composer) {
    const Sheet sheet{.id = "export",
                      .icon = Icon::picture,
                      .title = composer.tr("Export"),
                      .close = [this] { close(); },
                      .width = 380,
                      .narrow_share = 0.9,
                      .footer = [this](Surface& surface, Box box) { add_footer(surface, box); }};
    add_sheet(composer, sheet, [this](Surface& surface, Size size) {
        Box box{sheet_margin, 6, size.width - 2 * sheet_margin, 38};
        if (shows_result_) return add_result(surface, box);
        box.y = add_formats(surface, box);
        return (is_document() ? add_lessons(surface, box) : add_scopes(surface, box)) + 8;
    });
}

double ExportSheet::add_formats(Surface& surface, Box box) {
    constexpr int columns = 3;
    constexpr double gap = 8;
    const Translator& tr = surface.tr;
    const Size card{(box.width + gap) / columns - gap, 76};
    double bottom = 0;
    for (const OfferedFormat& offer : offered_formats) {
        const int row = int(offer.format) / columns;
        const int column = int(offer.format) % columns;
        const Box place{box.x + column * (card.width + gap),
                        box.y + row * (card.height + gap),
                        card.width,
                        card.height};
        const std::string id = std::string("export/") + suffix_of(offer.format);
        const bool is_chosen = offer.format == format_;
        const Color ground = surface.hovered == id ? Color::well : Color::card;
        surface.scene.rectangle(place,
                                is_chosen ? Look::framed(Color::accent, 2, Color::accent_pale, 10)
                                          : Look::framed(Color::edge, 1, ground, 10));
        draw_icon(surface.scene, offer.icon, place.center() - Point(0, 12), Color::accent);
        draw_text(surface.scene,
                  place.center() + Point(0, 19),
                  tr(offer.name),
                  type::action.centred(),
                  card.width);
        surface.add({.id = id,
                     .role = Role::option,
                     .box = place,
                     .name = tr(offer.name),
                     .is_on = is_chosen,
                     .press = [this, format = offer.format] { format_ = format; }});
        bottom = place.bottom();
    }
    box.y = bottom + 14;
    const std::optional<Phrase> refusal = exporter().refusal_of(format_);
    const std::string about =
        refusal ? tr(*refusal) : tr(offered_formats[std::size_t(format_)].about);
    const Letters letters = refusal ? type::soft.in(Color::warning) : type::soft;
    return std::max(add_paragraph(surface, "export/about", box, about, letters), box.y + 60) + 6;
}

double ExportSheet::add_scopes(Surface& surface, Box box) {
    const Options options{
        .id = "export/scope",
        .name = surface.tr("What to include"),
        .texts = {name_of(Scope::step, surface.tr), name_of(Scope::run, surface.tr)},
        .chosen = std::size_t(scope_),
        .choose = [this](std::size_t index) { scope_ = Scope(index); }};
    draw_text(surface.scene, {box.x, box.y + 12}, options.name, type::label);
    box.y += 26;
    add_options(surface, box, options);
    return box.bottom();
}

double ExportSheet::add_lessons(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    const std::vector<const CourseEntry*> lessons = offered_lessons();
    if (lessons.size() < 2) return box.y;
    draw_text(surface.scene, {box.x, box.y + 12}, tr("What to include"), type::label);
    Box row{box.x - 4, box.y + 26, box.width + 8, 32};
    std::set<std::string> all;
    for (const CourseEntry* const entry : lessons)
        all.insert(entry->name);
    add_tick_row(surface,
                 {.id = "export/part",
                  .box = row,
                  .name = tr("All of part %1", part_of(*lessons.front())),
                  .is_on = ticked_ == all,
                  .press = [this, all] { ticked_ = ticked_ == all ? std::set{*lesson_} : all; }},
                 type::action);
    for (const CourseEntry* const entry : lessons) {
        row.y += row.height;
        add_tick_row(surface,
                     {.id = "export/lesson/" + entry->name,
                      .box = row,
                      .name = entry->number() + "  " + tr(entry->title),
                      .is_on = ticked_.contains(entry->name),
                      .press =
                          [this, name = entry->name] {
                              if (ticked_.erase(name) == 0) ticked_.insert(name);
                          }},
                     {Color::text, 15});
    }
    return row.bottom();
}

double ExportSheet::add_result(Surface& surface, Box box) {
    const bool is_saved = status_.state == ExportStatus::State::saved;
    const Point center(box.center().x, box.y + 70);
    surface.scene.ellipse(Box::around(center, {64, 64}),
                          Look::solid(is_saved ? Color::good : Color::harm));
    draw_icon(surface.scene, is_saved ? Icon::check : Icon::cross, center, Color::on_accent, 36);
    box.y = center.y + 54;
    return add_paragraph(surface, "export/result", box, status_.message, type::body.centred()) + 8;
}

void ExportSheet::add_footer(Surface& surface, Box box) {
    const Translator& tr = surface.tr;
    const Box left = box.adjusted(0, 0, -box.width / 2 - 5, 0);
    const Box right = box.adjusted(box.width / 2 + 5, 0, 0, 0);
    if (status_.state == ExportStatus::State::working) {
        const Box rail{left.x, left.bottom() - 10, left.width - 6, 6};
        add_paragraph(surface,
                      "export/progress",
                      left,
                      tr("Exporting… %1%", status_.percent),
                      type::action);
        surface.scene.rectangle(rail, Look::solid(Color::edge, 3));
        surface.scene.rectangle({rail.x, rail.y, rail.width * status_.percent / 100, rail.height},
                                Look::solid(Color::accent, 3));
        add_button(surface,
                   {.id = "export/cancel", .box = right, .name = tr("Cancel"), .press = [this] {
                        exporter().cancel();
                    }});
    } else if (shows_result_) {
        add_button(surface,
                   {.id = "export/more",
                    .box = left,
                    .name = tr("Export more"),
                    .value = status_.message,
                    .press = [this] { shows_result_ = false; }});
        if (status_.state != ExportStatus::State::saved) return;
        add_button(surface,
                   {.id = "export/open",
                    .box = right,
                    .name = tr("Open"),
                    .press = [this] { exporter().open_result(); }},
                   {ButtonStyle::main});
    } else {
        const std::optional<Phrase> refusal = exporter().refusal_of(format_);
        add_button(surface,
                   {.id = "export/save",
                    .box = box,
                    .name = tr("Save as .%1…", suffix_of(format_)),
                    .refusal = refusal ? tr(*refusal) : "",
                    .press = [this] { save(); }},
                   {ButtonStyle::main, Icon::save});
    }
}

}  // namespace glasslog::gui
