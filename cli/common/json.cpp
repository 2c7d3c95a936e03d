#include "cli/common/json.hpp"

#include <boost/locale/utf.hpp>

namespace glasslog::cli {

bool is_utf8(ByteView bytes) {
    namespace utf = boost::locale::utf;
    const std::string_view text = as_text(bytes);
    for (auto at = text.begin(); at != text.end();) {
        if (!utf::is_valid_codepoint(utf::utf_traits<char>::decode(at, text.end()))) return false;
    }
    return true;
}

std::string to_text(const Json& json) {
    return json.dump(2, ' ', false, Json::error_handler_t::replace);
}

std::string to_line(const Json& json) {
    return json.dump(-1, ' ', false, Json::error_handler_t::replace);
}

Json json_of(const std::optional<Bytes>& bytes) {
    if (!bytes.has_value()) return {};
    if (is_utf8(bytes->view())) return std::string(as_text(bytes->view()));
    Json hex;
    hex["hex"] = to_hex(bytes->view());
    return hex;
}

}  // namespace glasslog::cli
