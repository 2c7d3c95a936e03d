#pragma once

// Parses steps and conditions, which scenario files and the commands of `glasslog sim trace serve`
// share.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"
#include "sim/language/parser/token_reader.hpp"
#include "sim/language/scenario.hpp"

#include <span>
#include <string>
#include <vector>

namespace glasslog::sim {

// The names that a line may use.
struct Vocabulary {
    std::vector<std::string> nodes;  // brokers, controllers, clients; "controller": the active one
    std::vector<std::string> servers;
    std::vector<std::string> creators;  // clients that create topics
    std::vector<std::string> changers;  // clients that change voters
    std::vector<std::string> movers;    // clients that change replicas
    std::vector<std::string> producers;
    std::vector<std::string> consumers;
    std::vector<std::string> members;   // consumers in groups
    std::vector<std::string> writers;   // producers and members with transactions
    std::vector<std::string> resumers;  // sources and jobs: they resume at a stored position
    std::vector<std::string> registries;
    std::vector<std::string> pipelines;
    std::vector<std::string> guests;
    std::vector<std::string> sessions;  // loads with a ZooKeeper session
    std::vector<std::string> groups;
    std::vector<std::string> queues;  // share groups
    std::vector<std::string> topics;
    std::vector<std::string> partitions;  // "orders-0"
    std::vector<std::string> lets;
    std::vector<std::string> labels;
    std::span<const ConditionFunction> functions;
    const Scenario* setup = nullptr;  // has all these names, also those that a step has removed
    SecuritySpec security;
    bool has_brokers = true;
    bool has_commands = false;  // labels and lets are known only while the scenario runs
};

// The scenario must outlive the result.
Vocabulary vocabulary_of(const Scenario& scenario);

// The first words of all steps.
const std::vector<std::string>& step_words();

Expected<Step, InputError> take_step(TokenReader& line, const Vocabulary& words);
Expected<Term, InputError> take_term(TokenReader& line, const Vocabulary& words);
Expected<Condition, InputError> take_condition(TokenReader& line, const Vocabulary& words);
Expected<CrashModel, InputError> take_crash_model(TokenReader& line);

// Takes the parentheses after the name of a function, and returns the argument between them.
Expected<std::string, InputError> take_argument(TokenReader& line,
                                                const Vocabulary& words,
                                                Subject subject);

// "b1", "{L}" or "leader(orders-0)".
Expected<std::string, InputError> take_node(TokenReader& line, const Vocabulary& words);

// Accepts what take_node() does, but of the plain names only those of servers.
Expected<std::string, InputError> take_server(TokenReader& line, const Vocabulary& words);

// A release of Kafka, such as "3.9".
Expected<std::string, InputError> take_release(TokenReader& line);

}  // namespace glasslog::sim
