// The driver's requests to other nodes, and its responses to their requests.

#include "core/base/overloaded.hpp"
#include "core/raft/driver/driver.hpp"
#include "core/trace/event.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::raft {

namespace {

namespace kinds = trace::kinds;

// Earlier versions have no PreVote field: a receiver would handle a pre-vote as a vote.
constexpr protocol::Version pre_vote_since{2};

// If more endpoints belong to other clusters, some warnings are repeated.
constexpr std::size_t other_cluster_endpoints_max = 64;

Lane lane_of(const Request& request) {
    const bool is_fetch = std::holds_alternative<FetchRequest>(request) ||
                          std::holds_alternative<FetchSnapshotRequest>(request);
    return is_fetch ? Lane::fetches : Lane::requests;
}

// True if the response to a request for `to` comes from another node: it names `to` as the leader,
// but is not the leader; or it is not the voter, or not of the cluster, that the request names. The
// host name led there, as with an old DNS entry or a reused address.
bool is_from_another_node(const Response& response, NodeId to) {
    return std::visit(
        [to](const auto& one) {
            if constexpr (requires { one.view; }) {
                return one.error == WireError::invalid_voter_key ||
                       one.error == WireError::inconsistent_cluster_id ||
                       (one.error == WireError::not_leader_or_follower && one.view.leader == to);
            } else {
                return false;
            }
        },
        response);
}

}  // namespace

// ------------------------------------------------------------------------------------- requests

std::optional<runtime::Endpoint> ReplicatedLog::Driver::endpoint_of(NodeId to) const {
    if (to < no_node) {
        const auto index = static_cast<std::size_t>(-2 - to.value());
        return options_.bootstrap_servers.at(index);
    }
    std::span<const Endpoint> endpoints;
    const State& now = state();
    if (to == now.leader && !now.leader_endpoints.empty()) {
        endpoints = now.leader_endpoints;
    } else if (const Voter* voter = now.voters().find(to)) {
        endpoints = voter->endpoints;
    } else if (now.leading.change && now.leading.change->added.voter_id == to) {
        endpoints = now.leading.change->added.endpoints;
    }
    const Endpoint* at = choose_endpoint(endpoints, context_.listener);
    if (at == nullptr) return std::nullopt;
    return runtime::Endpoint{.host = at->host, .port = at->port};
}

void ReplicatedLog::Driver::send(Send what) {
    const auto at = endpoint_of(what.to);
    if (!at) return post_in_order([this, id = what.id] { request_failed(id); });
    std::visit(
        overloaded{
            [&](const VoteRequest& one) {
                send_request<protocol::VoteResponse>(what, to_wire(one, context_), *at);
            },
            [&](const BeginQuorumEpochRequest& one) {
                send_request<protocol::BeginQuorumEpochResponse>(what, to_wire(one, context_), *at);
            },
            [&](const EndQuorumEpochRequest& one) {
                ++end_quorum_epoch_count_;
                send_request<protocol::EndQuorumEpochResponse>(what, to_wire(one, context_), *at);
            },
            [&](const FetchRequest& one) {
                send_request<protocol::FetchResponse>(what, to_wire(one, context_), *at);
            },
            [&](const FetchSnapshotRequest& one) {
                send_request<protocol::FetchSnapshotResponse>(what, to_wire(one, context_), *at);
            },
            [&](const AddVoterRequest& one) {
                send_request<protocol::AddRaftVoterResponse>(what, to_wire(one, context_), *at);
            },
            [&](const RemoveVoterRequest& one) {
                send_request<protocol::RemoveRaftVoterResponse>(what, to_wire(one, context_), *at);
            },
            [&](const UpdateVoterRequest& one) {
                send_request<protocol::UpdateRaftVoterResponse>(what, to_wire(one, context_), *at);
            },
            [&](const ProbeRequest& one) {
                send_request<protocol::ApiVersionsResponse>(what, to_wire(one, context_), *at);
            },
        },
        what.request);
}

template <typename WireResponse, typename WireRequest>
void ReplicatedLog::Driver::send_request(const Send& what,
                                         WireRequest request,
                                         const runtime::Endpoint& at) {
    rpc::SendOptions sending{.timeout = options_.machine.timing.request_timeout};
    if (const auto* vote = std::get_if<VoteRequest>(&what.request); vote && vote->is_pre_vote) {
        sending.version_min = pre_vote_since;
    }
    const bool is_end_quorum_epoch = std::holds_alternative<EndQuorumEpochRequest>(what.request);
    auto done =
        [this, id = what.id, to = what.to, lane = lane_of(what.request), at, is_end_quorum_epoch](
            Expected<rpc::Answered<WireResponse>, rpc::RpcError> result) {
            if (is_end_quorum_epoch) --end_quorum_epoch_count_;
            std::optional<ReceivedResponse> response;
            if (result) warn_about_cluster_id(at, result->response.error_code);
            if (result) response = from_wire(result->response, context_);
            if (!result) connection_lost(to, at, result.error());
            if (response && is_from_another_node(response->response, to))
                peers_.client(to, lane, at).disconnect();  // the next request connects again
            response ? response_received(id, std::move(*response)) : request_failed(id);
            finish_stop();
        };
    peers_.client(what.to, lane_of(what.request), at)
        .send<WireResponse>(std::move(request), sending, gate_.wrap(std::move(done)));
}

// Warns once, not for every retry. The mistake is probably on the side of the minority.
void ReplicatedLog::Driver::warn_about_cluster_id(const runtime::Endpoint& at,
                                                  protocol::WireError error) {
    if (error != protocol::WireError::inconsistent_cluster_id) {
        other_cluster_endpoints_.erase(at);
        return;
    }
    if (other_cluster_endpoints_.size() >= other_cluster_endpoints_max)
        other_cluster_endpoints_.erase(other_cluster_endpoints_.begin());
    if (!other_cluster_endpoints_.insert(at).second) return;
    const std::size_t voter_count = state().voters().size();
    const std::size_t count = voter_count > 0 ? voter_count : options_.bootstrap_servers.size();
    const char* const remedy =
        2 * other_cluster_endpoints_.size() > count
            ? "most controllers have another id, so correct their addresses, or format an empty "
              "directory for this node with their id"
            : "correct the address, or, if most controllers have this id, format an empty "
              "directory for that node with it";
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "raft",
               fmt::format("the node at {}:{} belongs to a different cluster; this node was "
                           "formatted for cluster {}; {}",
                           at.host,
                           at.port,
                           context_.cluster_id,
                           remedy));
}

// Fast detection: after a lost connection to the leader, opens a new one. If it is refused, the
// leader's process has ended.
void ReplicatedLog::Driver::connection_lost(NodeId to,
                                            const runtime::Endpoint& at,
                                            const rpc::RpcError& error) {
    const bool is_enabled = options_.machine.timing.fast_election_delay_max > Duration();
    const bool may_be_gone =
        error.failure == rpc::RpcFailure::lost || error.failure == rpc::RpcFailure::unreachable;
    if (!is_enabled || !may_be_gone || to != state().leader) return;
    peers_.probe(at, gate_.wrap([this, to] { step({Refused{to}}); }));
}

void ReplicatedLog::Driver::request_failed(RequestId id) {
    step({Failed{id}});
}

void ReplicatedLog::Driver::response_received(RequestId id, ReceivedResponse response) {
    step({Answered{id, std::move(response.response)}, std::move(response.bytes)});
}

// ------------------------------------------------------------------------------------ responses

// Runs the tasks in order, but not inside the current step: a callback may call this log again.
void ReplicatedLog::Driver::post_in_order(runtime::Task task) {
    outbox_.push_back(std::move(task));
    if (outbox_.size() > 1) return;
    runtime_.executor.post(gate_.wrap([this] {
        std::deque<runtime::Task> tasks = std::exchange(outbox_, {});
        for (runtime::Task& one : tasks)
            one();
    }));
}

void ReplicatedLog::Driver::reply(Reply what) {
    std::visit(overloaded{[&](Response& response) { deliver(what.token, std::move(response), {}); },
                          [&](const ProposeReply& answer) { proposed_ = answer; },
                          [&](const ReadReply& answer) { reply_read(what.token, answer); },
                          [&](const UpgradeReply& answer) { reply_upgrade(what.token, answer); }},
               what.answer);
}

void ReplicatedLog::Driver::deliver(RequestToken token, Response response, Payload bytes) {
    const auto at = pending_replies_.find(token);
    if (at == pending_replies_.end()) return;
    PendingReply pending = std::move(at->second);
    pending_replies_.erase(at);
    if (const auto* vote = std::get_if<VoteResponse>(&response); vote && pending.vote) {
        trace::emit(runtime_.trace,
                    kinds::QuorumVoteAnswered{pending.vote->candidate.id,
                                              pending.vote->epoch,
                                              pending.vote->is_pre_vote,
                                              vote->is_granted});
    }
    post_in_order([deliver = std::move(pending.deliver),
                   response = std::move(response),
                   bytes = std::move(bytes)]() mutable { deliver(response, std::move(bytes)); });
}

template <typename Answering>
void ReplicatedLog::Driver::queue_read(Answering what, const PendingReply& pending) {
    if (!read_queue_.has_room(pending.reader)) {
        what.head.error = WireError::request_timed_out;
        return deliver(what.token, std::move(what.head), {});
    }
    auto job = [this, what = std::move(what), asked = pending.bytes_max](std::size_t left) mutable {
        // In a later epoch, the log can have other records at the same offsets.
        if (is_alive() && state().epoch == what.head.view.epoch)
            return start_read(std::move(what), std::min(asked, left));
        what.head.error = WireError::fenced_leader_epoch;
        finish_read(what.token, std::move(what.head), {});
    };
    read_queue_.add(pending.reader, std::move(job));
}

// The newest records need no memory of their own: all responses share them with the cache.
void ReplicatedLog::Driver::reply_from_log(ReplyFromLog what) {
    const auto at = pending_replies_.find(what.token);
    if (at == pending_replies_.end()) return;
    const MetadataLog::Wanted wanted{what.offset, what.upto, at->second.bytes_max};
    if (auto cached = log_.read_cached(wanted)) {
        return deliver(what.token, std::move(what.head), std::move(cached->batches));
    }
    queue_read(std::move(what), at->second);
}

void ReplicatedLog::Driver::reply_from_snapshot(ReplyFromSnapshot what) {
    const auto at = pending_replies_.find(what.token);
    if (at != pending_replies_.end()) queue_read(std::move(what), at->second);
}

// If the records have been removed or cannot be read, the response has no records, and the replica
// fetches again.
void ReplicatedLog::Driver::start_read(ReplyFromLog what, std::size_t bytes_max) {
    auto read = [this, token = what.token, head = std::move(what.head)](
                    Expected<storage::ReadResult, IoError> result) mutable {
        finish_read(token, std::move(head), result ? std::move(result->batches) : Payload());
    };
    log_.read({what.offset, what.upto, bytes_max}, gate_.wrap(std::move(read)));
}

void ReplicatedLog::Driver::start_read(ReplyFromSnapshot what, std::size_t bytes_max) {
    auto served = [this, token = what.token, head = std::move(what.head)](
                      SnapshotStore::Range range) mutable {
        head.error = range.error;
        head.size = range.size;
        head.byte_count = static_cast<std::int64_t>(range.bytes.size());
        if (head.error == WireError::none && head.byte_count < head.size)
            next_piece_deadline_ = runtime_.clock.now() + options_.machine.timing.fetch_timeout;
        finish_read(token, std::move(head), Payload(std::move(range.bytes)));
    };
    log_.snapshots().serve({what.id, what.position, bytes_max}, gate_.wrap(std::move(served)));
}

void ReplicatedLog::Driver::finish_read(RequestToken token, Response response, Payload bytes) {
    deliver(token, std::move(response), std::move(bytes));
    post_in_order([this] { read_queue_.finished(); });
}

}  // namespace glasslog::raft
