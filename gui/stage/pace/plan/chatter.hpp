#pragma once

// Chooses the requests and responses that fly in the layer Protocol. A cluster exchanges hundreds
// in a second, so each link shows one exchange at a time, and the others are left out.

#include "gui/stage/pace/plan/schedule.hpp"

#include <map>
#include <optional>
#include <utility>

namespace glasslog::gui::pace {

class Chatter {
public:
    explicit Chatter(Schedule& schedule) : schedule_(schedule) {}

    // A message flies only when the trace shows its delivery or its loss.
    void see(const trace::Event& event, const Facts& facts);

    // Forgets the exchanges that are under way.
    void clear();

private:
    struct Message {
        NodeId from = no_node;
        kinds::MessageSent sent;
    };

    struct Link {
        ScreenTime free;            // when the last message lands
        std::int16_t api_key = -1;  // what the last request asked for
        std::optional<std::pair<std::int64_t, std::int32_t>> awaited;  // connection, correlation
    };

    void end(const trace::MessageKey& key, bool is_dropped);
    bool has_room_for(const Link& link, std::int16_t api_key) const;

    Schedule& schedule_;
    std::map<trace::MessageKey, Message> under_way_;
    std::map<std::pair<NodeId, NodeId>, Link> links_;  // the lower id is first
};

}  // namespace glasslog::gui::pace
