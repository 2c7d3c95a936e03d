#pragma once

// Values that mean the same in several settings of a node.

#include <string>
#include <string_view>
#include <vector>

namespace glasslog::broker {

// The name of a listener or of a security protocol as Kafka compares, stores and sends it: in upper
// case.
std::string normal_name(std::string_view text);

// Whether two paths differ only in spelling, as "/a/" and "/a" do. Links are not followed.
bool is_same_directory(std::string_view one, std::string_view other);

// Splits a value of log.dirs. Of several spellings of one directory, it keeps the first.
std::vector<std::string> directories_in(std::string_view text);

// Whether a listener with this host accepts on all addresses. Nobody can connect to such a host.
bool is_wildcard_host(std::string_view host);

// Returns InputError::where for one setting: "FILE: KEY", or only the key if `file` is empty.
std::string place_of_key(const std::string& file, const std::string& key);

}  // namespace glasslog::broker
