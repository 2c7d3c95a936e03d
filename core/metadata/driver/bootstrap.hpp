#pragma once

// The files of a data directory before its node first starts. `format` writes them, and the first
// leader of the empty metadata log reads them. Sources: KIP-778, KIP-853, KIP-900;
// docs/explanation/storage.md.
//
//   meta.properties                    whose directory it is
//   bootstrap.checkpoint               the first records of the metadata log, as a snapshot
//   __cluster_metadata-0/              in the metadata directory of a controller whose quorum is
//     0…0-0…0.checkpoint               not configured: its first voters, as a snapshot

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/metadata/image/records.hpp"
#include "core/metadata/image/releases.hpp"
#include "core/protocol/messages/quorum/control_records.hpp"
#include "core/runtime/disk.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/integrity/checked_copy.hpp"
#include "core/storage/job.hpp"

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::metadata {

inline constexpr std::string_view bootstrap_file_name = "bootstrap.checkpoint";

// Returns a record for each level: metadata.version first, and the others sorted by name.
std::vector<Record> level_records(const FeatureLevels& levels);

// now: milliseconds since 1970.
Bytes encode_bootstrap(std::span<const Record> records, std::int64_t now);
Expected<std::vector<Record>, DecodeError> decode_bootstrap(const Bytes& file);

// Reads the records of `directory`/bootstrap.checkpoint; nullopt if there is no such file. The
// runner must be idle, and exist until `done` has run.
void bootstrap_records(storage::JobRunner& runner,
                       const std::string& directory,
                       runtime::IoDone<std::optional<std::vector<Record>>> done);

// Compares bootstrap.checkpoint with its checked copy, and restores one from the other. `sink` and
// `file` must exist until `done` has run.
void check_bootstrap(runtime::Trace& sink,
                     storage::CheckedFile& file,
                     bool is_foreign,
                     runtime::IoDone<void> done);

// The options of `glasslog storage format`. voters: the initial voters of a quorum with
// kraft.version 1.
struct Formatting {
    storage::MetaProperties meta;
    std::vector<Record> records;
    std::optional<protocol::VotersRecord> voters;
    std::int64_t now = 0;  // milliseconds since 1970
};

// name: relative to the data directory.
struct FormattedFile {
    std::string name;
    Bytes content;
};

// Returns the files in the order in which they must become durable. meta.properties is the last
// one, because it marks the directory as formatted.
std::vector<FormattedFile> formatted_files(const Formatting& formatting);

}  // namespace glasslog::metadata
