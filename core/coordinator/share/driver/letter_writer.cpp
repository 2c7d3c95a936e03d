#include "core/coordinator/share/driver/letter_writer.hpp"

#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/topics.hpp"
#include "core/coordinator/group/machine/group_settings.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/replication/replica_manager.hpp"
#include "core/trace/log.hpp"

namespace glasslog::coordinator::share {
namespace {

using protocol::WireError;

constexpr Duration letter_timeout = Duration::seconds(5);
constexpr Duration letter_warning_interval = Duration::seconds(30);
constexpr std::int32_t original_read_bytes = 256 << 10;

WireError error_of(const protocol::ProduceResponse& response) {
    const auto& topics = response.responses;
    if (topics.empty() || topics.front().partition_responses.empty())
        return WireError::unknown_server_error;
    return topics.front().partition_responses.front().error_code;
}

// The errors that a single letter, or the size of the batch, can cause.
bool rejects_content(WireError error) {
    return error == WireError::message_too_large || error == WireError::record_list_too_large ||
           error == WireError::invalid_record;
}

// The errors that depend on the settings and ACLs of the topic.
bool rejects_all(WireError error) {
    return error == WireError::invalid_timestamp || error == WireError::topic_authorization_failed;
}

// Letters that took this long may have been refused only for their delay, so fresh ones can pass.
// A limit that no letter could meet counts as a setting that rejects all.
Duration letter_age_max(std::int64_t topic_limit_ms) {
    constexpr std::int64_t lowest_ms = 100;
    return Duration::milliseconds(
        std::clamp(topic_limit_ms, lowest_ms, letter_timeout.milliseconds()));
}

std::vector<OffsetRange> ranges_of(const std::vector<DeadLetters>& due) {
    std::vector<OffsetRange> ranges;
    for (const DeadLetters& letters : due)
        ranges.push_back(letters.range);
    return ranges;
}

// Drops the letters after `last`, which must not be before the first letter.
void keep_upto(std::vector<DeadLetters>& due, Offset last) {
    std::erase_if(due, [&](const DeadLetters& one) { return one.range.first > last; });
    due.back().range.last = std::min(due.back().range.last, last);
}

}  // namespace

LetterWriter::LetterWriter(const runtime::Runtime& runtime,
                           replication::ReplicaManager& replicas,
                           Setup setup)
    : runtime_(runtime),
      replicas_(replicas),
      setup_(std::move(setup)),
      channel_(runtime, {setup_.listener, "share-dead-letters"}) {}

void LetterWriter::write(const ShareKey& key,
                         LeaderEpoch epoch,
                         std::vector<DeadLetters> due,
                         Done done) {
    Job job{key, dead_letter_topic(*image_, key.group), std::move(due), std::move(done)};
    const replication::State* const log = replicas_.find({key.topic, key.index});
    if (log == nullptr) return finish(std::move(job.done), {});
    // The group no longer has such a topic, or an unclean election has removed the records.
    if (job.topic.empty() || job.due.front().range.first >= log->log_end)
        return finish(std::move(job.done), ranges_of(job.due));
    if (const auto why =
            dead_letter_topic_complaint({*image_, setup_.file, setup_.node}, job.topic))
        return drop(std::move(job), *why);
    const metadata::Topic* const target = image_->find_topic(job.topic);
    // A group that rejects its own letters would otherwise produce letters without end.
    if (target != nullptr && target->id == key.topic)
        return drop(std::move(job), "the records are from this topic");
    if (target == nullptr) {
        setup_.create_topic(job.topic);
        return postpone(std::move(job), "the topic is being created");
    }
    const GroupSettings own(*image_, key.group);
    if (own.get(settings::errors_deadletterqueue_copy_record_enable))
        return read_originals(std::move(job), epoch);
    produce(std::move(job));
}

void LetterWriter::read_originals(Job job, LeaderEpoch epoch) {
    const replication::PartitionId source{job.key.topic, job.key.index};
    const Offset from = job.due.front().range.first;
    auto on_read = [this, from, job = std::move(job)](
                       const std::vector<replication::ReadResult>& results) mutable {
        const replication::ReadResult& result = results.front();
        const WireError error = result.error;
        const bool is_lost =
            error == WireError::offset_out_of_range || error == WireError::corrupt_message;
        if (!is_lost && result.records.empty()) {
            const std::string why = fmt::format("record {} cannot be read yet", from);
            return postpone(std::move(job), why);
        }
        job.originals = split_read(result.records, {}, {from, result.high_watermark - 1});
        if (job.originals.batches.empty()) {
            // The first originals are deleted or damaged. Later ones need another read.
            const replication::State* const log = replicas_.find({job.key.topic, job.key.index});
            keep_upto(job.due, log == nullptr ? from : std::max(from, log->log_start - 1));
        }
        produce(std::move(job));
    };
    replicas_.fetch({.partitions = {{source, from, epoch, no_leader_epoch, original_read_bytes}}},
                    gate_.wrap(std::move(on_read)));
}

void LetterWriter::produce(Job job) {
    const metadata::Topic* const source = image_->find_topic(job.key.topic);
    const metadata::Topic* const target = image_->find_topic(job.topic);
    if (source == nullptr || target == nullptr || target->partitions.empty())
        return finish(std::move(job.done), {});
    const metadata::ConfigLayers layers{*image_, setup_.file, setup_.node};
    const std::int64_t bytes_max =
        metadata::topic_value(layers, job.topic, settings::max_message_bytes);
    const Instant stale_at =
        runtime_.clock.now() +
        letter_age_max(
            metadata::topic_value(layers, job.topic, settings::message_timestamp_before_max_ms));
    LetterBatch batch =
        letter_batch({job.key.group,
                      source->name,
                      job.key.index,
                      runtime_.clock.wall(),
                      static_cast<std::size_t>(std::clamp<std::int64_t>(bytes_max, 0, 16 << 20)),
                      job.letter_count_max},
                     job.due,
                     job.originals);
    const PartitionIndex index(job.key.index.value() %
                               static_cast<std::int32_t>(target->partitions.size()));
    // The letters need all in-sync replicas, because their records are archived after the response.
    // With acks=1, the leader of the letters could fail, and leave a record that has neither been
    // processed nor reported. The property `dead-letters-exact` checks it.
    protocol::ProduceRequest request{
        .acks = -1,
        .timeout_ms = static_cast<std::int32_t>(letter_timeout.milliseconds()),
        .topic_data = {{target->name, target->id, {{index, Payload(batch.bytes)}}}}};
    auto produced = [this, stale_at, job = std::move(job), batch = std::move(batch)](
                        const auto& answer) mutable {
        if (!answer) return postpone(std::move(job), answer.error().text());
        const WireError error = error_of(answer->response);
        if (error == WireError::invalid_timestamp && runtime_.clock.now() >= stale_at)
            return postpone(std::move(job), "they were on their way for too long");
        on_produced(std::move(job), std::move(batch), error);
    };
    channel_.send(*image_,
                  target->find(index)->leader,
                  std::move(request),
                  {.timeout = letter_timeout},
                  gate_.wrap(std::move(produced)));
}

// A rejected batch is halved until the topic accepts it, so that one bad letter does not take the
// others with it.
void LetterWriter::on_produced(Job job, LetterBatch batch, WireError error) {
    if (rejects_content(error) && (batch.letter_count > 1 || !job.originals.batches.empty())) {
        if (batch.letter_count == 1) job.originals = {};
        job.letter_count_max = (batch.letter_count + 1) / 2;
        return produce(std::move(job));
    }
    // Retries would not help, and the records would hold back the start, and so the group, forever.
    if (rejects_content(error) || rejects_all(error)) {
        warn(job, "records are archived without them", protocol::name(error));
    } else if (error != WireError::none) {
        return postpone(std::move(job), protocol::name(error));
    }
    finish(std::move(job.done), std::move(batch.covered));
}

void LetterWriter::postpone(Job job, std::string_view why) {
    warn(job, "retrying", why);
    finish(std::move(job.done), {});
}

void LetterWriter::drop(Job job, std::string_view why) {
    warn(job, "records are archived without them", why);
    finish(std::move(job.done), ranges_of(job.due));
}

void LetterWriter::finish(Done done, std::vector<OffsetRange> finished) {
    runtime_.executor.post(
        gate_.wrap([done = std::move(done), finished = std::move(finished)]() mutable {
            done(std::move(finished));
        }));
}

void LetterWriter::warn(const Job& job, std::string_view consequence, std::string_view why) {
    const Instant now = runtime_.clock.now();
    const std::string subject = job.key.group + std::string(consequence);
    if (const auto last = warned_until_.find(subject);
        last != warned_until_.end() && now < last->second)
        return;
    std::erase_if(warned_until_, [&](const auto& entry) { return entry.second <= now; });
    warned_until_[subject] = now + letter_warning_interval;
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "coordinator",
               fmt::format("cannot write dead letters of group {} to topic {:.249}: {}; {}",
                           job.key.group,
                           job.topic,
                           why,
                           consequence));
}

}  // namespace glasslog::coordinator::share
