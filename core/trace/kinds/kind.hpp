#pragma once

// How a kind of event is declared. A kind is a plain struct, so that a machine can return it as an
// effect. Everything that Glasslog prints, exports or documents about it derives from the struct:
//
//     struct LogSynced {
//         static constexpr KindFacts kind{65, "log_synced", Level::state};
//         static constexpr auto about = "Everything below `upto` survives a power loss.";
//
//         std::string topic;
//         Offset upto;
//
//         Sentence sentence() const { return tr_later("{topic} synced below {upto}"); }
//
//         static void walk(auto& self, auto& w) {
//             w.field("topic", self.topic);
//             w.field("upto", self.upto);
//         }
//     };
//
// `about` is the description in docs/reference/events.md. `walk` gives the fields in the order of
// their encoding (core/protocol/codec/walk.hpp). They are numbers, booleans, ids, strings, and the
// types of field_types.hpp. The KindList at the end of each header registers its kinds.
//
// Old traces must stay readable. Never reuse a number, and tag each field that you add to an
// existing kind: older readers skip it, and core/trace/upgrade.cpp can fill it for older events.

#include "core/base/ids.hpp"
#include "core/base/text/phrase.hpp"
#include "core/trace/kinds/field_types.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::trace {

// This mirrors runtime::TraceLevel, which machines may not include.
enum class Level : std::uint8_t { log, state, messages, bytes };

// The window lists routine events, and those of the levels `messages` and `bytes`, only on request.
enum class Interest : std::uint8_t { notable, routine };

struct KindFacts {
    std::uint16_t number = 0;
    std::string_view name;
    Level level = Level::state;
    Interest interest = Interest::notable;
};

// The English pattern with which the window describes an event, after the name of its node. The
// window translates it, and replaces each {field} by its value (gui/model/text/sentences.cpp).
struct Sentence {
    // It is implicit, so that a kind can return tr_later("…").
    constexpr Sentence(const char* english) : pattern(english) {}

    // Chooses the pattern by a count. A translation may have more forms than these two.
    static constexpr Sentence plural(const char* one, const char* many, std::int64_t count) {
        Sentence sentence(count == 1 ? one : many);
        sentence.plural_count = count;
        return sentence;
    }

    const char* pattern;
    std::int64_t plural_count = 1;
};

// The kinds of one header. core/trace/kinds.cpp names each of these lists.
template <typename... Kinds>
struct KindList {};

}  // namespace glasslog::trace
