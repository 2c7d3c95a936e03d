#include "core/os/arguments.hpp"

#include "core/config/shown_values.hpp"

#include <algorithm>
#include <string_view>

namespace glasslog::os {
namespace {

// "digest" is the scheme in ZooKeeper's `addauth digest USER:PASSWORD`.
bool introduces_secret(std::string_view word) {
    if (word == "digest" || word == "--digest") return true;
    return word.starts_with("--") && word.ends_with("password");
}

bool is_harmless_key(std::string_view key) {
    if (key.starts_with("-D")) key.remove_prefix(2);
    // Scripts find a ZooKeeper server by the first two. With a slash, the word is a path.
    return key == "dataDir" || key == "clientPort" || key.starts_with('/') ||
           config::has_harmless_value(key);
}

// Returns the part of the word that could be a secret.
std::string_view secret_in(std::string_view word) {
    const std::size_t equals = word.find('=');
    const std::size_t scheme = word.find("://");
    if (const std::size_t at = word.rfind('@'); scheme < equals && at != word.npos && at > scheme)
        return word.substr(scheme + 3, at - (scheme + 3));
    if (equals == word.npos) return {};
    const std::string_view key = word.substr(0, equals);
    const std::string_view value = word.substr(equals + 1);
    if (introduces_secret(key)) return value;
    // An option can be joined to a setting, and harmless settings can be followed by others.
    return key.starts_with("--") || is_harmless_key(key) ? secret_in(value) : value;
}

}  // namespace

std::vector<std::string> take_arguments(std::span<char* const> arguments) {
    std::vector<std::string> words(arguments.begin(), arguments.end());
    for (std::size_t at = 1; at < words.size(); ++at) {
        const std::string_view word = words[at];
        const std::string_view secret = introduces_secret(words[at - 1]) ? word : secret_in(word);
        if (!secret.empty())
            std::fill_n(arguments[at] + (secret.data() - word.data()), secret.size(), 'x');
    }
    return words;
}

}  // namespace glasslog::os
