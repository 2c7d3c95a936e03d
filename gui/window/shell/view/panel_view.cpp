#include "gui/window/shell/view/panel_view.hpp"

#include "gui/scene/drawing/changes.hpp"
#include "gui/window/paint/painter.hpp"
#include "gui/window/shell/view/access.hpp"
#include "gui/window/shell/view/editor.hpp"
#include "gui/window/shell/view/field.hpp"
#include "gui/window/shell/view/screens.hpp"

#include <QMouseEvent>
#include <QPainter>
#include <QToolTip>

#include <algorithm>
#include <cmath>
#include <utility>

namespace glasslog::gui {
namespace {

// These are in the units of a scene.
constexpr double finger_radius = 16;
constexpr double scroll_line = 40;
constexpr double focus_margin = 24;

constexpr double click_slip_max = 6;  // a pointer that moves less has clicked
constexpr double swipe_momentum = 12;

bool is_finger(const QMouseEvent& event) {
    return event.deviceType() == QInputDevice::DeviceType::TouchScreen;
}

Qt::CursorShape cursor_of(const Control* control, bool is_held) {
    if (control == nullptr) return Qt::ArrowCursor;
    if (!control->refusal.empty()) return Qt::ForbiddenCursor;
    if (control->role == Role::field) return Qt::IBeamCursor;
    if (control->drag) return is_held ? Qt::ClosedHandCursor : Qt::OpenHandCursor;
    return control->press ? Qt::PointingHandCursor : Qt::ArrowCursor;
}

}  // namespace

PanelView::PanelView(Screens& screens, std::string id)
    : QWidget(&screens), screens_(screens), id_(std::move(id)), scrolling_([this] {
          update();
          show_text_boxes();
          screens_.follow_pointer();
      }) {
    setAttribute(Qt::WA_OpaquePaintEvent);
    setMouseTracking(true);
}

const std::vector<Control>& PanelView::controls() const {
    static const std::vector<Control> none;
    const Panel* const panel = screens_.panel(id_);
    return panel == nullptr ? none : panel->controls;
}

const Control* PanelView::control(const std::string& id) const {
    if (id.empty()) return nullptr;
    for (const Control& one : controls()) {
        if (one.id == id) return &one;
    }
    return nullptr;
}

QRect PanelView::place_of(const Box& box) const {
    const QRectF place(box.x * scale_, box.y * scale_, box.width * scale_, box.height * scale_);
    return place.toAlignedRect().translated(0, -scrolling_.offset());
}

QWidget* PanelView::widget_of(const std::string& control_id) const {
    if (field_ != nullptr && field_->id() == control_id) return field_;
    const auto editor = editors_.find(control_id);
    return editor == editors_.end() ? nullptr : editor->second;
}

// --- showing

void PanelView::show_panel() {
    const Frame& frame = screens_.frame();
    const Panel& panel = *screens_.panel(id_);
    const bool is_restyled = scale_ != frame.scale || theme_ != frame.theme;
    scale_ = frame.scale;
    theme_ = frame.theme;

    // Rounding each edge leaves no gap between neighbours.
    const auto pixel = [this](Point at) { return (QPointF(at.x, at.y) * scale_).toPoint(); };
    setGeometry({pixel(panel.place.top_left()), pixel(panel.place.bottom_right()) - QPoint(1, 1)});
    if (accessibleName() != shown(panel.name)) setAccessibleName(shown(panel.name));

    scrolling_.is_reduced = !screens_.may_glide();
    const int content_height = int(std::lround(panel.scene.size().height * scale_));
    const bool is_resized = scrolling_.set_extent(size(), content_height);
    if (is_restyled || is_resized || scene_.background() != panel.scene.background()) {
        scene_ = panel.scene;
        update();
    } else {
        repaint_changes(panel.scene);
    }
    show_text_boxes();
    if (hasFocus()) report_changes_of_focused(*this);
}

void PanelView::repaint_changes(const Scene& scene) {
    const std::vector<Box> boxes = changed_boxes(scene_, scene);
    if (boxes.empty()) return;
    scene_ = scene;
    QRegion damage;
    for (const Box& box : boxes)
        damage += place_of(box).intersected(rect());
    update(damage);
}

// Qt may still be passing a key to a box whose control is gone, so it is deleted later.
void PanelView::show_text_boxes() {
    const auto remove = [this](QWidget* box) {
        if (box->hasFocus()) setFocus();
        box->hide();
        box->deleteLater();
    };
    const Control* const focused = control(screens_.frame().focused);
    const bool has_field = focused != nullptr && focused->role == Role::field;
    if (field_ != nullptr && !(has_field && field_->id() == focused->id))
        remove(std::exchange(field_, nullptr));
    if (has_field && field_ == nullptr) field_ = new Field(*this, *focused);
    if (has_field) field_->show_control(*focused);

    std::erase_if(editors_, [&](const auto& entry) {
        const bool is_gone = control(entry.first) == nullptr;
        if (is_gone) remove(entry.second);
        return is_gone;
    });
    for (const Control& one : controls()) {
        if (one.role != Role::editor) continue;
        Editor*& editor = editors_[one.id];
        if (editor == nullptr) editor = new Editor(*this, one.id);
        editor->show_control(one);
    }
}

void PanelView::show_focus() {
    const Control& focused = *control(screens_.frame().focused);
    QWidget* const box = widget_of(focused.id);
    (box == nullptr ? this : box)->setFocus();
    if (box == nullptr) report_focus(*this);
    if (hold_) return;  // What was clicked is visible, and must stay under the pointer.
    const Box wanted = focused.box.grown(focus_margin);
    const double lowest = wanted.bottom() * scale_ - height();
    const double highest = wanted.top() * scale_;
    scrolling_.glide_to(std::min(std::max<double>(scrolling_.target(), lowest), highest));
}

void PanelView::paintEvent(QPaintEvent* event) {
    QPainter painter(this);
    // The scene may be lower than its panel, or a pixel narrower.
    if (!place_of({0, 0, scene_.size().width, scene_.size().height}).contains(event->rect()))
        painter.fillRect(rect(), color_of(scene_.background(), theme_));
    painter.translate(0, -scrolling_.offset());
    painter.scale(scale_, scale_);
    paint(painter, scene_, theme_, event->region(), screens_.paint_cache());
    painter.resetTransform();
    scrolling_.paint_bar(painter, theme_, is_bar_active());
}

// --- the pointer

Point PanelView::scene_point(QPointF at, int offset) const {
    return Point(at.x(), at.y() + offset) / scale_;
}

const Control* PanelView::control_under(QPointF at, double radius) const {
    if (scrolling_.strip().contains(at.toPoint()) || !rect().contains(at.toPoint())) return nullptr;
    return control_at(controls(), scene_point(at, scrolling_.offset()), radius);
}

bool PanelView::is_bar_active() const {
    if (hold_) return hold_->kind == Hold::Kind::bar;
    return pointer_ && scrolling_.strip().contains(pointer_->toPoint());
}

const Control* PanelView::follow_pointer() {
    if (!pointer_) return nullptr;
    const Control* const found = hold_ ? control(hold_->id) : control_under(*pointer_);
    const Qt::CursorShape shape = cursor_of(found, hold_.has_value());
    if (cursor().shape() != shape) setCursor(shape);
    return found;
}

void PanelView::set_pointer(std::optional<QPointF> at) {
    const bool was_active = is_bar_active();
    pointer_ = at;
    if (was_active != is_bar_active()) update(scrolling_.strip());
    screens_.follow_pointer();
}

void PanelView::report_drag(const Hold& hold, QPointF to, bool is_done) {
    const Point from = scene_point(hold.from, hold.offset);
    const Drag drag{from, hold.has_moved ? scene_point(to, scrolling_.offset()) : from, is_done};
    screens_.act([id = hold.id, drag](App& app) { app.drag(id, drag); });
}

void PanelView::mousePressEvent(QMouseEvent* event) {
    if (event->button() != Qt::LeftButton) return;
    const QPointF at = event->position();
    scrolling_.jump_to(scrolling_.offset());
    hold_ = Hold{.from = at, .offset = scrolling_.offset()};
    if (scrolling_.strip().contains(at.toPoint())) {
        hold_->kind = Hold::Kind::bar;
        return scrolling_.grab_bar(at.y());
    }
    if (const Control* const found = control_under(at, is_finger(*event) ? finger_radius : 0)) {
        hold_->id = found->id;
        if (found->drag) hold_->kind = Hold::Kind::drag;
    }
    screens_.act([id = hold_->id](App& app) { app.focus(id, Pointing::pointer); });
    if (hold_->kind == Hold::Kind::drag) report_drag(*hold_, at, false);
    follow_pointer();
}

void PanelView::mouseMoveEvent(QMouseEvent* event) {
    const QPointF at = event->position();
    if (!is_finger(*event)) set_pointer(at);
    if (!hold_) return;
    Hold& hold = *hold_;
    hold.has_moved = hold.has_moved || (at - hold.from).manhattanLength() > click_slip_max;
    if (hold.kind == Hold::Kind::bar) return scrolling_.drag_bar(at.y());
    if (!hold.has_moved) return;
    if (hold.kind == Hold::Kind::drag) return report_drag(hold, at, false);
    if (!is_finger(*event) || !can_scroll()) return;
    const double offset = hold.offset + hold.from.y() - at.y();
    hold.kind = Hold::Kind::swipe;
    hold.last_step = offset - scrolling_.offset();
    scrolling_.jump_to(offset);
}

void PanelView::mouseReleaseEvent(QMouseEvent* event) {
    if (event->button() != Qt::LeftButton || !hold_) return;
    const Hold hold = *std::exchange(hold_, std::nullopt);
    const QPointF at = event->position();
    if (hold.kind == Hold::Kind::bar) update(scrolling_.strip());
    if (hold.kind == Hold::Kind::swipe)
        scrolling_.glide_to(scrolling_.offset() + hold.last_step * swipe_momentum);
    if (hold.kind == Hold::Kind::drag) report_drag(hold, at, true);

    // A tile may have moved away since the pointer went down on it.
    const Control* const under = control_under(at);
    const bool is_still_on_it =
        hold.kind == Hold::Kind::press && under != nullptr && under->id == hold.id;
    const Control* const held = control(hold.id);
    const bool is_pressable = held != nullptr && held->role != Role::field;  // Only Enter does it.
    if (is_pressable && (!hold.has_moved || is_still_on_it))
        screens_.act([id = hold.id](App& app) { app.press(id); });
    screens_.follow_pointer();
}

void PanelView::leaveEvent(QEvent*) {
    set_pointer({});
}

// A touchpad sends many small steps, which need no easing.
void PanelView::wheelEvent(QWheelEvent* event) {
    constexpr int notch = 120;
    const int turn = event->angleDelta().y();
    const double distance = 3 * scroll_line * scale_ * turn / notch;
    if (turn != 0 && turn % notch == 0) return scrolling_.glide_to(scrolling_.target() - distance);
    const int pixels = event->pixelDelta().y();
    scrolling_.jump_to(scrolling_.offset() - (pixels != 0 ? pixels : distance));
}

bool PanelView::scroll_by_key(int key) {
    const double line = scroll_line * scale_;
    const double page = height() - 2 * line;
    const double all = scrolling_.offset_max();
    const std::map<int, double> distances{{Qt::Key_Up, -line},
                                          {Qt::Key_Down, line},
                                          {Qt::Key_PageUp, -page},
                                          {Qt::Key_PageDown, page},
                                          {Qt::Key_Space, page},
                                          {Qt::Key_Home, -all},
                                          {Qt::Key_End, all}};
    if (!distances.contains(key)) return false;
    scrolling_.glide_to(scrolling_.target() + distances.at(key));
    return true;
}

// A control that shows a text needs no tool tip, unless it is disabled.
std::string PanelView::tool_tip_of(const Control& control) const {
    if (!control.refusal.empty()) return control.refusal;
    const bool has_text = std::ranges::any_of(scene_.drawables(), [&](const Drawable& drawable) {
        return drawable.shape == Shape::text && control.box.contains(drawable.box.center());
    });
    return has_text || control.role == Role::field ? "" : control.name;
}

bool PanelView::event(QEvent* event) {
    if (event->type() != QEvent::ToolTip) return QWidget::event(event);
    const auto* const help = static_cast<QHelpEvent*>(event);
    const Control* const found = control_under(help->pos());
    const std::string text = found == nullptr ? "" : tool_tip_of(*found);
    if (text.empty()) {
        QToolTip::hideText();
        return true;
    }
    // Qt wraps only rich text, and would take a key such as <b> for markup.
    constexpr std::size_t unwrapped_bytes_max = 60;
    const QString style = text.size() <= unwrapped_bytes_max ? "white-space:pre" : "";
    const QString html = "<p style='" + style + "'>" + shown(text).toHtmlEscaped() + "</p>";
    QToolTip::showText(help->globalPos(), html, this, place_of(found->box));
    return true;
}

}  // namespace glasslog::gui
