// glasslog backup: copies a running cluster into a directory.
//
// It saves the committed records below the high watermarks, which can take hours. Then it reads the
// offsets of the groups, catches up with the logs, and ends between transactions (cut.hpp). All
// that a group has read or written before its commit is therefore in the backup.

#include "cli/admin/maintenance/maintenance.hpp"
#include "cli/client/backup/source_log.hpp"
#include "cli/common/commands.hpp"
#include "core/base/encoding/crc32c.hpp"
#include "core/base/internal_topics.hpp"
#include "core/client/admin/group_admin.hpp"
#include "core/config/settings/topics.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/io_error.hpp"
#include "core/os/process.hpp"
#include "core/protocol/messages/configs/list_config_resources.hpp"

#include <algorithm>
#include <fcntl.h>
#include <filesystem>
#include <sys/stat.h>
#include <unistd.h>

namespace glasslog::cli::backup {
namespace {

using protocol::ConfigSource;

struct BackupFlags : JobFlags {
    bool allows_expired = false;
};

Result<> check_sees_all_topics(Job& job) {
    const auto sees_all = sees_all_topics(job.session);
    if (!sees_all) return Unexpected{sees_all.error()};
    if (*sees_all) return {};
    return Unexpected{
        "ACLs can hide topics from this user; back up as a super user, or name the topics with "
        "--topic"};
}

Result<Settings> settings_to_save(Job& job,
                                  const client::ConfigResource& resource,
                                  ConfigSource own) {
    Settings saved;
    const auto entries = TRY(job.describe(resource));
    for (const client::ConfigEntry& entry : entries) {
        // These lists name brokers of this cluster.
        if (entry.name == settings::leader_replication_throttled_replicas.key ||
            entry.name == settings::follower_replication_throttled_replicas.key)
            continue;
        // These count even if they are inherited, or other brokers could delete restored records.
        const bool is_vital = entry.name == settings::cleanup_policy.key ||
                              entry.name == settings::retention_ms.key ||
                              entry.name == settings::retention_bytes.key;
        if (is_vital ? entry.source == ConfigSource::default_value : entry.source != own) continue;
        if (entry.value)
            saved[entry.name] = *entry.value;
        else
            job.manifest.warnings.push_back("the backup lacks the secret setting " + entry.name);
    }
    return saved;
}

Result<> save_cluster(Job& job, const client::Acls& acls) {
    TRY(job.persist([&] { return check_sees_all_topics(job); }));
    SavedCluster& saved = job.manifest.cluster.emplace();
    saved.acls = acls;
    saved.defaults = TRY(settings_to_save(job,
                                          {"", ConfigResourceType::broker},
                                          ConfigSource::dynamic_default_broker));
    const protocol::ListConfigResourcesRequest request{{ConfigResourceType::group}};
    const auto groups = TRY(job.persist([&] { return job.send(no_node, request); }));
    TRY(check_code(groups.error_code, "the settings of groups"));
    for (const auto& [id, type] : groups.config_resources)
        saved.group_settings[id] =
            TRY(settings_to_save(job, {id, type}, ConfigSource::dynamic_group));
    client::QuotasByEntity quotas;
    for (const char* type : {"user", "client-id", "ip"})
        quotas.merge(TRY(job.call<client::QuotasByEntity>(client::list_quotas, job.retries, type)));
    for (const auto& [entity, values] : quotas)
        saved.quotas.push_back({entity, values});
    const auto users = TRY(job.call<client::ScramUsers>(client::describe_users, job.retries));
    for (const auto& [user, mechanisms] : users)
        saved.users.push_back(user);
    return {};
}

// Returns a number that grows when a coordinator changes. Fails unless all of them respond.
Result<std::int64_t> coordinator_epoch_sum(Job& job) {
    const auto topic = job.once<client::TopicView>(&client::Admin::describe_topic,
                                                   job.admin,
                                                   std::string(offsets_topic));
    if (has_code(topic, WireError::unknown_topic_or_partition)) return 0;
    if (!topic) return Unexpected{topic.error()};
    std::vector<TopicPartition> partitions;
    std::int64_t sum = 0;
    for (const auto& [index, partition] : topic->partitions) {
        partitions.push_back({topic->name, index});
        sum += partition.leader_epoch.value();
    }
    TRY(job.list_offsets(partitions, client::latest_timestamp));
    return sum;
}

// Each broker lists only its own groups, so a group that moves meanwhile could be in no list.
Result<> find_all_groups(Job& job) {
    const std::int64_t before = TRY(coordinator_epoch_sum(job));
    const auto brokers = job.cluster.view().brokers();
    for (const auto& [node, endpoint] : brokers) {
        const auto groups = TRY(
            job.once<std::vector<client::GroupSummary>>(client::list_groups, job.retries, node));
        for (const client::GroupSummary& group : groups)
            job.manifest.groups[group.group_id].is_share = group.type == "share";
    }
    if (TRY(coordinator_epoch_sum(job)) == before) return {};
    return check_code(WireError::not_coordinator, "groups are moving to other brokers");
}

Result<> save_groups(Job& job) {
    using client::GroupAdmin;
    job.manifest.groups.clear();
    TRY(job.persist([&] { return find_all_groups(job); }));
    for (auto& [id, group] : job.manifest.groups) {
        GroupAdmin admin(job.cluster, id);
        if (group.is_share) {
            const auto all =
                TRY(job.call<client::ShareOffsets>(&GroupAdmin::list_share_offsets, admin));
            for (const auto& [partition, one] : all)
                group.offsets.push_back({partition, one.start});
        } else {
            const auto all =
                TRY(job.call<client::CommittedOffsets>(&GroupAdmin::list_offsets, admin));
            for (const auto& [partition, one] : all)
                group.offsets.push_back({partition, one.offset});
        }
    }
    return {};
}

Result<SavedTopic> topic_to_save(Job& job, const client::TopicView& topic) {
    TRY(check_code(topic.error, topic.name));
    SavedTopic saved;
    saved.settings = TRY(settings_to_save(job, {topic.name}, ConfigSource::dynamic_topic));
    saved.partitions.resize(topic.partitions.size());
    // A partition has additional replicas while it is reassigned.
    std::size_t replica_count = INT16_MAX;
    for (const auto& [index, partition] : topic.partitions)
        replica_count = std::min(replica_count, partition.replicas.size());
    saved.replication_factor = static_cast<std::int16_t>(replica_count);
    return saved;
}

void apply_change(const OffsetChange& change, Manifest& manifest) {
    std::vector<SavedOffset>& offsets = manifest.groups[change.group].offsets;
    const auto found = std::ranges::find(offsets, change.at, &SavedOffset::at);
    const auto place = found == offsets.end() ? found : offsets.erase(found);
    if (change.offset >= Offset(0)) offsets.insert(place, {change.at, *change.offset});
}

// Saves the topics and the groups.
class Saver {
public:
    Saver(Job& job, const BackupFlags& flags) : job_(job), flags_(flags) {}

    Result<> run() {
        TRY(update_topics());
        const auto ends =
            TRY(job_.list_offsets(job_.manifest.partitions(), client::latest_timestamp));
        // Only one of two backups into the same directory gets past this.
        const std::string topics = flags_.directory + "/topics";
        if (::mkdir(topics.c_str(), S_IRWXU) != 0)
            return Unexpected{os::io_error(errno, topics, "create the directory")};
        TRY(save_stable(ends));
        TRY(job_.persist([this] { return finish(); }));
        for (const auto& [at, file] : files_)
            job_.manifest.at(at) = file.saved;
        job_.manifest.trim_groups();
        return {};
    }

private:
    // The file of a partition. Only its first `size` bytes count, so a copy of this undoes a write.
    struct File {
        Cursor cursor;
        SavedPartition saved = {};
        std::uintmax_t size = 0;
    };

    using Layout = std::map<TopicPartition, Uuid>;
    using Fill = std::function<Result<>(Cursor&, Batcher&)>;
    using Ends = std::vector<client::ListedOffset>;

    bool is_wanted(const client::TopicView& topic) const {
        return !is_of_brokers(topic) &&
               (flags_.topics.empty() || std::ranges::count(flags_.topics, topic.name) > 0);
    }

    // The partitions that a transaction of interest can write to.
    Layout layout_of(const std::vector<client::TopicView>& topics) const {
        Layout layout;
        for (const client::TopicView& topic : topics) {
            if (!is_wanted(topic) && topic.name != offsets_topic) continue;
            for (const auto& [index, partition] : topic.partitions)
                layout[{topic.name, index}] = topic.id;
        }
        return layout;
    }

    Result<> update_topics();
    Result<> append(File& file, Offset end, const Fill& fill);
    Result<> skip_expired(Cursor& cursor);
    Result<> copy_stable(Cursor& cursor, Offset end, Batcher& batcher);
    Result<> save_stable(const Ends& ends);
    Result<> save_tails(const Cut& cut, const LogOffsets& ends);
    Result<Ends> stable_ends(const std::vector<TopicPartition>& partitions);
    Result<std::vector<Cursor>> tails_of_groups();
    Result<> finish();

    Job& job_;
    const BackupFlags& flags_;
    Layout layout_;
    std::map<TopicPartition, File> files_;
    bool may_read_offsets_ = true;   // the records of __consumer_offsets
    bool has_transactions_ = false;  // in the last call of save_stable()
};

// A transaction can write to a partition that is newer than the start of the backup.
Result<> Saver::update_topics() {
    const auto topics = TRY(job_.list_topics());
    layout_ = layout_of(topics);
    std::set<std::string> deleted;
    for (const auto& [at, file] : files_) {
        if (!layout_.contains(at) || layout_.at(at) != file.cursor.topic_id)
            deleted.insert(at.topic);
    }
    for (const std::string& name : deleted) {
        job_.manifest.topics.erase(name);
        std::erase_if(files_, [&](const auto& file) { return file.first.topic == name; });
        TRY(os::remove_tree(flags_.directory + "/topics/" + name));
    }
    for (const client::TopicView& topic : topics) {
        const auto known = job_.manifest.topics.find(topic.name);
        const bool is_known = known != job_.manifest.topics.end() &&
                              known->second.partitions.size() == topic.partitions.size();
        if (is_known || !is_wanted(topic)) continue;
        SavedTopic saved = TRY(topic_to_save(job_, topic));
        job_.manifest.topics[topic.name] = std::move(saved);
    }
    for (const std::string& name : flags_.topics) {
        if (!job_.manifest.topics.contains(name))
            TRY(check_code(WireError::unknown_topic_or_partition, name));
    }
    std::vector<TopicPartition> added = job_.manifest.partitions();
    std::erase_if(added, [this](const TopicPartition& at) { return files_.contains(at); });
    const Ends starts = TRY(job_.list_offsets(added, client::earliest_timestamp));
    for (const client::ListedOffset& start : starts)
        files_[start.partition] = {{start.partition, layout_[start.partition], start.offset}};
    return {};
}

Result<> Saver::append(File& file, Offset end, const Fill& fill) {
    const std::string path = path_of(flags_.directory, file.cursor.at);
    std::error_code error;
    if (file.cursor.next >= end && std::filesystem::file_size(path, error) == file.size) return {};
    const std::string folder = path.substr(0, path.rfind('/'));
    TRY(os::make_directories(folder));
    const os::Descriptor out(::open(path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600));
    if (!out || ::ftruncate(out.get(), static_cast<off_t>(file.size)) != 0)
        return Unexpected{os::io_error(errno, path, "create")};
    File next = file;
    Batcher batcher(
        no_producer_id,
        [&](const Bytes& batch, Offset first, Offset after) -> Result<> {
            next.saved = {next.saved.record_count + (after - first),
                          crc32c(batch.view(), next.saved.crc)};
            next.size += batch.size();
            const auto written = os::write_all(out.get(), batch.view());
            if (!written)
                return Unexpected{os::io_error(written.error().errno_value, path, "write")};
            return {};
        });
    TRY(fill(next.cursor, batcher));
    TRY(batcher.flush());
    if (::fsync(out.get()) != 0) return Unexpected{os::sync_error(errno, path)};
    if (file.size == 0) TRY(os::sync_directory_at(folder));
    file = std::move(next);
    return {};
}

Result<> Saver::skip_expired(Cursor& cursor) {
    const Offset start =
        TRY(job_.list_offsets({cursor.at}, client::earliest_timestamp)).at(0).offset;
    if (start <= cursor.next) return truncated_log(cursor.at);
    const std::string loss =
        fmt::format("offsets {} to {} of {} were deleted before the backup read them",
                    cursor.next,
                    start - 1,
                    cursor.at.text());
    if (!flags_.allows_expired)
        return Unexpected{loss + "; raise the retention, or accept this with --allow-expired"};
    job_.manifest.warnings.push_back(loss);
    cursor.next = start;
    cursor.epoch = no_leader_epoch;
    return {};
}

Result<> Saver::copy_stable(Cursor& cursor, Offset end, Batcher& batcher) {
    const auto copy = [&](const log::BatchFacts& batch, const auto& records) -> Result<> {
        has_transactions_ |= batch.is_transactional;
        for (const client::ConsumedRecord& record : records)
            TRY(batcher.add(record, record.offset));
        return {};
    };
    for (;;) {
        Result<> copied = read_stable(job_, cursor, end, copy);
        if (!has_code(copied, WireError::offset_out_of_range)) return copied;
        TRY(skip_expired(cursor));
    }
}

Result<> Saver::save_stable(const Ends& ends) {
    has_transactions_ = false;
    for (const client::ListedOffset& end : ends) {
        TRY(append(files_.at(end.partition), end.offset, [&](Cursor& cursor, Batcher& batcher) {
            return copy_stable(cursor, end.offset, batcher);
        }));
    }
    return {};
}

// Changes `files_` only if all tails are saved.
Result<> Saver::save_tails(const Cut& cut, const LogOffsets& ends) {
    std::map<TopicPartition, File> files = files_;
    for (auto& entry : files) {
        const TopicPartition& at = entry.first;
        const auto fill = [&](Cursor& cursor, Batcher& batcher) {
            const auto copy = [&](const log::BatchFacts& batch, const auto& records) -> Result<> {
                if (batch.is_transactional &&
                    !cut.includes(at, batch.producer_id, batch.base_offset))
                    return {};
                for (const client::ConsumedRecord& record : records)
                    TRY(batcher.add(record, record.offset));
                return {};
            };
            return read_tail(job_, cursor, ends.at(at), copy);
        };
        TRY(append(entry.second, ends.at(at), fill));
    }
    files_ = std::move(files);
    return {};
}

Result<Saver::Ends> Saver::stable_ends(const std::vector<TopicPartition>& partitions) {
    return job_.call<Ends>(&client::Admin::list_stable_offsets, job_.admin, partitions);
}

Result<std::vector<Cursor>> Saver::tails_of_groups() {
    std::vector<TopicPartition> partitions;
    for (const auto& [at, id] : layout_) {
        if (at.topic == offsets_topic && may_read_offsets_) partitions.push_back(at);
    }
    std::vector<Cursor> tails;
    const Ends ends = TRY(stable_ends(partitions));
    for (const client::ListedOffset& end : ends)
        tails.push_back({end.partition, layout_.at(end.partition), end.offset});
    return tails;
}

// After a retriable error, this can begin again.
Result<> Saver::finish() {
    TRY(update_topics());
    std::vector<Cursor> tails = TRY(tails_of_groups());
    TRY(save_groups(job_));
    const Ends stable = TRY(stable_ends(job_.manifest.partitions()));
    TRY(save_stable(stable));
    for (const auto& [at, file] : files_)
        tails.push_back(file.cursor);
    Cut cut;
    const auto ends = find_cut(job_, tails, Duration::milliseconds(flags_.wait_ms), cut);
    // Only the offsets of transactions need this right.
    if (has_code(ends, WireError::topic_authorization_failed) &&
        std::exchange(may_read_offsets_, false))
        return finish();
    if (!ends) return Unexpected{ends.error()};
    if (!may_read_offsets_ && (has_transactions_ || cut.has_transactions())) {
        return Unexpected{Failure(
            client::refused(WireError::topic_authorization_failed, std::string(offsets_topic)),
            "while transactions are written, a backup needs Read on this topic")};
    }
    const auto topics = TRY(job_.list_topics());
    if (layout_of(topics) != layout_)
        return check_code(WireError::request_timed_out, "topics are being created or deleted");
    TRY(save_tails(cut, *ends));
    for (const OffsetChange& change : cut.offset_changes())
        apply_change(change, job_.manifest);
    return {};
}

Result<> back_up(Job& job, const BackupFlags& flags) {
    const std::string& directory = flags.directory;
    ::umask(S_IRWXG | S_IRWXO);
    TRY(os::make_directories(directory));
    if (std::error_code error; !std::filesystem::is_empty(directory, error))
        return Unexpected{
            InputError{directory, "not empty", "a new directory for each backup", {}}};
    TRY(job.list_topics());
    job.manifest.cluster_id = job.cluster.view().cluster_id();
    job.manifest.time_ms = job.session.runtime().clock.wall().milliseconds();
    // This needs Describe on the cluster, without which brokers would silently omit groups.
    auto acls = job.call<client::Acls>(client::describe_acls, job.retries);
    if (has_code(acls, WireError::security_disabled)) acls = client::Acls();
    if (!acls) return Unexpected{acls.error()};
    if (flags.topics.empty()) TRY(save_cluster(job, *acls));
    TRY(Saver(job, flags).run());
    for (const std::string& folder : {directory + "/topics", directory, directory + "/.."})
        TRY(os::sync_directory_at(folder));
    return write_manifest(directory, job.manifest);
}

}  // namespace
}  // namespace glasslog::cli::backup

void glasslog::cli::add_backup_command(CLI::App& app, Action& action) {
    CLI::App* command = app.add_subcommand("backup", "Copy a running cluster into a directory");
    auto flags = std::make_shared<backup::BackupFlags>();
    command->add_flag("--allow-expired",
                      flags->allows_expired,
                      "Only warn if retention deletes records before they are saved");
    add_job_flags(*command, *flags);
    command->footer(
        "Saves committed records, offsets of groups, settings, quotas and ACLs. The\n"
        "directory must be new or empty. See docs/how-to/back-up.md.\n"
        "Examples:\n"
        "  glasslog backup /backups/monday --command-config admin.properties\n"
        "  glasslog backup /backups/orders --topic orders --json\n"
        "Exit codes: 0 the backup is complete, 1 it has failed, 2 invalid input.");
    const auto work = [flags](backup::Job& job) { return back_up(job, *flags); };
    command->callback(
        [=, &action] { action = [=] { return run_job("backup", "saved", *flags, work); }; });
}
