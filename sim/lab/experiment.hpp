#pragma once

// All that a file for the election laboratory needs: what its rule is asked, what its properties
// see, and the Experiment that names them. Run the file with `glasslog sim lab FILE`, and see
// docs/tutorials/first-election-rule.md.
//
// The program carries this header, and loads what another compiler has made of it. So it includes
// no other header of Glasslog, and its types are plain values without pointers to the heap.

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <span>
#include <type_traits>

namespace glasslog::sim::lab {

inline constexpr int nobody = -1;   // in place of an id; the ids are 1, 2, 3, …
inline constexpr int unknown = -1;  // in place of an offset or an epoch

inline constexpr int nodes_max = 5;
inline constexpr int steps_max = 60;  // in one run; each step adds at most one record
inline constexpr int properties_max = 16;

// Ends the process with this message, which `glasslog sim lab` shows with the failed call.
[[noreturn]] inline void misuse(const char* format, int number) {
    std::fprintf(stderr, format, number);
    std::abort();
}

// A list with a fixed capacity, for range-based loops and the standard algorithms.
template <typename T, int capacity>
class List {
public:
    const T* begin() const { return items_.data(); }

    const T* end() const { return items_.data() + size_; }

    int size() const { return size_; }

    bool empty() const { return size_ == 0; }

    const T& operator[](int index) const {
        if (index < 0 || index >= size_) misuse("the list has no item with the index %d\n", index);
        return begin()[index];
    }

    bool contains(const T& wanted) const {
        for (const T& item : *this) {
            if (item == wanted) return true;
        }
        return false;
    }

    void push_back(const T& item) {
        if (size_ == capacity) misuse("the list is full with %d items\n", capacity);
        items_.data()[size_++] = item;
    }

private:
    std::array<T, static_cast<std::size_t>(capacity)> items_{};
    int size_ = 0;
};

// Clients write the records r1, r2, … Each leader of a quorum also opens its epoch with a record of
// its own, which has the number 0, and is printed as e1, e2, …
struct Record {
    int number;
    int epoch;  // in which a leader has appended it

    friend bool operator==(const Record&, const Record&) = default;
};

using Log = List<Record, steps_max + 1>;

// A broker with its copy of the partition, or a voter of the quorum.
struct Replica {
    int id = nobody;
    bool is_alive = false;     // It runs, and is not cut off.
    bool is_cut_off = false;   // It runs, but reaches nobody. Only a property sees this.
    bool is_leading = false;   // It believes that it leads, which may no longer be true.
    bool is_in_sync = false;   // It is in the partition's ISR.
    bool is_eligible = false;  // It has left an ISR that was then too small to commit (KIP-966).

    int log_end = unknown;     // the number of its records
    int last_epoch = unknown;  // the epoch of its last record
    Log log;

    // It knows that this many records are committed. A crash sets this back to 0: Kafka saves it
    // only every five seconds, and a run is shorter.
    int high_watermark = unknown;

    int rack = 0;  // from Experiment::racks
};

struct Replicas {
    List<Replica, nodes_max> replicas;  // in the order of their ids

    const Replica& replica(int id) const {
        if (id < 1 || id > replicas.size())
            misuse("no replica has the id %d; ids begin at 1, and -1 is `nobody`\n", id);
        return replicas[id - 1];
    }
};

// --- what a rule is asked

// The controller needs a leader for the partition, because it has lost its leader or still has no
// leader. It cannot ask a replica that is not alive, so the log of such a replica is `unknown`.
//
// When a broker starts again, the rule can be asked twice: as the broker registers, which ends its
// eligibility, and then, if nobody leads yet, as it becomes alive.
struct Election : Replicas {
    int epoch = 0;  // in which the winner will lead
    int last_leader = nobody;
    int min_in_sync = 0;        // min.insync.replicas
    int kafka_choice = nobody;  // what Kafka's rule answers
};

// A candidate asks a voter that is free to vote for it. The machine itself refuses a second vote in
// one epoch, and any vote in an epoch that is over.
struct Vote {
    struct Candidate {
        int id = nobody;
        int log_end = 0;
        int last_epoch = 0;
        int rack = 0;
    };

    struct Voter {
        int id = nobody;
        int log_end = 0;
        int last_epoch = 0;
        int high_watermark = 0;  // A restart sets it back to 0.
        int rack = 0;
    };

    Candidate candidate;
    Voter voter;
    int epoch = 0;             // in which the candidate wants to lead
    bool is_pre_vote = false;  // A candidate first asks whether it could win (KIP-996).
    bool raft_answer = false;  // what Raft's rule answers
};

// A rule with a second parameter, `RuleState& state`, has a clock and a memory. Each voter has its
// own, and the controller has one for each partition. The controller asks such a rule again with
// each heartbeat, for as long as it answers `nobody`.
struct RuleState {
    // It never runs backwards, but the clocks of two voters cannot be compared.
    std::int64_t now_ms = 0;

    // The rule may change these numbers. They are 0 at first, and after a restart of the voter.
    std::array<std::int64_t, 16> memory{};

    friend bool operator==(const RuleState&, const RuleState&) = default;
};

// Holds a function such as `bool rule(const Vote&)` or `bool rule(const Vote&, RuleState&)`.
template <typename Answer, typename Question>
class RuleFunction {
public:
    constexpr RuleFunction() = default;

    template <typename Function>
    constexpr RuleFunction(Function function) {  // NOLINT(google-explicit-constructor)
        if constexpr (std::is_convertible_v<Function, decltype(with_state_)> &&
                      !std::is_null_pointer_v<Function>) {
            with_state_ = function;
        } else {
            plain_ = function;
        }
    }

    explicit operator bool() const { return plain_ != nullptr || has_state(); }

    bool has_state() const { return with_state_ != nullptr; }

    Answer operator()(const Question& question, RuleState& state) const {
        return has_state() ? with_state_(question, state) : plain_(question);
    }

private:
    Answer (*plain_)(const Question&) = nullptr;
    Answer (*with_state_)(const Question&, RuleState&) = nullptr;
};

// --- what a property sees

// The whole truth between two steps, including the logs of replicas that are not alive.
struct Cluster : Replicas {
    int leader = nobody;       // the winner of the newest election, as long as it leads
    int last_leader = nobody;  // that winner, also afterwards
    int epoch = 0;             // the epoch of that election
    Log committed;             // every record that a leader has ever committed
};

// `holds` is called after every step, with the cluster before and after it.
struct OwnProperty {
    const char* name = nullptr;
    bool (*holds)(const Cluster& before, const Cluster& after) = nullptr;
};

// --- the experiment

// Runs the steps that a generator such as RapidCheck has drawn.
class Bench {
public:
    // Starts a new cluster, and returns false if these steps violate a property. Every number
    // stands for a step, and a step that is not possible is skipped, so every list is valid.
    virtual bool holds(std::span<const std::uint8_t> steps) = 0;

protected:
    ~Bench() = default;
};

// Rules and properties must depend only on their arguments, because runs are repeated.
struct Experiment {
    // Set at most one rule. Without one, Kafka's rule chooses the leader of a partition.
    RuleFunction<int, Election> choose_leader = {};  // returns an id, or `nobody` to wait
    RuleFunction<bool, Vote> grant_vote = {};

    // The racks of the nodes 1, 2, 3, …, such as {1, 1, 2}. Without one, a node's rack is its id.
    int racks[nodes_max] = {};

    OwnProperty properties[properties_max] = {};

    // If this is set, it replaces the laboratory's own search. It returns false if an assertion of
    // its own has failed, as rc::check() does, and it must call Bench::holds() every few seconds.
    bool (*search)(Bench&) = nullptr;
};

}  // namespace glasslog::sim::lab

// The file defines this constant, and the program looks it up by its name.
extern "C" const glasslog::sim::lab::Experiment my_experiment;
