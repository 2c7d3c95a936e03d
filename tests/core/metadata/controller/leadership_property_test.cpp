// The example of docs/tutorials/first-property.md: a property of partition leadership, checked with
// RapidCheck. Whatever happens to the brokers, no clean election chooses a replica that lacks a
// committed record (KIP-966).

#include "core/metadata/controller/choose_leader.hpp"
#include "core/metadata/controller/elr.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <gtest/gtest.h>
#include <rapidcheck.h>

#include <array>
#include <map>
#include <ostream>
#include <vector>

namespace glasslog::metadata {
namespace {

// 1. What can happen. RapidCheck draws a list of these, and removes steps from a failing one.
enum class What : std::uint8_t {
    commit,  // the leader writes a record, and all in-sync replicas copy it
    fence,   // the broker does not reach the controller
    lose,    // the broker loses its records, and restarts
    unfence,
    catch_up,  // the broker copies the leader's log, and joins the ISR
};

struct LeadershipStep {
    What what = What::commit;
    NodeId broker;
};

std::ostream& operator<<(std::ostream& out, const LeadershipStep& step) {
    constexpr std::array names{"commit", "fence", "lose", "unfence", "catch up"};
    return out << names.at(static_cast<std::size_t>(step.what)) << ' ' << step.broker.value();
}

rc::Gen<LeadershipStep> any_step() {
    return rc::gen::construct<LeadershipStep>(
        rc::gen::element(What::commit, What::fence, What::lose, What::unfence, What::catch_up),
        rc::gen::map(rc::gen::inRange(1, 4), [](int id) { return NodeId(id); }));
}

std::vector<NodeId> with(std::vector<NodeId> nodes, NodeId node) {
    nodes.push_back(node);
    return nodes;
}

// 2. The model: three replicas, which are only as long as their number of records.
// min.insync.replicas is 2. The functions under test decide who is eligible, and who leads.
class Leadership {
public:
    // forgets_losses: a planted mistake, to show that the property can fail.
    explicit Leadership(bool forgets_losses) : forgets_losses_(forgets_losses) {}

    void take(const LeadershipStep& step) {
        const NodeId broker = step.broker;
        switch (step.what) {
            case What::commit:
                if (leader_ == no_node || isr_.size() < 2) return;
                ++committed_;
                for (const NodeId member : isr_)
                    records_[member] = committed_;
                return;
            case What::fence:
                alive_ = without(alive_, {broker});
                return change_isr(without(isr_, {broker}), {});
            case What::lose:
                alive_ = without(alive_, {broker});
                records_[broker] = 0;
                return change_isr(without(isr_, {broker}), {broker});
            case What::unfence:
                if (!contains(alive_, broker)) alive_.push_back(broker);
                return change_isr(isr_, {});
            case What::catch_up:
                if (leader_ == no_node || !contains(alive_, broker) || contains(isr_, broker))
                    return;
                records_[broker] = committed_;
                return change_isr(with(isr_, broker), {});
        }
    }

    bool is_leader_complete() const {
        return leader_ == no_node || records_.at(leader_) == committed_;
    }

private:
    void change_isr(const std::vector<NodeId>& isr, std::vector<NodeId> unclean) {
        if (forgets_losses_) unclean.clear();
        eligible_ = next_elr({.elr = eligible_,
                              .isr_before = isr_,
                              .isr_after = isr,
                              .unclean = unclean,
                              .min_isr = 2});
        isr_ = isr;
        const Election election = choose_leader({.replicas = replicas_,
                                                 .isr = isr_,
                                                 .eligible = eligible_,
                                                 .last_known = {},
                                                 .acceptable = alive_,
                                                 .leader = leader_},
                                                ElectionKind::online);
        leader_ = election.leader;
        if (election.from != ElectedFrom::eligible) return;
        isr_ = {leader_};
        eligible_ = without(eligible_, isr_);
    }

    bool forgets_losses_;
    std::vector<NodeId> replicas_{NodeId(1), NodeId(2), NodeId(3)};
    std::vector<NodeId> alive_ = replicas_;
    std::vector<NodeId> isr_ = replicas_;
    std::vector<NodeId> eligible_;
    NodeId leader_{1};
    int committed_ = 0;
    std::map<NodeId, int> records_{{NodeId(1), 0}, {NodeId(2), 0}, {NodeId(3), 0}};
};

// Up to 300 steps: in shorter lists, a counterexample is rare.
rc::Gen<std::vector<LeadershipStep>> any_steps() {
    return rc::gen::resize(300, rc::gen::container<std::vector<LeadershipStep>>(any_step()));
}

// 3. The property: true for every list of steps.
bool every_leader_is_complete(bool forgets_losses) {
    return rc::check("every leader has all committed records", [&] {
        Leadership leadership(forgets_losses);
        for (const LeadershipStep& step : *any_steps()) {
            leadership.take(step);
            RC_ASSERT(leadership.is_leader_complete());
        }
    });
}

TEST(LeadershipPropertyTest, EveryLeaderHasAllCommittedRecords) {
    EXPECT_TRUE(every_leader_is_complete(false));
}

// 4. A property that cannot fail proves nothing. RapidCheck prints the shortest counterexample.
TEST(LeadershipPropertyTest, FailsIfReplicasStayEligibleAfterALoss) {
    EXPECT_FALSE(every_leader_is_complete(true));
}

}  // namespace
}  // namespace glasslog::metadata
