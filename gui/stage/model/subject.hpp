#pragma once

// What a user can select on the stage, and the answer to "Why?" about it.

#include "gui/stage/model/stage_model.hpp"

namespace glasslog::gui {

struct Subject {
    enum class Kind : std::uint8_t {
        record,    // `record`, in all its places; also if it is unreadable or lost
        queued,    // the records that wait at the producer `name`
        replica,   // the crown or the label of the log of `record.partition` on the broker `name`
        bookmark,  // the position of the group `name` in `record.partition`
        node,      // `name`: its state, its partitions and its lag
        group,     // `name`
        topic,     // `name`
        link,      // between `name` and `other`
        term,      // `name`, in English; see terms.hpp
    };

    Kind kind = Kind::record;
    RecordId record = {};
    std::string name = {};
    std::string other = {};

    friend bool operator==(const Subject&, const Subject&) = default;
};

// One step of an explanation, in the user's language.
struct Cause {
    std::optional<Instant> time;  // empty for a rule of Kafka, or for what has not happened yet
    std::string text;
    bool is_harm = false;
};

struct Explanation {
    std::string title;    // "Record 7 of partition 1"
    std::string summary;  // one or two sentences that answer the question
    std::optional<Content> content;
    std::vector<Cause> causes;  // oldest first
};

}  // namespace glasslog::gui
