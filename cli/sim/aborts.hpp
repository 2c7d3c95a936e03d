#pragma once

// How a command of the simulator ends after a failed assertion.

namespace glasslog::cli {

// From now on, an abort ends this process with ExitCode::internal, which scripts can rely on. A
// forked worker still dies by the signal, so that its parent can report that.
void exit_on_abort();

}  // namespace glasslog::cli
