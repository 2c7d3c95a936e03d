#pragma once

// Reads a topic as a member of a share group, for `glasslog consume --share`.

#include "cli/client/consume/reading.hpp"

namespace glasslog::cli {

struct ShareFlags {
    std::optional<std::string> group;
    std::optional<std::string> acknowledge;  // accept, release or reject
};

// --share and the options that depend on it.
void add_share_flags(CLI::App& command, ShareFlags& flags);

// Receives the records of one poll, and the delivery count of each. Returns false to stop with a
// failure.
using SharedSink = std::function<bool(const std::vector<client::ConsumedRecord>&,
                                      const std::vector<std::int16_t>&)>;

// Like read_records(). Records are acknowledged after the sink has taken them.
ExitCode work_on_records(const ReadFlags& flags, const ShareFlags& share, const SharedSink& sink);

}  // namespace glasslog::cli
