#pragma once

// A change of a file that an OsFile has requested. execute() can block while the disk stalls, so it
// uses nothing that belongs to the reactor.

#include "core/base/payload.hpp"
#include "core/os/disk/file_table.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace glasslog::os {

struct FileWrite {
    enum class Kind : std::uint8_t {
        append,
        truncate,
        sync,  // execute() does nothing: a worker syncs the file when the writes before are done
    };

    Kind kind = Kind::append;
    std::shared_ptr<FileNode> node;  // execute() only uses `writer` and `lane`
    std::shared_ptr<FileHandle> descriptor;
    Payload payload;         // what an append writes
    std::uint64_t size = 0;  // the size of the file after a truncation
    Waiting<void> waiting;
    std::uint64_t epoch = 0;         // write_epoch of the node
    std::optional<IoError> refusal;  // execute() does nothing

    // Set by execute().
    int failure = 0;             // errno
    std::uint64_t file_end = 0;  // afterwards

    // Any thread may call this, but only one at a time for each file. What an append has written
    // before it failed is removed. Writes of the same epoch then fail, too: otherwise a file could
    // contain an append without the one before.
    void execute();

private:
    int append();
    int truncate();
};

}  // namespace glasslog::os
