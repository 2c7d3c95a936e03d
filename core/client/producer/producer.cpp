#include "core/client/producer/producer.hpp"

#include "core/client/producer/sender.hpp"

#include <utility>

namespace glasslog::client {

Producer::Producer(const runtime::Runtime& runtime,
                   const ClusterConfig& cluster,
                   const ProducerConfig& config)
    : sender_(std::make_unique<Sender>(runtime, cluster, config)) {}

Producer::~Producer() = default;

Expected<void, ClientError> Producer::produce(NewRecord record, ClientDone<RecordPlace> done) {
    return sender_->produce(std::move(record), std::move(done));
}

void Producer::flush(UniqueFunction<void()> done) {
    sender_->flush(std::move(done));
}

void Producer::init_transactions(ClientDone<void> done) {
    sender_->transaction().init(std::move(done));
}

void Producer::send_offsets(const GroupCommit& commit, ClientDone<void> done) {
    sender_->transaction().send_offsets(commit, std::move(done));
}

void Producer::commit_transaction(ClientDone<void> done) {
    sender_->transaction().commit(std::move(done));
}

void Producer::abort_transaction(ClientDone<void> done) {
    sender_->transaction().abort(std::move(done));
}

TransactionState Producer::transaction_state() const {
    return sender_->transaction().state();
}

bool Producer::has_stale_requests() const {
    return sender_->transaction().has_stale_requests();
}

std::size_t Producer::buffered_bytes() const {
    return sender_->buffered_bytes();
}

const ProducerCounters& Producer::counters() const {
    return sender_->counters();
}

Cluster& Producer::cluster() {
    return sender_->cluster();
}

}  // namespace glasslog::client
