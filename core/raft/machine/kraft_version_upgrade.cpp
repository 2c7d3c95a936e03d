// The upgrade from kraft.version 0 (static voters in configuration files) to 1 (dynamic voters in
// the log) while the quorum runs (KIP-853; Kafka 4.1). One batch contains the new kraft.version and
// the current voters, with the directory id and endpoints that each has reported to this leader.
// The ids do not change, so every old majority overlaps every new one. The upgrade counts as a
// voter change: only one can be in progress.

#include "core/base/check.hpp"
#include "core/raft/machine/stepper.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::raft {

Voter Stepper::own_voter() const {
    return {.voter_id = state_.self.id,
            .voter_directory_id = state_.self.directory,
            .endpoints = options_.endpoints,
            .kraft_version_feature = options_.kraft_version};
}

// Returns why the upgrade cannot start now; no error if it can.
UpgradeReply Stepper::upgrade_error(std::int16_t level) const {
    const WireError refusal = voter_change_error(false);
    if (refusal != WireError::none) return {.error = refusal};
    if (level < state_.kraft_version()) return {.error = WireError::invalid_update_version};
    return {};
}

// Returns why this voter does not allow the upgrade. A voter that does not fetch may have a new
// disk. If its reported directory id were written, the voter set would name a disk that is gone,
// and a quorum of two could never elect a leader again.
VoterLack Stepper::find_voter_lack(NodeId id, std::int16_t level) const {
    const Voter* const reported = reported_voter(id);
    const auto is_heard = [&](const Progress& one) {
        return one.key.id == id && now_ - one.last_fetch < options_.timing.fetch_timeout;
    };
    const auto& voters = state_.leading.voters;
    const bool fetches =
        id == state_.self.id || std::any_of(voters.begin(), voters.end(), is_heard);
    if (!fetches) return VoterLack::does_not_fetch;
    if (reported == nullptr || reported->voter_directory_id.is_zero() ||
        reported->endpoints.empty()) {
        return VoterLack::unknown;
    }
    const KraftRange& range = reported->kraft_version_feature;
    const bool can = range.min_supported_version <= level && level <= range.max_supported_version;
    return can ? VoterLack::nothing : VoterLack::too_old;
}

// The voter as it has reported itself to this leader; null if it has not.
const Voter* Stepper::reported_voter(NodeId id) const {
    const auto& reported = state_.leading.reported_voters;
    const auto at = std::find_if(reported.begin(), reported.end(), [&](const Voter& one) {
        return one.voter_id == id;
    });
    return at == reported.end() ? nullptr : &*at;
}

// Collects the reported entries of all current voters in `target`.
UpgradeReply Stepper::collect_dynamic_voters(std::int16_t level, VoterSet& target) {
    record_reported_voter(own_voter());
    std::vector<Voter> voters;
    for (const Voter& voter : state_.voters().all()) {
        const VoterLack lack = find_voter_lack(voter.voter_id, level);
        if (lack != VoterLack::nothing) {
            return {.error = WireError::invalid_update_version,
                    .voter = voter.voter_id,
                    .lack = lack};
        }
        voters.push_back(*reported_voter(voter.voter_id));
    }
    target = VoterSet(std::move(voters));
    return {};
}

void Stepper::on(const UpgradeKraftVersion& event) {
    UpgradeReply answer = upgrade_error(event.level);
    const bool is_raised = event.level > state_.kraft_version();
    VoterChange change;
    if (answer.error == WireError::none && is_raised) {
        answer = collect_dynamic_voters(event.level, change.target);
    }
    if (answer.error != WireError::none || !is_raised || event.is_validate_only) {
        effects_.reply.push_back({event.token, answer});
        return;
    }
    CHECK(change.target.size() == state_.voters().size(), "an upgrade keeps the voters");
    change.token = event.token;
    change.kraft_version = event.level;
    append_voters(std::move(change));
}

}  // namespace glasslog::raft
