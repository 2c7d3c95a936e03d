#include "core/broker/config/values.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>

namespace glasslog::broker {
namespace {

std::vector<std::string_view> components_of(std::string_view path) {
    std::vector<std::string_view> components = split_list(path, '/');
    std::erase(components, ".");
    return components;
}

}  // namespace

std::string normal_name(std::string_view text) {
    std::string name(trim(text));
    for (char& c : name)
        c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    return name;
}

bool is_same_directory(std::string_view one, std::string_view other) {
    return one.starts_with('/') == other.starts_with('/') &&
           components_of(one) == components_of(other);
}

std::vector<std::string> directories_in(std::string_view text) {
    std::vector<std::string> directories;
    for (const std::string_view path : split_list(text, ',')) {
        const auto is_same = [path](const auto& known) { return is_same_directory(known, path); };
        if (std::ranges::none_of(directories, is_same)) directories.emplace_back(path);
    }
    return directories;
}

bool is_wildcard_host(std::string_view host) {
    return host.empty() || host == "0.0.0.0" || host == "::";
}

std::string place_of_key(const std::string& file, const std::string& key) {
    return file.empty() ? key : file + ": " + key;
}

}  // namespace glasslog::broker
