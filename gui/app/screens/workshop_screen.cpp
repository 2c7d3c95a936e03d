#include "gui/app/screens/workshop_screen.hpp"

#include "core/base/check.hpp"
#include "gui/app/parts/plain_text.hpp"
#include "gui/app/parts/sheet.hpp"
#include "gui/app/parts/timeline.hpp"
#include "gui/app/parts/top_bar.hpp"
#include "gui/app/screens/outage.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"
#include "gui/workshop/text/appendix.hpp"
#include "gui/workshop/text/rewrites.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double wide_bar_width = 900;

// The stage holds the whole cluster for each of these, which would otherwise look like an outage.
bool is_part_of_failover(const Moment& moment) {
    return moment.kind == MomentKind::switched_off || moment.kind == MomentKind::detected ||
           moment.kind == MomentKind::elected || moment.kind == MomentKind::quorum_elected;
}

// Returns what a beginner can do with the first few records; empty before and after these.
std::string first_hint(const StageModel& model, const Translator& tr) {
    constexpr std::int64_t hinted_records_max = 3;
    std::int64_t count = 0;
    for (const StageProducer& producer : model.producers)
        count += producer.confirmed_count;
    if (count == 0 || count > hinted_records_max) return {};
    if (model.groups.empty()) return tr("Choose a record to follow it.");
    return tr("Choose a record to follow it, or drag a bookmark back to read again.");
}

}  // namespace

WorkshopScreen::WorkshopScreen(Navigator& navigator)
    : navigator_(navigator),
      stage_(navigator, Tools::workshop, [this](const Part& part) { open_settings(part); }),
      settings_(stage_),
      editor_([this](const std::string& scenario) { run_text(scenario); }),
      documents_(navigator),
      document_sheet_(navigator,
                      documents_,
                      {.commands = [this](const Translator& tr) { return document_commands(tr); },
                       .open =
                           [this](const StoredDocument& document) {
                               save_changes();
                               show_document(documents_.open(document));
                           },
                       .rename = [this](const std::string& title) { rename(title); }}) {}

void WorkshopScreen::prepare() {
    if (!workshop_) resume();
}

void WorkshopScreen::resume() {
    save_changes();
    if (documents_.state() != Documents::State::unchanged) return;
    if (const auto last = documents_.resume()) return show_document(*last);
    open(first_workshop_scenario(), {}, Keeping::when_changed);
}

void WorkshopScreen::open(const std::string& scenario,
                          const GuestConsent& consent,
                          Keeping keeping) {
    save_changes();
    documents_.begin(scenario);
    show_document(scenario, consent);
    if (keeping == Keeping::at_once) save();
}

// A text that cannot run becomes the draft of a new document, so that its own file stays as it is.
void WorkshopScreen::show_document(const std::string& text, const GuestConsent& consent) {
    if (!is_plain_text(text)) {
        navigator_.notify(not_plain_text());
        documents_.begin(first_workshop_scenario());
        return show_document(first_workshop_scenario());
    }
    const auto document = workshop::Document::read(text);
    std::optional<std::string> draft = document.draft();
    auto opened = Workshop::open(text, consent);
    if (!opened) {
        draft = document.scenario;
        opened = Workshop::open(first_workshop_scenario());
        CHECK(bool(opened));
        documents_.begin(first_workshop_scenario());
    }
    adopt(std::move(*opened));
    if (!draft) return;
    editor_.open();
    editor_.edit(*draft);
    saved_draft_ = editor_.draft();
}

void WorkshopScreen::save() {
    saved_revision_ = workshop_->revision();
    saved_draft_ = editor_.draft();
    documents_.save(workshop_->document(saved_draft_));
}

void WorkshopScreen::save_changes() {
    if (workshop_ && (saved_revision_ != workshop_->revision() || saved_draft_ != editor_.draft()))
        save();
}

void WorkshopScreen::adopt(std::unique_ptr<Workshop> workshop) {
    suggestion_ = {};
    back_to_lesson_ = {};
    commentary_ = {};
    workshop_ = std::move(workshop);
    workshop_->pass_stops();
    saved_revision_ = workshop_->revision();
    saved_draft_.reset();
    const bool has_replicas = workshop_->model().draws(StageDetail::replicas);
    stage_.show(
        workshop_.get(),
        std::max(workshop_->first_layer(), has_replicas ? Layer::replicas : Layer::records));
    settings_.close();
    document_sheet_.close();
    editor_.discard();
    moments_.clear();
}

// Each form offers the last record of its producer, so that the story can go on. A record that is
// drawn as an icon has only filler for a value.
void WorkshopScreen::continue_lesson(std::unique_ptr<Workshop> workshop,
                                     const LessonPlace& origin) {
    save_changes();
    documents_.begin(workshop->text());
    adopt(std::move(workshop));
    suggestion_ = origin.suggestion;
    back_to_lesson_ = [this, origin] { navigator_.return_to(origin); };
    const StageModel& model = workshop_->model();
    for (const StageProducer& producer : model.producers) {
        if (producer.confirmed.empty()) continue;
        const Content& last = producer.confirmed.back();
        const std::string value = model.cast.icon_of(producer.topic) ? "" : last.value;
        stage_.view.drafts[producer.node.name] = {
            last.key,
            model.cast.word_of(value, navigator_.appearance().language)};
    }
}

Progress WorkshopScreen::advance(Duration elapsed) {
    if (stage_.view.selected) has_selected_ = true;
    const bool was_catching_up = workshop_->catching_up().has_value();
    workshop_->ignore_real_time(navigator_.platform().is_scripted());
    Progress progress = workshop_->advance(commentary_.pace(elapsed));
    if (was_catching_up || !navigator_.is_presenting()) {
        commentary_ = {};
    } else {
        const Progress spoken = commentary_.follow(workshop_->model());
        progress = {progress.has_changed || spoken.has_changed,
                    std::min(progress.wait, spoken.wait)};
    }
    if (was_catching_up) {
        progress.has_changed = true;
        dragged_time_.reset();  // The timeline is gone meanwhile, so its drag has no end.
    }
    const bool is_revised = saved_revision_ != workshop_->revision();
    if (is_revised || saved_draft_ != editor_.draft()) progress.has_changed = true;
    save_changes();
    if (const auto news = documents_.take_news()) navigator_.notify(*news);
    if (is_revised || moments_branch_ != workshop_->branch()) moments_.clear();
    moments_branch_ = workshop_->branch();
    const bool is_newest = workshop_->now() >= workshop_->edge() && !workshop_->catching_up();
    if (is_newest || workshop_->moments().size() > moments_.size()) moments_ = workshop_->moments();
    return progress;
}

void WorkshopScreen::open_settings(const Part& part) {
    navigator_.close_sheet();
    stage_.view.selected.reset();
    document_sheet_.close();
    editor_.close();
    settings_.open(part);
    navigator_.move_focus(sheet_close_id);
}

void WorkshopScreen::toggle_editor() {
    navigator_.close_sheet();
    const bool was_covered = document_sheet_.close();
    if (editor_.is_open() && !stage_.view.selected && !was_covered) return editor_.close();
    stage_.view.selected.reset();
    settings_.close();
    editor_.open();
}

void WorkshopScreen::run_text(const std::string& scenario) {
    const auto replaced = workshop_->replace(scenario);
    if (!replaced) return navigator_.notify(phrase("%1", replaced.error().message()));
    editor_.discard();
}

void WorkshopScreen::toggle_document_sheet() {
    const bool was_covered =
        navigator_.is_menu_open() || navigator_.is_export_open() || stage_.view.selected;
    navigator_.close_sheet();
    stage_.view.selected.reset();
    if (!document_sheet_.close() || was_covered) document_sheet_.open();
}

std::vector<MenuEntry> WorkshopScreen::document_commands(const Translator& tr) {
    const auto begin = [this] { open(first_workshop_scenario(), {}, Keeping::at_once); };
    const auto choose = [this] { navigator_.platform().open_scenario(); };
    return {{"new", Icon::plus, tr("Begin a new cluster"), begin},
            {"open", Icon::folder, tr("Open a scenario…"), choose},
            {"save", Icon::save, tr("Save a copy…"), [this] { save_copy(); }}};
}

// An empty field keeps the present title, with its translation.
void WorkshopScreen::rename(const std::string& typed_title) {
    const std::string title = workshop::title_from(typed_title);
    if (title.empty()) return;
    workshop_->set_title(title);
    if (editor_.draft()) editor_.edit(workshop::with_title(*editor_.draft(), title));
}

// The copy runs as the stage does. Other branches and a draft stay in the document, so the copy
// needs them only if that cannot be saved.
void WorkshopScreen::save_copy() {
    const Translator tr(navigator_.appearance().language);
    const bool is_only_copy = documents_.state() == Documents::State::unsaved;
    navigator_.platform().save_scenario(
        is_only_copy ? workshop_->document(editor_.draft()) : workshop_->text(),
        file_name_for(tr(documents_.title())));
}

std::pair<std::string, Color> WorkshopScreen::caption(const Translator& tr) const {
    if (dragged_time_) return {tr("Go to %1", seconds_text(*dragged_time_, 1, tr)), Color::accent};
    if (workshop_->catching_up()) return {tr("Going to that moment…"), Color::accent};
    if (const std::optional<Moment>& moment = workshop_->model().moment) {
        if (navigator_.is_presenting())
            return {commentary_.sentence(workshop_->model().cast, suggestion_, tr), Color::text};
        const std::string sentence = stage_.moment_sentence(tr);
        return {is_part_of_failover(*moment) ? tr("Step by step: %1", sentence) : sentence,
                Color::text};
    }
    if (const auto problem = workshop_->problem()) return {tr(*problem), Color::harm};
    if (workshop_->now() < workshop_->edge() && !workshop_->is_playing())
        return {
            tr("This is the past. Play to see it again, or change something to begin a branch."),
            Color::accent};
    if (std::string outage = outage_sentence(workshop_->model(), tr); !outage.empty())
        return {outage, Color::harm};
    if (std::string why = waiting_sentence(*workshop_, tr);
        !why.empty() && !commentary_.is_telling())
        return {why, Color::harm};
    if (navigator_.is_presenting())
        return {commentary_.sentence(workshop_->model().cast, suggestion_, tr), Color::text};
    return {has_selected_ ? "" : first_hint(workshop_->model(), tr), Color::accent};
}

void WorkshopScreen::lay_out_bars(Composer& composer) {
    const DocumentButton document{composer.tr()(documents_.title()),
                                  documents_.state(),
                                  document_sheet_.is_open() && !navigator_.is_menu_open(),
                                  [this] { toggle_document_sheet(); }};
    add_top_bar(composer, navigator_, Tab::workshop, &stage_, {back_to_lesson_, &document});
    const bool is_wide = composer.window().width >= wide_bar_width;
    const bool has_band = is_wide && navigator_.is_presenting();
    if (has_band) {
        const auto [sentence, color] = caption(composer.tr());
        add_commentary_band(composer,
                            sentence,
                            color == Color::harm ? Color::band_harm : Color::on_band);
    } else if (!suggestion_.en.empty()) {
        add_suggestion(composer);
    }
    composer.add({"time",
                  composer.tr("Time and tools"),
                  composer.take_bottom(has_band  ? 64
                                       : is_wide ? 80
                                                 : 100)},
                 Color::card,
                 [&](Surface& surface, Size size) {
                     draw_rule(surface.scene, {0, 0, size.width, 1});
                     is_wide ? add_wide_bar(surface, size) : add_narrow_bar(surface, size);
                     return size.height;
                 });
}

void WorkshopScreen::add_suggestion(Composer& composer) {
    const Translator& tr = composer.tr();
    const Letters letters{Color::text, composer.is_narrow() ? 14 : 17, Weight::medium};
    Box text{56, 10, composer.window().width - 116, 0};
    text.height = double(letters.wrap(tr(suggestion_), text.width).size()) * letters.line_height();
    const auto draw = [&](Surface& surface, Size size) {
        draw_icon(surface.scene, Icon::flag, {32, size.height / 2}, Color::accent, 22);
        add_paragraph(surface, "suggestion", text, tr(suggestion_), letters);
        add_button(surface,
                   {.id = "suggestion/close",
                    .box = Box::around({size.width - 36, size.height / 2}, {36, 36}),
                    .name = tr("Close"),
                    .press = [this] { suggestion_ = {}; }},
                   {ButtonStyle::link, Icon::cross, ""});
        return size.height;
    };
    const Box place = composer.take_top(std::ceil(text.height) + 20);
    composer.add({"try", tr("Try it yourself"), place}, Color::accent_pale, draw);
}

void WorkshopScreen::lay_out_sheet(Composer& composer) {
    if (stage_.view.selected) return stage_.lay_out_why(composer);
    if (document_sheet_.is_open()) return document_sheet_.lay_out(composer);
    if (settings_.is_open()) return settings_.lay_out(composer, *workshop_);
    if (editor_.is_open()) editor_.lay_out(composer, *workshop_);
}

void WorkshopScreen::add_wide_bar(Surface& surface, Size size) {
    const double left = add_time_controls(surface, {25, 36}, true) + 22;
    const double right = add_tools(surface, {size.width - 24, 36}, size.width >= 1200) - 16;
    const Box words = navigator_.is_presenting() ? Box() : Box{24, 57, size.width - 48, 22};
    add_course_of_events(surface, {left, 0, right - left, 76}, words);
}

void WorkshopScreen::add_narrow_bar(Surface& surface, Size size) {
    add_time_controls(surface, {12, 70}, size.width >= 380);
    add_tools(surface, {size.width - 12, 70}, false);
    const Box upper{12, 4, size.width - 24, 40};
    add_course_of_events(surface,
                         caption(surface.tr).first.empty() || dragged_time_ ? upper : Box(),
                         dragged_time_ ? Box() : upper);
}

// Returns the right end of the controls.
double WorkshopScreen::add_time_controls(Surface& surface, Point at, bool has_speeds) {
    const Translator& tr = surface.tr;
    const bool is_playing = workshop_->is_playing();
    add_button(surface,
               {.id = "play",
                .box = {at.x, at.y - 21, 42, 42},
                .name = is_playing ? tr("Pause") : tr("Play"),
                .corner = 21,
                .press = [this] { workshop_->play(!workshop_->is_playing()); }},
               {ButtonStyle::main, is_playing ? Icon::pause : Icon::play, ""});
    if (!has_speeds) return at.x + 42;
    const Options speeds{"speed",
                         tr("Speed"),
                         {tr("slow"), "1×", tr("fast")},
                         std::size_t(workshop_->speed()),
                         [this](std::size_t index) { workshop_->set_speed(Speed(index)); }};
    const Box box{at.x + 42 + at.x * 0.7, at.y - 17, speeds.width(), 34};
    add_options(surface, box, speeds);
    return box.right();
}

// Returns the left end of the buttons.
double WorkshopScreen::add_tools(Surface& surface, Point right, bool has_texts) {
    const Translator& tr = surface.tr;
    std::pair<Control, Icon> tools[] = {
        {{.id = "undo",
          .name = tr("Undo"),
          .refusal = workshop_->can_undo() ? "" : tr("There is nothing to undo."),
          .press = [this] { workshop_->undo(); }},
         Icon::undo},
        {{.id = "cut",
          .name = tr("Cut"),
          .is_on = stage_.view.is_cutting,
          .press = [this] { stage_.view.is_cutting = !stage_.view.is_cutting; }},
         Icon::scissors},
        {{.id = "script",
          .name = tr("Scenario"),
          .is_on = editor_.is_open(),
          .press = [this] { toggle_editor(); }},
         Icon::code}};
    const double gap = has_texts ? 10 : 6;
    const auto width_of_tool = [&](const Control& tool) {
        return has_texts ? std::round(button_width(tool.name, {.icon = Icon::undo})) : 42;
    };
    double left = right.x + gap;
    for (const auto& [tool, icon] : tools)
        left -= width_of_tool(tool) + gap;
    double x = left;
    for (auto& [tool, icon] : tools) {
        tool.box = {x, right.y - 19, width_of_tool(tool), 38};
        x = tool.box.right() + gap;
        add_button(surface, tool, {ButtonStyle::plain, icon, has_texts ? tool.name : ""});
    }
    return left;
}

// Draws the timeline into one box, and the caption into the other. An empty box is left out.
void WorkshopScreen::add_course_of_events(Surface& surface, Box line, Box words) {
    const auto [sentence, color] = caption(surface.tr);
    if (!words.empty() && !sentence.empty()) add_caption(surface, words, sentence, color);
    if (line.empty()) return;
    if (const auto done = workshop_->catching_up()) {
        const Box rail{line.x + 10, line.center().y - 3, line.width - 28, 6};
        surface.scene.rectangle(rail, Look::solid(Color::edge, 3));
        surface.scene.rectangle({rail.x, rail.y, rail.width * *done, rail.height},
                                Look::solid(Color::accent, 3));
        return;
    }
    add_timeline(surface,
                 line,
                 {.moments = moments_,
                  .cast = &workshop_->model().cast,
                  .now = dragged_time_.value_or(workshop_->now()),
                  .edge = workshop_->edge(),
                  .move = [this](Instant time, bool is_done) {
                      dragged_time_ = is_done ? std::nullopt : std::optional(time);
                      if (is_done && time != workshop_->now()) workshop_->rewind(time);
                  }});
}

bool WorkshopScreen::key(Key key) {
    switch (key) {
        case Key::space:
            workshop_->play(!workshop_->is_playing());
            return true;
        case Key::forward:
            commentary_.hurry();
            return navigator_.is_presenting();
        case Key::undo:
            if (workshop_->can_undo()) workshop_->undo();
            return true;
        case Key::redo:
            if (workshop_->can_redo()) workshop_->redo();
            return true;
        case Key::save:
            save_copy();
            return true;
        case Key::escape:
            break;
        default:
            return false;
    }
    if (stage_.escape() || document_sheet_.close()) return true;
    const bool has_sheet = settings_.is_open() || editor_.is_open();
    settings_.close();
    editor_.close();
    return has_sheet;
}

std::vector<MenuEntry> WorkshopScreen::menu(const Translator& tr) {
    Platform& platform = navigator_.platform();
    std::vector<MenuEntry> entries{
        {"settings", Icon::settings, tr("Settings of the cluster"), [this] { open_settings({}); }}};
    if (workshop_->can_redo())
        entries.push_back({"redo", Icon::redo, tr("Redo"), [this] { workshop_->redo(); }});
    const std::vector<Instant> branches = workshop_->branches();
    for (std::size_t i = 0; i < branches.size(); ++i) {
        if (i == workshop_->branch()) continue;
        const std::string text =
            i == 0 ? tr("Go to the first run")
                   : tr("Go to the branch from %1", seconds_text(branches[i], 1, tr));
        entries.push_back({"branch/" + std::to_string(i), Icon::branch, text, [this, i] {
                               workshop_->switch_to(i);
                           }});
    }
    for (MenuEntry& command : document_commands(tr))
        entries.push_back(std::move(command));
    entries.push_back({"recent", Icon::clock, tr("Recent clusters…"), [this] {
                           stage_.view.selected.reset();
                           document_sheet_.open();
                       }});
    entries.push_back({"share", Icon::copy, tr("Copy a link to this run"), [this, &platform] {
                           platform.share_scenario(workshop_->text());
                       }});
    entries.push_back({"debug", Icon::code, tr("Open in Debug"), [this, &platform] {
                           platform.debug_scenario(workshop_->text(), workshop_->now());
                       }});
    return entries;
}

}  // namespace glasslog::gui
