#pragma once

// Damage is a change of a file that no crash explains: a flipped bit, or a file that is missing,
// shortened, zeroed or outdated. See docs/explanation/damage.md.

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"
#include "core/runtime/disk.hpp"

#include <cstdint>
#include <functional>
#include <string>

namespace glasslog::storage {

// All but the first value are planted mistakes, for the simulator.
enum class IntegrityRule : std::uint8_t {
    checks,
    trusts_disk,  // nothing is verified but what may be torn, as in Apache Kafka
};

// Says what a log lacks, in rising order of gravity.
enum class DamageExtent : std::uint8_t {
    index,         // nothing that it cannot rebuild from its batches
    batches,       // some batches of one segment; its end, epochs and producers are known
    perhaps_torn,  // all from a bad batch on, which was not known to be synced
    rest_of_log,   // all from a bad or missing batch on, which was synced
};

struct Damage {
    DamageExtent extent = DamageExtent::batches;
    Offset segment;  // the base offset of the damaged segment
    Offset offset;   // the first record that cannot be read
    // An incomplete log had synced the records below `end`, the last one in `last_epoch`.
    Offset end = no_offset;
    LeaderEpoch last_epoch = no_leader_epoch;
    std::string path = {};  // names the damaged file
    std::string reason = {};

    friend bool operator==(const Damage&, const Damage&) = default;
};

// Gets whole batches of the same log from another replica, beginning with the one that has the
// offset `from`. The log checks that they are the ones that it has lost; if they are not, it asks
// again with the next `attempt`, which should select another replica. An error ends the repair.
using BatchSource =
    std::function<void(Offset from, std::uint32_t attempt, runtime::IoDone<Bytes> done)>;

// The result of one step of the scrubber. `next` is no_offset at the end of the log.
struct Scrubbed {
    Offset next = no_offset;
    std::uint64_t bytes = 0;
};

}  // namespace glasslog::storage
