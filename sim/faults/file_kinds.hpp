#pragma once

// The catalogue of the files of a server. A fault that damages a file can name one of these kinds
// in place of a path, and the seed then chooses among the files of that kind.

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace glasslog::sim {

// The folder of a file. ZooKeeper servers keep their log like controllers.
enum class FilePlace : std::uint8_t { partition, quorum, log_directory, anywhere };

enum class SegmentAge : std::uint8_t { any, active, sealed };

// What a file is good for. That decides which damage a node must notice.
enum class FileUse : std::uint8_t {
    records,   // it consists of record batches
    derived,   // it can be rebuilt from the batches of its log
    state,     // it is replaced as a whole, and has a checksum in it or beside it
    evidence,  // a node that lacks it only checks more
};

struct FileKind {
    std::string_view name;
    FilePlace place = FilePlace::partition;
    std::string_view ending;  // the file's name ends in it
    FileUse use = FileUse::state;
    SegmentAge age = SegmentAge::any;
    bool is_group = false;  // it stands for other kinds, which divide its files among them
};

// Returns all rows. No file has two kinds, apart from groups.
std::span<const FileKind> file_kinds();

// Returns null if no kind has this name.
const FileKind* find_file_kind(std::string_view name);

// The FILE of a fault, if it is no path: "segment", or "segment(orders-0)".
struct FileChoice {
    const FileKind* kind = nullptr;
    std::string partition = {};  // empty for any

    std::string text() const;
};

}  // namespace glasslog::sim
