#include "core/replication/turns.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

Turns::Turn Turns::take() {
    const Instant now = runtime_.clock.now();
    busy_ = std::max(busy_ - (now - changed_at_), Duration());
    changed_at_ = now;
    is_taken_ = true;
    return Turn(gate_.wrap([this] { end_turn(); }));
}

void Turns::end_turn() {
    const Instant now = runtime_.clock.now();
    busy_ = busy_ + (now - changed_at_);
    changed_at_ = now;
    is_taken_ = false;
    if (busy_ < slice && (waiting_.empty() || is_resuming_)) return;
    // An election needs several round trips, so one pass over the sockets would be too little.
    const Duration pause = busy_ < slice ? Duration() : std::min(busy_ / 16, slice);
    busy_ = Duration();
    pause_ = runtime_.executor.at(now + pause, [this] { resume(); });
}

void Turns::resume() {
    pause_.cancel();
    is_resuming_ = true;
    while (!waiting_.empty() && !is_taken_ && !pause_.is_armed()) {
        Work work = take_next();
        work(take());
    }
    is_resuming_ = false;
}

Turns::Work Turns::take_next() {
    auto next = waiting_.upper_bound(previous_);
    if (next == waiting_.end()) next = waiting_.begin();
    previous_ = next->first;
    Work work = std::move(next->second.front());
    next->second.pop_front();
    if (next->second.empty()) waiting_.erase(next);
    --waiting_count_;
    return work;
}

}  // namespace glasslog::replication
