#pragma once

// What a simulated cluster consists of at the present time of its run. The stage is a little behind
// that time, so gestures are judged and written by these facts, and not by the picture.

#include "sim/run/run.hpp"

#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

namespace glasslog::gui::workshop {

// A group outlives its last member.
struct KnownGroup {
    std::string name;
    sim::LoadSpec first_member;
};

// Returns the consumer group or the share group of a load, or else null.
const std::string* group_of(const sim::LoadSpec& load);

bool is_producer(const sim::LoadSpec& load);
bool is_consumer(const sim::LoadSpec& load);

class Inventory {
public:
    // `written` is the scenario with which the run has begun.
    Inventory(sim::Run& run, const sim::Scenario& written);

    // Takes note of a step of a gesture, just before it runs.
    void note(const sim::Step& step);

    // Takes note of the loads that have been added or removed.
    void refresh();

    const sim::Scenario& setup() const { return run_.setup(); }

    // True for a topic or a load that a step has added.
    bool is_added(const std::string& name) const;

    const std::vector<KnownGroup>& groups() const { return groups_; }

    const KnownGroup* find_group(const std::string& name) const;

    // True for a server or a load that has not been removed.
    bool has_node(const std::string& name) const;

    NodeId id_of(const std::string& node) const;
    bool is_running(const std::string& node) const;
    bool is_paused(const std::string& node) const;
    int running_broker_count() const;

    // The number of replicas that __consumer_offsets has, or gets when it is created.
    int offsets_replica_count() const { return offsets_replica_count_; }

    // Returns the name of the fault with which a gesture has cut this link.
    std::optional<std::string> own_cut(const std::string& one, const std::string& other) const;

    // Like own_cut(), but also finds a named fault of a block that may have cut it.
    std::optional<std::string> cut_to_heal(const std::string& one, const std::string& other) const;

    std::string new_cut_label() const;

    // Returns the first of `usual` that is free, or else `prefix` with the lowest free number from
    // `first` on. No name is used twice in a run.
    std::string new_name(std::span<const char* const> usual, const char* prefix, int first) const;

private:
    bool is_taken(const std::string& name) const;

    sim::Run& run_;
    const sim::Scenario& written_;
    sim::Scenario planned_;  // with all that the blocks add, also in the future
    std::vector<KnownGroup> groups_;
    std::vector<sim::FaultStep> cuts_;  // by gestures, and not healed
    std::set<std::string> used_labels_;
    int offsets_replica_count_ = 1;
};

}  // namespace glasslog::gui::workshop
