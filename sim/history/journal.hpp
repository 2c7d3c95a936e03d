#pragma once

// Journal: what the loads of a run have sent and received, in the order of time. A part of the
// History. It is only written if the run needs a Jepsen history (history_check.hpp).

#include "core/base/unique_function.hpp"
#include "core/client/cluster_view.hpp"

#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::sim {

struct JournalEntry {
    enum class What : std::uint8_t {
        started,            // a consumer or a transactional client has a new process
        sent,               // the record was passed to the producer
        answered,           // its outcome in the History is final
        transaction_ended,  // by a commit or an abort
        polled,
    };

    What what = What::started;
    std::string client;
    std::string producer;  // the load that has sent the record
    std::int64_t number = 0;
    client::TopicPartition partition;  // `sent` has only the topic
    Offset offset;
    Instant time;
};

class Journal {
public:
    // Entries before this call are dropped.
    void begin(UniqueFunction<Instant()> now) { now_ = std::move(now); }

    bool has_begun() const { return static_cast<bool>(now_); }

    void add(JournalEntry entry) {
        if (!now_) return;
        entry.time = now_();
        entries_.push_back(std::move(entry));
    }

    const std::vector<JournalEntry>& entries() const { return entries_; }

private:
    UniqueFunction<Instant()> now_;
    std::vector<JournalEntry> entries_;
};

}  // namespace glasslog::sim
