#pragma once

// Events and times as text, in the language of the user.

#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/model/text/language.hpp"

namespace glasslog::gui {

// Describes one event, without its node. It fills the sentence that the kind declares, and
// gives the bytes of a kind that this build does not have.
std::string sentence(const trace::Event& event, const trace::Snapshot& names, Translator tr = {});

// Returns the sentence after the name of its node: "b1: orders-0 appends 0 to 2".
std::string event_text(const trace::Event& event, const trace::Snapshot& names, Translator tr);

// Returns a line such as "1.250 s  b1: orders-0 appends 0 to 2".
std::string event_line(const trace::Event& event, const trace::Snapshot& names, Translator tr);

// True for the events of messages and requests.
bool is_message(const trace::Event& event);

// True for the events that a list shows only on request; see trace::Interest.
bool is_traffic(const trace::Event& event);

// True for the number that a trace has instead of the API key in a message of ZooKeeper.
bool is_of_zookeeper(std::int16_t api_key);

// Returns a name such as "Produce" or ZooKeeper's "getData", or "API 99" for an unknown key.
std::string api_name(std::int16_t api_key);

// Returns a name such as "UNKNOWN_MEMBER_ID".
std::string error_name(std::int16_t error);

// Returns seconds with six decimals: "1.250 000".
std::string time_text(Instant time, Translator tr = {});

// Returns "1.250 s", or from two minutes on "2 min 05 s".
std::string short_time_text(Instant time, Translator tr = {});

// Reads a time such as "3s", "14.8s", "14,8s", "250ms", "20us" or "2min".
std::optional<Instant> parse_time(std::string_view text);

}  // namespace glasslog::gui
