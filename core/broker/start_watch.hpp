#pragma once

// StartWatch: while a node does not serve, logs what it waits for, with the address and the setting
// that an operator has to check. On reactor 0.

#include "core/broker/config/config.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/runtime/runtime.hpp"

#include <optional>
#include <string>

namespace glasslog::broker {

// What a starting node waits for.
enum class StartStep : std::uint8_t {
    zookeeper,       // a session, and the first reads
    logs,            // the data directories, the metadata log or the partitions are read
    controller,      // the active controller accepts the node; with a controller only: is elected
    zookeeper_id,    // the znode of the broker's id is free
    update_metadata  // the controller of ZooKeeper mode reaches the broker
};

class StartWatch {
public:
    static constexpr Duration first_report = Duration::seconds(5);
    static constexpr Duration report_interval = Duration::seconds(30);

    // `config` must outlive the watch.
    StartWatch(const runtime::Runtime& runtime, const Config& config)
        : runtime_(runtime), config_(config) {}

    // The first call starts the time.
    void enter(StartStep step);

    // `service` must outlive the watch, or its end().
    void set_metadata(metadata::Service& service) { service_ = &service; }

    // The node serves, or stops. Later calls have no effect.
    void end();

private:
    void report();

    const runtime::Runtime& runtime_;
    const Config& config_;
    metadata::Service* service_ = nullptr;
    std::optional<Instant> began_;
    StartStep step_ = StartStep::logs;
    bool has_ended_ = false;
    runtime::Timer timer_;
};

}  // namespace glasslog::broker
