#pragma once

// The parts of the stage. Each function draws its part where the plan has put it, and adds its
// controls.

#include "gui/stage/layout/drawing/canvas.hpp"

namespace glasslog::gui::staging {

void draw_producers(const Canvas& canvas);

std::vector<const LostRecord*> lost_by(const StageModel& model, NodeId producer);

// Draws what lies below the name of the open producer.
void draw_form(const Canvas& canvas, const ProducerPlan& card);

// Returns the partition that the key in the form chooses; nothing without a form or a key.
std::optional<PartitionName> aimed_partition(const Canvas& canvas);

void draw_topic_bar(const Canvas& canvas);
void draw_brokers(const Canvas& canvas);

// Draws the well, the label and the tiles of a log.
void draw_log(const Canvas& canvas, const BrokerPlan& card, const RowPlan& row);

// True for a doomed tile whose record was confirmed. The others break no promise.
bool is_lost(const Tile& tile, const RowPlan& row);

// Draws the tiles of a log with their offsets, bookmarks and notes. Bookmarks keep their labels to
// the right of `labels_left`.
void draw_tiles(const Canvas& canvas,
                const BrokerPlan& card,
                const RowPlan& row,
                double labels_left);

// Draws the spans and boundaries of a log. Only a shelf has room for their captions.
void draw_spans(const Canvas& canvas, const RowPlan& row, const LogAnnotation& annotation);

// Returns the row from which the crown is gliding to `heir`, or null.
const RowPlan* row_losing_crown(const Plan& plan, const RowPlan& heir);

// It must follow the cards of all brokers, because a crown passes over them.
void draw_gliding_crowns(const Canvas& canvas);

// Returns "leader", "follower" or what is special about this replica, with its colour.
TextRun role_of(const Canvas& canvas, const BrokerPlan& card, const RowPlan& row);

// Returns the control that selects a replica.
Control replica_control(const Canvas& canvas, const BrokerPlan& card, const RowPlan& row, Box box);

// Returns the offset after the last record that a consumer may read.
Offset readable_end(const StageLog& log);

// A bookmark in a row.
struct Marker {
    const Bookmark* bookmark = nullptr;
    Offset offset;           // differs from that of the bookmark while it is dragged
    double x = 0;            // where its pole stands
    Box grip = {};           // on the pole
    Box flag = {};           // empty in a thin row
    std::string label = {};  // empty for a small pennant
};

std::vector<Marker> place_markers(const Canvas& canvas, const RowPlan& row, double labels_left);

// Returns the part of a tile that the grips of bookmarks leave to it.
Box beside_grips(Box tile, const std::vector<Marker>& markers);

// The poles are drawn before the tiles, so that a gliding one passes behind them.
void draw_poles(Scene& scene, const RowPlan& row, const std::vector<Marker>& markers);
void draw_markers(const Canvas& canvas, const RowPlan& row, const std::vector<Marker>& markers);

// Returns a list such as "0, 2".
std::string numbers_of_partitions(const std::vector<PartitionName>& partitions);

void draw_groups(const Canvas& canvas);
void draw_consumer(const Canvas& canvas, const StageGroup& group, const ConsumerPlan& card);
void draw_quorum(const Canvas& canvas);

// Returns "chose Broker 2" while that is news, and else an empty text. It is brief if the room is
// small.
std::string news_of_controller(const Canvas& canvas, double room);

void draw_wires(const Canvas& canvas);

// Draws a wire along a route, with an arrowhead at its end if `has_arrow`.
void draw_route(Scene& scene, const Route& route, const Look& look, bool has_arrow);

// Returns the node whose links the scissors offer, or an empty name if there is room for all links.
std::string node_for_cutting(const Canvas& canvas);

// Takes the place of the topic bar while the user holds the scissors.
void draw_cutting_hint(const Canvas& canvas);

// Draws the links that are cut, and those that the scissors offer. It must follow all other
// controls, because its handles avoid them.
void draw_links(const Canvas& canvas, std::size_t first_control);

void draw_flights(const Canvas& canvas);

}  // namespace glasslog::gui::staging
