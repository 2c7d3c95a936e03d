#include "core/base/errors.hpp"

namespace glasslog {

const char* name(IoCode code) {
    switch (code) {
        case IoCode::not_found:
            return "not found";
        case IoCode::exists:
            return "already exists";
        case IoCode::refused:
            return "refused";
        case IoCode::reset:
            return "connection reset";
        case IoCode::timed_out:
            return "timed out";
        case IoCode::full:
            return "full";
        case IoCode::damaged:
            return "damaged";
        case IoCode::poisoned:
            return "unusable after a failed sync";
        case IoCode::closed:
            return "closed";
        case IoCode::failed:
            return "failed";
    }
    return "unknown";
}

std::string IoError::text() const {
    return fmt::format("{}: {}", subject, reason());
}

std::string IoError::reason() const {
    if (!detail.empty()) return detail;
    const std::string number = errno_value == 0 ? "" : fmt::format(" (errno {})", errno_value);
    return name(code) + number;
}

std::string DecodeError::text() const {
    return fmt::format("{} at byte {}", what, at);
}

std::string InputError::message() const {
    std::string out = what;
    if (!expected.empty()) out += fmt::format("; expected {}", expected);
    if (!hint.empty()) out += fmt::format("; {}", hint);
    return out;
}

std::string InputError::text() const {
    if (line == 0) return fmt::format("{}: {}", where, message());
    return fmt::format("{}:{}:{}: {}", where, line, column, message());
}

}  // namespace glasslog
