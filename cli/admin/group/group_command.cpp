// glasslog group list|describe|reset|delete.

#include "cli/admin/group/report.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

namespace glasslog::cli {
namespace {

using client::ClientError;
using client::CommittedOffsets;
using client::PartitionSet;
using protocol::WireError;

struct GroupFlags {
    ClientFlags client;
    std::string group;
    std::vector<std::string> topics;
    std::vector<std::int32_t> partitions;
    bool is_to_earliest = false;
    bool is_to_latest = false;
    std::optional<std::int64_t> to_offset;
    std::optional<std::int64_t> to_time_ms;
    std::optional<std::int64_t> shift;
    bool executes = false;
    bool is_tolerant = false;  // --if-exists
    bool is_json = false;
    bool is_share = false;  // for a group that does not exist yet
};

class GroupCommand {
public:
    using Outcome = Expected<ExitCode, ClientError>;

    GroupCommand(const GroupFlags& flags, SessionConfig config)
        : flags_(flags),
          session_(std::move(config)),
          admin_(session_.runtime(), session_.config()),
          group_(admin_.cluster(), flags.group) {}

    Outcome list();
    Outcome describe();
    Outcome reset();
    Outcome remove();

private:
    Expected<client::GroupDescription, ClientError> description();
    Expected<CommittedOffsets, ClientError> committed();
    Expected<client::GroupOffsets, ClientError> log_offsets(const PartitionSet& partitions,
                                                            std::int64_t timestamp);
    Expected<void, ClientError> refresh();
    Expected<void, ClientError> add_ends(std::vector<PartitionProgress>& progress);
    Expected<void, ClientError> check_before_reset();
    Expected<PartitionSet, ClientError> selected(const CommittedOffsets& offsets);
    Expected<CommittedOffsets, ClientError> targets(const PartitionSet& partitions,
                                                    const CommittedOffsets& offsets);
    void print_reset(const CommittedOffsets& before, const CommittedOffsets& after) const;

    const GroupFlags& flags_;
    Session session_;
    client::Admin admin_;
    client::GroupAdmin group_;
    std::size_t member_count_ = 0;        // set by check_before_reset()
    bool is_share_ = flags_.is_share;     // set by description()
    client::ShareOffsets share_offsets_;  // set by committed()
};

Expected<client::GroupDescription, ClientError> GroupCommand::description() {
    auto group = TRY(session_.wait<client::GroupDescription>(
        [this](auto done) { group_.describe(std::move(done)); }));
    is_share_ = group.summary.type == "share";
    return group;
}

// Returns the committed offsets. For a share group these are its start offsets.
Expected<CommittedOffsets, ClientError> GroupCommand::committed() {
    if (!is_share_)
        return session_.wait<CommittedOffsets>(
            [this](auto done) { group_.list_offsets(std::move(done)); });
    share_offsets_ = TRY(session_.wait<client::ShareOffsets>(
        [this](auto done) { group_.list_share_offsets(std::move(done)); }));
    CommittedOffsets starts;
    for (const auto& [partition, offset] : share_offsets_)
        starts[partition].offset = offset.start;
    return starts;
}

Expected<void, ClientError> GroupCommand::refresh() {
    return session_.wait<void>([this](auto done) { admin_.cluster().refresh(std::move(done)); });
}

Expected<client::GroupOffsets, ClientError> GroupCommand::log_offsets(
    const PartitionSet& partitions, std::int64_t timestamp) {
    const auto listed = TRY(session_.wait<std::vector<client::ListedOffset>>([&](auto done) {
        admin_.list_offsets({partitions.begin(), partitions.end()}, timestamp, std::move(done));
    }));
    client::GroupOffsets offsets;
    for (const client::ListedOffset& one : listed)
        offsets.emplace(one.partition, one.offset);
    return offsets;
}

// --- list, describe -----------------------------------------------------------------------------

// Prints the groups of the brokers that respond, also if another broker does not.
GroupCommand::Outcome GroupCommand::list() {
    TRY(refresh());
    client::Retries retries(admin_.cluster());
    std::map<std::string, client::GroupSummary> groups;
    ExitCode code = ExitCode::done;
    for (const auto& node : admin_.cluster().view().brokers()) {
        const auto listed = session_.wait<std::vector<client::GroupSummary>>(
            [&](auto done) { client::list_groups(retries, node.first, std::move(done)); });
        if (!listed) {
            fmt::print(stderr,
                       "glasslog group list: the groups of node {} are missing: {}\n",
                       node.first,
                       listed.error().text());
            code = ExitCode::failed;
            continue;
        }
        for (const client::GroupSummary& group : *listed)
            groups.emplace(group.group_id, group);
    }
    Json json = Json::array();
    TextRows rows{{"GROUP", "PROTOCOL", "STATE"}};
    for (const auto& [id, group] : groups) {
        json.push_back(group_json(group));
        rows.push_back({id, group.type, group.state});
    }
    fmt::print("{}", flags_.is_json ? to_text(json) + '\n' : aligned_text(rows));
    return code;
}

Expected<void, ClientError> GroupCommand::add_ends(std::vector<PartitionProgress>& progress) {
    for (const PartitionProgress& one : progress)
        admin_.cluster().watch(one.partition.topic);
    TRY(refresh());
    PartitionSet available;
    for (const PartitionProgress& one : progress) {
        if (admin_.cluster().view().leader_of(one.partition)) available.insert(one.partition);
    }
    const auto ends = TRY(log_offsets(available, client::latest_timestamp));
    for (PartitionProgress& one : progress) {
        if (ends.contains(one.partition)) one.end = ends.at(one.partition);
    }
    return {};
}

GroupCommand::Outcome GroupCommand::describe() {
    auto group = TRY(description());
    std::ranges::sort(group.members, {}, &client::MemberDescription::member_id);
    const auto offsets = TRY(committed());
    std::vector<PartitionProgress> progress = progress_of(group, offsets);
    for (PartitionProgress& one : progress) {
        const auto found = share_offsets_.find(one.partition);
        if (found != share_offsets_.end() && found->second.lag >= 0)
            one.unfinished = found->second.lag;
    }
    const auto has_ends = add_ends(progress);
    fmt::print(
        "{}",
        flags_.is_json ? to_text(group_json(group, progress)) + '\n' : group_text(group, progress));
    TRY(has_ends);
    return ExitCode::done;
}

// --- reset, delete ------------------------------------------------------------------------------

// A reset can create a group before its first member starts, so an unknown name is only a warning.
Expected<void, ClientError> GroupCommand::check_before_reset() {
    const auto group = description();
    if (!group && group.error().code == WireError::group_id_not_found && !flags_.topics.empty()) {
        fmt::print(
            stderr,
            "glasslog group reset: warning: group {} does not exist; --execute creates it as a {}\n"
            "  see all groups with: glasslog group list\n",
            flags_.group,
            flags_.is_share ? "share group" : "consumer group, unless you add --share");
        return {};
    }
    if (!group) return Unexpected{group.error()};
    member_count_ = group->members.size();
    if (!flags_.executes || member_count_ == 0) return {};
    return Unexpected{client::refused(WireError::non_empty_group, "group " + flags_.group)};
}

// The partitions of --topic, or else those with a committed offset; limited by --partition.
Expected<PartitionSet, ClientError> GroupCommand::selected(const CommittedOffsets& offsets) {
    PartitionSet all;
    for (const auto& [partition, offset] : offsets) {
        if (flags_.topics.empty()) all.insert(partition);
    }
    for (const std::string& topic : flags_.topics) {
        const auto view = TRY(session_.wait<client::TopicView>(
            [&](auto done) { admin_.describe_topic(topic, std::move(done)); }));
        for (const auto& [index, partition] : view.partitions)
            all.insert({topic, index});
    }
    if (flags_.partitions.empty()) return all;
    PartitionSet chosen;
    for (const std::int32_t index : flags_.partitions) {
        const auto has_index = [index](const auto& one) { return one.partition.value() == index; };
        if (std::ranges::none_of(all, has_index)) {
            return Unexpected{client::refused(WireError::unknown_topic_or_partition,
                                              fmt::format("partition {}", index))};
        }
        std::ranges::copy_if(all, std::inserter(chosen, chosen.end()), has_index);
    }
    return chosen;
}

Expected<CommittedOffsets, ClientError> GroupCommand::targets(const PartitionSet& partitions,
                                                              const CommittedOffsets& offsets) {
    client::GroupOffsets at_time;
    if (flags_.to_time_ms) at_time = TRY(log_offsets(partitions, *flags_.to_time_ms));
    const auto starts = TRY(log_offsets(partitions, client::earliest_timestamp));
    const auto ends = TRY(log_offsets(partitions, client::latest_timestamp));
    CommittedOffsets moved;
    for (const client::TopicPartition& partition : partitions) {
        const LogBounds bounds{starts.at(partition), ends.at(partition)};
        Offset base = flags_.is_to_earliest ? bounds.start : bounds.end;
        if (flags_.to_offset) base = Offset(*flags_.to_offset);
        if (flags_.to_time_ms && at_time.at(partition) != no_offset) base = at_time.at(partition);
        if (flags_.shift) base = offsets.at(partition).offset;
        moved[partition].offset = shifted_within(bounds, base, flags_.shift.value_or(0));
    }
    return moved;
}

void GroupCommand::print_reset(const CommittedOffsets& before,
                               const CommittedOffsets& after) const {
    Json json = Json::array();
    TextRows rows{{"PARTITION", "OLD", "NEW"}};
    for (const auto& [partition, target] : after) {
        std::optional<Offset> old;
        if (before.contains(partition)) old = before.at(partition).offset;
        rows.push_back({partition.text(), offset_cell(old), offset_cell(target.offset)});
        json.push_back({{"topic", partition.topic},
                        {"partition", partition.partition.value()},
                        {"old", offset_json(old)},
                        {"new", target.offset.value()}});
    }
    fmt::print("{}", flags_.is_json ? to_text(json) + '\n' : aligned_text(rows));
    std::fflush(stdout);
    if (flags_.executes) return;
    const std::string first = member_count_ == 0 ? ""
                                                 : fmt::format("stop the {} of the group, then ",
                                                               counted(member_count_, "member"));
    fmt::print(stderr, "nothing was changed; {}add --execute to commit\n", first);
}

GroupCommand::Outcome GroupCommand::reset() {
    TRY(check_before_reset());
    const auto before = TRY(committed());
    const auto partitions = TRY(selected(before));
    if (partitions.empty()) {
        return complain(
            "group reset",
            fmt::format("group {} has no committed offsets; add --topic NAME", flags_.group));
    }
    for (const client::TopicPartition& partition : partitions) {
        if (!flags_.shift || before.contains(partition)) continue;
        return complain("group reset",
                        partition.text() + " has no committed offset to shift; use --to-offset");
    }
    const auto after = TRY(targets(partitions, before));
    const auto alter =
        is_share_ ? &client::GroupAdmin::alter_share_offsets : &client::GroupAdmin::alter_offsets;
    if (flags_.executes)
        TRY(session_.wait<void>([&](auto done) { (group_.*alter)(after, std::move(done)); }));
    print_reset(before, after);
    return ExitCode::done;
}

GroupCommand::Outcome GroupCommand::remove() {
    const auto partitions = TRY(selected({}));
    if (!flags_.topics.empty()) ignore(description(), "the deletion has the same error");
    const auto deleted = session_.wait<void>([&](auto done) {
        if (flags_.topics.empty()) return group_.delete_group(std::move(done));
        if (is_share_) return group_.delete_share_offsets(flags_.topics, std::move(done));
        group_.delete_offsets(partitions, std::move(done));
    });
    if (!deleted && flags_.is_tolerant && deleted.error().code == WireError::group_id_not_found) {
        fmt::print("group {} does not exist\n", flags_.group);
        return ExitCode::done;
    }
    TRY(deleted);
    if (flags_.topics.empty()) {
        fmt::print("deleted group {}\n", flags_.group);
    } else {
        fmt::print("deleted the offsets of group {} for {}\n",
                   flags_.group,
                   fmt::join(flags_.topics, ", "));
    }
    return ExitCode::done;
}

// --- options ------------------------------------------------------------------------------------

// Adds the common options, and connects the command to its function.
void finish_group_command(CLI::App& command,
                          const std::shared_ptr<GroupFlags>& flags,
                          GroupCommand::Outcome (GroupCommand::*work)(),
                          Action& action) {
    add_client_flags(command, flags->client);
    const Action chosen = [flags, work, path = fmt::format("group {}", command.get_name())] {
        auto config = cluster_config(flags->client);
        if (!config) return complain(path, config.error());
        GroupCommand runner(*flags, std::move(*config));
        const GroupCommand::Outcome outcome = (runner.*work)();
        return outcome ? *outcome : fail(path, outcome.error(), flags->client);
    };
    command.callback([chosen, &action] { action = chosen; });
}

void add_group_name(CLI::App& command, GroupFlags& flags) {
    command.add_option("group,--group", flags.group, "Name of the group (or --group NAME)")
        ->required();
}

void add_reset_flags(CLI::App& command, GroupFlags& flags) {
    add_group_name(command, flags);
    command.add_option("--topic NAME",
                       flags.topics,
                       "Can be repeated (default: all partitions with a committed offset)");
    command.add_option("--partition N", flags.partitions, "Only this partition; can be repeated")
        ->check(CLI::NonNegativeNumber);
    CLI::App* target = command.add_option_group("New offset")->require_option(1, 1);
    target->add_flag("--to-earliest", flags.is_to_earliest, "Read all records again");
    target->add_flag("--to-latest", flags.is_to_latest, "Skip all existing records");
    target->add_option("--to-offset N", flags.to_offset, "This offset, or the nearest in the log")
        ->check(CLI::NonNegativeNumber);
    target
        ->add_option("--to-time MS",
                     flags.to_time_ms,
                     "The first record at or after this time, in milliseconds since 1970 UTC")
        ->check(CLI::NonNegativeNumber);
    target->add_option("--shift-by N", flags.shift, "Forwards, or backwards if N is negative");
    command.add_flag("--share",
                     flags.is_share,
                     "If the group does not exist, create a share group");
    command.add_flag("--execute",
                     flags.executes,
                     "Commit the new offsets (default: only show them)");
    command.add_flag("--json", flags.is_json, "Print a JSON array");
    command.footer(
        "Examples:\n"
        "  glasslog group reset billing --to-earliest --execute\n"
        "  glasslog group reset workers --share --topic jobs --to-earliest --execute\n"
        "  glasslog group reset billing --topic orders --partition 2 --shift-by -100");
}

}  // namespace

void add_group_command(CLI::App& app, Action& action) {
    CLI::App* group = app.add_subcommand("group", "List, describe, reset and delete groups");
    group->require_subcommand(1);
    group->footer(
        "Examples:\n"
        "  glasslog group list\n"
        "  glasslog group describe billing\n"
        "  glasslog group reset billing --to-earliest --execute");
    auto flags = std::make_shared<GroupFlags>();

    CLI::App* command = group->add_subcommand("list", "List groups");
    command->add_flag("--json", flags->is_json, "Print a JSON array");
    command->footer("Examples:\n  glasslog group list --json");
    finish_group_command(*command, flags, &GroupCommand::list, action);

    command = group->add_subcommand("describe", "Show members, committed offsets and lag");
    add_group_name(*command, *flags);
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    command->footer("Examples:\n  glasslog group describe billing");
    finish_group_command(*command, flags, &GroupCommand::describe, action);

    command = group->add_subcommand("reset", "Move the offsets of a group without members");
    add_reset_flags(*command, *flags);
    finish_group_command(*command, flags, &GroupCommand::reset, action);

    command = group->add_subcommand("delete", "Delete a group without members, and its offsets");
    add_group_name(*command, *flags);
    command->add_option("--topic NAME",
                        flags->topics,
                        "Delete only the offsets for this topic; can be repeated");
    command->add_flag("--if-exists", flags->is_tolerant, "Succeed if the group does not exist");
    command->footer(
        "Examples:\n"
        "  glasslog group delete billing\n"
        "  glasslog group delete billing --topic orders");
    finish_group_command(*command, flags, &GroupCommand::remove, action);
}

}  // namespace glasslog::cli
