#include "gui/stage/pace/plan/schedule.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t airborne_max = 64;

void squeeze_launch(const Squeeze& squeeze, Launch& launch) {
    squeeze.apply(launch.start);
    squeeze.apply(launch.landing);
}

}  // namespace

Duration Squeeze::operator()(Duration length) const {
    return Duration::nanoseconds(std::int64_t(double(length.nanoseconds()) * factor));
}

void Schedule::add(ScreenTime due, Cue cue) {
    due = std::max(due, now_);
    last_ = std::max(last_, due);
    if (const auto* const launch = std::get_if<Launch>(&cue))
        last_ = std::max(last_, launch->landing);
    cues_.emplace(due, std::move(cue));
}

ScreenTime Schedule::reserve(Duration length) {
    const ScreenTime start = horizon();
    floor_ = start + length;
    return start;
}

std::optional<Cue> Schedule::take(ScreenTime limit) {
    const bool is_due = !cues_.empty() && cues_.begin()->first <= limit;
    const ScreenTime time = is_due ? cues_.begin()->first : limit;
    if (time > now_) {
        now_ = time;
        std::erase_if(airborne_, [time](const Launch& launch) { return launch.landing <= time; });
    }
    if (!is_due) return std::nullopt;
    Cue cue = std::move(cues_.extract(cues_.begin()).mapped());
    const auto* const launch = std::get_if<Launch>(&cue);
    if (launch != nullptr && launch->landing > now_ && airborne_.size() < airborne_max)
        airborne_.push_back(*launch);
    return cue;
}

// The start of a flight moves by the same rule as its landing, so its tile does not jump.
Squeeze Schedule::squeeze_into(Duration length) {
    const Duration planned = horizon() - now_;
    if (planned <= length) return {now_, 1};
    const Squeeze squeeze{now_, double(length.nanoseconds()) / double(planned.nanoseconds())};
    std::multimap<ScreenTime, Cue> squeezed;
    while (!cues_.empty()) {
        auto entry = cues_.extract(cues_.begin());
        squeeze.apply(entry.key());
        if (auto* const launch = std::get_if<Launch>(&entry.mapped()))
            squeeze_launch(squeeze, *launch);
        squeezed.insert(squeezed.end(), std::move(entry));
    }
    cues_ = std::move(squeezed);
    for (Launch& launch : airborne_)
        squeeze_launch(squeeze, launch);
    squeeze.apply(floor_);
    squeeze.apply(last_);
    return squeeze;
}

}  // namespace glasslog::gui::pace
