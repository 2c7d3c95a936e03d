#include "gui/window/panes/canvas.hpp"

#include <QAccessible>
#include <QAction>
#include <QMouseEvent>
#include <QPainter>
#include <QToolTip>

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr double stroke_length_min = 14;  // a shorter one is a click
constexpr double pan_length_min = 4;

// Pressing it does more than to select it.
bool is_button(const std::string& id) {
    const std::string_view kind = kind_in(id);
    return kind == "command" || kind == "choice" || kind == "offer" || kind == "stop" ||
           kind == "branch" || kind == "diagram" || kind == "event";
}

}  // namespace

Canvas::Canvas(Host& host, Layout layout) : host_(host), layout_(std::move(layout)) {
    setFocusPolicy(Qt::StrongFocus);
    setAttribute(Qt::WA_OpaquePaintEvent);
    setMinimumSize(120, 40);
}

void Canvas::refresh() {
    const Size pixels{double(width()), double(height())};
    double scale = host_.scale();
    if (zoom) scale *= zoom({pixels.width / scale, pixels.height / scale});
    Scene scene = layout_({pixels.width / scale, pixels.height / scale});
    if (scene == scene_ && scale == scale_ && host_.theme() == theme_) return;
    scene_ = std::move(scene);
    scale_ = scale;
    theme_ = host_.theme();
    if (QAccessible::isActive() && !host_.session().is_playing())
        setAccessibleDescription(shown(scene_.words()));
    update();
}

void Canvas::press(const std::string& id) {
    if (kind_in(id) == "command") return host_.action(name_in(id))->trigger();
    host_.session().press(id);
    host_.refresh();
}

void Canvas::focus_on(const std::string& id) {
    focused_ = id;
    setFocus();
    update();
    if (!is_button(id)) press(id);
    const std::vector<std::string> ids = scene_.ids();
    const auto at = std::ranges::find(ids, focused_);
    if (at == ids.end() || !QAccessible::isActive()) return;
    QAccessibleEvent event(this, QAccessible::Focus);
    event.setChild(int(at - ids.begin()));
    QAccessible::updateAccessibility(&event);
}

Inspection Canvas::describe(const std::string& id) const {
    const Session& session = host_.session();
    Inspection found = inspect(session.run(), session.now(), id, session.tr);
    if (!found.title.empty()) return found;
    std::vector<std::string> texts;
    const Box box = scene_.box_of(id).value_or(Box());
    for (const Drawable& drawable : scene_.drawables()) {
        if (!drawable.text.empty() && box.contains(drawable.box.center()))
            texts.push_back(drawable.text);
    }
    return {.title = texts.empty() ? id : join(texts, " ")};
}

QRect Canvas::place_of(const std::string& id) const {
    const QRectF box = rect_of(scene_.box_of(id).value_or(Box()));
    return QRectF(box.topLeft() * scale_, box.size() * scale_).toAlignedRect();
}

bool Canvas::event(QEvent* event) {
    if (event->type() == QEvent::FocusOut) focused_.clear();
    if (event->type() != QEvent::ToolTip) return Pane::event(event);
    const auto* const help = static_cast<QHelpEvent*>(event);
    const std::string id = scene_.hit(scene_point(help->pos()));
    const Inspection found = id.empty() ? Inspection() : describe(id);
    QString text = "<b>" + shown(found.title).toHtmlEscaped() + "</b>";
    for (const Fact& fact : found.facts)
        text += "<br>" + shown(fact.name + ": " + fact.value).toHtmlEscaped();
    QToolTip::showText(help->globalPos(), found.facts.empty() ? QString() : text, this);
    return true;
}

void Canvas::paintEvent(QPaintEvent*) {
    QPainter painter(this);
    painter.scale(scale_, scale_);
    paint(painter, scene_, theme_);
    painter.setBrush(Qt::NoBrush);
    if (const auto box = focused_.empty() ? std::nullopt : scene_.box_of(focused_)) {
        painter.setPen(QPen(color_of(Color::ink, theme_), 1.6, Qt::DotLine));
        painter.drawRect(rect_of(box->grown(3)));
    }
    if (!stroke_ || !on_stroke) return;
    painter.setPen(QPen(color_of(Color::trouble, theme_), 3, Qt::DashLine));
    painter.drawLine(QLineF(stroke_->from.x, stroke_->from.y, stroke_->to.x, stroke_->to.y));
}

void Canvas::resizeEvent(QResizeEvent*) {
    refresh();
}

void Canvas::keyPressEvent(QKeyEvent* event) {
    const std::vector<std::string> ids = scene_.ids();
    const int key = event->key();
    if ((key == Qt::Key_Return || key == Qt::Key_Enter) && std::ranges::count(ids, focused_) > 0)
        return press(std::string(focused_));
    if ((key != Qt::Key_Up && key != Qt::Key_Down) || ids.empty())
        return Pane::keyPressEvent(event);
    const std::string& from = focused_.empty() ? host_.session().selected : focused_;
    const auto at = std::size_t(std::ranges::find(ids, from) - ids.begin());
    if (key == Qt::Key_Up) return focus_on(ids[(at + ids.size() - 1) % ids.size()]);
    focus_on(ids[at + 1 < ids.size() ? at + 1 : 0]);
}

void Canvas::mousePressEvent(QMouseEvent* event) {
    const Point at = scene_point(event->position());
    const std::string id = scene_.hit(at);
    const bool is_left = event->button() == Qt::LeftButton;
    focused_.clear();
    has_panned_ = false;
    if (is_left && (on_stroke || on_pan)) stroke_ = Line{at, at};
    if (is_left && id.empty() && on_drag) return on_drag(at);
    // With a stroke, it is pressed at the release, so that nothing moves.
    if (is_left ? !stroke_ : !is_button(id)) press(id);
}

void Canvas::mouseMoveEvent(QMouseEvent* event) {
    if (!event->buttons().testFlag(Qt::LeftButton)) return;
    if (on_drag) on_drag(scene_point(event->position()));
    if (!stroke_) return;
    stroke_->to = scene_point(event->position());
    if (on_pan && (has_panned_ || stroke_->length() >= pan_length_min)) {
        has_panned_ = true;
        const Point from = std::exchange(stroke_->from, stroke_->to);
        on_pan(stroke_->to - from);
    }
    update();
}

void Canvas::mouseReleaseEvent(QMouseEvent*) {
    const std::optional<Line> stroke = std::exchange(stroke_, std::nullopt);
    if (!stroke || has_panned_) return;
    update();
    if (on_stroke && stroke->length() >= stroke_length_min) return on_stroke(*stroke);
    if (!on_click || !on_click(stroke->from)) press(scene_.hit(stroke->from));
}

void Canvas::mouseDoubleClickEvent(QMouseEvent* event) {
    const std::string id = scene_.hit(scene_point(event->position()));
    if (!id.empty() && id == host_.session().selected) return host_.action("why")->trigger();
    mousePressEvent(event);
}

void Canvas::contextMenuEvent(QContextMenuEvent*) {
    host_.action("fault-menu")->trigger();
}

void Canvas::wheelEvent(QWheelEvent* event) {
    const int turn = event->angleDelta().y();
    if (on_wheel && turn != 0) on_wheel(turn > 0 ? -1 : 1, scene_point(event->position()));
}

}  // namespace glasslog::gui
