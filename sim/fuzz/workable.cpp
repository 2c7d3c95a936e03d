#include "sim/fuzz/workable.hpp"

#include "core/config/settings/controllers.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/streams_groups.hpp"
#include "core/config/settings/tiered_storage.hpp"
#include "core/config/settings/transactions.hpp"
#include "core/config/values.hpp"
#include "core/metadata/configs/configs.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>

namespace glasslog::sim::fuzz {
namespace {

// The value of `smaller` fits this many times into that of `larger`.
struct SettingRelation {
    const char* smaller;
    std::int64_t times;
    const char* larger;
};

constexpr SettingRelation setting_relations[]{
    {settings::broker_heartbeat_interval.key, 3, settings::broker_session_timeout.key},
    {settings::replica_fetch_wait_max.key, 3, settings::replica_lag_time_max.key},
    {settings::replica_fetch_backoff.key, 2, settings::replica_lag_time_max.key},
    {settings::controller_quorum_retry_backoff.key,
     4,
     settings::controller_quorum_election_timeout.key},
    {settings::controller_quorum_retry_backoff.key,
     4,
     settings::controller_quorum_fetch_timeout.key},
    {settings::group_consumer_heartbeat_interval.key,
     3,
     settings::group_consumer_session_timeout.key},
    {settings::group_share_heartbeat_interval.key, 3, settings::group_share_session_timeout.key},
    {settings::group_streams_heartbeat_interval.key,
     3,
     settings::group_streams_session_timeout.key},
    // A larger classic group could never admit a member of the consumer protocol.
    {settings::group_max_size.key, 1, settings::group_consumer_max_size.key},
    {settings::transaction_state_log_min_isr.key,
     1,
     settings::transaction_state_log_replication_factor.key},
    {settings::share_coordinator_state_topic_min_isr.key,
     1,
     settings::share_coordinator_state_topic_replication_factor.key},
    {settings::remote_log_metadata_topic_min_isr.key,
     1,
     settings::remote_log_metadata_topic_replication_factor.key}};

// A follower that waits for several bytes delays every commit by replica.fetch.wait.max.ms. A
// member gets the response to its heartbeat only after a commit, so two of them must fit into its
// session.
constexpr std::int64_t commit_delay_ms_max = 50;

std::int64_t number_in_file(const broker::Properties& file, const char* key) {
    if (const auto found = file.find(key); found != file.end())
        return config::parse_integer(found->second).value_or(0);
    const config::Definition& setting = *config::find_in_file(key);
    const bool has_own = !std::holds_alternative<std::monostate>(setting.own_default);
    return std::get<std::int64_t>(has_own ? setting.own_default : setting.default_value);
}

// A member that needs longer for a poll than it may is thrown out of its group for ever.
bool keeps_up(const LoadSpec& load) {
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    if (member == nullptr) return true;
    return member->heartbeat_interval * 3 <= member->session_timeout &&
           member->fetch_wait_max * 2 <= member->request_timeout &&
           member->work * (2 * member->poll_records_max) <= member->poll_interval_max;
}

// A member that writes gets its producer id, and then waits for the running Fetch and the next one,
// and works on a record. If its transactional id expires meanwhile, it begins again for ever. One
// that gets a single batch in each slow Fetch waits for all aborted batches, without a limit.
std::int64_t transactional_id_lifetime_ms_min(const Scenario& setup) {
    Duration longest;
    for (const LoadSpec& load : setup.loads) {
        const auto* const member = std::get_if<MemberLoad>(&load.work);
        if (member == nullptr || member->output.empty()) continue;
        const bool crawls = load.tuning.fetch_bytes_max > 0 && load.tuning.fetch_bytes_min > 0;
        longest = std::max(longest, member->fetch_wait_max * (crawls ? 1'000 : 2) + member->work);
    }
    return longest.milliseconds() * 3 / 2;
}

}  // namespace

void put(Settings& settings, const std::string& key, const std::string& value) {
    const auto found = std::ranges::find(settings, key, &Settings::value_type::first);
    if (found == settings.end()) {
        settings.emplace_back(key, value);
    } else {
        found->second = value;
    }
}

Settings corrections_for(const Scenario& setup) {
    if (setup.brokers.empty()) return {};
    broker::Properties file = server_properties(setup, setup.brokers.front());
    Settings corrections;
    for (const SettingRelation& relation : setting_relations) {
        const std::int64_t limit = number_in_file(file, relation.larger) / relation.times;
        if (number_in_file(file, relation.smaller) <= limit) continue;
        file[relation.smaller] = std::to_string(limit);
        put(corrections, relation.smaller, std::to_string(limit));
    }
    if (number_in_file(file, settings::replica_fetch_min_bytes.key) > 1 &&
        number_in_file(file, settings::replica_fetch_wait_max.key) > commit_delay_ms_max) {
        put(corrections, settings::replica_fetch_wait_max.key, std::to_string(commit_delay_ms_max));
    }
    const std::int64_t lifetime_ms = transactional_id_lifetime_ms_min(setup);
    if (number_in_file(file, settings::transactional_id_expiration.key) < lifetime_ms)
        put(corrections, settings::transactional_id_expiration.key, std::to_string(lifetime_ms));
    return corrections;
}

bool outlasts_failover(const Scenario& setup) {
    const broker::Properties file = server_properties(setup, setup.brokers.front());
    return number_in_file(file, settings::broker_session_timeout.key) >=
           2 * number_in_file(file, settings::controller_quorum_fetch_timeout.key);
}

bool outlasts_session(const Scenario& setup) {
    const broker::Properties file = server_properties(setup, setup.brokers.front());
    return number_in_file(file, settings::replica_lag_time_max.key) >=
           2 * number_in_file(file, settings::broker_session_timeout.key);
}

bool is_accepted(const Scenario& setup, const TopicSpec& topic, const Settings& before) {
    const metadata::ConfigValues earlier(before.begin(), before.end());
    const metadata::ConfigValues values(topic.configs.begin(), topic.configs.end());
    if (metadata::topic_config_complaint(values)) return false;
    if (!has_store(setup)) return true;
    const metadata::Image image;
    const broker::Properties file = server_properties(setup, setup.brokers.front());
    return !metadata::tiering_complaint({image, file, NodeId(1)}, {topic.name, earlier, values});
}

bool is_workable(const Scenario& setup) {
    const auto is_valid = [&](const TopicSpec& topic) { return is_accepted(setup, topic); };
    return corrections_for(setup).empty() && std::ranges::all_of(setup.topics, is_valid) &&
           std::ranges::all_of(setup.loads, keeps_up);
}

bool stays_workable(const Scenario& scenario) {
    Scenario setup = scenario;
    if (!is_workable(setup)) return false;
    return std::ranges::all_of(scenario.branches, [&](const Branch& branch) {
        if (setup_conflict(setup, branch.step)) return true;  // the run skips it
        change_setup(setup, branch.step);
        return is_workable(setup);
    });
}

}  // namespace glasslog::sim::fuzz
