#pragma once

// The exhibits: known bugs of distributed logs, each with a file that shows it. The list is
// scenarios/exhibits/catalogue.json; docs/reference/exhibits.md is generated from it. An entry for
// a planted mistake omits "kind", "wrong" and "source": they follow from the file's `mistake` line.

#include "core/base/errors.hpp"
#include "core/base/expected.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

struct Exhibit {
    std::string name;
    std::string area;      // "Raft"
    std::string kind;      // "rule", "config", "environment" or "application"
    std::string source;    // "KIP-101"
    std::string file;      // relative to the catalogue; its ending names the simulation
    std::string detector;  // the property that the file breaks
    std::string wrong;     // the words of the file that cause the bug
    std::string right;     // the words that replace them to correct it; may be empty
    std::string search;    // lines that replace the steps of a scenario, or the `watch` of a script

    std::string text;         // the content of the file
    std::string explanation;  // its first paragraph of comments, as one line
};

// Returns the directory of an installation, or else the one in the source tree.
std::string exhibits_directory();

Expected<std::vector<Exhibit>, InputError> read_exhibits(const std::string& directory);

// Returns the exhibits with these names, or all if there are no names. The error suggests a similar
// name.
Expected<std::vector<Exhibit>, InputError> choose_exhibits(std::vector<Exhibit> all,
                                                           const std::vector<std::string>& names);

}  // namespace glasslog::cli
