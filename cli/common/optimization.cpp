#include "cli/common/optimization.hpp"

namespace glasslog::cli {

// This library has the flags of the broker. Those that parse options can have other flags.
std::optional<std::string> optimization_warning() {
#ifdef __OPTIMIZE__
    return std::nullopt;
#else
    return "this build is not optimized, so it is several times slower; "
           "./run build makes the fast one";
#endif
}

std::string version_text(const std::string& version) {
    const auto warning = optimization_warning();
    return "glasslog " + version + (warning ? "\n" + *warning : "");
}

}  // namespace glasslog::cli
