#include "sim/direct/exhibits/narration.hpp"

#include <fmt/format.h>

namespace glasslog::sim {

std::string narration_of(const kraft::Command& command, const kraft::WorldOptions& world) {
    if (command.verb == kraft::Verb::heal && command.node == 0) return "all links work again";
    const auto name = [controller_count = world.voters + world.spares](int node) {
        return fmt::format("{}{}", node <= controller_count ? 'c' : 'b', node);
    };
    const bool has_message = names_message(command.verb);
    return fmt::format(fmt::runtime(kind_of(command.verb).narration),
                       name(has_message ? command.message.from : command.node),
                       name(has_message ? command.message.to : command.peer),
                       command.count);
}

std::string narration_of(const partitions::Command& command, const partitions::WorldOptions&) {
    return fmt::format(fmt::runtime(kind_of(command.verb).narration),
                       fmt::format("b{}", command.broker));
}

}  // namespace glasslog::sim
