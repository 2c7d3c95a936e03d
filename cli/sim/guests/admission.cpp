#include "cli/sim/guests/admission.hpp"

#include "core/base/text/printable.hpp"
#include "sim/host/linux_host.hpp"
#include "sim/language/parser/guest_parser.hpp"

#include <fmt/format.h>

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
        "a link starts no guest; read it with glasslog sim run --print {}, and if you trust it, "
        "save that text as a scenario",
        origin.path);
}

}  // namespace

Expected<sim::Scenario, InputError> admit_guests(sim::Scenario scenario,
                                                 const ScenarioOrigin& origin,
                                                 GuestPolicy policy) {
    if (policy == GuestPolicy::inert || !sim::has_guests(scenario)) return scenario;
    if (const auto objection = objection_to_guests(origin, policy))
        TRY(sim::check_without_guests(scenario, origin.path, Wording::verbatim(*objection)));
    const std::string folder = folder_of_file(origin.path);
    if (folder.find('"') != folder.npos || printable_line(folder) != folder) {
        return Unexpected{InputError{printable_line(folder),
                                     "a scenario or trace could not name this directory",
                                     "a path without double quotes and control characters",
                                     {}}};
    }
    sim::give_host(scenario, sim::host::make_linux_host, folder);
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
    return scenario;
}

void add_allow_guests_flag(CLI::App& command, bool& is_set) {
    command.add_flag("--allow-guests",
                     is_set,
                     "Run the commands in the guest lines of this file, with all your rights");
}

}  // namespace glasslog::cli
