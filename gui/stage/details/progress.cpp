// The detail `progress`: what each consumer has processed, and what its group has skipped or
// repeated. A consumer without a group counts as a group of its own.
//
//     [ana] [bia] [caio] [davi] [eva]      ┌ Billing ────────────────┐
//     └─ twice ─┘        └ skipped ─┘      │ [ana] [bia] [ana]² …    │
//
// It follows the commits itself. The bookmarks of Facts can move before it has seen the work that
// they cover, and those records would look skipped for a moment.

#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

class ProgressAnnotator final : public Annotator {
public:
    bool takes(trace::EventKind kind) const override { return Kinds::contains(kind); }

    bool see(const Facts& facts, Origin at, const trace::AnyKind& kind) override {
        const NodeFacts* const node = facts.node(at.node);
        if (node == nullptr) return false;
        Kinds::visit(kind, [&](const auto& k) { on({facts, *node, at.time}, k); });
        return true;
    }

    void annotate(const Facts& facts, StageModel& model) const override;

private:
    using Kinds = KindSet<kinds::RecordStored,
                          kinds::TopicDeleted,
                          kinds::RecordConsumed,
                          kinds::RecordProcessed,
                          kinds::ValueRead,
                          kinds::OffsetCommitted,
                          kinds::CommitAnswered,
                          kinds::PartitionsChanged,
                          kinds::NodeCrashed,
                          kinds::NodeStopped,
                          kinds::NodeRemoved>;
    using Position = std::pair<PartitionName, Offset>;

    struct Occasion {
        const Facts& facts;
        const NodeFacts& node;
        Instant time;
    };

    // One record that a consumer has processed.
    struct Work {
        Chip chip;
        Instant time;
        Duration delay;  // since the record was appended
    };

    struct Reader {
        std::deque<Work> done;          // the newest, in their order
        std::set<Position> pending;     // received, but not processed
        bool has_batch = false;         // it has received several of these at once
        Instant polled;                 // when it last received records
        std::optional<Offset> refused;  // its last commit
        std::optional<Offset> rewound;  // to where its bookmark has gone back

        // It has given up these partitions, although the coordinator may still list them.
        std::set<std::string> revoked;
    };

    // What a group has done in one partition.
    struct Coverage {
        std::map<Offset, int> times;  // how often it has processed each of the newest records
        Offset start;                 // `times` has forgotten the records below this
        Offset committed;
        NodeId reader = no_node;  // the last one that has received records
    };

    void on(const Occasion& at, const kinds::RecordConsumed& k);
    void on(const Occasion& at, const kinds::OffsetCommitted& k);

    // A record at the offset of a lost one is not a repeat.
    void on(const Occasion& /*at*/, const kinds::RecordStored& k) {
        for (auto& [key, coverage] : coverages_) {
            if (key.second == partition_in(k)) forget_from(coverage.times, k.offset);
        }
    }

    void on(const Occasion& /*at*/, const kinds::TopicDeleted& k) {
        std::erase_if(coverages_,
                      [&](const auto& one) { return one.first.second.topic == k.topic; });
    }

    void on(const Occasion& at, const kinds::RecordProcessed& k) {
        note_work(at, k.group, {partition_in(k), k.offset});
    }

    void on(const Occasion& at, const kinds::ValueRead& k) {
        if (at.node.consumer.group.empty())
            note_work(at, at.node.node.name, {partition_in(k), k.offset});
    }

    void on(const Occasion& at, const kinds::CommitAnswered& k) {
        readers_[at.node.node.id].refused = k.error > 0 ? std::optional(k.offset) : std::nullopt;
    }

    void on(const Occasion& at, const kinds::PartitionsChanged& k) {
        const auto reader = readers_.find(at.node.node.id);
        if (reader == readers_.end()) return;
        reader->second.revoked.clear();
        if (k.change != trace::AssignmentChange::revoked) return;
        for (const std::string& text : k.partitions.items())
            reader->second.revoked.insert(text);
    }

    void on(const Occasion& at, const kinds::NodeCrashed& /*k*/) { end_process(at.node.node.id); }

    void on(const Occasion& at, const kinds::NodeStopped& /*k*/) { end_process(at.node.node.id); }

    // What a group has done outlasts its last reader for as long as the stage knows that node.
    void on(const Occasion& at, const kinds::NodeRemoved& /*k*/) {
        readers_.erase(at.node.node.id);
        std::erase_if(coverages_,
                      [&](const auto& one) { return at.facts.node(one.second.reader) == nullptr; });
    }

    void end_process(NodeId node);
    void note_work(const Occasion& at, const std::string& group, const Position& position);
    bool is_skipped(const Coverage& coverage, const Position& position) const;
    void mark_log(const Facts& facts,
                  const std::string& group,
                  const PartitionName& name,
                  StageModel& model) const;
    void fill_card(const Facts& facts,
                   const StageGroup& group,
                   const StageConsumer& consumer,
                   StageModel& model) const;
    Caption batch_status(const Reader& reader,
                         const std::string& group,
                         const StageModel& model) const;
    static Tray done_tray(const Reader& reader, bool has_group, const StageModel& model);

    std::map<NodeId, Reader> readers_;
    std::map<std::pair<std::string, PartitionName>, Coverage> coverages_;  // by group
};

// Returns null for a transaction marker, and for a record that is too old.
const RecordFacts* record_to_process(const Facts& facts, const PartitionName& name, Offset offset) {
    const PartitionFacts* const partition = facts.partition(name);
    const RecordFacts* const record =
        partition ? partition->find({offset, no_leader_epoch}) : nullptr;
    return record != nullptr && record->content.is_known ? record : nullptr;
}

// ------------------------------------------------------------------------------------------ events

void ProgressAnnotator::on(const Occasion& at, const kinds::RecordConsumed& k) {
    const PartitionName name = partition_in(k);
    if (!at.facts.reports_work(at.node) || !at.facts.partition(name) || !is_sound(k.from)) return;
    coverages_[{at.node.consumer.group, name}].reader = at.node.node.id;
    Reader& reader = readers_[at.node.node.id];
    std::erase_if(reader.pending, [&](const Position& one) { return one.first == name; });
    for (std::int64_t i = 0; i < std::min(k.count, remembered_offsets); ++i)
        reader.pending.emplace(name, k.from + i);
    reader.has_batch = reader.pending.size() > 1;
    reader.polled = at.time;
}

void ProgressAnnotator::on(const Occasion& /*at*/, const kinds::OffsetCommitted& k) {
    const auto coverage = coverages_.find({k.group, partition_in(k)});
    if (coverage == coverages_.end() || !is_sound(k.offset)) return;
    const bool is_rewound = k.offset < std::exchange(coverage->second.committed, k.offset);
    const auto reader = readers_.find(coverage->second.reader);
    if (is_rewound && reader != readers_.end()) reader->second.rewound = k.offset;
}

void ProgressAnnotator::end_process(NodeId node) {
    const auto reader = readers_.find(node);
    if (reader == readers_.end()) return;
    reader->second.pending.clear();
    reader->second.refused.reset();
}

void ProgressAnnotator::note_work(const Occasion& at,
                                  const std::string& group,
                                  const Position& position) {
    const auto& [name, offset] = position;
    Reader& reader = readers_[at.node.node.id];
    reader.pending.erase(reader.pending.lower_bound({name, std::min(offset, Offset(0))}),
                         reader.pending.upper_bound(position));
    const RecordFacts* const record = record_to_process(at.facts, name, offset);
    if (record == nullptr) return;

    Coverage& coverage = coverages_[{group, name}];
    if (coverage.reader == no_node) coverage.reader = at.node.node.id;
    const int times = ++coverage.times[offset];
    if (times == 1) reader.rewound.reset();
    if (coverage.times.size() > tiles_max) {
        coverage.times.erase(coverage.times.begin());
        coverage.start = coverage.times.begin()->first;
    }

    Work work{{record->content},
              at.time,
              record->appended ? at.time - record->appended->time : Duration()};
    if (times > 1)
        work.chip.mark = {.badge = {phrase("%1×", times), Tone::warning}, .frame = Tone::warning};
    reader.done.push_back(std::move(work));
    if (reader.done.size() > tiles_max) reader.done.pop_front();
}

// ------------------------------------------------------------------------------------------- cards

Caption delay_caption(Duration delay) {
    const std::int64_t seconds = delay.milliseconds() / 1000;
    if (seconds == 0) return {phrase("saw this at once"), Tone::good, Icon::clock};
    if (seconds < 60) return {phrase("saw this %1 s later", seconds), Tone::warning, Icon::clock};
    return {phrase("saw this %1 min later", seconds / 60), Tone::harm, Icon::clock};
}

// A lesson singles a record out by giving its value an icon. With the clock, the tray has only that
// record, and says how late it was seen.
Tray ProgressAnnotator::done_tray(const Reader& reader, bool has_group, const StageModel& model) {
    Tray tray{{has_group ? phrase("has processed") : phrase("has read, in this order")}};
    const bool is_timed = model.draws(StageDetail::clock);
    for (const Work& work : reader.done) {
        const auto word = model.cast.words.find(work.chip.content.value);
        if (is_timed && word != model.cast.words.end() && word->second.icon)
            return {delay_caption(work.delay), {work.chip}};
        tray.chips.push_back(work.chip);
    }
    const auto minute_of = [](Instant time) { return (time - Instant()).milliseconds() / 60'000; };
    if (is_timed && minute_of(model.time) > 0)
        tray.title = {phrase("last worked at %1 min", minute_of(reader.done.back().time)),
                      Tone::plain,
                      Icon::clock};
    return tray;
}

// Says what is at stake in the middle of a batch: with the clock the next poll, else the commit.
Caption ProgressAnnotator::batch_status(const Reader& reader,
                                        const std::string& group,
                                        const StageModel& model) const {
    if (model.draws(StageDetail::clock)) {
        const std::int64_t seconds = (model.time - reader.polled).milliseconds() / 1000;
        if (seconds <= 0) return {};
        return {phrase("no poll for %1 s", seconds), Tone::warning, Icon::clock};
    }
    const auto& [name, offset] = *reader.pending.begin();
    const auto coverage = coverages_.find({group, name});
    const bool is_committed = coverage != coverages_.end() && offset < coverage->second.committed;
    return {is_committed ? phrase("has already committed") : phrase("has not committed yet"),
            Tone::warning};
}

void ProgressAnnotator::fill_card(const Facts& facts,
                                  const StageGroup& group,
                                  const StageConsumer& consumer,
                                  StageModel& model) const {
    const Reader& reader = readers_.at(consumer.node.id);
    NodeAnnotation& card = model.annotations.nodes[consumer.node.id];
    if (!reader.done.empty()) card.trays.push_back(done_tray(reader, !group.name.empty(), model));

    Tray pending{{phrase("received, still to do"), Tone::muted}};
    for (const auto& [name, offset] : reader.pending) {
        if (const RecordFacts* const record = record_to_process(facts, name, offset))
            pending.chips.push_back({record->content, {TileMark::Form::faded}});
    }
    if (reader.has_batch && !pending.chips.empty()) {
        card.trays.push_back(std::move(pending));
        card.status = batch_status(reader, group.name, model);
    }

    if (reader.rewound)
        card.status = {phrase("bookmark set back to %1", *reader.rewound), Tone::warning};
    if (!consumer.is_member && group.consumers.size() > 1)
        card.status = {phrase("out of the group"), Tone::harm, Icon::cross};
    if (reader.refused)
        card.trays.push_back(
            {{phrase("commit of %1 refused", *reader.refused), Tone::harm, Icon::cross}});
}

// Heartbeats matter only where time does, and where another member could take over.
void show_heartbeats(const Facts& facts, const StageGroup& group, StageModel& model) {
    const GroupFacts* const known = facts.group(group.name);
    if (known == nullptr || group.consumers.size() < 2 || !model.draws(StageDetail::clock)) return;
    model.annotations.nodes[known->coordinator].status = {phrase("coordinator of the group")};
    for (const StageConsumer& consumer : group.consumers) {
        if (!consumer.is_member) continue;
        const bool is_heard =
            consumer.node.is_up() && !facts.cut_since(consumer.node.id, known->coordinator);
        model.annotations.nodes[consumer.node.id].trays.push_back(
            {is_heard ? Caption{phrase("sends heartbeats"), Tone::good, Icon::check}
                      : Caption{phrase("no heartbeats"), Tone::warning, Icon::clock}});
    }
}

void ProgressAnnotator::annotate(const Facts& facts, StageModel& model) const {
    if (!model.draws(StageDetail::progress)) return;
    for (StageGroup& group : model.groups) {
        show_heartbeats(facts, group, model);
        for (StageConsumer& consumer : group.consumers) {
            if (!readers_.contains(consumer.node.id)) continue;
            fill_card(facts, group, consumer, model);
            if (!group.is_rebalancing) continue;
            std::erase_if(consumer.partitions, [&](const PartitionName& name) {
                return readers_.at(consumer.node.id).revoked.contains(name.text());
            });
        }
    }
    // A consumer rightly passes over aborted records, and they have marks of their own.
    if (model.draws(StageDetail::transactions)) return;
    for (const auto& [key, coverage] : coverages_)
        mark_log(facts, key.first, key.second, model);
}

// -------------------------------------------------------------------------------------------- logs

// A record that is committed, but still in the memory of its consumer, is not skipped yet.
bool ProgressAnnotator::is_skipped(const Coverage& coverage, const Position& position) const {
    const Offset offset = position.second;
    const bool is_passed =
        offset < coverage.committed || coverage.times.upper_bound(offset) != coverage.times.end();
    const auto reader = readers_.find(coverage.reader);
    const bool is_pending = reader != readers_.end() && reader->second.pending.contains(position);
    return is_passed && offset >= coverage.start && !coverage.times.contains(offset) && !is_pending;
}

void cover_with_span(std::vector<Span>& spans, Offset offset, const Caption& caption) {
    if (spans.empty() || spans.back().end != offset || spans.back().caption.text != caption.text)
        spans.push_back({offset, offset, caption});
    spans.back().end = offset + 1;
}

void ProgressAnnotator::mark_log(const Facts& facts,
                                 const std::string& group,
                                 const PartitionName& name,
                                 StageModel& model) const {
    const PartitionFacts* const partition = facts.partition(name);
    if (partition == nullptr || partition->leader_log() == nullptr) return;
    const LogSpans& stored = partition->leader_log()->spans;
    const Coverage& coverage = coverages_.at({group, name});
    const Caption skipped{phrase("%1 skipped these", group), Tone::harm};
    const Caption repeated{phrase("%1 repeated these", group), Tone::warning};
    const Caption deleted{phrase("deleted unread"), Tone::harm};
    Tray missed{{phrase("has skipped"), Tone::harm}};
    for (const auto& [place, record] : partition->records) {
        const Offset offset = place.offset;
        if (!record.content.is_known || stored.end() - offset > std::int64_t(tiles_max)) continue;
        const bool is_repeated = coverage.times.contains(offset) && coverage.times.at(offset) > 1;
        if (!is_repeated && !is_skipped(coverage, {name, offset})) continue;

        const bool is_deleted = offset < stored.start();
        const Caption& caption = is_repeated ? repeated : is_deleted ? deleted : skipped;
        LogAnnotation& log = model.annotations.logs[{partition->leader, name}];
        cover_with_span(log.spans, offset, caption);
        MarkedTile& tile = log.tiles[offset];
        tile.content = record.content;
        tile.mark.frame = caption.tone;
        if (is_deleted) tile.mark.form = TileMark::Form::faded;
        if (!is_repeated)
            missed.chips.push_back({record.content, {TileMark::Form::faded, {}, Tone::harm}});
    }
    if (!missed.chips.empty())
        model.annotations.nodes[coverage.reader].trays.push_back(std::move(missed));
}

}  // namespace

std::unique_ptr<Annotator> make_progress() {
    return std::make_unique<ProgressAnnotator>();
}

}  // namespace glasslog::gui::pace
