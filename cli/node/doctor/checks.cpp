#include "cli/node/doctor/checks.hpp"

#include "cli/node/broker/local_listeners.hpp"
#include "core/config/advice.hpp"
#include "core/config/modes.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/logs.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/configs/configs.hpp"

#include <algorithm>

namespace glasslog::cli {
namespace {

constexpr std::int64_t reserved_descriptors = 64;
constexpr std::uint64_t free_mib_to_run = 100;
constexpr std::uint64_t free_mib_for_a_segment = 1'024;

// An election needs several syncs within its timeout of one second.
constexpr Duration sync_time_max = Duration::milliseconds(100);
constexpr Duration clock_lag_max = Duration::seconds(5);

// A warning with advice if `is_bad`; otherwise only what was found.
Diagnosis warn_if(bool is_bad,
                  const char* check,
                  const std::string& found,
                  std::string_view advice) {
    if (!is_bad) return {Severity::ok, check, found};
    return {Severity::warning, check, fmt::format("{}; {}", found, advice)};
}

// This is only a warning, because a proxy on this host may forward the port.
bool is_other_port(const runtime::Endpoint& bound, const runtime::Endpoint& published) {
    return published.port != 0 && published.port != bound.port &&
           is_same_host(bound.host, published.host);
}

Diagnosis other_port_warning(const runtime::ListenerConfig& bind,
                             const runtime::Endpoint& published,
                             std::string_view setting) {
    return {Severity::warning,
            "ports",
            fmt::format("{} listens on {}, but {} has {}; use the same port, unless a proxy "
                        "forwards it",
                        bind.name,
                        bind.endpoint.text(),
                        setting,
                        published.text())};
}

}  // namespace

bool is_same_host(std::string_view left, std::string_view right) {
    const auto is_first_loopback = [](std::string_view host) {
        return host == "127.0.0.1" || host == "localhost";
    };
    return left == right || (is_first_loopback(left) && is_first_loopback(right));
}

std::int64_t connections_within(std::size_t descriptor_count_max) {
    const auto half = static_cast<std::int64_t>(descriptor_count_max / 2);
    return std::max<std::int64_t>(half - reserved_descriptors, 1);
}

void diagnose_advertised_ports(const broker::Config& config, Diagnoses& out) {
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const auto& [bind, advertised] : *group) {
            if (is_other_port(bind.endpoint, advertised))
                out.push_back(
                    other_port_warning(bind, advertised, settings::advertised_listeners.key));
        }
    }
    const auto& voters = config.quorum.voters;
    const auto own = std::ranges::find(voters, config.node_id, &broker::ConfiguredVoter::id);
    if (own == voters.end()) return;
    for (const auto& [bind, advertised] : config.quorum.listeners) {
        if (bind.name != config.quorum.listener_name || advertised == own->endpoint) continue;
        if (is_other_port(bind.endpoint, own->endpoint))
            out.push_back(
                other_port_warning(bind, own->endpoint, settings::controller_quorum_voters.key));
    }
}

void diagnose_advertised(const broker::Config& config, Diagnoses& out) {
    diagnose_advertised_ports(config, out);
    for (const auto& [bind, advertised] : config.listeners) {
        if (is_other_port(bind.endpoint, advertised)) continue;
        out.push_back(
            warn_if(is_loopback_host(advertised.host) && !is_loopback_host(bind.endpoint.host),
                    "ports",
                    fmt::format("{} is advertised as {}", bind.name, advertised.text()),
                    "clients on other machines cannot use this address: set advertised.listeners"));
    }
}

void diagnose_limits(const broker::Config& config, const LimitFacts& facts, Diagnoses& out) {
    const std::int64_t possible = connections_within(facts.descriptor_count_max);
    out.push_back(warn_if(
        possible < config.connection_count_max,
        "limits",
        fmt::format("{} open files allow {} connections", facts.descriptor_count_max, possible),
        fmt::format("max.connections={} needs ulimit -n {}",
                    config.connection_count_max,
                    2 * (config.connection_count_max + reserved_descriptors))));
    out.push_back(warn_if(
        config.reactor_count > facts.processor_count,
        "limits",
        fmt::format("reactors: {}, processors: {}", config.reactor_count, facts.processor_count),
        "reactors would wait for each other: lower glasslog.reactors"));
}

void diagnose_disk(const os::DiskFacts& facts, Diagnoses& out) {
    const std::uint64_t free_mib = facts.space.free_bytes >> 20;
    const std::uint64_t total_mib = facts.space.total_bytes >> 20;
    out.push_back(warn_if(free_mib < std::max(free_mib_for_a_segment, total_mib / 10),
                          "disk",
                          fmt::format("{} has {} of {} MiB free", facts.path, free_mib, total_mib),
                          "free space, or lower the retention of topics"));
    if (free_mib < free_mib_to_run) out.back().severity = Severity::failure;
    out.push_back(
        warn_if(facts.sync_time > sync_time_max,
                "disk",
                fmt::format("a sync takes {} microseconds", facts.sync_time.nanoseconds() / 1'000),
                "elections of controllers can time out: use a faster or less busy disk"));
    if (!facts.is_in_memory && !facts.is_remote) return;
    const char* const risk = facts.is_in_memory
                                 ? "in memory, and a reboot deletes all records"
                                 : "on a network file system, where locks and syncs may not work";
    out.push_back(
        {Severity::warning, "disk", fmt::format("{} is {}; use a local disk", facts.path, risk)});
}

void diagnose_clock(const ClockFacts& facts, Diagnoses& out) {
    const bool is_right = facts.is_synchronized.value_or(false);
    const char* found = is_right ? "the clock is synchronized" : "the clock is not synchronized";
    if (!facts.is_synchronized) found = "the kernel does not report the state of the clock";
    out.push_back(warn_if(!is_right,
                          "clock",
                          found,
                          "timestamps and retention depend on it: run an NTP client"));
    if (!facts.last_write || *facts.last_write <= facts.now + clock_lag_max) return;
    const std::int64_t seconds =
        (facts.last_write->milliseconds() - facts.now.milliseconds()) / 1'000;
    out.push_back({Severity::warning,
                   "clock",
                   fmt::format("the last change of the data directory is {} seconds in the future; "
                               "check the date of this machine",
                               seconds)});
}

void diagnose_unused_settings(const broker::Config& config, Diagnoses& out) {
    std::vector<std::string> unused;
    for (const auto& [key, value] : config.properties) {
        const config::Definition* const definition =
            config::find(config::Resource::broker, key, config::mode_of(config.properties));
        const bool is_unused =
            definition != nullptr
                ? definition->effect == config::Effect::none ||
                      definition->effect == config::Effect::rejected
                : key.starts_with(config::listener_prefix) && !config::has_effect(key);
        if (is_unused) unused.push_back(key);
    }
    if (unused.empty()) return;
    out.push_back(
        {Severity::warning,
         "settings",
         fmt::format("settings of Kafka without effect here: {}; see docs/reference/settings.md",
                     fmt::join(unused, ", "))});
}

}  // namespace glasslog::cli
