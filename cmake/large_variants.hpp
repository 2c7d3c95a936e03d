#pragma once

// Part of the precompiled headers of the tests and the demo. The copies of these large variants
// take seconds to instantiate, which would otherwise happen in every object.

#include "core/protocol/metadata_record.hpp"
#include "sim/run/run.hpp"

#include <utility>

namespace glasslog::precompiled {

template <typename T>
void copy_and_move(T& value) {
    T copy = value;
    value = copy;
    T moved = std::move(copy);
    value = std::move(moved);
}

inline void instantiate(sim::Scenario& scenario, protocol::MetadataRecord& record) {
    copy_and_move(scenario);
    copy_and_move(record);
}

}  // namespace glasslog::precompiled
