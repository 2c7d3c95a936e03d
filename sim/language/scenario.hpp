#pragma once

// A parsed scenario: a cluster, its clients, the faults and other steps, and the expected results.
// scenario_parser.hpp parses the text, print() writes it. The grammar:
// docs/reference/scenario-language.md.

#include "core/base/time.hpp"
#include "sim/faults/crash_model.hpp"
#include "sim/language/chaos_lines.hpp"
#include "sim/language/claims.hpp"
#include "sim/language/condition_function.hpp"
#include "sim/language/extension.hpp"
#include "sim/language/steps.hpp"
#include "sim/world/config.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <variant>
#include <vector>

namespace glasslog::sim {

// The block runs at this time of the simulated world. The seed adds a delay of up to `spread`.
struct At {
    Duration time;
    Duration spread = {};
};

// The block runs this long after the previous block.
struct After {
    Duration time;
    Duration spread = {};
};

// As soon as the condition holds. If it does not hold within the given time, the scenario fails
// with the text of `fail`.
struct When {
    Condition condition;
    Duration within = Duration::seconds(30);
    std::string fail;
};

// Steps that run together. The blocks of a scenario run one after the other.
struct Block {
    std::variant<At, After, When> trigger;
    std::vector<Step> steps;
    TextPlace place;
};

// A step that does not belong to a block. It runs after all other events up to its time, so it
// cannot change them.
struct Branch {
    Duration time;
    Step step;
};

// --- the whole scenario

// The place of a lesson in the course. Both count from 1; 0: not in the course.
struct CoursePosition {
    std::int32_t session = 0;
    std::int32_t position = 0;
};

// Words that are appended to the line of a load or topic, or to the cluster line.
struct Change {
    std::string name;   // a load, a topic, or "cluster"
    std::string words;  // separated by one space

    bool operator==(const Change&) const = default;
};

// What the stage shows at first. Each layer adds to the one before it.
enum class StageLayer : std::uint8_t { records, replicas, protocol };

constexpr auto spellings(StageLayer) {
    return std::array{"records", "replicas", "protocol"};
}

// What the stage calls a node, a topic or a group. `pt` and `icon` may be empty.
struct Actor {
    std::string name;
    std::string en;
    std::string pt = {};
    std::string icon = {};
};

// A task for the hand-out of a lesson, with its answer. The Portuguese texts may be empty.
struct Homework {
    std::string task;
    std::string answer;
    std::string task_pt = {};
    std::string answer_pt = {};
};

struct Scenario {
    std::string title;
    std::string title_pt;
    std::string about;
    std::string about_pt;
    std::string task;  // what an exercise asks
    std::string task_pt;
    std::vector<Change> offers;  // in an exercise, a student chooses one of these changes
    CoursePosition course;
    std::string level;
    std::int32_t minutes = 0;
    std::string model = "keyed/1";
    std::uint64_t seed = 1;
    std::string twin_of;  // the title of the correct scenario, in one that must fail
    std::string mistake;  // a name from sim/mistakes, or ""
    std::string focus;    // what the GUI shows first: a partition, "orders-0", or "quorum"
    std::optional<StageLayer> stage;  // with it, the trace has the keys and values of all records
    std::vector<Actor> actors;
    std::vector<Actor> words;  // translate keys, values and other words; `name` equals `en`
    std::vector<Homework> homework;

    std::vector<std::string> brokers;
    std::vector<std::string> late_brokers;  // those `brokers` that a `restart` step starts
    std::vector<std::string> controllers;   // may name brokers; empty: b1 is the only controller
    bool is_combined = false;               // `controllers` are all the brokers
    bool is_quorum_static = false;          // the voters are in the files: kraft.version 0
    std::vector<std::string> ensemble;      // ZooKeeper servers
    Settings ensemble_configs;              // keys of zoo.cfg
    bool is_zookeeper_mode = false;         // if true, there are no `controllers`
    bool is_resumed = false;                // `end … resume`: the healed cluster gets new records
    std::int32_t reactors = 1;
    std::int32_t directories = 1;  // log directories per broker: data, data2, …
    std::string release;           // what all servers run at the start, "3.9"; empty: the newest
    std::string client_versions;   // Tuning::versions of the loads that have none
    Settings broker_configs;
    Latency latency = NetworkConfig{}.latency;
    DiskConfig disk;
    CrashModel crash_model;
    std::vector<TopicSpec> topics;
    std::vector<LoadSpec> loads;
    SecuritySpec security;
    std::vector<Chaos> chaos;
    std::vector<TimedFault> timed_faults;
    std::vector<FaultStep> frozen_faults;  // `chaos frozen`: they strike after `end at`
    bool has_gate = false;                 // `chaos strict`: no random fault may make the run wild
    bool is_always_strict = false;         // `always strict`: it counts as strict after any fault
    std::vector<Use> uses;
    Extensions extensions;  // what `uses` can name; set by the program, and not printed
    // Guests run commands, so a scenario has no host for them until its user has asked for that.
    GuestHostFactory guest_host = nullptr;
    std::span<const ConditionFunction> functions;  // what conditions can call; not printed

    // The members above include the changes. `unchanged_setup` is print_setup() without them, so
    // that a change can be removed from the printed scenario; it is empty if there are no changes.
    std::vector<Change> changes;
    std::string unchanged_setup;

    // Only steps set these (setup.hpp), so they are not printed.
    std::map<std::string, Settings> own_configs;  // by broker; they override broker_configs
    std::vector<std::string> removed_names;       // nodes and topics; no name is used twice
    std::vector<std::string> removed_groups;

    std::vector<Block> blocks;
    std::vector<Branch> branches;  // by time, then in the order of the text
    std::vector<Always> always;
    std::vector<Waiver> waivers;
    std::vector<Sometimes> sometimes;
    std::vector<Eventually> eventually;
    std::vector<Measure> measures;
    std::vector<Expect> expects;
    Duration end = Duration::seconds(10);
};

// The names of all servers: brokers, then separate controllers, in the order of their node ids.
std::vector<std::string> server_names(const Scenario& scenario);

// Returns the names of the brokers and controllers, followed by those of the ZooKeeper servers.
std::vector<std::string> all_server_names(const Scenario& scenario);

// True if the cluster has tiered storage.
bool has_store(const Scenario& scenario);

// The scenario as a file that parses to the same value.
std::string print(const Scenario& scenario);
std::string print(const Term& term);
std::string print(const Condition& condition);
std::string print(const Step& step);
std::string print(const Use& use);

// These print what follows the words `topic` and `load`.
std::string print(const TopicSpec& topic);
std::string print(const LoadSpec& load);

// Prints each setting as " key=value", with the value in quotes if it is not one word.
std::string print_settings(const Settings& settings);

// Prints a change, such as "p1 acks=all".
std::string print(const Change& change);

// The lines of the cluster, the network, the disks, the topics, the loads and their security.
std::string print_setup(const Scenario& scenario);

// The names of the nodes that the line can strike.
std::vector<std::string> targets_of(const Chaos& chaos, const Scenario& scenario);

}  // namespace glasslog::sim
