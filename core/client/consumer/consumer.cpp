#include "core/client/consumer/consumer.hpp"

#include "core/client/consumer/fetcher.hpp"

#include <utility>

namespace glasslog::client {

Consumer::Consumer(const runtime::Runtime& runtime,
                   const ClusterConfig& cluster,
                   const ConsumerConfig& config)
    : fetcher_(std::make_unique<Fetcher>(runtime, cluster, config)) {}

Consumer::~Consumer() = default;

void Consumer::assign(std::vector<Assignment> assignments) {
    fetcher_->assign(std::move(assignments));
}

void Consumer::add(const Assignment& assignment) {
    fetcher_->add(assignment);
}

void Consumer::add(const Assignment& assignment, const Uuid& topic_id) {
    fetcher_->add(assignment, topic_id);
}

void Consumer::remove(const TopicPartition& partition) {
    fetcher_->remove(partition);
}

void Consumer::cancel_poll() {
    fetcher_->cancel_poll();
}

void Consumer::poll(std::size_t records_max,
                    Duration timeout,
                    ClientDone<std::vector<ConsumedRecord>> done) {
    fetcher_->poll(records_max, timeout, std::move(done));
}

std::optional<Offset> Consumer::position(const TopicPartition& partition) const {
    return fetcher_->position(partition);
}

LeaderEpoch Consumer::leader_epoch(const TopicPartition& partition) const {
    return fetcher_->leader_epoch(partition);
}

Uuid Consumer::topic_id(const TopicPartition& partition, Offset offset) const {
    return fetcher_->topic_id(partition, offset);
}

std::optional<Offset> Consumer::high_watermark(const TopicPartition& partition) const {
    return fetcher_->high_watermark(partition);
}

std::optional<Offset> Consumer::last_stable_offset(const TopicPartition& partition) const {
    return fetcher_->last_stable_offset(partition);
}

std::optional<std::string> Consumer::outage() const {
    return fetcher_->outage();
}

std::optional<ClientError> Consumer::storage_error() const {
    return fetcher_->storage_error();
}

void Consumer::seek(const TopicPartition& partition, StartAt start) {
    fetcher_->seek(partition, start);
}

const std::optional<ClientError>& Consumer::last_refusal() const {
    return fetcher_->last_refusal();
}

const ConsumerCounters& Consumer::counters() const {
    return fetcher_->counters();
}

Cluster& Consumer::cluster() {
    return fetcher_->cluster();
}

}  // namespace glasslog::client
