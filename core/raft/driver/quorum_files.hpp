#pragma once

// QuorumFiles reads and writes quorum-state and quorum-memory, each with its checked copy. Both
// have the node's epoch and vote before a message depends on them, so the vote outlasts any damage
// to one pair of files, and the loss of the log's whole folder.

#include "core/raft/quorum_memory.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/integrity/checked_copy.hpp"

#include <optional>
#include <string>
#include <vector>

namespace glasslog::raft {

class QuorumFiles {
public:
    // `folder` is that of the log, inside the data directory `root`, which has the id `directory`.
    QuorumFiles(const runtime::Runtime& runtime,
                const std::string& root,
                const std::string& folder,
                Uuid directory);

    // Says who has run last in this directory.
    enum class Writer : std::uint8_t { glasslog, probably_glasslog, kafka };

    // Both are called once, in this order. The second fails if the vote of the node is unknown.
    void load_memory(runtime::IoDone<void> done);
    void load_state(Writer writer, runtime::IoDone<void> done);

    // True if quorum-memory exists. It is first written when quorum-state is durable.
    bool has_memory() const { return has_memory_; }

    bool has_state() const { return has_state_; }

    // True if the files do not have the loaded state yet.
    bool needs_save() const { return needs_save_; }

    // The nodes that quorum-state names.
    const std::vector<NodeId>& named_nodes() const { return named_; }

    // Changes become durable with the next save.
    QuorumMemory& memory() { return memory_; }

    const QuorumMemory& memory() const { return memory_; }

    const std::string& memory_path() const { return memory_file_.path(); }

    void save_state(const QuorumState& state, const VotersAt& voters, runtime::IoDone<void> done);
    void save_memory(runtime::IoDone<void> done);

    // Compares the files with what was written, and repairs them.
    void recheck();

private:
    void take_memory(const storage::PairVerdict& verdict);
    Expected<void, IoError> take_state(const storage::PairVerdict& verdict, Writer writer);

    const runtime::Runtime& runtime_;
    storage::CheckedFile state_file_;
    storage::CheckedFile memory_file_;
    QuorumMemory memory_;
    std::vector<NodeId> named_;
    bool has_memory_ = false;
    bool has_state_ = false;
    bool needs_save_ = false;
    runtime::Gate gate_;
};

}  // namespace glasslog::raft
