#pragma once

// The records that the producers of a scenario send.

#include "core/client/records.hpp"
#include "sim/language/scenario.hpp"

namespace glasslog::sim {

// Identifies a record of `load` whose value is not record_value().
client::Header name_header(const LoadSpec& load, std::int64_t number);

// The record of `load` with this number, counted from 0. Its value is record_value(); a tombstone,
// or a record with one of the `values` of its load, has a name_header().
client::NewRecord numbered_record(const LoadSpec& load,
                                  const ProduceLoad& work,
                                  std::int64_t number);

// Gives a numbered record the key and the value of a `send` step. `name` is its name_header().
void apply_send(const SendStep& step, const client::Header& name, client::NewRecord& record);

}  // namespace glasslog::sim
