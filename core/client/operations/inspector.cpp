#include "core/client/operations/inspector.hpp"

#include "core/protocol/messages/cluster/describe_cluster.hpp"
#include "core/protocol/messages/topics/list_partition_reassignments.hpp"

#include <algorithm>

namespace glasslog::client::operations {

namespace {

using Read = Expected<void, ClientError>;

// An idle voter fetches twice a second.
constexpr Duration voter_lag_max = Duration::seconds(3);

bool has_same_replicas(const TopicView& a, const TopicView& b) {
    const auto facts = [](const auto& one) {
        return std::tie(one.second.leader, one.second.replicas, one.second.isr);
    };
    return a.name == b.name && std::ranges::equal(a.partitions, b.partitions, {}, facts, facts);
}

Read take_status(const protocol::DescribeLogDirsResponse& response, InspectedBroker& broker) {
    if (response.error_code != protocol::WireError::none)
        return Unexpected{refused(response.error_code, "this needs Describe on the cluster")};
    broker.status = response;
    for (const auto& directory : response.results) {
        for (const auto& [topic, partitions] : directory.topics) {
            for (const auto& one : partitions) {
                std::int64_t& size = broker.sizes[{topic, one.partition_index}];
                size = std::max(size, one.partition_size);
            }
        }
    }
    return {};
}

}  // namespace

bool InspectedBroker::is_cordoned() const {
    return !status.results.empty() && std::ranges::all_of(status.results, [](const auto& one) {
        return one.is_cordoned || one.error_code != protocol::WireError::none;
    });
}

std::set<NodeId> Inspection::missing_brokers() const {
    std::set<NodeId> missing;
    for (const TopicView& topic : topics) {
        for (const auto& [index, partition] : topic.partitions)
            missing.insert(partition.replicas.begin(), partition.replicas.end());
    }
    for (const auto& [id, broker] : brokers) {
        missing.insert(id);
        if (broker.is_up()) missing.erase(id);
    }
    return missing;
}

std::set<NodeId> Inspection::lagging_voters() const {
    const QuorumReplica* const leader = quorum ? quorum->find_voter(quorum->leader) : nullptr;
    if (leader == nullptr || !leader->last_caught_up) return {};
    std::set<NodeId> lagging;
    for (const QuorumReplica& voter : quorum->voters) {
        if (!voter.last_caught_up ||
            *leader->last_caught_up - *voter.last_caught_up > voter_lag_max)
            lagging.insert(voter.id);
    }
    return lagging;
}

std::int64_t Inspection::size_of(const TopicPartition& partition) const {
    std::int64_t size = 0;
    for (const auto& [id, broker] : brokers) {
        if (const auto found = broker.sizes.find(partition); found != broker.sizes.end())
            size = std::max(size, found->second);
    }
    return size;
}

template <typename Request, typename Reader>
void Inspector::send(NodeId broker,
                     Request request,
                     std::optional<ClientError>& error,
                     Reader read) {
    using Response = typename Request::Response;
    ++open_count_;
    auto answered =
        [this, &error, read](const Expected<rpc::Answered<Response>, rpc::RpcError>& answer) {
            const Read outcome =
                answer ? read(answer->response) : Read(Unexpected{from_rpc(answer.error())});
            // In ZooKeeper mode, brokers do not serve DescribeQuorum.
            const bool is_optional = std::is_same_v<Request, protocol::DescribeQuorumRequest>;
            if (!outcome && !error && !(is_optional && outcome.error().cause == Cause::unsupported))
                error = outcome.error();
            if (--open_count_ == 0) (this->*next_)();
        };
    cluster_.send<Response>(broker,
                            std::move(request),
                            {.timeout = cluster_.config().request_timeout},
                            gate_.wrap(std::move(answered)));
}

void Inspector::inspect(ClientDone<Inspection> done) {
    done_ = std::move(done);
    found_ = {};
    error_.reset();
    has_topics_ = false;
    next_ = &Inspector::ask_brokers;
    cluster_.refresh(gate_.wrap([this](const Read& refreshed) {
        if (!refreshed) {
            error_ = refreshed.error();
            return finish();
        }
        protocol::DescribeClusterRequest request;
        request.include_fenced_brokers = true;
        send(no_node,
             request,
             error_,
             [this](const protocol::DescribeClusterResponse& response) -> Read {
                 const std::vector<BrokerView> views = TRY(brokers_of(response));
                 for (const BrokerView& view : views)
                     found_.brokers[view.id] = {view};
                 return {};
             });
    }));
}

void Inspector::ask_brokers() {
    if (error_) return finish();
    next_ = &Inspector::ask_controller;
    for (auto& [id, broker] : found_.brokers) {
        // A request for a broker that is not in the view would go to any other.
        if (cluster_.view().find_broker(id) == nullptr) broker.view.is_fenced = true;
        if (!broker.view.is_fenced) ask_broker(id);
    }
    if (open_count_ == 0) ask_controller();
}

void Inspector::ask_broker(NodeId id) {
    InspectedBroker& broker = found_.brokers.at(id);
    protocol::MetadataRequest all_topics;
    all_topics.allow_auto_topic_creation = false;
    send(id, all_topics, broker.error, [this](const protocol::MetadataResponse& response) {
        take_topics(response);
        return Read();
    });
    send(id,
         protocol::DescribeLogDirsRequest{std::nullopt, true},
         broker.error,
         [&broker](const auto& response) { return take_status(response, broker); });
}

void Inspector::take_topics(const protocol::MetadataResponse& response) {
    ClusterView view;
    view.apply(response);
    std::vector<TopicView> topics;
    for (const auto& [name, topic] : view.topics())
        topics.push_back(topic);
    if (!std::exchange(has_topics_, true)) {
        found_.topics = std::move(topics);
    } else if (!std::ranges::equal(found_.topics, topics, has_same_replicas)) {
        found_.do_brokers_agree = false;
    }
}

void Inspector::ask_controller() {
    const auto up =
        std::ranges::find_if(found_.brokers, [](const auto& one) { return one.second.is_up(); });
    if (up == found_.brokers.end()) {
        error_ = ClientError{.cause = Cause::timed_out, .detail = "no broker is running"};
        for (const auto& [id, broker] : found_.brokers)
            error_ = broker.error.value_or(*error_);
        return finish();
    }
    next_ = &Inspector::finish;
    send(up->first,
         describe_quorum_request(),
         found_.controller_error,
         [this](const protocol::DescribeQuorumResponse& response) -> Read {
             found_.quorum = TRY(quorum_view(response));
             return {};
         });
    protocol::ListPartitionReassignmentsRequest request;
    request.timeout_ms =
        static_cast<std::int32_t>(cluster_.config().request_timeout.milliseconds());
    send(up->first,
         request,
         found_.controller_error,
         [this](const protocol::ListPartitionReassignmentsResponse& response) -> Read {
             found_.ongoing = TRY(reassignments_of(response));
             return {};
         });
}

void Inspector::finish() {
    ClientDone<Inspection> done = std::move(done_);
    if (error_) return done(Unexpected{*error_});
    done(std::move(found_));
}

}  // namespace glasslog::client::operations
