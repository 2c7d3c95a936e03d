#pragma once

// Converts between images and the records of snapshots, and folds the records of a log into images.
// Source: KIP-630; docs/explanation/controller.md.

#include "core/base/bytes.hpp"
#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "core/metadata/image/image.hpp"
#include "core/metadata/image/records.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <vector>

namespace glasslog::metadata {

// The records that build this image from an empty one, in the order of Kafka's snapshots: features,
// brokers, controllers, topics with their partitions, configurations, quotas, producer ids, access
// control entries, SCRAM credentials, delegation tokens; each kind sorted by name. Without
// kraft.version, which is a control record of the snapshot, and without offset and epoch, which are
// in its name.
std::vector<Record> image_records(const Image& image);

// The version in which a record is written at this level of metadata.version.
protocol::Version version_at(const Record& record, std::int16_t level);

// The encoded image_records, in the versions that the image's metadata.version allows.
std::vector<Bytes> snapshot_values(const Image& image);

// Information about a snapshot that is not in its metadata records. end: the snapshot contains the
// state after all records below this offset.
struct SnapshotPlace {
    Offset end;
    LeaderEpoch epoch;
    std::int16_t kraft_version = 0;
};

// The image of a snapshot. Fails if a value is not a metadata record.
Expected<Image, DecodeError> image_of_snapshot(std::span<const Bytes> values,
                                               const SnapshotPlace& place);

// Folds the batches of a log into images. Records of a transaction (KIP-868) take effect at its
// end, or never if it is aborted.
class ImageFold {
public:
    // image: empty, or that of a snapshot.
    explicit ImageFold(Image image) : image_(std::move(image)) {}

    // The records of one batch; `base` is the offset of the first.
    void apply(std::span<const Record> records, Offset base, LeaderEpoch epoch);

    // A control record at `offset` finalized this level of kraft.version.
    void apply_kraft_version(std::int16_t level, Offset offset, LeaderEpoch epoch);

    // The image, without the records of an open transaction.
    const Image& image() const { return image_; }

    bool is_in_transaction() const { return open_.has_value(); }

private:
    Image& target() { return open_ ? *open_ : image_; }

    Image image_;
    std::optional<Image> open_;  // with the open transaction's records
};

}  // namespace glasslog::metadata
