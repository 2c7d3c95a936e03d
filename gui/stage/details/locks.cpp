// Share groups: the state of each record at its leader, and what each worker has done. The two can
// disagree, because nothing tells a worker that its lock has expired.

#include "gui/stage/details/clients.hpp"
#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>

namespace glasslog::gui::pace {
namespace {

class LocksAnnotator final : public AnnotatorOf<LocksAnnotator,
                                                kinds::ShareLoaded,
                                                kinds::ShareChanged,
                                                kinds::WorkReported,
                                                kinds::NodeCrashed> {
public:
    // Locks are only in the memory of a leader.
    bool on(const Facts& facts, Origin at, const kinds::ShareLoaded& k) {
        Queue* const queue = replica_state(queues_, facts, at, k);
        if (queue != nullptr) forget_from(*queue, k.start);
        return queue != nullptr;
    }

    bool on(const Facts& facts, Origin at, const kinds::ShareChanged& k) {
        Queue* const queue = replica_state(queues_, facts, at, k);
        if (queue == nullptr || !is_sound(k.first) || !is_sound(k.last)) return false;
        const GroupFacts* const group = facts.group(k.group);
        const bool is_member = group != nullptr && group->members.contains(k.member);
        const std::string worker = is_member ? group->members.at(k.member).client : "";
        const Offset first = std::max(k.first, k.last - std::int64_t(tiles_max));
        for (Offset offset = first; offset <= k.last; offset = offset + 1)
            (*queue)[offset] = {k.state, k.deliveries, worker};
        keep_newest_tiles(*queue);
        if (k.lock_ms > 0) lock_seconds_ = (k.lock_ms - 1) / 1000 + 1;
        return true;
    }

    bool on(const Facts& facts, Origin at, const kinds::WorkReported& k) {
        using enum trace::WorkStep;
        const PartitionFacts* const partition = facts.partition(partition_in(k));
        if (partition == nullptr || !is_sound(k.offset)) return false;
        const RecordFacts* const record = partition->find({k.offset, no_leader_epoch});
        return workers_.edit(facts, at.node, [&](Tasks& tasks) {
            if (k.what == received)
                return append_within(tasks, tiles_max, {k, record ? record->content : Content()});
            for (Task& task : tasks) {
                if (task.is_of(k) && task.work.deliveries == k.deliveries && task.is_open())
                    task.work.what = k.what;
            }
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::NodeCrashed& /*k*/) {
        return workers_.edit(facts, at.node, [](Tasks& tasks) {
            std::erase_if(tasks, [](const Task& task) { return task.is_open(); });
        });
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::locks)) return;
        for (const ShownLog& shown : shown_logs(facts, model)) {
            const auto queue = queues_.find(shown.name());
            if (queue != queues_.end() && shown.log.role == ReplicaRole::leader)
                mark_queue(shown, queue->second);
        }
        for (const NodeFacts& node : facts.nodes) {
            const GroupFacts* const group = facts.group(node.consumer.group);
            if (group == nullptr || !group->is_shared) continue;
            NodeAnnotation& card = model.annotations.nodes[node.node.id];
            card.kind = phrase("in a share group");
            card.status = {phrase("is free"), Tone::muted};
        }
        workers_.for_each(facts, [&](const NodeFacts& node, const Tasks& tasks) {
            if (!tasks.empty())
                describe_worker(facts, tasks, model.annotations.nodes[node.node.id]);
        });
    }

private:
    struct Delivery {
        trace::Word<trace::ShareState> state;
        std::int16_t count = 0;
        std::string worker;
    };

    // A record that a worker has received. `work` has the result, once there is one.
    struct Task {
        bool is_open() const { return work.what == trace::WorkStep::received; }

        bool is_done() const { return work.what == trace::WorkStep::processed; }

        bool is_of(const kinds::WorkReported& k) const {
            return partition_in(k) == partition_in(work) && k.offset == work.offset;
        }

        kinds::WorkReported work;
        Content content;
    };

    using Queue = std::map<Offset, Delivery>;
    using Tasks = std::vector<Task>;

    static void mark_queue(const ShownLog& shown, const Queue& queue) {
        using enum trace::ShareState;
        Offset accepted_end = no_offset;
        for (const auto& [offset, delivery] : queue) {
            if (offset < shown.log.start || offset >= shown.log.end) continue;
            TileMark& mark = shown.annotation.tiles[offset].mark;
            if (delivery.state == acquired) {
                mark = {.badge = {{}, Tone::accent, Icon::lock}, .frame = Tone::accent};
                shown.add_span(offset, offset + 1, {cast_word(delivery.worker), Tone::accent});
                if (delivery.count > 1)
                    shown.add_span(offset,
                                   offset + 1,
                                   {phrase("delivery %1", delivery.count), Tone::warning});
            } else if (delivery.state == acknowledged) {
                mark.badge = {{}, Tone::good, Icon::check};
                if (std::exchange(accepted_end, offset + 1) != offset)
                    shown.add_span(offset, offset + 1, {phrase("completed"), Tone::good});
                shown.annotation.spans.back().end = accepted_end;
            } else if (delivery.state != available) {
                mark = {TileMark::Form::struck, {phrase("%1×", delivery.count), Tone::harm}};
                shown.add_span(offset, offset + 1, {phrase("archived"), Tone::harm});
            }
        }
    }

    bool has_lost_lock(const Facts& facts, const kinds::WorkReported& work) const {
        const PartitionFacts* const partition = facts.partition(partition_in(work));
        if (partition == nullptr) return false;
        const auto queue = queues_.find({partition->leader, partition_in(work)});
        if (queue == queues_.end() || !queue->second.contains(work.offset)) return false;
        const Delivery& latest = queue->second.at(work.offset);
        return latest.count > work.deliveries || latest.state == trace::ShareState::available;
    }

    std::ptrdiff_t done_count(const Facts& facts, const kinds::WorkReported& work) const {
        const auto is_same = [&](const Task& task) { return task.is_of(work) && task.is_done(); };
        std::ptrdiff_t count = 0;
        workers_.for_each(facts, [&](const NodeFacts& /*node*/, const Tasks& tasks) {
            count += std::ranges::count_if(tasks, is_same);
        });
        return count;
    }

    void describe_worker(const Facts& facts, const Tasks& tasks, NodeAnnotation& card) const {
        Tray tray;
        Caption trouble;
        for (const Task& task : tasks) {
            TileMark mark{.badge = {{}, Tone::good, Icon::check}};
            if (task.is_open() && has_lost_lock(facts, task.work)) {
                mark = {.badge = {{}, Tone::warning, Icon::clock}, .frame = Tone::warning};
                card.status = {phrase("lock expired, works on"), Tone::warning};
            } else if (task.is_open()) {
                mark = {.badge = {{}, Tone::accent, Icon::lock}, .frame = Tone::accent};
                card.status = {phrase("working · lock of %1 s", lock_seconds_), Tone::accent};
            } else if (!task.is_done()) {
                mark = {TileMark::Form::struck, {{}, Tone::harm, Icon::cross}};
                trouble = {phrase("failed on %1", task.content.key), Tone::harm};
            } else if (const std::ptrdiff_t count = done_count(facts, task.work); count > 1) {
                mark = {.badge = {phrase("%1×", count), Tone::harm}, .frame = Tone::harm};
                trouble = {phrase("%1: done %2 times", task.content.key, count), Tone::harm};
            }
            tray.chips.push_back({task.content, mark});
        }
        card.trays.push_back(std::move(tray));
        if (!trouble.empty()) card.trays.push_back({trouble});
    }

    std::map<ReplicaName, Queue> queues_;
    ClientStates<Tasks> workers_;
    std::int64_t lock_seconds_ = 0;  // how long the newest lock lasts, rounded up
};

}  // namespace

std::unique_ptr<Annotator> make_locks() {
    return std::make_unique<LocksAnnotator>();
}

}  // namespace glasslog::gui::pace
