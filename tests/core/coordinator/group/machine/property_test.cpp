// Members of both protocols in one group, with lost responses, restarts, timeouts, refused appends
// and changes of the coordinator. docs/explanation/groups.md, "Invariants".

#include "tests/core/coordinator/group/machine/group_lab.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <array>

namespace glasslog::coordinator::test {
namespace {

// A consumer. As a classic member it revokes all partitions before it joins.
struct ModelMember {
    enum class Next : std::uint8_t { join, sync, heartbeat };

    bool is_classic = true;
    std::optional<std::string> instance;
    std::string id;
    std::int32_t epoch = 0;
    Partitions owned;
    Next next = Next::join;
    protocol::JoinGroupResponse joined;
    std::optional<Token> waiting;

    void send(GroupLab& lab) {
        if (waiting) return;
        if (!is_classic) {
            waiting = lab.send(beat(epoch));
        } else if (next == Next::join) {
            owned.clear();
            waiting = lab.send(join_request(id, instance));
        } else if (next == Next::sync) {
            waiting = lab.send(lab.sync_request(joined));
        } else {
            waiting = lab.send(protocol::HeartbeatRequest{"g", epoch, id, instance});
        }
    }

    void receive(const GroupLab& lab) {
        if (!waiting || !lab.is_answered(*waiting)) return;
        const Token token = *std::exchange(waiting, std::nullopt);
        if (lab.error(token) != WireError::none) return on_error(lab.error(token));
        if (!is_classic) {
            epoch = lab.result<BeatResponse>(token).member_epoch;
            owned = from_topic_list(lab.result<BeatResponse>(token).assignment->topic_partitions);
        } else if (next == Next::join) {
            joined = lab.result<protocol::JoinGroupResponse>(token);
            id = joined.member_id;
            epoch = joined.generation_id;
            if (joined.error_code == WireError::none) next = Next::sync;
        } else if (std::exchange(next, Next::heartbeat) == Next::sync) {
            owned = lab.assignment(lab.result<protocol::SyncGroupResponse>(token));
        }
    }

    void on_error(WireError error) {
        const bool is_transient =
            error == WireError::not_coordinator || error == WireError::coordinator_not_available;
        if (!is_transient || next == Next::sync) next = Next::join;
        if (is_transient || error == WireError::rebalance_in_progress) return;
        owned.clear();
        epoch = 0;
        if (is_classic && error != WireError::illegal_generation) id.clear();
    }

    void leave(GroupLab& lab) const {
        if (is_classic) lab.send(protocol::LeaveGroupRequest{.members = {{id, instance}}});
        if (!is_classic) lab.send(beat(instance ? -2 : -1));
    }

    Beat beat(std::int32_t member_epoch) const {
        Beat request = owning_beat(id, member_epoch, owned);
        request.instance_id = instance;
        return request;
    }
};

class ModelGroup {
public:
    // classic_share: of 4; the probability that a member starts with the classic protocol.
    ModelGroup(const Rules& rules, unsigned classic_share) : classic_share_(classic_share) {
        Options options = lab_options();
        options.rules = rules;
        options.consumer.session_timeout = Duration::seconds(10);
        lab_ = GroupLab(options);
        members_[0].instance = "host-0";
        for (ModelMember& member : members_)
            restart(member, start_count_);
    }

    // A number encodes the member, the action and its argument.
    void take(unsigned step) {
        ModelMember& member = members_[step % members_.size()];
        const unsigned action = step / 3 % 24;
        const unsigned argument = step / 72;
        lab_.refuse_appends(argument % 11 == 10);
        if (action < 16) member.send(lab_);
        if (action == 15) member.waiting.reset();  // the response is lost
        if (action == 16 || action == 17) commit(member);
        if (action == 18) member.leave(lab_);
        if (action == 18 || action == 19) restart(member, argument);
        if (action == 20) lab_.fail_over();
        if (action > 20) lab_.run_for(Duration::seconds(argument % 7));
        receive_all();
    }

    // Without faults, the members share all partitions.
    void settle() {
        lab_.refuse_appends(false);
        for (int round = 0; round < 20; ++round) {
            for (ModelMember& member : members_) {
                member.send(lab_);
                receive_all();
            }
            lab_.run_for(Duration::seconds(3));
        }
        std::size_t count = 0;
        for (const ModelMember& member : members_) {
            require(is_member(member) && !member.owned.empty(), "every-member-works");
            count += member.owned.size();
        }
        require(count == 4, "every-partition-owned");
        require(lab_.committed() == committed_, "offsets-survive");
    }

    std::string violation() const { return violation_.empty() ? lab_.violation() : violation_; }

private:
    void require(bool holds, const char* name) {
        if (!holds && violation().empty()) violation_ = name;
    }

    void restart(ModelMember& member, unsigned draw) {
        member = {.is_classic = draw % 4 < classic_share_, .instance = member.instance};
        ++start_count_;
        if (!member.is_classic) member.id = fmt::format("m{}", start_count_);
    }

    bool is_member(const ModelMember& member) const {
        return !lab_.state().groups.empty() && (lab_.group().stored.members.contains(member.id) ||
                                                lab_.group().classic.members.contains(member.id));
    }

    void commit(const ModelMember& member) {
        if (!member.owned.contains({orders_id, PartitionIndex(0)})) return;
        require(lab_.committed() == committed_, "offsets-survive");
        if (lab_.error_of(commit_request(member.id, member.epoch, committed_ + 1)) !=
            WireError::none)
            return;
        require(is_member(member), "commit-fenced");
        committed_ = committed_ + 1;
    }

    void receive_all() {
        Partitions read;
        for (ModelMember& member : members_) {
            member.receive(lab_);
            for (const TopicIdPartition& partition : member.owned)
                require(!is_member(member) || read.insert(partition).second, "single-owner");
        }
    }

    GroupLab lab_;
    unsigned classic_share_;
    std::array<ModelMember, 3> members_;
    unsigned start_count_ = 0;
    Offset committed_ = no_offset;
    std::string violation_;
};

std::string violation_in(const Rules& rules,
                         unsigned classic_share,
                         const std::vector<unsigned>& steps) {
    ModelGroup group(rules, classic_share);
    for (const unsigned step : steps)
        group.take(step);
    group.settle();
    return group.violation();
}

// The first violation in a fixed series of runs.
std::string first_violation(const Rules& rules) {
    for (unsigned seed = 0; seed < 200; ++seed) {
        std::vector<unsigned> steps;
        while (steps.size() < 150)
            steps.push_back(below(keyed_draw(seed, "group", "step", steps.size()), 100'000U));
        if (auto found = violation_in(rules, seed % 5, steps); !found.empty()) return found;
    }
    return "";
}

TEST(GroupPropertyTest, AllInvariantsHoldAndTheGroupSettles) {
    EXPECT_TRUE(rc::check([] {
        const unsigned classic_share = *rc::gen::element(0U, 2U, 3U, 4U);
        const auto any_steps =
            rc::gen::container<std::vector<unsigned>>(rc::gen::inRange(0U, 100'000U));
        const std::string violation =
            violation_in({}, classic_share, *rc::gen::resize(150, any_steps));
        RC_ASSERT(violation == "");
    }));
}

TEST(GroupPropertyTest, FindsThePlantedMistakes) {
    EXPECT_EQ(first_violation({.commit_fencing = CommitFencing::none}), "commit-fenced");
    EXPECT_EQ(first_violation({.handover = Handover::at_once}), "single-owner");
}

}  // namespace
}  // namespace glasslog::coordinator::test
