#pragma once

// CrashTestNode: one node and its disk, for tests of what must survive a crash at any moment.
//
//   std::uint64_t boundaries = 0;
//   { CrashTestNode node; work(node); node.run(); boundaries = node.boundaries(); }
//   for (const CrashModel& model : all_crash_models())
//       for (std::uint64_t k = 0; k <= boundaries; ++k) {
//           CrashTestNode node(CrashTestNode::Options{.seed = k});
//           node.crash_at(k, model);
//           work(node);               // starts operations on node.runtime()
//           node.run();               // to the crash, or to the end
//           if (!node.has_crashed()) node.crash(model);
//           (destroy what work() made: its callbacks will not be called)
//           node.reopen();            // a new incarnation on what the disk kept
//           recover and check, again on node.runtime()
//       }

#include "core/runtime/runtime.hpp"
#include "sim/world/world.hpp"

#include <cstdint>
#include <memory>
#include <optional>

namespace glasslog::sim {

class CrashTestNode {
public:
    struct Options {
        std::uint64_t seed = 1;
        DiskConfig disk;
        std::int32_t reactors = 1;
    };

    CrashTestNode();
    explicit CrashTestNode(const Options& options);
    ~CrashTestNode();

    // The runtime of the current incarnation, valid as long as this object. After a crash its calls
    // have no effect.
    runtime::Runtime runtime(std::int32_t reactor = 0);

    runtime::Disk& disk() { return runtime().disk; }

    // Runs until no event is planned. Returns false when that takes more than `limit` of virtual
    // time, as with a timer that restarts itself.
    bool run(Duration limit = Duration::seconds(3600));

    // Runs until `finished` returns true; it is called between events.
    bool run_until(UniqueFunction<bool()> finished, Duration limit = Duration::seconds(3600));

    // The number of changes of the disk so far. Each write, truncation, sync, creation, rename and
    // removal is one change, and each creation or sync of a directory.
    std::uint64_t boundaries() const;

    // Simulates a power loss instead of change number k, which counts from 0 since the start of the
    // node. `model` determines which unsynced data survives. Without a model, the process is
    // killed, and all data that was written before is kept.
    void crash_at(std::uint64_t k, std::optional<CrashModel> model);

    // Simulates the crash now.
    void crash(std::optional<CrashModel> model);
    bool has_crashed() const;

    // Starts the next incarnation.
    void reopen();

    // The content of the page cache, for assertions.
    DiskImage& image();

    World& world() { return *world_; }

private:
    std::unique_ptr<World> world_;
    NodeId node_;
    std::vector<runtime::Runtime> reactors_;
};

}  // namespace glasslog::sim
