#pragma once

// How code that has found a violation reports it.

#include "core/trace/kinds/scenario.hpp"
#include "sim/specification/property.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

namespace glasslog::sim {

using trace::kinds::Affected;

// What shows that a property does not hold.
struct Evidence {
    std::string text;  // all details, for developers; no code may depend on its words
    Affected affected = {};
    std::optional<Phrase> summary = {};  // replaces Property::violated, if the facts allow more

    // Why Kafka allows this, such as "p1 writes with acks=1"; empty if it does not. An excused
    // violation fails only a scenario that names the property.
    std::string excuse = {};

    // Tells apart the reasons for which guests violate one property, such as "stored twice". All
    // runs that fail for one reason have the same variant.
    std::string variant = {};
};

// Keeps the first violation that has no excuse, or else the first one.
inline void keep_worse(std::optional<Evidence>& kept, std::optional<Evidence> found) {
    if (found && (!kept || (!kept->excuse.empty() && found->excuse.empty())))
        kept = std::move(found);
}

// Receives the result of each comparison, counts it, and passes on those that are violations.
//
// The counts tell a property that has held from one that was never put to the test. So a checker
// reports each real comparison, also when it holds, and no comparison of nothing, such as that of
// an empty log or of a leader with itself.
class Reporter {
public:
    using Receiver = std::function<void(const Property&, const Evidence&)>;
    using Counter =
        std::function<void(const Property&, std::int64_t count, std::string_view subject)>;

    Reporter() = default;

    explicit Reporter(Receiver receiver, Counter counter = {})
        : receiver_(std::move(receiver)), counter_(std::move(counter)) {}

    void operator()(const Property& property, const std::optional<Evidence>& evidence) const {
        compared(property, 1, evidence ? evidence->affected.partition : std::string_view());
        if (evidence) receiver_(property, *evidence);
    }

    void operator()(const Property& property,
                    const std::optional<std::string>& text,
                    const Affected& affected = {}) const {
        compared(property, 1, affected.partition);
        if (text) receiver_(property, Evidence{*text, affected});
    }

    // Counts comparisons that have held, for a checker that makes many at once. `subject` is
    // the partition or the load that they are about. It is needed if an `always` line can name one.
    void compared(const Property& property,
                  std::int64_t count = 1,
                  std::string_view subject = {}) const {
        if (counter_ && count > 0) counter_(property, count, subject);
    }

    // Passes on a violation whose comparison is counted separately.
    void violated(const Property& property, const Evidence& evidence) const {
        receiver_(property, evidence);
    }

private:
    Receiver receiver_;
    Counter counter_;
};

}  // namespace glasslog::sim
