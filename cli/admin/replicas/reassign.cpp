#include "cli/admin/replicas/reassign.hpp"

#include "cli/admin/maintenance/maintenance.hpp"
#include "cli/admin/replicas/log_ends.hpp"
#include "core/client/operations/balance.hpp"
#include "core/os/process.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cstdio>
#include <iterator>
#include <utility>

namespace glasslog::cli {
namespace {

using client::ClientError;
using client::TopicPartition;
using client::TopicView;
using operations::DirectoryMove;
using operations::Placements;
using protocol::WireError;

constexpr Duration progress_interval = Duration::seconds(1);
constexpr std::size_t plan_bytes_max = 256u << 20;

// Whether a topic has replicas that a reassignment has throttled.
bool is_throttled(const std::vector<client::ConfigEntry>& configs) {
    return std::ranges::any_of(configs, [](const client::ConfigEntry& config) {
        return config.source == protocol::ConfigSource::dynamic_topic &&
               (config.name == operations::leader_replicas ||
                config.name == operations::follower_replicas);
    });
}

Expected<Assignment, InputError> balance_or_explain(const operations::BalanceWish& wish) {
    auto plan = operations::balance(wish);
    if (plan) return std::move(*plan);
    const auto& [partition, wanted, present] = plan.error();
    return Unexpected{
        InputError{wish.replication_factor ? "--replication-factor" : "--brokers",
                   fmt::format("{0} replicas need {0} brokers, and there are {1}", wanted, present),
                   "at least as many brokers as replicas",
                   "name more brokers, or a lower replication factor"}};
}

void print_changes(const Assignment& before, const Assignment& target) {
    const Assignment changed = operations::changed_part(before, target);
    for (const auto& [partition, replicas] : changed) {
        const std::vector<NodeId>& old = before.at(partition);
        fmt::print("{}: {} -> {}\n", partition.text(), nodes_text(old), nodes_text(replicas));
    }
    fmt::print("partitions to change: {}, unchanged: {}, replicas to copy: {}\n",
               changed.size(),
               target.size() - changed.size(),
               operations::copy_count(before, target));
}

// A plan file can name partitions that do not exist.
Expected<void, InputError> check_known(const Assignment& current,
                                       const Assignment& target,
                                       const std::string& where) {
    for (const auto& [partition, replicas] : target) {
        if (current.contains(partition)) continue;
        return Unexpected{InputError{where,
                                     fmt::format("there is no partition {}", partition.text()),
                                     "existing partitions",
                                     "see all topics with: glasslog topic list"}};
    }
    return {};
}

Expected<void, InputError> check_brokers(const std::vector<client::BrokerView>& brokers,
                                         const Assignment& target,
                                         const std::string& where) {
    std::vector<NodeId> known;
    for (const client::BrokerView& broker : brokers)
        known.push_back(broker.id);
    for (const auto& [partition, replicas] : target) {
        for (const NodeId id : replicas) {
            if (std::ranges::count(known, id) > 0) continue;
            return Unexpected{InputError{where,
                                         fmt::format("there is no broker {}", id),
                                         fmt::format("brokers of {}", nodes_text(known)),
                                         {}}};
        }
    }
    return {};
}

// Returns the replicas that are moving between directories.
Placements moves_in(const operations::Inspection& inspection) {
    Placements placements = operations::placements_of(inspection);
    std::erase_if(placements, [](const auto& one) { return !one.second.move; });
    return placements;
}

// Warns of each silent broker that has replicas in `topics`, and returns whether there is one.
bool warn_of_unknown_moves(const std::set<NodeId>& silent, const std::vector<TopicView>& topics) {
    std::set<NodeId> owners;
    for (const auto& [partition, replicas] : operations::current_assignment(topics, {})) {
        std::ranges::copy_if(replicas, std::inserter(owners, owners.end()), [&](NodeId id) {
            return silent.contains(id);
        });
    }
    for (const NodeId id : owners) {
        fmt::print(stderr,
                   "glasslog reassign: node {} has not answered, so its moves between log "
                   "directories are unknown; repeat this when it is running\n",
                   id);
    }
    return !owners.empty();
}

}  // namespace

Reassigner::Reassigner(Session& session, const ReassignFlags& flags)
    : session_(session),
      flags_(flags),
      admin_(session.runtime(), session.config()),
      replicas_(session.runtime(), session.config()) {}

ExitCode Reassigner::report(const ClientError& error) const {
    return fail("reassign", error, flags_.client);
}

Reassigner::Result<Reassigner::Situation> Reassigner::look() {
    auto topics = session_.wait<std::vector<TopicView>>(
        [&](auto done) { admin_.list_topics(std::move(done)); });
    if (!topics) return Unexpected{topics.error()};
    auto brokers = session_.wait<std::vector<client::BrokerView>>(
        [&](auto done) { replicas_.describe_brokers(std::move(done)); });
    if (!brokers) return Unexpected{brokers.error()};
    auto ongoing = session_.wait<client::Reassignments>(
        [&](auto done) { replicas_.list_reassignments(std::move(done)); });
    if (!ongoing) return Unexpected{ongoing.error()};
    return Situation{std::move(*topics), std::move(*brokers), std::move(*ongoing)};
}

Reassigner::Result<operations::Inspection> Reassigner::inspect() {
    return inspect_cluster(session_, replicas_.cluster());
}

// Returns the present directories of those replicas that the plan places, if they exist.
Reassigner::Result<WantedDirectories> Reassigner::find_origins() {
    WantedDirectories origins;
    if (directories_.empty()) return origins;
    const operations::Inspection inspection = TRY(inspect());
    for (const auto& [replica, placement] : operations::placements_of(inspection)) {
        if (directories_.contains(replica)) origins[replica] = placement.directory;
    }
    return origins;
}

// --- the target ---------------------------------------------------------------------------------

Expected<Assignment, InputError> Reassigner::balanced_target(const Situation& situation,
                                                             const Assignment& chosen) const {
    operations::BalanceWish wish{.current = chosen, .brokers = {}};
    if (flags_.replication_factor)
        wish.replication_factor = static_cast<std::size_t>(*flags_.replication_factor);
    if (flags_.brokers.empty()) {
        std::ranges::copy_if(situation.brokers,
                             std::back_inserter(wish.brokers),
                             [](const client::BrokerView& broker) { return !broker.is_fenced; });
        // Without --brokers, the user asks only for a number of replicas. A partition that has it
        // keeps its replicas and its preferred leader.
        std::erase_if(wish.current, [&](const auto& one) {
            return one.second.size() == wish.replication_factor;
        });
        Assignment target = TRY(balance_or_explain(wish));
        target.insert(chosen.begin(), chosen.end());
        return target;
    }
    const std::vector<NodeId> ids = TRY(parse_nodes(flags_.brokers, "--brokers"));
    TRY(check_brokers(situation.brokers, {{TopicPartition(), ids}}, "--brokers"));
    std::ranges::copy_if(
        situation.brokers,
        std::back_inserter(wish.brokers),
        [&](const client::BrokerView& broker) { return std::ranges::count(ids, broker.id) > 0; });
    return balance_or_explain(wish);
}

Expected<Assignment, InputError> Reassigner::find_target(const Situation& situation,
                                                         const Assignment& current) {
    if (!flags_.plan_file.empty()) {
        const auto text = os::read_file(flags_.plan_file, plan_bytes_max);
        if (!text) return Unexpected{unreadable(text.error(), "a plan in JSON")};
        auto [target, directories] = TRY(parse_assignment(as_text(text->view()), flags_.plan_file));
        directories_ = std::move(directories);
        TRY(check_known(current, target, flags_.plan_file));
        TRY(check_brokers(situation.brokers, target, flags_.plan_file));
        return target;
    }
    const auto partitions = TRY(select_partitions(situation.topics, flags_.selection));
    Assignment chosen;
    for (const TopicPartition& partition : partitions)
        chosen[partition] = current.at(partition);
    if (flags_.target.empty()) return balanced_target(situation, chosen);
    const std::vector<NodeId> replicas = TRY(parse_nodes(flags_.target, "--to"));
    if (chosen.size() > 1) {
        return Unexpected{InputError{"--to",
                                     fmt::format("used for {} partitions", chosen.size()),
                                     "one partition, for example orders-0",
                                     "spread several partitions with --brokers"}};
    }
    for (auto& [partition, target] : chosen)
        target = replicas;
    TRY(check_brokers(situation.brokers, chosen, "--to"));
    return chosen;
}

// --- commands -----------------------------------------------------------------------------------

ExitCode Reassigner::start() {
    const auto situation = look();
    if (!situation) return report(situation.error());
    const Assignment current =
        operations::current_assignment(situation->topics, situation->ongoing);
    const auto target = find_target(*situation, current);
    if (!target) return complain("reassign", target.error());
    Assignment before;
    for (const auto& [partition, replicas] : *target)
        before[partition] = current.at(partition);
    const auto origins = find_origins();
    if (!origins) return report(origins.error());
    if (flags_.is_rehearsal) {
        if (flags_.is_json) {
            fmt::print("{}\n", to_text(cli::json_of(*target, directories_)));
        } else {
            print_moves(*origins);
            print_changes(before, *target);
        }
        return ExitCode::done;
    }
    const Assignment changed = operations::changed_part(before, *target);
    for (const client::BrokerView& broker : situation->brokers) {
        const bool is_target = std::ranges::any_of(changed, [&](const auto& one) {
            return std::ranges::count(one.second, broker.id) > 0;
        });
        if (!broker.is_fenced || !is_target) continue;
        fmt::print(stderr,
                   "glasslog reassign: node {} is not running; the reassignment cannot end before "
                   "it is restarted\n",
                   broker.id);
    }
    return carry_out(*situation, before, *target, *origins);
}

Reassigner::Result<client::PartitionResults> Reassigner::send(const Assignment& target) {
    if (target.empty()) return client::PartitionResults();
    std::map<TopicPartition, std::optional<std::vector<NodeId>>> targets(target.begin(),
                                                                         target.end());
    return session_.wait<client::PartitionResults>(
        [&](auto done) { replicas_.reassign(targets, std::move(done)); });
}

// Brokers first: their rate has no effect without the settings of a topic. A broker that is not
// running cannot be changed, and copies nothing.
Reassigner::Result<void> Reassigner::apply(const operations::ThrottleChanges& changes,
                                           const Situation& situation) {
    for (const client::BrokerView& broker : situation.brokers) {
        const auto change = changes.brokers.find(broker.id);
        if (broker.is_fenced || change == changes.brokers.end()) continue;
        TRY(session_.wait<void>([&](auto done) {
            replicas_.alter_broker(broker.id, change->second, std::move(done));
        }));
    }
    return session_.wait<void>(
        [&](auto done) { replicas_.alter_topics(changes.topics, std::move(done)); });
}

// The broker must be in the client's view of the cluster, as it is after inspect().
Reassigner::Result<void> Reassigner::move_to(const operations::ReplicaOnBroker& replica,
                                             const std::string& path) {
    return session_.wait<void>([&](auto done) {
        replicas_.move_to_directory(replica.second, replica.first, path, std::move(done));
    });
}

void Reassigner::print_moves(const WantedDirectories& origins) const {
    if (directories_.empty()) return;
    std::size_t count = 0;
    for (const auto& [replica, path] : directories_) {
        const auto origin = origins.find(replica);
        if (origin != origins.end() && origin->second == path) continue;
        ++count;
        fmt::print("{} on node {}: {}{}\n",
                   replica.first.text(),
                   replica.second,
                   origin == origins.end() ? "" : origin->second + " -> ",
                   path);
    }
    fmt::print("moves between log directories: {}\n", count);
}

ExitCode Reassigner::carry_out(const Situation& situation,
                               const Assignment& before,
                               const Assignment& target,
                               const WantedDirectories& origins) {
    if (flags_.throttle) {
        const auto throttled =
            apply(operations::throttle(before, target, situation.ongoing, *flags_.throttle),
                  situation);
        if (!throttled) return report(throttled.error());
    }
    const auto results = send(operations::changed_part(before, target));
    if (!results) return report(results.error());
    if (flags_.is_json) {
        Json json;
        json["previous"] = cli::json_of(before, origins);
        json["plan"] = cli::json_of(target, directories_);
        fmt::print("{}\n", to_text(json));
    } else {
        print_moves(origins);
        print_changes(before, target);
    }
    std::set<TopicPartition> moving;
    for (const auto& [partition, result] : *results) {
        if (result.error == WireError::none) moving.insert(partition);
    }
    // A repeated command starts nothing, but still waits for the moves of the first one.
    for (const auto& [partition, reassignment] : situation.ongoing) {
        if (target.contains(partition) && !results->contains(partition)) moving.insert(partition);
    }
    const ExitCode code = report_results(*results, "started");
    for (const auto& [replica, path] : directories_) {
        if (const auto moved = move_to(replica, path); !moved) return report(moved.error());
    }
    if (flags_.waits) {
        const ExitCode waited = wait_for(moving);
        return code == ExitCode::done ? waited : code;
    }
    if (flags_.throttle && !flags_.is_json)
        fmt::print("the throttle remains until you run: glasslog reassign --wait\n");
    return code;
}

ExitCode Reassigner::report_results(const client::PartitionResults& results,
                                    const std::string& done) const {
    std::size_t failed_count = 0;
    for (const auto& [partition, result] : results) {
        if (result.error == WireError::none) continue;
        ++failed_count;
        fmt::print(stderr,
                   "glasslog reassign: {}: {}\n",
                   partition.text(),
                   client::refused(result.error, result.message).text());
    }
    if (!flags_.is_json) fmt::print("{}: {}\n", done, results.size() - failed_count);
    return failed_count == 0 ? ExitCode::done : ExitCode::failed;
}

ExitCode Reassigner::cancel() {
    const auto situation = look();
    if (!situation) return report(situation.error());
    std::map<TopicPartition, std::optional<std::vector<NodeId>>> targets;
    std::optional<std::set<TopicPartition>> chosen;
    if (!flags_.selection.names.empty()) {
        const auto selected = select_partitions(situation->topics, flags_.selection);
        if (!selected) return complain("reassign", selected.error());
        chosen.emplace(selected->begin(), selected->end());
    }
    for (const auto& [partition, reassignment] : situation->ongoing) {
        if (!chosen || chosen->contains(partition)) targets[partition] = std::nullopt;
    }
    if (flags_.is_rehearsal) {
        for (const auto& [partition, none] : targets)
            fmt::print("would cancel {}\n", partition.text());
        return cancel_moves(chosen);
    }
    client::PartitionResults results;
    if (!targets.empty()) {
        auto answer = session_.wait<client::PartitionResults>(
            [&](auto done) { replicas_.reassign(targets, std::move(done)); });
        if (!answer) return report(answer.error());
        results = std::move(*answer);
    }
    const ExitCode code = report_results(results, "cancelled");
    const bool is_idle = targets.size() == situation->ongoing.size() && code == ExitCode::done;
    if (is_idle) {
        if (const auto unthrottled = unthrottle_all(); !unthrottled)
            return report(unthrottled.error());
    }
    const ExitCode moves_code = cancel_moves(chosen);
    return code == ExitCode::done ? moves_code : code;
}

// A broker cancels a move when it is asked for the replica's present directory.
// chosen: nullopt for all partitions.
ExitCode Reassigner::cancel_moves(const std::optional<std::set<TopicPartition>>& chosen) {
    const auto before = inspect();
    if (!before) return report(before.error());
    warn_of_unknown_moves(before->missing_brokers(), before->topics);
    ExitCode code = ExitCode::done;
    WantedDirectories origins;
    for (const auto& [replica, placement] : moves_in(*before)) {
        if (chosen && !chosen->contains(replica.first)) continue;
        if (flags_.is_rehearsal) {
            fmt::print("would cancel the move of {} on node {}\n",
                       replica.first.text(),
                       replica.second);
        } else if (const auto kept = move_to(replica, placement.directory); !kept) {
            code = report(kept.error());
        } else {
            origins[replica] = placement.directory;
        }
    }
    if (origins.empty() || flags_.is_json) return code;
    // A move that has ended before its cancellation arrives is undone by a new one.
    const auto after = inspect();
    if (!after) return report(after.error());
    const auto returning_count = std::ranges::count_if(moves_in(*after), [&](const auto& one) {
        return origins.contains(one.first);
    });
    fmt::print("cancelled moves between log directories: {}\n", origins.size());
    if (returning_count > 0)
        fmt::print("had already moved, and are moving back: {}; see glasslog reassign --status\n",
                   returning_count);
    return code;
}

// --- progress -----------------------------------------------------------------------------------

Reassigner::Result<Reassigner::Progresses> Reassigner::find_progress() {
    const auto ongoing = session_.wait<client::Reassignments>(
        [&](auto done) { replicas_.list_reassignments(std::move(done)); });
    if (!ongoing) return Unexpected{ongoing.error()};
    Progresses all;
    std::map<NodeId, std::vector<TopicPartition>> wanted;
    for (const auto& [partition, reassignment] : *ongoing) {
        all[partition].reassignment = reassignment;
        for (const NodeId id : reassignment.adding)
            wanted[id].push_back(partition);
        const auto topic = session_.wait<TopicView>(
            [&](auto done) { admin_.describe_topic(partition.topic, std::move(done)); });
        if (!topic || !topic->partitions.contains(partition.partition)) continue;
        all[partition].leader = topic->partitions.at(partition.partition).leader;
        if (all[partition].leader != no_node) wanted[all[partition].leader].push_back(partition);
    }
    const LogTable logs = find_logs(session_, replicas_, wanted);
    for (auto& [partition, progress] : all) {
        for (const NodeId id : progress.reassignment.adding)
            progress.lags[id] = lag_of(logs, partition, progress.leader, id);
    }
    return all;
}

Reassigner::Result<Reassigner::Progresses> Reassigner::find_progress_with_moves(
    const operations::Inspection& inspection) {
    Progresses all = TRY(find_progress());
    Assignment current = operations::current_assignment(inspection.topics, {});
    for (const auto& [replica, placement] : moves_in(inspection)) {
        const auto& [partition, broker] = replica;
        if (!all.contains(partition)) all[partition].reassignment.replicas = current[partition];
        all[partition].moves[broker] = *placement.move;
    }
    return all;
}

// Adds the unfinished moves of `directories_` to `all`, and forgets those that have ended.
// A move is done only when its replica is seen in the target. A broker that is down, or has given
// up, lists no move either, and an operator who took that for the end would remove a disk in use.
Reassigner::Result<void> Reassigner::follow_moves(Progresses& all) {
    if (directories_.empty()) return {};
    const operations::Inspection inspection = TRY(inspect());
    const Placements placements = operations::placements_of(inspection);
    WantedDirectories unfinished;
    for (const auto& [replica, path] : directories_) {
        const auto& [partition, broker] = replica;
        const auto found = placements.find(replica);
        std::optional<DirectoryMove> move;
        if (found == placements.end()) {
            if (!operations::is_unassigned(inspection, replica))
                move = DirectoryMove{path, std::nullopt};
        } else {
            move = found->second.move;
            if (!move && found->second.directory == path) continue;
        }
        if (move && move->target == path) {
            all[partition].moves[broker] = *move;
            unfinished[replica] = path;
            continue;
        }
        abandoned_.insert(partition);
        fmt::print(stderr,
                   "glasslog reassign: {} on node {} has not moved to {}; unless the move was "
                   "cancelled, the node's log says why\n",
                   partition.text(),
                   broker,
                   path);
    }
    directories_ = std::move(unfinished);
    return {};
}

std::string Reassigner::text_of(const TopicPartition& partition, const Progress& progress) {
    std::string text = partition.text() + ":";
    const auto lag_text = [](std::optional<std::int64_t> lag) {
        return lag ? fmt::format("{} records behind", *lag) : "lag unknown";
    };
    for (const auto& [id, lag] : progress.lags)
        text += fmt::format(" to node {}: {};", id, lag_text(lag));
    for (const auto& [id, move] : progress.moves)
        text += fmt::format(" on node {} to {}: {};", id, move.target, lag_text(move.lag));
    const std::vector<NodeId>& removing = progress.reassignment.removing;
    if (!removing.empty()) text += fmt::format(" then off node {};", nodes_text(removing));
    text.pop_back();
    return text;
}

Json Reassigner::json_of(const Progresses& all) {
    const auto ids = [](const std::vector<NodeId>& nodes) {
        Json list = Json::array();
        for (const NodeId id : nodes)
            list.push_back(id.value());
        return list;
    };
    Json json = Json::array();
    for (const auto& [partition, progress] : all) {
        Json one;
        one["topic"] = partition.topic;
        one["partition"] = partition.partition.value();
        one["replicas"] = ids(progress.reassignment.replicas);
        one["adding"] = ids(progress.reassignment.adding);
        one["removing"] = ids(progress.reassignment.removing);
        one["lag"] = Json::object();
        for (const auto& [id, lag] : progress.lags)
            one["lag"][fmt::format("{}", id)] = lag ? Json(*lag) : Json();
        for (const auto& [id, move] : progress.moves) {
            Json& entry = one["log_dirs"][fmt::format("{}", id)];
            entry["target"] = move.target;
            entry["lag"] = move.lag ? Json(*move.lag) : Json();
        }
        json.push_back(std::move(one));
    }
    return json;
}

ExitCode Reassigner::show_status() {
    const auto inspection = inspect();
    if (!inspection) return report(inspection.error());
    warn_of_unknown_moves(inspection->missing_brokers(), inspection->topics);
    const auto all = find_progress_with_moves(*inspection);
    if (!all) return report(all.error());
    if (flags_.is_json) {
        fmt::print("{}\n", to_text(json_of(*all)));
        return ExitCode::done;
    }
    for (const auto& [partition, progress] : *all)
        fmt::print("{}\n", text_of(partition, progress));
    fmt::print("partitions in progress: {}\n", all->size());
    return ExitCode::done;
}

ExitCode Reassigner::wait() {
    const auto inspection = inspect();
    if (!inspection) return report(inspection.error());
    const auto all = find_progress_with_moves(*inspection);
    if (!all) return report(all.error());
    std::set<TopicPartition> partitions;
    for (const auto& [partition, progress] : *all) {
        partitions.insert(partition);
        for (const auto& [id, move] : progress.moves)
            directories_[{partition, id}] = move.target;
    }
    const ExitCode code = wait_for(partitions);
    const std::set<NodeId> silent = inspection->missing_brokers();
    if (code != ExitCode::done || silent.empty()) return code;
    // A silent broker does not matter if the reassignments have taken all its replicas away.
    const auto after = look();
    if (!after) return report(after.error());
    return warn_of_unknown_moves(silent, after->topics) ? ExitCode::failed : code;
}

// Prints each change of the progress.
ExitCode Reassigner::wait_for(std::set<TopicPartition> partitions) {
    for (const auto& [replica, path] : directories_)
        partitions.insert(replica.first);
    std::string last;
    while (true) {
        auto all = find_progress();
        if (!all) return report(all.error());
        const bool is_idle = all->empty();
        std::erase_if(*all, [&](const auto& one) { return !partitions.contains(one.first); });
        if (const auto followed = follow_moves(*all); !followed) return report(followed.error());
        if (all->empty()) {
            if (!flags_.is_json) fmt::print("done: {}\n", partitions.size() - abandoned_.size());
            const ExitCode code = abandoned_.empty() ? ExitCode::done : ExitCode::failed;
            // The throttle of a broker also limits the reassignments of other commands.
            if (!is_idle) return code;
            const auto unthrottled = unthrottle_all();
            return unthrottled ? code : report(unthrottled.error());
        }
        std::string now = fmt::format("in progress: {} of {}", all->size(), partitions.size());
        now += "; " + text_of(all->begin()->first, all->begin()->second);
        if (now != last && !flags_.is_json) {
            fmt::print("{}\n", now);
            std::fflush(stdout);
        }
        last = std::move(now);
        if (!session_.pause(progress_interval)) return ExitCode::interrupted;
    }
}

// Removes the settings of --throttle, if a topic has them.
Reassigner::Result<void> Reassigner::unthrottle_all() {
    const auto situation = look();
    if (!situation) return Unexpected{situation.error()};
    std::vector<std::string> throttled;
    for (const TopicView& topic : situation->topics) {
        const auto configs = session_.wait<std::vector<client::ConfigEntry>>(
            [&](auto done) { admin_.describe_configs({.name = topic.name}, std::move(done)); });
        if (configs && is_throttled(*configs)) throttled.push_back(topic.name);
    }
    if (throttled.empty()) return {};
    const auto removed = apply(operations::unthrottle(throttled, situation->brokers), *situation);
    if (!removed) return Unexpected{removed.error()};
    if (!flags_.is_json) fmt::print("removed the replication throttle\n");
    return {};
}

}  // namespace glasslog::cli
