// Draws the servers, their release, their network and disks, and their security.

#include "core/metadata/image/features.hpp"
#include "core/metadata/image/releases.hpp"
#include "sim/fuzz/stages.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

std::vector<std::string> numbered_names(char letter, std::size_t count) {
    std::vector<std::string> names;
    for (std::size_t number = 1; number <= count; ++number)
        names.push_back(fmt::format("{}{}", letter, number));
    return names;
}

std::size_t draw_broker_count(const Plan& plan, Dice& dice) {
    std::size_t count = dice.pick<std::size_t>({1, 1, 1, 2});
    if (plan.has(Feature::replication)) count = dice.pick<std::size_t>({2, 2, 2, 3, 3, 3, 3, 3});
    if (plan.has(Feature::replication) && dice.percent(6))
        count = dice.pick<std::size_t>({4, 4, 4, 5, 7});
    const bool needs_room = plan.has(Feature::reassignment) && (count == 1 || dice.percent(35));
    return count + (needs_room ? 1 : 0);
}

std::size_t draw_voter_count(bool needs_several, Dice& dice) {
    if (!needs_several && dice.percent(70)) return 1;
    return dice.percent(85) ? 3 : dice.pick<std::size_t>({2, 4, 5});
}

void draw_controllers(const Plan& plan, Dice& dice, Scenario& scenario) {
    const bool needs_format = plan.has_any({Feature::security,
                                            Feature::voters,
                                            Feature::upgrades,
                                            Feature::broker_changes,
                                            Feature::combined_nodes});
    if (scenario.brokers.size() == 1 && !needs_format && dice.percent(30)) return;
    const std::size_t count =
        draw_voter_count(plan.has(Feature::voters) || plan.subject == Feature::snapshots, dice);
    scenario.is_quorum_static = !plan.has(Feature::voters) && dice.percent(15);
    scenario.controllers = numbered_names('c', count);
    if (!plan.has(Feature::combined_nodes)) return;
    const bool are_brokers_enough = scenario.brokers.size() > 1 || !plan.has(Feature::voters);
    scenario.is_combined = are_brokers_enough && dice.percent(70);
    if (scenario.is_combined) scenario.controllers = scenario.brokers;
    if (!scenario.is_combined) scenario.controllers.front() = scenario.brokers.front();
}

// An upgrade leads to the default release, so it must begin below that.
std::string draw_release(const Plan& plan, Dice& dice) {
    const bool is_upgraded = plan.has(Feature::upgrades);
    if (!is_upgraded && plan.has(Feature::share_groups) && dice.percent(40))
        return std::string(metadata::releases().back().name);
    if (!is_upgraded && !dice.percent(plan.has(Feature::transactions) ? 35 : 20)) return {};
    std::int16_t oldest = 0;
    for (const Feature feature : plan.features) {
        if (const std::string_view since = kind_of(feature).since; !since.empty())
            oldest = std::max(oldest, metadata::find_release(since)->level);
    }
    std::vector<std::string> names;
    for (const metadata::Release& release : metadata::releases()) {
        const bool is_too_new = is_upgraded && release.level >= metadata::default_metadata_version;
        if (release.level >= oldest && !is_too_new) names.emplace_back(release.name);
    }
    return dice.pick(names);
}

// Even the slowest of these operations leaves time for many rounds within a timeout. Slow ones are
// frequent, because a fault then has a better chance to strike while something is half done.
Latency draw_latency(const Plan& plan, std::int64_t low_us, Dice& dice) {
    const std::int64_t limit_us = plan.patience.nanoseconds() / 1'000 / 100;
    const std::int64_t most_us = std::min(limit_us, 100 * low_us);
    const std::int64_t high_us =
        dice.magnitude(dice.percent(50) ? most_us / 3 : 2 * low_us, most_us);
    return {Duration::microseconds(low_us),
            Duration::microseconds(high_us),
            dice.percent(70) ? Shape::exponential : Shape::uniform};
}

void draw_hardware(const Plan& plan, Dice& dice, Scenario& scenario) {
    scenario.latency = draw_latency(plan, 100, dice);
    scenario.disk.sync = draw_latency(plan, 500, dice);
    if (dice.percent(25)) scenario.disk.append = draw_latency(plan, 20, dice);
    if (dice.percent(25)) scenario.disk.read = draw_latency(plan, 20, dice);
    const std::vector<CrashModel> models = all_crash_models();
    // Only the loss of single sectors leaves a batch with a hole in its middle.
    scenario.crash_model = dice.percent(30)
                               ? CrashModel{Unsynced::subset_lost, Unsynced::mixed, 512}
                               : dice.pick(models);
}

// Allows everything to everybody, so that only the ACLs of steps and faults deny anything.
std::vector<protocol::Acl> open_acls() {
    using enum protocol::ResourceType;
    std::vector<protocol::Acl> acls;
    for (const protocol::ResourceType type : {topic, group, cluster, transactional_id}) {
        const std::string_view name = type == cluster ? protocol::cluster_resource : "*";
        acls.push_back({.type = type, .resource = std::string(name), .principal = "User:*"});
    }
    return acls;
}

// Simulated ZooKeeper mode has no SCRAM.
bool draw_plain(const Scenario& scenario, std::size_t percent, Dice& dice) {
    return scenario.security.has_sasl && (scenario.is_zookeeper_mode || dice.percent(percent));
}

// Adds a consumer that must never get a record, because of its password or of an ACL.
void add_intruder(Dice& dice, Scenario& scenario) {
    SecuritySpec& spec = scenario.security;
    const bool has_wrong_password = spec.has_sasl && (!spec.has_acls || dice.percent(40));
    if (!has_wrong_password && (!spec.has_acls || spec.allows_without_acl)) return;
    const std::string topic = dice.pick(scenario.topics).name;
    scenario.loads.push_back({.client = "intruder", .topic = topic, .work = ConsumeLoad{}});
    spec.passwords["eve"] = "eve-secret";
    spec.logins["intruder"] = {"eve",
                               draw_plain(scenario, 50, dice),
                               has_wrong_password ? "guess" : ""};
    if (has_wrong_password) return;
    const bool is_prefix = dice.percent(50);
    spec.acls.push_back(
        {.pattern = is_prefix ? protocol::PatternType::prefixed : protocol::PatternType::literal,
         .resource = is_prefix ? topic.substr(0, 1) : topic,
         .principal = "User:eve",
         .operation = dice.pick({protocol::AclOperation::read, protocol::AclOperation::all}),
         .permission = protocol::Permission::deny});
}

}  // namespace

void draw_cluster(const Plan& plan, Dice& dice, Scenario& scenario) {
    draw_hardware(plan, dice, scenario);
    scenario.is_zookeeper_mode = plan.has(Feature::zookeeper_mode);
    if (scenario.is_zookeeper_mode || !plan.has_brokers)
        scenario.ensemble = numbered_names('z', draw_voter_count(!plan.has_brokers, dice));
    if (!plan.has_brokers) return;
    scenario.brokers = numbered_names('b', draw_broker_count(plan, dice));
    scenario.reactors = dice.pick({1, 1, 1, 2, 2, 3});
    if (plan.has(Feature::directories)) scenario.directories = dice.pick({2, 2, 3});
    if (!scenario.is_zookeeper_mode) draw_controllers(plan, dice, scenario);
    if (!scenario.controllers.empty()) scenario.release = draw_release(plan, dice);
    if (scenario.brokers.size() > 3 && !scenario.is_combined && dice.percent(20))
        scenario.late_brokers = {scenario.brokers.back()};
    if (plan.has(Feature::old_clients) && dice.percent(60))
        scenario.client_versions = dice.percent(30) ? random_versions : dice.pick(client_releases);
}

void draw_security(const Plan& plan, Dice& dice, Scenario& scenario) {
    if (!plan.has(Feature::security)) return;
    SecuritySpec& spec = scenario.security;
    spec.is_given = true;
    spec.has_sasl = dice.percent(75);
    spec.has_tls = !spec.has_sasl || dice.percent(40);
    spec.has_acls = !scenario.is_zookeeper_mode && dice.percent(75);
    spec.allows_without_acl = spec.has_acls && dice.percent(20);
    if (spec.has_sasl && dice.percent(40)) spec.session_max = plan.draw_timeout(dice) * 2;
    if (spec.has_acls && !spec.allows_without_acl) spec.acls = open_acls();
    spec.passwords = {{"ana", "ana-secret"}, {"bia", "bia-secret"}};
    // SCRAM is slow on purpose, so most loads log in with PLAIN.
    const auto draw_login = [&] {
        LoginSpec login{dice.pick({"ana", "bia"})};
        login.is_plain = draw_plain(scenario, 80, dice);
        return login;
    };
    for (const LoadSpec& load : scenario.loads) {
        if (dice.percent(8)) {
            spec.plaintext.insert(load.client);
        } else {
            spec.logins[load.client] = draw_login();
        }
    }
    spec.logins[other_loads_word] = draw_login();
    if (dice.percent(50)) add_intruder(dice, scenario);
}

}  // namespace glasslog::sim::fuzz
