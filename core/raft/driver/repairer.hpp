#pragma once

// Repairer fetches damaged batches of the metadata log from other nodes of the quorum. It needs no
// leader, because batches with the same offset and epoch are equal on all nodes. So voters whose
// logs are damaged in different places repair each other.
//
// The request is a Fetch with replica id -2 and epoch 0. Any node answers it with the batches that
// it can read. An undamaged node also names the tail of its log, in the field of the diverging
// epoch, and the leader names itself. Apache Kafka answers FENCED_LEADER_EPOCH.
//
// The directory id of the request, if it has one, is that of the voter which is meant. Any other
// node names its tail only if it leads. Otherwise a wrong DNS entry would let a lagging voter speak
// for one with committed records. The scenario `wrong-host-names-its-tail` checks it.

#include "core/raft/driver/metadata_log.hpp"
#include "core/raft/driver/peers.hpp"
#include "core/raft/wire/wire.hpp"
#include "core/runtime/gate.hpp"

#include <optional>
#include <set>
#include <vector>

namespace glasslog::raft {

bool is_for_repair(const FetchRequest& request);

// What one attempt has achieved, and learned about the other nodes.
struct RepairFindings {
    bool is_repaired = false;
    // The best log of an undamaged node. That of a leader has unknown_end, because it has all that
    // was written in its epoch.
    std::optional<LogTail> best;
    std::set<Uuid> undamaged;  // the directory ids of the voters that have named their tails
    bool has_met_kafka = false;

    // True if a leader can be elected, or is in office, from which the records can be fetched in
    // the ordinary way. Waiting for Kafka is useless, because it repairs nothing.
    bool can_replace(const Loss& loss) const {
        if (has_met_kafka || !best) return has_met_kafka;
        return *best >= loss.tail || (loss.partner != no_node && best->end >= loss.committed_end);
    }
};

class Repairer {
public:
    Repairer(const runtime::Runtime& runtime,
             MetadataLog& log,
             const WireContext& context,
             const Options& options);

    // Makes one attempt. If the log has no damaged batch, it only asks for the tails. One call at a
    // time.
    void run(std::vector<runtime::Endpoint> peers, UniqueFunction<void(RepairFindings)> done);

    // The callback of run() is dropped.
    void close();

private:
    void ask(Offset from, runtime::IoDone<Bytes> done);
    Uuid directory_at(const runtime::Endpoint& peer) const;
    Bytes take(const protocol::FetchResponse& response, const Uuid& directory);

    const runtime::Runtime& runtime_;
    MetadataLog& log_;
    const WireContext& context_;
    Duration timeout_;
    Peers clients_;
    std::vector<runtime::Endpoint> peers_;
    std::size_t current_ = 0;      // the peer that is asked next
    std::size_t tried_count_ = 0;  // peers that have failed for the current offset
    RepairFindings findings_;
    runtime::Gate gate_;
};

}  // namespace glasslog::raft
