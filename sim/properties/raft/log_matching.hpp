#pragma once

// R3 "log-matching": if two logs have a batch with the same epoch and offset, both logs are equal
// up to and including this batch. Incremental: stores a hash of the log for each batch that a
// leader writes, and compares it when a follower copies the batch.

#include "sim/properties/batch_table.hpp"
#include "sim/properties/logged_batch.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

class LogMatching {
public:
    void see_written(const LoggedBatch& batch) {
        chains_.at_or(batch.epoch, batch.base, batch.chain) = batch.chain;
    }

    std::optional<std::string> see_copied(NodeId node, const LoggedBatch& batch) {
        if (chains_.at_or(batch.epoch, batch.base, batch.chain) == batch.chain) return std::nullopt;
        return fmt::format(
            "node {} has the batch of epoch {} at {}, but different records before it",
            node,
            batch.epoch,
            batch.base);
    }

private:
    BatchTable chains_;
};

}  // namespace glasslog::sim
