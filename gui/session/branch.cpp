#include "gui/session/branch.hpp"

#include "gui/model/text/language.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::gui {
namespace {

using Steady = std::chrono::steady_clock;

constexpr std::size_t chunk_events = 500;  // appended between two looks at the clock

}  // namespace

bool Branch::take_batch() {
    Batch batch = source_->take();
    waiting_ = std::move(batch.events);
    waiting_at_ = 0;
    if (batch.header && !run_.header()) {
        run_.set_header(*batch.header);
        if (run_.is_simulation() && origin_.scenario.empty())
            origin_ = origin_of(with_seed(batch.header->configuration, batch.header->seed));
    }
    const bool is_over = is_live_ && !waiting_.empty();  // a cluster can be reached again
    if (!batch.problem.empty() || is_over) problem_ = tr_both(batch.problem.c_str());
    if (!batch.gist.empty()) problem_.pt = Translator(Language::portuguese)(batch.gist);
    run_.is_sampled = batch.is_sampled;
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
            problem_ =
                tr_both("The trace has too many events for this window; its end is not shown.");
            is_ended_ = true;
            waiting_at_ = waiting_.size();
            source_.reset();
        }
        last_news_ = Steady::now();
        if (last_news_ >= deadline) break;
    }
    if ((is_ended() || is_quiet()) && run_.settle()) has_changed = true;
    return has_changed;
}

void Branch::wait(Duration longest) {
    if (source_) source_->wait(longest);
}

void Branch::detach(std::size_t removed, const Origin& its_origin) {
    if (origin_.parent == removed) {
        origin_.parent = its_origin.parent;
        origin_.from = std::min(origin_.from, its_origin.from);
        origin_.continues = origin_.continues && its_origin.continues;
    } else if (origin_.parent > removed) {
        --*origin_.parent;
    }
}

bool Branch::is_quiet() const {
    return !is_ended_ && Steady::now() - last_news_ > std::chrono::seconds(2);
}

}  // namespace glasslog::gui
