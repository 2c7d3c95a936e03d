#include "core/config/defaults.hpp"

#include "core/config/settings/node.hpp"
#include "core/config/values.hpp"

namespace glasslog::config {

bool has_safe_defaults(const std::map<std::string, std::string>& file) {
    const std::string chosen = value_in(file, settings::glasslog_defaults);
    return words_of(chosen) != words_of("kafka");
}

}  // namespace glasslog::config
