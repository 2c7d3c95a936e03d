#include "core/broker/start_watch.hpp"

#include "core/broker/config/node_options.hpp"
#include "core/trace/log.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::broker {
namespace {

std::string setting_text(const Config& config, const std::string& key) {
    const auto found = config.properties.find(key);
    return fmt::format("{}={}", key, found == config.properties.end() ? "" : found->second);
}

std::string controller_text(const Config& config, const raft::State* quorum) {
    if (quorum == nullptr || quorum->leader == no_node) {
        const bool has_voters = !config.quorum.voters.empty();
        return fmt::format(
            "the election of a controller; start a majority of the controllers, or correct {}",
            setting_text(
                config,
                has_voters ? "controller.quorum.voters" : "controller.quorum.bootstrap.servers"));
    }
    const auto& endpoints = quorum->leader_endpoints;
    const auto at =
        std::ranges::find(endpoints, config.quorum.listener_name, &raft::Endpoint::name);
    if (at == endpoints.end() || quorum->leader == config.node_id)
        return fmt::format("controller {} to register and unfence this broker", quorum->leader);
    return fmt::format(
        "controller {} at {} to register and unfence this broker; if this machine cannot reach "
        "that address, correct {} of that controller",
        quorum->leader,
        runtime::Endpoint{at->host, at->port}.text(),
        config.quorum.voters.empty() ? "advertised.listeners" : "controller.quorum.voters");
}

std::string update_metadata_text(const Config& config) {
    const auto name_of = [](const ListenerAddress& listener) { return listener.bind.name; };
    const auto own = std::ranges::find(config.listeners, config.replication_listener, name_of);
    CHECK(own != config.listeners.end());
    return fmt::format(
        "the controller to connect to this broker at {}, which listens on {}; correct "
        "advertised.listeners or listeners",
        own->advertised.text(),
        own->bind.endpoint.text());
}

// Continues "waiting for". quorum: null before the metadata log is open.
std::string waiting_text(StartStep step, const Config& config, const raft::State* quorum) {
    switch (step) {
        case StartStep::zookeeper:
            return fmt::format("ZooKeeper; start a majority of its servers, or correct {}",
                               setting_text(config, "zookeeper.connect"));
        case StartStep::logs:
            return fmt::format(
                "the logs in {} (log.dirs) to be read, which takes longer after a crash",
                fmt::join(log_directories(config), ","));
        case StartStep::controller:
            return controller_text(config, quorum);
        case StartStep::zookeeper_id:
            return fmt::format(
                "the registration of broker.id {} at {}; if no other broker has this id, the "
                "session of its former process has to expire first",
                config.node_id,
                setting_text(config, "zookeeper.connect"));
        case StartStep::update_metadata:
            return update_metadata_text(config);
    }
    UNREACHABLE();
}

}  // namespace

void StartWatch::enter(StartStep step) {
    step_ = step;
    if (began_ || has_ended_) return;
    began_ = runtime_.clock.now();
    timer_ = runtime_.executor.at(*began_ + first_report, [this] { report(); });
}

void StartWatch::end() {
    has_ended_ = true;
    timer_.cancel();
}

void StartWatch::report() {
    const raft::State* const quorum = service_ == nullptr ? nullptr : &service_->log().state();
    if (!config_.roles.is_broker && quorum != nullptr && quorum->leader != no_node) return end();
    const Instant now = runtime_.clock.now();
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "broker",
               fmt::format("not serving after {} s: waiting for {}",
                           (now - *began_).milliseconds() / 1'000,
                           waiting_text(step_, config_, quorum)));
    timer_ = runtime_.executor.at(now + report_interval, [this] { report(); });
}

}  // namespace glasslog::broker
