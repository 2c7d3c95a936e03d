#pragma once

// These pure functions turn the files of a data directory into lines of text, for `glasslog dump`.
// For unreadable bytes there is a line with position and reason.

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"
#include "core/base/unique_function.hpp"

#include <cstdint>
#include <string>
#include <string_view>

namespace glasslog::storage {

// Receives one line without its newline.
using LineSink = UniqueFunction<void(const std::string&)>;

enum class DumpDepth : std::uint8_t { batches, records };

// Describes a `<base>.log`: a line for each batch with the fields of its header and "isvalid"; with
// DumpDepth::records, also a line for each record. Returns the size of all complete batches in
// bytes.
std::uint64_t describe_segment(ByteView bytes, DumpDepth depth, LineSink& out);

// `<base>.index`: "offset: 17 position: 4321".
void describe_offset_index(ByteView bytes, Offset base, LineSink& out);

// `<base>.timeindex`: "timestamp: 1700000000000 offset: 17".
void describe_time_index(ByteView bytes, Offset base, LineSink& out);

// `<offset>.snapshot`: a line per producer.
void describe_snapshot(ByteView bytes, LineSink& out);

// `<base>.txnindex`: an aborted transaction per line. Entries of 34 bytes: version i16, producer
// id, first and last offset (of the marker), last stable offset i64 each.
void describe_txn_index(ByteView bytes, LineSink& out);

// Prints a text file. If the file cannot be decoded, the last line is the reason.
void describe_text_file(std::string_view name, ByteView bytes, LineSink& out);

// Calls one of the functions above, depending on the name of the file. Returns false if the name is
// unknown.
bool describe_file(std::string_view name, ByteView bytes, DumpDepth depth, LineSink& out);

// True if such a file is corrupt. describe_file() prints the reason.
bool is_damaged_file(std::string_view name, ByteView bytes);

}  // namespace glasslog::storage
