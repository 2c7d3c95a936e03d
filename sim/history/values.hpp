#pragma once

// Keys and values of single records in the trace, so that the GUI can show them.

#include "core/client/records.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/client.hpp"
#include "sim/language/scenario.hpp"

#include <optional>

namespace glasslog::sim {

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
