// glasslog restore: verifies a backup, and writes it into a cluster.
//
// A restore keeps its state in the cluster. It creates each topic with a mark: a huge value of
// retention.bytes, made of a fingerprint of the backup and a producer id. Record n of a file gets
// offset n and sequence number n. So another run recognizes its topics and continues at their ends,
// and the leader recognizes a batch that a killed run has left above the high watermark.

#include "cli/client/backup/retention.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/key_values.hpp"
#include "core/client/admin/group_admin.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/topics.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/transactions/init_producer_id.hpp"

#include <algorithm>
#include <cstdlib>

namespace glasslog::cli::backup {
namespace {

struct RestoreFlags : JobFlags {
    std::optional<std::int16_t> replication_factor;
    Words settings;
    bool skips_acls = false;
    bool is_dry_run = false;
};

using Extents = std::map<std::string, Extent>;

constexpr std::int64_t marked_ids_max = std::int64_t{1} << 38;

// Adding a producer id to the result gives a mark. It has 24 bits of the checksum.
std::int64_t mark_base_of(const Manifest& manifest) {
    return (std::int64_t{1} << 62) + (manifest.checksum() >> 8) * marked_ids_max;
}

// With these settings a topic accepts every record as it is, and deletes none.
Settings settings_while_restoring(std::int64_t mark, const Settings& saved, const Extent& extent) {
    Settings lifted;
    lifted.emplace(settings::retention_bytes.key, std::to_string(mark));
    lifted.emplace(settings::retention_ms.key, "-1");
    lifted.emplace(settings::cleanup_policy.key, "delete");
    lifted.emplace(settings::message_timestamp_type.key, "CreateTime");
    lifted.emplace(settings::message_timestamp_before_max_ms.key, std::to_string(INT64_MAX));
    lifted.emplace(settings::message_timestamp_after_max_ms.key, std::to_string(INT64_MAX));
    lifted.emplace(settings::max_message_bytes.key, std::to_string(batch_bytes_max));
    lifted.emplace(settings::remote_log_copy_disable.key, "false");
    // Older brokers do not know this setting.
    const std::string decompressed(settings::max_decompressed_message_bytes.key);
    if (saved.contains(decompressed)) lifted[decompressed] = std::to_string(batch_bytes_max);
    // A broker refuses a batch that is larger than a segment, and a local limit above the mark.
    const auto number = [&saved](const auto& setting) {
        const auto found = saved.find(std::string(setting.key));
        return found == saved.end() ? 0 : std::strtoll(found->second.c_str(), nullptr, 10);
    };
    if (2 * extent.record_bytes > std::max<std::int64_t>(number(settings::segment_bytes), 1 << 20))
        lifted.emplace(settings::segment_bytes.key, std::to_string(2 * batch_bytes_max));
    if (number(settings::local_retention_bytes) == -1)
        lifted.emplace(settings::local_retention_bytes.key, "-2");
    return lifted;
}

Result<> select_saved_topics(Manifest& manifest, const Words& wanted) {
    for (const std::string& name : wanted) {
        if (manifest.topics.contains(name)) continue;
        return Unexpected{InputError{"--topic",
                                     "the backup has no topic " + name,
                                     {},
                                     "see its folder 'topics'"}};
    }
    if (!wanted.empty()) {
        std::erase_if(manifest.topics, [&](const auto& topic) {
            return std::ranges::count(wanted, topic.first) == 0;
        });
        manifest.cluster.reset();
    }
    manifest.trim_groups();
    return {};
}

void lower_min_isr(Manifest& manifest,
                   const std::string& owner,
                   Settings& all,
                   std::int16_t limit) {
    const auto found = all.find(std::string(settings::min_insync_replicas.key));
    if (found == all.end() || std::strtoll(found->second.c_str(), nullptr, 10) <= limit) return;
    manifest.warnings.push_back(fmt::format("min.insync.replicas of {} is lowered from {} to {}",
                                            owner,
                                            found->second,
                                            limit));
    found->second = std::to_string(limit);
    // A written 1 would also keep the safe default from applying when the cluster grows.
    if (limit == 1) all.erase(found);
}

// A controller stores min.insync.replicas=1 by itself. If a restore wrote that value, it would
// count as somebody's wish, and new topics would lose their safe default.
void drop_automatic_min_isr(Settings& defaults) {
    const std::string mark(settings::glasslog_min_insync_replicas_written.key);
    const bool is_written = defaults.erase(mark) > 0;
    const auto found = defaults.find(std::string(settings::min_insync_replicas.key));
    if (!is_written && found != defaults.end() && found->second == "1") defaults.erase(found);
}

// Gives the topics as many replicas as are safe and as the cluster can have, and keeps them
// writable.
Result<> fit_replicas(Job& job, std::optional<std::int16_t> chosen) {
    constexpr std::int16_t safe_count = 3;
    Manifest& manifest = job.manifest;
    const auto existing = TRY(job.list_topics());
    const auto broker_count = static_cast<std::int16_t>(
        std::min<std::size_t>(job.cluster.view().brokers().size(), INT16_MAX));
    std::optional<std::int16_t> limit = chosen;
    for (auto& [name, topic] : manifest.topics) {
        std::int16_t count =
            chosen.value_or(std::min(std::max(topic.replication_factor, safe_count), broker_count));
        // An earlier run has created it, perhaps while more brokers were running.
        const auto made = std::ranges::find(existing, name, &client::TopicView::name);
        if (made != existing.end() && !made->partitions.empty())
            count = static_cast<std::int16_t>(made->partitions.begin()->second.replicas.size());
        if (!chosen && count >= topic.replication_factor) {
            topic.replication_factor = count;
            continue;
        }
        if (!chosen) {
            manifest.warnings.push_back(
                fmt::format("{} has {} instead of {}, because this cluster has fewer brokers",
                            name,
                            counted(static_cast<std::uint64_t>(count), "replica"),
                            topic.replication_factor));
        }
        limit = topic.replication_factor = count;
        lower_min_isr(manifest, name, topic.settings, count);
    }
    if (manifest.cluster && limit)
        lower_min_isr(manifest, "the cluster", manifest.cluster->defaults, *limit);
    if (manifest.cluster) drop_automatic_min_isr(manifest.cluster->defaults);
    return {};
}

// Includes the header of a batch, in case the record has one of its own.
std::int64_t stored_size_bound(const client::ConsumedRecord& record) {
    const auto size_of = [](const std::optional<Bytes>& bytes) {
        return bytes ? bytes->size() : 0;
    };
    std::size_t size =
        protocol::batch_header_size + 32 + size_of(record.key) + size_of(record.value);
    for (const client::Header& header : record.headers)
        size += 10 + header.key.size() + size_of(header.value);
    return static_cast<std::int64_t>(size);
}

// Reads all files, and replaces each offset of a group by the number of saved records before it.
Result<Extents> verify_and_renumber(Job& job, const std::string& directory) {
    Extents extents;
    std::map<TopicPartition, std::multimap<Offset, Offset*>> offsets;
    for (auto& [id, group] : job.manifest.groups) {
        for (SavedOffset& one : group.offsets)
            offsets[one.at].emplace(one.offset, &one.offset);
    }
    for (const TopicPartition& at : job.manifest.partitions()) {
        auto& left = offsets[at];
        Offset next;
        const auto pass = [&](Offset original) -> Result<> {
            for (; !left.empty() && left.begin()->first <= original; left.erase(left.begin()))
                *left.begin()->second = next;
            if (next.value() % 1024 == 0)
                job.progress(fmt::format("verifying {}: record {}", at.text(), next));
            ++next;
            return {};
        };
        Extent& extent = extents[at.topic];
        std::int64_t bytes = 0;
        TRY(read_records(path_of(directory, at), job.manifest.at(at), [&](const auto& record) {
            const std::int64_t time_ms = record.timestamp.milliseconds();
            const std::int64_t size = stored_size_bound(record);
            bytes += size;
            extent = {std::min(extent.oldest_ms, time_ms < 0 ? INT64_MAX : time_ms),
                      std::max(extent.partition_bytes, bytes),
                      std::max(extent.record_bytes, size)};
            return pass(record.offset);
        }));
        TRY(pass(Offset(INT64_MAX)));
    }
    return extents;
}

// Returns no_producer_id if the topic has no mark of this restore.
Result<ProducerId> marked_producer(Job& job, const std::string& topic, std::int64_t mark_base) {
    const auto entries = TRY(job.describe({topic}));
    for (const client::ConfigEntry& entry : entries) {
        if (entry.name != settings::retention_bytes.key || !entry.value) continue;
        const std::int64_t mark = std::strtoll(entry.value->c_str(), nullptr, 10);
        if (mark >= mark_base && mark - mark_base < marked_ids_max)
            return ProducerId(mark - mark_base);
    }
    return no_producer_id;
}

Unexpected<std::string> topic_in_the_way(const std::string& name) {
    return {
        fmt::format("the cluster already has the topic {}; restore into an empty cluster, delete "
                    "the topic, or choose others with --topic",
                    name)};
}

// Refuses a cluster with other data. Returns true if an earlier run has begun to remove the marks,
// which is the last step.
Result<bool> inspect_target(Job& job, std::int64_t mark_base) {
    Manifest& manifest = job.manifest;
    Words marked, unmarked;
    const auto topics = TRY(job.list_topics());
    for (const client::TopicView& topic : topics) {
        if (manifest.topics.contains(topic.name)) {
            const ProducerId producer = TRY(marked_producer(job, topic.name, mark_base));
            (producer == no_producer_id ? unmarked : marked).push_back(topic.name);
        } else if (manifest.cluster && !is_of_brokers(topic)) {
            // The defaults and ACLs of the backup could delete or expose its records.
            return topic_in_the_way(topic.name);
        }
    }
    if (unmarked.empty()) return false;
    // Marks are removed in the order of the names, and only when all topics are complete.
    if (marked.empty() || marked.front() < unmarked.back() ||
        marked.size() + unmarked.size() < manifest.topics.size())
        return topic_in_the_way(unmarked.back());
    const auto ends = TRY(job.list_offsets(manifest.partitions(), client::latest_timestamp));
    for (const client::ListedOffset& end : ends) {
        if (end.offset != Offset(manifest.at(end.partition).record_count))
            return topic_in_the_way(unmarked.back());
    }
    return true;
}

Result<ProducerId> create_marked_topic(Job& job,
                                       const std::string& name,
                                       std::int64_t mark_base,
                                       const Extent& extent) {
    const auto id = TRY(job.send(no_node, protocol::InitProducerIdRequest()));
    TRY(check_code(id.error_code, "a producer id"));
    const SavedTopic& saved = job.manifest.topics.at(name);
    client::NewTopic topic{name,
                           static_cast<std::int32_t>(saved.partitions.size()),
                           saved.replication_factor};
    topic.configs = settings_while_restoring(mark_base + id.producer_id.value() % marked_ids_max,
                                             saved.settings,
                                             extent);
    topic.configs.insert(saved.settings.begin(), saved.settings.end());
    auto created = job.once<client::CreatedTopic>(&client::Admin::create_topic, job.admin, topic);
    if (has_code(created, WireError::invalid_config))
        created.error().text = "override this setting of " + name + " with --config KEY=VALUE";
    if (!created && !has_code(created, WireError::topic_already_exists))
        return Unexpected{created.error()};
    const ProducerId producer = TRY(marked_producer(job, name, mark_base));
    if (producer == no_producer_id) return topic_in_the_way(name);
    return producer;
}

// Returns the offset of the first record.
Result<Offset> produce_saved(Job& job, const TopicPartition& at, const Bytes& batch) {
    const NodeId leader = TRY(job.leader_of(at));
    protocol::ProduceRequest request{.acks = -1};
    request.timeout_ms =
        static_cast<std::int32_t>(job.session.config().request_timeout.milliseconds());
    request.topic_data = {
        {at.topic, job.cluster.view().find_topic(at.topic)->id, {{at.partition, Payload(batch)}}}};
    const auto response = TRY(job.send(leader, request));
    if (response.responses.empty() || response.responses[0].partition_responses.empty())
        TRY(check_code(WireError::unknown_server_error, at.text()));
    const auto& result = response.responses[0].partition_responses[0];
    TRY(check_code(result.error_code,
                   at.text() + ": " + result.error_message.value_or("cannot write")));
    return result.base_offset;
}

Result<> restore_partition(Job& job,
                           const std::string& directory,
                           const client::ListedOffset& present,
                           ProducerId producer) {
    const TopicPartition& at = present.partition;
    const SavedPartition& saved = job.manifest.at(at);
    const Unexpected mixed{
        at.text() +
        " differs from the backup; stop its producers, delete the topic, and restore again"};
    if (present.offset > Offset(saved.record_count)) return mixed;
    if (present.offset == Offset(saved.record_count)) return {};
    Batcher batcher(producer, [&](const Bytes& batch, Offset first, Offset end) -> Result<> {
        job.progress(
            fmt::format("restoring {}: record {} of {}", at.text(), first, saved.record_count));
        if (end <= present.offset) return {};
        if (first < present.offset) return mixed;
        const auto stored = job.persist([&] { return produce_saved(job, at, batch); });
        if (has_code(stored, WireError::out_of_order_sequence_number) || TRY(stored) != first)
            return mixed;
        return {};
    });
    Offset last = no_offset;
    TRY(read_records(path_of(directory, at), saved, [&](const auto& record) {
        return batcher.add(record, ++last);
    }));
    return batcher.flush();
}

Result<> restore_topics(Job& job,
                        const std::string& directory,
                        std::int64_t mark_base,
                        const Extents& extents) {
    std::map<std::string, ProducerId> producers;
    for (const auto& topic : job.manifest.topics) {
        job.progress("creating " + topic.first);
        producers[topic.first] = TRY(job.persist([&] {
            return create_marked_topic(job, topic.first, mark_base, extents.at(topic.first));
        }));
    }
    const auto ends = TRY(job.list_offsets(job.manifest.partitions(), client::latest_timestamp));
    for (const client::ListedOffset& end : ends)
        TRY(restore_partition(job, directory, end, producers.at(end.partition.topic)));
    return {};
}

Result<> restore_groups(Job& job) {
    using client::GroupAdmin;
    for (const auto& [id, group] : job.manifest.groups) {
        client::CommittedOffsets offsets;
        for (const SavedOffset& one : group.offsets)
            offsets[one.at] = {one.offset};
        GroupAdmin admin(job.cluster, id);
        const auto alter =
            group.is_share ? &GroupAdmin::alter_share_offsets : &GroupAdmin::alter_offsets;
        auto altered = job.call(alter, admin, offsets);
        if (has_code(altered, WireError::unknown_member_id))
            altered.error().text = "stop the members of this group, then run the command again";
        TRY(altered);
    }
    return {};
}

// Sets `saved`, and resets the other keys of `lifted`.
Result<> restore_settings(Job& job,
                          const client::ConfigResource& resource,
                          const Settings& saved,
                          const Settings& lifted = {}) {
    std::map<std::string, std::optional<std::string>> changes(saved.begin(), saved.end());
    for (const auto& [key, value] : lifted)
        changes.try_emplace(key);
    if (changes.empty()) return {};
    return job.call(&client::Admin::alter_configs, job.admin, resource, changes);
}

Result<> restore_cluster(Job& job, const SavedCluster& saved) {
    TRY(restore_settings(job, {"", ConfigResourceType::broker}, saved.defaults));
    for (const auto& [id, values] : saved.group_settings)
        TRY(restore_settings(job, {id, ConfigResourceType::group}, values));
    for (const auto& [entity, values] : saved.quotas) {
        const std::map<std::string, std::optional<protocol::Float64>> changes(values.begin(),
                                                                              values.end());
        TRY(job.call(client::alter_quotas, job.retries, entity, changes));
    }
    // A controller limits the records that one request may cause.
    for (auto next = saved.acls.begin(); next != saved.acls.end();) {
        const client::Acls some(next, std::ranges::next(next, 1000, saved.acls.end()));
        TRY(job.call<client::Acls>(client::create_acls, job.retries, some));
        next += std::ssize(some);
    }
    return {};
}

Result<> restore_backup(Job& job, const RestoreFlags& flags) {
    Manifest& manifest = job.manifest;
    manifest = TRY(read_manifest(flags.directory));
    TRY(select_saved_topics(manifest, flags.topics));
    const std::int64_t mark_base = mark_base_of(manifest);
    const Settings chosen = TRY(parse_key_values(flags.settings, "--config"));
    if (manifest.cluster && flags.skips_acls) manifest.cluster->acls.clear();
    const Extents extents = TRY(verify_and_renumber(job, flags.directory));
    if (flags.is_dry_run) return {};
    const bool is_finishing = TRY(inspect_target(job, mark_base));
    if (manifest.cluster && !manifest.cluster->acls.empty()) {
        auto acls = job.call<client::Acls>(client::describe_acls, job.retries);
        if (has_code(acls, WireError::security_disabled))
            acls.error().text =
                "the backup has ACLs; set authorizer.class.name, or use --skip-acls";
        TRY(acls);
    }
    TRY(fit_replicas(job, flags.replication_factor));
    for (auto& [name, topic] : manifest.topics) {
        for (const auto& [key, value] : chosen)
            topic.settings[key] = value;
    }
    if (!is_finishing) TRY(restore_topics(job, flags.directory, mark_base, extents));
    std::map<std::string, Settings> final_settings;
    for (const auto& [name, topic] : manifest.topics) {
        Settings& own = final_settings[name] = topic.settings;
        TRY(protect_records(job, name, extents.at(name), chosen, own));
    }
    TRY(restore_groups(job));
    // Quotas and ACLs come after the records, which they could slow down or forbid.
    if (manifest.cluster) TRY(restore_cluster(job, *manifest.cluster));
    for (const auto& [name, topic] : manifest.topics) {
        Settings lifted = settings_while_restoring(0, topic.settings, extents.at(name));
        // A new topic can have got a value of its own, which would hide the restored default.
        const std::string min_isr(settings::min_insync_replicas.key);
        if (manifest.cluster && manifest.cluster->defaults.contains(min_isr))
            lifted.try_emplace(min_isr);
        auto settled = restore_settings(job, {name}, final_settings.at(name), lifted);
        if (has_code(settled, WireError::topic_authorization_failed))
            settled.error().text =
                "the restored ACLs forbid the last step, so the topics still have temporary "
                "settings; run the command again as a super user";
        TRY(settled);
    }
    return {};
}

}  // namespace
}  // namespace glasslog::cli::backup

void glasslog::cli::add_restore_command(CLI::App& app, Action& action) {
    CLI::App* command = app.add_subcommand("restore", "Write a backup into another cluster");
    auto flags = std::make_shared<backup::RestoreFlags>();
    command->add_flag("--dry-run", flags->is_dry_run, "Only verify the files; needs no cluster");
    command
        ->add_option("--replication-factor N",
                     flags->replication_factor,
                     "Replicas of each partition (default: as in the backup, at least 3, at most "
                     "all brokers); also "
                     "lowers min.insync.replicas to N")
        ->check(CLI::Range(1, INT16_MAX));
    command
        ->add_option("--config KEY=VALUE",
                     flags->settings,
                     "Override a setting of all restored topics; can be repeated")
        ->one_value_each();
    command->add_flag("--skip-acls", flags->skips_acls, "Leave out the ACLs");
    add_job_flags(*command, *flags);
    command->footer(
        "Records get new offsets, and groups continue at the same record. After an\n"
        "interruption, run the same command again. Where retention could soon delete\n"
        "records, it is turned off, with a warning. See docs/how-to/back-up.md.\n"
        "Examples:\n"
        "  glasslog restore /backups/monday --dry-run\n"
        "  glasslog restore /backups/monday -b new:9092\n"
        "  glasslog restore /backups/monday --topic orders --config segment.ms=60000\n"
        "Exit codes: 0 success, 1 failure, 2 invalid input or a damaged backup.");
    const auto work = [flags](backup::Job& job) { return restore_backup(job, *flags); };
    command->callback([=, &action] {
        action = [=] {
            return run_job("restore", flags->is_dry_run ? "verified" : "restored", *flags, work);
        };
    });
}
