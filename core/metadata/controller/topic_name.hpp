#pragma once

// Checks the names of topics.

#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::metadata {

// Returns an error message unless the name is valid: it has 1 to 249 letters, digits, dots,
// underscores or hyphens of ASCII, and is neither "." nor "..". The name becomes part of a folder's
// name on each broker: a '/' would lead out of the data directory, and a longer name would exceed
// what a file system allows.
std::optional<std::string> topic_name_complaint(std::string_view name);

// Names that differ only in '.' and '_' collide, because metrics replace both by '_'.
bool names_collide(std::string_view one, std::string_view other);

// An index of topic names, to find those that collide.
class CollidingNames {
public:
    void add(const std::string& name);
    void remove(const std::string& name);

    // Another name that collides with this one, or nullptr.
    const std::string* find(std::string_view name) const;

private:
    std::multimap<std::string, std::string> by_metric_name_;
};

}  // namespace glasslog::metadata
