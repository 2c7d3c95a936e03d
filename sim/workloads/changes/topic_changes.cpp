#include "sim/workloads/changes/topic_changes.hpp"

#include "core/protocol/messages/topics/delete_topics.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr Duration topic_change_backoff = Duration::milliseconds(200);

}  // namespace

void TopicChanges::recreate(const TopicSpec& topic) {
    push({"recreate " + topic.name, topic, {}});
}

void TopicChanges::grow(const GrowStep& step, std::function<void()> done) {
    push({"grow " + step.topic, {step.topic, step.partitions}, std::move(done)});
}

bool TopicChanges::is_changing(const std::string& topic) const {
    return std::ranges::any_of(open_, [&](const Open& step) { return step.topic.name == topic; });
}

std::string TopicChanges::oldest_text() const {
    const Open& oldest = open_.front();
    return oldest.error.empty() ? oldest.text : oldest.text + ": " + oldest.error;
}

void TopicChanges::push(Open step) {
    open_.push_back(std::move(step));
    if (open_.size() == 1) attempt();
}

void TopicChanges::attempt() {
    const Open& step = open_.front();
    if (machines_.wanted_topic(step.topic.name) == nullptr)
        return end(trace::LogLevel::warning, "the topic was removed");
    if (step.grown) return add_partitions();
    step.id ? remove() : describe();
}

void TopicChanges::retry(const client::ClientError& error) {
    Open& step = open_.front();
    if (std::exchange(step.error, error.text()) != error.text())
        trace::log(runtime_.trace, trace::LogLevel::warning, "operator", oldest_text());
    timer_ =
        runtime_.executor.at(runtime_.clock.now() + topic_change_backoff, [this] { attempt(); });
}

void TopicChanges::end(trace::LogLevel level, const std::string& result) {
    trace::log(runtime_.trace, level, "operator", open_.front().text + ": " + result);
    open_.pop_front();
    if (!open_.empty()) attempt();
}

// A topic that already has enough partitions is refused with INVALID_PARTITIONS.
void TopicChanges::add_partitions() {
    const TopicSpec& topic = open_.front().topic;
    auto answered = [this](const Expected<void, client::ClientError>& grown) {
        if (!grown && grown.error().code != protocol::WireError::invalid_partitions)
            return retry(grown.error());
        open_.front().grown();
        end(trace::LogLevel::info, "done");
    };
    admin_.create_partitions(topic.name, topic.partitions, gate_.wrap(answered));
}

void TopicChanges::describe() {
    admin_.describe_topic(open_.front().topic.name, gate_.wrap([this](const auto& view) {
        if (!view) return retry(view.error());
        // A broker that is cut off can still describe a topic that an earlier step has deleted.
        if (former_ids_.contains(view->id) || view->partitions.empty())
            return retry(client::refused(protocol::WireError::unknown_topic_id, view->name));
        Open& step = open_.front();
        // A partition that is being reassigned has more replicas, and its target comes first.
        std::size_t count = SIZE_MAX;
        for (const auto& [index, partition] : view->partitions)
            count = std::min(count, partition.replicas.size());
        for (const auto& [index, partition] : view->partitions)
            step.placement.emplace_back(partition.replicas).resize(count);
        step.id = view->id;
        former_ids_.insert(view->id);
        remove();
    }));
}

// The request names the topic by its id, so that a late copy of it cannot delete the new topic. It
// can fail because its first response was lost, so only the creation decides.
void TopicChanges::remove() {
    using Response = protocol::DeleteTopicsResponse;
    protocol::DeleteTopicsRequest request;
    request.topics.push_back({.name = std::nullopt, .topic_id = *open_.front().id});
    request.timeout_ms =
        static_cast<std::int32_t>(admin_.cluster().config().request_timeout.milliseconds());
    const auto read = [](const Response& response) -> Expected<void, client::ClientError> {
        const Response::Topic& result = response.responses.at(0);
        if (result.error_code == protocol::WireError::none) return {};
        return Unexpected{client::refused(result.error_code, result.error_message.value_or(""))};
    };
    auto answered = [this](const Expected<void, client::ClientError>& deleted) {
        if (!deleted && deleted.error().code == protocol::WireError::topic_deletion_disabled) {
            former_ids_.erase(*open_.front().id);
            return end(trace::LogLevel::warning, deleted.error().text());
        }
        create();
    };
    retries_.ask<Response, void>(request, read, gate_.wrap(answered));
}

// Other steps may have added partitions or removed brokers since the topic was described.
Placement TopicChanges::next_placement() const {
    const Open& step = open_.front();
    std::vector<NodeId> brokers;
    for (const Machines::Broker& broker : machines_.brokers())
        brokers.push_back(broker.node);
    Placement placement = step.placement;
    const TopicSpec* const wanted = machines_.wanted_topic(step.topic.name);
    while (wanted != nullptr && std::ssize(placement) < wanted->partitions)
        placement.push_back(step.placement[placement.size() % step.placement.size()]);
    for (std::vector<NodeId>& replicas : placement) {
        const std::size_t count = replicas.size();
        std::erase_if(replicas, [&](NodeId one) { return std::ranges::count(brokers, one) == 0; });
        for (const NodeId broker : brokers) {
            if (replicas.size() < count && std::ranges::count(replicas, broker) == 0)
                replicas.push_back(broker);
        }
    }
    return placement;
}

// The name is taken while the former topic exists, which in ZooKeeper mode is until all its brokers
// have deleted their files. It is also taken if an attempt has succeeded without a response.
void TopicChanges::create() {
    const TopicSpec& topic = open_.front().topic;
    client::NewTopic again{.name = topic.name, .assignment = next_placement()};
    again.configs.insert(topic.configs.begin(), topic.configs.end());
    admin_.create_topic(std::move(again), gate_.wrap([this](const auto& created) {
        const Uuid id = machines_.topic_id(open_.front().topic.name).value_or(Uuid());
        if (!created && (id.is_zero() || former_ids_.contains(id))) return retry(created.error());
        end(trace::LogLevel::info, "done");
    }));
}

}  // namespace glasslog::sim
