#pragma once

// Coordinator: the machine for the transactional ids of one partition of __transaction_state. It
// decides whether each transaction commits or aborts, and has that decision copied into the
// transaction's partitions as markers. A step returns at most one record, and replay() applies it
// when the log has accepted it. A response is sent when the log is committed up to its end.
//
//   InitProducer     AddPartitions     commit                  all markers
//   ──────────> empty ──────> ongoing ───────> prepare_commit ────────────> complete_commit
//                                └───────────> prepare_abort ─────────────> complete_abort
//                             abort, timeout, or InitProducer
//
// The two complete phases behave like `empty`: the next transaction starts from them, or the id
// expires. An abort that raises the epoch (KIP-890) is also possible in these three phases.
//
// It must never happen that a transaction commits in one partition, and aborts or stays open in
// another; or that a producer commits after its replacement has got an epoch. These rules prevent
// it:
// - A transaction remembers each partition before the producer may write to it (add).
// - A decision is final. No request and no timeout changes a prepared transaction (successor).
// - Markers are sent only when the decision is committed (on_committed).
// - A transaction is complete only when all its markers are written (on_marked), and a new
//   coordinator sends them all again (load).
// - A new producer or a timeout raises the epoch (with_next_epoch), and requests with another epoch
//   change no transaction (check_producer).
//
// Sources: KIP-98, KIP-360, KIP-664, KIP-890; docs/explanation/transactions.md.

#include "core/base/deadlines.hpp"
#include "core/base/tenants.hpp"
#include "core/coordinator/transaction/machine/options.hpp"
#include "core/coordinator/transaction/machine/requests.hpp"
#include "core/metadata/image/image.hpp"

#include <algorithm>
#include <deque>
#include <tuple>

namespace glasslog::coordinator::transaction {

// What a step reads besides the state.
struct Context {
    Instant now;
    WallTime wall;
    const metadata::Image& image;
};

// Returns the finalized level of transaction.version, or 0 if the cluster has not set it.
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

// The state of a transactional id. Only `stored` survives a change of the coordinator.
struct Entry {
    Transaction stored;
    std::optional<Producer> replaced;    // as in the Record that stored it
    std::optional<Partitions> unmarked;  // markers still due, once the decision is committed
    std::string tenant = {};             // empty if Kafka has written its last record
};

// Estimates the memory of an entry.
std::int64_t bytes_of(const std::string& id, const Transaction& stored);

struct State {
    std::map<std::string, Entry> entries;
    std::deque<std::pair<Offset, std::string>> uncommitted;  // decisions, by offset
    Deadlines<std::string> timers;                           // timeout, completion or expiry
    TenantLedger memory;                                     // in bytes; an estimate

    // The ids between transactions, by tenant and by the time of their last record.
    std::set<std::tuple<std::string, WallTime, std::string>> idle;
    std::int64_t owed_bytes = 0;  // idle ids are evicted for this much of new ones
    Instant evict_at = Instant::never();
};

class Coordinator {
public:
    explicit Coordinator(const Options& options) : options_(options) {}

    // Takes over a transactional id from the log. `position` is the offset of its record, or a
    // later one.
    void load(const Record& record, Offset position, const Context& context);

    // Changes nothing. The response is valid only if the record, if there is one, is appended.
    Outcome handle(const Request& request, const Context& context) const;

    // Handles one timer that is due. If the record is not replayed, the timer fires again.
    std::optional<Record> on_timer(const Context& context);

    // Applies a record that the log has accepted at the offset `position`.
    void replay(const Record& record, Offset position, const Context& context);

    // The log is committed below `end`. Returns the markers to send, each once.
    std::vector<Markers> on_committed(Offset end, Instant now);

    // These partitions have committed their marker, or need none. Each must be reported once.
    void on_marked(const std::string& id, const Partitions& partitions, Instant now);

    Instant wake_at() const { return std::min(state_.timers.next(), state_.evict_at); }

    const State& state() const { return state_; }

private:
    void apply(const Record& record, Offset position, const Context& context);
    void store(const Record& record);
    void settle_eviction(const Record& record, Instant now);

    Options options_;
    State state_;
};

// Both return the name of a violated invariant, or nullopt.
std::optional<std::string_view> check_invariants(const State& state);
std::optional<std::string_view> check_step(const State& before, const State& after);

// Like check_invariants(), for the rule that holds only if the controller never repeats an id.
std::optional<std::string_view> check_producer_ids(const State& state);

}  // namespace glasslog::coordinator::transaction
