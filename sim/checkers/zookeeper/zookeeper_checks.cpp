#include "sim/checkers/zookeeper/zookeeper_checks.hpp"

#include "core/base/check.hpp"
#include "core/zookeeper_mode/coordination.hpp"
#include "sim/properties/controller.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

// In ZooKeeper mode the ensemble and the controller do the work of the metadata quorum, so a
// scenario that was written for KRaft checks both.
bool counts_for_quorum(const Scenario& scenario, const Property& property) {
    return scenario.is_zookeeper_mode && property.part_of == &property::ensemble_sound;
}

// A violation that the scenario does not name must not hide a later one that it names. The set
// begins with a property that no check reports, because an empty set would watch all.
PropertySet watched_in(const Scenario& scenario, const Expectations& expectations) {
    PropertySet watched{&property::ensemble_sound};
    for (const Property* const one : zookeeper_subject.properties) {
        const bool is_watched =
            expectations.is_named(*one) ||
            (one->part_of != nullptr && expectations.is_named(*one->part_of)) ||
            (counts_for_quorum(scenario, *one) && expectations.is_named(property::quorum_sound));
        if (is_watched) watched.watch(*one);
    }
    return watched;
}

}  // namespace

bool wants_zookeeper_checks(const Scenario& scenario, const Expectations& expectations) {
    if (scenario.ensemble.empty()) return false;
    return expectations.names_any(zookeeper_subject) ||
           expectations.names_any(zookeeper_mode_subject) ||
           (scenario.is_zookeeper_mode && expectations.names_any(quorum_subject));
}

ZooKeeperChecks::ZooKeeperChecks(const Scenario& scenario,
                                 ScenarioCluster& cluster,
                                 History& history,
                                 const EnsembleHistory& sessions,
                                 Expectations& expectations)
    : scenario_(scenario),
      cluster_(cluster),
      history_(history),
      expectations_(expectations),
      report_([this](const Property& one, const Evidence& evidence) { report(one, evidence); }),
      raft_(cluster.world(),
            {.voters = scenario.ensemble,
             .folder = ensemble_log_folder,
             .state_of =
                 [this](NodeId node) {
                     const zookeeper::Server* const server = cluster_.ensemble().server(node);
                     return server == nullptr || server->log() == nullptr ? nullptr
                                                                          : &server->log()->state();
                 },
             .on_look = {}},
            Reporter([this](const Property& one, const Evidence& evidence) {
                report_raft(one, evidence);
            })),
      trees_(scenario, cluster.world(), sessions, watched_in(scenario, expectations), report_) {
    cluster.ensemble().observe(trees_.observers());
}

void ZooKeeperChecks::report(const Property& property, const Evidence& evidence) {
    expectations_.report(property, evidence);
    if (counts_for_quorum(scenario_, property))
        expectations_.count_as(property::quorum_sound, property, evidence);
}

// The ensemble has its own name for each property of Raft.
void ZooKeeperChecks::report_raft(const Property& property, const Evidence& evidence) {
    const auto own = std::ranges::find(property::zookeeper_list, &property, &Property::original);
    CHECK(own != std::end(property::zookeeper_list), "{}", property.name);
    report(**own, evidence);
    if (scenario_.is_zookeeper_mode) expectations_.count_as(property, property, evidence);
}

void ZooKeeperChecks::see(NodeId node, const trace::AnyKind& kind) {
    if (cluster_.ensemble().has_server(node)) raft_.see(node, kind);
    trees_.see(node, kind);
    const auto* const mode =
        kind.is<trace::kinds::TokenChecked>() ? cluster_.zookeeper_mode(node) : nullptr;
    if (mode != nullptr) trees_.mode().see_broker_epoch(node, mode->epoch());
}

void ZooKeeperChecks::conclude() {
    raft_.conclude();
    report_(property::copies_current, trees_.stale_copy());
    const metadata::ImagePtr image =
        scenario_.is_zookeeper_mode ? cluster_.latest_image() : nullptr;
    if (image == nullptr) return;
    report_(property::acked_topics_kept, acked_topics_kept(history_, "the ensemble", *image));
}

}  // namespace glasslog::sim
