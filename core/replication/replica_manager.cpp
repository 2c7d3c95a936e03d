#include "core/replication/replica_manager.hpp"

#include "core/base/random.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/replication/directories/replica_moves.hpp"
#include "core/replication/fetch/fetch_join.hpp"
#include "core/replication/fetch/fetch_waits.hpp"
#include "core/replication/fetch/follower_feeds.hpp"
#include "core/replication/fetch/idle_watches.hpp"
#include "core/replication/follower/replica_fetchers.hpp"
#include "core/replication/maintenance/log_maintenance.hpp"
#include "core/replication/maintenance/repairs.hpp"
#include "core/replication/maintenance/scrubber.hpp"
#include "core/replication/partition/describe_log.hpp"
#include "core/replication/replica.hpp"
#include "core/replication/replica_set.hpp"
#include "core/replication/tiered/metadata_cleaner.hpp"
#include "core/replication/tiered/remote_reads.hpp"
#include "core/replication/tiered/remote_tasks.hpp"
#include "core/replication/turns.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <map>
#include <utility>

namespace glasslog::replication {

namespace {

template <typename Map>
bool differ(const Map& before, const Map& after) {
    bool has_change = false;
    Map::for_each_change(before, after, [&](const auto&...) { has_change = true; });
    return has_change;
}

std::uint64_t uncopied_bytes_of(const Replica& replica) {
    const State& state = *replica.state();
    if (!replica.log().config().is_tiered || state.role != Role::leader) return 0;
    const std::vector<storage::SegmentSummary> segments = replica.log().segments();
    std::uint64_t bytes = 0;
    for (std::size_t i = 0; i + 1 < segments.size(); ++i) {
        if (segments[i].end > state.copied_end) bytes += segments[i].size_bytes;
    }
    return bytes;
}

LogSize size_of(const Replica& replica) {
    const Replica::Place& place = replica.place();
    LogSize size{replica.id(), replica.name(), replica.size_bytes(), place.directory, place.wanted};
    size.is_damaged = replica.log().damage().has_value();
    size.is_uncleanable = replica.log().is_uncleanable();
    size.uncopied_bytes = uncopied_bytes_of(replica);
    if (place.wanted == place.directory) return size;
    size.moved_bytes = replica.log().moved_bytes();
    std::uint64_t bytes = 0;
    for (const storage::SegmentSummary& segment : replica.log().segments()) {
        bytes += segment.size_bytes;
        if (bytes > size.moved_bytes) size.unmoved_count += segment.end - segment.base;
    }
    return size;
}

// A log that follows nobody keeps its end. One without a role follows nobody in any epoch.
void describe_for_election(const Replica& replica, LeaderEpoch epoch, protocol::LogReport& report) {
    if (replica.has_failed()) {
        report.leader_epoch = epoch;
        report.condition = protocol::LogCondition::unreadable;
        report.high_watermark = replica.known_high_watermark();
        return;
    }
    const State& state = *replica.state();
    if (!replica.log().is_incomplete()) {
        if (state.leader_epoch != epoch || state.is_truncating) return;
        report.leader_epoch = epoch;
        return describe_log(state, report);
    }
    // The controller waits for a silent replica, so this one has time for its repair or its cut.
    const storage::Damage& damage = *replica.log().damage();
    if (!replica.damage_state().is_stuck || damage.extent == storage::DamageExtent::perhaps_torn)
        return;
    describe_log(state, report);
    report.leader_epoch = epoch;
    report.condition = protocol::LogCondition::incomplete;
    report.log_end = std::max(report.log_end, damage.end);
    report.high_watermark = replica.known_high_watermark();
    if (damage.last_epoch != no_leader_epoch) report.epochs = {{damage.last_epoch, damage.end}};
}

}  // namespace

ReactorId reactor_of(const PartitionId& partition, std::int32_t reactor_count) {
    CHECK(reactor_count > 0);
    const std::uint64_t hash = StableHash()
                                   .add(partition.topic.high)
                                   .add(partition.topic.low)
                                   .add(static_cast<std::uint64_t>(partition.index.value()))
                                   .value();
    return ReactorId(
        static_cast<std::int32_t>(below(hash, static_cast<std::uint64_t>(reactor_count))));
}

class ReplicaManager::Core final : public ReplicaListener {
public:
    Core(const runtime::Runtime& runtime, DirectorySet& directories, ReplicaOptions options)
        : runtime_(runtime),
          options_(std::move(options)),
          directory_(runtime, directories),
          guard_(runtime.disk, directories.paths(), options_.reserve_bytes_max),
          remote_metadata_(runtime, options_.fetcher.listener),
          remote_reads_(runtime,
                        remote_metadata_,
                        options_.rules.tiering,
                        finder(),
                        [this](const OffsetRequest& request, auto done) {
                            list_local_offset(request, std::move(done));
                        }),
          fetches_(runtime,
                   {finder(), [this](const PartitionId& id) { return missing(id); }},
                   remote_reads_),
          waits_(runtime, finder(), options_.parked_fetches_max),
          feeds_(runtime, options_.node, fetches_, throttles_.leader, finder()),
          fetchers_(runtime,
                    options_.node,
                    options_.fetcher,
                    {throttles_.follower, remote_reads_},
                    finder()),
          replicas_(runtime, *this, directory_, options_),
          maintenance_(runtime, directory_, replicas_, *this),
          moves_(runtime, directory_, replicas_, maintenance_),
          remote_tasks_(runtime, replicas_, remote_metadata_) {
        options_.tail_budget = std::make_shared<storage::TailBudget>();
        options_.guard = &guard_;
    }

    void start(metadata::ImagePtr image, UniqueFunction<void()> done) {
        if (directory_.paths().size() > 1) subscribe_to_failures();
        set_throttles(*image);
        fetchers_.apply(image);
        remote_metadata_.apply(image);
        std::map<storage::PartitionName, std::size_t> interrupted;
        if (options_.opened) interrupted = options_.opened->interrupted_moves;
        replicas_.start(
            std::move(image),
            [this, interrupted = std::move(interrupted), done = std::move(done)]() mutable {
                // After a stop, this work would change logs that are being closed.
                if (!is_stopping_) {
                    maintenance_.start();
                    moves_.resume(interrupted);
                    remote_tasks_.start();
                    metadata_cleaner_.start();
                    scrubber_.start();
                }
                done();
            });
    }

    void apply(metadata::ImagePtr image) {
        const metadata::ImagePtr before = replicas_.image();
        // An idle controller publishes two images a second, which differ only in their offset.
        if (differ(before->topics_by_id, image->topics_by_id) ||
            differ(before->configs, image->configs))
            set_throttles(*image);
        fetchers_.apply(image);
        remote_metadata_.apply(image);
        remote_tasks_.note_deleted_topics(*before, *image);
        // The brokers come first, so that no leader asks to add a broker to the ISR that was just
        // fenced. This only saves a request, which the controller would refuse.
        report_brokers(*before, *image);
        replicas_.apply(image);
        maintenance_.reconsider(*before);
    }

    // The checkpoints are written after the logs are closed, so that they have the final offsets.
    // The stop is clean only if every log was synced and closed. Otherwise the broker would
    // register again as one that has all its records, and could be elected without the end of a
    // log. The test `AFailedLogIsNotClosedCleanly` checks it.
    void stop(UniqueFunction<void(bool is_clean)> done) {
        is_stopping_ = true;
        end_waits();
        fetchers_.stop();
        maintenance_.stop();
        moves_.stop();
        repairs_.stop();
        scrubber_.stop();
        remote_tasks_.stop();
        metadata_cleaner_.stop();
        replicas_.close_all([this, done = std::move(done)]() mutable {
            maintenance_.write_all([this, done = std::move(done)](bool is_written) mutable {
                done(is_written && replicas_.is_clean());
            });
        });
    }

    void on_failure(UniqueFunction<void(IoError)> report) { failed_ = std::move(report); }

    void on_offline(UniqueFunction<void(const PartitionId&)> report) {
        offline_ = std::move(report);
    }

    void on_online(UniqueFunction<void(const PartitionId&)> report) { online_ = std::move(report); }

    void on_late_append(ChargeAppend charge) { charge_ = std::move(charge); }

    void append(AppendRequest request, Answer<AppendResult> done) {
        if (appends_.is_full() || is_forced(runtime_, runtime::RarePath::refused_append))
            return reject(WireError::request_timed_out, std::move(done));
        const PartitionId id = request.partition;
        auto work = [this,
                     is_late = !appends_.is_free(),
                     request = std::move(request),
                     done = std::move(done)](Turns::Turn) mutable {
            if (!is_late || !charge_) return append_now(std::move(request), std::move(done));
            const std::string tenant = request.tenant;
            const std::size_t bytes = request.records.size();
            const Instant began = runtime_.clock.now();
            append_now(std::move(request), std::move(done));
            charge_(tenant, began, bytes);
        };
        appends_.run(id, std::move(work));
    }

    VerifyReply verify(const PartitionId& partition, const Verify& event) {
        Replica* const replica = replicas_.find(partition);
        if (replica == nullptr || !replica->is_open()) return {.error = missing(partition)};
        if (replica->state() != nullptr) maintenance_.notice(*replica);  // verifications expire
        return replica->verify(event);
    }

    void append_marker(const PartitionId& partition,
                       const Marker& marker,
                       Answer<AppendResult> done) {
        with_replica<AppendResult>(partition,
                                   std::move(done),
                                   [marker](Replica& replica, Answer<AppendResult> answer) {
                                       replica.append_marker(marker, std::move(answer));
                                   });
    }

    void fetch(FetchRequest request, Answer<std::vector<ReadResult>> done) {
        fetches_.start(std::move(request), std::move(done));
    }

    void wait(WaitRequest request, Answer<WaitEnd> done) {
        waits_.start(std::move(request), std::move(done));
    }

    void cancel_wait(WaitId id) { waits_.cancel(id); }

    void end_waits() {
        waits_.end_all();
        feeds_.interrupt_all();
    }

    void on_alter_isr(UniqueFunction<void(const PartitionId&, AlterIsr)> ask) {
        alter_isr_ = std::move(ask);
    }

    void isr_altered(const PartitionId& partition, const IsrAltered& answer) {
        if (Replica* const replica = replicas_.find(partition)) replica->isr_altered(answer);
    }

    void watch_idle(ReactorId watcher, const IdlePartition& idle) {
        idle_.watch(watcher, idle, replicas_.find(idle.read.partition));
    }

    void on_wake_idle(WakeIdle wake) { idle_.on_wake(std::move(wake)); }

    FollowerFeeds& feeds() { return feeds_; }

    RemoteTasks& remote_tasks() { return remote_tasks_; }

    ReplicaMoves& moves() { return moves_; }

    bool has_failed(std::size_t directory) const { return replicas_.has_failed(directory); }

    const ReplicaFetchers& fetchers() const { return fetchers_; }

    void set_disks(DiskNews news) {
        if (is_stopping_) return;
        const bool has_changed = news != guard_.news();
        if (has_changed) idle_.wake_all();
        guard_.set_news(std::move(news));
        replicas_.for_each_mutable([&](Replica& replica) {
            if (has_changed) fetchers_.update(replica.id());
            if (guard_.condition_of(replica).is_full) replica.remove_deleted_files();
        });
        maintenance_.adapt_to_disks();
        directory_.send(
            [ids = guard_.take_without_room()](DirectorySet& set) { set.note_without_room(ids); });
    }

    bool is_outdated() const { return guard_.news().is_outdated; }

    bool is_outdated(const PartitionId& id) const {
        const Replica* const replica = is_outdated() ? replicas_.find(id) : nullptr;
        return replica != nullptr && guard_.is_outdated(*replica);
    }

    std::size_t unopened_count() const { return replicas_.unopened_count(); }

    bool is_throttling(Role role) const {
        const Instant now = runtime_.clock.now();
        return (role == Role::leader ? throttles_.leader : throttles_.follower).free_at(now) > now;
    }

    std::unique_ptr<ShardLog> shard_log(const PartitionId& id, ShardLogListener* listener) {
        shards_.listen(id, listener);
        const Replica* const replica = replicas_.find(id);
        if (replica != nullptr && replica->state() != nullptr)
            shards_.report(id, *replica->state());
        return std::make_unique<ShardLog>(id, [this](const PartitionId& wanted) {
            return replicas_.find(wanted);
        });
    }

    void list_offset(const OffsetRequest& request, Answer<ListOffsetReply> done) {
        const Replica* const replica = replicas_.find(request.partition);
        const bool is_search = request.timestamp >= 0 || request.timestamp == largest_timestamp;
        if (is_search && replica != nullptr && replica->settings().is_tiered)
            return remote_reads_.list_offset(request, std::move(done));
        list_local_offset(request, std::move(done));
    }

    // A search by time decompresses the batch that it finds.
    void list_local_offset(const OffsetRequest& request, Answer<ListOffsetReply> done) {
        const Replica* const replica = replicas_.find(request.partition);
        const bool is_search = request.timestamp >= 0 || request.timestamp == largest_timestamp;
        if (!is_search || replica == nullptr || !replica->is_open())
            return list_offset_now(request, std::move(done));
        if (searches_.is_full()) return reject(WireError::request_timed_out, std::move(done));
        auto search = [this, request, done = std::move(done)](Turns::Turn turn) mutable {
            list_offset_now(
                request,
                [turn = std::move(turn), done = std::move(done)](ListOffsetReply reply) mutable {
                    const Turns::Turn ending = std::move(turn);
                    done(reply);
                });
        };
        searches_.run(request.partition, std::move(search));
    }

    void delete_records(const PartitionId& partition,
                        Offset offset,
                        Duration timeout,
                        Answer<DeleteRecordsReply> done) {
        with_replica<DeleteRecordsReply>(
            partition,
            std::move(done),
            [offset, timeout](Replica& replica, Answer<DeleteRecordsReply> answer) {
                replica.delete_records(offset, timeout, std::move(answer));
            });
    }

    void end_of_epoch(const EpochRequest& request, Answer<EndOfEpochReply> done) {
        with_replica<EndOfEpochReply>(request.partition,
                                      std::move(done),
                                      [request](Replica& replica, Answer<EndOfEpochReply> answer) {
                                          answer(replica.end_of_epoch(request));
                                      });
    }

    std::vector<LogSize> log_sizes() const {
        std::vector<LogSize> sizes;
        replicas_.for_each([&](const Replica& replica) {
            if (replica.state() == nullptr) return;
            sizes.push_back(size_of(replica));
        });
        return sizes;
    }

    protocol::LogReport describe_log(const PartitionId& id) const {
        protocol::LogReport report;
        report.topic_id = id.topic;
        report.partition_index = id.index;
        const Replica* const replica = replicas_.find(id);
        const auto* const partition = replicas_.image()->find_partition(id.topic, id.index);
        if (replica != nullptr && replica->is_open() && partition->leader == no_node)
            describe_for_election(*replica, partition->leader_epoch, report);
        report.epoch_to_end = repairs_.epoch_to_end(id);
        return report;
    }

    const State* find(const PartitionId& partition) const {
        const Replica* replica = replicas_.find(partition);
        return replica == nullptr ? nullptr : replica->state();
    }

    std::size_t partition_count() const { return replicas_.size(); }

    std::size_t parked_fetch_count() const { return waits_.count(); }

    void on_notify(const Notify& notify) override { waits_.on_notify(notify); }

    void on_readable(const Replica& replica) override {
        feeds_.on_readable(replica);
        idle_.review(replica);
        maintenance_.notice(replica);
        shards_.report(replica.id(), *replica.state());
        if (replica.has_failed() && !replica.is_leader()) shards_.report_closed(replica.id());
    }

    void on_reconfigured(const Replica& replica) override {
        feeds_.check_isr(replica);
        maintenance_.notice(replica);
    }

    void on_following(const Replica& replica) override {
        fetchers_.update(replica.id());
        idle_.review(replica);
    }

    void save_checkpoint(const Replica& replica,
                         storage::CheckpointKind kind,
                         UniqueFunction<void()> done) override {
        maintenance_.save(replica, kind, std::move(done));
    }

    void on_alter_isr(const Replica& replica, AlterIsr change) override {
        if (alter_isr_) alter_isr_(replica.id(), std::move(change));
    }

    void on_failure(const IoError& error) override {
        if (!failed_) return;
        later([report = std::exchange(failed_, {}), error]() mutable { report(error); });
    }

    void on_directory_failure(std::size_t directory, const IoError& error) override {
        if (has_failed(directory)) return;
        directory_.send([directory, error](DirectorySet& set) { set.fail(directory, error); });
    }

    // A folder that cannot be renamed for lack of space keeps its name from the next topic.
    void on_partition_failure(const storage::PartitionName& partition,
                              const IoError& error) override {
        if (error.code != IoCode::full) return on_failure(error);
        trace::log(
            runtime_.trace,
            trace::LogLevel::error,
            "replication",
            fmt::format(
                "partition {} has failed, and stays offline until the broker is restarted: {}",
                storage::partition_directory_name(partition),
                error.text()));
        const metadata::Topic* const topic = replicas_.image()->find_topic(partition.topic);
        if (topic != nullptr && offline_) offline_({topic->id, partition.index});
    }

    void on_replica_failure(const Replica& replica, const IoError& error) override {
        remote_tasks_.note_failure(replica.id());
        replicas_.reopen_later(replica, error);
    }

    void on_damage(const Replica& replica) override { repairs_.notice(replica.id()); }

    void on_withdrawn(const Replica& replica, bool is_withdrawn) override {
        auto& report = is_withdrawn ? offline_ : online_;
        if (report) report(replica.id());
    }

private:
    static constexpr std::int64_t largest_timestamp = -3;  // in ListOffsets

    RemoteReads::FindReplica finder() {
        return [this](const PartitionId& id) { return replicas_.find(id); };
    }

    // A callback never runs inside the call that it was passed to.
    template <typename F>
    void later(F call) {
        runtime_.executor.post(gate_.wrap(std::move(call)));
    }

    template <typename Reply>
    void reject(WireError error, UniqueFunction<void(Reply)> done) {
        later([error, done = std::move(done)]() mutable { done(Reply{.error = error}); });
    }

    void subscribe_to_failures() {
        const auto failed = gate_.wrap([this](std::size_t directory, const IoError& error) {
            replicas_.fail_directory(directory, error);
        });
        directory_.send([reactor = runtime_.reactor, failed](DirectorySet& set) {
            set.subscribe(reactor, failed);
        });
    }

    void append_now(AppendRequest request, Answer<AppendResult> done) {
        Replica* const replica = replicas_.find(request.partition);
        if (replica == nullptr) return reject(missing(request.partition), std::move(done));
        if (replica->is_open()) return replica->append(std::move(request), std::move(done));
        auto waiting =
            std::make_shared<std::pair<AppendRequest, Answer<AppendResult>>>(std::move(request),
                                                                             std::move(done));
        const bool is_parked = replica->when_open(gate_.wrap([this, waiting] {
            append_now(std::move(waiting->first), std::move(waiting->second));
        }));
        if (!is_parked) reject(WireError::not_leader_or_follower, std::move(waiting->second));
    }

    void list_offset_now(const OffsetRequest& request, Answer<ListOffsetReply> done) {
        auto ask = [request](Replica& replica, Answer<ListOffsetReply> answer) {
            replica.list_offset({.timestamp = request.timestamp,
                                 .current_leader_epoch = request.current_leader_epoch,
                                 .reader = request.reader,
                                 .isolation = request.isolation},
                                std::move(answer));
        };
        with_replica<ListOffsetReply>(request.partition, std::move(done), ask);
    }

    void set_throttles(const metadata::Image& image) {
        const Instant now = runtime_.clock.now();
        const auto rate = [&](Role role) {
            return rate_per_reactor(image, options_.node, role, runtime_.reactor_count);
        };
        throttles_.leader.set_rate(now, rate(Role::leader));
        throttles_.follower.set_rate(now, rate(Role::follower));
        moves_.configure({image, options_.file, options_.node});
        if (runtime_.store == nullptr) return;
        remote_reads_.configure({image, options_.file, options_.node});
        remote_tasks_.configure({image, options_.file, options_.node});
    }

    // The leaders of this reactor decide whether their followers can be in the ISR.
    void report_brokers(const metadata::Image& before, const metadata::Image& after) {
        using Brokers = metadata::PersistentMap<NodeId, metadata::BrokerPtr>;
        Brokers::for_each_change(
            before.brokers,
            after.brokers,
            [this, &after](NodeId node, const auto* /*was*/, const auto* is) {
                BrokerChanged change{.node = node};
                if (is != nullptr) {
                    change.epoch = (*is)->epoch;
                    change.is_active = !(*is)->is_fenced && !(*is)->is_in_controlled_shutdown;
                }
                replicas_.for_each_mutable([&](Replica& one) {
                    const auto* const partition =
                        after.find_partition(one.id().topic, one.id().index);
                    change.is_offline = partition != nullptr &&
                                        metadata::is_in_offline_directory(after, *partition, node);
                    one.broker_changed(change);
                });
            });
    }

    WireError missing(const PartitionId& id) const {
        const auto& image = replicas_.image();
        const bool is_known =
            image != nullptr && image->find_partition(id.topic, id.index) != nullptr;
        return is_known ? WireError::not_leader_or_follower : WireError::unknown_topic_or_partition;
    }

    // Calls `call` in a later task, when the replica's log is open.
    template <typename Reply, typename Call>
    void with_replica(const PartitionId& id, Answer<Reply> done, Call call) {
        Replica* present = replicas_.find(id);
        auto waiting = std::make_shared<Answer<Reply>>(std::move(done));
        auto go_on = [this, id, waiting, call] {
            Replica* replica = replicas_.find(id);
            if (replica == nullptr || !replica->is_open()) {
                return (*waiting)(Reply{.error = missing(id)});
            }
            call(*replica, std::move(*waiting));
        };
        if (present == nullptr || present->is_open()) return later(std::move(go_on));
        if (present->when_open(gate_.wrap(go_on))) return;
        later([waiting] { (*waiting)(Reply{.error = WireError::not_leader_or_follower}); });
    }

    const runtime::Runtime& runtime_;
    ReplicaOptions options_;
    DirectoryClient directory_;
    DiskGuard guard_;
    Throttles throttles_;
    MetadataTopic remote_metadata_;
    RemoteReads remote_reads_;
    FetchJoin fetches_;
    FetchWaits waits_;
    IdleWatches idle_{runtime_.executor};
    FollowerFeeds feeds_;
    ReplicaFetchers fetchers_;
    ReplicaSet replicas_;
    LogMaintenance maintenance_;
    ReplicaMoves moves_;
    RemoteTasks remote_tasks_;
    MetadataCleaner metadata_cleaner_{runtime_, replicas_};
    Repairs repairs_{runtime_, replicas_, *this};
    Scrubber scrubber_{runtime_, replicas_};
    UniqueFunction<void(IoError)> failed_;
    UniqueFunction<void(const PartitionId&)> offline_;
    UniqueFunction<void(const PartitionId&)> online_;
    UniqueFunction<void(const PartitionId&, AlterIsr)> alter_isr_;
    ShardListeners shards_{runtime_.executor};
    ChargeAppend charge_;
    Turns appends_{runtime_};
    Turns searches_{runtime_};
    bool is_stopping_ = false;
    runtime::Gate gate_;
};

ReplicaManager::ReplicaManager(const runtime::Runtime& runtime,
                               DirectorySet& directories,
                               ReplicaOptions options)
    : core_(std::make_unique<Core>(runtime, directories, std::move(options))) {}

ReplicaManager::~ReplicaManager() = default;

void ReplicaManager::start(metadata::ImagePtr image, UniqueFunction<void()> done) {
    core_->start(std::move(image), std::move(done));
}

void ReplicaManager::apply(metadata::ImagePtr image) {
    core_->apply(std::move(image));
}

void ReplicaManager::stop(UniqueFunction<void(bool is_clean)> done) {
    core_->stop(std::move(done));
}

void ReplicaManager::append(AppendRequest request, Answer<AppendResult> done) {
    core_->append(std::move(request), std::move(done));
}

VerifyReply ReplicaManager::verify(const PartitionId& partition, const Verify& event) {
    return core_->verify(partition, event);
}

void ReplicaManager::append_marker(const PartitionId& partition,
                                   const Marker& marker,
                                   Answer<AppendResult> done) {
    core_->append_marker(partition, marker, std::move(done));
}

void ReplicaManager::on_missing_metadata_topic(UniqueFunction<void()> create) {
    core_->remote_tasks().on_missing_topic(std::move(create));
}

void ReplicaManager::on_offline(UniqueFunction<void(const PartitionId&)> report) {
    core_->on_offline(std::move(report));
}

void ReplicaManager::on_online(UniqueFunction<void(const PartitionId&)> report) {
    core_->on_online(std::move(report));
}

void ReplicaManager::on_late_append(ChargeAppend charge) {
    core_->on_late_append(std::move(charge));
}

void ReplicaManager::on_failure(UniqueFunction<void(IoError)> report) {
    core_->on_failure(std::move(report));
}

void ReplicaManager::fetch(FetchRequest request, Answer<std::vector<ReadResult>> done) {
    core_->fetch(std::move(request), std::move(done));
}

void ReplicaManager::wait(WaitRequest request, Answer<WaitEnd> done) {
    core_->wait(std::move(request), std::move(done));
}

void ReplicaManager::cancel_wait(WaitId id) {
    core_->cancel_wait(id);
}

void ReplicaManager::end_waits() {
    core_->end_waits();
}

void ReplicaManager::watch_idle(ReactorId watcher, const IdlePartition& idle) {
    core_->watch_idle(watcher, idle);
}

void ReplicaManager::on_wake_idle(WakeIdle wake) {
    core_->on_wake_idle(std::move(wake));
}

void ReplicaManager::list_offset(const OffsetRequest& request, Answer<ListOffsetReply> done) {
    core_->list_offset(request, std::move(done));
}

void ReplicaManager::delete_records(const PartitionId& partition,
                                    Offset offset,
                                    Duration timeout,
                                    Answer<DeleteRecordsReply> done) {
    core_->delete_records(partition, offset, timeout, std::move(done));
}

void ReplicaManager::on_alter_isr(UniqueFunction<void(const PartitionId&, AlterIsr)> ask) {
    core_->on_alter_isr(std::move(ask));
}

void ReplicaManager::isr_altered(const PartitionId& partition, const IsrAltered& answer) {
    core_->isr_altered(partition, answer);
}

std::unique_ptr<ShardLog> ReplicaManager::shard_log(const PartitionId& partition,
                                                    ShardLogListener* listener) {
    return core_->shard_log(partition, listener);
}

void ReplicaManager::feed(FeedRequest request, Answer<std::vector<FeedResult>> done) {
    core_->feeds().start(std::move(request), std::move(done));
}

void ReplicaManager::interrupt_feed(FeedId id) {
    core_->feeds().interrupt(id);
}

void ReplicaManager::close_feed(FeedId id) {
    core_->feeds().close(id);
}

void ReplicaManager::end_of_epoch(const EpochRequest& request, Answer<EndOfEpochReply> done) {
    core_->end_of_epoch(request, std::move(done));
}

WireError ReplicaManager::move(const PartitionId& partition, std::size_t directory) {
    return core_->moves().request(partition, directory);
}

bool ReplicaManager::has_failed(std::size_t directory) const {
    return core_->has_failed(directory);
}

std::vector<NodeId> ReplicaManager::leaders_silent_for(Duration time) const {
    return core_->fetchers().leaders_silent_for(time);
}

void ReplicaManager::set_disks(DiskNews news) {
    core_->set_disks(std::move(news));
}

bool ReplicaManager::is_outdated() const {
    return core_->is_outdated();
}

bool ReplicaManager::is_outdated(const PartitionId& id) const {
    return core_->is_outdated(id);
}

std::size_t ReplicaManager::unopened_count() const {
    return core_->unopened_count();
}

bool ReplicaManager::is_throttling_as_leader() const {
    return core_->is_throttling(Role::leader);
}

bool ReplicaManager::is_throttling_as_follower() const {
    return core_->is_throttling(Role::follower);
}

std::vector<LogSize> ReplicaManager::log_sizes() const {
    return core_->log_sizes();
}

protocol::LogReport ReplicaManager::describe_log(const PartitionId& partition) const {
    return core_->describe_log(partition);
}

const State* ReplicaManager::find(const PartitionId& partition) const {
    return core_->find(partition);
}

std::size_t ReplicaManager::partition_count() const {
    return core_->partition_count();
}

std::size_t ReplicaManager::parked_fetch_count() const {
    return core_->parked_fetch_count();
}

}  // namespace glasslog::replication
