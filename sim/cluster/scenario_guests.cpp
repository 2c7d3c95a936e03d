#include "sim/cluster/scenario_guests.hpp"

#include "sim/language/parser/guest_parser.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/workloads/guests/guest_program.hpp"
#include "sim/workloads/load_program.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

// Computing takes no simulated time, so a service listens long before this has passed.
constexpr Duration head_start_of_services = Duration::seconds(1);
constexpr Duration wait_for_brokers_max = Duration::seconds(5);

// A correct program can fail until what its last process has left has timed out: a session after
// 45 seconds, or a transaction after a minute. Some timeouts are longer, and cause one late
// failure.
constexpr Duration crash_loop_time = Duration::seconds(60);
constexpr std::size_t crash_loop_failures_min = 3;

constexpr Duration doubled_delay_max = Duration::seconds(10);
constexpr Duration recovery_margin = Duration::seconds(5);
constexpr Duration outlived_time_max = Duration::seconds(120);

std::vector<runtime::Endpoint> bootstrap_of_guest(const Scenario& scenario,
                                                  const std::string& name) {
    const bool is_plain = scenario.security.plaintext.contains(name);
    std::vector<runtime::Endpoint> brokers;
    for (const std::string& broker : scenario.brokers)
        brokers.push_back({broker, is_plain ? plaintext_port : broker_port});
    std::ranges::stable_partition(brokers, [&](const runtime::Endpoint& one) {
        return std::ranges::count(scenario.late_brokers, one.host) == 0;
    });
    return brokers;
}

}  // namespace

std::unique_ptr<LoadProgram> ScenarioGuests::program(const LoadSpec& load,
                                                     const runtime::Runtime& runtime) {
    CHECK(scenario_.guest_host != nullptr, "a run without a host ends before its first event");
    if (!host_) host_ = scenario_.guest_host();
    const std::string& name = load.client;
    const auto& guest = std::get<GuestLoad>(load.work);
    const bool is_first_start =
        guest.role == GuestRole::application && !history_.guests().guests.contains(name);
    const auto is_due = [this, is_first_start](Duration waited) {
        return !is_first_start || is_deployment_ready(waited);
    };
    const auto hosts = [this] { return world_.node_names(); };
    const auto on_exit = [this, name](const trace::kinds::GuestExited& exit) {
        see_exit(name, exit.cause == trace::GuestEnd::own, exit.code != 0 || exit.signal != 0);
    };
    const auto on_refusal = [this, name](const GuestRefusal& refusal) {
        refused_(fmt::format("{} {}; {}", name, refusal.what, refusal.way_out));
    };
    return std::make_unique<GuestProgram>(
        runtime,
        GuestProgram::Setup{*host_,
                            {name, guest, bootstrap_of_guest(scenario_, name), hosts},
                            history_,
                            StageReporter(scenario_, runtime.trace),
                            is_due,
                            on_exit,
                            on_refusal});
}

// Many programs give up if their first connection fails, and nobody deploys them before the
// brokers.
bool ScenarioGuests::is_deployment_ready(Duration waited) const {
    const auto is_starting = [this](const std::string& broker) {
        const auto* const server =
            dynamic_cast<ServerProgram*>(world_.program(*world_.find_node(broker)));
        return server != nullptr && !server->is_ready();
    };
    if (waited < head_start_of_services && !guest_names(scenario_, GuestRole::service).empty())
        return false;
    return waited >= wait_for_brokers_max || std::ranges::none_of(scenario_.brokers, is_starting);
}

void ScenarioGuests::see_exit(const std::string& name, bool is_own, bool has_failed) {
    const NodeId node = *world_.find_node(name);
    world_.stop(node);
    if (!is_own) return;
    const GuestLoad* const guest = find_guest(scenario_, name);  // A step may have removed it.
    if (guest == nullptr || !guest->restart ||
        (guest->restart->is_only_after_failure && !has_failed)) {
        history_.guests().guests[name].is_over = true;
        return;
    }
    world_.at(world_.now() + restart_delay(name, *guest->restart), [this, node, name] {
        if (!is_over(node) && find_guest(scenario_, name) != nullptr) world_.restart(node);
    });
}

Duration ScenarioGuests::restart_delay(const std::string& name, const RestartPolicy& policy) const {
    const std::size_t count = history_.guests().guests.at(name).failures_since(ending_at_).size();
    Duration delay = policy.delay;
    for (std::size_t i = 1; i < count && delay < doubled_delay_max; ++i)
        delay = std::min(delay + delay, doubled_delay_max);
    return delay;
}

// Returns nullptr unless the guest has failed, and is still wanted.
const GuestActivity* ScenarioGuests::find_failed(const std::string& name) const {
    const auto& guests = history_.guests().guests;
    const auto guest = guests.find(name);
    const bool has_failed =
        guest != guests.end() && !guest->second.is_over && !guest->second.failures.empty();
    return has_failed ? &guest->second : nullptr;
}

bool ScenarioGuests::is_in_crash_loop(const std::string& name) const {
    const GuestActivity* const guest = find_failed(name);
    return guest != nullptr &&
           guest->failures_since(ending_at_).size() >= crash_loop_failures_min &&
           guest->failures.back().at >=
               std::max(ending_at_, guest->failures.front().at) + crash_loop_time;
}

bool ScenarioGuests::is_recovering(const std::string& name) const {
    const GuestActivity* const guest = find_failed(name);
    if (guest == nullptr) return false;
    const GuestFailure& last = guest->failures.back();
    return last.process == guest->process_count ||
           world_.now() <
               guest->started_at + std::min(last.lifetime, outlived_time_max) + recovery_margin;
}

bool ScenarioGuests::is_over(NodeId node) const {
    const auto& guests = history_.guests().guests;
    const auto guest = guests.find(world_.name_of(node));
    return guest != guests.end() && guest->second.is_over;
}

void ScenarioGuests::dismiss(const std::string& name) {
    history_.guests().guests[name].is_over = true;
    if (auto* const program = dynamic_cast<GuestProgram*>(world_.program(*world_.find_node(name))))
        program->dismiss();
}

}  // namespace glasslog::sim
