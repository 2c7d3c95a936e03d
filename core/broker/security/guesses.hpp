#pragma once

// Guesses: counts wrong passwords, and computes how long the verdict on the next one waits. It
// waits also if the password is right, or else the lack of a quick response would reveal a failure.
// Nobody is locked out: the delay is at most 3.2 s.
//
// Failures count for the address and for the user, and one is forgiven every 10 s. A user who has
// logged in from an address is delayed there only by failures with both. The memory is bounded,
// because addresses and users share counters by their hashes.

#include "core/base/time.hpp"

#include <cstdint>
#include <map>
#include <string_view>

namespace glasslog::broker {

struct Guess {
    std::string_view host;
    std::string_view user;
    bool is_right = false;
};

class Guesses {
public:
    // key: random, so that nobody can choose a name that shares the counter of another.
    explicit Guesses(std::uint64_t key) : key_(key) {}

    // Counts the guess, and returns the delay that the earlier ones cause.
    Duration add(const Guess& guess, Instant now);

    // The client has waited for the verdict on a right password. Before that, a change of the delay
    // would reveal the verdict on another connection.
    void confirm(std::string_view host, std::string_view user);

private:
    // A counter is the time at which all its failures are forgiven.
    using Counters = std::map<std::uint64_t, Instant>;

    std::uint64_t pair_of(std::string_view host, std::string_view user) const;

    std::uint64_t key_;
    Counters hosts_;
    Counters users_;
    Counters known_;  // pairs of address and user with a right password
};

}  // namespace glasslog::broker
