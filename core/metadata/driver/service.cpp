#include "core/metadata/driver/service.hpp"

#include "core/base/check.hpp"
#include "core/base/overloaded.hpp"
#include "core/metadata/driver/bootstrap.hpp"
#include "core/metadata/driver/controller_shard.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/image_records.hpp"
#include "core/metadata/image/log_entries.hpp"
#include "core/raft/driver/snapshot_schedule.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/shard/shard.hpp"
#include "core/storage/job.hpp"

#include <algorithm>
#include <optional>
#include <utility>
#include <variant>
#include <vector>

namespace glasslog::metadata {

namespace {

using protocol::WireError;

// The requested level of kraft.version, if any. If it is named twice, the last one counts.
std::optional<std::int16_t> kraft_version_asked(const Request& request) {
    std::optional<std::int16_t> level;
    const auto* features = std::get_if<UpdateFeatures>(&request);
    if (features == nullptr) return level;
    for (const auto& update : features->body.feature_updates) {
        if (update.feature == kraft_version) level = update.max_version_level;
    }
    return level;
}

std::string cause_of(const raft::UpgradeReply& why) {
    switch (why.lack) {
        case raft::VoterLack::does_not_fetch:
            return fmt::format("voter {} does not fetch from the leader; start it, then retry",
                               why.voter);
        case raft::VoterLack::unknown:
            return fmt::format(
                "the leader has not received the directory and endpoints of voter {} yet; retry",
                why.voter);
        case raft::VoterLack::too_old:
            return fmt::format("voter {} does not support this kraft.version; upgrade its software",
                               why.voter);
        case raft::VoterLack::nothing:
            break;
    }
    if (why.error == WireError::request_timed_out) {
        return "another voter change is in progress, or a majority of the voters is not available; "
               "retry";
    }
    return "this node is not the leader of the quorum, or kraft.version is already higher";
}

// The response if the quorum does not raise kraft.version.
protocol::UpdateFeaturesResponse refused_by_quorum(std::int16_t level,
                                                   const raft::UpgradeReply& why) {
    protocol::UpdateFeaturesResponse response;
    const bool is_elsewhere = why.error == WireError::not_leader_or_follower;
    response.error_code = is_elsewhere ? WireError::not_controller : why.error;
    const std::string wanted = fmt::format("{}={}", kraft_version, level);
    response.error_message =
        why.is_written
            ? fmt::format(
                  "{} was written to the log, but is not committed yet; check the finalized "
                  "features",
                  wanted)
            : fmt::format("no feature was updated: cannot set {}: {}", wanted, cause_of(why));
    return response;
}

// The other updates of the request are decided after the upgrade, and can be rejected then.
Answer<Response> after_upgrade(std::int16_t level, Answer<Response> done) {
    return [level, done = std::move(done)](Response response) mutable {
        auto& answer = std::get<protocol::UpdateFeaturesResponse>(response);
        if (answer.error_message) {
            answer.error_message =
                fmt::format("{} was updated to level {}; other updates failed: {}",
                            kraft_version,
                            level,
                            *answer.error_message);
        }
        done(std::move(response));
    };
}

// A node's own high watermark says nothing about how far it is behind: it may be the end of an old
// snapshot, or of the first of many fetches.
bool is_high_watermark_confirmed(const raft::State& state) {
    return state.has_reached_leader ||
           (state.role == raft::Role::leader && state.leading.has_committed);
}

}  // namespace

class Service::Core {
public:
    Core(const runtime::Runtime& runtime, storage::LogDirectory& directory, ServiceOptions options)
        : runtime_(runtime),
          options_(std::move(options)),
          directory_(directory.path()),
          reader_(runtime.executor, runtime.disk),
          bootstrap_file_(runtime, fmt::format("{}/{}", directory_, bootstrap_file_name)),
          log_(runtime, directory, options_.quorum),
          publisher_(runtime),
          fold_(Image()),
          snapshots_(runtime, log_),
          quorum_log_(log_),
          shard_options_{options_.controller,
                         options_.batch,
                         options_.on_step,
                         [this] { return is_forced(runtime_, runtime::RarePath::split_decision); }},
          shard_(runtime.clock,
                 runtime.executor,
                 quorum_log_,
                 {.waiting_requests_max = options_.waiting_requests_max}) {
        publisher_.set_cluster_id(options_.quorum.cluster_id);
        // A request of a user must fit one batch, also below the metadata.version with
        // transactions.
        CHECK(options_.controller.records_per_request_max <= options_.batch.records_max);
    }

    // The file gets its copy before the log gets its seal, after which a missing copy is damage.
    void start(UniqueFunction<void(Expected<void, IoError>)> done) {
        auto checked = [this, done = std::move(done)](Expected<void, IoError> outcome) mutable {
            if (is_stopped_) return;
            if (!outcome) return done(std::move(outcome));
            start_log(std::move(done));
        };
        check_bootstrap(runtime_.trace,
                        bootstrap_file_,
                        options_.quorum.is_foreign,
                        gate_.wrap(std::move(checked)));
    }

    void start_log(UniqueFunction<void(Expected<void, IoError>)> done) {
        raft::LogListener listener;
        listener.on_snapshot_wanted = [this] { settle_soon(); };
        listener.on_snapshot = [this](raft::LoadedSnapshot snapshot) { load(std::move(snapshot)); };
        listener.on_batch = [this](const raft::CommittedBatch& batch) { apply(batch); };
        listener.on_leadership = [this](LeaderEpoch epoch) { gain(epoch); };
        listener.on_leadership_lost = [this](LeaderEpoch epoch) { lose(epoch); };
        listener.on_failure = [this](IoError error) { fail(std::move(error)); };
        log_.start(std::move(listener),
                   [this, done = std::move(done)](Expected<void, IoError> started) mutable {
                       // Changes in the existing log are in the trace of an earlier incarnation.
                       traced_end_ = log_.end();
                       done(std::move(started));
                   });
    }

    void stop(UniqueFunction<void(bool is_clean)> done) {
        is_stopped_ = true;
        shard_.stop();
        log_.stop([this, done = std::move(done)](bool is_clean) mutable {
            done(is_clean && !has_failed_);
        });
    }

    void on_failure(UniqueFunction<void(IoError)> report) { failed_ = std::move(report); }

    void on_controller_change(UniqueFunction<void()> report) {
        controller_changed_ = std::move(report);
    }

    Publisher& publisher() { return publisher_; }

    raft::ReplicatedLog& log() { return log_; }

    bool is_active() const { return shard_.is_active(); }

    bool has_caught_up() {
        note_catch_up_end();
        return catch_up_end_ && published_end_ >= *catch_up_end_;
    }

    void ask(Request request, Answer<Response> done) {
        if (is_active() && is_forced(runtime_, runtime::RarePath::busy_controller))
            return refuse_soon(ControllerShard::refuse(request, shard::Refusal::overloaded),
                               std::move(done));
        if (auto refusal = refusal_for_voter(request))
            return refuse_soon(std::move(*refusal), std::move(done));
        const auto level = kraft_version_asked(request);
        const bool is_change =
            level && !is_stopped_ && is_active() && *level != kraft_version_now();
        if (is_change) return ask_quorum(*level, std::move(request), std::move(done));
        shard_.ask(std::move(request), std::move(done));
        // Otherwise the time of a snapshot is only checked when a batch is committed.
        if (snapshots_.is_late(snapshot_triggers())) settle_soon();
    }

private:
    // An upgrade checks only the registered controllers. It could enable a feature that an
    // unregistered voter does not support, and the quorum would lose that voter.
    std::optional<Response> refusal_for_voter(const Request& request) {
        const auto* const asked = std::get_if<protocol::UnregisterControllerRequest>(&request);
        if (asked == nullptr || !is_active()) return std::nullopt;
        const NodeId id = asked->controller_id;
        if (std::ranges::count(log_.state().voters().all(), id, &raft::Voter::voter_id) == 0)
            return std::nullopt;
        return protocol::UnregisterControllerResponse{
            0,
            WireError::invalid_request,
            fmt::format("controller {} is a voter; remove it from the quorum first", id)};
    }

    void refuse_soon(Response refusal, Answer<Response> done) {
        runtime_.executor.post(
            gate_.wrap([refusal = std::move(refusal), done = std::move(done)]() mutable {
                done(std::move(refusal));
            }));
    }

    std::int16_t kraft_version_now() {
        return finalized_level(shard_.machine()->image(), kraft_version);
    }

    // The quorum raises kraft.version, if the whole request is valid. Other updates of the request
    // are decided afterwards.
    void ask_quorum(std::int16_t level, Request request, Answer<Response> done) {
        const bool is_only_checked = std::get<UpdateFeatures>(request).body.validate_only;
        // This is a trial: its records are dropped, and handle() does not change the image. The
        // quorum cannot take back a level, so an invalid request must be refused before it is
        // asked.
        const auto tried =
            shard_.machine()->handle(request, RequestToken(0), runtime_.clock.now(), log_.end());
        const auto& verdict =
            std::get<protocol::UpdateFeaturesResponse>(tried.replies.at(0).response);
        if (verdict.error_code != WireError::none) {
            return shard_.ask(std::move(request), std::move(done));
        }
        auto raised = [this,
                       level,
                       epoch = shard_.epoch(),
                       request = std::move(request),
                       done = std::move(done)](const raft::UpgradeReply& reply) mutable {
            if (reply.error != WireError::none) return done(refused_by_quorum(level, reply));
            const bool is_raised = reply.is_written;
            shard_.ask_in(epoch,
                          std::move(request),
                          is_raised ? after_upgrade(level, std::move(done)) : std::move(done));
        };
        log_.upgrade_kraft_version(level, is_only_checked, gate_.wrap(std::move(raised)));
    }

    // --- committed records

    void load(raft::LoadedSnapshot snapshot) {
        auto image =
            image_of_snapshot(snapshot.values,
                              {snapshot.id.end, snapshot.id.epoch, snapshot.kraft_version});
        if (!image) {
            return fail({.subject = fmt::format("metadata snapshot {}", snapshot.id.end),
                         .detail = image.error().text()});
        }
        fold_ = ImageFold(std::move(*image));
        if (options_.on_fold) options_.on_fold(fold_.image(), nullptr);
        snapshots_.loaded(snapshot.id);
        settle_soon();
    }

    void apply(const raft::CommittedBatch& batch) {
        const auto view = protocol::BatchView::read(batch.bytes.view());
        auto entries = view ? read_entries(*view)
                            : Expected<std::vector<LogEntry>, DecodeError>(
                                  Unexpected{DecodeError{"no batch", 0}});
        if (!entries) {
            return fail({.subject = fmt::format("metadata log, offset {}", batch.base),
                         .detail = entries.error().text()});
        }
        for (const LogEntry& entry : *entries) {
            std::visit(overloaded{[this](const ReplayedBatch& one) {
                                      fold_.apply(one.records, one.base, one.epoch);
                                  },
                                  [this](const ReplayedKraftVersion& one) {
                                      fold_.apply_kraft_version(one.level, one.offset, one.epoch);
                                      if (auto* controller = shard_.machine()) {
                                          controller->replay_kraft_version(one.level);
                                      }
                                  }},
                       entry);
        }
        if (options_.on_fold) options_.on_fold(fold_.image(), &batch);
        snapshots_.applied(*view);
        settle_soon();
    }

    // Publishes one image for all batches that arrive in the same turn of the executor.
    void settle_soon() {
        if (std::exchange(is_settling_, true)) return;
        auto task = gate_.wrap([this] { settle(); });
        const Duration pause = forced_pause(runtime_, runtime::RarePath::late_image);
        if (pause == Duration()) return runtime_.executor.post(std::move(task));
        settle_timer_ = runtime_.executor.at(runtime_.clock.now() + pause, std::move(task));
    }

    void settle() {
        is_settling_ = false;
        // The fold may have skipped a batch that it could not decode. Its image would then lack
        // committed changes, and could name a leader that has been deposed.
        if (has_failed_) return;
        Image image = fold_.image();
        image.controller = log_.state().leader;
        const bool is_another = image.controller != publisher_.image()->controller;
        if (image.offset > publisher_.image()->offset || is_another) {
            publisher_.publish(std::move(image), snapshots_.applied_end() <= traced_end_);
        }
        published_end_ = snapshots_.applied_end();
        note_catch_up_end();
        if (is_another && controller_changed_) controller_changed_();
        // The replies follow the image. Otherwise a client that has just created a topic could ask
        // this node for it, and not find it. The test `PublishesTheImageBeforeTheReply` checks it.
        shard_.commit(snapshots_.applied_end());
        snapshot_if_due();
    }

    // The goal is fixed, because the image of a busy node can always be a little behind.
    void note_catch_up_end() {
        if (!catch_up_end_ && is_high_watermark_confirmed(log_.state()))
            catch_up_end_ = log_.state().high_watermark;
    }

    raft::SnapshotTriggers snapshot_triggers() const {
        return {.bytes = options_.snapshot_after_bytes,
                .age = options_.snapshot_after,
                .delay_max = options_.snapshot_delay_max};
    }

    // The image lacks the records of an open transaction. A snapshot in its middle would replace
    // them in the log, and the second half would later be applied without the first. A node that
    // starts from it would have other metadata than the rest. The test
    // `TakesNoSnapshotWithinATransaction` checks it.
    void snapshot_if_due() {
        if (is_stopped_ || has_failed_ || fold_.is_in_transaction()) return;
        snapshots_.take_if_due(
            snapshot_triggers(),
            [this] { return snapshot_values(fold_.image()); },
            [this](IoError error) { fail(std::move(error)); });
    }

    // --- leadership

    void gain(LeaderEpoch epoch) {
        // A failed node takes a while to stop, and can be elected meanwhile. If it has skipped a
        // batch that removed C from an ISR, its controller could elect C. The test
        // `DoesNotBecomeTheControllerAfterABatchThatItCannotDecode` checks it.
        if (has_failed_) return;
        shard_.begin_load(epoch);
        // Only an empty log gets the bootstrap records; later they would undo every upgrade of a
        // feature. If the leadership ends while the file is read, finish_load() refuses the
        // controller.
        if (fold_.image().features.contains(std::string(metadata_version))) return lead(epoch, {});
        bootstrap_records(
            reader_,
            directory_,
            gate_.wrap([this, epoch](Expected<std::optional<std::vector<Record>>, IoError> found) {
                if (!found) return fail(std::move(found).error());
                const Controller first(options_.controller, Image());
                lead(epoch, *found ? first.bootstrap(std::move(**found)) : first.bootstrap());
            }));
    }

    void lead(LeaderEpoch epoch, std::vector<Record> bootstrap) {
        // The controller starts from the committed log, which is complete when Raft reports the
        // leadership. It must not keep its image from an earlier epoch that this node led. Suppose
        // that it added C to an ISR then, the next controller truncated that record, and the
        // partition went on to commit without C. With the old image, this one could elect C.
        CHECK(snapshots_.applied_epoch() >= epoch,
              "the image has the records of all earlier controllers");
        ControllerShard controller(
            shard_options_,
            {fold_.image(), fold_.is_in_transaction(), std::move(bootstrap)});
        const bool is_active = shard_.finish_load(epoch, std::move(controller));
        if (is_active && controller_changed_) controller_changed_();
    }

    void lose(LeaderEpoch epoch) {
        shard_.unload(epoch);
        settle_soon();
        if (controller_changed_) controller_changed_();
    }

    void fail(IoError error) {
        if (std::exchange(has_failed_, true)) return;
        if (failed_) failed_(std::move(error));
    }

    const runtime::Runtime& runtime_;
    ServiceOptions options_;
    std::string directory_;
    storage::JobRunner reader_;
    storage::CheckedFile bootstrap_file_;
    raft::ReplicatedLog log_;
    Publisher publisher_;
    ImageFold fold_;  // has applied all committed records
    Offset traced_end_{0};
    Offset published_end_{0};  // unlike the image's offset, it also passes control batches
    std::optional<Offset> catch_up_end_;  // the first high watermark that a leader has confirmed
    raft::SnapshotSchedule snapshots_;

    QuorumLog quorum_log_;
    ControllerShard::Options shard_options_;
    shard::Shard<ControllerShard> shard_;  // decides while this node is the active controller

    UniqueFunction<void(IoError)> failed_;
    UniqueFunction<void()> controller_changed_;
    bool is_settling_ = false;
    bool is_stopped_ = false;
    bool has_failed_ = false;
    runtime::Timer settle_timer_;
    runtime::Gate gate_;
};

Service::Service(const runtime::Runtime& runtime,
                 storage::LogDirectory& directory,
                 ServiceOptions options)
    : random_(runtime.random),
      core_(std::make_unique<Core>(runtime, directory, std::move(options))) {}

Service::~Service() = default;

void Service::start(UniqueFunction<void(Expected<void, IoError>)> done) {
    core_->start(std::move(done));
}

void Service::stop(UniqueFunction<void(bool is_clean)> done) {
    core_->stop(std::move(done));
}

void Service::on_failure(UniqueFunction<void(IoError)> report) {
    core_->on_failure(std::move(report));
}

void Service::on_controller_change(UniqueFunction<void()> report) {
    core_->on_controller_change(std::move(report));
}

ImagePtr Service::image() const {
    return core_->publisher().image();
}

void Service::subscribe(ReactorId reactor, MetadataFeed feed) {
    core_->publisher().subscribe(reactor, std::move(feed));
}

bool Service::is_active() const {
    return core_->is_active();
}

bool Service::has_caught_up() const {
    return core_->has_caught_up();
}

raft::ReplicatedLog& Service::log() {
    return core_->log();
}

void Service::ask(Request request, Answer<Response> done) {
    core_->ask(std::move(request), std::move(done));
}

Request request_of(runtime::Random& random, protocol::CreateTopicsRequest body, protocol::Version) {
    CreateTopics decided{std::move(body), {}, random.draw("placement", "")};
    for (const auto& topic : decided.body.topics) {
        decided.topic_ids.push_back(random.draw_uuid("topic-id", topic.name));
    }
    return decided;
}

Request request_of(runtime::Random&,
                   protocol::DeleteTopicsRequest body,
                   protocol::Version version) {
    return DeleteTopics{std::move(body), version};
}

Request request_of(runtime::Random& random,
                   protocol::CreatePartitionsRequest body,
                   protocol::Version) {
    const std::uint64_t draw = random.draw("placement", "");
    return CreatePartitions{std::move(body), draw};
}

Request request_of(runtime::Random&,
                   protocol::IncrementalAlterConfigsRequest body,
                   protocol::Version) {
    return AlterConfigs{std::move(body)};
}

Request request_of(runtime::Random&,
                   protocol::UpdateFeaturesRequest body,
                   protocol::Version version) {
    return UpdateFeatures{std::move(body), version};
}

}  // namespace glasslog::metadata
