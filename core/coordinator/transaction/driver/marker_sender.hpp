#pragma once

// MarkerSender: sends WriteTxnMarkers to the leaders of the partitions of decided transactions, and
// retries until each has written its marker or no longer exists. One request to each broker is in
// flight; markers that arrive meanwhile share the next one. Its queues hold each partition of a
// transaction once, so the memory limit of the coordinators limits them too.

#include "core/coordinator/transaction/machine/coordinator.hpp"
#include "core/metadata/driver/broker_channel.hpp"
#include "core/protocol/messages/transactions/write_txn_markers.hpp"
#include "core/replication/requests.hpp"

#include <deque>
#include <memory>

namespace glasslog::coordinator {

class MarkerSender {
public:
    // A coordinator: a partition of __transaction_state from one load to the next.
    struct Origin {
        replication::PartitionId partition;
        LeaderEpoch epoch;
        std::weak_ptr<char> load;  // expires with the next one
    };

    struct Callbacks {
        // If this returns false, the markers of the coordinator are dropped. Its successor sends
        // them.
        UniqueFunction<bool(const Origin&)> is_active;
        // Reports partitions that are done, and only to an active coordinator. It can be called
        // from inside send().
        UniqueFunction<void(const Origin&, const transaction::Markers&)> on_marked;
    };

    // `listener` is inter.broker.listener.name.
    MarkerSender(const runtime::Runtime& runtime, std::string listener, Callbacks callbacks);

    void apply(metadata::ImagePtr image);
    void send(const Origin& origin, transaction::Markers markers);

private:
    struct Job {
        Origin origin;
        transaction::Markers markers;

        Job with(transaction::Partitions partitions) const;
    };

    // The jobs for one broker.
    struct Link {
        std::deque<Job> queued;
        std::vector<Job> in_flight;
    };

    void route(const Job& job);
    void flush(NodeId broker);
    void finish(NodeId broker, const protocol::WriteTxnMarkersResponse& response);
    bool is_settled(const Job& job, const std::string& topic, protocol::WireError error) const;
    void retry_later(Job job);

    runtime::Runtime runtime_;
    Callbacks callbacks_;
    metadata::ImagePtr image_;
    std::map<NodeId, Link> links_;
    std::vector<Job> retries_;
    runtime::Timer retry_timer_;
    metadata::BrokerChannel channel_;
    runtime::Gate gate_;
};

}  // namespace glasslog::coordinator
