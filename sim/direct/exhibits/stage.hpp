#pragma once

// Stage: writes a trace of a direct world, which has none of its own. It gets the state of the
// nodes after each command, and emits the events that lead to it.

#include "core/trace/file/writer.hpp"
#include "sim/properties/replica_log.hpp"
#include "sim/specification/catalogue.hpp"

#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

namespace glasslog::sim {

struct StagedLog {
    std::string topic;
    PartitionIndex partition;
    std::vector<StoredBatch> batches;
    Offset start{0};
    Offset synced{0};
    Offset high_watermark{0};
    NodeId leader = no_node;
    LeaderEpoch leader_epoch = no_leader_epoch;
    trace::NodeList isr;  // only a leader has it
};

struct StagedNode {
    NodeId id;
    std::string name;
    trace::Word<trace::NodeRole> role;
    bool is_up = false;
    bool is_paused = false;
    bool is_fenced = false;
    trace::Word<trace::QuorumRole> quorum_role;  // empty for a node that is not in a quorum
    NodeId voted = no_node;
    std::vector<StagedLog> logs;  // a node in a quorum has only the metadata log
};

struct StagedMessage {
    NodeId from;
    NodeId to;
    std::int16_t api_key = 0;
    bool is_response = false;
};

class Stage {
public:
    Stage(trace::Sink& sink, const trace::TraceHeader& header) : writer_(sink, header) {}

    template <typename Kind>
    void emit(NodeId node, const Kind& fields) {
        emit_bytes(node, Kind::kind.number, trace::encode(fields));
    }

    // Lets the time of one command pass. If there is a message, it travels meanwhile.
    void pass_time(const std::optional<StagedMessage>& message = {});

    // Emits the changes since the last call. The first node reports which brokers are fenced. `how`
    // is the kind of crash of the nodes that have gone down since.
    void show(const std::vector<StagedNode>& nodes,
              trace::CrashSort how = trace::CrashSort::process);

    // Adds a stop to the narration. The sentence has neither a capital nor a full stop.
    void say(std::string sentence);

    // The stop of this moment has a ring around the batch that begins at `base` on these nodes.
    void ring_batches(const std::vector<NodeId>& nodes, PartitionIndex partition, Offset base);

    // Sets the verdict, and reports the violation if there is one.
    void judge(const std::optional<Finding>& finding);
    Expected<void, IoError> finish();

private:
    void emit_bytes(NodeId node, std::uint16_t kind, Bytes payload);
    void show_process(const StagedNode& before, const StagedNode& now, trace::CrashSort how);
    void show_batches(NodeId node, const StagedLog& before, const StagedLog& now);
    void show_marks(const StagedNode& node, const StagedLog& before, const StagedLog& now);

    trace::TraceWriter writer_;
    Instant now_;
    trace::kinds::Verdict verdict_;
    std::uint64_t event_count_ = 0;
    std::int64_t message_count_ = 0;
    std::map<std::pair<NodeId, NodeId>, std::int64_t> connections_;  // by opener and acceptor
    std::map<NodeId, StagedNode> shown_;
    std::map<std::tuple<NodeId, PartitionIndex, Offset>, std::uint64_t> append_events_;
};

}  // namespace glasslog::sim
