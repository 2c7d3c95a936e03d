#pragma once

// What single and replicated logs show about transactions, compaction, keys, values and the store.

#include "gui/scene/logs/cells.hpp"
#include "gui/scene/view.hpp"

#include <functional>

namespace glasslog::gui {

// The cells of a log. x_of: the left edge of the cell of an offset.
struct Columns {
    Offset first;  // the offset of the first cell
    std::function<double(Offset)> x_of;
    bool is_by_record = true;  // false: a cell can have several records
};

// The state of a cell that would be `plain` without transactions, compaction and tiers. That it is
// above the high watermark, uncertain or lost is more important. last: inclusive.
CellState refined_state(const trace::ReplicaPicture& log,
                        Offset first,
                        Offset last,
                        CellState plain);

// The next offset above `from` at which refined_state() can change, or `end`.
Offset end_of_refined_state(const trace::ReplicaPicture& log, Offset from, Offset end);

// True if the log has had transactions at any time of the run, so that its rows do not move.
bool has_transactions(const View& view, const trace::PartitionName& partition);

// Records below it are drawn as consumed: by any of the clients, or in a log with transactions by
// all consumers, because their isolation levels can differ.
Offset consumed_end(const View& view,
                    const trace::PartitionName& partition,
                    const std::vector<const trace::ClientPicture*>& clients);

// True if the partition has records with keys or values, and the view shows them.
bool has_values(const View& view, const trace::PartitionName& partition);

// True if the partition has segments in the store.
bool is_tiered(const View& view, const trace::PartitionName& partition);

// The width that a cell needs for the keys and values below it.
double width_of_values(const View& view, const trace::PartitionName& partition);

// The flag of the last stable offset, left of a dashed line through the box of the rows. It has no
// line if the offset is too old to have a cell. Returns the box of the flag.
Box draw_last_stable(Scene& scene,
                     const View& view,
                     const trace::ReplicaPicture& log,
                     const Columns& columns,
                     Box rows);

// Draws from `top` downwards: a row of keys, a row of values, and a bracket below the batches of
// each transaction, with its producer and outcome, and a row for the store. Returns the y below.
double draw_record_rows(Scene& scene,
                        const View& view,
                        const trace::ReplicaPicture& log,
                        const Columns& columns,
                        double top);

// Draws the table of a consumer that has one, and returns the y below.
double draw_table(Scene& scene, const View& view, const trace::ClientPicture& client, double top);

}  // namespace glasslog::gui
