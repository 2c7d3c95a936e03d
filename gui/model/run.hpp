#pragma once

// One run as the window shows it: its events, the marks of its time axis, and the stops of its
// lesson.

#include "core/timeline/snapshot/timeline.hpp"
#include "core/trace/file/writer.hpp"
#include "gui/model/space_time/elections.hpp"
#include "gui/model/space_time/landmarks.hpp"
#include "gui/model/text/language.hpp"

#include <map>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::gui {

// A truncated log and a violated property also count as faults. A cure is a restart, a resume or a
// heal. An election is one of the quorum, or of a partition.
enum class MarkKind : std::uint8_t { fault, cure, election };

// A mark on the time axis.
struct Mark {
    Instant time;
    MarkKind kind;
    Bilingual text;
    trace::EventId event;
};

// A question of a lesson. right: an index into `choices`.
struct Question {
    Bilingual text;
    std::vector<Bilingual> choices;
    std::size_t right = 0;
};

// A moment at which a lesson pauses: its `say` step, and the steps that belong to it.
struct Stop {
    Instant time;
    Bilingual text;
    std::optional<Question> question;
    bool reveals = false;                 // the last question
    std::vector<std::string> highlights;  // ids of objects.hpp
    Bilingual suggestion;
};

// The trace::ScenarioHead of a run, in the types of the window. `task`, `offers` and `change` are
// those of an exercise. Commas join several changes.
struct Head {
    Bilingual title;
    Bilingual about;
    Bilingual task;
    std::vector<std::string> offers;
    std::vector<trace::SettingChange> settings;  // describe the offers and changes
    std::string change;                          // the offer that is taken, or else all changes
    std::string focus;
    Instant end = Instant::never();
    Instant changed_at = Instant::never();  // by its first `branch` line
    bool has_narration = false;
    bool has_question = false;
};

// What one poll of a consumer has returned from one partition: `count` of the offsets from `from`
// up to `next`, exclusive.
struct Read {
    Instant time;
    trace::ReplicaKey reader;
    Offset from;
    Offset next;
    std::int64_t count = 0;
};

inline constexpr std::size_t reads_max = 2'000;

// The events of a run so far, and what is derived from them while they arrive.
class Run {
public:
    void set_header(const trace::TraceHeader& header);

    // Returns false, and adds nothing, beyond Timeline::events_max.
    [[nodiscard]] bool append(std::vector<trace::Event> events);

    // Call it when no further events are expected for now; true if it has changed anything. Until
    // then, traffic(), elections() and landmarks() may lack the last moments of a real cluster.
    bool settle() { return index_until(Instant::never()); }

    // Gives the nodes of another run a place in all(), even if they never start in this one.
    void expect_nodes_of(const Run& other);

    const std::optional<trace::TraceHeader>& header() const { return header_; }

    const Head& head() const { return head_; }

    // True if the simulator has written the trace, so that it can run the scenario again.
    bool is_simulation() const { return header_ && header_->scenario.has_value(); }

    const trace::Timeline& timeline() const { return timeline_; }

    const std::vector<trace::Event>& events() const { return timeline_.events(); }

    // The time of the last event.
    Instant edge() const { return events().empty() ? Instant() : events().back().time; }

    // Returns where playing ends. For a lesson this is before the simulator heals all faults for
    // its checks.
    Instant story_end() const;

    trace::Snapshot at(Instant time) const { return timeline_.after(timeline_.count_at(time)); }

    trace::Snapshot all() const;

    // Returns the hash of the events before `time`.
    std::uint64_t hash_before(Instant time) const;

    // Both are sorted by time.
    const std::vector<Mark>& marks() const { return marks_; }

    const std::vector<Stop>& stops() const { return stops_; }

    // The number of stops up to and including `time`.
    std::size_t stop_count_at(Instant time) const;

    // The panes of the last `show` step up to `time`, or else of the first one; empty without any.
    std::vector<std::string> panes_at(Instant time) const;

    // The first reads_max reads since the first transactional batch.
    const std::vector<Read>& reads() const { return reads_; }

    const Traffic& traffic() const { return traffic_; }

    const Elections& elections() const { return elections_; }

    const Landmarks& landmarks() const { return landmarks_; }

    // The first violated invariant.
    std::optional<trace::EventId> violation() const { return violation_; }

    // The check that has found that acknowledged records are lost.
    std::optional<trace::EventId> loss() const { return loss_; }

    // How they were lost, in two sentences; empty if that is unknown.
    const Bilingual& loss_reason() const { return loss_reason_; }

    // True if the run shows a live cluster from its responses alone, without its events.
    bool is_sampled = false;

private:
    void note_lesson(const trace::Event& event, const trace::AnyKind& kind);
    void add_mark(Mark mark);
    void note_expiry(const trace::Event& event);
    void note_mark(const trace::Event& event, const trace::AnyKind& kind);
    void note_read(const trace::Event& event);
    void discard_index();
    bool index_until(Instant time);
    Stop& stop_at(Instant time);

    std::optional<trace::TraceHeader> header_;
    Head head_;
    trace::Timeline timeline_;
    std::vector<Mark> marks_;
    std::vector<Stop> stops_;
    std::vector<Read> reads_;
    Traffic traffic_;
    Elections elections_;
    Landmarks landmarks_;
    std::size_t indexed_count_ = 0;  // these three have seen this many events
    Duration index_delay_;
    bool has_transactions_ = false;
    std::map<Instant, std::vector<std::string>> panes_;
    std::optional<trace::EventId> violation_;
    std::optional<trace::EventId> loss_;
    Bilingual loss_reason_;
    std::vector<trace::NodePicture> expected_nodes_;
    std::map<NodeId, std::string> names_;           // the nodes that have started
    std::map<std::string, trace::EventId> starts_;  // the last step that has started each node
    std::map<std::string, NodeId> leaders_;         // by partition
};

}  // namespace glasslog::gui
