#pragma once

// Reads or searches the messages of a topic, without joining a group.

#include "core/client/records.hpp"
#include "core/schema/frame.hpp"
#include "core/schema/schema_error.hpp"
#include "gui/window/browser/worker.hpp"

#include <QString>

namespace glasslog::gui::browser {

// newest reads backwards from the end; the others read forwards.
enum class From : std::uint8_t { newest, oldest, offset, time };

struct ScanQuery {
    std::string topic;
    std::optional<PartitionIndex> partition;  // empty: all
    From from = From::newest;
    Offset offset;
    WallTime time;
    QString text;  // in key, value, their JSON or headers, in any case; empty matches all
    std::size_t count_max = 100;
    std::string registry = {};  // the URL of a schema registry; empty: nothing is decoded
    bool is_live = false;       // for tail(), which needs From::newest
};

// What is known about a key or a value that begins with a schema id. Without a registry, that is
// only the id.
struct Decoding {
    schema::SchemaId id;
    std::string type = {};   // "Avro"; empty unless it was decoded
    std::string json = {};   // shortened like the bytes, and then ends with "…"
    std::string error = {};  // why it was not decoded
};

// A record with at most the first 4 KiB of its key, 64 KiB of its value, and 32 headers of 1 KiB.
// The sizes are those of the whole record.
struct Message {
    client::ConsumedRecord record;
    std::size_t key_bytes = 0;
    std::size_t value_bytes = 0;
    std::size_t header_count = 0;
    std::optional<Decoding> key_decoding = {};
    std::optional<Decoding> value_decoding = {};
};

enum class ScanEnd : std::uint8_t { complete, enough, limit, stopped };

// `total_count` counts the offsets from the start of the scan to the other end of the logs.
struct ScanProgress {
    std::int64_t read_count = 0;
    std::int64_t total_count = 0;
};

// The messages are in the direction of the scan, by offset for one partition and else by timestamp.
// After an error, they are those that could be read. `registry_error` is the outage that has ended
// decoding.
struct ScanResult {
    std::vector<Message> messages;
    ScanProgress progress;
    ScanEnd end = ScanEnd::complete;
    std::optional<client::ClientError> error;
    std::optional<schema::SchemaError> registry_error;
};

// A scan ends after this many records or bytes.
inline constexpr std::int64_t scanned_records_max = 5'000'000;
inline constexpr std::size_t scanned_bytes_max = std::size_t(2) << 30;

// Reads up to the ends that the logs have at the call. Calls `on_progress` in the same thread.
ScanResult scan(Link& link,
                const ScanQuery& query,
                const std::function<void(ScanProgress)>& on_progress);

// Reads the newest messages, and then new ones until the link is cancelled. It keeps `count_max` of
// them, the last arrival first. It calls `on_news` in the same thread, five times a second at most.
ScanResult tail(Link& link,
                const ScanQuery& query,
                const std::function<void(const ScanResult&)>& on_news);

}  // namespace glasslog::gui::browser
