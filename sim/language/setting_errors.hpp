#pragma once

// Brokers refuse settings in English only. These functions add the gist for other languages.

#include "core/base/text/wording.hpp"
#include "core/config/catalogue.hpp"

#include <map>
#include <optional>
#include <string>

namespace glasslog::sim {

// Each returns nothing if all is valid.
std::optional<Wording> value_error(const config::Definition& setting, const std::string& value);
std::optional<Wording> topic_settings_error(const std::map<std::string, std::string>& values);

// Words the error with which a server has refused its file. `file` is empty for ZooKeeper.
InputWording server_file_error(const InputError& error,
                               const std::map<std::string, std::string>& file);

}  // namespace glasslog::sim
