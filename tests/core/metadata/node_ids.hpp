#pragma once

#include "core/base/ids.hpp"

#include <initializer_list>
#include <vector>

namespace glasslog::metadata {

inline constexpr NodeId broker_1{1};
inline constexpr NodeId broker_2{2};
inline constexpr NodeId broker_3{3};

inline std::vector<NodeId> nodes(std::initializer_list<int> ids) {
    std::vector<NodeId> all;
    for (const int id : ids)
        all.emplace_back(id);
    return all;
}

}  // namespace glasslog::metadata
