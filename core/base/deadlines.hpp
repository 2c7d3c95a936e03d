#pragma once

// Deadlines<Key>: at most one deadline for each key. Every operation takes O(log n).

#include "core/base/time.hpp"

#include <map>
#include <optional>
#include <set>
#include <utility>

namespace glasslog {

template <typename Key, typename Time = Instant>
class Deadlines {
public:
    // Replaces an earlier deadline of the key.
    void set(const Key& key, Time when) {
        cancel(key);
        by_key_.emplace(key, when);
        by_time_.emplace(when, key);
    }

    void set_if_absent(const Key& key, Time when) {
        if (!contains(key)) set(key, when);
    }

    void set_if_earlier(const Key& key, Time when) {
        const auto found = by_key_.find(key);
        if (found == by_key_.end() || when < found->second) set(key, when);
    }

    void cancel(const Key& key) {
        const auto found = by_key_.find(key);
        if (found == by_key_.end()) return;
        by_time_.erase({found->second, key});
        by_key_.erase(found);
    }

    // Removes and returns the key with the earliest deadline, if that is not after `now`.
    std::optional<Key> take_due(Time now) {
        if (!has_due(now)) return std::nullopt;
        Key key = by_time_.begin()->second;
        cancel(key);
        return key;
    }

    bool has_due(Time now) const { return !empty() && by_time_.begin()->first <= now; }

    bool empty() const { return by_key_.empty(); }

    bool contains(const Key& key) const { return by_key_.contains(key); }

    Time next() const { return empty() ? Time::never() : by_time_.begin()->first; }

private:
    std::map<Key, Time> by_key_;
    std::set<std::pair<Time, Key>> by_time_;
};

}  // namespace glasslog
