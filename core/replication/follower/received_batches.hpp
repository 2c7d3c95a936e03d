#pragma once

// The batches in a response to a follower's Fetch, before they are appended to its log.

#include "core/base/bytes.hpp"
#include "core/base/expected.hpp"
#include "core/log/batch_facts.hpp"

#include <string>
#include <vector>

namespace glasslog::replication {

struct ReceivedBatches {
    Bytes bytes;  // all batches that `facts` describes
    std::vector<log::BatchFacts> facts;
};

// Apache Kafka's leaders may cut off the last batch at the limit of the response: it is left out,
// and the next Fetch returns it. The error names the first batch that is corrupt.
Expected<ReceivedBatches, std::string> received_batches(const Bytes& records, WallTime now);

}  // namespace glasslog::replication
