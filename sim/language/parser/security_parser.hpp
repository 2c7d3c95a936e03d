#pragma once

// Parses and prints the words of docs/reference/scenario-clusters.md.

#include "sim/language/parser/token_reader.hpp"
#include "sim/language/scenario.hpp"

#include <string>
#include <string_view>

namespace glasslog::sim {

// True for the first words of the lines `security`, `user`, `login`, `plaintext` and `acl`.
bool is_security_line(std::string_view word);

// Parses the rest of the line after its first word.
Expected<void, InputError> take_security_line(TokenReader& line,
                                              const std::string& word,
                                              Scenario& into);

// An ACL is written as "allow alice write topic orders".
Expected<protocol::Acl, InputError> take_acl(TokenReader& line, const SecuritySpec& spec);

// Returns an error if this line, step or fault needs a word that the `security` line lacks.
Expected<void, InputError> require_security(const TokenReader& line,
                                            const std::string& word,
                                            const SecuritySpec& spec);
Expected<void, InputError> require_security(const TokenReader& line,
                                            const FaultKind& fault,
                                            const SecuritySpec& spec);

// Whole lines; empty without a `security` line. Omits loads that the shrinker has removed.
std::string print_security(const Scenario& scenario);
std::string print_acl_step(const AclStep& step);

}  // namespace glasslog::sim
