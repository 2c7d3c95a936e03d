#include "sim/properties/transactions/history_checks.hpp"

#include "sim/properties/transactions/all_or_nothing.hpp"
#include "sim/properties/transactions/exactly_once.hpp"
#include "sim/properties/transactions/no_circular_read.hpp"
#include "sim/properties/transactions/zombie_fenced.hpp"

namespace glasslog::sim {

std::vector<BrokenPromise> check_transactions(const History& history,
                                              const GroupPositions& committed) {
    std::vector<BrokenPromise> broken;
    const auto note = [&broken](const char* promise, const std::optional<std::string>& text) {
        if (text) broken.push_back({promise, *text});
    };
    const VisibleRecords visible(history);
    note("no-precommitted-read", history.transactions().precommitted_read());
    note("no-aborted-read", history.transactions().aborted_read());
    note("all-or-nothing", all_or_nothing(history, visible));
    note("zombie-fenced", zombie_fenced(history.transactions(), visible));
    note("no-circular-read", no_circular_read(history));
    note("exactly-once", exactly_once(history, visible, committed));
    return broken;
}

}  // namespace glasslog::sim
