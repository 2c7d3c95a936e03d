#pragma once

// WorkerLoad: what follows `share` in the line `load W consume TOPIC share GROUP …`.

#include "core/base/time.hpp"
#include "sim/language/ecosystem_loads.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <string>

namespace glasslog::sim {

// auto.offset.reset, or share.auto.offset.reset
enum class OffsetReset : std::uint8_t { earliest, latest };

constexpr auto spellings(OffsetReset) {
    return std::array{"earliest", "latest"};
}

// An application in a share group: it polls, works on the records one by one, and acknowledges
// each. It releases the records on which its work fails.
struct WorkerLoad {
    std::string group;
    OffsetReset from = OffsetReset::earliest;
    std::int64_t poll_records_max = 1;
    Duration work;                       // for each record
    std::optional<std::int64_t> poison;  // the offset at which the work always fails
    std::int64_t fail_every = 0;         // each such delivery fails; 0: none
    std::int64_t reject_every = 0;       // each such delivery is rejected; 0: none
    std::optional<Duration> renew_every;
    std::string dead_letters;  // their topic; empty: none
    Duration request_timeout = Duration::seconds(30);
    bool starts_later = false;  // by a `restart` step
    SchemaUse schema = {};
};

}  // namespace glasslog::sim
