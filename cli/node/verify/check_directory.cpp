#include "cli/node/verify/check_directory.hpp"

#include "cli/common/messages.hpp"
#include "cli/node/verify/read_directory.hpp"
#include "core/base/internal_topics.hpp"
#include "core/metadata/driver/bootstrap.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/os_node.hpp"
#include "core/raft/quorum_memory.hpp"
#include "core/raft/snapshot_file.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/seal.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <set>
#include <utility>

namespace glasslog::cli {
namespace {

using storage::CheckpointKind;

// Returns false if a signal has ended the wait.
bool wait_for(Duration pause) {
    os::OsNode node({});
    const runtime::Runtime runtime = node.runtimes().front();
    bool is_over = false;
    const runtime::Timer timer =
        runtime.executor.at(runtime.clock.now() + pause, [&] { is_over = true; });
    return node.run_until([&] { return is_over; });
}

// A running node changes files between our reads, which can look like damage for a moment. Damage
// stays, so a finding counts only if several passes make it.
VerifyReport lasting_findings(const std::function<VerifyReport()>& pass) {
    constexpr int pass_count = 3;
    const auto is_alarm = [](const VerifyFinding& one) { return one.kind != FindingKind::note; };
    VerifyReport report = pass();
    for (int i = 1; i < pass_count && std::ranges::any_of(report.findings, is_alarm); ++i) {
        if (!wait_for(Duration::milliseconds(150))) break;
        VerifyReport again = pass();
        std::erase_if(again.findings, [&](const VerifyFinding& one) {
            return std::ranges::none_of(report.findings, [&](const VerifyFinding& before) {
                return before.subject == one.subject && before.from == one.from;
            });
        });
        report = std::move(again);
    }
    return report;
}

void add_report(VerifyReport& all, VerifyReport part) {
    all.log_count += part.log_count;
    all.batch_count += part.batch_count;
    all.bytes += part.bytes;
    std::ranges::move(part.findings, std::back_inserter(all.findings));
}

// What the files at the top of a data directory say.
class DirectoryTop {
public:
    explicit DirectoryTop(std::string path)
        : path_(std::move(path)), has_seal_(authorship_of(path_).has_seal) {
        recovery_points_ = offsets(CheckpointKind::recovery_point);
        log_starts_ = offsets(CheckpointKind::log_start);
    }

    // The marker is read each time, because the node can start or stop meanwhile.
    LogContext context_of(const std::string& folder, VerifyDepth depth) const {
        LogContext context{.is_clean = is_clean(), .is_foreign = is_foreign(), .depth = depth};
        const auto name = storage::parse_partition_directory_name(folder);
        if (!name) return context;
        if (const auto at = recovery_points_.find(name->name); at != recovery_points_.end())
            context.recovery_point = at->second;
        if (const auto at = log_starts_.find(name->name); at != log_starts_.end())
            context.log_start = at->second;
        return context;
    }

    VerifyReport check() const {
        VerifyReport report;
        const auto entries = os::list_directory(path_);
        if (!entries) return {{{FindingKind::unchecked, path_, entries.error().text()}}};
        const storage::Authorship authorship = authorship_of(path_);
        check_pair(in(storage::meta_file_name), authorship.is_meta_foreign(*entries), report);
        if (!is_formatted_directory(path_))
            report.findings.push_back(
                {FindingKind::damage, in(storage::meta_file_name), "it is missing"});
        check_pair(in(storage::clean_file_name), !has_seal_, report);
        for (std::size_t i = 0; i < storage::checkpoint_kind_count; ++i)
            check_pair(in(checkpoint_file_name(static_cast<CheckpointKind>(i))),
                       !has_seal_,
                       report);
        check_quorum_memory(report);
        check_pair(in(storage::spare_log_starts_name), !has_seal_, report);
        check_pair(in(storage::new_partitions_name), !has_seal_, report);
        check_bootstrap(report);
        check_folders_exist(*entries, report);
        if (!has_seal_ && authorship.has_unsealed_records) {
            report.findings.push_back(
                {FindingKind::note,
                 path_,
                 "no log has a seal, as after Apache Kafka has used it, so a missing segment or a "
                 "changed number can go unnoticed"});
        }
        return report;
    }

private:
    std::string in(std::string_view name) const { return fmt::format("{}/{}", path_, name); }

    bool is_foreign() const {
        return !has_seal_ || os::path_exists(in(storage::adoption_file_name));
    }

    bool is_clean() const {
        const auto pair = read_pair_of(in(storage::clean_file_name));
        return pair && pair->file && !judge_pair(*pair, !has_seal_).is_damaged();
    }

    storage::OffsetCheckpoint offsets(CheckpointKind kind) const {
        return offsets_in(checkpoint_file_name(kind), kind);
    }

    storage::OffsetCheckpoint offsets_in(std::string_view file, CheckpointKind kind) const {
        const auto pair = read_pair_of(in(file));
        const storage::PairVerdict verdict =
            pair ? judge_pair(*pair, !has_seal_) : storage::PairVerdict();
        if (!verdict.content) return {};
        const auto spare = read_if_present(in(storage::spare_log_starts_name));
        return storage::safe_offsets(
            *verdict.content,
            verdict.rival.value_or(*verdict.content),
            kind == CheckpointKind::log_start && spare ? *spare : std::nullopt);
    }

    // After Kafka has run, the remembered snapshot can have been replaced by a newer one.
    void check_quorum_memory(VerifyReport& report) const {
        const std::string folder = in(metadata_partition_name);
        check_pair(in(raft::quorum_memory_file_name), false, report);
        const auto pair = read_pair_of(in(raft::quorum_memory_file_name));
        const auto content = pair ? judge_pair(*pair, false).content : std::nullopt;
        const auto memory = content ? raft::decode_quorum_memory(*content) : std::nullopt;
        if (!memory) return;
        if (!os::path_exists(folder))
            return report.findings.push_back({FindingKind::damage, folder, "it is missing"});
        if (!memory->snapshot) return;
        const std::string path =
            fmt::format("{}/{}", folder, raft::snapshot_file_name({memory->snapshot->id, {}}));
        const auto file = read_if_present(path);
        if (!file ||
            (*file ? storage::sum_of((*file)->view()) == memory->snapshot->sum : is_foreign()))
            return;
        const char* const reason =
            *file ? "it differs from its checksum in quorum-memory" : "it is missing";
        report.findings.push_back({FindingKind::damage, path, reason});
    }

    void check_bootstrap(VerifyReport& report) const {
        const std::string path = in(metadata::bootstrap_file_name);
        if (os::path_exists(path + std::string(storage::copy_suffix)))
            return check_pair(path, !has_seal_, report);
        const auto file = read_if_present(path);
        if (!file || !*file) return;
        if (const auto records = metadata::decode_bootstrap(**file); !records)
            report.findings.push_back({FindingKind::damage, path, records.error().text()});
    }

    // The recovery points of the first directory also list the replicas of the others, and the high
    // watermarks can list deleted ones. A replica that both list is, or lately was, in this one.
    void check_folders_exist(const std::vector<runtime::DirectoryEntry>& entries,
                             VerifyReport& report) const {
        storage::OffsetCheckpoint listed = offsets(CheckpointKind::high_watermark);
        storage::OffsetCheckpoint points = offsets(CheckpointKind::recovery_point);
        if (!is_foreign())
            points.merge(offsets_in(storage::new_partitions_name, CheckpointKind::recovery_point));
        for (const runtime::DirectoryEntry& entry : entries) {
            if (const auto folder = storage::parse_partition_directory_name(entry.name))
                listed.erase(folder->name);
        }
        for (const auto& [name, end] : listed) {
            if (!points.contains(name)) continue;
            report.findings.push_back({FindingKind::damage,
                                       in(storage::partition_directory_name(name)),
                                       "the checkpoints list it, but it is missing"});
        }
    }

    std::string path_;
    bool has_seal_;
    storage::OffsetCheckpoint recovery_points_;
    storage::OffsetCheckpoint log_starts_;
};

std::vector<std::string> log_folders_in(const std::string& directory) {
    std::vector<std::string> names;
    const auto entries = os::list_directory(directory);
    if (!entries) return names;
    for (const runtime::DirectoryEntry& entry : *entries) {
        const auto folder = storage::parse_partition_directory_name(entry.name);
        if (entry.is_directory && folder && folder->kind == storage::DirectoryKind::partition)
            names.push_back(entry.name);
    }
    return names;
}

std::string name_of_folder(const std::string& path) {
    const std::string whole = os::absolute_path(path);
    return whole.substr(whole.rfind('/') + 1);
}

}  // namespace

bool is_log_folder(const std::string& path) {
    const auto entries = os::list_directory(path);
    return entries && std::ranges::any_of(*entries, [](const runtime::DirectoryEntry& entry) {
               return entry.name == storage::seal_file_name ||
                      entry.name == storage::partition_metadata_name ||
                      storage::parse_segment_file_name(entry.name);
           });
}

LogContext context_of_log(const std::string& folder) {
    return DirectoryTop(storage::parent_of(os::absolute_path(folder)))
        .context_of(name_of_folder(folder), VerifyDepth::batches);
}

Expected<void, InputError> check_path(const std::string& path,
                                      VerifyDepth depth,
                                      const VerifyProgress& progress,
                                      VerifyReport& report) {
    const char* const expected = "a data directory, or the folder of a partition";
    if (const auto entries = os::list_directory(path); !entries)
        return Unexpected{unreadable(entries.error(), expected)};
    if (is_log_folder(path)) {
        progress(path, report);
        add_report(report, lasting_findings([&] { return check_log(path, context_of_log(path)); }));
        return {};
    }
    // A ZooKeeper server has its files one level down.
    const bool is_of_zookeeper =
        os::path_exists(path + "/glasslog/.lock") || os::path_exists(path + "/myid");
    const std::string directory = is_of_zookeeper ? path + "/glasslog" : path;
    const std::vector<std::string> names = log_folders_in(directory);
    const auto is_log = [&](const std::string& name) {
        return is_log_folder(directory + "/" + name);
    };
    if (!is_formatted_directory(directory) && std::ranges::none_of(names, is_log))
        return Unexpected{InputError{path, "has no meta.properties and no logs", expected, {}}};
    add_report(report, lasting_findings([&] { return DirectoryTop(directory).check(); }));
    const DirectoryTop top(directory);
    for (const std::string& name : names) {
        const std::string folder = fmt::format("{}/{}", directory, name);
        progress(folder, report);
        // The metadata log is small, and its damage can keep the node from starting.
        const VerifyDepth own_depth =
            name == metadata_partition_name ? VerifyDepth::batches : depth;
        add_report(report, lasting_findings([&] {
                       return os::path_exists(folder)
                                  ? check_log(folder, top.context_of(name, own_depth))
                                  : VerifyReport();
                   }));
    }
    return {};
}

}  // namespace glasslog::cli
