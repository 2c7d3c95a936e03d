#include "core/replication/fetch/fetch_join.hpp"

#include "core/replication/fetch/aborted_in_response.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/replication/tiered/remote_reads.hpp"
#include "core/runtime/rare_paths.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

void add_records(ReadResult& result, storage::ReadResult read) {
    result.records = std::move(read.batches);
    if (!result.aborted.empty()) keep_those_of(result.records.flatten().view(), result.aborted);
}

WireError error_of_read(const IoError& error) {
    if (error.code == IoCode::not_found) return WireError::offset_out_of_range;
    return error.code == IoCode::closed ? WireError::not_leader_or_follower
                                        : WireError::kafka_storage_error;
}

}  // namespace

FetchJoin::FetchJoin(const runtime::Runtime& runtime, Replicas replicas, RemoteReads& remote)
    : runtime_(runtime), replicas_(std::move(replicas)), remote_(remote) {}

FetchJoin::Job* FetchJoin::find(Ticket ticket) {
    const auto at = jobs_.find(ticket);
    return at == jobs_.end() ? nullptr : at->second.get();
}

void FetchJoin::start(FetchRequest request, Answer<std::vector<ReadResult>> done) {
    const Ticket ticket(++last_ticket_);
    auto job = std::make_unique<Job>();
    job->request = std::move(request);
    job->done = std::move(done);
    job->results.reserve(job->request.partitions.size());
    jobs_.emplace(ticket, std::move(job));
    read_on(ticket);
    if (Job* begun = find(ticket)) begun->is_in_call = false;
}

// Reads until a partition needs the disk or is being opened, or all are read.
void FetchJoin::read_on(Ticket ticket) {
    Job* job = find(ticket);
    while (job != nullptr && job->results.size() < job->request.partitions.size()) {
        if (!read_next(ticket, *job)) return;
    }
    if (job == nullptr) return;
    if (!job->is_in_call) return answer(ticket);
    runtime_.executor.post(gate_.wrap([this, ticket] { answer(ticket); }));
}

// Returns false if a callback continues later.
bool FetchJoin::read_next(Ticket ticket, Job& job) {
    const PartitionRead& wanted = job.request.partitions[job.results.size()];
    Replica* replica = replicas_.find(wanted.partition);
    if (replica == nullptr) {
        job.add({.error = replicas_.missing(wanted.partition)});
        return true;
    }
    if (!replica->is_open()) {
        if (replica->when_open(gate_.wrap([this, ticket] { read_on(ticket); }))) return false;
        job.add({.error = WireError::not_leader_or_follower});
        return true;
    }
    const FetchReply reply = replica->fetch({.token = RequestToken(ticket.value()),
                                             .offset = wanted.offset,
                                             .current_leader_epoch = wanted.current_leader_epoch,
                                             .last_fetched_epoch = wanted.last_fetched_epoch,
                                             .reader = job.request.reader,
                                             .isolation = job.request.isolation,
                                             .log_start = wanted.log_start});
    const bool is_refused = reply.error != WireError::none || job.request.max_bytes < 0;
    if (is_refused) {
        const WireError error =
            reply.error != WireError::none ? reply.error : WireError::unknown_server_error;
        job.add({.error = error, .leader_epoch = replica->leader_epoch()});
        return true;
    }
    const NodeId near = job.request.near.empty()
                            ? no_node
                            : nearest_replica(*replica->state(), job.request.near, wanted.offset);
    if (near != no_node) {
        job.add({.high_watermark = reply.high_watermark,
                 .last_stable_offset = reply.last_stable_offset,
                 .log_start = reply.log_start,
                 .preferred = near,
                 .leader_epoch = replica->leader_epoch()});
        return true;
    }
    return read_log(ticket, job, *replica, reply);
}

bool FetchJoin::read_log(Ticket ticket, Job& job, Replica& replica, const FetchReply& reply) {
    ReadResult result{.high_watermark = reply.high_watermark,
                      .last_stable_offset = reply.last_stable_offset,
                      .log_start = reply.log_start,
                      .diverging = reply.diverging,
                      .leader_epoch = replica.leader_epoch(),
                      .seen = {reply.upto, reply.committed_bytes}};
    const std::int64_t left = job.request.max_bytes - static_cast<std::int64_t>(job.bytes);
    const std::int64_t own = job.request.partitions[job.results.size()].max_bytes;
    const std::int64_t limit = std::max<std::int64_t>(std::min(left, own), 0);
    const bool is_first = job.bytes == 0;
    const Offset from = std::max(reply.offset, job.resume_at);
    if (from >= reply.upto || (limit == 0 && !is_first)) {
        job.add(std::move(result));
        return true;
    }
    storage::ReadRequest request{.from = from,
                                 .upto = reply.upto,
                                 .max_bytes = static_cast<std::size_t>(limit),
                                 .min_one_batch = is_first};
    if (is_first && is_forced(runtime_, runtime::RarePath::partial_fetch)) request.max_bytes = 1;
    if (has_moved_to_store(job, from)) {
        read_store(ticket, replica, request, std::move(result));
        return false;
    }
    // The aborts are looked up before the read, during which retention or compaction can remove
    // them. The response would otherwise have aborted records without saying so, and the consumer
    // would take them for committed. The read ends where the search ended, so that every record in
    // it is covered. The property `no-aborted-read` checks it.
    if (job.request.isolation == IsolationLevel::read_committed) {
        log::AbortedSearch search = replica.find_aborted(request);
        request.upto = search.upto;
        result.aborted = std::move(search.found);
    }
    if (auto cached = replica.read_cached(request)) {
        add_records(result, std::move(*cached));
        job.add(std::move(result));
        return true;
    }
    read_disk(ticket, replica, request, std::move(result));
    return false;
}

void FetchJoin::read_disk(Ticket ticket,
                          Replica& replica,
                          const storage::ReadRequest& request,
                          ReadResult result) {
    auto add = [this, ticket, &replica, from = request.from, result = std::move(result)](
                   Expected<storage::ReadResult, IoError> read) mutable {
        Job* const job = find(ticket);
        if (job == nullptr) return;
        // A truncation does not wait for reads. Suppose that this leader is deposed meanwhile, and
        // its records 8 and 9 are replaced. A follower in the old epoch would append the new 9
        // after its old 8. The test `ADiskReadThatOutlastsItsEpochReturnsNoRecords` checks it.
        if (read && replica.leader_epoch() != result.leader_epoch) return read_on(ticket);
        // Local retention has deleted the segment during the read (KAFKA-16073).
        // OFFSET_OUT_OF_RANGE would make a consumer skip records that the store still has.
        if (!read && has_moved_to_store(*job, from)) return read_on(ticket);
        if (read) {
            add_records(result, std::move(*read));
        } else {
            result = {.error = error_of_read(read.error())};
        }
        job->add(std::move(result));
        read_on(ticket);
    };
    replica.read(request, gate_.wrap(std::move(add)));
}

// True if `offset` is only in the store, in the partition that the job is reading.
bool FetchJoin::has_moved_to_store(const Job& job, Offset offset) {
    const Replica* const replica =
        replicas_.find(job.request.partitions[job.results.size()].partition);
    return replica != nullptr && replica->has_remote_part() &&
           offset < replica->log().local_start();
}

// Clients retry after KAFKA_STORAGE_ERROR. Kafka returns UNKNOWN_SERVER_ERROR, which stops some
// clients.
void FetchJoin::read_store(Ticket ticket,
                           const Replica& replica,
                           const storage::ReadRequest& request,
                           ReadResult result) {
    Job& begun = *find(ticket);
    if (!begun.store_deadline) begun.store_deadline = remote_.fetch_deadline();
    auto add = [this, ticket, from = request.from, result = std::move(result)](
                   Expected<RemoteResult, IoError> remote) mutable {
        Job& job = *find(ticket);
        if (!remote) {
            job.add({.error = WireError::kafka_storage_error});
        } else if (remote->read.batches.empty() && remote->read.next > from) {
            job.resume_at = remote->read.next;  // a gap in a topic that was once compacted
        } else {
            result.aborted = std::move(remote->aborted);
            add_records(result, std::move(remote->read));
            job.add(std::move(result));
        }
        read_on(ticket);
    };
    remote_.read(replica,
                 request,
                 begun.request.isolation,
                 *begun.store_deadline,
                 gate_.wrap(std::move(add)));
}

void FetchJoin::answer(Ticket ticket) {
    auto job = jobs_.extract(ticket);
    if (job.empty()) return;
    job.mapped()->done(std::move(job.mapped()->results));
}

}  // namespace glasslog::replication
