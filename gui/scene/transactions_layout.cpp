#include "gui/scene/transactions_layout.hpp"

#include "gui/model/text/sentences.hpp"
#include "gui/model/transactions.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using trace::TransactionPicture;

constexpr double transaction_height = 66;  // with the gap below
constexpr std::size_t shown_transactions_max = 3;

bool is_unfinished(const TransactionPicture& transaction) {
    using Phase = trace::TransactionPhase;
    return transaction.state.is_one_of(Phase::ongoing,
                                       Phase::prepare_commit,
                                       Phase::prepare_abort,
                                       Phase::prepare_epoch_fence);
}

// The last parts are left out until the rest fits; the inspector has them all.
void draw_parts(Scene& scene, Box line, std::vector<std::string> parts, const Letters& letters) {
    while (!parts.empty() && letters.width(join(parts, " · ")) > line.width)
        parts.pop_back();
    if (!parts.empty()) scene.text(line, join(parts, " · "), letters);
}

// It is red until the state of the transaction changes.
void draw_rejection(Scene& scene, const View& view, const std::string& name, Box line) {
    const auto found = view.effects.rejected.find(name);
    const RejectedRequest request =
        found == view.effects.rejected.end() ? RejectedRequest() : found->second;
    std::vector<std::string> parts{
        rejection_text(*view.now.transactions->at(name)->rejection, view.tr)};
    if (request.client != no_node) {
        const std::string client = view.now.node_name(request.client);
        parts.insert(parts.begin(), view.tr("%1 of %2", api_name(request.api_key), client));
    }
    parts.front() = request.is_past ? view.tr("rejected earlier: %1", parts.front())
                                    : view.tr("rejected: %1", parts.front());
    const Color color = request.is_past ? Color::secondary : Color::trouble;
    draw_parts(scene, line, parts, Letters::small(color, !request.is_past));
}

void draw_transaction(Scene& scene, const View& view, const std::string& name, Box box) {
    const TransactionPicture& transaction = *view.now.transactions->at(name);
    const std::string id = "transaction:" + name;
    Look look = Look::framed(Color::outline, 1, Color::panel, 8);
    if (is_unfinished(transaction)) {
        look = Look::framed(Color::produce, 2, Color::panel, 8);
        look.dash = Dash::dashed;
    }
    if (view.selected == id) scene.rectangle(box.grown(4), Look::solid(Color::halo, 10));
    scene.rectangle(box, look, id);
    const Box line(box.left() + 10, box.top() + 4, box.width - 20, 18);
    const Letters strong = Letters::strong(Color::ink);
    const std::string state = transaction_state_text(transaction.state, view.tr);
    const std::string title = view.tr("transaction of %1: %2", name, state);
    scene.text(line, title, strong.fitted(title, line.width));
    std::vector<std::string> facts{
        view.tr("coordinator %1", view.now.node_name(transaction.coordinator)),
        view.tr("producer epoch %1", transaction.producer_epoch)};
    if (!transaction.partitions.empty()) facts.push_back(marked_partitions_text(transaction));
    facts.push_back(transaction.state.text());
    draw_parts(scene, line.translated(0, 18), facts, Letters::small(Color::ink));
    if (transaction.rejection) draw_rejection(scene, view, name, line.translated(0, 34));
}

}  // namespace

double transactions_height(std::size_t id_count) {
    const double boxes = double(std::clamp<std::size_t>(id_count, 1, shown_transactions_max));
    return boxes * transaction_height + (id_count > shown_transactions_max ? 19 : 2);
}

Scene layout_transactions(const View& view) {
    Scene scene(view.size);
    const Letters letters = Letters::small(Color::secondary);
    std::vector<std::string> names;
    for (const auto& [name, transaction] : *view.now.transactions)
        names.push_back(name);
    if (names.empty()) scene.text_at({16, 20}, view.tr("No transactions yet."), letters);
    std::ranges::stable_partition(names, [&](const std::string& name) {
        return names.size() <= shown_transactions_max ||
               is_unfinished(*view.now.transactions->at(name));
    });
    Box box(16, 5, view.size.width - 32, transaction_height - 7);
    std::size_t drawn = 0;
    for (; drawn < std::min(names.size(), shown_transactions_max); ++drawn) {
        draw_transaction(scene, view, names[drawn], box);
        box.translate(0, transaction_height);
    }
    if (drawn < names.size())
        scene.text_at({16, box.top() + 4}, view.tr("+%1 more", names.size() - drawn), letters);
    scene.highlight(view.highlights);
    return scene;
}

std::string client_note(const View& view, NodeId client) {
    if (view.effects.fenced.contains(client)) return view.tr("⊘ fenced");
    const auto found = view.effects.aborted_reads.find(client);
    if (found == view.effects.aborted_reads.end()) return {};
    return view.tr(plural("%1 aborted", "%1 aborted", found->second));
}

Box draw_coordinator_label(Scene& scene, const View& view, NodeId broker, Box box) {
    const auto is_here = [broker](const auto& entry) {
        return entry.second->coordinator == broker;
    };
    if (std::ranges::none_of(*view.now.transactions, is_here)) return {};
    const Letters letters = Letters::small(Color::ink).centred();
    std::string text = view.tr("transaction coordinator");
    if (letters.width(text) > box.width) text = view.tr("coordinator");
    if (letters.width(text) > box.width) return {};  // the pane names it, too
    const Box label = Box::around({box.center().x, box.top() + 1}, {letters.width(text) + 8, 14});
    scene.rectangle(label, Look::framed(Color::produce, 1.6, Color::paper, 7));
    scene.text(label, text, letters);
    return label;
}

}  // namespace glasslog::gui
