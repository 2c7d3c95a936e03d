#pragma once

// DiskDrive: the disk of one machine: a DiskImage with time, faults and boundaries. It outlives
// the processes, each of which sees it through a runtime::Disk made by attach().
//
// An operation takes effect at the end of its duration, just before its callback. Writes and
// truncations of one file take effect in the order in which they were started. A sync includes
// those that were started before it. Reads and operations on names are not ordered.

#include "core/runtime/disk.hpp"
#include "sim/world/active_fault.hpp"
#include "sim/world/disk/disk_image.hpp"
#include "sim/world/engine.hpp"
#include "sim/world/node_clock.hpp"

#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::sim {

class DiskDrive {
public:
    DiskDrive(Engine& engine, NodeId node, const DiskConfig& config, const NodeClock& clock);
    ~DiskDrive();

    // Returns the disk for one incarnation.
    std::unique_ptr<runtime::Disk> attach(Owner owner);

    // Called before a clean shutdown. Completes all writes to the page cache.
    void finish_writes();

    // Called when the process has ended. Releases its locks and handles. For each file, a random
    // part of the write in progress reaches the page cache.
    void process_died();

    // Must be called after process_died().
    bool power_loss(const CrashModel& model);  // true: something was not synced

    DiskImage& image() { return image_; }

    std::uint64_t boundaries() const { return boundaries_; }

    // When the last operation ends that was started while the disk was slow.
    Instant slow_until() const { return slow_until_; }

    // `crash` is called instead of the change with this number.
    void crash_at(std::uint64_t boundary, runtime::Task crash);

    // `strikes` is called before each change, and returns true if it has ended the process instead.
    void before_change(UniqueFunction<bool()> strikes) { strikes_ = std::move(strikes); }

    void inject(ActiveFault& fault);
    void heal(ActiveFault& fault);

private:
    class Attached;
    class OpenFile;
    class Lock;

    // An open file of one incarnation.
    struct Handle {
        Owner owner;
        InodeId inode;
        std::uint64_t number = 0;
    };

    // A write or truncation that has not taken effect yet.
    struct Pending {
        Handle handle;
        Payload payload;
        std::optional<std::uint64_t> truncate_to;
        runtime::IoDone<void> done;
        std::uint64_t hole_bytes = 0;  // a fault has cut them off, and the handle does not know
    };

    // The state of a file besides its bytes. The keys are those of its random numbers.
    struct FileState {
        std::string path;  // as it was opened last
        std::uint64_t append_key = 0;
        std::uint64_t read_key = 0;
        std::uint64_t sync_key = 0;
        Lane lane;
        Instant writes_done_at;
        Instant syncs_done_at;
        std::uint64_t issued_bytes = 0;  // size() after all that was issued
        std::uint64_t dirty_bytes = 0;   // appended since the last sync began
        std::uint64_t cut_bytes = 0;     // by all faults so far
        std::deque<Pending> pending;
        std::uint32_t poisoned_incarnation = 0;  // 0: none
    };

    struct Held {
        Owner owner;
        trace::EventId cause;
        runtime::Task effect;
    };

    FileState& open_state(InodeId inode, const std::string& path);
    Duration service_time(const Latency& latency, std::uint64_t key);

    // Occupies the slot that is free first, from `begin` at the earliest. Returns the end.
    Instant work(Instant begin, Duration time);

    // Runs `operation` at `when`, or when a stall ends, unless the owner has ended by then.
    template <typename F>
    void plan(Instant when, Lane& lane, Owner owner, runtime::DiskWork kind, F operation);
    void hold(Owner owner, runtime::Task effect);
    void run_held();

    // An operation on names. `effect` returns its result, or nothing if the planned crash happens
    // instead.
    template <typename T, typename F>
    void plan_name(Owner owner,
                   const std::string& path,
                   runtime::DiskWork kind,
                   runtime::IoDone<T> done,
                   F effect);

    // Calls the callback, unless the handle was closed, and unpins the file.
    template <typename T>
    void finish(const Handle& handle, runtime::IoDone<T>& done, Expected<T, IoError> result);

    // Returns false if the planned crash happens instead of this change.
    bool pass_boundary();

    template <typename F>
    ActiveFault* find_fault();
    Unexpected<IoError> failed(IoCode code, const std::string& path, const char* operation);
    ActiveFault* find_dead(const std::string& path);
    ActiveFault* find_failing_read(const std::string& path);

    // Each returns what it has done, or nothing if the fault changes no byte.
    std::optional<Wound> damage(const Fault& fault);
    std::optional<Wound> zero(const std::string& path, std::uint64_t begin, std::uint64_t count);
    std::optional<Wound> shorten(const std::string& path, std::uint64_t size);
    std::optional<Wound> outdate(const OutdateFile& fault);
    Wound wound_at(const std::string& path, std::uint64_t begin, std::uint64_t count);
    void count_effects(const std::vector<FaultId>& met);

    bool has_room();
    void write_next(InodeId inode);
    Expected<void, IoError> write(FileState& state, const Pending& pending);
    std::uint64_t room_for(std::uint64_t bytes);
    Bytes read(const Handle& handle, std::uint64_t position, std::size_t max);
    Expected<void, IoError> sync(const Handle& handle, std::uint64_t upto);

    Engine& engine_;
    NodeId node_;
    DiskConfig config_;
    const NodeClock& clock_;
    DiskImage image_;
    std::map<InodeId, FileState> states_;
    std::set<std::uint64_t> handles_;  // open now
    std::uint64_t last_handle_ = 0;
    std::set<std::string> locks_;

    Lane lane_;
    std::vector<Instant> slots_free_at_;
    Instant slow_until_;
    std::uint64_t name_operations_ = 0;
    std::deque<Held> held_;  // by a stall, in order

    // These three belong to the running process.
    runtime::DiskProgress progress_;
    std::uint64_t requested_bytes_ = 0;
    std::optional<std::uint64_t> estimated_full_at_;  // a value of requested_bytes_

    std::uint64_t boundaries_ = 0;
    std::optional<std::uint64_t> crash_boundary_;
    runtime::Task crash_;
    UniqueFunction<bool()> strikes_;

    std::vector<ActiveFault*> faults_;
    std::map<FaultId, std::uint64_t> full_at_;  // used bytes at which a FullDisk is full
};

}  // namespace glasslog::sim
