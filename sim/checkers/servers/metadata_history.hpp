#pragma once

// MetadataHistory: the images to which the replay of the metadata log has led, for the property
// snapshot-restores-state. Images are compared field by field, because a comparison of their
// snapshots could not notice what every snapshot omits.

#include "core/metadata/image/image.hpp"
#include "sim/checkers/servers/replica_mirror.hpp"

#include <cstdint>
#include <map>

namespace glasslog::raft {
struct CommittedBatch;
}

namespace glasslog::sim::servers {

// Names the first part in which two images differ. The cost is proportional to their difference if
// one was derived from the other.
Complaint first_difference(const metadata::Image& one, const metadata::Image& other);

// Writes a snapshot of the image, loads it, and compares the result. So a mistake shows in each
// run, and not only if a node happens to start from a snapshot of that moment.
Complaint judge_round_trip(const metadata::Image& image);

// Judges each ISR and ELR by the brokers and settings of the same image. The controller checks a
// partition only when it changes it, and so misses one that it should have changed.
Complaint judge_candidates(const metadata::Image& image);

class MetadataHistory {
public:
    // `image` is the result of the batch. Returns true if no node has applied it before.
    bool add(const raft::CommittedBatch& batch, const metadata::ImagePtr& image);

    // Returns the image after all records below `end`, or nullptr if it is unknown.
    const metadata::Image* at(Offset end) const;

    // True if two different batches were committed at one offset, because the quorum has lost its
    // data. The properties of the quorum judge that.
    bool has_forked() const { return has_forked_; }

private:
    struct Applied {
        LeaderEpoch epoch;
        std::uint32_t crc = 0;
        metadata::ImagePtr image;
    };

    std::map<Offset, Applied> applied_;  // by the end of the batch
    Offset forgotten_end_{0};
    bool has_forked_ = false;
};

}  // namespace glasslog::sim::servers
