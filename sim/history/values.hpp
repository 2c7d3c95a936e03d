#pragma once

// Keys and values of single records in the trace, so that the GUI can show them.

#include "core/client/records.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/client.hpp"
#include "sim/language/scenario.hpp"

#include <optional>
#include <string>
#include <string_view>

namespace glasslog::sim {

// Cuts a key or a value to the size that the events of the stage have, between two UTF-8
// characters.
std::string staged_text(std::string_view text);

// The event for a record that is not yet acknowledged; empty if the load reports no values.
std::optional<trace::kinds::ValueWritten> value_to_write(const LoadSpec& load,
                                                         const client::NewRecord& record);

// Completes that event, and emits it.
void trace_written(runtime::Trace& sink,
                   std::optional<trace::kinds::ValueWritten> written,
                   const client::RecordPlace& place);

// Emits the value of a record that a ConsumeLoad has received.
void trace_read(runtime::Trace& sink, const LoadSpec& load, const client::ConsumedRecord& record);

}  // namespace glasslog::sim
