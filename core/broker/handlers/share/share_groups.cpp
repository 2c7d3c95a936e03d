// The APIs of share groups for their members and for operators: heartbeat, describe, and their
// start offsets. Sources: KIP-932, KIP-1226.

#include "core/broker/handlers/group_calls.hpp"
#include "core/broker/handlers/routes.hpp"
#include "core/broker/handlers/share/share_work.hpp"
#include "core/broker/handlers/share/shares.hpp"

namespace glasslog::broker {
namespace {

using coordinator::ShareWork;
using coordinator::TopicIdPartition;
using protocol::WireError;

// A request for more offsets than this closes its connection.
constexpr std::size_t share_offsets_max = 20'000;

// Returns true if it has responded.
template <typename Body>
bool refuse_if_disabled(const Reactor& reactor, Call<Body>& call) {
    if (has_share_groups(reactor)) return false;
    call.answer(
        {.error_code = WireError::unsupported_version, .error_message = share_groups_disabled});
    return true;
}

void handle_share_heartbeat(Reactor& reactor, Call<protocol::ShareGroupHeartbeatRequest> call) {
    if (refuse_if_disabled(reactor, call)) return;
    coordinator::Request request{call.body.group_id, client_of(call), call.body};
    ask_group(
        reactor,
        std::move(request),
        [&reactor, call = std::move(call)](GroupResponse response) mutable {
            const auto* const result = std::get_if<coordinator::ShareHeartbeatResult>(&response);
            if (result == nullptr)
                return call.answer(failure_in(response, protocol::ShareGroupHeartbeatResponse{}));
            call.answer(result->response);
            if (!result->work.is_empty())
                do_share_work(reactor, call.body.group_id, result->work, [](auto /*errors*/) {});
        });
}

void handle_share_describe(Reactor& reactor, Call<protocol::ShareGroupDescribeRequest> call) {
    describe_groups(reactor,
                    std::move(call),
                    coordinator::DescribeShareGroup{},
                    has_share_groups(reactor));
}

// ------------------------------------------------------------------------ altering and deleting

WireError topic_error(const Access& access,
                      AclOperation operation,
                      const std::string& name,
                      const metadata::Topic* topic) {
    if (!access.require(operation, AclResource::topic(name)))
        return WireError::topic_authorization_failed;
    return topic == nullptr ? WireError::unknown_topic_or_partition : WireError::none;
}

// Asks the coordinator, does its work, and responds with what `complete` makes of the errors.
template <typename Body, typename Complete>
void change_share_offsets(Reactor& reactor,
                          Call<Body> call,
                          coordinator::Request::Body change,
                          Complete complete) {
    coordinator::Request request{call.body.group_id, client_of(call), std::move(change)};
    ask_group(reactor,
              std::move(request),
              [&reactor, call = std::move(call), complete](GroupResponse response) mutable {
                  const ShareWork* const work = std::get_if<ShareWork>(&response);
                  if (work == nullptr)
                      return call.answer(failure_in(response, typename Body::Response{}));
                  const std::string group = call.body.group_id;
                  do_share_work(reactor,
                                group,
                                *work,
                                [call = std::move(call), complete, work = *work](
                                    const ShareErrors& errors) mutable {
                                    call.answer(complete(work, errors));
                                });
              });
}

void handle_alter_share_offsets(Reactor& reactor,
                                Call<protocol::AlterShareGroupOffsetsRequest> call) {
    if (refuse_if_disabled(reactor, call)) return;
    protocol::AlterShareGroupOffsetsResponse response;
    coordinator::AlterShareOffsets change;
    for (const auto& [name, partitions] : call.body.topics) {
        const metadata::Topic* const topic = reactor.image().find_topic(name);
        const WireError whole = topic_error(call.access, AclOperation::read, name, topic);
        response.responses.push_back({name, whole == WireError::none ? topic->id : Uuid()});
        for (const auto& [index, start] : partitions) {
            WireError error = whole;
            if (error == WireError::none && start < Offset(0)) error = WireError::invalid_request;
            if (whole == WireError::none && topic->find(index) == nullptr)
                error = WireError::unknown_topic_or_partition;
            if (error == WireError::none) change.starts[{topic->id, index}] = start;
            response.responses.back().partitions.push_back({index, error});
        }
    }
    change_share_offsets(reactor,
                         std::move(call),
                         std::move(change),
                         [response](const ShareWork&, const ShareErrors& errors) mutable {
                             for (auto& topic : response.responses) {
                                 for (auto& partition : topic.partitions) {
                                     const auto found =
                                         errors.find({topic.topic_id, partition.partition_index});
                                     if (found != errors.end())
                                         partition.error_code = found->second;
                                 }
                             }
                             return response;
                         });
}

void handle_delete_share_offsets(Reactor& reactor,
                                 Call<protocol::DeleteShareGroupOffsetsRequest> call) {
    if (refuse_if_disabled(reactor, call)) return;
    protocol::DeleteShareGroupOffsetsResponse response;
    coordinator::DeleteShareOffsets change;
    for (const auto& [name] : call.body.topics) {
        const metadata::Topic* const topic = reactor.image().find_topic(name);
        const WireError error = topic_error(call.access, AclOperation::read, name, topic);
        response.responses.push_back({name, error == WireError::none ? topic->id : Uuid(), error});
        if (error == WireError::none) change.topics.insert(topic->id);
    }
    change_share_offsets(
        reactor,
        std::move(call),
        std::move(change),
        [response](const ShareWork& work, const ShareErrors& errors) mutable {
            for (auto& topic : response.responses) {
                if (topic.error_code != WireError::none) continue;
                const TopicIdPartition first{topic.topic_id, PartitionIndex(0)};
                const auto failed = errors.lower_bound(first);
                if (failed != errors.end() && failed->first.topic == topic.topic_id)
                    topic.error_code = failed->second;
                if (work.removed.contains(first)) continue;
                topic.error_code = WireError::unknown_topic_or_partition;
                topic.error_message = "The group has no offsets of this topic.";
            }
            return response;
        });
}

// -------------------------------------------------------------------------------------- describing

using ShareOffsets = protocol::DescribeShareGroupOffsetsResponse;
using ShareOffsetsCall = Call<protocol::DescribeShareGroupOffsetsRequest>;

void describe_share_partition(Reactor& here,
                              coordinator::share::ShareKey key,
                              AnswerDone<ShareOffsets::Partition> done) {
    using coordinator::share::StateRequest;
    auto& channel = here.shares().channel();
    channel.send(
        {StateRequest::Kind::summary, key},
        [&channel, key, done = std::move(done)](const auto& state) mutable {
            ShareOffsets::Partition result{key.index,
                                           state.progress.start,
                                           state.leader_epoch,
                                           -1,
                                           state.error};
            if (result.start_offset == no_offset) return done(result);
            const std::int64_t finished = std::max(state.finished_count, 0);
            channel.find_end(key, [result, finished, done = std::move(done)](Offset end) mutable {
                if (end != no_offset)
                    result.lag = std::max<std::int64_t>(end - result.start_offset - finished, 0);
                done(result);
            });
        });
}

// The response, with the partitions that the share coordinators must complete.
struct ShareOffsetsPlan {
    ShareOffsets response;
    std::vector<coordinator::share::ShareKey> keys;
    std::vector<std::pair<std::size_t, Place>> places;  // with the position of the group

    void add(const metadata::Topic* topic, PartitionIndex index, WireError error) {
        ShareOffsets::Group& group = response.groups.back();
        auto& partitions = group.topics.back().partitions;
        partitions.push_back({index, no_offset, LeaderEpoch(0), -1, error});
        if (error != WireError::none || topic == nullptr || topic->find(index) == nullptr) return;
        if (keys.size() > share_offsets_max) return;
        keys.push_back({group.group_id, topic->id, index});
        places.push_back(
            {response.groups.size() - 1, {group.topics.size() - 1, partitions.size() - 1}});
    }
};

void plan_share_offsets(const metadata::Image& image,
                        const Access& access,
                        const protocol::DescribeShareGroupOffsetsRequest::Group& asked,
                        const coordinator::Partitions& with_state,
                        ShareOffsetsPlan& plan) {
    auto& topics = plan.response.groups.back().topics;
    if (asked.topics) {
        for (const auto& [name, indexes] : *asked.topics) {
            const bool may = access.require(AclOperation::describe, AclResource::topic(name));
            const metadata::Topic* const topic = may ? image.find_topic(name) : nullptr;
            topics.push_back({name, topic == nullptr ? Uuid() : topic->id});
            for (const PartitionIndex index : indexes)
                plan.add(topic,
                         index,
                         may ? WireError::none : WireError::topic_authorization_failed);
        }
        return;
    }
    for (const auto& [id, index] : with_state) {
        const metadata::Topic* const topic = image.find_topic(id);
        if (topic == nullptr ||
            !access.may(AclOperation::describe, AclResource::topic(topic->name)))
            continue;
        if (topics.empty() || topics.back().topic_id != id) topics.push_back({topic->name, id});
        plan.add(topic, index, WireError::none);
    }
}

void read_share_offsets(Reactor& reactor, ShareOffsetsCall call, const GroupResponses& listed) {
    ShareOffsetsPlan plan;
    for (std::size_t i = 0; i < listed.size(); ++i) {
        const auto& asked = call.body.groups[i];
        const auto* const with_state = std::get_if<coordinator::Partitions>(&listed[i]);
        const ShareOffsets::Group blank{asked.group_id};
        plan.response.groups.push_back(with_state == nullptr ? failure_in(listed[i], blank)
                                                             : blank);
        if (with_state != nullptr)
            plan_share_offsets(reactor.image(), call.access, asked, *with_state, plan);
        if (plan.keys.size() > share_offsets_max) return call.responder.close_connection();
    }
    auto keys = std::move(plan.keys);
    gather<coordinator::share::ShareKey, ShareOffsets::Partition>(
        reactor,
        std::move(keys),
        describe_share_partition,
        [call = std::move(call),
         plan = std::move(plan)](const std::vector<ShareOffsets::Partition>& results) mutable {
            for (std::size_t i = 0; i < results.size(); ++i) {
                const auto& [group, place] = plan.places[i];
                plan.response.groups[group].topics[place.topic].partitions[place.partition] =
                    results[i];
            }
            call.answer(plan.response);
        });
}

void handle_describe_share_offsets(Reactor& reactor, ShareOffsetsCall call) {
    auto& groups = call.body.groups;
    if (groups.size() > share_offsets_max) return call.responder.close_connection();
    std::set<std::string> seen;
    std::erase_if(groups, [&](const auto& group) { return !seen.insert(group.group_id).second; });
    if (!has_share_groups(reactor)) {
        const GroupResponses refused(
            groups.size(),
            coordinator::Failure{WireError::unsupported_version, share_groups_disabled});
        return read_share_offsets(reactor, std::move(call), refused);
    }
    std::vector<Owned<GroupPart>> parts;
    for (const auto& group : groups)
        parts.push_back(
            group_part(reactor,
                       {.group = group.group_id, .body = coordinator::ListSharePartitions{}}));
    scatter<GroupPart, GroupResponse>(
        reactor,
        std::move(parts),
        ask_coordinator,
        [&reactor, call = std::move(call)](const GroupResponses& listed) mutable {
            read_share_offsets(reactor, std::move(call), listed);
        });
}

}  // namespace

Routes share_group_routes() {
    return routes_to<handle_share_heartbeat,
                     handle_share_describe,
                     handle_alter_share_offsets,
                     handle_delete_share_offsets,
                     handle_describe_share_offsets>;
}

}  // namespace glasslog::broker
