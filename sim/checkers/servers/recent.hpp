#pragma once

// Recent: the values that something in a server has had while a request was open.
//
// A server decides a response at an unknown moment between the arrival of the request and the
// departure of the response. So a response is right if it fits any value of that time.

#include <algorithm>
#include <cstdint>
#include <set>
#include <span>
#include <utility>
#include <vector>

namespace glasslog::sim::servers {

// Ticks number the arrivals and the changes in one process. Times cannot, because they repeat.
using Tick = std::uint64_t;

class Ticks {
public:
    Tick next() { return ++last_; }

    // A request is open from its arrival until its response, or the end of its connection.
    Tick open_request() { return *open_.insert(next()).first; }

    void close_request(Tick arrival) { open_.erase(arrival); }

    // No check asks about an earlier tick.
    Tick oldest_open() const { return open_.empty() ? last_ : *open_.begin(); }

private:
    Tick last_ = 0;
    std::set<Tick> open_;
};

// It begins with the value T().
template <typename T>
class Recent {
public:
    struct Entry {
        Tick from = 0;
        T value = {};
    };

    void set(Tick at, T value, const Ticks& ticks) {
        if (entries_.size() >= trim_at_) trim(ticks.oldest_open());
        entries_.push_back({at, std::move(value)});
    }

    const T& last() const { return entries_.back().value; }

    // Returns the values from `tick` on, oldest first. It is empty if some are forgotten.
    std::span<const Entry> since(Tick tick) const {
        const auto later = std::ranges::upper_bound(entries_, tick, {}, &Entry::from);
        if (later == entries_.begin()) return {};
        return {later - 1, entries_.end()};
    }

    // True if a value from `tick` on passes the test, or if a forgotten one might.
    template <typename Test>
    bool ever(Tick tick, const Test& test) const {
        const std::span<const Entry> all = since(tick);
        for (std::size_t i = all.size(); i > 0; --i) {
            if (test(all[i - 1].value)) return true;
        }
        return all.empty();
    }

    // True if all values from `tick` on are known, and pass the test.
    template <typename Test>
    bool always(Tick tick, const Test& test) const {
        return !ever(tick, [&test](const T& value) { return !test(value); });
    }

private:
    void trim(Tick needed_from) {
        constexpr std::size_t count_max = 1024;
        const std::size_t needed = since(needed_from).size();
        const std::size_t kept = std::min(needed == 0 ? entries_.size() : needed, count_max);
        entries_.erase(entries_.begin(), entries_.end() - static_cast<std::ptrdiff_t>(kept));
        trim_at_ = 2 * kept + 4;
    }

    std::vector<Entry> entries_ = std::vector<Entry>(1);
    std::size_t trim_at_ = 4;
};

}  // namespace glasslog::sim::servers
