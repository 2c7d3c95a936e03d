#include "core/broker/verifier.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/runtime/rare_paths.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace glasslog::broker {
namespace {

using protocol::WireError;
using replication::VerifyReply;
using AddRequest = protocol::AddPartitionsToTxnRequest;
using AddResponse = protocol::AddPartitionsToTxnResponse;
using PartitionErrors = std::map<std::pair<std::string, PartitionIndex>, WireError>;

constexpr std::size_t waiting_count_max = 50'000;
constexpr Duration ask_timeout = Duration::seconds(10);
constexpr protocol::Version first_of_brokers{4};
constexpr WireError ask_again = WireError::coordinator_load_in_progress;

WireError for_producer(WireError error) {
    switch (error) {
        case WireError::producer_fenced:
            return WireError::invalid_producer_epoch;
        case WireError::invalid_txn_state:
            return WireError::transaction_abortable;
        case WireError::not_coordinator:
        case WireError::coordinator_not_available:
        case WireError::operation_not_attempted:
            return ask_again;
        default:
            return error;
    }
}

PartitionErrors errors_of(const AddResponse& response) {
    PartitionErrors errors;
    for (const AddResponse::Result& result : response.results_by_transaction) {
        for (const AddResponse::Topic& topic : result.topic_results) {
            for (const AddResponse::Partition& partition : topic.results_by_partition)
                errors[{topic.name, partition.partition_index}] = partition.partition_error_code;
        }
    }
    return errors;
}

}  // namespace

Verifier::Verifier(Reactor& reactor)
    : reactor_(reactor),
      channel_(reactor.runtime(),
               {reactor.config().replication_listener,
                fmt::format("broker-{}-verifier", reactor.config().node_id)}) {}

Verifier::~Verifier() {
    clear_in_order(queues_);
}

void Verifier::verify(PendingWrite write, Done done) {
    const bool is_refused =
        waiting_count_ >= waiting_count_max ||
        (write.transactional_id &&
         is_forced(reactor_.runtime(), runtime::RarePath::refused_verification));
    if (is_refused) return done({.error = ask_again});
    const Key key{write.partition, write.connection};
    Queue& queue = queues_[key];
    queue.waiting.push_back({std::move(write), std::move(done)});
    ++waiting_count_;
    if (queue.waiting.size() > 1) return;
    if (const auto reply = begin(key)) finish(key, *reply);
}

// Begins to verify the first write of a queue. Returns nothing if the coordinator must be asked.
//
// The partition stores the guard before the coordinator is asked. Suppose that the coordinator
// confirms the transaction and then aborts it, and the marker arrives before the confirmation. The
// marker removes the guard, so the append fails. Otherwise the batch would follow the marker, and
// begin a transaction that nothing ends.
std::optional<VerifyReply> Verifier::begin(const Key& key) {
    Queue& queue = queues_.at(key);
    const PendingWrite& write = queue.waiting.front().write;
    if (!write.transactional_id) return VerifyReply{};
    if (write.producer_id < ProducerId(0) || write.producer_epoch < ProducerEpoch(0))
        return VerifyReply{.error = WireError::invalid_producer_id_mapping};
    const VerifyReply reply =
        reactor_.replicas().verify(write.partition,
                                   {.token = {},
                                    .producer_id = write.producer_id,
                                    .producer_epoch = write.producer_epoch,
                                    .base_sequence = write.base_sequence,
                                    .bumps_epoch = write.adds_partition,
                                    .guard = replication::Guard(++last_guard_)});
    if (reply.guard == replication::Guard(0)) return reply;
    if (!write.adds_partition &&
        !reactor_.setting(settings::transaction_partition_verification_enable))
        return reply;
    queue.guard = reply.guard;
    queue.began = reactor_.runtime().clock.now();
    ask_soon(key);
    return std::nullopt;
}

// A write stays in its queue during its callback, which may add a further one.
void Verifier::finish(const Key& key, VerifyReply reply) {
    Queue& queue = queues_.at(key);
    for (std::optional<VerifyReply> next = reply; next; next = begin(key)) {
        if (reactor_.is_stopping()) next = VerifyReply{.error = WireError::not_leader_or_follower};
        std::exchange(queue.waiting.front().done, {})(*next);
        queue.waiting.pop_front();
        --waiting_count_;
        if (!queue.waiting.empty()) continue;
        queues_.erase(key);
        return;
    }
}

// The request is sent in a later task, so that the partitions of one Produce share it.
void Verifier::ask_soon(const Key& key) {
    unsent_.push_back(key);
    if (unsent_.size() == 1) reactor_.runtime().executor.post(gate_.wrap([this] { ask_all(); }));
}

void Verifier::ask_all() {
    std::map<std::tuple<std::string_view, ProducerId, ProducerEpoch, bool>, std::vector<Key>>
        requests;
    for (const Key& key : std::exchange(unsent_, {})) {
        const PendingWrite& write = queues_.at(key).waiting.front().write;
        requests[{as_text(write.transactional_id->view()),
                  write.producer_id,
                  write.producer_epoch,
                  write.adds_partition}]
            .push_back(key);
    }
    for (auto& [transaction, keys] : requests)
        ask(std::move(keys));
}

// All keys belong to one transaction.
void Verifier::ask(std::vector<Key> keys) {
    const metadata::Image& image = reactor_.image();
    const PendingWrite& write = queues_.at(keys.front()).waiting.front().write;
    AddRequest::Transaction transaction{std::string(as_text(write.transactional_id->view())),
                                        write.producer_id,
                                        write.producer_epoch,
                                        !write.adds_partition,
                                        {}};
    std::ranges::sort(keys);
    std::vector<std::string> names;  // by key
    for (const auto& [partition, connection] : keys) {
        const metadata::Topic* const topic = image.find_topic(partition.topic);
        names.push_back(topic == nullptr ? "" : topic->name);
        if (topic == nullptr) continue;
        if (transaction.topics.empty() || transaction.topics.back().name != topic->name)
            transaction.topics.push_back({topic->name, {}});
        auto& indexes = transaction.topics.back().partitions;
        if (indexes.empty() || indexes.back() != partition.index)
            indexes.push_back(partition.index);
    }
    const auto home = coordinator::find_transaction_home(image, transaction.transactional_id);
    auto done = [this, keys = std::move(keys), names = std::move(names)](
                    const Expected<rpc::Answered<AddResponse>, rpc::RpcError>& answer) {
        const PartitionErrors errors = answer ? errors_of(answer->response) : PartitionErrors();
        for (std::size_t i = 0; i < keys.size(); ++i) {
            const auto found = errors.find({names[i], keys[i].first.index});
            answered(keys[i], found == errors.end() ? ask_again : found->second);
        }
    };
    const NodeId leader = home ? home->leader : no_node;
    AddRequest request{.transactions = {std::move(transaction)}};
    channel_.allow_late_copy(image, leader, request);
    channel_.send(image,
                  leader,
                  std::move(request),
                  {.timeout = ask_timeout, .version_min = first_of_brokers},
                  gate_.wrap(std::move(done)));
}

// A producer that adds no partitions itself begins its next transaction while the markers of the
// previous one are still being written.
void Verifier::answered(const Key& key, WireError error) {
    Queue& queue = queues_.at(key);
    const Instant now = reactor_.runtime().clock.now();
    const Duration wait_max = Duration::milliseconds(
        reactor_.setting(settings::add_partitions_to_txn_retry_backoff_max_ms));
    const bool waits = error == WireError::concurrent_transactions &&
                       queue.waiting.front().write.adds_partition && now - queue.began < wait_max;
    if (!waits) return finish(key, {for_producer(error), queue.guard});
    const std::int32_t pause_ms =
        reactor_.setting(settings::add_partitions_to_txn_retry_backoff_ms);
    const Duration pause = Duration::milliseconds(std::max(pause_ms, 1));
    queue.retry =
        reactor_.runtime().executor.at(now + pause, gate_.wrap([this, key] { ask_soon(key); }));
}

}  // namespace glasslog::broker
