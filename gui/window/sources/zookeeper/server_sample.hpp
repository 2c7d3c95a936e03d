#pragma once

// Reads the answers of a ZooKeeper server to the four-letter words srvr, cons, dump and wchc. Lines
// that it does not understand are skipped.

#include "core/base/time.hpp"
#include "core/trace/kinds/quorum.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>

namespace glasslog::gui {

// A silent server accepts connections, but does not answer.
enum class Reach : std::uint8_t { answers, silent, refuses };

// What is known about a session; each word has a part of it.
struct SessionSample {
    std::int32_t timeout_ms = 0;
    bool is_connected_here = false;
    std::optional<Duration> left;  // only the leader reports it
};

// The answers of one server in one round.
struct ServerSample {
    Reach reach = Reach::answers;
    trace::Word<trace::QuorumRole> role;  // empty if srvr is not allowed
    std::int32_t epoch = 0;
    std::map<std::int64_t, SessionSample> sessions;
    std::set<std::pair<std::int64_t, std::string>> watches;  // session and path
    std::set<std::string> denied_words;

    // `now` comes from the clock of this machine.
    void read(std::string_view word, std::string_view answer, WallTime now);
};

}  // namespace glasslog::gui
