#include "core/replication/replica_set.hpp"

#include "core/metadata/image/directories.hpp"
#include "core/replication/directories/lost_folders.hpp"
#include "core/replication/partition/isr.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/event.hpp"
#include "core/trace/kinds/disk.hpp"
#include "core/trace/marks.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::replication {

namespace {

namespace kinds = trace::kinds;

using metadata::ConfigResource;
using metadata::ConfigResourceType;
using metadata::PartitionState;
using metadata::Topic;
using metadata::TopicPtr;

PartitionIndex index_of(std::size_t at) {
    return PartitionIndex(static_cast<std::int32_t>(at));
}

// Returns nullptr if the topic, or this partition of it, does not exist.
const PartitionState* partition_of(const TopicPtr* topic, std::size_t at) {
    return topic == nullptr ? nullptr : (*topic)->find(index_of(at));
}

// One image can span the removal of a replica and its return. The folder then stays, but the
// controller does not know its directory. The scenario `removed-and-returned` checks it.
bool has_forgotten_directory(const PartitionState* before,
                             const PartitionState& after,
                             NodeId self) {
    const auto is_unassigned = [self](const PartitionState& state) {
        return metadata::directory_of(state, self) == metadata::unassigned_directory;
    };
    return before != nullptr && is_unassigned(after) && !is_unassigned(*before);
}

// A topic can be deleted and created again while this broker is down. The old folder has the same
// name, and its records would pass for those of the new topic, so the topic id must match. A folder
// without one is used only if the partition has no leader or this replica can be elected, because
// it may then be the last copy. Otherwise the replica copies the records again (KAFKA-16814).
bool is_folder_of(const Topic& topic, const storage::FoundPartition& folder, NodeId self) {
    const PartitionState* const partition = topic.find(folder.name.index);
    if (partition == nullptr) return false;
    if (folder.topic_id) return folder.topic_id == topic.id;
    const bool is_needed = partition->leader == no_node || is_member(partition->isr, self) ||
                           is_member(partition->eligible_leader_replicas, self);
    return is_needed && is_member(partition->replicas, self);
}

// True if a directory that could not be opened may have the folder of this replica. A second one
// would be empty, could be elected, and would prevent the start with the repaired disk.
bool may_be_on_failed_disk(const ReplicaOptions& options,
                           const metadata::Image& image,
                           const storage::PartitionName& name,
                           bool has_started) {
    if (options.opened == nullptr || options.opened->failures.empty()) return false;
    constexpr auto kind = static_cast<std::size_t>(storage::CheckpointKind::recovery_point);
    const bool is_listed = options.opened->checkpoints.at(kind).contains(name);
    const PartitionState& partition = *image.find_topic(name.topic)->find(name.index);
    if (has_started) return is_listed && is_member(partition.adding_replicas, options.node);
    return is_listed || metadata::is_replica_offline(image, partition, options.node) ||
           is_member(partition.isr, options.node) || partition.leader == no_node;
}

// Kafka saves a log start only if it is not the base of the first segment.
bool has_saved_start(const storage::OpenedDirectory& opened, const storage::PartitionName& name) {
    constexpr auto kind = static_cast<std::size_t>(storage::CheckpointKind::log_start);
    return opened.checkpoints.at(kind).contains(name);
}

// Tells the only replica of a partition which records it has had, in case they are lost.
void expect_lost_records(const metadata::Image& image, ReplicaSetup& setup) {
    const storage::OpenedDirectory* const opened = setup.options.opened.get();
    if (opened == nullptr ||
        setup.options.storage_rules.integrity != storage::IntegrityRule::checks ||
        !must_have_only_copy(*opened, image, setup.name, setup.options.node))
        return;
    for (const storage::FoundPartition& found :
         std::ranges::equal_range(opened->partitions,
                                  setup.name,
                                  std::less(),
                                  &storage::FoundPartition::name)) {
        if (!found.topic_id) continue;
        // Without syncs, a power loss can take all other files of a new folder.
        if (found.topic_id == setup.id.topic && setup.settings.flush_messages == 1)
            setup.how.former_end = found.high_watermark;
        return;
    }
    setup.how.log_start = opened->partition_in(setup.name, {}).log_start;
    setup.how.former_end = former_end_of(*opened, setup.name);
}

// True if another process has taken over the node.id of this one.
bool is_replaced(const metadata::Image& image, const ReplicaOptions& options) {
    const metadata::Broker* const registered = image.find_broker(options.node);
    const Uuid& own = options.fetcher.incarnation;
    return registered != nullptr && !own.is_zero() && registered->incarnation_id != own;
}

}  // namespace

ReplicaSet::ReplicaSet(const runtime::Runtime& runtime,
                       ReplicaListener& listener,
                       DirectoryClient& directory,
                       const ReplicaOptions& options)
    : runtime_(runtime),
      listener_(listener),
      directory_(directory),
      options_(options),
      image_(std::make_shared<const metadata::Image>()) {}

void ReplicaSet::start(metadata::ImagePtr image, UniqueFunction<void()> done) {
    started_ = std::move(done);
    apply(std::move(image));
    has_started_ = true;
    discard_old_folders();
    runtime_.executor.post(gate_.wrap([this] { open_more(); }));
}

Replica* ReplicaSet::find(const PartitionId& id) const {
    const auto at = replicas_.find(id);
    return at == replicas_.end() ? nullptr : at->second.get();
}

bool ReplicaSet::is_mine(const PartitionId& id, const PartitionState& partition) const {
    if (reactor_of(id, runtime_.reactor_count) != runtime_.reactor) return false;
    const auto& replicas = partition.replicas;
    return std::find(replicas.begin(), replicas.end(), options_.node) != replicas.end();
}

metadata::ConfigLayers ReplicaSet::layers() const {
    return {*image_, options_.file, options_.node};
}

// ------------------------------------------------------------------------------------------- image

void ReplicaSet::apply(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(image_, std::move(image));
    using Topics = metadata::PersistentMap<Uuid, TopicPtr>;
    Topics::for_each_change(before->topics_by_id,
                            image_->topics_by_id,
                            [this](const Uuid&, TopicChange old_topic, TopicChange new_topic) {
                                change_topic(old_topic, new_topic);
                            });
    change_configs(*before);
    if (has_started_) open_more();
}

void ReplicaSet::change_topic(TopicChange before, TopicChange after) {
    const Topic& topic = after == nullptr ? **before : **after;
    const std::size_t old_count = before == nullptr ? 0 : (*before)->partitions.size();
    const std::size_t new_count = after == nullptr ? 0 : (*after)->partitions.size();
    std::optional<metadata::TopicSettings> settings;
    for (std::size_t at = 0; at < std::max(old_count, new_count); ++at) {
        const PartitionId id{topic.id, index_of(at)};
        const PartitionState* was = partition_of(before, at);
        const PartitionState* is = partition_of(after, at);
        if (was != nullptr && is != nullptr && *was == *is) continue;
        if (is == nullptr) wishes_.erase(id);
        const bool is_here = is != nullptr && is_mine(id, *is);
        Replica* replica = find(id);
        if (!is_here) {
            if (replica != nullptr) remove(id);
        } else if (replica == nullptr) {
            // A partition that returns while its folder is being deleted waits for add_returned().
            // A new replica would open that folder and confirm records, which the deletion then
            // removes.
            if (removing_.contains(id)) continue;
            if (!settings) settings = metadata::topic_settings(layers(), topic.name);
            add(topic, id.index, *settings);
        } else {
            // A higher min.insync.replicas applies before the new ISR, which could otherwise commit
            // without an eligible replica. A lower one applies after it, or a deposed leader could
            // commit alone. The test `CommitsNothingBetweenANewIsrAndANewMinimumOfOneImage` checks
            // it.
            if (!settings) settings = metadata::topic_settings(layers(), topic.name);
            if (settings->min_insync_replicas > replica->settings().min_insync_replicas)
                replica->configure(*settings);
            assign_role(*replica, *is);
            if (has_forgotten_directory(was, *is, options_.node))
                directory_.send([id](DirectorySet& set) { set.report_place(id); });
        }
    }
}

void ReplicaSet::change_configs(const metadata::Image& before) {
    bool changes_all = false;
    bool changes_topic = false;
    using Configs = metadata::PersistentMap<ConfigResource, metadata::ConfigValuesPtr>;
    Configs::for_each_change(
        before.configs,
        image_->configs,
        [&](const ConfigResource& resource, const auto* /*was*/, const auto* /*is*/) {
            changes_all = changes_all || resource.type == ConfigResourceType::broker;
            if (resource.type != ConfigResourceType::topic) return;
            changes_topic = true;
            const Topic* topic = image_->find_topic(resource.name);
            if (topic != nullptr) configure_topic(*topic);
        });
    if (changes_topic && metadata::has_synced_topic(before) != metadata::has_synced_topic(*image_))
        changes_all = true;
    if (!changes_all) return;
    image_->topics.for_each(
        [this](const std::string&, const TopicPtr& topic) { configure_topic(*topic); });
}

void ReplicaSet::configure_topic(const Topic& topic) {
    const metadata::TopicSettings settings = metadata::topic_settings(layers(), topic.name);
    for (std::size_t at = 0; at < topic.partitions.size(); ++at) {
        if (Replica* replica = find({topic.id, index_of(at)})) replica->configure(settings);
    }
}

void ReplicaSet::assign_role(Replica& replica, const PartitionState& partition) {
    // The metadata names a leader only by its id. A replaced process would lead in the epoch of its
    // successor, and acknowledge other records at the same offsets. It is elected in a later epoch
    // if it registers again. The scenario `replaced-process-leads` checks it.
    const bool is_successor = partition.leader == options_.node && is_replaced(*image_, options_);
    const NodeId leader = is_successor ? no_node : partition.leader;
    if (leader == options_.node) {
        std::vector<NodeId> offline = partition.replicas;
        std::erase_if(offline, [&](NodeId node) {
            return !metadata::is_in_offline_directory(*image_, partition, node);
        });
        return replica.lead({.epoch = partition.leader_epoch,
                             .replicas = partition.replicas,
                             .isr = partition.isr,
                             .self = options_.node,
                             .partition_epoch = partition.partition_epoch,
                             .is_recovering = partition.leader_recovery_state != 0,
                             .offline = std::move(offline),
                             .eligible_leader_replicas = partition.eligible_leader_replicas});
    }
    replica.follow({.leader = leader,
                    .epoch = partition.leader_epoch,
                    .partition_epoch = partition.partition_epoch,
                    .self = options_.node,
                    .replicas = partition.replicas,
                    .isr = partition.isr});
}

// ----------------------------------------------------------------------------------------- opening

const storage::FoundPartition* ReplicaSet::find_folder(const PartitionId& id,
                                                       const std::string& topic) const {
    if (options_.opened == nullptr) return nullptr;
    const storage::PartitionName name{topic, id.index};
    const auto& found = options_.opened->partitions;
    auto at = std::lower_bound(
        found.begin(),
        found.end(),
        name,
        [](const auto& one, const storage::PartitionName& key) { return one.name < key; });
    // Each log directory can have a folder with this name.
    const storage::FoundPartition* best = nullptr;
    for (; at != found.end() && at->name == name; ++at) {
        const bool is_better = best == nullptr || at->topic_id;
        if (is_better && is_folder_of(*image_->find_topic(id.topic), *at, options_.node))
            best = &*at;
    }
    return best;
}

void ReplicaSet::add(const Topic& topic,
                     PartitionIndex index,
                     const metadata::TopicSettings& settings) {
    const PartitionId id{topic.id, index};
    const storage::PartitionName name{topic.name, index};
    ReplicaSetup setup{.id = id,
                       .name = name,
                       .path = directory_.path_of(0, name),
                       // A new folder needs no recovery.
                       .how = {.shutdown = storage::Shutdown::clean, .topic_id = topic.id},
                       .high_watermark = {},
                       .settings = settings,
                       .options = options_};
    setup.how.has_replicas = topic.find(index)->replicas.size() > 1;
    // What was found at the start is valid only then. A replica that is added later has a new
    // folder, to which the old log start and high watermark do not apply.
    const storage::FoundPartition* folder = has_started_ ? nullptr : find_folder(id, topic.name);
    if (folder != nullptr) {
        if (!folder->topic_id) trace::mark(runtime_.trace, trace::Mark::folder_without_id);
        const bool was_clean = options_.opened->clean_shutdown.has_value();
        if (!was_clean) setup.how.shutdown = storage::Shutdown::unclean;
        setup.how.recovery_point = folder->recovery_point;
        setup.how.log_start = folder->log_start;
        setup.how.is_start_exact = was_clean && has_saved_start(*options_.opened, name);
        setup.how.is_compacted = settings.is_compacting;
        setup.how.clean_end = folder->clean_end;
        // If Kafka has left no trace but the missing seals, the other replicas know better.
        setup.how.is_foreign = folder->is_foreign && !(folder->had_seal && setup.how.has_replicas);
        // A sole replica that syncs its records lets no file lag; see Replica::configure_log().
        setup.how.is_synced =
            folder->is_synced && (setup.how.has_replicas || !settings.syncs_records());
        setup.high_watermark = folder->high_watermark;
        wishes_[id] = folder->directory;
    } else if (may_be_on_failed_disk(options_, *image_, name, has_started_) &&
               find_folder(id, topic.name) == nullptr) {
        wishes_[id] = options_.opened->failures.begin()->first;
    }
    if (!has_started_) expect_lost_records(*image_, setup);
    if (const auto again = reopenings_.find(id); again != reopenings_.end()) {
        setup.how = again->second.setup->how;
        setup.high_watermark = again->second.setup->high_watermark;
    }
    auto replica = std::make_unique<Replica>(runtime_, listener_, std::move(setup));
    assign_role(*replica, *topic.find(index));
    replicas_.emplace(id, std::move(replica));
    to_open_.push_back(id);
}

// Opens a few logs at a time, because each recovery reads its log. `started_` is called when the
// logs of the start are open.
void ReplicaSet::open_more() {
    const std::size_t count_max = started_ ? options_.opening_logs_max : options_.creating_logs_max;
    while (opening_count_ < count_max && !to_open_.empty()) {
        const PartitionId id = to_open_.front();
        to_open_.pop_front();
        ++opening_count_;
        make_folder(id);
    }
    if (opening_count_ == 0 && started_) std::exchange(started_, {})();
}

void ReplicaSet::make_folder(const PartitionId& id) {
    ReplicaFolder folder{id, find(id)->name()};
    if (const auto wish = wishes_.extract(id)) folder.directory = wish.mapped();
    auto made = [this, id](const DirectoryReply& reply) {
        Replica* const replica = find(id);
        if (replica == nullptr) return opened_one();
        replica->set_directory(reply.directory,
                               directory_.path_of(reply.directory, replica->name()));
        if (reply.outcome) {
            if (reopenings_.contains(id)) reopenings_.at(id).has_folder = true;
            return open_log(*replica);
        }
        // Only its own folder can keep a replica of the start from being completed.
        const bool is_alone = reopenings_.contains(id) || find_folder(id, replica->name().topic);
        is_alone ? replica->fail_alone(reply.outcome.error())
                 : replica->fail(reply.outcome.error());
        if (reopenings_.contains(id)) reopenings_.at(id).has_folder = false;
        replica->release_waiting();
        opened_one();
    };
    if (const auto again = reopenings_.find(id); again != reopenings_.end()) {
        if (again->second.has_folder) return made({.directory = again->second.directory});
    }
    directory_.ask(&DirectorySet::create, std::move(folder), gate_.wrap(made));
}

void ReplicaSet::open_log(Replica& replica) {
    if (is_closing_) return opened_one();
    replica.open([this, &replica] {
        placed(replica);
        note_opened(replica);
        if (replica.state() != nullptr && !is_closing_) list(replica);
        opened_one();
    });
}

// Only its recovery point shows a later start that the folder is lost. The logs of a start share
// one checkpoint, but a later log must not cost a rewrite of thousands of lines.
void ReplicaSet::list(const Replica& replica) {
    const auto save_all = [this](const Replica& one) {
        listener_.save_checkpoint(one, storage::CheckpointKind::recovery_point, [] {});
    };
    const std::size_t line_count =
        replicas_.size() * static_cast<std::size_t>(runtime_.reactor_count);
    if (started_ || reopenings_.contains(replica.id()) || replica.recovery_point() > Offset(0) ||
        (line_count <= options_.rewritten_lines_max &&
         !is_forced(runtime_, runtime::RarePath::partition_listed_apart)))
        return save_all(replica);
    auto listed = [this, save_all, id = replica.id()](const DirectoryReply& reply) {
        const Replica* const one = find(id);
        if (!reply.outcome && one != nullptr && !is_closing_) save_all(*one);
    };
    directory_.ask(&DirectorySet::list_new, {replica.id(), replica.name()}, gate_.wrap(listed));
}

// The directory can have failed before the replica was in it.
void ReplicaSet::placed(Replica& replica) {
    if (directory_.paths().size() == 1 || replica.has_failed()) return;
    const std::size_t directory = replica.place().directory;
    if (has_failed(directory)) return replica.fail(failures_.at(directory));
    const auto& [topic, index] = replica.name();
    trace::emit(runtime_.trace, kinds::ReplicaPlaced{topic, index, directory_.paths()[directory]});
}

void ReplicaSet::fail_directory(std::size_t directory, const IoError& error) {
    failures_.emplace(directory, error);
    is_clean_ = false;
    if (!started_)
        std::erase_if(wishes_, [&](const auto& wish) { return wish.second == directory; });
    for (const auto& [id, replica] : replicas_) {
        const Replica::Place place = replica->place();
        if (place.wanted == directory) replica->want_directory(place.directory);
        if (place.directory == directory && replica->state() != nullptr) replica->fail(error);
    }
}

void ReplicaSet::opened_one() {
    --opening_count_;
    open_more();
}

// Deletes the folders of replicas that were moved away while this broker was down. Folders of
// partitions that are not in the image are only renamed, because the metadata may have been lost.
// The reactor of a partition does this, before it creates a folder with the same name.
void ReplicaSet::discard_old_folders() {
    if (options_.opened == nullptr) return;
    for (const storage::FoundPartition& found : options_.opened->partitions) {
        if (found.name.topic == metadata_topic) continue;
        const Topic* topic = image_->find_topic(found.name.topic);
        const PartitionId id{topic == nullptr ? Uuid{} : topic->id, found.name.index};
        if (reactor_of(id, runtime_.reactor_count) != runtime_.reactor) continue;
        if (topic != nullptr && find_folder(id, topic->name) == &found) {
            if (find(id) != nullptr) continue;
            removing_.insert(id);
            remove_folder(id, found.name);
            continue;
        }
        const auto moved = [this, name = found.name](const DirectoryReply& reply) {
            if (!reply.outcome) listener_.on_partition_failure(name, reply.outcome.error());
        };
        const PartitionId old_id{found.topic_id.value_or(Uuid{}), id.index};
        directory_.ask(&DirectorySet::mark_stray,
                       {old_id, found.name, found.directory},
                       gate_.wrap(moved));
    }
}

// ----------------------------------------------------------------------------------------- closing

void ReplicaSet::remove(const PartitionId& id) {
    reopenings_.erase(id);
    removing_.insert(id);
    Replica& replica = *closing_.insert(replicas_.extract(id)).position->second;
    replica.resign();
    // If the partition returns, nothing else would end the withdrawal for its new log.
    if (replica.damage_state().is_withdrawn || replica.has_failed())
        listener_.on_withdrawn(replica, false);
    // A log that is being opened is closed when it is open.
    auto close = gate_.wrap([this, &replica] {
        replica.close(gate_.wrap([this, &replica](bool) { closed(replica); }));
    });
    if (replica.is_opening()) {
        replica.open_then(std::move(close));
    } else if (replica.is_open()) {
        close();
    } else {
        // If the partition returns, it is queued again, and its log must not be opened twice.
        if (const auto at = std::ranges::find(to_open_, id); at != to_open_.end())
            to_open_.erase(at);
        replica.release_waiting();
        closed(replica);
    }
}

// Called from inside a callback of the replica's log, so a later task destroys the replica. Then
// its folder is deleted.
void ReplicaSet::closed(const Replica& replica) {
    runtime_.executor.post(gate_.wrap([this, id = replica.id(), name = replica.name()] {
        closing_.erase(id);
        remove_folder(id, name);
    }));
}

void ReplicaSet::remove_folder(const PartitionId& id, const storage::PartitionName& name) {
    auto removed = gate_.wrap([this, id, name](const DirectoryReply& reply) {
        const Expected<void, IoError>& gone = reply.outcome;
        removing_.erase(id);
        if (gone) {
            trace::emit(runtime_.trace, kinds::PartitionDeleted{name.topic, name.index});
        } else {
            listener_.on_partition_failure(name, gone.error());
        }
        if (is_closing_) return closed_one(gone.has_value());
        add_returned(id);
    });
    directory_.ask(&DirectorySet::remove, {id, name}, std::move(removed));
}

// Adds a partition that was assigned to this broker again while its folder was being deleted.
void ReplicaSet::add_returned(const PartitionId& id) {
    const Topic* topic = image_->find_topic(id.topic);
    const PartitionState* partition = topic == nullptr ? nullptr : topic->find(id.index);
    if (partition == nullptr || !is_mine(id, *partition)) return;
    add(*topic, id.index, metadata::topic_settings(layers(), topic->name));
    open_more();
}

void ReplicaSet::close_all(UniqueFunction<void()> done) {
    closed_all_ = std::move(done);
    is_closing_ = true;
    to_open_.clear();
    // Waits for folders that are being deleted: otherwise the next start would find them.
    closing_count_ = 1 + removing_.size();
    for (const auto& [id, replica] : replicas_) {
        ++closing_count_;
        const auto close = gate_.wrap([this, one = replica.get()] {
            one->close(gate_.wrap([this](bool is_clean) { closed_one(is_clean); }));
        });
        if (replica->is_opening()) {
            replica->open_then(close);
        } else if (replica->is_open()) {
            runtime_.executor.post(close);
        } else {
            --closing_count_;
            is_clean_ = false;  // its log was not recovered yet
        }
    }
    runtime_.executor.post(gate_.wrap([this] { closed_one(true); }));
}

void ReplicaSet::closed_one(bool is_clean) {
    is_clean_ = is_clean_ && is_clean;
    if (--closing_count_ == 0) std::exchange(closed_all_, {})();
}

}  // namespace glasslog::replication
