#include "gui/scene/map/map_clients.hpp"

#include "gui/model/text/security_texts.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/scene/transactions_layout.hpp"

namespace glasslog::gui {
namespace {

constexpr std::size_t client_lines_max = 4;

}  // namespace

void draw_client(Scene& scene, const View& view, NodeId id, Box box, const std::string& state) {
    std::int64_t sent = 0, acked = 0, failed = 0, read = 0, unasked = 0;
    for (const auto& [key, client] : *view.now.clients) {
        if (key.node != id) continue;
        sent += client->produced;
        acked += client->acked;
        failed += client->failed;
        read += client->consumed;
        unasked += client->unasked;
    }
    std::string first =
        read > 0 ? view.tr("%1 read", read) : highest_token_text(view.now, id, view.tr);
    if (sent > 0) first = view.tr("%1 acked", acked);
    std::string second = sent > 0 ? view.tr("%1 sent", sent) : std::string();
    if (acked > 0 && acked == unasked) {  // acks=0
        first = view.tr("%1 sent", sent);
        second = view.tr("no answer requested");
    }
    if (failed > 0) second = view.tr("%1 failed", failed);
    if (const std::string note = client_note(view, id); !note.empty()) second = note;
    const auto warning =
        state.empty() ? security_warning(view.now, id, view.time, view.tr) : std::nullopt;
    if (warning) {
        first = warning->title;
        second = Letters::small(Color::trouble).elide(warning->detail, box.width - 16);
    }
    if (!state.empty()) second = state;
    const std::string name = view.all.node_name(id);
    const double room = box.width - 4;
    const Letters title{.pixels = sizes::title, .weight = Weight::bold, .align = Align::centre};
    const Letters name_letters = title.fitted(name, room);
    const Letters letters = Letters::small(warning ? Color::trouble : Color::ink).centred();
    std::vector<std::string> lines = name_letters.wrap(name, room);
    const std::size_t name_lines = lines.size();
    const std::vector<std::string> upper = letters.wrap(first, room);
    const std::vector<std::string> lower = letters.wrap(second, room);
    if (name_lines + upper.size() + lower.size() <= client_lines_max)
        lines.insert(lines.end(), upper.begin(), upper.end());
    if (name_lines + lower.size() <= client_lines_max)
        lines.insert(lines.end(), lower.begin(), lower.end());
    const double step = lines.size() > 3 ? 14 : 17;
    Box line{box.left() + 2, box.center().y - step * double(lines.size()) / 2, room, step};
    for (std::size_t i = 0; i < lines.size(); ++i, line.y += step)
        scene.text(line, lines[i], i < name_lines ? name_letters : letters);
}

Box draw_user_label(Scene& scene, const View& view, NodeId id, Box box) {
    const auto node = view.now.nodes->find(id);
    if (node == view.now.nodes->end() || node->second->state != trace::NodeState::up) return {};
    const auto login = node->second->security.find(trace::SecuritySign::login);
    if (login == node->second->security.end()) return {};
    const Letters letters = Letters::small(Color::ink, true).centred();
    const std::string text = letters.elide(login->second.text, box.width);
    const Box label = Box::around({box.center().x, box.top() - 4}, {letters.width(text) + 8, 15});
    scene.rectangle(label, Look::framed(Color::ink, 1, Color::paper, 7));
    scene.text(label, text, letters);
    return label;
}

}  // namespace glasslog::gui
