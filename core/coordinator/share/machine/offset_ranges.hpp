#pragma once

// OffsetRanges<Value>: a value for some offsets of a partition. Consecutive offsets with equal
// values are stored once, so the cost depends on the number of ranges, not of offsets.

#include "core/base/ids.hpp"

#include <algorithm>
#include <map>
#include <vector>

namespace glasslog::coordinator::share {

// The closed range [first, last]. `last` must be less than INT64_MAX.
struct OffsetRange {
    Offset first;
    Offset last;

    std::int64_t count() const { return last - first + 1; }

    friend bool operator==(const OffsetRange&, const OffsetRange&) = default;
};

inline constexpr OffsetRange all_offsets{Offset(0), Offset(INT64_MAX - 1)};

template <typename Value>
class OffsetRanges {
public:
    struct Piece {
        OffsetRange range;
        Value value;

        friend bool operator==(const Piece&, const Piece&) = default;
    };

    void set(OffsetRange range, Value value) {
        erase(range);
        auto next = pieces_.lower_bound(range.first);
        if (next != pieces_.begin()) {
            const Piece& before = std::prev(next)->second;
            if (before.range.last + 1 == range.first && before.value == value) {
                range.first = before.range.first;
                pieces_.erase(std::prev(next));
            }
        }
        if (next != pieces_.end() && next->second.range.first == range.last + 1 &&
            next->second.value == value) {
            range.last = next->second.range.last;
            pieces_.erase(next);
        }
        pieces_.emplace(range.last, Piece{range, std::move(value)});
    }

    void erase(const OffsetRange& range) {
        auto next = pieces_.lower_bound(range.first);
        while (next != pieces_.end() && next->second.range.first <= range.last) {
            const auto [was, value] = std::move(next->second);
            next = pieces_.erase(next);
            if (was.first < range.first)
                pieces_.emplace(range.first - 1, Piece{{was.first, range.first - 1}, value});
            if (was.last > range.last)
                pieces_.emplace(was.last, Piece{{range.last + 1, was.last}, value});
        }
    }

    void erase_below(Offset end) {
        if (end > Offset(0)) erase({Offset(0), end - 1});
    }

    // Returns copies of the pieces that overlap `range`, cut to it, in order.
    std::vector<Piece> within(const OffsetRange& range) const {
        std::vector<Piece> found;
        for (auto next = pieces_.lower_bound(range.first); next != pieces_.end(); ++next) {
            const auto& [own, value] = next->second;
            if (own.first > range.last) break;
            found.push_back(
                {{std::max(own.first, range.first), std::min(own.last, range.last)}, value});
        }
        return found;
    }

    // The key of a piece is its last offset.
    const std::map<Offset, Piece>& pieces() const { return pieces_; }

    friend bool operator==(const OffsetRanges&, const OffsetRanges&) = default;

private:
    std::map<Offset, Piece> pieces_;
};

}  // namespace glasslog::coordinator::share
