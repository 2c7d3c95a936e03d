#pragma once

// The loads that model what runs around Kafka: a source connector, a stream job, a schema registry.
// The grammar: docs/reference/scenario-loads.md, "Connectors, jobs and schemas".

#include "core/base/time.hpp"

#include <array>
#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::sim {

// The names of the fields of a record. Each field is a number, and has no default.
using Schema = std::vector<std::string>;

// The fields that a producer writes, or that a consumer needs. Without fields, values are opaque.
struct SchemaUse {
    Schema fields;
    std::string registry;  // the name of its load; empty: each record has the names of its fields
};

// Copies the rows of a table to a topic, and stores its position in another topic.
struct SourceLoad {
    std::string positions;  // the name of that topic; empty: it uses a file
    std::vector<std::string> rows;
    Duration every = Duration::milliseconds(500);  // the time to read a row
    std::int64_t store_every = 3;                  // rows
    bool starts_later = false;                     // by a `restart` step
    std::vector<std::string> keys = {};  // used in turn; empty: the number of the row, from 1
};

// Counts the records of each key, and writes each new count to a topic.
struct JobLoad {
    std::string output;            // the name of that topic
    std::int64_t store_every = 3;  // records between two checkpoints
    bool is_offset_only = false;   // its checkpoints lack the counts
};

// Who must be able to read whom after a change of a schema: new consumers old records (backward),
// old consumers new records (forward), or both.
enum class Compatibility : std::uint8_t { backward, forward, full, none };

constexpr auto spellings(Compatibility) {
    return std::array{"backward", "forward", "full", "none"};
}

// Gives ids to schemas, and stores them in its topic.
struct RegistryLoad {
    Compatibility compatibility = Compatibility::backward;
};

}  // namespace glasslog::sim
