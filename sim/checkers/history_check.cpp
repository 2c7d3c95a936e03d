#include "sim/checkers/history_check.hpp"

#include "core/base/check.hpp"
#include "sim/properties/anomalies/checker.hpp"
#include "sim/properties/transactions.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

namespace glasslog::sim {
namespace {

using jepsen::Function;
using jepsen::Operation;
using jepsen::Process;
using jepsen::Type;

// A value is the number of its load in the scenario, times this, plus the number of the record.
constexpr std::int64_t values_per_load = 1'000'000'000;

class Translator {
public:
    Translator(const Scenario& scenario,
               const History& history,
               std::function<void(const Operation&)> emit)
        : scenario_(scenario), history_(history), emit_(std::move(emit)) {}

    void translate() {
        locate_values();
        for (const JournalEntry& entry : history_.journal().entries()) {
            if (entry.what != What::polled || entry.client != polling_ || entry.time != now_)
                end_poll();
            now_ = entry.time;
            translate(entry);
        }
        end_poll();
        for (const LoadSpec& load : scenario_.loads)
            end_transaction(load.client);
        if (history_.is_audited()) read_all();
    }

    jepsen::Names names() const {
        return {[this](jepsen::Key key) { return partitions_.at(std::size_t(key)).text(); },
                [this](jepsen::Value value) {
                    const LoadSpec& load = scenario_.loads.at(std::size_t(value / values_per_load));
                    return fmt::format("{}/{}", load.client, value % values_per_load);
                }};
    }

    Evidence evidence_of(const jepsen::Anomaly& anomaly) const {
        const std::string& load = load_of(anomaly.process);
        Evidence evidence{load + ": " + describe(anomaly, names()), {.client = load}};
        if (jepsen::is_cycle(anomaly.kind)) return evidence;
        evidence.affected.partition = names().key(anomaly.key);
        evidence.affected.offset = Offset(anomaly.offset);
        return evidence;
    }

    // Says why Kafka allows the anomaly. It must be called for all of them, in their order.
    std::string excuse_of(const jepsen::Anomaly& anomaly) {
        using enum jepsen::AnomalyKind;
        if (jepsen::is_cycle(anomaly.kind) || anomaly.kind == never_sent) return {};
        if (anomaly.kind == aborted_read || anomaly.kind == precommitted_read)
            return excuse_of_record(anomaly.value, why_not_atomic);
        if (has_started_over(anomaly)) return excuse_for(LossReason::topic_deleted);
        // A record with two places, or with one that it has lost, confuses the order of its key.
        // The checker reports such records before it compares that order.
        if (anomaly.kind >= int_poll_skip) {
            const std::string excuse = disturbed_[anomaly.key];
            return excuse.empty() ? excuse_of_skip(anomaly) : excuse;
        }
        std::string excuse = anomaly.kind == duplicate ? excuse_of_duplicate(anomaly)
                                                       : excuse_of_record(anomaly.value);
        if (excuse.empty() && anomaly.kind == unseen && is_behind_open_transaction(anomaly))
            excuse = history_.transactions().obstacle();
        if (excuse.empty() && anomaly.kind == inconsistent_offsets)
            excuse = excuse_of_record(anomaly.other);
        if (!excuse.empty()) disturbed_[anomaly.key] = excuse;
        return excuse;
    }

    // The final reading of the logs defines their order, so its polls do not put it to the test.
    bool is_test_of(jepsen::AnomalyKind kind, Process process) const {
        return kind < jepsen::AnomalyKind::int_poll_skip || process != auditor_;
    }

    // A value that was never sent has no process.
    std::string load_of(Process process) const {
        return process < 0 ? "nobody" : loads_.at(std::size_t(process));
    }

private:
    using What = JournalEntry::What;

    struct Client {
        std::optional<Process> process;  // performs its polls and transactions
        std::vector<Process> idle;       // each record on its way has a process of its own
        std::map<std::int64_t, Process> sending;
        const ClientTransaction* transaction = nullptr;
        jepsen::Poll polled;
    };

    const LoadSpec* find_load(const std::string& name) const {
        const auto load = std::ranges::find(scenario_.loads, name, &LoadSpec::client);
        return load == scenario_.loads.end() ? nullptr : &*load;
    }

    jepsen::Value value_of(const std::string& producer, std::int64_t number) const {
        const LoadSpec* const load = find_load(producer);
        if (load == nullptr || number < 0 || number >= values_per_load) return -1;
        return (load - scenario_.loads.data()) * values_per_load + number;
    }

    jepsen::Key key_of(const TopicPartition& partition) {
        if (!partitions_.empty() && partitions_[std::size_t(last_key_)] == partition)
            return last_key_;
        const auto [at, is_new] = keys_.try_emplace(partition, std::ssize(partitions_));
        if (is_new) partitions_.push_back(partition);
        return last_key_ = at->second;
    }

    const auto& final_logs() const {
        return history_.has_transactions() ? history_.visible_log() : history_.log();
    }

    // The client chooses the partition of a record, so only an acknowledgement or a poll shows it.
    void locate_values() {
        for (const JournalEntry& entry : history_.journal().entries()) {
            const jepsen::Value value = value_of(entry.producer, entry.number);
            const std::string& topic = entry.partition.topic;
            if (entry.what == What::polled) locate(value, entry.partition);
            if (entry.what == What::sent)
                places_.insert_or_assign(places_.end(), value, key_of({topic, PartitionIndex(0)}));
        }
        for (const auto& [partition, log] : final_logs()) {
            for (const AuditedRecord& record : log)
                locate(value_of(record.producer, record.number), partition);
        }
        omit_deleted();
    }

    // Jepsen's logs keep everything, so records that were removed on purpose are left out.
    void omit_deleted() {
        for (const JournalEntry& entry : history_.journal().entries()) {
            if (entry.what == What::answered) continue;  // The entry of its send has decided.
            const jepsen::Value value = value_of(entry.producer, entry.number);
            if (!places_.contains(value)) continue;
            const auto gone =
                entry.what == What::polled
                    ? history_.promises().why_gone({entry.partition,
                                                    entry.offset,
                                                    history_.sent_at(entry.producer, entry.number)})
                    : history_.why_gone(entry.producer, entry.number);
            if (gone && is_intended(*gone)) places_.erase(value);
        }
    }

    const std::string& producer_of(jepsen::Value value) const {
        return scenario_.loads.at(std::size_t(value / values_per_load)).client;
    }

    // True if the value has the name of a producer that has never had this record.
    bool is_invented(jepsen::Value value) const {
        if (value < 0) return false;
        const auto producer = history_.producers().find(producer_of(value));
        return producer != history_.producers().end() &&
               value % values_per_load >= std::ssize(producer->second.records);
    }

    // Says why Kafka allows that the record is lost, or visible although it was aborted.
    std::string excuse_of_record(jepsen::Value value,
                                 decltype(&why_invisible) of_transaction = why_invisible) const {
        if (is_invented(value)) return {};
        const std::string& producer = producer_of(value);
        const std::int64_t number = value % values_per_load;
        if (const auto gone = history_.why_gone(producer, number)) return excuse_for(gone);
        if (history_.transactions().find(producer, number) == nullptr) return {};
        return of_transaction(history_, producer, number);
    }

    // A consumer that fetches by name can read a recreated topic twice (KIP-516). History has
    // judged each of its steps back, and keeps one without an excuse before all others. It keeps
    // no step back among records that were sent before the deletion, so those are counted here.
    bool has_started_over(const jepsen::Anomaly& anomaly) {
        using enum jepsen::AnomalyKind;
        if (anomaly.kind != nonmonotonic_poll && anomaly.kind != int_nonmonotonic_poll)
            return false;
        const auto consumer = history_.consumers().find(load_of(anomaly.process));
        if (consumer == history_.consumers().end() || !consumer->second.fetches_by_name)
            return false;
        const std::optional<Evidence>& misstep = consumer->second.misstep;
        const auto& fate = history_.promises().of(partitions_.at(std::size_t(anomaly.key)));
        const auto deletion_count =
            std::ranges::count(fate.losses, LossReason::topic_deleted, &Loss::reason);
        if (misstep) return !misstep->excuse.empty() && deletion_count > 0;
        return ++step_back_counts_[{anomaly.process, anomaly.key}] <= deletion_count;
    }

    // True if the log has the record, but read_committed consumers do not get that far.
    bool is_behind_open_transaction(const jepsen::Anomaly& anomaly) const {
        const TopicPartition& partition = partitions_.at(std::size_t(anomaly.key));
        const auto log = history_.log().find(partition);
        if (log == history_.log().end()) return false;
        const auto stored = std::ranges::find_if(log->second, [&](const AuditedRecord& record) {
            return value_of(record.producer, record.number) == anomaly.value;
        });
        const auto visible = history_.visible_log().find(partition);
        return stored != log->second.end() && (visible == history_.visible_log().end() ||
                                               visible->second.back().offset < stored->offset);
    }

    // A poll may pass records that another consumer has received only if the audit hides them too.
    std::string excuse_of_skip(const jepsen::Anomaly& anomaly) const {
        using enum jepsen::AnomalyKind;
        if (anomaly.kind != int_poll_skip && anomaly.kind != poll_skip) return {};
        const TopicPartition& partition = partitions_.at(std::size_t(anomaly.key));
        const auto is_skipped = [&](const AuditedRecord& record) {
            return record.offset > Offset(anomaly.other_offset) &&
                   record.offset < Offset(anomaly.offset);
        };
        const auto log = history_.log().find(partition);
        const auto visible = history_.visible_log().find(partition);
        if (log == history_.log().end() || visible == history_.visible_log().end() ||
            std::ranges::any_of(visible->second, is_skipped))
            return {};
        std::string excuse;
        for (const AuditedRecord& record : log->second) {
            if (excuse.empty() && is_skipped(record)) excuse = why_hidden_later(history_, record);
        }
        return excuse;
    }

    std::string excuse_of_duplicate(const jepsen::Anomaly& anomaly) const {
        const std::string& producer = producer_of(anomaly.value);
        const auto number = static_cast<std::size_t>(anomaly.value % values_per_load);
        const std::vector<ProducedRecord>& records = history_.producers().at(producer).records;
        if (number >= records.size() || !records[number].delivery.is_idempotent)
            return producer + " is not idempotent";
        const TopicPartition& partition = partitions_.at(std::size_t(anomaly.key));
        if (const auto reason = history_.promises().why_repeated(partition,
                                                                 Offset(anomaly.offset),
                                                                 Offset(anomaly.other_offset)))
            return excuse_for(reason);
        return excuse_of_record(anomaly.value);
    }

    void locate(jepsen::Value value, const TopicPartition& partition) {
        if (const auto place = places_.find(value); place != places_.end())
            place->second = key_of(partition);
    }

    Process begin_process(const std::string& client) {
        loads_.push_back(client);
        return std::ssize(loads_) - 1;
    }

    void perform(Operation operation) {
        std::vector<jepsen::MicroOperation> parts = std::exchange(operation.parts, {});
        if (!parts.empty()) operation.parts = {jepsen::Poll()};
        emit_(operation);
        operation.type = Type::ok;
        operation.parts = std::move(parts);
        emit_(operation);
    }

    Process process_of(const std::string& name) {
        std::optional<Process>& process = clients_[name].process;
        if (process) return *process;
        process = begin_process(name);
        const LoadSpec* const load = find_load(name);
        if (load != nullptr && std::holds_alternative<ProduceLoad>(load->work)) return *process;
        const bool is_member = load != nullptr && std::holds_alternative<MemberLoad>(load->work);
        Operation start{now_, *process, Type::invoke};
        start.function = is_member ? Function::subscribe : Function::assign;
        for (const auto& [partition, key] : keys_) {
            if (load == nullptr || partition.topic == load->topic) start.keys.push_back(key);
        }
        perform(std::move(start));
        return *process;
    }

    void translate(const JournalEntry& entry) {
        const bool is_end = entry.what == What::started || entry.what == What::transaction_ended;
        if (is_end) end_transaction(entry.client);
        if (entry.what == What::started) clients_[entry.client].process.reset();
        if (is_end) return;
        if (entry.what == What::polled) return poll(entry);
        const ClientTransaction* const own =
            history_.transactions().find(entry.client, entry.number);
        if (own != nullptr && entry.what == What::sent)
            return begin_transaction(entry.client, *own);
        if (own != nullptr || !places_.contains(value_of(entry.client, entry.number))) return;
        entry.what == What::sent ? send(entry) : complete_send(entry);
    }

    // Empty for a record that is not a part of the history.
    std::optional<jepsen::Send> send_of(const std::string& producer,
                                        std::int64_t number,
                                        Type type) {
        const auto place = places_.find(value_of(producer, number));
        if (place == places_.end()) return std::nullopt;
        const ProducedRecord& record =
            history_.producers().at(producer).records.at(std::size_t(number));
        jepsen::Send sent{place->second, place->first};
        if (record.outcome != Outcome::acked) return sent;
        sent.key = key_of(record.partition);
        if (type != Type::invoke && record.offset != no_offset) sent.offset = record.offset.value();
        return sent;
    }

    void send(const JournalEntry& entry) {
        Client& client = clients_[entry.client];
        if (client.idle.empty()) client.idle.push_back(begin_process(entry.client));
        const Process process = client.sending[entry.number] = client.idle.back();
        client.idle.pop_back();
        const jepsen::Send sent = *send_of(entry.client, entry.number, Type::invoke);
        emit_({now_, process, Type::invoke, Function::send, {sent}});
    }

    // An error does not prove that the record is not stored, and neither does acks=0 that it is.
    void complete_send(const JournalEntry& entry) {
        Client& client = clients_[entry.client];
        const auto sending = client.sending.extract(entry.number);
        if (sending.empty()) return;
        const jepsen::Send sent = *send_of(entry.client, entry.number, Type::ok);
        emit_(
            {now_, sending.mapped(), sent.offset ? Type::ok : Type::info, Function::send, {sent}});
        if (sent.offset) client.idle.push_back(sending.mapped());
    }

    void emit_transaction(const std::string& name, Type type) {
        Client& client = clients_[name];
        Operation operation{now_, process_of(name), type, Function::txn};
        if (!client.transaction->inputs.empty())
            operation.parts.emplace_back(std::exchange(client.polled, {}));
        for (std::int64_t at = client.transaction->first; at < client.transaction->end; ++at) {
            if (const auto sent = send_of(name, at, type)) operation.parts.emplace_back(*sent);
        }
        emit_(operation);
    }

    void begin_transaction(const std::string& name, const ClientTransaction& transaction) {
        if (clients_[name].transaction == &transaction) return;
        end_transaction(name);
        clients_[name].transaction = &transaction;
        emit_transaction(name, Type::invoke);
    }

    void end_transaction(const std::string& name) {
        Client& client = clients_[name];
        if (client.transaction == nullptr) return;
        const TransactionOutcome outcome = client.transaction->outcome;
        const bool is_unknown = outcome == TransactionOutcome::in_doubt;
        const Type known = outcome == TransactionOutcome::committed ? Type::ok : Type::fail;
        emit_transaction(name, is_unknown ? Type::info : known);
        client.transaction = nullptr;
        if (is_unknown) client.process.reset();
    }

    void poll(const JournalEntry& entry) {
        const jepsen::Value value = value_of(entry.producer, entry.number);
        if (!places_.contains(value) && !is_invented(value)) return;
        Client& client = clients_[entry.client];
        client.polled.push_back({key_of(entry.partition), entry.offset.value(), value});
        if (client.transaction == nullptr) polling_ = entry.client;
    }

    // The records that a client receives at one instant are one poll.
    void end_poll() {
        if (polling_.empty()) return;
        const std::string name = std::exchange(polling_, {});
        const Process process = process_of(name);
        jepsen::Poll records = std::exchange(clients_[name].polled, {});
        perform({now_, process, Type::invoke, Function::poll, {std::move(records)}});
    }

    void read_all() {
        constexpr std::size_t poll_records_max = 500;
        for (const auto& [partition, log] : final_logs()) {
            for (const AuditedRecord& record : log) {
                const jepsen::Value value = value_of(record.producer, record.number);
                if (!places_.contains(value)) continue;
                jepsen::Poll& polled = clients_[polling_ = "auditor"].polled;
                polled.push_back({key_of(partition), record.offset.value(), value});
                if (polled.size() == poll_records_max) end_poll();
            }
        }
        end_poll();
        auditor_ = clients_["auditor"].process;
    }

    const Scenario& scenario_;
    const History& history_;
    std::function<void(const Operation&)> emit_;
    Instant now_;
    std::map<TopicPartition, jepsen::Key> keys_;
    std::vector<TopicPartition> partitions_;  // by key
    jepsen::Key last_key_ = 0;  // the last result of key_of(), which is most often the next
    std::map<jepsen::Value, jepsen::Key> places_;
    std::map<jepsen::Key, std::string> disturbed_;  // with the excuse
    std::map<std::pair<Process, jepsen::Key>, std::int64_t> step_back_counts_;
    std::map<std::string, Client> clients_;
    std::vector<std::string> loads_;  // by process
    std::optional<Process> auditor_;
    std::string polling_;  // the client whose poll is being collected; may be empty
};

// Adds up what the checker compares, which it announces several times for each record.
class ComparisonCounts {
public:
    void operator()(jepsen::AnomalyKind kind, Process process, std::int64_t count) {
        std::vector<std::int64_t>& of_kind = counts_[kind];
        const auto place = static_cast<std::size_t>(std::max<Process>(process, -1) + 1);
        if (place >= of_kind.size()) of_kind.resize(place + 1);
        of_kind[place] += count;
    }

    void report(const Translator& translator, const Reporter& reporter) const {
        for (const auto& [kind, of_kind] : counts_) {
            for (Process process = -1; process + 1 < std::ssize(of_kind); ++process) {
                const std::int64_t count = of_kind[static_cast<std::size_t>(process + 1)];
                if (count != 0 && translator.is_test_of(kind, process))
                    reporter.compared(property_of(kind), count, translator.load_of(process));
            }
        }
    }

private:
    std::map<jepsen::AnomalyKind, std::vector<std::int64_t>> counts_;  // from the process -1 on
};

bool needs_write_order(const Property& anomaly) {
    return &anomaly == &property::g0 || &anomaly == &property::g0_process ||
           &anomaly == &property::g0_realtime;
}

// The order of writes makes every cycle legal, so it is inferred only if a line asks for it.
bool asks_for_write_order(const Scenario& scenario) {
    const auto asks = [](const std::string& name) {
        const Property* const named = find_property(name, Simulation::scenario);
        return named != nullptr && needs_write_order(*named);
    };
    return std::ranges::any_of(scenario.always, asks, &Always::name) ||
           std::ranges::any_of(scenario.expects, [&](const Expect& expect) {
               const auto* const violation = std::get_if<ExpectViolation>(&expect);
               return violation != nullptr && asks(violation->name);
           });
}

}  // namespace

void HistoryChecks::conclude() {
    jepsen::Checker checker({.infers_write_order = asks_for_write_order(scenario_)});
    Expected<void, std::string> added;
    Translator translator(scenario_, history_, [&](const Operation& operation) {
        if (on_operation_) on_operation_(operation);
        if (added) added = checker.add(operation);
    });
    translator.translate();
    if (!added) {
        const std::string name = "the history cannot be checked";
        expectations_.problem({.text = name + ": " + added.error(), .name = name});
    }
    if (!added || !history_.is_audited()) return;
    // An anomaly with an excuse must not hide one of the same kind and load that has none.
    using Sort = std::tuple<jepsen::AnomalyKind, std::string, bool>;
    std::map<Sort, std::pair<Evidence, bool>> found;
    const auto keep_first = [&](const jepsen::Anomaly& anomaly, bool is_allowed) {
        std::string excuse = translator.excuse_of(anomaly);
        const auto [at, is_first] =
            found.try_emplace({anomaly.kind, translator.load_of(anomaly.process), !excuse.empty()});
        if (!is_first) return;
        at->second = {translator.evidence_of(anomaly), is_allowed};
        at->second.first.excuse = std::move(excuse);
    };
    ComparisonCounts counts;
    const auto judged = checker.finish(keep_first, std::ref(counts));
    counts.report(translator, expectations_.reporter());
    CHECK(judged.has_value(), "{}", judged.error());
    for (const auto& [sort, first] : found) {
        const auto& [evidence, is_allowed] = first;
        const Property& anomaly = property_of(std::get<jepsen::AnomalyKind>(sort));
        if (is_allowed) {
            expectations_.report_legal(anomaly, evidence);
        } else {
            expectations_.report(anomaly, evidence);
        }
    }
}

}  // namespace glasslog::sim
