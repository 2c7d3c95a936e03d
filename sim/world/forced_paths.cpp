#include "sim/world/forced_paths.hpp"

#include "core/base/check.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"

namespace glasslog::sim {

class ForcedPaths::Attached final : public runtime::RarePaths {
public:
    Attached(ForcedPaths& paths, Owner owner) : paths_(paths), owner_(owner) {}

    bool forces(runtime::RarePath path) override {
        if (paths_.switches_.empty() || !paths_.engine_.is_alive(owner_)) return false;
        return paths_.forces(owner_.node, static_cast<std::size_t>(path));
    }

private:
    ForcedPaths& paths_;
    Owner owner_;
};

ForcedPaths::ForcedPaths(Engine& engine) : engine_(engine) {}

ForcedPaths::~ForcedPaths() = default;

runtime::RarePaths& ForcedPaths::attach(Owner owner) {
    return *attached_.emplace_back(std::make_unique<Attached>(*this, owner));
}

void ForcedPaths::inject(ActiveFault& fault) {
    CHECK(runtime::rare_paths().size() <= 64, "a mask has a bit for each rare path");
    const std::int64_t choice = std::get<ForceRarePath>(fault.fault).path;
    std::uint64_t open = UINT64_MAX;
    if (choice >= ForceRarePath::first_named) {
        open = std::uint64_t{1} << (choice - ForceRarePath::first_named);
    } else if (choice == ForceRarePath::some) {
        // A bit survives two draws in one of four cases.
        open &= engine_.random().next("some-rare-paths", no_node, "");
        open &= engine_.random().next("some-rare-paths", no_node, "");
    }
    switches_.push_back({.fault = &fault, .open = open});
}

void ForcedPaths::heal(const ActiveFault& fault) {
    std::erase_if(switches_, [&](const Switch& one) { return one.fault == &fault; });
}

bool ForcedPaths::forces(NodeId node, std::size_t row) {
    const runtime::RarePathKind& kind = runtime::rare_paths()[row];
    const std::uint64_t bit = std::uint64_t{1} << row;
    for (Switch& one : switches_) {
        if ((one.open & bit) == 0) continue;
        const std::uint64_t odds = std::get<ForceRarePath>(one.fault->fault).every * kind.rarity;
        if (odds > 1 && below(engine_.random().next("rare-path", node, kind.name), odds) != 0)
            continue;
        ++one.fault->effects;
        // The trace names each path once, because some are taken thousands of times.
        if ((one.taken & bit) == 0) {
            const auto level = static_cast<std::int8_t>(trace::LogLevel::info);
            engine_.emit(node, trace::kinds::LogLine{level, "rare-path", std::string(kind.name)});
        }
        one.taken |= bit;
        return true;
    }
    return false;
}

}  // namespace glasslog::sim
