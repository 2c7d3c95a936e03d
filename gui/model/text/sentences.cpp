#include "gui/model/text/sentences.hpp"

#include "core/base/text/parse.hpp"
#include "core/protocol/api.hpp"
#include "core/protocol/errors.hpp"
#include "core/trace/kinds/lesson.hpp"
#include "core/trace/kinds/transaction_coordinator.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/zookeeper/wire/types.hpp"
#include "gui/model/objects.hpp"
#include "gui/model/partitions.hpp"
#include "gui/model/text/security_texts.hpp"
#include "gui/model/text/verdict.hpp"
#include "gui/model/transactions.hpp"
#include "gui/model/zookeeper/ensemble.hpp"
#include "gui/model/zookeeper/znode_texts.hpp"

#include <algorithm>
#include <cmath>
#include <map>

namespace glasslog::gui {
namespace {

// {field} is replaced by its value; nodes and APIs are named.
const std::map<std::string_view, const char*> sentences = {
    {"node_started", tr_later("starts")},
    {"node_crashed", tr_later("goes down: {how}")},
    {"node_stopped", tr_later("stops (clean shutdown)")},
    {"node_paused", tr_later("is paused")},
    {"node_resumed", tr_later("resumes")},
    {"clock_jumped", tr_later("clock jumps by {by_ns} ns, drift {drift_ppm} ppm")},
    {"connection_opened", tr_later("connects to {to}")},
    {"connection_closed", tr_later("connection {connection} ends: {reason}")},
    {"message_sent", tr_later("sends {api_key} {is_response} to {to}, {bytes} bytes")},
    {"message_due_moved", tr_later("a message is delayed")},
    {"message_delivered", tr_later("receives a message")},
    {"message_dropped", tr_later("a message is lost: {reason}")},
    {"link_changed", tr_later("link from {from} to {to} is {state}")},
    {"request_received", tr_later("receives {api_key} request, version {api_version}")},
    {"request_answered", tr_later("responds to {api_key}, error {error}")},
    {"client_named", tr_later("connection {connection} belongs to client {name}")},
    {"log_opened", tr_later("{topic}-{partition} opened, log start {log_start}, end {log_end}")},
    {"recovery_started", tr_later("{topic}-{partition} recovery starts at {from}")},
    {"recovery_cut",
     tr_later("{topic}-{partition} recovery truncates the log to {offset}, {bytes} bytes removed")},
    {"recovery_finished", tr_later("{topic}-{partition} recovered up to {log_end}")},
    {"batch_appended", tr_later("{topic}-{partition} appends {base} to {last}")},
    {"log_synced", tr_later("{topic}-{partition} synced below {upto}")},
    {"high_watermark_moved", tr_later("{topic}-{partition} high watermark {to}")},
    {"log_start_moved", tr_later("{topic}-{partition} log start {to}")},
    {"log_truncated", tr_later("{topic}-{partition} truncated: records from {to} on are removed")},
    {"segment_rolled", tr_later("{topic}-{partition} new segment from {base}")},
    {"segment_deleted", tr_later("{topic}-{partition} segment {base} deleted")},
    {"segments_compacted",
     tr_later("{topic}-{partition} compacted below {upto}, {removed_records} records removed")},
    {"segment_copied",
     tr_later("{topic}-{partition} copied to the store: from {base}, below {upto}")},
    {"remote_segment_deleted",
     tr_later("{topic}-{partition} segment {base} deleted from the store")},
    {"local_start_moved", tr_later("{topic}-{partition} records below {to} are only in the store")},
    {"remote_read", tr_later("{topic}-{partition} read from the store: from {base}, below {upto}")},
    {"started_from_store",
     tr_later("{topic}-{partition} skips to {local_start}; the store has the rest")},
    {"partition_deleted", tr_later("{topic}-{partition} deleted")},
    {"leader_changed", tr_later("{topic}-{partition} leader {leader}, epoch {leader_epoch}")},
    {"isr_changed", tr_later("{topic}-{partition} in-sync replicas {isr}, epoch {leader_epoch}")},
    {"topic_created", tr_later("topic {topic} created, {partitions} partitions")},
    {"topic_deleted", tr_later("topic {topic} deleted")},
    {"broker_registered", tr_later("{broker} registered, broker epoch {broker_epoch}")},
    {"broker_fenced", tr_later("{broker} {is_fenced}")},
    {"replica_placed", tr_later("{topic}-{partition} is in log directory {directory}")},
    {"directory_failed", tr_later("log directory {directory} fails: {reason}")},
    {"metadata_committed", tr_later("metadata committed up to {offset}")},
    {"quorum_role_changed", tr_later("{role} in epoch {epoch}; leader: {leader}")},
    {"quorum_vote_answered",
     tr_later("{is_pre_vote} for {candidate} in epoch {epoch}: {is_granted}")},
    {"quorum_committed", tr_later("metadata log committed below {to}")},
    {"quorum_voters_changed", tr_later("voters: {voters}")},
    {"quorum_snapshot", tr_later("metadata snapshot below {end}, {bytes} bytes")},
    {"disk_synced", tr_later("{path} synced, {bytes} bytes")},
    {"disk_failed", tr_later("{operation} of {path} fails: {error}")},
    {"disk_state", tr_later("disk is {state}")},
    {"disk_crashed", tr_later("{path}: {kept_bytes} of {written_bytes} unsynced bytes survived")},
    {"record_produced", tr_later("sends {records} records to {topic}-{partition}")},
    {"produce_acked", tr_later("{topic}-{partition} {count} records acked from {base}")},
    {"produce_failed", tr_later("{topic}-{partition} {count} records failed, error {error}")},
    {"record_consumed", tr_later("{topic}-{partition} {count} records read from {from}")},
    {"value_written", tr_later("{topic}-{partition} has written {key}={value} at {offset}")},
    {"value_read", tr_later("{topic}-{partition} has read {key}={value} at {offset}")},
    {"group_changed",
     tr_later("group {group} is {state}, generation {generation}, {members} members")},
    {"group_loaded", tr_later("becomes the coordinator of group {group}")},
    {"member_joined", tr_later("{client} joins group {group} as {member}")},
    {"member_assigned", tr_later("group {group} assigns [{partitions}] to {member}")},
    {"member_removed", tr_later("group {group} removes {member}: {reason}")},
    {"offset_committed", tr_later("{topic}-{partition} group {group} commits offset {offset}")},
    {"commit_refused", tr_later("group {group} refuses a commit of {member}, error {error}")},
    {"transactional_batch",
     tr_later("{topic}-{partition} offsets {base} to {last} are in a transaction")},
    {"marker_appended", tr_later("{topic}-{partition} marker at {offset}: {result}")},
    {"last_stable_offset_moved", tr_later("{topic}-{partition} last stable offset {to}")},
    {"offset_pending",
     tr_later("group {group} has the pending offset {offset} in {topic}-{partition}")},
    {"marker_confirmed",
     tr_later("transaction {transactional_id} is marked in {topic}-{partition}")},
    {"transaction_refused",
     tr_later("transaction {transactional_id} rejects epoch {producer_epoch}, error {error}")},
    {"partitions_changed", tr_later("partitions {change}: [{partitions}]")},
    {"reading_resumed", tr_later("{topic}-{partition} reading begins at {offset}")},
    {"record_processed", tr_later("{topic}-{partition} record {offset} processed")},
    {"commit_answered",
     tr_later("{topic}-{partition} commit of offset {offset} ends, error {error}")},
    {"share_loaded", tr_later("{topic}-{partition} share group {group} starts at {start}")},
    {"share_changed",
     tr_later(
         "{topic}-{partition} records {first} to {last} are {state}, deliveries: {deliveries}")},
    {"work_reported", tr_later("{topic}-{partition} record {offset}: {what}")},
    {"said", tr_later("“{en}”")},
    {"asked", tr_later("question: “{en}”")},
    {"revealed", tr_later("the question is answered")},
    {"highlighted", tr_later("the lesson highlights {targets}")},
    {"panes_shown", tr_later("the lesson shows {panes}")},
    {"suggested", tr_later("suggestion: “{en}”")},
    {"fault_injected", tr_later("fault: {text}")},
    {"expectation", tr_later("expectation {is_met}: {text}")},
    {"verdict", tr_later("verdict: {text}")},
    {"time_reached", tr_later("simulated up to here")},
    {"log_line", tr_later("{text}")}};

// These words come from traces and lessons, so no other source marks them for translation.
[[maybe_unused]] constexpr const char* words_of_traces[]{
    tr_later("advanced"),    tr_later("assigned"),   tr_later("beginner"),
    tr_later("candidate"),   tr_later("client"),     tr_later("clogged"),
    tr_later("closed"),      tr_later("connector"),  tr_later("consumer"),
    tr_later("cut"),         tr_later("dead"),       tr_later("dead-directory"),
    tr_later("full"),        tr_later("healthy"),    tr_later("intermediate"),
    tr_later("job"),         tr_later("open"),       tr_later("producer"),
    tr_later("prospective"), tr_later("recovering"), tr_later("registry"),
    tr_later("revoked"),     tr_later("slow"),       tr_later("stalled"),
    tr_later("unattached"),  tr_later("up"),         tr_later("voted")};

// A server of ZooKeeper reports its log under the name of Kafka's metadata log.
std::string about_transaction_log(std::string_view kind, std::string text, Translator tr) {
    constexpr std::string_view log = "{topic}-{partition}";
    if (kind == "quorum_committed") return tr("transaction log committed below {to}");
    if (kind == "quorum_snapshot") return tr("snapshot of the tree below {end}, {bytes} bytes");
    return text.starts_with(log) ? tr("transaction log:") + text.substr(log.size()) : text;
}

std::string value_text(const trace::Field& field,
                       bool has_peer,
                       const trace::Snapshot& names,
                       Translator tr) {
    const std::string& value = field.value;
    const std::int64_t number = parse_number<std::int64_t>(value).value_or(-1);
    const bool is_end = field.name == "from" || field.name == "to";
    const bool is_node =
        field.name == "leader" || field.name == "broker" || field.name == "candidate";
    // -1: no leader, or not known yet.
    if (field.name == "leader" && field.value == "-1") return tr("none");
    if (field.name == "voters" && field.value.empty()) return tr("none");
    if (is_node || (is_end && has_peer)) return names.node_name(NodeId(std::int32_t(number)));
    if (field.name == "error" && number > 0) return error_name(std::int16_t(number));
    if (field.name == "api_key") return api_name(std::int16_t(number));
    if (field.name == "change" || field.name == "role" || field.name == "state") return tr(value);
    if (field.name == "isr" || field.name == "voters")
        return names_of(names, trace::parse_node_ids(value));
    if (field.name == "how") return field.value == "power" ? tr("power loss") : tr("process crash");
    if (field.name == "is_fenced") return field.value == "true" ? tr("fenced") : tr("unfenced");
    if (field.name == "is_pre_vote") return field.value == "true" ? tr("pre-vote") : tr("vote");
    if (field.name == "is_granted") return field.value == "true" ? tr("granted") : tr("refused");
    if (field.name == "is_met") return field.value == "true" ? tr("met") : tr("failed");
    if (field.name != "is_response") return value;
    return field.value == "true" ? tr("response") : tr("request");
}

}  // namespace

bool is_of_zookeeper(std::int16_t api_key) {
    return api_key >= zookeeper::api_key_base + int(zookeeper::OpCode::close_session) &&
           api_key <= zookeeper::api_key_base + int(zookeeper::OpCode::who_am_i);
}

std::string api_name(std::int16_t api_key) {
    if (is_of_zookeeper(api_key)) return name(zookeeper::OpCode(api_key - zookeeper::api_key_base));
    if (api_key == -1) return "TCP";  // not a message of Kafka
    return protocol::api_name(static_cast<protocol::ApiKey>(api_key));
}

std::string error_name(std::int16_t error) {
    return std::string(protocol::name(static_cast<protocol::WireError>(error)));
}

std::string time_text(Instant time) {
    const std::int64_t us = time.nanoseconds() / 1000;
    return fmt::format("{}.{:03} {:03}", us / 1'000'000, us / 1000 % 1000, us % 1000);
}

std::string short_time_text(Instant time) {
    const std::int64_t ms = time.nanoseconds() / 1'000'000;
    if (ms < 120'000) return fmt::format("{}.{:03} s", ms / 1000, ms % 1000);
    return fmt::format("{} min {:02} s", ms / 60'000, ms / 1000 % 60);
}

std::optional<Instant> parse_time(std::string_view text) {
    constexpr std::pair<std::string_view, double> units[] = {{"ns", 1},
                                                             {"us", 1e3},
                                                             {"ms", 1e6},
                                                             {"s", 1e9},
                                                             {"min", 6e10}};
    // By its digits, because not every standard library has std::from_chars for a double.
    std::string digits(text.substr(0, text.find_first_not_of("0123456789.")));
    const auto* const unit =
        std::ranges::find(units, text.substr(digits.size()), [](auto one) { return one.first; });
    const std::size_t dot = std::min(digits.find('.'), digits.size());
    const auto number = parse_number<std::int64_t>(digits.erase(dot, 1));
    if (!number || unit == std::end(units)) return std::nullopt;
    const double time = double(*number) * unit->second / std::pow(10, double(digits.size() - dot));
    if (time >= 1e18) return std::nullopt;
    return Instant::from_nanoseconds(std::int64_t(time + 0.5));
}

bool is_message(const trace::Event& event) {
    namespace kinds = trace::kinds;
    constexpr std::uint16_t numbers[] = {kinds::MessageSent::kind.number,
                                         kinds::MessageDueMoved::kind.number,
                                         kinds::MessageDelivered::kind.number,
                                         kinds::MessageDropped::kind.number,
                                         kinds::RequestReceived::kind.number,
                                         kinds::RequestAnswered::kind.number};
    return std::ranges::count(numbers, event.kind.value()) > 0;
}

bool is_traffic(const trace::Event& event) {
    namespace kinds = trace::kinds;
    const std::uint16_t number = event.kind.value();
    if (number == kinds::LinkChanged::kind.number) return false;
    return (number >= kinds::ConnectionOpened::kind.number &&
            number < kinds::LogOpened::kind.number) ||
           number == kinds::DiskSynced::kind.number || number == kinds::TimeReached::kind.number ||
           number == kinds::Highlighted::kind.number || number == kinds::PanesShown::kind.number ||
           number == kinds::SessionRenewed::kind.number;
}

std::string sentence(const trace::Event& event, const trace::Snapshot& names, Translator tr) {
    const std::uint16_t number = event.kind.value();
    const std::string kind = trace::kind_name(number);
    if (const auto violated = trace::decode<trace::kinds::InvariantViolated>(event))
        return "✕ " + violation_text(violated->name, violated->text, tr);
    if (const auto changed = trace::decode<trace::kinds::TransactionChanged>(event)) {
        return tr("transaction of %1: %2",
                  changed->transactional_id,
                  transaction_state_text(changed->state, tr)) +
               " · " + tr("epoch %1", changed->producer_epoch);
    }
    if (std::string text = zookeeper_sentence(event, names, tr); !text.empty()) return text;
    if (std::string text = security_sentence(event, tr); !text.empty()) return text;
    const auto found = sentences.find(kind);
    if (found == sentences.end()) return kind + " " + trace::fields_text(number, event.payload);
    std::string text = tr(found->second);
    if (is_zookeeper_server(names, event.node)) text = about_transaction_log(kind, text, tr);
    const bool has_peer =
        number < trace::kinds::RequestReceived::kind.number;  // of connections, messages and links
    for (const trace::Field& field : trace::fields_of(number, event.payload)) {
        const std::string place = "{" + field.name + "}";
        const std::size_t at = text.find(place);
        if (at != text.npos) text.replace(at, place.size(), value_text(field, has_peer, names, tr));
    }
    return text;
}

std::string event_line(const trace::Event& event, const trace::Snapshot& names, Translator tr) {
    const std::string node = event.node == no_node ? "" : names.node_name(event.node) + ": ";
    return short_time_text(event.time) + "  " + node + sentence(event, names, tr);
}

}  // namespace glasslog::gui
