#include "gui/model/transactions.hpp"

#include "gui/model/sentences.hpp"

namespace glasslog::gui {

// In Portuguese these words agree with "transação", so they are not those for records.
std::string outcome_word(trace::Outcome outcome, Translator tr) {
    const Bilingual words[] = {{"open", "aberta"},
                               {"committed", "commitada"},
                               {"aborted", "abortada"}};
    return tr(words[int(outcome)]);
}

std::string transaction_state_text(const std::string& state, Translator tr) {
    if (state == "Empty") return tr("no transaction yet");
    if (state == "Ongoing") return outcome_word(trace::Outcome::open, tr);
    if (state == "PrepareCommit") return tr("committing");
    if (state == "PrepareAbort" || state == "PrepareEpochFence") return tr("aborting");
    if (state == "CompleteCommit") return outcome_word(trace::Outcome::committed, tr);
    return state == "CompleteAbort" ? outcome_word(trace::Outcome::aborted, tr) : state;
}

std::string marked_partitions_text(const trace::TransactionPicture& transaction) {
    std::vector<std::string> names = transaction.partitions;
    for (std::string& name : names)
        name += transaction.marked.contains(name) ? " ✓" : "";
    return join(names, ", ");
}

std::string rejection_text(const trace::RejectionPicture& rejection, Translator tr) {
    return tr("epoch %1", rejection.producer_epoch) + ", " + error_name(rejection.error);
}

std::string table_text(const trace::TablePicture& table, Translator tr) {
    std::vector<std::string> entries;
    for (const auto& [key, value] : table.values)
        entries.push_back(key + '=' + value);
    if (entries.size() == trace::table_keys_max) entries.emplace_back("…");
    return entries.empty() ? tr("empty") : join(entries, ", ");
}

const trace::RecordPicture* record_at(const trace::Snapshot& now,
                                      const trace::PartitionName& partition,
                                      Offset offset) {
    const auto records = now.records->find(partition);
    if (records == now.records->end()) return nullptr;
    const auto found = records->second->find(offset);
    return found == records->second->end() ? nullptr : &found->second;
}

std::string record_text(const trace::RecordPicture& record, Translator tr) {
    if (record.is_tombstone) return tr("%1: tombstone", record.key);
    return record.key.empty() ? record.value : record.key + '=' + record.value;
}

}  // namespace glasslog::gui
