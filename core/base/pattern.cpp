#include "core/base/pattern.hpp"

#include <memory>
#include <re2/re2.h>

namespace glasslog {

Expected<Pattern, std::string> Pattern::compile(const std::string& expression) {
    re2::RE2::Options options;
    options.set_log_errors(false);
    options.set_never_capture(true);
    options.set_max_mem(1024 * 1024);
    const auto compiled = std::make_shared<const re2::RE2>(expression, options);
    if (!compiled->ok()) return Unexpected{compiled->error()};
    return Pattern([compiled](std::string_view text) {
        return re2::RE2::FullMatch(re2::StringPiece(text.data(), text.size()), *compiled);
    });
}

}  // namespace glasslog
