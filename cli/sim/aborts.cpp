#include "cli/sim/aborts.hpp"

#include "cli/common/exit_code.hpp"

#include <csignal>
#include <pthread.h>
#include <unistd.h>

namespace glasslog::cli {

void exit_on_abort() {
    std::signal(SIGABRT, [](int) { ::_exit(static_cast<int>(ExitCode::internal)); });
    ::pthread_atfork(nullptr, nullptr, [] { std::signal(SIGABRT, SIG_DFL); });
}

}  // namespace glasslog::cli
