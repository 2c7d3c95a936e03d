#pragma once

// The scroll position of a widget whose content is higher than itself, and its slim scroll bar.

#include "gui/scene/drawing/palette.hpp"

#include <QRectF>
#include <QVariantAnimation>

#include <functional>

class QPainter;

namespace glasslog::gui {

// Lengths are pixels of the widget.
class Scrolling {
public:
    // `moved` is called after each change of the offset.
    explicit Scrolling(std::function<void()> moved);

    // Returns true if the bar looks different afterwards.
    bool set_extent(QSize widget, int content_height);

    int offset() const { return offset_; }

    int offset_max() const { return offset_max_; }

    // Returns the offset at which a glide will end.
    int target() const;

    void jump_to(double offset);
    void glide_to(double offset);

    // The strip at the right edge in which the pointer takes the bar. It is empty without a bar.
    QRect strip() const;

    // A press beside the thumb takes it in its middle.
    void grab_bar(double y);
    void drag_bar(double y);

    void paint_bar(QPainter& painter, Theme theme, bool is_active) const;

    bool is_reduced = false;  // the setting for reduced motion: a glide arrives at once

private:
    void set_offset(double offset);
    QRectF thumb() const;

    std::function<void()> moved_;
    QVariantAnimation glide_;
    QSize size_;
    int offset_ = 0;
    int offset_max_ = 0;
    double grip_ = 0;  // from the top of the thumb to the pointer
};

}  // namespace glasslog::gui
