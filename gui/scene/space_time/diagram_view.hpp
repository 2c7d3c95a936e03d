#pragma once

// All that the space-time diagram depends on, and the places of its lanes and instants.

#include "gui/model/space_time/causes.hpp"
#include "gui/scene/space_time/time_window.hpp"
#include "gui/scene/view.hpp"

#include <map>
#include <optional>

namespace glasslog::gui {

// The input of layout_space_time().
struct DiagramView {
    const Run& run;
    View view;
    TimeWindow window;
    Causes causes = {};                // those of the selection
    Instant known = Instant::never();  // a lesson hides what comes later
    bool shows_routine = true;
    bool has_buttons = true;
};

// Lanes run from top to bottom: first the quorum, then the brokers, then the clients.
class DiagramFrame {
public:
    explicit DiagramFrame(const DiagramView& diagram);

    // The area of the lanes, below their names and right of the times.
    const Box& plot() const { return plot_; }

    const std::vector<NodeId>& lanes() const { return lanes_; }

    // The number of nodes for whose lanes there is no room.
    std::size_t left_out_count() const { return left_out_count_; }

    double lane_width() const { return lane_width_; }

    // True if the names of the lanes alternate between two rows, to have more room.
    bool is_staggered() const { return is_staggered_; }

    // Returns nothing for a node without a lane.
    std::optional<double> x_of(NodeId node) const;

    double y_of(Instant time) const { return plot_.y + plot_.height * window_.part_at(time); }

    // Returns y_of(), but within the plot.
    double clamped_y_of(Instant time) const;

    double part_at(double y) const { return (y - plot_.y) / plot_.height; }

    Instant time_at(double y) const { return window_.time_at(part_at(y)); }

private:
    TimeWindow window_;
    Box plot_;
    std::vector<NodeId> lanes_;
    std::map<NodeId, double> xs_;
    std::size_t left_out_count_ = 0;
    double lane_width_ = 0;
    bool is_staggered_ = false;
};

}  // namespace glasslog::gui
