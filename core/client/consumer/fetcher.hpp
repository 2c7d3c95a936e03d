#pragma once

// Implementation of Consumer: positions of the assigned partitions, one Fetch request at a time to
// each leader, and fetched batches until poll() returns their records.

#include "core/client/consumer/consumer.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/runtime/gate.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::client {

// Fetched batches of one partition, decoded one at a time.
class FetchedBatches {
public:
    using Aborted = protocol::FetchResponse::AbortedTransaction;

    // A partial batch at the end is ignored, and so are the batches of `aborted`.
    FetchedBatches(Bytes bytes, std::vector<Aborted> aborted);

    // The offset after the last complete batch; empty without a complete batch.
    std::optional<Offset> next_offset() const;

    // The leader epoch of the last complete batch.
    LeaderEpoch last_epoch() const;

    // The batch that decode_next() takes next, before its checksum is verified.
    std::optional<protocol::BatchView> peek() const;

    // Decodes the next batch: appends its records from `position` on, and advances `position`.
    // Returns false at the end. Control batches have no records for the application.
    Expected<bool, ClientError> decode_next(const TopicPartition& partition,
                                            std::size_t bytes_max,
                                            Offset& position,
                                            std::deque<ConsumedRecord>& records);

private:
    bool is_skipped(const protocol::BatchView& batch);

    Bytes bytes_;
    std::size_t at_ = 0;
    std::vector<Aborted> aborted_;   // those still ahead; the next one is at the back
    std::set<ProducerId> aborting_;  // between the first batch of such a transaction and its marker
};

class Consumer::Fetcher {
public:
    Fetcher(const runtime::Runtime& runtime,
            const ClusterConfig& cluster,
            const ConsumerConfig& config);

    void assign(std::vector<Assignment> assignments);
    void add(const Assignment& assignment, const Uuid& topic_id = {});
    void remove(const TopicPartition& partition);
    void cancel_poll();
    void seek(const TopicPartition& partition, StartAt start);
    void poll(std::size_t records_max,
              Duration timeout,
              ClientDone<std::vector<ConsumedRecord>> done);

    std::optional<Offset> position(const TopicPartition& partition) const;
    LeaderEpoch leader_epoch(const TopicPartition& partition) const;
    Uuid topic_id(const TopicPartition& partition, Offset offset) const;
    std::optional<Offset> high_watermark(const TopicPartition& partition) const;
    std::optional<Offset> last_stable_offset(const TopicPartition& partition) const;
    std::optional<std::string> outage() const;
    std::optional<ClientError> storage_error() const;

    const std::optional<ClientError>& last_refusal() const { return last_refusal_; }

    const ConsumerCounters& counters() const { return counters_; }

    Cluster& cluster() { return cluster_; }

private:
    // A leader has answered a Fetch at this offset with OFFSET_OUT_OF_RANGE.
    struct Refusal {
        Offset offset;
        NodeId leader;
        LeaderEpoch leader_epoch;
        Uuid topic_id;
    };

    // How far the consumer has read another topic of the same name.
    struct Bookmark {
        Uuid topic_id;
        Offset offset;
        LeaderEpoch leader_epoch;
    };

    // The consumer has decoded batches of this epoch from `start` on.
    struct EpochStart {
        LeaderEpoch epoch;
        Offset start;
    };

    // An assigned partition. consumed <= decoded <= fetched; each is the offset of a next record.
    struct Position {
        std::optional<StartAt> looking_for;  // until ListOffsets returns
        std::optional<Refusal> refusal;      // if that has caused the search
        bool is_asked = false;               // a Fetch or ListOffsets is in flight
        std::uint64_t generation = 0;        // ignores responses to requests from before a seek
        Uuid topic_id;                       // the topic of these offsets; zero while unknown
        bool is_read_by_id = false;          // a response has confirmed `topic_id`
        Uuid returned_topic_id;              // the topic of the last returned record, if read by id
        std::deque<Bookmark> bookmarks;      // see follow_topic()
        Offset consumed = no_offset;
        Offset decoded = no_offset;
        Offset fetched = no_offset;
        LeaderEpoch consumed_epoch = no_leader_epoch;
        LeaderEpoch fetched_epoch = no_leader_epoch;  // the batch before `fetched` has it
        NodeId fetched_from = no_node;                // this broker has served that batch
        bool is_confirming = false;                   // see confirm_leader()
        bool is_overdue = false;                      // see fetch()
        std::uint64_t passed_over_count = 0;  // responses in a row without room for its records
        protocol::WireError last_fetch_error = protocol::WireError::none;
        std::optional<Offset> high_watermark;
        std::optional<Offset> last_stable_offset;
        std::deque<ConsumedRecord> records;
        std::deque<FetchedBatches> chunks;
        Instant not_before;
        std::optional<NodeId> asked_leader;  // where the last request went

        // Only with ConsumerConfig::detects_truncation. The leader compares `claimed_epoch` with
        // its log. Unlike `fetched_epoch`, it stays while that leader is in doubt.
        LeaderEpoch claimed_epoch = no_leader_epoch;
        std::deque<EpochStart> epochs;
    };

    struct Asked {
        TopicPartition partition;
        std::uint64_t generation = 0;
        NodeId leader = no_node;                     // the node that got the request
        LeaderEpoch leader_epoch = no_leader_epoch;  // none with Metadata below version 7
    };

    struct Poll {
        std::size_t records_max = 0;
        ClientDone<std::vector<ConsumedRecord>> done;
    };

    using Positions = std::map<TopicPartition, Position>;
    using FetchAnswer = Expected<rpc::Answered<protocol::FetchResponse>, rpc::RpcError>;
    using OffsetsAnswer = Expected<rpc::Answered<protocol::ListOffsetsResponse>, rpc::RpcError>;

    void start_at(Position& position, const StartAt& start);
    void pump_soon();
    void pump();
    bool is_recreated(const TopicPartition& partition, const Position& position) const;
    void follow_topic(const TopicPartition& partition, Position& position);
    bool may_fetch(const Position& position) const;

    void look_up(NodeId leader, const TopicPartition& partition, Position& position);
    void looked_up(const Asked& asked, std::optional<Offset> found);
    void fetch(NodeId leader, const std::vector<Positions::iterator>& partitions);
    void fetched(NodeId leader, const std::vector<Asked>& asked, const FetchAnswer& answer);
    void take_topic(const protocol::FetchResponse::Topic& topic,
                    std::map<TopicPartition, Asked>& open);
    void take(const Asked& asked, const protocol::FetchResponse::Partition& answer);
    void rewind(const TopicPartition& partition,
                Position& position,
                const protocol::FetchResponse::EpochEndOffset& shared);
    void claim(Position& position, LeaderEpoch epoch) const;
    void note_epoch(Position& position) const;
    void confirm_leader(const Asked& asked, Position& position);
    void confirm_deletion(const Asked& asked);
    void list_offset(const Asked& asked,
                     std::int64_t timestamp,
                     LeaderEpoch current_epoch,
                     UniqueFunction<void(std::optional<Offset>)> done);
    void out_of_range(const TopicPartition& partition, Position& position);
    Position* find(const Asked& asked);
    void again_later(Position& position);
    void want_metadata();

    void serve_poll();
    bool gather(std::vector<ConsumedRecord>& records, std::size_t records_max);
    void drain(const TopicPartition& partition,
               Position& position,
               std::vector<ConsumedRecord>& records,
               std::size_t records_max);
    void finish_poll(Expected<std::vector<ConsumedRecord>, ClientError> result);
    void wake_at(Instant when);

    runtime::Runtime runtime_;
    ConsumerConfig config_;
    Cluster cluster_;
    ConsumerCounters counters_;
    Positions positions_;
    std::uint64_t last_generation_ = 0;
    TopicPartition last_served_;  // the next poll starts after it
    std::set<NodeId> fetching_;   // leaders with a Fetch in flight
    std::optional<Poll> poll_;
    std::optional<ClientError> error_;  // for the next poll
    std::optional<ClientError> last_refusal_;

    bool is_metadata_asked_ = false;
    bool is_pump_posted_ = false;
    runtime::Timer poll_timer_;
    runtime::Timer wake_timer_;
    Instant wake_at_ = Instant::never();
    runtime::Gate gate_;
};

}  // namespace glasslog::client
