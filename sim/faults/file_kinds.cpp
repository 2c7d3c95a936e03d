#include "sim/faults/file_kinds.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

constexpr FileKind file_kind_table[]{
    {"any", FilePlace::anywhere, "", FileUse::state, SegmentAge::any, true},
    {"segment", FilePlace::partition, ".log", FileUse::records, SegmentAge::any, true},
    {"active-segment", FilePlace::partition, ".log", FileUse::records, SegmentAge::active},
    {"sealed-segment", FilePlace::partition, ".log", FileUse::records, SegmentAge::sealed},
    {"index", FilePlace::partition, ".index", FileUse::derived},
    {"time-index", FilePlace::partition, ".timeindex", FileUse::derived},
    {"txn-index", FilePlace::partition, ".txnindex", FileUse::derived},
    {"producer-snapshot", FilePlace::partition, ".snapshot", FileUse::derived},
    {"epochs", FilePlace::partition, "leader-epoch-checkpoint", FileUse::derived},
    {"seal", FilePlace::partition, "seal.deleted", FileUse::evidence},
    {"partition-metadata", FilePlace::partition, "partition.metadata"},
    {"recovery-points", FilePlace::log_directory, "recovery-point-offset-checkpoint"},
    {"log-starts", FilePlace::log_directory, "log-start-offset-checkpoint"},
    {"high-watermarks", FilePlace::log_directory, "replication-offset-checkpoint"},
    {"cleaner-offsets", FilePlace::log_directory, "cleaner-offset-checkpoint"},
    {"meta-properties", FilePlace::log_directory, "meta.properties"},
    {"clean-marker", FilePlace::log_directory, ".kafka_cleanshutdown", FileUse::evidence},
    {"bootstrap", FilePlace::log_directory, "bootstrap.checkpoint"},
    {"quorum-memory", FilePlace::log_directory, "quorum-memory"},
    {"checked-copy", FilePlace::log_directory, ".checked"},
    {"metadata-segment", FilePlace::quorum, ".log", FileUse::records},
    {"metadata-index", FilePlace::quorum, "index", FileUse::derived},
    {"metadata-epochs", FilePlace::quorum, "leader-epoch-checkpoint", FileUse::derived},
    {"metadata-seal", FilePlace::quorum, "seal.deleted", FileUse::evidence},
    {"metadata-snapshot", FilePlace::quorum, ".checkpoint", FileUse::records},
    {"quorum-state", FilePlace::quorum, "quorum-state"},
    {"metadata-checked-copy", FilePlace::quorum, ".checked"},
};

}  // namespace

std::span<const FileKind> file_kinds() {
    return file_kind_table;
}

const FileKind* find_file_kind(std::string_view name) {
    const auto* const found = std::ranges::find(file_kind_table, name, &FileKind::name);
    return found == std::end(file_kind_table) ? nullptr : found;
}

std::string FileChoice::text() const {
    return std::string(kind->name) + (partition.empty() ? "" : "(" + partition + ")");
}

}  // namespace glasslog::sim
