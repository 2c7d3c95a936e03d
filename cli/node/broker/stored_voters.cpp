#include "cli/node/broker/stored_voters.hpp"

#include "core/os/disk/directory_work.hpp"
#include "core/raft/driver/log_batches.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/storage/names.hpp"

#include <algorithm>

namespace glasslog::cli {
namespace {

// A segment or a snapshot.
struct Scanned {
    std::optional<raft::Batch> last;  // the last batch that has voters
    bool is_intact = false;
};

Scanned scan(const std::string& path) {
    const auto file = os::read_file(path);
    ByteView rest = file ? file->view() : ByteView();
    Scanned scanned{.is_intact = !rest.empty()};
    while (const auto view = protocol::BatchView::read(rest)) {
        rest = rest.subspan(view->size());
        auto batch = raft::describe_batch(*view);
        if (!batch) scanned.is_intact = false;
        if (batch && batch->voters) scanned.last = std::move(*batch);
    }
    if (!rest.empty()) scanned.is_intact = false;
    return scanned;
}

}  // namespace

// Reads the files from the newest to the oldest, until the rest cannot contain later voters.
raft::VoterSet stored_voters(const std::string& log_directory) {
    const std::string folder = log_directory + "/__cluster_metadata-0/";
    const auto entries = os::list_directory(folder);
    raft::VotersAt latest;
    if (!entries) return latest.voters;
    Offset known_end = no_offset;  // `latest` is the result of all records below it
    for (auto entry = entries->rbegin(); entry != entries->rend(); ++entry) {
        if (!entry->name.ends_with(".log") && !entry->name.ends_with(".checkpoint")) continue;
        const auto snapshot = raft::parse_snapshot_file_name(entry->name);
        if (snapshot && snapshot->id.end <= known_end) continue;
        const auto [batch, is_intact] = scan(folder + entry->name);
        const Offset end = snapshot ? snapshot->id.end : batch ? batch->end : no_offset;
        if (batch && end > latest.offset) latest = {end, *batch->voters};
        if (batch || is_intact) known_end = std::max(known_end, end);
        const auto segment = storage::parse_segment_file_name(entry->name);
        if (segment && segment->base <= known_end) break;
    }
    return latest.voters;
}

}  // namespace glasslog::cli
