#pragma once

// ReplicaFetchers assigns each followed partition of one reactor to the fetcher of its leader.

#include "core/metadata/image/image.hpp"
#include "core/replication/follower/replica_fetcher.hpp"

#include <map>
#include <memory>
#include <set>

namespace glasslog::replication {

class ReplicaFetchers {
public:
    // `find` returns the replica of a partition, or nullptr. It must exist for each partition that
    // is fetched.
    ReplicaFetchers(const runtime::Runtime& runtime,
                    NodeId self,
                    const FetcherOptions& options,
                    FetcherServices services,
                    UniqueFunction<Replica*(const PartitionId&)> find);
    ~ReplicaFetchers();

    // A replica has changed its leader or its log, or was removed. It is looked at in a later task.
    void update(const PartitionId& id);

    // The endpoints of brokers may have changed.
    void apply(metadata::ImagePtr image);

    std::vector<NodeId> leaders_silent_for(Duration time) const;

    void stop();

private:
    void update_soon();
    void update_all();
    void place(const PartitionId& id);
    ReplicaFetcher* fetcher_to(NodeId leader);
    void leave(const PartitionId& id);
    void retire(NodeId leader);

    const runtime::Runtime& runtime_;
    NodeId self_;
    const FetcherOptions& options_;
    FetcherServices services_;
    UniqueFunction<Replica*(const PartitionId&)> find_;
    metadata::ImagePtr image_;
    std::map<NodeId, std::unique_ptr<ReplicaFetcher>> fetchers_;
    std::map<PartitionId, NodeId> leaders_;  // for the partitions in fetchers_
    std::set<PartitionId> changed_;
    std::set<PartitionId> homeless_;  // their leader has no known endpoint
    bool is_stopped_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
