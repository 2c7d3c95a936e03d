#pragma once

// The conditions and steps of a parsed scenario. The grammar: docs/reference/scenario-language.md.

#include "core/base/time.hpp"
#include "core/trace/kinds/stage_detail.hpp"
#include "sim/faults/fault_kind.hpp"
#include "sim/language/admin_steps.hpp"
#include "sim/language/loads.hpp"
#include "sim/language/security.hpp"
#include "sim/language/zookeeper_loads.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace glasslog::sim {

// --- conditions

struct Number {
    std::int64_t value = 0;
};

// The name of a `let` or a node.
struct Name {
    std::string name;
    TextPlace place;
};

// log-end(orders-0), lost(p1), …; see condition_function.hpp.
struct Call {
    std::string function;
    std::string argument;
    TextPlace place;
    std::string text = {};  // the second argument of a function of a guest
};

using Term = std::variant<Number, Name, Call>;

enum class Relation : std::uint8_t { equal, unequal, less, at_most, more, at_least, in, not_in };

// The right side is a set after `in` and `not in`, and if an ISR is compared with nodes.
struct Comparison {
    Term left;
    Relation relation = Relation::equal;
    Term right;
    std::vector<Term> set;  // in place of `right`
};

// All comparisons must hold.
using Condition = std::vector<Comparison>;

// --- steps

// Narration; pt may be empty.
struct SayStep {
    std::string en;
    std::string pt;
};

// A short title for the stop of a lesson; pt may be empty.
struct BeatStep {
    std::string en;
    std::string pt;
};

// What a speaker can add at this stop, for the notes of a slide; pt may be empty.
struct NoteStep {
    std::string en;
    std::string pt;
};

// The details that the stage draws, or hides, from now on.
struct DrawStep {
    std::vector<trace::StageDetail> details;
    bool is_drawn = true;
};

// A question in one language.
struct Question {
    std::string text;
    std::vector<std::string> choices;
};

// A question that the run will answer; pt may be empty.
struct AskStep {
    Question en;
    Question pt;
    std::size_t right = 0;  // the index of a choice
};

// The run has answered the last question.
struct RevealStep {};

enum class HighlightKind : std::uint8_t { node, log, high_watermark, last_stable, group, znode };

// `name` refers to a node as in FaultStep, to a partition, or to a group.
struct Highlight {
    HighlightKind kind = HighlightKind::node;
    std::string name;
};

// What the narration of the block is about.
struct HighlightStep {
    std::vector<Highlight> targets;
};

// The panes that the GUI shows from now on.
struct ShowStep {
    std::vector<std::string> panes;
};

// What to try after the lesson; pt may be empty.
struct TryStep {
    std::string en;
    std::string pt;
};

// A fault of the catalogue. Its nodes are resolved when the step runs: "b1", "controller",
// "leader(orders-0)", "others", or "{L}" of a let.
struct FaultStep {
    const FaultKind* kind = nullptr;
    std::vector<std::string> nodes = {};     // as many as kind->nodes says
    std::vector<FaultArgument> values = {};  // one for each of kind->parameters
    std::optional<Duration> lasting = {};    // `for 2s`
    std::string label = {};                  // `as split`
    TextPlace place = {};
};

struct HealStep {
    std::string label;
    TextPlace place;
};

// Gives a name to a value. A name can be set once.
struct LetStep {
    std::string name;
    Term value;
    TextPlace place;
};

// The condition must hold when the step runs.
struct CheckStep {
    Condition condition;
    TextPlace place;
};

// Requests the feature levels of the newest release.
struct FinalizeStep {};

// Deletes a topic and creates it again.
struct RecreateStep {
    std::string topic;
};

// Increases the number of partitions of a topic to `partitions`.
struct GrowStep {
    std::string topic;
    std::int32_t partitions = 0;
};

// Changes configurations of a topic.
struct SetTopicStep {
    std::string topic;
    Settings configs;
};

// Changes options of a load, also after its restarts. load_options.hpp has the options.
struct SetLoadStep {
    std::string load;
    Settings options;
};

// Changes settings of one broker or, if `broker` is empty, of all servers.
struct SetBrokerStep {
    std::string broker;
    Settings configs;
};

struct AddBrokerStep {
    std::string name;
};

struct AddTopicStep {
    TopicSpec topic;
};

struct AddLoadStep {
    LoadSpec load;
};

// Removes a server or a load, a topic with its loads, or a group with its members.
struct RemoveStep {
    enum class What : std::uint8_t { node, topic, group };

    What what = What::node;
    std::string name;
};

// Gives one record to a producer. Without both fields, it is the next record of its load line.
// Otherwise it has a key only if `key` is not empty, and by default the next value of that line.
struct SendStep {
    std::string producer;
    std::optional<std::string> key = {};
    std::optional<std::string> value = {};
};

// Gives each partition this many replicas, and spreads replicas and leaders over the running
// brokers.
struct SpreadStep {
    std::string topic;
    std::int32_t replicas = 1;
};

// Sets the offset that a group reads next.
struct SeekStep {
    std::string group;
    std::string topic;
    std::int32_t partition = 0;
    std::int64_t offset = 0;
};

// Moves a partition. brokers: its new replicas, the preferred leader first; nodes as in FaultStep.
struct ReassignStep {
    std::string partition;
    std::vector<std::string> brokers;
    TextPlace place;
};

using Step = std::variant<SayStep,
                          BeatStep,
                          NoteStep,
                          DrawStep,
                          AskStep,
                          RevealStep,
                          HighlightStep,
                          ShowStep,
                          TryStep,
                          FaultStep,
                          FinalizeStep,
                          RecreateStep,
                          GrowStep,
                          SetTopicStep,
                          SetLoadStep,
                          SetBrokerStep,
                          AddBrokerStep,
                          AddTopicStep,
                          AddLoadStep,
                          RemoveStep,
                          SendStep,
                          SpreadStep,
                          SeekStep,
                          ReassignStep,
                          AdminStep,
                          ZnodeStep,
                          AclStep,
                          HealStep,
                          LetStep,
                          CheckStep>;

}  // namespace glasslog::sim
