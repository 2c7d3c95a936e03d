#include "sim/checkers/zookeeper/zookeeper_checks.hpp"

#include "core/zookeeper_mode/coordination.hpp"
#include "sim/checkers/quorum_checks.hpp"
#include "sim/properties/metadata/acked_topics_kept.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

const std::string of_ensemble = "ensemble-";  // before the name of a theorem of Raft

bool lists(const std::vector<std::string>& names, const std::string& name) {
    return std::ranges::find(names, name) != names.end();
}

// The names under which a violation counts. In ZooKeeper mode the ensemble and the controller do
// the work of the metadata quorum, so a scenario that was written for KRaft checks both.
std::vector<std::string> names_of(const Scenario& scenario, const std::string& promise) {
    const bool is_of_raft = lists(raft_promises(), promise);
    std::vector<std::string> names{is_of_raft ? of_ensemble + promise : promise};
    if (is_of_raft || lists(tree_promises(), promise)) names.emplace_back("ensemble-sound");
    if (!scenario.is_zookeeper_mode || lists(recipe_promises(), promise)) return names;
    if (is_of_raft) names.push_back(promise);
    names.emplace_back("quorum-sound");
    return names;
}

}  // namespace

const std::vector<std::string>& zookeeper_promises() {
    static const std::vector<std::string> names = [] {
        std::vector<std::string> all{"ensemble-sound"};
        for (const std::string& name : raft_promises())
            all.push_back(of_ensemble + name);
        for (const auto* list : {&tree_promises(), &recipe_promises(), &zookeeper_mode_promises()})
            all.insert(all.end(), list->begin(), list->end());
        std::erase_if(all, [](const std::string& name) { return lists(quorum_promises(), name); });
        return all;
    }();
    return names;
}

bool wants_zookeeper_checks(const Scenario& scenario, const Expectations& expectations) {
    const auto is_named = [&](const std::string& name) { return expectations.is_named(name); };
    const bool is_for_quorum =
        is_named("quorum-sound") || std::ranges::any_of(quorum_promises(), is_named);
    return !scenario.ensemble.empty() && (std::ranges::any_of(zookeeper_promises(), is_named) ||
                                          (scenario.is_zookeeper_mode && is_for_quorum));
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
            [this](const std::string& promise, const std::string& text) { report(promise, text); }),
      trees_(
          scenario,
          cluster.world(),
          sessions,
          [this](const std::string& promise) { return is_wanted(promise); },
          [this](const std::string& promise, const std::string& text) { report(promise, text); }) {
    cluster.ensemble().observe(trees_.observers());
}

bool ZooKeeperChecks::is_wanted(const std::string& promise) const {
    return std::ranges::any_of(names_of(scenario_, promise), [this](const std::string& name) {
        return expectations_.is_named(name);
    });
}

void ZooKeeperChecks::report(const std::string& promise, const std::string& text) {
    const std::vector<std::string> names = names_of(scenario_, promise);
    for (const std::string& name : names)
        expectations_.violate(name, name.ends_with("-sound") ? names.front() + ": " + text : text);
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
    if (const auto text = trees_.stale_copy()) report("copies-current", *text);
    const metadata::ImagePtr image =
        scenario_.is_zookeeper_mode ? cluster_.latest_image() : nullptr;
    if (image == nullptr) return;
    if (const auto text = acked_topics_kept(history_, "the ensemble", *image))
        report("acked-topics-kept", *text);
}

}  // namespace glasslog::sim
