#pragma once

// How code that has found a violation reports it.

#include "core/trace/kinds/scenario.hpp"
#include "sim/specification/property.hpp"

#include <functional>
#include <optional>
#include <string>
#include <utility>

namespace glasslog::sim {

using trace::kinds::Affected;

// What shows that a property does not hold.
struct Evidence {
    std::string text;  // all details, for developers; no code may depend on its words
    Affected affected = {};
    std::optional<Phrase> summary = {};  // replaces Property::violated, if the facts allow more
};

// Receives the result of each check, and passes on those that are violations.
class Reporter {
public:
    using Receiver = std::function<void(const Property&, const Evidence&)>;

    Reporter() = default;

    explicit Reporter(Receiver receiver) : receiver_(std::move(receiver)) {}

    void operator()(const Property& property, const std::optional<Evidence>& evidence) const {
        if (evidence) receiver_(property, *evidence);
    }

    void operator()(const Property& property,
                    const std::optional<std::string>& text,
                    const Affected& affected = {}) const {
        if (text) receiver_(property, Evidence{*text, affected});
    }

private:
    Receiver receiver_;
};

}  // namespace glasslog::sim
