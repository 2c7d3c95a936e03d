#pragma once

// ProducerProgram: an application that produces numbered records, at a steady rate and at `send`
// steps. After a restart it continues with the next number. It fails if a registry refuses its
// fields.

#include "sim/workloads/workload.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

namespace glasslog::sim {

class ProducerProgram final : public LoadProgram {
public:
    ProducerProgram(const runtime::Runtime& runtime,
                    const client::ClusterConfig& cluster,
                    const LoadSpec& load,
                    History& history);
    ~ProducerProgram() override;

    void start() override;

    // Continues with these settings. For other settings of the client it opens a second one; the
    // first one completes the records that it has accepted.
    void change(const ProduceLoad& work);

    // After finish(), it goes on with further records until one is acknowledged or has a flaw.
    void send_record(const SendStep& step) override;

    // Holds records back for a short time, until the client knows these partitions. Otherwise a key
    // that is sent right after a `grow` step would choose among the old ones.
    void expect_partitions(std::int32_t count) override;

    void finish() override;

    bool is_idle() const override { return outstanding_ == 0 && !is_insisting_; }

private:
    void open_producer();
    void tick();
    void look_for_partitions(std::int32_t count, Instant deadline);
    void hand_over(std::int64_t number, client::NewRecord record);
    void settle(std::int64_t number,
                const Expected<client::RecordPlace, client::ClientError>& place);

    runtime::Runtime runtime_;
    client::ClusterConfig cluster_;
    LoadSpec load_;
    ProduceLoad work_;
    History& history_;
    std::vector<std::unique_ptr<client::Producer>> producers_;  // the last one gets new records
    RegistryClient serializer_;
    std::optional<Instant> next_;  // the time of the next automatic record; empty before the start
    std::int64_t outstanding_ = 0;
    std::uint64_t reported_retries_ = 0;  // counts only those of the last producer
    bool is_finished_ = false;
    bool is_insisting_ = false;        // it got a record after finish()
    std::vector<SendStep> unencoded_;  // they wait until the registry has the schema
    bool is_holding_ = false;
    std::vector<std::pair<std::int64_t, client::NewRecord>> held_;  // with their numbers
    runtime::Timer timer_;
    runtime::Timer hold_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
