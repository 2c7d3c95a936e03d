#pragma once

// M2 "epoch-offset-unique": epoch and offset identify one record, even if the leader crashes.
// Checked when a batch is sent, because a sent batch may be lost from the leader's own disk
// (KAFKA-10527).

#include "sim/properties/batch_table.hpp"
#include "sim/properties/logged_batch.hpp"

#include <fmt/format.h>

#include <optional>
#include <string>

namespace glasslog::sim {

class EpochOffsetUnique {
public:
    std::optional<std::string> see_sent(NodeId node, const LoggedBatch& batch) {
        if (digests_.at_or(batch.epoch, batch.base, batch.digest) == batch.digest)
            return std::nullopt;
        return fmt::format(
            "node {} sends a batch of epoch {} at {} that differs from the batch sent before",
            node,
            batch.epoch,
            batch.base);
    }

private:
    BatchTable digests_;
};

}  // namespace glasslog::sim
