#include "cli/client/backup/job.hpp"

#include "cli/common/json.hpp"
#include "core/base/internal_topics.hpp"
#include "core/base/text/printable.hpp"

namespace glasslog::cli::backup {
namespace {

void print_manifest(const Manifest& manifest, std::string_view outcome, const JobFlags& flags) {
    const SavedCluster cluster = manifest.cluster.value_or(SavedCluster());
    const auto record_count = static_cast<std::uint64_t>(manifest.record_count());
    if (flags.is_json) {
        Json json;
        json["outcome"] = outcome;
        json["topics"] = manifest.topics.size();
        json["records"] = record_count;
        json["groups"] = manifest.groups.size();
        json["acls"] = cluster.acls.size();
        json["quotas"] = cluster.quotas.size();
        json["users_without_password"] = cluster.users;
        json["warnings"] = manifest.warnings;
        return fmt::print("{}\n", to_text(json));
    }
    fmt::print("{} {} with {}, {}, {} and {}\n",
               outcome,
               counted(manifest.topics.size(), "topic"),
               counted(record_count, "record"),
               counted(manifest.groups.size(), "group"),
               counted(cluster.acls.size(), "ACL"),
               counted(cluster.quotas.size(), "quota"));
    for (const std::string& warning : manifest.warnings)
        fmt::print("warning: {}\n", printable_line(warning));
    if (cluster.users.empty()) return;
    fmt::print("a backup has no passwords; after a restore, run 'glasslog user add' for:\n");
    for (const std::string& user : cluster.users)
        fmt::print("  {}\n", printable_line(user));
}

}  // namespace

void add_job_flags(CLI::App& command, JobFlags& flags) {
    command.add_option("directory", flags.directory, "Directory of the backup")->required();
    command
        .add_option("--topic NAME",
                    flags.topics,
                    "Only this topic and the offsets in it, without ACLs, quotas and the settings "
                    "of brokers and groups; can be repeated")
        ->one_value_each();
    command
        .add_option("--wait MS",
                    flags.wait_ms,
                    "Time to wait for a leader, or for an open transaction, in milliseconds")
        ->capture_default_str()
        ->check(CLI::Range(0, 86'400'000));
    command.add_flag("--json", flags.is_json, "Print the summary as a JSON object");
    add_client_flags(command, flags.client);
}

Result<> check_code(WireError code, const std::string& subject) {
    if (code == WireError::none) return {};
    return Unexpected{client::refused(code, subject)};
}

bool is_of_brokers(const client::TopicView& topic) {
    return topic.is_internal || topic.name == remote_log_metadata_topic;
}

Result<NodeId> Job::leader_of(const TopicPartition& partition) const {
    if (const auto leader = cluster.view().leader_of(partition)) return *leader;
    return Unexpected{client::refused(WireError::leader_not_available, partition.text())};
}

Result<std::vector<client::TopicView>> Job::list_topics() {
    return call<std::vector<client::TopicView>>(&client::Admin::list_topics, admin);
}

Result<std::vector<client::ConfigEntry>> Job::describe(const client::ConfigResource& resource) {
    return call<std::vector<client::ConfigEntry>>(&client::Admin::describe_configs,
                                                  admin,
                                                  resource);
}

Result<std::vector<client::ListedOffset>> Job::list_offsets(
    const std::vector<TopicPartition>& partitions, std::int64_t timestamp) {
    return call<std::vector<client::ListedOffset>>(&client::Admin::list_offsets,
                                                   admin,
                                                   partitions,
                                                   timestamp);
}

void Job::progress(const std::string& text) {
    const Instant now = session.runtime().clock.now();
    if (now < printed_ + Duration::seconds(2)) return;
    printed_ = now;
    fmt::print(stderr, "{}\n", printable_line(text));
}

bool Job::prepare_retry(const Failure& failure, Instant start) {
    // If no broker has ever responded, the address is probably wrong, and waiting does not help.
    if (!failure.request || !is_retriable(*failure.request) || cluster.view().cluster_id().empty())
        return false;
    if (session.runtime().clock.now() >= start + Duration::milliseconds(flags_.wait_ms))
        return false;
    progress("waiting: " + failure.request->detail);
    session.pause(session.config().retry_backoff);
    ignore(once(&client::Cluster::refresh, cluster), "the next attempt reports the failure");
    return true;
}

ExitCode run_job(const std::string& command,
                 std::string_view outcome,
                 const JobFlags& flags,
                 const std::function<Result<>(Job&)>& work) {
    auto config = cluster_config(flags.client);
    if (!config) return complain(command, config.error());
    Job job(flags, std::move(*config));
    const Result<> result = work(job);
    if (result) {
        print_manifest(job.manifest, outcome, flags);
        return ExitCode::done;
    }
    const Failure& failure = result.error();
    if (failure.text.empty()) return fail(command, *failure.request, flags.client);
    const std::string cause = failure.request ? failure.request->text() + "\n  " : "";
    fmt::print(stderr, "glasslog {}: {}{}\n", command, cause, failure.text);
    return failure.code;
}

}  // namespace glasslog::cli::backup
