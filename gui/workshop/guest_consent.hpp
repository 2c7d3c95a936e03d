#pragma once

// GuestConsent: the guests that the user has allowed with --allow-guests. A scenario can reach the
// window from a link, a class, a trace or the editor. So the consent is tied to the commands of one
// file, and any other guest is refused.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/language/guest_load.hpp"

#include <set>
#include <string>

namespace glasslog::sim {
struct Scenario;
}

namespace glasslog::gui {

class GuestConsent {
public:
    // Allows no guest.
    GuestConsent() = default;

    // Allows the guests of this text, if it is valid. `folder` is the absolute one of its file.
    GuestConsent(const std::string& scenario, std::string folder, sim::GuestHostFactory host);

    // Empty without a consent.
    const std::string& folder() const { return folder_; }

    // Gives the scenario a host if all its guests are allowed, and fails otherwise.
    Expected<void, InputError> admit(sim::Scenario& scenario, const std::string& where) const;

    // True if the text has guests, and all of them are allowed when it is a file in this folder.
    bool covers(const std::string& scenario, const std::string& folder) const;

private:
    bool covers(const sim::Scenario& scenario, const std::string& folder) const;

    std::string folder_;
    sim::GuestHostFactory host_ = nullptr;
    std::set<std::string> launches_;
};

}  // namespace glasslog::gui
