#include "sim/workloads/streams_program.hpp"

#include "core/protocol/messages/streams/streams_group_heartbeat.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/history/group_record.hpp"
#include "sim/workloads/member_program.hpp"
#include "sim/workloads/tuned.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

using StreamsHeartbeat = protocol::StreamsGroupHeartbeatRequest;
using TaskList = std::vector<protocol::StreamsTaskIds>;

constexpr Duration streams_poll_timeout = Duration::milliseconds(200);
constexpr Duration streams_backoff = Duration::milliseconds(100);

StreamsHeartbeat::Topology topology_of(const std::string& group, const TopicSpec& source) {
    const auto replicas = static_cast<std::int16_t>(source.replicas);
    StreamsHeartbeat::Topology topology;
    topology.subtopologies.resize(2);
    StreamsHeartbeat::Subtopology& first = topology.subtopologies[0];
    first.subtopology_id = std::to_string(0);
    first.source_topics.push_back(source.name);
    first.repartition_sink_topics.push_back(repartition_topic(group));
    StreamsHeartbeat::Subtopology& second = topology.subtopologies[1];
    second.subtopology_id = std::to_string(1);
    second.repartition_source_topics.push_back({repartition_topic(group), 0, replicas, {}});
    second.state_changelog_topics.push_back({changelog_topic(group), 0, replicas, {}});
    return topology;
}

TaskList task_list(client::PartitionSet tasks,
                   const client::PartitionSet& more,
                   const std::string& source) {
    tasks.insert(more.begin(), more.end());
    TaskList list{{"0", {}}, {"1", {}}};
    for (const auto& [topic, index] : tasks)
        list[topic == source ? 0 : 1].partitions.push_back(index);
    std::erase_if(list, [](const auto& entry) { return entry.partitions.empty(); });
    return list;
}

client::PartitionSet task_inputs(const TaskList& list,
                                 const std::string& group,
                                 const TopicSpec& source) {
    client::PartitionSet inputs;
    for (const auto& [subtopology, indexes] : list) {
        for (const PartitionIndex index : indexes)
            inputs.insert({subtopology == "0" ? source.name : repartition_topic(group), index});
    }
    return inputs;
}

client::PartitionSet tasks_without(client::PartitionSet some, const client::PartitionSet& others) {
    for (const client::TopicPartition& task : others)
        some.erase(task);
    return some;
}

// The checkers find the producer of a record by the name in its value, such as "p1/17". A result is
// a record of the member, so it gets "p1:17".
std::optional<Bytes> result_of(const client::ConsumedRecord& input) {
    if (!input.value) return std::nullopt;
    std::string text(as_text(input.value->view()));
    std::ranges::replace(text, '/', ':');
    return Bytes::copy_of(as_bytes(text));
}

}  // namespace

StreamsProgram::StreamsProgram(const runtime::Runtime& runtime,
                               const client::ClusterConfig& cluster,
                               const LoadSpec& load,
                               const TopicSpec& source,
                               std::unique_ptr<ResultWriter> writer)
    : runtime_(runtime),
      load_(std::get<MemberLoad>(load.work)),
      source_(source),
      consumer_(runtime, cluster, member_config(load).fetching),
      producer_(runtime, cluster, tuned_producer(load.tuning)),
      link_(consumer_.cluster(), load_.group),
      deserializer_(runtime, load_.schema),
      writer_(std::move(writer)) {
    if (load_.process.empty()) load_.process = load.client;
    if (load_.is_static) instance_id_ = load.client;
}

void StreamsProgram::start() {
    member_id_ = runtime_.random.draw_uuid("member id", load_.group).text();
    if (writer_) {
        writer_->on_failure([this](std::string reason) { fail(std::move(reason)); });
        writer_->start();
    }
    heartbeat();
    advance();
}

void StreamsProgram::finish() {
    if (writer_) writer_->finish();
}

void StreamsProgram::speed_up() {
    load_.work = Duration();
    if (writer_) writer_->speed_up();
}

bool StreamsProgram::leave(UniqueFunction<void()> done) {
    stopped_ = std::move(done);
    return true;
}

// A member joins and leaves without tasks. It also reports those that it is about to start, or the
// coordinator could give them to another member.
void StreamsProgram::heartbeat() {
    const bool has_tasks = !held_.active.empty() || !held_.standby.empty();
    if (is_beating_ || (epoch_ == 0 && has_tasks)) return;
    heartbeat_timer_.cancel();
    StreamsHeartbeat request{.group_id = load_.group, .member_id = member_id_};
    const std::int32_t leaving_epoch = instance_id_ ? -2 : -1;  // with -2, its tasks wait for it
    request.member_epoch = stopped_ && !has_tasks && is_idle() ? leaving_epoch : epoch_;
    request.instance_id = instance_id_;
    request.active_tasks = task_list(held_.active, target_.active, source_.name);
    request.standby_tasks = task_list(held_.standby, target_.standby, source_.name);
    request.warmup_tasks = TaskList();
    if (request.member_epoch == 0) {
        request.rebalance_timeout_ms = static_cast<std::int32_t>(
            std::min<std::int64_t>(load_.poll_interval_max.milliseconds(), INT32_MAX));
        request.topology = topology_of(load_.group, source_);
        request.process_id = load_.process;
    }
    is_beating_ = true;
    const bool leaves = request.member_epoch < 0;
    link_.send(std::move(request),
               {.timeout = load_.request_timeout, .version_max = protocol::Version(0)},
               gate_.wrap([this, leaves](const Answer& answer) {
                   leaves ? runtime_.executor.post(gate_.wrap([this] { stopped_(); }))
                          : answered(answer);
               }));
}

void StreamsProgram::answered(const Answer& answer) {
    using protocol::WireError;
    is_beating_ = false;
    Duration pause = streams_backoff;
    if (link_.check(answer)) {
        link_.confirm();
        epoch_ = answer->member_epoch;
        pause = Duration::milliseconds(answer->heartbeat_interval_ms);
        if (answer->active_tasks && answer->standby_tasks)
            target_ = {task_inputs(*answer->active_tasks, load_.group, source_),
                       task_inputs(*answer->standby_tasks, load_.group, source_)};
    } else if (answer && (answer->error_code == WireError::fenced_member_epoch ||
                          answer->error_code == WireError::unknown_member_id ||
                          answer->error_code == WireError::fenced_instance_id ||
                          answer->error_code == WireError::group_id_not_found)) {
        epoch_ = 0;
        target_ = {};
    }
    heartbeat_timer_ = runtime_.executor.at(runtime_.clock.now() + pause, [this] { heartbeat(); });
}

void StreamsProgram::advance() {
    if (sleeps_until([this] { advance(); })) return;
    adopt_target();
    if (held_.active.empty()) return advance_later();
    // A former coordinator that is cut off could return outdated offsets.
    !unpositioned_.empty() && link_.is_confirmed() ? resume() : poll();
}

void StreamsProgram::advance_later() {
    timer_ = runtime_.executor.at(runtime_.clock.now() + streams_backoff, [this] { advance(); });
}

void StreamsProgram::adopt_target() {
    if (stopped_) target_ = {};
    const client::PartitionSet revoked = tasks_without(held_.active, target_.active);
    const client::PartitionSet assigned = tasks_without(target_.active, held_.active);
    const bool has_other_standby = held_.standby != target_.standby;
    held_ = target_;
    for (const client::TopicPartition& task : revoked) {
        if (unpositioned_.erase(task) == 0) consumer_.remove(task);
        uncommitted_.erase(task);
        aborted_from_.erase(task);
    }
    unpositioned_.insert(assigned.begin(), assigned.end());
    if (!revoked.empty())
        report(epoch_ == 0 ? trace::AssignmentChange::lost : trace::AssignmentChange::revoked,
               revoked);
    if (has_other_standby) report(trace::AssignmentChange::standby, held_.standby);
    if (!assigned.empty()) report(trace::AssignmentChange::assigned, assigned);
    if (!revoked.empty() || has_other_standby || stopped_) heartbeat();
}

void StreamsProgram::resume() {
    using Fetched = Expected<client::CommittedOffsets, client::ClientError>;
    auto fetched = [this](const Fetched& offsets) {
        if (!offsets) return advance_later();
        for (const client::TopicPartition& task : std::exchange(unpositioned_, {})) {
            // Kafka Streams reads its own topics from their start, whatever its setting is.
            client::Assignment assignment{task, client::Earliest()};
            if (load_.from == OffsetReset::latest && task.topic == source_.name)
                assignment = {task, client::Latest()};
            const auto found = offsets->find(task);
            if (found != offsets->end())
                assignment = {task, found->second.offset, found->second.leader_epoch};
            // Without a usable offset, `latest` would skip the inputs of an aborted transaction.
            const auto aborted = aborted_from_.extract(task);
            if (aborted && (found == offsets->end() || found->second.offset < aborted.mapped()))
                assignment = {task, aborted.mapped()};
            consumer_.add(assignment);
            unread_.insert(task);
        }
        advance();
    };
    client::fetch_offsets(link_, unpositioned_, load_.request_timeout, gate_.wrap(fetched));
}

void StreamsProgram::poll() {
    using Polled = Expected<std::vector<client::ConsumedRecord>, client::ClientError>;
    consumer_.poll(static_cast<std::size_t>(load_.poll_records_max),
                   streams_poll_timeout,
                   gate_.wrap([this](const Polled& records) {
                       if (!records || !may_write_) return advance_later();
                       unprocessed_.assign(records->begin(), records->end());
                       deserializer_.needs_fields() ? decode() : process_next();
                   }));
}

void StreamsProgram::decode() {
    std::vector<client::ConsumedRecord> records(unprocessed_.begin(), unprocessed_.end());
    std::erase_if(records, [this](const auto& one) { return one.partition.topic != source_.name; });
    deserializer_.decode(std::move(records), [this](std::optional<std::string> problem) {
        problem ? fail(*std::move(problem)) : process_next();
    });
}

void StreamsProgram::process_next() {
    if (unprocessed_.empty()) return commit();
    timer_ = runtime_.executor.at(runtime_.clock.now() + load_.work, [this] {
        const client::ConsumedRecord record = std::move(unprocessed_.front());
        unprocessed_.pop_front();
        const auto& [topic, index] = record.partition;
        if (unread_.erase(record.partition) > 0)
            trace::emit(runtime_.trace,
                        trace::kinds::ReadingResumed{load_.group, topic, index, record.offset});
        trace::emit(runtime_.trace,
                    trace::kinds::RecordProcessed{load_.group, topic, index, record.offset});
        uncommitted_[record.partition] = {record.offset + 1, record.leader_epoch};
        if (writer_ && topic == source_.name) inputs_.push_back(record);
        client::NewRecord result{repartition_topic(load_.group), {}, record.key, result_of(record)};
        if (topic != source_.name) {
            result.topic = changelog_topic(load_.group);
            result.partition = index;
        }
        // An input can be processed twice, but a result is a duplicate only if it is stored twice.
        const std::string serial = fmt::format("{}:{}", member_id_, ++result_count_);
        result.headers.push_back({"serial", Bytes::copy_of(as_bytes(serial))});
        write(result);
        process_next();
    });
}

// Like Kafka Streams, the application ends if it cannot write a result.
void StreamsProgram::write(const client::NewRecord& record) {
    ++unwritten_count_;
    auto written = [this](const Expected<client::RecordPlace, client::ClientError>& place) {
        if (!place) return fail(place.error().text());
        if (--unwritten_count_ == 0 && unprocessed_.empty()) commit();
    };
    const auto accepted = producer_.produce(record, gate_.wrap(written));
    if (!accepted) fail(accepted.error().text());
}

void StreamsProgram::seek(const SeekOrder& order) {
    if (!seek_committed_ && held_.active.contains(order.partition())) seek_ = order;
}

void StreamsProgram::follow_seek() {
    const SeekOrder order = *std::exchange(seek_, std::nullopt);
    const client::TopicPartition task = order.partition();
    if (!held_.active.contains(task) || unpositioned_.contains(task)) return;
    const Offset offset(order.step.offset);
    consumer_.remove(task);
    consumer_.add({task, offset});
    unread_.erase(task);
    uncommitted_[task] = {offset};
    seek_committed_ = order.committed;
    order.moved();
}

// After a failure, the offsets are committed again after the next poll, unless they are revoked.
void StreamsProgram::commit() {
    if (unwritten_count_ > 0) return;
    if (seek_ && epoch_ != 0) follow_seek();
    if (!inputs_.empty()) return epoch_ == 0 ? rewind() : commit_in_transaction();
    if (uncommitted_.empty() || epoch_ == 0) return advance();
    client::commit_offsets(link_,
                           {member_id_, instance_id_, epoch_},
                           uncommitted_,
                           load_.request_timeout,
                           gate_.wrap([this](const Expected<void, client::ClientError>& result) {
                               end_commit(result);
                           }));
}

void StreamsProgram::commit_in_transaction() {
    const client::GroupCommit offsets{load_.group,
                                      {member_id_, instance_id_, epoch_},
                                      uncommitted_};
    const auto done = [this](TransactionOutcome outcome) {
        outcome == TransactionOutcome::committed ? end_commit({}) : rewind();
    };
    writer_->write({inputs_, offsets, done});
}

void StreamsProgram::end_commit(const Expected<void, client::ClientError>& result) {
    for (const auto& [task, next] : uncommitted_) {
        trace::emit(runtime_.trace,
                    trace::kinds::CommitAnswered{load_.group,
                                                 task.topic,
                                                 task.partition,
                                                 next.offset,
                                                 commit_error(result)});
    }
    const std::function<void()> seek_committed = std::exchange(seek_committed_, {});
    if (result && seek_committed) seek_committed();
    if (result) uncommitted_.clear();
    inputs_.clear();
    advance();
}

// Only the committed offsets tell whether a transaction without a response has taken effect.
void StreamsProgram::rewind() {
    for (const client::ConsumedRecord& input : inputs_) {
        if (load_.from == OffsetReset::latest)
            aborted_from_.try_emplace(input.partition, input.offset);
    }
    for (const auto& [task, next] : std::exchange(uncommitted_, {})) {
        consumer_.remove(task);
        unpositioned_.insert(task);
    }
    seek_committed_ = {};
    inputs_.clear();
    advance_later();
}

void StreamsProgram::report(trace::AssignmentChange change,
                            const client::PartitionSet& partitions) const {
    const trace::PartitionList names = partition_names(partitions);
    trace::emit(runtime_.trace,
                trace::kinds::PartitionsChanged{load_.group, member_id_, change, names});
}

}  // namespace glasslog::sim
