#pragma once

// How each kind of event changes Facts. Every fold() returns false if it has changed nothing.

#include "core/trace/kinds/group.hpp"
#include "core/trace/kinds/guest.hpp"
#include "core/trace/kinds/stage.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "gui/stage/pace/facts/facts.hpp"

namespace glasslog::gui::pace {

namespace kinds = trace::kinds;

template <typename... Kinds>
struct KindSet {
    static bool contains(trace::EventKind kind) {
        const std::uint16_t number = kind.value();
        return ((number == Kinds::kind.number) || ...);
    }

    // Calls the function with the fields, if they are those of one of these kinds.
    template <typename Function>
    static void visit(const trace::AnyKind& any, const Function& function) {
        if (any.empty()) return;
        const std::uint16_t number = any.type().facts.number;
        ((number == Kinds::kind.number ? void(function(*any.as<Kinds>())) : void()), ...);
    }
};

using FoldedKinds = KindSet<kinds::NodeStarted,
                            kinds::NodeCrashed,
                            kinds::NodeStopped,
                            kinds::NodePaused,
                            kinds::NodeResumed,
                            kinds::NodeRemoved,
                            kinds::GuestRecognized,
                            kinds::GuestExited,
                            kinds::LinkChanged,
                            kinds::BrokerFenced,
                            kinds::RoleClaimed,
                            kinds::QuorumRoleChanged,
                            kinds::QuorumVoteAnswered,
                            kinds::TopicDeleted,
                            kinds::LogOpened,
                            kinds::LeaderChanged,
                            kinds::IsrChanged,
                            kinds::LogTruncated,
                            kinds::LogStartMoved,
                            kinds::SegmentsCompacted,
                            kinds::PartitionDeleted,
                            kinds::BatchAppended,
                            kinds::HighWatermarkMoved,
                            kinds::RecordOffered,
                            kinds::RecordProduced,
                            kinds::RecordStored,
                            kinds::RecordSettled,
                            kinds::ProduceAcked,
                            kinds::ProduceFailed,
                            kinds::ValueWritten,
                            kinds::ValueRead,
                            kinds::RecordConsumed,
                            kinds::RecordProcessed,
                            kinds::GroupLoaded,
                            kinds::GroupChanged,
                            kinds::MemberJoined,
                            kinds::MemberAssigned,
                            kinds::MemberRemoved,
                            kinds::OffsetCommitted>;

// When and where an event has happened.
struct Origin {
    Instant time;
    NodeId node = no_node;
};

template <typename Kind>
PartitionName partition_in(const Kind& k) {
    return {k.topic, k.partition};
}

// A trace can contain anything, and sums of these offsets cannot overflow.
constexpr bool is_sound(Offset offset) {
    return offset >= Offset(0) && offset <= Offset(INT64_MAX / 4);
}

// ------------------------------------------------------------------------------------------- nodes

void introduce(Facts& facts, const std::string& client, const ClientPlan& plan);

bool fold(Facts& facts, Origin at, const kinds::NodeStarted& k);
bool fold(Facts& facts, Origin at, const kinds::NodeCrashed& k);
bool fold(Facts& facts, Origin at, const kinds::NodeStopped& k);
bool fold(Facts& facts, Origin at, const kinds::NodePaused& k);
bool fold(Facts& facts, Origin at, const kinds::NodeResumed& k);
bool fold(Facts& facts, Origin at, const kinds::NodeRemoved& k);
bool fold(Facts& facts, Origin at, const kinds::GuestRecognized& k);
bool fold(Facts& facts, Origin at, const kinds::GuestExited& k);
bool fold(Facts& facts, Origin at, const kinds::LinkChanged& k);
bool fold(Facts& facts, Origin at, const kinds::BrokerFenced& k);
bool fold(Facts& facts, Origin at, const kinds::RoleClaimed& k);
bool fold(Facts& facts, Origin at, const kinds::QuorumRoleChanged& k);
bool fold(Facts& facts, Origin at, const kinds::QuorumVoteAnswered& k);

// -------------------------------------------------------------------------------------------- logs

bool fold(Facts& facts, Origin at, const kinds::TopicDeleted& k);
bool fold(Facts& facts, Origin at, const kinds::LogOpened& k);
bool fold(Facts& facts, Origin at, const kinds::LeaderChanged& k);
bool fold(Facts& facts, Origin at, const kinds::IsrChanged& k);
bool fold(Facts& facts, Origin at, const kinds::LogTruncated& k);
bool fold(Facts& facts, Origin at, const kinds::LogStartMoved& k);
bool fold(Facts& facts, Origin at, const kinds::SegmentsCompacted& k);
bool fold(Facts& facts, Origin at, const kinds::PartitionDeleted& k);
bool fold(Facts& facts, Origin at, const kinds::BatchAppended& k);
bool fold(Facts& facts, Origin at, const kinds::HighWatermarkMoved& k);

// --------------------------------------------------------------------------------------- producers

bool fold(Facts& facts, Origin at, const kinds::RecordOffered& k);
bool fold(Facts& facts, Origin at, const kinds::RecordProduced& k);
bool fold(Facts& facts, Origin at, const kinds::RecordStored& k);
bool fold(Facts& facts, Origin at, const kinds::RecordSettled& k);
bool fold(Facts& facts, Origin at, const kinds::ProduceAcked& k);
bool fold(Facts& facts, Origin at, const kinds::ProduceFailed& k);
bool fold(Facts& facts, Origin at, const kinds::ValueWritten& k);
bool fold(Facts& facts, Origin at, const kinds::ValueRead& k);

// Notes that the record has left its producer, and takes it out of the queue there.
RecordFacts& send_off(Facts& facts, PartitionFacts& partition, Place place);

struct LossChange {
    bool has_changed = false;
    std::optional<PartitionName> partition;  // the first one with newly lost records
};

// Marks the confirmed records that the leaders of Facts::doubtful lack as lost. It removes the mark
// from a record that has returned with an unclean election.
LossChange review_losses(Facts& facts, Instant time);

// --------------------------------------------------------------------------------------- consumers

bool fold(Facts& facts, Origin at, const kinds::RecordConsumed& k);
bool fold(Facts& facts, Origin at, const kinds::RecordProcessed& k);
bool fold(Facts& facts, Origin at, const kinds::GroupLoaded& k);
bool fold(Facts& facts, Origin at, const kinds::GroupChanged& k);
bool fold(Facts& facts, Origin at, const kinds::MemberJoined& k);
bool fold(Facts& facts, Origin at, const kinds::MemberAssigned& k);
bool fold(Facts& facts, Origin at, const kinds::MemberRemoved& k);
bool fold(Facts& facts, Origin at, const kinds::OffsetCommitted& k);

}  // namespace glasslog::gui::pace
