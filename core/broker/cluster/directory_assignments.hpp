#pragma once

// DirectoryAssignments: reports to the controller in which log directory the replicas of this
// broker are. A replica whose log has failed is reported as lost, so that another one leads. After
// a restart, also with a new disk, all replicas are reported in their present directory, so that
// they can lead again. On reactor 0. Source: KIP-858.

#include "core/broker/cluster/controller_channel.hpp"
#include "core/broker/cluster/registrar.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"
#include "core/storage/checkpoints.hpp"
#include "core/storage/log_directories.hpp"

#include <deque>
#include <map>
#include <set>

namespace glasslog::broker {

// Returns the broker epoch of the last clean shutdown, with which the broker stays an eligible
// leader. Returns -1 after an unclean shutdown, and also, with a warning, if the files of a
// partition were removed since. Otherwise the controller could elect a replica that has lost
// committed records, and the followers would truncate their copies.
BrokerEpoch epoch_of_complete_logs(const storage::OpenedDirectory& opened, runtime::Trace& sink);

// Reports the replicas whose folders have vanished as damage, and returns them.
std::vector<storage::PartitionName> report_missing_folders(const storage::OpenedDirectory& opened,
                                                           const metadata::Image& image,
                                                           runtime::Trace& sink);

class DirectoryAssignments {
public:
    // Construct it when the image contains the registration of this process.
    DirectoryAssignments(const runtime::Runtime& runtime,
                         ControllerChannel& channel,
                         const Registrar& registrar,
                         const metadata::Service& service,
                         const storage::LogDirectories& directories,
                         const metadata::StaticConfigs& file);

    // A replica without a folder is created again, empty, and must then not be elected. This
    // reports such replicas as offline, and calls `done` when the image shows that. Create no
    // folder before: after a crash, nothing would show that it is new.
    void report_missing(const storage::OpenedDirectory& opened, UniqueFunction<void()> done);

    // These replicas have records, so they were moved by hand if their directory is gone.
    void note_intact(const std::vector<replication::PartitionId>& partitions);

    void report(const replication::PartitionId& partition, const Uuid& directory);

    // The replica stays offline until report_back(), wherever it is placed meanwhile. Has no effect
    // on a partition without other replicas.
    void report_lost(const replication::PartitionId& partition);

    // The replica can serve again. With several directories, report() must follow.
    void report_back(const replication::PartitionId& partition);

    // Calls `done` when the controller knows of the moves that have ended; at once if it does.
    void await_moves(runtime::Task done);

    // Reports a replica again if a new image shows that an earlier report has replaced the last.
    void follow_image();

private:
    static constexpr std::size_t replicas_per_request_max = 2'000;  // Kafka accepts 2,250
    static constexpr Duration retry_interval = Duration::milliseconds(100);

    void want(const replication::PartitionId& partition, const Uuid& directory);
    void note_move(const replication::PartitionId& partition, const Uuid& directory);
    void report_former_replicas(const metadata::Image& image);
    void report_all();
    void warn_of_lost_disks(const metadata::Image& image);
    void send();
    void send_later();
    void answered(bool is_accepted, std::size_t covered_count);
    void end_waits(std::size_t count);

    const runtime::Runtime& runtime_;
    ControllerChannel& channel_;
    const Registrar& registrar_;
    const metadata::Service& service_;
    const metadata::StaticConfigs& file_;
    storage::MetaProperties own_;
    bool has_one_directory_;
    UniqueFunction<void()> missing_reported_;
    std::set<replication::PartitionId> lost_;
    std::set<replication::PartitionId> intact_;  // among wanted_
    // An entry stays until the image shows the replica in this directory.
    std::map<replication::PartitionId, Uuid> wanted_;
    // The image can show the wanted directory and then an earlier one that is still on its way.
    std::set<replication::PartitionId> corrected_;
    // The last directory of each replica that has had two. A request that has failed can still take
    // effect at any later time, because the requests of one broker epoch have no order.
    std::map<replication::PartitionId, Uuid> moved_;
    std::deque<runtime::Task> waits_;  // from await_moves(), at most one for each directory
    bool is_asking_ = false;
    bool has_warned_ = false;
    runtime::Timer retry_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
