// glasslog backup: copies a running cluster into a directory.
//
// It reads the offsets of the groups, then the high watermarks, and then the committed records
// below those. All that a group has read or written before its commit is therefore in the backup.

#include "cli/admin/maintenance/maintenance.hpp"
#include "cli/client/backup/job.hpp"
#include "cli/common/commands.hpp"
#include "core/base/encoding/crc32c.hpp"
#include "core/base/internal_topics.hpp"
#include "core/client/admin/group_admin.hpp"
#include "core/client/consumer/fetcher.hpp"
#include "core/config/settings/topics.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/io_error.hpp"
#include "core/os/process.hpp"
#include "core/protocol/messages/configs/list_config_resources.hpp"

#include <algorithm>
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

// Returns the ids of the topics, with which a Fetch cannot read a new topic of the same name.
Result<std::map<std::string, Uuid>> save_topics(Job& job, const Words& wanted) {
    std::map<std::string, Uuid> ids;
    const auto topics = TRY(job.list_topics());
    for (const client::TopicView& topic : topics) {
        if (is_of_brokers(topic) ||
            (!wanted.empty() && std::ranges::count(wanted, topic.name) == 0))
            continue;
        TRY(check_code(topic.error, topic.name));
        ids[topic.name] = topic.id;
        SavedTopic& saved = job.manifest.topics[topic.name];
        saved.settings = TRY(settings_to_save(job, {topic.name}, ConfigSource::dynamic_topic));
        saved.partitions.resize(topic.partitions.size());
        // A partition has additional replicas while it is reassigned.
        std::size_t replica_count = INT16_MAX;
        for (const auto& [index, partition] : topic.partitions)
            replica_count = std::min(replica_count, partition.replicas.size());
        saved.replication_factor = static_cast<std::int16_t>(replica_count);
    }
    for (const std::string& name : wanted) {
        if (!ids.contains(name)) TRY(check_code(WireError::unknown_topic_or_partition, name));
    }
    return ids;
}

// The part of a log that remains to be saved.
struct UnsavedRange {
    TopicPartition at;
    Uuid topic_id;
    Offset next;
    Offset end;
};

bool has_compacted_offsets(ByteView bytes, Offset next) {
    while (const auto batch = protocol::BatchView::read(bytes)) {
        if (batch->base_offset() > next || batch->record_count() <= batch->last_offset_delta())
            return true;
        next = batch->next_offset();
        bytes = bytes.subspan(batch->size());
    }
    return false;
}

Result<client::FetchedBatches> fetch_unsaved(Job& job, UnsavedRange& range) {
    protocol::FetchRequest request{.max_wait_ms = 100,
                                   .min_bytes = 1,
                                   .isolation_level = client::Isolation::read_committed};
    request.topics = {{range.at.topic,
                       range.topic_id,
                       {{.partition = range.at.partition,
                         .fetch_offset = range.next,
                         .partition_max_bytes = 4 << 20}}}};
    const NodeId leader = TRY(job.leader_of(range.at));
    const auto response = TRY(job.send(leader, request));
    const std::string place = fmt::format("{} at offset {}", range.at.text(), range.next);
    TRY(check_code(response.error_code, place));
    if (response.responses.empty() || response.responses[0].partitions.empty())
        TRY(check_code(WireError::throttling_quota_exceeded, place));
    const auto& found = response.responses[0].partitions[0];
    TRY(check_code(found.error_code, place));
    const Bytes bytes = found.records.value_or(Payload()).flatten();
    // Suppose that the end is 10, and that compaction replaces offset 3 by offset 12 before we read
    // it. Without a later end, the backup would have no value for that key.
    if (has_compacted_offsets(bytes.view(), range.next))
        range.end = std::max(range.end, found.last_stable_offset);
    client::FetchedBatches batches(
        bytes,
        found.aborted_transactions.value_or(std::vector<client::FetchedBatches::Aborted>()));
    if (batches.next_offset() > range.next) return batches;
    if (found.last_stable_offset > range.next) TRY(check_code(WireError::request_timed_out, place));
    // To stop here would lose the committed records that follow the open transaction.
    return Unexpected{
        Failure(client::refused(WireError::request_timed_out, "a transaction is open in " + place),
                "allow more time with --wait MS, or abort it; see: glasslog txn list")};
}

Result<> skip_expired(Job& job, const BackupFlags& flags, UnsavedRange& range) {
    const Offset start = TRY(job.list_offsets({range.at}, client::earliest_timestamp)).at(0).offset;
    if (start <= range.next)
        return Unexpected{range.at.text() + " has lost its newest records; back up again"};
    const std::string loss =
        fmt::format("offsets {} to {} of {} were deleted before the backup read them",
                    range.next,
                    start - 1,
                    range.at.text());
    if (!flags.allows_expired)
        return Unexpected{loss + "; raise the retention, or accept this with --allow-expired"};
    job.manifest.warnings.push_back(loss);
    range.next = start;
    return {};
}

Result<> save_partition(Job& job, const BackupFlags& flags, UnsavedRange range) {
    const std::string path = path_of(flags.directory, range.at);
    const std::string folder = path.substr(0, path.rfind('/'));
    TRY(os::make_directories(folder));
    const os::Descriptor file = TRY(os::create_file(path));
    SavedPartition& saved = job.manifest.at(range.at);
    Batcher batcher(no_producer_id, [&](const Bytes& batch, Offset first, Offset end) -> Result<> {
        saved = {saved.record_count + (end - first), crc32c(batch.view(), saved.crc)};
        const auto written = os::write_all(file.get(), batch.view());
        if (!written) return Unexpected{os::io_error(written.error().errno_value, path, "write")};
        return {};
    });
    while (range.next < range.end) {
        job.progress(
            fmt::format("saving {}: offset {} of {}", range.at.text(), range.next, range.end));
        auto batches = job.persist([&] { return fetch_unsaved(job, range); });
        if (has_code(batches, WireError::offset_out_of_range)) {
            TRY(skip_expired(job, flags, range));
            continue;
        }
        if (!batches) return Unexpected{batches.error()};
        while (range.next < range.end) {
            std::deque<client::ConsumedRecord> records;
            if (!TRY(batches->decode_next(range.at, batch_bytes_max, range.next, records))) break;
            for (const client::ConsumedRecord& record : records)
                TRY(batcher.add(record, record.offset));
        }
    }
    TRY(batcher.flush());
    if (::fsync(file.get()) != 0) return Unexpected{os::sync_error(errno, path)};
    TRY(os::sync_directory_at(folder));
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
    TRY(save_groups(job));
    const auto ids = TRY(save_topics(job, flags.topics));
    job.manifest.trim_groups();
    const auto partitions = job.manifest.partitions();
    const auto starts = TRY(job.list_offsets(partitions, client::earliest_timestamp));
    const auto ends = TRY(job.list_offsets(partitions, client::latest_timestamp));
    // Only one of two backups into the same directory gets past this.
    const std::string topics = directory + "/topics";
    if (::mkdir(topics.c_str(), S_IRWXU) != 0)
        return Unexpected{os::io_error(errno, topics, "create the directory")};
    for (std::size_t i = 0; i < partitions.size(); ++i) {
        const TopicPartition& at = partitions[i];
        TRY(save_partition(job, flags, {at, ids.at(at.topic), starts[i].offset, ends[i].offset}));
    }
    for (const std::string& folder : {topics, directory, directory + "/.."})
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
