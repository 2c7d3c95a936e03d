#include "core/broker/start_watch.hpp"

#include "core/broker/config/node_options.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/controllers.hpp"
#include "core/config/settings/zookeeper_mode.hpp"
#include "core/raft/driver/inquiry_text.hpp"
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

// "3 at HOST:PORT", or only the id if the address is unknown.
std::string node_text(const Config& config,
                      NodeId id,
                      const std::vector<raft::Endpoint>& endpoints) {
    const auto at =
        std::ranges::find(endpoints, config.quorum.listener_name, &raft::Endpoint::name);
    if (at == endpoints.end()) return fmt::format("{}", id);
    return fmt::format("{} at {}", id, runtime::Endpoint{at->host, at->port}.text());
}

// A voter of a dynamic quorum finds the others by its metadata log, not by a setting (KIP-853).
std::string election_text(const Config& config, const raft::State* quorum) {
    const bool is_static = !config.quorum.voters.empty();
    if (is_static || quorum == nullptr || !quorum->is_voter()) {
        return fmt::format(
            "the election of a controller; start a majority of the controllers, or correct {}",
            setting_text(config,
                         is_static ? settings::controller_quorum_voters.key
                                   : settings::controller_quorum_bootstrap_servers.key));
    }
    std::vector<std::string> voters;
    for (const raft::Voter& voter : quorum->voters().all())
        voters.push_back(node_text(config, voter.voter_id, voter.endpoints));
    return fmt::format(
        "the election of a controller; start a majority of the controllers {}; these addresses are "
        "from storage format --initial-controllers, or from their advertised.listeners",
        fmt::join(voters, ", "));
}

std::string controller_text(const Config& config, const raft::State* quorum) {
    if (quorum != nullptr && quorum->inquiry && quorum->inquiry->has_found_cluster())
        return raft::inquiry_text(*quorum->inquiry, config.quorum.listener_name);
    if (quorum == nullptr || quorum->leader == no_node) return election_text(config, quorum);
    const std::string leader = node_text(config, quorum->leader, quorum->leader_endpoints);
    if (quorum->has_live_leader())
        return fmt::format("controller {} to register and unfence this broker", leader);
    if (quorum->is_voter()) return election_text(config, quorum);
    return fmt::format(
        "controller {}, the last known leader; if it runs, but this machine cannot reach that "
        "address, correct {} of that controller; otherwise this node waits for {}",
        leader,
        config.quorum.voters.empty() ? settings::advertised_listeners.key
                                     : settings::controller_quorum_voters.key,
        election_text(config, quorum));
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
                               setting_text(config, settings::zookeeper_connect.key));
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
                setting_text(config, settings::zookeeper_connect.key));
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
    if (!config_.roles.is_broker && quorum != nullptr && quorum->has_live_leader()) return end();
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
