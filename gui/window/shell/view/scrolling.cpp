#include "gui/window/shell/view/scrolling.hpp"

#include "gui/window/paint/painter.hpp"

#include <QPainter>

#include <algorithm>
#include <cmath>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr int scroll_glide_ms = 220;
constexpr int scroll_strip_width = 14;
constexpr double thumb_margin = 4;
constexpr double thumb_height_min = 36;

}  // namespace

Scrolling::Scrolling(std::function<void()> moved) : moved_(std::move(moved)) {
    glide_.setDuration(scroll_glide_ms);
    glide_.setEasingCurve(QEasingCurve::OutCubic);
    QObject::connect(&glide_, &QVariantAnimation::valueChanged, [this](const QVariant& value) {
        if (glide_.state() == QAbstractAnimation::Running) set_offset(value.toDouble());
    });
}

bool Scrolling::set_extent(QSize widget, int content_height) {
    const int hidden = content_height - widget.height();
    const int offset_max = hidden > 1 ? hidden : 0;  // One pixel can come from rounding.
    if (widget == size_ && offset_max == offset_max_) return false;
    size_ = widget;
    offset_max_ = offset_max;
    set_offset(offset_);
    return true;
}

int Scrolling::target() const {
    return glide_.state() == QAbstractAnimation::Running ? glide_.endValue().toInt() : offset_;
}

void Scrolling::set_offset(double offset) {
    const int limited = int(std::lround(std::clamp(offset, 0.0, double(offset_max_))));
    if (std::exchange(offset_, limited) != limited) moved_();
}

void Scrolling::jump_to(double offset) {
    glide_.stop();
    set_offset(offset);
}

void Scrolling::glide_to(double offset) {
    const double limited = std::clamp(offset, 0.0, double(offset_max_));
    if (is_reduced || limited == offset_) return jump_to(limited);
    glide_.stop();
    glide_.setStartValue(double(offset_));
    glide_.setEndValue(limited);
    glide_.start();
}

QRect Scrolling::strip() const {
    if (offset_max_ == 0) return {};
    return {size_.width() - scroll_strip_width, 0, scroll_strip_width, size_.height()};
}

QRectF Scrolling::thumb() const {
    const double track = size_.height() - 2 * thumb_margin;
    const double part = double(size_.height()) / (size_.height() + offset_max_);
    const double height = std::min(track - 1, std::max(thumb_height_min, track * part));
    const double top = thumb_margin + (track - height) * offset_ / std::max(1, offset_max_);
    return {double(strip().x()), top, scroll_strip_width, height};
}

void Scrolling::grab_bar(double y) {
    const QRectF box = thumb();
    grip_ = y >= box.top() && y <= box.bottom() ? y - box.top() : box.height() / 2;
    drag_bar(y);
}

void Scrolling::drag_bar(double y) {
    const double travel = size_.height() - 2 * thumb_margin - thumb().height();
    jump_to((y - grip_ - thumb_margin) / travel * offset_max_);
}

void Scrolling::paint_bar(QPainter& painter, Theme theme, bool is_active) const {
    if (offset_max_ == 0) return;
    const QRectF box = thumb().adjusted(is_active ? 3 : 6, 0, -3, 0);
    painter.setPen(Qt::NoPen);
    painter.setBrush(color_of(is_active ? Color::text_soft : Color::edge_strong, theme));
    painter.drawRoundedRect(box, box.width() / 2, box.width() / 2);
}

}  // namespace glasslog::gui
