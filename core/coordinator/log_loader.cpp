#include "core/coordinator/log_loader.hpp"

#include "core/replication/replica_manager.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::coordinator {
namespace {

// Each read is replayed in a task of its own, which takes a few milliseconds.
constexpr std::int32_t bytes_per_read = 256 << 10;
constexpr Duration read_retry = Duration::milliseconds(20);
constexpr Duration failed_read_retry = Duration::seconds(1);

}  // namespace

LogLoader::LogLoader(const runtime::Runtime& runtime,
                     Source source,
                     Apply apply,
                     runtime::Task done)
    : runtime_(runtime), source_(source), apply_(std::move(apply)), done_(std::move(done)) {
    read();
}

void LogLoader::read() {
    // The host destroys this loader when the epoch ends, but only in a later task. Until then, the
    // replica may be gone, or truncated below `next_`, and the reading would pass for complete with
    // records that the log no longer has. Host::finish_load() asserts the epoch.
    if (source_.log.leader_epoch() != source_.epoch) return;
    next_ = std::max(next_, source_.replicas.find(source_.partition)->log_start);
    if (next_ >= source_.log.end()) return done_();
    const bool is_small = is_forced(runtime_, runtime::RarePath::small_load_batch);
    replication::FetchRequest request{.reader = {.node = debugging_replica}};
    request.partitions.push_back({.partition = source_.partition,
                                  .offset = next_,
                                  .current_leader_epoch = source_.epoch,
                                  .max_bytes = is_small ? 1 : bytes_per_read});
    source_.replicas.fetch(std::move(request),
                           gate_.wrap([this](std::vector<replication::ReadResult> results) {
                               replay(results.front());
                           }));
}

// A read returns nothing while the last records that this broker fetched as a follower are still
// being written.
void LogLoader::replay(const replication::ReadResult& result) {
    const Bytes batches = result.records.flatten();
    const Offset before = next_;
    ByteView rest = batches.view();
    while (const auto batch = protocol::BatchView::read(rest)) {
        if (const auto applied = apply_(*batch); !applied) report(*batch, applied.error());
        next_ = std::max(next_, batch->next_offset());
        rest = rest.subspan(batch->size());
    }
    Duration pause = next_ == before ? read_retry : Duration();
    if (next_ >= source_.log.end())
        pause = pause + forced_pause(runtime_, runtime::RarePath::slow_load);
    const bool is_unreadable = result.error == protocol::WireError::kafka_storage_error ||
                               (next_ == before && next_ < result.seen.upto);
    if (is_unreadable) {
        pause = failed_read_retry;
        if (std::exchange(unreadable_, next_) != next_) report_unreadable();
    }
    timer_ = runtime_.executor.at(runtime_.clock.now() + pause, gate_.wrap([this] { read(); }));
}

void LogLoader::report(const protocol::BatchView& batch, const DecodeError& error) const {
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "coordinator",
               fmt::format("skipping the batch at offset {} of {}-{}: {}; the coordinator may "
                           "continue from an older state",
                           batch.base_offset(),
                           source_.topic,
                           source_.partition.index,
                           error.what));
}

void LogLoader::report_unreadable() const {
    trace::log(runtime_.trace,
               trace::LogLevel::error,
               "coordinator",
               fmt::format("cannot read on from offset {} of {}-{}: the file or the disk is "
                           "damaged; this coordinator is unavailable until the replica is "
                           "repaired, or another one leads",
                           next_,
                           source_.topic,
                           source_.partition.index));
}

}  // namespace glasslog::coordinator
