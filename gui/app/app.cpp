#include "gui/app/app.hpp"

#include "gui/app/lesson/lesson_screen.hpp"
#include "gui/app/parts/export_sheet.hpp"
#include "gui/app/parts/focus.hpp"
#include "gui/app/parts/plain_text.hpp"
#include "gui/app/parts/sheet.hpp"
#include "gui/app/parts/top_bar.hpp"
#include "gui/app/screens/cluster_screen.hpp"
#include "gui/app/screens/start_screen.hpp"
#include "gui/app/screens/workshop_screen.hpp"
#include "gui/workshop/text/rewrites.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr Size design_size{1366, 768};
constexpr Size smallest_size{320, 320};
constexpr std::string_view stored_themes[] = {"light", "dark", "projector"};

// A larger window shows more, and also magnifies a little. For an audience, it only magnifies.
double scale_for(Size size, bool is_for_audience) {
    const double ratio = std::min(size.width / design_size.width, size.height / design_size.height);
    if (ratio <= 1)
        return std::min(
            {1.0, size.width / smallest_size.width, size.height / smallest_size.height});
    const double scale = is_for_audience ? ratio : std::max((1 + ratio) / 2, ratio / 1.25);
    return std::floor(scale * 20) / 20;
}

// Returns how long a person needs to notice and read a sentence.
Duration reading_time(const std::string& sentence) {
    return Duration::milliseconds(2'000 + 50 * std::ssize(sentence));
}

}  // namespace

Appearance stored_appearance(Platform& platform, Appearance usual) {
    usual.language = parse_language(platform.load("language")).value_or(usual.language);
    const auto* const theme = std::ranges::find(stored_themes, platform.load("theme"));
    if (theme != std::end(stored_themes)) usual.theme = Theme(theme - std::begin(stored_themes));
    if (const std::string motion = platform.load("motion"); !motion.empty())
        usual.is_motion_reduced = motion == "reduced";
    return usual;
}

struct App::Parts final : Navigator {
    Parts(Platform& platform_given, const Appearance& appearance_given)
        : host(platform_given), chosen(appearance_given) {}

    Platform& platform() override { return host; }

    const Appearance& appearance() const override { return chosen; }

    void set_appearance(const Appearance& wanted) override;
    void show(Tab tab) override;
    void open_lesson(const CourseEntry& entry) override;
    void play_with(std::unique_ptr<Workshop> run, const LessonPlace& origin) override;
    void return_to(const LessonPlace& place) override;
    void notify(const Phrase& sentence) override;

    void move_focus(const std::string& id) override { focused = id; }

    void toggle_menu() override;

    void close_sheet() override {
        has_menu = false;
        export_sheet.close();
    }

    bool is_menu_open() const override { return has_menu; }

    void present(bool is_wanted) override;

    bool is_presenting() const override { return has_audience; }

    void export_stage() override;

    bool is_export_open() const override { return export_sheet.is_open(); }

    void switch_to(Screen& other);
    void open_named(const std::string& name, std::optional<std::size_t> stop);
    void open_document(const std::string& scenario, const GuestConsent& consent, Keeping keeping);
    void show_lesson(const Expected<void, Phrase>& opened, std::optional<std::size_t> stop);
    ScreenKind screen_kind() const;
    void compose();
    const Control* use(const std::string& id);
    bool press(const std::string& id);
    bool arrow(Key key);
    bool escape();

    Platform& host;
    Appearance chosen;
    Course course{host};
    StartScreen start{*this, course};
    LessonScreen lesson{*this, course};
    WorkshopScreen workshop{*this};
    ClusterScreen cluster{*this};
    Screen* screen = &start;
    ExportSheet export_sheet{*this, course};

    Size size = design_size;
    Frame frame;
    const Screen* framed = nullptr;  // the screen whose controls are in the frame
    Easing easing;
    bool is_stale = true;
    bool has_menu = false;
    bool has_audience = false;

    std::string hovered;
    std::string focused;
    std::string used;          // the control that was used last, beside which a notice appears
    std::string before_sheet;  // gets the focus back when a sheet closes
    Pointing pointing = Pointing::pointer;
    std::string notice;
    std::string notice_anchor;
    Duration notice_left;
};

// Only what differs is stored, so that the rest keeps following the system.
void App::Parts::set_appearance(const Appearance& wanted) {
    if (wanted.language != chosen.language)
        host.store("language", std::string(wanted.language.code));
    if (wanted.theme != chosen.theme && wanted.theme != Theme::print)
        host.store("theme", std::string(stored_themes[std::size_t(wanted.theme)]));
    if (wanted.is_motion_reduced != chosen.is_motion_reduced)
        host.store("motion", wanted.is_motion_reduced ? "reduced" : "full");
    chosen = wanted;
    is_stale = true;
}

void App::Parts::switch_to(Screen& other) {
    screen = &other;
    framed = nullptr;
    close_sheet();
    is_stale = true;
    used.clear();
    // A notice that nobody has seen yet is about what is being opened.
    if (frame.announcement == notice) notice.clear();
}

void App::Parts::show(Tab tab) {
    if (tab == Tab::course) return switch_to(start);
    if (tab == Tab::cluster) return switch_to(cluster);
    workshop.prepare();
    switch_to(workshop);
}

void App::Parts::show_lesson(const Expected<void, Phrase>& opened,
                             std::optional<std::size_t> stop) {
    if (!opened) return notify(opened.error());
    if (stop) lesson.go_to(*stop);
    switch_to(lesson);
}

// A teacher's page can also have a saved workshop, which has no steps to play.
void App::Parts::open_named(const std::string& name, std::optional<std::size_t> stop) {
    const auto text = host.lesson_text(name);
    if (!text || is_lesson_text(*text)) return show_lesson(lesson.open(name), stop);
    course.mark_finished(name);
    open_document(*text, {}, Keeping::when_changed);
}

void App::Parts::open_document(const std::string& scenario,
                               const GuestConsent& consent,
                               Keeping keeping) {
    if (!is_plain_text(scenario)) return notify(not_plain_text());
    workshop.open(scenario, consent, keeping);
    switch_to(workshop);
}

void App::Parts::open_lesson(const CourseEntry& entry) {
    if (entry.is_staged) return open_named(entry.name, {});
    switch_to(start);
    host.debug_lesson(entry.name);
}

void App::Parts::play_with(std::unique_ptr<Workshop> run, const LessonPlace& origin) {
    workshop.continue_lesson(std::move(run), origin);
    switch_to(workshop);
}

void App::Parts::return_to(const LessonPlace& place) {
    show_lesson(lesson.open_text(place.scenario, place.name), place.step);
}

void App::Parts::notify(const Phrase& sentence) {
    notice = Translator(chosen.language)(sentence);
    notice_anchor = used;
    notice_left = reading_time(notice);
    is_stale = true;
}

void App::Parts::toggle_menu() {
    export_sheet.close();
    has_menu = !has_menu;
    if (has_menu) focused = sheet_close_id;
}

void App::Parts::export_stage() {
    if (host.exporter() == nullptr || screen->exportable_run() == nullptr) {
        const Scene picture = screen->stage().picture(exported_stage_size, chosen.language);
        return host.export_picture(picture, chosen.theme);
    }
    if (export_sheet.close()) return;
    has_menu = false;
    screen->stage().view.selected.reset();
    export_sheet.open(*screen, screen == &lesson ? std::optional(lesson.name()) : std::nullopt);
}

void App::Parts::present(bool is_wanted) {
    export_sheet.close();
    has_audience = is_wanted;
    host.set_full_screen(is_wanted);
}

ScreenKind App::Parts::screen_kind() const {
    if (screen == &lesson) return ScreenKind::lesson;
    if (screen == &workshop) return ScreenKind::workshop;
    return screen == &cluster ? ScreenKind::cluster : ScreenKind::start;
}

void App::Parts::compose() {
    const Translator tr(chosen.language);
    const bool had_focus = find_control(frame, focused) != nullptr;
    frame.scale =
        scale_for(size, has_audience || chosen.theme == Theme::projector || screen == &lesson);
    frame.theme = has_audience && chosen.theme == Theme::light ? Theme::projector : chosen.theme;
    frame.title =
        screen == &workshop ? tr("%1 — Glasslog", tr(workshop.documents().title())) : "Glasslog";
    frame.has_unsaved_work = workshop.documents().has_unsaved_work();
    frame.screen = screen_kind();
    frame.lesson = screen == &lesson ? lesson.name() : "";
    easing.is_reduced = chosen.is_motion_reduced;

    Composer composer({size.width / frame.scale, size.height / frame.scale},
                      {.tr = tr, .easing = easing, .focused = focused, .hovered = hovered});
    screen->lay_out_bars(composer);
    if (has_menu)
        add_menu(composer, *this, *screen);
    else if (export_sheet.is_open())
        export_sheet.lay_out(composer);
    else
        screen->lay_out_sheet(composer);
    screen->lay_out_body(composer);
    frame.panels = composer.finish();
    framed = screen;

    // The focus must not vanish with its control, or the keyboard would start again from the top.
    if (find_control(frame, focused) == nullptr)
        focused = had_focus && find_control(frame, before_sheet) != nullptr ? before_sheet : "";
    if (find_control(frame, sheet_close_id) == nullptr) before_sheet = focused;
    frame.focused = focused;
    frame.announcement = notice.empty() ? screen->announcement(tr) : notice;
    if (pointing == Pointing::keyboard) draw_focus_ring(frame, focused);
    if (!notice.empty()) draw_notice(frame, notice_anchor, notice, easing.of("notice", 0, 1));
    easing.end_frame();
}

// Returns the control if it can be used. For a disabled one, it shows the reason.
const Control* App::Parts::use(const std::string& id) {
    const Control* const control = framed == screen ? find_control(frame, id) : nullptr;
    if (control == nullptr) return nullptr;
    used = id;
    notice.clear();
    is_stale = true;
    if (control->refusal.empty()) return control;
    notify(phrase("%1", control->refusal));
    return nullptr;
}

// Returns false if there is nothing to press.
bool App::Parts::press(const std::string& id) {
    const Control* const control = use(id);
    if (control == nullptr) return !notice.empty() && notice_anchor == id;
    const auto selected = screen->stage().view.selected;
    if (control->press) control->press();
    if (screen->stage().view.selected && screen->stage().view.selected != selected)
        has_menu = false;
    return bool(control->press);
}

bool App::Parts::arrow(Key key) {
    const Control* const control = find_control(frame, focused);
    if (control == nullptr || pointing != Pointing::keyboard) return screen->key(key);
    if (control->step && (key == Key::left || key == Key::right)) {
        if (use(focused) != nullptr) control->step(key == Key::right ? 1 : -1);
        return true;
    }
    const std::string neighbour = neighbour_of(frame, focused, key);
    if (!neighbour.empty()) focused = neighbour;
    return !neighbour.empty();
}

bool App::Parts::escape() {
    if (!std::exchange(notice, {}).empty() || std::exchange(has_menu, false) ||
        export_sheet.close() || screen->key(Key::escape))
        return true;
    if (!has_audience) return !std::exchange(focused, {}).empty();
    present(false);
    return true;
}

App::App(Platform& platform, const Appearance& appearance)
    : parts_(std::make_unique<Parts>(platform, appearance)) {}

App::~App() = default;

void App::open_start() {
    parts_->show(Tab::course);
}

void App::open_workshop() {
    parts_->workshop.resume();
    parts_->show(Tab::workshop);
}

void App::open_workshop(const std::string& scenario, const GuestConsent& consent) {
    if (consent.folder().empty()) return parts_->open_document(scenario, {}, Keeping::at_once);
    // The next visit has no consent, so a look at such a file must not make it the last document.
    parts_->open_document(workshop::with_guests_in(scenario, consent.folder()),
                          consent,
                          Keeping::when_changed);
}

void App::open_lesson(const std::string& name, std::optional<std::size_t> stop) {
    parts_->open_named(name, stop);
}

void App::open_lesson_text(const std::string& scenario, std::optional<std::size_t> stop) {
    parts_->show_lesson(parts_->lesson.open_text(scenario), stop);
}

void App::open_scenario(const std::string& scenario, Keeping keeping) {
    if (is_lesson_text(scenario)) return open_lesson_text(scenario);
    parts_->open_document(scenario, {}, keeping);
}

void App::present() {
    parts_->present(true);
    parts_->is_stale = true;
}

void App::hold_class(std::unique_ptr<Audience> audience) {
    parts_->lesson.poll().open(std::move(audience));
    parts_->is_stale = true;
}

void App::open_cluster(std::unique_ptr<RealCluster> cluster) {
    cluster ? parts_->cluster.attach(std::move(cluster)) : parts_->cluster.start();
    parts_->show(Tab::cluster);
}

void App::mark_finished(const std::string& lesson) {
    parts_->course.mark_finished(lesson);
    parts_->is_stale = true;
}

void App::notify(const Phrase& sentence) {
    parts_->notify(sentence);
}

const Appearance& App::appearance() const {
    return parts_->chosen;
}

void App::set_appearance(const Appearance& appearance) {
    parts_->set_appearance(appearance);
}

void App::follow_system(const Appearance& usual) {
    parts_->chosen = stored_appearance(parts_->host, usual);
    parts_->is_stale = true;
}

void App::resize(Size size) {
    if (size.width < 1 || size.height < 1 || size == parts_->size) return;
    parts_->size = size;
    parts_->is_stale = true;
}

Duration App::advance(Duration elapsed) {
    Parts& parts = *parts_;
    Progress progress = parts.screen->advance(elapsed);
    if (parts.screen != &parts.cluster)
        progress.wait = std::min(progress.wait, parts.cluster.advance(elapsed).wait);
    const Progress exporting = parts.export_sheet.advance();
    progress.wait = std::min(progress.wait, exporting.wait);
    parts.easing.advance(elapsed);
    if (progress.has_changed || exporting.has_changed || parts.easing.is_moving())
        parts.is_stale = true;

    // The time before the first frame of a notice does not count, because it may be a long rest.
    if (!parts.notice.empty() && parts.frame.announcement == parts.notice)
        parts.notice_left = parts.notice_left - elapsed;
    if (!parts.notice.empty() && parts.notice_left <= Duration()) {
        parts.notice.clear();
        parts.is_stale = true;
    }
    // A new layout can start a glide, so it is followed by another frame.
    if (parts.is_stale) return Duration();
    return parts.notice.empty() ? progress.wait : std::min(progress.wait, parts.notice_left);
}

bool App::update() {
    if (!parts_->is_stale) return false;
    parts_->compose();
    parts_->is_stale = false;
    return true;
}

const Frame& App::frame() const {
    return parts_->frame;
}

Scene App::stage_picture(Size size) {
    return parts_->screen->stage().picture(size, parts_->chosen.language);
}

void App::hover(const std::string& id) {
    if (std::exchange(parts_->hovered, id) != id) parts_->is_stale = true;
}

void App::focus(const std::string& id, Pointing how) {
    if (parts_->focused == id && parts_->pointing == how) return;
    parts_->focused = id;
    parts_->pointing = how;
    parts_->is_stale = true;
}

void App::press(const std::string& id) {
    parts_->press(id);
}

void App::step(const std::string& id, int by) {
    if (const Control* const control = parts_->use(id); control != nullptr && control->step)
        control->step(by);
}

void App::drag(const std::string& id, const Drag& drag) {
    if (const Control* const control = parts_->use(id); control != nullptr && control->drag)
        control->drag(drag);
}

void App::edit(const std::string& id, const std::string& text) {
    const Control* const control = parts_->use(id);
    if (control == nullptr || !control->edit) return;
    // A cut never falls inside a character of UTF-8.
    std::size_t size = std::min(text.size(), control->typing.bytes_max);
    while (size > 0 && size < text.size() && (text[size] & 0xC0) == 0x80)
        --size;
    control->edit(text.substr(0, size));
}

bool App::key(Key key) {
    Parts& parts = *parts_;
    if (parts.framed != parts.screen) return false;
    parts.is_stale = true;
    switch (key) {
        case Key::next:
        case Key::previous:
            parts.pointing = Pointing::keyboard;
            parts.focused = next_tab_stop(parts.frame, parts.focused, key == Key::next ? 1 : -1);
            return true;
        case Key::left:
        case Key::right:
        case Key::up:
        case Key::down:
            return parts.arrow(key);
        case Key::escape:
            return parts.escape();
        case Key::present:
            parts.present(!parts.has_audience);
            return true;
        case Key::enter:
            return parts.press(std::string(parts.focused)) || parts.screen->key(key);
        // After a click, Space belongs to the screen. It would otherwise repeat the last gesture.
        case Key::space:
            return (parts.pointing == Pointing::keyboard &&
                    parts.press(std::string(parts.focused))) ||
                   parts.screen->key(key);
        default:
            return parts.screen->key(key);
    }
}

}  // namespace glasslog::gui
