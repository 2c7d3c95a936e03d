#pragma once

// Reads the batches of single replicas, whether they lead, follow, or wait for a repair.

#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"

namespace glasslog::cli {

struct ReplicaBatches {
    Bytes records;
    Offset high_watermark;
};

class ReplicaReader {
public:
    explicit ReplicaReader(SessionConfig config)
        : session_(std::move(config)), admin_(session_.runtime(), session_.config()) {}

    Session& session() { return session_; }

    client::Admin& admin() { return admin_; }

    Expected<client::TopicView, client::ClientError> describe(const std::string& topic);

    // Returns the first offset on the replica's disk.
    Expected<Offset, client::ClientError> local_start(NodeId node,
                                                      const client::TopicPartition& partition);

    // Returns about one MiB. The first batch contains `from`, or comes after it. If that batch is
    // damaged, the error is kafka_storage_error.
    Expected<ReplicaBatches, client::ClientError> fetch(NodeId node,
                                                        const client::TopicPartition& partition,
                                                        Offset from);

private:
    template <typename Response, typename Request>
    Expected<Response, client::ClientError> ask(NodeId node,
                                                Request request,
                                                rpc::SendOptions options);

    Session session_;
    client::Admin admin_;
};

}  // namespace glasslog::cli
