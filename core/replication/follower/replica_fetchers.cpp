#include "core/replication/follower/replica_fetchers.hpp"

#include "core/base/clear_in_order.hpp"

#include <utility>

namespace glasslog::replication {

ReplicaFetchers::ReplicaFetchers(const runtime::Runtime& runtime,
                                 NodeId self,
                                 const FetcherOptions& options,
                                 FetcherServices services,
                                 UniqueFunction<Replica*(const PartitionId&)> find)
    : runtime_(runtime),
      self_(self),
      options_(options),
      services_(services),
      find_(std::move(find)),
      image_(std::make_shared<const metadata::Image>()) {}

ReplicaFetchers::~ReplicaFetchers() {
    clear_in_order(fetchers_);
}

void ReplicaFetchers::stop() {
    is_stopped_ = true;
    clear_in_order(fetchers_);
    leaders_.clear();
}

std::vector<NodeId> ReplicaFetchers::leaders_silent_for(Duration time) const {
    const Instant now = runtime_.clock.now();
    std::vector<NodeId> silent;
    for (const auto& [leader, fetcher] : fetchers_) {
        const Instant since = fetcher->unanswered_since();
        if (since <= now && now - since >= time) silent.push_back(leader);
    }
    return silent;
}

void ReplicaFetchers::update(const PartitionId& id) {
    const bool is_planned = !changed_.empty();
    changed_.insert(id);
    if (!is_planned) update_soon();
}

void ReplicaFetchers::update_soon() {
    runtime_.executor.post(gate_.wrap([this] { update_all(); }));
}

void ReplicaFetchers::update_all() {
    for (const PartitionId& id : std::exchange(changed_, {})) {
        if (!is_stopped_) place(id);
    }
}

// Brokers whose registration has changed get a new fetcher.
void ReplicaFetchers::apply(metadata::ImagePtr image) {
    bool is_same = true;
    using Brokers = metadata::PersistentMap<NodeId, metadata::BrokerPtr>;
    Brokers::for_each_change(
        image_->brokers,
        image->brokers,
        [&](NodeId /*id*/, const auto* /*was*/, const auto* /*is*/) { is_same = false; });
    image_ = std::move(image);
    if (is_same || is_stopped_) return;
    std::set<PartitionId> again = std::exchange(homeless_, {});
    for (const auto& [id, leader] : leaders_)
        again.insert(id);
    if (again.empty()) return;
    const bool is_planned = !changed_.empty();
    changed_.merge(again);
    if (!is_planned) update_soon();
}

void ReplicaFetchers::place(const PartitionId& id) {
    const Replica* const replica = find_(id);
    const State* const state = replica == nullptr ? nullptr : replica->state();
    const bool is_offline = state != nullptr && state->is_failed && replica->place().directory > 0;
    const bool follows = state != nullptr && state->role == Role::follower &&
                         state->leader != no_node && state->leader != self_ && !is_offline;
    const auto known = leaders_.find(id);
    if (known != leaders_.end() && (!follows || known->second != state->leader)) leave(id);
    homeless_.erase(id);
    if (!follows) return;
    ReplicaFetcher* const fetcher = fetcher_to(state->leader);
    if (fetcher == nullptr) {
        homeless_.insert(id);
        return;
    }
    leaders_[id] = state->leader;
    fetcher->update(id);
}

void ReplicaFetchers::leave(const PartitionId& id) {
    const auto left = leaders_.extract(id);
    const auto fetcher = fetchers_.find(left.mapped());
    if (fetcher == fetchers_.end()) return;
    fetcher->second->remove(id);
    if (fetcher->second->is_idle()) retire(left.mapped());
}

// Destroys the fetcher in a later task, because this may be called by the fetcher.
void ReplicaFetchers::retire(NodeId leader) {
    auto retired = fetchers_.extract(leader);
    runtime_.executor.post(gate_.wrap([fetcher = std::move(retired.mapped())] {}));
}

// Returns nullptr if the leader or this process is not registered, or if the leader has no listener
// for brokers.
ReplicaFetcher* ReplicaFetchers::fetcher_to(NodeId leader) {
    const metadata::Broker* const broker = image_->find_broker(leader);
    const metadata::Broker* const own = image_->find_broker(self_);
    const auto* const listener =
        broker == nullptr ? nullptr : broker->find_endpoint(options_.listener);
    if (listener == nullptr || own == nullptr) return nullptr;
    // Another process has taken over this node.id. Fetches with its broker epoch would confirm
    // records that it lacks, and it could be elected without them (KIP-903).
    if (options_.incarnation != Uuid() && own->incarnation_id != options_.incarnation)
        return nullptr;
    const runtime::Endpoint endpoint{listener->host, listener->port};
    const auto known = fetchers_.find(leader);
    if (known != fetchers_.end()) {
        const ReplicaFetcher::Peers& peers = known->second->peers();
        // A fetcher names the broker epoch with which it was created. After this broker has
        // registered again, the leader would take its fetches for those of an earlier incarnation,
        // and never let it join the ISR (KIP-903).
        if (peers.endpoint == endpoint && peers.epoch == own->epoch) return known->second.get();
        retire(leader);
    }
    auto fetcher =
        std::make_unique<ReplicaFetcher>(runtime_,
                                         ReplicaFetcher::Peers{leader,
                                                               endpoint,
                                                               self_,
                                                               own->epoch,
                                                               own->incarnation_id,
                                                               image_->cluster_id},
                                         options_,
                                         services_,
                                         [this](const PartitionId& id) { return find_(id); });
    return fetchers_.emplace(leader, std::move(fetcher)).first->second.get();
}

}  // namespace glasslog::replication
