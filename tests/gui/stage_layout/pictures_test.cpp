// The typical states of the stage. If GLASSLOG_STAGE_PICTURES names a folder, each is also painted
// into a PNG file there, for a person to look at.

#include "gui/window/paint/painter.hpp"
#include "tests/gui/stage_layout/shown_stage.hpp"

#include <QGuiApplication>
#include <QImage>
#include <QPainter>
#include <gmock/gmock.h>

#include <cstdlib>
#include <map>

namespace glasslog::gui {
namespace {

using Cases = std::map<std::string, ShownStage>;

// b3 is off but still in sync, records wait at the shop, and a consumer is cut off.
StageModel troubled_model() {
    StageModel model = cluster_of({.brokers = 3,
                                   .partitions = 3,
                                   .replicas = 3,
                                   .consumers = 3,
                                   .groups = 2,
                                   .producers = 2,
                                   .voters = 3,
                                   .records = 40});
    model.brokers[2].node.state = trace::NodeState::crashed;
    model.brokers[2].is_fenced = true;
    log_in(model, 1, 0).tiles.back().state = TileState::unreadable;
    log_in(model, 1, 0).lacking = {NodeId(3)};
    log_in(model, 3, 2).role = ReplicaRole::follower;
    log_in(model, 3, 2).is_in_sync = false;
    log_in(model, 1, 2).role = ReplicaRole::leader;
    log_in(model, 1, 2).is_new_leader = true;
    model.topics[0].partitions[2].leader = NodeId(1);
    model.topics[0].partitions[1].bookmarks[0].offset = Offset(3);
    model.moment = Moment{MomentKind::elected, {}, "b1"};
    model.producers[0].queued.assign(3, {"ana", "", true});
    model.producers[0].waiting_count = 3;
    model.groups[1].is_rebalancing = true;
    model.cuts = {{NodeId(2), NodeId(2003)}};
    return model;
}

StageModel closed_pantry_model() {
    StageModel model = restaurant_model();
    model.flights.clear();
    model.brokers[0].node.state = trace::NodeState::crashed;
    model.brokers[0].logs[0].tiles.pop_back();
    model.producers[0].queued.resize(3);
    model.producers[0].waiting_count = 3;
    return model;
}

// b1 still leads, but is cut off from its followers.
StageModel cut_off_model() {
    StageModel model = cluster_of({.brokers = 3, .replicas = 3, .consumers = 1});
    model.cuts = {{NodeId(1), NodeId(2)}, {NodeId(1), NodeId(3)}};
    for (const int follower : {2, 3}) {
        log_in(model, follower, 0).tiles.resize(4);
        log_in(model, follower, 0).end = Offset(4);
    }
    log_in(model, 3, 0).is_in_sync = false;
    StageLog& leader = log_in(model, 1, 0);
    leader.tiles[4].state = leader.tiles[5].state = TileState::unreadable;
    leader.lacking = {NodeId(2)};
    model.topics[0].partitions[0].bookmarks[0].offset = Offset(4);
    return model;
}

void add_workshops(Cases& cases, const std::string& prefix, Size room) {
    const auto add = [&](const std::string& name, StageModel model) -> ShownStage& {
        return cases.try_emplace(prefix + name, std::move(model), Tools::workshop, room)
            .first->second;
    };
    add("empty", cluster_of({.groups = 0, .records = 0}));
    add("small", cluster_of({.brokers = 2, .partitions = 2, .consumers = 1}));
    add("textbook", textbook_model()).view.drafts["shop"].value = "2 pizzas";
    add("trouble", troubled_model());
    add("lost", lost_records_model());
    add("medium",
        cluster_of({.brokers = 4, .partitions = 6, .replicas = 3, .consumers = 6, .producers = 3}));
    add("topics",
        cluster_of({.brokers = 3,
                    .partitions = 2,
                    .replicas = 2,
                    .consumers = 4,
                    .groups = 2,
                    .producers = 2,
                    .topics = 2}));
    add("largest", cluster_of({.brokers = 6, .partitions = 24, .replicas = 3, .consumers = 8}));
    add("scissors", troubled_model()).view.is_cutting = true;
    ShownStage& protocol =
        add("protocol", cluster_of({.brokers = 3, .replicas = 3, .consumers = 1, .voters = 3}));
    protocol.view.layer = Layer::protocol;
    protocol.view.selected =
        Subject{.record = {protocol.model.topics[0].partitions[0].name, Offset(2), {}}};
    protocol.model.flights = {{FlightKind::request, NodeId(1001), NodeId(1), 0.5, {}, {}, 0},
                              {FlightKind::response, NodeId(1), NodeId(2001), 0.5, {}, {}, 1},
                              {FlightKind::request, NodeId(3), NodeId(101), 0.5, {}, {}, 63}};
}

Cases typical_cases() {
    Cases cases;
    add_workshops(cases, "workshop-", workshop_room);
    add_workshops(cases, "large-", {1600, 764});
    add_workshops(cases, "beside-panel-", {1000, 632});
    add_workshops(cases, "beside-editor-", {900, 632});
    add_workshops(cases, "tablet-", {768, 900});
    add_workshops(cases, "phone-", phone_room);
    cases.try_emplace("start", restaurant_model(), Tools::playful, start_room, Layer::records);
    cases.try_emplace("start-off",
                      closed_pantry_model(),
                      Tools::playful,
                      start_room,
                      Layer::records);
    cases.try_emplace("phone-start",
                      restaurant_model(),
                      Tools::playful,
                      Size{360, 400},
                      Layer::records);
    cases
        .try_emplace("lesson-restaurant",
                     restaurant_model(),
                     Tools::none,
                     lesson_room,
                     Layer::records)
        .first->second.view.highlights = {"node:1001", "log:orders-0"};
    cases.try_emplace("lesson", lost_records_model(), Tools::none, lesson_room);
    cases.try_emplace("lesson-cut", cut_off_model(), Tools::none, lesson_room);
    cases.try_emplace("lesson-protocol",
                      cut_off_model(),
                      Tools::none,
                      lesson_room,
                      Layer::protocol);
    cases.try_emplace("lesson-group", textbook_model(), Tools::none, lesson_room);
    cases.try_emplace("phone-lesson", lost_records_model(), Tools::none, phone_room);
    StageModel real = cluster_of(
        {.brokers = 3, .partitions = 3, .replicas = 3, .groups = 0, .producers = 2, .voters = 0});
    real.producers[1].node.name = "you";
    cases.try_emplace("real", real, Tools::real, workshop_room);
    return cases;
}

void save_picture(const Scene& scene, Theme theme, const std::string& path) {
    QImage image(int(scene.size().width), int(scene.size().height), QImage::Format_RGB32);
    QPainter painter(&image);
    paint(painter, scene, theme);
    painter.end();
    EXPECT_TRUE(image.save(shown(path), "PNG", 80)) << path;
}

TEST(StagePicturesTest, TypicalStatesHaveNoFlawsAndNoShortenedText) {
    const char* const folder = std::getenv("GLASSLOG_STAGE_PICTURES");
    int argument_count = 0;
    const QGuiApplication application(argument_count, nullptr);

    for (auto& [name, stage] : typical_cases()) {
        const std::string path = (folder != nullptr ? folder : "") + ("/" + name);
        for (const Language language : {Language::portuguese, Language::english}) {
            stage.tr = language;
            EXPECT_EQ(stage.show().flaws(), "") << name << " in " << language.code;
            EXPECT_THAT(stage.scene.words(), testing::Not(testing::HasSubstr("…"))) << name;
            if (folder != nullptr)
                save_picture(stage.scene,
                             Theme::light,
                             path + (language == Language::english ? ".png" : "-pt.png"));
        }
        if (folder == nullptr) continue;
        if (name == "workshop-trouble" || name == "start")
            save_picture(stage.scene, Theme::dark, path + "-dark.png");
        if (name == "lesson") save_picture(stage.scene, Theme::projector, path + "-projector.png");
    }
}

}  // namespace
}  // namespace glasslog::gui
