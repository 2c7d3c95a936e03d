#pragma once

// Remover removes the renamed files of deleted segments after file.delete.delay.ms.

#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/job.hpp"

#include <deque>
#include <span>
#include <string>

namespace glasslog::storage {

class Remover {
public:
    // Both arguments must outlive it.
    Remover(const runtime::Runtime& runtime, const std::string& directory)
        : runtime_(runtime), directory_(directory), runner_(runtime.executor, runtime.disk) {}

    void remove_after(Duration delay, std::span<const Offset> bases);

    void remove_now();

    // The files that are left are removed when the log is opened.
    void cancel() { timer_.cancel(); }

private:
    struct Removal {
        Instant at;
        Offset base;
    };

    void arm();
    void remove_due();

    const runtime::Runtime& runtime_;
    const std::string& directory_;
    std::deque<Removal> removals_;
    runtime::Timer timer_;
    JobRunner runner_;
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
