#include "gui/workshop/guest_consent.hpp"

#include "sim/checkers/parse.hpp"
#include "sim/language/parser/guest_parser.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

// Returns all that decides what each guest runs: its command, directory and variables.
std::set<std::string> launches_of(sim::Scenario scenario, const std::string& folder) {
    sim::give_host(scenario, nullptr, folder);
    std::set<std::string> launches;
    for (const std::string& name : sim::guest_names(scenario)) {
        const sim::GuestLoad& guest = *sim::find_guest(scenario, name);
        launches.insert(print(sim::GuestLoad{guest.command, guest.directory, guest.environment}));
    }
    return launches;
}

}  // namespace

GuestConsent::GuestConsent(const std::string& scenario,
                           std::string folder,
                           sim::GuestHostFactory host)
    : folder_(std::move(folder)), host_(host) {
    if (const auto parsed = sim::parse_scenario(scenario, "scenario"))
        launches_ = launches_of(*parsed, folder_);
}

Expected<void, InputError> GuestConsent::admit(sim::Scenario& scenario,
                                               const std::string& where) const {
    if (!covers(scenario, folder_)) {
        return sim::check_without_guests(
            scenario,
            where,
            phrase("if you trust the file, open it with glasslog-gui --allow-guests"));
    }
    sim::give_host(scenario, host_, folder_);
    return {};
}

bool GuestConsent::covers(const std::string& scenario, const std::string& folder) const {
    const auto parsed = sim::parse_scenario(scenario, "scenario");
    return parsed && covers(*parsed, folder);
}

bool GuestConsent::covers(const sim::Scenario& scenario, const std::string& folder) const {
    return sim::has_guests(scenario) &&
           std::ranges::includes(launches_, launches_of(scenario, folder));
}

}  // namespace glasslog::gui
