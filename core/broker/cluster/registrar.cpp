#include "core/broker/cluster/registrar.hpp"

#include "core/base/overloaded.hpp"
#include "core/broker/config/node_options.hpp"
#include "core/metadata/image/directories.hpp"
#include "core/metadata/image/features.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::broker {

Registrar::Registrar(const runtime::Runtime& runtime,
                     ControllerChannel& channel,
                     metadata::Service& service,
                     protocol::BrokerRegistrationRequest registration,
                     LifeTiming timing)
    : runtime_(runtime),
      channel_(channel),
      service_(service),
      registration_(std::move(registration)),
      life_(timing) {}

void Registrar::start(UniqueFunction<void(LifeStage)> entered,
                      UniqueFunction<void(protocol::WireError)> failed) {
    entered_ = std::move(entered);
    failed_ = std::move(failed);
    tell(LifeBegins{});
}

void Registrar::report_failed(const Uuid& directory) {
    offline_directories_.push_back(directory);
    tell(DirectoryLost{});
}

void Registrar::tell(const LifeEvent& event) {
    carry_out(life_.step(runtime_.clock.now(), event));
}

void Registrar::carry_out(LifeEffects effects) {
    if (effects.wake_at && *effects.wake_at != Instant::never()) {
        timer_ = runtime_.executor.at(*effects.wake_at, gate_.wrap([this] { tell(LifeTick{}); }));
    }
    if (effects.failed) {
        runtime_.executor.post(
            gate_.wrap([this, error = effects.failed->error] { failed_(error); }));
        return;
    }
    if (effects.entered) {
        runtime_.executor.post(gate_.wrap([this, stage = *effects.entered] { entered_(stage); }));
    }
    std::visit(overloaded{[](std::monostate) {},
                          [this](Register) { register_here(); },
                          [this](const Heartbeat& heartbeat) { beat(heartbeat); }},
               effects.ask);
}

// A running broker normally replaces a lost registration, which would undo its decommissioning.
bool Registrar::stays_away() {
    const bool is_leaving =
        stage() == LifeStage::running &&
        metadata::is_cordoned_by_setting(*service_.image(), registration_.broker_id);
    if (!std::exchange(is_decommissioned_, is_leaving) && is_leaving)
        trace::log(runtime_.trace,
                   trace::LogLevel::info,
                   "broker",
                   "this broker has been decommissioned, and serves no partitions any more");
    return is_leaving;
}

void Registrar::register_here() {
    if (stays_away())
        return runtime_.executor.post(gate_.wrap([this] { tell(ControllerSilent{}); }));
    using Response = protocol::BrokerRegistrationResponse;
    channel_.ask(registration_, gate_.wrap([this](Expected<Response, std::string> got) {
        if (!got || got->error_code == protocol::WireError::not_controller) {
            return tell(ControllerSilent{});
        }
        warn_of_duplicate(got->error_code);
        tell(RegistrationAnswer{got->error_code, got->broker_epoch});
    }));
}

void Registrar::warn_of_duplicate(protocol::WireError error) {
    if (error != protocol::WireError::duplicate_broker_registration) return;
    if (std::exchange(has_warned_, true)) return;
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "broker",
               fmt::format("the controller rejected the registration: another broker with node.id "
                           "{} is running, or stopped a moment ago; retrying",
                           registration_.broker_id));
}

void Registrar::beat(const Heartbeat& heartbeat) {
    using Response = protocol::BrokerHeartbeatResponse;
    protocol::BrokerHeartbeatRequest request;
    request.broker_id = registration_.broker_id;
    request.broker_epoch = heartbeat.epoch;
    request.current_metadata_offset = service_.image()->offset;
    request.offline_log_dirs = offline_directories_;
    const metadata::ImagePtr image = service_.image();
    const metadata::Broker* const self = image->find_broker(request.broker_id);
    if (self != nullptr && cordoned_ != self->cordoned_directories.value_or(std::vector<Uuid>()) &&
        metadata::finalized_level(*image, metadata::metadata_version) >= metadata::cordons_since)
        request.cordoned_log_dirs = cordoned_;
    request.want_fence = heartbeat.wants_fence;
    request.want_shut_down = heartbeat.wants_shut_down;
    channel_.ask(std::move(request), gate_.wrap([this](Expected<Response, std::string> got) {
        if (!got || got->error_code == protocol::WireError::not_controller) {
            return tell(ControllerSilent{});
        }
        tell(HeartbeatAnswer{got->error_code,
                             got->is_caught_up,
                             got->is_fenced,
                             got->should_shut_down});
    }));
}

std::string registration_failure(protocol::WireError error,
                                 const Config& config,
                                 const Uuid& directory_id) {
    if (error == protocol::WireError::duplicate_broker_registration) {
        return fmt::format(
            "another broker with node.id {} is running; stop one of the two, or format an "
            "empty directory with another node.id",
            config.node_id);
    }
    if (error == protocol::WireError::invalid_registration) {
        return fmt::format(
            "the controller rejected the registration, probably because another broker has a "
            "copy of this directory (directory.id {}); unregister that broker with "
            "glasslog decommission, or format an empty directory for this one",
            directory_id);
    }
    if (error == protocol::WireError::inconsistent_cluster_id) {
        return "the controller belongs to another cluster; correct the address of the "
               "controllers, or format an empty directory with their cluster id";
    }
    if (error == protocol::WireError::unsupported_version) {
        return "the cluster has finalized a feature level that this release does not support; "
               "start this node with a newer release (kafka-features describe lists the "
               "levels)";
    }
    if (error != protocol::WireError::request_timed_out) {
        return fmt::format("the controller rejected the registration of this broker: {}",
                           protocol::name(error));
    }
    if (!is_part_of_cluster(config)) {
        return "timed out, probably because this node is not the only voter of its metadata "
               "log; start it with the configuration file of its cluster, or restore its "
               "meta.properties";
    }
    return "timed out registering this broker with the active controller; check that a "
           "majority of the controllers is running, and that "
           "controller.quorum.bootstrap.servers is correct";
}

}  // namespace glasslog::broker
