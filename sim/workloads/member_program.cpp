#include "sim/workloads/member_program.hpp"

#include "core/client/group/assignors.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/language/load_options.hpp"
#include "sim/workloads/tuned.hpp"

#include <utility>

namespace glasslog::sim {
namespace {

constexpr Duration member_poll_timeout = Duration::milliseconds(500);
constexpr Duration member_backoff = Duration::milliseconds(100);
constexpr Duration member_auto_commit_interval = Duration::seconds(1);

// No coordinator accepts such an offset again, so it would make all later commits fail.
void drop_offsets_of_former_topics(client::GroupOffsets& offsets,
                                   const client::Consumer& consumer) {
    std::erase_if(offsets, [&](const auto& entry) {
        const auto& [partition, offset] = entry;
        const std::optional<Offset> position = consumer.position(partition);
        return position &&
               consumer.topic_id(partition, *position) != consumer.topic_id(partition, offset);
    });
}

}  // namespace

client::GroupConfig member_config(const LoadSpec& spec) {
    const auto& load = std::get<MemberLoad>(spec.work);
    client::GroupConfig config;
    config.group_id = load.group;
    if (load.is_static) config.instance_id = spec.client;
    const char* const assignor = trace::spelling(load.assignor);
    if (load.protocol == MemberProtocol::classic) {
        config.assignors = {client::assignor_named(assignor).value_or(client::Assignor::range)};
    } else {
        config.protocol = client::GroupProtocol::consumer;
        if (load.assignor != Assignor::unset) config.server_assignor = assignor;
    }
    config.session_timeout = load.session_timeout;
    config.heartbeat_interval = load.heartbeat_interval;
    config.poll_interval_max = load.poll_interval_max;
    config.fetching.fetch_wait_max = load.fetch_wait_max;
    if (load.is_read_committed || !load.output.empty())
        config.fetching.isolation = client::Isolation::read_committed;
    config.auto_commit_interval.reset();
    if (load.commit == CommitMode::automatic)
        config.auto_commit_interval = member_auto_commit_interval;
    if (load.from == OffsetReset::latest) config.fetching.out_of_range = client::OutOfRange::latest;
    tune(spec.tuning, config.fetching);
    return config;
}

std::int16_t commit_error(const Expected<void, client::ClientError>& result) {
    return result ? std::int16_t{0} : traced_error(result.error());
}

trace::PartitionList partition_names(const client::PartitionSet& partitions) {
    trace::PartitionList names;
    for (const client::TopicPartition& partition : partitions)
        names.add(partition.text());
    return names;
}

MemberProgram::MemberProgram(const runtime::Runtime& runtime,
                             const client::ClusterConfig& cluster,
                             const LoadSpec& load,
                             History& history,
                             std::unique_ptr<ResultWriter> writer)
    : runtime_(runtime),
      history_(history),
      name_(load.client),
      subscription_(subscription_of(load)),
      load_(std::get<MemberLoad>(load.work)),
      consumer_(runtime, cluster, member_config(load), listener()),
      deserializer_(runtime, load_.schema),
      writer_(std::move(writer)) {}

client::RebalanceListener MemberProgram::listener() {
    client::RebalanceListener out;
    out.assigned = [this](const client::PartitionSet& partitions) {
        unread_.insert(partitions.begin(), partitions.end());
        report_change(trace::AssignmentChange::assigned, partitions);
    };
    out.revoked = [this](const client::PartitionSet& partitions) {
        release(trace::AssignmentChange::revoked, partitions);
    };
    out.lost = [this](const client::PartitionSet& partitions) {
        release(trace::AssignmentChange::lost, partitions);
    };
    return out;
}

void MemberProgram::report_change(trace::AssignmentChange change,
                                  const client::PartitionSet& partitions) {
    const trace::PartitionList names = partition_names(partitions);
    trace::emit(runtime_.trace,
                trace::kinds::PartitionsChanged{load_.group, consumer_.member_id(), change, names});
}

void MemberProgram::release(trace::AssignmentChange change,
                            const client::PartitionSet& partitions) {
    for (const TopicPartition& partition : partitions)
        uncommitted_.erase(partition);
    report_change(change, partitions);
}

void MemberProgram::start() {
    history_.journal().add({JournalEntry::What::started, name_});
    consumer_.subscribe(subscription_);
    if (writer_) {
        writer_->on_failure([this](std::string reason) { fail(std::move(reason)); });
        writer_->start();
    }
    poll();
}

void MemberProgram::finish() {
    if (writer_) writer_->finish();
}

bool MemberProgram::leave(UniqueFunction<void()> done) {
    stopped_ = std::move(done);
    return true;
}

void MemberProgram::poll() {
    if (stopped_) return consumer_.close(gate_.wrap([this](const auto& /*left*/) { stopped_(); }));
    if (sleeps_until([this] { poll(); })) return;
    consumer_.poll(
        static_cast<std::size_t>(load_.poll_records_max),
        member_poll_timeout,
        gate_.wrap([this](Expected<std::vector<client::ConsumedRecord>, client::ClientError> got) {
            if (got) give_back_surplus(*got);
            if (got && may_write_)
                return deserializer_.needs_fields() ? decode(*got) : receive(*got);
            if (got) give_back(*got);
            // As in Kafka, a static member that is fenced cannot join again.
            if (!got && got.error().code == protocol::WireError::fenced_instance_id)
                return fail(got.error().text());
            timer_ =
                runtime_.executor.at(runtime_.clock.now() + member_backoff, [this] { poll(); });
        }));
}

void MemberProgram::decode(const std::vector<client::ConsumedRecord>& records) {
    is_decoding_ = true;
    deserializer_.decode(records, [this, records](std::optional<std::string> problem) {
        is_decoding_ = false;
        problem ? fail(*std::move(problem)) : receive(records);
    });
}

// An automatic commit would otherwise cover these records.
void MemberProgram::give_back(const std::vector<client::ConsumedRecord>& records) {
    for (auto record = records.rbegin(); record != records.rend(); ++record)
        consumer_.seek(record->partition, record->offset);
}

// A poll that was waiting when `batch` was lowered still has the old limit.
void MemberProgram::give_back_surplus(std::vector<client::ConsumedRecord>& records) {
    for (; std::ssize(records) > load_.poll_records_max; records.pop_back())
        consumer_.seek(records.back().partition, records.back().offset);
}

void MemberProgram::receive(const std::vector<client::ConsumedRecord>& records) {
    for (const client::ConsumedRecord& record : records) {
        const auto& [topic, index] = record.partition;
        if (unread_.erase(record.partition) > 0)
            trace::emit(runtime_.trace,
                        trace::kinds::ReadingResumed{load_.group, topic, index, record.offset});
        if (!writer_) {  // otherwise the record counts as an input of a transaction
            history_.polled(name_, record, load_.is_read_committed);
            if (load_.is_read_committed) history_.received_committed(name_, record);
        }
        uncommitted_[record.partition] = record.offset + 1;
        unprocessed_.push_back(record);
    }
    if (load_.commit != CommitMode::before) return process_next();
    commit([this](bool is_committed) {
        if (!is_committed) unprocessed_.clear();  // another member may receive them again
        process_next();
    });
}

bool MemberProgram::change(const MemberLoad& load) {
    MemberLoad before = load_;
    load_.work = before.work = load.work;
    load_.poll_records_max = before.poll_records_max = load.poll_records_max;
    if (processing_since_) plan_processing();
    return print_options({.work = before}) == print_options({.work = load});
}

void MemberProgram::speed_up() {
    load_.work = Duration();
    if (writer_) writer_->speed_up();
    if (processing_since_) plan_processing();
}

// Records that were committed before their processing would be lost, so these are completed.
void MemberProgram::hurry() {
    is_hurried_ = load_.commit != CommitMode::before;
    if (is_hurried_ && processing_since_) process_next();
}

void MemberProgram::seek(const SeekOrder& order) {
    const TopicPartition partition = order.partition();
    const Offset offset(order.step.offset);
    if (stopped_ || is_decoding_ || !consumer_.assignment().contains(partition)) return;
    if (!seeks_.insert(order.id).second) return;
    consumer_.seek(partition, offset);
    consumer_.commit({{partition, offset}},
                     gate_.wrap([this, partition, offset, order](
                                    const Expected<void, client::ClientError>& result) {
                         report_commit(partition, offset, result);
                         seeks_.erase(order.id);
                         if (result) order.committed();
                     }));
    unread_.erase(partition);
    uncommitted_.erase(partition);
    const bool is_interrupted = processing_since_ && unprocessed_.front().partition == partition;
    std::erase_if(unprocessed_, [&](const auto& record) { return record.partition == partition; });
    if (is_interrupted) process_next();
    order.moved();
}

void MemberProgram::process_next() {
    if (std::exchange(processing_since_, std::nullopt)) timer_ = {};
    // The next owner of the partition continues at the first record that is given back.
    for (; is_hurried_ && !unprocessed_.empty(); unprocessed_.pop_back()) {
        const client::ConsumedRecord& record = unprocessed_.back();
        uncommitted_[record.partition] = record.offset;
        consumer_.seek(record.partition, record.offset);
    }
    if (unprocessed_.empty()) {
        if (!unwritten_.empty()) return write_results();
        if (load_.commit != CommitMode::after) return poll();
        return commit([this](bool /*is_committed*/) { poll(); });
    }
    processing_since_ = runtime_.clock.now();
    plan_processing();
}

void MemberProgram::plan_processing() {
    timer_ = runtime_.executor.at(*processing_since_ + load_.work, [this] {
        processing_since_.reset();
        const client::ConsumedRecord& record = unprocessed_.front();
        const auto& [topic, index] = record.partition;
        trace::emit(runtime_.trace,
                    trace::kinds::RecordProcessed{load_.group, topic, index, record.offset});
        if (writer_) unwritten_.push_back(record);
        unprocessed_.pop_front();
        process_next();
    });
}

// The member does not poll before the results are committed, so an automatic commit never passes a
// record without a result. One that has committed before risks no second result instead.
void MemberProgram::write_results() {
    const auto done = [this](TransactionOutcome outcome) {
        const bool is_written =
            outcome == TransactionOutcome::committed ||
            (outcome == TransactionOutcome::in_doubt && load_.commit == CommitMode::before);
        if (!is_written && !stopped_ && may_write_) {
            timer_ = runtime_.executor.at(runtime_.clock.now() + member_backoff,
                                          [this] { write_results(); });
            return;
        }
        if (!is_written && load_.commit != CommitMode::before) give_back(unwritten_);
        unwritten_.clear();
        poll();
    };
    writer_->write({unwritten_, std::nullopt, done});
}

void MemberProgram::report_commit(const TopicPartition& partition,
                                  Offset offset,
                                  const Expected<void, client::ClientError>& result) {
    trace::emit(runtime_.trace,
                trace::kinds::CommitAnswered{load_.group,
                                             partition.topic,
                                             partition.partition,
                                             offset,
                                             commit_error(result)});
}

// After a failure, the offsets are committed again after the next poll, unless it revokes them.
void MemberProgram::commit(UniqueFunction<void(bool is_committed)> then) {
    if (uncommitted_.empty()) return then(true);
    auto answered =
        [this, then = std::move(then)](const Expected<void, client::ClientError>& result) mutable {
            for (const auto& [partition, offset] : uncommitted_)
                report_commit(partition, offset, result);
            if (result) uncommitted_.clear();
            if (!result && result.error().code == protocol::WireError::unknown_topic_id)
                drop_offsets_of_former_topics(uncommitted_, consumer_.consumer());
            then(result.has_value());
        };
    consumer_.commit(uncommitted_, gate_.wrap(std::move(answered)));
}

}  // namespace glasslog::sim
