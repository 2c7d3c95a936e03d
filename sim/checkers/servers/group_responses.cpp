// Judges the responses of a group coordinator by its partition of __consumer_offsets. A classic
// group stores nothing during a rebalance, so its state in memory is used for that time.

#include "core/broker/reactor.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/group/machine/group_settings.hpp"
#include "core/protocol/messages/groups/consumer_group_describe.hpp"
#include "core/protocol/messages/groups/delete_groups.hpp"
#include "core/protocol/messages/groups/describe_groups.hpp"
#include "core/protocol/messages/groups/leave_group.hpp"
#include "core/protocol/messages/share/share_group_describe.hpp"
#include "core/protocol/messages/transactions/txn_offset_commit.hpp"
#include "sim/checkers/servers/response_checks.hpp"
#include "sim/specification/groups.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <functional>

namespace glasslog::sim::servers {
namespace {

using protocol::WireError;
using AtGroups = Coordinated<GroupLog>;

void check_group_claim(const Exchange& exchange,
                       const std::string& group,
                       const char* claim,
                       const std::function<bool(const AtGroups&)>& is_true) {
    exchange.check_claim<GroupLog>(property::group_answers_committed, group, claim, is_true);
}

void check_members(const Exchange& exchange,
                   const std::string& group,
                   const char* claim,
                   const std::function<bool(const GroupMembers&)>& is_true) {
    check_group_claim(exchange, group, claim, [&](const AtGroups& at) {
        return at.shows(at.log.groups()[group], is_true);
    });
}

// ----------------------------------------------------------------------------------------- offsets

// Offsets are stored under the name of their topic, so nothing is checked if that has changed.
void check_offsets(const Exchange& exchange,
                   const std::string& group,
                   const NamedPartition& named,
                   const char* claim,
                   const std::function<bool(const GroupOffsets&, const Uuid& topic)>& is_true) {
    const metadata::Topic* const topic = exchange.lasting_topic(named);
    const ReplicaMirror* const home =
        find_home(exchange.server, *exchange.image, GroupLog::topic(), group);
    if (topic == nullptr || home == nullptr) return;
    // The coordinator's reactor can have another image than that of the connection.
    const metadata::Image& own = exchange.server.owner_of(home->replica().id()).image();
    if (own.find_topic(topic->id) == nullptr) return;
    check_group_claim(exchange, group, claim, [&](const AtGroups& at) {
        return at.shows(at.log.offsets()[{group, topic->name, named.index}],
                        [&](const GroupOffsets& offsets) { return is_true(offsets, topic->id); });
    });
}

// Returns the offsets of an OffsetCommit or TxnOffsetCommit that its response confirms.
template <typename Request>
std::map<NamedPartition, typename Request::Partition> confirmed_offsets(const Exchange& exchange) {
    std::map<NamedPartition, typename Request::Partition> confirmed;
    for (const auto& topic : exchange.asked.as<Request>().topics) {
        for (const auto& partition : topic.partitions)
            confirmed[{topic.name, topic.topic_id, partition.partition_index}] = partition;
    }
    for (const auto& topic : exchange.response_to<Request>().topics) {
        for (const auto& result : topic.partitions) {
            if (result.error_code != WireError::none)
                confirmed.erase({topic.name, topic.topic_id, result.partition_index});
        }
    }
    return confirmed;
}

template <typename Partition>
bool is_offset_of(const protocol::OffsetCommitValue& stored, const Partition& sent) {
    return stored.offset == sent.committed_offset &&
           stored.leader_epoch == sent.committed_leader_epoch &&
           stored.metadata == sent.committed_metadata.value_or("");
}

template <typename Partition>
void check_fetched_offset(const Exchange& exchange,
                          const std::string& group,
                          const NamedPartition& named,
                          const Partition& result) {
    const bool is_unstable = result.error_code == WireError::unstable_offset_commit;
    if (result.error_code != WireError::none && !is_unstable) return;
    const bool needs_stable = exchange.asked.as<protocol::OffsetFetchRequest>().require_stable;
    const auto fits = [&](const GroupOffsets& offsets, const Uuid& topic) {
        if (is_unstable != (needs_stable && !offsets.pending.empty())) return false;
        // The offset of a former topic with the same name does not count.
        const auto& stored = offsets.committed;
        if (is_unstable || !stored || (!stored->topic_id.is_zero() && stored->topic_id != topic))
            return result.committed_offset == no_offset;
        return result.committed_offset == stored->offset && result.metadata == stored->metadata &&
               (exchange.version() < 5 || result.committed_leader_epoch == stored->leader_epoch);
    };
    const char* const claim = is_unstable ? "an offset is pending" : "the group has this offset";
    // While the topic is new, the coordinator's reactor may not know it yet.
    const bool may_be_too_new = result.committed_offset == no_offset && !exchange.has_same_image();
    if (!may_be_too_new) check_offsets(exchange, group, named, claim, fits);
}

// A member of a consumer group fetches offsets only in its current epoch (KIP-848).
void check_fetcher(const Exchange& exchange,
                   const protocol::OffsetFetchRequest::Group& asked,
                   WireError error) {
    const bool is_served = error == WireError::none;
    if (asked.member_id.value_or("").empty() ||
        (!is_served && error != WireError::stale_member_epoch))
        return;
    const char* const claim = is_served ? "the member is up to date" : "the member is outdated";
    check_members(exchange, asked.group_id, claim, [&](const GroupMembers& group) {
        const auto& one = coordinator::row_or_empty(group.members, *asked.member_id);
        return !one.owned || is_served == (one.epoch == asked.member_epoch);
    });
}

// ---------------------------------------------------------------------------------------- sessions

const coordinator::Group* live_group(const ServerView& server,
                                     const ReplicaMirror& home,
                                     const std::string& id) {
    const replication::PartitionId& partition = home.replica().id();
    const coordinator::State* const state =
        server.owner_of(partition).groups().state(partition.index);
    if (state == nullptr) return nullptr;
    return &coordinator::row_or_empty(state->groups, id);
}

// Returns Instant::never() for a member without a session.
Instant session_end_of(const coordinator::Group& group, const std::string& member) {
    for (auto timers = group.timers; timers.next() != Instant::never();) {
        const Instant due = timers.next();
        const coordinator::TimerKey timer = *timers.take_due(due);
        if (timer.kind == coordinator::TimerKind::session && timer.member == member) return due;
    }
    return Instant::never();
}

Duration session_timeout_in(const coordinator::Group& group,
                            const std::string& member,
                            const coordinator::GroupSettings& own,
                            const coordinator::Options& usual) {
    using coordinator::row_or_empty;
    switch (group.type()) {
        case coordinator::GroupType::classic: {
            const coordinator::ClassicMember& one = row_or_empty(group.classic.members, member);
            return one.is_new ? usual.classic.first_join_timeout : one.session_timeout;
        }
        case coordinator::GroupType::share:
            return own.time(settings::group_share_session_timeout, usual.share.session_timeout);
        case coordinator::GroupType::streams:
            return own.time(settings::group_streams_session_timeout, usual.streams.session_timeout);
        case coordinator::GroupType::consumer:
            break;
    }
    if (const auto& classic = row_or_empty(group.stored.members, member).classic_member_metadata)
        return Duration::milliseconds(classic->session_timeout_ms);
    return own.time(settings::group_consumer_session_timeout, usual.consumer.session_timeout);
}

// A member whose heartbeats do not count is expelled again and again, which only looks like a slow
// group. All times are those of the coordinator's clock, and half of the session is enough.
void check_session(const Exchange& exchange, const std::string& id, const std::string& member) {
    const ServerView& server = exchange.server;
    const ReplicaMirror* const home = find_home(server, *exchange.image, GroupLog::topic(), id);
    const auto* const group = home == nullptr ? nullptr : live_group(server, *home, id);
    const Instant end = group == nullptr ? Instant::never() : session_end_of(*group, member);
    if (end == Instant::never()) return;
    const auto timeout_by = [&](const metadata::Image& image) {
        return session_timeout_in(*group, member, {image, id}, server.program.group_options());
    };
    const broker::Reactor& owner = server.owner_of(home->replica().id());
    const Duration due = std::min(timeout_by(*exchange.asked.image), timeout_by(owner.image()));
    const Duration open = server.own_now() - exchange.asked.own_arrived_at;
    const Duration left = end - owner.runtime().clock.now();
    Complaint complaint;
    if (left + open * 2 < due / 2)
        complaint = fmt::format("the session of {} ends in {}, and not in {}", member, left, due);
    exchange.report(property::group_answers_committed, complaint);
}

// ---------------------------------------------------------------------------------- classic groups

// The result is empty unless a loaded coordinator has a classic group with this id, or no group.
template <typename Request>
std::optional<ClassicStanding> standing_of(const ServerView& server,
                                           const metadata::Image& image,
                                           const Request& request) {
    const ReplicaMirror* const home = find_home(server, image, GroupLog::topic(), request.group_id);
    const coordinator::Group* const group =
        home == nullptr ? nullptr : live_group(server, *home, request.group_id);
    if (group == nullptr || group->type() != coordinator::GroupType::classic) return std::nullopt;
    const auto member = group->classic.members.find(request.member_id);
    return ClassicStanding{
        .coordinator_epoch = home->stances().last().epoch,
        .generation = group->classic.generation,
        .is_member =
            member != group->classic.members.end() &&
            (!request.group_instance_id || request.group_instance_id == member->second.instance_id),
        .must_join = group->classic.state == coordinator::ClassicState::preparing_rebalance};
}

// A standing never comes back, so one that is the same before and after the request determines the
// error. A SyncGroup is also sent back when its member repeats it, or the coordinator is busy.
template <typename Request>
void check_fencing(const Exchange& exchange, bool may_send_back) {
    const auto& request = exchange.asked.as<Request>();
    const std::optional<ClassicStanding>& standing = exchange.asked.standing;
    if (!standing || standing != standing_of(exchange.server, *exchange.image, request)) return;
    WireError error = exchange.response_to<Request>().error_code;
    if (error == WireError::fenced_instance_id) error = WireError::unknown_member_id;
    const bool is_verdict = error == WireError::none || error == WireError::unknown_member_id ||
                            error == WireError::illegal_generation ||
                            (error == WireError::rebalance_in_progress && !may_send_back);
    if (!is_verdict) return;
    WireError due = standing->must_join ? WireError::rebalance_in_progress : WireError::none;
    if (request.generation_id != standing->generation) due = WireError::illegal_generation;
    if (!standing->is_member) due = WireError::unknown_member_id;
    Complaint complaint;
    if (error != due)
        complaint = fmt::format("in generation {}, the member is due {}",
                                standing->generation,
                                protocol::name(due));
    exchange.report(property::group_answers_committed, complaint);
}

// The leader assigns partitions only to the members that it is shown.
Complaint judge_joined(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::JoinGroupRequest>();
    const auto& response = exchange.response_to<protocol::JoinGroupRequest>();
    if (response.member_id.empty() ||
        (!request.member_id.empty() && response.member_id != request.member_id))
        return "the member has not got its id";
    const auto is_chosen = [&](const auto& one) { return response.protocol_name == one.name; };
    if (std::ranges::none_of(request.protocols, is_chosen))
        return "the member does not support the chosen protocol";
    if (response.members.empty() == (response.leader == response.member_id))
        return "the members go to the leader, and to nobody else";
    const ReplicaMirror* const home =
        find_home(exchange.server, *exchange.image, GroupLog::topic(), request.group_id);
    const auto* const group = home ? live_group(exchange.server, *home, request.group_id) : nullptr;
    if (group == nullptr || group->classic.generation != response.generation_id ||
        group->classic.state != coordinator::ClassicState::completing_rebalance ||
        !group->classic.members.contains(response.member_id))
        return std::nullopt;
    const auto is_member = [&](const auto& one) {
        return group->classic.members.contains(one.member_id);
    };
    const bool has_all = response.members.size() == group->classic.members.size() &&
                         std::ranges::all_of(response.members, is_member);
    if (response.leader == group->classic.leader && (response.members.empty() || has_all))
        return std::nullopt;
    return "this generation has another leader, or other members";
}

// ------------------------------------------------------------- consumer, share and streams groups

struct BeatResult {
    WireError error = WireError::none;
    std::string member_id;
    std::int32_t epoch = 0;
    std::optional<Holdings> assigned = {};
    // What the request has reported, if that alone decides whether its previous epoch passes.
    std::optional<Holdings> reported = {};
};

template <typename Topic>
Holdings holdings_in(const std::vector<Topic>& topics) {
    Holdings all;
    for (const Topic& topic : topics) {
        for (const PartitionIndex index : topic.partitions)
            all.emplace(topic.topic_id.text(), index);
    }
    return all;
}

Holdings holdings_in(const std::vector<protocol::StreamsTaskIds>& list) {
    Holdings all;
    for (const protocol::StreamsTaskIds& tasks : list) {
        for (const PartitionIndex index : tasks.partitions)
            all.emplace(tasks.subtopology_id, index);
    }
    return all;
}

template <typename Response>
BeatResult beat_result_of(const Response& response) {
    BeatResult result{response.error_code, response.member_id.value_or(""), response.member_epoch};
    if (response.assignment) result.assigned = holdings_in(response.assignment->topic_partitions);
    return result;
}

// A member does not see the topics of its assignment that it may not describe (KIP-848).
bool shows_holdings(const Exchange& exchange,
                    const std::string& group,
                    const Holdings& shown,
                    Holdings stored) {
    const AccessChecks* const access = exchange.server.access;
    if (shown == stored || access == nullptr) return shown == stored;
    for (const metadata::ImagePtr& image : {exchange.asked.image, exchange.image}) {
        image->topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
            const auto is_of_topic = [id = topic->id.text()](const auto& one) {
                return one.first == id;
            };
            if (std::ranges::none_of(shown, is_of_topic) && access->hides(image, name, group))
                std::erase_if(stored, is_of_topic);
        });
    }
    return shown == stored;
}

// A member survives most refusals by joining again, so a wrong one only looks like a slow group.
template <typename Request>
void check_refused_identity(const Exchange& exchange, WireError error) {
    const auto& request = exchange.asked.as<Request>();
    std::string instance;
    if constexpr (requires { request.instance_id; }) instance = request.instance_id.value_or("");
    const auto is_unknown = [&](const GroupMembers& group) {
        return !group.members.contains(request.member_id) ||
               (!instance.empty() &&
                coordinator::row_or_empty(group.instances, request.member_id) != instance);
    };
    const auto has_rival = [&](const GroupMembers& group) {
        // The group can have become a classic one, whose rebalances are not in the log.
        if (error == WireError::fenced_instance_id && !instance.empty() && group.members.empty())
            return true;
        return std::ranges::any_of(group.instances, [&](const auto& entry) {
            return entry.first != request.member_id && entry.second == instance;
        });
    };
    if (error == WireError::unknown_member_id)
        check_members(exchange, request.group_id, "the group lacks this member", is_unknown);
    if (error == WireError::unreleased_instance_id || error == WireError::fenced_instance_id)
        check_members(exchange, request.group_id, "another member has this instance id", has_rival);
}

// A member that has missed a response may repeat its request with its previous epoch (KIP-848).
template <typename Request>
void check_beat(const Exchange& exchange, const BeatResult& result) {
    const auto& request = exchange.asked.as<Request>();
    const std::string& id = result.member_id.empty() ? request.member_id : result.member_id;
    const auto check = [&](const char* claim, const auto& is_true) {
        check_members(exchange, request.group_id, claim, [&](const GroupMembers& group) {
            return is_true(coordinator::row_or_empty(group.members, id));
        });
    };
    using Member = GroupMembers::Member;
    const std::int32_t sent = request.member_epoch;
    const auto is_repetition = [&](const Member& one) {
        return one.previous_epoch == sent &&
               (!result.reported || std::ranges::includes(one.assigned, *result.reported));
    };
    if (result.error == WireError::fenced_member_epoch) {
        check("the epoch of the request is outdated", [&](const Member& one) {
            return one.epoch != sent &&
                   !(result.reported && sent < one.epoch && is_repetition(one));
        });
    }
    check_refused_identity<Request>(exchange, result.error);
    if (result.error != WireError::none) return;
    if (sent < 0)
        return check("the member has left", [](const Member& one) { return one.epoch <= 0; });
    check_session(exchange, request.group_id, id);
    if (sent > 0) {
        check("the epoch of the request is valid",
              [&](const Member& one) { return one.epoch == sent || is_repetition(one); });
    }
    check("the member has this epoch and assignment", [&](const Member& one) {
        return one.epoch == result.epoch &&
               (!result.assigned ||
                shows_holdings(exchange, request.group_id, *result.assigned, one.assigned));
    });
}

// A description leaves out the partitions of a topic that has been deleted.
template <typename Request>
void check_described_members(const Exchange& exchange) {
    for (const auto& shown : exchange.response_to<Request>().groups) {
        if (shown.error_code != WireError::none) continue;
        const auto is_shown = [&](const GroupMembers& group) {
            const auto is_stored = [&](const auto& member) {
                const auto own = group.members.find(member.member_id);
                return own != group.members.end() && own->second.epoch == member.member_epoch &&
                       std::ranges::includes(own->second.assigned,
                                             holdings_in(member.assignment.topic_partitions));
            };
            return shown.members.size() == group.members.size() &&
                   std::ranges::all_of(shown.members, is_stored);
        };
        check_members(exchange, shown.group_id, "the group has these members", is_shown);
    }
}

// -------------------------------------------------------------------------------------- committers

// The partitions that a response accepts from a member, or else refuses because it is outdated.
struct CommitVerdict {
    bool is_accepted = false;
    coordinator::Partitions partitions;
};

// It has no partitions after other errors, or if a topic has been replaced.
template <typename Request>
CommitVerdict commit_verdict_of(const Exchange& exchange) {
    CommitVerdict verdict;
    for (const auto& topic : exchange.response_to<Request>().topics) {
        for (const auto& [index, error] : topic.partitions) {
            if (error != WireError::none && error != WireError::unknown_member_id &&
                error != WireError::illegal_generation && error != WireError::stale_member_epoch)
                continue;
            const auto* const lasting = exchange.lasting_topic({topic.name, topic.topic_id, index});
            if (lasting == nullptr) return {};
            verdict.is_accepted = error == WireError::none;
            verdict.partitions.insert({lasting->id, index});
        }
    }
    return verdict;
}

// An older epoch is valid for the partitions that the member has owned ever since (KIP-1251).
bool fits_epoch(const CommitVerdict& verdict, std::int32_t sent, const GroupMembers::Member& one) {
    if (sent >= one.epoch) return verdict.is_accepted == (sent == one.epoch);
    if (!one.owned) return true;
    const auto is_owned_since = [&](const coordinator::TopicIdPartition& partition) {
        return one.owned->contains(partition) && one.owned->at(partition) <= sent;
    };
    return verdict.is_accepted == std::ranges::all_of(verdict.partitions, is_owned_since);
}

// An outdated commit does harm only if another member has got further, and a wrong refusal only
// costs a transaction. So neither would show in most runs.
template <typename Request>
void check_committer(const Exchange& exchange) {
    const auto& request = exchange.asked.as<Request>();
    const std::int32_t sent = request.generation_id_or_member_epoch;
    const CommitVerdict verdict = commit_verdict_of<Request>(exchange);
    if (sent <= 0 || verdict.partitions.empty()) return;
    const Property& rule =
        verdict.is_accepted ? property::commit_fenced : property::group_answers_committed;
    const char* const claim =
        verdict.is_accepted ? "the member may commit" : "the member is outdated";

    const std::optional<ClassicStanding>& standing = exchange.asked.standing;
    if (standing && standing == standing_of(exchange.server, *exchange.image, request)) {
        Complaint complaint;
        if (verdict.is_accepted != (standing->is_member && standing->generation == sent))
            complaint =
                fmt::format("in generation {}, it is false that {}", standing->generation, claim);
        return exchange.report(rule, complaint);
    }
    const auto fits = [&](const GroupMembers& group) {
        if (group.members.empty()) return true;  // the log lacks the rebalances of a classic group
        const bool is_known = group.members.contains(request.member_id) &&
                              (!request.group_instance_id ||
                               request.group_instance_id ==
                                   coordinator::row_or_empty(group.instances, request.member_id));
        return is_known ? fits_epoch(verdict, sent, group.members.at(request.member_id))
                        : !verdict.is_accepted;
    };
    exchange.check_claim<GroupLog>(rule, request.group_id, claim, [&](const AtGroups& at) {
        return at.shows(at.log.groups()[request.group_id], fits);
    });
}

}  // namespace

void note_offset_commit(ServerView& server, Asked& asked) {
    asked.standing = standing_of(server, *asked.image, asked.as<protocol::OffsetCommitRequest>());
}

void check_offset_commit(const Exchange& exchange) {
    using Request = protocol::OffsetCommitRequest;
    check_committer<Request>(exchange);
    for (const auto& entry : confirmed_offsets<Request>(exchange)) {
        const auto is_stored = [&](const GroupOffsets& offsets, const Uuid& topic) {
            return offsets.committed && is_offset_of(*offsets.committed, entry.second) &&
                   offsets.committed->topic_id == topic;
        };
        const std::string& group = exchange.asked.as<Request>().group_id;
        check_offsets(exchange,
                      group,
                      entry.first,
                      "the offset is stored with its topic id",
                      is_stored);
    }
}

void note_pending_offsets(ServerView& server, Asked& asked) {
    asked.standing =
        standing_of(server, *asked.image, asked.as<protocol::TxnOffsetCommitRequest>());
}

void check_pending_offsets(const Exchange& exchange) {
    using Request = protocol::TxnOffsetCommitRequest;
    check_committer<Request>(exchange);
    const auto& request = exchange.asked.as<Request>();
    for (const auto& entry : confirmed_offsets<Request>(exchange)) {
        const auto is_pending = [&](const GroupOffsets& offsets, const Uuid&) {
            return std::ranges::any_of(offsets.pending, [&](const GroupOffsets::Pending& one) {
                return one.producer == request.producer_id &&
                       is_offset_of(one.offset, entry.second);
            });
        };
        check_offsets(exchange, request.group_id, entry.first, "the offset is pending", is_pending);
    }
}

// Before version 8, a request has one group.
void check_offset_fetch(const Exchange& exchange) {
    using Request = protocol::OffsetFetchRequest;
    const auto& response = exchange.response_to<Request>();
    if (response.error_code != WireError::none) return;
    for (const auto& topic : response.topics) {
        for (const auto& result : topic.partitions) {
            const NamedPartition named{topic.name, {}, result.partition_index};
            check_fetched_offset(exchange, exchange.asked.as<Request>().group_id, named, result);
        }
    }
    const auto& asked = exchange.asked.as<Request>().groups;
    if (asked.size() == 1 && response.groups.size() == 1)
        check_fetcher(exchange, asked.front(), response.groups.front().error_code);
    for (const auto& group : response.groups) {
        for (const auto& topic : group.topics) {
            for (const auto& result : topic.partitions) {
                const NamedPartition named{topic.name, topic.topic_id, result.partition_index};
                check_fetched_offset(exchange, group.group_id, named, result);
            }
        }
    }
}

void check_offset_delete(const Exchange& exchange) {
    using Request = protocol::OffsetDeleteRequest;
    const auto is_gone = [](const GroupOffsets& offsets, const Uuid&) {
        return !offsets.committed;
    };
    for (const auto& topic : exchange.response_to<Request>().topics) {
        for (const auto& result : topic.partitions) {
            if (result.error_code != WireError::none) continue;
            const NamedPartition named{topic.name, {}, result.partition_index};
            const std::string& group = exchange.asked.as<Request>().group_id;
            check_offsets(exchange, group, named, "the offset is deleted", is_gone);
        }
    }
}

void check_delete_groups(const Exchange& exchange) {
    for (const auto& result : exchange.response_to<protocol::DeleteGroupsRequest>().results) {
        if (result.error_code != WireError::none) continue;
        const std::string& id = result.group_id;
        check_group_claim(exchange, id, "the group is deleted", [&](const AtGroups& at) {
            const auto& rows = at.log.offsets().rows();
            for (auto row = rows.lower_bound({id, "", PartitionIndex(0)});
                 row != rows.end() && std::get<0>(row->first) == id;
                 ++row) {
                if (!at.shows(row->second, [](const auto& one) { return !one.committed; }))
                    return false;
            }
            return at.shows(at.log.groups()[id], [](const GroupMembers& group) {
                return !group.classic && group.members.empty();
            });
        });
    }
}

void check_join_group(const Exchange& exchange) {
    const auto& response = exchange.response_to<protocol::JoinGroupRequest>();
    if (response.error_code != WireError::none) return;
    exchange.report(property::group_answers_committed, judge_joined(exchange));
    const std::string& id = exchange.asked.as<protocol::JoinGroupRequest>().group_id;
    check_members(exchange, id, "this is the newest generation", [&](const GroupMembers& group) {
        return !group.classic || group.classic->generation <= response.generation_id;
    });
}

void note_sync_group(ServerView& server, Asked& asked) {
    asked.standing = standing_of(server, *asked.image, asked.as<protocol::SyncGroupRequest>());
}

// In a consumer group, the generation of a classic member is its epoch.
void check_sync_group(const Exchange& exchange) {
    const auto& request = exchange.asked.as<protocol::SyncGroupRequest>();
    const auto& response = exchange.response_to<protocol::SyncGroupRequest>();
    check_fencing<protocol::SyncGroupRequest>(exchange, true);
    if (response.error_code != WireError::none) return;
    const auto has_assignment = [&](const protocol::GroupMetadataValue::Member& member) {
        return member.member_id == request.member_id && member.assignment == response.assignment;
    };
    const auto is_stored = [&](const GroupMembers& group) {
        if (!group.classic)
            return coordinator::row_or_empty(group.members, request.member_id).epoch ==
                   request.generation_id;
        return group.classic->generation == request.generation_id &&
               std::ranges::any_of(group.classic->members, has_assignment);
    };
    check_members(exchange, request.group_id, "the member has this assignment", is_stored);
}

void note_heartbeat(ServerView& server, Asked& asked) {
    asked.standing = standing_of(server, *asked.image, asked.as<protocol::HeartbeatRequest>());
}

void check_heartbeat(const Exchange& exchange) {
    using Request = protocol::HeartbeatRequest;
    check_fencing<Request>(exchange, false);
    const WireError error = exchange.response_to<Request>().error_code;
    const auto& request = exchange.asked.as<Request>();
    if (error == WireError::none || error == WireError::rebalance_in_progress)
        check_session(exchange, request.group_id, request.member_id);
}

// A member that stays is expelled at the end of its session, which only looks like a slow group. A
// member of a classic group leaves in memory, so only the coordinator of that moment knows of it.
void check_leave_group(const Exchange& exchange) {
    using Request = protocol::LeaveGroupRequest;
    const std::string& id = exchange.asked.as<Request>().group_id;
    const auto& response = exchange.response_to<Request>();
    const ReplicaMirror* const home =
        find_home(exchange.server, *exchange.image, GroupLog::topic(), id);
    if (response.error_code != WireError::none || home == nullptr) return;
    const auto is_same_leadership = [home](const Stance& stance) {
        return stance.leads() && stance.epoch == home->stances().last().epoch;
    };
    const coordinator::Group* const group = live_group(exchange.server, *home, id);
    if (group == nullptr || !home->stances().always(exchange.arrival(), is_same_leadership)) return;
    for (const auto& left : response.members) {
        if (left.error_code != WireError::none || left.member_id.empty()) continue;
        const bool has_stayed = group->classic.members.contains(left.member_id);
        exchange.report(property::group_answers_committed,
                        has_stayed ? Complaint("the member is still in the group") : Complaint());
    }
}

// A classic group is stored when it becomes stable.
void check_described_groups(const Exchange& exchange) {
    for (const auto& shown : exchange.response_to<protocol::DescribeGroupsRequest>().groups) {
        if (shown.error_code != WireError::none || shown.group_state != "Stable") continue;
        const auto is_shown = [&](const protocol::GroupMetadataValue::Member& stored) {
            return std::ranges::any_of(shown.members, [&](const auto& member) {
                return member.member_id == stored.member_id &&
                       member.member_assignment == stored.assignment;
            });
        };
        const auto is_stored = [&](const GroupMembers& group) {
            return group.classic && group.classic->members.size() == shown.members.size() &&
                   std::ranges::all_of(group.classic->members, is_shown);
        };
        check_members(exchange, shown.group_id, "the group has these assignments", is_stored);
    }
}

void check_consumer_heartbeat(const Exchange& exchange) {
    using Request = protocol::ConsumerGroupHeartbeatRequest;
    BeatResult result = beat_result_of(exchange.response_to<Request>());
    const auto& request = exchange.asked.as<Request>();
    if (request.topic_partitions) result.reported = holdings_in(*request.topic_partitions);
    check_beat<Request>(exchange, result);
}

void check_share_heartbeat(const Exchange& exchange) {
    using Request = protocol::ShareGroupHeartbeatRequest;
    BeatResult result = beat_result_of(exchange.response_to<Request>());
    result.reported.emplace();  // a worker owns no partitions
    check_beat<Request>(exchange, result);
}

void check_described_consumers(const Exchange& exchange) {
    check_described_members<protocol::ConsumerGroupDescribeRequest>(exchange);
}

void check_described_workers(const Exchange& exchange) {
    check_described_members<protocol::ShareGroupDescribeRequest>(exchange);
}

void check_streams_heartbeat(const Exchange& exchange) {
    using Request = protocol::StreamsGroupHeartbeatRequest;
    const auto& response = exchange.response_to<Request>();
    BeatResult result{response.error_code, response.member_id, response.member_epoch};
    if (response.active_tasks) result.assigned = holdings_in(*response.active_tasks);
    const auto& request = exchange.asked.as<Request>();
    if (request.active_tasks && request.standby_tasks && request.standby_tasks->empty())
        result.reported = holdings_in(*request.active_tasks);
    check_beat<Request>(exchange, result);
}

}  // namespace glasslog::sim::servers
