#pragma once

// HogProgram: a broken client that uses up the connections and the request memory of one broker
// after the other. It never logs in, and never completes a request.

#include "core/runtime/gate.hpp"
#include "sim/language/loads.hpp"
#include "sim/workloads/layers.hpp"
#include "sim/workloads/load_program.hpp"

#include <vector>

namespace glasslog::sim {

class HogProgram final : public LoadProgram {
public:
    HogProgram(const runtime::Runtime& runtime,
               std::vector<runtime::Endpoint> brokers,
               const HogLoad& load);
    ~HogProgram() override;

    void start() override;
    void finish() override;

private:
    void begin_round();
    void end_round();
    void hold(ConnectionPtr connection);

    runtime::Runtime runtime_;
    std::vector<runtime::Endpoint> brokers_;
    HogLoad load_;
    Bytes unfinished_request_;
    std::vector<ConnectionPtr> connections_;
    std::int64_t round_ = 0;  // a connection that an earlier one has asked for is dropped
    bool is_finished_ = false;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::sim
