#include "sim/run/step_runner.hpp"

#include "core/base/overloaded.hpp"
#include "core/trace/log.hpp"
#include "sim/language/parser/security_parser.hpp"
#include "sim/language/parser/step_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {

namespace {

constexpr Duration bounce_time = Duration::milliseconds(50);  // unless `for` is given
constexpr Duration look_again = Duration::milliseconds(5);    // while a node stops in order

// Targets that depend on a partition or a group: "leader(orders-0)".
const std::string leader_of = "leader(";
const std::string follower_of = "follower(";
const std::string followers_of = "followers(";
const std::string coordinator_of = "coordinator(";
const std::string transaction_coordinator_of = "transaction-coordinator(";
const std::string owner_of = "owner(";
const std::string holder_of = "holder(";
const std::string server_of = "server(";

// These faults end by a restart, all others by healing.
bool ends_by_restart(const std::string& verb) {
    return verb == "crash" || verb == "power-loss" || verb == "bounce" || verb == "stop" ||
           verb == "wipe" || verb == "restore" || verb == "upgrade";
}

// A broker must be restarted to use these partitions again.
bool takes_partitions_offline(const std::string& verb) {
    return verb == "full-disk" || verb == "no-descriptors" || verb == "fail-read" ||
           verb == "dead-directory";
}

// These verbs are carried out by the cluster, not by the world.
bool is_of_cluster(const std::string& verb) {
    return verb == "stop" || verb == "clone" || verb == "wipe" || verb == "backup" ||
           verb == "restore" || verb == "upgrade" || verb == "move-replicas" ||
           is_security_fault(verb);
}

// Why the name of a step refers to no node.
std::string missing_node(const std::string& name) {
    if (name.starts_with(leader_of)) return "the partition has no leader at this time";
    if (name.starts_with(follower_of)) return "the partition has no follower at this time";
    if (name.starts_with(coordinator_of)) return "the group has no coordinator at this time";
    if (name.starts_with(transaction_coordinator_of))
        return "the transactional id has no coordinator at this time";
    if (name.starts_with(owner_of)) return "the znode has no owner at this time";
    if (name.starts_with(holder_of)) return "the lock has no holder at this time";
    if (name.starts_with(server_of)) return "the client has no connection at this time";
    if (name.starts_with("ensemble-")) return "the ensemble has no such server at this time";
    if (name == "controller") return "there is no active controller at this time";
    if (name == "follower") return "no controller except the active one is running at this time";
    return "no such node at this time";
}

}  // namespace

StepRunner::StepRunner(const Scenario& scenario,
                       ScenarioCluster& cluster,
                       ConditionEvaluator& conditions,
                       Expectations& expectations)
    : scenario_(scenario),
      cluster_(cluster),
      conditions_(conditions),
      expectations_(expectations),
      chaos_(cluster.world(), [this](FaultStep step) { happen(std::move(step)); }),
      narrator_(cluster.world(), [this](const std::string& name) { return nodes_of(name); }) {}

void StepRunner::begin() {
    arm(0);
    chaos_.begin(scenario_);
}

// --- blocks -------------------------------------------------------------------------------------

void StepRunner::arm(std::size_t block) {
    next_ = block;
    is_waiting_ = false;
    if (block == scenario_.blocks.size()) return;
    World& world = cluster_.world();
    const auto& trigger = scenario_.blocks[block].trigger;
    if (const auto* at = std::get_if<At>(&trigger)) {
        world.at(std::max(Instant() + at->time, world.now()), [this, block] { fire(block); });
    } else if (const auto* after = std::get_if<After>(&trigger)) {
        world.at(world.now() + after->time, [this, block] { fire(block); });
    } else {
        is_waiting_ = true;
        world.at(world.now() + std::get<When>(trigger).within, [this, block] { give_up(block); });
        poke();
    }
}

void StepRunner::fire(std::size_t block) {
    for (const Step& step : scenario_.blocks[block].steps) {
        if (has_commands_) {
            command(step);
        } else {
            perform(step);
        }
    }
    arm(block + 1);
}

void StepRunner::poke() {
    if (!is_waiting_ || std::exchange(is_poke_planned_, true)) return;
    World& world = cluster_.world();
    world.at(world.now(), [this] { evaluate(); });
}

void StepRunner::evaluate() {
    is_poke_planned_ = false;
    if (!is_waiting_) return;
    const When& when = std::get<When>(scenario_.blocks[next_].trigger);
    if (!conditions_.holds(when.condition, bound())) return;
    is_waiting_ = false;
    fire(next_);
}

void StepRunner::give_up(std::size_t block) {
    if (!is_waiting_ || next_ != block) return;
    const When& when = std::get<When>(scenario_.blocks[block].trigger);
    is_waiting_ = false;
    const std::string why = conditions_.why_not(when.condition, bound());
    const std::string late = fmt::format("the condition was not met within {}: ", when.within);
    Problem problem{.text = late + why,
                    .line = scenario_.blocks[block].place.line,
                    .name = late + print(when.condition)};
    if (!when.fail.empty()) {
        problem.text += " (" + when.fail + ")";
        problem.summary = Phrase{when.fail, {}};
    }
    expectations_.problem(std::move(problem));
    next_ = scenario_.blocks.size();  // the blocks below depend on it
}

void StepRunner::end() {
    if (next_ < scenario_.blocks.size()) {
        expectations_.problem(
            {"the scenario ended before this block began", scenario_.blocks[next_].place.line});
    }
    is_waiting_ = false;
    next_ = scenario_.blocks.size();
}

const std::map<std::string, std::int64_t>& StepRunner::bound() {
    World& world = cluster_.world();
    bound_["none"] = no_node.value();
    for (const std::string& name : cluster_.names()) {
        const NodeId node = *world.find_node(name);
        bound_[name] = node.value();
        bound_["running " + name] = world.is_running(node) ? 1 : 0;
        bound_[fmt::format("metadata-version {}", node)] = cluster_.metadata_version(node);
    }
    for (const auto& [name, count] : cluster_.security().counts())
        bound_[name] = count;
    for (const std::string role :
         {"controller", "follower", "ensemble-leader", "ensemble-follower"}) {
        bound_.erase(role);
        const auto node = node_of(role);
        bound_["running " + role] = node ? 1 : 0;
        if (node) bound_[role] = node->value();
    }
    for (const auto& [name, value] : std::map(bound_)) {
        if (!name.starts_with("{")) continue;
        const auto node = node_of(name);
        bound_["running " + name] = node && *node != no_node && world.is_running(*node) ? 1 : 0;
    }
    return bound_;
}

// --- steps --------------------------------------------------------------------------------------

void StepRunner::command(const Step& step) {
    if (const auto refusal = refusal_of(step)) return skip(step, *refusal);
    has_commands_ = true;
    perform(step);
}

void StepRunner::skip(const Step& step, const std::string& reason) {
    const auto level = static_cast<std::int8_t>(trace::LogLevel::warning);
    const std::string text = fmt::format("{}: {}", print(step), reason);
    cluster_.world().emit(no_node, trace::kinds::LogLine{level, "serve", text});
}

void StepRunner::perform(const Step& step) {
    const auto configure = [&](const auto& change) {
        cluster_.world().emit(no_node, trace::kinds::FaultInjected{print(step)});
        cluster_.configure(change);
    };
    std::visit(
        overloaded{
            [&](const FaultStep& s) { inject(s); },
            [&](const FinalizeStep&) { cluster_.operator_client().finalize(); },
            [&](const RecreateStep& s) {
                const auto topic = std::ranges::find(scenario_.topics, s.topic, &TopicSpec::name);
                cluster_.operator_client().recreate(*topic);
            },
            [&](const GrowStep& s) { cluster_.grow(s); },
            [&](const SetTopicStep& s) { configure(s); },
            [&](const SetProducerStep& s) { configure(s); },
            [&](const ReassignStep& s) { reassign(s); },
            [&](const ZnodeStep& s) { request(s); },
            [&](const AclStep& s) { cluster_.change_acl(s); },
            [&](const HealStep& s) {
                const auto found = labels_.find(s.label);
                if (found != labels_.end()) {
                    for (const Injected& fault : found->second)
                        end_fault(fault);
                } else {
                    expectations_.problem(
                        {fmt::format("heal {}: there is no fault with this name yet", s.label)});
                }
            },
            [&](const LetStep& s) { define(s); },
            [&](const CheckStep& s) {
                if (conditions_.holds(s.condition, bound())) return;
                expectations_.problem(
                    {.text = "expected " + conditions_.why_not(s.condition, bound()),
                     .line = s.place.line,
                     .name = "expected " + print(s.condition)});
            },
            [&](const auto& s) { narrator_.perform(s); }},
        step);
}

void StepRunner::define(const LetStep& step) {
    const auto value = conditions_.value(step.value, bound());
    if (!value) {
        return expectations_.problem(
            {fmt::format("{}: this value does not exist yet", print(Step(step))), step.place.line});
    }
    bound_.emplace(step.name, *value);
    bound_.emplace("{" + step.name + "}", *value);
    narrator_.define(step, *value);
}

void StepRunner::reassign(const ReassignStep& step) {
    if (const auto refusal = refusal_of(Step(step))) {
        return expectations_.problem(
            {fmt::format("{}: {}", print(Step(step)), *refusal), step.place.line});
    }
    ReassignStep resolved{step.partition, {}, step.place};
    std::vector<NodeId> replicas;
    for (const std::string& name : step.brokers) {
        for (const NodeId node : nodes_of(name)) {
            replicas.push_back(node);
            resolved.brokers.push_back(cluster_.world().name_of(node));
        }
    }
    cluster_.world().emit(no_node, trace::kinds::FaultInjected{print(Step(resolved))});
    cluster_.operator_client().reassign(step.partition, std::move(replicas));
}

void StepRunner::request(const ZnodeStep& step) {
    if (const auto refusal = refusal_of(Step(step)))
        return expectations_.problem({fmt::format("{}: {}", print(Step(step)), *refusal)});
    cluster_.ensemble().perform(step);
}

std::optional<std::string> StepRunner::refusal_of(const Step& step) {
    const auto* const request = std::get_if<ZnodeStep>(&step);
    if (request != nullptr && !cluster_.world().is_running(*node_of(request->client)))
        return request->client + " is not running";
    if (const auto* heal = std::get_if<HealStep>(&step)) {
        if (labels_.contains(heal->label)) return std::nullopt;
        return fmt::format("there is no fault named '{}'", heal->label);
    }
    if (const auto* move = std::get_if<ReassignStep>(&step)) {
        for (const std::string& name : move->brokers) {
            if (nodes_of(name).empty()) return missing_node(name);
        }
    }
    const auto* const fault = std::get_if<FaultStep>(&step);
    return fault == nullptr ? std::nullopt : refusal_of(*fault);
}

std::optional<std::string> StepRunner::refusal_of(const FaultStep& step) {
    World& world = cluster_.world();
    if (step.first.starts_with(followers_of) || step.second.starts_with(followers_of)) {
        const bool has_second = step.verb != "bit-rot" && !step.second.empty();
        if (nodes_of(step.first).empty() || (has_second && nodes_of(step.second).empty()))
            return "no such node at this time";
        return std::nullopt;
    }
    const auto node = node_of(step.first);
    const auto second = step.verb == "bit-rot" || step.second.empty() ? node : node_of(step.second);
    if (!node || !second) return "no such node at this time";
    if (*node == no_node) return std::nullopt;
    const bool must_run = step.verb == "crash" || step.verb == "bounce" || step.verb == "stop" ||
                          step.verb == "pause";
    if (must_run && !world.is_running(*node)) return step.first + " is not running";
    if (step.verb == "restart" && world.is_running(*node))
        return step.first + " is already running";
    if (step.verb == "stop" && cluster_.is_stopping(*node))
        return step.first + " is already stopping";
    if (step.verb == "pause" && world.is_paused(*node)) return step.first + " is already paused";
    if (step.verb == "resume" && !world.is_paused(*node)) return step.first + " is not paused";
    if (step.verb == "power-loss" && !world.is_running(*node) && !world.disk(*node).has_unsynced())
        return step.first + " has no unsynced data to lose";
    return std::nullopt;
}

std::optional<NodeId> StepRunner::node_of(const std::string& name) {
    if (name == "others") return no_node;
    for (const std::string& role : {leader_of,
                                    follower_of,
                                    coordinator_of,
                                    transaction_coordinator_of,
                                    owner_of,
                                    holder_of,
                                    server_of}) {
        if (!name.starts_with(role)) continue;
        const Call call{role.substr(0, role.size() - 1),
                        name.substr(role.size(), name.size() - role.size() - 1),
                        {}};
        const std::int64_t node =
            conditions_.value(call, role == server_of ? bound() : bound_).value_or(-1);
        if (node < 1) return std::nullopt;
        return NodeId(static_cast<std::int32_t>(node));
    }
    if (name == "controller") return cluster_.controller();
    if (name == "follower") return cluster_.follower();
    if (name == "ensemble-leader") return cluster_.ensemble().leader();
    if (name == "ensemble-follower") return cluster_.ensemble().follower();
    if (const auto node = cluster_.world().find_node(name)) return node;
    const auto let = bound_.find(name);
    const std::int64_t value = let == bound_.end() ? 0 : let->second;
    if (value < 1 || value > cluster_.world().node_count()) return std::nullopt;
    return NodeId(static_cast<std::int32_t>(value));
}

std::vector<NodeId> StepRunner::nodes_of(const std::string& name) {
    if (name.starts_with(followers_of)) {
        return conditions_.followers(
            name.substr(followers_of.size(), name.size() - followers_of.size() - 1));
    }
    const auto node = node_of(name);
    return node ? std::vector{*node} : std::vector<NodeId>();
}

// "crash followers(orders-0)" is one fault for each follower.
bool StepRunner::inject_for_each(const FaultStep& step) {
    for (std::string FaultStep::*const which : {&FaultStep::first, &FaultStep::second}) {
        const std::string name = step.*which;
        if (!name.starts_with(followers_of)) continue;
        for (const NodeId node : nodes_of(name)) {
            FaultStep one = step;
            one.*which = cluster_.world().name_of(node);
            inject(one);
        }
        return true;
    }
    return false;
}

void StepRunner::inject(const FaultStep& step) {
    if (inject_for_each(step)) return;
    World& world = cluster_.world();
    const auto node = node_of(step.first);
    const auto fault = fault_of(step);
    const bool lacks_second =
        is_security_fault(step.verb) && !step.second.empty() && !node_of(step.second);
    if (!node || lacks_second || (!fault && !is_of_cluster(step.verb) && step.verb != "resume")) {
        expectations_.problem({fmt::format("{}: {}",
                                           print(Step(step)),
                                           missing_node(node ? step.second : step.first)),
                               step.place.line});
        return;
    }
    if (step.verb == "resume") {
        resume(*node);
        return;
    }
    Injected injected{FaultId(0), step.verb, *node};
    if (is_security_fault(step.verb)) {
        injected = inject_security(step, *node);
    } else if (is_of_cluster(step.verb)) {
        change_cluster(step, *node);
    } else {
        injected.id = world.inject(*fault);
    }
    if (!step.label.empty()) labels_[step.label].push_back(injected);
    lasts(injected, step);
}

void StepRunner::change_cluster(const FaultStep& step, NodeId node) {
    World& world = cluster_.world();
    const std::string name = world.name_of(node);
    if (step.verb == "stop") return cluster_.stop(node);
    const auto problem = [&](const std::string& what) {
        expectations_.problem({fmt::format("{}: {}", print(Step(step)), what), step.place.line});
    };
    const std::vector<std::string> servers =
        step.verb == "clone" ? server_names(scenario_) : all_server_names(scenario_);
    if (std::ranges::find(servers, name) == servers.end())  // possible only with a let
        return problem(name + " is not a broker or controller");
    world.emit(no_node, trace::kinds::FaultInjected{step.verb + " " + name});
    if (step.verb == "wipe") return cluster_.wipe(name);
    if (step.verb == "move-replicas") return cluster_.move_replicas(node);
    if (step.verb == "upgrade") return cluster_.upgrade(name, step.release);
    if (step.verb == "backup") return cluster_.backup(name);
    if (step.verb == "restore") {
        if (!cluster_.restore(name)) problem("there is no backup of " + name);
        return;
    }
    if (!cluster_.clone(name)) problem(name + "-copy is still running");
}

StepRunner::Injected StepRunner::inject_security(const FaultStep& step, NodeId node) {
    World& world = cluster_.world();
    ScenarioSecurity& security = cluster_.security();
    Injected injected{FaultId(0), step.verb, node};
    if (step.verb == "change-acl") {
        injected.acl = security.random_acl_change(node);
        cluster_.change_acl(*injected.acl);
        return injected;
    }
    const bool is_of_link = !step.verb.ends_with("-certificate");
    const NodeId other = is_of_link ? *node_of(step.second) : no_node;
    std::string text = step.verb + " " + world.name_of(node);
    if (is_of_link) text += " | " + (other == no_node ? "others" : world.name_of(other));
    world.emit(no_node, trace::kinds::FaultInjected{text});
    injected.id = security.inject(step.verb, node, other);
    return injected;
}

// Plans the end of the fault, when it has a duration.
void StepRunner::lasts(const Injected& injected, const FaultStep& step) {
    World& world = cluster_.world();
    std::optional<Duration> lasting = step.lasting;
    if ((step.verb == "bounce" || step.verb == "upgrade") && !lasting) lasting = bounce_time;
    if (!lasting || step.verb == "move-replicas") return;
    world.at(world.now() + *lasting, [this, injected] { end_fault(injected); });
}

void StepRunner::end_fault(const Injected& fault) {
    World& world = cluster_.world();
    if (ends_by_restart(fault.verb)) return start_again(fault.id, fault.node);
    if (fault.acl) return cluster_.change_acl({fault.acl->acl, !fault.acl->is_added});
    if (is_security_fault(fault.verb)) return cluster_.security().heal(fault.id);
    if (fault.verb == "clone") return cluster_.end_clone(world.name_of(fault.node));
    world.heal(fault.id);
    if (!by_chance_.contains(fault.id) || fault.node == no_node) return;
    // After an error of the disk, the process has ended, or some of its partitions are offline.
    if (takes_partitions_offline(fault.verb)) cluster_.stop(fault.node);
    start_again(fault.id, fault.node);
}

void StepRunner::start_again(FaultId after, NodeId node) {
    World& world = cluster_.world();
    if (cluster_.is_stopping(node)) {
        world.at(world.now() + look_again, [this, after, node] { start_again(after, node); });
    } else if (!world.is_running(node)) {  // no other step has started it
        const FaultId restart = world.inject(Restart{node});
        if (by_chance_.contains(after)) by_chance_.insert(restart);
    }
}

// Injects a random fault, unless the node is down or paused.
void StepRunner::happen(FaultStep step) {
    World& world = cluster_.world();
    // Members, transactional producers and ZooKeeper clients have no connections to each other.
    const Vocabulary words = vocabulary_of(scenario_);
    const auto is_client = [&words](const std::string& name) {
        return std::ranges::count(words.members, name) + std::ranges::count(words.writers, name) +
                   std::ranges::count(words.sessions, name) >
               0;
    };
    if (is_client(step.first) && is_client(step.second)) step.second = "others";
    const NodeId node = node_of(step.first).value_or(no_node);
    const bool is_up = node != no_node && world.is_running(node) && !world.is_paused(node);
    if (!is_up && !step.is_of_store()) return;
    if (!step.second.empty() && !node_of(step.second)) return;
    if (step.verb == "wrong-host" && step.second == "others") return;
    if (is_up && is_replicated_broker(world.name_of(node)) && !spend_budget(step.verb)) return;
    if (step.verb == "upgrade" && cluster_.metadata(node) == nullptr) return;
    if (on_random_fault_) on_random_fault_({world.now() - Instant(), step});
    if (is_security_fault(step.verb)) return lasts(inject_security(step, node), step);
    if (is_of_cluster(step.verb)) {
        change_cluster(step, node);
        return lasts({FaultId(0), step.verb, node}, step);
    }
    const FaultId id = world.inject(*fault_of(step));
    by_chance_.insert(id);
    lasts({id, step.verb, node}, step);
}

// Replication survives that one broker loses data, if no other one ends uncleanly until all
// replicas are in sync again (KIP-966). Returns false if this fault would exceed that.
bool StepRunner::spend_budget(const std::string& verb) {
    // A broker that has lost power stays in the ISR until its session ends, but is not ready.
    const bool is_complete = cluster_.are_replicas_in_sync() && cluster_.are_brokers_ready();
    if (is_complete) has_lost_data_ = false;
    if (verb == "power-loss" || verb == "fail-sync") {
        if (is_complete) has_lost_data_ = true;
        return is_complete;
    }
    const bool is_unclean =
        verb == "crash" || verb == "dead-disk" || takes_partitions_offline(verb);
    return !is_unclean || !has_lost_data_;
}

bool StepRunner::is_replicated_broker(const std::string& name) const {
    return std::ranges::find(scenario_.brokers, name) != scenario_.brokers.end() &&
           std::ranges::any_of(scenario_.topics,
                               [](const TopicSpec& topic) { return topic.replicas > 1; });
}

void StepRunner::resume(NodeId node) {
    for (const FaultReport& report : cluster_.world().faults()) {
        const auto* const pause = std::get_if<Pause>(&report.fault);
        if (pause != nullptr && pause->node == node && !report.is_healed) {
            cluster_.world().heal(report.id);
        }
    }
}

std::optional<Fault> StepRunner::fault_of(const FaultStep& step) {
    const auto first = node_of(step.first);
    const auto second =
        step.verb == "bit-rot" || step.second.empty() ? first : node_of(step.second);
    if (!first || !second) return std::nullopt;
    const NodeId a = *first;
    const NodeId b = *second;
    const auto count = static_cast<std::uint64_t>(step.number);
    const std::map<std::string, Fault> faults{
        {"crash", Crash{a}},
        {"bounce", Crash{a}},
        {"power-loss", PowerLoss{a, step.model.value_or(scenario_.crash_model)}},
        {"restart", Restart{a}},
        {"pause", Pause{a}},
        {"busy", Busy{a}},
        {"wrong-host", WrongHost{a, b}},
        {"fail-read", FailRead{a, step.path}},
        {"no-descriptors", NoDescriptors{a}},
        {"cut", Cut{a, b}},
        {"cut-one-way", CutOneWay{a, b}},
        {"clog", Clog{a, b}},
        {"stall-connections", StallConnections{a, b}},
        {"slow-link", SlowLink{a, b, step.time}},
        {"throttle", Throttle{a, b, count}},
        {"reset", Reset{a, b}},
        {"half-open", HalfOpen{a, b}},
        {"refuse-connects", RefuseConnects{a}},
        {"hang-connects", HangConnects{a}},
        {"slow-disk", SlowDisk{a, step.number}},
        {"stall-disk", StallDisk{a}},
        {"full-disk", FullDisk{a, count}},
        {"fail-sync", FailSync{a, step.path}},
        {"bit-rot",
         BitRot{a,
                step.path,
                count,
                static_cast<std::uint8_t>(step.second.empty() ? 0 : step.second[0] - '0')}},
        {"dead-disk", DeadDisk{a}},
        {"dead-directory", DeadDisk{a, step.path.substr(0, step.path.find('/'))}},
        {"slow-store", StoreFault{StoreFault::Kind::slow, step.time}},
        {"flaky-store", StoreFault{StoreFault::Kind::flaky, {}, count}},
        {"dead-store", StoreFault{StoreFault::Kind::dead}},
        {"stale-store", StoreFault{StoreFault::Kind::stale, step.time}},
        {"clock-skew", ClockSkew{a, step.time}},
        {"clock-drift", ClockDrift{a, static_cast<std::int32_t>(step.number)}},
        {"clock-jump", ClockJump{a, step.time, Duration::nanoseconds(step.number)}}};
    const auto found = faults.find(step.verb);
    if (found == faults.end()) return std::nullopt;
    return found->second;
}

}  // namespace glasslog::sim
