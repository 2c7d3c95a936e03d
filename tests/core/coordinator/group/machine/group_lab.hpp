#pragma once

// A Coordinator with a clock, topics and a log. After every step it checks the invariants, that no
// request has two replies, and that the log gives the stored state.

#include "core/coordinator/group/machine/coordinator.hpp"
#include "core/coordinator/group/machine/log_format.hpp"

#include <functional>

namespace glasslog::coordinator::test {

using Beat = protocol::ConsumerGroupHeartbeatRequest;
using BeatResponse = protocol::ConsumerGroupHeartbeatResponse;
using Indexes = std::vector<std::int32_t>;

inline constexpr Uuid orders_id{7, 1};

// Without the initial delay of classic groups.
Options lab_options();

// These partitions of "orders".
Partitions orders(const Indexes& indexes);

// Requests of a consumer of "orders". Its session timeout is 10 s, its rebalance timeout 60 s.
protocol::JoinGroupRequest join_request(const std::string& member,
                                        std::optional<std::string> instance = {});
Beat joining_beat(const std::string& member, std::optional<std::string> instance = {});
Beat owning_beat(const std::string& member, std::int32_t epoch, const Partitions& owned);

// For partition 0.
protocol::OffsetCommitRequest commit_request(const std::string& member,
                                             std::int32_t generation,
                                             Offset offset);

class GroupLab {
public:
    // With the topic "orders" of four partitions.
    explicit GroupLab(Options options = lab_options());

    // A request for the group "g".
    Token send(Request::Body body, protocol::Version version = protocol::Version(9));

    bool is_answered(Token token) const { return replies_.contains(token); }

    // Returns the error code of a request that has been answered.
    WireError error(Token token) const;

    template <typename Result>
    const Result& result(Token token) const {
        CHECK(error(token) == WireError::none, "{}", protocol::name(error(token)));
        return std::get<Result>(replies_.at(token));
    }

    WireError error_of(Request::Body body) { return error(send(std::move(body))); }

    BeatResponse beat(const Beat& request) { return result<BeatResponse>(send(request)); }

    // The id from MEMBER_ID_REQUIRED.
    std::string new_member();

    // Joins with all members, and lets the leader assign the partitions in turn.
    void rebalance(const std::vector<std::string>& members);
    protocol::SyncGroupRequest sync_request(const protocol::JoinGroupResponse& joined) const;
    Partitions assignment(const protocol::SyncGroupResponse& synced) const;

    // Returns the committed offset of partition 0 of "orders".
    Offset committed();

    // Fetches that offset with require_stable.
    protocol::OffsetFetchResponse::GroupPartition stable();

    // A marker that the log accepts.
    void end_transaction(ProducerId producer, log::EndMarker::Kind kind);

    void run_for(Duration time);
    void set_topic(const std::string& name, const Uuid& id, std::size_t partition_count);
    void delete_topic(const std::string& name);
    void configure_group(metadata::ConfigValues values);

    // The next requests come on this connection. Higher numbers were accepted later.
    void use_connection(std::int64_t number) {
        connected_at_ = Instant() + Duration::seconds(number);
    }

    void refuse_appends(bool refuses) { refuses_ = refuses; }

    // A new coordinator loads the log. Waiting requests get NOT_COORDINATOR.
    void fail_over();

    // A new coordinator loads the log without some records, as if their batches were damaged. The
    // log must have no transactions. violation() has no meaning afterwards.
    void fail_over_without(const std::function<bool(const Record&)>& is_lost);

    const State& state() const { return coordinator_.state(); }

    const Group& group() const { return state().groups.at("g"); }

    std::string_view group_state() const { return group().summary().state; }

    // The first check that failed; empty if all held.
    const std::string& violation() const { return violation_; }

private:
    Context context() const;
    void take(Outcome outcome, const State& before, const BatchProducer& producer = {});
    void deliver(std::vector<Reply> replies);
    void note(std::optional<std::string_view> violated);

    Options options_;
    Coordinator coordinator_;
    metadata::Image image_;
    std::uint64_t topics_version_ = 0;
    Instant now_;
    Instant connected_at_;
    LogReplay log_;
    std::vector<Record> written_;
    bool refuses_ = false;
    std::uint64_t last_token_ = 0;
    std::map<Token, Response> replies_;
    std::string violation_;
};

}  // namespace glasslog::coordinator::test
