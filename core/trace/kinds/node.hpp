#pragma once

// The processes of a run, and their log lines. kind.hpp explains the declarations.

#include "core/trace/kinds/kind.hpp"

namespace glasslog::trace {

enum class NodeRole : std::uint8_t {
    broker,
    controller,
    zookeeper,
    producer,
    consumer,
    admin,
    client,
    connector,
    job,
    registry,
    resource,
    guest
};

constexpr auto spellings(NodeRole) {
    return std::array{tr_later("broker"),
                      tr_later("controller"),
                      "zookeeper",
                      tr_later("producer"),
                      tr_later("consumer"),
                      tr_later("admin"),
                      tr_later("client"),
                      tr_later("connector"),
                      tr_later("job"),
                      tr_later("registry"),
                      tr_later("resource"),
                      tr_later("guest")};
}

inline bool is_server(const Word<NodeRole>& role) {
    return role.is_one_of(NodeRole::broker, NodeRole::controller, NodeRole::zookeeper);
}

enum class CrashSort : std::uint8_t { process, power };

constexpr auto spellings(CrashSort) {
    return std::array{"process", "power"};
}

}  // namespace glasslog::trace

namespace glasslog::trace::kinds {

struct NodeStarted {
    static constexpr KindFacts kind{1, "node_started", Level::state};
    static constexpr auto about =
        "A process has started or restarted. `name` is how pictures call it, such as `b1`.";

    std::string name;
    Word<NodeRole> role;
    std::int32_t reactors = 0;

    Sentence sentence() const { return tr_later("starts"); }

    static void walk(auto& self, auto& w) {
        w.field("name", self.name);
        w.field("role", self.role);
        w.field("reactors", self.reactors);
    }
};

struct NodeCrashed {
    static constexpr KindFacts kind{2, "node_crashed", Level::state};
    static constexpr auto about =
        "A process has died. If only the `process` dies, the page cache survives. If the `power` "
        "fails, data that was not synced can be lost or torn.";

    Word<CrashSort> how;

    Sentence sentence() const {
        return how == CrashSort::power ? tr_later("goes down: power loss")
                                       : tr_later("goes down: process crash");
    }

    static void walk(auto& self, auto& w) { w.field("how", self.how); }
};

struct NodeStopped {
    static constexpr KindFacts kind{3, "node_stopped", Level::state};
    static constexpr auto about = "A process has shut down cleanly.";

    Sentence sentence() const { return tr_later("stops (clean shutdown)"); }

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

struct NodePaused {
    static constexpr KindFacts kind{4, "node_paused", Level::state};
    static constexpr auto about = "A process is paused. Its sockets stay open, and nothing runs.";

    Sentence sentence() const { return tr_later("is paused"); }

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

struct NodeResumed {
    static constexpr KindFacts kind{5, "node_resumed", Level::state};
    static constexpr auto about = "A process continues after a pause.";

    Sentence sentence() const { return tr_later("resumes"); }

    static void walk(auto& /*self*/, auto& /*w*/) {}
};

struct ClockJumped {
    static constexpr KindFacts kind{6, "clock_jumped", Level::state};
    static constexpr auto about =
        "The wall clock has jumped, forward if `by_ns` is positive. From here on it drifts by "
        "`drift_ppm`.";

    std::int64_t by_ns = 0;
    std::int32_t drift_ppm = 0;

    Sentence sentence() const {
        return tr_later("clock jumps by {by_ns} ns, drift {drift_ppm} ppm");
    }

    static void walk(auto& self, auto& w) {
        w.field("by_ns", self.by_ns);
        w.field("drift_ppm", self.drift_ppm);
    }
};

struct LogLine {
    static constexpr KindFacts kind{160, "log_line", Level::log};
    static constexpr auto about =
        "A line of the node's log. `level` is 0 for debug, 1 for info, 2 for a warning and 3 for "
        "an error. `room` is the component that logs, such as `rpc`.";

    std::int8_t level = 0;
    std::string room;
    std::string text;

    Sentence sentence() const { return tr_later("{text}"); }

    static void walk(auto& self, auto& w) {
        w.field("level", self.level);
        w.field("room", self.room);
        w.field("text", self.text);
    }
};

struct NodeKinds : KindList<NodeStarted,
                            NodeCrashed,
                            NodeStopped,
                            NodePaused,
                            NodeResumed,
                            ClockJumped,
                            LogLine> {
    static constexpr auto title = "Nodes";
    static constexpr auto about = "Clients of the simulator are nodes too.";
};

}  // namespace glasslog::trace::kinds
