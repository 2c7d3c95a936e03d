// The quorum of controllers, and the metadata log as each of its nodes sees it.

#include "core/base/internal_topics.hpp"
#include "core/timeline/fold/rule.hpp"

#include <array>

namespace glasslog::trace {
namespace {

ReplicaPicture& metadata_log(const Step& step) {
    return step.replica(std::string(metadata_topic), PartitionIndex(0));
}

void role_changed(const Step& step, const kinds::QuorumRoleChanged& k) {
    NodePicture& node = step.node();
    QuorumPicture& quorum = node.quorum;
    quorum.role = k.role;
    quorum.epoch = k.epoch;
    quorum.leader = k.leader;
    quorum.voted = k.voted;
    quorum.event = step.event.id;
    if (k.role != QuorumRole::observer) node.is_voter = true;
    if (k.role == QuorumRole::leader && node.role == NodeRole::zookeeper) note_for_zookeeper(step);
    ReplicaPicture& log = metadata_log(step);
    log.leader = k.leader;
    log.leader_epoch = k.epoch;
}

void vote_answered(const Step& step, const kinds::QuorumVoteAnswered& k) {
    step.node().quorum.answer = VotePicture{k.candidate,
                                            k.epoch,
                                            k.is_pre_vote,
                                            k.is_granted,
                                            step.event.time,
                                            step.event.id};
}

void committed(const Step& step, const kinds::QuorumCommitted& k) {
    step.node().quorum.committed = k.to;
    ReplicaPicture& log = metadata_log(step);
    log.high_watermark = k.to;
    log.is_high_watermark_known = true;
    log.high_watermark_event = step.event.id;
}

void voters_changed(const Step& step, const kinds::QuorumVotersChanged& k) {
    NodePicture& node = step.node();
    node.voters = k.voters.items();
    node.voters_offset = k.offset;
}

}  // namespace

std::span<const Rule> quorum_rules() {
    static constexpr std::array rules{rule<role_changed>,
                                      rule<vote_answered>,
                                      rule<committed>,
                                      rule<voters_changed>};
    return rules;
}

}  // namespace glasslog::trace
