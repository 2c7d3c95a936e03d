#include "gui/app/screens/cluster_screen.hpp"

#include "gui/app/parts/timeline.hpp"
#include "gui/app/parts/top_bar.hpp"
#include "gui/controls/shapes.hpp"
#include "gui/controls/widgets.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

// With its own hash, kcat would send a key to another partition than the stage predicts.
constexpr const char* kafka_hash = "-X partitioner=murmur2";

// Returns the address of a broker that is running, if there is one for each broker, or else the
// first.
std::string running_address(const std::string& addresses, const StageModel& model) {
    const std::vector<std::string> all = split(addresses, ',');
    std::vector<const StageNode*> brokers;
    for (const StageBroker& broker : model.brokers)
        brokers.push_back(&broker.node);
    std::ranges::sort(brokers, {}, &StageNode::id);
    const auto running = std::ranges::find_if(brokers, &StageNode::is_up);
    if (all.size() != brokers.size() || running == brokers.end())
        return all.empty() ? "" : all.front();
    return all[std::size_t(running - brokers.begin())];
}

}  // namespace

void ClusterScreen::attach(std::unique_ptr<RealCluster> cluster) {
    stage_.show(cluster.get(), Layer::replicas);
    cluster_ = std::move(cluster);
    is_own_ = false;
}

void ClusterScreen::start() {
    stop();  // frees the ports
    attach(navigator_.platform().start_cluster());
    is_own_ = true;
}

void ClusterScreen::stop() {
    attach(nullptr);
}

Progress ClusterScreen::advance(Duration elapsed) {
    if (!cluster_) return {};
    const auto before = std::pair(cluster_->state(), cluster_->status());
    Progress progress = cluster_->advance(elapsed);
    if (before != std::pair(cluster_->state(), cluster_->status())) progress.has_changed = true;
    return progress;
}

void ClusterScreen::lay_out_bars(Composer& composer) {
    add_top_bar(composer, navigator_, Tab::cluster, is_running() ? &stage_ : nullptr);
    if (!is_running()) return;
    composer.add({"address", composer.tr("Address"), composer.take_bottom(88)},
                 Color::card,
                 [&](Surface& surface, Size size) {
                     draw_rule(surface.scene, {0, 0, size.width, 1});
                     add_address_bar(surface, size);
                     return size.height;
                 });
}

void ClusterScreen::lay_out_body(Composer& composer) {
    if (is_running()) return stage_.lay_out_panel(composer, "cluster");
    composer.add({"invitation", composer.tr("Real cluster"), composer.room()},
                 Color::ground,
                 [&](Surface& surface, Size size) { return add_invitation(surface, size); });
}

double ClusterScreen::add_invitation(Surface& surface, Size size) {
    const Translator& tr = surface.tr;
    const bool can_start = navigator_.platform().can_start_cluster();
    const bool has_failed = cluster_ && cluster_->state() == RealCluster::State::failed;
    const double width = std::min(size.width - 32, 600.0);
    Box box{std::round((size.width - width) / 2),
            std::max(24.0, std::round(size.height / 2 - 210)),
            width,
            104};
    for (int i = 0; i < 3; ++i) {
        const Box card = Box::around({box.center().x + (i - 1) * 104, box.center().y}, {88, 104});
        draw_card(surface.scene, card);
        draw_icon(surface.scene, Icon::server, card.center() - Point(0, 18), Color::text, 36);
        for (int j = 0; j < 3; ++j)
            draw_tile(surface.scene,
                      {card.x + 13 + j * 22, card.y + 70, 18, 18},
                      Color(int(Color::key_0) + j),
                      i == j ? TileStyle::solid : TileStyle::outlined);
    }
    box.y = add_paragraph(surface,
                          "cluster/title",
                          box.translated(0, 136),
                          tr("The same stage, with real processes"),
                          {Color::text, 30, Weight::bold, Align::centre}) +
            12;
    std::string text =
        can_start ? tr("Three brokers start on this computer. Send them records with kcat or your "
                       "own program, watch the records arrive, and switch a broker off.")
                  : tr("A browser cannot start brokers. Install Glasslog on Linux and run "
                       "glasslog-gui --cluster, to watch the records of your own programs.");
    if (cluster_ && !cluster_->status().pattern.empty()) text = tr(cluster_->status());
    box.y = add_paragraph(
                surface,
                "cluster/text",
                box,
                text,
                {has_failed ? Color::harm : Color::text_soft, 18, Weight::regular, Align::centre}) +
            28;

    const Box button =
        Box::around({box.center().x, std::round(box.y) + 24}, {std::min(width, 300.0), 48});
    Control control{.id = "start-cluster",
                    .box = button,
                    .name = tr("Start a cluster"),
                    .press = [this] { start(); }};
    if (!can_start)
        control = {.id = "build", .box = button, .name = tr("Go to the workshop"), .press = [this] {
                       navigator_.show(Tab::workshop);
                   }};
    const bool is_waiting = cluster_ && !has_failed;
    if (is_waiting)
        control = {.id = "cancel-cluster", .box = button, .name = tr("Cancel"), .press = [this] {
                       stop();
                   }};
    add_button(surface,
               std::move(control),
               {.style = is_waiting ? ButtonStyle::plain : ButtonStyle::main, .pixels = 17});
    return button.bottom() + 24;
}

// Returns the right end of the button, or the left end of the room if the text does not fit.
double ClusterScreen::add_copy_button(Surface& surface,
                                      const std::string& id,
                                      Box room,
                                      const std::string& text) {
    const ButtonFace face{ButtonStyle::plain, Icon::copy, text, 14};
    if (button_width(text, face) > room.width) return room.x;
    room.width = std::round(button_width(text, face));
    add_button(surface,
               {.id = id,
                .box = room,
                .name = surface.tr("Copy %1", text),
                .press =
                    [this, text] {
                        navigator_.platform().copy_text(text);
                        navigator_.notify(phrase("Copied."));
                    }},
               face);
    return room.right();
}

// Returns the width that the button takes at the right end of the room.
double ClusterScreen::add_lock(Surface& surface, Box room) {
    const bool is_locked = cluster_->is_locked();
    const std::string text = is_locked ? surface.tr("Read-only: unlock") : surface.tr("Lock again");
    const ButtonFace face{ButtonStyle::plain, Icon::lock};
    const double width = std::round(button_width(text, face));
    add_button(surface,
               {.id = "unlock",
                .box = {room.right() - width, room.y, width, room.height},
                .name = text,
                .is_on = !is_locked,
                .press = [this, is_locked] { cluster_->set_locked(!is_locked); }},
               face);
    return width + 14;
}

void ClusterScreen::add_address_bar(Surface& surface, Size size) {
    const Translator& tr = surface.tr;
    const std::string address = cluster_->address();
    const std::string first = running_address(address, cluster_->model());
    const std::vector<StageTopic>& topics = cluster_->model().topics;
    std::string topic = stage_.view.topic;
    if (topic.empty() && !topics.empty()) topic = topics.front().name;
    const std::string sentence = announcement(tr);
    const std::pair<std::string, std::string> offers[] = {
        {tr("Address for your programs"), size.width < 1500 ? first : address},
        {tr("Send a record from a terminal"),
         topic.empty() ? ""
                       : fmt::format("echo ana:hello | kcat -P -b {} -t {} -K: {}",
                                     first,
                                     topic,
                                     kafka_hash)},
        {tr("Read in a group"),
         topic.empty() ? "" : fmt::format("kcat -b {} -G billing {}", first, topic)}};
    Box room{24, 38, size.width - 48, 38};
    if (!is_own_) room.width -= add_lock(surface, room);
    for (std::size_t i = 0; i < std::size(offers) && !offers[i].second.empty(); ++i) {
        const double right =
            add_copy_button(surface, "copy/" + std::to_string(i), room, offers[i].second);
        if (right == room.x) continue;
        const double end =
            sentence.empty()
                ? draw_text(surface.scene, {room.x + 2, 21}, offers[i].first, type::label).right()
                : 0;
        const double next =
            std::max({right, end, room.x + type::label.width(offers[i].first)}) + 14;
        room = room.adjusted(next - room.x, 0, 0, 0);
    }
    if (!sentence.empty()) add_caption(surface, {24, 1, size.width - 48, 37}, sentence);
}

std::vector<MenuEntry> ClusterScreen::menu(const Translator& tr) {
    if (!cluster_) return {};
    std::vector<MenuEntry> entries{
        {"stop", Icon::cross, is_own_ ? tr("Stop the cluster") : tr("Leave this cluster"), [this] {
             stop();
         }}};
    if (is_running())
        entries.push_back({"debug", Icon::search, tr("Browse topics, messages and groups"), [this] {
                               navigator_.platform().debug_cluster(cluster_->address());
                           }});
    return entries;
}

std::string ClusterScreen::announcement(const Translator& tr) const {
    if (std::string question = stage_.question(tr); !question.empty()) return question;
    // A program that ends is nothing to report, and nobody has removed it.
    const bool is_departure = cluster_ && cluster_->model().moment &&
                              cluster_->model().moment->kind == MomentKind::removed;
    const std::string sentence = is_departure ? "" : stage_.moment_sentence(tr);
    return !sentence.empty() || !cluster_ || cluster_->status().pattern.empty()
               ? sentence
               : tr(cluster_->status());
}

}  // namespace glasslog::gui
