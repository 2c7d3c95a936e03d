#include "gui/session/branch.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::gui {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::size_t chunk_events = 500;  // appended between two looks at the clock

// The scenario of a trace, with the seed of its run instead of the default one.
std::string scenario_of(const trace::TraceHeader& header) {
    std::string text = header.configuration;
    const std::size_t seed = text.find(" seed ", text.find("\nmodel "));
    if (seed == text.npos) return text;
    return text.replace(seed, text.find('\n', seed) - seed, fmt::format(" seed {}", header.seed));
}

}  // namespace

std::string scenario_text(const Origin& origin) {
    std::string text = origin.scenario;
    for (const Act& act : origin.acts) {
        text += fmt::format("branch   at {}ms {}", (act.time - Instant()).milliseconds(), act.step);
        text += act.label.empty() ? "\n" : " as " + act.label + "\n";
    }
    return text;
}

bool Branch::take_batch() {
    Batch batch = source_->take();
    waiting_ = std::move(batch.events);
    waiting_at_ = 0;
    if (batch.header && !run_.header()) {
        run_.set_header(*batch.header);
        if (run_.is_simulation() && !origin_.parent) origin_.scenario = scenario_of(*batch.header);
    }
    const bool is_over = is_live_ && !waiting_.empty();  // a cluster can be reached again
    if (!batch.problem.empty() || is_over) problem_ = {batch.problem};
    is_sampled_ = batch.is_sampled;
    is_ended_ = batch.is_ended;
    if (is_ended_) source_.reset();
    return is_ended_ || !batch.problem.empty();
}

bool Branch::receive(std::chrono::milliseconds budget) {
    const Steady::time_point deadline = Steady::now() + budget;
    bool has_changed = waiting_at_ == waiting_.size() && source_ && take_batch();
    while (waiting_at_ < waiting_.size()) {
        const auto begin = std::make_move_iterator(waiting_.begin() + std::ptrdiff_t(waiting_at_));
        const std::size_t count = std::min(chunk_events, waiting_.size() - waiting_at_);
        waiting_at_ += count;
        has_changed = true;
        if (!run_.append({begin, begin + std::ptrdiff_t(count)})) {
            const char* const text =
                tr_later("The trace has too many events for this window; its end is not shown.");
            problem_ = {text, in_portuguese(text)};
            is_ended_ = true;
            waiting_at_ = waiting_.size();
            source_.reset();
        }
        last_news_ = Steady::now();
        if (last_news_ >= deadline) break;
    }
    return has_changed;
}

bool Branch::is_quiet() const {
    return !is_ended_ && Steady::now() - last_news_ > std::chrono::seconds(2);
}

}  // namespace glasslog::gui
