#pragma once

// The switches that yardstick.py puts into a scratch copy of the sources. MUTANT in the environment
// is the id of the one that is on. If MUTANT_NOTES names a file, each switch appends a line when
// the process first reaches it, and one when it would first have decided otherwise.

#include <cstdint>
#include <cstdlib>
#include <fcntl.h>
#include <string>
#include <type_traits>
#include <unistd.h>

namespace mutant {

inline std::uint64_t chosen() {
    static const char* const text = std::getenv("MUTANT");
    static const std::uint64_t id = text == nullptr ? 0 : std::stoull(text);
    return id;
}

inline void write_note(std::uint64_t id, bool is_infected) {
    const char* const path = std::getenv("MUTANT_NOTES");
    if (path == nullptr) return;
    const std::string line = std::to_string(id) + (is_infected ? " infected\n" : " reached\n");
    const int file = ::open(path, O_WRONLY | O_APPEND);
    if (::write(file, line.data(), line.size()) < 0) std::abort();
    ::close(file);
}

template <std::uint64_t id, bool is_infected>
bool is_on_and_noted() {
    static const bool is_on = (write_note(id, is_infected), chosen() == id);
    return is_on;
}

// Chooses between two statements.
template <std::uint64_t id>
constexpr bool is_on() {
    return !std::is_constant_evaluated() && is_on_and_noted<id, true>();
}

// Chooses between the values of two conditions.
template <std::uint64_t id>
constexpr bool choose(bool original, bool planted) {
    if (original != planted) return is_on<id>() ? planted : original;
    if (!std::is_constant_evaluated()) is_on_and_noted<id, false>();
    return original;
}

}  // namespace mutant
