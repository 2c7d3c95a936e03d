#pragma once

// The records that the window reads and sends for the stage of a real cluster.

#include "gui/stage/model/stage_model.hpp"

#include <cstdint>
#include <string>

namespace glasslog::gui {

// The key and the value are short texts that are safe to show.
struct FetchedRecord {
    RecordId id;
    std::string key;
    std::string value;
};

// A record that the user sends. Its number is unique in the window.
struct OwnRecord {
    std::int64_t number = 0;
    std::string producer;
    PartitionName partition;
    std::string key;
    std::string value;
    Acks acks = Acks::all;
};

// `offset` and `error` are those of a record_settled.
struct SendResult {
    std::int64_t number = 0;
    Offset offset = no_offset;
    std::int16_t error = 0;
};

}  // namespace glasslog::gui
