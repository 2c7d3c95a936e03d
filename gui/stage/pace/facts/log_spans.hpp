#pragma once

// Which records the log of one replica has, as runs of offsets with the same leader epoch.

#include "core/base/ids.hpp"

#include <compare>
#include <cstddef>
#include <vector>

namespace glasslog::gui::pace {

// Identifies a record within its partition. The epoch is no_leader_epoch if the record is older
// than the trace.
struct Place {
    Offset offset;
    LeaderEpoch epoch;

    friend auto operator<=>(const Place&, const Place&) = default;
};

// Control batches and compaction leave gaps between the runs. Only the newest runs are kept.
class LogSpans {
public:
    Offset start() const { return start_; }

    Offset end() const { return end_; }  // exclusive

    // Keeps what is known about the records between the two offsets.
    void open(Offset start, Offset end);

    void append(Offset base, Offset last, LeaderEpoch epoch);
    void truncate(Offset end);
    void move_start(Offset start);
    void remove(Offset first, Offset last);

    // Removes those offsets from `first` on that are gaps in the other log.
    void copy_gaps(const LogSpans& other, Offset first);

    // True if the log ends before the record, or has another one at its offset. A record that
    // retention or compaction has removed does not count.
    bool lacks(Place place) const;

    // Returns the last `count` records in [from, upto), ascending.
    std::vector<Place> newest(Offset from, Offset upto, std::size_t count) const;

private:
    struct Span {
        Offset base;
        Offset last;  // inclusive
        LeaderEpoch epoch;
    };

    void forget_oldest();

    std::vector<Span> spans_;  // ascending
    Offset start_;
    Offset end_;
};

}  // namespace glasslog::gui::pace
