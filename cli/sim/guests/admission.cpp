#include "cli/sim/guests/admission.hpp"

#include "cli/sim/lab/scenario_rule.hpp"
#include "core/base/text/printable.hpp"
#include "sim/host/linux_host.hpp"
#include "sim/language/parser/guest_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace glasslog::cli {
namespace {

std::filesystem::path folder_of_file(const std::string& path) {
    std::error_code error;
    const std::filesystem::path folder = std::filesystem::absolute(path, error).parent_path();
    const std::filesystem::path resolved = std::filesystem::weakly_canonical(folder, error);
    return error ? folder : resolved;
}

// Returns what to do instead, or nothing if the guests may run.
std::optional<std::string> objection_to_guests(const ScenarioOrigin& origin, GuestPolicy policy) {
    if (policy == GuestPolicy::refused) return "only glasslog sim run, explore and shrink do that";
    if (policy == GuestPolicy::on_request) return "if you trust this file, add --allow-guests";
    if (policy == GuestPolicy::allowed || !origin.is_link) return std::nullopt;
    return fmt::format(
        "a link starts no guest and no rule; read it with glasslog sim run --print {}, and if you "
        "trust it, "
        "save that text as a scenario",
        origin.path);
}

}  // namespace

Expected<sim::Scenario, InputError> admit_guests(sim::Scenario scenario,
                                                 const ScenarioOrigin& origin,
                                                 GuestPolicy policy) {
    const auto rule = std::ranges::find(scenario.uses, election_rule_word, &sim::Use::name);
    const bool has_rule = rule != scenario.uses.end();
    if (policy == GuestPolicy::inert || !(has_rule || sim::has_guests(scenario))) return scenario;
    if (const auto objection = objection_to_guests(origin, policy)) {
        TRY(sim::check_without_guests(scenario, origin.path, Wording::verbatim(*objection)));
        return Unexpected{InputError{origin.path,
                                     "its election rule would run code on this computer",
                                     {},
                                     *objection}};
    }
    const std::string folder = folder_of_file(origin.path);
    if (folder.find('"') != folder.npos || printable_line(folder) != folder) {
        return Unexpected{InputError{printable_line(folder),
                                     "a scenario or trace could not name this directory",
                                     "a path without double quotes and control characters",
                                     {}}};
    }
    if (sim::has_guests(scenario)) sim::give_host(scenario, sim::host::make_linux_host, folder);
    if (!has_rule) return scenario;
    if (rule->words.size() != 1 ||
        std::ranges::count(scenario.uses, election_rule_word, &sim::Use::name) > 1) {
        return Unexpected{InputError{origin.path,
                                     "it names no rule, or several",
                                     "one line such as use election-rule mine.cpp",
                                     {}}};
    }
    std::string& source = rule->words.front();
    source = (std::filesystem::path(folder) / source).lexically_normal();
    TRY(check_fits_election_rule(scenario, origin.path));
    scenario.extensions.push_back(TRY(load_election_rule(source)));
    return scenario;
}

sim::Scenario relative_to_file(sim::Scenario scenario, const std::string& path) {
    const std::filesystem::path folder = folder_of_file(path);
    for (sim::LoadSpec& load : scenario.loads) {
        auto* const guest = std::get_if<sim::GuestLoad>(&load.work);
        if (guest == nullptr) continue;
        guest->directory = std::filesystem::path(guest->directory).lexically_relative(folder);
        if (guest->directory == ".") guest->directory.clear();
    }
    for (sim::Use& use : scenario.uses) {
        if (use.name == election_rule_word)
            use.words.front() = std::filesystem::path(use.words.front()).lexically_relative(folder);
    }
    return scenario;
}

void add_allow_guests_flag(CLI::App& command, bool& is_set) {
    command.add_flag("--allow-guests",
                     is_set,
                     "Run the guests and the election rule of this file, with all your rights");
}

}  // namespace glasslog::cli
