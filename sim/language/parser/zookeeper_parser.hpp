#pragma once

// Parses and prints the loads and steps of zookeeper_loads.hpp.

#include "sim/language/parser/step_parser.hpp"

#include <string>
#include <vector>

namespace glasslog::sim {

// The words after `load NAME` that take_zookeeper_load() reads.
const std::vector<std::string>& zookeeper_load_words();

// Reads the rest of a line after `load NAME VERB`. above: the lines before it.
Expected<void, InputError> take_zookeeper_load(TokenReader& line,
                                               const std::string& verb,
                                               const Scenario& above,
                                               LoadSpec& into);

// Reads the rest of a line after `zk`.
Expected<Step, InputError> take_znode_step(TokenReader& line, const Vocabulary& words);

// The path of a znode is written as "/brokers/ids".
Expected<std::string, InputError> take_znode_path(TokenReader& line);

// What follows `load NAME`, with all options.
std::string print(const SessionLoad& load);

std::string print_znode_step(const ZnodeStep& step);

}  // namespace glasslog::sim
