#include "sim/checkers/zookeeper/tree_checks.hpp"

#include "sim/properties/zookeeper/ensemble.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace glasslog::sim {
namespace {

// Larger trees are written to a snapshot only when a server does so itself.
constexpr std::size_t round_trip_znodes_max = 200;

// The comparison includes the sessions, and the indexes of ephemeral and perishable znodes.
std::optional<std::string> judge_tree_snapshot(const zookeeper::Tree& tree) {
    const auto loaded = zookeeper::Tree::of_snapshot(tree.snapshot());
    if (loaded && loaded->state() == tree.state()) return std::nullopt;
    return fmt::format("a snapshot at zxid {} would restore another tree", hex(tree.state().zxid));
}

}  // namespace

TreeChecks::TreeChecks(const Scenario& scenario,
                       World& world,
                       const EnsembleHistory& history,
                       Reporter report)
    : scenario_(scenario),
      world_(world),
      history_(history),
      report_(std::move(report)),
      frames_(report_),
      mode_(frames_.model(), history, report_),
      sessions_kept_(scenario, world, history) {}

EnsembleObservers TreeChecks::observers() {
    return {
        .wrap_transport = [this](runtime::Transport& inner) -> runtime::Transport& {
            return transports_.emplace_back(inner, frames_);
        },
        .on_applied =
            [this](NodeId server, const auto& command, const auto& stamp, const auto& tree) {
                see_applied(server, command, stamp, tree);
            },
        .on_granted = [this](const std::string& znode, zk::Zxid at) { see_granted(znode, at); }};
}

const SessionLoad* TreeChecks::load_of(NodeId client) const {
    const auto load = std::ranges::find(scenario_.loads, world_.name_of(client), &LoadSpec::client);
    return load == scenario_.loads.end() ? nullptr : std::get_if<SessionLoad>(&load->work);
}

void TreeChecks::see(NodeId node, const trace::AnyKind& kind) {
    namespace kinds = trace::kinds;
    if (scenario_.is_zookeeper_mode) mode_.see(node, kind);
    kind.match(
        [&](const kinds::SessionChanged& e) {
            if (const auto loss = sessions_kept_.see(e)) report_(property::sessions_kept, loss);
        },
        [&](const kinds::SessionRenewed& e) {
            if (sessions_kept_.is_protected(e.session)) report_.compared(property::sessions_kept);
        },
        [&](const kinds::BatchAppended& e) { sessions_kept_.see_append(node, e); },
        [&](const kinds::TokenChecked& e) { see_write(e); },
        [&](const kinds::WatchFired& e) { see_wake_up(e); });
}

void TreeChecks::see_applied(NodeId server,
                             const zookeeper::Command& command,
                             const zookeeper::Stamp& stamp,
                             const zookeeper::Tree& tree) {
    const zk::Zxid zxid = tree.state().zxid;
    const bool has_transaction = static_cast<std::uint32_t>(zxid.value()) != 0;
    if (has_transaction && zxid > frames_.model().newest()) {
        const zk::Transaction transaction = zk::transaction_of(command, stamp, tree.state());
        frames_.see_transaction(transaction);
        if (scenario_.is_zookeeper_mode) mode_.see_transaction(transaction);
        if (tree.state().znodes.size() <= round_trip_znodes_max)
            report_(property::snapshot_restores_state, judge_tree_snapshot(tree));
    }
    see_tree(server, tree.state());
}

void TreeChecks::see_tree(NodeId server, const zookeeper::TreeState& tree) {
    const std::uint64_t own = zk::digest_of(tree);
    frames_.see_server(server, tree.zxid, zk::ephemerals_of(tree));
    const auto [first, digest] = digests_.try_emplace(tree.zxid, server, own).first->second;
    if (digest == own) return report_.compared(property::trees_equal, first == server ? 0 : 1);
    report_(property::trees_equal,
            fmt::format("at zxid {} {} and {} have different trees",
                        hex(tree.zxid),
                        world_.name_of(first),
                        world_.name_of(server)));
}

void TreeChecks::see_granted(const std::string& znode, zk::Zxid at) {
    Lock& lock = locks_[zk::parent_of(znode)];
    report_(property::lock_exclusion, lock.exclusion.see_granted(frames_.model(), znode, at));
    if (const auto* const found = frames_.model().find(znode, at))
        lock.czxids[number_in(znode.substr(znode.rfind('-') + 1))] = found->stat.czxid;
}

void TreeChecks::see_write(const trace::kinds::TokenChecked& write) {
    if (write.what != trace::kinds::TokenChecked::write || !write.is_accepted) return;
    const SessionLoad& writer = *load_of(NodeId(write.from));
    Lock& lock = locks_[writer.path];
    const auto late = lock.exclusion.see_accepted(lock.czxids[write.token]);
    if (!late) return report_.compared(property::lock_exclusion);
    const std::string& resource = std::get<LockWork>(writer.work).resource;
    const auto load = std::ranges::find(scenario_.loads, resource, &LoadSpec::client);
    // A holder can lose its lock at any time, so only fencing protects a resource (Kleppmann,
    // 2016).
    const bool is_fenced = std::get<ResourceLoad>(load->work).is_fenced;
    report_(property::lock_exclusion,
            Evidence{.text = *late, .excuse = is_fenced ? "" : resource + " is not fenced"});
}

// A watch that fires at a reconnection has no zxid. Its waiter may no longer be the next one.
void TreeChecks::see_wake_up(const trace::kinds::WatchFired& event) {
    if (!event.is_received || event.zxid < 0 || event.event != "NodeDeleted") return;
    if (!locks_.contains(zk::parent_of(event.path))) return;
    const std::int64_t first = woken_.try_emplace(event.path, event.session).first->second;
    if (first == event.session) return report_.compared(property::no_herd);
    const std::array woken{history_.client_of(first), history_.client_of(event.session)};
    Evidence herd{fmt::format("the deletion of {} wakes {} and {}",
                              event.path,
                              world_.name_of(woken[0]),
                              world_.name_of(woken[1]))};
    for (const NodeId client : woken) {
        const SessionLoad* const load = load_of(client);
        const auto* const lock = load == nullptr ? nullptr : std::get_if<LockWork>(&load->work);
        if (lock == nullptr || lock->is_herd)
            herd.excuse = world_.name_of(client) + " does not watch only its predecessor";
    }
    report_(property::no_herd, herd);
}

// Returns an entry for each running reader.
std::vector<std::optional<Evidence>> TreeChecks::compare_copies() const {
    std::vector<std::optional<Evidence>> results;
    for (const LoadSpec& load : scenario_.loads) {
        const auto* const session = std::get_if<SessionLoad>(&load.work);
        const auto* const watch =
            session == nullptr ? nullptr : std::get_if<WatchWork>(&session->work);
        const NodeId node = *world_.find_node(load.client);
        if (watch == nullptr || !world_.is_running(node)) continue;
        const bool is_count = watch->is_of_children && history_.exists(session->path);
        // No transaction creates /zookeeper, so the history lacks it.
        const std::int64_t built_in = session->path == "/" ? 1 : 0;
        const std::int64_t stored = is_count ? history_.child_count(session->path) + built_in
                                             : history_.znode(session->path).number;
        const std::int64_t copy = history_.client(node).copy;
        std::optional<Evidence>& stale = results.emplace_back();
        if (copy == stored) continue;
        stale = Evidence{fmt::format("{} has the value {}, but {} has {}",
                                     load.client,
                                     copy,
                                     session->path,
                                     stored)};
        if (watch->watching != Watching::always)
            stale->excuse = load.client + " does not renew its watch";
    }
    return results;
}

bool TreeChecks::has_stale_copy() const {
    return std::ranges::any_of(compare_copies(),
                               [](const auto& stale) { return stale.has_value(); });
}

void TreeChecks::conclude() {
    for (const std::optional<Evidence>& stale : compare_copies())
        report_(property::copies_current, stale);
}

}  // namespace glasslog::sim
