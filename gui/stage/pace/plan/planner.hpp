#pragma once

// Gives each event of a trace a time on the screen's clock.
//
// A record takes a few milliseconds in the run, and about two seconds on the screen:
//
//     offered -> to the leader -> to the followers -> readable -> to a consumer -> processed
//                                                     confirmed                    committed
//
// Each step waits for the step before it in the same partition, and for nothing else. So records
// overlap, keep their order and keep their rhythm. A moment, such as a crash, waits for all that
// came before it, and then has the screen to itself.

#include "gui/stage/pace/plan/schedule.hpp"

#include <map>
#include <optional>
#include <set>
#include <string>

namespace glasslog::gui::pace {

// How much an event matters to the viewer.
enum class Salience : std::uint8_t {
    none,     // it changes a detail at most, and does not keep the cluster from resting
    traffic,  // a step of a record
    news,
};

class Planner {
public:
    Planner(Schedule& schedule, Timing timing);

    Salience see(const trace::Event& event);

    // What the trace has said so far, which the screen may not show yet.
    Facts& facts() { return facts_; }

    const Facts& facts() const { return facts_; }

    void set_layer(Layer layer) { layer_ = layer; }

    // While it is set, nothing flies.
    void set_instant(bool is_instant) { is_instant_ = is_instant; }

    // Announces a gesture at this time of the run.
    void hurry(Instant time);

    // Plans a stop of a lesson, after all that has happened before it.
    void stop();

    // Makes all that is planned end within this time.
    void squeeze_into(Duration length);

    // Returns the time of the run up to which events are shown together with the last change.
    Instant gathering_until() const { return gathering_.until; }

private:
    // The tiles that fly to one log, or from one partition to one consumer.
    struct Lane {
        ScreenTime cause;  // when the last of them was ready to start
        ScreenTime start;
        ScreenTime landing;
        Duration delay;  // by which a consumer's work is shown later than it happens
    };

    // When the last step of each sort is shown in a partition.
    struct PartitionClocks {
        ScreenTime floor;  // a change of its leader or its replicas
        ScreenTime sent;
        ScreenTime appended;
        ScreenTime copied;
        ScreenTime readable;
        ScreenTime fetched;
        std::map<NodeId, Lane> lanes;
        std::map<std::string, ScreenTime> worked;  // by group
    };

    // The nodes of a cluster report one change within a few milliseconds. It is shown at one time.
    struct Gathering {
        Instant until;
        ScreenTime due;
        std::optional<MomentKind> moment = {};
    };

    // What the leader of the controllers reports is new. Other nodes may be catching up.
    struct Metadata {
        bool has_reporting_controller = false;
        std::int64_t zxid = 0;
        std::set<std::string> deleted_topics;
    };

    // planner.cpp
    void on_other(const trace::Event& event);
    Salience on(const kinds::NodeStarted& k);
    Salience on(const kinds::GuestRecognized& k);
    Salience on(const kinds::GuestExited& k);
    Salience on(const kinds::NodeCrashed& k);
    Salience on(const kinds::NodeStopped& k);
    Salience on(const kinds::NodePaused& k);
    Salience on(const kinds::NodeResumed& k);
    Salience on(const kinds::NodeRemoved& k);
    Salience on(const kinds::LinkChanged& k);
    Salience on(const kinds::BrokerFenced& k);
    Salience on(const kinds::ZnodeChanged& k);
    Salience on(const kinds::RoleClaimed& k);
    Salience on(const kinds::QuorumRoleChanged& k);
    Salience on(const kinds::QuorumVoteAnswered& k);
    Salience on(const kinds::TopicDeleted& k);
    Salience fence(const kinds::BrokerFenced& k);
    Salience change_state(trace::AnyKind kind, MomentKind moment, Duration length);
    bool is_metadata_current();

    bool is_starting() const { return at_.time < startup_end_; }

    Moment moment_of(MomentKind kind, NodeId node, NodeId other = no_node) const;
    ScreenTime show_moment(Moment moment, Duration length);
    ScreenTime join_moment(Moment moment);
    ScreenTime gathered();
    void make_way();
    void show_losses();

    // planner_logs.cpp
    Salience on(const kinds::LogOpened& k);
    Salience on(const kinds::LeaderChanged& k);
    Salience on(const kinds::IsrChanged& k);
    Salience on(const kinds::LogTruncated& k);
    Salience on(const kinds::LogStartMoved& k);
    Salience on(const kinds::SegmentsCompacted& k);
    Salience on(const kinds::PartitionDeleted& k);
    Salience on(const kinds::BatchAppended& k);
    Salience on(const kinds::HighWatermarkMoved& k);
    Salience on(const kinds::RecordOffered& k);
    Salience on(const kinds::RecordProduced& k);
    Salience on(const kinds::RecordStored& k);
    Salience on(const kinds::RecordSettled& k);
    Salience on(const kinds::ProduceAcked& k);
    Salience on(const kinds::ProduceFailed& k);
    Salience on(const kinds::ValueWritten& k);
    Salience on(const kinds::ValueRead& k);
    bool append(NodeId node, kinds::BatchAppended batch);
    void fly_batch(const kinds::BatchAppended& batch, Flight flight, ScreenTime cause);
    ScreenTime first_step(const PartitionName& name);
    ScreenTime after_copies(const PartitionName& name, ScreenTime earliest);
    ScreenTime between_records(const PartitionName& name, ScreenTime earliest);
    ScreenTime confirmation_time(const PartitionName& name, Offset offset);
    ScreenTime fly(Lane& lane, ScreenTime cause, Flight flight);
    std::size_t flying_count() const;

    // planner_groups.cpp
    Salience on(const kinds::RecordConsumed& k);
    Salience on(const kinds::RecordProcessed& k);
    Salience on(const kinds::WorkReported& k);
    Salience on(const kinds::GroupLoaded& k);
    Salience on(const kinds::GroupChanged& k);
    Salience on(const kinds::MemberJoined& k);
    Salience on(const kinds::MemberAssigned& k);
    Salience on(const kinds::MemberRemoved& k);
    Salience on(const kinds::OffsetCommitted& k);
    bool is_coordinator(const std::string& group) const;
    const NodeFacts* node_of_member(const std::string& group, const std::string& member) const;
    ScreenTime in_group_order(const std::string& group);
    ScreenTime after_work(const std::string& group);

    template <typename Kind>
    bool learn(const Kind& k) {
        return fold(facts_, at_, k);
    }

    void cue(ScreenTime due, trace::AnyKind kind) { cue(due, at_.node, std::move(kind)); }

    void cue(ScreenTime due, NodeId node, trace::AnyKind kind);
    void forget_clocks();

    Schedule& schedule_;
    Facts facts_;
    Layer layer_ = Layer::replicas;
    bool is_instant_ = false;
    Origin at_;  // where the event that is being planned comes from
    Instant startup_end_ = Instant::never();
    Instant hurried_until_;
    Instant loss_shown_until_;
    Gathering gathering_;
    Metadata metadata_;
    std::map<PartitionName, PartitionClocks> clocks_;
    std::map<std::string, ScreenTime> group_floors_;  // the last change of the members
    std::set<PartitionName> failed_over_;             // none of them has a new record yet
    std::set<NodeId> joining_;                        // consumers that wait for partitions
    std::size_t seen_count_ = 0;
};

// The time for which a moment has the screen.
inline constexpr Duration moment_length = Duration::seconds(1);

// A tile is seen at rest in its log for this time before it is fetched.
inline constexpr Duration fetch_pause = Duration::milliseconds(200);

}  // namespace glasslog::gui::pace
