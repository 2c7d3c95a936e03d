#include "sim/history/transaction_history.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

bool has_open(const TransactionalClient& client) {
    return !client.transactions.empty() &&
           client.transactions.back().outcome == TransactionOutcome::open;
}

auto* find_in(auto& clients, const std::string& name, std::int64_t number) {
    const auto client = clients.find(name);
    decltype(client->second.transactions.data()) none = nullptr;
    if (client == clients.end()) return none;
    auto& all = client->second.transactions;
    const auto found = std::ranges::upper_bound(all, number, {}, &ClientTransaction::end);
    return found != all.end() && found->first <= number ? &*found : none;
}

}  // namespace

std::string transaction_text(const std::string& client, const ClientTransaction& transaction) {
    return fmt::format("the transaction with the records {} to {} of {}",
                       transaction.first,
                       transaction.end - 1,
                       client);
}

void TransactionHistory::initializing(const std::string& name) {
    if (has_open(clients_[name])) set_outcome(name, TransactionOutcome::aborted);
    clients_[name].has_stale_requests = false;
    clients_[name].initializations.push_back({.requested_at = ++moment_});
}

void TransactionHistory::initialized(const std::string& name) {
    std::uint64_t& completed_at = clients_[name].initializations.back().completed_at;
    if (completed_at == 0) completed_at = ++moment_;
}

void TransactionHistory::produced(const std::string& name, std::int64_t number) {
    TransactionalClient& mine = clients_[name];
    if (!has_open(mine)) {
        ClientTransaction& begun = mine.transactions.emplace_back();
        begun.first = number;
        begun.has_stale_requests = mine.has_stale_requests;
        if (!mine.initializations.empty())
            begun.initialized_at =
                std::max(mine.initializations.back().completed_at, mine.expired_at);
    }
    mine.transactions.back().end = number + 1;
}

void TransactionHistory::processed(const std::string& name, const TransactionInput& input) {
    clients_[name].transactions.back().inputs.push_back(input);
}

void TransactionHistory::set_outcome(const std::string& name, TransactionOutcome outcome) {
    TransactionalClient& mine = clients_[name];
    ClientTransaction& last = mine.transactions.back();
    last.outcome = outcome;
    if (outcome == TransactionOutcome::in_doubt) last.commit_requested_at = ++moment_;
    if (outcome == TransactionOutcome::committed) ++mine.commits;
    if (outcome == TransactionOutcome::aborted) ++mine.aborts;
    check_aborted(name, last);
    changed_();
}

void TransactionHistory::fenced(const std::string& name) {
    ++clients_[name].fenced;
    changed_();
}

void TransactionHistory::set_stale_requests(const std::string& name, bool has_any) {
    TransactionalClient& mine = clients_[name];
    mine.has_stale_requests = has_any;
    if (has_any && !mine.transactions.empty()) mine.transactions.back().has_stale_requests = true;
}

void TransactionHistory::expired(const std::string& transactional_id) {
    for (auto& [name, one] : clients_) {
        if (one.transactional_id == transactional_id) one.expired_at = ++moment_;
    }
}

void TransactionHistory::received(const Receipt& receipt) {
    ClientTransaction* const transaction = find_in(clients_, receipt.producer, receipt.number);
    if (transaction == nullptr) return;
    ++transaction->received[receipt.consumer];
    if (!receipt.is_read_committed) return;
    ++isolated_read_count_;
    if (!transaction->isolated_reader.empty()) return;
    transaction->isolated_reader = receipt.consumer;
    check_aborted(receipt.producer, *transaction);
    if (transaction->outcome != TransactionOutcome::open) return;
    clients_.at(receipt.producer).precommitted_read =
        WrongRead{{fmt::format("{} received record {} of {} before a commit was requested",
                               receipt.consumer,
                               receipt.number,
                               receipt.producer),
                   {.client = receipt.consumer}},
                  transaction->first};
}

void TransactionHistory::check_aborted(const std::string& name,
                                       const ClientTransaction& transaction) {
    if (transaction.outcome != TransactionOutcome::aborted) return;
    if (transaction.isolated_reader.empty()) return;
    clients_.at(name).aborted_read =
        WrongRead{{fmt::format("{} is aborted, but {} received it with read_committed",
                               transaction_text(name, transaction),
                               transaction.isolated_reader),
                   {.client = transaction.isolated_reader}},
                  transaction.first};
}

void TransactionHistory::excuse(const std::string& transactional_id, const std::string& reason) {
    for (auto& [name, one] : clients_) {
        if (one.transactional_id == transactional_id && one.excuse.empty()) one.excuse = reason;
    }
}

const ClientTransaction* TransactionHistory::find(const std::string& name,
                                                  std::int64_t number) const {
    return find_in(clients_, name, number);
}

std::int64_t TransactionHistory::aborted_received(const std::string& consumer) const {
    std::int64_t sum = 0;
    for (const auto& [name, one] : clients_) {
        for (const ClientTransaction& transaction : one.transactions) {
            const auto count = transaction.received.find(consumer);
            if (count == transaction.received.end()) continue;
            if (transaction.outcome == TransactionOutcome::aborted) sum += count->second;
        }
    }
    return sum;
}

}  // namespace glasslog::sim
