#pragma once

// Transactions and the contents of records, as text.

#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/model/text/language.hpp"

#include <map>
#include <set>
#include <string>

namespace glasslog::gui {

class Run;

// The last request for a transactional id that its coordinator has rejected.
struct RejectedRequest {
    NodeId client = no_node;  // if the trace does not have the request
    std::int16_t api_key = -1;
    bool is_past = false;  // the state of the transaction has changed since
};

// What transactions mean for clients. A snapshot does not have it, only the events before it.
struct TransactionEffects {
    std::map<NodeId, std::int64_t> aborted_reads;     // records, by consumer
    std::map<std::string, RejectedRequest> rejected;  // by transactional id
    std::set<NodeId> fenced;                          // producers
};

// `now` is the snapshot of the run at `time`. Aborted reads are left out if the run has too many
// reads or transactional batches to count them.
TransactionEffects transaction_effects(const Run& run, const trace::Snapshot& now, Instant time);

// Returns "open", "committed" or "aborted".
std::string outcome_word(trace::Outcome outcome, Translator tr);

// Returns the state of a transactional id in plain words, such as "committing" for PrepareCommit.
std::string transaction_state_text(const trace::Word<trace::TransactionPhase>& state,
                                   Translator tr);

// "orders-0 ✓, orders-1": a partition has the sign when it has its marker.
std::string marked_partitions_text(const trace::TransactionPicture& transaction);

// Returns a text such as "epoch 0, PRODUCER_FENCED".
std::string rejection_text(const trace::RejectionPicture& rejection, Translator tr);

// Returns a text such as "a=4, b=2", or "empty".
std::string table_text(const trace::TablePicture& table, Translator tr);

// Null if no client has reported the record.
const trace::RecordPicture* record_at(const trace::Snapshot& now,
                                      const trace::PartitionName& partition,
                                      Offset offset);

// Returns a text such as "a=4", "a: tombstone", or "4" for a record without a key.
std::string record_text(const trace::RecordPicture& record, Translator tr);

}  // namespace glasslog::gui
