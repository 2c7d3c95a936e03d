#pragma once

// Registrar: the driver of a broker's Lifecycle (lifecycle.hpp). Sends registrations and heartbeats
// to the active controller, and notifies the broker when it may serve and when it may stop. On
// reactor 0.

#include "core/base/unique_function.hpp"
#include "core/broker/cluster/controller_channel.hpp"
#include "core/broker/cluster/lifecycle.hpp"
#include "core/protocol/messages/cluster/broker_heartbeat.hpp"
#include "core/protocol/messages/cluster/broker_registration.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

namespace glasslog::broker {

class Registrar {
public:
    // `registration` returns the request, and is called for each attempt.
    Registrar(const runtime::Runtime& runtime,
              ControllerChannel& channel,
              metadata::Service& service,
              protocol::BrokerRegistrationRequest registration,
              LifeTiming timing);

    // Callbacks run after the calls of this class have returned.
    void start(UniqueFunction<void(LifeStage)> entered,
               UniqueFunction<void(protocol::WireError)> failed);

    void logs_ready() { tell(LogsReady{}); }

    // All later heartbeats report this log directory as offline.
    void report_failed(const Uuid& directory);

    // All later heartbeats report these log directories as cordoned.
    void report_cordoned(std::vector<Uuid> directories) { cordoned_ = std::move(directories); }

    void leave() { tell(LeaveAsked{}); }

    void controller_changed() { tell(ControllerFound{}); }

    LifeStage stage() const { return life_.state().stage; }

    const BrokerEpoch& epoch() const { return life_.state().epoch; }

private:
    void tell(const LifeEvent& event);
    void carry_out(LifeEffects effects);
    bool stays_away();
    void register_here();
    void warn_of_duplicate(protocol::WireError error);
    void beat(const Heartbeat& heartbeat);

    const runtime::Runtime& runtime_;
    ControllerChannel& channel_;
    metadata::Service& service_;
    protocol::BrokerRegistrationRequest registration_;
    std::vector<Uuid> offline_directories_;
    std::optional<std::vector<Uuid>> cordoned_;  // unknown until the metadata is loaded
    Lifecycle life_;
    UniqueFunction<void(LifeStage)> entered_;
    UniqueFunction<void(protocol::WireError)> failed_;
    bool has_warned_ = false;
    bool is_decommissioned_ = false;
    runtime::Timer timer_;
    runtime::Gate gate_;
};

// The cause and the remedy, for the operator of a node that cannot register.
std::string registration_failure(protocol::WireError error,
                                 const Config& config,
                                 const Uuid& directory_id);

}  // namespace glasslog::broker
