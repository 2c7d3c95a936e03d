// The detail `quorum`: each KRaft controller with its role, its vote and its metadata log. With
// `tokens` it has its epoch, and with `disk` it shows what is synced.

#include "core/base/internal_topics.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/model/partitions.hpp"
#include "gui/stage/details/coordination/record_cards.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

// What the events have said about one controller.
struct VoterHistory {
    std::deque<kinds::MetadataStored> changes;
    std::deque<kinds::MetadataStored> lost;  // these were committed
    Offset synced{0};
    Offset committed{0};  // as far as this controller knows
    LeaderEpoch vote_epoch = no_leader_epoch;
    NodeId voted = no_node;
    std::size_t winning_votes = 0;           // those that it had when it last became the leader
    bool has_led = false;                    // since its start
    LeaderEpoch asked_in = no_leader_epoch;  // the last epoch in which it has missed its leader
};

bool has_change(const VoterHistory& voter, const kinds::MetadataStored& change) {
    return std::ranges::any_of(voter.changes, [&](const kinds::MetadataStored& own) {
        return own.offset == change.offset && own.topic == change.topic &&
               own.leader_count == change.leader_count && own.leader == change.leader;
    });
}

// A single broker leads everything, so its leaderships get no tiles.
std::vector<CardTile> tiles_of_change(const Facts& facts,
                                      const StageModel& model,
                                      const kinds::MetadataStored& change,
                                      CardTile::Form form) {
    std::vector<CardTile> tiles;
    const bool is_creation = !change.topic.empty();
    if (is_creation) tiles.push_back({{"%1", {change.topic}}, phrase("topic"), Color::key_4, form});
    if (change.leader_count == 0 || model.brokers.size() < 2) return tiles;
    if (change.leader_count == 1) {
        tiles.push_back({{"%1", {card_name(facts, change.leader)}},
                         is_creation ? phrase("leader") : phrase("new leader"),
                         Color::key_5,
                         form});
    } else {
        tiles.push_back({plural("%1 partition", "%1 partitions", change.leader_count),
                         is_creation ? phrase("leaders of") : phrase("new leaders of"),
                         Color::key_5,
                         form});
    }
    return tiles;
}

class QuorumAnnotator final : public Annotator {
public:
    bool takes(trace::EventKind kind) const override {
        return KindSet<kinds::MetadataStored,
                       kinds::LogOpened,
                       kinds::LogTruncated,
                       kinds::LogSynced,
                       kinds::QuorumRoleChanged,
                       kinds::QuorumCommitted,
                       kinds::QuorumVoteAnswered>::contains(kind);
    }

    bool see(const Facts& facts, Origin at, const trace::AnyKind& kind) override;
    void annotate(const Facts& facts, StageModel& model) const override;

private:
    void reopen(VoterHistory& voter, Offset end) const;
    std::size_t votes_for(NodeId candidate, LeaderEpoch epoch) const;
    bool is_committed(const kinds::MetadataStored& change) const;
    std::vector<Caption> role_of(const Facts& facts, const NodeFacts& node) const;
    void add_log(const Facts& facts, const StageModel& model, NodeCard& card) const;

    std::map<NodeId, VoterHistory> voters_;  // with the brokers that are controllers too
    Offset committed_{0};
};

void QuorumAnnotator::reopen(VoterHistory& voter, Offset end) const {
    for (; !voter.changes.empty() && voter.changes.back().offset >= end; voter.changes.pop_back()) {
        if (voter.changes.back().offset < committed_ && voter.lost.size() < tiles_max)
            voter.lost.push_front(voter.changes.back());
    }
    voter.synced = end;
    voter.has_led = false;
}

bool QuorumAnnotator::see(const Facts& facts, Origin at, const trace::AnyKind& kind) {
    const NodeFacts* const node = facts.node(at.node);
    if (node == nullptr || node->role == trace::NodeRole::zookeeper) return false;
    if (node->role != trace::NodeRole::controller && !node->is_voter) return false;
    VoterHistory& voter = voters_[at.node];
    kind.match(
        [&](const kinds::MetadataStored& k) {
            if (is_internal_topic(k.topic)) return;
            std::erase_if(voter.lost, [&](const auto& old) { return old.topic == k.topic; });
            voter.committed = std::min(voter.committed, k.offset);
            if (voter.changes.size() == tiles_max) voter.changes.pop_front();
            voter.changes.push_back(k);
        },
        [&](const kinds::LogOpened& k) {
            if (k.topic == metadata_topic) reopen(voter, k.log_end);
        },
        [&](const kinds::LogTruncated& k) {
            if (k.topic != metadata_topic) return;
            std::erase_if(voter.changes, [&](const auto& one) { return one.offset >= k.to; });
        },
        [&](const kinds::LogSynced& k) {
            if (k.topic == metadata_topic) voter.synced = k.upto;
        },
        [&](const kinds::QuorumRoleChanged& k) {
            if (k.role == trace::QuorumRole::prospective) voter.asked_in = k.epoch;
            if (k.role != trace::QuorumRole::leader) return;
            voter.has_led = true;
            voter.winning_votes = votes_for(at.node, k.epoch);
        },
        [&](const kinds::QuorumCommitted& k) {
            voter.committed = std::max(voter.committed, k.to);
            committed_ = std::max(committed_, k.to);
        },
        [&](const kinds::QuorumVoteAnswered& k) {
            if (k.is_pre_vote || !k.is_granted) return;
            voter.vote_epoch = k.epoch;
            voter.voted = k.candidate;
        });
    return true;
}

// A candidate votes for itself.
std::size_t QuorumAnnotator::votes_for(NodeId candidate, LeaderEpoch epoch) const {
    return std::size_t(std::ranges::count_if(voters_, [&](const auto& entry) {
        const auto& [id, voter] = entry;
        return id == candidate || (voter.vote_epoch == epoch && voter.voted == candidate);
    }));
}

// The offset alone does not tell, because a newer leader may have committed another change there.
bool QuorumAnnotator::is_committed(const kinds::MetadataStored& change) const {
    return std::ranges::any_of(voters_, [&](const auto& entry) {
        return change.offset < entry.second.committed && has_change(entry.second, change);
    });
}

std::vector<Caption> QuorumAnnotator::role_of(const Facts& facts, const NodeFacts& node) const {
    using enum trace::QuorumRole;
    const trace::QuorumPicture& quorum = node.quorum;
    const VoterHistory& voter = voters_.at(node.node.id);
    if (quorum.role == leader) {
        const Caption active{phrase("active"), Tone::accent, Icon::bolt};
        // Controllers that have joined since the election would make its result look too small.
        if (voters_.size() == 1 || 2 * voter.winning_votes <= voters_.size()) return {active};
        return {active, {phrase("won with %1 votes", voter.winning_votes), Tone::muted}};
    }
    if (quorum.role.is_one_of(prospective, candidate)) {
        const std::size_t count =
            quorum.role == prospective ? 1 : votes_for(node.node.id, quorum.epoch);
        return {{phrase("asks for votes"), Tone::warning, Icon::question},
                {phrase("%1 of %2 votes", count, voters_.size()), Tone::muted}};
    }
    if (quorum.role.is_one_of(resigned, unattached))
        return {{phrase("has no majority"), Tone::warning, Icon::warning}};
    const Caption standby = voter.has_led ? Caption{phrase("no longer active"), Tone::warning}
                                          : Caption{phrase("in reserve"), Tone::muted};
    if (voter.asked_in == quorum.epoch && !facts.has_cut_link(node.node.id))
        return {standby, {phrase("back in touch"), Tone::good, Icon::check}};
    if (voter.vote_epoch != quorum.epoch || voter.voted == no_node) return {standby};
    return {standby, {phrase("vote: %1", card_name(facts, voter.voted)), Tone::muted}};
}

void QuorumAnnotator::add_log(const Facts& facts, const StageModel& model, NodeCard& card) const {
    using enum CardTile::Form;
    const VoterHistory& voter = voters_.at(card.node.id);
    const auto add = [&](const kinds::MetadataStored& change, CardTile::Form form, bool is_synced) {
        for (CardTile& tile : tiles_of_change(facts, model, change, form)) {
            if (is_synced && model.draws(StageDetail::disk)) tile.badge = Icon::disk;
            card.tiles.push_back(std::move(tile));
        }
    };
    const Offset newest = voter.changes.empty() ? Offset(-1) : voter.changes.back().offset;
    card.title = {phrase("metadata"), Tone::muted};
    if (model.draws(StageDetail::disk)) {
        card.title = newest < voter.synced
                         ? Caption{phrase("metadata, on disk"), Tone::good}
                         : Caption{phrase("metadata, only in memory"), Tone::warning};
    }
    if (!voter.lost.empty()) card.title = {phrase("metadata lost"), Tone::harm};
    for (const kinds::MetadataStored& change : voter.lost)
        add(change, lost, false);
    const CardTile::Form held = facts.is_controller(card.node.id) ? original : copy;
    for (const kinds::MetadataStored& change : voter.changes)
        add(change, is_committed(change) ? held : uncommitted, change.offset < voter.synced);
    if (!card.node.is_up() || !facts.has_cut_link(card.node.id)) return;

    // A leader that is cut off still believes in its role, so the commit point tells who is ahead.
    const auto ahead = std::ranges::max_element(voters_, {}, [](const auto& entry) {
        return entry.second.committed;
    });
    for (const kinds::MetadataStored& change : ahead->second.changes) {
        if (change.offset < voter.committed || !is_committed(change) || has_change(voter, change))
            continue;
        add(change, awaited, false);
        card.title = {phrase("metadata, incomplete"), Tone::warning};
    }
}

void QuorumAnnotator::annotate(const Facts& facts, StageModel& model) const {
    if (!model.draws(StageDetail::quorum) || voters_.empty()) return;
    Coordination picture;
    NodeId active = no_node;
    for (const NodeFacts& node : facts.nodes) {
        if (node.role == trace::NodeRole::zookeeper && model.draws(StageDetail::znodes)) {
            picture.unused.push_back(
                {.node = node.node,
                 .icon = Icon::folder,
                 .title = {phrase("kept the metadata before KRaft"), Tone::muted}});
        }
        if (node.is_removed || !voters_.contains(node.node.id)) continue;
        NodeCard& card = picture.controllers.emplace_back(NodeCard{node.node, Icon::controller});
        add_log(facts, model, card);
        if (!node.is_up() || node.quorum.role.empty()) continue;
        card.lines = role_of(facts, node);
        if (model.draws(StageDetail::tokens)) card.number = phrase("epoch %1", node.quorum.epoch);
        if (facts.is_controller(node.node.id)) active = node.node.id;
    }
    for (const StageBroker& broker : model.brokers) {
        const NodeId id = broker.node.id;
        if (voters_.contains(id)) continue;
        picture.members.push_back(card_with_records(model, broker));
        if (active != no_node && broker.node.is_up())
            picture.links.push_back(
                {CardLink::Kind::controls, active, id, facts.cut_since(active, id).has_value()});
    }
    add_producer_cards(facts, model, picture);
    link_peers(facts, picture.controllers, picture);
    model.coordination = std::make_shared<const Coordination>(std::move(picture));
}

}  // namespace

std::unique_ptr<Annotator> make_quorum() {
    return std::make_unique<QuorumAnnotator>();
}

}  // namespace glasslog::gui::pace
