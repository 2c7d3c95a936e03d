// The driver's public functions, and ReplicatedLog, which forwards to them.

#include "core/raft/driver/replicated_log.hpp"

#include "core/base/check.hpp"
#include "core/raft/driver/driver.hpp"
#include "core/raft/wire/describe_quorum.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

namespace glasslog::raft {

// --------------------------------------------------------------------------------------- reads

void ReplicatedLog::Driver::reply_read(RequestToken token, const ReadReply& answer) {
    const auto at = reads_.find(token);
    if (at == reads_.end()) return;
    auto done = std::move(at->second);
    reads_.erase(at);
    if (answer.error != WireError::none) {
        return post_in_order(
            [done = std::move(done), error = answer.error]() mutable { done(Unexpected{error}); });
    }
    confirmed_.push_back({answer.high_watermark, std::move(done)});
    complete_confirmed_reads();
}

// A read also waits for the listener, because its caller reads the listener's state. Suppose that x
// is committed, and the read is confirmed while x is still being loaded from the disk. The caller
// would not see x, although x was committed before the read began.
void ReplicatedLog::Driver::complete_confirmed_reads() {
    std::erase_if(confirmed_, [this](ConfirmedRead& read) {
        if (read.upto > applier_.applied()) return false;
        post_in_order([this, done = std::move(read.done), upto = read.upto]() mutable {
            CHECK(upto <= applier_.applied(), "a read sees all that was committed before it");
            done(upto);
        });
        return true;
    });
}

void ReplicatedLog::Driver::read(UniqueFunction<void(Expected<Offset, WireError>)> done) {
    if (!is_active()) {
        return post_in_order([done = std::move(done)]() mutable {
            done(Unexpected{WireError::not_leader_or_follower});
        });
    }
    const RequestToken token(++last_token_);
    reads_.emplace(token, std::move(done));
    step({Read{token}});
}

void ReplicatedLog::Driver::upgrade_kraft_version(std::int16_t level,
                                                  bool is_validate_only,
                                                  UniqueFunction<void(UpgradeReply)> done) {
    if (!is_active()) {
        return post_in_order(
            [done = std::move(done)]() mutable { done({WireError::not_leader_or_follower}); });
    }
    const RequestToken token(++last_token_);
    upgrades_.emplace(token, std::move(done));
    step({UpgradeKraftVersion{token, level, is_validate_only}});
}

void ReplicatedLog::Driver::reply_upgrade(RequestToken token, UpgradeReply answer) {
    auto waiting = upgrades_.extract(token);
    if (waiting.empty()) return;
    post_in_order([done = std::move(waiting.mapped()), answer]() mutable { done(answer); });
}

Expected<Proposal, WireError> ReplicatedLog::Driver::propose(std::span<const Bytes> values) {
    // Being leader is not enough: the caller decides by the listener's state, which is complete
    // only after on_leadership. Before that, it could create a topic that an earlier leader has
    // already created. Inside a step, the event would only be queued, and its offset be unknown.
    // The test `OnlyTheActiveLeaderAcceptsProposals` checks that other nodes refuse.
    if (!is_active() || is_stepping_ || !is_alive()) {
        return Unexpected{WireError::not_leader_or_follower};
    }
    proposed_.reset();
    step({Propose{RequestToken(++last_token_), static_cast<std::int32_t>(values.size())},
          {values.begin(), values.end()}});
    CHECK(proposed_.has_value(), "the machine replies to Propose in the same step");
    if (proposed_->error != WireError::none) return Unexpected{proposed_->error};
    return Proposal{proposed_->base, proposed_->epoch};
}

// ------------------------------------------------------------------------------------- requests

namespace {

// Maximum size of the records in a response, except that it always has at least one batch.
constexpr std::size_t answer_bytes_max = 8U << 20;

template <typename WireRequest>
std::size_t bytes_max_of(const WireRequest& request) {
    if constexpr (requires { request.max_bytes; }) {
        const auto asked = static_cast<std::size_t>(std::max(request.max_bytes, 1));
        return std::min(asked, answer_bytes_max);
    }
    return 0;
}

template <typename WireResponse>
WireResponse to_wire_response(const Response& response, ResponseContext how) {
    if constexpr (std::is_same_v<WireResponse, protocol::VoteResponse>) {
        return to_vote_response(std::get<VoteResponse>(response), how);
    } else if constexpr (std::is_same_v<WireResponse, protocol::BeginQuorumEpochResponse>) {
        return to_begin_quorum_epoch_response(std::get<BeginQuorumEpochResponse>(response), how);
    } else if constexpr (std::is_same_v<WireResponse, protocol::EndQuorumEpochResponse>) {
        return to_end_quorum_epoch_response(std::get<EndQuorumEpochResponse>(response), how);
    } else if constexpr (std::is_same_v<WireResponse, protocol::FetchResponse>) {
        return to_fetch_response(std::get<FetchResponse>(response), std::move(how));
    } else if constexpr (std::is_same_v<WireResponse, protocol::FetchSnapshotResponse>) {
        return to_fetch_snapshot_response(std::get<FetchSnapshotResponse>(response),
                                          std::move(how));
    } else if constexpr (std::is_same_v<WireResponse, protocol::AddRaftVoterResponse>) {
        return to_add_voter_response(std::get<VoterChangeResponse>(response));
    } else if constexpr (std::is_same_v<WireResponse, protocol::RemoveRaftVoterResponse>) {
        return to_remove_voter_response(std::get<VoterChangeResponse>(response));
    } else {
        return to_update_voter_response(std::get<VoterChangeResponse>(response), how);
    }
}

}  // namespace

template <typename WireRequest, typename WireResponse>
void ReplicatedLog::Driver::handle(const WireRequest& request, Answer<WireResponse> done) {
    auto parsed = from_wire(request, context_);
    auto* typed = std::get_if<0>(&parsed);
    if constexpr (std::is_same_v<WireRequest, protocol::FetchRequest>) {
        if (typed != nullptr && is_for_repair(*typed)) return serve_repair(*typed, std::move(done));
    }
    if (typed == nullptr || !is_alive()) {
        WireResponse refused;
        refused.error_code = WireError::broker_not_available;
        if (typed == nullptr) refused = std::move(std::get<1>(parsed));
        return post_in_order([done = std::move(done), refused = std::move(refused)]() mutable {
            done(std::move(refused));
        });
    }
    PendingReply pending;
    pending.bytes_max = bytes_max_of(request);
    if constexpr (std::is_same_v<WireRequest, protocol::VoteRequest>) pending.vote = *typed;
    if constexpr (requires { typed->replica; }) {
        if (state().voters().contains(typed->replica)) pending.reader = ReadQueue::Reader::voter;
    }
    pending.deliver = [this, done = std::move(done)](const Response& response,
                                                     Payload bytes) mutable {
        done(to_wire_response<WireResponse>(response, {context_, std::move(bytes)}));
    };
    const RequestToken token(++last_token_);
    pending_replies_.emplace(token, std::move(pending));
    step({Received{token, std::move(*typed)}});
}

void ReplicatedLog::Driver::describe(const protocol::DescribeQuorumRequest& request,
                                     Answer<protocol::DescribeQuorumResponse> done) {
    auto response = describe_quorum(request,
                                    state(),
                                    {runtime_.clock.now(), runtime_.clock.wall()},
                                    options_.machine.timing);
    post_in_order([done = std::move(done), response = std::move(response)]() mutable {
        done(std::move(response));
    });
}

// --------------------------------------------------------------------------------- ReplicatedLog

ReplicatedLog::ReplicatedLog(const runtime::Runtime& runtime,
                             storage::LogDirectory& directory,
                             QuorumOptions options)
    : driver_(std::make_unique<Driver>(runtime, directory, std::move(options))) {}

ReplicatedLog::~ReplicatedLog() = default;

void ReplicatedLog::start(LogListener listener, runtime::IoDone<void> done) {
    driver_->start(std::move(listener), std::move(done));
}

void ReplicatedLog::resign() {
    driver_->resign();
}

void ReplicatedLog::stop(UniqueFunction<void(bool is_clean)> done) {
    driver_->stop(std::move(done));
}

Expected<Proposal, WireError> ReplicatedLog::propose(std::span<const Bytes> values) {
    return driver_->propose(values);
}

void ReplicatedLog::read(UniqueFunction<void(Expected<Offset, WireError>)> done) {
    driver_->read(std::move(done));
}

void ReplicatedLog::upgrade_kraft_version(std::int16_t level,
                                          bool is_validate_only,
                                          UniqueFunction<void(UpgradeReply)> done) {
    driver_->upgrade_kraft_version(level, is_validate_only, std::move(done));
}

void ReplicatedLog::take_snapshot(NewSnapshot snapshot, runtime::IoDone<void> done) {
    driver_->take_snapshot(std::move(snapshot), std::move(done));
}

bool ReplicatedLog::wants_snapshot_at(Offset end) const {
    return driver_->wants_snapshot_at(end);
}

bool ReplicatedLog::is_active() const {
    return driver_->is_active();
}

bool ReplicatedLog::is_sending_snapshot() const {
    return driver_->is_sending_snapshot();
}

Offset ReplicatedLog::end() const {
    return state().log_end;
}

Offset ReplicatedLog::committed_end() const {
    return std::max(state().high_watermark, Offset(0));
}

const State& ReplicatedLog::state() const {
    return driver_->state();
}

void ReplicatedLog::handle(const protocol::FetchRequest& request,
                           Answer<protocol::FetchResponse> done) {
    driver_->handle(request, std::move(done));
}

void ReplicatedLog::handle(const protocol::VoteRequest& request,
                           Answer<protocol::VoteResponse> done) {
    driver_->handle(request, std::move(done));
}

void ReplicatedLog::handle(const protocol::BeginQuorumEpochRequest& request,
                           Answer<protocol::BeginQuorumEpochResponse> done) {
    driver_->handle(request, std::move(done));
}

void ReplicatedLog::handle(const protocol::EndQuorumEpochRequest& request,
                           Answer<protocol::EndQuorumEpochResponse> done) {
    driver_->handle(request, std::move(done));
}

void ReplicatedLog::handle(const protocol::FetchSnapshotRequest& request,
                           Answer<protocol::FetchSnapshotResponse> done) {
    driver_->handle(request, std::move(done));
}

void ReplicatedLog::handle(const protocol::AddRaftVoterRequest& request,
                           Answer<protocol::AddRaftVoterResponse> done) {
    driver_->handle(request, std::move(done));
}

void ReplicatedLog::handle(const protocol::RemoveRaftVoterRequest& request,
                           Answer<protocol::RemoveRaftVoterResponse> done) {
    driver_->handle(request, std::move(done));
}

void ReplicatedLog::handle(const protocol::UpdateRaftVoterRequest& request,
                           Answer<protocol::UpdateRaftVoterResponse> done) {
    driver_->handle(request, std::move(done));
}

void ReplicatedLog::handle(const protocol::DescribeQuorumRequest& request,
                           Answer<protocol::DescribeQuorumResponse> done) {
    driver_->describe(request, std::move(done));
}

}  // namespace glasslog::raft
