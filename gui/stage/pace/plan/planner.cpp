// Moments, and the events of nodes, links and controllers.

#include "gui/stage/pace/plan/planner.hpp"

#include "core/base/text/parse.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::gui::pace {
namespace {

using trace::NodeRole;

constexpr Duration gathering_length = Duration::milliseconds(80);

// After a gesture, the tiles in flight have four frames to land, so that it feels immediate.
constexpr Duration hurried_length = Duration::milliseconds(64);

// The effect of a gesture is expected within this time of the run.
constexpr Duration gesture_reach = Duration::milliseconds(500);

// The start-up ends with the first fault, or after this time. A simulation starts its clients as
// soon as the topics exist, so there it ends shortly after the first log is opened.
constexpr Duration startup_length = Duration::seconds(5);

// Losses within this time of the run are one moment.
constexpr Duration loss_spacing = Duration::seconds(5);

constexpr std::size_t deleted_topics_max = 256;
constexpr std::size_t clock_sweep_period = 4'096;  // in events

std::optional<NodeId> registered_broker(std::string_view path) {
    const std::size_t slash = path.rfind('/');
    if (slash == std::string_view::npos || !path.substr(0, slash).ends_with("/brokers/ids"))
        return std::nullopt;
    const auto id = parse_digits<std::int32_t>(path.substr(slash + 1));
    return id ? std::optional(NodeId(*id)) : std::nullopt;
}

}  // namespace

Planner::Planner(Schedule& schedule, Timing timing) : schedule_(schedule) {
    facts_.timing = timing;
}

Salience Planner::see(const trace::Event& event) {
    at_ = {event.time, event.node};
    if (startup_end_ == Instant::never()) startup_end_ = event.time + startup_length;
    Salience salience = Salience::none;
    if (FoldedKinds::contains(event.kind)) {
        FoldedKinds::visit(trace::decode(event), [&](const auto& k) { salience = on(k); });
        if (!facts_.doubtful.empty()) show_losses();
        if (++seen_count_ % clock_sweep_period == 0) forget_clocks();
    } else if (const auto znode = trace::decode<kinds::ZnodeChanged>(event)) {
        salience = on(*znode);
    } else if (const auto work = trace::decode<kinds::WorkReported>(event)) {
        salience = on(*work);
    } else {
        on_other(event);
    }
    return salience;
}

void Planner::on_other(const trace::Event& event) {
    if (event.kind.value() == kinds::FaultInjected::kind.number)
        startup_end_ = std::min(startup_end_, event.time);
    const auto created = trace::decode<kinds::TopicCreated>(event);
    if (created && is_metadata_current()) metadata_.deleted_topics.erase(created->topic);
}

// ------------------------------------------------------------------------------------------ clocks

void Planner::cue(ScreenTime due, NodeId node, trace::AnyKind kind) {
    schedule_.add(due, Happening{{at_.time, node}, std::move(kind)});
}

void Planner::hurry(Instant time) {
    hurried_until_ = time + gesture_reach;
    gathering_ = {};
    if (schedule_.earliest() > schedule_.now() + hurried_length) squeeze_into(hurried_length);
}

void Planner::stop() {
    gathering_ = {};
    schedule_.add(schedule_.reserve({}), LessonStop{});
}

// Only the first effect of a gesture does this, so the moments that follow it keep their seconds.
void Planner::make_way() {
    if (at_.time >= std::exchange(hurried_until_, Instant())) return;
    squeeze_into(hurried_length);
}

void Planner::squeeze_into(Duration length) {
    if (schedule_.horizon() - schedule_.now() <= length) return;
    const Squeeze squeeze = schedule_.squeeze_into(length);
    squeeze.apply(gathering_.due);
    for (auto& [group, floor] : group_floors_)
        squeeze.apply(floor);
    for (auto& [name, c] : clocks_) {
        for (ScreenTime* time :
             {&c.floor, &c.sent, &c.appended, &c.copied, &c.readable, &c.fetched})
            squeeze.apply(*time);
        for (auto& [group, worked] : c.worked)
            squeeze.apply(worked);
        for (auto& [node, lane] : c.lanes) {
            for (ScreenTime* time : {&lane.cause, &lane.start, &lane.landing})
                squeeze.apply(*time);
            lane.delay = squeeze(lane.delay);
        }
    }
}

// A clock in the past has no effect, so those of things that are gone can be dropped.
void Planner::forget_clocks() {
    const ScreenTime now = schedule_.now();
    const auto is_past = [now](const auto& entry) { return entry.second <= now; };
    std::erase_if(group_floors_, is_past);
    std::erase_if(clocks_, [&](const auto& entry) {
        return facts_.partition(entry.first) == nullptr && entry.second.floor <= now;
    });
    for (auto& [name, clocks] : clocks_) {
        std::erase_if(clocks.worked, is_past);
        std::erase_if(clocks.lanes, [&](const auto& entry) {
            return !facts_.is_visible(entry.first) && entry.second.landing <= now;
        });
    }
    std::erase_if(failed_over_,
                  [&](const auto& name) { return !facts_.partitions.contains(name); });
    std::erase_if(joining_, [&](NodeId id) { return !facts_.is_up(id); });
}

ScreenTime Planner::gathered() {
    if (at_.time >= gathering_.until)
        gathering_ = {at_.time + gathering_length, schedule_.earliest() + gathering_length};
    return std::max(schedule_.now(), gathering_.due);
}

// ----------------------------------------------------------------------------------------- moments

Moment Planner::moment_of(MomentKind kind, NodeId node, NodeId other) const {
    Moment moment{.kind = kind, .time = at_.time, .node = {}};
    if (const NodeFacts* const first = facts_.node(node)) {
        moment.node = first->node.name;
        moment.role = first->role;
    }
    if (const NodeFacts* const second = facts_.node(other)) moment.other = second->node.name;
    return moment;
}

ScreenTime Planner::show_moment(Moment moment, Duration length) {
    make_way();
    const ScreenTime start = schedule_.reserve(length);
    gathering_ = {at_.time + gathering_length, start, moment.kind};
    schedule_.add(start, std::move(moment));
    return start;
}

// All partitions of a fail-over are one moment, and so are all links of a cut.
ScreenTime Planner::join_moment(Moment moment) {
    if (at_.time < gathering_.until && gathering_.moment == moment.kind) return gathered();
    return show_moment(std::move(moment), moment_length);
}

// The other partitions of the fail-over are still being reported, so the loss must not end their
// gathering.
void Planner::show_losses() {
    const LossChange change = review_losses(facts_, at_.time);
    if (!change.has_changed) return;
    const bool is_new = change.partition && at_.time >= loss_shown_until_;
    const ScreenTime due = is_new ? schedule_.reserve(moment_length) : schedule_.horizon();
    schedule_.add(due, LossReview{at_.time});
    if (!is_new) return;
    loss_shown_until_ = at_.time + loss_spacing;
    Moment moment = moment_of(MomentKind::lost, facts_.partition(*change.partition)->leader);
    moment.partition = *change.partition;
    schedule_.add(due, std::move(moment));
}

// ------------------------------------------------------------------------------------------- nodes

Salience Planner::change_state(trace::AnyKind kind, MomentKind moment, Duration length) {
    if (facts_.is_visible(at_.node) || moment == MomentKind::removed) {
        cue(show_moment(moment_of(moment, at_.node), length), std::move(kind));
        return Salience::news;
    }
    cue(schedule_.earliest(), std::move(kind));
    return Salience::none;
}

Salience Planner::on(const kinds::NodeStarted& k) {
    const NodeFacts* const known = facts_.node(at_.node);
    const bool is_restart = known != nullptr && !known->is_removed;
    if (!learn(k)) return Salience::none;
    const bool is_consumer = k.role == NodeRole::consumer;
    if (is_consumer && !is_starting()) joining_.insert(at_.node);
    if (is_restart) {
        const Duration length = trace::is_server(k.role) ? moment_length : Duration();
        return change_state(k, MomentKind::switched_on, length);
    }

    // What the new node reports next must not be shown before the node itself.
    gathering_ = {};
    cue(schedule_.earliest(), k);
    if (!is_consumer && k.role != NodeRole::guest && !is_starting())
        schedule_.add(schedule_.earliest(), moment_of(MomentKind::started, at_.node));
    return Salience::news;
}

Salience Planner::on(const kinds::GuestRecognized& k) {
    if (!learn(k)) return Salience::none;
    gathering_ = {};
    cue(k.group.empty() ? schedule_.earliest() : in_group_order(k.group), k);
    return Salience::news;
}

// Its node stops next, which makes the moment.
Salience Planner::on(const kinds::GuestExited& k) {
    if (learn(k)) cue(schedule_.earliest(), k);
    return Salience::none;
}

Salience Planner::on(const kinds::NodeCrashed& k) {
    // A crash ends the start-up as an injected fault does, of which a real cluster reports none.
    startup_end_ = std::min(startup_end_, at_.time);
    return learn(k) ? change_state(k, MomentKind::switched_off, moment_length) : Salience::none;
}

Salience Planner::on(const kinds::NodeStopped& k) {
    if (!learn(k)) return Salience::none;
    switch (facts_.node(at_.node)->node.outcome) {
        case GuestOutcome::finished:
            return change_state(k, MomentKind::finished, {});
        case GuestOutcome::failed:
            return change_state(k, MomentKind::failed, moment_length);
        case GuestOutcome::none:
            break;
    }
    return change_state(k, MomentKind::switched_off, {});
}

Salience Planner::on(const kinds::NodePaused& k) {
    return learn(k) ? change_state(k, MomentKind::switched_off, moment_length) : Salience::none;
}

Salience Planner::on(const kinds::NodeResumed& k) {
    return learn(k) ? change_state(k, MomentKind::switched_on, {}) : Salience::none;
}

Salience Planner::on(const kinds::NodeRemoved& k) {
    return learn(k) ? change_state(k, MomentKind::removed, {}) : Salience::none;
}

Salience Planner::on(const kinds::LinkChanged& k) {
    const bool was_cut = facts_.cut_since(k.from, k.to).has_value();
    if (!learn(k)) return Salience::none;
    const bool is_cut = facts_.cut_since(k.from, k.to).has_value();
    const bool is_news = is_cut != was_cut && facts_.is_visible(k.from) && facts_.is_visible(k.to);
    const MomentKind kind = is_cut ? MomentKind::cut : MomentKind::healed;
    cue(is_news ? join_moment(moment_of(kind, k.from, k.to)) : gathered(), k);
    return is_news ? Salience::news : Salience::none;
}

// ------------------------------------------------------------------------------------- controllers

// A broker that restarts reports old changes of the metadata again. A trace without the events of
// the controller has nothing better than the reports of brokers.
bool Planner::is_metadata_current() {
    if (facts_.timing == Timing::real) return true;
    if (facts_.is_controller(at_.node)) metadata_.has_reporting_controller = true;
    return facts_.is_controller(at_.node) || !metadata_.has_reporting_controller;
}

Salience Planner::on(const kinds::BrokerFenced& k) {
    return is_metadata_current() ? fence(k) : Salience::none;
}

// In ZooKeeper mode, a broker is gone when its znode is. Each server reports that, with one zxid.
Salience Planner::on(const kinds::ZnodeChanged& k) {
    const std::optional<NodeId> broker = registered_broker(k.path);
    if (!broker || k.change != trace::ZnodeChange::deleted || k.zxid <= metadata_.zxid)
        return Salience::none;
    metadata_.zxid = k.zxid;
    return fence({*broker, true});
}

// A broker is also fenced while it registers, and when it shuts down cleanly.
Salience Planner::fence(const kinds::BrokerFenced& k) {
    if (!learn(k)) return Salience::none;
    const NodeFacts& broker = *facts_.node(k.broker);
    const bool is_silent = broker.is_up()
                               ? facts_.has_cut_link(k.broker) || facts_.timing == Timing::real
                               : broker.node.state != trace::NodeState::stopped;
    const bool is_detection = k.is_fenced && is_silent && !is_starting();
    cue(is_detection ? show_moment(moment_of(MomentKind::detected, k.broker), moment_length)
                     : schedule_.earliest(),
        k);
    return Salience::news;
}

Salience Planner::on(const kinds::RoleClaimed& k) {
    if (!learn(k)) return Salience::none;
    const bool is_election = k.state == trace::ClaimState::won && !is_starting();
    cue(is_election ? show_moment(moment_of(MomentKind::quorum_elected, at_.node), moment_length)
                    : gathered(),
        k);
    return Salience::news;
}

// A voter without a majority changes its role again and again, which must not prevent a rest.
Salience Planner::on(const kinds::QuorumRoleChanged& k) {
    const NodeFacts* const before = facts_.quorum_leader();
    const bool was_leader = before != nullptr && before->node.id == at_.node;
    if (!learn(k)) return Salience::none;
    const bool is_election = k.role == trace::QuorumRole::leader && !was_leader && !is_starting();
    cue(is_election ? show_moment(moment_of(MomentKind::quorum_elected, at_.node), moment_length)
                    : gathered(),
        k);
    return is_election ? Salience::news : Salience::none;
}

Salience Planner::on(const kinds::QuorumVoteAnswered& k) {
    if (learn(k)) cue(gathered(), k);
    return Salience::none;
}

Salience Planner::on(const kinds::TopicDeleted& k) {
    if (!is_metadata_current() || !learn(k)) return Salience::none;
    auto& deleted = metadata_.deleted_topics;
    if (deleted.size() == deleted_topics_max) deleted.erase(deleted.begin());
    deleted.insert(k.topic);
    make_way();
    gathering_ = {};
    cue(schedule_.reserve({}), k);
    return Salience::news;
}

}  // namespace glasslog::gui::pace
