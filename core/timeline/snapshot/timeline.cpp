#include "core/timeline/snapshot/timeline.hpp"

#include "core/base/check.hpp"
#include "core/timeline/fold/fold.hpp"
#include "core/timeline/snapshot/zookeeper_picture.hpp"

#include <algorithm>

namespace glasslog::trace {
namespace {

bool is_earlier(const Event& a, const Event& b) {
    return a.time < b.time;
}

// A keyframe can hold its own copy of each map. With at least as many events between keyframes as
// the maps have entries, memory grows only in proportion to the events. A replica counts more,
// because of its recent batches, up to a distance at which seeking still takes milliseconds.
std::size_t keyframe_distance(const Snapshot& snapshot) {
    const std::size_t batches =
        std::min<std::size_t>(snapshot.replicas->size() * recent_batches_max, 8192);
    const ZookeeperPicture& zookeeper = *snapshot.zookeeper;
    const std::size_t of_zookeeper =
        zookeeper.child_count_max + zookeeper.sessions->size() + zookeeper.watches->size();
    return std::max(Timeline::keyframe_events,
                    batches + of_zookeeper + snapshot.nodes->size() + snapshot.replicas->size() +
                        snapshot.clients->size() + snapshot.connections->size() +
                        snapshot.requests->size() + snapshot.links->size() +
                        snapshot.in_flight->size() + snapshot.groups->size() +
                        snapshot.transactions->size());
}

}  // namespace

bool Timeline::append(Event event) {
    std::vector<Event> batch;
    batch.push_back(std::move(event));
    return append(std::move(batch));
}

bool Timeline::append(std::vector<Event> batch) {
    if (batch.size() > events_max - events_.size()) return false;
    std::stable_sort(batch.begin(), batch.end(), is_earlier);
    const std::size_t before = events_.size();
    std::size_t position = before;
    if (!batch.empty()) {
        const auto place =
            std::upper_bound(events_.begin(), events_.end(), batch.front(), is_earlier);
        position = static_cast<std::size_t>(place - events_.begin());
    }
    for (Event& event : batch) {
        times_.emplace_back(event.id, event.time);
        events_.push_back(std::move(event));
    }
    const auto added = times_.begin() + static_cast<std::ptrdiff_t>(before);
    std::sort(added, times_.end());
    if (added != times_.end()) {
        std::inplace_merge(std::upper_bound(times_.begin(), added, *added), added, times_.end());
    }
    if (position < before) {
        const auto at = [this](std::size_t i) {
            return events_.begin() + static_cast<std::ptrdiff_t>(i);
        };
        std::inplace_merge(at(position), at(before), events_.end(), is_earlier);
    }
    fold_from(position);
    return true;
}

// Folds events_[position] and what follows; everything before it has been folded.
void Timeline::fold_from(std::size_t position) {
    if (keyframes_.empty()) keyframes_.emplace_back();
    if (tip_.event_count != position) {
        while (keyframes_.back().event_count > position)
            keyframes_.pop_back();
        tip_ = keyframes_.back();
    }
    for (auto at = static_cast<std::size_t>(tip_.event_count); at < events_.size(); ++at) {
        apply(tip_, events_[at]);
        if (tip_.event_count - keyframes_.back().event_count >= keyframe_distance(tip_))
            keyframes_.push_back(tip_);
    }
}

Snapshot Timeline::after(std::size_t count) const {
    CHECK(count <= events_.size(), "{} of {}", count, events_.size());
    if (count == events_.size()) return tip_;
    Snapshot snapshot =
        *(std::ranges::upper_bound(keyframes_, count, {}, &Snapshot::event_count) - 1);
    for (auto at = static_cast<std::size_t>(snapshot.event_count); at < count; ++at)
        apply(snapshot, events_[at]);
    return snapshot;
}

std::size_t Timeline::count_at(Instant when) const {
    const auto end =
        std::upper_bound(events_.begin(), events_.end(), when, [](Instant t, const Event& e) {
            return t < e.time;
        });
    return static_cast<std::size_t>(end - events_.begin());
}

std::optional<std::size_t> Timeline::find(EventId id) const {
    const auto has_less = [](const auto& entry, EventId i) { return entry.first < i; };
    const auto known = std::lower_bound(times_.begin(), times_.end(), id, has_less);
    if (known == times_.end() || known->first != id) return std::nullopt;
    const auto is_before = [](const Event& e, Instant time) { return e.time < time; };
    const auto from = std::lower_bound(events_.begin(), events_.end(), known->second, is_before);
    const auto found =
        std::find_if(from, events_.end(), [id](const Event& e) { return e.id == id; });
    return static_cast<std::size_t>(found - events_.begin());
}

}  // namespace glasslog::trace
