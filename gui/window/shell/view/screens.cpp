#include "gui/window/shell/view/screens.hpp"

#include "gui/window/appearance.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/view/access.hpp"
#include "gui/window/shell/view/panel_view.hpp"
#include "gui/window/shell/view/style_sheet.hpp"

#include <QApplication>
#include <QKeyEvent>
#include <QScopedValueRollback>

#include <algorithm>
#include <memory>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr Duration screen_frame = Duration::milliseconds(16);
constexpr Duration screen_wait_max = Duration::seconds(3'600);

// After a longer stall, the picture continues instead of jumping.
constexpr Duration screen_lateness_max = Duration::milliseconds(100);

constexpr double dialog_scale = 1.1;  // gives Qt's dialogs and menus 14 pixels

std::optional<Key> app_key_of(const QKeyEvent& event) {
    if (event.matches(QKeySequence::Undo)) return Key::undo;
    if (event.matches(QKeySequence::Redo)) return Key::redo;
    if (event.matches(QKeySequence::Save)) return Key::save;
    const Qt::KeyboardModifiers modifiers = event.modifiers();
    if (modifiers.testAnyFlags(Qt::ControlModifier | Qt::AltModifier | Qt::MetaModifier)) return {};
    constexpr std::pair<Qt::Key, Key> keys[] = {{Qt::Key_Tab, Key::next},
                                                {Qt::Key_Backtab, Key::previous},
                                                {Qt::Key_Return, Key::enter},
                                                {Qt::Key_Enter, Key::enter},
                                                {Qt::Key_Space, Key::space},
                                                {Qt::Key_Escape, Key::escape},
                                                {Qt::Key_Left, Key::left},
                                                {Qt::Key_Right, Key::right},
                                                {Qt::Key_Up, Key::up},
                                                {Qt::Key_Down, Key::down},
                                                {Qt::Key_PageDown, Key::forward},
                                                {Qt::Key_PageUp, Key::backward},
                                                {Qt::Key_Q, Key::invite},
                                                {Qt::Key_V, Key::votes},
                                                {Qt::Key_F5, Key::present},
                                                {Qt::Key_F11, Key::present}};
    for (const auto& [code, key] : keys) {
        if (code != event.key()) continue;
        return key == Key::next && modifiers.testFlag(Qt::ShiftModifier) ? Key::previous : key;
    }
    return {};
}

bool is_passed_while_typing(Key key) {
    return key == Key::next || key == Key::previous || key == Key::escape || key == Key::enter ||
           key == Key::save;
}

}  // namespace

Screens::Screens(App& app) : app_(app), announcer_(new Announcer(this)) {
    install_panel_access();
    QApplication::setCursorFlashTime(0);  // A blinking cursor would keep a timer running.
    setFocusPolicy(
        Qt::TabFocus);  // A click must not take the focus from a field behind the App's back.
    timer_.setSingleShot(true);
    timer_.setTimerType(Qt::PreciseTimer);
    connect(&timer_, &QTimer::timeout, this, &Screens::tick);
    clock_.start();
}

void Screens::act(const std::function<void(App&)>& input) {
    if (is_busy_) {
        QMetaObject::invokeMethod(this, [this, input] { act(input); }, Qt::QueuedConnection);
        return;
    }
    {
        const QScopedValueRollback busy(is_busy_, true);
        // The time of a pause must not count for the motion that the input begins.
        if (wait_ > Duration()) advance(take_elapsed());
        input(app_);
        advance({});
    }
    refresh();
}

void Screens::use_own_clock(bool has_clock) {
    has_clock_ = has_clock;
    clock_.start();
    schedule();
}

Duration Screens::advance(Duration elapsed) {
    const QScopedValueRollback busy(is_busy_, true);
    return wait_ = app_.advance(elapsed);
}

void Screens::refresh() {
    const QScopedValueRollback busy(is_busy_, true);
    if (isVisible() && (app_.update() || views_.empty())) {
        show_frame();
        // Things also move under a pointer that stands still.
        const std::string hovered = control_under_pointer();
        if (hovered != std::exchange(hovered_, hovered)) app_.hover(hovered);
        wait_ = Duration();  // The layout or the pointer may have begun a glide.
    }
    schedule();
}

void Screens::tick() {
    advance(take_elapsed());
    refresh();
}

Duration Screens::take_elapsed() {
    const Duration elapsed = Duration::nanoseconds(clock_.nsecsElapsed());
    clock_.start();
    if (!has_clock_ || wait_ == Duration::max()) return {};
    return std::min(elapsed, wait_ + screen_lateness_max);
}

void Screens::schedule() {
    if (!has_clock_ || !isVisible() || window()->isMinimized() || wait_ == Duration::max())
        return timer_.stop();
    const Duration wait = std::clamp(wait_, screen_frame, screen_wait_max);
    timer_.start(int(std::max<std::int64_t>(0, wait.milliseconds() - clock_.elapsed())));
}

const Panel* Screens::panel(const std::string& id) const {
    const auto found = std::ranges::find(frame().panels, id, &Panel::id);
    return found == frame().panels.end() ? nullptr : &*found;
}

const Control* Screens::control(const std::string& id) const {
    const PanelView* const view = view_with(id);
    return view == nullptr ? nullptr : view->control(id);
}

PanelView* Screens::view_with(const std::string& control_id) const {
    for (PanelView* const view : views_) {
        if (view->control(control_id) != nullptr) return view;
    }
    return nullptr;
}

void Screens::show_frame() {
    apply_appearance();
    arrange_views();
    for (PanelView* const view : views_)
        view->show_panel();
    move_focus();
    setWindowTitle(shown(frame().title));
    announcer_->say(shown(frame().announcement));
}

// A view may be handling the click that has removed its panel, so it is deleted later.
void Screens::arrange_views() {
    if (std::ranges::equal(views_, frame().panels, {}, &PanelView::id, &Panel::id)) return;
    std::vector<PanelView*> old = std::exchange(views_, {});
    for (const Panel& one : frame().panels) {
        const auto kept = std::ranges::find(old, one.id, &PanelView::id);
        views_.push_back(kept == old.end() ? new PanelView(*this, one.id) : *kept);
        std::erase(old, views_.back());
        views_.back()->raise();  // Screen readers follow this order.
        views_.back()->show();
    }
    for (PanelView* const view : old) {
        if (view->isAncestorOf(window()->focusWidget())) setFocus();
        view->hide();
        view->deleteLater();
    }
}

void Screens::apply_appearance() {
    const Language language = app_.appearance().language;
    if (std::exchange(language_, language) != language) use_language(language);
    if (std::exchange(theme_, frame().theme) == frame().theme) return;
    use_theme(frame().theme, dialog_scale);
    setStyleSheet(style_sheet_of(frame().theme));
}

void Screens::move_focus() {
    if (focused_ == frame().focused) return;
    PanelView* const view = view_with(frame().focused);
    focused_ = view == nullptr ? "" : frame().focused;
    if (view == nullptr) return setFocus();
    view->show_focus();
}

std::string Screens::control_under_pointer() {
    for (PanelView* const view : views_) {
        if (const Control* const found = view->follow_pointer()) return found->id;
    }
    return {};
}

void Screens::follow_pointer() {
    const std::string hovered = control_under_pointer();
    if (hovered != std::exchange(hovered_, hovered))
        act([hovered](App& app) { app.hover(hovered); });
}

// Keys scroll the panel with the focus, or else the first one that is high enough.
PanelView* Screens::scrolled_view() const {
    PanelView* const focused = view_with(frame().focused);
    if (focused != nullptr && focused->can_scroll()) return focused;
    const auto found = std::ranges::find_if(views_, &PanelView::can_scroll);
    return found == views_.end() ? nullptr : *found;
}

// The keys that a field or an editor does not use arrive here too.
void Screens::keyPressEvent(QKeyEvent* event) {
    const Control* const focused = control(frame().focused);
    const bool is_typing =
        focused != nullptr && (focused->role == Role::field || focused->role == Role::editor);
    const std::optional<Key> key = app_key_of(*event);
    if (key && (!is_typing || is_passed_while_typing(*key))) {
        const auto is_used = std::make_shared<bool>(false);
        act([key, is_used](App& app) { *is_used = app.key(*key); });
        if (*is_used) return;
    }
    PanelView* const view = is_typing ? nullptr : scrolled_view();
    event->setAccepted(view != nullptr && view->scroll_by_key(event->key()));
}

void Screens::resizeEvent(QResizeEvent*) {
    act([this](App& app) { app.resize({double(width()), double(height())}); });
}

// The layout Debug may have changed the language and the palette of the application.
void Screens::showEvent(QShowEvent*) {
    theme_.reset();
    language_.reset();
    focused_.clear();
    clock_.start();
    act([this](App& app) {
        app.update();
        show_frame();
    });
}

void Screens::hideEvent(QHideEvent*) {
    timer_.stop();
}

}  // namespace glasslog::gui
