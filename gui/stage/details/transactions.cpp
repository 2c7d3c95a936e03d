// Transactions: their records and markers in the logs, their state at the coordinator, and what
// consumers get of them. With `tokens`, producers and coordinators also show their epochs.

#include "core/trace/kinds/transaction.hpp"
#include "gui/stage/details/clients.hpp"
#include "gui/stage/details/shown_logs.hpp"
#include "gui/stage/details/subjects.hpp"

#include <algorithm>
#include <set>

namespace glasslog::gui::pace {
namespace {

constexpr std::size_t shown_transactions_max = 4;

enum class TransactionFate : std::uint8_t { open, committed, aborted };

Caption caption_of_fate(TransactionFate fate) {
    if (fate == TransactionFate::open) return {phrase("still open"), Tone::warning};
    if (fate == TransactionFate::committed) return {phrase("has committed"), Tone::good};
    return {phrase("was aborted"), Tone::harm};
}

Caption caption_of_phase(const trace::Word<trace::TransactionPhase>& phase) {
    using enum trace::TransactionPhase;
    if (phase == ongoing) return {phrase("transaction open"), Tone::warning, Icon::clock};
    if (phase.is_one_of(prepare_commit, complete_commit))
        return {phrase("decided: commit"), Tone::good, Icon::check};
    if (phase.is_one_of(prepare_abort, complete_abort, prepare_epoch_fence))
        return {phrase("decided: abort"), Tone::harm, Icon::cross};
    return {phrase("no transaction"), Tone::muted};
}

class TransactionsAnnotator final : public AnnotatorOf<TransactionsAnnotator,
                                                       kinds::TransactionalBatch,
                                                       kinds::MarkerAppended,
                                                       kinds::LastStableOffsetMoved,
                                                       kinds::LogOpened,
                                                       kinds::LogTruncated,
                                                       kinds::TransactionChanged,
                                                       kinds::ClientConfigured,
                                                       kinds::ClientHalted,
                                                       kinds::ProduceAcked,
                                                       kinds::ValueRead> {
public:
    bool on(const Facts& facts, Origin at, const kinds::TransactionalBatch& k) {
        Log* const log = replica_state(logs_, facts, at, k);
        if (log == nullptr || !is_sound(k.base) || !is_sound(k.last)) return false;
        const Offset first = std::max(k.base, k.last - std::int64_t(tiles_max));
        for (Offset offset = first; offset <= k.last; offset = offset + 1)
            log->entries[offset] = {k.producer_id, k.producer_epoch};
        keep_newest_tiles(log->entries);
        return true;
    }

    bool on(const Facts& facts, Origin at, const kinds::MarkerAppended& k) {
        using enum TransactionFate;
        Log* const log = replica_state(logs_, facts, at, k);
        if (log == nullptr || !is_sound(k.offset)) return false;
        log->entries[k.offset] = {k.producer_id, k.producer_epoch, open, true};
        for (auto& [offset, entry] : log->entries) {
            if (entry.producer == k.producer_id && entry.fate == open)
                entry.fate = k.result == trace::MarkerResult::commit ? committed : aborted;
        }
        keep_newest_tiles(log->entries);
        return true;
    }

    bool on(const Facts& facts, Origin at, const kinds::LastStableOffsetMoved& k) {
        Log* const log = replica_state(logs_, facts, at, k);
        if (log != nullptr) log->held_at = k.is_held ? std::optional(k.to) : std::nullopt;
        return log != nullptr;
    }

    bool on(const Facts& facts, Origin at, const kinds::LogTruncated& k) {
        Log* const log = replica_state(logs_, facts, at, k);
        if (log != nullptr) cut_off(*log, k.to);
        return log != nullptr;
    }

    bool on(const Facts& facts, Origin at, const kinds::LogOpened& k) {
        Log* const log = replica_state(logs_, facts, at, k);
        if (log != nullptr) cut_off(*log, k.log_end);
        return log != nullptr;
    }

    bool on(const Facts& /*facts*/, Origin /*at*/, const kinds::TransactionChanged& k) {
        if (states_.size() == shown_transactions_max && !states_.contains(k.transactional_id))
            return false;
        states_[k.transactional_id] = k;
        return true;
    }

    bool on(const Facts& facts, Origin at, const kinds::ClientConfigured& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            client = {.settings = k, .received = std::move(client.received)};
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::ClientHalted& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            client.is_fenced = k.cause == trace::HaltCause::fenced;
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::ProduceAcked& k) {
        const Entry* const entry = entry_at(facts, partition_in(k), k.base);
        return entry != nullptr && clients_.edit(facts, at.node, [&](Client& client) {
            client.epoch = entry->epoch;
            client.output = k.topic;
        });
    }

    bool on(const Facts& facts, Origin at, const kinds::ValueRead& k) {
        return clients_.edit(facts, at.node, [&](Client& client) {
            append_within(client.received, tiles_max, k);
        });
    }

    void annotate(const Facts& facts, StageModel& model) const override {
        if (!model.draws(StageDetail::transactions)) return;
        for (const ShownLog& shown : shown_logs(facts, model)) {
            const auto log = logs_.find(shown.name());
            if (log == logs_.end()) continue;
            mark_entries(shown, log->second);
            if (!model.draws(StageDetail::last_stable) || shown.log.role != ReplicaRole::leader)
                continue;
            shown.annotation.boundaries.push_back(
                {log->second.held_at.value_or(shown.partition.high_watermark),
                 {phrase("last stable offset"), Tone::accent}});
        }
        const bool has_epochs = model.draws(StageDetail::tokens);
        clients_.for_each(facts, [&](const NodeFacts& node, const Client& client) {
            NodeAnnotation& card = model.annotations.nodes[node.node.id];
            if (node.is_producer()) describe_writer(client, has_epochs, card);
            if (node.is_consumer() && !client.output.empty()) card.writes.push_back(client.output);
            if (node.is_consumer() && node.consumer.group.empty())
                describe_reader(facts, node, client, card);
        });
        if (!states_.empty()) model.annotations.boards.push_back(coordinator_board(has_epochs));
    }

private:
    // A record of a transaction, or the marker that ends it.
    struct Entry {
        ProducerId producer;
        ProducerEpoch epoch;
        TransactionFate fate = TransactionFate::open;
        bool is_marker = false;
    };

    struct Log {
        std::map<Offset, Entry> entries;
        std::optional<Offset> held_at;  // the last stable offset, while a transaction holds it
    };

    struct Client {
        kinds::ClientConfigured settings = {};
        std::vector<kinds::ValueRead> received = {};
        std::optional<ProducerEpoch> epoch = {};  // the epoch of its last record
        std::string output = {};                  // the topic of that record
        bool is_fenced = false;
    };

    // A transaction whose marker is cut off is open again.
    static void cut_off(Log& log, Offset end) {
        forget_from(log.entries, end);
        std::set<ProducerId> marked;
        for (auto at = log.entries.rbegin(); at != log.entries.rend(); ++at) {
            Entry& entry = at->second;
            if (entry.is_marker) marked.insert(entry.producer);
            if (!marked.contains(entry.producer)) entry.fate = TransactionFate::open;
        }
    }

    const Log* leading_log(const Facts& facts, const PartitionName& name) const {
        const PartitionFacts* const partition = facts.partition(name);
        const auto log = partition == nullptr ? logs_.end() : logs_.find({partition->leader, name});
        return log == logs_.end() ? nullptr : &log->second;
    }

    const Entry* entry_at(const Facts& facts, const PartitionName& name, Offset offset) const {
        const Log* const log = leading_log(facts, name);
        return log != nullptr && log->entries.contains(offset) ? &log->entries.at(offset) : nullptr;
    }

    static TileMark mark_of(const Entry& entry) {
        using enum TileMark::Form;
        const bool is_aborted = entry.fate == TransactionFate::aborted;
        if (entry.is_marker && is_aborted)
            return {control, {phrase("abort"), Tone::harm, Icon::cross}};
        if (entry.is_marker) return {control, {phrase("commit"), Tone::good, Icon::check}};
        if (is_aborted) return {struck};
        if (entry.fate == TransactionFate::open) return {record, {{}, Tone::warning, Icon::clock}};
        return {};
    }

    // Adjacent entries of one transaction share a bracket. A marker alone needs none.
    static void mark_entries(const ShownLog& shown, const Log& log) {
        for (const auto& [offset, entry] : log.entries) {
            if (offset < shown.log.start || offset >= shown.log.end) continue;
            shown.annotation.tiles[offset].mark = mark_of(entry);
            const auto before = log.entries.find(offset - 1);
            if (offset > shown.log.start && before != log.entries.end() &&
                before->second.producer == entry.producer && !before->second.is_marker) {
                shown.annotation.spans.back().end = offset + 1;
            } else if (!entry.is_marker) {
                shown.add_span(offset, offset + 1, caption_of_fate(entry.fate));
            }
        }
    }

    static void describe_writer(const Client& client, bool has_epochs, NodeAnnotation& card) {
        const std::string& id = client.settings.transactional_id;
        if (id.empty()) card.status = {phrase("no transaction"), Tone::muted};
        if (has_epochs && !id.empty()) card.kind = phrase("with the id “%1”", id);
        if (has_epochs && client.epoch)
            card.trays.push_back({{phrase("wrote in epoch %1", *client.epoch)}});
        if (!client.is_fenced) return;
        card.status = {phrase("fenced: its epoch is old"), Tone::harm, Icon::cross};
        card.wire = {phrase("refused"), Tone::harm, Icon::cross};
    }

    void describe_reader(const Facts& facts,
                         const NodeFacts& node,
                         const Client& client,
                         NodeAnnotation& card) const {
        const bool is_careful = client.settings.is_read_committed;
        card.kind = cast_word(is_careful ? "read_committed" : "read_uncommitted");
        card.status = {plural("got %1 record", "got %1 records", node.consumer.processed_count)};
        for (const PartitionName& name : facts.assignment_of(node)) {
            const Log* const log = leading_log(facts, name);
            if (is_careful && log != nullptr && log->held_at)
                card.status = {phrase("waits for the transaction"), Tone::warning, Icon::clock};
        }
        Tray tray;
        for (const kinds::ValueRead& read : client.received) {
            const Entry* const entry = entry_at(facts, partition_in(read), read.offset);
            tray.chips.push_back(
                {{read.key, read.value, true}, entry ? mark_of(*entry) : TileMark()});
            if (entry != nullptr && entry->fate == TransactionFate::open)
                card.status = {phrase("read before the commit"), Tone::warning};
            if (entry == nullptr || entry->fate != TransactionFate::aborted) continue;
            tray.chips.back().mark = {.badge = {{}, Tone::harm, Icon::cross}, .frame = Tone::harm};
            card.status = {phrase("read what was aborted"), Tone::harm};
        }
        if (!tray.chips.empty()) card.trays.push_back(std::move(tray));
    }

    Board coordinator_board(bool has_epochs) const {
        Tray tray;
        for (const auto& [id, state] : states_) {
            const Phrase name =
                has_epochs ? phrase("id “%1” · epoch %2", id, state.producer_epoch) : cast_word(id);
            tray.rows.push_back({{name}, caption_of_phase(state.state)});
        }
        return {.id = "transactions",
                .title = {phrase("Coordinator, a part of the broker"), Tone::plain, Icon::flag},
                .trays = {tray}};
    }

    std::map<ReplicaName, Log> logs_;
    std::map<std::string, kinds::TransactionChanged> states_;  // by transactional id
    ClientStates<Client> clients_;
};

}  // namespace

std::unique_ptr<Annotator> make_transactions() {
    return std::make_unique<TransactionsAnnotator>();
}

}  // namespace glasslog::gui::pace
