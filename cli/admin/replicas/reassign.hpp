#pragma once

// Runs one command of `glasslog reassign`.

#include "cli/admin/replicas/assignment.hpp"
#include "cli/admin/replicas/selection.hpp"
#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/client/operations/placements.hpp"
#include "core/client/operations/throttle.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::cli {

struct ReassignFlags {
    ClientFlags client;
    SelectionFlags selection;
    std::string target;     // --to
    std::string brokers;    // --brokers
    std::string plan_file;  // --plan
    std::optional<std::int16_t> replication_factor;
    std::optional<std::int64_t> throttle;  // bytes per second
    bool is_rehearsal = false;             // --dry-run
    bool waits = false;
    bool wants_status = false;
    bool wants_cancel = false;
    bool is_json = false;
};

class Reassigner {
public:
    Reassigner(Session& session, const ReassignFlags& flags);

    // Moves the replicas; with --wait, waits for the end.
    ExitCode start();

    // Waits for all current reassignments and moves between directories, and removes the throttle.
    ExitCode wait();

    ExitCode cancel();
    ExitCode show_status();

private:
    struct Situation {
        std::vector<client::TopicView> topics;
        std::vector<client::BrokerView> brokers;
        client::Reassignments ongoing;
    };

    // How far a partition is. lags: records that each new replica is behind; nullopt if unknown.
    struct Progress {
        client::Reassignment reassignment;
        NodeId leader = no_node;
        std::map<NodeId, std::optional<std::int64_t>> lags;
        std::map<NodeId, operations::DirectoryMove> moves;
    };

    using Progresses = std::map<client::TopicPartition, Progress>;

    template <typename T>
    using Result = Expected<T, client::ClientError>;

    Result<Situation> look();
    Expected<Assignment, InputError> find_target(const Situation& situation,
                                                 const Assignment& current);
    Expected<Assignment, InputError> balanced_target(const Situation& situation,
                                                     const Assignment& chosen) const;
    Result<client::PartitionResults> send(const Assignment& target);
    Result<operations::Inspection> inspect();
    Result<WantedDirectories> find_origins();
    Result<Progresses> find_progress();
    Result<Progresses> find_progress_with_moves(const operations::Inspection& inspection);
    Result<void> follow_moves(Progresses& all);
    Result<void> apply(const operations::ThrottleChanges& changes, const Situation& situation);
    Result<void> unthrottle_all();
    Result<void> move_to(const operations::ReplicaOnBroker& replica, const std::string& path);
    void print_moves(const WantedDirectories& origins) const;
    ExitCode carry_out(const Situation& situation,
                       const Assignment& before,
                       const Assignment& target,
                       const WantedDirectories& origins);
    ExitCode cancel_moves(const std::optional<std::set<client::TopicPartition>>& chosen);
    ExitCode wait_for(std::set<client::TopicPartition> partitions);
    ExitCode report(const client::ClientError& error) const;
    ExitCode report_results(const client::PartitionResults& results, const std::string& done) const;

    static std::string text_of(const client::TopicPartition& partition, const Progress& progress);
    static Json json_of(const Progresses& all);

    Session& session_;
    const ReassignFlags& flags_;
    client::Admin admin_;
    client::ReplicaAdmin replicas_;
    WantedDirectories directories_;  // those of the plan file, or of the moves to wait for
    std::set<client::TopicPartition> abandoned_;  // their moves have ended in another directory
};

}  // namespace glasslog::cli
