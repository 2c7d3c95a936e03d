#include "core/replication/tiered/metadata_topic.hpp"

#include "core/base/check.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/protocol/batch/batch_builder.hpp"
#include "core/protocol/messages/partitions/list_offsets.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/trace/log.hpp"

#include <utility>

namespace glasslog::replication {

namespace {

constexpr std::int32_t metadata_fetch_bytes = 1 << 20;
constexpr Duration metadata_timeout = Duration::seconds(5);

Unexpected<IoError> topic_error(std::string detail) {
    return Unexpected{
        IoError{.subject = std::string(remote_log_metadata_topic), .detail = std::move(detail)}};
}

const RemoteSegmentId& id_of(const RemoteRecord& record) {
    return std::visit([](const auto& one) -> const RemoteSegmentId& { return one.id; }, record);
}

// The key of a repeated record is this text, and the offset at which its batch must begin.
constexpr std::string_view only_at = "only at ";

bool is_out_of_range(const protocol::FetchResponse& response) {
    const auto& topics = response.responses;
    return !topics.empty() && !topics.front().partitions.empty() &&
           topics.front().partitions.front().error_code == WireError::offset_out_of_range;
}

using ListedStart = Expected<rpc::Answered<protocol::ListOffsetsResponse>, rpc::RpcError>;

Expected<Offset, IoError> listed_start(const ListedStart& answer) {
    if (!answer) return topic_error(answer.error().text());
    const auto& topics = answer->response.topics;
    if (topics.empty() || topics.front().partitions.empty())
        return topic_error("the response is empty");
    const auto& partition = topics.front().partitions.front();
    if (partition.error_code == WireError::none) return partition.offset;
    return topic_error(std::string(protocol::name(partition.error_code)));
}

using Produced = Expected<rpc::Answered<protocol::ProduceResponse>, rpc::RpcError>;

Expected<Offset, IoError> produced_offset(const Produced& answer) {
    if (!answer) return topic_error(answer.error().text());
    const auto& topics = answer->response.responses;
    if (topics.empty() || topics.front().partition_responses.empty())
        return topic_error("the response is empty");
    const auto& partition = topics.front().partition_responses.front();
    if (partition.error_code != WireError::none)
        return topic_error(std::string(protocol::name(partition.error_code)));
    return partition.base_offset;
}

}  // namespace

MetadataTopic::MetadataTopic(const runtime::Runtime& runtime,
                             const std::string& listener,
                             Scope scope)
    : runtime_(runtime),
      reads_(runtime, {listener, "remote-log-metadata-reader"}),
      writes_(runtime, {listener, "remote-log-metadata-writer"}),
      scope_(scope) {}

void MetadataTopic::apply(metadata::ImagePtr image) {
    const metadata::Topic* const topic = image->find_topic(remote_log_metadata_topic);
    // A topic that is created again begins at offset 0. With the old positions, this broker would
    // skip its first records, and judge segments by states that no other broker has. `fetch`
    // asserts it.
    if (topic_ != nullptr && (topic == nullptr || topic->id != topic_->id)) {
        gate_.close();
        logs_.clear();
        ++load_count_;
        for (auto& [index, reading] : std::exchange(readings_, {})) {
            for (Waiting& waiting : reading.waiting)
                fail_later(std::move(waiting.done));
        }
    }
    image_ = std::move(image);
    topic_ = topic;
}

void MetadataTopic::fail_later(Done done) {
    runtime_.executor.post(life_.wrap(
        [done = std::move(done)]() mutable { done(topic_error("the topic does not exist")); }));
}

void MetadataTopic::refresh(const PartitionId& partition, Done done) {
    if (!exists()) return fail_later(std::move(done));
    read_upto(metadata_partition_of(partition, topic_->partitions.size()),
              {Offset(0), std::move(done)});
}

void MetadataTopic::append(const RemoteRecord& record, Done done) {
    if (!exists()) return fail_later(std::move(done));
    const PartitionIndex index =
        metadata_partition_of(id_of(record).partition_id(), topic_->partitions.size());
    const Bytes value = encode_remote_record(record);
    const Bytes batch = protocol::single_record_batch(
        {},
        {.timestamp = runtime_.clock.wall().milliseconds(), .value = value.view()});
    // The first record of a segment is never repeated, because each attempt has another id.
    write(index, batch, std::holds_alternative<RemoteSegmentUpdate>(record), std::move(done));
}

std::multimap<Offset, const RemoteSegment*> MetadataTopic::live_segments() const {
    std::multimap<Offset, const RemoteSegment*> live;
    for (const auto& [partition, log] : logs_) {
        for (const auto& [id, segment] : log.segments())
            live.emplace(origins_.at(id), &segment);
    }
    return live;
}

// Suppose that a segment is deleted while its description is on the way. Without the condition in
// the key it would return as `copied`, and replicas would rely on objects that are gone.
void MetadataTopic::repeat(PartitionIndex index,
                           const std::vector<const RemoteSegment*>& segments,
                           Done done) {
    const std::string key = fmt::format("{}{}", only_at, position(index));
    const std::int64_t now = runtime_.clock.wall().milliseconds();
    protocol::BatchBuilder batch({});
    const auto add = [&](const RemoteRecord& record) {
        batch.append(
            {.timestamp = now, .key = as_bytes(key), .value = encode_remote_record(record).view()});
    };
    for (const RemoteSegment* const segment : segments) {
        RemoteSegment begun = *segment;
        begun.state = RemoteState::copying;
        add(begun);
        add(RemoteSegmentUpdate{segment->id, segment->broker, now, {}, segment->state});
        if (batch.size() > metadata_fetch_bytes / 2) break;
    }
    write(index, batch.build(), true, std::move(done));
}

void MetadataTopic::write(PartitionIndex index, const Bytes& batch, bool is_repeatable, Done done) {
    // After a new load, a position beyond this batch does not prove that its segment is known: the
    // description may have moved to the end. `upload` would then remove a finished copy's objects.
    done = [this, load = load_count_, done = std::move(done)](
               Expected<void, IoError> outcome) mutable {
        if (outcome && load != load_count_)
            return done(topic_error("it has been cleaned meanwhile"));
        done(std::move(outcome));
    };
    protocol::ProduceRequest request{
        .acks = -1,
        .timeout_ms = static_cast<std::int32_t>(metadata_timeout.milliseconds()),
        .topic_data = {{topic_->name, topic_->id, {{index, Payload(batch)}}}}};
    auto read_back =
        [this, index, topic = topic_->id, done = std::move(done)](const Produced& answer) mutable {
            const auto offset = produced_offset(answer);
            if (!offset) return done(Unexpected{offset.error()});
            if (!exists() || topic_->id != topic) return fail_later(std::move(done));
            read_upto(index, {*offset + 1, std::move(done)});
        };
    if (is_repeatable) writes_.allow_late_copy(*image_, topic_->find(index)->leader, request);
    writes_.send(*image_,
                 topic_->find(index)->leader,
                 std::move(request),
                 {.timeout = metadata_timeout},
                 life_.wrap(std::move(read_back)));
}

void MetadataTopic::read_upto(PartitionIndex index, Waiting waiting) {
    if (!readings_.contains(index)) readings_[index].topic = topic_->id;
    Reading& reading = readings_.at(index);
    reading.waiting.push_back(std::move(waiting));
    if (reading.waiting.size() == 1) fetch(index);
}

void MetadataTopic::fetch(PartitionIndex index) {
    const Reading& begun = readings_.at(index);
    CHECK(begun.topic == topic_->id, "the position belongs to a deleted topic");
    protocol::FetchRequest request;
    request.max_bytes = metadata_fetch_bytes;
    request.topics.push_back({topic_->name,
                              topic_->id,
                              {{.partition = index,
                                .fetch_offset = begun.position,
                                .partition_max_bytes = metadata_fetch_bytes}}});
    // This Fetch serves only the callers that wait already. Later ones may need records that are
    // committed after the leader has answered it.
    auto fetched = [this, index, count = begun.waiting.size()](const Fetched& answer) {
        if (answer && is_out_of_range(answer->response)) return find_start(index, count);
        Reading& reading = readings_.at(index);
        const Offset before = reading.position;
        const Expected<void, IoError> outcome = take(reading, answer);
        if (outcome && reading.position > before) return fetch(index);
        serve(index, count, outcome);
    };
    reads_.send(*image_,
                topic_->find(index)->leader,
                std::move(request),
                {.timeout = metadata_timeout},
                gate_.wrap(std::move(fetched)));
}

// The records that were cleaned away may have deleted any of the known segments, so all are read
// again. So they are if the partition has lost its end.
void MetadataTopic::find_start(PartitionIndex index, std::size_t count) {
    protocol::ListOffsetsRequest request;
    request.replica_id = no_node;
    request.topics.push_back(
        {topic_->name, {{.partition_index = index, .timestamp = protocol::earliest_timestamp}}});
    auto listed = [this, index, count](const ListedStart& answer) {
        const Expected<Offset, IoError> start = listed_start(answer);
        if (!start) return serve(index, count, Unexpected{start.error()});
        if (std::exchange(readings_.at(index).position, *start) == *start)
            return serve(index, count, topic_error("its leader has changed"));
        ++load_count_;
        std::erase_if(logs_, [&](const auto& one) {
            return metadata_partition_of(one.first, topic_->partitions.size()) == index;
        });
        fetch(index);
    };
    reads_.send(*image_,
                topic_->find(index)->leader,
                std::move(request),
                {.timeout = metadata_timeout},
                gate_.wrap(std::move(listed)));
}

// Answers the first `count` callers.
void MetadataTopic::serve(PartitionIndex index,
                          std::size_t count,
                          const Expected<void, IoError>& outcome) {
    Reading& reading = readings_.at(index);
    const Offset reached = reading.position;
    const auto first = reading.waiting.begin();
    const auto last = first + static_cast<std::ptrdiff_t>(count);
    std::vector<Waiting> served(std::make_move_iterator(first), std::make_move_iterator(last));
    reading.waiting.erase(first, last);
    if (!reading.waiting.empty()) fetch(index);
    for (Waiting& one : served) {
        // A new leader can hide the caller's record behind a stale high watermark. Success
        // would make the caller believe that it has seen all earlier records. `lead` would then
        // move the log start past a segment that it does not know, and delete it later. The
        // property `tiers-complete` checks it.
        const bool is_behind = outcome && reached < one.upto;
        one.done(is_behind ? topic_error("its leader has changed") : outcome);
    }
}

Expected<void, IoError> MetadataTopic::take(Reading& reading, const Fetched& answer) {
    if (!answer) return topic_error(answer.error().text());
    const auto& topics = answer->response.responses;
    if (topics.empty() || topics.front().partitions.empty())
        return topic_error("the response is empty");
    const auto& partition = topics.front().partitions.front();
    if (partition.error_code != WireError::none)
        return topic_error(std::string(protocol::name(partition.error_code)));
    const Bytes batches = partition.records.value_or(Payload()).flatten();
    ByteView rest = batches.view();
    while (const auto batch = protocol::BatchView::read(rest)) {
        if (!batch->is_crc_right()) return topic_error("a batch has a wrong CRC");
        // Each record is replayed once. A correct leader returns nothing below the position, so
        // this only guards against a faulty one: a repeated `copying` and `copied` would bring back
        // a deleted segment, and replicas would rely on objects that are gone.
        if (batch->base_offset() >= reading.position && !batch->is_control()) replay(*batch);
        reading.position = std::max(reading.position, batch->next_offset());
        rest = rest.subspan(batch->size());
    }
    return {};
}

// What cannot be decoded is skipped, because it would otherwise block the tiers of every partition
// for ever. The CRC was right, so it is a type that Glasslog does not write, or a client's record.
// This assumes that nobody describes Glasslog's segments in such records: a segment whose `copied`
// was skipped would look abandoned, and its objects would be deleted.
void MetadataTopic::replay(const protocol::BatchView& batch) {
    const auto section = protocol::RecordSection::open(batch, metadata_fetch_bytes);
    if (!section) return;
    for (protocol::RecordIterator records = section->records(); records.next();) {
        const std::string_view key = as_text(records.record().key.value_or(ByteView()));
        if (key.starts_with(only_at) && key != fmt::format("{}{}", only_at, batch.base_offset()))
            return;
        auto record = decode_remote_record(records.record().value.value_or(ByteView()));
        if (!record) {
            trace::log(runtime_.trace,
                       trace::LogLevel::warning,
                       "tiered",
                       fmt::format("skipping the record at offset {} of {}: {}",
                                   batch.base_offset(),
                                   topic_->name,
                                   record.error().text()));
            continue;
        }
        const PartitionId id = id_of(*record).partition_id();
        if (scope_ == Scope::reactor && reactor_of(id, runtime_.reactor_count) != runtime_.reactor)
            continue;
        if (scope_ == Scope::cluster && std::holds_alternative<RemoteSegment>(*record))
            origins_[id_of(*record).id] = batch.base_offset();
        logs_[id].replay(std::move(*record));
        if (logs_[id].segments().empty()) logs_.erase(id);
    }
}

}  // namespace glasslog::replication
