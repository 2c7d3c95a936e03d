#include "core/broker/disks/disk_watch.hpp"

#include "core/broker/cluster/controller_channel.hpp"
#include "core/broker/reactor.hpp"
#include "core/config/settings/logs.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/protocol/messages/cluster/alter_partition.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::broker {

namespace {

storage::Job probe_of(const std::string& directory) {
    constexpr storage::FileSlot slot{0};
    const std::string path = directory + "/.probe";
    std::vector<storage::DiskOp> operations;
    operations.emplace_back(storage::OpenFile{slot, path, runtime::OpenMode::create_or_append});
    operations.emplace_back(storage::AppendFile{slot, Payload(Bytes::copy_of(as_bytes("\n")))});
    operations.emplace_back(storage::SyncFile{slot});
    operations.emplace_back(storage::CloseFile{slot});
    operations.emplace_back(storage::RemovePath{path, storage::IfMissing::go_on});
    return storage::run_in_order(std::move(operations));
}

}  // namespace

DiskWatch::DiskWatch(const runtime::Runtime& runtime, const Config& config, Parts parts)
    : runtime_(runtime),
      config_(config),
      parts_(std::move(parts)),
      timeout_(config.get(settings::disk_stall_timeout)),
      interval_(std::min(timeout_ / 10, Duration::seconds(1))),
      reserve_bytes_max_(static_cast<std::uint64_t>(config.get(settings::disk_reserve_bytes))) {
    for (const std::string& path : parts_.places.paths()) {
        health_.push_back({path});
        watched_.push_back({StallDetector(timeout_),
                            std::make_unique<storage::JobRunner>(runtime.executor, runtime.disk)});
    }
    sent_.directories.resize(health_.size());
    look();
}

void DiskWatch::serve(ControllerChannel& channel, const BrokerEpoch& epoch) {
    channel_ = &channel;
    epoch_ = &epoch;
}

void DiskWatch::set_delete_delay(Duration delay) {
    delete_delay_ = delay;
    for (std::size_t index = 0; index < health_.size(); ++index) {
        const bool is_full = health_[index].condition.is_full;
        parts_.directories.at(index).set_file_delete_delay(is_full ? Duration() : delay);
    }
}

void DiskWatch::log(bool is_warning, std::string text) {
    const auto level = is_warning ? trace::LogLevel::warning : trace::LogLevel::info;
    trace::log(runtime_.trace, level, "storage", std::move(text));
}

void DiskWatch::look() {
    timer_ = runtime_.executor.at(runtime_.clock.now() + interval_, gate_.wrap([this] { look(); }));
    for (std::size_t index = 0; index < health_.size(); ++index) {
        DirectoryHealth& health = health_[index];
        health.has_failed = parts_.places.has_failed(index);
        if (health.has_failed) {
            health.condition = {};
            continue;
        }
        look_for_stall(index);
        measure(index);
        parts_.places.set_condition(index, health.condition);
    }
    if (service_ != nullptr) look_at_metadata();
    if (channel_ == nullptr) return;
    tell_reactors();
    hand_over();
    parts_.looked(interval_);
    look_for_lost_writes();
}

// An idle replica makes no write that could fail. It would stay in its ISR, and count as a copy of
// records that its disk has lost.
void DiskWatch::look_for_lost_writes() {
    for (std::size_t index = 0; index < health_.size(); ++index) {
        std::optional<IoError> error = runtime_.disk.background_error(health_[index].path);
        if (!error) continue;
        if (index == 0) return parts_.stop_node(*std::move(error));
        parts_.places.fail(index, *error);
    }
}

void DiskWatch::look_for_stall(std::size_t index) {
    Watched& watched = watched_[index];
    DirectoryHealth& health = health_[index];
    const auto verdict = watched.detector.look(runtime_.disk.progress(health.path), interval_);
    // Any answer of the disk counts as progress, so the outcome does not matter.
    if (verdict.wants_probe && !watched.prober->is_running())
        watched.prober->run(probe_of(health.path), [](const Expected<void, IoError>&) {});
    if (std::exchange(health.condition.is_stalled, verdict.is_stalled) == verdict.is_stalled)
        return;
    if (!verdict.is_stalled)
        return log(false, fmt::format("log directory {} responds again", health.path));
    ++health.stall_count;
    log(true,
        fmt::format(
            "log directory {} has stalled: it has made no progress for {} ms; other replicas "
            "take over where there are any, until it responds; check its disk",
            health.path,
            timeout_.milliseconds()));
}

void DiskWatch::measure(std::size_t index) {
    if (std::exchange(watched_[index].is_measuring, true)) return;
    auto measured = [this, index](const Expected<runtime::Disk::Space, IoError>& space) {
        watched_[index].is_measuring = false;
        if (space) take_space(index, *space);
    };
    runtime_.disk.space(health_[index].path, gate_.wrap(std::move(measured)));
}

void DiskWatch::take_space(std::size_t index, const runtime::Disk::Space& space) {
    DirectoryHealth& health = health_[index];
    health.space = space;
    const std::uint64_t reserve = replication::reserve_of(space, reserve_bytes_max_);
    const bool is_full = space.free_bytes < reserve;
    if (std::exchange(health.condition.is_full, is_full) == is_full) return;
    set_delete_delay(delete_delay_);
    if (!is_full) return log(false, fmt::format("log directory {} has room again", health.path));
    log(true,
        fmt::format("log directory {} is full: {} bytes are free, and the reserve is {}; producers "
                    "are refused until you delete a topic, lower the retention, or free space",
                    health.path,
                    space.free_bytes,
                    reserve));
}

// A controller fetches metadata only after it has synced the last. Another node goes on applying
// it from memory for a long time, and its other directories are not affected meanwhile.
void DiskWatch::look_at_metadata() {
    const bool is_waiting = parts_.metadata_disk.is_waiting();
    without_space_for_ = is_waiting ? without_space_for_ + interval_ : Duration();
    const Offset offset = service_->image()->offset;
    const bool is_same = std::exchange(image_offset_, offset) == offset;
    same_image_for_ = is_same ? same_image_for_ + interval_ : Duration();
    const bool is_blocked = health_.front().condition.is_stalled || without_space_for_ >= timeout_;
    if (is_blocked) service_->log().resign();
    const raft::State& quorum = service_->log().state();
    const bool may_miss_records = config_.roles.is_controller || !quorum.has_live_leader() ||
                                  offset + 1 < quorum.high_watermark;
    is_behind_ = is_blocked && may_miss_records && same_image_for_ >= timeout_ / 2;
    is_outdated_ = is_outdated_ && is_behind_;
}

std::vector<protocol::Handover> DiskWatch::handovers() {
    std::set<replication::PartitionId> hindered = parts_.places.take_without_room();
    for (std::size_t index = 0; index < health_.size(); ++index) {
        if (!health_[index].condition.is_stalled) continue;
        for (const auto& [id, directory] : parts_.places.places()) {
            if (directory == index) hindered.insert(id);
        }
    }
    std::vector<protocol::Handover> listed;
    for (const replication::PartitionId& id : hindered) {
        const auto* const partition =
            parts_.table.reactors.front()->image().find_partition(id.topic, id.index);
        const bool can_leave = partition != nullptr && partition->isr.size() > 1 &&
                               std::ranges::count(partition->isr, config_.node_id) > 0;
        if (can_leave && listed.size() < protocol::Handover::count_max)
            listed.push_back({id.topic, id.index});
    }
    return listed;
}

void DiskWatch::hand_over() {
    if (is_asking_) return;
    const auto is_stalled = [](const DirectoryHealth& one) { return one.condition.is_stalled; };
    protocol::AlterPartitionRequest request{config_.node_id, *epoch_, {}};
    request.hands_over_all = is_behind_ || std::ranges::all_of(health_, is_stalled);
    if (!request.hands_over_all) request.handovers = handovers();
    if (!request.hands_over_all && request.handovers.empty()) return;
    is_asking_ = true;
    // Only the answer of another node shows that the cluster goes on without this one.
    const bool is_remote = service_ != nullptr && !service_->is_active();
    auto answered = [this, was_behind = is_behind_ && is_remote, listed = request.handovers](
                        const auto& response) {
        is_asking_ = false;
        if (!response || response->error_code != protocol::WireError::none) ask_again(listed);
        if (response && response->has_read_reports) is_outdated_ = was_behind && is_behind_;
    };
    channel_->ask(std::move(request), gate_.wrap(std::move(answered)));
}

// A leader on a full disk is named only once, so it would go on leading after a lost request.
void DiskWatch::ask_again(const std::vector<protocol::Handover>& handovers) {
    for (const protocol::Handover& one : handovers) {
        const auto place = parts_.places.places().find({one.topic_id, one.partition_index});
        if (place != parts_.places.places().end() && health_[place->second].condition.is_full)
            parts_.places.note_without_room({place->first});
    }
}

void DiskWatch::tell_reactors() {
    replication::DiskNews news{.is_outdated = is_outdated_};
    for (const DirectoryHealth& one : health_)
        news.directories.push_back(one.condition);
    const bool has_full =
        std::ranges::any_of(news.directories, &replication::DiskCondition::is_full);
    if (std::exchange(sent_, news) == news && !has_full) return;
    for (std::int32_t at = 0; at < runtime_.reactor_count; ++at) {
        parts_.table.reactors.front()->tell(ReactorId(at), [news](Reactor& there) {
            there.replicas().set_disks(news);
        });
    }
}

}  // namespace glasslog::broker
