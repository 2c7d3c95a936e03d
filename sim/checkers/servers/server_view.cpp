#include "sim/checkers/servers/server_view.hpp"

#include "core/base/overloaded.hpp"
#include "core/broker/reactor.hpp"
#include "core/metadata/driver/service.hpp"
#include "sim/properties/server_files.hpp"
#include "sim/specification/servers.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

namespace glasslog::sim::servers {
namespace {

constexpr std::size_t arrived_count_max = 4096;

// What a replica knows differs from what it has written while one of its files is damaged, or a
// checkpoint. Its responses must be right nevertheless.
bool awaits_repair(const DiskImage& disk, const ReplicaMirror& mirror) {
    return has_open_wound(disk, [&](const std::string& path) {
        const auto partition = partition_in_path(path);
        return !partition || partition->text() == mirror.name();
    });
}

}  // namespace

std::uint64_t refusal_count_of(World& world, NodeId broker) {
    std::uint64_t count = 0;
    for (const FaultReport& report : world.faults()) {
        const auto* const refusal = std::get_if<RefuseConnects>(&report.fault);
        const auto* const wrong = std::get_if<WrongHost>(&report.fault);
        if ((refusal != nullptr && refusal->node == broker) ||
            (wrong != nullptr && wrong->from == broker))
            count += report.effects;
    }
    return count;
}

std::uint64_t disk_error_count_of(World& world, NodeId node) {
    std::uint64_t count = 0;
    for (const FaultReport& report : world.faults()) {
        const FaultKind& kind = kind_of(report.fault);
        if (kind.part == FaultPart::disk && !kind.is_damage() && kind.harm != FaultHarm::none &&
            std::ranges::count(nodes_of(report.fault), node) > 0)
            count += report.effects;
    }
    return count;
}

void ArrivedBatches::add(std::uint32_t crc) {
    if (newer_.size() == arrived_count_max) older_ = std::exchange(newer_, {});
    ++newer_[crc];
}

bool ArrivedBatches::is_only_copy(std::uint32_t crc) const {
    const auto count_in = [crc](const auto& counts) {
        return counts.contains(crc) ? counts.at(crc) : 0;
    };
    return count_in(newer_) + count_in(older_) == 1;
}

void ServerView::report(const Property& property,
                        const Complaint& complaint,
                        const ReplicaMirror* mirror) const {
    if (!complaint) return reporter.compared(property);
    const std::string& name = world.name_of(node);
    Evidence evidence{.text = fmt::format("{}: {}", name, *complaint)};
    if (mirror != nullptr) {
        evidence.affected.partition = mirror->name();
        evidence.text = fmt::format("{} on {}", mirror->name(), evidence.text);
        if (&property == &property::recovery_matches_files &&
            awaits_repair(world.disk(node), *mirror))
            return;
    }
    reporter(property, std::optional(std::move(evidence)));
}

broker::Reactor& ServerView::owner_of(const replication::PartitionId& partition) const {
    const std::int32_t count = program.reactor(0).runtime().reactor_count;
    const ReactorId owner = replication::reactor_of(partition, count);
    return program.reactor(static_cast<std::size_t>(owner.value()));
}

bool ServerView::is_to_controller(const ServerLine& line) const {
    const auto is_own = [&line](const broker::ListenerAddress& one) {
        return one.bind.name == line.listener;
    };
    return std::ranges::any_of(program.reactor(0).config().quorum.listeners, is_own);
}

bool ServerView::is_stopping() const {
    const auto count = static_cast<std::size_t>(program.reactor(0).runtime().reactor_count);
    for (std::size_t i = 0; i < count; ++i) {
        if (program.reactor(i).is_stopping()) return true;
    }
    return false;
}

bool ServerView::was_slowed_since(Instant since) const {
    // An operation keeps its duration when the fault heals.
    if (world.disk_slow_until(node) > std::max(since, Instant())) return true;
    const auto slows = overloaded{[this](const Pause& fault) { return fault.node == node; },
                                  [this](const Busy& fault) { return fault.node == node; },
                                  [this](const SlowDisk& fault) { return fault.node == node; },
                                  [this](const StallDisk& fault) { return fault.node == node; },
                                  [this](const ClockDrift& fault) { return fault.node == node; },
                                  [](const auto&) { return false; }};
    return std::ranges::any_of(world.faults(), [&](const FaultReport& report) {
        return (!report.is_healed || report.injected_at >= since) &&
               std::visit(slows, report.fault);
    });
}

bool ServerView::has_had_disk_error() const {
    return disk_error_count_of(world, node) > former_disk_error_count;
}

Instant ServerView::own_now() const {
    return program.reactor(0).runtime().clock.now();
}

Duration ServerView::wall_clock_swing() const {
    const auto step_of = overloaded{
        [this](const ClockSkew& fault) { return fault.node == node ? fault.by : Duration(); },
        [this](const ClockJump& fault) { return fault.node == node ? fault.wall : Duration(); },
        [](const auto&) { return Duration(); }};
    Duration sum;
    for (const FaultReport& report : world.faults()) {
        const Duration step = std::visit(step_of, report.fault);
        sum = sum + std::max(step, Duration() - step);
    }
    return sum;
}

LeaderEpoch ServerView::controller_epoch() const {
    metadata::Service* const service = program.metadata();
    return service != nullptr && service->is_active() ? service->log().state().epoch
                                                      : no_leader_epoch;
}

}  // namespace glasslog::sim::servers
