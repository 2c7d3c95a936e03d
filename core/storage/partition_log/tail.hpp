#pragma once

// Tail keeps the newest batches of a log in memory, so that readers at its end need no disk.

#include "core/storage/partition_log/partition_log.hpp"

#include <deque>
#include <memory>
#include <optional>

namespace glasslog::storage {

class Tail {
public:
    explicit Tail(std::shared_ptr<TailBudget> budget) : budget_(std::move(budget)) {}

    Tail(const Tail&) = delete;
    Tail& operator=(const Tail&) = delete;

    ~Tail() { budget_->used_bytes -= kept_bytes_; }

    // Drops the oldest batches until the limits of `config` and the budget hold.
    void append(const AppendRequest& request, const LogConfig& config);
    void drop_from(Offset end);
    void drop_below(Offset start);

    // Returns nothing if the first batch of the request is not in memory.
    std::optional<ReadResult> read(const ReadRequest& request) const;

private:
    struct Batch {
        Offset base;
        Offset last;
        Bytes header;  // empty if `bytes` begins with it
        Bytes bytes;
        std::size_t kept_bytes = 0;
    };

    void release(const Batch& batch);

    std::shared_ptr<TailBudget> budget_;
    std::deque<Batch> batches_;
    std::size_t kept_bytes_ = 0;
};

}  // namespace glasslog::storage
