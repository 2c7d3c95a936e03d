#pragma once

// The events that a scenario can name: after `chaos on event`, `sometimes` and `unless`.

#include "core/trace/event.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

// A word for the events of one kind, or for some of them.
struct EventWord {
    std::string_view word;
    bool (*matches)(const trace::Event& event);

    // The event begins work on files, which takes about this many changes of the disk. With 0, it
    // begins no such work.
    std::uint64_t disk_change_count = 0;
};

const std::vector<std::string>& event_words();

// Null if the word is neither one of event_words() nor of trace::mark_words.
const EventWord* find_event_word(std::string_view word);

// Returns the words that match at least one of the events.
std::vector<std::string> event_words_in(std::span<const trace::Event> events);

// After `chaos on event`, this word stands for all events that are rare in the run.
inline constexpr std::string_view rare_event_word = "rare";

// The trace has no such event, but `sometimes` and `unless` can name it: Marks finds it in the
// metadata.
inline constexpr std::string_view unclean_election_word = "unclean-election";

}  // namespace glasslog::sim
