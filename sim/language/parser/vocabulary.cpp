// The names that the steps and conditions of a scenario can use; declared in step_parser.hpp.

#include "core/base/overloaded.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/parser/step_parser.hpp"

#include <algorithm>

namespace glasslog::sim {

Vocabulary vocabulary_of(const Scenario& scenario) {
    Vocabulary words;
    words.servers = all_server_names(scenario);
    if (!scenario.controllers.empty() || scenario.is_zookeeper_mode)
        words.servers.insert(words.servers.end(), {"controller", "follower"});
    if (!scenario.ensemble.empty())
        words.servers.insert(words.servers.end(), {"ensemble-leader", "ensemble-follower"});
    words.setup = &scenario;
    words.functions = scenario.functions;
    words.security = scenario.security;
    words.has_brokers = !scenario.brokers.empty();
    words.nodes = words.servers;
    const auto add_once = [](std::vector<std::string>& names, const std::string& name) {
        if (std::ranges::count(names, name) == 0) names.push_back(name);
    };
    for (const LoadSpec& load : scenario.loads) {
        words.nodes.push_back(load.client);
        if (transactions_of(load) != nullptr) words.writers.push_back(load.client);
        std::visit(overloaded{[&](const ProduceLoad&) { words.producers.push_back(load.client); },
                              [&](const ConsumeLoad&) { words.consumers.push_back(load.client); },
                              [&](const MemberLoad& member) {
                                  words.members.push_back(load.client);
                                  add_once(words.groups, member.group);
                              },
                              [&](const WorkerLoad& one) { add_once(words.queues, one.group); },
                              [&](const TopicsLoad&) { words.creators.push_back(load.client); },
                              [&](const VotersLoad&) { words.changers.push_back(load.client); },
                              [](const MisfitLoad&) {},
                              [&](const GuestLoad&) { words.guests.push_back(load.client); },
                              [&](const ReassignLoad&) { words.movers.push_back(load.client); },
                              [&](const PipelineLoad&) { words.pipelines.push_back(load.client); },
                              [&](const SourceLoad&) { words.resumers.push_back(load.client); },
                              [&](const JobLoad&) { words.resumers.push_back(load.client); },
                              [&](const RegistryLoad&) { words.registries.push_back(load.client); },
                              [&](const SessionLoad&) { words.sessions.push_back(load.client); },
                              [](const InspectLoad&) {},
                              [](const DriftLoad&) {},
                              [](const HogLoad&) {},
                              [](const ResourceLoad&) {}},
                   load.work);
    }
    for (const TopicSpec& topic : scenario.topics) {
        words.topics.push_back(topic.name);
        for (std::int32_t i = 0; i < topic.partitions; ++i)
            words.partitions.push_back(fmt::format("{}-{}", topic.name, i));
    }
    return words;
}

}  // namespace glasslog::sim
