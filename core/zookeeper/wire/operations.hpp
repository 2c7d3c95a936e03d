#pragma once

// The fields that the request and the reply of each operation have on the wire, in their order.

#include "core/zookeeper/wire/types.hpp"

#include <array>

namespace glasslog::zookeeper {

// A member of Request or Reply. text and watches: the next element of that member.
enum class Field : std::uint8_t {
    none,
    path,
    data,
    acl,
    version,
    mode,
    watch,
    ttl,
    parts,
    zxid,
    watches,
    text,
    stat,
    names,
    identities,
    number,
    state,  // in a notification; always "connected"
};

struct Operation {
    OpCode op;
    std::string_view name;
    bool is_logged = false;
    std::array<Field, 6> request{};
    std::array<Field, 3> reply{};
};

// Null for an unknown opcode.
const Operation* find_operation(OpCode op);

}  // namespace glasslog::zookeeper
