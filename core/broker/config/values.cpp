#include "core/broker/config/values.hpp"

#include "core/base/text/parse.hpp"

namespace glasslog::broker {

std::string normal_name(std::string_view text) {
    std::string name(trim(text));
    for (char& c : name)
        c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 'a' + 'A') : c;
    return name;
}

std::string place_of_key(const std::string& file, const std::string& key) {
    return file.empty() ? key : file + ": " + key;
}

}  // namespace glasslog::broker
