#include "gui/scene/space_time/diagram_view.hpp"

#include "gui/model/roles.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

constexpr double diagram_times_width = 62;
constexpr double diagram_names_height = 46;
constexpr double diagram_second_row_height = 24;
constexpr double diagram_footer_height = 52;
constexpr double diagram_lane_width_min = 17;

int lane_rank(const trace::NodePicture& node) {
    if (node.role == trace::NodeRole::broker) return 1;
    if (trace::is_server(node.role)) return 0;
    return node.role == trace::NodeRole::producer ? 2 : 3;
}

}  // namespace

DiagramFrame::DiagramFrame(const DiagramView& diagram) : window_(diagram.window) {
    const auto& nodes = *diagram.view.all.nodes;
    for (const auto& [id, node] : nodes) {
        if (!is_hidden(*node)) lanes_.push_back(id);
    }
    std::ranges::stable_sort(lanes_, {}, [&](NodeId id) { return lane_rank(*nodes.at(id)); });
    const Size size = diagram.view.size;
    const double width = std::max(diagram_lane_width_min, size.width - diagram_times_width - 6);
    const auto room = std::size_t(width / diagram_lane_width_min);
    left_out_count_ = lanes_.size() - std::min(lanes_.size(), room);
    lanes_.resize(lanes_.size() - left_out_count_);
    lane_width_ = width / double(std::max<std::size_t>(lanes_.size(), 1));
    for (std::size_t i = 0; i < lanes_.size(); ++i) {
        xs_[lanes_[i]] = std::round(diagram_times_width + lane_width_ * (double(i) + 0.5));
        const double needed = Letters::small(Color::ink, true).width(nodes.at(lanes_[i])->name);
        is_staggered_ = is_staggered_ || needed + 8 > lane_width_;
    }
    const double top = diagram_names_height + (is_staggered_ ? diagram_second_row_height : 0);
    const double height = std::max(1.0, size.height - top - diagram_footer_height);
    plot_ = {diagram_times_width, top, width, height};
}

std::optional<double> DiagramFrame::x_of(NodeId node) const {
    const auto found = xs_.find(node);
    return found == xs_.end() ? std::nullopt : std::optional(found->second);
}

double DiagramFrame::clamped_y_of(Instant time) const {
    return std::clamp(y_of(time), plot_.top(), plot_.bottom());
}

}  // namespace glasslog::gui
