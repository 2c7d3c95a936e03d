#pragma once

// What the guests of a scenario do: the programs of users, which run inside the simulator. kind.hpp
// explains the declarations.

#include "core/trace/kinds/kind.hpp"
#include "core/trace/kinds/node.hpp"

namespace glasslog::trace {

enum class GuestEnd : std::uint8_t { own, stopped, dismissed };

constexpr auto spellings(GuestEnd) {
    return std::array{"own", "stopped", "dismissed"};
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct GuestPrinted {
    static constexpr KindFacts kind{420, "guest_printed", Level::state};
    static constexpr auto about =
        "A guest has written a line to its standard output or standard error.";

    std::string text;

    Sentence sentence() const { return tr_later("prints: {text}"); }

    static void walk(auto& self, auto& w) { w.field("text", self.text); }
};

struct GuestExited {
    static constexpr KindFacts kind{421, "guest_exited", Level::state};
    static constexpr auto about =
        "The program of a guest has ended with the exit `code`, or by a `signal` if that is not 0. "
        "The `cause` is its `own`, or it got SIGTERM: it was `stopped` by a fault, or `dismissed` "
        "after the end of the scenario.";

    Word<GuestEnd> cause;
    std::int32_t code = 0;
    std::int32_t signal = 0;

    Sentence sentence() const {
        return signal == 0 ? tr_later("exits with {code}") : tr_later("ends by signal {signal}");
    }

    static void walk(auto& self, auto& w) {
        w.field("cause", self.cause);
        w.field("code", self.code);
        w.field("signal", self.signal);
    }
};

struct GuestRecognized {
    static constexpr KindFacts kind{422, "guest_recognized", Level::state, Interest::routine};
    static constexpr auto about =
        "The requests of a guest show that it is a `producer` or a `consumer`. A consumer in a "
        "`group` has the id `member` there.";

    Word<NodeRole> role;
    std::string group = {};
    std::string member = {};

    Sentence sentence() const { return tr_later("acts as a {role}"); }

    static void walk(auto& self, auto& w) {
        w.field("role", self.role);
        w.field("group", self.group);
        w.field("member", self.member);
    }
};

struct GuestKinds : KindList<GuestPrinted, GuestExited, GuestRecognized> {
    static constexpr auto title = "Guests";
    static constexpr auto about =
        "The guest is the node of these events. Its requests also cause those of producers and "
        "consumers.";
};

}  // namespace glasslog::trace::kinds
