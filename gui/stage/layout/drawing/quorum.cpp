#include "gui/model/objects.hpp"
#include "gui/stage/layout/drawing/parts.hpp"

#include <algorithm>

namespace glasslog::gui::staging {
namespace {

bool has_zookeeper(const StageModel& model) {
    return !model.voters.empty() && model.voters.front().is_zookeeper;
}

bool is_leading(const StageVoter& voter) {
    return voter.node.is_up() && voter.quorum.role.value() == trace::QuorumRole::leader;
}

// Returns the broker that the controller has just made a leader, or null.
const BrokerPlan* elected_broker(const Canvas& canvas) {
    const std::optional<Moment>& moment = canvas.model.moment;
    for (const BrokerPlan& card : canvas.plan.brokers) {
        const bool is_named =
            moment && moment->kind == MomentKind::elected && moment->node == card.broker->node.name;
        // A lesson waits at its stops, so there the news stays for as long as the leader is new.
        const bool is_new = canvas.view.tools == Tools::none && card.broker->node.is_up() &&
                            std::ranges::any_of(card.broker->logs, &StageLog::is_new_leader);
        if (is_named || is_new) return &card;
    }
    return nullptr;
}

// Draws the role of a voter, its epoch and its votes. Returns the longest wording.
std::string draw_voter_role(const Canvas& canvas, const StageVoter& voter, Point at, double room) {
    const Translator& tr = canvas.tr;
    const trace::QuorumPicture& quorum = voter.quorum;
    const bool is_up = voter.node.is_up();
    const std::string role = !is_up                ? canvas.state_of(voter.node)
                             : quorum.role.empty() ? tr("starting")
                                                   : tr(quorum.role);
    std::string detail = tr("epoch %1", quorum.epoch);
    const std::string plain = is_up ? role + " · " + detail : role;
    if (is_up && quorum.role.value() == trace::QuorumRole::candidate) {
        const auto votes = std::ranges::count_if(canvas.model.voters, [&](const StageVoter& other) {
            return other.quorum.epoch == quorum.epoch &&
                   (&other == &voter || other.quorum.voted == voter.node.id);
        });
        detail = tr("%1 of %2 votes", votes, canvas.model.voters.size());
    } else if (is_up && quorum.role.value() == trace::QuorumRole::voted) {
        detail = tr("for %1", canvas.name_of(quorum.voted));
    } else {
        detail.clear();
    }
    const Color color = !is_up ? Color::harm : is_leading(voter) ? Color::accent : Color::text_soft;
    const std::string full = detail.empty() ? plain : plain + " · " + detail;
    draw_fitting(canvas.scene,
                 at,
                 {full, detail.empty() ? plain : role + " · " + detail, plain, role},
                 type::note.in(color),
                 room);
    return full;
}

void draw_voter_card(const Canvas& canvas, const VoterPlan& card) {
    const StageNode& node = card.voter->node;
    const std::size_t first_tool = canvas.surface.controls.size();
    canvas.draw_node_card(node, card.box, false, 10);
    Box line{card.box.x + 10, card.box.y + 2, card.box.width - 18, 25};
    line = canvas.add_node_switch(node, Anchor::Kind::voter, line);
    if (!canvas.chosen_for_cutting.empty())
        line = canvas.add_node_tool(node, Part::Kind::cluster, line);
    const std::string name = canvas.name_of(node.name);
    const Letters letters{Color::text, 15, Weight::bold};
    const double sign = letters.width(name) + 22 <= line.width ? 24 : 0;
    if (sign > 0)
        draw_icon(canvas.scene,
                  is_leading(*card.voter) ? Icon::crown : Icon::controller,
                  {line.x + 9, line.center().y},
                  Color::text_soft,
                  18);
    draw_name(canvas.scene, {line.x + sign, line.center().y}, name, letters, line.width - sign);
    const std::string role =
        draw_voter_role(canvas, *card.voter, {line.x, card.box.y + 35}, card.box.width - 14);
    canvas.add_node(node,
                    {card.box.x, card.box.y, line.right() - card.box.x, card.box.height},
                    role);
    canvas.reverse_controls(first_tool);
}

// True if the only controller has a line of its own, which can say what it has just done.
bool has_line_for_news(const QuorumPlan& quorum) {
    return !quorum.is_detailed && quorum.voters.size() == 1 &&
           !quorum.voters.front().voter->is_zookeeper;
}

// A single voter has its name or its news. Several have their numbers, and their leader a crown.
void draw_voter_chip(const Canvas& canvas, const VoterPlan& card) {
    const StageNode& node = card.voter->node;
    const bool is_alone = canvas.model.voters.size() == 1;
    const std::size_t first_tool = canvas.surface.controls.size();
    Box line = card.box;
    if (!is_alone) line.width = std::min(line.width, canvas.plan.is_upright ? 86.0 : 75.0);
    line = canvas.add_node_switch(node, Anchor::Kind::voter, line);
    const Point center(line.x + 15, line.center().y);
    const bool is_marked = canvas.chosen_for_cutting == node.name ||
                           canvas.view.selected == Subject{Subject::Kind::node, {}, node.name};
    if (is_marked)
        canvas.scene.rectangle(line, Look::framed(Color::accent, 1.5, Color::accent_pale, 8));
    const Color color = node.is_up() ? Color::text_soft : Color::harm;
    draw_icon(canvas.scene, Icon::controller, center, color, is_alone ? 22 : 27);
    const std::string state = !node.is_up()             ? canvas.state_of(node)
                              : is_leading(*card.voter) ? canvas.tr("leader")
                                                        : "";
    if (is_alone) {
        const double room = line.width - 34;
        const bool has_news = node.is_up() && has_line_for_news(canvas.plan.quorum);
        const std::string news = has_news ? news_of_controller(canvas, room) : std::string();
        draw_name(canvas.scene,
                  center + Point(17, 0),
                  news.empty() ? canvas.name_of(node.name) : news,
                  {news.empty() ? color : Color::accent, 15, Weight::semibold},
                  room);
    } else {
        const auto number = card.voter - canvas.model.voters.data() + 1;
        draw_text(canvas.scene,
                  center,
                  std::to_string(number),
                  {color, 14, Weight::bold, Align::centre});
        if (is_leading(*card.voter))
            draw_icon(canvas.scene, Icon::crown, center + Point(9, -11), color, 15);
    }
    canvas.add_node(node, line, state);
    canvas.reverse_controls(first_tool);
}

void add_quorum_options(const Canvas& canvas, Box box) {
    const bool is_zookeeper = has_zookeeper(canvas.model);
    const int count = std::max(int(canvas.model.voters.size()), 1);
    const auto add =
        [&](Box at, Options options, gestures::SetQuorum one, gestures::SetQuorum other) {
            options.choose = [apply = canvas.actions.apply, one, other, chosen = options.chosen](
                                 std::size_t index) {
                if (index != chosen) apply(index == 0 ? one : other);
            };
            add_options(canvas.surface, at, options);
            draw_frame(canvas.scene, at, Color::edge, 1, 9);
            std::vector<Control>& controls = canvas.surface.controls;
            controls[controls.size() - 1 - options.chosen].refusal =
                canvas.refusal_of(options.chosen == 0 ? other : one);
        };
    const double counts = std::clamp(box.width * 0.28, 56.0, 96.0);
    add(box.adjusted(0, 0, -counts - 6, 0),
        {.id = "quorum",
         .name = canvas.tr("Who keeps the metadata"),
         .texts = {"KRaft", "ZooKeeper"},
         .chosen = is_zookeeper ? 1U : 0U},
        {false, count},
        {true, count});
    add(box.adjusted(box.width - counts, 0, 0, 0),
        {.id = "voters",
         .name = canvas.tr("Number of voters"),
         .texts = {"1", "3"},
         .chosen = count > 1 ? 1U : 0U},
        {is_zookeeper, 1},
        {is_zookeeper, 3});
}

// In a lesson, the box has its title inside, and says what the controller does.
void draw_quorum_title(const Canvas& canvas, const std::string& news) {
    const Translator& tr = canvas.tr;
    const Box box = canvas.plan.quorum.box;
    const bool is_zookeeper = has_zookeeper(canvas.model);
    const bool is_up = std::ranges::any_of(canvas.model.voters,
                                           [](const StageVoter& one) { return one.node.is_up(); });
    const std::string title = is_zookeeper ? "ZooKeeper" : tr("Controller");
    const std::string task = !is_up          ? canvas.state_of(canvas.model.voters.front().node)
                             : !news.empty() ? news
                             : is_zookeeper  ? tr("keeps the metadata")
                                             : tr("chooses the leaders");
    draw_icon(canvas.scene, Icon::controller, box.top_left() + Point(28, 26), Color::text_soft);
    draw_name(canvas.scene,
              box.top_left() + Point(48, 26),
              title,
              {Color::text_soft, 19, Weight::bold},
              box.width - 54);
    draw_name(canvas.scene,
              box.top_left() + Point(16, 55),
              task,
              {is_up ? Color::text_soft : Color::harm, 16},
              box.width - 22);
    if (canvas.plan.quorum.is_detailed)
        return describe(canvas.surface, "quorum-news", box, title + ": " + task);
    canvas.add_node(canvas.model.voters.front().node, box, task);
    const auto is_ringed = [&](const StageVoter& one) {
        return canvas.is_highlighted(node_id(one.node.id));
    };
    if (std::ranges::any_of(canvas.model.voters, is_ringed))
        draw_highlight_ring(canvas.scene, box, 16);
}

// The news stands after the heading, or in its place if both do not fit.
void draw_quorum_heading(const Canvas& canvas, const std::string& news) {
    constexpr Letters letters{Color::accent, 14, Weight::semibold};
    const std::string title = has_zookeeper(canvas.model) ? "ZOOKEEPER" : canvas.tr("CONTROLLER");
    const Box heading = canvas.plan.quorum.heading;
    double x = heading.x + type::section.width(title) + 6;
    const double right = heading.right() - canvas.touch_size();
    if (x + letters.width(news) > right) {
        x = heading.x;
        describe(canvas.surface, "heading/controller", heading, title, Role::heading);
    } else {
        canvas.add_heading("controller", heading, title);
    }
    draw_name(canvas.scene, {x, heading.center().y}, news, letters, right - x);
    // This word stands above the choice between one voter and three.
    if (news.empty() && !canvas.plan.quorum.options.empty())
        draw_fitting(canvas.scene,
                     {right - 2, heading.center().y},
                     {canvas.tr("voters")},
                     type::note.right_aligned(),
                     right - x - 8);
    canvas.add_settings({}, heading);
}

void draw_election_arrow(const Canvas& canvas, const BrokerPlan& elected) {
    const Box from = canvas.plan.quorum.box;
    const Box to = elected.box;
    const bool is_from_right = from.x > to.x;
    const Point end(is_from_right ? to.right() + 3 : to.x - 3, to.y + 18);
    Curve curve = Curve::across({is_from_right ? from.x : from.right(), from.center().y}, end);
    const bool is_way_free = std::ranges::all_of(canvas.plan.groups, [&](const GroupPlan& frame) {
        return frame.box.y > end.y - 16;
    });
    if (is_from_right && is_way_free && end.y > from.bottom() + 30) {
        const Point start(from.x + 44, from.bottom() + 3);
        curve = {start, {start.x - 10, (start.y + end.y) / 2}, {end.x + 52, end.y - 5}, end};
    }
    const std::size_t first = canvas.drawn_count();
    draw_wire(canvas.scene, curve, Look::stroke(Color::text_soft, 2.2, Dash::dotted));
    canvas.fade_in(first, "election");
}

}  // namespace

std::string news_of_controller(const Canvas& canvas, double room) {
    if (const BrokerPlan* const elected = elected_broker(canvas))
        return canvas.tr("chose %1", canvas.name_of(elected->broker->node.name));
    const std::optional<Moment>& moment = canvas.model.moment;
    if (!moment || moment->kind != MomentKind::detected) return {};
    const auto is_gone = [&](const StageBroker& broker) {
        return broker.node.name == moment->node;
    };
    if (std::ranges::none_of(canvas.model.brokers, is_gone)) return {};
    const std::string name = canvas.name_of(moment->node);
    const std::string full = canvas.tr("lost contact with %1", name);
    const Letters letters{Color::accent, 14, Weight::semibold};
    return letters.width(full) <= room ? full : canvas.tr("lost %1", name);
}

void draw_quorum(const Canvas& canvas) {
    const QuorumPlan& quorum = canvas.plan.quorum;
    if (quorum.box.empty()) return;
    // With ZooKeeper, one of the brokers is the controller, and its card has the news.
    const bool is_zookeeper = has_zookeeper(canvas.model);
    const double title = quorum.heading.empty() ? 0 : type::section.width(canvas.tr("CONTROLLER"));
    const std::string news =
        is_zookeeper ? std::string() : news_of_controller(canvas, quorum.box.width - 30 - title);
    canvas.scene.rectangle(quorum.box, Look::solid(Color::area, quorum.heading.empty() ? 16 : 14));
    if (quorum.heading.empty()) {
        draw_quorum_title(canvas, news);
    } else {
        draw_quorum_heading(canvas, has_line_for_news(quorum) ? std::string() : news);
    }
    if (!quorum.options.empty()) add_quorum_options(canvas, quorum.options);
    for (const VoterPlan& card : quorum.voters) {
        if (card.box.empty()) continue;
        (quorum.is_detailed ? draw_voter_card : draw_voter_chip)(canvas, card);
    }
    const BrokerPlan* const elected = elected_broker(canvas);
    if (elected != nullptr && !is_zookeeper && !canvas.plan.is_upright && !canvas.view.is_cutting)
        draw_election_arrow(canvas, *elected);
}

}  // namespace glasslog::gui::staging
