// The spans and boundaries of a log in the workshop. They share one lane of a fixed height, so that
// no control moves when one appears.

#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

class SpanLane {
public:
    SpanLane(const Canvas& canvas, const RowPlan& row)
        : canvas_(canvas),
          row_(row),
          height_(canvas.plan.density.span_lane),
          top_(height_ > 0 ? row.box.bottom() - height_ - 5 : row.strip.bottom() + 2) {}

    void draw(const Span& span) {
        const double left = x_of(span.first) + 4;
        const double right = x_of(span.end) - 4;
        if (left >= right) return;
        canvas_.scene.rectangle({left, top_, right - left, 2},
                                Look::solid(color_of(span.caption.tone), 1));
        const Scene text = sketch(span.caption);
        place(text, (left + right - text.size().width) / 2);
    }

    void draw(const Boundary& boundary) {
        const double index = double(boundary.offset.value()) - row_.first;
        if (index < 0 || index > row_.place_count) return;
        const Box pole{x_of(boundary.offset) - 1.5, row_.strip.y, 3, top_ + height_ - row_.strip.y};
        canvas_.scene.rectangle(pole, Look::solid(color_of(boundary.caption.tone), 1.5));
        const Scene text = sketch(boundary.caption);
        const double width = text.size().width + 6;
        place(text, pole.right() + width > row_.strip.right() ? pole.x - width : pole.right() + 6);
        taken_.push_back(pole);
    }

private:
    // Returns the middle of the gap before an offset, or else the nearer end of the visible tiles.
    double x_of(Offset offset) const {
        const double visible =
            std::clamp(double(offset.value()), row_.first, row_.first + row_.place_count);
        return row_.place_of(visible).x - (row_.pitch - row_.tile_width) / 2;
    }

    Scene sketch(const Caption& caption) const {
        return Sketcher{canvas_.model, canvas_.tr, type::pixels_min}.caption(caption,
                                                                             row_.strip.width);
    }

    // A caption is left out where it would touch an earlier one.
    void place(const Scene& text, double x) {
        const Size size = text.size();
        const Box box{std::max(std::min(x, row_.strip.right() - size.width), row_.strip.x),
                      top_ + 5,
                      size.width,
                      size.height};
        const auto touches = [&](Box other) { return other.intersects(box.grown(3)); };
        if (size.height > height_ || std::ranges::any_of(taken_, touches)) return;
        const std::string id = fmt::format("span/{}/{}", row_.log->partition.text(), taken_.size());
        taken_.push_back(add_sketch(canvas_.surface, id, text, box.top_left()));
    }

    const Canvas& canvas_;
    const RowPlan& row_;
    double height_;
    double top_;
    std::vector<Box> taken_;
};

}  // namespace

void draw_spans(const Canvas& canvas, const RowPlan& row, const LogAnnotation& annotation) {
    if (!row.is_main || canvas.plan.density.style == RowStyle::thin) return;
    SpanLane lane(canvas, row);
    for (const Boundary& boundary : annotation.boundaries)
        lane.draw(boundary);
    for (const Span& span : annotation.spans)
        lane.draw(span);
}

}  // namespace glasslog::gui::staging
