#include "core/coordinator/share/driver/state_service.hpp"

#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/host.hpp"
#include "core/coordinator/share/driver/state_shard.hpp"

namespace glasslog::coordinator::share {

std::optional<StateHome> find_state_home(const metadata::Image& image, const ShareKey& key) {
    const metadata::Topic* const topic = image.find_topic(share_state_topic);
    if (topic == nullptr) return std::nullopt;
    const PartitionIndex index = partition_of(key.text(), topic->partitions.size());
    return StateHome{{topic->id, index}, topic->find(index)->leader};
}

// Hosts a share coordinator, and periodically deletes the records that it no longer needs.
class StateHost final : public Host<StateShard> {
public:
    using Host::Host;

private:
    void on_loaded() override {
        obsolete_end_ = Offset(0);
        prune_later();
    }

    void on_unloading() override { prune_timer_.cancel(); }

    const ShareStateOptions& options() { return surroundings().options.share.state; }

    void prune_later() {
        const runtime::Runtime& runtime = surroundings().runtime;
        const auto prune = [this] {
            shard().ask({StateRequest::Kind::prune},
                        gate_.wrap([this](const StateResult& result) { on_pruned(result); }));
            prune_later();
        };
        prune_timer_ =
            runtime.executor.at(runtime.clock.now() + options().prune_interval, gate_.wrap(prune));
    }

    // The result arrives when the new snapshots are committed, so no election can take them back.
    // But they may not be synced yet, whereas a new log start is saved durably. If all replicas
    // lost power with the start saved and the snapshots still in memory, their keys would have no
    // state at all, instead of an older one.
    //
    // So the deletion lags one round, by default five minutes, and each replica begins to sync a
    // record within 30 seconds (metadata::topic_settings). The test
    // `TheStateOfShareGroupsIsSyncedWithinThirtySeconds` checks that setting.
    void on_pruned(const StateResult& result) {
        if (result.error != WireError::none) return;
        const Offset end = std::exchange(obsolete_end_, result.progress.start);
        if (end <= Offset(0)) return;
        for (const auto& [key, stored] : machine().coordinator().state().states)
            CHECK(stored.snapshot_offset >= end);
        replicas().delete_records(id(), end, options().write_timeout, [](auto) {});
    }

    Offset obsolete_end_;  // the next round deletes the records below it
    runtime::Timer prune_timer_;
    runtime::Gate gate_;
};

StateService::StateService(const runtime::Runtime& runtime,
                           NodeId node,
                           replication::ReplicaManager& replicas,
                           const Options& options)
    : surroundings_(std::make_unique<StateSurroundings>(
          StateSurroundings{runtime, options, std::make_shared<const metadata::Image>()})),
      hosts_(runtime, node, [this, &replicas](const replication::PartitionId& id) {
          return std::make_unique<StateHost>(*surroundings_, replicas, id);
      }) {}

StateService::~StateService() = default;

void StateService::apply(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(surroundings_->image, image);
    hosts_.apply(*before, *image);
}

void StateService::ask(StateRequest request, UniqueFunction<void(StateResult)> done) {
    const auto home = find_state_home(*surroundings_->image, request.key);
    if (!home) return hosts_.refuse(request, shard::Refusal::not_leader, std::move(done));
    const auto host = hosts_.route(home->partition.index, shard::Refusal::not_leader);
    if (!host) return hosts_.refuse(request, host.error(), std::move(done));
    (*host)->shard().ask(std::move(request), std::move(done));
}

void StateService::stop() {
    hosts_.stop();
}

const StateCoordinator::State* StateService::state(PartitionIndex partition) const {
    auto* const host = hosts_.find_active(partition);
    return host == nullptr ? nullptr : &host->machine().coordinator().state();
}

std::vector<const StateCoordinator::State*> StateService::states() const {
    std::vector<const StateCoordinator::State*> all;
    hosts_.for_each_active(
        [&](StateHost& host) { all.push_back(&host.machine().coordinator().state()); });
    return all;
}

}  // namespace glasslog::coordinator::share
