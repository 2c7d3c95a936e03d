#pragma once

// Messages that are too fast to see. A real network does not report when a message leaves the
// sender and when it arrives, only one of both: a node records when it received a request, and when
// it sent the response.

#include "core/timeline/snapshot/timeline.hpp"

#include <vector>

namespace glasslog::gui {

// True for what clients and nodes repeat even if nothing happens: heartbeats, commits and polls.
bool is_routine(std::int16_t api_key);

// The requests that arrive within `length` after `time`, and the responses that left within
// `length` before it. Each is shown as if it travelled for `length`; the true time is usually
// shorter than a frame. At most flights_max, the newest. An idle cluster must stand still, so
// routine messages are left out, except a Fetch right after a log of its node has changed.
std::vector<trace::MessagePicture> flights(const trace::Timeline& timeline,
                                           const trace::Snapshot& now,
                                           Instant time,
                                           Duration length);

// Returns the simulated messages that travel for less than `length`, slowed down to that length. A
// request arrives, and a response leaves, at its true time. For each link, API and direction, it
// returns only the first message in each period of `length`. Broken links and closed connections
// have no such messages.
std::vector<trace::MessagePicture> slowed_flights(const trace::Timeline& timeline,
                                                  const trace::Snapshot& now,
                                                  Instant time,
                                                  Duration length);

inline constexpr std::size_t flights_max = 200;

// The position of a message: 0 at its sender, 1 at its receiver. 0 when the time of its arrival is
// unknown.
double progress(const trace::MessagePicture& message, Instant time);

}  // namespace glasslog::gui
