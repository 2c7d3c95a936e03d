#pragma once

// Messages between the reactors of one OsNode.

#include "core/os/reactor/os_executor.hpp"
#include "core/runtime/mailbox.hpp"

#include <vector>

namespace glasslog::os {

// Sends the messages of one reactor.
class OsMailbox final : public runtime::Mailbox {
public:
    // `executors` has those of all reactors, in order. This reactor's index is `sender`.
    OsMailbox(ReactorId sender, std::vector<OsExecutor*> executors);

    bool post_to(ReactorId receiver, runtime::Task&& message) override;

private:
    ReactorId sender_;
    std::vector<OsExecutor*> executors_;
};

}  // namespace glasslog::os
