#include "core/timeline/fold/fold.hpp"

#include "core/timeline/fold/rule.hpp"

#include <algorithm>
#include <array>

namespace glasslog::trace {
namespace {

using Apply = void (*)(const Step&);

// The rule of each kind, at its number; null for kinds that do not change a snapshot.
std::vector<Apply> rules_by_number() {
    std::vector<Apply> table(all_kinds().back()->facts.number + 1U);
    for (const auto rules : {client_rules(),
                             connection_rules(),
                             group_rules(),
                             message_rules(),
                             node_rules(),
                             partition_rules(),
                             quorum_rules(),
                             scenario_rules(),
                             security_rules(),
                             transaction_rules(),
                             zookeeper_rules()}) {
        for (const Rule& rule : rules)
            table[rule.kind] = rule.apply;
    }
    return table;
}

}  // namespace

void apply(Snapshot& snapshot, const Event& event) {
    static const std::vector<Apply> rules = rules_by_number();
    snapshot.time = std::max(snapshot.time, event.time);
    snapshot.last = event.id;
    ++snapshot.event_count;
    const std::uint16_t kind = event.kind.value();
    if (kind < rules.size() && rules[kind] != nullptr) rules[kind]({snapshot, event});
}

}  // namespace glasslog::trace
