// The part of Session that moves the space-time diagram, and slows down for elections.

#include "gui/scene/space_time/space_time_layout.hpp"
#include "gui/session/session.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui {
namespace {

constexpr Duration even_window_length = Duration::seconds(4);  // in playing time
constexpr double diagram_zoom_step = 1.6;
constexpr double playing_cursor_part = 0.8;  // the diagram scrolls to keep the cursor above it

// With more knots than this, there would be no room for their labels.
constexpr std::size_t story_knots_max = 16;

constexpr std::size_t spread_messages_max = 200;  // before the cursor, and after it
constexpr int spread_intervals_shown = 32;

}  // namespace

// It includes the last moments of the winner's timer, and the news of the victory.
std::optional<Election> Session::next_election() const {
    const auto widened = [](const Election& one) {
        const Duration length = one.end - one.begin;
        return Election{one.begin - length * 2 / 3, one.end + length};
    };
    const std::vector<Election>& won = run().elections().won();
    auto next = std::ranges::upper_bound(won, time_, {}, &Election::end);
    if (next != won.begin() && time_ < widened(*(next - 1)).end) --next;
    return next == won.end() ? std::nullopt : std::optional(widened(*next));
}

// A speed that the user has chosen always holds, and a lesson hurries to its first stop.
std::optional<Election> Session::next_slow_election() const {
    const bool is_subject = is_detailed || run().head().focus == trace::quorum_focus;
    const bool is_prelude = !run().stops().empty() && run().stop_count_at(time_) == 0;
    if (!is_subject || is_prelude || speed_ || is_hurried_) return std::nullopt;
    return next_election();
}

const Causes& Session::causes() const {
    const auto event = event_in(selected);
    const auto position = event ? run().timeline().find(*event) : std::nullopt;
    if (std::exchange(explained_, position) != position)
        causes_ = position ? causes_of(run(), *event) : Causes();
    return causes_;
}

DiagramView Session::diagram_view(Size size) const {
    const Instant known = known_until(branch());
    return {run(), view(size), window_, causes(), std::max(known, time_), shows_routine_};
}

void Session::zoom_diagram(double factor, double around_part) {
    window_.zoom(factor, around_part, run().edge());
    is_window_chosen_ = true;
}

void Session::scroll_diagram(double parts) {
    window_.scroll(parts, run().edge());
    is_window_chosen_ = true;
}

void Session::fit_diagram_to_causes() {
    std::vector<std::size_t> positions = causes().steps;
    const std::vector<std::size_t>& messages = causes().messages;
    if (positions.empty()) return;
    if (positions.size() + messages.size() <= story_knots_max)
        positions.insert(positions.end(), messages.begin(), messages.end());
    std::vector<Instant> instants;
    for (const std::size_t position : positions)
        instants.push_back(run().events()[position].time);
    const Passage* const message = run().traffic().find(run().events()[causes().steps.back()]);
    if (message != nullptr) instants.push_back(message->ended);
    std::ranges::sort(instants);
    window_ = TimeWindow::stretched(std::move(instants));
    is_window_chosen_ = true;
}

void Session::show_even_time() {
    window_ = TimeWindow(Instant(), Instant() + scaled(even_window_length));
    window_.place(time_, is_playing_ ? playing_cursor_part : 0.5);
}

// Messages come in bursts of a millisecond, which even time would draw as a single line.
void Session::spread_messages() {
    const Traffic& traffic = run().traffic();
    const Traffic::Order order = traffic.notable();
    const std::size_t past = traffic.sent_between(order, Instant(), time_).size();
    const std::size_t end = std::min(order.size(), past + spread_messages_max);
    std::vector<Instant> instants{time_};
    for (std::size_t i = past - std::min(past, spread_messages_max); i < end; ++i)
        instants.insert(instants.end(), {traffic[order[i]].sent, traffic[order[i]].ended});
    const auto [first, last] = std::ranges::minmax(instants);
    const std::span<const Landmark> landmarks = run().landmarks().between(first, last);
    for (const Landmark& one : landmarks.first(std::min(landmarks.size(), spread_messages_max)))
        instants.push_back(one.time);
    if (ssize(instants) < spread_intervals_shown) return show_even_time();
    std::ranges::sort(instants);
    window_ = TimeWindow::stretched(std::move(instants));
    window_.show_intervals(spread_intervals_shown);
    window_.place(time_, playing_cursor_part);
}

void Session::reset_diagram() {
    is_window_chosen_ = false;
    const std::optional<Election> election = is_playing_ ? next_slow_election() : next_election();
    if (is_short_story(run())) {
        window_ = TimeWindow::stretched({Instant(), run().edge()});
    } else if (election && election->begin <= time_) {
        window_ = TimeWindow(election->begin, election->end);
    } else if (is_playing_) {
        show_even_time();
    } else {
        spread_messages();
    }
}

void Session::press_diagram_button(const std::string& id) {
    const double cursor = window_.part_at(time_);
    const double around = cursor < 0 || cursor > 1 ? 0.5 : cursor;
    if (id == diagram_button::zoom_in) zoom_diagram(1 / diagram_zoom_step, around);
    if (id == diagram_button::zoom_out) zoom_diagram(diagram_zoom_step, around);
    if (id == diagram_button::routine) shows_routine_ = !shows_routine_;
    if (id == diagram_button::causes) fit_diagram_to_causes();
    if (id != diagram_button::spread) return;
    window_.is_even() ? spread_messages() : show_even_time();
    is_window_chosen_ = true;
}

// Even time that the user has chosen keeps its scale. Stretched time is only good near its knots.
void Session::follow_with_diagram() {
    if (std::exchange(followed_, time_) == time_) return;
    const double part = window_.part_at(time_);
    const bool is_outside = part < 0 || part > 1;
    if (!is_window_chosen_ || !window_.is_even()) {
        const bool is_stale = !is_window_chosen_ && (is_playing_ || window_.is_even());
        if (is_outside || is_stale) reset_diagram();
    } else if (is_playing_ && part > playing_cursor_part) {
        window_.place(time_, playing_cursor_part);
    } else if (is_outside) {
        window_.place(time_, 0.5);
    }
}

}  // namespace glasslog::gui
