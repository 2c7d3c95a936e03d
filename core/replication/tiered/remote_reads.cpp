#include "core/replication/tiered/remote_reads.hpp"

#include "core/base/check.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/tiered.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <numeric>
#include <utility>

namespace glasslog::replication {

namespace {

constexpr std::int64_t cache_bytes_max = 128 << 20;  // for all reactors together
constexpr Duration warning_interval = Duration::seconds(10);

// Results that came after their deadline wait for the next Fetch, because the cache can be too
// small for the blocks of all reads, or of one large batch.
constexpr std::size_t late_result_count_max = 8;
constexpr Duration late_result_time = Duration::seconds(60);

Unexpected<IoError> store_error(std::string detail, IoCode code = IoCode::failed) {
    return Unexpected{
        IoError{.code = code, .subject = "tiered storage", .detail = std::move(detail)}};
}

}  // namespace

RemoteReads::RemoteReads(const runtime::Runtime& runtime,
                         MetadataTopic& metadata,
                         TieringRule rule,
                         FindReplica find,
                         ListLocal list_local)
    : runtime_(runtime),
      metadata_(metadata),
      rule_(rule),
      find_(std::move(find)),
      list_local_(std::move(list_local)),
      cache_(runtime) {}

void RemoteReads::configure(const metadata::ConfigLayers& layers) {
    const auto number = [&](const auto& setting) {
        return std::clamp<std::int64_t>(metadata::broker_value(layers, setting), 1, INT32_MAX);
    };
    fetch_wait_max_ = Duration::milliseconds(number(settings::remote_fetch_max_wait_ms));
    search_wait_max_ =
        Duration::milliseconds(number(settings::remote_list_offsets_request_timeout_ms));
    scan_count_max_ =
        static_cast<std::size_t>(number(settings::remote_log_reader_max_pending_tasks));
    const std::int64_t cache_bytes =
        std::min(number(settings::remote_log_index_file_cache_total_size_bytes), cache_bytes_max);
    cache_.set_bytes_max(static_cast<std::size_t>(cache_bytes / runtime_.reactor_count));
    throttle_.set_rate(runtime_.clock.now(),
                       share_of_rate(layers,
                                     settings::remote_log_manager_fetch_max_bytes_per_second,
                                     runtime_.reactor_count));
    starts_after_last_copy_ =
        metadata::broker_value(layers, settings::follower_fetch_last_tiered_offset_enable);
}

// ------------------------------------------------------------------------------------------- scans

void RemoteReads::read(const Replica& replica,
                       const storage::ReadRequest& request,
                       IsolationLevel isolation,
                       Instant deadline,
                       runtime::IoDone<RemoteResult> done) {
    const Instant now = runtime_.clock.now();
    const RemoteResult nothing{.read = {.next = request.from}};
    if (throttle_.free_at(now) > now)
        return runtime_.executor.post(
            gate_.wrap([nothing, done = std::move(done)]() mutable { done(nothing); }));
    RemoteQuery query{request, replica.log().local_start()};
    query.read.upto = std::min(request.upto, query.local_start);
    // The local aborts are collected first, because retention can delete the segment of a marker
    // during the read. Neither tier would then report the abort. The property `no-aborted-read`
    // checks it.
    if (isolation == IsolationLevel::read_committed)
        query.local_aborted = replica.find_aborted({query.local_start, query.local_start}).found;
    auto answer =
        [this, nothing, upto = request.upto, name = replica.name(), done = std::move(done)](
            Expected<RemoteResult, IoError> result) mutable {
            if (!result && result.error().code == IoCode::full) return done(nothing);
            if (result && !result->read.batches.empty()) {
                const storage::ReadResult& read = result->read;
                CHECK(read.next <= upto, "the client must not see these records yet");
                throttle_.add(runtime_.clock.now(), read.batches.size());
                trace::emit(runtime_.trace,
                            trace::kinds::RemoteRead{name.topic,
                                                     name.index,
                                                     read.first,
                                                     read.next,
                                                     std::ssize(read.batches)});
            }
            done(std::move(result));
        };
    // The deadline always leaves time for a read from the cache.
    deadline = std::max(deadline, now + Duration::milliseconds(2));
    const Source source{replica.id(), replica.state()->epochs.latest(), isolation};
    // This Fetch takes over a late read only if that asked for nothing more. With a higher `upto`
    // it could return records that this client must not see yet, and with another isolation level
    // it could lack the aborted transactions. `answer` asserts the limit.
    for (auto& [ticket, scan] : scans_) {
        const storage::ReadRequest& begun = scan.read;
        if (scan.done || scan.source != source || begun.from != request.from ||
            begun.upto > query.read.upto || begun.max_bytes > request.max_bytes ||
            begun.min_one_batch != request.min_one_batch)
            continue;
        scan.done = std::move(answer);
        return set_deadline(ticket, late_results_.contains(ticket) ? now : deadline);
    }
    const storage::ReadRequest read = query.read;
    start(replica.id(), std::move(query), deadline, std::move(answer));
    scans_.at(last_ticket_).source = source;
    scans_.at(last_ticket_).read = read;
}

void RemoteReads::set_deadline(std::uint64_t ticket, Instant deadline) {
    scans_.at(ticket).deadline = runtime_.executor.at(deadline, gate_.wrap([this, ticket] {
        runtime::IoDone<RemoteResult> done = std::exchange(scans_.at(ticket).done, {});
        auto late = late_results_.extract(ticket);
        if (late.empty()) return done(store_error("the store is slow", IoCode::full));
        scans_.erase(ticket);
        if (done) done(std::move(late.mapped()));
    }));
}

// Fails with IoCode::full if the deadline has passed, or if too many scans are running.
void RemoteReads::start(const PartitionId& id,
                        RemoteQuery query,
                        Instant deadline,
                        runtime::IoDone<RemoteResult> done) {
    const std::uint64_t ticket = ++last_ticket_;
    Scan& scan = scans_[ticket];
    scan.done = std::move(done);
    if (runtime_.store == nullptr || scans_.size() - late_results_.size() > scan_count_max_) {
        return runtime_.executor.post(gate_.wrap([this, ticket] {
            finish(ticket,
                   runtime_.store == nullptr
                       ? store_error("remote.log.storage.system.enable is false on this broker")
                       : store_error("too many reads", IoCode::full));
        }));
    }
    set_deadline(ticket, deadline);
    if (try_scan(ticket, id, query)) return;
    metadata_.refresh(
        id,
        gate_.wrap(
            [this, ticket, id, query = std::move(query)](const Expected<void, IoError>& refreshed) {
                if (try_scan(ticket, id, query)) return;
                if (!refreshed) return finish(ticket, Unexpected{refreshed.error()});
                finish(ticket,
                       store_error(fmt::format("no segment is known for the offsets from {}",
                                               query.read.from)));
            }));
}

// Returns false if the metadata that was read so far lacks a segment.
bool RemoteReads::try_scan(std::uint64_t ticket, const PartitionId& id, const RemoteQuery& query) {
    const Replica* const replica = find_(id);
    if (replica == nullptr || replica->state() == nullptr) return false;
    ChainPtr chain = metadata_.log_of(id).chain(replica->lineage(), rule_);
    // Only a plain read is complete without the later segments. A missing one could have the marker
    // that aborts these records, or the first record with the wanted time. `RemoteScan::start`
    // asserts it.
    const bool needs_all = query.timestamp || query.local_aborted;
    const std::size_t first = chain->span_from(query.read.from);
    if (first == chain->spans.size() || chain->spans[first].from > query.read.from) return false;
    if (needs_all && chain->covered_from(query.read.from) < query.local_start) return false;
    // A search for a recent time also works while the store is down.
    const auto may_match = [&](const RemoteSpan& span) {
        return span.from < query.local_start &&
               span.segment.max_timestamp >= query.timestamp->milliseconds();
    };
    if (query.timestamp && std::ranges::none_of(chain->spans, may_match)) {
        runtime_.executor.post(gate_.wrap([this, ticket] { finish(ticket, RemoteResult()); }));
        return true;
    }
    std::unique_ptr<RemoteScan>& scan = scans_.at(ticket).scan;
    scan = std::make_unique<RemoteScan>(cache_, std::move(chain), query, rule_);
    scan->start([this, ticket](Expected<RemoteResult, IoError> result) {
        finish(ticket, std::move(result));
    });
    return true;
}

void RemoteReads::finish(std::uint64_t ticket, Expected<RemoteResult, IoError> result) {
    const Instant now = runtime_.clock.now();
    if (!result) runtime::count(runtime_, runtime::Counter::remote_fetch_errors);
    if (!result && now >= quiet_until_) {
        quiet_until_ = now + warning_interval;
        if (result.error().code == IoCode::damaged) ++runtime_.trace.damage_counters().found_count;
        trace::log(
            runtime_.trace,
            trace::LogLevel::warning,
            "tiered",
            fmt::format("cannot read from the store: {}; clients retry", result.error().text()));
    }
    Scan& scan = scans_.at(ticket);
    if (result && !scan.done && scan.source) return keep_late(ticket, std::move(*result));
    runtime::IoDone<RemoteResult> done = std::move(scan.done);
    scans_.erase(ticket);
    if (done) done(std::move(result));
}

void RemoteReads::keep_late(std::uint64_t ticket, RemoteResult result) {
    const auto oldest = late_results_.begin();
    if (late_results_.size() >= late_result_count_max && !scans_.at(oldest->first).done) {
        scans_.erase(oldest->first);
        late_results_.erase(oldest);
    }
    late_results_.emplace(ticket, std::move(result));
    scans_.at(ticket).scan.reset();
    set_deadline(ticket, runtime_.clock.now() + late_result_time);
}

// -------------------------------------------------------------------------------- searches by time

// A request for the latest offset has the same errors, and returns how far the client may read.
void RemoteReads::list_offset(const OffsetRequest& request, Answer<ListOffsetReply> done) {
    OffsetRequest first = request;
    if (request.timestamp >= 0) first.timestamp = -1;
    list_local_(
        first,
        gate_.wrap([this, request, done = std::move(done)](const ListOffsetReply& local) mutable {
            if (local.error != WireError::none) return done(local);
            if (request.timestamp < 0) return search_largest(request, local, std::move(done));
            search(request, local.offset, std::move(done));
        }));
}

// The metadata has the largest timestamp of each segment, and a search by time finds its record
// (KAFKA-17552).
void RemoteReads::search_largest(OffsetRequest request,
                                 const ListOffsetReply& local,
                                 Answer<ListOffsetReply> done) {
    const Replica* const replica = find_(request.partition);
    if (replica == nullptr || !replica->has_remote_part()) return done(local);
    const storage::PartitionLog& log = replica->log();
    const ChainPtr chain = metadata_.log_of(replica->id()).chain(replica->lineage(), rule_);
    // A segment whose metadata is not read yet could have the largest timestamp. The client gets an
    // error and retries, instead of a wrong offset.
    if (chain->covered_from(log.log_start()) < log.local_start())
        return done({.error = WireError::kafka_storage_error});
    for (const RemoteSpan& span : chain->spans) {
        if (span.upto > log.log_start() && span.from < log.local_start())
            request.timestamp = std::max(request.timestamp, span.segment.max_timestamp);
    }
    // As in a log without a store, nothing is found while the record with the largest timestamp is
    // not readable. The property `offsets-match-log` checks it.
    const auto is_newer = [&](const storage::SegmentSummary& segment) {
        return segment.has_timestamp &&
               segment.largest_timestamp.milliseconds() > request.timestamp;
    };
    const Candidate candidate{local, std::max<std::int64_t>(local.timestamp, 0), request.timestamp};
    if (candidate.low > candidate.high ||
        (local.offset == no_offset && std::ranges::any_of(log.segments(), is_newer)))
        return done(local);
    bisect_largest(request, candidate, std::move(done));
}

// The first search usually finds the record. But a segment also counts those below the log start,
// and those that an unclean election has replaced. Then each search halves the range.
void RemoteReads::bisect_largest(OffsetRequest request,
                                 Candidate candidate,
                                 Answer<ListOffsetReply> done) {
    auto searched =
        [this, request, candidate, done = std::move(done)](const ListOffsetReply& reply) mutable {
            if (reply.error != WireError::none || reply.timestamp >= candidate.high)
                return done(reply);
            if (reply.offset == no_offset) {
                candidate.high = request.timestamp - 1;
            } else {
                candidate = {reply, reply.timestamp + 1, candidate.high};
            }
            if (candidate.low > candidate.high) return done(candidate.reply);
            request.timestamp = std::midpoint(candidate.low, candidate.high);
            bisect_largest(request, candidate, std::move(done));
        };
    list_offset(request, std::move(searched));
}

void RemoteReads::search(const OffsetRequest& request,
                         Offset readable_end,
                         Answer<ListOffsetReply> done) {
    const Replica* const replica = find_(request.partition);
    if (replica == nullptr || replica->state() == nullptr)
        return list_local_(request, std::move(done));
    const Offset local_start = replica->log().local_start();
    if (!replica->has_remote_part()) return search_local(request, local_start, std::move(done));
    auto searched = [this, request, readable_end, local_start, done = std::move(done)](
                        const Expected<RemoteResult, IoError>& result) mutable {
        if (!result) {
            const bool is_late = result.error().code == IoCode::full;
            return done(
                {.error = is_late ? WireError::request_timed_out : WireError::kafka_storage_error});
        }
        if (const auto& found = result->found) {
            // A read_committed consumer that got an offset beyond the last stable one would seek
            // past records of a transaction that is still open.
            if (found->offset >= readable_end) return done({});
            return done({WireError::none,
                         found->timestamp.milliseconds(),
                         found->offset,
                         found->leader_epoch});
        }
        search_local(request, local_start, std::move(done));
    };
    const RemoteQuery query{{replica->log().log_start(), local_start},
                            local_start,
                            WallTime::from_milliseconds(request.timestamp)};
    start(request.partition, query, runtime_.clock.now() + search_wait_max_, std::move(searched));
}

// The store has no match below `local_start`. If local retention has deleted a segment since then,
// no search may have seen it. The client would skip its records, so the search starts again.
void RemoteReads::search_local(const OffsetRequest& request,
                               Offset local_start,
                               Answer<ListOffsetReply> done) {
    auto searched =
        [this, request, local_start, done = std::move(done)](const ListOffsetReply& reply) mutable {
            const Replica* const replica = find_(request.partition);
            const bool has_moved = replica != nullptr && replica->has_remote_part() &&
                                   replica->log().local_start() != local_start;
            if (has_moved) return list_offset(request, std::move(done));
            done(reply);
        };
    list_local_(request, gate_.wrap(std::move(searched)));
}

// --------------------------------------------------------------------------------------- followers

void RemoteReads::read_history(const Replica& replica,
                               const LeaderTiers& leader,
                               runtime::IoDone<storage::History> done) {
    metadata_.refresh(replica.id(),
                      gate_.wrap([this, id = replica.id(), leader, done = std::move(done)](
                                     const Expected<void, IoError>& refreshed) mutable {
                          if (runtime_.store == nullptr)
                              return done(store_error(
                                  "remote.log.storage.system.enable is false on this broker"));
                          if (!refreshed) return done(Unexpected{refreshed.error()});
                          read_epochs(id, leader, std::move(done));
                      }));
}

// The last offset and its epoch identify the leader's history, and its epochs show which of the
// earlier segments belong to it. After an unclean election, a segment of the former leader can end
// at the same offset. A follower that began after that one would take over the epochs and producers
// of records that the partition has lost.
void RemoteReads::read_epochs(const PartitionId& id,
                              const LeaderTiers& leader,
                              runtime::IoDone<storage::History> done) {
    const auto& segments = metadata_.log_of(id).segments();
    const auto last = std::ranges::find_if(segments, [&](const auto& entry) {
        const RemoteSegment& one = entry.second;
        return one.state == RemoteState::copied && one.last == leader.last_copied &&
               !one.epochs.empty() && one.epochs.back().epoch == leader.last_epoch;
    });
    if (last == segments.end())
        return done(store_error(
            fmt::format("no segment is known that ends at offset {}", leader.last_copied)));
    auto choose = [this, id, leader, chosen = last->second, done = std::move(done)](
                      const Expected<Bytes, IoError>& text) mutable {
        if (!text) return done(Unexpected{text.error()});
        auto epochs = log::decode_epoch_checkpoint(text->view());
        if (!epochs) return done(store_error(epochs.error().text()));
        const Lineage lineage{std::move(*epochs), Offset(0), chosen.end()};
        for (const auto& [key, one] : metadata_.log_of(id).segments()) {
            const bool is_earlier = one.end() >= leader.local_start && one.end() < chosen.end();
            if (!starts_after_last_copy_ && is_earlier && one.state == RemoteState::copied &&
                matching_end(one, lineage) == one.end())
                chosen = one;
        }
        read_producers(chosen, lineage.epochs, std::move(done));
    };
    runtime_.store->get(object_key(last->second.id, last->second.base, epochs_suffix),
                        whole_object,
                        gate_.wrap(std::move(choose)));
}

void RemoteReads::read_producers(const RemoteSegment& segment,
                                 log::EpochCache epochs,
                                 runtime::IoDone<storage::History> done) {
    epochs.truncate_from_end(segment.end());
    storage::History history{.end = segment.end(), .epochs = std::move(epochs)};
    auto complete = [this, history = std::move(history), done = std::move(done)](
                        const Expected<Bytes, IoError>& bytes) mutable {
        if (!bytes) return done(Unexpected{bytes.error()});
        auto producers = log::decode_snapshot(bytes->view());
        if (!producers) return done(store_error(producers.error().text()));
        // Without the producers, this replica would as leader store a retry twice, and would not
        // know the transactions that are open at the end of the segment. The planted mistake
        // skips_producers omits them. The property `no-duplicate-in-log` checks the retries.
        if (rule_ != TieringRule::skips_producers) history.producers = std::move(*producers);
        done(std::move(history));
    };
    const std::string_view suffix = storage::suffix(storage::SegmentFile::snapshot);
    runtime_.store->get(object_key(segment.id, segment.base, suffix),
                        whole_object,
                        gate_.wrap(std::move(complete)));
}

}  // namespace glasslog::replication
