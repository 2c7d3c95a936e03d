#include "core/metadata/controller/partition_change.hpp"

#include "core/base/check.hpp"
#include "core/metadata/controller/elr.hpp"
#include "core/metadata/controller/leader_chooser.hpp"
#include "core/metadata/controller/unclean_recovery.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/image_delta.hpp"
#include "core/metadata/image/node_sets.hpp"

#include <algorithm>
#include <iterator>

namespace glasslog::metadata {

namespace {

std::vector<Uuid> directories_of(const Image& image,
                                 const PartitionState& before,
                                 const std::vector<NodeId>& replicas) {
    std::vector<Uuid> directories;
    for (const NodeId replica : replicas)
        directories.push_back(
            directory_of(before, replica).value_or(default_directory(image, replica)));
    return directories;
}

class PartitionEditor {
public:
    PartitionEditor(const PartitionRef& which,
                    const PartitionState& before,
                    const PartitionTarget& target,
                    const ChangeScope& scope)
        : which_(which), before_(before), target_(target), scope_(scope), after_(before) {
        if (target.isr) after_.isr = *target.isr;
        if (target.replicas) after_.replicas = *target.replicas;
        if (target.adding) after_.adding_replicas = *target.adding;
        if (target.removing) after_.removing_replicas = *target.removing;
        if (target.leader_recovery_state) {
            after_.leader_recovery_state = *target.leader_recovery_state;
        }
        complete_reassignment();
        after_.directories = directories_of(scope.image, before, after_.replicas);
        if (target.directory) put_directory(target.directory->first, target.directory->second);
        follow_elr();
        elect_leader();
        remember_leader();
        check_result();
    }

    protocol::PartitionChangeRecord record() const {
        protocol::PartitionChangeRecord record;
        record.topic_id = which_.topic;
        record.partition_id = which_.index;
        const auto set = [](auto& field, const auto& before, const auto& after) {
            if (before != after) field = after;
        };
        set(record.isr, before_.isr, after_.isr);
        set(record.replicas, before_.replicas, after_.replicas);
        set(record.adding_replicas, before_.adding_replicas, after_.adding_replicas);
        set(record.removing_replicas, before_.removing_replicas, after_.removing_replicas);
        set(record.leader_recovery_state,
            before_.leader_recovery_state,
            after_.leader_recovery_state);
        set(record.directories, before_.directories, after_.directories);
        set(record.eligible_leader_replicas,
            before_.eligible_leader_replicas,
            after_.eligible_leader_replicas);
        set(record.last_known_elr, before_.last_known_elr, after_.last_known_elr);
        set(record.leader, before_.leader, after_.leader);
        // A removed replica deletes its log. Suppose that B confirms offset 10, is removed, and is
        // added again, empty. A leader that skips the image in between, or gets a delayed Fetch of
        // the old replica, would take B for in sync, and add it to the ISR. The broker epoch does
        // not reveal this, because B has not restarted. Naming the leader raises the leader epoch,
        // so the leader forgets all confirmations, and rejects fetches from before the removal. Any
        // rule but `removal_bumps` is a planted mistake. The invariant `leader-epochs` checks it.
        const bool loses_replica = !contains_all(after_.replicas, before_.replicas);
        const bool bumps = scope_.rules.reassignment_epoch == ReassignmentEpochRule::removal_bumps;
        if (loses_replica && bumps) record.leader = after_.leader;
        return record;
    }

private:
    // A removed replica deletes its log. If a move from [1, 2] to [3, 4] ended while neither 3 nor
    // 4 was in sync, the only copies would be deleted; if just 3 was, one failed disk would lose
    // the records. So the ISR must not be empty without the removed replicas, and must have all
    // added ones. If fewer replicas remain than there were, all of them must be in sync
    // (KAFKA-19975): going from [1, 2, 3] to [1, 2] with the ISR {1, 3} would leave one copy. The
    // invariant `replica-sets` checks the added replicas.
    void complete_reassignment() {
        if (!is_reassigning(after_)) return;
        const auto replicas = without(after_.replicas, after_.removing_replicas);
        const auto isr = without(after_.isr, after_.removing_replicas);
        const bool shrinks = after_.adding_replicas.size() < after_.removing_replicas.size();
        if (isr.empty() || !contains_all(isr, shrinks ? replicas : after_.adding_replicas)) return;
        after_.replicas = replicas;
        after_.isr = isr;
        after_.adding_replicas.clear();
        after_.removing_replicas.clear();
    }

    void put_directory(NodeId node, const Uuid& directory) {
        for (std::size_t at = 0; at < after_.replicas.size(); ++at) {
            if (after_.replicas[at] == node) after_.directories[at] = directory;
        }
    }

    // A partition with fewer replicas than min.insync.replicas commits when all are in sync, so the
    // minimum is capped as on the leader (effective_min_isr). No safety depends on the cap here: it
    // matters only for an ISR of all replicas, which leaves nobody to be eligible.
    std::int64_t min_isr() const {
        return std::min(scope_.min_isr, static_cast<std::int64_t>(after_.replicas.size()));
    }

    void follow_elr() {
        auto& elr = after_.eligible_leader_replicas;
        if (!scope_.has_elr) {
            elr.clear();
            return;
        }
        std::vector<NodeId> unclean;
        // Suppose that B leaves the ISR with offsets 0 to 9, loses power, and returns with 0 to 6.
        // If it were elected as eligible, 7 to 9 would be lost. Any other rule is the planted
        // mistake of trusting it. check_result asserts it.
        if (scope_.rules.unclean_restart == UncleanRestartRule::loses_eligibility) {
            unclean.push_back(scope_.presence.unclean);
        }
        elr = next_elr({.elr = before_.eligible_leader_replicas,
                        .isr_before = before_.isr,
                        .isr_after = after_.isr,
                        .unclean = unclean,
                        .min_isr = min_isr()});
        // A removed replica deletes its log. If it stayed eligible and were added again, it could
        // be elected with an empty one. check_result asserts it.
        std::erase_if(elr, [&](NodeId node) { return !contains(after_.replicas, node); });
    }

    // True if the replica can serve: a leader that is fenced, stopping or without its disk would
    // leave the partition unavailable. The image does not have this decision yet, so `presence`
    // says which broker it removes or brings back. choose_leader() asserts that the winner is one
    // of these.
    bool is_acceptable(std::size_t at) const {
        const NodeId node = after_.replicas[at];
        const Presence& presence = scope_.presence;
        if (node == presence.leaves || node == presence.unclean) return false;
        if (target_.successor != no_node && node != target_.successor) return false;
        const Broker* broker = scope_.image.find_broker(node);
        if (broker == nullptr) return false;
        if (node != presence.returns && !is_active(scope_.image, node)) return false;
        return is_directory_online(*broker, after_.directories[at]);
    }

    bool compares_logs() const {
        return scope_.rules.recovery == RecoveryRule::most_complete_log &&
               can_compare_logs(scope_.image, after_);
    }

    Ballot make_ballot() const {
        Ballot ballot{.replicas = after_.replicas,
                      .isr = after_.isr,
                      .eligible = {},
                      .last_known = before_.last_known_elr,
                      .acceptable = {},
                      .leader = before_.leader,
                      .longest = target_.most_complete};
        if (scope_.has_elr) {
            ballot.eligible = after_.eligible_leader_replicas;
        } else {
            ballot.isr = without(ballot.isr, before_.last_known_elr);
        }
        for (std::size_t at = 0; at < after_.replicas.size(); ++at) {
            if (is_acceptable(at)) ballot.acceptable.push_back(after_.replicas[at]);
        }
        // The last leader may have lost records that others have, so it leads only as the winner.
        if (ballot.isr.empty() && compares_logs()) {
            ballot.last_known.clear();
            if (scope_.election != ElectionKind::unclean && target_.most_complete != no_node)
                ballot.last_known = {target_.most_complete};
        }
        return ballot;
    }

    void elect_leader() {
        const Ballot ballot = make_ballot();
        ElectionKind kind = scope_.election;
        if (kind == ElectionKind::unclean && scope_.awaits_logs && ballot.acceptable.size() > 1 &&
            compares_logs())
            kind = ElectionKind::online;
        // This planted mistake allows an unclean election for every topic.
        if (scope_.rules.election == ElectionRule::any_live_replica) kind = ElectionKind::unclean;
        const Election own = choose_leader(ballot, kind);
        LeaderChooser* const chooser = scope_.rules.chooser;
        const Election election =
            chooser == nullptr
                ? own
                : chooser->choose({which_, before_.leader_epoch, min_isr()}, ballot, own);
        after_.leader = election.leader;
        if (election.from == ElectedFrom::eligible) {
            after_.isr = {election.leader};
            // min.insync.replicas can be lower than when the others became eligible.
            after_.eligible_leader_replicas = next_elr({.elr = after_.eligible_leader_replicas,
                                                        .isr_before = {},
                                                        .isr_after = after_.isr,
                                                        .unclean = {},
                                                        .min_isr = min_isr()});
        } else if (election.is_unclean()) {
            after_.isr = {election.leader};
            // The new leader's log replaces the others. If one of them stayed in the ISR or ELR, it
            // could be elected later without what the new leader has committed.
            after_.eligible_leader_replicas.clear();
            after_.leader_recovery_state = leader_recovering;
        }
        keep_last_member();
    }

    // Without eligible leader replicas, the last member stays in the ISR while the partition has no
    // leader. It alone has all that was committed, and with an empty ISR nobody would know whom to
    // wait for. This trusts its disk, though: if it loses unsynced records in a power loss, it is
    // elected without them. The ELR closes that gap. check_result asserts that the member stays.
    void keep_last_member() {
        if (!after_.isr.empty()) return;
        // This planted mistake keeps the last member although there is an ELR.
        const bool stays = scope_.rules.last_member == LastMemberRule::stays_in_sync;
        if (scope_.has_elr && !stays) return;
        after_.isr = before_.isr;
        std::erase_if(after_.isr, [&](NodeId node) { return !contains(after_.replicas, node); });
        // A reassignment was cancelled although none of the original replicas is in sync or alive.
        // One of them takes the place, and will lead without some committed records.
        // cancel_reassignment() gets here only if the topic allows unclean elections.
        if (after_.isr.empty() && !before_.isr.empty()) after_.isr = {after_.replicas.front()};
        after_.eligible_leader_replicas = without(after_.eligible_leader_replicas, after_.isr);
    }

    void remember_leader() {
        if (!scope_.has_elr) {
            const bool is_doubted =
                after_.isr == before_.last_known_elr || after_.isr == std::vector{target_.doubted};
            after_.last_known_elr.clear();
            if (is_doubted && after_.leader == no_node) after_.last_known_elr = after_.isr;
            return;
        }
        after_.last_known_elr = next_last_known({.last_known = before_.last_known_elr,
                                                 .leader_before = before_.leader,
                                                 .leader_after = after_.leader,
                                                 .is_isr_empty = after_.isr.empty(),
                                                 .isr_before = before_.isr});
        // A removed replica is deleted. It must not lead if it is added again, with an empty log.
        // check_result asserts it.
        std::erase_if(after_.last_known_elr,
                      [&](NodeId node) { return !contains(after_.replicas, node); });
    }

    void check_result() const {
        const auto& replicas = after_.replicas;
        const auto& isr = after_.isr;
        const auto& elr = after_.eligible_leader_replicas;
        CHECK(!replicas.empty(), "a partition has replicas");
        CHECK(!has_repeats(replicas), "a broker has one replica of a partition");
        CHECK(after_.directories.size() == replicas.size(), "each replica has a directory");
        CHECK(!has_repeats(isr));
        CHECK(contains_all(replicas, isr), "the ISR is a subset of the replicas");
        CHECK(after_.leader == no_node || contains(isr, after_.leader), "the leader is in the ISR");
        CHECK(scope_.has_elr || !isr.empty() || before_.isr.empty(),
              "without eligible leader replicas the last member stays in the ISR");
        CHECK(contains_all(replicas, elr), "the ELR is a subset of the replicas");
        CHECK(contains_all(replicas, after_.last_known_elr), "the last leader is a replica");
        CHECK(without(elr, isr) == elr, "a replica is in the ISR or in the ELR");
        CHECK(scope_.rules.unclean_restart != UncleanRestartRule::loses_eligibility ||
                  !contains(elr, scope_.presence.unclean),
              "a replica that may have lost records is not eligible");
        CHECK(contains_all(before_.eligible_leader_replicas, without(elr, before_.isr)),
              "only a member of the ISR becomes eligible");
        if (scope_.has_elr && scope_.rules.last_member == LastMemberRule::becomes_eligible) {
            CHECK(elr.empty() || std::ssize(isr) < min_isr(),
                  "nothing is committed while a replica is eligible");
            CHECK(!contains(isr, scope_.presence.unclean),
                  "a replica that may have lost records is not in sync");
        }
        CHECK(contains_all(replicas, after_.adding_replicas));
        CHECK(contains_all(replicas, after_.removing_replicas));
        CHECK(without(after_.adding_replicas, after_.removing_replicas) == after_.adding_replicas,
              "no replica is added and removed");
    }

    const PartitionRef& which_;
    const PartitionState& before_;
    const PartitionTarget& target_;
    const ChangeScope& scope_;
    PartitionState after_;
};

bool is_empty(const protocol::PartitionChangeRecord& record) {
    protocol::PartitionChangeRecord nothing;
    nothing.topic_id = record.topic_id;
    nothing.partition_id = record.partition_id;
    return record == nothing;
}

bool may_raise_min_isr(const Image& before, const Record& record) {
    if (const auto* level = std::get_if<protocol::FeatureLevelRecord>(&record))
        return level->name == elr_version;
    const auto* config = std::get_if<protocol::ConfigRecord>(&record);
    return config != nullptr && config->name == settings::min_insync_replicas.key &&
           (config->resource_type != ConfigResourceType::topic ||
            before.find_topic(config->resource_name) != nullptr);
}

// Returns the minimum on which the ELR of a topic relies. Without the feature, nothing is eligible,
// as with a minimum of 1.
std::int64_t elr_min_isr(const ConfigLayers& layers, const std::string& topic) {
    if (finalized_level(layers.image, elr_version) == 0) return 1;
    return topic_value(layers, topic, settings::min_insync_replicas);
}

}  // namespace

std::optional<protocol::PartitionChangeRecord> change_partition(const PartitionRef& which,
                                                                const PartitionState& before,
                                                                const PartitionTarget& target,
                                                                const ChangeScope& scope) {
    auto record = PartitionEditor(which, before, target, scope).record();
    if (is_empty(record)) return std::nullopt;
    return record;
}

// A leader learns the ISR from the response to AlterPartition, but the minimum from its metadata.
// After a raise from 2 to 3, it could shrink the ISR to {A, B} and commit under the old minimum,
// while C stays eligible. With a new partition epoch, its request is refused until it has the image
// with the new minimum, and until then it waits for C. The test
// `RejectsAnIsrFromALeaderThatHasNotSeenAHigherMinInsyncReplicas` checks it.
void add_min_isr_fences(const ConfigLayers& before, std::vector<Record>& records) {
    const auto may_raise = [&](const Record& one) { return may_raise_min_isr(before.image, one); };
    if (std::ranges::none_of(records, may_raise)) return;
    ImageDelta delta(before.image);
    for (const Record& record : records)
        delta.apply(record);
    const Image after = delta.finish();
    before.image.topics.for_each([&](const std::string& name, const TopicPtr& topic) {
        const std::int64_t former = elr_min_isr(before, name);
        if (elr_min_isr({after, before.file, before.broker}, name) <= former) return;
        for (std::size_t at = 0; at < topic->partitions.size(); ++at) {
            // The minimum is capped at the number of replicas. A change of that number raises the
            // partition epoch by itself, and so does an election.
            const PartitionState& partition = topic->partitions[at];
            if (partition.leader == no_node || std::ssize(partition.replicas) <= former) continue;
            protocol::PartitionChangeRecord fence;
            fence.topic_id = topic->id;
            fence.partition_id = PartitionIndex(static_cast<std::int32_t>(at));
            records.emplace_back(std::move(fence));
        }
    });
}

}  // namespace glasslog::metadata
