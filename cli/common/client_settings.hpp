#pragma once

// Kafka's client settings, as in --command-config. Each is obeyed, or named in a warning. The names
// of Kafka's tools pass their settings on to our commands, so one table serves both.

#include "cli/common/options.hpp"
#include "core/os/settings/dialing.hpp"

#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::cli {

// Whose settings a command takes. `glasslog acl` has --group, too, but group.id is not for it.
struct ClientRoles {
    bool produces = false;
    bool consumes = false;
};

// A setting that stands for an option.
struct ClientSetting {
    std::string_view key;
    std::string_view option;
    ClientRoles roles = {};  // none: every command

    // If `option` is a flag, the values that set it and that leave it out. Of the name of a class,
    // only the last part is written.
    std::string_view on = {};
    std::string_view off = {};

    std::string_view needs = {};   // without this option, the setting has no effect
    std::string_view unless = {};  // nor has it with one of these options
};

std::span<const ClientSetting> client_settings();

// Supplies the options that the command line lacks. Returns the keys that have no effect.
Expected<std::vector<std::string>, InputError> apply_client_settings(options::App& command,
                                                                     ClientRoles roles,
                                                                     broker::Properties settings);

}  // namespace glasslog::cli
