#pragma once

// Older versions of Glasslog wrote some facts only as part of a sentence. This is the one place
// that reads such sentences. Everything else sees the fields of the current version.

#include "core/trace/event.hpp"
#include "core/trace/file/writer.hpp"

#include <cstdint>

namespace glasslog::trace {

// Fills the fields that an event of an older trace lacks, and leaves a current event unchanged.
// `fields` points to the decoded struct of the kind with this number. decode_fields() calls it, so
// the bytes of the event, and the hash of its trace, stay as they were written.
void upgrade_old_event(std::uint16_t number, void* fields);

// Whether `old` has the payload that older versions wrote for `current`, an event of the same kind.
// The upgrade only guesses some fields, so a comparison must leave them out.
bool is_old_form_of(const Event& old, const Event& current);

// Fills `is_attached` and `scenario` of a header that ends before them.
TraceHeader upgrade_old_header(TraceHeader header);

}  // namespace glasslog::trace
