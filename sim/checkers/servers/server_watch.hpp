#pragma once

// ServerWatch: follows one process of a broker or controller. It keeps its ServerView, pairs each
// response with its request, and compares derived state with its source whenever that is rebuilt.

#include "sim/checkers/servers/exchange.hpp"

#include <deque>
#include <map>
#include <optional>

namespace glasslog::sim::servers {

class ServerWatch final : public ServerObserver {
public:
    explicit ServerWatch(ServerView view) : view_(std::move(view)) {}

    void on_request(const ServerLine& line, const Bytes& frame) override;
    void on_response(const ServerLine& line, const Bytes& frame) override;
    void on_closed(const ServerLine& line) override;
    void on_fold(const metadata::Image& image, const raft::CommittedBatch* batch) override;
    void on_recovered(const replication::Replica& replica) override;
    void on_step(const replication::Replica& replica) override;
    void on_append(const replication::Replica& replica, const Bytes& batches) override;
    void on_copies(const replication::Replica& replica, const replication::Chain& chain) override;
    void on_gone(const replication::Replica& replica) override;

private:
    struct Conversation {
        std::deque<Asked> open;  // the server limits their number, and reads no further
        FetchSession session;
        bool is_readable = true;  // false after bytes that are not a request of Kafka
    };

    std::optional<Asked> read_request(const ServerLine& line, const Bytes& frame) const;
    void judge_response(const ServerLine& line, const Asked& asked, const Bytes& frame);
    void judge_forwarded(const Exchange& envelope);
    ReplicaMirror* find_mirror(const replication::Replica& replica);
    void forget_coordinator(const replication::PartitionId& partition);
    void judge_files(ReplicaMirror& mirror, bool is_opened);
    void judge_coordinators();
    void judge_snapshot(const metadata::Image& loaded);

    ServerView view_;
    std::map<std::uint64_t, Conversation> conversations_;  // by connection

    // The coordinators that have changed since their last comparison, and when the next is due.
    std::map<replication::PartitionId, Instant> unjudged_;
};

}  // namespace glasslog::sim::servers
