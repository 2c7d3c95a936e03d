#pragma once

// ServerWatch: follows one process of a broker or controller. It keeps its ServerView, pairs each
// response with its request, and compares derived state with its source whenever that is rebuilt.

#include "core/runtime/gate.hpp"
#include "sim/checkers/servers/exchange.hpp"
#include "sim/checkers/servers/timeout_watch.hpp"
#include "sim/checkers/servers/waiting.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <string>

namespace glasslog::sim::servers {

class ServerWatch final : public ServerObserver {
public:
    // A response may leave `response_delay_max` after the last reason to hold it has gone.
    ServerWatch(ServerView view, Duration response_delay_max)
        : view_(std::move(view)), response_delay_max_(response_delay_max) {}

    const ServerView& view() const { return view_; }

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
        ServerLine line;
        std::string client_id;
        std::set<broker::QuotaKind> charged;  // the quotas that its requests have counted for
        bool has_had_quota = false;           // a connection can stay muted after its quota is gone
        std::uint64_t silent_count = 0;       // becomes that of the next open request
        Instant waits_since;                  // these three are about the first open request
        std::optional<Instant> due_since;     // it has had no reason to wait from then on
        bool is_watched = false;              // a look has found it open, without an excuse

        void begin_wait(Instant now) {
            waits_since = now;
            due_since.reset();
            is_watched = false;
        }
    };

    std::optional<Asked> read_request(const ServerLine& line, const Bytes& frame) const;
    void close_request(const Asked& asked);
    void judge_response(const ServerLine& line, const Asked& asked, const Bytes& frame);
    void judge_forwarded(const Exchange& envelope);
    void plan_look_at_waits();
    void look_at_waits();
    void excuse_waits_behind_append();
    void note_quota(Conversation& conversation) const;
    Unanswered first_open(const Conversation& conversation) const;
    void judge_wait(Conversation& conversation);
    ReplicaMirror* find_mirror(const replication::Replica& replica);
    void forget_coordinator(const replication::PartitionId& partition);
    void judge_files(ReplicaMirror& mirror, bool is_opened);
    void note_expiries(ReplicaMirror& mirror, std::size_t former_count);
    void store_progress(const ReplicaMirror& mirror);
    void judge_coordinators();
    void judge_snapshot(const metadata::Image& loaded);

    ServerView view_;
    std::vector<std::string> restart_markers_ = restart_markers(view_.world.disk(view_.node));
    TimeoutWatch timeouts_;
    Duration response_delay_max_;
    bool is_look_planned_ = false;
    std::map<std::uint64_t, Conversation> conversations_;  // by connection

    // The coordinators that have changed since their last comparison, and when the next is due.
    std::map<replication::PartitionId, Instant> unjudged_;

    // How far the present leadership of each share coordinator has reached the StoredProgress.
    std::map<replication::PartitionId, Offset> stored_ends_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim::servers
