#include "sim/direct/partitions/script.hpp"

#include <utility>

namespace glasslog::sim::partitions {

Expected<Script, InputError> parse_script(std::string_view text, std::string_view name) {
    return direct::ScriptReader<Simulation>(name).read(text);
}

std::string text(const Script& script) {
    return direct::script_text(script);
}

Replay replay(const WorldOptions& world, const std::vector<Command>& commands) {
    return direct::replay_commands<Simulation>(world, commands);
}

Script script_of(const RunReport& report, std::vector<const Mistake*> planted) {
    return direct::script_of_run<Simulation>(report, std::move(planted));
}

Shrunk shrink(Script script, std::uint64_t replays_max) {
    return direct::ScriptShrinker<Simulation>(std::move(script), replays_max).run();
}

}  // namespace glasslog::sim::partitions
