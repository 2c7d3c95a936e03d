#include "sim/run/step_runner.hpp"

#include "core/base/overloaded.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/trace/log.hpp"
#include "sim/checkers/conditions/condition_table.hpp"
#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/parser/step_parser.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"
#include "sim/run/damage_aim.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <span>
#include <utility>

namespace glasslog::sim {

namespace {

// Each round of the operator visits all open changes.
constexpr std::size_t open_changes_max = 1'000;

constexpr Duration look_again = Duration::milliseconds(5);  // while a node stops in order

constexpr const char* topics_are_missing = "the topics of the scenario are still being created";

// True if the controller would refuse to create one of the topics after the step. The retention of
// a tiered topic must fit the defaults of the brokers (KIP-405).
bool prevents_creation(const SetBrokerStep& step,
                       Scenario setup,
                       std::span<const TopicSpec> topics) {
    change_setup(setup, step);
    const metadata::Image image;
    const broker::Properties file = server_properties(setup, setup.brokers.front());
    return std::ranges::any_of(topics, [&](const TopicSpec& topic) {
        const metadata::ConfigValues values(topic.configs.begin(), topic.configs.end());
        return metadata::tiering_complaint({image, file, NodeId(1)}, {topic.name, {}, values})
            .has_value();
    });
}

// This is the only name that stands for several nodes: "followers(orders-0)".
constexpr std::string_view followers_of = "followers(";

// Returns the call that a node of a step is, if it is one: "leader(orders-0)".
std::optional<Call> call_in(const std::string& name) {
    const std::size_t open = name.find('(');
    if (open == std::string::npos || name.starts_with(followers_of)) return std::nullopt;
    return Call{name.substr(0, open), name.substr(open + 1, name.size() - open - 2), {}};
}

// Says why the name of a step refers to no node.
std::string missing_node(const std::string& name) {
    if (const auto call = call_in(name))
        return std::string(find_condition_row(call->function)->without_node);
    if (name.starts_with("ensemble-")) return "the ensemble has no such server at this time";
    if (name == "controller") return "there is no active controller at this time";
    if (name == "follower") return "no controller except the active one is running at this time";
    return "no such node at this time";
}

// Returns the crash that takes the place of a power loss, whose last value is its crash model.
std::optional<FaultStep> without_power_loss(FaultStep step) {
    if (step.kind != &kind_of(PowerLoss{}) && step.kind != &kind_of(PowerLossAt{}))
        return std::nullopt;
    step.kind = step.kind == &kind_of(PowerLoss{}) ? &kind_of(Crash{}) : &kind_of(CrashAt{});
    step.values.pop_back();
    return step;
}

const char* removal_name(const RemoveStep& step) {
    if (step.what == RemoveStep::What::node) return "remove";
    return step.what == RemoveStep::What::topic ? "remove-topic" : "remove-group";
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
      chaos_(cluster.world(), [this](FaultStep step) { return happen(std::move(step)); }),
      narrator_(
          cluster.world(), scenario, [this](const std::string& name) { return nodes_of(name); }) {}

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
    const auto drawn = [&](const auto& timed) {
        if (timed.spread == Duration()) return timed.time;
        const Latency range{timed.time, timed.time + timed.spread};
        return range.sample(world.draw(no_node, "block", ""));
    };
    if (const auto* at = std::get_if<At>(&trigger)) {
        world.at(std::max(Instant() + drawn(*at), world.now()), [this, block] { fire(block); });
    } else if (const auto* after = std::get_if<After>(&trigger)) {
        world.at(world.now() + drawn(*after), [this, block] { fire(block); });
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
    if (on_block_) on_block_();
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
    report_unmet(when, fmt::format("within {}", when.within));
    next_ = scenario_.blocks.size();  // the blocks below depend on it
}

void StepRunner::report_unmet(const When& when, const std::string& limit) {
    // The condition can have become true at this very instant.
    const std::optional<Mismatch> mismatch = conditions_.mismatch(when.condition, bound());
    const std::string late = fmt::format("the condition was not met {}: ", limit);
    Problem problem{.text = late + (mismatch ? mismatch->text() : print(when.condition)),
                    .line = scenario_.blocks[next_].place.line,
                    .name = late + print(when.condition)};
    if (mismatch) problem.affected = mismatch->affected;
    if (!when.fail.empty()) {
        problem.text += " (" + when.fail + ")";
        problem.summary = Phrase{when.fail, {}};
    }
    expectations_.problem(std::move(problem));
}

void StepRunner::end() {
    has_ended_ = true;
    is_waiting_ = false;
    if (next_ == scenario_.blocks.size()) return;
    const Block& block = scenario_.blocks[next_];
    if (const auto* const when = std::get_if<When>(&block.trigger)) {
        report_unmet(*when, "before the scenario ended");
    } else {
        expectations_.problem(
            {"the scenario ended before these steps were due; let it end later", block.place.line});
    }
    next_ = scenario_.blocks.size();
}

const std::map<std::string, std::int64_t>& StepRunner::bound() {
    World& world = cluster_.world();
    bound_["none"] = no_node.value();
    for (const std::string& name : cluster_.names())
        bound_[name] = world.find_node(name)->value();
    for (const std::string role :
         {"controller", "follower", "ensemble-leader", "ensemble-follower"}) {
        bound_.erase(role);
        if (const auto node = node_of(role)) bound_[role] = node->value();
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
    if (const auto refusal = change_refusal(step)) return report_refusal(step, *refusal);
    std::visit(
        overloaded{
            [&](const FaultStep& s) { inject(s); },
            [&](const FinalizeStep&) { cluster_.operator_client().finalize(); },
            [&](const RecreateStep& s) {
                const auto topic = std::ranges::find(scenario_.topics, s.topic, &TopicSpec::name);
                cluster_.recreate(*topic);
            },
            [&](const GrowStep& s) {
                if (!cluster_.is_workshop()) return cluster_.change(step);
                change(step, "grow", s.topic);
            },
            [&](const SetTopicStep& s) { change(step, "set", s.topic); },
            [&](const SetLoadStep& s) { change(step, "set", s.load); },
            [&](const SetBrokerStep& s) {
                change(step, "set", s.broker.empty() ? "cluster" : s.broker);
            },
            [&](const AddBrokerStep& s) { change(step, "add-broker", s.name); },
            [&](const AddTopicStep& s) { change(step, "add-topic", s.topic.name); },
            [&](const AddLoadStep& s) { change(step, "add-load", s.load.client); },
            [&](const RemoveStep& s) { change(step, removal_name(s), s.name); },
            [&](const SpreadStep& s) { change(step, "spread", s.topic); },
            [&](const SeekStep& s) { change(step, "seek", s.group); },
            [&](const SendStep& s) { cluster_.send(s); },
            [&](const ReassignStep& s) { reassign(s); },
            [&](const AdminStep& s) { administer(s); },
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
                if (const auto mismatch = conditions_.mismatch(s.condition, bound()))
                    expectations_.see_mismatch(s.place, *mismatch);
            },
            [&](const auto& s) { narrator_.perform(s); }},
        step);
}

void StepRunner::report_refusal(const Step& step, const std::string& reason) {
    Problem problem{fmt::format("{}: {}", print(step), reason)};
    if (next_ < scenario_.blocks.size()) problem.line = scenario_.blocks[next_].place.line;
    expectations_.problem(std::move(problem));
}

void StepRunner::change(const Step& step, const char* name, const std::string& target) {
    cluster_.world().emit(no_node,
                          trace::kinds::FaultInjected{.text = print(step),
                                                      .name = name,
                                                      .targets = std::vector{target},
                                                      .sort = FaultSort::adjustment});
    cluster_.change(step);
}

// Says why the step does not fit the present brokers, topics and loads. Such a step never runs.
std::optional<std::string> StepRunner::change_refusal(const Step& step) {
    const Scenario& setup = cluster_.setup();
    if (const auto conflict = setup_conflict(setup, step)) return conflict->text();
    using Refusal = std::optional<std::string>;
    const auto queue_refusal = [this]() -> Refusal {
        if (cluster_.open_change_count() < open_changes_max) return std::nullopt;
        return "too many changes wait for the cluster";
    };
    return std::visit(
        overloaded{
            [&](const SendStep& s) -> Refusal {
                if (cluster_.waits_for_topics(s.producer)) return std::nullopt;
                const auto state = unmet_need(NodeNeed::running_not_paused, *node_of(s.producer));
                return state ? Refusal(s.producer + " " + *state) : std::nullopt;
            },
            [&](const GrowStep& s) -> Refusal {
                const std::int32_t count = find_topic(setup, s.topic)->partitions;
                if (!cluster_.is_workshop() || s.partitions > count) return std::nullopt;
                return fmt::format("{} already has {} partitions", s.topic, count);
            },
            [&](const RemoveStep& s) -> Refusal {
                const bool is_broker = std::ranges::count(setup.brokers, s.name) > 0;
                const bool is_needed = std::ranges::any_of(
                    scenario_.topics,
                    [&](const auto& topic) { return topic.replicas >= std::ssize(setup.brokers); });
                if (!is_broker || !is_needed || cluster_.are_topics_created()) return std::nullopt;
                return topics_are_missing;
            },
            [&](const SeekStep& s) { return seek_refusal(s); },
            [&](const AdminStep&) { return queue_refusal(); },
            [&](const SetTopicStep&) { return queue_refusal(); },
            [&](const SetBrokerStep& s) -> Refusal {
                if (!cluster_.are_topics_created() && prevents_creation(s, setup, scenario_.topics))
                    return topics_are_missing;
                return queue_refusal();
            },
            [&](const SpreadStep&) { return queue_refusal(); },
            [](const auto&) { return Refusal(); }},
        step);
}

std::optional<std::string> StepRunner::seek_refusal(const SeekStep& step) {
    if (!conditions_.group_history().groups().contains(step.group))
        return fmt::format("the group {} is not added yet", step.group);
    const std::string name = fmt::format("{}-{}", step.topic, step.partition);
    const PartitionValues log = conditions_.partition(name);
    const std::int64_t start = std::max<std::int64_t>(log.log_start, 0);
    const std::int64_t end = std::max(log.log_end, start);
    if (step.offset >= start && step.offset <= end) return std::nullopt;
    return fmt::format("a position in {} must be from {} to {}", name, start, end);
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
    trace::NameList targets = resolved.brokers;
    targets.add(step.partition);
    cluster_.world().emit(no_node,
                          trace::kinds::FaultInjected{.text = print(Step(resolved)),
                                                      .name = "reassign",
                                                      .targets = targets});
    cluster_.operator_client().reassign(step.partition, std::move(replicas));
}

// An operator who finds nobody in a role does nothing, so that does not fail the run.
void StepRunner::administer(AdminStep step) {
    NodeId node = no_node;
    if (names_server(*step.kind)) {
        const std::vector<NodeId> nodes = nodes_of(step.subject);
        if (nodes.empty()) return skip(step, missing_node(step.subject));
        node = nodes.front();
        step.subject = cluster_.world().name_of(node);
    }
    trace::NameList targets;
    if (!step.subject.empty()) targets.add(step.subject);
    if (!step.topic.empty()) targets.add(step.topic);
    cluster_.world().emit(no_node,
                          trace::kinds::FaultInjected{.text = print_admin_step(step),
                                                      .name = std::string(step.kind->name),
                                                      .targets = targets,
                                                      .sort = FaultSort::adjustment});
    cluster_.operator_client().errands().push({std::move(step), node});
}

void StepRunner::request(const ZnodeStep& step) {
    if (const auto refusal = refusal_of(Step(step)))
        return expectations_.problem({fmt::format("{}: {}", print(Step(step)), *refusal)});
    cluster_.ensemble().perform(step);
}

std::optional<std::string> StepRunner::refusal_of(const Step& step) {
    if (auto refusal = change_refusal(step)) return refusal;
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
    for (const std::string& name : step.nodes) {
        const std::vector<NodeId> nodes = nodes_of(name);
        if (nodes.empty()) return "no such node at this time";
        if (nodes.front() != no_node && cluster_.is_removed(nodes.front()))
            return name + " has been removed";
    }
    if (step.kind->nodes == FaultNodes::server)
        return operation_refusal(*step.kind, nodes_of(step.nodes.front()).front());
    if (step.kind->needs == NodeNeed::nothing) return std::nullopt;
    const std::string& name = step.nodes.front();
    if (name.starts_with(followers_of)) return std::nullopt;
    const std::optional<std::string> state = unmet_need(step.kind->needs, *node_of(name));
    return state ? std::optional(name + " " + *state) : std::nullopt;
}

// Says why an operator cannot do this to the node now.
std::optional<std::string> StepRunner::operation_refusal(const FaultKind& kind, NodeId node) {
    if (kind.nodes != FaultNodes::server) return std::nullopt;
    const std::string name = cluster_.world().name_of(node);
    const bool is_clone = kind.operation == FaultOperation::clone;
    if (std::ranges::count(is_clone ? server_names(scenario_) : all_server_names(scenario_),
                           name) == 0)
        return name + " is not a broker or controller";
    if (is_clone && cluster_.has_running_copy(name))
        return name + copy_suffix + " is still running";
    if (kind.operation == FaultOperation::restore && !cluster_.has_backup(name))
        return "there is no backup of " + name;
    return std::nullopt;
}

// Returns the rest of a sentence that begins with the name of the node.
std::optional<std::string> StepRunner::unmet_need(NodeNeed need, NodeId node) {
    World& world = cluster_.world();
    const bool is_running = world.is_running(node);
    const bool must_run = need == NodeNeed::running || need == NodeNeed::running_not_stopping ||
                          need == NodeNeed::running_not_paused;
    if (must_run && !is_running) return "is not running";
    if (need == NodeNeed::down && is_running) return "is already running";
    if (need == NodeNeed::running_not_stopping && cluster_.is_stopping(node))
        return "is already stopping";
    if (need == NodeNeed::running_not_paused && world.is_paused(node)) return "is already paused";
    if (need == NodeNeed::paused && !world.is_paused(node)) return "is not paused";
    if (need == NodeNeed::running_or_unsynced && !is_running && !world.disk(node).has_unsynced())
        return "has no unsynced data to lose";
    return std::nullopt;
}

std::optional<NodeId> StepRunner::node_of(const std::string& name) {
    if (name == other_nodes_word) return no_node;
    if (const auto call = call_in(name)) {
        const std::int64_t node = conditions_.value(*call, bound()).value_or(-1);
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

// --- faults -------------------------------------------------------------------------------------

// "crash followers(orders-0)" is one fault for each follower.
bool StepRunner::inject_for_each(const FaultStep& step) {
    for (std::size_t at = 0; at < step.nodes.size(); ++at) {
        if (!step.nodes[at].starts_with(followers_of)) continue;
        for (const NodeId node : nodes_of(step.nodes[at])) {
            FaultStep one = step;
            one.nodes[at] = cluster_.world().name_of(node);
            inject(one);
        }
        return true;
    }
    return false;
}

void StepRunner::inject(const FaultStep& step) {
    if (inject_for_each(step)) return;
    std::vector<NodeId> nodes;
    for (const std::string& name : step.nodes) {
        const std::optional<NodeId> node = node_of(name);
        if (!node) return report_problem(step, missing_node(name));
        if (*node != no_node && cluster_.is_removed(*node))
            return report_problem(step, name + " has been removed");
        nodes.push_back(*node);
    }
    const Injected injected = carry_out(step, nodes);
    if (!step.label.empty()) labels_[step.label].push_back(injected);
    lasts(injected, step);
}

void StepRunner::report_problem(const FaultStep& step, const std::string& what) {
    expectations_.problem({fmt::format("{}: {}", print(Step(step)), what), step.place.line});
}

StepRunner::Injected StepRunner::carry_out(const FaultStep& step,
                                           const std::vector<NodeId>& nodes) {
    const FaultOperation operation = step.kind->operation;
    Injected injected{.kind = step.kind, .node = nodes.empty() ? no_node : nodes.front()};
    if (step.kind->is_damage()) {
        injected.id = cluster_.world().inject(fault_of(aimed(step, injected.node), nodes));
    } else if (operation == FaultOperation::inject_into_world) {
        injected.id = cluster_.world().inject(fault_of(step, nodes));
    } else if (operation == FaultOperation::attack) {
        injected.id = cluster_.security().inject(*step.kind, nodes);
    } else if (operation == FaultOperation::change_acl) {
        injected.acl = cluster_.security().random_acl_change(injected.node);
        cluster_.change_acl(*injected.acl);
    } else if (operation == FaultOperation::stop) {
        cluster_.stop(injected.node);
    } else if (operation == FaultOperation::resume) {
        resume(injected.node);
    } else {
        operate(step, injected.node);
    }
    return injected;
}

// The choice depends on the time and not on earlier faults, so that the shrinker can remove those.
FaultStep StepRunner::aimed(const FaultStep& step, NodeId node) {
    World& world = cluster_.world();
    const std::string key = std::to_string((world.now() - Instant()).nanoseconds());
    if (auto exact = aim_damage(step, world.disk(node), world.draw(node, "damage", key)))
        return *std::move(exact);
    // No file has this path, so the report lists the fault as one without an effect.
    FaultStep idle = step;
    idle.values.front() = std::get<FileChoice>(step.values.front()).text();
    return idle;
}

Fault StepRunner::fault_of(const FaultStep& step, const std::vector<NodeId>& nodes) const {
    std::vector<FaultArgument> arguments(nodes.begin(), nodes.end());
    for (std::size_t at = 0; at < step.values.size(); ++at) {
        const bool is_model =
            step.kind->parameters.at(at).type == FaultParameter::Type::crash_model;
        const bool is_left_out = std::holds_alternative<std::monostate>(step.values[at]);
        arguments.push_back(is_model && is_left_out ? FaultArgument(scenario_.crash_model)
                                                    : step.values[at]);
    }
    return step.kind->world.make(arguments);
}

// Carries out what an operator does to a whole server.
void StepRunner::operate(const FaultStep& step, NodeId server) {
    World& world = cluster_.world();
    const FaultOperation operation = step.kind->operation;
    const std::string name = world.name_of(server);
    if (const auto refusal = operation_refusal(*step.kind, server))
        return report_problem(step, *refusal);
    const FaultArgument arguments[]{server};
    world.emit(no_node, fault_event(*step.kind, arguments, world.node_names()));
    if (operation == FaultOperation::wipe) cluster_.wipe(name);
    if (operation == FaultOperation::move_replicas) cluster_.move_replicas(server);
    if (operation == FaultOperation::backup) cluster_.backup(name);
    if (operation == FaultOperation::restore) cluster_.restore(name);
    if (operation == FaultOperation::clone) cluster_.clone(name);
    if (operation == FaultOperation::upgrade) {
        const auto* const release = std::get_if<std::string>(&step.values.front());
        cluster_.upgrade(name, release == nullptr ? "" : *release);
    }
}

// Plans the end of the fault, if it has a duration. Even a fault of the world that is over at once
// has an end, at which chaos restarts its node if that is down.
void StepRunner::lasts(const Injected& injected, const FaultStep& step) {
    const FaultKind& kind = *step.kind;
    if (!step.lasting && kind.lasts == Duration()) return;
    if (kind.ends_by == FaultEnding::nothing && !kind.is_in_world()) return;
    World& world = cluster_.world();
    world.at(world.now() + step.lasting.value_or(kind.lasts),
             [this, injected] { end_fault(injected); });
}

void StepRunner::end_fault(const Injected& fault) {
    World& world = cluster_.world();
    const FaultKind& kind = *fault.kind;
    if (kind.ends_by == FaultEnding::restart) return start_again(fault.id, fault.node);
    if (fault.acl) cluster_.change_acl({fault.acl->acl, !fault.acl->is_added});
    if (kind.operation == FaultOperation::attack) cluster_.security().heal(fault.id);
    if (kind.operation == FaultOperation::clone) cluster_.end_clone(world.name_of(fault.node));
    if (!kind.is_in_world()) return;
    world.heal(fault.id);
    if (kind.ends_by == FaultEnding::disarming) return start_again(fault.id, fault.node);
    if (!by_chance_.contains(fault.id) || fault.node == no_node) return;
    // After an error of the disk, the process has ended, or some of its partitions are offline.
    if (kind.needs_restart()) cluster_.stop(fault.node);
    start_again(fault.id, fault.node);
}

void StepRunner::start_again(FaultId after, NodeId node) {
    World& world = cluster_.world();
    if (cluster_.is_removed(node) || cluster_.guests().is_over(node)) return;
    if (cluster_.is_stopping(node)) {
        world.at(world.now() + look_again, [this, after, node] { start_again(after, node); });
    } else if (!world.is_running(node)) {  // no other step has started it
        const FaultId restart = world.inject(Restart{node});
        if (by_chance_.contains(after)) by_chance_.insert(restart);
    }
}

// Injects a random fault, or returns why it is skipped.
std::optional<Skip> StepRunner::happen(FaultStep step) {
    if (has_ended_ && scenario_.stage) return Skip::after_end;
    // Members, transactional producers and ZooKeeper clients have no connections to each other.
    const Vocabulary words = vocabulary_of(scenario_);
    const auto is_client = [&words](const std::string& name) {
        return std::ranges::count(words.members, name) + std::ranges::count(words.writers, name) +
                   std::ranges::count(words.sessions, name) >
               0;
    };
    const FaultKind& kind = *step.kind;
    if (kind.has_two_nodes() && std::ranges::all_of(step.nodes, is_client))
        step.nodes.back() = other_nodes_word;
    if (kind.others == OthersAllowed::never && step.nodes.back() == other_nodes_word)
        return Skip::no_target;
    std::vector<NodeId> nodes;
    for (const std::string& name : step.nodes) {
        const std::optional<NodeId> node = node_of(name);
        if (!node) return Skip::no_target;
        nodes.push_back(*node);
    }
    if (nodes.size() == 2 && nodes.front() == nodes.back()) return Skip::no_target;
    if (!nodes.empty() && operation_refusal(kind, nodes.front())) return Skip::no_target;
    if (const auto skip = nodes.empty() ? std::nullopt : admit_by_chance(kind, nodes.front()))
        return skip;
    if (kind.is_damage() && !aim_damage(step, cluster_.world().disk(nodes.front()), 0))
        return Skip::no_target;
    const FaultStep exact = kind.is_damage() ? aimed(step, nodes.front()) : step;
    if (!nodes.empty() && !passes_gate(exact, nodes.front())) {
        const std::optional<FaultStep> milder = without_power_loss(step);
        return milder ? happen(*milder) : Skip::data_budget;
    }
    if (on_random_fault_) on_random_fault_({cluster_.world().now() - Instant(), step});
    const Injected injected = carry_out(exact, nodes);
    if (kind.is_in_world()) by_chance_.insert(injected.id);
    lasts(injected, step);
    return std::nullopt;
}

// An `always` or `expect` line demands more than Kafka promises after any faults.
bool StepRunner::passes_gate(const FaultStep& step, NodeId node) const {
    if (!scenario_.has_gate && scenario_.always.empty() && scenario_.expects.empty()) return true;
    const std::string path =
        step.kind->is_damage() ? std::get<std::string>(step.values.front()) : "";
    return gate_->admits(*step.kind, node, path, scenario_.has_gate);
}

std::set<NodeId> StepRunner::freeze() {
    std::set<NodeId> frozen;
    for (const FaultStep& step : scenario_.frozen_faults) {
        std::vector<NodeId> nodes;
        for (const std::string& name : step.nodes) {
            if (const std::optional<NodeId> node = node_of(name)) nodes.push_back(*node);
        }
        std::set<NodeId> all = frozen;
        if (!nodes.empty()) all.insert(nodes.front());
        std::optional<Skip> skip;
        if (nodes.size() < step.nodes.size() || refusal_of(step)) {
            skip = Skip::no_target;
        } else if (!gate_->can_do_without(all)) {
            skip = Skip::too_few_left;
        }
        if (!chaos_.count(name_of_frozen(step), *step.kind, skip)) continue;
        const Injected injected = carry_out(step, nodes);
        if (step.kind->is_in_world()) by_chance_.insert(injected.id);
        frozen = std::move(all);
    }
    return frozen;
}

// Returns why a random fault may not strike the node now.
std::optional<Skip> StepRunner::admit_by_chance(const FaultKind& kind, NodeId node) {
    World& world = cluster_.world();
    const bool is_at_work = world.is_running(node) && !world.is_paused(node);
    if ((!is_at_work && !kind.is_damage()) || cluster_.is_removed(node)) return Skip::not_running;
    if (find_guest(scenario_, world.name_of(node)) != nullptr && !can_strike_guest(kind))
        return Skip::no_target;
    if (kind.operation == FaultOperation::upgrade && cluster_.metadata(node) == nullptr)
        return Skip::not_running;
    return std::nullopt;
}

void StepRunner::resume(NodeId node) {
    for (const FaultReport& report : cluster_.world().faults()) {
        const auto* const pause = std::get_if<Pause>(&report.fault);
        if (pause != nullptr && pause->node == node && !report.is_healed) {
            cluster_.world().heal(report.id);
        }
    }
}

}  // namespace glasslog::sim
