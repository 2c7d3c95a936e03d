// glasslog txn list|describe|abort.

#include "cli/admin/group/report.hpp"
#include "cli/client/txn/flags.hpp"
#include "cli/common/commands.hpp"
#include "cli/common/session.hpp"
#include "cli/common/table.hpp"
#include "core/base/internal_topics.hpp"
#include "core/client/admin/admin.hpp"
#include "core/client/transaction/transaction_admin.hpp"
#include "core/protocol/messages/topics/metadata.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <memory>
#include <tuple>
#include <utility>

namespace glasslog::cli {
namespace {

using client::ClientError;
using client::PartitionProducer;
using client::TransactionDescription;
using client::TransactionSummary;
using protocol::WireError;
using Producers = std::vector<PartitionProducer>;
using Summaries = std::vector<TransactionSummary>;
// The leader epoch of each partition of transaction_topic.
using CoordinatorEpochs = std::map<PartitionIndex, LeaderEpoch>;

struct TxnFlags {
    ClientFlags client;
    std::optional<std::string> id;
    std::optional<std::string> topic;
    std::optional<std::int32_t> partition;
    std::optional<std::string> state;
    std::int64_t age_ms_min = 900'000;  // the default of transaction.max.timeout.ms
    bool is_hanging = false;
    bool is_json = false;
};

Json summary_json(const TransactionSummary& one) {
    return {{"transactional_id", one.transactional_id},
            {"state", one.state},
            {"producer_id", one.producer_id.value()},
            {"coordinator", one.coordinator.value()}};
}

Json partition_json(const client::TopicPartition& one) {
    return {{"topic", one.topic}, {"partition", one.partition.value()}};
}

Json producers_json(const Producers& producers) {
    Json json = Json::array();
    for (const PartitionProducer& one : producers) {
        Json& row = json.emplace_back(partition_json(one.partition));
        row["producer_id"] = one.producer_id.value();
        row["epoch"] = one.epoch.value();
        row["last_sequence"] = one.last_sequence.value();
        row["last_timestamp"] = one.last_write.milliseconds();
        row["open_from"] = offset_json(one.open_from);
    }
    return json;
}

bool is_open(const TransactionSummary& one) {
    return one.state == "Ongoing" || one.state.starts_with("Prepare");
}

class TxnCommand {
public:
    using Outcome = Expected<ExitCode, ClientError>;

    TxnCommand(const TxnFlags& flags, SessionConfig config)
        : flags_(flags),
          session_(std::move(config)),
          admin_(session_.runtime(), session_.config()),
          retries_(admin_.cluster()) {}

    Outcome list();
    Outcome describe();
    Outcome abort();

private:
    using ByLeader = std::map<NodeId, client::PartitionSet>;

    const client::ClusterView& view() { return admin_.cluster().view(); }

    Expected<void, ClientError> refresh();
    Expected<NodeId, ClientError> leader_of(const client::TopicPartition& partition);
    Expected<ByLeader, ClientError> selected();
    Expected<Producers, ClientError> producers(const ByLeader& partitions);
    Expected<TransactionDescription, ClientError> description(const std::string& id);
    Expected<void, ClientError> add_summaries(Summaries& summaries);
    Expected<void, ClientError> check_coordinators(std::optional<CoordinatorEpochs>& agreed);
    Expected<Producers, ClientError> hanging();
    Outcome abort_hanging();
    std::string age_text(WallTime time);
    void print_producers(const Producers& producers);

    const TxnFlags& flags_;
    Session session_;
    client::Admin admin_;
    client::Retries retries_;
};

Expected<void, ClientError> TxnCommand::refresh() {
    TRY(session_.wait<std::vector<client::TopicView>>(
        [this](auto done) { admin_.list_topics(std::move(done)); }));
    return {};
}

Expected<NodeId, ClientError> TxnCommand::leader_of(const client::TopicPartition& partition) {
    if (const auto leader = view().leader_of(partition)) return *leader;
    return Unexpected{
        client::refused(WireError::leader_not_available, view().missing_leader_text(partition))};
}

// The partitions of --topic and --partition; without them, all.
Expected<TxnCommand::ByLeader, ClientError> TxnCommand::selected() {
    TRY(refresh());
    ByLeader found;
    for (const auto& [name, topic] : view().topics()) {
        if (flags_.topic.value_or(name) != name) continue;
        for (const auto& [index, partition] : topic.partitions) {
            if (flags_.partition.value_or(index.value()) != index.value()) continue;
            const NodeId leader = TRY(leader_of({name, index}));
            found[leader].insert({name, index});
        }
    }
    if (!found.empty() || !flags_.topic) return found;
    const std::string index = flags_.partition ? fmt::format("-{}", *flags_.partition) : "";
    return Unexpected{
        client::refused(WireError::unknown_topic_or_partition, *flags_.topic + index)};
}

Expected<Producers, ClientError> TxnCommand::producers(const ByLeader& partitions) {
    Producers all;
    for (const auto& led : partitions) {
        const auto some = TRY(session_.wait<Producers>([&](auto done) {
            client::describe_producers(retries_, led.first, led.second, std::move(done));
        }));
        all.insert(all.end(), some.begin(), some.end());
    }
    std::ranges::sort(all, {}, [](const auto& one) {
        return std::tie(one.partition, one.producer_id);
    });
    return all;
}

Expected<TransactionDescription, ClientError> TxnCommand::description(const std::string& id) {
    client::TransactionAdmin transaction(admin_.cluster(), id);
    return session_.wait<TransactionDescription>(
        [&](auto done) { transaction.describe(std::move(done)); });
}

// Adds the ids of all coordinators that respond. Fails if those of another one are missing.
Expected<void, ClientError> TxnCommand::add_summaries(Summaries& summaries) {
    Expected<void, ClientError> result;
    for (const auto& node : view().brokers()) {
        const auto some = session_.wait<Summaries>(
            [&](auto done) { client::list_transactions(retries_, node.first, std::move(done)); });
        if (some) summaries.insert(summaries.end(), some->begin(), some->end());
        if (!some) result = Unexpected{some.error()};
    }
    if (const client::TopicView* const topic = view().find_topic(transaction_topic)) {
        for (const auto& [index, partition] : topic->partitions)
            TRY(leader_of({topic->name, index}));
    }
    return result;
}

Expected<CoordinatorEpochs, ClientError> epochs_of(const protocol::MetadataResponse& response) {
    CoordinatorEpochs epochs;
    for (const auto& topic : response.topics) {
        const WireError error = topic.error_code;
        if (error != WireError::none && error != WireError::unknown_topic_or_partition)
            return Unexpected{client::refused(error, std::string(transaction_topic))};
        for (const auto& partition : topic.partitions)
            epochs[partition.partition_index] = partition.leader_epoch;
    }
    return epochs;
}

// Asks each broker for its own metadata, because that decides which transactions it lists.
Expected<void, ClientError> TxnCommand::check_coordinators(
    std::optional<CoordinatorEpochs>& agreed) {
    const protocol::MetadataRequest request{
        .topics =
            std::vector{protocol::MetadataRequest::Topic{.name = std::string(transaction_topic)}},
        .allow_auto_topic_creation = false};
    for (const auto& node : view().brokers()) {
        const auto epochs = TRY(session_.wait<CoordinatorEpochs>([&](auto done) {
            retries_.ask<protocol::MetadataResponse, CoordinatorEpochs>(node.first,
                                                                        request,
                                                                        &epochs_of,
                                                                        std::move(done));
        }));
        if (!agreed) agreed = epochs;
        if (epochs == *agreed) continue;
        return Unexpected{client::refused(WireError::not_coordinator,
                                          "a coordinator has moved during the search; try again")};
    }
    return {};
}

// A coordinator has a partition from before the first record of a transaction until its marker. So
// a transaction hangs if it is open before and after a moment at which no coordinator has it. A
// coordinator that moves meanwhile would be in no list, and its live transactions would be aborted.
// So all brokers must agree on the coordinators before and after they are asked.
Expected<Producers, ClientError> TxnCommand::hanging() {
    const ByLeader partitions = TRY(selected());
    const Producers before = TRY(producers(partitions));
    std::map<ProducerId, std::map<client::TopicPartition, Offset>> suspects;
    const std::int64_t now_ms = session_.runtime().clock.wall().milliseconds();
    std::uint64_t young_count = 0;
    for (const PartitionProducer& one : before) {
        if (!one.open_from) continue;
        if (one.last_write.milliseconds() > now_ms - flags_.age_ms_min) {
            ++young_count;
        } else {
            suspects[one.producer_id][one.partition] = *one.open_from;
        }
    }
    if (young_count > 0) {
        fmt::print(stderr,
                   "glasslog txn: skipped {} with a record in the last {} ms; see --min-age\n",
                   counted(young_count, "open transaction"),
                   flags_.age_ms_min);
    }
    if (suspects.empty()) return Producers{};
    std::optional<CoordinatorEpochs> epochs;
    TRY(check_coordinators(epochs));
    Summaries summaries;
    TRY(add_summaries(summaries));
    TRY(refresh());
    TRY(check_coordinators(epochs));
    for (const TransactionSummary& one : summaries) {
        if (!suspects.contains(one.producer_id)) continue;
        const auto known = TRY(description(one.transactional_id));
        for (const client::TopicPartition& partition : known.partitions)
            suspects[one.producer_id].erase(partition);
    }
    Producers after = TRY(producers(partitions));
    std::erase_if(after, [&suspects](const PartitionProducer& one) {
        const auto& open = suspects[one.producer_id];
        return !open.contains(one.partition) || one.open_from != open.at(one.partition);
    });
    return after;
}

std::string TxnCommand::age_text(WallTime time) {
    const std::int64_t now_ms = session_.runtime().clock.wall().milliseconds();
    if (time.milliseconds() < 0) return {};
    return fmt::format("{} s ago", std::max<std::int64_t>(now_ms - time.milliseconds(), 0) / 1000);
}

void TxnCommand::print_producers(const Producers& producers) {
    TextRows rows{{"PARTITION", "PRODUCER", "EPOCH", "SEQUENCE", "OPEN-FROM", "LAST-WRITE"}};
    for (const PartitionProducer& one : producers) {
        rows.push_back(
            {one.partition.text(),
             std::to_string(one.producer_id.value()),
             std::to_string(one.epoch.value()),
             one.last_sequence < Sequence(0) ? "" : std::to_string(one.last_sequence.value()),
             offset_cell(one.open_from),
             age_text(one.last_write)});
    }
    fmt::print("{}",
               flags_.is_json ? to_text(producers_json(producers)) + '\n' : aligned_text(rows));
}

// Prints the ids of the brokers that respond, also if another broker does not.
TxnCommand::Outcome TxnCommand::list() {
    if (flags_.is_hanging) {
        const Producers found = TRY(hanging());
        print_producers(found);
        return ExitCode::done;
    }
    if (flags_.topic) {
        return complain("txn list",
                        "--topic needs --hanging; see all producers of a topic with: glasslog txn "
                        "describe --topic NAME");
    }
    TRY(refresh());
    Summaries summaries;
    const auto is_complete = add_summaries(summaries);
    std::ranges::stable_sort(summaries, {}, &TransactionSummary::transactional_id);
    Json json = Json::array();
    TextRows rows{{"TRANSACTIONAL-ID", "STATE", "PRODUCER", "COORDINATOR"}};
    for (const TransactionSummary& one : summaries) {
        if (flags_.state.value_or(one.state) != one.state) continue;
        json.push_back(summary_json(one));
        rows.push_back({one.transactional_id,
                        one.state,
                        std::to_string(one.producer_id.value()),
                        fmt::format("node {}", one.coordinator)});
    }
    fmt::print("{}", flags_.is_json ? to_text(json) + '\n' : aligned_text(rows));
    if (!is_complete) fmt::print(stderr, "glasslog txn list: the list is incomplete\n");
    TRY(is_complete);
    return ExitCode::done;
}

TxnCommand::Outcome TxnCommand::describe() {
    if (flags_.topic) {
        const ByLeader partitions = TRY(selected());
        const Producers found = TRY(producers(partitions));
        print_producers(found);
        return ExitCode::done;
    }
    const auto [summary, epoch, timeout, start, partitions] = TRY(description(*flags_.id));
    const bool has_start = start && is_open(summary);
    Json json = summary_json(summary);
    json["epoch"] = epoch.value();
    json["timeout_ms"] = timeout.milliseconds();
    json["start_timestamp"] = has_start ? Json(start->milliseconds()) : Json();
    json["partitions"] = Json::array();
    for (const client::TopicPartition& one : partitions)
        json["partitions"].push_back(partition_json(one));
    const TextRows rows{{"transactional id", summary.transactional_id},
                        {"state", summary.state},
                        {"producer id", std::to_string(summary.producer_id.value())},
                        {"epoch", std::to_string(epoch.value())},
                        {"coordinator", fmt::format("node {}", summary.coordinator)},
                        {"timeout", fmt::format("{} ms", timeout.milliseconds())},
                        {"started", has_start ? age_text(*start) : ""},
                        {"partitions", partition_set_text(partitions)}};
    fmt::print("{}", flags_.is_json ? to_text(json) + '\n' : aligned_text(rows));
    return ExitCode::done;
}

TxnCommand::Outcome TxnCommand::abort() {
    if (flags_.topic) return abort_hanging();
    const auto before = TRY(description(*flags_.id));
    if (before.summary.state != "Ongoing") {
        fmt::print(stderr,
                   "glasslog txn abort: {} has no transaction to abort; its state is {}\n"
                   "  if consumers are blocked, see: glasslog txn list --hanging\n",
                   *flags_.id,
                   before.summary.state);
        return ExitCode::failed;
    }
    client::TransactionAdmin transaction(admin_.cluster(), *flags_.id);
    TRY(session_.wait<void>(
        [&](auto done) { transaction.fence(before.timeout, std::move(done)); }));
    if (flags_.is_json) {
        const auto after = TRY(description(*flags_.id));
        fmt::print("{}\n", to_text(summary_json(after.summary)));
    } else {
        fmt::print(
            "fenced the producer of {}; its transaction is aborted unless it has just committed\n",
            *flags_.id);
    }
    return ExitCode::done;
}

TxnCommand::Outcome TxnCommand::abort_hanging() {
    const Producers found = TRY(hanging());
    if (found.empty()) {
        fmt::print(stderr,
                   "glasslog txn abort: no hanging transaction was found in {}\n"
                   "  abort others by their id; see: glasslog txn list --state Ongoing\n",
                   *flags_.topic);
        return ExitCode::failed;
    }
    for (const PartitionProducer& one : found) {
        const NodeId leader = TRY(leader_of(one.partition));
        TRY(session_.wait<void>([&](auto done) {
            client::abort_in_partition(retries_, leader, one, std::move(done));
        }));
        if (flags_.is_json) continue;
        fmt::print("aborted the transaction of producer {} in {}, which began at offset {}\n",
                   one.producer_id,
                   one.partition.text(),
                   *one.open_from);
    }
    if (flags_.is_json) print_producers(found);
    return ExitCode::done;
}

// --- options ------------------------------------------------------------------------------------

// Adds the common options, and connects the command to its function.
void finish_txn_command(CLI::App& command,
                        const std::shared_ptr<TxnFlags>& flags,
                        TxnCommand::Outcome (TxnCommand::*work)(),
                        Action& action) {
    command.add_option("--partition N", flags->partition, "Only this partition of --topic")
        ->check(CLI::NonNegativeNumber);
    command.add_flag("--json", flags->is_json, "Print JSON");
    add_client_flags(command, flags->client);
    const Action chosen = [flags, work, path = fmt::format("txn {}", command.get_name())] {
        if (flags->partition && !flags->topic) return complain(path, "--partition needs --topic");
        if (work != &TxnCommand::list && !flags->id && !flags->topic)
            return complain(path, "give a transactional id, or --topic NAME");
        if (const auto valid = check_transactional_id(flags->id); !valid)
            return complain(path, valid.error());
        auto config = cluster_config(flags->client);
        if (!config) return complain(path, config.error());
        TxnCommand runner(*flags, std::move(*config));
        const TxnCommand::Outcome outcome = (runner.*work)();
        return outcome ? *outcome : fail(path, outcome.error(), flags->client);
    };
    command.callback([chosen, &action] { action = chosen; });
}

void add_subject(CLI::App& command, TxnFlags& flags, const std::string& about_topic) {
    auto* id = command.add_option("id,--transactional-id",
                                  flags.id,
                                  "The transactional id (or --transactional-id ID)");
    command.add_option("--topic NAME", flags.topic, about_topic)->excludes(id);
}

void add_age_flag(CLI::App& command, TxnFlags& flags) {
    command
        .add_option("--min-age MS",
                    flags.age_ms_min,
                    "A transaction with a newer record does not count as hanging. Below the "
                    "timeout of its producer, a live one may be taken for it")
        ->capture_default_str()
        ->check(CLI::Range(std::int64_t{0}, std::int64_t{INT32_MAX}));
}

void add_list_flags(CLI::App& command, TxnFlags& flags) {
    auto* state = command.add_option("--state NAME",
                                     flags.state,
                                     "Only ids in this state: Empty, Ongoing, PrepareCommit, "
                                     "PrepareAbort, CompleteCommit or CompleteAbort");
    state->check(CLI::IsMember(
        {"Empty", "Ongoing", "PrepareCommit", "PrepareAbort", "CompleteCommit", "CompleteAbort"}));
    command
        .add_flag("--hanging",
                  flags.is_hanging,
                  "List the transactions that are open in a partition, but that no coordinator "
                  "will end; they block read_committed consumers")
        ->excludes(state);
    command.add_option("--topic NAME", flags.topic, "With --hanging: only in this topic");
    add_age_flag(command, flags);
    command.footer(
        "Examples:\n"
        "  glasslog txn list --state Ongoing\n"
        "  glasslog txn list --hanging");
}

}  // namespace

void add_txn_command(CLI::App& app, Action& action) {
    CLI::App* txn =
        app.add_subcommand("txn", "List, describe and abort transactions; copy exactly once");
    txn->require_subcommand(1);
    txn->footer(
        "Examples:\n"
        "  seq 3 | glasslog produce orders --transactional-id shop\n"
        "  glasslog txn list\n"
        "  glasslog txn describe shop\n"
        "  glasslog txn abort shop");
    auto flags = std::make_shared<TxnFlags>();

    CLI::App* command =
        txn->add_subcommand("list", "List transactional ids, or hanging transactions");
    add_list_flags(*command, *flags);
    finish_txn_command(*command, flags, &TxnCommand::list, action);

    command =
        txn->add_subcommand("describe", "Show a transactional id, or the producers of a topic");
    add_subject(*command, *flags, "Show the producers of this topic, and their open transactions");
    command->footer(
        "Examples:\n"
        "  glasslog txn describe shop\n"
        "  glasslog txn describe --topic orders --partition 0");
    finish_txn_command(*command, flags, &TxnCommand::describe, action);

    command = txn->add_subcommand("abort", "Abort an open transaction, and fence its producer");
    add_subject(*command, *flags, "Abort the hanging transactions of this topic, and no others");
    add_age_flag(*command, *flags);
    command->footer(
        "Exits with 1 if there is nothing to abort.\n"
        "Examples:\n"
        "  glasslog txn abort shop\n"
        "  glasslog txn abort --topic orders --partition 0");
    finish_txn_command(*command, flags, &TxnCommand::abort, action);

    add_copy_command(*txn, action);
}

}  // namespace glasslog::cli
