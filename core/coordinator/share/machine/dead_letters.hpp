#pragma once

// Dead letters: records in another topic that say which records a share group has given up, and
// why. Source: KIP-1191; docs/explanation/share-groups.md.

#include "core/coordinator/share/machine/log_read.hpp"
#include "core/metadata/configs/configs.hpp"

namespace glasslog::coordinator::share {

// Returns an empty name if the group has no such topic, or the cluster lacks the feature.
std::string dead_letter_topic(const metadata::Image& image, const std::string& group);

// Returns why a group may not write to this topic. Without this check, the right to configure a
// group would allow writes to any topic. A missing topic that the broker may create is accepted.
std::optional<std::string> dead_letter_topic_complaint(const metadata::ConfigLayers& layers,
                                                       std::string_view topic);

// What the letters of one batch have in common.
struct LetterHead {
    std::string_view group;
    std::string_view topic;  // that has the original records
    PartitionIndex index;
    WallTime now;
    std::size_t batch_bytes_max = 0;
    std::int64_t letter_count_max = INT64_MAX;  // at least 1
};

struct LetterBatch {
    Bytes bytes;
    std::vector<OffsetRange> covered;  // a prefix of the due records, never empty
    std::int64_t letter_count = 0;
};

// Builds one batch with the first letters of `due`, which must not be empty. `originals` is a read
// at the first due offset, and the batch ends where that read ends. A letter gets the key and the
// value of its original, unless that is missing, damaged or too large.
LetterBatch letter_batch(const LetterHead& head,
                         std::span<const DeadLetters> due,
                         const LogRead& originals);

}  // namespace glasslog::coordinator::share
