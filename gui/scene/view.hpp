#pragma once

// All that a picture of the cluster depends on.

#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/model/objects.hpp"
#include "gui/model/space_time/elections.hpp"
#include "gui/model/text/language.hpp"
#include "gui/model/transactions.hpp"
#include "gui/scene/scene.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::gui {

// The input of the layout functions.
struct View {
    trace::Snapshot now;
    trace::Snapshot all;  // at the end of the trace; so places do not change with time
    Instant time;
    Size size;
    std::string selected = {};  // an id of objects.hpp, or empty
    std::string focus = {};     // the partition that is shown first, or empty
    Translator tr = {};
    std::vector<std::string> highlights = {};
    std::vector<trace::MessagePicture> moving = {};  // added to those of `now`, or replace them
    std::size_t skipped = 0;                         // partitions above the visible ones
    bool has_disks = true;    // false: what is synced is unknown, or not part of the lesson
    bool has_values = true;   // false: keys and values are not part of the lesson
    bool is_lesson = false;   // internal topics and details of a single broker are left out
    bool is_compact = false;  // for a phone: the map has no legend, and its nodes are closer
    TransactionEffects effects = {};
    std::map<NodeId, VoterReading> voters = {};  // their timers and votes at `time`

    View sized(Size other) const {
        View view = *this;
        view.size = other;
        return view;
    }
};

}  // namespace glasslog::gui
