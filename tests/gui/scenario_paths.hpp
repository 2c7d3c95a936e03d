#pragma once

#include "core/base/check.hpp"

#include <filesystem>
#include <fstream>
#include <iterator>
#include <set>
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

inline std::string text_of_file(const std::string& path) {
    std::ifstream file(path);
    CHECK(file.is_open(), "cannot read {}", path);
    return {std::istreambuf_iterator<char>(file), {}};
}

// Returns the names of all lessons, twins and exercises, for lesson_path().
inline std::set<std::string> course_file_names() {
    const std::filesystem::path folder = GLASSLOG_SOURCE_DIR "/scenarios/lessons";
    std::set<std::string> names;
    for (const auto& file : std::filesystem::recursive_directory_iterator(folder)) {
        if (file.path().extension() == ".scenario")
            names.insert(file.path().lexically_relative(folder).replace_extension().string());
    }
    CHECK(!names.empty(), "the course is empty");
    return names;
}

}  // namespace glasslog::gui
