#pragma once

// A source file as the rules of the style guide see it.

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <sstream>
#include <string>
#include <vector>

namespace glasslog::tidy {

struct SourceFile {
    std::string path;  // from the root: "core/base/bytes.hpp"
    std::vector<std::string> lines;
};

using Findings = std::vector<std::string>;

inline bool starts_with(const std::string& text, const std::string& prefix) {
    return text.compare(0, prefix.size(), prefix) == 0;
}

inline bool ends_with(const std::string& text, const std::string& suffix) {
    return text.size() >= suffix.size() &&
           text.compare(text.size() - suffix.size(), suffix.size(), suffix) == 0;
}

inline std::string trimmed(const std::string& line) {
    const std::size_t begin = line.find_first_not_of(' ');
    if (begin == std::string::npos) return {};
    return line.substr(begin, line.find_last_not_of(" \r") + 1 - begin);
}

inline std::size_t indentation(const std::string& line) {
    const std::size_t begin = line.find_first_not_of(' ');
    return begin == std::string::npos ? 0 : begin;
}

inline std::size_t columns(const std::string& line) {
    return static_cast<std::size_t>(
        std::ranges::count_if(line, [](char c) { return (c & 0xC0) != 0x80; }));
}

// Code without comments and string contents, so that bans do not trip over prose.
inline std::string code_of(const std::string& line) {
    std::string out;
    char quote = 0;
    for (std::size_t i = 0; i < line.size(); ++i) {
        const char c = line[i];
        if (quote != 0) {
            if (c == '\\') {
                ++i;
            } else if (c == quote) {
                quote = 0;
                out += c;
            }
            continue;
        }
        if (c == '/' && i + 1 < line.size() && line[i + 1] == '/') break;
        const bool digit_separator =
            c == '\'' && i > 0 && std::isalnum(static_cast<unsigned char>(line[i - 1])) != 0;
        if ((c == '"' || c == '\'') && !digit_separator) quote = c;
        out += c;
    }
    return out;
}

// Returns the comment of a formatted line, from its slashes on, or "" if the line has no comment.
inline std::string comment_of(const std::string& line) {
    const std::size_t at = starts_with(trimmed(line), "//") ? 0 : line.find("  // ");
    return at == std::string::npos ? "" : trimmed(line.substr(at));
}

inline bool contains_any(const std::string& line, const std::vector<std::string>& words) {
    return std::ranges::any_of(words, [&](const std::string& word) {
        return line.find(word) != std::string::npos;
    });
}

inline SourceFile source(std::string path, const std::string& text) {
    SourceFile file{std::move(path), {}};
    std::stringstream stream(text);
    for (std::string line; std::getline(stream, line);)
        file.lines.push_back(line);
    return file;
}

// Every C++ file of the product and the tests.
inline std::vector<SourceFile> tree() {
    namespace fs = std::filesystem;
    const fs::path root(GLASSLOG_SOURCE_DIR);
    std::vector<SourceFile> files;
    for (const char* top : {"core", "sim", "gui", "cli", "tests"}) {
        for (const auto& entry : fs::recursive_directory_iterator(root / top)) {
            const std::string path = fs::relative(entry.path(), root).string();
            if (!ends_with(path, ".hpp") && !ends_with(path, ".cpp")) continue;
            std::ostringstream text;
            text << std::ifstream(entry.path()).rdbuf();
            files.push_back(source(path, text.str()));
        }
    }
    std::ranges::sort(files, {}, &SourceFile::path);
    return files;
}

// Words and includes that a folder must not use.
void check_bans(const SourceFile& file, Findings& out);

}  // namespace glasslog::tidy
