// DiskDrive, continued: what crashes and injected faults do to the disk.

#include "core/base/overloaded.hpp"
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
    progress_ = {};
    estimated_full_at_.reset();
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

// The file must exist, and must not have been changed yet.
Wound DiskDrive::wound_at(const std::string& path, std::uint64_t begin, std::uint64_t count) {
    const InodeId inode = *image_.find(path);
    return {.path = path,
            .file = inode,
            .begin = begin,
            .end = begin + count,
            .was_synced = begin + image_.unsynced_bytes(inode) < image_.size(inode),
            .former_bytes = image_.read(inode, begin, std::size_t(count))};
}

std::optional<Wound> DiskDrive::zero(const std::string& path,
                                     std::uint64_t begin,
                                     std::uint64_t count) {
    const auto inode = image_.find(path);
    if (!inode) return std::nullopt;
    const Bytes bytes =
        image_.read(*inode, begin, std::size_t(std::min(count, image_.size(*inode))));
    ByteView changed = bytes.view();
    for (; !changed.empty() && changed.front() == 0; ++begin)
        changed = changed.subspan(1);
    while (!changed.empty() && changed.back() == 0)
        changed = changed.first(changed.size() - 1);
    if (changed.empty()) return std::nullopt;
    Wound wound = wound_at(path, begin, changed.size());
    image_.zero(*inode, wound.begin, wound.end);
    return wound;
}

// A write that is under way fills the file up again at once.
std::optional<Wound> DiskDrive::shorten(const std::string& path, std::uint64_t size) {
    const auto inode = image_.find(path);
    if (!inode || size >= image_.size(*inode)) return std::nullopt;
    const auto state = states_.find(*inode);
    if (state != states_.end() && !state->second.pending.empty())
        return zero(path, size, UINT64_MAX);
    Wound wound = wound_at(path, size, image_.size(*inode) - size);
    wound.sort = Wound::Sort::cut;
    wound.end = UINT64_MAX;
    {
        // The cut ends the earlier wounds of this part, so it must keep what they have changed.
        const WithoutWounds sound(image_);
        // That includes an outdated file, if it differs from the replaced one only in this part.
        const InodeId replaced = image_.find(path).value_or(*inode);
        const auto kept = std::size_t(size);
        const bool has_same_start = image_.read(replaced, 0, kept) == image_.read(*inode, 0, kept);
        wound.former_bytes = image_.read(has_same_start ? replaced : *inode, size, SIZE_MAX);
    }
    if (state != states_.end()) {
        state->second.cut_bytes += image_.size(*inode) - size;
        state->second.issued_bytes = size;
    }
    image_.cut(*inode, size);
    return wound;
}

// A file that has only grown loses its end. Any other is replaced, as by a rename.
std::optional<Wound> DiskDrive::outdate(const OutdateFile& fault) {
    const std::vector<Bytes> versions = image_.former_contents(fault.path);
    if (versions.empty()) return std::nullopt;
    const auto back = std::clamp<std::uint64_t>(fault.version_count, 1, versions.size());
    const Bytes& former = versions[std::size_t(back - 1)];
    const auto inode = image_.find(fault.path);
    if (inode && image_.read(*inode, 0, former.size()) == former)
        return shorten(fault.path, former.size());
    if (!image_.list(fault.path.substr(0, fault.path.rfind('/') + 1))) return std::nullopt;
    const InodeId replaced = image_.lose(fault.path).value_or(InodeId(0));
    return Wound{.path = fault.path,
                 .file = image_.plant(fault.path, former),
                 .former_file = replaced};
}

std::optional<Wound> DiskDrive::damage(const Fault& fault) {
    using Result = std::optional<Wound>;
    const auto flip = [&](const BitRot& f) -> Result {
        const auto inode = image_.find(f.path);
        if (!inode || f.position >= image_.size(*inode)) return std::nullopt;
        Wound wound = wound_at(f.path, f.position, 1);
        image_.rot(*inode, f.position, f.bit);
        return wound;
    };
    const auto lose = [&](const LoseFile& f) -> Result {
        const Wound wound{.sort = Wound::Sort::missing,
                          .path = f.path,
                          .was_synced = !image_.find(f.path) || wound_at(f.path, 0, 0).was_synced,
                          .former_file = image_.lose(f.path)};
        return wound.former_file ? Result(wound) : std::nullopt;
    };
    return std::visit(
        overloaded{flip,
                   lose,
                   [&](const ShortenFile& f) { return shorten(f.path, f.size_bytes); },
                   [&](const ZeroFile& f) { return zero(f.path, 0, UINT64_MAX); },
                   [&](const ZeroRange& f) { return zero(f.path, f.position, f.length_bytes); },
                   [&](const OutdateFile& f) { return outdate(f); },
                   [](const auto&) { return Result(); }},
        fault);
}

void DiskDrive::count_effects(const std::vector<FaultId>& met) {
    for (const FaultId id : met) {
        const auto fault = std::ranges::find(faults_, id, &ActiveFault::id);
        if (fault != faults_.end()) ++(*fault)->effects;
    }
}

void DiskDrive::inject(ActiveFault& fault) {
    faults_.push_back(&fault);
    if (const auto* full = std::get_if<FullDisk>(&fault.fault)) {
        full_at_[fault.id] = image_.used_bytes() + full->free_bytes;
    }
    if (std::optional<Wound> wound = damage(fault.fault)) {
        wound->fault = fault.id;
        image_.add_wound(*std::move(wound));
    } else if (kind_of(fault.fault).is_damage()) {
        faults_.pop_back();
    }
    engine_.emit(node_, trace::kinds::DiskState{std::string(kind_of(fault.fault).name)});
}

void DiskDrive::heal(ActiveFault& fault) {
    std::erase(faults_, &fault);
    full_at_.erase(fault.id);
    if (!held_.empty()) {
        engine_.plan(engine_.now(), lane_, Owner{}, [this] { run_held(); });
    }
    const bool is_healthy = std::ranges::all_of(faults_, [](const ActiveFault* other) {
        return kind_of(other->fault).is_damage();
    });
    engine_.emit(
        node_,
        trace::kinds::DiskState{is_healthy ? trace::kinds::DiskState::healthy : "failing"});
}

}  // namespace glasslog::sim
