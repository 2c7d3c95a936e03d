#pragma once

// Coordinator: the machine for the transactional ids of one partition of __transaction_state. A
// step returns at most one record, and replay() applies it when the log has accepted it. A response
// is sent when the log is committed up to its end. Sources: KIP-98, KIP-360, KIP-664, KIP-890;
// docs/explanation/transactions.md.

#include "core/coordinator/group/machine/deadlines.hpp"
#include "core/coordinator/transaction/machine/options.hpp"
#include "core/coordinator/transaction/machine/requests.hpp"
#include "core/metadata/image/image.hpp"

#include <deque>

namespace glasslog::coordinator::transaction {

// What a step reads besides the state.
struct Context {
    Instant now;
    WallTime wall;
    const metadata::Image& image;
};

// The finalized level of transaction.version.
std::int16_t feature_level(const metadata::Image& image);

struct Outcome {
    Response response;
    std::optional<Record> record;
};

// The control records that end a transaction.
struct Markers {
    std::string id;
    Producer producer;
    bool commits = false;
    std::int16_t client_version = 0;
    Partitions partitions;
};

// A transactional id. Only `stored` survives a change of the coordinator.
struct Entry {
    Transaction stored;
    std::optional<Producer> replaced;    // see Record
    std::optional<Partitions> unmarked;  // from the commit of the decision to the completion
};

// An estimate of the memory of an entry.
std::int64_t bytes_of(const std::string& id, const Transaction& stored);

struct State {
    std::map<std::string, Entry> entries;
    std::deque<std::pair<Offset, std::string>> uncommitted;  // decisions, by offset
    Deadlines<std::string> timers;                           // timeout, completion or expiry
    std::int64_t memory_bytes = 0;                           // an estimate
};

class Coordinator {
public:
    explicit Coordinator(const Options& options) : options_(options) {}

    // Takes over a transactional id from the log. position: not before that of its record.
    void load(const Record& record, Offset position, const Context& context);

    Outcome handle(const Request& request, const Context& context) const;

    // Handles one timer that is due. If the record is not replayed, the timer fires again.
    std::optional<Record> on_timer(const Context& context);

    void replay(const Record& record, Offset position, const Context& context);

    // The log is committed below `end`. Returns the markers to send, each once.
    std::vector<Markers> on_committed(Offset end, Instant now);

    // These partitions have their marker, or need none. Each is reported once.
    void on_marked(const std::string& id, const Partitions& partitions, Instant now);

    Instant wake_at() const { return state_.timers.next(); }

    const State& state() const { return state_; }

private:
    Options options_;
    State state_;
};

// Both return the name of a violated invariant, or nullopt.
std::optional<std::string_view> check_invariants(const State& state);
std::optional<std::string_view> check_step(const State& before, const State& after);

}  // namespace glasslog::coordinator::transaction
