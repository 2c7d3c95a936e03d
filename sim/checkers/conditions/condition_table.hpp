#pragma once

// The catalogue of the functions that conditions can call. One row of condition_table.cpp declares
// a function, describes it and computes it. The parser's words, the sentence for a failed
// expectation and docs/reference/conditions.md derive from these rows.

#include "core/base/ids.hpp"
#include "sim/language/condition_function.hpp"
#include "sim/language/steps.hpp"

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace glasslog::sim {

class ConditionEvaluator;

// One call of a function, and the run that it asks about.
struct ConditionCall {
    const ConditionEvaluator& run;
    const std::string& argument;
    NodeId node;                 // the node that the argument names, if the subject is a node
    std::string_view text = {};  // follows the argument, if the subject is a guest
};

// What it means that a comparison is false, if the function is its left side.
struct FalseMeaning {
    // The pattern of a Phrase. %1 is the argument, %2 the value, and %3 that of the right side.
    const char* pattern = nullptr;
    // It applies only to this relation, and only to this number on the right if one is given.
    Relation relation = Relation::equal;
    std::optional<std::int64_t> right = {};
    // Records were lost or duplicated. That is a failure even in a run that a user has changed.
    bool is_damage = false;
};

// One row of the catalogue.
struct ConditionRow {
    ConditionFunction function;
    std::string_view about;  // a whole sentence in Markdown
    std::int64_t (*evaluate)(const ConditionCall& call) = nullptr;
    FalseMeaning if_false = {};
    std::string_view without_node = {};  // says why a function that yields a node has found none
};

// Returns all rows, grouped by their subject.
std::span<const ConditionRow> condition_rows();

// Returns null if no function has this name.
const ConditionRow* find_condition_row(std::string_view name);

}  // namespace glasslog::sim
