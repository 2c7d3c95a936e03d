#pragma once

// The middle column of a lesson: the brokers with their logs, and the boards below them.

#include "gui/stage/layout/story/shelf.hpp"

namespace glasslog::gui::staging::story {

// The cheapest arrangement is drawn. Each pixel by which tiles are too small costs 1.
namespace cost_of {

inline constexpr double tightness = 15;
inline constexpr double unusual_heads = 24;  // one broker has its name above, and several beside
inline constexpr double hidden_tile = 100;
inline constexpr double scrolled_pixel = 50;

}  // namespace cost_of

struct PlacedBoard {
    const Board* board = nullptr;
    Scene face;
    Box box = {};
};

class Middle {
public:
    // Tries the names and labels beside the tiles and above them, and keeps what looks best.
    Middle(const Script& script, Size room);

    double cost() const { return cost_; }

    // Adds the brokers to the plan, in the middle of the column. Returns the y below everything.
    double place(Plan& plan, std::vector<PlacedBoard>& boards, Box column);

    void draw(const Canvas& canvas) const;

private:
    struct Card {
        const StageBroker* broker = nullptr;
        Scene head_above = Scene();
        Scene head_beside = Scene();
        Scene trays = Scene();
        std::vector<Shelf> shelves = {};
    };

    struct Style {
        bool has_heads_above = true;
        ShelfStyle shelves;
    };

    void add_card(const BrokerPlan& listed);
    void align_replicas();
    void consider(Style style);

    // A narrow column, as beside a sheet, has smaller names and may show fewer tiles.
    bool is_narrow() const { return room_.width < 560 && script_->model.brokers.size() > 1; }

    double head_width() const { return is_narrow() ? 116 : 160; }

    double padding(const Style& style) const;
    double shelf_gap(const Style& style) const;
    double shelves_height(const Card& card, const Style& style) const;
    double height_of(const Card& card, const Style& style) const;
    double height_of(const Style& style) const;
    BrokerPlan place_card(const Card& card, Box box, double slack) const;

    const Script* script_;
    Size room_;
    Scene heading_;
    std::vector<Card> cards_;
    std::vector<PlacedBoard> boards_;

    // What the widest of each kind needs.
    double label_width_ = 0;
    double tile_width_min_ = 40;
    int tile_count_ = 1;

    Style style_;
    double cost_ = 1e9;
};

}  // namespace glasslog::gui::staging::story
