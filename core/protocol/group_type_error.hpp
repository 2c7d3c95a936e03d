#pragma once

// Kafka's protocol has no error code for a group of the wrong type. Its brokers answer
// GROUP_ID_NOT_FOUND, and only the message distinguishes this case from a missing group.

#include <fmt/format.h>

#include <string>
#include <string_view>

namespace glasslog::protocol {

// Returns the words of that message after the group's id: "is not a share group".
inline std::string wrong_group_type_mark(std::string_view wanted_type) {
    return fmt::format("is not a {} group", wanted_type);
}

}  // namespace glasslog::protocol
