#pragma once

// Narrator: executes the steps of a lesson. They emit events, and have no effect on the cluster.

#include "sim/language/scenario.hpp"
#include "sim/world/world.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

class Narrator {
public:
    // Receives one line of narration. pt is empty if the scenario has no translation.
    using Listener = UniqueFunction<void(const std::string& en, const std::string& pt)>;

    // Returns the nodes that a name of the scenario refers to now.
    using FindNodes = UniqueFunction<std::vector<NodeId>(const std::string& name)>;

    Narrator(World& world, const Scenario& scenario, FindNodes find_nodes)
        : world_(world), scenario_(scenario), find_nodes_(std::move(find_nodes)) {}

    void on_line(Listener listener) { listener_ = std::move(listener); }

    // From now on, {NAME} in a text stands for the name of the node, or for the number. In a
    // staged scenario, that is the name which the stage shows.
    void define(const LetStep& let, std::int64_t value);

    void perform(const SayStep& step);

    // The window reads beats and notes from the scenario.
    void perform(const BeatStep& /*step*/) {}

    void perform(const NoteStep& /*step*/) {}

    void perform(const DrawStep& step);
    void perform(const AskStep& step);
    void perform(const RevealStep& step);
    void perform(const HighlightStep& step);
    void perform(const ShowStep& step);
    void perform(const TryStep& step);

private:
    void narrate(const std::string& en, const std::string& pt);

    World& world_;
    const Scenario& scenario_;
    FindNodes find_nodes_;
    Listener listener_;
    std::map<std::string, std::string> english_;  // "{C}": "Controller 2"
    std::map<std::string, std::string> portuguese_;
    std::optional<AskStep> question_;  // the question whose answer is not revealed yet
};

}  // namespace glasslog::sim
