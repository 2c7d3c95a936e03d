#include "core/coordinator/log_loader.hpp"

#include "core/replication/replica_manager.hpp"
#include "core/trace/log.hpp"

#include <algorithm>

namespace glasslog::coordinator {
namespace {

// Each read is replayed in a task of its own, which takes a few milliseconds.
constexpr std::int32_t bytes_per_read = 256 << 10;
constexpr Duration read_retry = Duration::milliseconds(20);

}  // namespace

LogLoader::LogLoader(const runtime::Runtime& runtime,
                     Source source,
                     Apply apply,
                     runtime::Task done)
    : runtime_(runtime), source_(source), apply_(std::move(apply)), done_(std::move(done)) {
    read();
}

void LogLoader::read() {
    if (source_.log.leader_epoch() != source_.epoch) return;
    next_ = std::max(next_, source_.replicas.find(source_.partition)->log_start);
    if (next_ >= source_.log.end()) return done_();
    replication::FetchRequest request{.reader = {.node = NodeId(-2)}};
    request.partitions.push_back({.partition = source_.partition,
                                  .offset = next_,
                                  .current_leader_epoch = source_.epoch,
                                  .max_bytes = bytes_per_read});
    source_.replicas.fetch(std::move(request),
                           gate_.wrap([this](std::vector<replication::ReadResult> results) {
                               replay(results.front().records.flatten());
                           }));
}

// A read returns nothing while the last records of the follower are still being written.
void LogLoader::replay(const Bytes& batches) {
    const Offset before = next_;
    ByteView rest = batches.view();
    while (const auto batch = protocol::BatchView::read(rest)) {
        if (const auto applied = apply_(*batch); !applied) report(*batch, applied.error());
        next_ = std::max(next_, batch->next_offset());
        rest = rest.subspan(batch->size());
    }
    const Duration pause = next_ == before ? read_retry : Duration();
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

}  // namespace glasslog::coordinator
