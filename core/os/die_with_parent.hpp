#pragma once

#include <csignal>
#include <sys/prctl.h>
#include <unistd.h>

namespace glasslog::os {

// Kills this process when the thread that has forked it ends, and at once if its process has ended
// already. `parent` is the result of getpid() before the fork. Safe between fork(2) and exec(2).
inline void die_with_parent(pid_t parent) {
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    // No signal comes for a parent that ended before this call, so the orphan would stay forever.
    if (::getppid() != parent) ::kill(::getpid(), SIGKILL);
}

}  // namespace glasslog::os
