#pragma once

// FetchJoin reads the partitions of each Fetch request, in order, up to max_bytes in total, and
// returns one result for each partition. FetchWaits waits for min_bytes.

#include "core/base/unique_function.hpp"
#include "core/replication/replica.hpp"
#include "core/replication/requests.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <map>
#include <memory>
#include <vector>

namespace glasslog::replication {

class RemoteReads;

class FetchJoin {
public:
    // `find` returns the replica of a partition, or nullptr. `missing` returns the error for a
    // partition without a replica.
    struct Replicas {
        UniqueFunction<Replica*(const PartitionId&)> find;
        UniqueFunction<WireError(const PartitionId&)> missing;
    };

    FetchJoin(const runtime::Runtime& runtime, Replicas replicas, RemoteReads& remote);

    void start(FetchRequest request, Answer<std::vector<ReadResult>> done);

private:
    using Ticket = Strong<struct FetchTicketTag, std::uint64_t>;

    struct Job {
        FetchRequest request;
        Answer<std::vector<ReadResult>> done;
        std::vector<ReadResult> results;
        std::uint64_t bytes = 0;
        bool is_in_call = true;
        std::optional<Instant> store_deadline;  // for all its reads from the store together
        Offset resume_at = no_offset;           // the current partition has no records below it

        void add(ReadResult result) {
            bytes += result.records.size();
            resume_at = no_offset;
            results.push_back(std::move(result));
        }
    };

    void read_on(Ticket ticket);
    bool read_next(Ticket ticket, Job& job);
    bool read_log(Ticket ticket, Job& job, Replica& replica, const FetchReply& reply);
    void read_disk(Ticket ticket,
                   Replica& replica,
                   const storage::ReadRequest& request,
                   ReadResult result);
    void read_store(Ticket ticket,
                    const Replica& replica,
                    const storage::ReadRequest& request,
                    ReadResult result);
    bool has_moved_to_store(const Job& job, Offset offset);
    void answer(Ticket ticket);
    Job* find(Ticket ticket);

    const runtime::Runtime& runtime_;
    Replicas replicas_;
    RemoteReads& remote_;
    std::uint64_t last_ticket_ = 0;
    std::map<Ticket, std::unique_ptr<Job>> jobs_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
