#pragma once

// The parts of the arrangement for KRaft and ZooKeeper.

#include "gui/stage/layout/drawing/canvas.hpp"
#include "gui/stage/model/coordination.hpp"

#include <map>

namespace glasslog::gui::staging::coordination {

// Where the parts have been drawn, for the wires and the flights between them.
struct Places {
    struct Card {
        const StageNode* node = nullptr;
        Box box;
    };

    std::map<NodeId, Card> cards;
    std::map<std::pair<NodeId, RecordId>, Box> records;
    Box tree;
    std::vector<std::pair<const ZnodeRow*, Box>> znodes;
};

std::string words(const Canvas& canvas, const Phrase& text);

// Draws an icon and a text in one line, whose left middle is `at`.
void draw_caption_line(
    const Canvas& canvas, Point at, const Caption& caption, int pixels, double room);

double card_tile_width(const Canvas& canvas, const CardTile& tile, int pixels);
void draw_card_tile(const Canvas& canvas, Box box, const CardTile& tile, int pixels);

// Cards above each other. A wide one has its tiles beside its name, and a narrow one below it.
class CardColumn {
public:
    CardColumn(const Canvas& canvas, const std::vector<NodeCard>& cards, double width);

    // Returns the width at which the tiles of each card stand beside its name, at their full size.
    static double ample_width(const Canvas& canvas, const std::vector<NodeCard>& cards);

    // Returns the height that comes closest to `room`.
    double height_in(double room) const;

    // The height of the box must be a result of height_in().
    void draw(Box box, Places& places) const;

private:
    bool is_wide() const;
    double strip_width() const;
    double least_tile_height(const NodeCard& card) const;
    double least_height(const NodeCard& card) const;
    double least_height() const;

    // Returns the places of the newest tiles that fit, relative to the corner of their strip.
    std::vector<Box> flow(const NodeCard& card, double tile_height) const;

    void draw_card(const NodeCard& card, Box box, Places& places) const;
    void draw_strip(const NodeCard& card, Box strip, double title_room, Places& places) const;

    const Canvas& canvas_;
    const std::vector<NodeCard>& cards_;
    double width_;
    int pixels_;  // on the tiles
};

// The frame around the controllers or the tree has this padding, and a title of this height.
inline constexpr double frame_padding = 12;
inline constexpr double frame_title_height = 42;

void draw_titled_frame(const Canvas& canvas,
                       Box box,
                       const std::string& name,
                       const std::string& purpose);

// Returns the height of ZooKeeper's frame that comes closest to that of the room.
double tree_height_in(const Coordination& picture, Size room);
void draw_tree(const Canvas& canvas, Box box, Places& places);

// The links within a column bend into a lane of this width beside it.
inline constexpr double peer_lane = 52;

// Draws the links, the ties of znodes to their clients, and the records in flight.
void draw_connections(const Canvas& canvas, const Places& places);

}  // namespace glasslog::gui::staging::coordination
