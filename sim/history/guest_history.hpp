#pragma once

// GuestHistory: what the guests of a run have printed, written, fetched and committed. All of it is
// seen from outside, on their output and their connections, so it works with any client library.

#include "core/base/time.hpp"
#include "core/client/records.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <tuple>
#include <vector>

namespace glasslog::sim {

using client::TopicPartition;

// The records of guests carry no numbers, so their content identifies them. The hashes are those of
// hash_of() and hash_with_header().
struct RecordContent {
    std::string topic;
    std::uint64_t key_hash = 0;
    std::uint64_t value_hash = 0;
    std::uint64_t headers_hash = 0;

    friend auto operator<=>(const RecordContent&, const RecordContent&) = default;
};

// What lets a leader recognize a retry (KIP-98). Each partition has its own numbers. All are -1
// without idempotence.
struct RecordSequence {
    ProducerId producer = no_producer_id;
    ProducerEpoch epoch = no_producer_epoch;
    Sequence number = no_sequence;

    bool is_idempotent() const { return producer != no_producer_id; }

    friend auto operator<=>(const RecordSequence&, const RecordSequence&) = default;
};

// One record in one Produce request.
struct RecordAttempt {
    RecordContent content;
    PartitionIndex partition;
    RecordSequence sequence;
    std::int64_t timestamp_ms = 0;
    bool waits_for_commit = true;  // acks=all
    Instant sent_at;
};

// A record that an application has written, with the first and the last attempt of its library.
struct GuestRecord {
    RecordAttempt first;
    RecordAttempt last;
    std::int64_t process = 0;  // the number of the guest's start
    std::int64_t retry_count = 0;
    std::int64_t restamped_count = 0;  // those retries that had a new timestamp
    bool is_acked = false;
    Offset offset = no_offset;

    // Its last attempt has failed, and this later record with the same content may stand for it:
    // one in another partition, or of another producer.
    std::optional<std::size_t> successor = {};

    TopicPartition partition() const { return {last.content.topic, last.partition}; }
};

struct FetchedRecord {
    Offset offset;
    std::uint64_t value_hash = 0;
    Instant at;
};

// What a guest has fetched from one partition, in all its processes.
struct GuestReading {
    Offset start{INT64_MAX};           // the lowest offset that it has asked for
    Offset position = no_offset;       // the last one that its present process has asked for
    std::map<Offset, Offset> ranges;   // from the first offset of a response to its end
    std::map<Offset, Offset> skipped;  // from a position to the later start of its response
    std::vector<FetchedRecord> records;
};

enum class AttemptSort : std::uint8_t {
    first,
    same_sequence,  // a retry that the leader must recognize
    repetition,     // a retry that the leader takes for a new record
};

struct AttemptResult {
    std::size_t number = 0;  // in GuestActivity::records
    AttemptSort sort = AttemptSort::first;
};

// A process that has ended by itself, with an error or a signal.
struct GuestFailure {
    std::int64_t process = 0;
    Instant at;
    Duration lifetime;
    int code = 0;
    int signal = 0;
    std::size_t first_line = 0;  // its output in GuestActivity::lines
    std::size_t line_count = 0;
};

// Everything about one guest.
class GuestActivity {
public:
    void begin_process(Instant now);

    // The process has ended by itself.
    void end_process(Instant now, int code, int signal);

    // Returns those of `failures` that are not before this time.
    std::span<const GuestFailure> failures_since(Instant time) const;

    // An attempt is a retry if its producer has sent this content to this partition before, either
    // with this sequence number, or in a request that has failed. A new process does not know what
    // the last has sent, so its records are new.
    AttemptResult send(const RecordAttempt& attempt);

    // The request of the record has ended without an acknowledgement.
    void doubt(std::size_t number);

    // Returns false if the record has been acknowledged before.
    bool acknowledge(std::size_t number, Offset offset);

    void print(std::string line);

    // Counts the lines that contain the text.
    std::int64_t printed(const std::string& text) const;

    bool is_reader() const { return !groups.empty() || !readings.empty() || reads_queue; }

    std::int64_t process_count = 0;
    bool is_over = false;  // it has done its work or is dismissed, so no fault starts it again
    Instant active_at;     // when it has last printed, written, received or committed something new
    std::optional<int> own_exit_code;  // if its last process has ended by itself, without a signal
    Instant started_at;
    std::vector<GuestFailure>
        failures;  // since it has last exited with 0, or committed new offsets
    std::vector<std::string> lines;
    std::size_t first_line_of_process = 0;
    std::vector<GuestRecord> records;
    std::map<TopicPartition, GuestReading> readings;
    std::set<std::string> groups;  // those that it has joined, or committed to
    bool reads_queue = false;      // it has joined a share group
    std::set<std::string> wanted_topics;
    std::set<std::string> created_topics;
    std::map<std::int16_t, std::int64_t> request_counts;  // by API key

private:
    struct Search {
        std::size_t line_count = 0;
        std::int64_t match_count = 0;
    };

    std::optional<std::size_t> find_doubtful(const RecordAttempt& attempt) const;
    void name_successor(std::size_t number);

    std::map<std::tuple<PartitionIndex, RecordSequence, RecordContent>, std::size_t> sequenced_;
    std::set<std::pair<RecordContent, std::size_t>> doubtful_;
    mutable std::map<std::string, Search> searches_;  // a condition asks after every event
};

// The commits of guests for one partition that a coordinator has accepted.
struct GuestCommits {
    Offset first = no_offset;
    Offset highest = no_offset;
    Offset highest_final = no_offset;  // without those of transactions that are not known to commit
};

struct GuestHistory {
    // Returns the guest and the number of the newest record with this content, for the stage.
    std::optional<std::pair<std::string, std::int64_t>> writer_of(const RecordContent& content,
                                                                  std::int64_t timestamp_ms) const;

    bool are_declared = false;                    // the scenario has guests
    std::map<std::string, GuestActivity> guests;  // those that have started
    std::set<std::string> joined_groups;  // In any other group, guests choose their partitions.
    std::map<std::string, std::map<TopicPartition, GuestCommits>> commits;  // by group
};

}  // namespace glasslog::sim
