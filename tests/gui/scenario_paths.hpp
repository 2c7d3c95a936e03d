#pragma once

#include <string>

namespace glasslog::gui {

// `name` is "acks", "twins/acks" or "exercises/one-copy".
inline std::string lesson_path(const std::string& name) {
    return GLASSLOG_SOURCE_DIR "/scenarios/lessons/" + name + ".scenario";
}

// A story is a narrated scenario with the traffic that the panes of the layout Debug are made for.
inline std::string story_path(const std::string& name) {
    return GLASSLOG_SOURCE_DIR "/tests/gui/stories/" + name + ".scenario";
}

}  // namespace glasslog::gui
