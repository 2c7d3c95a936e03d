#include "cli/up/scenario/player.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr Duration refresh_interval = Duration::milliseconds(100);
constexpr std::int32_t creation_retries_max = 100;

client::ClusterConfig admin_config(const ClusterPlan& plan) {
    client::ClusterConfig config{.client_id = "glasslog-up"};
    config.request_timeout = Duration::seconds(1);
    for (const NodePlan& node : plan.nodes) {
        if (node.broker) config.bootstrap.push_back(*node.broker);
    }
    return config;
}

bool has(const std::vector<NodeId>& nodes, NodeId node) {
    return std::ranges::count(nodes, node) > 0;
}

using sim::RealFault;

// Returns nothing for a fault of a link.
std::optional<ProcessAct> process_act_of(RealFault fault) {
    if (fault == RealFault::kill) return ProcessAct::kill;
    if (fault == RealFault::stop) return ProcessAct::stop;
    if (fault == RealFault::start) return ProcessAct::start;
    if (fault == RealFault::pause) return ProcessAct::pause;
    if (fault == RealFault::resume) return ProcessAct::resume;
    return std::nullopt;
}

}  // namespace

ScenarioPlayer::ScenarioPlayer(const runtime::Runtime& runtime,
                               const ClusterPlan& plan,
                               LiveScenario live,
                               Hooks hooks)
    : runtime_(runtime),
      plan_(plan),
      live_(std::move(live)),
      hooks_(std::move(hooks)),
      proxy_(runtime, [this](NodeId from, NodeId to) { return state_of(from, to); }),
      direct_(runtime),
      admin_(direct_.runtime(), admin_config(plan)) {}

std::vector<std::string> ScenarioPlayer::arguments_of(const NodePlan& node) const {
    std::vector<std::string> listeners;
    if (node.broker) listeners.push_back("PLAINTEXT://" + hidden(*node.broker).text());
    if (node.controller) {
        listeners.push_back(
            fmt::format("{}://{}", controller_listener_name, hidden(*node.controller).text()));
    }
    return {"--set", fmt::format("listeners={}", fmt::join(listeners, ","))};
}

// --- topics and their leaders

void ScenarioPlayer::create_topic(std::size_t index) {
    if (index == live_.scenario.topics.size()) {
        begun_at_ = runtime_.clock.now();
        report("scenario-started", "the scenario begins");
        for (const NodePlan& node : plan_.nodes) {
            if (node.broker) refresh(node);
        }
        step_timer_ = runtime_.executor.at(begun_at_ + refresh_interval, [this] { play_due(); });
        return;
    }
    const sim::TopicSpec& topic = live_.scenario.topics[index];
    client::NewTopic wanted{topic.name,
                            topic.partitions,
                            static_cast<std::int16_t>(topic.replicas)};
    wanted.configs = {topic.configs.begin(), topic.configs.end()};
    admin_.create_topic(std::move(wanted), gate_.wrap([this, index, &topic](const auto& created) {
        if (created || created.error().code == protocol::WireError::topic_already_exists)
            return create_topic(index + 1);
        // Brokers respond before they are unfenced.
        if (++retry_count_ > creation_retries_max)
            return hooks_.fail(fmt::format("topic {}: {}", topic.name, created.error().text()));
        step_timer_ = runtime_.executor.at(runtime_.clock.now() + refresh_interval,
                                           [this, index] { create_topic(index); });
    }));
}

// A broker that is cut off returns old leaders, so all are asked, and the highest epoch counts.
void ScenarioPlayer::refresh(const NodePlan& broker) {
    Poller& poller = pollers_[broker.id];
    if (!poller.connection) {
        poller.connection =
            std::make_unique<rpc::Client>(direct_.runtime(),
                                          *broker.broker,
                                          rpc::ClientConfig{.client_id = "glasslog-up"});
    }
    auto answered = [this, &broker, &poller](const auto& answer) {
        if (answer) view_.apply(answer->response);
        poller.timer = runtime_.executor.at(runtime_.clock.now() + refresh_interval,
                                            [this, &broker] { refresh(broker); });
    };
    poller.connection->send<protocol::MetadataResponse>(protocol::MetadataRequest{},
                                                        {.timeout = Duration::seconds(1)},
                                                        gate_.wrap(answered));
}

bool ScenarioPlayer::is_down(NodeId node) const {
    return std::ranges::any_of(faults_, [node](const auto& one) {
        const Fault& fault = one.second;
        return fault.second.empty() && !fault.is_pause() && has(fault.first, node);
    });
}

// role: "leader(orders-0)", "follower(…)" or "followers(…)".
ScenarioPlayer::Nodes ScenarioPlayer::replicas_of(const std::string& role) const {
    const std::size_t open = role.find('(');
    const std::size_t dash = role.rfind('-');
    const auto index = parse_number<std::int32_t>(role.substr(dash + 1, role.size() - dash - 2));
    const client::PartitionView* const partition = view_.find_partition(
        {role.substr(open + 1, dash - open - 1), PartitionIndex(index.value_or(-1))});
    if (partition == nullptr || partition->leader == no_node) return {};
    if (role.starts_with("leader(")) return {partition->leader};
    Nodes followers = partition->replicas;
    std::erase(followers, partition->leader);
    std::ranges::sort(followers);
    if (role.starts_with("follower(") && !followers.empty()) followers.resize(1);
    return followers;
}

ScenarioPlayer::Nodes ScenarioPlayer::nodes_of(const std::string& name) const {
    if (name.find('(') != std::string::npos) return replicas_of(name);
    if (name.starts_with('{')) return nodes_of(name.substr(1, name.size() - 2));
    if (const auto let = bound_.find(name); let != bound_.end()) return let->second;
    if (std::ranges::count(live_.scenario.loads, name, &sim::LoadSpec::client) > 0)
        return {clients_node};
    const NodeId active = hooks_.controller();
    Nodes nodes;
    if (name == "others") nodes.push_back(clients_node);
    for (const NodePlan& node : plan_.nodes) {
        const bool is_follower =
            node.controller && active != no_node && node.id != active && !is_down(node.id);
        if (name == "others" || name == name_of(node.id) ||
            (name == "controller" && node.id == active) ||
            (name == "follower" && is_follower && nodes.empty()))
            nodes.push_back(node.id);
    }
    return nodes;
}

// The plan and the scenario both number the brokers first.
std::string ScenarioPlayer::name_of(NodeId node) const {
    if (node == clients_node) return "clients";
    const std::vector<std::string> names = sim::server_names(live_.scenario);
    const auto index = static_cast<std::size_t>(node.value() - 1);
    return index < names.size() ? names[index] : fmt::format("node {}", node);
}

// --- steps

void ScenarioPlayer::play_due() {
    const Duration time = runtime_.clock.now() - begun_at_;
    while (!live_.steps.empty() && live_.steps.begin()->first <= time)
        play(live_.steps.extract(live_.steps.begin()).mapped());
    if (time >= live_.scenario.end) return end();
    const Duration next = live_.steps.empty() ? live_.scenario.end : live_.steps.begin()->first;
    step_timer_ = runtime_.executor.at(begun_at_ + next, [this] { play_due(); });
}

void ScenarioPlayer::play(const sim::Step& step) {
    if (const auto* const fault = std::get_if<sim::FaultStep>(&step)) return inject(*fault);
    if (const auto* const let = std::get_if<sim::LetStep>(&step)) {
        bound_[let->name] = nodes_of(sim::print(let->value));
    } else if (const auto* const healing = std::get_if<sim::HealStep>(&step)) {
        const auto named = std::ranges::find(faults_, healing->label, [](const auto& one) {
            return one.second.step.label;
        });
        if (named != faults_.end()) heal(named->first);
    } else {
        std::string text = std::get<sim::SayStep>(step).en;
        for (const auto& [name, nodes] : bound_) {
            const std::string mark = "{" + name + "}";
            for (auto at = text.find(mark); at != text.npos && !nodes.empty(); at = text.find(mark))
                text.replace(at, mark.size(), name_of(nodes.front()));
        }
        report("say", text);
    }
}

void ScenarioPlayer::inject(const sim::FaultStep& step) {
    const RealFault real = step.kind->real;
    const std::optional<ProcessAct> act = process_act_of(real);
    Fault fault{step, nodes_of(step.nodes.front()), act ? Nodes() : nodes_of(step.nodes.back())};
    if (fault.first.empty() || (!act && fault.second.empty()))
        return report("skipped", "skipped, because no node has this role: " + sim::print(step));
    report("fault", text_of(fault));
    if (real == RealFault::reset) {
        return proxy_.reset([&](NodeId a, NodeId b) {
            return a != b && has(fault.first, a) && has(fault.second, b);
        });
    }
    for (const NodeId node : act ? fault.first : Nodes())
        hooks_.act(node, *act);
    if (real == RealFault::start || real == RealFault::resume) {
        std::erase_if(faults_, [&](const auto& one) {
            return one.second.second.empty() && one.second.first == fault.first &&
                   one.second.is_pause() == (real == RealFault::resume);
        });
        return;
    }
    const std::uint64_t id = ++fault_count_;
    if (step.lasting || step.kind->lasts > Duration()) {
        const Instant end = runtime_.clock.now() + step.lasting.value_or(step.kind->lasts);
        fault.ending = runtime_.executor.at(end, [this, id] { heal(id); });
    }
    faults_.emplace(id, std::move(fault));
    update_links();
}

void ScenarioPlayer::heal(std::uint64_t id) {
    const auto healed = faults_.extract(id);
    const Fault& fault = healed.mapped();
    report("healed", "end of " + text_of(fault));
    for (const NodeId node : fault.second.empty() ? fault.first : Nodes())
        hooks_.act(node, fault.is_pause() ? ProcessAct::resume : ProcessAct::start);
    update_links();
}

void ScenarioPlayer::end() {
    while (!faults_.empty())
        heal(faults_.begin()->first);
    cancel();
    report("scenario-ended", "the scenario has ended, and the cluster continues without faults");
}

void ScenarioPlayer::cancel() {
    gate_.close();
    step_timer_.cancel();
    pollers_.clear();
    faults_.clear();
    update_links();
}

// --- links

LinkState ScenarioPlayer::state_of(NodeId from, NodeId to) const {
    LinkState state;
    for (const auto& [id, fault] : faults_) {
        const bool is_forth = has(fault.first, from) && has(fault.second, to);
        const bool is_back = has(fault.first, to) && has(fault.second, from);
        const sim::FaultKind& kind = *fault.step.kind;
        if (from == to || !(is_forth || (is_back && kind.nodes == sim::FaultNodes::link))) continue;
        state.is_cut |= kind.real == RealFault::cut;
        if (kind.real == RealFault::delay)
            state.delay = state.delay + std::get<Duration>(fault.step.values.front());
    }
    return state;
}

void ScenarioPlayer::update_links() {
    proxy_.update();
    for (const NodePlan& from : plan_.nodes) {
        for (const NodePlan& to : plan_.nodes) {
            const LinkState state = state_of(from.id, to.id);
            if (std::exchange(reported_[{from.id, to.id}], state) != state)
                hooks_.on_link(from.id, to.id, state);
        }
    }
}

// --- output

// The step with the names of its nodes.
std::string ScenarioPlayer::text_of(const Fault& fault) const {
    const auto names = [this](const std::string& given, const Nodes& nodes) {
        std::vector<std::string> all;
        for (const NodeId node : nodes)
            all.push_back(name_of(node));
        return given == "others" ? given : fmt::format("{}", fmt::join(all, ","));
    };
    sim::FaultStep step = fault.step;
    for (std::size_t at = 0; at < step.nodes.size(); ++at)
        step.nodes[at] = names(step.nodes[at], at == 0 ? fault.first : fault.second);
    step.label.clear();
    step.lasting.reset();
    return sim::print(step);
}

void ScenarioPlayer::report(const char* event, const std::string& text) {
    const std::int64_t ms = (runtime_.clock.now() - begun_at_).milliseconds();
    hooks_.report(fmt::format("{:>4}.{} s  {}", ms / 1'000, ms % 1'000 / 100, text),
                  {{"event", event}, {"ms", ms}, {"text", text}});
}

}  // namespace glasslog::cli
