// The details `znodes`, `watches` and `tokens`: ZooKeeper's tree, and what its clients believe.

#include "core/timeline/fold/fold.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/stage/details/coordination/record_cards.hpp"
#include "gui/stage/details/coordination/znode_rows.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t checked_tokens_max = 6;

bool is_cut_from_ensemble(const Facts& facts, const Coordination& picture, NodeId node) {
    return std::ranges::all_of(picture.ensemble, [&](const StageVoter& server) {
        return facts.cut_since(node, server.node.id).has_value();
    });
}

Caption controller_caption(const trace::ClaimPicture& claim, bool has_session) {
    if (claim.state != trace::ClaimState::won) return {};
    return has_session ? Caption{phrase("controller"), Tone::accent, Icon::controller}
                       : Caption{phrase("acts as controller"), Tone::warning, Icon::controller};
}

Caption lock_holder_caption(const trace::ClaimPicture& claim, bool has_session) {
    if (claim.state == trace::ClaimState::trying)
        return {phrase("waits for the lock"), Tone::muted};
    if (claim.state != trace::ClaimState::won)
        return {has_session ? phrase("released the lock") : phrase("lost the lock"), Tone::muted};
    return has_session ? Caption{phrase("has the lock"), Tone::accent, Icon::lock}
                       : Caption{phrase("thinks it has the lock"), Tone::warning, Icon::lock};
}

class ZookeeperAnnotator final : public Annotator {
public:
    // Said has the time of a stop, at which a countdown stands still.
    bool takes(trace::EventKind kind) const override {
        return KindSet<kinds::NodeStarted,
                       kinds::NodeCrashed,
                       kinds::NodeStopped,
                       kinds::NodePaused,
                       kinds::NodeResumed,
                       kinds::QuorumRoleChanged,
                       kinds::ZnodeChanged,
                       kinds::SessionChanged,
                       kinds::SessionRenewed,
                       kinds::SessionSeen,
                       kinds::WatchChanged,
                       kinds::WatchFired,
                       kinds::RoleClaimed,
                       kinds::TokenChecked,
                       kinds::ZnodeRead,
                       kinds::Said>::contains(kind);
    }

    bool see(const Facts& facts, Origin at, const trace::AnyKind& kind) override;
    void annotate(const Facts& facts, StageModel& model) const override;

private:
    void see_token(NodeId receiver, const kinds::TokenChecked& check);
    void see_write(const kinds::ZnodeChanged& change);
    void add_claims(const StageModel& model, NodeCard& card) const;
    void add_session(bool is_silent, NodeCard& card) const;
    void add_values(NodeCard& card) const;
    void add_tokens(const StageModel& model, NodeCard& card) const;
    void add_notices(Coordination& picture) const;
    void add_loads(const Facts& facts, const StageModel& model, Coordination& picture) const;

    trace::Snapshot now_;
    std::map<NodeId, std::vector<std::string>> written_;
    std::int64_t written_zxid_ = 0;
    std::set<NodeId> former_controllers_;
    std::map<NodeId, std::deque<kinds::TokenChecked>> tokens_;             // by their receiver
    std::map<std::pair<NodeId, std::string>, std::size_t> notice_counts_;  // by client and lock
};

// A controller sends many commands, so those of one epoch share a tile.
void ZookeeperAnnotator::see_token(NodeId receiver, const kinds::TokenChecked& check) {
    std::deque<kinds::TokenChecked>& checks = tokens_[receiver];
    const bool is_command = check.what != kinds::TokenChecked::write;
    if (is_command && !checks.empty() && checks.back().token == check.token) return;
    if (checks.size() == checked_tokens_max) checks.pop_front();
    checks.push_back(check);
}

// Every server reports the write, with the same zxid.
void ZookeeperAnnotator::see_write(const kinds::ZnodeChanged& change) {
    const trace::SessionPicture* const session = now_.zookeeper->session(change.by);
    if (session == nullptr || change.data.empty() || change.zxid <= written_zxid_) return;
    written_zxid_ = change.zxid;
    std::vector<std::string>& values = written_[session->client];
    if (values.size() == trace::pictured_values_max) values.erase(values.begin());
    values.push_back(change.data);
}

bool ZookeeperAnnotator::see(const Facts& facts, Origin at, const trace::AnyKind& kind) {
    trace::Event event;
    event.time = at.time;
    event.node = at.node;
    event.kind = trace::EventKind(kind.type().facts.number);
    event.payload = trace::encode_fields(kind.type(), kind.fields());
    trace::apply(now_, event);
    kind.match([&](const kinds::TokenChecked& k) { see_token(at.node, k); },
               [&](const kinds::ZnodeChanged& k) { see_write(k); },
               [&](const kinds::RoleClaimed& k) {
                   if (k.state == trace::ClaimState::resigned && trace::is_controller_path(k.path))
                       former_controllers_.insert(at.node);
               },
               [&](const kinds::WatchFired& k) {
                   const std::pair claim(at.node, k.path.substr(0, k.path.rfind('/')));
                   if (k.is_received && now_.zookeeper->claims->contains(claim))
                       ++notice_counts_[claim];
               });
    if (!kind.is<kinds::SessionRenewed>() || !facts.cuts.empty()) return true;
    // A heartbeat changes the picture only by moving the countdown of another session.
    return std::ranges::any_of(*now_.zookeeper->sessions, [&](const auto& entry) {
        const auto client = now_.nodes->find(entry.second.client);
        return !entry.second.has_ended() && client != now_.nodes->end() &&
               client->second->state != trace::NodeState::up;
    });
}

void ZookeeperAnnotator::add_claims(const StageModel& model, NodeCard& card) const {
    for (const auto& [key, claim] : *now_.zookeeper->claims) {
        if (key.first != card.node.id) continue;
        const trace::SessionPicture* const session = now_.zookeeper->session(claim.session);
        const bool has_session = session != nullptr && !session->has_ended();
        const bool is_lock = !trace::is_controller_path(key.second);
        const Caption role =
            (is_lock ? lock_holder_caption : controller_caption)(claim, has_session);
        if (!role.empty()) {
            card.lines.push_back(role);
        } else if (former_controllers_.contains(card.node.id)) {
            card.lines.push_back({phrase("former controller"), Tone::plain});
        }
        if (claim.state == trace::ClaimState::won && model.draws(StageDetail::tokens))
            card.number =
                is_lock ? phrase("token %1", claim.token) : phrase("epoch %1", claim.token);
    }
}

// Only a leader expires sessions, so without one no time runs out.
void ZookeeperAnnotator::add_session(bool is_silent, NodeCard& card) const {
    const auto id = now_.zookeeper->session_of->find(card.node.id);
    if (id == now_.zookeeper->session_of->end() || lacks_leader(now_)) return;
    const trace::SessionPicture* const session = now_.zookeeper->session(id->second);
    if (session == nullptr || session->change == trace::SessionChange::closed) return;
    if (session->has_ended()) {
        card.lines.push_back({phrase("session expired"), Tone::harm, Icon::clock});
    } else if (const auto left = time_left(*session, now_.time); left && is_silent) {
        card.countdown = Countdown{*left, session->timeout};
    } else {
        card.lines.push_back({phrase("session alive"), Tone::good, Icon::check});
    }
}

void ZookeeperAnnotator::add_values(NodeCard& card) const {
    const auto seen = now_.zookeeper->seen->find(card.node.id);
    const bool has_read = seen != now_.zookeeper->seen->end() && !seen->second.values.empty();
    if (!has_read && !written_.contains(card.node.id)) return;
    card.title = {has_read ? phrase("has read") : phrase("has written"), Tone::muted};
    for (const std::string& value : has_read ? seen->second.values : written_.at(card.node.id))
        card.tiles.push_back({{"%1", {value}}, {}, color_of_key(value), CardTile::Form::copy});
    card.tiles.back().form = CardTile::Form::original;
}

void ZookeeperAnnotator::add_tokens(const StageModel& model, NodeCard& card) const {
    const auto checks = tokens_.find(card.node.id);
    if (checks == tokens_.end()) return;
    const bool is_write = checks->second.back().what == kinds::TokenChecked::write;
    card.title = {is_write ? phrase("writes received") : phrase("commands received"), Tone::muted};
    card.tiles.clear();
    for (const kinds::TokenChecked& check : checks->second) {
        const std::string sender = now_.node_name(NodeId(check.from));
        CardTile& tile =
            card.tiles.emplace_back(CardTile{{"%1", {sender}}, {}, color_of_key(sender)});
        if (!model.draws(StageDetail::tokens)) continue;
        tile.kind = tile.text;
        tile.text = is_write ? phrase("token %1", check.token) : phrase("epoch %1", check.token);
        tile.badge = Icon::check;
        if (check.token >= check.newest_token) continue;
        tile.badge = check.is_accepted ? Icon::warning : Icon::cross;
        if (!check.is_accepted) tile.form = CardTile::Form::rejected;
        if (&check != &checks->second.back()) continue;
        card.title = {check.is_accepted
                          ? phrase("accepted %1 after %2", check.token, check.newest_token)
                          : phrase("rejected %1: older than %2", check.token, check.newest_token),
                      Tone::harm};
    }
}

void ZookeeperAnnotator::add_notices(Coordination& picture) const {
    std::map<std::string, std::size_t> totals;
    for (const auto& [claim, count] : notice_counts_) {
        totals[claim.second] += count;
        for (NodeCard& card : picture.members) {
            if (card.node.id != claim.first) continue;
            card.title = {plural("notified %1 time", "notified %1 times", count), Tone::muted};
            card.tiles.assign(std::min(count, tiles_max),
                              {.text = {}, .color = Color::key_5, .badge = Icon::mail});
        }
    }
    for (ZnodeRow& row : picture.znodes) {
        if (const auto total = totals.find(row.path); total != totals.end())
            row.tile = CardTile{plural("%1 notice", "%1 notices", total->second), {}, Color::key_5};
    }
}

// A client that has stopped cleanly has left the story.
void ZookeeperAnnotator::add_loads(const Facts& facts,
                                   const StageModel& model,
                                   Coordination& picture) const {
    for (const auto& [id, node] : *now_.nodes) {
        NodeCard card{{id, node->name, node->state}, Icon::screen};
        if (node->role == trace::NodeRole::client && node->state != trace::NodeState::stopped) {
            add_values(card);
            picture.members.push_back(std::move(card));
        } else if (node->role == trace::NodeRole::resource) {
            card.icon = Icon::database;
            add_tokens(model, card);
            picture.clients.push_back(std::move(card));
            if (!tokens_.contains(id)) continue;
            const NodeId writer(tokens_.at(id).back().from);
            picture.links.push_back(
                {CardLink::Kind::writes, writer, id, facts.cut_since(writer, id).has_value()});
        }
    }
}

// Without brokers, the stage has nothing else to show.
void ZookeeperAnnotator::annotate(const Facts& facts, StageModel& model) const {
    const bool is_drawn = model.draws(StageDetail::znodes) || model.brokers.empty();
    if (!is_drawn || model.draws(StageDetail::quorum)) return;
    Coordination picture;
    std::ranges::copy_if(model.voters,
                         std::back_inserter(picture.ensemble),
                         &StageVoter::is_zookeeper);
    if (picture.ensemble.empty()) return;
    picture.znodes = staged_znodes(now_, model);
    const bool has_records = model.draws(StageDetail::replicas);
    if (has_records) add_producer_cards(facts, model, picture);
    for (const StageBroker& broker : model.brokers) {
        picture.members.push_back(has_records ? card_with_records(model, broker)
                                              : NodeCard{broker.node});
        if (model.draws(StageDetail::tokens)) add_tokens(model, picture.members.back());
    }
    if (!has_records && model.draws(StageDetail::tokens))
        link_peers(facts, picture.members, picture);
    add_loads(facts, model, picture);
    for (NodeCard& card : picture.members) {
        const bool is_cut = is_cut_from_ensemble(facts, picture, card.node.id);
        picture.links.push_back({CardLink::Kind::session, card.node.id, no_node, is_cut});
        add_claims(model, card);
        add_session(is_cut || !card.node.is_up(), card);
    }
    if (model.draws(StageDetail::watches)) add_notices(picture);
    model.coordination = std::make_shared<const Coordination>(std::move(picture));
}

}  // namespace

std::unique_ptr<Annotator> make_zookeeper() {
    return std::make_unique<ZookeeperAnnotator>();
}

}  // namespace glasslog::gui::pace
