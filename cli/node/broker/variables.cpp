#include "cli/node/broker/variables.hpp"

#include "core/base/text/letter_case.hpp"

#include <algorithm>
#include <unistd.h>

namespace glasslog::cli {

Variables all_variables() {
    Variables all;
    for (char** entry = environ; *entry != nullptr; ++entry) {
        const std::string_view text = *entry;
        const std::size_t equals = text.find('=');
        if (equals != text.npos) all.emplace(text.substr(0, equals), text.substr(equals + 1));
    }
    return all;
}

std::optional<std::string> key_of_variable(std::string_view name) {
    const std::string_view prefix = name.starts_with("KAFKA_CFG_") ? "KAFKA_CFG_" : "KAFKA_";
    if (!name.starts_with(prefix)) return std::nullopt;
    name.remove_prefix(prefix.size());
    std::string key;
    while (!name.empty()) {
        const std::size_t count =
            std::min({name.find_first_not_of('_'), name.size(), std::size_t{3}});
        key += count == 0 ? name.front() : "._-"[count - 1];
        name.remove_prefix(std::max<std::size_t>(count, 1));
    }
    return in_lower_case(key);
}

}  // namespace glasslog::cli
