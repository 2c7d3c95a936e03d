// DiskDrive, continued: what crashes and injected faults do to the disk.

#include "core/trace/kinds.hpp"
#include "sim/faults/fault_kind.hpp"
#include "sim/world/disk/sim_disk.hpp"

#include <algorithm>
#include <iterator>
#include <utility>

namespace glasslog::sim {

void DiskDrive::finish_writes() {
    for (auto& [inode, state] : states_) {
        for (const Pending& pending : state.pending)
            ignore(write(state, pending), "the process is ending");
        for (Pending& pending : state.pending)
            engine_.after_event([done = std::move(pending.done)] {});
        state.pending.clear();
    }
}

void DiskDrive::process_died() {
    std::vector<Pending> gone;
    for (auto& [inode, state] : states_) {
        if (!state.pending.empty()) {
            const Pending& first = state.pending.front();
            if (!first.truncate_to) {
                const std::uint64_t draw =
                    engine_.random().next("crash-partial", node_, state.path);
                image_.append_part(inode, first.payload, below(draw, first.payload.size() + 1));
            }
            std::ranges::move(state.pending, std::back_inserter(gone));
            state.pending.clear();
        }
        state.writes_done_at = state.syncs_done_at = engine_.now();
        state.dirty_bytes = 0;
    }
    std::ranges::fill(slots_free_at_, engine_.now());
    slow_until_ = std::min(slow_until_, engine_.now());
    for (Held& held : held_)
        engine_.after_event([effect = std::move(held.effect)] {});
    held_.clear();
    handles_.clear();
    locks_.clear();
    image_.drop_pins();
    crash_boundary_.reset();
    // What the callbacks own may still be on the stack.
    engine_.after_event([gone = std::move(gone)] {});
}

bool DiskDrive::power_loss(const CrashModel& model) {
    const auto report =
        image_.power_loss(model, [this](std::string_view what, const std::string& path) {
            return engine_.random().next(what, node_, path);
        });
    for (const FileCrash& crash : report) {
        engine_.emit(node_,
                     trace::kinds::DiskCrashed{crash.path,
                                               static_cast<std::int64_t>(crash.written_bytes),
                                               static_cast<std::int64_t>(crash.kept_bytes),
                                               crash.is_torn});
    }
    std::erase_if(states_, [&](const auto& entry) { return !image_.exists(entry.first); });
    return !report.empty();
}

void DiskDrive::inject(ActiveFault& fault) {
    faults_.push_back(&fault);
    if (const auto* full = std::get_if<FullDisk>(&fault.fault)) {
        full_at_[fault.id] = image_.used_bytes() + full->free_bytes;
    }
    if (const auto* rot = std::get_if<BitRot>(&fault.fault)) {
        const auto inode = image_.find(rot->path);
        if (!inode || !image_.rot(*inode, rot->position, rot->bit)) std::erase(faults_, &fault);
    }
    engine_.emit(node_, trace::kinds::DiskState{std::string(kind_of(fault.fault).name)});
}

void DiskDrive::heal(ActiveFault& fault) {
    std::erase(faults_, &fault);
    full_at_.erase(fault.id);
    if (!held_.empty()) {
        engine_.plan(engine_.now(), lane_, Owner{}, [this] { run_held(); });
    }
    engine_.emit(
        node_,
        trace::kinds::DiskState{faults_.empty() ? trace::kinds::DiskState::healthy : "failing"});
}

}  // namespace glasslog::sim
