#pragma once

// A column at one side of the brokers of a lesson: its clients and boards, the clock and the
// controller.

#include "gui/stage/layout/story/middle.hpp"

namespace glasslog::gui::staging::story {

class Wing {
public:
    Wing(const Script& script, Board::Column side);

    bool empty() const { return blocks_.empty(); }

    // True if it has records or tables, which need more width than a name.
    bool has_trays() const;

    // Returns the least gap to the brokers in which the captions of its wires fit.
    double gap_min() const;

    // Sketches the cards in the largest size that fits. Returns what that size costs.
    double fit(Size room);

    // An upright stage has no room between its cards, so each says what is on its wires.
    void fit_upright(double width);

    // Adds each card to the plan, as near to the height of its logs as the others allow. Returns
    // the y below the last.
    double place(Plan& plan, std::vector<PlacedBoard>& boards, Box column);

    void draw(const Canvas& canvas) const;

private:
    struct Client {
        Portrait portrait;
        std::string topic;
        const StageProducer* producer = nullptr;
        const StageConsumer* consumer = nullptr;
        Scene face = Scene();
    };

    // What moves as one.
    struct Block {
        enum class Kind : std::uint8_t { client, group, board, clock, controller };

        bool has(NodeId node) const;

        Kind kind = Kind::client;
        std::vector<Client> clients = {};
        const StageGroup* group = nullptr;
        const Board* board = nullptr;
        NodeId neighbour = no_node;  // the client above or below which a board stands
        bool is_above = false;
        Scene face = Scene();  // for a group, its title
        double height = 0;
        Box box = {};
    };

    void add_group(const StageGroup& group);
    void add_board(const Board& board);
    void sketch(Block& block, Sketcher sketcher, double width) const;
    void sketch_all(int pixels, std::size_t chip_lines, double width);
    double level_of(const Block& block, const Plan& plan, Box column) const;
    void place_clients(const Block& block, Plan& plan) const;
    void draw_client(const Canvas& canvas, const Client& client) const;

    const Script& script_;
    std::vector<Block> blocks_;
    double height_ = 0;
};

}  // namespace glasslog::gui::staging::story
