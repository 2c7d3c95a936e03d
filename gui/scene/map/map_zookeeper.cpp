#include "gui/scene/map/map_zookeeper.hpp"

#include "gui/model/roles.hpp"
#include "gui/model/zookeeper/ensemble.hpp"

namespace glasslog::gui {

void draw_zookeeper_server(Scene& scene,
                           const View& view,
                           const trace::NodePicture& node,
                           Box box,
                           const std::string& state) {
    const auto& role = node.quorum.role;
    const bool leads = role == trace::QuorumRole::leader;
    const bool is_running =
        node.state == trace::NodeState::up || node.state == trace::NodeState::paused;
    const Color down = has_crashed(node) ? Color::trouble : Color::outline;
    Look look = Look::framed(is_running ? Color::quorum : down,
                             leads ? sizes::leader_line : sizes::node_line,
                             leads ? Color::leading : Color::paper);
    if (!is_running) look.dash = Dash::dashed;
    scene.polygon(octagon(box), look, node_id(node.id));
    const Color color = has_crashed(node) ? Color::trouble : Color::ink;
    const Letters title{.color = color,
                        .pixels = sizes::title,
                        .weight = Weight::bold,
                        .align = Align::centre};
    const Box line(box.left() + 4, box.top() + 6, box.width - 8, 20);
    const std::string name = view.all.node_name(node.id);
    scene.text(line, name, title.fitted(name, line.width));
    const bool is_settled = leads || role == trace::QuorumRole::follower ||
                            role == trace::QuorumRole::observer || role.empty();
    const std::string text = !state.empty() ? state
                             : is_settled   ? view.tr(role)
                                            : view.tr("no leader");
    const Letters letters = Letters::small(color).centred();
    scene.text(line.translated(0, 17), letters.elide(text, line.width), letters);
}

Box draw_role_label(Scene& scene, const View& view, NodeId node, Box box) {
    const trace::ZookeeperPicture& picture = *view.now.zookeeper;
    const std::optional<ClaimedRole> role = role_of(view.now, node, view.tr);
    const bool is_holding = role && role->standing == Standing::holding;
    std::string text = role ? role->label : "";
    if (const auto id = picture.session_of->find(node);
        text.empty() && id != picture.session_of->end()) {
        const trace::SessionPicture* const session = picture.session(id->second);
        if (session == nullptr || session->has_ended()) text = view.tr("no session");
    }
    const Letters letters =
        Letters::small(is_holding ? Color::paper : Color::trouble, true).centred();
    if (role && !role->label.empty() && letters.width(text) > box.width) text = role->narrow_label;
    if (text.empty() || letters.width(text) > box.width + 4) return {};  // the pane has it, too
    const Box label = Box::around({box.center().x, box.top() - 1}, {letters.width(text) + 8, 15});
    const Look stale{Color::trouble, 1.6, Dash::dashed, Fill::solid, Color::paper, 7};
    scene.rectangle(label, is_holding ? Look::solid(Color::quorum, 7) : stale);
    scene.text(label, text, letters);
    return label;
}

}  // namespace glasslog::gui
