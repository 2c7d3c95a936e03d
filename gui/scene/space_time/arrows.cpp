#include "gui/scene/space_time/arrows.hpp"

#include "gui/model/text/sentences.hpp"
#include "gui/scene/map/marks.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <tuple>
#include <utility>

namespace glasslog::gui {
namespace {

// The plot is divided into bands, and each gets a few arrows between different nodes.
constexpr double arrow_band_height = 12;
constexpr std::size_t arrows_in_band_max = 4;
constexpr std::size_t examined_in_band_max = 24;

// This many messages from above the plot are examined, because a slow one may reach into it.
constexpr std::size_t examined_above_max = 200;

constexpr double repeated_label_distance = 120;  // for the same text on the same link
constexpr double lost_part = 0.62;               // where the cross is, between the two lanes
constexpr double routine_opacity = 0.3;
constexpr double unrelated_opacity = 0.3;  // while causes are emphasized

}  // namespace

void add_arrow(
    Scene& scene, const Line& line, const Passage& passage, Look look, const std::string& id) {
    if (passage.is_response) look.dash = Dash::dashed;
    const Point along = (line.to - line.from) / std::max(line.length(), 1.0);
    const Point across(-along.y, along.x);
    const double size = 4.5 + look.width * 1.5;
    const bool has_solid_head = passage.fate == Fate::delivered && !passage.is_response;
    scene.line(line.from, line.to - along * (has_solid_head ? size - 1 : 1), look, id);
    const Point tip = line.to - along;
    const Point base = tip - along * size;
    if (passage.fate == Fate::lost) {
        const Look cross = Look::stroke(Color::trouble, 1.8);
        scene.line(line.to - Point(3.5, 3.5), line.to + Point(3.5, 3.5), cross);
        scene.line(line.to - Point(3.5, -3.5), line.to + Point(3.5, -3.5), cross);
    } else if (has_solid_head) {
        scene.polygon({tip, base + across * (size * 0.45), base - across * (size * 0.45)},
                      Look::solid(look.line));
    } else if (passage.fate == Fate::delivered) {
        for (const double side : {-0.5, 0.5})
            scene.line(base + across * (size * side), tip, Look::stroke(look.line, look.width));
    }
}

Arrows::Arrows(const DiagramView& diagram, const DiagramFrame& frame)
    : diagram_(diagram), frame_(frame) {
    const Run& run = diagram.run;
    for (const std::size_t position : diagram.causes.messages)
        emphasized_.push_back(run.events()[position].id);
    if (diagram.shows_routine) choose(run.traffic().all(), true);
    choose(run.traffic().notable(), false);
    for (const std::size_t position : diagram.causes.messages) {
        if (const Passage* const found = run.traffic().find(run.events()[position]))
            add(*found, true);
    }
}

void Arrows::choose(Traffic::Order order, bool is_routine) {
    const Traffic& traffic = diagram_.run.traffic();
    const Box& plot = frame_.plot();
    const auto is_wanted = [&](const Passage& passage) {
        return passage.is_routine == is_routine && frame_.x_of(passage.from) &&
               frame_.x_of(passage.to) && std::ranges::count(emphasized_, passage.event) == 0;
    };
    double y = plot.y - std::fmod(diagram_.window.scrolled() * plot.height, arrow_band_height);
    if (y > plot.y) y -= arrow_band_height;
    Instant begin = frame_.time_at(y);
    const Traffic::Order above = traffic.sent_between(order, Instant(), begin);
    for (const std::uint32_t position : above.last(std::min(above.size(), examined_above_max))) {
        if (traffic[position].ended > begin && is_wanted(traffic[position]))
            add(traffic[position], false);
    }
    for (; y < plot.bottom(); y += arrow_band_height) {
        const Instant end = frame_.time_at(y + arrow_band_height);
        const Traffic::Order band = traffic.sent_between(order, std::exchange(begin, end), end);
        const auto first = std::ptrdiff_t(arrows_.size());
        is_sample_ = is_sample_ || band.size() > examined_in_band_max;
        for (const std::uint32_t at : band.first(std::min(band.size(), examined_in_band_max))) {
            const Passage& passage = traffic[at];
            if (!is_wanted(passage)) continue;
            const auto is_alike = [&passage](const Arrow& other) {
                return other.passage->from == passage.from && other.passage->to == passage.to;
            };
            const bool has_room = arrows_.size() - std::size_t(first) < arrows_in_band_max &&
                                  std::none_of(arrows_.begin() + first, arrows_.end(), is_alike);
            if (has_room) add(passage, false);
            is_sample_ = is_sample_ || (!has_room && !is_routine);
        }
    }
}

void Arrows::add(const Passage& passage, bool is_emphasized) {
    const auto from = frame_.x_of(passage.from);
    const auto to = frame_.x_of(passage.to);
    if (!from || !to || from == to || passage.sent > diagram_.known) return;
    Line line{{*from, frame_.y_of(passage.sent)}, {*to, frame_.y_of(passage.ended)}};
    if (passage.fate != Fate::delivered) line.to.x = *from + (*to - *from) * lost_part;
    const double top = frame_.plot().top();
    const double bottom = frame_.clamped_y_of(diagram_.known);
    if (line.to.y < top || line.from.y > bottom) return;
    Arrow arrow{&passage, line, is_emphasized, line.to.y <= bottom};
    if (line.from.y < top) arrow.line.from = line.at((top - line.from.y) / line.dy());
    if (!arrow.has_end) arrow.line.to = line.at((bottom - line.from.y) / line.dy());
    arrows_.push_back(arrow);
}

Color Arrows::color_of(const Arrow& arrow) const {
    const Passage& passage = *arrow.passage;
    if (arrow.is_emphasized) return Color::accent;
    if (passage.is_routine) return Color::outline;
    if (passage.fate == Fate::lost || passage.error != 0) return Color::trouble;
    if (passage.is_of_quorum) return Color::quorum;
    const auto& nodes = *diagram_.view.all.nodes;
    const NodeId client = passage.is_response ? passage.to : passage.from;
    return family_color(family_of(passage.api_key, !trace::is_server(nodes.at(client)->role)));
}

void Arrows::draw(Scene& scene) const {
    const char* const kind = diagram_.run.traffic().has_both_ends() ? "message" : "request";
    const std::optional<NodeId> selected_node = node_in(diagram_.view.selected);
    for (const Arrow& arrow : arrows_) {
        Passage passage = *arrow.passage;
        if (!arrow.has_end) passage.fate = Fate::travelling;
        const std::string id = event_id(kind, passage.event);
        if (id == diagram_.view.selected)
            scene.line(arrow.line.from, arrow.line.to, Look::stroke(Color::halo, 9));
        const std::size_t first = scene.drawables().size();
        const double width = arrow.is_emphasized ? 2 : passage.is_routine ? 1 : 1.3;
        add_arrow(scene, arrow.line, passage, Look::stroke(color_of(arrow), width), id);
        if (arrow.is_emphasized) continue;
        const bool is_unrelated = selected_node
                                      ? selected_node != passage.from && selected_node != passage.to
                                      : !diagram_.causes.steps.empty();
        if (passage.is_routine)
            scene.fade(first, is_unrelated ? routine_opacity / 2 : routine_opacity);
        if (!passage.is_routine && is_unrelated) scene.fade(first, unrelated_opacity);
    }
}

std::string Arrows::text_of(const Passage& passage) const {
    const Translator tr = diagram_.view.tr;
    if (passage.error != 0) return error_name(passage.error);
    if (passage.ballot == Ballot::none) return api_name(passage.api_key);
    const std::string ballot = passage.ballot == Ballot::pre_vote ? tr("pre-vote") : tr("vote");
    if (!passage.is_response) return ballot + "?";
    return (passage.is_granted ? "✓ " : "✕ ") + ballot;
}

// A plain response follows from its request, and routine is named only where there is little else.
void Arrows::label(DiagramLabels& labels, bool is_emphasized) const {
    const bool is_sparse = double(arrows_.size()) < frame_.plot().height / 20;
    const bool is_quiet = !diagram_.causes.steps.empty() && !is_sparse;
    if (!is_emphasized && is_quiet) return;
    std::map<std::tuple<NodeId, NodeId, std::string>, double> last_y;
    for (const bool is_routine : {false, true}) {
        for (const Arrow& arrow : arrows_) {
            const Passage& passage = *arrow.passage;
            if (labels.is_full()) return;
            if (arrow.is_emphasized != is_emphasized || passage.is_routine != is_routine) continue;
            const bool is_news = !passage.is_response || passage.error != 0 ||
                                 passage.ballot != Ballot::none || passage.is_fetch();
            if (!is_emphasized && (is_routine ? !is_sparse || passage.is_response : !is_news))
                continue;
            const Color color = is_routine && !is_emphasized ? Color::secondary : color_of(arrow);
            const std::string text = text_of(passage);
            const auto [last, is_first] = last_y.try_emplace({passage.from, passage.to, text});
            const bool is_repeated =
                !is_first && arrow.line.from.y < last->second + repeated_label_distance;
            if (is_repeated && !is_emphasized) continue;
            last->second = arrow.line.from.y;
            labels.add_along(arrow.line, text, Letters::small(color, is_emphasized));
        }
    }
}

}  // namespace glasslog::gui
