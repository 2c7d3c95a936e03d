// glasslog doctor: checks whether this machine can run a node with a given configuration.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/state_directory.hpp"
#include "cli/node/broker/broker_id.hpp"
#include "cli/node/broker/node_flags.hpp"
#include "cli/node/broker/node_security.hpp"
#include "cli/node/broker/start_checks.hpp"
#include "cli/node/broker/store_settings.hpp"
#include "cli/node/doctor/checks.hpp"
#include "cli/node/doctor/reach.hpp"
#include "cli/node/doctor/safety.hpp"
#include "cli/node/doctor/stored_image.hpp"
#include "cli/node/verify/check_directory.hpp"
#include "core/base/internal_topics.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/os_clock.hpp"
#include "sim/host/linux_host.hpp"

#include <algorithm>
#include <memory>

namespace glasslog::cli {
namespace {

struct DoctorFlags {
    NodeFlags node;
    bool is_json = false;
};

constexpr const char* doctor_examples =
    "Examples:\n"
    "  glasslog doctor\n"
    "  glasslog doctor --config server.properties --json\n"
    "Run it before the node starts, with the options of 'glasslog broker'. Without --data and\n"
    "--config it checks the disk of $XDG_STATE_HOME. Exit code 1 if a check fails; warnings do\n"
    "not count. It also names the topics that are weaker than the defaults. On a running node,\n"
    "the checks of the ports and the lock fail, and the others still hold.";

void examine_ports(const broker::Config& config, Diagnoses& out) {
    for (const auto& [listener, error] : try_ports(config)) {
        const std::string text =
            error ? error->text()
                  : fmt::format("{} can listen on {}", listener.name, listener.endpoint.text());
        out.push_back({error ? Severity::failure : Severity::ok, "ports", text});
    }
    diagnose_advertised(config, out);
    examine_reach(config, out);
}

void examine_disk(const broker::Config& config, Diagnoses& out) {
    if (const auto usable = check_node_directory(config); !usable) {
        out.push_back({Severity::failure, "disk", usable.error().text()});
    } else if (const auto id = plan_broker_id(config, usable->node_id, config.log_directory); !id) {
        out.push_back({Severity::failure, "disk", id.error().text()});
    }
    if (const auto unlocked = check_lock(config); !unlocked)
        out.push_back({Severity::failure, "disk", unlocked.error().text()});
    for (const std::string& directory : broker::log_directories(config)) {
        const auto facts = os::measure_disk(directory);
        if (facts) {
            diagnose_disk(*facts, out);
        } else {
            out.push_back({Severity::failure, "disk", facts.error().text()});
        }
    }
}

// This reads only the batches of the metadata log, so it takes little time even for a large
// directory.
void examine_files(const std::string& directory, Diagnoses& out) {
    VerifyReport report;
    const VerifyProgress silent = [](const std::string&, const VerifyReport&) {};
    if (!check_path(directory, VerifyDepth::seals, silent, report)) return;
    std::erase_if(report.findings,
                  [](const VerifyFinding& one) { return one.kind >= FindingKind::torn; });
    if (report.findings.empty()) {
        return out.push_back({Severity::ok,
                              "files",
                              fmt::format("the small files and the sizes of {} are right; glasslog "
                                          "verify {} reads every batch",
                                          counted(report.log_count, "log"),
                                          directory)});
    }
    out.push_back({Severity::warning,
                   "files",
                   fmt::format("{}; run glasslog verify {} to see all damage",
                               finding_text(report.findings.front()),
                               directory)});
}

void examine_clock(const broker::Config& config, Diagnoses& out) {
    ClockFacts facts{.is_synchronized = os::is_clock_synchronized(), .now = os::OsClock().wall()};
    // The time of the data directory itself is useless, because examine_disk() changes it.
    const auto written =
        os::modification_time(fmt::format("{}/{}", config.log_directory, metadata_partition_name));
    if (written) facts.last_write = *written;
    diagnose_clock(facts, out);
}

// A node does not need guests, so their absence is only a warning.
Diagnosis examine_guests() {
    const sim::host::HostFacts facts = sim::host::examine_host();
    if (facts.refusal) {
        return {Severity::warning,
                "guests",
                fmt::format("glasslog sim test cannot run here: a guest {}; {}",
                            facts.refusal->what,
                            facts.refusal->way_out)};
    }
    const std::string text = "glasslog sim test can run your programs in the simulator";
    if (facts.can_hide_processor) return {Severity::ok, "guests", text};
    return {Severity::ok, "guests", text + ", but cannot hide rdrand from their libraries"};
}

Diagnoses examine_node(const broker::Config& config) {
    Diagnoses all;
    examine_ports(config, all);
    diagnose_limits(config, {os::descriptors_max(), os::processor_count()}, all);
    examine_disk(config, all);
    for (const std::string& directory : broker::log_directories(config))
        examine_files(directory, all);
    diagnose_durability(config, all);
    diagnose_weak_settings(config, all);
    diagnose_topics(stored_image(config.log_directory), config, all);
    examine_clock(config, all);
    broker::Config secured = config;
    if (const auto security = read_node_security(secured, "security"); !security)
        all.push_back({Severity::failure, "settings", security.error().text()});
    if (const auto store = read_store_settings(config, "tiered storage"); !store)
        all.push_back({Severity::failure, "settings", store.error().text()});
    for (const std::string& warning : unknown_setting_warnings(config))
        all.push_back({Severity::warning, "settings", warning});
    diagnose_unused_settings(config, all);
    all.push_back(examine_guests());
    return all;
}

const char* severity_name(Severity severity) {
    if (severity == Severity::ok) return "ok";
    return severity == Severity::warning ? "warning" : "failure";
}

ExitCode run_doctor(DoctorFlags flags) {
    if (flags.node.config_file.empty()) {
        std::vector<std::string>& settings = flags.node.properties;  // later ones override this one
        const auto usual = state_directory("node");
        settings.insert(settings.begin(), "log.dir=" + (usual ? *usual : "glasslog-node"));
    }
    const auto config = config_of(flags.node);
    if (!config) return complain("doctor", config.error());
    const Diagnoses all = examine_node(*config);
    Json list = Json::array();
    for (const Diagnosis& one : all) {
        const char* const result = severity_name(one.severity);
        list.push_back({{"check", one.check}, {"result", result}, {"message", one.text}});
        if (!flags.is_json) fmt::print("{:7}  {:8}  {}\n", result, one.check, one.text);
    }
    if (flags.is_json) fmt::print("{}\n", to_text(list));
    const bool has_failed = std::ranges::count(all, Severity::failure, &Diagnosis::severity) > 0;
    return has_failed ? ExitCode::failed : ExitCode::done;
}

}  // namespace

void add_doctor_command(CLI::App& app, Action& action) {
    CLI::App* command = app.add_subcommand(
        "doctor",
        "Check ports, limits, disk and clock for a node, and whether guests can run");
    auto flags = std::make_shared<DoctorFlags>();
    add_node_flags(*command, flags->node);
    command->add_flag("--json", flags->is_json, "Print a JSON array");
    command->footer(doctor_examples);
    command->callback([flags, &action] { action = [flags] { return run_doctor(*flags); }; });
}

}  // namespace glasslog::cli
