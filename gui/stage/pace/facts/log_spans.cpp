#include "gui/stage/pace/facts/log_spans.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t spans_max = 64;

}  // namespace

void LogSpans::open(Offset start, Offset end) {
    if (end > end_) append(end_, end - 1, no_leader_epoch);
    truncate(end);
    move_start(start);
}

void LogSpans::append(Offset base, Offset last, LeaderEpoch epoch) {
    if (base < end_) truncate(base);
    end_ = last + 1;
    if (!spans_.empty() && spans_.back().epoch == epoch && spans_.back().last + 1 == base) {
        spans_.back().last = last;
        return;
    }
    spans_.push_back({base, last, epoch});
    forget_oldest();
}

void LogSpans::truncate(Offset end) {
    std::erase_if(spans_, [end](const Span& span) { return span.base >= end; });
    if (!spans_.empty()) spans_.back().last = std::min(spans_.back().last, end - 1);
    start_ = std::min(start_, end);
    end_ = end;
}

void LogSpans::move_start(Offset start) {
    remove(Offset(0), start - 1);
    start_ = start;
    end_ = std::max(end_, start);
}

void LogSpans::remove(Offset first, Offset last) {
    if (last < first) return;
    std::vector<Span> kept;
    for (const Span& span : spans_) {
        if (span.base < first)
            kept.push_back({span.base, std::min(span.last, first - 1), span.epoch});
        if (span.last > last)
            kept.push_back({std::max(span.base, last + 1), span.last, span.epoch});
    }
    spans_ = std::move(kept);
    forget_oldest();
}

void LogSpans::copy_gaps(const LogSpans& other, Offset first) {
    for (const Span& span : other.spans_) {
        remove(first, span.base - 1);
        first = std::max(first, span.last + 1);
    }
}

bool LogSpans::lacks(Place place) const {
    if (place.offset >= end_) return true;
    for (const Span& span : spans_) {
        if (place.offset < span.base || place.offset > span.last) continue;
        return span.epoch != place.epoch && span.epoch != no_leader_epoch &&
               place.epoch != no_leader_epoch;
    }
    return false;
}

std::vector<Place> LogSpans::newest(Offset from, Offset upto, std::size_t count) const {
    std::vector<Place> places;
    for (auto span = spans_.rbegin(); span != spans_.rend() && places.size() < count; ++span) {
        const Offset lowest = std::max(span->base, from);
        Offset at = std::min(span->last, upto - 1);
        for (; at >= lowest && places.size() < count; at = at - 1)
            places.push_back({at, span->epoch});
    }
    std::reverse(places.begin(), places.end());
    return places;
}

void LogSpans::forget_oldest() {
    while (spans_.size() > spans_max)
        spans_.erase(spans_.begin());
}

}  // namespace glasslog::gui::pace
