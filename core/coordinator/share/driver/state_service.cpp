#include "core/coordinator/share/driver/state_service.hpp"

#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/log_loader.hpp"
#include "core/replication/replica_manager.hpp"
#include "core/shard/shard.hpp"

namespace glasslog::coordinator::share {

// The StateCoordinator as core/shard runs it.
struct StateShard {
    using Request = StateRequest;
    using Response = StateResult;
    using Batch = replication::ShardBatch;
    using Token = Strong<struct StateTokenTag, std::uint64_t>;

    struct Reply {
        Token token;
        Response response;
    };

    using Decision = shard::Decision<StateShard>;

    StateCoordinator coordinator;
    const runtime::Clock& clock;
    const metadata::ImagePtr& image;

    Decision begin(Instant /*now*/) const { return {}; }

    Decision on_timer(Instant /*now*/, Offset /*log_end*/) const { return {}; }

    Decision handle(const Request& request, Token token, Instant /*now*/, Offset log_end) const {
        auto [result, batches] = coordinator.handle(request, {clock.wall(), *image, log_end});
        Decision decision{.replies = {{token, std::move(result)}}};
        for (Bytes& batch : batches)
            decision.batches.push_back({std::move(batch)});
        return decision;
    }

    void replay(const Batch& batch, const shard::Appended& appended) {
        const auto replayed =
            coordinator.replay(*protocol::BatchView::read(batch.bytes.view()), appended.base);
        CHECK(replayed.has_value());
    }

    static Response refuse(const Request& /*request*/, shard::Refusal why) {
        if (why == shard::Refusal::not_leader || why == shard::Refusal::stopping)
            return {WireError::not_coordinator};
        if (why == shard::Refusal::too_large) return {WireError::unknown_server_error};
        return {why == shard::Refusal::loading ? WireError::coordinator_load_in_progress
                                               : WireError::coordinator_not_available};
    }
};

std::optional<StateHome> find_state_home(const metadata::Image& image, const ShareKey& key) {
    const metadata::Topic* const topic = image.find_topic(state_topic);
    if (topic == nullptr) return std::nullopt;
    const PartitionIndex index = partition_of(key.text(), topic->partitions.size());
    return StateHome{{topic->id, index}, topic->find(index)->leader};
}

// One partition of __share_group_state, while the metadata names this broker as its leader.
class StateService::Host final : public replication::ShardLogListener {
public:
    Host(StateService& service, const replication::PartitionId& id)
        : service_(service),
          id_(id),
          log_(service.replicas_.shard_log(id, this)),
          shard_(service.runtime_.clock,
                 service.runtime_.executor,
                 *log_,
                 {.commit_timeout = service.options_.share.state.write_timeout}) {}

    ~Host() override { service_.replicas_.shard_log(id_, nullptr); }

    void on_leader(LeaderEpoch epoch) override {
        shard_.begin_load(epoch);
        obsolete_end_ = Offset(0);
        loaded_.emplace(StateCoordinator::Limits{service_.options_.share.state.updates_per_snapshot,
                                                 service_.options_.memory_bytes_max});
        loader_.emplace(
            service_.runtime_,
            LogLoader::Source{service_.replicas_, *log_, state_topic, id_, shard_.epoch()},
            [this](const protocol::BatchView& batch) {
                return loaded_->replay(batch, batch.base_offset());
            },
            [this] {
                shard_.finish_load(shard_.epoch(),
                                   {std::move(*loaded_), service_.runtime_.clock, service_.image_});
                prune_later();
            });
    }

    void on_resigned(LeaderEpoch epoch) override {
        loader_.reset();
        loaded_.reset();
        prune_timer_.cancel();
        shard_.unload(epoch);
    }

    void on_committed(Offset end) override { shard_.commit(end); }

    const replication::PartitionId& id() const { return id_; }

    shard::Shard<StateShard>& shard() { return shard_; }

private:
    // The reply comes when the new snapshots are committed. What they replace is deleted one round
    // later, when they are also on the disks.
    void prune_later() {
        const ShareStateOptions& options = service_.options_.share.state;
        auto delete_records = [this, &options](const StateResult& result) {
            if (result.error != WireError::none) return;
            const Offset end = std::exchange(obsolete_end_, result.progress.start);
            if (end > Offset(0))
                service_.replicas_.delete_records(id_, end, options.write_timeout, [](auto) {});
        };
        prune_timer_ = service_.runtime_.executor.at(
            service_.runtime_.clock.now() + options.prune_interval,
            gate_.wrap([this, delete_records] {
                shard_.ask({StateRequest::Kind::prune}, gate_.wrap(delete_records));
                prune_later();
            }));
    }

    StateService& service_;
    replication::PartitionId id_;
    std::unique_ptr<replication::ShardLog> log_;
    shard::Shard<StateShard> shard_;
    std::optional<StateCoordinator> loaded_;
    std::optional<LogLoader> loader_;
    Offset obsolete_end_;
    runtime::Timer prune_timer_;
    runtime::Gate gate_;
};

StateService::StateService(const runtime::Runtime& runtime,
                           NodeId node,
                           replication::ReplicaManager& replicas,
                           const Options& options)
    : runtime_(runtime), node_(node), replicas_(replicas), options_(options) {}

StateService::~StateService() = default;

void StateService::apply(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(image_, std::move(image));
    const metadata::Topic* const topic = image_->find_topic(state_topic);
    if (topic != before->find_topic(state_topic) && !is_stopped_) update_hosts(topic);
}

void StateService::update_hosts(const metadata::Topic* topic) {
    const auto make = [this](replication::PartitionId id) {
        return std::make_unique<Host>(*this, id);
    };
    coordinator::update_hosts(hosts_, topic, node_, runtime_, make);
}

// A shard refuses in a later task, in which its host may no longer exist.
void StateService::ask(StateRequest request, UniqueFunction<void(StateResult)> done) {
    const auto home = find_state_home(*image_, request.key);
    const auto host = home ? hosts_.find(home->partition.index) : hosts_.end();
    const auto why =
        host == hosts_.end() ? shard::Refusal::not_leader : host->second->shard().refusal();
    if (!why) return host->second->shard().ask(std::move(request), std::move(done));
    runtime_.executor.post(
        gate_.wrap([done = std::move(done), refusal = StateShard::refuse(request, *why)]() mutable {
            done(std::move(refusal));
        }));
}

void StateService::stop() {
    is_stopped_ = true;
    update_hosts(nullptr);
}

}  // namespace glasslog::coordinator::share
