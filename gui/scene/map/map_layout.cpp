#include "gui/scene/map/map_layout.hpp"

#include "core/protocol/messages/cluster/envelope.hpp"
#include "gui/model/flights.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/roles.hpp"
#include "gui/model/text/security_texts.hpp"
#include "gui/model/text/sentences.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/scene/map/map_clients.hpp"
#include "gui/scene/map/map_labels.hpp"
#include "gui/scene/map/map_replicas.hpp"
#include "gui/scene/map/map_zookeeper.hpp"
#include "gui/scene/map/marks.hpp"
#include "gui/scene/quorum_layout.hpp"
#include "gui/scene/transactions_layout.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

namespace glasslog::gui {
namespace {

using trace::LogState;
using trace::MessagePicture;
using trace::NodePicture;
using trace::NodeState;

constexpr double map_margin = 12;
constexpr double zone_title_height = 26;  // for the title of a zone
constexpr double client_height = 62;
constexpr double client_slot = 100;  // with less room clients are placed in two rows
constexpr double controller_height = 48;
constexpr double zone_gap_min = 66;    // between brokers and clients
constexpr double message_side = 14;    // distance of messages from their link, to the right
constexpr double lost_side = 34;       // their distance if they are lost
constexpr int exact_max = 40;          // beyond it, a link shows the number of messages
constexpr std::size_t links_max = 36;  // beyond it, the map is crowded
constexpr int labelled_max = 4;        // beyond it, messages have no names

const Letters zone_title_letters{
    .color = Color::ink, .pixels = sizes::title, .weight = Weight::bold, .align = Align::centre};

using Messages = std::vector<const MessagePicture*>;

// Two nodes, the smaller number first.
using Pair = std::pair<NodeId, NodeId>;

Pair pair_of(NodeId a, NodeId b) {
    return std::minmax(a, b);
}

// A message on its path (part 0: at the sender, 1: at the receiver), or a pending request.
struct Token {
    Line way;
    double part = 0;
    Family family = Family::other;
    bool is_hollow = false;
    bool is_lost = false;
    std::string id;
    std::string label;
};

// What is wrong with a link. The text is empty if it works.
struct LinkLabel {
    std::string text = {};
    bool is_cut = false;
};

// An external client leaves the map soon after its last connection, since most are short commands.
bool has_left(const View& view, NodeId id) {
    constexpr Duration farewell = Duration::seconds(5);
    const auto found = id < no_node ? view.now.nodes->find(id) : view.now.nodes->end();
    return found != view.now.nodes->end() && found->second->state == NodeState::stopped &&
           view.time - found->second->since > farewell;
}

class MapLayout {
public:
    explicit MapLayout(const View& view)
        : view_(view),
          scene_(view.size),
          has_quorum_(has_quorum(view.all)),
          has_zookeeper_(has_zookeeper(view.all)) {}

    Scene build() {
        place();
        for (const Box& zone : {controllers_, brokers_, clients_}) {
            if (!zone.empty())
                scene_.rectangle(zone, Look::framed(Color::grid, 1, Color::panel, 8));
        }
        const Letters letters = Letters::strong(Color::secondary);
        if (!controllers_.empty())
            scene_.text_at(controllers_.top_left() + Point(12, 13),
                           has_zookeeper_ ? view_.tr("ZooKeeper: a small shared tree, no records")
                                          : view_.tr("Controllers"),
                           letters);
        if (!brokers_.empty())
            scene_.text_at(brokers_.top_left() + Point(12, 13), view_.tr("Brokers"), letters);
        if (!clients_.empty())
            scene_.text_at(clients_.bottom_left() + Point(12, -11), view_.tr("Clients"), letters);
        draw_links();
        for (const trace::ReplicaPicture* log : logs_in_order(view_.now, view_.focus)) {
            if (is_shown(*log)) logs_[log->node].push_back(log);
        }
        draw_messages();  // below the nodes: with two rows of clients, links pass the upper one
        draw_requests();
        for (const auto& [id, box] : boxes_)
            draw_node(id, box);
        Scene coordinators;
        for (const auto& [id, box] : boxes_) {
            if (!is_server(id)) labels_.reserve(draw_user_label(coordinators, view_, id, box));
            const Box role = draw_role_label(coordinators, view_, id, box);  // has the same place
            labels_.reserve(role.empty() ? draw_coordinator_label(coordinators, view_, id, box)
                                         : role);
        }
        labels_.reserve(
            {0, view_.size.height - legend_height_ + 6, view_.size.width, legend_height_});
        labels_.draw(scene_);
        if (!view_.is_compact) draw_legend();
        scene_.highlight(view_.highlights);
        scene_.add(std::move(coordinators));  // above the rings
        return std::move(scene_);
    }

private:
    bool is_server(NodeId id) const {
        const auto found = view_.all.nodes->find(id);
        if (found == view_.all.nodes->end()) return true;
        return found->second->role.empty() || trace::is_server(found->second->role);
    }

    // False when there is only one voter.
    bool is_voter(NodeId id) const {
        if (!has_quorum_ || !view_.all.nodes->at(id)->is_voter) return false;
        const std::vector<NodeId> voters = view_.now.voters();
        return voters.empty() || std::ranges::count(voters, id) > 0;
    }

    // The quorum has its own pane, and lessons do not show the internal topics.
    bool is_shown(const trace::ReplicaPicture& log) const {
        return !is_internal_topic(log.name.topic) && !is_controller(log.node);
    }

    // A crowded map emphasizes only the selected node or link.
    bool is_emphasized(NodeId a, NodeId b) const {
        const auto node = node_in(view_.selected);
        return !is_crowded_ || node == a || node == b || view_.selected == link_id(a, b);
    }

    // Brokers without a role in the quorum have no second line, so there is more room for replicas.
    bool has_facts() const {
        if (!has_quorum_) return !view_.is_lesson && !has_zookeeper_;
        return std::ranges::any_of(*view_.all.nodes, [](const auto& entry) {
            return entry.second->role == trace::NodeRole::broker && entry.second->is_voter;
        });
    }

    // Returns where the replicas begin in the box of a broker.
    double replicas_top() const { return has_facts() ? 50 : 32; }

    bool is_controller(NodeId id) const {
        const auto found = view_.all.nodes->find(id);
        return found != view_.all.nodes->end() &&
               found->second->role == trace::NodeRole::controller;
    }

    bool is_placed(NodeId a, NodeId b) const {
        return a != b && boxes_.contains(a) && boxes_.contains(b);
    }

    // True for a producer with acks=0: its requests never get a response.
    bool expects_no_response(NodeId id) const {
        return std::ranges::any_of(*view_.now.clients, [id](const auto& entry) {
            return entry.first.node == id && entry.second->unasked > 0;
        });
    }

    void place();
    void place_row(const std::vector<NodeId>& ids, Box zone, Size wanted, double step);
    Line link(Pair pair) const;
    Line way(NodeId from, NodeId to, double aside = message_side) const;
    std::string state_text(const NodePicture& node) const;

    void draw_links();
    void draw_link(Pair pair, const LinkLabel& label);
    void draw_node(NodeId id, Box box);
    void draw_broker(const NodePicture& node, Box box, const std::string& state);
    void draw_badge(const NodePicture& node, Box box);
    void draw_messages();
    void draw_requests();
    void draw_lane(NodeId from, NodeId to, const Messages& messages);
    void draw_message(const MessagePicture& message, const std::optional<std::string>& label);
    void draw_token(const Token& token);
    void draw_legend();

    const View& view_;
    Scene scene_;
    bool has_quorum_;
    bool has_zookeeper_;
    // The zone of ZooKeeper, or of the controllers that are not brokers. It may be empty.
    Box controllers_;
    Box brokers_;
    Box clients_;
    std::map<NodeId, Box> boxes_;
    std::set<Family> families_;  // on screen
    std::map<NodeId, Replicas> logs_;
    double links_height_ = 52;  // below a row of nodes, for the links between them
    double legend_height_ = 56;
    bool is_crowded_ = false;
    bool has_dropped_ = false;
    bool has_squares_ = false;
    MapLabels labels_;
};

void MapLayout::place() {
    std::vector<NodeId> controllers;
    std::vector<NodeId> brokers;
    std::vector<NodeId> clients;
    for (const auto& [id, node] : *view_.all.nodes) {
        if (id == no_node || is_hidden(*node) || has_left(view_, id)) continue;
        const bool is_above = is_controller(id) || node->role == trace::NodeRole::zookeeper;
        (is_above ? controllers : is_server(id) ? brokers : clients).push_back(id);
    }
    std::map<NodeId, double> replicas;
    double replicas_most = 1;
    for (const auto& [key, log] : *view_.all.replicas) {
        if (is_shown(*log)) ++replicas[key.node];
        replicas_most = std::max(replicas_most, replicas[key.node]);
    }
    const double width = view_.size.width - 2 * map_margin;
    const bool has_two_rows = width < client_slot * double(clients.size());
    if (has_two_rows || view_.is_compact) links_height_ = 26;
    if (width < 540) legend_height_ = 72;
    if (view_.is_compact) legend_height_ = 2;
    double top = 2;
    if (!controllers.empty()) {
        const double below = controllers.size() > 1 ? links_height_ : 12;
        controllers_ = {map_margin, top, width, zone_title_height + controller_height + below};
        place_row(controllers,
                  controllers_.adjusted(0, zone_title_height, 0, 0),
                  {has_zookeeper_ ? 100.0 : 190.0, controller_height},
                  0);
        top = controllers_.bottom() + links_height_ * 0.65;
    }
    const double bottom = view_.size.height - legend_height_;
    const double step = has_two_rows ? client_height + 6 : 0;
    const double clients_height = client_height + step + 36;
    clients_ = {map_margin, bottom - clients_height, width, clients_height};
    if (has_zookeeper_ && clients.empty()) clients_ = {map_margin, bottom, 0, 0};
    const double below = brokers.size() > 1 ? links_height_ : 12;
    const double room = clients_.top() - top - zone_title_height - below;
    const double wanted = replicas_top() + 6 + replica_row_height * replicas_most;
    const double gap =
        has_two_rows || view_.is_compact ? zone_gap_min / 2 : std::max(zone_gap_min, room * 0.3);
    const double height = std::max(60.0, std::min(room - gap, wanted));
    const double title = zone_title_height + (has_zookeeper_ ? 5 : 0);  // room for a role label
    brokers_ = {map_margin, top, width, title + height + below};
    if (has_zookeeper_ && brokers.empty()) brokers_ = {};
    place_row(brokers, brokers_.adjusted(0, title, 0, 0), {280, height}, 0);
    place_row(clients, clients_.adjusted(0, 12, 0, 0), {150, client_height}, step);
}

// Every second node is moved down by `step`, so that each has twice the width. With 0, they form
// one row.
void MapLayout::place_row(const std::vector<NodeId>& ids, Box zone, Size wanted, double step) {
    const double places = std::max<double>(1, double(ids.size()) + (step > 0 ? 1 : 0));
    const double slot = zone.width / places;
    const double width = std::min(wanted.width, (step > 0 ? 2 * slot : slot) - 12);
    Box box(zone.left() + 6, zone.top(), width, wanted.height);
    if (step == 0) box.translate((slot - 12 - width) / 2, 0);
    for (std::size_t i = 0; i < ids.size(); ++i)
        boxes_[ids[i]] = box.translated(slot * double(i), i % 2 == 1 ? step : 0);
}

// Controllers are above brokers, and brokers above clients, so that no box covers the end of a
// link. Links start from points along the lower edge of the upper node, and end at the top centre
// of the lower one. Links within a row run below it, longer ones deeper.
Line MapLayout::link(Pair pair) const {
    const Box a = boxes_.at(pair.first);
    const Box b = boxes_.at(pair.second);
    if (std::abs(a.center().y - b.center().y) < 1) {
        const double distance = std::abs(a.center().x - b.center().x);
        const double steps = std::min(2.0, std::round(distance / (a.width + 1)) - 1);
        const double depth = links_height_ * (0.38 + 0.3 * std::max(0.0, steps));
        const double y = std::min(a.bottom() + depth, clients_.bottom() - 8);  // above the legend
        return {{a.center().x, y}, {b.center().x, y}};
    }
    const auto end = [](Box box, Box other) {
        const double middle = box.center().x;
        if (box.top() > other.top()) return Point(middle, box.top());
        const double room = std::max(0.0, box.width / 2 - 20);
        const double shift = std::clamp((other.center().x - middle) * 0.17, -room, room);
        return Point(middle + shift, box.bottom());
    };
    return {end(a, b), end(b, a)};
}

// The path of messages. Each direction has its own: right of the link, seen from the sender.
Line MapLayout::way(NodeId from, NodeId to, double aside) const {
    Line way = link(pair_of(from, to));
    if (from > to) way = Line(way.to, way.from);
    const Point unit = (way.to - way.from) / std::max(1.0, way.length());
    const bool is_of_row = way.dy() == 0;  // little room below the boxes
    const Point right = Point(-unit.y, unit.x) * (is_of_row ? aside * 0.35 : aside);
    const Point inset = unit * (sizes::mark_radius + 4);
    Point begin = way.from + right + inset;
    Point end = way.to + right - inset;
    const bool is_up = way.dy() < 0;  // the marks stay outside of both boxes
    const double low = (is_up ? way.from : way.to).y - sizes::mark_radius - 4;
    const double high = (is_up ? way.to : way.from).y + sizes::mark_radius + 4;
    for (Point* point : {&begin, &end}) {
        if (!is_of_row && high < low) point->y = std::clamp(point->y, high, low);
    }
    return {begin, end};
}

void MapLayout::draw_links() {
    std::map<Pair, LinkLabel> links;
    for (const auto& [pair, attacker] : attackers_of(view_.now))
        links[pair] = {view_.tr(attacker)};
    for (const auto& [id, connection] : *view_.now.connections)
        links.try_emplace(pair_of(connection.from, connection.to));
    for (const auto& [key, message] : *view_.now.in_flight)
        links.try_emplace(pair_of(message.from, message.to));
    for (const trace::LinkPicture& link : *view_.now.links)
        links[pair_of(link.from, link.to)] = {view_.tr(link.state),
                                              link.state == trace::LinkState::cut};
    std::erase_if(links, [this](const auto& entry) {
        return !is_placed(entry.first.first, entry.first.second);
    });
    is_crowded_ = links.size() > links_max;
    for (const bool is_on_top : {false, true}) {
        for (const auto& [pair, label] : links) {
            const bool stands_out = !label.text.empty() || is_emphasized(pair.first, pair.second);
            if (stands_out == is_on_top) draw_link(pair, label);
        }
    }
}

void MapLayout::draw_link(Pair pair, const LinkLabel& label) {
    const Line line = link(pair);
    const std::string id = link_id(pair.first, pair.second);
    if (view_.selected == id) scene_.line(line.from, line.to, Look::stroke(Color::halo, 10));
    if (line.dy() == 0) {  // within a row: lines from both boxes down to it
        for (const auto& [node, end] : {std::pair(pair.first, line.from), {pair.second, line.to}}) {
            const Point edge(end.x, boxes_.at(node).bottom());
            scene_.line(edge, end, Look::stroke(Color::faint, 1.4));
        }
    }
    const bool is_internal = is_server(pair.first) && is_server(pair.second);
    Look plain = Look::stroke(is_internal && !is_crowded_ ? Color::faint : Color::outline, 1.4);
    if (!is_emphasized(pair.first, pair.second)) plain = Look::stroke(Color::grid);
    if (label.text.empty()) return scene_.line(line.from, line.to, plain, id);
    const bool is_cut = label.is_cut;
    const Look broken = Look::stroke(Color::trouble, 2, is_cut ? Dash::dashed : Dash::dotted);
    const double gap = is_cut ? 0.06 : 0;
    scene_.line(line.from, line.at(0.5 - gap), broken, id);
    scene_.line(line.at(0.5 + gap), line.to, broken, id);
    labels_.add_to_link(line, (is_cut ? "✂ " : "") + label.text);
}

// Returns "" for a running node.
std::string MapLayout::state_text(const NodePicture& node) const {
    const auto recovers = [&](const auto& entry) {
        return entry.first.node == node.id && entry.second->state == LogState::recovering;
    };
    const auto& logs = *view_.now.replicas;
    if (node.state == NodeState::up && std::any_of(logs.begin(), logs.end(), recovers))
        return view_.tr("↻ recovering");
    // With ZooKeeper, the label of the broker shows that its session has ended.
    if (node.state == NodeState::up && node.is_fenced && !has_zookeeper_)
        return view_.tr("⊘ fenced");
    if (node.state == NodeState::up && has_expired_certificate(node))
        return view_.tr("✕ certificate");
    return gui::state_text(node.state, view_.tr);
}

void MapLayout::draw_node(NodeId id, Box box) {
    labels_.reserve(box);
    NodePicture absent;  // a node that starts later
    absent.id = id;
    const auto found = view_.now.nodes->find(id);
    const NodePicture& node = found == view_.now.nodes->end() ? absent : *found->second;
    const std::string scene_id = node_id(id);
    if (view_.selected == scene_id)
        scene_.rectangle(box.adjusted(-9, -9, 9, 9), Look::solid(Color::halo, 14));
    const bool is_absent = node.state == NodeState::unknown || node.state == NodeState::stopped;
    const Color line = has_crashed(node) ? Color::trouble : is_absent ? Color::outline : Color::ink;
    Look look = Look::framed(line, sizes::node_line, Color::paper, 10);
    if (has_crashed(node) || is_absent) look.dash = Dash::dashed;
    const std::string state = state_text(node);
    if (is_zookeeper_server(view_.all, id)) {
        draw_zookeeper_server(scene_, view_, node, box, state);
    } else if (is_server(id)) {
        scene_.rectangle(box, look, scene_id);
        draw_broker(node, box, state);
    } else if (view_.all.nodes->at(id)->role == trace::NodeRole::consumer) {
        scene_.ellipse(box, look, scene_id);
        draw_client(scene_, view_, id, box, state);
    } else {
        const double tip = std::min(20.0, box.width / 8);
        const Polygon plate{box.top_left(),
                            box.top_right() - Point(tip, 0),
                            {box.right(), box.center().y},
                            box.bottom_right() - Point(tip, 0),
                            box.bottom_left()};
        scene_.polygon(plate, look, scene_id);
        draw_client(scene_, view_, id, box.adjusted(0, 0, -tip / 2, 0), state);
    }
}

void MapLayout::draw_broker(const NodePicture& node, Box box, const std::string& state) {
    Letters letters = zone_title_letters;
    if (has_crashed(node)) {
        Look hatch = Look::solid(Color::trouble_pale, 10);
        hatch.fill = Fill::hatched;
        scene_.rectangle(box, hatch);
        letters.color = Color::trouble;
    }
    const double badge_room = is_voter(node.id) ? 26 : 0;
    const Box line(box.left() + 6, box.top() + 6, box.width - 12 - badge_room, 22);
    const std::string name = view_.all.node_name(node.id);
    std::string title = state.empty() ? name : name + "  " + state;
    const bool fits = letters.fitted(title, line.width).width(title) <= line.width;
    if (!fits) title = name;  // the state is below
    scene_.text(line, title, letters.fitted(title, line.width));
    if (is_voter(node.id)) draw_badge(node, box);
    std::string first = view_.tr(plural("%1 reactor", "%1 reactors", node.reactors));
    std::string facts = first;
    if (node.starts > 1) facts += view_.tr(" · restarts: %1", node.starts - 1);
    if (!node.disk_state.empty() && node.disk_state != trace::kinds::DiskState::healthy)
        facts += view_.tr(" · disk: %1", view_.tr(node.disk_state));
    const auto& role = node.quorum.role;
    if (!role.empty() && role != trace::QuorumRole::observer) {
        first = role == trace::QuorumRole::leader ? view_.tr("active") : view_.tr(role);
        facts = view_.tr("%1 · epoch %2", first, node.quorum.epoch.value());
    }
    if (node.state > NodeState::paused || node.state == NodeState::unknown || !fits)
        facts = first = fits ? std::string() : state;
    const Letters plain = Letters::small(fits ? Color::secondary : letters.color).centred();
    if (plain.width(facts) > box.width - 8) facts = first;
    const bool is_second = has_facts() || is_controller(node.id) || !fits;
    if (is_second) scene_.text({box.left() + 4, box.top() + 28, box.width - 8, 16}, facts, plain);
    const Box room = box.adjusted(8, is_second ? 50 : 32, -8, -5);
    if (logs_.contains(node.id) && draw_replicas(scene_, view_, logs_[node.id], room))
        has_squares_ = true;
}

// A voter has a hexagon at its upper right corner; that of the leader is filled.
void MapLayout::draw_badge(const NodePicture& node, Box box) {
    const Point at = box.top_right() + Point(-20, 19);
    const Color line = has_crashed(node) ? Color::trouble : Color::quorum;
    scene_.polygon(hexagon(Box::around(at, {22, 19})), Look::framed(line, 1.6, Color::paper));
    if (node.quorum.role == trace::QuorumRole::leader)
        scene_.polygon(hexagon(Box::around(at, {14, 12})), Look::solid(line));
}

void MapLayout::draw_messages() {
    std::map<std::pair<NodeId, NodeId>, Messages> lanes;
    for (const auto& [key, message] : *view_.now.in_flight) {
        const bool is_slowed = std::ranges::count(view_.moving, key, &MessagePicture::key) > 0;
        if (!is_slowed && is_placed(message.from, message.to))
            lanes[{message.from, message.to}].push_back(&message);
    }
    for (const MessagePicture& message : view_.moving) {
        if (is_placed(message.from, message.to))
            lanes[{message.from, message.to}].push_back(&message);
    }
    for (const MessagePicture& message : *view_.now.dropped) {
        const bool is_recent = view_.time < *message.dropped + trace::dropped_shown;
        if (is_recent && is_placed(message.from, message.to))
            draw_message(message, view_.tr("lost"));
    }
    for (const auto& [ends, messages] : lanes)
        draw_lane(ends.first, ends.second, messages);
}

// Messages with an unknown time of arrival are drawn at their sender, as one mark.
void MapLayout::draw_lane(NodeId from, NodeId to, const Messages& messages) {
    if (messages.size() > exact_max) {
        const Line lane = way(from, to);
        scene_.line(lane.from, lane.to, Look::stroke(Color::grid, 14));
        const std::string text = view_.tr(plural("%1 message", "%1 messages", messages.size()));
        scene_.text_at(lane.center() + Point(10, 0), text, Letters::strong(Color::ink));
        return;
    }
    const bool is_labelled = messages.size() <= labelled_max && is_emphasized(from, to);
    const MessagePicture* first_there = nullptr;
    int there = 0;
    for (const MessagePicture* message : messages) {
        if (message->due) {
            draw_message(*message, is_labelled ? std::optional("") : std::nullopt);
        } else if (there++ == 0 || message->is_held) {
            first_there = message;
        }
    }
    if (there == 0) return;
    const bool is_held = first_there->is_held ||
                         std::ranges::any_of(*view_.now.links, [&](const trace::LinkPicture& link) {
                             return link.from == from && link.to == to;
                         });
    std::string label = is_held ? view_.tr("held") : view_.tr("arrival unknown");
    if (there > 1) label += view_.tr(" · %1 in total", there);
    draw_message(*first_there, label);
}

// Pending requests are drawn at the broker's end of the link: the oldest, with their number.
void MapLayout::draw_requests() {
    std::map<Pair, std::pair<Token, int>> pending;
    for (const auto& [number, requests] : *view_.now.requests) {
        const auto connection = view_.now.connections->find(number);
        if (connection == view_.now.connections->end() || requests.empty()) continue;
        const NodeId from = connection->second.from;
        const NodeId to = connection->second.to;
        if (!is_placed(from, to) || is_server(from)) continue;  // a follower always has one
        if (expects_no_response(from) || !is_emphasized(from, to)) continue;
        auto& [token, count] = pending[pair_of(from, to)];
        count += int(requests.size());
        const trace::RequestPicture& request = requests.front();
        token = {.way = way(from, to),
                 .part = 1,
                 .family = family_of(request.api_key, !is_server(from)),
                 .id = event_id("request", request.event),
                 .label = view_.tr("%1 pending", api_name(request.api_key))};
        if (count > 1) token.label += view_.tr(" · %1 in total", count);
    }
    for (const auto& [pair, entry] : pending)
        draw_token(entry.first);
}

// `label` is added to the name of the message. Without a label, the name is not drawn either.
void MapLayout::draw_message(const MessagePicture& message,
                             const std::optional<std::string>& label) {
    const NodeId asking = message.is_response ? message.to : message.from;
    Family family = family_of(message.api_key, !is_server(asking));
    std::string name = api_name(message.api_key);
    // Among themselves ZooKeeper's servers use Kafka's requests. Lessons are about their clients.
    if (is_zookeeper_server(view_.all, message.from) &&
        is_zookeeper_server(view_.all, message.to)) {
        if (view_.is_lesson) return;
        family = Family::zookeeper;
        if (message.api_key == std::int16_t(protocol::EnvelopeRequest::key))
            name = view_.tr("forwarded request");
    }
    if (message.is_response && family != Family::watch) name += view_.tr(" response");
    if (label && !label->empty()) name += ' ' + *label;
    const bool is_lost = message.dropped.has_value();
    const double part = progress(message, message.dropped.value_or(view_.time));
    if (!is_emphasized(message.from, message.to)) {
        const Box dot = Box::around(way(message.from, message.to, 0).at(part), {5, 5});
        return scene_.ellipse(dot, Look::solid(is_lost ? Color::trouble : Color::secondary));
    }
    draw_token({.way = way(message.from, message.to, is_lost ? lost_side : message_side),
                .part = is_lost ? std::max(part, 0.05) : part,  // clear of its sender
                .family = family,
                .is_hollow = message.is_response || is_lost,
                .is_lost = is_lost,
                .id = event_id("message", message.event),
                .label = label ? name : ""});
}

void MapLayout::draw_token(const Token& token) {
    families_.insert(token.family);
    has_dropped_ = has_dropped_ || token.is_lost;
    const Point at = token.way.at(token.part);
    if (view_.selected == token.id)
        scene_.ellipse({at.x - 15, at.y - 15, 30, 30}, Look::solid(Color::halo));
    add_mark(scene_, token.family, at, token.is_hollow, token.id);
    if (token.is_lost) scene_.cross(at, sizes::mark_radius + 3);
    labels_.reserve({at.x - 11, at.y - 11, 22, 22});
    if (!token.label.empty())
        labels_.add_to_mark(at, token.label, token.is_lost ? Color::trouble : Color::ink);
}

void MapLayout::draw_legend() {
    const std::string names[] = {view_.tr("Produce"),
                                 view_.tr("Consumer fetch"),
                                 view_.tr("Replica fetch"),
                                 view_.tr("Vote"),
                                 view_.tr("Group"),
                                 view_.tr("Metadata, admin"),
                                 view_.tr("Transaction"),
                                 "ZooKeeper",
                                 view_.tr("Watch event")};
    Legend legend(scene_, map_margin, view_.size.height - legend_height_ + 14);
    for (const Family family : families_)
        add_mark(scene_, family, legend.add(22, names[int(family)]) + Point(9, 0), false);
    legend.add(0, view_.tr("filled = request, hollow = response"));
    if (is_crowded_) legend.add(0, view_.tr("dot = message; click a node for its own"));
    if (has_dropped_) legend.add(0, view_.tr("✕ = lost"));
    const std::string star = has_zookeeper_
                                 ? view_.tr("★ = partition leader, chosen by the controller")
                                 : view_.tr("★ = leader");
    if (!has_zookeeper_ || !logs_.empty())
        legend.add(0, has_squares_ ? view_.tr("■ = leader, ☐ = follower") : star);
    if (has_quorum_) legend.add(0, view_.tr("⬡ = controller, filled: active"));
}

}  // namespace

Scene layout_map(const View& view) {
    return MapLayout(view).build();
}

Size map_size_min(const View& view) {
    using trace::NodeRole;
    double brokers = 0;
    double voters = 0;
    double clients = 0;
    for (const auto& [id, node] : *view.all.nodes) {
        if (is_hidden(*node) || node->role.empty() || has_left(view, id)) continue;
        if (node->role == NodeRole::broker) ++brokers;
        if (node->role.is_one_of(NodeRole::controller, NodeRole::zookeeper)) ++voters;
        if (!trace::is_server(node->role)) ++clients;
    }
    const double servers = std::max(brokers, voters);
    const double above = std::min(voters, 2.0) * 15 + (voters > 0 ? 90 : 0);
    return {std::max(servers * 112, clients * client_slot) + 2 * map_margin,
            above + (view.is_compact ? 260 : 420)};
}

}  // namespace glasslog::gui
