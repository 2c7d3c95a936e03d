#pragma once

// History: the requests and responses of each client, and the records in the logs at the end. It is
// stored outside of the simulated nodes, so crashes do not change it.

#include "core/base/uuid.hpp"
#include "core/client/records.hpp"
#include "sim/history/guest_history.hpp"
#include "sim/history/journal.hpp"
#include "sim/history/operator_history.hpp"
#include "sim/history/promises.hpp"
#include "sim/history/transaction_history.hpp"
#include "sim/specification/evidence.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace glasslog::client {
struct ClientError;
}

namespace glasslog::protocol {
struct RecordView;
}

namespace glasslog::sim {

using client::TopicPartition;

enum class Outcome : std::uint8_t { unknown, acked, failed };

// The settings of a producer that decide what it can rely on.
struct Delivery {
    bool has_response = true;      // false with acks=0
    bool waits_for_commit = true;  // acks=all
    bool is_idempotent = false;
    bool is_pipelined = false;  // several requests can be in flight
};

// One record that was passed to a producer. Its value identifies it: see record_value().
struct ProducedRecord {
    Outcome outcome = Outcome::unknown;
    TopicPartition partition;
    Offset offset = no_offset;  // as acked
    Instant sent_at = {};
    Delivery delivery = {};
    bool may_be_stored = true;  // false if its producer has reported that it has certainly failed
};

// The hash of the last value of each key, by the hash of the key. A tombstone removes its key.
using KeyTable = std::map<std::uint64_t, std::uint64_t>;

// Hashes a key or a value. Returns 0 if it is null.
std::uint64_t hash_of(const std::optional<Bytes>& bytes);
std::uint64_t hash_of_part(const std::optional<ByteView>& part);

// Returns 0 for a record without headers.
std::uint64_t hash_of_headers(const protocol::RecordView& record);

// Adds a header to the hash of the headers before it, which begins as 0.
std::uint64_t hash_with_header(std::uint64_t hash,
                               std::string_view key,
                               std::optional<ByteView> value);

RecordContent content_of(std::string topic, const protocol::RecordView& record);

// Numbers of records, by the hashes of their value and of their headers.
using ContentCounts = std::map<std::pair<std::uint64_t, std::uint64_t>, std::int64_t>;

// The records of one producer, by their number.
struct ProducerHistory {
    std::vector<ProducedRecord> records;
    std::int64_t acked = 0;
    std::int64_t failed = 0;
    std::vector<std::int64_t> starts;  // the first number of each process that ran
    Delivery delivery;                 // applies to its next records
};

struct SeenRecord {
    Offset offset;
    std::uint64_t value_hash = 0;
    Instant sent_at = {};
};

// The records that one consumer received, by partition. next: the offset after the last one.
struct ConsumerHistory {
    bool is_read_committed = false;
    bool fetches_by_name = false;  // one of its processes had no Fetch with topic ids (KIP-516)
    std::map<TopicPartition, std::vector<SeenRecord>> seen;
    std::map<TopicPartition, Offset> next;
    std::int64_t consumed = 0;
    std::map<TopicPartition, Offset> furthest;   // the highest `next` so far
    std::int64_t gaps = 0;                       // times that records were skipped
    std::int64_t repeats = 0;                    // records that were received again
    std::map<std::string, std::int64_t> newest;  // the highest number from each producer
    std::int64_t reordered = 0;       // new records that came after a later one of their producer
    std::optional<Evidence> misstep;  // "orders-0: received offset 17, expected 12"
    std::set<TopicPartition> rewinding;  // it has started again, and forgotten its positions here
    std::map<TopicPartition, KeyTable> tables;
    std::map<std::uint64_t, std::int32_t> numbers;  // the values of the tables that are numbers
};

// What a source or a job has stored for its next start.
struct Checkpoint {
    std::int64_t position = 0;                      // the next row, or the sum of `offsets`
    std::map<PartitionIndex, Offset> offsets = {};  // where a job continues
    std::map<std::string, std::int64_t> counts;     // a job's counts, by key
};

// A record that was in the log at the end.
struct AuditedRecord {
    Offset offset;
    std::uint64_t value_hash = 0;
    std::string producer;
    std::int64_t number = -1;
};

// The topics that one load requested, by number. The n-th is topic_name(load, n).
struct CreatorHistory {
    struct Asked {
        Outcome outcome = Outcome::unknown;
        Uuid id;  // from the response
    };

    std::vector<Asked> topics;
    std::int64_t acked = 0;
    std::int64_t failed = 0;
    std::int64_t lost = 0;  // acked, but unknown to a controller at the end
};

// Returns a name such as "a1-7".
std::string topic_name(const std::string& creator, std::int64_t number);

class History {
public:
    Journal& journal() { return journal_; }

    const Journal& journal() const { return journal_; }

    OperatorHistory& operations() { return operations_; }

    const OperatorHistory& operations() const { return operations_; }

    GuestHistory& guests() { return guests_; }

    const GuestHistory& guests() const { return guests_; }

    Promises& promises() { return promises_; }

    const Promises& promises() const { return promises_; }

    // Says why this acknowledged record may be missing in the log; see Promises::why_gone().
    std::optional<LossReason> why_gone(const std::string& producer, std::int64_t number) const;

    // The time at which the producer got the record, or the start of the run if it is unknown.
    Instant sent_at(const std::string& producer, std::int64_t number) const;

    // --- producers; a number counts from 0
    ProducerHistory& producer(const std::string& name) { return producers_[name]; }

    std::int64_t produced(const std::string& name);
    void set_key(const std::string& name, std::int64_t number, const client::NewRecord& record);
    void acked(const std::string& name, std::int64_t number, const client::RecordPlace& place);
    void failed(const std::string& name, std::int64_t number);
    void failed(const std::string& name, std::int64_t number, const client::ClientError& error);

    // An extension or a guest has passed the record to a producer. It may send equal ones.
    void sent_unnumbered(const client::NewRecord& record);
    void sent_unnumbered(const RecordContent& content);

    const std::map<std::string, ContentCounts>& unnumbered_by_topic() const { return unnumbered_; }

    // --- consumers
    ConsumerHistory& consumer(const std::string& name) { return consumers_[name]; }

    void consumed(const std::string& name, const client::ConsumedRecord& record);

    // Records a poll in the journal. consumed() and processed() already do this.
    void polled(const std::string& name,
                const client::ConsumedRecord& record,
                bool is_read_committed);
    void clear_table(const std::string& name);

    // The consumer has skipped markers and aborted records, up to `position`.
    void advanced(const std::string& name, const TopicPartition& partition, Offset position);

    // --- transactions
    TransactionHistory& transactions() { return transactions_; }

    const TransactionHistory& transactions() const { return transactions_; }

    // Any guest may turn out to use them.
    bool has_transactions() const {
        return !transactions_.clients().empty() || guests_.are_declared;
    }

    // A member of a group has received the record with read_committed.
    void received_committed(const std::string& name, const client::ConsumedRecord& record);

    // A member has received the record with read_committed, and processed it in its open
    // transaction.
    void processed(const std::string& name, const client::ConsumedRecord& record);

    // --- clients that create topics; a number counts from 0
    std::int64_t asked_topic(const std::string& name);
    void created_topic(const std::string& name, std::int64_t number, const Uuid& id);
    void failed_topic(const std::string& name, std::int64_t number);

    void lost_topic(const std::string& name) { ++creators_[name].lost; }

    // --- who changes voters or replicas: changes that were acknowledged
    void changed(const std::string& name);

    std::int64_t changes(const std::string& name) const;

    // --- who pipelines requests: reads that have succeeded behind a successful write
    struct PipelinedReads {
        std::int64_t count = 0;
        std::int64_t stale_count = 0;  // those that lack the record
    };

    void pipelined(const std::string& name, bool is_stale);
    PipelinedReads pipelined_reads(const std::string& name) const;

    // --- sources, jobs and registries
    void store(const std::string& name, Checkpoint checkpoint);
    Checkpoint stored(const std::string& name) const;
    void refused_schema(const std::string& name);
    std::int64_t refused_schemas(const std::string& name) const;

    const std::map<std::string, CreatorHistory>& creators() const { return creators_; }

    // --- the end
    void audited(const client::ConsumedRecord& record);

    // The audit has also received the record with read_committed. It reads in this way only if
    // there are transactions.
    void audited_visible(const client::ConsumedRecord& record);

    void audit_is_complete() { is_audited_ = true; }

    bool is_audited() const { return is_audited_; }

    const std::map<std::string, ProducerHistory>& producers() const { return producers_; }

    const std::map<std::string, ConsumerHistory>& consumers() const { return consumers_; }

    const std::map<TopicPartition, std::vector<AuditedRecord>>& log() const { return log_; }

    const std::map<TopicPartition, std::vector<AuditedRecord>>& visible_log() const {
        return visible_;
    }

    // The audited records that this consumer can receive.
    const std::vector<AuditedRecord>& log_for(const ConsumerHistory& consumer,
                                              const TopicPartition& partition) const;

    // Called after each change of a value that conditions can use.
    void on_change(UniqueFunction<void()> callback);

private:
    void notify();
    void move_consumer(const std::string& name,
                       const TopicPartition& partition,
                       Offset to,
                       Instant sent_at);

    std::map<std::string, ProducerHistory> producers_;
    std::map<std::string, ContentCounts> unnumbered_;
    std::map<std::string, ConsumerHistory> consumers_;
    std::map<std::string, CreatorHistory> creators_;
    std::map<std::string, std::int64_t> changes_;
    std::map<std::string, Checkpoint> checkpoints_;
    std::map<std::string, std::int64_t> refusals_;
    std::map<std::string, PipelinedReads> pipelined_;
    std::map<TopicPartition, std::vector<AuditedRecord>> log_;
    std::map<TopicPartition, std::vector<AuditedRecord>> visible_;
    TransactionHistory transactions_;
    Journal journal_;
    Promises promises_;
    OperatorHistory operations_;
    GuestHistory guests_;
    bool is_audited_ = false;
    UniqueFunction<void()> changed_;
};

// "p1/17 ", followed by letters up to `size`. Never shorter than the name.
Bytes record_value(const std::string& producer, std::int64_t number, std::size_t size);

// Identifies a record of a load. It is empty, with the number -1, for any other record.
struct RecordName {
    std::string producer;
    std::int64_t number = -1;
};

// Reads what record_value() has written.
RecordName record_name_in(std::string_view text);

// The records of one producer that are in the logs.
struct ProducerAudit {
    std::int64_t in_log = 0;
    std::int64_t lost = 0;          // acked, but not at that offset, and not deleted on purpose
    std::int64_t duplicated = 0;    // found more than once
    std::int64_t out_of_order = 0;  // found after a later one of the same partition and process

    // The records that were compared with their acknowledgements.
    std::int64_t compared = 0;

    // One example of each, without an excuse if there is such a one. They leave out the losses with
    // acks=0, and the duplicates without idempotence.
    std::optional<Evidence> loss;  // "record 17, acked at orders-0 offset 12"
    std::optional<Evidence> duplicate;
    std::optional<Evidence> disorder;
    std::optional<Evidence> stored_failure;  // a record that has certainly failed
};

ProducerAudit audit_producer(const History& history, const std::string& name);

}  // namespace glasslog::sim
