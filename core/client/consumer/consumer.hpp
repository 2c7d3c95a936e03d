#pragma once

// Consumer of assigned partitions: fetches with long polls, verifies and decompresses batches.

#include "core/base/expected.hpp"
#include "core/client/client_error.hpp"
#include "core/client/cluster.hpp"
#include "core/client/records.hpp"
#include "core/protocol/isolation_level.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::client {

// auto.offset.reset: what to do when the position is not in the log, or of a deleted topic.
enum class OutOfRange : std::uint8_t { earliest, latest, fail };

// isolation.level. read_committed: without aborted records, and only up to the last stable offset.
using Isolation = protocol::IsolationLevel;

struct ConsumerConfig {
    OutOfRange out_of_range = OutOfRange::earliest;
    Isolation isolation = Isolation::read_uncommitted;
    Duration fetch_wait_max = Duration::milliseconds(500);
    std::int32_t fetch_bytes_min = 1;
    std::int32_t fetch_bytes_max = 50 * 1024 * 1024;
    std::int32_t partition_fetch_bytes_max = 1024 * 1024;
    std::size_t batch_bytes_max = 256 * 1024 * 1024;  // for one batch, decompressed

    // Sends leader epochs, so that a leader can tell that its log lacks records which the consumer
    // has read. The position then goes back to where the logs differ, or poll() fails with
    // OutOfRange::fail. It needs Fetch version 12. Sources: KIP-320, KIP-595.
    bool detects_truncation = false;
};

struct Earliest {};

struct Latest {};

// Where to start: an offset, an end of the log, or the first record at or after a time.
using StartAt = std::variant<Offset, Earliest, Latest, WallTime>;

struct Assignment {
    TopicPartition partition;
    StartAt start;

    // The leader epoch of the record before `start`, if known. A leader of an older epoch may lack
    // that record, so its OFFSET_OUT_OF_RANGE resets the position only if no broker knows a later
    // leader. Without an epoch, every leader is doubted in this way. Source: KIP-320.
    LeaderEpoch leader_epoch = no_leader_epoch;
};

// The records from `first` to before `end` were read, and the leader has others or none there.
struct Truncation {
    Offset first;
    Offset end;

    friend bool operator==(const Truncation&, const Truncation&) = default;
};

struct ConsumerCounters {
    std::uint64_t record_count = 0;
    std::uint64_t fetch_count = 0;
    std::uint64_t received_bytes = 0;  // the size of the fetched batches
    std::uint64_t reset_count = 0;     // positions moved because they were out of range
    std::map<TopicPartition, Truncation> last_truncations;
};

class Consumer {
public:
    Consumer(const runtime::Runtime& runtime,
             const ClusterConfig& cluster,
             const ConsumerConfig& config);
    ~Consumer();
    Consumer(const Consumer&) = delete;
    Consumer& operator=(const Consumer&) = delete;

    // Replaces the assignment, and starts fetching.
    void assign(std::vector<Assignment> assignments);

    // Change one partition of the assignment, and discard the records that were fetched for it.
    void add(const Assignment& assignment);
    void remove(const TopicPartition& partition);

    // This overload names the topic to which the start offset belongs, unless the id is zero. In
    // another topic of that name, the offset counts as out of range.
    void add(const Assignment& assignment, const Uuid& topic_id);

    // Returns up to `records_max` records as soon as records are available, or no records after
    // `timeout`. Records of one partition are in order. One poll at a time. Retries after retriable
    // errors. Other errors are returned, for example out_of_range with OutOfRange::fail.
    void poll(std::size_t records_max,
              Duration timeout,
              ClientDone<std::vector<ConsumedRecord>> done);

    // Ends the waiting poll, if any, without calling its callback.
    void cancel_poll();

    // Offset of the next record that poll() returns; empty until the start offset is known.
    std::optional<Offset> position(const TopicPartition& partition) const;

    // Returns the leader epoch of the last record or marker that poll() has passed, or else that of
    // the Assignment.
    LeaderEpoch leader_epoch(const TopicPartition& partition) const;

    // Returns the id of the topic to which an offset belongs: the position, or one among the
    // records that poll() has returned last. It is zero unless add() or a Fetch has named that
    // topic by its id.
    Uuid topic_id(const TopicPartition& partition, Offset offset) const;

    // From the last Fetch response.
    std::optional<Offset> high_watermark(const TopicPartition& partition) const;
    std::optional<Offset> last_stable_offset(const TopicPartition& partition) const;

    // Returns Cluster::outage_of() for the first assigned partition that has an outage. poll() does
    // not report outages; it only retries.
    std::optional<std::string> outage() const;

    // Returns KAFKA_STORAGE_ERROR for the first assigned partition whose last Fetch got it. poll()
    // retries this error without a limit.
    std::optional<ClientError> storage_error() const;

    // The last error of a Fetch, even if a retry has succeeded.
    const std::optional<ClientError>& last_refusal() const;

    void seek(const TopicPartition& partition, StartAt start);

    const ConsumerCounters& counters() const;
    Cluster& cluster();

private:
    class Fetcher;
    std::unique_ptr<Fetcher> fetcher_;
};

}  // namespace glasslog::client
