#pragma once

// What Apache Kafka 4.3.1 wrote for the topic "tiered": the segments 0-4, 5-9, 10-14 (an aborted
// transaction) and 15-22 (its marker first), then their deletion.

#include "core/protocol/batch/record_batch.hpp"
#include "core/replication/tiered/remote_log.hpp"
#include "tests/support/golden.hpp"

namespace glasslog::replication::test {

// The values of the 20 records in __remote_log_metadata.
inline std::vector<Bytes> kafka_values() {
    const Bytes log = support::golden("tiered/remote-log-metadata.log");
    std::vector<Bytes> values;
    ByteView rest = log.view();
    while (const auto batch = protocol::BatchView::read(rest)) {
        protocol::RecordIterator records(batch->record_bytes(), batch->record_count());
        while (records.next())
            values.push_back(Bytes::copy_of(*records.record().value));
        rest = rest.subspan(batch->size());
    }
    return values;
}

inline RemoteLog kafka_log(std::size_t record_count) {
    const std::vector<Bytes> values = kafka_values();
    RemoteLog log;
    for (std::size_t i = 0; i < record_count; ++i)
        log.replay(*decode_remote_record(values.at(i).view()));
    return log;
}

}  // namespace glasslog::replication::test
