// CreateTopics, DeleteTopics and CreatePartitions. Checks in the same order as Kafka.

#include "core/config/settings/topics.hpp"

#include "core/base/check.hpp"
#include "core/config/defaults.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/values.hpp"
#include "core/metadata/configs/redundancy.hpp"
#include "core/metadata/configs/written_numbers.hpp"
#include "core/metadata/controller/controller.hpp"
#include "core/metadata/controller/placement.hpp"
#include "core/metadata/controller/refusal.hpp"
#include "core/metadata/controller/topic_name.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <string_view>
#include <utility>

namespace glasslog::metadata {

namespace {

using protocol::WireError;

std::optional<Refusal> name_refusal(std::string_view name) {
    auto complaint = topic_name_complaint(name);
    if (!complaint) return std::nullopt;
    return Refusal{WireError::invalid_topic_exception, std::move(*complaint)};
}

protocol::PartitionRecord partition_record(const Image& image,
                                           PartitionIndex index,
                                           const std::vector<NodeId>& replicas) {
    CHECK(!replicas.empty(), "a partition has replicas");
    CHECK(!has_repeats(replicas), "a broker has one replica of a partition");
    protocol::PartitionRecord record;
    record.partition_id = index;
    record.replicas = replicas;
    for (const NodeId replica : replicas) {
        // A new partition is empty, so every replica is in sync. An inactive one is left out,
        // because commits would wait for it.
        if (is_active(image, replica)) record.isr.push_back(replica);
        record.directories.push_back(default_directory(image, replica));
    }
    CHECK(!record.isr.empty(), "a partition is only created when a broker can lead it");
    record.leader = record.isr.front();
    record.leader_epoch = LeaderEpoch(0);
    record.partition_epoch = 0;
    return record;
}

std::optional<Refusal> replicas_refusal(const Image& image, const std::vector<NodeId>& replicas) {
    const auto refuse = [](std::string message) {
        return Refusal{WireError::invalid_replica_assignment, std::move(message)};
    };
    if (replicas.empty()) return refuse("the manual assignment has an empty replica list");
    std::set<NodeId> seen;
    for (const NodeId replica : replicas) {
        if (!seen.insert(replica).second) {
            return refuse(
                fmt::format("the manual assignment has broker {} more than once", replica));
        }
        if (image.find_broker(replica) == nullptr) {
            return refuse(
                fmt::format("broker {} in the manual assignment is not registered", replica));
        }
        if (is_cordoned(image, replica))
            return refuse(fmt::format("broker {} in the manual assignment is cordoned", replica));
    }
    const bool has_active = std::any_of(replicas.begin(), replicas.end(), [&](NodeId id) {
        return is_active(image, id);
    });
    if (has_active) return std::nullopt;
    return refuse("all brokers in the manual assignment are fenced or in controlled shutdown");
}

// A topic normally gets a random id (KIP-516). Suppose that it is deleted and created again while
// broker B is down. With the same id, B would serve its old log as that of the new topic, and a
// late request of the old leader would change the new ISR. This function is that planted mistake.
// add_records() asserts that no existing topic has the id.
Uuid id_of_name(std::string_view name) {
    const std::uint64_t hash = StableHash().add(name).value();
    return Uuid::version_4(hash, ~hash);
}

// Creates one topic: checks the request, chooses the replicas, makes records and response.
class TopicCreation {
public:
    using Wanted = protocol::CreateTopicsRequest::Topic;

    TopicCreation(const ConfigLayers& layers,
                  const PartitionsByBroker& by_broker,
                  const Wanted& wanted,
                  const Uuid& id)
        : layers_(layers), by_broker_(by_broker), wanted_(wanted), id_(id) {}

    // The requested number of partitions; 0 if it is invalid.
    static std::int64_t partition_count(const ConfigLayers& layers, const Wanted& wanted) {
        if (!wanted.assignments.empty()) {
            return static_cast<std::int64_t>(wanted.assignments.size());
        }
        if (wanted.num_partitions == -1)
            return config::value_in(layers.file, settings::num_partitions);
        return std::max(wanted.num_partitions, 0);
    }

    std::optional<Refusal> decide(const CollidingNames& names, std::uint64_t draw) {
        if (auto refusal = name_refusal(wanted_.name)) return refusal;
        if (layers_.image.find_topic(wanted_.name) != nullptr) {
            return Refusal{WireError::topic_already_exists,
                           fmt::format("topic '{}' already exists", wanted_.name)};
        }
        if (const std::string* other = names.find(wanted_.name)) {
            return Refusal{WireError::invalid_topic_exception,
                           fmt::format("topic '{}' collides with existing topic '{}': metric names "
                                       "replace '.' with '_'",
                                       wanted_.name,
                                       *other)};
        }
        if (auto refusal = take_configs()) return refusal;
        if (auto refusal =
                wanted_.assignments.empty() ? place_partitions(draw) : take_assignments())
            return refusal;
        store_min_isr();
        return std::nullopt;
    }

    void add_records(std::vector<Record>& records) const {
        CHECK(!id_.is_zero(), "the zero id means no topic");
        CHECK(layers_.image.find_topic(id_) == nullptr, "topic id {} is used twice", id_.text());
        records.emplace_back(protocol::TopicRecord{wanted_.name, id_});
        for (const auto& [name, value] : configs_) {
            records.emplace_back(
                protocol::ConfigRecord{ConfigResourceType::topic, wanted_.name, name, value});
        }
        for (std::size_t at = 0; at < replicas_.size(); ++at) {
            const PartitionIndex index(static_cast<std::int32_t>(at));
            protocol::PartitionRecord record =
                partition_record(layers_.image, index, replicas_[at]);
            record.topic_id = id_;
            records.emplace_back(std::move(record));
        }
    }

    protocol::CreateTopicsResponse::Topic answer() const {
        protocol::CreateTopicsResponse::Topic topic;
        topic.name = wanted_.name;
        topic.topic_id = id_;
        topic.error_message.reset();
        topic.num_partitions = static_cast<std::int32_t>(replicas_.size());
        topic.replication_factor = static_cast<std::int16_t>(replicas_.front().size());
        auto& configs = topic.configs.emplace();
        for (ConfigEntry& entry : describe_topic(layers_, configs_)) {
            configs.push_back({std::move(entry.name),
                               std::move(entry.value),
                               entry.is_read_only,
                               entry.source,
                               entry.is_sensitive});
        }
        return topic;
    }

private:
    // With eligible leader replicas, the cluster's value of 1 would hide the files of the brokers.
    void store_min_isr() {
        const char* const key = settings::min_insync_replicas.key;
        if (!is_min_isr_left_open(layers_)) return;
        const std::optional<std::int64_t> written =
            written_by_brokers(layers_.image, key, safe_min_isr(safe_replica_count));
        if (written && finalized_level(layers_.image, elr_version) == 0) return;
        const std::int64_t min_isr = written.value_or(safe_min_isr(std::ssize(replicas_.front())));
        if (min_isr > 1) configs_.try_emplace(key, std::to_string(min_isr));
    }

    // Can add to the brokers on which the replicas are placed.
    std::int64_t default_factor(std::vector<UsableBroker>& brokers) const {
        const auto& usual = settings::default_replication_factor;
        if (layers_.file.contains(usual.key) || !config::has_safe_defaults(layers_.file))
            return config::value_in(layers_.file, usual);
        if (const auto written = written_by_brokers(layers_.image, usual.key, safe_replica_count))
            return *written;
        add_absent(brokers);
        return safe_replicas_on(std::ssize(brokers));
    }

    std::optional<Refusal> take_configs() {
        for (const auto& config : wanted_.configs) {
            if (!config.value) {
                return Refusal{WireError::invalid_config,
                               fmt::format("null value not supported for {}", config.name)};
            }
            configs_[config.name] = *config.value;
        }
        auto sentence = topic_config_complaint(configs_, config::mode_of(layers_.file));
        if (!sentence) sentence = tiering_complaint(layers_, {wanted_.name, {}, configs_});
        if (sentence) return Refusal{WireError::invalid_config, std::move(*sentence)};
        return std::nullopt;
    }

    std::optional<Refusal> take_assignments() {
        if (wanted_.replication_factor != -1) {
            return Refusal{WireError::invalid_request,
                           "with a manual assignment, the replication factor must be -1"};
        }
        if (wanted_.num_partitions != -1) {
            return Refusal{WireError::invalid_request,
                           "with a manual assignment, the number of partitions must be -1"};
        }
        replicas_.resize(wanted_.assignments.size());
        for (const auto& assignment : wanted_.assignments) {
            const auto at = static_cast<std::size_t>(assignment.partition_index.value());
            if (assignment.partition_index.value() < 0 || at >= replicas_.size() ||
                !replicas_[at].empty()) {
                return Refusal{WireError::invalid_replica_assignment,
                               "partitions of a manual assignment must be consecutive, from 0 on"};
            }
            if (auto refusal = replicas_refusal(layers_.image, assignment.broker_ids)) {
                return refusal;
            }
            replicas_[at] = assignment.broker_ids;
        }
        const std::size_t factor = replicas_.front().size();
        const bool is_even = std::all_of(replicas_.begin(), replicas_.end(), [&](const auto& one) {
            return one.size() == factor;
        });
        if (is_even) return std::nullopt;
        return Refusal{
            WireError::invalid_replica_assignment,
            "all partitions of a manual assignment must have the same number of replicas"};
    }

    // Adds brokers that are away until there are three, or a topic that is created during a rolling
    // restart would have two replicas for ever. In ZooKeeper mode, only their replicas show them.
    void add_absent(std::vector<UsableBroker>& brokers) const {
        const Image& image = layers_.image;
        const auto add = [&](NodeId id, const std::optional<std::string>& rack) {
            if (std::ssize(brokers) < safe_replica_count && !is_cordoned(image, id) &&
                std::ranges::count(brokers, id, &UsableBroker::id) == 0)
                brokers.push_back({id, rack, true});
        };
        image.brokers.for_each([&](NodeId id, const BrokerPtr& broker) { add(id, broker->rack); });
        // Such a broker may be gone for good, so the others must suffice for the minimum.
        if (config::mode_of(layers_.file) != config::Mode::zookeeper ||
            std::ssize(brokers) < safe_min_isr(safe_replica_count))
            return;
        for (const NodeId id : by_broker_.brokers())
            add(id, std::nullopt);
    }

    std::optional<Refusal> place_partitions(std::uint64_t draw) {
        if (wanted_.replication_factor < -1 || wanted_.replication_factor == 0) {
            return Refusal{WireError::invalid_replication_factor,
                           "the replication factor must be larger than 0, or -1 for the default"};
        }
        if (wanted_.num_partitions < -1 || wanted_.num_partitions == 0) {
            return Refusal{WireError::invalid_partitions,
                           "the number of partitions must be larger than 0, or -1 for the default"};
        }
        std::vector<UsableBroker> brokers = usable_brokers(layers_.image);
        const std::int64_t factor =
            wanted_.replication_factor == -1 ? default_factor(brokers) : wanted_.replication_factor;
        const std::int64_t count = partition_count(layers_, wanted_);
        replicas_ = place(brokers,
                          {.partition_count = static_cast<std::int32_t>(count),
                           .replication_factor = static_cast<std::int32_t>(factor),
                           .draw = draw});
        if (!replicas_.empty()) return std::nullopt;
        return Refusal{WireError::invalid_replication_factor,
                       fmt::format("the replication factor {} cannot be reached, because only {} "
                                   "brokers are available",
                                   factor,
                                   brokers.size())};
    }

    ConfigLayers layers_;
    const PartitionsByBroker& by_broker_;
    const Wanted& wanted_;
    Uuid id_;
    ConfigValues configs_;
    std::vector<std::vector<NodeId>> replicas_;
};

protocol::CreateTopicsResponse::Topic refused_topic(const std::string& name, Refusal refusal) {
    protocol::CreateTopicsResponse::Topic topic;
    topic.name = name;
    topic.error_code = refusal.error;
    topic.error_message = std::move(refusal.message);
    return topic;
}

// Names that occur more than once.
template <typename Items>
std::set<std::string> repeated_names(const Items& items) {
    std::set<std::string> seen;
    std::set<std::string> repeated;
    for (const auto& item : items) {
        if (!seen.insert(item.name).second) repeated.insert(item.name);
    }
    return repeated;
}

constexpr std::string_view timed_out = "the request timed out";

}  // namespace

template <>
Response Controller::decide(const CreateTopics& request, const Moment& /*at*/, Records& records) {
    const auto& topics = request.body.topics;
    CHECK(request.topic_ids.size() == topics.size());
    const ConfigLayers all = layers();
    std::set<std::string> repeated = repeated_names(topics);
    const std::set<std::string> twice = repeated;
    std::int64_t partition_count = 0;
    for (const auto& topic : topics)
        partition_count += TopicCreation::partition_count(all, topic);

    protocol::CreateTopicsResponse response;
    const auto refuse = [&](const std::string& name, WireError error, std::string_view message) {
        response.topics.push_back(refused_topic(name, {error, std::string(message)}));
    };
    for (std::size_t at = 0; at < topics.size(); ++at) {
        const std::string& name = topics[at].name;
        if (twice.contains(name)) {
            // The image would not have the first entry yet, so both would be created, as two topics
            // with one name. All entries with this name share one error. The test
            // `ReturnsOneErrorForADuplicateTopic` checks it.
            if (repeated.erase(name) == 0) continue;
            refuse(name, WireError::invalid_request, "duplicate topic");
        } else if (name == metadata_topic) {
            // Its first partition would get the folder that holds the log of the quorum.
            refuse(name,
                   WireError::invalid_request,
                   "the metadata log cannot be created as a topic");
        } else if (request.body.timeout_ms <= 0) {
            refuse(name, WireError::request_timed_out, timed_out);
        } else if (partition_count > options_.partitions_per_request_max) {
            refuse(name,
                   WireError::policy_violation,
                   fmt::format("the request exceeds the limit of {} partitions",
                               options_.partitions_per_request_max));
        } else {
            // Any rule but `id` is a planted mistake; id_of_name() shows the harm.
            const bool by_id = options_.rules.topic_identity == TopicIdentity::id;
            TopicCreation creation(all,
                                   by_broker_,
                                   topics[at],
                                   by_id ? request.topic_ids[at] : id_of_name(name));
            std::optional<Refusal> refusal = creation.decide(names_, request.draw + at);
            if (refusal) {
                response.topics.push_back(refused_topic(name, std::move(*refusal)));
                continue;
            }
            response.topics.push_back(creation.answer());
            creation.add_records(records);
        }
    }
    return response;
}

namespace {

using Deleted = protocol::DeleteTopicsResponse::Topic;

// A topic to delete, by name or by id.
struct DeletionTarget {
    std::optional<std::string> name;
    Uuid id;

    friend auto operator<=>(const DeletionTarget&, const DeletionTarget&) = default;
};

std::vector<DeletionTarget> deletion_targets(const DeleteTopics& request) {
    std::vector<DeletionTarget> targets;
    for (const std::string& name : request.body.topic_names)
        targets.push_back({name, {}});
    for (const auto& topic : request.body.topics)
        targets.push_back({topic.name, topic.topic_id});
    return targets;
}

Deleted deletion_answer(const DeletionTarget& target, WireError error, std::string_view message) {
    Deleted answer;
    answer.name = target.name;
    answer.topic_id = target.id;
    answer.error_code = error;
    if (error != WireError::none) answer.error_message = std::string(message);
    return answer;
}

// Returns an error unless the target has exactly one of name and id.
std::optional<Deleted> malformed_target(const DeletionTarget& target) {
    if (target.name && !target.id.is_zero()) {
        return deletion_answer(target,
                               WireError::invalid_request,
                               "name and id of the topic are both set");
    }
    if (!target.name && target.id.is_zero()) {
        return deletion_answer(target,
                               WireError::invalid_request,
                               "neither name nor id of the topic is set");
    }
    return std::nullopt;
}

// Returns an error for the topic that lists the remote segments, while any topic is tiered. Brokers
// have deleted their local copies of these segments, and would not find them in the store again.
std::optional<Deleted> needed_target(const Image& image, const DeletionTarget& target) {
    if (target.name != remote_log_metadata_topic) return std::nullopt;
    bool is_needed = false;
    image.configs.for_each([&](const ConfigResource&, const ConfigValuesPtr& values) {
        is_needed = is_needed || config::value_in(*values, settings::remote_storage_enable);
    });
    if (!is_needed) return std::nullopt;
    return deletion_answer(target,
                           WireError::policy_violation,
                           "tiered topics would lose their remote segments; delete them first");
}

// Finds the topic, and completes name and id of the target. Returns an error if it does not exist.
std::optional<Deleted> unknown_target(const Image& image, DeletionTarget& target) {
    const Topic* topic = target.name ? image.find_topic(*target.name) : image.find_topic(target.id);
    if (topic != nullptr) {
        target = {topic->name, topic->id};
        return std::nullopt;
    }
    return deletion_answer(
        target,
        target.name ? WireError::unknown_topic_or_partition : WireError::unknown_topic_id,
        "unknown topic");
}

}  // namespace

template <>
Response Controller::decide(const DeleteTopics& request, const Moment& /*at*/, Records& records) {
    std::vector<DeletionTarget> targets = deletion_targets(request);
    std::map<DeletionTarget, int> times;
    for (const DeletionTarget& target : targets)
        ++times[target];
    // If a topic is listed by name and by id, the response has an error for the name only.
    std::set<Uuid> by_id;
    std::set<Uuid> by_both;
    for (const DeletionTarget& target : targets)
        by_id.insert(target.id);
    for (const DeletionTarget& target : targets) {
        const Topic* topic = target.name ? image_.find_topic(*target.name) : nullptr;
        if (topic != nullptr && by_id.contains(topic->id)) by_both.insert(topic->id);
    }

    protocol::DeleteTopicsResponse response;
    for (DeletionTarget& target : targets) {
        if (auto answer = malformed_target(target)) {
            response.responses.push_back(std::move(*answer));
            continue;
        }
        if (int& count = times[target]; count != 1) {
            if (count > 1) {
                response.responses.push_back(
                    deletion_answer(target, WireError::invalid_request, "duplicate topic"));
            }
            count = 0;
            continue;
        }
        if (!target.name && by_both.contains(target.id)) continue;
        if (request.body.timeout_ms <= 0) {
            response.responses.push_back(
                deletion_answer(target, WireError::request_timed_out, timed_out));
            continue;
        }
        if (auto answer = unknown_target(image_, target)) {
            response.responses.push_back(std::move(*answer));
            continue;
        }
        if (by_both.contains(target.id)) {
            response.responses.push_back(
                deletion_answer(target,
                                WireError::invalid_request,
                                "duplicate topic: it is listed by name and by id"));
            continue;
        }
        if (auto answer = needed_target(image_, target)) {
            response.responses.push_back(std::move(*answer));
            continue;
        }
        records.emplace_back(protocol::RemoveTopicRecord{target.id});
        response.responses.push_back(deletion_answer(target, WireError::none, ""));
    }
    return response;
}

namespace {

using Grown = protocol::CreatePartitionsRequest::Topic;

// The replicas of the new partitions.
Expected<std::vector<std::vector<NodeId>>, Refusal> grown_replicas(const Image& image,
                                                                   const Grown& wanted,
                                                                   const Topic& topic,
                                                                   std::uint64_t draw) {
    const std::int64_t added = wanted.count - static_cast<std::int64_t>(topic.partitions.size());
    const std::size_t factor = topic.partitions.front().replicas.size();
    if (!wanted.assignments) {
        auto placed = place(usable_brokers(image),
                            {.partition_count = static_cast<std::int32_t>(added),
                             .replication_factor = static_cast<std::int32_t>(factor),
                             .draw = draw});
        if (!placed.empty()) return placed;
        return Unexpected{Refusal{
            WireError::invalid_replication_factor,
            "the replication factor cannot be reached, because too few brokers are available"}};
    }
    if (static_cast<std::int64_t>(wanted.assignments->size()) != added) {
        return Unexpected{
            Refusal{WireError::invalid_replica_assignment,
                    fmt::format("{} partitions are added, but the manual assignment has {}",
                                added,
                                wanted.assignments->size())}};
    }
    std::vector<std::vector<NodeId>> replicas;
    for (const auto& assignment : *wanted.assignments) {
        if (auto refusal = replicas_refusal(image, assignment.broker_ids)) {
            return Unexpected{std::move(*refusal)};
        }
        if (assignment.broker_ids.size() != factor) {
            return Unexpected{Refusal{
                WireError::invalid_replica_assignment,
                fmt::format("the manual assignment must have {} replicas for each partition",
                            factor)}};
        }
        replicas.push_back(assignment.broker_ids);
    }
    return replicas;
}

std::optional<Refusal> growth_refusal(const Topic* topic, std::int32_t count) {
    if (topic == nullptr || topic->partitions.empty()) {
        return Refusal{WireError::unknown_topic_or_partition, "unknown topic"};
    }
    // A key's partition is its hash modulo the number of partitions. With another number, a group
    // would get a coordinator that has none of its committed offsets.
    if (is_internal_topic(topic->name))
        return Refusal{WireError::invalid_partitions, "coordinators would not find their records"};
    if (topic->name == remote_log_metadata_topic)
        return Refusal{WireError::invalid_partitions, "brokers would not find the remote segments"};
    const std::size_t present = topic->partitions.size();
    // The count is the new total, so a repeated request adds nothing. No record can remove a
    // partition, so a lower count is refused too. The test `CreatesPartitionsLikeKafka` checks it.
    if (count > static_cast<std::int64_t>(present)) return std::nullopt;
    return Refusal{
        WireError::invalid_partitions,
        fmt::format("the topic already has {} partitions, so {} would not be an increase",
                    present,
                    count)};
}

}  // namespace

template <>
Response Controller::decide(const CreatePartitions& request,
                            const Moment& /*at*/,
                            Records& records) {
    protocol::CreatePartitionsResponse response;
    const auto answer = [&](const std::string& name, Refusal refusal) {
        protocol::CreatePartitionsResponse::Topic result;
        result.name = name;
        result.error_code = refusal.error;
        if (refusal.error != WireError::none) result.error_message = std::move(refusal.message);
        response.results.push_back(std::move(result));
    };
    std::set<std::string> repeated = repeated_names(request.body.topics);
    const std::set<std::string> twice = repeated;
    std::int64_t left = options_.partitions_per_request_max;
    for (const Grown& wanted : request.body.topics) {
        if (twice.contains(wanted.name)) {
            // Both entries would number their partitions from the same index, so the records of the
            // second would replace the replicas that the first has reported as created.
            if (repeated.erase(wanted.name) == 0) continue;
            answer(wanted.name, {WireError::invalid_request, "duplicate topic"});
            continue;
        }
        if (request.body.timeout_ms <= 0) {
            answer(wanted.name, {WireError::request_timed_out, std::string(timed_out)});
            continue;
        }
        const Topic* topic = image_.find_topic(wanted.name);
        if (auto refusal = growth_refusal(topic, wanted.count)) {
            answer(wanted.name, std::move(*refusal));
            continue;
        }
        const auto present = static_cast<std::int32_t>(topic->partitions.size());
        left -= wanted.count - present;
        if (left < 0) {
            answer(wanted.name,
                   {WireError::policy_violation, "the request creates too many partitions"});
            continue;
        }
        auto replicas = grown_replicas(image_, wanted, *topic, request.draw);
        if (!replicas) {
            answer(wanted.name, std::move(replicas).error());
            continue;
        }
        answer(wanted.name, {});
        for (std::size_t at = 0; at < replicas->size(); ++at) {
            const PartitionIndex index(present + static_cast<std::int32_t>(at));
            protocol::PartitionRecord record = partition_record(image_, index, (*replicas)[at]);
            record.topic_id = topic->id;
            records.emplace_back(std::move(record));
        }
    }
    return response;
}

}  // namespace glasslog::metadata
