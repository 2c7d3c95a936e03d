#pragma once

// ShareConsumer: a member of a share group. Each record that poll() returns is locked for it until
// it acknowledges the record, the lock ends, or its connection closes. It sends heartbeats by
// itself. Sources: KIP-932, KIP-1206; docs/explanation/share-groups.md.

#include "core/client/group/coordinator_link.hpp"
#include "core/client/records.hpp"
#include "core/protocol/messages/share/share_acknowledge.hpp"
#include "core/protocol/messages/share/share_fetch.hpp"
#include "core/protocol/messages/share/share_group_heartbeat.hpp"

#include <deque>

namespace glasslog::client {

struct ShareConfig {
    std::string group_id;
    std::vector<std::string> topics;
    Duration fetch_wait_max = Duration::milliseconds(500);
};

// broker, session: where its lock is.
struct SharedRecord {
    ConsumedRecord record;
    std::int16_t delivery_count = 0;
    NodeId broker = no_node;
    std::int64_t session = 0;
};

// The numbers are those on the wire.
enum class AcknowledgeType : std::int8_t { gap, accept, release, reject, renew };

class ShareConsumer {
public:
    using Records = std::vector<SharedRecord>;

    ShareConsumer(const runtime::Runtime& runtime,
                  const ClusterConfig& cluster,
                  ShareConfig config);

    // Returns up to `count_max` records, or none after `wait`. One call at a time. All brokers
    // together are asked for no further ones, because each would count as a delivery. Fails with
    // errors that do not pass by themselves.
    void poll(std::size_t count_max, Duration wait, ClientDone<Records> done);

    // Sends the acknowledgement soon. `done` may be empty. INVALID_RECORD_STATE: the lock has
    // ended. After other errors the acknowledgement may still count. One for a record at a time.
    void acknowledge(const SharedRecord& record, AcknowledgeType type, ClientDone<void> done);

    // Waits for all acknowledgements, releases the other records, and leaves the group.
    void close(UniqueFunction<void()> done);

    const std::string& member_id() const { return member_id_; }

    bool has_assignment() const { return !assigned_.empty(); }

    // Returns the error of the last heartbeat, if it has failed.
    const std::optional<ClientError>& heartbeat_error() const { return heartbeat_error_; }

    // Returns KAFKA_STORAGE_ERROR if a broker's last ShareFetch had it. poll() only retries it.
    std::optional<ClientError> storage_error() const;

private:
    using PartitionKey = std::pair<Uuid, PartitionIndex>;

    struct Pending {
        AcknowledgeType type = AcknowledgeType::gap;
        ClientDone<void> done = {};
    };

    using Acknowledgements = std::map<PartitionKey, std::map<Offset, Pending>>;

    // The share session at one broker, which has one request at a time.
    struct Session {
        std::int64_t number = 0;  // +1 when it ends
        std::int32_t epoch = 0;   // the epoch for the next request
        std::set<PartitionKey> partitions;
        Acknowledgements unsent;
        Acknowledgements sent;
        bool is_waiting = false;
        std::size_t requested_count = 0;  // records, in the request that waits
        Instant not_before;
        std::optional<ClientError> storage_error;
    };

    void advance_soon();
    void advance();
    void fetch_from(const std::map<NodeId, std::set<PartitionKey>>& wanted);
    void finish_poll();
    void heartbeat();
    void take_heartbeat(
        const Expected<protocol::ShareGroupHeartbeatResponse, ClientError>& response);
    void refresh_metadata();
    void fetch(NodeId broker,
               const std::set<PartitionKey>& wanted,
               std::size_t count,
               Duration wait);
    void send_acknowledgements(NodeId broker);

    template <typename Request>
    void send(NodeId broker, Request request);
    void take(NodeId broker, const protocol::ShareFetchResponse& response);
    void take(NodeId broker, const protocol::ShareAcknowledgeResponse& response);
    void take_records(NodeId broker,
                      const Uuid& topic,
                      const protocol::ShareFetchResponse::Partition& fetched);
    void confirm(Session& session, const PartitionKey& partition, protocol::WireError error);
    void end_session(NodeId broker, const ClientError& why);
    void note_error(NodeId broker, const ClientError& error);

    Instant now() const { return cluster_.runtime().clock.now(); }

    ShareConfig config_;
    Cluster cluster_;   // for ShareFetch, which waits
    Cluster metadata_;  // for all else
    CoordinatorLink link_;
    std::string member_id_;
    std::int32_t member_epoch_ = 0;
    bool is_beating_ = false;
    std::optional<ClientError> heartbeat_error_;
    std::set<PartitionKey> assigned_;
    std::map<NodeId, Session> sessions_;
    std::deque<SharedRecord> received_;
    NodeId last_fetched_ = no_node;
    std::size_t fetch_count_ = 0;  // since the last records
    std::size_t poll_count_max_ = 0;
    Instant poll_deadline_;
    ClientDone<Records> polling_;
    std::optional<ClientError> failure_;  // for the next poll
    UniqueFunction<void()> closing_;
    bool is_closing_ = false;
    Instant heartbeat_at_;
    Instant refresh_at_;  // the earliest time for the next one
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::client
