// Judges what a KRaft controller responds to brokers, operators and candidates. A controller
// responds when all that its decision has seen is committed, so one of its recent committed images
// must show what the response says.

#include "core/broker/reactor.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/messages/quorum/vote.hpp"
#include "core/raft/quorum_state.hpp"
#include "sim/checkers/servers/response_checks.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace glasslog::sim::servers {
namespace {

using metadata::Image;
using protocol::WireError;

// A broker that forwards a request has the images later than the controller. Its response is judged
// inside the Envelope.
bool has_decided_itself(const Exchange& exchange) {
    const LeaderEpoch epoch = exchange.asked.controller_epoch;
    if (epoch != no_leader_epoch && epoch == exchange.server.controller_epoch()) return true;
    return exchange.server.is_to_controller(exchange.line);
}

void check_in_image(const Exchange& exchange,
                    const char* claim,
                    const std::function<bool(const Image&)>& is_true) {
    if (!has_decided_itself(exchange)) return;
    const auto shows = [&](const metadata::ImagePtr& image) { return image && is_true(*image); };
    Complaint complaint;
    if (!exchange.server.images.ever(exchange.arrival(), shows))
        complaint = fmt::format("the response says that {}, but no committed image does", claim);
    exchange.report(property::controller_answers_committed, complaint);
}

void check_in_partition(const Exchange& exchange,
                        const NamedPartition& named,
                        const char* claim,
                        const std::function<bool(const metadata::PartitionState&)>& is_true) {
    check_in_image(exchange, claim, [&](const Image& image) {
        const metadata::Topic* const topic =
            named.topic.empty() ? image.find_topic(named.topic_id) : image.find_topic(named.topic);
        const metadata::PartitionState* const state = topic ? topic->find(named.index) : nullptr;
        return state != nullptr && is_true(*state);
    });
}

// A request of an earlier process of a broker must have no effect (KIP-380).
void check_broker_epoch(const Exchange& exchange, NodeId id, BrokerEpoch epoch, WireError error) {
    const bool is_current = error == WireError::none;
    if (!is_current && error != WireError::stale_broker_epoch) return;
    const char* const claim =
        is_current ? "the broker has this epoch" : "the broker epoch is stale";
    check_in_image(exchange, claim, [&](const Image& image) {
        const metadata::Broker* const broker = image.find_broker(id);
        return (broker != nullptr && broker->epoch == epoch) == is_current;
    });
}

void check_new_isr(const Exchange& exchange,
                   const Uuid& topic,
                   const protocol::AlterPartitionRequest::Partition& asked,
                   const protocol::AlterPartitionResponse::Partition& result) {
    const NamedPartition named{{}, topic, asked.partition_index};
    const NodeId sender = exchange.asked.as<protocol::AlterPartitionRequest>().broker_id;
    if (result.error_code == WireError::fenced_leader_epoch) {
        check_in_partition(exchange, named, "the leader is fenced", [&](const auto& state) {
            return state.leader_epoch > asked.leader_epoch;
        });
    }
    if (result.error_code != WireError::none) return;
    check_in_partition(exchange, named, "the proposal has led to this ISR", [&](const auto& state) {
        return state.leader == sender && state.leader == result.leader_id &&
               state.leader_epoch == result.leader_epoch && state.isr == result.isr &&
               state.partition_epoch == result.partition_epoch &&
               state.partition_epoch == asked.partition_epoch + 1;
    });
}

bool has_config_changes(const Image& image,
                        const protocol::IncrementalAlterConfigsRequest::Resource& asked) {
    const metadata::ConfigValues& values =
        image.configs_of({asked.resource_type, asked.resource_name});
    return std::ranges::all_of(asked.configs, [&](const auto& change) {
        const auto found = values.find(change.name);
        if (change.config_operation == protocol::ConfigOperation::remove)
            return found == values.end();
        return change.config_operation != protocol::ConfigOperation::set || !change.value ||
               (found != values.end() && found->second == *change.value);
    });
}

// During a reassignment, a partition has the old and the new replicas.
bool has_target(const metadata::PartitionState& state,
                const std::optional<std::vector<NodeId>>& target) {
    if (!target) return state.adding_replicas.empty() && state.removing_replicas.empty();
    std::vector<NodeId> staying = state.replicas;
    for (const NodeId leaving : state.removing_replicas)
        std::erase(staying, leaving);
    return std::ranges::is_permutation(staying, *target);
}

template <typename Acl>
bool has_acl(const Image& image, const Acl& acl, std::int8_t pattern_type) {
    bool is_found = false;
    image.security.access_rules.for_each([&](const Uuid&, const auto& rule) {
        is_found =
            is_found ||
            (rule->resource_type == acl.resource_type && rule->resource_name == acl.resource_name &&
             rule->pattern_type == pattern_type && rule->principal == acl.principal &&
             rule->host == acl.host && rule->operation == acl.operation &&
             rule->permission_type == acl.permission_type);
    });
    return is_found;
}

// A vote that a crash could erase would be given twice.
Complaint judge_vote(const Exchange& exchange, const protocol::VoteRequest::Partition& asked) {
    DiskImage& disk = exchange.server.world.disk(exchange.server.node);
    const WithoutWounds sound(disk);
    const std::string path =
        fmt::format("data/{}/{}", metadata_partition_name, raft::quorum_state_file_name);
    const std::optional<InodeId> file = disk.find(path);
    if (!file || disk.unsynced_bytes(*file) > 0)
        return "a vote is granted before its file is synced";
    const auto saved = raft::decode_quorum_state(as_text(disk.contents(path)->view()));
    const bool has_vote =
        saved && (saved->epoch > asked.replica_epoch ||
                  (saved->epoch == asked.replica_epoch && saved->voted.id == asked.replica_id));
    return has_vote ? Complaint() : "a vote is granted, but not saved";
}

// A broker that starts asks to stay fenced until its logs are open. Its wishes are over once a
// heartbeat that has arrived after all their responses finds it unfenced.
void follow_wishes(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::BrokerHeartbeatRequest>();
    const auto& response = exchange.response_to<protocol::BrokerHeartbeatRequest>();
    auto& wishes = exchange.server.heartbeats[request.broker_id].wishes;
    const auto own = wishes.find(request.broker_epoch);
    if (own == wishes.end()) return;
    if (request.want_fence || request.want_shut_down) {
        own->second = {own->second.open_count - 1, exchange.server.ticks.next()};
    } else if (response.error_code == WireError::none && !response.is_fenced &&
               own->second.open_count == 0 && own->second.answered_at < exchange.arrival()) {
        wishes.erase(own);
    }
}

}  // namespace

void check_alter_partition(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::AlterPartitionRequest>();
    const auto& response = exchange.response_to<protocol::AlterPartitionRequest>();
    if (request.topics.empty()) return;
    check_broker_epoch(exchange, request.broker_id, request.broker_epoch, response.error_code);
    // A controller responds in the order of the request.
    for (std::size_t t = 0; t < std::min(request.topics.size(), response.topics.size()); ++t) {
        const auto& asked = request.topics[t].partitions;
        const auto& results = response.topics[t].partitions;
        for (std::size_t p = 0; p < std::min(asked.size(), results.size()); ++p)
            check_new_isr(exchange, request.topics[t].topic_id, asked[p], results[p]);
    }
}

void check_broker_registration(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::BrokerRegistrationRequest>();
    const auto& response = exchange.response_to<protocol::BrokerRegistrationRequest>();
    if (response.error_code != WireError::none) return;
    check_in_image(exchange, "this process is registered", [&](const Image& image) {
        const metadata::Broker* const broker = image.find_broker(request.broker_id);
        return broker != nullptr && broker->epoch == response.broker_epoch &&
               broker->incarnation_id == request.incarnation_id;
    });
}

void note_broker_heartbeat(ServerView& server, Asked& asked) {
    const auto& request = asked.as<protocol::BrokerHeartbeatRequest>();
    asked.refusal_count = refusal_count_of(server.world, request.broker_id);
    if (!request.want_fence && !request.want_shut_down) return;
    ++server.heartbeats[request.broker_id].wishes[request.broker_epoch].open_count;
}

void check_broker_heartbeat(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::BrokerHeartbeatRequest>();
    const auto& response = exchange.response_to<protocol::BrokerHeartbeatRequest>();
    check_broker_epoch(exchange, request.broker_id, request.broker_epoch, response.error_code);
    follow_wishes(exchange);
    if (response.error_code != WireError::none) return;
    if (!response.is_fenced) {
        BrokerBeats& beats = exchange.server.heartbeats[request.broker_id];
        beats.renewed_at = std::max(beats.renewed_at, exchange.asked.own_arrived_at);
        beats.refusal_count = std::max(beats.refusal_count, exchange.asked.refusal_count);
    }
    const char* const claim = response.is_fenced ? "the broker is fenced" : "the broker may serve";
    check_in_image(exchange, claim, [&](const Image& image) {
        const metadata::Broker* const broker = image.find_broker(request.broker_id);
        return broker != nullptr && broker->is_fenced == response.is_fenced;
    });
}

void check_producer_id_block(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::AllocateProducerIdsRequest>();
    const auto& response = exchange.response_to<protocol::AllocateProducerIdsRequest>();
    check_broker_epoch(exchange, request.broker_id, request.broker_epoch, response.error_code);
    if (response.error_code != WireError::none) return;
    const std::int64_t start = response.producer_id_start.value();
    check_in_image(exchange, "these producer ids were free", [&](const Image& image) {
        return image.next_producer_id.value() == start;
    });
    check_in_image(exchange, "these producer ids are taken", [&](const Image& image) {
        return image.next_producer_id.value() == start + response.producer_id_len;
    });
}

void check_create_topics(const Exchange& exchange) {
    using Request = protocol::CreateTopicsRequest;
    for (const auto& result : exchange.response_to<Request>().topics) {
        if (result.error_code == WireError::topic_already_exists) {
            check_in_image(exchange, "the topic exists", [&](const Image& image) {
                return image.find_topic(result.name) != nullptr;
            });
        }
        if (result.error_code != WireError::none || exchange.asked.as<Request>().validate_only)
            continue;
        check_in_image(exchange, "this topic was created", [&](const Image& image) {
            const metadata::Topic* const topic = image.find_topic(result.name);
            return topic != nullptr && (exchange.version() < 7 || topic->id == result.topic_id) &&
                   (result.num_partitions < 0 ||
                    std::ssize(topic->partitions) == result.num_partitions);
        });
    }
}

void check_delete_topics(const Exchange& exchange) {
    for (const auto& result : exchange.response_to<protocol::DeleteTopicsRequest>().responses) {
        const bool is_gone = result.error_code == WireError::none ||
                             result.error_code == WireError::unknown_topic_or_partition ||
                             result.error_code == WireError::unknown_topic_id;
        if (!is_gone) continue;
        check_in_image(exchange, "the topic is gone", [&](const Image& image) {
            return (result.topic_id.is_zero() ? image.find_topic(result.name.value_or(""))
                                              : image.find_topic(result.topic_id)) == nullptr;
        });
        if (result.error_code != WireError::none || !result.name) continue;
        check_in_image(exchange, "its settings are gone with the topic", [&](const Image& image) {
            return image.configs_of({protocol::ConfigResourceType::topic, *result.name}).empty();
        });
    }
}

void check_create_partitions(const Exchange& exchange) {
    using Request = protocol::CreatePartitionsRequest;
    const auto& request = exchange.asked.as<Request>();
    for (const auto& result : exchange.response_to<Request>().results) {
        if (result.error_code != WireError::none || request.validate_only) continue;
        const auto asked = std::ranges::find(request.topics, result.name, &Request::Topic::name);
        check_in_image(exchange, "the topic has grown", [&](const Image& image) {
            const metadata::Topic* const topic = image.find_topic(result.name);
            return topic != nullptr && asked != request.topics.end() &&
                   std::ssize(topic->partitions) == asked->count;
        });
    }
}

// The settings of loggers and of brokers have rules of their own.
void check_config_changes(const Exchange& exchange) {
    using Request = protocol::IncrementalAlterConfigsRequest;
    const auto& request = exchange.asked.as<Request>();
    if (request.validate_only) return;
    for (const Request::Resource& asked : request.resources) {
        const auto is_confirmed = [&](const auto& result) {
            return result.error_code == WireError::none &&
                   result.resource_name == asked.resource_name &&
                   result.resource_type == asked.resource_type;
        };
        if (asked.resource_type != protocol::ConfigResourceType::topic ||
            std::ranges::none_of(exchange.response_to<Request>().responses, is_confirmed))
            continue;
        check_in_image(exchange, "the settings are changed", [&](const Image& image) {
            return has_config_changes(image, asked);
        });
    }
}

void check_reassignments(const Exchange& exchange) {
    using Request = protocol::AlterPartitionReassignmentsRequest;
    std::map<NamedPartition, std::optional<std::vector<NodeId>>> targets;
    for (const Request::Topic& topic : exchange.asked.as<Request>().topics) {
        for (const Request::Partition& asked : topic.partitions)
            targets.try_emplace({topic.name, {}, asked.partition_index}, asked.replicas);
    }
    for (const auto& topic : exchange.response_to<Request>().responses) {
        for (const auto& result : topic.partitions) {
            const NamedPartition named{topic.name, {}, result.partition_index};
            if (result.error_code != WireError::none) continue;
            check_in_partition(exchange, named, "the replicas are set", [&](const auto& state) {
                return has_target(state, targets[named]);
            });
        }
    }
}

// A tool takes a reassignment that is not listed for complete, and may then switch off a broker.
void check_listed_reassignments(const Exchange& exchange) {
    using Request = protocol::ListPartitionReassignmentsRequest;
    const auto& response = exchange.response_to<Request>();
    if (response.error_code != WireError::none || exchange.asked.as<Request>().topics) return;
    std::map<NamedPartition, Request::Response::Partition> listed;
    for (const auto& topic : response.topics) {
        for (const auto& partition : topic.partitions)
            listed[{topic.name, {}, partition.partition_index}] = partition;
    }
    check_in_image(exchange, "these reassignments are in progress", [&](const Image& image) {
        std::map<NamedPartition, Request::Response::Partition> ongoing;
        image.topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
            for (std::int32_t i = 0; i < std::ssize(topic->partitions); ++i) {
                const PartitionIndex index(i);
                const metadata::PartitionState& state = *topic->find(index);
                if (state.adding_replicas.empty() && state.removing_replicas.empty()) continue;
                ongoing[{name, {}, index}] = {index,
                                              state.replicas,
                                              state.adding_replicas,
                                              state.removing_replicas};
            }
        });
        return ongoing == listed;
    });
}

void check_elections(const Exchange& exchange) {
    using Request = protocol::ElectLeadersRequest;
    const bool wants_preferred =
        exchange.asked.as<Request>().election_type == protocol::ElectionType::preferred;
    const auto has_leader = [wants_preferred](const metadata::PartitionState& state) {
        return wants_preferred ? state.leader == state.replicas.front() : state.leader != no_node;
    };
    for (const auto& topic : exchange.response_to<Request>().replica_election_results) {
        for (const auto& result : topic.partition_result) {
            const WireError error = result.error_code;
            if (error != WireError::none && error != WireError::election_not_needed) continue;
            const NamedPartition named{topic.topic, {}, result.partition_id};
            check_in_partition(exchange, named, "the wanted leader leads", has_leader);
        }
    }
}

void check_create_acls(const Exchange& exchange) {
    const auto& asked = exchange.asked.as<protocol::CreateAclsRequest>().creations;
    const auto& results = exchange.response_to<protocol::CreateAclsRequest>().results;
    for (std::size_t i = 0; i < std::min(asked.size(), results.size()); ++i) {
        if (results[i].error_code != WireError::none) continue;
        check_in_image(exchange, "the ACL exists", [&](const Image& image) {
            return has_acl(image, asked[i], asked[i].resource_pattern_type);
        });
    }
}

void check_delete_acls(const Exchange& exchange) {
    for (const auto& result : exchange.response_to<protocol::DeleteAclsRequest>().filter_results) {
        for (const auto& acl : result.matching_acls) {
            check_in_image(exchange, "the ACL is gone", [&](const Image& image) {
                return !has_acl(image, acl, acl.pattern_type);
            });
        }
    }
}

// The updates of a request succeed or fail together.
void check_feature_updates(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::UpdateFeaturesRequest>();
    const auto& response = exchange.response_to<protocol::UpdateFeaturesRequest>();
    if (request.validate_only || response.error_code != WireError::none) return;
    for (const auto& update : request.feature_updates) {
        check_in_image(exchange, "the feature has this level", [&](const Image& image) {
            return metadata::finalized_level(image, update.feature) == update.max_version_level;
        });
    }
}

void check_vote(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::VoteRequest>();
    for (const auto& topic : exchange.response_to<protocol::VoteRequest>().topics) {
        for (const auto& result : topic.partitions) {
            if (!result.vote_granted) continue;
            const auto& asked = request.topics.at(0).partitions.at(0);
            if (asked.pre_vote) continue;
            const bool is_consistent =
                result.error_code == WireError::none && result.leader_epoch == asked.replica_epoch;
            exchange.report(property::controller_answers_committed,
                            is_consistent ? judge_vote(exchange, asked)
                                          : "a vote is granted with an error, or in another epoch");
        }
    }
}

}  // namespace glasslog::sim::servers
