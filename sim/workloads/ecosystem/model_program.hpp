#pragma once

// ModelProgram: what the models of a connector, a job and a registry share. They use the real
// client, one record at a time.

#include "sim/workloads/workload.hpp"

#include <map>
#include <optional>
#include <string>

namespace glasslog::sim {

// A record whose key and value are texts.
struct TextRecord {
    std::string key;
    std::string value;
    std::optional<PartitionIndex> partition = {};  // empty: the key decides
};

class ModelProgram : public LoadProgram {
public:
    // partition_count: of the topic that the load reads.
    ModelProgram(const runtime::Runtime& runtime,
                 const client::ClusterConfig& cluster,
                 const LoadSpec& load,
                 std::int32_t partition_count,
                 History& history);

    bool is_idle() const override { return !is_writing_; }

protected:
    // `done` is called when the record is acknowledged. If that fails, the process ends.
    void write(const std::string& topic, const TextRecord& text, UniqueFunction<void()> done);

    // Calls see() for the records of the topic from `start` on, and caught_up() at its end.
    // `positions` has the partitions that begin elsewhere.
    void read(const std::string& topic,
              client::StartAt start,
              const std::map<PartitionIndex, Offset>& positions = {});

    // Reads the topic's further partitions, too, up to this number.
    void read_partitions(std::int32_t count);

    // Continues after see() or caught_up().
    void read_next();

    virtual void see(const TextRecord& record, Offset offset) = 0;
    virtual void caught_up() = 0;

    runtime::Runtime runtime_;
    LoadSpec load_;
    History& history_;
    client::Consumer consumer_;

private:
    bool is_at_end() const;

    client::Producer producer_;
    std::string input_;  // empty before read()
    std::int32_t partition_count_;
    bool is_writing_ = false;
    runtime::Timer retry_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
