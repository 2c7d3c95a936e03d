#include "core/coordinator/transaction/driver/transaction_service.hpp"

#include "core/coordinator/host.hpp"
#include "core/coordinator/transaction/driver/marker_sender.hpp"
#include "core/coordinator/transaction/driver/transaction_shard.hpp"

namespace glasslog::coordinator {
namespace {

constexpr std::int64_t described_bytes_max = 256 << 20;

// Estimates how much of the state a response copies. This is 0 unless the request only reads.
std::int64_t bytes_to_describe(const transaction::State& state,
                               const transaction::Request& request) {
    if (std::holds_alternative<transaction::List>(request.body)) return state.memory.total() / 3;
    if (!std::holds_alternative<transaction::Describe>(request.body)) return 0;
    const auto entry = state.entries.find(request.id);
    return entry == state.entries.end() ? 0 : bytes_of(request.id, entry->second.stored);
}

}  // namespace

// Hosts a transaction coordinator, and sends the markers of its decisions once they are committed.
class TransactionHost final : public Host<TransactionShard> {
public:
    TransactionHost(TransactionSurroundings& surroundings,
                    replication::ReplicaManager& replicas,
                    const replication::PartitionId& id,
                    MarkerSender& sender)
        : Host(surroundings, replicas, id), sender_(sender) {}

    void on_committed(Offset end) override {
        committed_end_ = end;
        Host::on_committed(end);
        send_markers();
    }

    void on_marked(const transaction::Markers& markers) {
        machine().on_marked(markers.id, markers.partitions);
        wake_if_due();
    }

    void ask(transaction::Request request, UniqueFunction<void(transaction::Response)> done) {
        shard().ask(std::move(request), std::move(done));
        const transaction::Rules& rules = surroundings().options.rules;
        if (rules.marker_start == transaction::MarkerStart::after_append) send_markers();
    }

    // A later machine must not count the markers of an earlier one. Suppose that the response to a
    // marker is delayed, while this broker loads the partition again, and the producer ends its
    // next transaction. The old response would count for that one, which would complete without its
    // own marker. The epoch does not tell the machines apart, because a failed log can be opened
    // again within it. The scenario `marker-outlives-its-coordinator` checks it.
    bool is_active(const MarkerSender::Origin& origin) {
        return origin.partition == id() && origin.load.lock() == load_ && shard().is_active();
    }

private:
    void on_loaded() override {
        load_ = std::make_shared<char>();
        send_markers();
    }

    void send_markers() {
        if (!shard().is_active()) return;
        for (auto& markers : machine().coordinator().on_committed(committed_end_, now()))
            sender_.send({id(), shard().epoch(), load_}, std::move(markers));
        wake_if_due();
    }

    void wake_if_due() {
        if (machine().coordinator().wake_at() <= now()) shard().wake_now();
    }

    Instant now() { return surroundings().runtime.clock.now(); }

    MarkerSender& sender_;
    Offset committed_end_{0};
    std::shared_ptr<char> load_;  // stands for the present machine
};

TransactionService::TransactionService(const runtime::Runtime& runtime,
                                       NodeId node,
                                       replication::ReplicaManager& replicas,
                                       const transaction::Options& options,
                                       std::string listener)
    : surroundings_(std::make_unique<TransactionSurroundings>(
          TransactionSurroundings{runtime, options, std::make_shared<const metadata::Image>()})),
      hosts_(runtime, node, [this, &replicas](const replication::PartitionId& id) {
          return std::make_unique<TransactionHost>(*surroundings_, replicas, id, *markers_);
      }) {
    using Origin = MarkerSender::Origin;
    const auto is_active = [this](const Origin& origin) {
        TransactionHost* const host = hosts_.find(origin.partition.index);
        return host != nullptr && host->is_active(origin);
    };
    const auto on_marked = [this](const Origin& origin, const transaction::Markers& markers) {
        TransactionHost* const host = hosts_.find(origin.partition.index);
        CHECK(host != nullptr && host->shard().epoch() == origin.epoch);
        host->on_marked(markers);
    };
    markers_ = std::make_unique<MarkerSender>(runtime,
                                              std::move(listener),
                                              MarkerSender::Callbacks{is_active, on_marked});
}

TransactionService::~TransactionService() = default;

void TransactionService::apply(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(surroundings_->image, image);
    markers_->apply(image);
    hosts_.apply(*before, *image);
}

void TransactionService::ask(PartitionIndex partition,
                             transaction::Request request,
                             UniqueFunction<void(transaction::Response)> done) {
    const auto routed = hosts_.route(partition);
    if (!routed) return hosts_.refuse(request, routed.error(), std::move(done));
    TransactionHost& host = **routed;
    const std::int64_t bytes = bytes_to_describe(host.machine().coordinator().state(), request);
    if (bytes > 0 && copied_bytes_ > described_bytes_max)
        return hosts_.refuse(request, shard::Refusal::overloaded, std::move(done));
    copied_bytes_ += bytes;
    auto release = [this, bytes, done = std::move(done)](transaction::Response response) mutable {
        copied_bytes_ -= bytes;
        done(std::move(response));
    };
    host.ask(std::move(request), std::move(release));
}

trace::LimitUse TransactionService::memory_use() const {
    trace::LimitUse use{.max = surroundings_->options.memory_bytes_max};
    for (const transaction::State* const one : states())
        use.used = std::max(use.used, one->memory.total());
    return use;
}

std::vector<const transaction::State*> TransactionService::states() const {
    std::vector<const transaction::State*> all;
    hosts_.for_each_active(
        [&](TransactionHost& host) { all.push_back(&host.machine().coordinator().state()); });
    return all;
}

void TransactionService::stop() {
    hosts_.stop();
}

const transaction::State* TransactionService::state(PartitionIndex partition) const {
    auto* const host = hosts_.find_active(partition);
    return host == nullptr ? nullptr : &host->machine().coordinator().state();
}

}  // namespace glasslog::coordinator
