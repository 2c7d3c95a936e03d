#include "core/zookeeper_mode/broker_links.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/trace/log.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

using protocol::LeaderAndIsrRequest;
using protocol::StopReplicaRequest;
using protocol::UpdateMetadataRequest;

constexpr Duration command_retry = Duration::milliseconds(100);

// A broker with a longer queue gets the current state of everything instead.
constexpr std::size_t queued_commands_max = 1'000;

// The entry of `topic`, which is the last one or a new one.
template <typename Request>
auto& partitions_in(Request& request, const metadata::Topic& topic) {
    auto& topics = request.topic_states;
    if (topics.empty() || topics.back().topic_name != topic.name) {
        topics.emplace_back().topic_name = topic.name;
        if constexpr (requires { topics.back().topic_id; }) topics.back().topic_id = topic.id;
    }
    return topics.back().partition_states;
}

// The control requests for one broker.
class Commands {
public:
    Commands(const metadata::Image& image, NodeId broker, std::int32_t controller_epoch)
        : image_(image), broker_(broker), controller_epoch_(controller_epoch) {}

    void add(const metadata::Topic& topic, PartitionIndex index, const PartitionChange& change) {
        const metadata::PartitionState& state = *topic.find(index);
        auto& update = add_state(update_metadata, topic, index);
        update.offline_replicas = state.replicas;
        std::erase_if(update.offline_replicas,
                      [&](NodeId id) { return image_.find_broker(id) != nullptr; });
        const bool is_removed = metadata::contains(change.removed, broker_);
        if (is_removed || metadata::contains(change.stopped, broker_))
            return partitions_in(stop_replica, topic)
                .push_back({index, state.leader_epoch, is_removed});
        if (!change.has_new_leader_epoch || !metadata::contains(state.replicas, broker_)) return;
        auto& role = add_state(leader_and_isr, topic, index);
        role.adding_replicas = state.adding_replicas;
        role.removing_replicas = state.removing_replicas;
        role.is_new = change.is_new;
        role.leader_recovery_state = state.leader_recovery_state;
        leaders_.insert(state.leader);
    }

    void add_deleted(const metadata::Topic& topic, PartitionIndex index) {
        auto& update = add_state(update_metadata, topic, index);
        update.leader = protocol::leader_during_deletion;
        update.leader_epoch = protocol::epoch_during_deletion;
        if (!metadata::contains(update.replicas, broker_)) return;
        partitions_in(stop_replica, topic)
            .push_back({index, protocol::epoch_during_deletion, true});
        if (deletes.empty() || deletes.back() != topic.id) deletes.push_back(topic.id);
    }

    void add_brokers(const std::string& listener) {
        image_.brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
            UpdateMetadataRequest::Broker live{id, {}, broker->rack};
            for (const metadata::ListenerEndpoint& one : broker->endpoints) {
                live.endpoints.push_back({one.port, one.host, one.name, one.security_protocol});
                if (one.name == listener && leaders_.contains(id))
                    leader_and_isr.live_leaders.push_back({id, one.host, one.port});
            }
            update_metadata.live_brokers.push_back(std::move(live));
        });
    }

    LeaderAndIsrRequest leader_and_isr;
    UpdateMetadataRequest update_metadata;
    StopReplicaRequest stop_replica;
    std::vector<Uuid> deletes;

private:
    template <typename Request>
    typename Request::Partition& add_state(Request& request,
                                           const metadata::Topic& topic,
                                           PartitionIndex index) {
        const metadata::PartitionState& state = *topic.find(index);
        auto& sent = partitions_in(request, topic).emplace_back();
        sent.partition_index = index;
        sent.controller_epoch = controller_epoch_;
        sent.leader = state.leader;
        sent.leader_epoch = state.leader_epoch;
        sent.isr = state.isr;
        sent.partition_epoch = state.partition_epoch;
        sent.replicas = state.replicas;
        return sent;
    }

    const metadata::Image& image_;
    NodeId broker_;
    std::int32_t controller_epoch_;
    std::set<NodeId> leaders_;
};

// Lists every partition, as if it had just got a new leader epoch.
PartitionChanges with_all_partitions(const metadata::Image& image, PartitionChanges changes) {
    image.topics_by_id.for_each([&](const Uuid& id, const metadata::TopicPtr& topic) {
        for (std::size_t at = 0; at < topic->partitions.size(); ++at)
            changes[{id, index_at(at)}].has_new_leader_epoch = true;
    });
    return changes;
}

}  // namespace

BrokerLinks::BrokerLinks(const runtime::Runtime& runtime,
                         const ModeOptions& options,
                         std::int32_t controller_epoch,
                         runtime::Task answered)
    : runtime_(runtime),
      options_(options),
      controller_epoch_(controller_epoch),
      answered_(std::move(answered)) {}

BrokerLinks::~BrokerLinks() {
    clear_in_order(links_);
}

void BrokerLinks::announce(const metadata::Image& image,
                           const PartitionChanges& changes,
                           const std::set<Uuid>& deleting) {
    for (auto next = links_.begin(); next != links_.end();) {
        const auto& [id, link] = *next++;
        const metadata::Broker* const broker = image.find_broker(id);
        if (broker == nullptr || broker->epoch != link->epoch ||
            link->queue.size() > queued_commands_max)
            drop(id);
    }
    std::optional<PartitionChanges> everything;
    image.brokers.for_each([&](NodeId id, const metadata::BrokerPtr& broker) {
        const bool is_new = !links_.contains(id);
        if (is_new && open(*broker) == nullptr) return;
        if (is_new && !everything) everything = with_all_partitions(image, changes);
        Commands commands(image, id, controller_epoch_);
        for (const auto& [which, change] : is_new ? *everything : changes) {
            const metadata::Topic& topic = *image.find_topic(which.topic);
            if (deleting.contains(topic.id)) {
                commands.add_deleted(topic, which.index);
            } else {
                commands.add(topic, which.index, change);
            }
        }
        commands.add_brokers(options_.listener);
        // Kafka's brokers need the live brokers before they follow a leader.
        if (is_new)
            push(
                id,
                {UpdateMetadataRequest{.live_brokers = commands.update_metadata.live_brokers}, {}});
        if (!commands.leader_and_isr.topic_states.empty())
            push(id, {std::move(commands.leader_and_isr), {}});
        push(id, {std::move(commands.update_metadata), {}});
        if (!commands.stop_replica.topic_states.empty())
            push(id, {std::move(commands.stop_replica), std::move(commands.deletes)});
    });
}

BrokerLinks::Link* BrokerLinks::open(const metadata::Broker& broker) {
    const metadata::ListenerEndpoint* const listener = broker.find_endpoint(options_.listener);
    if (listener == nullptr) {
        trace::log(runtime_.trace,
                   trace::LogLevel::error,
                   "controller",
                   fmt::format("cannot send requests to broker {}: it has no listener {}; set the "
                               "same inter.broker.listener.name on all brokers",
                               broker.id,
                               options_.listener));
        return nullptr;
    }
    rpc::ClientConfig config;
    config.client_id = fmt::format("{}", options_.controller.node);
    config.expected = {options_.cluster_id, broker.id};
    auto link = std::make_unique<Link>();
    link->epoch = broker.epoch;
    const runtime::Endpoint endpoint{listener->host, listener->port};
    link->client = std::make_unique<rpc::Client>(runtime_, endpoint, config);
    return links_.emplace(broker.id, std::move(link)).first->second.get();
}

// The client is destroyed in a later task, because this may be called by it.
void BrokerLinks::drop(NodeId broker) {
    std::unique_ptr<Link> link = std::move(links_.extract(broker).mapped());
    link->gate.close();
    link->client->disconnect();
    runtime_.executor.post([client = std::move(link->client)] {});
}

void BrokerLinks::drop_all() {
    while (!links_.empty())
        drop(links_.begin()->first);
}

void BrokerLinks::push(NodeId broker, Command command) {
    Link& link = *links_.at(broker);
    std::visit(
        [&](auto& body) {
            body.controller_id = options_.controller.node;
            body.controller_epoch = controller_epoch_;
            body.broker_epoch = link.epoch;
        },
        command.body);
    link.queue.push_back(std::move(command));
    if (link.queue.size() == 1) send_first(broker);
}

void BrokerLinks::send_first(NodeId broker) {
    Link& link = *links_.at(broker);
    std::visit(
        [&]<typename Sent>(const Sent& body) {
            link.client->send<typename Sent::Response>(
                body,
                {},
                link.gate.wrap([this, broker](const auto& answer) {
                    if (!answer) report_failure(broker, answer.error());
                    finish_first(
                        broker,
                        answer ? std::optional(answer->response.error_code) : std::nullopt);
                }));
        },
        link.queue.front().body);
}

// Logs once for each series of failures.
void BrokerLinks::report_failure(NodeId broker, const rpc::RpcError& error) const {
    const Link& link = *links_.at(broker);
    if (link.is_failing) return;
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "controller",
               fmt::format("cannot reach broker {} at {}: {}; retrying. If the broker is running, "
                           "correct its advertised.listeners",
                           broker,
                           link.client->peer().text(),
                           error.text()));
}

// error: nullopt without a response. A rejected request is not repeated: it is for an earlier
// registration of the broker, or there is a newer controller.
void BrokerLinks::finish_first(NodeId broker, std::optional<protocol::WireError> error) {
    Link& link = *links_.at(broker);
    link.is_failing = !error;
    if (link.is_failing) {
        link.retry_timer =
            runtime_.executor.at(runtime_.clock.now() + command_retry,
                                 link.gate.wrap([this, broker] { send_first(broker); }));
        return answered_();
    }
    for (const Uuid& topic : link.queue.front().deletes) {
        if (error == protocol::WireError::none) deleted_[topic].insert(broker);
    }
    link.queue.pop_front();
    if (!link.queue.empty()) send_first(broker);
    answered_();
}

bool BrokerLinks::has_deleted(NodeId broker, const Uuid& topic) const {
    const auto brokers = deleted_.find(topic);
    return brokers != deleted_.end() && brokers->second.contains(broker);
}

void BrokerLinks::end_deletion(const Uuid& topic) {
    deleted_.erase(topic);
}

bool BrokerLinks::is_idle() const {
    return std::ranges::all_of(links_, [](const auto& one) {
        return one.second->queue.empty() || one.second->is_failing;
    });
}

}  // namespace glasslog::zookeeper::kafka
