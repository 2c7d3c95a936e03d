#pragma once

// Every write of a controller is a multi that begins with a check of the version of
// /controller_epoch. After the next election ZooKeeper rejects all of them (KAFKA-6082).

#include "core/zookeeper_mode/election.hpp"
#include "core/zookeeper_mode/plan.hpp"

namespace glasslog::zookeeper::kafka {

// fenced: there was another election. failed: some of the writes may have been executed.
enum class WriteOutcome : std::uint8_t { written, fenced, failed };

// problem: for the log, if the outcome is `failed`.
struct WriteResult {
    WriteOutcome outcome = WriteOutcome::written;
    std::string problem;
};

// Packs the writes into few multis, and sends all of them without waiting for a reply.
void write_fenced(BrokerSession& session,
                  const Mandate& mandate,
                  WriteRule rule,
                  std::vector<Write> writes,
                  UniqueFunction<void(WriteResult)> done);

}  // namespace glasslog::zookeeper::kafka
