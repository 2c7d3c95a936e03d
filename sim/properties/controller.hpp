#pragma once

// Decides the properties of the controller and its metadata, which sim/specification/quorum.hpp
// states. A result describes a violation, and is empty while the property holds.

#include "core/base/ids.hpp"
#include "core/base/uuid.hpp"
#include "core/metadata/image/image.hpp"
#include "sim/history/history.hpp"
#include "sim/properties/by_epoch.hpp"
#include "sim/specification/evidence.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>

namespace glasslog::sim {

// --- metadata-log-matching

class MetadataLogMatching {
public:
    // digest: hash of the image that `node` has at `offset`.
    std::optional<std::string> see_image(NodeId node, Offset offset, std::uint64_t digest);

    // True if another node has shown its image at this offset.
    bool has_other(NodeId node, Offset offset) const;

private:
    struct Seen {
        NodeId by;
        std::uint64_t digest = 0;
    };

    std::map<Offset, Seen> images_;
};

// --- broker-epochs

class BrokerEpochs {
public:
    // Sees a broker in the metadata image at `offset`.
    std::optional<std::string> see(Offset offset,
                                   NodeId broker,
                                   BrokerEpoch epoch,
                                   const Uuid& incarnation);

private:
    struct Life {
        NodeId broker;
        Uuid incarnation;
    };

    struct Newest {
        Offset offset;
        BrokerEpoch epoch;
    };

    std::map<BrokerEpoch, Life> lives_;
    std::map<NodeId, Newest> newest_;
};

// --- controller-exclusion

// The metadata log has no batches of an epoch without a leader, and a leader writes no metadata
// before the first record of its epoch is committed. So a controller never decides with metadata
// that is older than its epoch.
class ControllerExclusion {
public:
    void see_leader(NodeId node, LeaderEpoch epoch) { epochs_.at(epoch).leader = node; }

    void see_committed(NodeId node, LeaderEpoch epoch, Offset upto);

    // `node` has stored this batch. The followers can store and even commit it before the leader
    // stores it (Raft thesis 10.2.1). is_control: a control batch, which a leader can write at any
    // time.
    std::optional<std::string> see_batch(NodeId node,
                                         LeaderEpoch epoch,
                                         Offset base,
                                         bool is_control);

private:
    struct Epoch {
        NodeId leader = no_node;
        Offset start = no_offset;  // the offset of its first record
        Offset committed_end{0};   // the high watermark of its leader
    };

    ByEpoch<Epoch> epochs_;
};

// --- acked-topics-kept

// Called when all controllers have caught up. node: the controller with this image.
std::optional<std::string> acked_topics_kept(const History& history,
                                             const std::string& node,
                                             const metadata::Image& image);

// Reports acked_topics_kept(), with one comparison for each topic.
void check_acked_topics(const History& history,
                        const std::string& node,
                        const metadata::Image& image,
                        const Reporter& report);

}  // namespace glasslog::sim
