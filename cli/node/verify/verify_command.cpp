// glasslog verify: checks the files of a node, compares replicas, or gives up damaged records.

#include "cli/common/commands.hpp"
#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "cli/common/session.hpp"
#include "cli/node/verify/accept_loss.hpp"
#include "cli/node/verify/check_directory.hpp"
#include "cli/node/verify/compare_replicas.hpp"
#include "cli/node/verify/salvage.hpp"
#include "core/os/disk/directory_work.hpp"
#include "core/os/disk/locks.hpp"
#include "core/storage/atomic_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstdio>
#include <filesystem>
#include <memory>
#include <unistd.h>

namespace glasslog::cli {
namespace {

struct VerifyFlags {
    std::vector<std::string> subjects;
    ClientFlags client{.bootstrap = ""};
    bool accepts_loss = false;
    bool is_forced = false;
    bool is_confirmed = false;
    bool is_json = false;
};

constexpr const char* verify_examples =
    "Examples:\n"
    "  glasslog verify /var/lib/glasslog\n"
    "  glasslog verify /var/lib/glasslog/orders-0 --json\n"
    "  glasslog verify -b 127.0.0.1:9092 orders\n"
    "  glasslog verify --accept-loss /var/lib/glasslog/orders-0 /tmp/kafka[23]/orders-0\n"
    "A directory is only read, and its node may be running. With -b, the replicas of\n"
    "the topics (default: all) are compared below their high watermarks. A node\n"
    "serves its newest records from memory, so only its directory shows their damage.\n"
    "Exit codes: 0 no damage (a torn tail is not damage), 1 damage, or something\n"
    "could not be read, 2 invalid input.";

const char* name_of_finding(FindingKind kind) {
    constexpr std::array names{"damage", "unchecked", "torn", "note"};
    return names.at(static_cast<std::size_t>(kind));
}

Json json_of_findings(const std::vector<VerifyFinding>& findings) {
    Json list = Json::array();
    for (const VerifyFinding& one : findings) {
        Json json{{"kind", name_of_finding(one.kind)},
                  {"subject", one.subject},
                  {"reason", one.reason}};
        if (one.replica != no_node) json["replica"] = one.replica.value();
        if (one.from != no_offset) json["first_offset"] = one.from.value();
        if (one.end > one.from) json["last_offset"] = one.end.value() - 1;
        list.push_back(std::move(json));
    }
    return list;
}

// On a terminal, one line is written over. An empty subject removes it.
void show_verify_progress(const std::string& subject, const VerifyReport& so_far) {
    if (::isatty(STDERR_FILENO) == 0) return;
    fmt::print(stderr, "\r\033[K");
    if (subject.empty()) return;
    const std::string name = subject.substr(subject.rfind('/') + 1);
    fmt::print(stderr, "{} MiB read; at {:.50}", so_far.bytes >> 20, name);
}

ExitCode print_verify_report(const VerifyReport& report, const VerifyFlags& flags) {
    show_verify_progress({}, report);
    const auto count_of = [&](FindingKind kind) {
        return static_cast<std::uint64_t>(
            std::ranges::count(report.findings, kind, &VerifyFinding::kind));
    };
    const std::uint64_t damaged = count_of(FindingKind::damage);
    const std::uint64_t unchecked = count_of(FindingKind::unchecked);
    const ExitCode code = damaged + unchecked > 0 ? ExitCode::failed : ExitCode::done;
    const bool has_read_files = flags.client.bootstrap.empty();
    if (flags.is_json) {
        fmt::print("{}\n",
                   to_text({{"intact", code == ExitCode::done},
                            {"checked", has_read_files ? "files" : "served_records"},
                            {"logs", report.log_count},
                            {"batches", report.batch_count},
                            {"bytes", report.bytes},
                            {"findings", json_of_findings(report.findings)}}));
        return code;
    }
    for (const VerifyFinding& one : report.findings)
        fmt::print("{:9}  {}\n", name_of_finding(one.kind), finding_text(one));
    const char* const no_damage = has_read_files ? "no damage" : "no damage in the served records";
    fmt::print("{}, {}, {} bytes: {}{}\n",
               counted(report.log_count, "log"),
               counted(report.batch_count, "batch"),
               report.bytes,
               damaged == 0 ? no_damage : "damage in " + counted(damaged, "place"),
               unchecked == 0 ? "" : fmt::format(", {} not checked", unchecked));
    if (damaged > 0 && has_read_files) {
        fmt::print(
            "A node repairs small files by itself, and records from other replicas. If no "
            "replica\nhas them, see --accept-loss, which can also take them from a file-system "
            "backup.\nThe files of glasslog backup are not segments; do not copy them here.\n");
    } else if (report.do_replicas_differ) {
        fmt::print(
            "A replica that differs is not repaired by itself. Stop its node, move the folder of "
            "the\npartition out of the log directory, and start the node, which copies the leader. "
            "If several\nreplicas of a partition are listed, each may have records that the others "
            "lack.\n");
    } else if (damaged > 0) {
        fmt::print(
            "A node repairs what it cannot read. If this lasts, see \"When a file is damaged\" in\n"
            "docs/how-to/manage-disks.md.\n");
    }
    if (!has_read_files) {
        fmt::print(
            "Nodes serve their newest records from memory, which hides damage on their disks. To "
            "check\nthe files, run glasslog verify DIR on each node, for each of its log "
            "directories.\n");
    }
    return code;
}

void explain_loss(const LossPlan& plan, std::FILE* out) {
    for (const VerifyFinding& one : plan.mended)
        fmt::print(out, "kept  {}\n", finding_text(one));
    for (const VerifyFinding& one : plan.lost)
        fmt::print(out, "lost  {}\n", finding_text(one));
    for (const std::string& path : plan.damaged_snapshots)
        fmt::print(out, "lost  {}: a snapshot, whose records the log still has\n", path);
    if (plan.cut)
        fmt::print(out,
                   "All changes of the metadata from offset {} on are undone. Topics that were "
                   "created since\nthen vanish, and their folders are renamed to NAME-stray.\n",
                   *plan.cut);
    // A copy can have a value whose tombstone this replica has removed already.
    if (!plan.copies.empty() && std::ranges::any_of(plan.log.segments, &PlannedSegment::has_gaps))
        fmt::print(out, "If the topic is compacted, deleted keys can come back with the copies.\n");
    if (!plan.doubtful_producers.empty()) {
        fmt::print(out,
                   "The end of a transaction of producer {} may be among the lost records. It then "
                   "shares\nthe fate of that producer's next one, or stays open: see glasslog txn "
                   "--help.\n",
                   fmt::join(plan.doubtful_producers, ", "));
    }
}

bool has_confirmed_loss(std::FILE* out) {
    fmt::print(out, "Type yes to go on: ");
    std::fflush(out);
    std::array<char, 16> line{};
    if (std::fgets(line.data(), line.size(), stdin) == nullptr) return false;
    const std::string_view answer = line.data();
    return answer == "yes\n" || answer == "yes";
}

ExitCode fail_verify(const std::string& text) {
    std::fflush(stdout);
    fmt::print(stderr, "glasslog verify: {}\n", text);
    return ExitCode::failed;
}

// A folder that is named twice would pass for a replica that has not been searched.
Expected<void, IoError> check_distinct(const std::vector<std::string>& folders) {
    for (auto one = folders.begin(); one != folders.end(); ++one) {
        const auto same = std::find_if(folders.begin(), one, [&](const std::string& earlier) {
            std::error_code error;
            return std::filesystem::equivalent(earlier, *one, error);
        });
        if (same == one) continue;
        const std::string why =
            fmt::format("this and {} are the same folder; name each replica once", *same);
        return Unexpected{IoError{.subject = *one, .detail = why}};
    }
    return {};
}

// The first folder is the damaged one, and the others are copies from other replicas.
Expected<LossPlan, IoError> plan_with_copies(const std::vector<std::string>& folders) {
    TRY(check_distinct(folders));
    const std::string own = os::absolute_path(folders.front());
    LossPlan plan = TRY(plan_loss(own));
    for (std::size_t i = 1; i < folders.size() && !plan.log.is_metadata_log(); ++i) {
        plan.copies.merge(TRY(salvage_from_folder(os::absolute_path(folders[i]), plan)));
        plan = TRY(plan_loss(own, std::move(plan.copies)));
    }
    return plan;
}

// Returns why the plan must not be carried out; empty if it may.
std::string objection_to(const LossPlan& plan, const VerifyFlags& flags) {
    const bool has_copies = flags.subjects.size() > 1;
    if (plan.log.is_metadata_log() && !plan.is_empty() && (has_copies || !flags.is_forced)) {
        return "several voters repair their metadata logs by themselves, and one that forgets "
               "records can lose them for all; if this is the only voter, pass --force and no "
               "copies";
    }
    if (plan.lost.empty() || has_copies || flags.is_forced) return {};
    return "other replicas may have the damaged records; name a copy of each one's folder after "
           "this one, or pass --force for a sole replica";
}

// The name may be a link from elsewhere to the folder of a running node.
Expected<std::unique_ptr<runtime::DirectoryLock>, IoError> lock_directory_of(
    const std::string& folder) {
    TRY(os::check_unlocked(folder + "/.."));
    return os::lock_directory(storage::parent_of(folder));
}

ExitCode run_accept_loss(const VerifyFlags& flags) {
    if (flags.subjects.empty() || !is_log_folder(flags.subjects.front()))
        return complain("verify",
                        "--accept-loss needs the folder of one partition, such as DIR/orders-0");
    if (!flags.client.bootstrap.empty())
        return complain("verify", "--accept-loss takes copies of the other folders instead of -b");
    const std::string folder = os::absolute_path(flags.subjects.front());
    if (const auto owned = become_owner_of(folder); !owned)
        return fail_verify(owned.error().text());
    const auto lock = lock_directory_of(folder);
    if (!lock && lock.error().code == IoCode::exists)
        return fail_verify(
            fmt::format("a node uses {}; stop it first", storage::parent_of(folder)));
    if (!lock) return fail_verify(lock.error().text());
    const auto plan = plan_with_copies(flags.subjects);
    if (!plan && plan.error().errno_value == EACCES && flags.subjects.size() > 1)
        return fail_verify(
            fmt::format("{}\n  this command runs as the owner of {}; chown the copies to that user",
                        plan.error().text(),
                        folder));
    if (!plan) return fail_verify(plan.error().text());
    if (const std::string objection = objection_to(*plan, flags); !objection.empty())
        return fail_verify("nothing was changed: " + objection);
    std::FILE* const out = flags.is_json ? stderr : stdout;
    std::vector<std::string> aside;
    if (plan->is_empty()) {
        fmt::print(out, "All records of {} are intact; nothing was changed.\n", folder);
    } else {
        explain_loss(*plan, out);
        if (!plan->lost.empty() && flags.subjects.size() > 1) {
            fmt::print(out,
                       "Searched: {}. Go on only if that includes every other replica.\n",
                       fmt::join(flags.subjects.begin() + 1, flags.subjects.end(), ", "));
        }
        if (!flags.is_confirmed && !has_confirmed_loss(out))
            return fail_verify("nothing was changed; answer yes, or pass --yes");
        auto done = accept_loss(*plan);
        if (!done) return fail_verify(done.error().text());
        aside = std::move(*done);
        for (const std::string& path : aside)
            fmt::print(out, "set aside: {}\n", path);
        fmt::print(
            out,
            "Start the node. If it has peers, check them with glasslog status and verify -b.\n");
    }
    if (!flags.is_json) return ExitCode::done;
    fmt::print("{}\n",
               to_text({{"lost", json_of_findings(plan->lost)},
                        {"kept", json_of_findings(plan->mended)},
                        {"set_aside", aside}}));
    return ExitCode::done;
}

ExitCode run_verify(const VerifyFlags& flags) {
    if (flags.accepts_loss) return run_accept_loss(flags);
    if (!flags.client.bootstrap.empty()) {
        auto config = cluster_config(flags.client);
        if (!config) return complain("verify", config.error());
        const auto report =
            compare_replicas(std::move(*config), flags.subjects, show_verify_progress);
        return report ? print_verify_report(*report, flags)
                      : fail("verify", report.error(), flags.client);
    }
    if (flags.subjects.empty())
        return complain("verify", "name a data directory, or a cluster with -b HOST:PORT");
    VerifyReport report;
    for (std::string path : flags.subjects) {
        while (path.size() > 1 && path.ends_with('/'))
            path.pop_back();
        const auto checked = check_path(path, VerifyDepth::batches, show_verify_progress, report);
        if (!checked) return complain("verify", checked.error());
    }
    return print_verify_report(report, flags);
}

}  // namespace

void add_verify_command(CLI::App& app, Action& action) {
    CLI::App* command =
        app.add_subcommand("verify", "Find damage in a data directory, or compare replicas");
    auto flags = std::make_shared<VerifyFlags>();
    command->add_option("subject",
                        flags->subjects,
                        "Data directories or folders of partitions; with -b, topics");
    add_client_flags(*command, flags->client);
    auto* const accept = command->add_flag(
        "--accept-loss",
        flags->accepts_loss,
        "Give up the damaged records of one partition that no other replica can supply; its node "
        "must be stopped. Further folders are copies from the other replicas");
    command
        ->add_flag(
            "--force",
            flags->is_forced,
            "With --accept-loss: go on without copies, because no other replica has the records")
        ->needs(accept);
    command->add_flag("--yes", flags->is_confirmed, "Do not ask before --accept-loss");
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    command->footer(verify_examples);
    command->callback([flags, &action] { action = [flags] { return run_verify(*flags); }; });
}

}  // namespace glasslog::cli
