#include "sim/checkers/parse.hpp"

#include "sim/checkers/conditions/condition_table.hpp"

#include <vector>

namespace glasslog::sim {

Expected<Scenario, InputError> parse_scenario(std::string_view text, const std::string& where) {
    static const std::vector<ConditionFunction> functions = [] {
        std::vector<ConditionFunction> all;
        for (const ConditionRow& row : condition_rows())
            all.push_back(row.function);
        return all;
    }();
    return parse_scenario(text, where, functions);
}

}  // namespace glasslog::sim
