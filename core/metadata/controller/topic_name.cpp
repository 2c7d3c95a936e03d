#include "core/metadata/controller/topic_name.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::metadata {
namespace {

constexpr std::size_t topic_name_bytes_max = 249;

bool is_legal(char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
           c == '_' || c == '-';
}

std::string with_underscores(std::string_view name) {
    std::string changed(name);
    std::replace(changed.begin(), changed.end(), '.', '_');
    return changed;
}

}  // namespace

std::optional<std::string> topic_name_complaint(std::string_view name) {
    if (name.empty()) return "invalid topic name: it is empty";
    if (name == "." || name == "..") return "invalid topic name: '.' and '..' are not allowed";
    if (name.size() > topic_name_bytes_max) {
        return fmt::format("invalid topic name: at most {} characters are allowed, and it has {}",
                           topic_name_bytes_max,
                           name.size());
    }
    if (std::ranges::all_of(name, is_legal)) return std::nullopt;
    return fmt::format(
        "invalid topic name '{}': only ASCII letters, digits, '.', '_' and '-' are allowed",
        name);
}

bool names_collide(std::string_view one, std::string_view other) {
    return one.size() == other.size() && one != other &&
           with_underscores(one) == with_underscores(other);
}

void CollidingNames::add(const std::string& name) {
    by_metric_name_.emplace(with_underscores(name), name);
}

void CollidingNames::remove(const std::string& name) {
    const auto [first, end] = by_metric_name_.equal_range(with_underscores(name));
    const auto at = std::find_if(first, end, [&](const auto& one) { return one.second == name; });
    if (at != end) by_metric_name_.erase(at);
}

const std::string* CollidingNames::find(std::string_view name) const {
    const auto [first, end] = by_metric_name_.equal_range(with_underscores(name));
    const auto at = std::find_if(first, end, [&](const auto& one) { return one.second != name; });
    return at == end ? nullptr : &at->second;
}

}  // namespace glasslog::metadata
