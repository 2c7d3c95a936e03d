#pragma once

// The logs of partitions: one lane for each replica, with its offsets and batches.

#include "gui/model/partitions.hpp"
#include "gui/scene/view.hpp"

#include <vector>

namespace glasslog::gui {

inline constexpr double lanes_height_min = 112;  // one log

// Partitions with several replicas: see replicated_log_layout.hpp. Others have one lane: the newest
// records as cells, the high watermark as a flag, the log end as a bracket, the synced part as a
// bar below, lost records in a separate row, and the positions of clients. A lane that does not fit
// is not drawn; unless the logs are scrolled, they begin at a highlighted one that would not fit. A
// cell is a record, or a batch if the high watermark or the end of the synced part would not fit
// otherwise. The metadata log of several voters has its own pane. Ids: logs, high watermarks, nodes
// and batches.
Scene layout_lanes(const View& view);

// The height that the first eight partitions need at the width of the view.
double lanes_height(const View& view);

// Returns "open", "recovering" or "closed", and after a power loss "all synced" or "tail
// uncertain".
std::string state_words(const trace::ReplicaPicture& log, Translator tr);

// Returns a text such as "p1: acknowledged below 30" or "c1: consumed below 12".
std::string position_text(const View& view, const trace::ClientPicture& client);

// Returns "?" if the high watermark is unknown.
std::string watermark_text(const trace::ReplicaPicture& log);

// The partitions in the order of their lanes.
std::vector<Replicas> partitions_in_order(const View& view);

}  // namespace glasslog::gui
