#pragma once

// A parsed scenario: a cluster, its clients, the faults and other steps, and the expected results.
// scenario_parser.hpp parses the text, print() writes it. The grammar:
// docs/reference/scenario-language.md.

#include "core/base/time.hpp"
#include "sim/faults/crash_model.hpp"
#include "sim/language/chaos_lines.hpp"
#include "sim/language/claims.hpp"
#include "sim/language/condition_function.hpp"
#include "sim/language/ecosystem_loads.hpp"
#include "sim/language/extension.hpp"
#include "sim/language/steps.hpp"
#include "sim/language/worker_load.hpp"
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

// The block runs at this time of the simulated world.
struct At {
    Duration time;
};

// The block runs this long after the previous block.
struct After {
    Duration time;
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

// --- the cluster and its clients

struct TopicSpec {
    std::string name;
    std::int32_t partitions = 1;
    std::int32_t replicas = 1;
    Settings configs;
};

// The options of a load that writes in transactions.
struct TransactionOptions {
    std::string id;                // empty: the name of the load
    std::int64_t abort_every = 0;  // each such transaction is aborted; 0: none
    Duration hold;                 // between the last record and the end
    Duration timeout = Duration::seconds(60);
    bool keeps_epoch = false;  // client::EpochRenewal::never
};

struct ProduceLoad {
    std::int64_t rate_per_second = 100;
    std::optional<Duration> every;  // the time between two records, in place of the rate
    std::int64_t size_bytes = 100;
    std::string acks = "all";
    bool is_idempotent = false;
    bool is_keyed = false;              // each record has its number as key
    std::string key;                    // one key for all records; empty: see is_keyed
    std::int64_t key_count = 0;         // the keys k0, k1, … are used in turn; 0: see key
    std::int64_t delete_every = 0;      // each such record is a tombstone; 0: none
    std::optional<std::int64_t> count;  // none: until the end
    std::int64_t in_flight_count = 0;   // batches of a partition; 0: the default of the client
    Duration linger = Duration::milliseconds(5);
    Duration request_timeout = Duration::seconds(30);
    bool starts_later = false;             // by a `restart` step
    std::int64_t transaction_records = 0;  // in each transaction; 0: no transactions
    TransactionOptions transactions;
    SchemaUse schema;

    // The time between two records.
    Duration gap() const {
        return every.value_or(Duration::nanoseconds(1'000'000'000 / rate_per_second));
    }
};

// is_repeating: starts at the earliest record again after a restart, like an application that does
// not store its position with its results.
struct ConsumeLoad {
    bool is_repeating = false;
    bool is_read_committed = false;
    Duration request_timeout = Duration::seconds(30);
    SchemaUse schema;
};

// An application in a consumer group: it polls, processes the records one by one, and commits.
struct MemberLoad {
    std::string group;
    std::string protocol = "classic";  // or "consumer", "streams"
    std::string assignor;              // empty: the default of the protocol
    std::string commit = "after";      // or "before" the processing, "auto", "never"
    std::string from = "earliest";     // or "latest": auto.offset.reset
    std::int64_t poll_records_max = 10;
    Duration work;                                       // for each record
    Duration session_timeout = Duration::seconds(45);    // classic only
    Duration heartbeat_interval = Duration::seconds(3);  // classic only
    Duration poll_interval_max = Duration::seconds(300);
    Duration request_timeout = Duration::seconds(30);
    Duration fetch_wait_max = Duration::milliseconds(500);
    bool is_static = false;     // its name is its group.instance.id
    bool starts_later = false;  // by a `restart` step
    bool is_read_committed = false;
    std::string output;  // the topic that it writes to, exactly once; may be empty
    TransactionOptions transactions;
    std::string process = {};  // streams only: its process id; empty: its name
};

// Creates topics during the run: a1-0, a1-1, …, each requested once.
struct TopicsLoad {
    std::int64_t rate_per_second = 5;
    std::int64_t partitions = 1;
    std::optional<std::int64_t> count;  // none: until the end
};

// Changes the voters of the quorum: removes a random voter, and adds it again.
struct VotersLoad {
    Duration every = Duration::seconds(1);
};

// Sends a read right behind each write, on the same connection.
struct PipelineLoad {
    Duration every = Duration::seconds(1);
};

// Gives partitions of a topic other replicas, cancels such changes, and elects preferred leaders.
struct ReassignLoad {
    Duration every = Duration::seconds(1);
};

// How the trace shows the value of a record (sim/history/values.hpp): never, as "7", or as "p1/7".
enum class TracedValues : std::uint8_t { none, numbers, names };

struct LoadSpec {
    std::string client;
    std::string topic;  // empty for `topics` and `voters`
    std::variant<ProduceLoad,
                 ConsumeLoad,
                 MemberLoad,
                 WorkerLoad,
                 TopicsLoad,
                 VotersLoad,
                 ReassignLoad,
                 PipelineLoad,
                 SourceLoad,
                 JobLoad,
                 RegistryLoad,
                 SessionLoad,
                 ResourceLoad>
        work;
    TextPlace place;
    TracedValues values = TracedValues::none;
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

    std::vector<std::string> brokers;
    std::vector<std::string> late_brokers;  // those `brokers` that a `restart` step starts
    std::vector<std::string> controllers;   // empty: b1 is the only controller
    bool is_combined = false;               // `controllers` are the brokers
    std::vector<std::string> ensemble;      // ZooKeeper servers
    Settings ensemble_configs;              // keys of zoo.cfg
    bool is_zookeeper_mode = false;         // if true, there are no `controllers`
    std::int32_t reactors = 1;
    std::int32_t directories = 1;  // log directories per broker: data, data2, …
    std::string release;           // what all servers run at the start, "3.9"; empty: the newest
    Settings broker_configs;
    Latency latency = NetworkConfig{}.latency;
    DiskConfig disk;
    CrashModel crash_model;
    std::vector<TopicSpec> topics;
    std::vector<LoadSpec> loads;
    SecuritySpec security;
    std::vector<Chaos> chaos;
    std::vector<TimedFault> timed_faults;
    std::vector<Use> uses;
    Extensions extensions;  // what `uses` can name; set by the program, and not printed
    std::span<const ConditionFunction> functions;  // what conditions can call; not printed

    // The members above include the changes. `unchanged_setup` is print_setup() without them, so
    // that a change can be removed from the printed scenario; it is empty if there are no changes.
    std::vector<Change> changes;
    std::string unchanged_setup;

    std::vector<Block> blocks;
    std::vector<Branch> branches;  // by time, then in the order of the text
    std::vector<Always> always;
    std::vector<Sometimes> sometimes;
    std::vector<Eventually> eventually;
    std::vector<Expect> expects;
    Duration end = Duration::seconds(10);
};

// The names of all servers: brokers, then separate controllers, in the order of their node ids.
std::vector<std::string> server_names(const Scenario& scenario);

// Returns the names of the brokers and controllers, followed by those of the ZooKeeper servers.
std::vector<std::string> all_server_names(const Scenario& scenario);

// True if these configurations of a topic set a limit for its old records.
bool has_retention(const Settings& configs);
bool has_compaction(const Settings& configs);

// True if the cluster has tiered storage.
bool has_store(const Scenario& scenario);

// The scenario as a file that parses to the same value.
std::string print(const Scenario& scenario);
std::string print(const Term& term);
std::string print(const Condition& condition);
std::string print(const Step& step);
std::string print(const Use& use);

// Prints a change, such as "p1 acks=all".
std::string print(const Change& change);

// The lines of the cluster, the network, the disks, the topics, the loads and their security.
std::string print_setup(const Scenario& scenario);

// The names of the nodes that the line can strike.
std::vector<std::string> targets_of(const Chaos& chaos, const Scenario& scenario);

}  // namespace glasslog::sim
