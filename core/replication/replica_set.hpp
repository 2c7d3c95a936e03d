#pragma once

// ReplicaSet holds the replicas of one reactor. It applies each metadata image: it creates folders,
// opens logs (a few at a time), passes on leadership and configuration, and closes and deletes
// removed partitions. Only ReplicaManager uses it.

#include "core/metadata/configs/configs.hpp"
#include "core/metadata/image/image.hpp"
#include "core/replication/directories/directory_set.hpp"
#include "core/replication/replica.hpp"
#include "core/replication/replica_manager.hpp"

#include <deque>
#include <map>
#include <memory>
#include <set>
#include <vector>

namespace glasslog::replication {

class ReplicaSet {
public:
    ReplicaSet(const runtime::Runtime& runtime,
               ReplicaListener& listener,
               DirectoryClient& directory,
               const ReplicaOptions& options);

    // Opens the logs of `image`. `done` is called when each log is open or has failed. It also
    // renames the folders of partitions that are not in the image.
    void start(metadata::ImagePtr image, UniqueFunction<void()> done);

    void apply(metadata::ImagePtr image);

    void close_all(UniqueFunction<void()> done);

    // After close_all(), this is true if every log was open, and was closed without an error.
    bool is_clean() const { return is_clean_; }

    Replica* find(const PartitionId& id) const;

    // If this broker gets a replica of the partition, it is created in this log directory.
    void create_in(const PartitionId& id, std::size_t directory) { wishes_[id] = directory; }

    // Takes the replicas in this log directory offline, and cancels the moves to it.
    void fail_directory(std::size_t directory, const IoError& error);

    bool has_failed(std::size_t directory) const { return failures_.contains(directory); }

    // Reports a replica that has failed alone as offline, and tries from time to time to open its
    // log again.
    void reopen_later(const Replica& replica, const IoError& error);

    // Adds the offsets of the replicas whose logs are being opened again to the checkpoints.
    void add_reopening(storage::CheckpointKind kind,
                       std::vector<storage::OffsetCheckpoint>& by_directory) const;

    // Counts the replicas that have failed alone, and have no open log.
    std::size_t unopened_count() const;

    // Called when the log of a replica was opened, or a move has ended.
    void placed(Replica& replica);

    const metadata::ImagePtr& image() const { return image_; }

    const ReplicaOptions& options() const { return options_; }

    std::size_t size() const { return replicas_.size(); }

    // Calls visit(const Replica&) for each replica, sorted by id.
    template <typename Visit>
    void for_each(Visit visit) const {
        for (const auto& [id, replica] : replicas_)
            visit(*replica);
    }

    template <typename Visit>
    void for_each_mutable(Visit visit) {
        for (const auto& [id, replica] : replicas_)
            visit(*replica);
    }

private:
    using TopicChange = const metadata::TopicPtr*;

    // Exists from the first failure of a replica until its removal.
    struct Reopening {
        bool is_offline = false;
        bool has_folder = true;             // a folder that has vanished must not be created again
        std::optional<ReplicaSetup> setup;  // from the closing of the log until it is open again
        std::size_t directory = 0;
        Instant opened_at;
        Duration delay;
        runtime::Timer timer;
    };

    void plan_reopening(const PartitionId& id);
    void reopen(const PartitionId& id);
    void replace_closed(const PartitionId& id);
    void note_opened(const Replica& replica);
    bool is_mine(const PartitionId& id, const metadata::PartitionState& partition) const;
    metadata::ConfigLayers layers() const;
    void change_topic(TopicChange before, TopicChange after);
    void change_configs(const metadata::Image& before);
    void configure_topic(const metadata::Topic& topic);
    void add(const metadata::Topic& topic,
             PartitionIndex index,
             const metadata::TopicSettings& settings);
    void remove(const PartitionId& id);
    void assign_role(Replica& replica, const metadata::PartitionState& partition);
    const storage::FoundPartition* find_folder(const PartitionId& id,
                                               const std::string& topic) const;
    void open_more();
    void make_folder(const PartitionId& id);
    void open_log(Replica& replica);
    void list(const Replica& replica);
    void opened_one();
    void discard_old_folders();
    void closed(const Replica& replica);
    void remove_folder(const PartitionId& id, const storage::PartitionName& name);
    void add_returned(const PartitionId& id);
    void closed_one(bool is_clean);

    const runtime::Runtime& runtime_;
    ReplicaListener& listener_;
    DirectoryClient& directory_;
    const ReplicaOptions& options_;
    metadata::ImagePtr image_;
    std::map<PartitionId, std::unique_ptr<Replica>> replicas_;
    std::map<PartitionId, std::unique_ptr<Replica>> closing_;
    std::deque<PartitionId> to_open_;
    std::set<PartitionId> removing_;             // from remove() until the folder is deleted
    std::map<PartitionId, std::size_t> wishes_;  // log directories, until the folder is created
    std::map<std::size_t, IoError> failures_;    // by log directory
    std::map<PartitionId, Reopening> reopenings_;
    std::size_t opening_count_ = 0;
    std::size_t closing_count_ = 0;
    bool has_started_ = false;
    bool is_closing_ = false;
    bool is_clean_ = true;
    UniqueFunction<void()> started_;
    UniqueFunction<void()> closed_all_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
