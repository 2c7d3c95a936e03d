#include "core/client/group/committed_offsets.hpp"

#include "core/protocol/messages/groups/offset_commit.hpp"
#include "core/protocol/messages/groups/offset_fetch.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::client {
namespace {

using protocol::OffsetCommitResponse;
using protocol::OffsetFetchRequest;
using protocol::OffsetFetchResponse;

// Version 10 of both requests has topic ids in place of names.
constexpr protocol::Version last_version_with_names{9};

template <typename Topic>
Expected<void, ClientError> check_partitions(CoordinatorLink& link,
                                             const std::vector<Topic>& topics) {
    for (const Topic& topic : topics) {
        for (const auto& partition : topic.partitions) {
            if (partition.error_code == protocol::WireError::none) continue;
            return link.check(partition.error_code,
                              fmt::format("offset of group {} for {}-{}",
                                          link.key(),
                                          topic.name,
                                          partition.partition_index));
        }
    }
    return {};
}

template <typename Topic>
std::optional<std::vector<Topic>> topics_to_fetch(const PartitionSet& partitions) {
    if (partitions.empty()) return std::nullopt;
    std::vector<Topic> topics;
    for (const auto& [topic, index] : partitions) {
        if (topics.empty() || topics.back().name != topic) topics.emplace_back().name = topic;
        topics.back().partition_indexes.push_back(index);
    }
    return topics;
}

template <typename Group>
Expected<CommittedOffsets, ClientError> offsets_in(CoordinatorLink& link, const Group& group) {
    TRY(link.check(group.error_code));
    TRY(check_partitions(link, group.topics));
    CommittedOffsets offsets;
    for (const auto& topic : group.topics) {
        for (const auto& partition : topic.partitions) {
            if (partition.committed_offset < Offset{0}) continue;
            CommittedOffset& offset = offsets[{topic.name, partition.partition_index}];
            offset = {partition.committed_offset, partition.committed_leader_epoch};
            if constexpr (requires { topic.topic_id; }) offset.topic_id = topic.topic_id;
        }
    }
    return offsets;
}

using TopicIds = std::map<std::string, Uuid>;

void add_names(OffsetFetchResponse::Group& group, const TopicIds& ids) {
    for (OffsetFetchResponse::GroupTopic& topic : group.topics) {
        const auto found = std::ranges::find(ids, topic.topic_id, &TopicIds::value_type::second);
        if (found != ids.end()) topic.name = found->first;
    }
}

// `ids` is empty, or has all topics of `partitions`.
void send_fetch(CoordinatorLink& link,
                const PartitionSet& partitions,
                const TopicIds& ids,
                Duration timeout,
                ClientDone<CommittedOffsets> done) {
    // Versions 8 and later have a list of groups in place of the fields at the top.
    OffsetFetchRequest request{.group_id = link.key(),
                               .topics = topics_to_fetch<OffsetFetchRequest::Topic>(partitions),
                               .require_stable = !partitions.empty()};
    request.groups.push_back(
        {.group_id = link.key(),
         .topics = topics_to_fetch<OffsetFetchRequest::GroupTopic>(partitions)});
    rpc::SendOptions options{.timeout = timeout};
    if (ids.empty()) {
        options.version_max = last_version_with_names;
    } else {
        for (OffsetFetchRequest::GroupTopic& topic : *request.groups.front().topics)
            topic.topic_id = ids.at(topic.name);
    }
    link.send(std::move(request),
              options,
              [&link, ids, done = std::move(done)](
                  Expected<OffsetFetchResponse, ClientError> response) mutable {
                  if (!response) return done(Unexpected{response.error()});
                  if (response->groups.empty()) return done(offsets_in(link, *response));
                  add_names(response->groups.front(), ids);
                  done(offsets_in(link, response->groups.front()));
              });
}

// Such an error can last, and must not keep the offsets of other topics from being committed.
bool concerns_one_topic(const ClientError& error) {
    return error.code == protocol::WireError::unknown_topic_or_partition ||
           error.code == protocol::WireError::topic_authorization_failed;
}

// Either all offsets have the id of their topic, or none has.
void send_commit(CoordinatorLink& link,
                 const Committer& committer,
                 const CommittedOffsets& offsets,
                 Duration timeout,
                 ClientDone<void> done) {
    protocol::OffsetCommitRequest request{.group_id = link.key(),
                                          .generation_id_or_member_epoch = committer.generation,
                                          .member_id = committer.member_id,
                                          .group_instance_id = committer.instance_id};
    std::map<Uuid, std::string> names;
    for (const auto& entry : offsets) {
        const TopicPartition& partition = entry.first;
        const CommittedOffset& committed = entry.second;
        auto topic = std::ranges::find_if(request.topics, [&](const auto& one) {
            return one.name == partition.topic && one.topic_id == committed.topic_id;
        });
        if (topic == request.topics.end())
            topic = request.topics.insert(topic, {partition.topic, committed.topic_id, {}});
        topic->partitions.push_back(
            {partition.partition, committed.offset, committed.leader_epoch, std::string()});
        if (!committed.topic_id.is_zero()) names[committed.topic_id] = partition.topic;
    }
    rpc::SendOptions options{.timeout = timeout};
    if (names.empty()) options.version_max = last_version_with_names;
    link.send(std::move(request),
              options,
              [&link, names, done = std::move(done)](
                  Expected<OffsetCommitResponse, ClientError> response) mutable {
                  if (!response) return done(Unexpected{response.error()});
                  for (OffsetCommitResponse::Topic& topic : response->topics) {
                      if (topic.name.empty()) topic.name = names[topic.topic_id];
                  }
                  done(check_partitions(link, response->topics));
              });
}

}  // namespace

// Suppose that a commit of offset 50 arrives after its topic was deleted and created again. By
// name, it would make the group skip 50 records of the new topic; by id, it is refused (KIP-848). A
// request has either names or ids, so offsets without an id need one of their own.
void commit_offsets(CoordinatorLink& link,
                    const Committer& committer,
                    const CommittedOffsets& offsets,
                    Duration timeout,
                    ClientDone<void> done) {
    CommittedOffsets by_name;
    CommittedOffsets by_id;
    for (const auto& entry : offsets)
        (entry.second.topic_id.is_zero() ? by_name : by_id).insert(entry);
    if (by_name.empty() || by_id.empty())
        return send_commit(link, committer, offsets, timeout, std::move(done));
    auto send_rest = [&link, committer, by_id, timeout, done = std::move(done)](
                         const Expected<void, ClientError>& first) mutable {
        if (!first && !concerns_one_topic(first.error())) return done(first);
        // An error of the second request comes first, because it may call for a retry.
        auto finish = [first,
                       reply = std::move(done)](const Expected<void, ClientError>& second) mutable {
            reply(second ? first : second);
        };
        send_commit(link, committer, by_id, timeout, std::move(finish));
    };
    send_commit(link, committer, by_name, timeout, std::move(send_rest));
}

void fetch_offsets(CoordinatorLink& link,
                   const PartitionSet& partitions,
                   Duration timeout,
                   ClientDone<CommittedOffsets> done) {
    send_fetch(link, partitions, {}, timeout, std::move(done));
}

// Suppose that the coordinator returns offset 50, and that the topic is deleted and created again
// before the first Fetch. Only the id shows that the offset does not belong to the new topic.
void fetch_offsets(CoordinatorLink& link,
                   const ClusterView& view,
                   const PartitionSet& partitions,
                   Duration timeout,
                   ClientDone<CommittedOffsets> done) {
    PartitionSet by_name;
    PartitionSet by_id;
    TopicIds ids;
    for (const TopicPartition& partition : partitions) {
        const TopicView* const topic = view.find_topic(partition.topic);
        const bool has_id = topic != nullptr && !topic->id.is_zero();
        (has_id ? by_id : by_name).insert(partition);
        if (has_id) ids[partition.topic] = topic->id;
    }
    if (by_name.empty() || by_id.empty())
        return send_fetch(link, partitions, ids, timeout, std::move(done));
    using Fetched = Expected<CommittedOffsets, ClientError>;
    auto send_rest = [&link, by_id, ids, timeout, done = std::move(done)](Fetched first) mutable {
        if (!first) return done(std::move(first));
        auto finish = [named = std::move(*first), reply = std::move(done)](Fetched all) mutable {
            if (all) all->merge(named);
            reply(std::move(all));
        };
        send_fetch(link, by_id, ids, timeout, std::move(finish));
    };
    send_fetch(link, by_name, {}, timeout, std::move(send_rest));
}

}  // namespace glasslog::client
