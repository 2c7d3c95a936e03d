#pragma once

// The geometry of the stage: a box for each card and each log. It is computed before anything is
// drawn, so that wires and flights know where they end. A plan points into its StageModel.

#include "gui/stage/layout/stage_layout.hpp"

#include <cstdint>
#include <optional>
#include <vector>

namespace glasslog::gui::staging {

enum class RowStyle : std::uint8_t {
    story,   // for a lesson; gui/stage/layout/story plans and draws it
    shelf,   // a title above a well with tiles and their offsets
    beside,  // a label at the left of the tiles
    thin,    // a number and small tiles without offsets, perhaps in several columns
};

// How large the brokers and their logs are drawn.
struct Density {
    RowStyle style = RowStyle::beside;
    double header = 0;        // the height of the line with a broker's name
    double leader_row = 0;    // includes the gap to the next row
    double follower_row = 0;  // 0 if followers are folded into squares
    double padding = 0;       // below the last row
    double gap = 0;           // between cards
    double label_width = 0;
    Size tile;
    double pitch = 0;  // from one tile to the next
    int tile_pixels = 14;
    int name_pixels = 17;
    int columns = 1;
    double span_lane = 0;  // the part of a shelf that is below its offsets, for annotations
};

// The place of the button "+ 5 more". Its box is empty if there is room for everything.
struct Fold {
    Box box;
    std::size_t hidden_count = 0;
};

// One log on one broker.
struct RowPlan {
    const StageTopic* topic = nullptr;
    const StagePartition* partition = nullptr;
    const StageLog* log = nullptr;
    bool is_main = false;  // stands for its partition, and has its wires and bookmarks
    Box box = {};

    // These are set by settle().
    Box strip = {};      // as high as a tile, and as wide as all tiles and the note after them
    Box flag_line = {};  // where a story has room for the flags of bookmarks
    double tile_width = 0;
    double pitch = 0;
    double indent = 0;  // the room before the first tile, for the number of hidden ones
    int place_count = 0;
    double first = 0;   // the offset at the left of the strip; a fraction while the row glides
    double growth = 1;  // 0 for a small row, 1 for a large one, and between while its role changes

    bool is_large() const { return is_main || log->role == ReplicaRole::leader; }

    // The place may lie outside the strip.
    Box place_of(double offset) const;

    // Returns the visible place that is nearest to that of the offset.
    Box place_near(Offset offset) const;
};

struct BrokerPlan {
    const StageBroker* broker = nullptr;
    Box box = {};
    std::vector<RowPlan> rows = {};
    std::vector<RowPlan> squares = {};  // folded followers
    Box squares_label = {};             // empty if there is no room for it
    Fold more_rows = {};
    Fold more_squares = {};
};

enum class ProducerStyle : std::uint8_t {
    form,
    short_form,  // key, value and Send share a line
    card,
    line,
};

// In an upright plan, the short form is higher by this much, for the labels of its fields.
inline constexpr double field_labels_height = 16;

struct ProducerPlan {
    const StageProducer* producer = nullptr;
    ProducerStyle style = ProducerStyle::card;
    Box box = {};
    double port = 0;  // the distance of its wires from the top

    // The heights of the parts of the card, from the top; 0 for a part that is not shown.
    double body_height = 0;
    double lost_height = 0;
    double queue_height = 0;

    bool has_form() const {
        return style == ProducerStyle::form || style == ProducerStyle::short_form;
    }
};

enum class ConsumerStyle : std::uint8_t {
    card,  // stands for a group of one, which has no frame
    full,  // with a bar for the lag
    compact,
    line,
};

struct ConsumerPlan {
    const StageConsumer* consumer = nullptr;
    Box box = {};
};

struct GroupPlan {
    const StageGroup* group = nullptr;
    Box box = {};
    double title_height = 0;  // 0 without a frame
    std::vector<ConsumerPlan> consumers = {};
    Box add_consumer = {};  // if it is empty, the title has a small button
    Fold more = {};
};

struct VoterPlan {
    const StageVoter* voter = nullptr;
    Box box = {};
};

struct QuorumPlan {
    Box heading;  // empty if the title is inside the box
    Box box;      // empty if the stage does not show the controllers
    Box options;
    std::vector<VoterPlan> voters;
    bool is_detailed = false;  // each voter has a card with its role
};

// An empty box means that the stage does not have that part.
struct Plan {
    Box room;
    double bottom = 0;
    bool is_upright = false;
    Density density;
    ConsumerStyle consumer_style = ConsumerStyle::full;

    // In an upright plan, these clients stand side by side and have straight wires.
    bool has_producers_abreast = false;
    bool has_consumers_abreast = false;

    // In a story, wires cross this much room at the left of the brokers straight, for cut links.
    double links_width = 0;

    // The x at which copies pass the newest tiles of all logs. It is set by settle().
    double copy_lane = 0;

    Box producers_heading;
    Box brokers_heading;
    Box consumers_heading;
    Box topic_bar;

    std::vector<ProducerPlan> producers;
    std::vector<BrokerPlan> brokers;
    std::vector<GroupPlan> groups;
    QuorumPlan quorum;

    Box add_producer;
    Box add_broker;
    Box add_group;
    Fold more_producers;
    Fold more_groups;
};

// True if the stage has a topic bar, forms and a controller box.
constexpr bool is_for_building(Tools tools) {
    return tools == Tools::workshop || tools == Tools::real;
}

// Returns the topic that has the steppers, or null if there is no topic.
const StageTopic* chosen_topic(const StageModel& model, const StageView& view);

// True if a link between the two nodes is cut.
bool is_cut(const StageModel& model, NodeId one, NodeId other);

// True if what `from` sends to `to` is lost, whereas the other direction works.
bool is_cut_one_way(const StageModel& model, NodeId from, NodeId to);

// These return an empty annotation if the model has none.
const NodeAnnotation& annotation_of(const StageModel& model, NodeId node);
const LogAnnotation& annotation_of(const StageModel& model,
                                   NodeId broker,
                                   const PartitionName& partition);

Plan make_plan(Box room, const StageModel& model, const StageView& view, const Translator& tr);

// Moves the boxes to where they are in this frame while they glide, and chooses the visible part of
// each log.
void settle(Plan& plan, const StageModel& model, const StageView& view, Easing& easing);

}  // namespace glasslog::gui::staging
