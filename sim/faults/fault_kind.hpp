#pragma once

// The catalogue of faults. One row of fault_table.cpp says all about a fault: how a scenario writes
// it, what it needs, what carries it out and how it ends. The parser, the printer, the step runner,
// chaos, `glasslog up --scenario`, the window's menu and docs/reference/faults.md derive from these
// rows.

#include "core/trace/kinds/scenario.hpp"
#include "sim/faults/fault.hpp"
#include "sim/faults/file_kinds.hpp"

#include <array>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace glasslog::sim {

using trace::FaultSort;

// One argument of a fault. std::monostate stands for an optional argument that was left out.
using FaultArgument = std::
    variant<std::monostate, NodeId, std::int64_t, Duration, std::string, CrashModel, FileChoice>;

// What a fault strikes. The world hands a fault of the network, a disk, a clock or the store to
// that device.
enum class FaultPart : std::uint8_t {
    process,
    network,
    disk,
    server,
    clock,
    store,
    security,
    code
};

// The nodes that follow the name of a fault.
enum class FaultNodes : std::uint8_t {
    none,       // dead-store
    one,        // crash p1
    server,     // wipe b1: a broker, a controller or a ZooKeeper server
    link,       // cut b1 | p1
    direction,  // half-open b1 -> p1
};

// The word that stands for all other nodes.
inline constexpr const char* other_nodes_word = "others";

// Which of two nodes may be `others`.
enum class OthersAllowed : std::uint8_t { never, second, either };

// One argument after the nodes, such as "by 5ms" or "x10".
struct FaultParameter {
    enum class Type : std::uint8_t {
        absent,  // an unused entry of FaultKind::parameters
        number,
        time,
        signed_time,
        path,       // a string that begins with a log directory
        file,       // a path, or a FileChoice
        directory,  // a string that is a log directory
        release,    // a string such as "4.0"
        crash_model,
        word,  // one of `words`; the value is its index
    };

    std::string_view keyword = {};  // precedes the value, and may be empty
    Type type = Type::absent;
    bool is_optional = false;

    // A number is written between `prefix` and `suffix`, and lies in [low, high].
    std::string_view prefix = {};
    std::string_view suffix = {};
    std::int64_t low = 0;
    std::int64_t high = INT64_MAX;
    std::vector<std::string> (*words)() = nullptr;

    // What drawn_values() chooses from: the size of a number, or of a time in milliseconds. Without
    // a range it keeps the value of FaultKind::in_chaos. Without `drawn_words` it takes any word.
    std::int64_t drawn_low = 0;
    std::int64_t drawn_high = 0;
    std::span<const std::string_view> drawn_words = {};
};

// The state in which the first node must be. Otherwise `glasslog sim trace serve` skips the
// command.
enum class NodeNeed : std::uint8_t {
    nothing,
    running,
    running_not_stopping,
    running_not_paused,
    paused,
    down,
    running_or_unsynced,
};

// What the `security` line of the scenario must turn on.
enum class SecurityNeed : std::uint8_t { nothing, any_line, tls, acls };

// Converts the arguments of a fault to its struct in fault.hpp, and recognizes that struct.
struct WorldFault {
    Fault (*make)(std::span<const FaultArgument> arguments) = nullptr;
    bool (*is)(const Fault& fault) = nullptr;
};

// What carries out a fault. StepRunner::carry_out() has a case for each.
enum class FaultOperation : std::uint8_t {
    inject_into_world,
    stop,
    resume,
    upgrade,
    clone,
    wipe,
    backup,
    restore,
    move_replicas,
    attack,  // ScenarioSecurity chooses the attack by FaultKind::sort
    change_acl,
};

// What happens after `for TIME`, or at `heal NAME`.
enum class FaultEnding : std::uint8_t {
    nothing,  // the fault is over at once, or permanent
    healing,
    restart,    // the process starts again, unless it is running
    disarming,  // a trigger is healed, and then the process starts again, unless it is running
};

// The worst that a fault does to a broker. The fault budget decides by it.
enum class FaultHarm : std::uint8_t {
    none,
    unclean_end,
    offline_partitions,  // they are offline for a while, or until a restart, which may be unclean
    data_loss,
};

// What `glasslog up --scenario` does to real processes and connections.
enum class RealFault : std::uint8_t { none, kill, stop, start, pause, resume, cut, delay, reset };

// One row of the catalogue.
struct FaultKind {
    std::string_view name;
    std::string_view brief = {};    // a few words for translators; %1 and %2 are its nodes
    std::string_view alias = {};    // another spelling, which is accepted but never printed
    std::string_view keyword = {};  // begins the step instead of `name`, if two kinds share a word
    FaultPart part = FaultPart::process;
    std::string_view about = {};  // whole sentences in Markdown
    FaultNodes nodes = FaultNodes::one;
    OthersAllowed others = OthersAllowed::second;
    std::array<FaultParameter, 3> parameters = {};
    std::string_view example = {};  // a whole step, as it is printed
    NodeNeed needs = NodeNeed::nothing;
    SecurityNeed security = SecurityNeed::nothing;
    WorldFault world = {};
    FaultOperation operation = FaultOperation::inject_into_world;
    FaultEnding ends_by = FaultEnding::healing;
    Duration lasts = {};  // applies to a step without `for`; zero means until it is healed
    FaultHarm harm = FaultHarm::none;
    bool is_outlived = false;        // the partitions return by themselves when it is healed
    const char* in_chaos = nullptr;  // the parameters that chaos uses; null if it cannot choose it
    RealFault real = RealFault::none;
    FaultSort sort = FaultSort::other;  // for readers of the trace

    std::string_view first_word() const { return keyword.empty() ? name : keyword; }

    // A broker gets over all other errors of its disk by itself, or ends.
    bool needs_restart() const { return harm == FaultHarm::offline_partitions && !is_outlived; }

    bool has_two_nodes() const {
        return nodes == FaultNodes::link || nodes == FaultNodes::direction;
    }

    // A word selects what the fault strikes, so with a fixed one, chaos would test only that.
    bool is_always_varied() const { return parameters.front().type == FaultParameter::Type::word; }

    // Its first parameter is the file, and the seed chooses what the step leaves open.
    bool is_damage() const { return parameters.front().type == FaultParameter::Type::file; }

    // The world counts the effects of its own faults only.
    bool is_in_world() const { return operation == FaultOperation::inject_into_world; }
};

// Returns all rows, in the order of the reference page.
std::span<const FaultKind> fault_kinds();

// Returns the row with this name or alias, or null.
const FaultKind* find_fault_kind(std::string_view name);

// Returns the first row that makes this struct, or that has this operation.
const FaultKind& kind_of(const Fault& fault);
const FaultKind& kind_of(FaultOperation operation);

// Returns the name under which a report lists the effects of this kind: `crash` for `bounce`.
std::string_view reported_name(const FaultKind& kind);

// Returns true if the fault lasts until it is healed.
bool heals(const Fault& fault);

// Returns the nodes that the fault names, at most two. no_node stands for all others.
std::vector<NodeId> nodes_of(const Fault& fault);

// Returns the path of the file that the fault damages, or an empty string for any other fault.
std::string damaged_path_of(const Fault& fault);

// Returns the fault as a scenario writes it: "slow-link b1 | p1 by 5ms". `nodes` has at least as
// many names as the kind needs, and `values` belong to its parameters.
std::string fault_step_text(const FaultKind& kind,
                            std::span<const std::string> nodes,
                            std::span<const FaultArgument> values);

// Returns the trace event for the beginning of a fault. `arguments` are its nodes and then the
// values of its parameters, and names[i] is the name of node i + 1.
trace::kinds::FaultInjected fault_event(const FaultKind& kind,
                                        std::span<const FaultArgument> arguments,
                                        const std::vector<std::string>& names);
trace::kinds::FaultInjected fault_event(const Fault& fault, const std::vector<std::string>& names);

// Returns the trace event for the end of the fault that began with this one.
trace::kinds::FaultInjected healing_event(trace::kinds::FaultInjected beginning);

}  // namespace glasslog::sim
