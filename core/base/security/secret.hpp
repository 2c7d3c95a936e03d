#pragma once

// Secret: a password, key or token. It has no formatter, no conversion and no encoding, so it
// cannot be printed, logged or traced by accident. Each use is a call of reveal().

#include "core/base/bytes.hpp"

#include <string>
#include <string_view>
#include <utility>

namespace glasslog {

class Secret {
public:
    Secret() = default;

    explicit Secret(std::string text) : text_(std::move(text)) {}

    bool empty() const { return text_.empty(); }

    // Use the text only to compute with it, or to send it to the party that checks it.
    const std::string& reveal() const { return text_; }

private:
    std::string text_;
};

// True if both have the same bytes. The time depends only on their sizes, in steps of 64 bytes.
// blinding: random, and unknown to the sender of either.
bool is_same_secret(std::string_view blinding, ByteView one, ByteView other);

}  // namespace glasslog
