// glasslog group list|describe|reset|delete.

#include "cli/admin/group/kafka_text.hpp"
#include "cli/admin/group/report.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/kafka_format.hpp"
#include "cli/common/leaders.hpp"
#include "cli/common/session.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/parse.hpp"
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
    std::vector<std::string> groups;
    bool is_for_all = false;
    std::string group;                // the one that is being handled
    std::vector<std::string> topics;  // NAME, or NAME:PARTITION,...
    std::vector<std::string> states;
    std::vector<std::int32_t> partitions;
    bool is_to_earliest = false;
    bool is_to_latest = false;
    std::optional<std::int64_t> to_offset;
    std::optional<std::int64_t> to_time_ms;
    std::optional<std::int64_t> shift;
    bool executes = false;
    bool is_tolerant = false;  // --if-exists
    bool is_json = false;
    bool is_kafka_format = false;
    std::string kafka_table = "offsets";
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

    // Has the groups of the brokers that respond, also if another broker does not.
    struct Listing {
        std::vector<client::GroupSummary> groups;
        ExitCode code = ExitCode::done;
    };

    Expected<Listing, ClientError> find_groups();

private:
    void print_like_kafka(const client::GroupDescription& group,
                          const std::vector<PartitionProgress>& progress) const;
    Expected<client::GroupDescription, ClientError> description();
    Expected<CommittedOffsets, ClientError> committed();
    Expected<client::GroupOffsets, ClientError> log_offsets(const PartitionSet& partitions,
                                                            std::int64_t timestamp);
    Expected<void, ClientError> refresh();
    Expected<void, ClientError> add_ends(std::vector<PartitionProgress>& progress);
    Expected<void, ClientError> check_before_reset();
    Expected<PartitionSet, ClientError> partitions_of(const std::string& text);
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

Expected<GroupCommand::Listing, ClientError> GroupCommand::find_groups() {
    client::Retries retries(admin_.cluster());
    TRY(session_.wait<void>([&](auto done) {
        retries.run<void>([this](auto tried) { admin_.cluster().refresh(std::move(tried)); },
                          std::move(done));
    }));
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
    Listing listing{.groups = {}, .code = code};
    for (const auto& [id, group] : groups) {
        const bool is_of_consumers = group.type != "share" && group.type != "streams";
        const bool has_state = flags_.states.empty() ||
                               std::ranges::count(flags_.states, in_lower_case(group.state)) > 0;
        if (has_state && (is_of_consumers || !flags_.is_kafka_format))
            listing.groups.push_back(group);
    }
    return listing;
}

GroupCommand::Outcome GroupCommand::list() {
    const Listing listing = TRY(find_groups());
    Json json = Json::array();
    TextRows rows{{"GROUP", "PROTOCOL", "STATE"}};
    for (const client::GroupSummary& group : listing.groups) {
        json.push_back(group_json(group));
        rows.push_back({group.group_id, group.type, group.state});
    }
    fmt::print("{}",
               flags_.is_json ? to_text(json) + '\n'
               : flags_.is_kafka_format
                   ? kafka_list_text(listing.groups, flags_.kafka_table == "state")
                   : aligned_text(rows));
    return listing.code;
}

void GroupCommand::print_like_kafka(const client::GroupDescription& group,
                                    const std::vector<PartitionProgress>& progress) const {
    if (group.members.empty())
        fmt::print(stderr, "\nConsumer group '{}' has no active members.\n", flags_.group);
    const std::string& table = flags_.kafka_table;
    fmt::print("{}",
               table == "offsets" ? kafka_offsets_text(group, progress)
               : table == "state" ? kafka_state_text(group)
                                  : kafka_members_text(group, table == "assignments"));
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
    if (flags_.is_kafka_format) {
        print_like_kafka(group, progress);
    } else {
        fmt::print("{}",
                   flags_.is_json ? to_text(group_json(group, progress)) + '\n'
                                  : group_text(group, progress));
    }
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

// text: NAME for all partitions of a topic, or NAME:0,1 for some.
Expected<PartitionSet, ClientError> GroupCommand::partitions_of(const std::string& text) {
    const std::string topic = text.substr(0, text.find(':'));
    const auto view = TRY(session_.wait<client::TopicView>(
        [&](auto done) { admin_.describe_topic(topic, std::move(done)); }));
    PartitionSet chosen;
    if (topic == text) {
        for (const auto& [index, partition] : view.partitions)
            chosen.insert({topic, index});
        return chosen;
    }
    for (const std::string_view number :
         split_list(std::string_view(text).substr(topic.size() + 1), ',')) {
        const PartitionIndex index(parse_digits<std::int32_t>(number).value_or(-1));
        if (!view.partitions.contains(index)) {
            return Unexpected{client::refused(WireError::unknown_topic_or_partition,
                                              fmt::format("{}-{}", topic, number))};
        }
        chosen.insert({topic, index});
    }
    if (chosen.empty())
        return Unexpected{
            client::refused(WireError::unknown_topic_or_partition, text + " lists no partition")};
    return chosen;
}

// The partitions of --topic, or else those with a committed offset; limited by --partition.
Expected<PartitionSet, ClientError> GroupCommand::selected(const CommittedOffsets& offsets) {
    PartitionSet all;
    for (const auto& [partition, offset] : offsets) {
        if (flags_.topics.empty()) all.insert(partition);
    }
    for (const std::string& topic : flags_.topics)
        all.merge(TRY(partitions_of(topic)));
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
    const PartitionSet offline =
        TRY(without_leader(session_, admin_, partitions, flags_.is_kafka_format));
    if (!offline.empty()) {
        ClientError error = no_leader_error(offline);
        error.detail += "; nothing was changed, and --topic NAME:0,1 resets only some partitions";
        return Unexpected{std::move(error)};
    }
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
        if (flags_.shift && offsets.contains(partition)) base = offsets.at(partition).offset;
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
    fmt::print("{}",
               flags_.is_json           ? to_text(json) + '\n'
               : flags_.is_kafka_format ? kafka_reset_text(flags_.group, after)
                                        : aligned_text(rows));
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
        // A shift by 0 is Kafka's --to-current, which takes the log end if nothing is committed.
        if (flags_.shift.value_or(0) == 0 || before.contains(partition)) continue;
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
    if (flags_.topics.empty() && flags_.is_kafka_format) {
        fmt::print("Deletion of requested consumer groups ('{}') was successful.\n", flags_.group);
    } else if (flags_.is_kafka_format) {
        fmt::print("{}", kafka_deletion_text(flags_.group, partitions));
    } else if (flags_.topics.empty()) {
        fmt::print("deleted group {}\n", flags_.group);
    } else {
        fmt::print("deleted the offsets of group {} for {}\n",
                   flags_.group,
                   fmt::join(flags_.topics, ", "));
    }
    return ExitCode::done;
}

// --- options ------------------------------------------------------------------------------------

using GroupWork = GroupCommand::Outcome (GroupCommand::*)();

// Continues after a group has failed, and returns the last failure.
ExitCode run_for_groups(const std::string& path, GroupFlags flags, GroupWork work) {
    const auto config = cluster_config(flags.client);
    if (!config) return complain(path, config.error());
    if (flags.is_json && (flags.is_for_all || flags.groups.size() > 1))
        return complain(path, "--json takes only one group");
    ExitCode code = ExitCode::done;
    if (flags.is_for_all) {
        const auto listing = GroupCommand(flags, *config).find_groups();
        if (!listing) return fail(path, listing.error(), flags.client);
        code = listing->code;
        for (const client::GroupSummary& group : listing->groups)
            flags.groups.push_back(group.group_id);
    } else if (work == &GroupCommand::list || !flags.group.empty()) {
        flags.groups = {flags.group};
    } else if (flags.groups.empty()) {
        return complain(path, "GROUP is required; name a group, or use --all-groups");
    }
    for (const std::string& group : flags.groups) {
        flags.group = group;
        const GroupCommand::Outcome outcome = (GroupCommand(flags, *config).*work)();
        const ExitCode one = outcome ? *outcome : fail(path, outcome.error(), flags.client);
        if (one == ExitCode::interrupted) return one;
        if (one != ExitCode::done) code = one;
    }
    return code;
}

// Adds the common options, and connects the command to its function.
void finish_group_command(CLI::App& command,
                          const std::shared_ptr<GroupFlags>& flags,
                          GroupWork work,
                          Action& action) {
    add_kafka_format_flag(command, flags->is_kafka_format, "kafka-consumer-groups");
    add_client_flags(command, flags->client);
    const Action chosen = [flags, work, path = fmt::format("group {}", command.get_name())] {
        return run_for_groups(path, *flags, work);
    };
    command.callback([chosen, &action] { action = chosen; });
}

void add_group_name(CLI::App& command, GroupFlags& flags) {
    auto* name = command.add_option("group", flags.group, "Name of the group");
    auto* names = command.add_option("--group NAME", flags.groups, "The same; can be repeated")
                      ->one_value_each()
                      ->excludes(name);
    command.add_flag("--all-groups", flags.is_for_all, "Every group")
        ->excludes(name)
        ->excludes(names);
}

void add_kafka_table(CLI::App& command, GroupFlags& flags) {
    command
        .add_option("--kafka-table NAME",
                    flags.kafka_table,
                    "With --kafka-format: offsets, members, assignments or state")
        ->check(CLI::IsMember({"offsets", "members", "assignments", "state"}));
}

void add_reset_flags(CLI::App& command, GroupFlags& flags) {
    add_group_name(command, flags);
    command.add_option("--topic NAME[:N,...]",
                       flags.topics,
                       "A topic, or some of its partitions. Can be repeated (default: all "
                       "partitions with a committed offset)");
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
    command->add_text(
        "--state STATE,...",
        [flags](const std::string& text) {
            for (const std::string_view state : split_list(text, ','))
                flags->states.push_back(in_lower_case(state));
        },
        "Only groups in these states, such as Stable or Empty");
    add_kafka_table(*command, *flags);
    command->footer("Examples:\n  glasslog group list --json");
    finish_group_command(*command, flags, &GroupCommand::list, action);

    command = group->add_subcommand("describe", "Show members, committed offsets and lag");
    add_group_name(*command, *flags);
    command->add_flag("--json", flags->is_json, "Print a JSON object");
    add_kafka_table(*command, *flags);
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
