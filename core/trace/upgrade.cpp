#include "core/trace/upgrade.hpp"

#include "core/trace/kinds.hpp"

namespace glasslog::trace {
namespace {

// Each kind that has gained fields has a function `void upgrade(kinds::Kind&)` here, and is listed
// in upgrade_old_event(). It recognizes an old event by a tagged field that is absent. The text
// comes from a file, so it may be anything.

template <typename... Kinds>
void upgrade_one_of([[maybe_unused]] std::uint16_t number, [[maybe_unused]] void* fields) {
    ((number == Kinds::kind.number ? upgrade(*static_cast<Kinds*>(fields)) : void()), ...);
}

}  // namespace

void upgrade_old_event(std::uint16_t number, void* fields) {
    upgrade_one_of<>(number, fields);
}

}  // namespace glasslog::trace
