#include "core/cli/broker/stored_voters.hpp"

#include "core/os/directory_work.hpp"
#include "core/raft/log_batches.hpp"
#include "core/raft/snapshot_file.hpp"

namespace glasslog::cli {
namespace {

// The last batch with voters in a segment or a snapshot.
std::optional<raft::Batch> last_voters_batch(const std::string& path) {
    const auto file = os::read_file(path);
    std::optional<raft::Batch> last;
    ByteView rest = file ? file->view() : ByteView();
    while (const auto view = protocol::BatchView::read(rest)) {
        rest = rest.subspan(view->size());
        auto batch = raft::describe_batch(*view);
        if (batch && batch->voters) last = std::move(*batch);
    }
    return last;
}

}  // namespace

raft::VoterSet stored_voters(const std::string& log_directory) {
    const std::string folder = log_directory + "/__cluster_metadata-0/";
    const auto entries = os::list_directory(folder);
    raft::VotersAt latest;
    if (!entries) return latest.voters;
    for (const runtime::DirectoryEntry& entry : *entries) {
        if (!entry.name.ends_with(".log") && !entry.name.ends_with(".checkpoint")) continue;
        const auto batch = last_voters_batch(folder + entry.name);
        if (!batch) continue;
        const auto snapshot = raft::parse_snapshot_file_name(entry.name);
        const Offset end = snapshot ? snapshot->id.end : batch->end;
        if (end > latest.offset) latest = {end, *batch->voters};
    }
    return latest.voters;
}

}  // namespace glasslog::cli
