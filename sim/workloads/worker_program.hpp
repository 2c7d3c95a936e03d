#pragma once

// WorkerProgram: the simulated application of a WorkerLoad.

#include "core/client/admin/admin.hpp"
#include "core/client/share/share_consumer.hpp"
#include "core/trace/kinds/group.hpp"
#include "sim/language/scenario.hpp"
#include "sim/workloads/ecosystem/registry_client.hpp"
#include "sim/workloads/load_program.hpp"

#include <deque>

namespace glasslog::sim {

class WorkerProgram final : public LoadProgram {
public:
    // The load must be a WorkerLoad.
    WorkerProgram(const runtime::Runtime& runtime,
                  const client::ClusterConfig& cluster,
                  const LoadSpec& load);

    void start() override;
    bool leave(UniqueFunction<void()> done) override;

    void speed_up() override { load_.work = Duration(); }

private:
    void poll();
    void decode();
    void work_on_next();
    void renew();
    void acknowledge(const client::SharedRecord& shared);
    void report(const client::SharedRecord& shared, trace::WorkStep what) const;

    runtime::Runtime runtime_;
    WorkerLoad load_;
    client::Admin admin_;
    client::ShareConsumer consumer_;
    RegistryClient deserializer_;
    std::deque<client::SharedRecord> unfinished_;
    std::int64_t finished_count_ = 0;
    UniqueFunction<void()> leaving_;
    runtime::Timer timer_;
    runtime::Timer renew_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
