// Judges the responses of a transaction coordinator by its partition of __transaction_state, and
// the responses to markers by the logs that get them.

#include "core/coordinator/transaction/machine/transaction.hpp"
#include "core/protocol/messages/partitions/describe_producers.hpp"
#include "core/protocol/messages/transactions/add_offsets_to_txn.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/protocol/messages/transactions/describe_transactions.hpp"
#include "core/protocol/messages/transactions/end_txn.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/protocol/messages/transactions/write_txn_markers.hpp"
#include "sim/checkers/servers/response_checks.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace glasslog::sim::servers {
namespace {

using coordinator::transaction::Phase;
using coordinator::transaction::Producer;
using protocol::WireError;

constexpr std::size_t producer_id_count_max = 4096;

Producer producer_in(const LoggedTransaction& logged) {
    return {logged.producer_id, logged.producer_epoch};
}

Phase phase_in(const LoggedTransaction& logged) {
    return static_cast<Phase>(logged.transaction_status);
}

void check_transaction(const Exchange& exchange,
                       const std::string& id,
                       const char* claim,
                       const std::function<bool(const LoggedTransaction&)>& is_true) {
    const auto shows = [&](const Coordinated<TransactionLog>& at) {
        return at.shows(at.log.transactions()[id],
                        [&](const std::optional<LoggedTransaction>& logged) {
                            return logged && is_true(*logged);
                        });
    };
    exchange.check_claim<TransactionLog>(property::transaction_answers_committed, id, claim, shows);
}

// After these errors, a producer reports that its transaction has failed, or ends its application.
bool is_final_refusal(WireError error) {
    return error == WireError::producer_fenced || error == WireError::invalid_producer_epoch ||
           error == WireError::invalid_producer_id_mapping || error == WireError::invalid_txn_state;
}

// An unknown transactional id is a reason for any refusal.
void check_refusal(const Exchange& exchange,
                   const std::string& id,
                   const char* claim,
                   const std::function<bool(const LoggedTransaction&)>& must_pass) {
    const auto shows = [&](const Coordinated<TransactionLog>& at) {
        return at.shows(at.log.transactions()[id],
                        [&](const std::optional<LoggedTransaction>& logged) {
                            return !logged || !must_pass(*logged);
                        });
    };
    exchange.check_claim<TransactionLog>(property::transaction_answers_committed, id, claim, shows);
}

// A producer that is fenced ends its application. The highest epoch is only for markers.
void check_fenced(const Exchange& exchange,
                  const std::string& id,
                  Producer sender,
                  WireError error) {
    if (error == WireError::invalid_producer_id_mapping) {
        check_refusal(exchange, id, "the producer id is unknown", [&](const auto& logged) {
            return logged.producer_id == sender.id;
        });
    }
    if (error != WireError::producer_fenced && error != WireError::invalid_producer_epoch) return;
    check_transaction(exchange,
                      id,
                      "the producer is replaced",
                      [&](const LoggedTransaction& logged) {
                          return producer_in(logged) != sender ||
                                 sender.epoch == ProducerEpoch(INT16_MAX);
                      });
}

// The coordinator sends markers only to the partitions that it has stored.
void check_added(const Exchange& exchange,
                 const std::string& id,
                 Producer sender,
                 const NamedPartition& added,
                 WireError error) {
    check_fenced(exchange, id, sender, error);
    if (error != WireError::none) return;
    const auto has_partition = [&](const LoggedTransaction::Topic& topic) {
        return topic.topic == added.topic &&
               std::ranges::count(topic.partition_ids, added.index) > 0;
    };
    check_transaction(exchange, id, "the transaction has the partition", [&](const auto& logged) {
        return phase_in(logged) == Phase::ongoing && producer_in(logged) == sender &&
               logged.transaction_partitions &&
               std::ranges::any_of(*logged.transaction_partitions, has_partition);
    });
}

void check_all_added(const Exchange& exchange,
                     const std::string& id,
                     Producer sender,
                     std::span<const protocol::AddPartitionsToTxnResponse::Topic> topics) {
    for (const auto& topic : topics) {
        for (const auto& [index, error] : topic.results_by_partition)
            check_added(exchange, id, sender, {topic.name, {}, index}, error);
    }
}

// Two producers with one id would take each other's batches for duplicates. ZooKeeper mode has the
// property producer-ids-disjoint for its blocks.
void check_new_producer_id(const Exchange& exchange, ProducerId id) {
    ClusterPast& past = exchange.server.past;
    if (exchange.server.images.last() == nullptr || past.metadata.has_forked()) return;
    const bool is_new = past.producer_ids.insert(id).second;
    if (past.producer_ids.size() > producer_id_count_max)
        past.producer_ids.erase(past.producer_ids.begin());
    exchange.report(property::transaction_answers_committed,
                    is_new ? Complaint() : "another producer has got this id before");
}

// With version 5, the decision has the next epoch, or a new producer id after the last (KIP-890).
bool is_decided_as_asked(const Exchange& exchange, const LoggedTransaction& logged) {
    const auto& request = exchange.asked.as<protocol::EndTxnRequest>();
    const auto& response = exchange.response_to<protocol::EndTxnRequest>();
    const Phase phase = phase_in(logged);
    const bool commits = phase == Phase::prepare_commit || phase == Phase::complete_commit;
    const bool aborts = phase == Phase::prepare_abort || phase == Phase::complete_abort;
    if (!(request.committed ? commits : aborts)) return false;
    const Producer sender{request.producer_id, request.producer_epoch};
    if (exchange.version() < 5) return producer_in(logged) == sender;
    const bool has_new_id = logged.next_producer_id != no_producer_id;
    const Producer next =
        has_new_id ? Producer{logged.next_producer_id, ProducerEpoch(0)} : producer_in(logged);
    const bool follows = logged.producer_id == sender.id
                             ? logged.producer_epoch.value() - sender.epoch.value() == 1
                             : logged.previous_producer_id == sender.id;
    return follows && next == Producer{response.producer_id, response.producer_epoch};
}

// True if the request ends the open transaction of its sender, or repeats the end of the last one.
// The repetition of an abort in version 5 can also come from a producer that has been replaced.
bool must_end(const Exchange& exchange, const LoggedTransaction& logged) {
    const auto& request = exchange.asked.as<protocol::EndTxnRequest>();
    const Producer sender{request.producer_id, request.producer_epoch};
    const Phase phase = phase_in(logged);
    if (logged.producer_epoch > coordinator::transaction::epoch_max) return false;
    if (phase == Phase::ongoing) return producer_in(logged) == sender;
    if (phase != (request.committed ? Phase::complete_commit : Phase::complete_abort)) return false;
    if (exchange.version() < 5) return producer_in(logged) == sender;
    if (!request.committed || logged.client_transaction_version < 2) return false;
    if (logged.producer_id == sender.id)
        return logged.producer_epoch.value() - sender.epoch.value() == 1;
    return sender == Producer{logged.previous_producer_id, coordinator::transaction::epoch_max} &&
           logged.producer_epoch == ProducerEpoch(0);
}

// The coordinator forgets a transaction when all its markers are confirmed.
Complaint judge_marker(const Exchange& exchange,
                       const ReplicaMirror& mirror,
                       const protocol::WriteTxnMarkersRequest::Marker& sent) {
    using Kind = log::EndMarker::Kind;
    const log::EndMarker end{sent.transaction_result ? Kind::commit : Kind::abort,
                             sent.coordinator_epoch};
    const Offset committed_end = mirror.committed_since(exchange.arrival());
    const ReplicaMirror::Batches& batches = mirror.batches();
    auto batch = batches.rbegin();
    for (; batch != batches.rend() && batch->at > exchange.arrival(); ++batch) {
        const log::BatchFacts& facts = batch->facts;
        if (facts.marker == end && facts.producer_id == sent.producer_id &&
            facts.producer_epoch == sent.producer_epoch && facts.last_offset < committed_end)
            return std::nullopt;
    }
    const bool may_be_trimmed = batch == batches.rend() && mirror.known_from() > Offset(0);
    return may_be_trimmed ? Complaint() : "a marker is confirmed, but not committed";
}

// An operator aborts a hanging transaction by what this response shows (KIP-664).
Complaint judge_described(const Exchange& exchange,
                          const ReplicaMirror& mirror,
                          std::span<const protocol::DescribeProducersResponse::Producer> shown) {
    for (const auto& [id, logged] : mirror.producers()) {
        if (logged.changed_at > exchange.arrival()) continue;
        const auto own =
            std::ranges::find(shown,
                              id,
                              &protocol::DescribeProducersResponse::Producer::producer_id);
        const Offset start = own == shown.end() ? no_offset : own->current_txn_start_offset;
        const bool is_right = logged.open.empty()
                                  ? start == no_offset || start > logged.last
                                  : start != no_offset && start <= logged.open.front();
        if (!is_right)
            return fmt::format("the log has another open transaction of producer {}", id);
    }
    return std::nullopt;
}

}  // namespace

void check_init_producer(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::InitProducerIdRequest>();
    const auto& response = exchange.response_to<protocol::InitProducerIdRequest>();
    const bool is_done = response.error_code == WireError::none;
    if (!request.transactional_id) {
        if (is_done) check_new_producer_id(exchange, response.producer_id);
        return;
    }
    const std::string& id = *request.transactional_id;
    check_fenced(exchange, id, {request.producer_id, request.producer_epoch}, response.error_code);
    if (!is_done) return;
    check_transaction(exchange, id, "the producer has this epoch", [&](const auto& logged) {
        return phase_in(logged) == Phase::empty &&
               producer_in(logged) == Producer{response.producer_id, response.producer_epoch} &&
               logged.transaction_timeout_ms == request.transaction_timeout_ms;
    });
}

void check_add_partitions(const Exchange& exchange) {
    using Request = protocol::AddPartitionsToTxnRequest;
    const auto& request = exchange.asked.as<Request>();
    const auto& response = exchange.response_to<Request>();
    check_all_added(exchange,
                    request.v3_and_below_transactional_id,
                    {request.v3_and_below_producer_id, request.v3_and_below_producer_epoch},
                    response.results_by_topic_v3_and_below);
    const auto& results = response.results_by_transaction;
    for (std::size_t i = 0; i < std::min(request.transactions.size(), results.size()); ++i) {
        const Request::Transaction& asked = request.transactions[i];
        check_all_added(exchange,
                        asked.transactional_id,
                        {asked.producer_id, asked.producer_epoch},
                        results[i].topic_results);
    }
}

void check_add_offsets(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::AddOffsetsToTxnRequest>();
    const WireError error = exchange.response_to<protocol::AddOffsetsToTxnRequest>().error_code;
    const metadata::Topic* topic = exchange.asked.image->find_topic(GroupLog::topic());
    // The first request of a cluster waits for the topic.
    if (topic == nullptr && error == WireError::none)
        topic = exchange.image->find_topic(GroupLog::topic());
    if (topic == nullptr) return;
    check_added(exchange,
                request.transactional_id,
                {request.producer_id, request.producer_epoch},
                {topic->name, {}, home_of(request.group_id, *topic)},
                error);
}

void check_end_transaction(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::EndTxnRequest>();
    const WireError error = exchange.response_to<protocol::EndTxnRequest>().error_code;
    const std::string& id = request.transactional_id;
    check_fenced(exchange, id, {request.producer_id, request.producer_epoch}, error);
    if (is_final_refusal(error)) {
        check_refusal(exchange,
                      id,
                      "the transaction cannot end like this",
                      [&](const auto& logged) { return must_end(exchange, logged); });
    }
    if (error != WireError::none) return;
    check_transaction(exchange, id, "the transaction ends as requested", [&](const auto& logged) {
        return is_decided_as_asked(exchange, logged);
    });
}

void check_markers(const Exchange& exchange) {
    using Request = protocol::WriteTxnMarkersRequest;
    const auto check = [&](const NamedPartition& named, WireError error, const auto& marker) {
        const ReplicaMirror* const mirror = exchange.replica(named);
        if (error != WireError::none || mirror == nullptr ||
            !mirror->has_only_grown_since(exchange.arrival()))
            return;
        exchange.report(property::transaction_answers_committed,
                        judge_marker(exchange, *mirror, marker),
                        mirror);
    };
    const auto& sent = exchange.asked.as<Request>().markers;
    const auto& results = exchange.response_to<Request>().markers;
    for (std::size_t i = 0; i < std::min(sent.size(), results.size()); ++i) {
        for (const auto& topic : results[i].topics) {
            for (const auto& [index, error] : topic.partitions)
                check({topic.name, {}, index}, error, sent[i]);
        }
    }
}

void check_described_transactions(const Exchange& exchange) {
    using Request = protocol::DescribeTransactionsRequest;
    for (const auto& shown : exchange.response_to<Request>().transaction_states) {
        if (shown.error_code != WireError::none) continue;
        const auto is_shown = [&](const LoggedTransaction& logged) {
            return producer_in(logged) == Producer{shown.producer_id, shown.producer_epoch} &&
                   name_of(phase_in(logged)) == shown.transaction_state &&
                   logged.transaction_timeout_ms == shown.transaction_timeout_ms;
        };
        check_transaction(exchange, shown.transactional_id, "the id has this state", is_shown);
    }
}

void check_described_producers(const Exchange& exchange) {
    for (const auto& topic : exchange.response_to<protocol::DescribeProducersRequest>().topics) {
        for (const auto& result : topic.partitions) {
            const ReplicaMirror* const mirror =
                exchange.replica({topic.name, {}, result.partition_index});
            if (result.error_code != WireError::none || mirror == nullptr ||
                mirror->producers().empty() || !mirror->has_only_grown_since(exchange.arrival()))
                continue;
            exchange.report(property::transaction_answers_committed,
                            judge_described(exchange, *mirror, result.active_producers),
                            mirror);
        }
    }
}

}  // namespace glasslog::sim::servers
