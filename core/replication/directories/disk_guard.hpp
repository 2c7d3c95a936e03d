#pragma once

// DiskGuard decides who may write to a log directory. Each reactor has one.
//
// A directory keeps a reserve of free space. As it fills up, the writers stop one after another, so
// that the rest is left to the metadata log, checkpoints, retention and the deletion of topics:
//
//   8/8 of the reserve   producers
//   4/8                  compaction, and a large batch of a producer
//   3/8                  followers, which can so confirm what a leader with the same disk has taken
//   2/8                  internal topics: commits and transactions
//   1/8                  followers of internal topics

#include "core/replication/requests.hpp"
#include "core/runtime/disk.hpp"

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <vector>

namespace glasslog::replication {

class Replica;

struct DiskCondition {
    bool is_stalled = false;
    bool is_full = false;  // less than the reserve is free

    friend bool operator==(const DiskCondition&, const DiskCondition&) = default;
};

struct DiskNews {
    std::vector<DiskCondition> directories;
    // The disk of the metadata log keeps this broker from learning what the controller decides, and
    // the controller has moved its partitions to others.
    bool is_outdated = false;

    friend bool operator==(const DiskNews&, const DiskNews&) = default;
};

// A small disk has a smaller reserve than `bytes_max`.
std::uint64_t reserve_of(const runtime::Disk::Space& space, std::uint64_t bytes_max);

enum class DiskWriter : std::uint8_t { leader, follower, compaction };

class DiskGuard {
public:
    // The disk and the paths must outlive the guard.
    DiskGuard(const runtime::Disk& disk,
              const std::vector<std::string>& paths,
              std::uint64_t reserve_bytes_max)
        : disk_(disk),
          paths_(paths),
          reserve_bytes_max_(reserve_bytes_max),
          news_{std::vector<DiskCondition>(paths.size())} {}

    const DiskNews& news() const { return news_; }

    void set_news(DiskNews news);

    const DiskCondition& condition_of(const Replica& replica) const;

    // True if another broker may lead the partition, although the replica has not heard of it.
    bool is_outdated(const Replica& replica) const;

    // Returns why these bytes must not be added to the log now, or nothing if they may.
    std::optional<std::string> refusal(const Replica& replica,
                                       DiskWriter writer,
                                       std::uint64_t bytes);

    // Returns the replicas that hold up their partitions for lack of space, since the last call:
    // followers that were refused, and leaders that have less than half of the reserve. A leader is
    // named once, or the lead would go round for ever when all disks are full.
    std::set<PartitionId> take_without_room();

    // Returns the free bytes at which a running compaction gives up.
    std::uint64_t compaction_floor(const Replica& replica) const;

private:
    const runtime::Disk& disk_;
    const std::vector<std::string>& paths_;
    std::uint64_t reserve_bytes_max_;
    DiskNews news_;
    std::set<PartitionId> without_room_;
    std::set<PartitionId> named_leaders_;  // since a disk became full
};

}  // namespace glasslog::replication
