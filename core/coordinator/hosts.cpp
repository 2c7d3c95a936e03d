#include "core/coordinator/hosts.hpp"

#include "core/runtime/rare_paths.hpp"

namespace glasslog::coordinator {

bool is_forced_busy(const runtime::Runtime& runtime) {
    return is_forced(runtime, runtime::RarePath::busy_coordinator);
}

}  // namespace glasslog::coordinator
