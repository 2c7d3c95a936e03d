#pragma once

// TransactionHistory: the transactions of each client as the application sees them, and which
// consumers have received their records. A part of the History.

#include "core/base/unique_function.hpp"
#include "core/client/cluster_view.hpp"
#include "sim/specification/evidence.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

// open: no commit was requested, so it cannot be committed. in_doubt: a commit had no result.
enum class TransactionOutcome : std::uint8_t { open, in_doubt, committed, aborted };

// A record that a transaction has processed.
struct TransactionInput {
    client::TopicPartition partition;
    Offset offset;

    friend auto operator<=>(const TransactionInput&, const TransactionInput&) = default;
};

// Moments are numbers that grow with each entry of the history; 0: it has not happened.
struct ClientTransaction {
    std::int64_t first = 0;  // it has the client's records [first, end)
    std::int64_t end = 0;
    TransactionOutcome outcome = TransactionOutcome::open;
    std::uint64_t initialized_at = 0;  // when its producer was initialized
    std::uint64_t commit_requested_at = 0;
    std::vector<TransactionInput> inputs;
    std::map<std::string, std::int64_t> received;  // the number of records, by consumer
    std::string isolated_reader;                   // the first one with read_committed

    // A request without a response can pass from this transaction into a later one, or from an
    // earlier one into this. Before KIP-890, they all have the same epoch (KAFKA-17754).
    bool has_stale_requests = false;
};

// The InitProducerId of one producer took effect between these moments.
struct Initialization {
    std::uint64_t requested_at = 0;
    std::uint64_t completed_at = 0;
};

// A read_committed consumer has received a record that it must not see.
struct WrongRead {
    Evidence evidence;
    std::int64_t number = 0;  // the first record of the transaction
};

// A load with a transactional id. It has a new producer after each restart.
struct TransactionalClient {
    std::string transactional_id;
    std::string group;                       // consumes its inputs; empty without inputs
    std::string topic;                       // gets its records
    client::TopicPartition coordinator_log;  // its partition of __transaction_state
    bool has_stale_requests = false;         // applies to its next transactions
    std::uint64_t expired_at = 0;  // when the coordinator last forgot its transactional id
    std::vector<Initialization> initializations;
    std::vector<ClientTransaction> transactions;  // in the order of their records
    std::int64_t commits = 0;
    std::int64_t aborts = 0;
    std::int64_t fenced = 0;

    // Why Kafka does not promise that its transactions are atomic; empty if it does.
    std::string excuse;

    // The latest violations of "no-precommitted-read" and "no-aborted-read". Each can have its own
    // excuse, so the checkers judge them after every entry of the history.
    std::optional<WrongRead> precommitted_read;
    std::optional<WrongRead> aborted_read;
};

// A record that a consumer has received.
struct Receipt {
    std::string consumer;
    bool is_read_committed = false;
    std::string producer;
    std::int64_t number = 0;
};

// Returns "the transaction with the records 4 to 7 of p1".
std::string transaction_text(const std::string& client, const ClientTransaction& transaction);

class TransactionHistory {
public:
    TransactionalClient& client(const std::string& name) { return clients_[name]; }

    // A new producer starts. A transaction that its predecessor has left open counts as aborted.
    void initializing(const std::string& name);
    void initialized(const std::string& name);

    // Adds the record to the open transaction of the client, or begins one.
    void produced(const std::string& name, std::int64_t number);
    void processed(const std::string& name, const TransactionInput& input);

    // Changes the outcome of the client's last transaction; in_doubt precedes a commit.
    void set_outcome(const std::string& name, TransactionOutcome outcome);
    void fenced(const std::string& name);

    // Called between two transactions with what Producer::has_stale_requests() returns.
    void set_stale_requests(const std::string& name, bool has_any);

    // The coordinator has forgotten this id, so a replaced producer can obtain it again (KIP-360).
    void expired(const std::string& transactional_id);

    void received(const Receipt& receipt);

    // nullptr if the record is not in a transaction.
    const ClientTransaction* find(const std::string& name, std::int64_t number) const;

    // The number of records of aborted transactions that a consumer has received.
    std::int64_t aborted_received(const std::string& consumer) const;

    // How many records of transactions read_committed consumers have received.
    std::int64_t isolated_read_count() const { return isolated_read_count_; }

    // Sets the excuse of all clients with this transactional id, unless they have one.
    void excuse(const std::string& transactional_id, const std::string& reason);

    // A transaction hangs for a reason that Kafka allows, and hides all later ones from the audit.
    void set_obstacle(std::string reason) { obstacle_ = std::move(reason); }

    const std::string& obstacle() const { return obstacle_; }

    const std::map<std::string, TransactionalClient>& clients() const { return clients_; }

    void on_change(UniqueFunction<void()> callback) { changed_ = std::move(callback); }

private:
    void check_aborted(const std::string& name, const ClientTransaction& transaction);

    std::map<std::string, TransactionalClient> clients_;
    std::uint64_t moment_ = 0;
    std::int64_t isolated_read_count_ = 0;
    std::string obstacle_;
    UniqueFunction<void()> changed_ = [] {};
};

}  // namespace glasslog::sim
