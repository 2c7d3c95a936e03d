#include "core/coordinator/transaction/driver/transaction_service.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/coordinator/log_loader.hpp"
#include "core/coordinator/transaction/driver/marker_sender.hpp"
#include "core/coordinator/transaction/driver/transaction_shard.hpp"
#include "core/coordinator/transaction/driver/transaction_topic.hpp"
#include "core/replication/replica_manager.hpp"

namespace glasslog::coordinator {
namespace {

// After this time without a commit the client gets an error, and retries.
constexpr Duration state_commit_timeout = Duration::seconds(5);

constexpr std::int64_t described_bytes_max = 256 << 20;

// An estimate of what the response copies, for the requests that only read.
std::int64_t bytes_to_describe(const transaction::State& state,
                               const transaction::Request& request) {
    if (std::holds_alternative<transaction::List>(request.body)) return state.memory_bytes / 3;
    if (!std::holds_alternative<transaction::Describe>(request.body)) return 0;
    const auto entry = state.entries.find(request.id);
    return entry == state.entries.end() ? 0 : bytes_of(request.id, entry->second.stored);
}

}  // namespace

// One partition of __transaction_state, while the metadata names this broker as its leader.
class TransactionService::Host final : public replication::ShardLogListener {
public:
    Host(TransactionService& service, const replication::PartitionId& id)
        : service_(service),
          runtime_(service.surroundings_->runtime),
          id_(id),
          log_(service.replicas_.shard_log(id, this)),
          shard_(
              runtime_.clock, runtime_.executor, *log_, {.commit_timeout = state_commit_timeout}) {}

    ~Host() override { service_.replicas_.shard_log(id_, nullptr); }

    void on_leader(LeaderEpoch epoch) override {
        if (epoch <= shard_.epoch()) return;
        shard_.begin_load(epoch);
        loaded_.clear();
        loader_.emplace(
            runtime_,
            LogLoader::Source{service_.replicas_, *log_, transaction_topic, id_, epoch},
            [this](const protocol::BatchView& batch) { return apply_batch(batch, loaded_); },
            [this] { finish_load(); });
    }

    void on_resigned(LeaderEpoch epoch) override {
        if (epoch < shard_.epoch()) return;
        loader_.reset();
        loaded_.clear();
        shard_.unload(epoch);
    }

    void on_committed(Offset end) override {
        committed_end_ = end;
        shard_.commit(end);
        send_markers();
    }

    void on_marked(const transaction::Markers& markers) {
        shard_.machine()->on_marked(markers.id, markers.partitions);
        wake_if_due();
    }

    void ask(transaction::Request request, UniqueFunction<void(transaction::Response)> done) {
        shard_.ask(std::move(request), std::move(done));
        const transaction::Rules& rules = service_.surroundings_->options.rules;
        if (rules.marker_start == transaction::MarkerStart::after_append) send_markers();
    }

    bool is_active(const MarkerSender::Origin& origin) const {
        return origin.partition == id_ && origin.epoch == shard_.epoch() && shard_.is_active();
    }

    const replication::PartitionId& id() const { return id_; }

    // Only while the shard is active.
    transaction::Coordinator& coordinator() { return shard_.machine()->coordinator(); }

    shard::Shard<TransactionShard>& shard() { return shard_; }

private:
    void finish_load() {
        shard_.finish_load(
            shard_.epoch(),
            TransactionShard(*service_.surroundings_, std::exchange(loaded_, {}), log_->end()));
        send_markers();
    }

    void send_markers() {
        if (!shard_.is_active()) return;
        for (auto& markers : coordinator().on_committed(committed_end_, runtime_.clock.now()))
            service_.markers_->send({id_, shard_.epoch()}, std::move(markers));
        wake_if_due();
    }

    void wake_if_due() {
        if (coordinator().wake_at() <= runtime_.clock.now()) shard_.wake_now();
    }

    TransactionService& service_;
    const runtime::Runtime& runtime_;
    replication::PartitionId id_;
    std::unique_ptr<replication::ShardLog> log_;
    shard::Shard<TransactionShard> shard_;
    Offset committed_end_{0};
    transaction::Transactions loaded_;
    std::optional<LogLoader> loader_;
};

TransactionService::TransactionService(const runtime::Runtime& runtime,
                                       NodeId node,
                                       replication::ReplicaManager& replicas,
                                       const transaction::Options& options,
                                       std::string listener)
    : node_(node),
      replicas_(replicas),
      surroundings_(std::make_unique<TransactionSurroundings>(
          TransactionSurroundings{runtime, options, std::make_shared<const metadata::Image>()})) {
    using Origin = MarkerSender::Origin;
    const auto is_active = [this](const Origin& origin) {
        const auto host = hosts_.find(origin.partition.index);
        return host != hosts_.end() && host->second->is_active(origin);
    };
    const auto on_marked = [this](const Origin& origin, const transaction::Markers& markers) {
        hosts_.at(origin.partition.index)->on_marked(markers);
    };
    markers_ = std::make_unique<MarkerSender>(runtime,
                                              std::move(listener),
                                              MarkerSender::Callbacks{is_active, on_marked});
}

TransactionService::~TransactionService() {
    clear_in_order(hosts_);
}

void TransactionService::apply(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(surroundings_->image, image);
    markers_->apply(image);
    const metadata::Topic* topic = image->find_topic(transaction_topic);
    if (topic != before->find_topic(transaction_topic) && !is_stopped_) update_hosts(topic);
}

void TransactionService::update_hosts(const metadata::Topic* topic) {
    const auto make = [this](replication::PartitionId id) {
        return std::make_unique<Host>(*this, id);
    };
    coordinator::update_hosts(hosts_, topic, node_, surroundings_->runtime, make);
}

// A shard refuses in a later task, in which its host may no longer exist.
void TransactionService::ask(PartitionIndex partition,
                             transaction::Request request,
                             UniqueFunction<void(transaction::Response)> done) {
    const auto host = hosts_.find(partition);
    auto why = host == hosts_.end() ? shard::Refusal::not_leader : host->second->shard().refusal();
    const std::int64_t bytes =
        why ? 0 : bytes_to_describe(host->second->coordinator().state(), request);
    if (bytes > 0 && copied_bytes_ > described_bytes_max) why = shard::Refusal::overloaded;
    if (!why) {
        copied_bytes_ += bytes;
        auto release =
            [this, bytes, done = std::move(done)](transaction::Response response) mutable {
                copied_bytes_ -= bytes;
                done(std::move(response));
            };
        return host->second->ask(std::move(request), std::move(release));
    }
    if (host != hosts_.end() && host->second->shard().epoch() == no_leader_epoch)
        why = shard::Refusal::loading;  // the log is being opened
    surroundings_->runtime.executor.post(gate_.wrap(
        [done = std::move(done), response = TransactionShard::refuse(request, *why)]() mutable {
            done(std::move(response));
        }));
}

void TransactionService::stop() {
    is_stopped_ = true;
    update_hosts(nullptr);
}

}  // namespace glasslog::coordinator
