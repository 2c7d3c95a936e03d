#pragma once

// The progress of an export, and its cancellation.

#include "core/base/expected.hpp"
#include "core/base/text/phrase.hpp"

#include <functional>

namespace glasslog::gui::talk {

// The error is a sentence for the user.
using Outcome = Expected<void, Phrase>;

// Each piece of work counts from 0 to 1 on a part of the whole.
class Meter {
public:
    // It returns false to cancel the export.
    using Listener = std::function<bool(int percent)>;

    explicit Meter(Listener listener = {}) : listener_(std::move(listener)) {}

    Meter between(double from, double to) const {
        Meter part = *this;
        part.begin_ = begin_ + from * length_;
        part.length_ = (to - from) * length_;
        return part;
    }

    // Returns one of `count` equal parts.
    Meter part(std::size_t index, std::size_t count) const {
        return between(double(index) / double(count), double(index + 1) / double(count));
    }

    Outcome reach(double share) const {
        if (!listener_ || listener_(int(100 * (begin_ + share * length_)))) return {};
        return Unexpected{phrase("The export was cancelled.")};
    }

    Outcome reach(std::size_t done, std::size_t count) const { return part(done, count).reach(0); }

private:
    Listener listener_;
    double begin_ = 0;
    double length_ = 1;
};

}  // namespace glasslog::gui::talk
