#include "sim/workloads/workload.hpp"

#include "core/broker/reactor.hpp"
#include "sim/history/values.hpp"
#include "sim/workloads/tuned.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::sim {

std::int16_t traced_error(const client::ClientError& error) {
    return error.cause == client::Cause::refused ? static_cast<std::int16_t>(error.code)
                                                 : std::int16_t{-1};
}

// --- broker -------------------------------------------------------------------------------------

BrokerProgram::BrokerProgram(std::vector<runtime::Runtime> reactors,
                             broker::Config config,
                             const broker::BrokerRules& rules,
                             Ended ended)
    : group_options_(config.groups),
      has_election_rule_(rules.controller.chooser != nullptr),
      broker_(std::move(reactors), std::move(config), rules),
      ended_(std::move(ended)) {}

void BrokerProgram::start() {
    broker_.on_failure(gate_.wrap([this](const IoError& error) {
        const bool was_ready = std::exchange(is_ready_, false);
        ended_(was_ready ? BrokerEnd::failed_later : BrokerEnd::never_ready, error);
    }));
    broker_.start(gate_.wrap([this](Expected<broker::Started, IoError> started) {
        is_ready_ = started.has_value();
        if (!started) ended_(BrokerEnd::never_ready, started.error());
    }));
}

metadata::ImagePtr BrokerProgram::image_at(ReactorId reactor, const std::string& listener) {
    return broker_.reactor(static_cast<std::size_t>(reactor.value())).image_at(listener);
}

// --- admin --------------------------------------------------------------------------------------

AdminProgram::AdminProgram(const runtime::Runtime& runtime,
                           const client::ClusterConfig& cluster,
                           std::vector<TopicSpec> topics,
                           Ready ready)
    : runtime_(runtime),
      admin_(runtime, cluster),
      topics_(std::move(topics)),
      ready_(std::move(ready)) {}

void AdminProgram::create_next() {
    if (created_ == topics_.size()) {
        ready_(std::nullopt);
        return;
    }
    const TopicSpec& topic = topics_[created_];
    client::NewTopic wanted;
    wanted.name = topic.name;
    wanted.partition_count = topic.partitions;
    wanted.replication_factor = static_cast<std::int16_t>(topic.replicas);
    wanted.configs = std::map<std::string, std::string>(topic.configs.begin(), topic.configs.end());
    admin_.create_topic(
        std::move(wanted),
        gate_.wrap([this](Expected<client::CreatedTopic, client::ClientError> created) {
            const bool is_there =
                created || created.error().code == protocol::WireError::topic_already_exists;
            if (is_there) {
                ++created_;
                create_next();
                return;
            }
            // The brokers for all replicas may not have started yet.
            const bool may_succeed =
                client::is_retriable(created.error()) ||
                created.error().code == protocol::WireError::invalid_replication_factor;
            if (created.error().cause == client::Cause::refused && !may_succeed) {
                ready_(topics_[created_].name + ": " + created.error().text());
                return;
            }
            const Instant later = runtime_.clock.now() + Duration::milliseconds(100);
            retry_ = runtime_.executor.at(later, [this] { create_next(); });
        }));
}

// --- topics -------------------------------------------------------------------------------------

TopicsProgram::TopicsProgram(const runtime::Runtime& runtime,
                             const client::ClusterConfig& cluster,
                             const LoadSpec& load,
                             History& history)
    : runtime_(runtime),
      load_(load),
      work_(std::get<TopicsLoad>(load.work)),
      history_(history),
      admin_(runtime, cluster) {}

void TopicsProgram::start() {
    next_ = runtime_.clock.now();
    tick();
}

void TopicsProgram::tick() {
    const Duration gap = Duration::nanoseconds(1'000'000'000 / work_.rate_per_second);
    while (!is_finished_ && next_ <= runtime_.clock.now()) {
        const auto mine = history_.creators().find(load_.client);
        const auto so_far = mine == history_.creators().end() ? 0 : std::ssize(mine->second.topics);
        if (work_.count && so_far >= *work_.count) return;
        create_one();
        next_ = next_ + gap;
    }
    if (!is_finished_) timer_ = runtime_.executor.at(next_, [this] { tick(); });
}

void TopicsProgram::create_one() {
    const std::int64_t number = history_.asked_topic(load_.client);
    client::NewTopic wanted;
    wanted.name = topic_name(load_.client, number);
    wanted.partition_count = static_cast<std::int32_t>(work_.partitions);
    wanted.replication_factor = 1;
    ++outstanding_;
    admin_.create_topic(
        std::move(wanted),
        gate_.wrap([this, number](Expected<client::CreatedTopic, client::ClientError> created) {
            --outstanding_;
            if (created) return history_.created_topic(load_.client, number, created->id);
            // A try whose answer was lost may have created it.
            const bool is_known = created.error().cause == client::Cause::refused &&
                                  !client::is_retriable(created.error()) &&
                                  created.error().code != protocol::WireError::topic_already_exists;
            if (is_known) history_.failed_topic(load_.client, number);
        }));
}

// --- voters -------------------------------------------------------------------------------------

VotersProgram::VotersProgram(const runtime::Runtime& runtime,
                             const client::ClusterConfig& cluster,
                             std::vector<Member> members,
                             const LoadSpec& load,
                             History& history)
    : runtime_(runtime),
      members_(std::move(members)),
      load_(load),
      history_(history),
      quorum_(runtime, cluster, client::BootstrapKind::controllers) {}

void VotersProgram::start() {
    later();
}

void VotersProgram::later() {
    const Duration every = std::get<VotersLoad>(load_.work).every;
    timer_ = runtime_.executor.at(runtime_.clock.now() + every, [this] { ask(); });
}

void VotersProgram::ask() {
    if (is_finished_) return;
    is_asking_ = true;
    quorum_.describe(gate_.wrap([this](Expected<client::QuorumView, client::ClientError> view) {
        if (!view || is_finished_) return end(false);
        change(*view);
    }));
}

void VotersProgram::change(const client::QuorumView& view) {
    const auto done = [this](Expected<void, client::ClientError> changed) {
        end(changed.has_value());
    };
    for (const Member& member : members_) {
        if (view.find_voter(member.node) != nullptr) continue;
        const client::QuorumReplica* const replica = view.find_observer(member.node);
        if (replica == nullptr) return end(false);  // it is down, or cut off
        return quorum_.add_voter({member.node, replica->directory_id, {member.listener}},
                                 gate_.wrap(done));
    }
    if (view.voters.size() < 2) return end(false);
    const std::uint64_t chance = runtime_.random.draw("voters", load_.client);
    const client::QuorumReplica& voter = view.voters[chance % view.voters.size()];
    quorum_.remove_voter(voter.id, voter.directory_id, gate_.wrap(done));
}

void VotersProgram::end(bool is_changed) {
    is_asking_ = false;
    if (is_changed) history_.changed(load_.client);
    later();
}

// --- consumer -----------------------------------------------------------------------------------

namespace {

constexpr std::size_t poll_records_max = 1000;
constexpr Duration poll_timeout = Duration::milliseconds(1000);

client::Isolation isolation_of(const LoadSpec& load) {
    return std::get<ConsumeLoad>(load.work).is_read_committed ? client::Isolation::read_committed
                                                              : client::Isolation::read_uncommitted;
}

client::ConsumerConfig consumer_config(client::Isolation isolation, const Tuning& tuning = {}) {
    client::ConsumerConfig config;
    config.isolation = isolation;
    config.fetch_wait_max = Duration::milliseconds(200);
    tune(tuning, config);
    return config;
}

// True if the audit with read_uncommitted has found a record at `from` or later, and before `end`.
bool has_audited(const History& history, const TopicPartition& partition, Offset from, Offset end) {
    const auto log = history.log().find(partition);
    return log != history.log().end() &&
           std::ranges::any_of(log->second, [&](const AuditedRecord& record) {
               return from <= record.offset && record.offset < end;
           });
}

}  // namespace

ConsumerProgram::ConsumerProgram(const runtime::Runtime& runtime,
                                 const client::ClusterConfig& cluster,
                                 const LoadSpec& load,
                                 std::int32_t partitions,
                                 History& history)
    : runtime_(runtime),
      load_(load),
      partitions_(partitions),
      history_(history),
      consumer_(runtime, cluster, consumer_config(isolation_of(load), load.tuning)),
      deserializer_(runtime, std::get<ConsumeLoad>(load.work).schema) {}

void ConsumerProgram::start() {
    if (reporter().is_on()) load_.values = TracedValues::names;
    history_.journal().add({JournalEntry::What::started, load_.client});
    ConsumerHistory& mine = history_.consumer(load_.client);
    mine.is_read_committed = std::get<ConsumeLoad>(load_.work).is_read_committed;
    const bool is_repeating = std::get<ConsumeLoad>(load_.work).is_repeating;
    if (is_repeating) history_.clear_table(load_.client);
    std::vector<client::Assignment> assignments;
    for (std::int32_t i = 0; i < partitions_; ++i) {
        const TopicPartition partition{load_.topic, PartitionIndex(i)};
        const auto next = mine.next.find(partition);
        client::StartAt begin = client::Earliest{};
        if (next != mine.next.end() && !is_repeating) begin = next->second;
        assignments.push_back({partition, begin});
    }
    consumer_.assign(std::move(assignments));
    poll();
}

void ConsumerProgram::expect_partitions(std::int32_t count) {
    for (; partitions_ < count; ++partitions_)
        consumer_.add({{load_.topic, PartitionIndex(partitions_)}, client::Earliest{}});
}

void ConsumerProgram::poll() {
    if (sleeps_until([this] { poll(); })) return;
    const bool needs_fields = deserializer_.needs_fields();
    consumer_.poll(
        needs_fields ? 1 : poll_records_max,
        poll_timeout,
        gate_.wrap([this, needs_fields](
                       Expected<std::vector<client::ConsumedRecord>, client::ClientError> got) {
            if (!got) {
                const Instant later = runtime_.clock.now() + Duration::milliseconds(100);
                retry_ = runtime_.executor.at(later, [this] { poll(); });
                return;
            }
            if (needs_fields && !got->empty()) return decode(got->front());
            process(*got);
        }));
}

void ConsumerProgram::decode(const client::ConsumedRecord& record) {
    deserializer_.decode({record}, [this, record](std::optional<std::string> problem) {
        if (!problem) return process({record});
        reporter().emit(trace::kinds::ClientHalted{trace::HaltCause::record_unreadable,
                                                   record.partition.topic,
                                                   record.partition.partition,
                                                   record.offset});
        fail(*std::move(problem));
    });
}

void ConsumerProgram::process(const std::vector<client::ConsumedRecord>& records) {
    for (const client::ConsumedRecord& record : records) {
        trace_read(runtime_.trace, load_, record);
        history_.consumed(load_.client, record);
    }
    for (std::int32_t i = 0; i < partitions_ && history_.has_transactions(); ++i) {
        const TopicPartition partition{load_.topic, PartitionIndex(i)};
        if (const auto position = consumer_.position(partition))
            history_.advanced(load_.client, partition, *position);
    }
    poll();
}

// --- audit --------------------------------------------------------------------------------------

AuditProgram::AuditProgram(const runtime::Runtime& runtime,
                           const client::ClusterConfig& cluster,
                           std::vector<TopicPartition> partitions,
                           History& history,
                           Done done)
    : admin_(runtime, cluster),
      uncommitted_(runtime, cluster, consumer_config(client::Isolation::read_uncommitted)),
      committed_(runtime, cluster, consumer_config(client::Isolation::read_committed)),
      partitions_(std::move(partitions)),
      history_(history),
      done_(std::move(done)) {}

void AuditProgram::start() {
    admin_.list_offsets(
        partitions_,
        client::latest_timestamp,
        gate_.wrap([this](Expected<std::vector<client::ListedOffset>, client::ClientError> ends) {
            if (!ends) {
                finish("cannot read the log end offsets: " + ends.error().text());
                return;
            }
            ends_ = *std::move(ends);
            read_from_start(uncommitted_);
        }));
}

void AuditProgram::read_from_start(client::Consumer& consumer) {
    consumer_ = &consumer;
    std::vector<client::Assignment> assignments;
    for (const client::ListedOffset& end : ends_)
        assignments.push_back({end.partition, client::Earliest{}});
    consumer_->assign(std::move(assignments));
    read();
}

// A transaction that hangs ends the committed records early. If an unclean election has removed its
// marker, compaction may have left a gap before it. As in Kafka, a position moves only with a
// batch, and no batch from the last stable offset on is returned, so the reader stays before that
// gap.
bool AuditProgram::is_complete() const {
    return std::ranges::all_of(ends_, [this](const client::ListedOffset& end) {
        const auto position = consumer_->position(end.partition);
        const auto stable = committed_.last_stable_offset(end.partition);
        if (!position) return false;
        if (!stable || *stable >= end.offset) return *position >= end.offset;
        return *position >= *stable || !has_audited(history_, end.partition, *position, *stable);
    });
}

std::string AuditProgram::progress() const {
    if (ends_.empty()) return "no broker has returned the log end offsets";
    for (const client::ListedOffset& end : ends_) {
        const auto position = consumer_->position(end.partition);
        if (!position)
            return fmt::format("{}: no broker has returned the log start offset",
                               end.partition.text());
        if (*position >= end.offset) continue;
        const auto& refusal = consumer_->last_refusal();
        return fmt::format("{} was read up to offset {} of {}{}",
                           end.partition.text(),
                           *position,
                           end.offset,
                           refusal ? "; last error: " + refusal->text() : "");
    }
    return "all logs were read";
}

void AuditProgram::read() {
    if (is_complete()) {
        if (consumer_ == &committed_ || !history_.has_transactions()) return finish(std::nullopt);
        uncommitted_.assign({});
        return read_from_start(committed_);
    }
    consumer_->poll(
        poll_records_max,
        poll_timeout,
        gate_.wrap([this](Expected<std::vector<client::ConsumedRecord>, client::ClientError> got) {
            if (!got) {
                finish("cannot read the log: " + got.error().text());
                return;
            }
            for (const client::ConsumedRecord& record : *got)
                consumer_ == &committed_ ? history_.audited_visible(record)
                                         : history_.audited(record);
            read();
        }));
}

void AuditProgram::finish(std::optional<std::string> problem) {
    if (!problem) history_.audit_is_complete();
    done_(std::move(problem));
}

}  // namespace glasslog::sim
