#include "sim/workloads/changes/change_queue.hpp"

#include "core/base/overloaded.hpp"
#include "core/protocol/messages/cluster/unregister_broker.hpp"
#include "core/protocol/messages/topics/create_partitions.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

using protocol::WireError;

constexpr Duration change_request_timeout = Duration::seconds(2);
constexpr Duration round_pause_min = Duration::milliseconds(10);
constexpr Duration round_pause_max = Duration::milliseconds(500);

// A running broker that has not registered after this time is probably cut off.
constexpr Duration registration_patience = Duration::seconds(10);

// No member may ever commit a seek, for example in a streams group that has outgrown its topology.
// Whether a group ought to work is checked by `groups-converge`.
constexpr Duration seek_patience = Duration::seconds(30);

// A broker that is cut off from the controller answers without errors, but its metadata is old.
constexpr std::size_t rounds_per_broker_max = 20;

// Returns the topic that the change is about, or an empty name.
std::string topic_changed_by(const changes::Any& change) {
    return std::visit(overloaded{[](const changes::CreateTopic& c) { return c.topic.name; },
                                 [](const changes::Configure& c) {
                                     const bool is_topic =
                                         c.resource.type == protocol::ConfigResourceType::topic;
                                     return is_topic ? c.resource.name : std::string();
                                 },
                                 [](const changes::DeleteGroup&) { return std::string(); },
                                 [](const changes::Retire&) { return std::string(); },
                                 [](const auto& c) { return c.topic; }},
                      change);
}

bool is_outdated_by(const changes::Any& older, const changes::Any& newer) {
    const auto* const seek = std::get_if<SeekStep>(&older);
    const auto* const configure = std::get_if<changes::Configure>(&older);
    const bool has_same_topic = topic_changed_by(older) == topic_changed_by(newer);
    return std::visit(
        overloaded{[&](const changes::DeleteTopic&) { return has_same_topic; },
                   [&](const changes::Place&) {
                       return has_same_topic && std::holds_alternative<changes::Place>(older);
                   },
                   [&](const changes::Grow&) {
                       return has_same_topic && std::holds_alternative<changes::Grow>(older);
                   },
                   [&](const changes::DeleteGroup& c) {
                       return seek != nullptr && seek->group == c.group;
                   },
                   [&](const SeekStep& c) {
                       return seek != nullptr && has_same_topic && seek->group == c.group &&
                              seek->partition == c.partition;
                   },
                   [&](const changes::Retire& c) {
                       return configure != nullptr && configure->resource.broker == c.broker;
                   },
                   [](const auto&) { return false; }},
        newer);
}

// A new partition may have replicas on brokers that are down, if too few are running.
Placement padded(Placement placement, const PlacementGoal& goal) {
    for (std::vector<NodeId>& replicas : placement) {
        for (const NodeId broker : goal.resting) {
            if (replicas.size() < goal.replica_count) replicas.push_back(broker);
        }
    }
    return placement;
}

template <typename Result>
Expected<void, client::ClientError> outcome_in(const Result& result) {
    if (result.error_code == WireError::none) return {};
    return Unexpected{client::refused(result.error_code, result.error_message.value_or(""))};
}

}  // namespace

// --- rounds -------------------------------------------------------------------------------------

void ChangeQueue::push(std::string text, changes::Any change) {
    drop_outdated(change);
    const Open& added =
        open_.emplace(++last_id_, Open{std::move(text), std::move(change), runtime_.clock.now()})
            .first->second;
    if (const auto* const seek = std::get_if<SeekStep>(&added.change)) pass_on(*seek, last_id_);
    pause_ = Duration();
    if (!is_in_round_) plan_round(Duration());
}

// Also adapts the open changes to more partitions, and to fewer brokers.
void ChangeQueue::drop_outdated(const changes::Any& newer) {
    std::erase_if(open_,
                  [&](const auto& entry) { return is_outdated_by(entry.second.change, newer); });
    const auto* const grow = std::get_if<changes::Grow>(&newer);
    const auto* const retire = std::get_if<changes::Retire>(&newer);
    const auto limit = [&](std::int32_t& replicas) {
        if (retire != nullptr) replicas = std::min(replicas, retire->replicas_max);
    };
    for (auto& [id, open] : open_) {
        std::visit(overloaded{[&](changes::CreateTopic& c) { limit(c.topic.replicas); },
                              [&](changes::Retire& c) { limit(c.replicas_max); },
                              [&](changes::Place& c) {
                                  limit(c.replicas);
                                  if (grow != nullptr && grow->topic == c.topic)
                                      c.partitions = grow->partitions;
                              },
                              [](const auto&) {}},
                   open.change);
    }
}

bool ChangeQueue::is_changing(const std::string& topic) const {
    return std::ranges::any_of(open_, [&](const auto& entry) {
        return topic_changed_by(entry.second.change) == topic;
    });
}

std::string ChangeQueue::oldest_text() const {
    const Open& oldest = open_.begin()->second;
    return oldest.error.empty() ? oldest.text : oldest.text + ": " + oldest.error;
}

void ChangeQueue::plan_round(Duration pause) {
    timer_ = runtime_.executor.at(runtime_.clock.now() + pause, [this] { begin_round(); });
}

void ChangeQueue::begin_round() {
    if (open_.empty()) return clients_.reset();
    is_in_round_ = true;
    current_ = 0;
    reassignments_.reset();
    if (rounds_left_ == 0) clients_.reset();
    if (!clients_ && !connect()) return end_round();
    --rounds_left_;
    clients_->admin.list_topics(gate_.wrap([this](const auto& topics) {
        if (topics && !view().brokers().empty()) return read_reassignments();
        rounds_left_ = 0;
        end_round();
    }));
}

bool ChangeQueue::connect() {
    std::vector<Machines::Broker> running = machines_.brokers();
    std::erase_if(running, [](const Machines::Broker& broker) { return !broker.is_running; });
    if (running.empty()) return false;
    client::ClusterConfig config;
    config.bootstrap = {running[connect_count_++ % running.size()].endpoint};
    config.request_timeout = change_request_timeout;
    clients_ = std::make_unique<Clients>(runtime_, config);
    rounds_left_ = rounds_per_broker_max;
    return true;
}

void ChangeQueue::read_reassignments() {
    const bool are_needed = std::ranges::any_of(open_, [](const auto& entry) {
        return std::holds_alternative<changes::Place>(entry.second.change) ||
               std::holds_alternative<changes::Retire>(entry.second.change);
    });
    if (!are_needed) return visit_next();
    clients_->replicas.list_reassignments(
        gate_.wrap([this](const Expected<client::Reassignments, client::ClientError>& listed) {
            if (listed) reassignments_ = *listed;
            if (!listed) rounds_left_ = 0;
            visit_next();
        }));
}

// A turn can add and drop changes, so it gets a copy of its own.
void ChangeQueue::visit_next() {
    for (auto next = open_.upper_bound(current_); next != open_.end();
         next = open_.upper_bound(current_)) {
        current_ = next->first;
        const changes::Any change = next->second.change;
        const Turn turn = std::visit([this](const auto& one) { return take_turn(one); }, change);
        if (turn == Turn::has_sent) return;
        if (turn == Turn::is_done) complete(current_);
    }
    end_round();
}

void ChangeQueue::end_round() {
    is_in_round_ = false;
    pause_ = std::clamp(pause_ + pause_ / 4, round_pause_min, round_pause_max);
    plan_round(pause_);
}

void ChangeQueue::complete(std::uint64_t id) {
    const auto done = open_.extract(id);
    if (done.empty()) return;
    trace::log(runtime_.trace, trace::LogLevel::info, "operator", done.mapped().text + ": done");
    pause_ = Duration();
}

template <typename T>
client::ClientDone<T> ChangeQueue::response(Success success, WireError harmless) {
    return gate_.wrap([this, success, harmless](Expected<T, client::ClientError> result) {
        if (!result && (harmless == WireError::none || result.error().code != harmless)) {
            see_failure(result.error());
        } else if (success == Success::ends_change) {
            complete(current_);
        }
        // The next turn may replace the client that is running this callback.
        runtime_.executor.post(gate_.wrap([this] { visit_next(); }));
    });
}

// Only what the cluster's settings forbid is given up. Other refusals pass, for example when a
// broker returns.
void ChangeQueue::see_failure(const client::ClientError& error) {
    const bool is_refused = error.cause == client::Cause::refused && !client::is_retriable(error);
    if (!is_refused) rounds_left_ = 0;
    const auto open = open_.find(current_);
    if (open == open_.end()) return;
    const std::string& text = open->second.text;
    if (std::exchange(open->second.error, error.text()) != error.text())
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "operator",
                   text + ": " + error.text());
    const auto* const configure = std::get_if<changes::Configure>(&open->second.change);
    const bool is_final =
        configure != nullptr ? is_refused : error.code == WireError::topic_deletion_disabled;
    if (!is_final) return;
    if (configure != nullptr && configure->refused) configure->refused();
    open_.erase(open);
}

// --- replicas -----------------------------------------------------------------------------------

// Returns nothing while the current change should wait for a broker to register.
std::optional<PlacementGoal> ChangeQueue::goal_for(std::size_t replica_count) {
    const bool is_patient = runtime_.clock.now() < open_.at(current_).since + registration_patience;
    PlacementGoal goal;
    goal.replica_count = replica_count;
    for (const Machines::Broker& broker : machines_.brokers()) {
        const bool is_usable = broker.is_running && view().find_broker(broker.node) != nullptr;
        if (broker.is_running && !is_usable && is_patient) return std::nullopt;
        (is_usable ? goal.usable : goal.resting).push_back(broker.node);
    }
    if (goal.usable.empty()) return std::nullopt;
    return goal;
}

// Returns the replicas that the partitions have when their reassignments are over.
Placement ChangeQueue::placement_of(const client::TopicView& topic) const {
    Placement placement;
    for (const auto& [index, partition] : topic.partitions) {
        placement.push_back(partition.replicas);
        if (!reassignments_) continue;
        const auto moving = reassignments_->find({topic.name, index});
        if (moving == reassignments_->end()) continue;
        placement.back() = moving->second.replicas;
        for (const NodeId leaving : moving->second.removing)
            std::erase(placement.back(), leaving);
    }
    return placement;
}

ChangeQueue::Turn ChangeQueue::take_turn(const changes::CreateTopic& change) {
    const TopicSpec& topic = change.topic;
    if (view().find_topic(topic.name) != nullptr) return Turn::is_done;
    std::optional<PlacementGoal> goal = goal_for(std::size_t(topic.replicas));
    if (!goal) return Turn::waits;
    std::map<NodeId, int> leaders;
    for (const auto& [name, other] : view().topics()) {
        for (const auto& [index, partition] : other.partitions)
            leaders[partition.leader] += other.is_internal ? 0 : 1;
    }
    std::ranges::stable_sort(goal->usable, {}, [&](NodeId broker) { return leaders[broker]; });
    goal->is_even = true;
    client::NewTopic wanted{.name = topic.name};
    wanted.assignment =
        padded(place_replicas(Placement(std::size_t(topic.partitions)), *goal), *goal);
    wanted.configs.insert(topic.configs.begin(), topic.configs.end());
    clients_->admin.create_topic(
        std::move(wanted),
        response<client::CreatedTopic>(Success::ends_change, WireError::topic_already_exists));
    return Turn::has_sent;
}

// The controller demands as many replicas as the first partition has, even while that one moves.
// The open Place then corrects the number.
ChangeQueue::Turn ChangeQueue::take_turn(const changes::Grow& change) {
    const client::TopicView* const topic = view().find_topic(change.topic);
    if (topic == nullptr || topic->partitions.empty()) return Turn::waits;
    const auto old_count = std::ssize(topic->partitions);
    if (old_count >= change.partitions) return Turn::is_done;
    const std::vector<NodeId>& first = topic->partitions.begin()->second.replicas;
    auto goal = goal_for(first.size());
    if (!goal) return Turn::waits;
    // A broker that is being removed may be needed for that number.
    for (const NodeId broker : first) {
        if (std::ranges::count(goal->usable, broker) + std::ranges::count(goal->resting, broker) ==
            0)
            goal->resting.push_back(broker);
    }
    Placement all = placement_of(*topic);
    all.resize(std::size_t(change.partitions));
    all = place_replicas(all, *goal);
    protocol::CreatePartitionsRequest request;
    request.timeout_ms = static_cast<std::int32_t>(change_request_timeout.milliseconds());
    request.topics.push_back({change.topic, change.partitions, std::nullopt});
    auto& assignments = request.topics.back().assignments.emplace();
    for (std::vector<NodeId>& replicas : padded({all.begin() + old_count, all.end()}, *goal))
        assignments.push_back({std::move(replicas)});
    using Response = protocol::CreatePartitionsResponse;
    clients_->retries.ask<Response, void>(
        request,
        [](const Response& answer) { return outcome_in(answer.results.at(0)); },
        response<void>(Success::shows_in_metadata, WireError::invalid_partitions));
    return Turn::has_sent;
}

// A partition without a leader cannot be copied, so it waits until it has one.
ChangeQueue::Turn ChangeQueue::take_turn(const changes::Place& change) {
    const client::TopicView* const topic = view().find_topic(change.topic);
    if (topic == nullptr && !change.is_even) return Turn::is_done;  // deleted while it was drained
    if (topic == nullptr || std::ssize(topic->partitions) < change.partitions || !reassignments_)
        return Turn::waits;
    std::optional<PlacementGoal> goal = goal_for(std::size_t(change.replicas));
    if (!goal) return Turn::waits;
    goal->is_even = change.is_even;
    const Placement current = placement_of(*topic);
    const Placement wanted = place_replicas(current, *goal);
    std::map<client::TopicPartition, std::optional<std::vector<NodeId>>> moves;
    std::vector<client::TopicPartition> elections;
    bool is_complete = true;
    std::size_t at = 0;
    for (const auto& [index, partition] : topic->partitions) {
        const client::TopicPartition name{topic->name, index};
        const std::vector<NodeId>& replicas = wanted[at];
        const bool must_move = replicas != current[at++];
        const bool is_there = partition.replicas == replicas && !reassignments_->contains(name);
        if (must_move && partition.leader != no_node) moves.emplace(name, replicas);
        if (is_there && change.is_even && partition.leader != replicas.front())
            elections.push_back(name);
        is_complete = is_complete && is_there && replicas.size() == goal->replica_count;
    }
    if (moves.empty() && elections.empty()) return is_complete ? Turn::is_done : Turn::waits;
    auto answered = response<client::PartitionResults>(Success::shows_in_metadata);
    if (moves.empty()) {
        const auto preferred = protocol::ElectionType::preferred;
        clients_->replicas.elect_leaders(preferred, elections, std::move(answered));
    } else {
        clients_->replicas.reassign(moves, std::move(answered));
    }
    return Turn::has_sent;
}

// Returns true while the broker has a replica of the topic.
bool ChangeQueue::drain(const client::TopicView& topic, const changes::Retire& change) {
    bool has_replica = false;
    for (const auto& [index, partition] : topic.partitions) {
        if (std::ranges::count(partition.replicas, change.broker) == 0) continue;
        has_replica = true;
        if (partition.leader == no_node) machines_.wake(change.broker);
    }
    const bool is_being_placed = std::ranges::any_of(open_, [&](const auto& entry) {
        const auto* const place = std::get_if<changes::Place>(&entry.second.change);
        return place != nullptr && place->topic == topic.name;
    });
    if (!has_replica || is_being_placed) return has_replica;
    changes::Place place{topic.name, static_cast<std::int32_t>(topic.partitions.size())};
    for (const auto& [id, open] : open_) {
        const auto* const grow = std::get_if<changes::Grow>(&open.change);
        if (grow != nullptr && grow->topic == topic.name) place.partitions = grow->partitions;
    }
    const auto replicas = static_cast<std::int32_t>(placement_of(topic).front().size());
    place.replicas = std::min(replicas, change.replicas_max);
    push(open_.at(current_).text + ", " + topic.name, place);
    return true;
}

// A quorum that does not respond may need the vote of the server that is to leave it.
ChangeQueue::Turn ChangeQueue::leave_quorum(NodeId voter) {
    if (!clients_->quorum) {
        const client::ClusterConfig& config = clients_->admin.cluster().config();
        clients_->quorum.emplace(runtime_, config, client::BootstrapKind::brokers);
    }
    clients_->quorum->describe(
        gate_.wrap([this, voter](const Expected<client::QuorumView, client::ClientError>& quorum) {
            auto answered = response<void>(Success::shows_in_metadata);
            if (quorum) return change_voters(voter, *quorum, std::move(answered));
            machines_.wake(voter);
            answered(Unexpected{quorum.error()});
        }));
    return Turn::has_sent;
}

// Other steps may have removed all other voters, and the last one needs a successor.
void ChangeQueue::change_voters(NodeId leaving,
                                const client::QuorumView& quorum,
                                client::ClientDone<void> done) {
    const client::QuorumReplica* const voter = quorum.find_voter(leaving);
    if (voter == nullptr) return done({});
    if (quorum.voters.size() > 1)
        return clients_->quorum->remove_voter(leaving, voter->directory_id, std::move(done));
    for (const Machines::Broker& other : machines_.staying_controllers()) {
        const client::QuorumReplica* const observer = quorum.find_observer(other.node);
        if (!other.is_running || observer == nullptr) continue;
        const protocol::VoterEndpoint listener{"CONTROLLER",
                                               other.endpoint.host,
                                               other.endpoint.port};
        return clients_->quorum->add_voter({other.node, observer->directory_id, {listener}},
                                           std::move(done));
    }
    done({});
}

ChangeQueue::Turn ChangeQueue::take_turn(const changes::Retire& change) {
    if (machines_.is_voter(change.broker)) return leave_quorum(change.broker);
    // The client that creates the first topics may know no other broker.
    if (!machines_.are_topics_created()) machines_.wake(change.broker);
    if (!machines_.are_topics_created() || !reassignments_) return Turn::waits;
    bool has_replicas = false;
    for (const auto& [name, topic] : view().topics())
        has_replicas = drain(topic, change) || has_replicas;
    if (has_replicas || !machines_.retire(change.broker)) return Turn::waits;
    // Another client can assign replicas to the broker for as long as it is registered.
    if (machines_.is_forgotten(change.broker)) return Turn::is_done;
    if (change.is_in_zookeeper) return Turn::waits;
    using Response = protocol::UnregisterBrokerResponse;
    clients_->retries.ask<Response, void>(
        protocol::UnregisterBrokerRequest{change.broker},
        &outcome_in<Response>,
        response<void>(Success::shows_in_metadata, WireError::broker_id_not_registered));
    return Turn::has_sent;
}

// --- settings, topics and groups ----------------------------------------------------------------

ChangeQueue::Turn ChangeQueue::take_turn(const changes::Configure& change) {
    const client::ConfigResource& resource = change.resource;
    const bool follows_another = std::any_of(open_.begin(), open_.find(current_), [&](auto& entry) {
        const auto* const other = std::get_if<changes::Configure>(&entry.second.change);
        return other != nullptr && other->resource.name == resource.name;
    });
    const bool is_missing =
        resource.type == protocol::ConfigResourceType::topic
            ? view().find_topic(resource.name) == nullptr
            : resource.broker != no_node && view().find_broker(resource.broker) == nullptr;
    if (follows_another || is_missing) return Turn::waits;
    clients_->admin.alter_configs(resource,
                                  {change.configs.begin(), change.configs.end()},
                                  response<void>(Success::ends_change));
    return Turn::has_sent;
}

ChangeQueue::Turn ChangeQueue::take_turn(const changes::DeleteTopic& change) {
    if (!machines_.are_topics_created()) return Turn::waits;
    clients_->admin.delete_topic(
        change.topic,
        response<void>(Success::ends_change, WireError::unknown_topic_or_partition));
    return Turn::has_sent;
}

// The coordinator refuses until the last member has left, or its session has expired.
ChangeQueue::Turn ChangeQueue::take_turn(const changes::DeleteGroup& change) {
    clients_->group.emplace(clients_->admin.cluster(), change.group);
    clients_->group->delete_group(
        response<void>(Success::ends_change, WireError::group_id_not_found));
    return Turn::has_sent;
}

Machines::Seeker ChangeQueue::pass_on(const SeekStep& change, std::uint64_t id) {
    return machines_.seek(change, id, [this, id] { complete(id); });
}

ChangeQueue::Turn ChangeQueue::take_turn(const SeekStep& change) {
    const Machines::Seeker seeker = pass_on(change, current_);
    if (seeker != Machines::Seeker::admin) {
        const bool has_reader = seeker == Machines::Seeker::member;
        const auto open = open_.find(current_);
        if (open == open_.end()) return Turn::waits;
        if (has_reader && runtime_.clock.now() < open->second.since + seek_patience)
            return Turn::waits;
        const std::string text = open_.extract(open).mapped().text;
        const char* const reason =
            has_reader ? ": no member has committed this offset in time"
                       : ": the group has members, but none of them reads this topic";
        trace::log(runtime_.trace, trace::LogLevel::warning, "operator", text + reason);
        return Turn::waits;
    }
    const client::TopicPartition partition{change.topic, PartitionIndex(change.partition)};
    clients_->group.emplace(clients_->admin.cluster(), change.group);
    clients_->group->alter_offsets({{partition, {Offset(change.offset)}}},
                                   response<void>(Success::ends_change));
    return Turn::has_sent;
}

}  // namespace glasslog::sim
