#include "cli/up/run.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>
#include <string_view>
#include <unistd.h>

namespace glasslog::cli {
namespace {

constexpr Duration tick_interval = Duration::milliseconds(50);
constexpr std::uint64_t ticks_between_polls = 5;
constexpr Duration kill_limit = Duration::seconds(10);  // a killed process may wait for its disk
constexpr std::size_t control_bytes_max = 4096;

std::string commands_text(const std::string& directory) {
    return fmt::format(
        "  from another terminal:\n"
        "    glasslog up --status --data {0}\n"
        "    glasslog up --kill ID --data {0}     also --pause, --resume, --restart\n"
        "    glasslog up --stop --data {0}",
        directory);
}

std::string addresses_text(const ClusterPlan& plan) {
    const std::string brokers = broker_list(plan);
    std::string text;
    if (!brokers.empty()) text += fmt::format("  clients: --bootstrap-server {}\n", brokers);
    if (plan.has_zookeeper()) {
        text += fmt::format(
            "  znodes:  glasslog zk ls -R / --server {0}\n"
            "  window:  glasslog-gui --attach {0} --zookeeper\n",
            zookeeper_list(plan));
    }
    return text;
}

bool has_input_ended() {
    if (!os::wait_readable({STDIN_FILENO}, Duration())) return false;
    const auto got = os::read_some(STDIN_FILENO, control_bytes_max);
    return !got || got->empty();
}

}  // namespace

UpRun::UpRun(const PreparedCluster& cluster, Options options)
    : cluster_(cluster),
      options_(std::move(options)),
      node_(os::OsNodeConfig{.reactors = 1, .worker_threads = 1}),
      direct_(node_.runtimes().front()),
      members_(cluster.plan, options_.launch),
      probe_(options_.scenario ? direct_.runtime() : node_.runtimes().front(), cluster.plan),
      screen_(options_.form),
      next_(cluster.plan.nodes.size(), Next::stay_down),
      kill_at_(cluster.plan.nodes.size(), Instant::never()) {}

ExitCode UpRun::run() {
    if (auto opened = open_control(); !opened) {
        fmt::print(stderr, "glasslog up: {}\n", opened.error().text());
        return ExitCode::unusable;
    }
    if (options_.launch.has_trace) {
        auto trace = UpTrace::create(cluster_.plan.directory, os::OsClock());
        if (!trace) {
            fmt::print(stderr, "glasslog up: {}\n", trace.error().text());
            return ExitCode::unusable;
        }
        trace_ = std::move(*trace);
    }
    if (options_.scenario)
        player_.emplace(node_.runtimes().front(), cluster_.plan, *options_.scenario, hooks());
    node_.on_terminate([this] { is_asked_to_stop_ = true; });
    record_.up = own_process();
    arm();
    const bool is_up = start_all() && wait_for_start();
    if (is_up) {
        phase_ = Phase::running;
        save();
        report_ready();
        if (player_) player_->begin();
        node_.run_until([this] { return is_asked_to_stop_; });
    }
    const bool was_interrupted = !is_up && is_asked_to_stop_;
    const bool has_stopped = options_.is_temporary ? kill_all() : stop_all();
    if (was_interrupted) return ExitCode::interrupted;
    return is_up && has_stopped && !has_failed_ ? ExitCode::done : ExitCode::failed;
}

Expected<void, InputError> UpRun::open_control() {
    auto fifo = os::make_fifo(control_path(cluster_.plan.directory));
    if (fifo) {
        control_ = std::move(*fifo);
        return {};
    }
    return Unexpected{InputError{"--data",
                                 fifo.error().text(),
                                 "a directory on a file system that supports named pipes",
                                 "choose another one with --data"}};
}

// --- starting -----------------------------------------------------------------------------------

bool UpRun::start_all() {
    screen_.print(fmt::format("starting {} nodes in {}",
                              cluster_.plan.nodes.size(),
                              cluster_.plan.directory));
    for (std::size_t i = 0; i < cluster_.plan.nodes.size() && !has_failed_; ++i)
        start(i);
    update();
    return !has_failed_;
}

void UpRun::start(std::size_t node) {
    next_[node] = Next::stay_down;
    kill_at_[node] = Instant::never();
    probe_.reset(node);
    const NodePlan& planned = cluster_.plan.nodes[node];
    const auto started =
        player_ ? members_.start(node, player_->arguments_of(planned)) : members_.start(node);
    if (!started) fail(fmt::format("node {}: {}", planned.id, started.error().text()));
    update_proxy(node);
}

bool UpRun::wait_for_start() {
    const bool is_settled =
        node_.run_until([this] { return is_asked_to_stop_ || has_failed_ || is_ready(rows_); },
                        options_.start_limit);
    if (!is_settled) fail_start();
    return is_settled && !is_asked_to_stop_ && !has_failed_;
}

// Reports what is missing.
void UpRun::fail_start() {
    std::string missing;
    for (const NodeRow& row : rows_.nodes) {
        if (row.state != NodeState::up)
            missing += fmt::format(" node {} is {},", row.id, name(row.state));
    }
    if (rows_.leader == no_node) missing += " the quorum has no leader,";
    if (lacks_controller(rows_)) missing += " no broker is the controller,";
    missing.pop_back();
    fail(
        fmt::format("the cluster did not start in {} s:{}\n  see {}/node-*/log; on a slow machine, "
                    "use a longer --start-timeout",
                    options_.start_limit.milliseconds() / 1000,
                    missing,
                    cluster_.plan.directory));
}

void UpRun::fail(const std::string& text) {
    has_failed_ = true;
    screen_.release();
    fmt::print(stderr, "glasslog up: {}\n", text);
}

void UpRun::report_ready() {
    const std::string& directory = cluster_.plan.directory;
    Json event;
    event["event"] = "ready";
    if (!cluster_.cluster_id.empty()) event["cluster_id"] = cluster_.cluster_id;
    event["data"] = directory;
    event["bootstrap_servers"] = broker_list(cluster_.plan);
    event["bootstrap_controllers"] = controller_list(cluster_.plan);
    if (cluster_.plan.has_zookeeper()) event["zookeeper_connect"] = zookeeper_list(cluster_.plan);
    screen_.print_event(event);
    screen_.print(
        fmt::format("cluster {} is running\n"
                    "{}"
                    "  logs:    {}/node-N/log\n"
                    "{}\n"
                    "  Ctrl-C stops all nodes",
                    cluster_.plan.has_zookeeper() ? "with ZooKeeper" : cluster_.cluster_id,
                    addresses_text(cluster_.plan),
                    directory,
                    commands_text(directory)));
}

// --- running ------------------------------------------------------------------------------------

void UpRun::arm() {
    const runtime::Runtime runtime = node_.runtimes().front();
    timer_ = runtime.executor.at(runtime.clock.now() + tick_interval, [this] {
        tick();
        arm();
    });
}

void UpRun::tick() {
    if (options_.is_temporary && has_input_ended()) is_asked_to_stop_ = true;
    reap();
    read_commands();
    members_.update_paused();
    if (tick_count_++ % ticks_between_polls == 0 && phase_ != Phase::stopping) probe_.poll();
    update();
}

void UpRun::reap() {
    for (const std::size_t node : members_.reap()) {
        probe_.reset(node);
        if (next_[node] == Next::start_again && phase_ == Phase::running) {
            start(node);
        } else if (phase_ == Phase::starting) {
            fail(fmt::format("node {} {}\n  see {}",
                             cluster_.plan.nodes[node].id,
                             members_.facts(node).ending,
                             cluster_.plan.nodes[node].log_file()));
        }
    }
    const Instant now = node_.runtimes().front().clock.now();
    for (std::size_t i = 0; i < kill_at_.size(); ++i) {
        if (now >= kill_at_[i]) members_.kill(i);
    }
}

// Reads commands of other terminals from the named pipe.
void UpRun::read_commands() {
    const auto got = os::read_now(control_.get(), control_bytes_max);
    if (!got) return;
    control_text_ += as_text(got->view());
    for (std::size_t end = control_text_.find('\n'); end != std::string::npos;
         end = control_text_.find('\n')) {
        execute(control_text_.substr(0, end));
        control_text_.erase(0, end + 1);
    }
    if (control_text_.size() > control_bytes_max) control_text_.clear();
}

void UpRun::execute(const std::string& line) {
    if (phase_ == Phase::stopping) return;
    for (std::size_t i = 0; i < cluster_.plan.nodes.size(); ++i) {
        if (line == fmt::format("restart {}", cluster_.plan.nodes[i].id)) return restart(i);
    }
}

void UpRun::restart(std::size_t node) {
    if (!members_.has_process(node)) return start(node);
    next_[node] = Next::start_again;
    kill_at_[node] = node_.runtimes().front().clock.now() + options_.stop_limit;
    members_.terminate(node);
}

void UpRun::update() {
    std::vector<NodeFacts> facts;
    for (std::size_t i = 0; i < cluster_.plan.nodes.size(); ++i) {
        NodeFacts one = members_.facts(i);
        one.is_answering = probe_.is_answering(i);
        one.has_answered = probe_.has_answered(i);
        one.report = probe_.report(i);
        if (trace_) trace_->update(cluster_.plan.nodes[i].id, one);
        update_proxy(i);
        facts.push_back(std::move(one));
    }
    rows_ = fold_rows(cluster_.plan, facts, probe_.views());
    screen_.show(rows_);
    save();
}

// Writes the file only when something has changed.
void UpRun::save() {
    UpRecord record{.up = record_.up, .is_ready = phase_ != Phase::starting, .nodes = {}};
    for (std::size_t i = 0; i < cluster_.plan.nodes.size(); ++i) {
        record.nodes.push_back(members_.record(i));
        record.nodes.back().state = std::string(name(rows_.nodes[i].state));
    }
    if (record == record_) return;
    record_ = std::move(record);
    const auto saved = save_record(cluster_.plan.directory, record_);
    if (!saved) fmt::print(stderr, "glasslog up: {}\n", saved.error().text());
}

// --- playing a scenario -------------------------------------------------------------------------

ScenarioPlayer::Hooks UpRun::hooks() {
    return {.act = [this](NodeId node, ProcessAct what) { act(node, what); },
            .controller = [this] { return rows_.leader; },
            .report =
                [this](const std::string& text, const Json& event) {
                    screen_.print(text);
                    screen_.print_event(event);
                },
            .fail =
                [this](const std::string& text) {
                    fail(text);
                    is_asked_to_stop_ = true;
                },
            .on_link =
                [this](NodeId from, NodeId to, LinkState state) {
                    using Traced = trace::LinkState;
                    const Traced working = state.delay > Duration() ? Traced::slow : Traced::up;
                    if (trace_) trace_->add_link({from, to, state.is_cut ? Traced::cut : working});
                }};
}

void UpRun::act(NodeId id, ProcessAct act) {
    const auto found = std::ranges::find(cluster_.plan.nodes, id, &NodePlan::id);
    if (found == cluster_.plan.nodes.end()) return;
    const auto node = static_cast<std::size_t>(found - cluster_.plan.nodes.begin());
    const Instant now = node_.runtimes().front().clock.now();
    switch (act) {
        case ProcessAct::kill:
        case ProcessAct::stop:
            if (!members_.has_process(node)) return;
            next_[node] = Next::stay_down;
            kill_at_[node] = act == ProcessAct::kill ? now : now + options_.stop_limit;
            return act == ProcessAct::kill ? members_.kill(node) : members_.terminate(node);
        case ProcessAct::start:
            if (!members_.has_process(node)) return start(node);
            if (kill_at_[node] != Instant::never()) next_[node] = Next::start_again;
            return;
        case ProcessAct::pause:
            return members_.signal(node, SIGSTOP);
        case ProcessAct::resume:
            return members_.signal(node, SIGCONT);
    }
}

void UpRun::update_proxy(std::size_t node) {
    if (!player_ || has_failed_) return;
    const NodePlan& planned = cluster_.plan.nodes[node];
    const auto listening = player_->proxy().set_process(planned, members_.facts(node).pid);
    if (listening) return;
    fail(fmt::format("node {}: {}", planned.id, listening.error().text()));
    is_asked_to_stop_ = phase_ == Phase::running;
}

// --- stopping -----------------------------------------------------------------------------------

// The leader comes last.
std::vector<std::size_t> UpRun::stop_order(StopGroup group) const {
    std::vector<std::size_t> order;
    for (std::size_t i = 0; i < cluster_.plan.nodes.size(); ++i) {
        const bool is_controller =
            cluster_.plan.nodes[i].controller || cluster_.plan.nodes[i].zookeeper;
        const bool is_of_group = is_controller == (group == StopGroup::controllers);
        if (is_of_group && members_.has_process(i)) order.push_back(i);
    }
    std::ranges::stable_partition(order, [this](std::size_t node) {
        return cluster_.plan.nodes[node].id != rows_.leader;
    });
    return order;
}

bool UpRun::stop_group(const std::vector<std::size_t>& nodes) {
    const auto has_process = [this](std::size_t node) { return members_.has_process(node); };
    const auto all_ended = [&] { return std::ranges::none_of(nodes, has_process); };
    for (const std::size_t node : nodes)
        members_.terminate(node);
    node_.run_until(all_ended, options_.stop_limit);
    for (const std::size_t node : nodes) {
        if (!has_process(node)) continue;
        screen_.print(fmt::format("node {} did not stop in {} s, and is killed",
                                  cluster_.plan.nodes[node].id,
                                  options_.stop_limit.milliseconds() / 1000));
        members_.kill(node);
    }
    node_.run_until(all_ended, kill_limit);
    return std::ranges::all_of(nodes, [&](std::size_t node) {
        return !has_process(node) && has_ended_well(members_.last_exit(node));
    });
}

// A clean shutdown would only save data that is about to be deleted.
bool UpRun::kill_all() {
    phase_ = Phase::stopping;
    if (player_) player_->cancel();
    for (std::size_t i = 0; i < cluster_.plan.nodes.size(); ++i)
        members_.kill(i);
    const auto all_ended = [this] {
        reap();
        return stop_order(StopGroup::brokers).empty() && stop_order(StopGroup::controllers).empty();
    };
    const bool has_ended = node_.run_until(all_ended, kill_limit);
    screen_.release();
    return has_ended;
}

bool UpRun::stop_all() {
    phase_ = Phase::stopping;
    if (player_) player_->cancel();
    screen_.print("stopping all nodes; a second Ctrl-C kills them");
    const bool are_brokers_clean = stop_group(stop_order(StopGroup::brokers));
    const bool are_controllers_clean = stop_group(stop_order(StopGroup::controllers));
    update();
    if (trace_) trace_->finish();
    screen_.release();
    return are_brokers_clean && are_controllers_clean;
}

}  // namespace glasslog::cli
