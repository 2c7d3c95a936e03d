#pragma once

// The core of delta debugging (Zeller and Hildebrandt 2002): removes parts of a list while the
// rest still has a property, for example that it makes a run fail.

#include <algorithm>
#include <cstddef>

namespace glasslog::sim {

// Removes chunks, first half of the list, then smaller ones down to single items, until no single
// item can be removed. count(): the present number of items. drop(begin, count): removes these if
// the rest keeps the property, and returns true. Returns true if anything was removed.
template <typename Count, typename Drop>
bool drop_chunks(Count count, Drop drop) {
    bool has_dropped = false;
    for (std::size_t size = std::max<std::size_t>(count() / 2, 1);;) {
        bool has_dropped_one = false;
        for (std::size_t end = count(); end > 0;) {
            const std::size_t begin = end > size ? end - size : 0;
            has_dropped_one |= drop(begin, end - begin);
            end = std::min(begin, count());
        }
        has_dropped |= has_dropped_one;
        if (size == 1 && !has_dropped_one) return has_dropped;
        if (size > 1) size /= 2;
    }
}

}  // namespace glasslog::sim
