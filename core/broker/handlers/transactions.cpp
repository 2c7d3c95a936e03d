// The APIs of the transaction coordinator, and InitProducerId of idempotent producers. A handler
// passes one request for each transactional id to the reactor that owns its partition of
// __transaction_state, and converts between versions.

#include "core/base/text/pattern.hpp"
#include "core/broker/handlers/auto_create.hpp"
#include "core/broker/handlers/coordinator_wait.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/scatter.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/transaction/driver/transaction_service.hpp"
#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/protocol/messages/transactions/add_offsets_to_txn.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/protocol/messages/transactions/describe_transactions.hpp"
#include "core/protocol/messages/transactions/end_txn.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"
#include "core/protocol/messages/transactions/list_transactions.hpp"

#include <algorithm>
#include <set>

namespace glasslog::broker {
namespace {

namespace transaction = coordinator::transaction;

using protocol::AddPartitionsToTxnRequest;
using protocol::AddPartitionsToTxnResponse;
using protocol::Version;
using protocol::WireError;
using transaction::Addition;
using TransactionResponses = std::vector<transaction::Response>;
using AllocatedId = Expected<ProducerId, WireError>;

// The ids of a request are handled in one task. A request with more closes its connection.
constexpr std::size_t ids_per_request_max = 10'000;
constexpr std::size_t added_per_request_max = 100'000;

// This limits the pattern of ListTransactions, both in bytes and in instructions.
constexpr int id_pattern_size_max = 1'000;

struct TransactionPart {
    PartitionIndex partition;
    transaction::Request request;
    Payer payer = {};
};

void allocate_producer_id(Reactor& reactor, AnswerDone<AllocatedId> done) {
    const bool is_asked = reactor.ask<AllocatedId>(
        ReactorId(0),
        [](Reactor& there, AnswerDone<AllocatedId> reply) {
            there.producer_ids().next(std::move(reply));
        },
        std::move(done));
    ignore(is_asked, "the connection closes");
}

void ask_transaction_shard(Reactor& there,
                           TransactionPart part,
                           AnswerDone<transaction::Response> done) {
    const Payer payer = std::move(part.payer);
    there.run_in_turn(payer, [&there, part = std::move(part), done = std::move(done)]() mutable {
        there.transactions().ask(part.partition, std::move(part.request), std::move(done));
    });
}

// Without the topic, any reactor returns NOT_COORDINATOR.
Owned<TransactionPart> transaction_part(const Reactor& reactor, transaction::Request request) {
    const auto home = coordinator::find_transaction_home(reactor.image(), request.id);
    if (!home) return {reactor.runtime().reactor, {PartitionIndex(-1), std::move(request)}};
    const ReactorId owner =
        replication::reactor_of({home->topic_id, home->partition}, reactor.runtime().reactor_count);
    return {owner, {home->partition, std::move(request), reactor.payer_on(owner)}};
}

// The response is never NeedsProducerId.
void ask_transaction(Reactor& reactor,
                     transaction::Request request,
                     AnswerDone<transaction::Response> done) {
    Owned<TransactionPart> owned = transaction_part(reactor, request);
    auto work = [part = std::move(owned.part)](Reactor& there,
                                               AnswerDone<transaction::Response> reply) mutable {
        ask_transaction_shard(there, std::move(part), std::move(reply));
    };
    auto finish = [&reactor, request = std::move(request), done = std::move(done)](
                      transaction::Response response) mutable {
        if (!std::holds_alternative<transaction::NeedsProducerId>(response))
            return done(std::move(response));
        allocate_producer_id(reactor,
                             [&reactor, again = std::move(request), reply = std::move(done)](
                                 AllocatedId id) mutable {
                                 if (!id) return reply(id.error());
                                 again.unused_id = *id;
                                 ask_transaction(reactor, std::move(again), std::move(reply));
                             });
    };
    const bool is_asked =
        reactor.ask<transaction::Response>(owned.owner, std::move(work), std::move(finish));
    ignore(is_asked, "the connection closes");
}

// fenced_from: the first version with PRODUCER_FENCED (KIP-588).
template <typename Body>
WireError error_for(const Call<Body>& call, const transaction::Response& response) {
    constexpr Version fenced_from(std::is_same_v<Body, protocol::InitProducerIdRequest> ? 4 : 2);
    const WireError* error = std::get_if<WireError>(&response);
    if (error == nullptr) return WireError::none;
    const bool is_too_new = *error == WireError::producer_fenced && call.version < fenced_from;
    return is_too_new ? WireError::invalid_producer_epoch : *error;
}

// InitProducerId and EndTxn share this function.
template <typename Body>
void answer_with_producer(Call<Body>& call, const transaction::Response& response) {
    const auto* found = std::get_if<transaction::Producer>(&response);
    const transaction::Producer producer = found == nullptr ? transaction::Producer() : *found;
    call.answer(typename Body::Response{.error_code = error_for(call, response),
                                        .producer_id = producer.id,
                                        .producer_epoch = producer.epoch});
}

template <typename Body>
void ask_for_producer(Reactor& reactor, Call<Body>& call, transaction::Request request) {
    request.tenant = call.access.requester().tenant();
    ask_transaction(reactor,
                    std::move(request),
                    [call = std::move(call)](const transaction::Response& response) mutable {
                        answer_with_producer(call, response);
                    });
}

void handle_init_producer_id(Reactor& reactor, Call<protocol::InitProducerIdRequest> call) {
    const protocol::InitProducerIdRequest& body = call.body;
    const bool has_id = body.producer_id != no_producer_id;
    if (has_id != (body.producer_epoch != no_producer_epoch) || body.transactional_id == "")
        return answer_with_producer(call, WireError::invalid_request);
    if (!body.transactional_id) {
        return allocate_producer_id(reactor, [call = std::move(call)](AllocatedId id) mutable {
            if (!id) return answer_with_producer(call, id.error());
            answer_with_producer(call, transaction::Producer{*id, ProducerEpoch(0)});
        });
    }
    transaction::InitProducer init{body.transaction_timeout_ms};
    if (has_id) init.current = {body.producer_id, body.producer_epoch};
    ask_for_producer(reactor, call, {*body.transactional_id, init});
}

void handle_end_txn(Reactor& reactor, Call<protocol::EndTxnRequest> call) {
    const protocol::EndTxnRequest& body = call.body;
    const transaction::EndTransaction end{.producer = {body.producer_id, body.producer_epoch},
                                          .commits = body.committed,
                                          .bumps_epoch = call.version >= Version(5)};
    ask_for_producer(reactor, call, {body.transactional_id, end});
}

// If __consumer_offsets is still missing at the deadline, the coordinator refuses its partition.
void add_offsets(Reactor& reactor, Call<protocol::AddOffsetsToTxnRequest> call, Instant deadline) {
    const metadata::Topic* topic = reactor.image().find_topic(offsets_topic);
    if (topic == nullptr && may_wait(reactor, deadline)) {
        const std::uint64_t connection = call.connection;
        auto attempt = [&reactor, call = std::move(call), deadline]() mutable {
            add_offsets(reactor, std::move(call), deadline);
        };
        return try_again_soon(reactor, connection, std::move(attempt));
    }
    transaction::AddPartitions add{.producer = {call.body.producer_id, call.body.producer_epoch},
                                   .addition = Addition::for_offsets};
    add.partitions[std::string(offsets_topic)] = {
        topic == nullptr ? PartitionIndex(-1)
                         : coordinator::partition_of(call.body.group_id, topic->partitions.size())};
    transaction::Request request{.id = call.body.transactional_id,
                                 .body = std::move(add),
                                 .tenant = call.access.requester().tenant()};
    ask_transaction(
        reactor,
        std::move(request),
        [call = std::move(call)](const transaction::Response& response) mutable {
            call.answer(protocol::AddOffsetsToTxnResponse{.error_code = error_for(call, response)});
        });
}

void handle_add_offsets(Reactor& reactor, Call<protocol::AddOffsetsToTxnRequest> call) {
    // A producer looks up the group only after this request, so nobody else may create the topic.
    if (reactor.image().find_topic(offsets_topic) == nullptr)
        prepare_internal_topic(reactor, offsets_topic);
    add_offsets(reactor, std::move(call), reactor.runtime().clock.now() + coordinator_wait_max);
}

// ------------------------------------------------------------------------ requests for several ids

void answer_all(Call<AddPartitionsToTxnRequest>& call, const TransactionResponses& results) {
    AddPartitionsToTxnResponse response;
    for (std::size_t i = 0; i < results.size(); ++i) {
        const auto* errors = std::get_if<transaction::PartitionErrors>(&results[i]);
        const WireError common = error_for(call, results[i]);
        auto& out = response.results_by_transaction.emplace_back();
        out.transactional_id = call.body.transactions[i].transactional_id;
        for (const auto& [name, indexes] : call.body.transactions[i].topics) {
            if (indexes.empty()) continue;
            const auto* own = errors == nullptr ? nullptr : &errors->at(name);
            out.topic_results.push_back({name});
            for (const PartitionIndex index : indexes)
                out.topic_results.back().results_by_partition.push_back(
                    {index, own == nullptr ? common : own->at(index)});
        }
    }
    if (call.version < Version(4)) {
        auto single = std::move(response.results_by_transaction.front().topic_results);
        response = {.results_by_topic_v3_and_below = std::move(single)};
    }
    call.answer(response);
}

void answer_all(Call<protocol::DescribeTransactionsRequest>& call,
                const TransactionResponses& results) {
    protocol::DescribeTransactionsResponse response;
    for (std::size_t i = 0; i < results.size(); ++i) {
        auto& out = response.transaction_states.emplace_back();
        out.transactional_id = call.body.transactional_ids[i];
        out.error_code = error_for(call, results[i]);
        const auto* found = std::get_if<transaction::Transaction>(&results[i]);
        if (found == nullptr) continue;
        out.transaction_state = name_of(found->phase);
        out.transaction_timeout_ms = found->timeout_ms;
        out.transaction_start_time_ms = found->started.milliseconds();
        out.producer_id = found->producer.id;
        out.producer_epoch = found->producer.epoch;
        for (const auto& [name, indexes] : found->partitions)
            out.topics.push_back({name, {indexes.begin(), indexes.end()}});
    }
    call.answer(response);
}

template <typename Body>
void ask_transactions(Reactor& reactor,
                      Call<Body>& call,
                      std::vector<Owned<TransactionPart>> parts) {
    scatter<TransactionPart, transaction::Response>(
        reactor,
        std::move(parts),
        ask_transaction_shard,
        [call = std::move(call)](const TransactionResponses& results) mutable {
            answer_all(call, results);
        });
}

std::size_t added_count(const AddPartitionsToTxnRequest& request) {
    std::size_t count = 0;
    for (const auto& one : request.transactions) {
        for (const auto& topic : one.topics)
            count += topic.partitions.size();
    }
    return count;
}

// Before version 4, a request is from a producer, and has one transaction.
void handle_add_partitions(Reactor& reactor, Call<AddPartitionsToTxnRequest> call) {
    AddPartitionsToTxnRequest& body = call.body;
    const bool is_from_producer = call.version < Version(4);
    if (is_from_producer) {
        body.transactions.push_back({.transactional_id = body.v3_and_below_transactional_id,
                                     .producer_id = body.v3_and_below_producer_id,
                                     .producer_epoch = body.v3_and_below_producer_epoch,
                                     .topics = std::move(body.v3_and_below_topics)});
    }
    if (body.transactions.size() > ids_per_request_max || added_count(body) > added_per_request_max)
        return call.responder.close_connection();
    std::vector<Owned<TransactionPart>> parts;
    for (const auto& one : body.transactions) {
        transaction::AddPartitions add{{one.producer_id, one.producer_epoch}};
        if (!is_from_producer)
            add.addition = one.verify_only ? Addition::verify_only : Addition::by_leader;
        for (const auto& [name, indexes] : one.topics) {
            if (!indexes.empty()) add.partitions[name].insert(indexes.begin(), indexes.end());
        }
        transaction::Request request{one.transactional_id, std::move(add)};
        if (is_from_producer) request.tenant = call.access.requester().tenant();
        parts.push_back(transaction_part(reactor, std::move(request)));
    }
    ask_transactions(reactor, call, std::move(parts));
}

// An id is returned once, so that a short request cannot cause an enormous response.
void handle_describe_transactions(Reactor& reactor,
                                  Call<protocol::DescribeTransactionsRequest> call) {
    std::vector<std::string>& ids = call.body.transactional_ids;
    if (ids.size() > ids_per_request_max) return call.responder.close_connection();
    std::set<std::string> seen;
    std::erase_if(ids, [&](const std::string& id) { return !seen.insert(id).second; });
    std::vector<Owned<TransactionPart>> parts;
    for (const std::string& id : ids)
        parts.push_back(transaction_part(reactor, {id, transaction::Describe{}}));
    ask_transactions(reactor, call, std::move(parts));
}

// A partition that has just moved is listed by its new leader.
protocol::ListTransactionsResponse filtered_listing(
    const protocol::ListTransactionsRequest& request,
    const std::optional<Pattern>& pattern,
    const TransactionResponses& results) {
    const std::set<std::string_view> states(request.state_filters.begin(),
                                            request.state_filters.end());
    const std::set<ProducerId> producers(request.producer_id_filters.begin(),
                                         request.producer_id_filters.end());
    const auto passes = [&](const transaction::Listed& one) {
        return (states.empty() || states.contains(name_of(one.phase))) &&
               (producers.empty() || producers.contains(one.producer_id)) &&
               (request.duration_filter < 0 || one.age_ms > request.duration_filter) &&
               (!pattern || pattern->matches(one.id));
    };
    protocol::ListTransactionsResponse response;
    for (const std::string_view state : states) {
        if (std::ranges::count(transaction::phase_names, state) == 0)
            response.unknown_state_filters.emplace_back(state);
    }
    for (const transaction::Response& result : results) {
        if (const WireError* error = std::get_if<WireError>(&result)) {
            if (*error == WireError::not_coordinator) continue;
            return {.error_code = *error};
        }
        for (const transaction::Listed& one : std::get<transaction::Listing>(result)) {
            if (!passes(one)) continue;
            response.transaction_states.push_back(
                {one.id, one.producer_id, std::string(name_of(one.phase))});
        }
    }
    return response;
}

std::optional<Pattern> compile_id_pattern(const std::string& text) {
    if (text.empty() || std::ssize(text) > id_pattern_size_max) return std::nullopt;
    auto pattern = Pattern::compile(text);
    if (!pattern || pattern->size() > id_pattern_size_max) return std::nullopt;
    return std::move(*pattern);
}

void handle_list_transactions(Reactor& reactor, Call<protocol::ListTransactionsRequest> call) {
    if (call.body.state_filters.size() + call.body.producer_id_filters.size() > ids_per_request_max)
        return call.responder.close_connection();
    const std::string text = call.body.transactional_id_pattern.value_or("");
    std::optional<Pattern> pattern = compile_id_pattern(text);
    if (!text.empty() && !pattern)
        return call.answer(protocol::ListTransactionsResponse{
            .error_code = WireError::invalid_regular_expression});
    const metadata::Topic* topic = reactor.image().find_topic(transaction_topic);
    std::vector<Owned<TransactionPart>> parts;
    for (std::size_t i = 0; topic != nullptr && i < topic->partitions.size(); ++i) {
        if (topic->partitions[i].leader != reactor.config().node_id) continue;
        const PartitionIndex index(static_cast<std::int32_t>(i));
        parts.push_back(
            {replication::reactor_of({topic->id, index}, reactor.runtime().reactor_count),
             {index, {.body = transaction::List{}}}});
    }
    auto finish = [call = std::move(call),
                   pattern = std::move(pattern)](const TransactionResponses& results) mutable {
        call.answer(filtered_listing(call.body, pattern, results));
    };
    scatter<TransactionPart, transaction::Response>(reactor,
                                                    std::move(parts),
                                                    ask_transaction_shard,
                                                    std::move(finish));
}

}  // namespace

Routes transaction_routes() {
    return routes_to<handle_init_producer_id,
                     handle_add_partitions,
                     handle_add_offsets,
                     handle_end_txn,
                     handle_describe_transactions,
                     handle_list_transactions>;
}

}  // namespace glasslog::broker
