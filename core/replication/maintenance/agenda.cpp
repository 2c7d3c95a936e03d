#include "core/replication/maintenance/agenda.hpp"

namespace glasslog::replication {

std::set<PartitionId> take_all_due(Agenda& agenda, WallTime now) {
    std::set<PartitionId> due;
    while (const auto id = agenda.take_due(now))
        due.insert(*id);
    return due;
}

WallTime first_due_time(WallTime now, UniqueFunction<bool(WallTime)> is_due) {
    if (is_due(now)) return now;
    WallTime early = now;
    WallTime late = now + Duration::seconds(365 * 86'400);
    if (!is_due(late)) return late;
    while ((late - early).milliseconds() > 1) {
        const WallTime middle = early + Duration::milliseconds((late - early).milliseconds() / 2);
        (is_due(middle) ? late : early) = middle;
    }
    return late;
}

}  // namespace glasslog::replication
