#include "core/replication/follower/received_batches.hpp"

#include "core/protocol/batch/record_batch.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::replication {

Expected<ReceivedBatches, std::string> received_batches(const Bytes& records, WallTime now) {
    ReceivedBatches received;
    ByteView rest = records.view();
    while (!rest.empty()) {
        const auto batch = protocol::BatchView::read(rest);
        const bool is_cut_off = !batch && batch.error() == protocol::BatchFault::incomplete;
        if (is_cut_off && !received.facts.empty()) break;
        if (!batch) return Unexpected{std::string("a batch is incomplete, or not of magic 2")};
        auto facts = log::read_facts(rest);
        if (!facts) return Unexpected{facts.error().text()};
        // A batch that was damaged on the leader's disk or on the way must not be copied. The
        // leader would count it as a good copy, and after a crash recovery would cut the log there,
        // with all committed records behind it. The test `RefuseABatchWithAWrongCrc` checks it.
        if (!batch->is_crc_right()) {
            return Unexpected{fmt::format("the batch at {} has a wrong CRC", facts->base_offset)};
        }
        facts->appended_at = now;
        rest = rest.subspan(batch->size());
        received.facts.push_back(*std::move(facts));
    }
    received.bytes = records.slice(0, records.size() - rest.size());
    return received;
}

}  // namespace glasslog::replication
