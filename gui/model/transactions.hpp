#pragma once

// Transactions and the contents of records, as text.

#include "core/trace/snapshot.hpp"
#include "gui/model/language.hpp"

#include <string>

namespace glasslog::gui {

// "open", "committed" or "aborted".
std::string outcome_word(trace::Outcome outcome, Translator tr);

// Kafka's name of the state of a transactional id in plain words: "committing" for PrepareCommit.
std::string transaction_state_text(const std::string& state, Translator tr);

// "orders-0 ✓, orders-1": a partition has the sign when it has its marker.
std::string marked_partitions_text(const trace::TransactionPicture& transaction);

// "epoch 0, PRODUCER_FENCED".
std::string rejection_text(const trace::RejectionPicture& rejection, Translator tr);

// "a=4, b=2", or "empty".
std::string table_text(const trace::TablePicture& table, Translator tr);

// Null if no client has reported the record.
const trace::RecordPicture* record_at(const trace::Snapshot& now,
                                      const trace::PartitionName& partition,
                                      Offset offset);

// "a=4", "4" without a key, "a: tombstone".
std::string record_text(const trace::RecordPicture& record, Translator tr);

}  // namespace glasslog::gui
