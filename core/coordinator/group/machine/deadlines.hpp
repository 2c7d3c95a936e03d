#pragma once

// Deadlines<Key>: at most one deadline for each key. Every operation takes O(log n).

#include "core/base/time.hpp"

#include <map>
#include <optional>
#include <set>
#include <utility>

namespace glasslog::coordinator {

template <typename Key>
class Deadlines {
public:
    // Replaces an earlier deadline of the key.
    void set(const Key& key, Instant when) {
        cancel(key);
        by_key_.emplace(key, when);
        by_time_.emplace(when, key);
    }

    void set_if_absent(const Key& key, Instant when) {
        if (!contains(key)) set(key, when);
    }

    void cancel(const Key& key) {
        const auto found = by_key_.find(key);
        if (found == by_key_.end()) return;
        by_time_.erase({found->second, key});
        by_key_.erase(found);
    }

    // Removes and returns the key with the earliest deadline, if that is not after `now`.
    std::optional<Key> take_due(Instant now) {
        if (next() > now) return std::nullopt;
        Key key = by_time_.begin()->second;
        cancel(key);
        return key;
    }

    bool contains(const Key& key) const { return by_key_.contains(key); }

    Instant next() const { return by_time_.empty() ? Instant::never() : by_time_.begin()->first; }

private:
    std::map<Key, Instant> by_key_;
    std::set<std::pair<Instant, Key>> by_time_;
};

}  // namespace glasslog::coordinator
