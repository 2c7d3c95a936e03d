#include "core/coordinator/transaction/driver/marker_sender.hpp"

#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace glasslog::coordinator {
namespace {

using protocol::WriteTxnMarkersRequest;
using protocol::WriteTxnMarkersResponse;

constexpr Duration marker_retry = Duration::milliseconds(100);

// A request takes no further transaction when it has this many partitions.
constexpr std::size_t partitions_per_request = 1'000;

// The names of the topics point into the response.
using MarkerResults =
    std::map<std::tuple<ProducerId, std::string_view, PartitionIndex>, protocol::WireError>;

MarkerResults results_of(const WriteTxnMarkersResponse& response) {
    MarkerResults results;
    for (const auto& marker : response.markers) {
        for (const auto& topic : marker.topics) {
            for (const auto& [index, error] : topic.partitions)
                results[{marker.producer_id, topic.name, index}] = error;
        }
    }
    return results;
}

// A partition that the response does not mention has failed.
protocol::WireError result_of(const MarkerResults& results, const MarkerResults::key_type& key) {
    const auto found = results.find(key);
    return found == results.end() ? protocol::WireError::network_exception : found->second;
}

// The coordinator's epoch lets a partition reject the markers of a deposed coordinator. Such a
// marker can arrive after the successor has written its own and the producer has begun its next
// transaction, which it would end by mistake. The producer's epoch does not reveal this before
// transaction.version 2, where both transactions have the same one. The property
// `coordinator-fenced` checks that a partition rejects a lower epoch.
WriteTxnMarkersRequest::Marker to_wire(const transaction::Markers& markers, LeaderEpoch epoch) {
    WriteTxnMarkersRequest::Marker wire{
        .producer_id = markers.producer.id,
        .producer_epoch = markers.producer.epoch,
        .transaction_result = markers.commits,
        .coordinator_epoch = epoch.value(),
        .transaction_version = static_cast<std::int8_t>(markers.client_version)};
    for (const auto& [topic, indexes] : markers.partitions)
        wire.topics.push_back({topic, {indexes.begin(), indexes.end()}});
    return wire;
}

}  // namespace

MarkerSender::Job MarkerSender::Job::with(transaction::Partitions partitions) const {
    return {origin,
            {markers.id,
             markers.producer,
             markers.commits,
             markers.client_version,
             std::move(partitions)}};
}

MarkerSender::MarkerSender(const runtime::Runtime& runtime,
                           std::string listener,
                           Callbacks callbacks)
    : runtime_(runtime),
      callbacks_(std::move(callbacks)),
      image_(std::make_shared<const metadata::Image>()),
      channel_(runtime, {std::move(listener), "transaction-coordinator"}) {}

// The partitions of a fenced broker have new leaders, which should not wait for its timeout.
void MarkerSender::apply(metadata::ImagePtr image) {
    image_ = std::move(image);
    for (const auto& [id, link] : links_) {
        const metadata::Broker* broker = image_->find_broker(id);
        if (!link.in_flight.empty() && (broker == nullptr || broker->is_fenced))
            channel_.disconnect(id);
    }
}

void MarkerSender::send(const Origin& origin, transaction::Markers markers) {
    route({origin, std::move(markers)});
}

// The coordinator adds only partitions that are in its image, and any later coordinator has a later
// image. So a missing partition was deleted.
void MarkerSender::route(const Job& job) {
    if (!callbacks_.is_active(job.origin)) return;
    std::map<NodeId, transaction::Partitions> by_leader;
    transaction::Partitions deleted;
    for (const auto& [name, indexes] : job.markers.partitions) {
        const metadata::Topic* topic = image_->find_topic(name);
        for (const PartitionIndex index : indexes) {
            const metadata::PartitionState* state = topic == nullptr ? nullptr : topic->find(index);
            (state == nullptr ? deleted : by_leader[state->leader])[name].insert(index);
        }
    }
    if (!deleted.empty()) callbacks_.on_marked(job.origin, job.with(std::move(deleted)).markers);
    for (auto& [leader, partitions] : by_leader) {
        if (leader == no_node || is_forced(runtime_, runtime::RarePath::late_marker)) {
            retry_later(job.with(std::move(partitions)));
        } else {
            links_[leader].queued.push_back(job.with(std::move(partitions)));
            flush(leader);
        }
    }
}

void MarkerSender::flush(NodeId broker) {
    Link& link = links_.at(broker);
    if (!link.in_flight.empty()) return;
    WriteTxnMarkersRequest request;
    std::size_t count = 0;
    while (!link.queued.empty() && count < partitions_per_request) {
        Job job = std::move(link.queued.front());
        link.queued.pop_front();
        if (!callbacks_.is_active(job.origin)) continue;
        for (const auto& [topic, indexes] : job.markers.partitions)
            count += indexes.size();
        request.markers.push_back(to_wire(job.markers, job.origin.epoch));
        link.in_flight.push_back(std::move(job));
    }
    if (request.markers.empty()) return;
    // Before transaction.version 2, a late copy can end the next transaction, as in Kafka.
    const auto has_own_epoch = [](const auto& marker) {
        return marker.transaction_version >= transaction::epoch_bump_version;
    };
    if (std::ranges::all_of(request.markers, has_own_epoch))
        channel_.allow_late_copy(*image_, broker, request);
    channel_.send(*image_, broker, std::move(request), {}, gate_.wrap([this, broker](auto reply) {
        if (reply) return finish(broker, reply->response);
        for (Job& job : std::exchange(links_.at(broker).queued, {}))
            retry_later(std::move(job));
        finish(broker, {});
    }));
}

void MarkerSender::finish(NodeId broker, const WriteTxnMarkersResponse& response) {
    const MarkerResults results = results_of(response);
    for (const Job& job : std::exchange(links_.at(broker).in_flight, {})) {
        if (!callbacks_.is_active(job.origin)) continue;
        transaction::Partitions settled;
        transaction::Partitions failed;
        for (const auto& [topic, indexes] : job.markers.partitions) {
            for (const PartitionIndex index : indexes) {
                const auto error = result_of(results, {job.markers.producer.id, topic, index});
                const bool is_over = is_settled(job, topic, error) &&
                                     !is_forced(runtime_, runtime::RarePath::repeated_marker);
                (is_over ? settled : failed)[topic].insert(index);
            }
        }
        if (!settled.empty())
            callbacks_.on_marked(job.origin, job.with(std::move(settled)).markers);
        if (!failed.empty()) retry_later(job.with(std::move(failed)));
    }
    flush(broker);
}

// Almost every error leads to a retry. If NOT_LEADER_OR_FOLLOWER counted as done, for example, the
// transaction would stay open in that partition forever; the property `no-hanging-transaction`
// checks it. The exception is a partition that has a later epoch of the producer, because it will
// never accept the marker. After TRANSACTION_COORDINATOR_FENCED, the retries end when this
// coordinator resigns.
bool MarkerSender::is_settled(const Job& job,
                              const std::string& topic,
                              protocol::WireError error) const {
    if (error != protocol::WireError::invalid_producer_epoch)
        return error == protocol::WireError::none;
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "coordinator",
               fmt::format("a partition of {} has rejected the marker of producer {} with epoch "
                           "{}, because it has a later epoch; check with kafka-transactions "
                           "find-hanging that no transaction remains open",
                           topic,
                           job.markers.producer.id,
                           job.markers.producer.epoch));
    return true;
}

void MarkerSender::retry_later(Job job) {
    retries_.push_back(std::move(job));
    if (retries_.size() > 1) return;
    retry_timer_ = runtime_.executor.at(runtime_.clock.now() + marker_retry, gate_.wrap([this] {
        for (const Job& due : std::exchange(retries_, {}))
            route(due);
    }));
}

}  // namespace glasslog::coordinator
