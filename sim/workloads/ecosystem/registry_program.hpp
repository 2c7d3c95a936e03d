#pragma once

// RegistryProgram: the model of a schema registry. It keeps its schemas in a topic, which it reads
// at each start, and then answers one request after the other (registry_client.hpp).

#include "sim/workloads/ecosystem/model_program.hpp"
#include "sim/workloads/ecosystem/registry_client.hpp"

#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace glasslog::sim {

// Runs a RegistryLoad. A record has the topic of a schema as key, and "#1 id,price" as value.
// All are in the first partition, whose order gives them their ids.
class RegistryProgram final : public ModelProgram {
public:
    using ModelProgram::ModelProgram;

    void start() override { read(load_.topic, client::Earliest{}); }

    void finish() override { is_finished_ = true; }

private:
    struct Version {
        std::string topic;
        Schema schema;
    };

    void see(const TextRecord& record, Offset offset) override;
    void caught_up() override;
    void accept();
    void answer(const std::string& request);
    void add(const Version& next);
    void reply(const std::string& text);

    std::vector<Version> versions_;  // by id, which counts from 1
    bool is_finished_ = false;
    std::unique_ptr<runtime::Listener> listener_;
    std::optional<Exchange> exchange_;
    runtime::Timer timeout_;
    runtime::Gate serving_;
};

}  // namespace glasslog::sim
