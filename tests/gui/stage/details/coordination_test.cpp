#include "gui/stage/model/coordination.hpp"

#include "gui/stage/layout/stage_layout.hpp"
#include "tests/gui/stage/details/details_lab.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace glasslog::gui {
namespace {

using testing::ElementsAre;

std::vector<std::string> card_tiles(const NodeCard& card, CardTile::Form form) {
    std::vector<std::string> texts;
    for (const CardTile& tile : card.tiles) {
        if (tile.form == form) texts.push_back(tile.text.text());
    }
    return texts;
}

TEST(CoordinationTest, AnIsolatedControllerLacksTheNewTopicUntilItReturns) {
    DetailsLab lab = DetailsLab::of_lesson("cut-off-controller");
    const auto count_lacking = [&](std::size_t stop) {
        return std::ranges::count_if(lab.play_to(stop).coordination->controllers,
                                     [](const NodeCard& card) {
                                         return card_tiles(card, CardTile::Form::copy) ==
                                                std::vector<std::string>{"orders"};
                                     });
    };

    EXPECT_EQ(count_lacking(3), 1);
    EXPECT_EQ(count_lacking(4), 0);
}

TEST(CoordinationTest, ALeaderInTheMinorityKeepsItsVotesAndCommitsNothing) {
    DetailsLab lab(R"(stage records
cluster brokers 1 controllers 5 metadata.max.idle.interval.ms=0
topic orders
at 0s draw quorum tokens
at 4s let L = controller
      say "It leads."
after 100ms cut-off {L} from controllers
after 50ms add topic drinks
after 500ms say "It cannot commit."
when controller not in {none, L} within 10s
after 100ms say "The others have a new leader."
end at 12s
)");
    const auto has_won = [](const NodeCard& card) {
        return card.lines.back().text.text().starts_with("won with");
    };
    const NodeCard first = *std::ranges::find_if(lab.play_to(1).coordination->controllers, has_won);

    const std::vector<NodeCard> cards = lab.play_to(3).coordination->controllers;

    EXPECT_EQ(std::ranges::count_if(cards, has_won), 2);
    for (const NodeCard& card : cards) {
        const bool is_old = card.node.id == first.node.id;
        EXPECT_THAT(card.lines.back().text.text(),
                    testing::Not(testing::ContainsRegex("with [12] ")));
        EXPECT_EQ(card.title.text.text(), "metadata");
        EXPECT_EQ(card_tiles(card, CardTile::Form::uncommitted),
                  std::vector<std::string>(is_old ? 1 : 0, "drinks"));
        if (!is_old) continue;
        EXPECT_EQ(card.lines.back().text, first.lines.back().text);
    }
}

TEST(CoordinationTest, AnEphemeralZnodeOutlivesItsClientUntilTheSessionExpires) {
    DetailsLab lab = DetailsLab::of_lesson("watches");

    const Coordination crashed = *lab.play_to(6).coordination;
    const Coordination expired = *lab.play_to(7).coordination;

    const NodeCard& bia = crashed.members.at(2);
    ASSERT_TRUE(bia.countdown);
    EXPECT_LT(bia.countdown->left, bia.countdown->timeout);
    EXPECT_EQ(crashed.znodes.at(2).owner, bia.node.id);
    EXPECT_EQ(expired.znodes.at(2).state, ZnodeRow::State::expired);
    EXPECT_FALSE(expired.members.at(2).countdown);
}

TEST(CoordinationTest, TheStorageShowsTheWriteThatItHasRejected) {
    DetailsLab lab = DetailsLab::of_lesson("fencing-token");

    const NodeCard stock = lab.play_to(4).coordination->clients.at(0);

    EXPECT_THAT(card_tiles(stock, CardTile::Form::original),
                ElementsAre("token 0", "token 0", "token 1"));
    EXPECT_THAT(card_tiles(stock, CardTile::Form::rejected), ElementsAre("token 0"));
}

TEST(CoordinationTest, OnAPhoneTheControlsSwitchAndCutAClusterWithoutBrokers) {
    const auto workshop =
        *Workshop::open("cluster ensemble 1\nload ana lock /lock hold 60s session 2s\n");
    workshop->ignore_real_time();
    StageView view{.tools = Tools::workshop, .is_cutting = true};
    const StageActions actions{
        .apply = [&](const Gesture& one) { EXPECT_TRUE(workshop->apply(one)); }};
    const auto play = [&] {
        for (int frame = 0; frame < 60; ++frame)
            workshop->advance(Duration::milliseconds(200));
        return *workshop->model().coordination;
    };
    const auto press = [&](const std::string& id) {
        Easing easing;
        Surface surface{.tr = {}, .easing = easing};
        lay_out_stage(surface, {0, 0, 360, 600}, workshop->model(), view, actions);
        const auto control = std::ranges::find(surface.controls, id, &Control::id);
        ASSERT_NE(control, surface.controls.end()) << id;
        EXPECT_LE(control->box.right(), 360);
        control->press();
    };
    ASSERT_EQ(play().members.at(0).lines.at(0).text.text(), "has the lock");

    press("link/ana/ZooKeeper");
    const Coordination cut = play();
    press("switch/ana");

    EXPECT_EQ(cut.members.at(0).lines.back().text.text(), "session expired");
    EXPECT_FALSE(play().members.at(0).node.is_up());
}

}  // namespace
}  // namespace glasslog::gui
