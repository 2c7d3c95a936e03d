#pragma once

// DiskWatch looks at the log directories of a node about once a second, and acts when one has
// stalled, is full, or has lost a write (docs/how-to/manage-disks.md). It runs on reactor 0.
//
// While a directory is stalled, the watch keeps asking the controller to take its replicas out of
// their ISRs (protocol::Handover). Nothing has to be undone when the disk continues: the
// replicas fetch again, and rejoin. A replica on a full disk is handed over when it holds up its
// partition.

#include "core/broker/config/config.hpp"
#include "core/broker/disks/directory_health.hpp"
#include "core/broker/disks/stall_detector.hpp"
#include "core/config/settings/topics.hpp"
#include "core/protocol/messages/cluster/log_report.hpp"
#include "core/replication/directories/directory_set.hpp"
#include "core/runtime/gate.hpp"
#include "core/storage/job.hpp"
#include "core/storage/patient_disk.hpp"

#include <memory>
#include <vector>

namespace glasslog::metadata {
class Service;
}

namespace glasslog::broker {

class ControllerChannel;
struct ReactorTable;

class DiskWatch {
public:
    // These must outlive the watch.
    struct Parts {
        ReactorTable& table;
        storage::LogDirectories& directories;
        replication::DirectorySet& places;
        const storage::PatientDisk& metadata_disk;
        UniqueFunction<void(IoError)> stop_node;  // called when the first directory has failed
        UniqueFunction<void(Duration interval)> looked;  // called at each look after serve()
    };

    // The directories must be open. Begins to watch.
    DiskWatch(const runtime::Runtime& runtime, const Config& config, Parts parts);

    void attach(metadata::Service& service) { service_ = &service; }

    // Called when all reactors have their replicas.
    void serve(ControllerChannel& channel, const BrokerEpoch& epoch);

    void stop() { timer_.cancel(); }

    // The folders of deleted partitions are removed after this time, unless their disk is full.
    void set_delete_delay(Duration delay);

    const std::vector<DirectoryHealth>& directories() const { return health_; }

private:
    struct Watched {
        StallDetector detector;
        std::unique_ptr<storage::JobRunner> prober;
        bool is_measuring = false;
    };

    void look();
    void look_for_stall(std::size_t index);
    void measure(std::size_t index);
    void take_space(std::size_t index, const runtime::Disk::Space& space);
    void look_at_metadata();
    void look_for_lost_writes();
    std::vector<protocol::Handover> handovers();
    void hand_over();
    void ask_again(const std::vector<protocol::Handover>& handovers);
    void tell_reactors();
    void log(bool is_warning, std::string text);

    runtime::Runtime runtime_;
    const Config& config_;
    Parts parts_;
    Duration timeout_;
    Duration interval_;
    std::uint64_t reserve_bytes_max_;
    Duration delete_delay_ = Duration::milliseconds(settings::file_delete_delay_ms.default_value);
    std::vector<Watched> watched_;
    std::vector<DirectoryHealth> health_;
    metadata::Service* service_ = nullptr;  // stays null in ZooKeeper mode
    ControllerChannel* channel_ = nullptr;  // null until the broker serves
    const BrokerEpoch* epoch_ = nullptr;

    Duration without_space_for_;  // the metadata log has been waiting for room
    Duration same_image_for_;
    Offset image_offset_ = no_offset;
    bool is_behind_ = false;    // the disk keeps this node from following the metadata
    bool is_outdated_ = false;  // moreover, a controller on another node has taken its partitions
    bool is_asking_ = false;
    replication::DiskNews sent_;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
