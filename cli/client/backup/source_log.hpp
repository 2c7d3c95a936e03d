#pragma once

// Reads the logs of the cluster that is backed up.

#include "cli/client/backup/cut.hpp"
#include "cli/client/backup/job.hpp"

#include <deque>

namespace glasslog::cli::backup {

// How far a log is read.
struct Cursor {
    TopicPartition at;
    Uuid topic_id;  // with it, a Fetch cannot read a new topic of the same name
    Offset next;
    LeaderEpoch epoch = no_leader_epoch;  // The batch before `next` has it.
};

// A marker and a batch that read_committed skips have no records.
using BatchSink = std::function<Result<>(const log::BatchFacts& batch,
                                         const std::deque<client::ConsumedRecord>& records)>;

Unexpected<std::string> truncated_log(const TopicPartition& at);

// Waits for open transactions. Where compaction has removed records, it moves `end` on to the last
// stable offset. OFFSET_OUT_OF_RANGE: retention has passed the cursor.
Result<> read_stable(Job& job, Cursor& cursor, Offset& end, const BatchSink& sink);

// Reads open and aborted transactions, too. Fails with a retriable error if compaction or retention
// has removed records.
Result<> read_tail(Job& job, Cursor& cursor, Offset end, const BatchSink& sink);

// Opens windows until `cut` is settled, or for at most `wait`. Returns the ends of the last one.
Result<LogOffsets> find_cut(Job& job, std::vector<Cursor> tails, Duration wait, Cut& cut);

}  // namespace glasslog::cli::backup
