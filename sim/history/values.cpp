#include "sim/history/values.hpp"

#include "sim/history/schemas.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

constexpr std::size_t traced_bytes_max = 32;
constexpr std::size_t staged_bytes_max = 64;

std::string traced_text(const std::optional<Bytes>& bytes) {
    return bytes ? std::string(as_text(bytes->view()).substr(0, traced_bytes_max)) : std::string();
}

// record_value() begins with "p1/7 ". A record with a name_header() has a value of another kind.
std::string traced_value(const LoadSpec& load, const auto& record) {
    if (record.value && !record.headers.empty())
        return readable_value(record.value->view()).substr(0, traced_bytes_max);
    std::string text = traced_text(record.value);
    text.erase(std::min(text.find(' '), text.size()));
    if (load.values == TracedValues::numbers) text.erase(0, text.find('/') + 1);
    return text;
}

}  // namespace

std::string staged_text(std::string_view text) {
    const auto continues = [&](std::size_t at) {
        return at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80;
    };
    std::size_t size = std::min(text.size(), staged_bytes_max);
    while (size > 0 && continues(size))
        --size;
    return std::string(text.substr(0, size));
}

std::optional<trace::kinds::ValueWritten> value_to_write(const LoadSpec& load,
                                                         const client::NewRecord& record) {
    if (load.values == TracedValues::none) return std::nullopt;
    return trace::kinds::ValueWritten{.topic = record.topic,
                                      .key = traced_text(record.key),
                                      .value = traced_value(load, record),
                                      .is_tombstone = !record.value};
}

void trace_written(runtime::Trace& sink,
                   std::optional<trace::kinds::ValueWritten> written,
                   const client::RecordPlace& place) {
    if (!written || place.offset == no_offset) return;
    written->partition = place.partition.partition;
    written->offset = place.offset;
    trace::emit(sink, *written);
}

void trace_read(runtime::Trace& sink, const LoadSpec& load, const client::ConsumedRecord& record) {
    if (load.values == TracedValues::none) return;
    trace::emit(
        sink,
        trace::kinds::ValueRead{.topic = record.partition.topic,
                                .partition = record.partition.partition,
                                .offset = record.offset,
                                .key = traced_text(record.key),
                                .value = traced_value(load, record),
                                .is_tombstone = !record.value,
                                .is_in_memory = std::get<ConsumeLoad>(load.work).is_repeating});
}

}  // namespace glasslog::sim
