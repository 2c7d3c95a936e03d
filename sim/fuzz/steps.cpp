// Draws what an operator does. Each step is a branch, so that the run skips it if a fault has made
// it impossible, and so that the shrinker can remove it alone.

#include "core/config/catalogue.hpp"
#include "core/config/settings/node.hpp"
#include "core/config/settings/replication.hpp"
#include "core/config/settings/share_groups.hpp"
#include "core/config/settings/topics.hpp"
#include "core/metadata/image/features.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/fuzz/settings.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/fuzz/workable.hpp"
#include "sim/language/drawing.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/setup.hpp"
#include "sim/workloads/admin/inspect_program.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <utility>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

// Steps that belong together, such as a change and its undoing. Their times count from 0.
using Episode = std::vector<Branch>;

FaultStep operation_on(FaultOperation operation, const std::string& node) {
    const FaultKind& kind = sim::kind_of(operation);
    FaultStep step{.kind = &kind, .nodes = {node}};
    if (operation == FaultOperation::upgrade) step.values.emplace_back();
    return step;
}

FaultStep stop_for(const std::string& node, Duration absence) {
    FaultStep step = operation_on(FaultOperation::stop, node);
    step.lasting = absence;
    return step;
}

template <typename Work>
bool does(const LoadSpec& load) {
    return std::holds_alternative<Work>(load.work);
}

bool is_in_group(const LoadSpec& load) {
    return !group_of_load(load).empty();
}

bool has_state_as_writer(const LoadSpec& load) {
    return transactions_of(load) != nullptr || does<SessionLoad>(load);
}

// Draws episodes that fit the present set-up. One that has nothing to work on is empty.
class Operator {
public:
    Operator(const Plan& plan, Dice& dice, const Scenario& setup)
        : plan_(plan), dice_(dice), setup_(setup) {}

    // --- topics

    Episode recreate() {
        const RecreateStep step{any_topic().name};
        return maybe_undone(step, step);
    }

    Episode grow() {
        const TopicSpec& topic = any_topic();
        return only(GrowStep{topic.name, topic.partitions + dice_.pick({1, 1, 2})});
    }

    Episode add_topic() {
        const TopicSpec topic = draw_topic(plan_, dice_, setup_);
        Scenario after = setup_;
        after.topics.push_back(topic);
        Episode episode =
            maybe_undone(AddTopicStep{topic}, RemoveStep{RemoveStep::What::topic, topic.name});
        episode.insert(episode.begin() + 1,
                       {Duration(), AddLoadStep{draw_added_load(plan_, dice_, after, topic.name)}});
        return episode;
    }

    // The name stays unused, so nothing ends a wait for the topic by accident. The cluster must
    // still have work afterwards, so the last topic with a producer gets a successor.
    Episode remove_topic() {
        Episode episode;
        if (written_topics().size() < 2) {
            Scenario after = setup_;
            after.topics.push_back(draw_topic(plan_, dice_, setup_));
            const LoadSpec producer{.client = unused_name(after, "n"),
                                    .topic = after.topics.back().name,
                                    .work = ProduceLoad()};
            episode = {{Duration(), AddTopicStep{after.topics.back()}},
                       {Duration(), AddLoadStep{draw_again(plan_, dice_, after, producer)}}};
        }
        episode.push_back({Duration(), RemoveStep{RemoveStep::What::topic, topic_in_use()}});
        return episode;
    }

    // The step counts from the end of each log, so it fits whatever has been written.
    Episode trim_topic() {
        const TopicSpec& topic = any_topic();
        Episode episode;
        for (std::int32_t index = 0; index < std::min(topic.partitions, 3); ++index)
            episode.push_back({Duration(),
                               AdminStep{.kind = &sim::kind_of(AdminOperation::delete_records),
                                         .topic = topic.name,
                                         .partition = index,
                                         .number = -dice_.magnitude(1, 8)}});
        return episode;
    }

    // The start creeps through the oldest segments, which may be compacted or only in the store.
    Episode trim_oldest() {
        const TopicSpec& topic = any_topic();
        AdminStep step{.kind = &sim::kind_of(AdminOperation::delete_records),
                       .topic = topic.name,
                       .partition = std::int32_t(dice_.between(0, topic.partitions - 1)),
                       .number = 0};
        Episode episode;
        Duration time;
        for (std::int64_t left = dice_.between(1, 4); left > 0; --left) {
            *step.number += dice_.magnitude(1, 6);
            episode.push_back({time, step});
            time = time + dice_.between(plan_.patience / 8, plan_.patience / 2);
        }
        return episode;
    }

    Episode routine() { return draw_routine(plan_, dice_, setup_, any_topic()); }

    Episode coincidence() { return draw_coincidence(plan_, dice_, setup_, any_topic()); }

    // --- replicas and brokers

    Episode reassign() {
        const TopicSpec& topic = any_topic();
        const std::string partition = any_partition(topic);
        const auto move = [&] {
            const std::int64_t change = dice_.pick({-1, 0, 0, 0, 1});
            const auto count =
                static_cast<std::size_t>(std::max<std::int64_t>(topic.replicas + change, 1));
            return ReassignStep{partition, dice_.some(setup_.brokers, count), {}};
        };
        const ReassignStep first = move();
        return maybe_undone(first, move());
    }

    Episode spread() {
        const bool has_groups = any_load(does<MemberLoad>) != nullptr;
        const std::string topic =
            has_groups && dice_.percent(40) ? std::string(offsets_topic) : any_topic().name;
        const std::int64_t most = std::min<std::int64_t>(std::ssize(setup_.brokers), 4);
        return only(SpreadStep{
            topic,
            static_cast<std::int32_t>(dice_.between(std::min<std::int64_t>(most, 2), most))});
    }

    // An added broker has the release of the `cluster` line, which an upgrade may have left behind.
    Episode add_broker() {
        const std::string name = unused_name(setup_, "b");
        Episode episode = only(AddBrokerStep{name});
        if (plan_.has(Feature::upgrades))
            episode.push_back({Duration(), operation_on(FaultOperation::upgrade, name)});
        const TopicSpec& topic = any_topic();
        episode.push_back({pause(), SpreadStep{topic.name, topic.replicas + dice_.pick({0, 1})}});
        if (dice_.percent(40))
            episode.push_back(
                {episode.back().time + pause(), RemoveStep{RemoveStep::What::node, name}});
        return episode;
    }

    Episode remove_broker() {
        return only(RemoveStep{RemoveStep::What::node, dice_.pick(setup_.brokers)});
    }

    Episode remove_controller() {
        if (setup_.controllers.empty()) return {};
        return only(RemoveStep{RemoveStep::What::node, dice_.pick(setup_.controllers)});
    }

    Episode upgrade() {
        const std::vector<std::string> servers = dice_.some(server_names(setup_), SIZE_MAX);
        const Duration gap_max = plan_.busy.front().length() / (2 * std::ssize(servers));
        Episode episode;
        Duration time;
        for (const std::string& name : servers) {
            episode.push_back({time, operation_on(FaultOperation::upgrade, name)});
            time = time + dice_.between(gap_max / 4, gap_max);
        }
        if (dice_.percent(15)) {
            FaultStep back = operation_on(FaultOperation::upgrade, servers.front());
            back.values.front() = setup_.release;
            episode.push_back({time, std::move(back)});
        }
        episode.push_back({time + pause(), FinalizeStep{}});
        episode.push_back({time + plan_.patience * 2, FinalizeStep{}});  // the first may be refused
        return episode;
    }

    // A voter that is away must prevent this, because it may return with another disk (KIP-853).
    Episode make_quorum_dynamic() {
        const AdminStep step{.kind = &sim::kind_of(AdminOperation::feature),
                             .subject = std::string(metadata::kraft_version),
                             .number = 1};
        if (dice_.percent(40)) return only(step);
        const Duration delay = dice_.between(plan_.patience / 8, plan_.patience * 2);
        return {{Duration(), stop_for(dice_.pick(setup_.controllers), delay + pause())},
                {delay, step}};
    }

    // Leaders then send some readers to this broker, and new replicas are spread over two racks.
    Episode move_to_rack() {
        return only(SetBrokerStep{dice_.pick(setup_.brokers),
                                  {{settings::broker_rack.key, inspector_rack}}});
    }

    // --- settings

    Episode set_topic() {
        const TopicSpec& topic = any_topic();
        const SetTopicStep step{topic.name, draw_topic_change(plan_, dice_, setup_, topic)};
        if (step.configs.empty()) return {};
        SetTopicStep back{topic.name, {}};
        for (const auto& [key, value] : step.configs) {
            const auto own = std::ranges::find(topic.configs, key, &Settings::value_type::first);
            const auto usual =
                config::text_of(config::find(config::Resource::topic, key)->default_value);
            back.configs.emplace_back(
                key,
                own != topic.configs.end() ? own->second : usual.value_or(value));
        }
        return maybe_undone(step, back);
    }

    // An operator keeps a topic writable with the replicas that are left.
    Episode relax_topic() {
        const TopicSpec& topic = any_topic();
        const auto set_minimum = [&](std::int64_t count) {
            return SetTopicStep{topic.name,
                                {{settings::min_insync_replicas.key, std::to_string(count)}}};
        };
        return amid_outage(
            maybe_undone(set_minimum(1), set_minimum(dice_.between(1, topic.replicas))));
    }

    // Delays the episode until some brokers have stopped. Much of the controller's code is for
    // partitions that lack replicas, which steps at random times seldom meet.
    Episode amid_outage(Episode episode) {
        if (episode.empty() || setup_.brokers.size() < 2) return episode;
        const Duration delay = dice_.between(plan_.patience / 4, plan_.patience);
        for (Branch& branch : episode)
            branch.time = branch.time + delay;
        const std::size_t count = dice_.percent(60) ? setup_.brokers.size() - 1 : 1;
        for (const std::string& name : dice_.some(setup_.brokers, count)) {
            const Duration after = dice_.between(plan_.patience / 4, plan_.patience);
            episode.push_back({Duration(), stop_for(name, delay + after)});
        }
        return episode;
    }

    Episode set_broker() { return only(draw_broker_change(plan_, dice_, setup_)); }

    Episode set_group() {
        const LoadSpec* const load = any_load(is_in_group);
        if (load == nullptr || setup_.is_zookeeper_mode) return {};
        return only(AdminStep{.kind = &sim::kind_of(AdminOperation::set_group),
                              .subject = group_of_load(*load),
                              .word = draw_group_setting(plan_, dice_)});
    }

    // --- loads

    Episode set_load() {
        const LoadSpec* const load =
            any_load([](const LoadSpec& one) { return !options_of(one).empty(); });
        if (load == nullptr) return {};
        const Settings present = options_of(*load);
        Settings options = options_of(draw_again(plan_, dice_, setup_, *load));
        std::erase_if(options, [&](const auto& one) {
            return one.second.empty() || std::ranges::count(present, one) > 0;
        });
        if (options.empty()) return {};
        return only(SetLoadStep{load->client, dice_.some(options, 1 + dice_.below(2))});
    }

    Episode add_load() {
        const LoadSpec load = draw_added_load(plan_, dice_, setup_, any_topic().name);
        return maybe_undone(AddLoadStep{load}, RemoveStep{RemoveStep::What::node, load.client});
    }

    // The new client competes with one that does the same work.
    Episode add_session() {
        const LoadSpec* const peer = any_load(does<SessionLoad>);
        if (peer == nullptr) return {};
        LoadSpec load = *peer;
        load.client = unused_name(setup_, "n");
        return maybe_undone(AddLoadStep{load}, RemoveStep{RemoveStep::What::node, load.client});
    }

    // The other readers keep near the end of the log, and miss what has been done to its start.
    Episode add_consumer() {
        return only(AddLoadStep{draw_added_consumer(plan_, dice_, setup_, any_topic().name)});
    }

    // Offsets expire after a minute at the earliest, which a jump of the calendar skips. Only those
    // of a group without members may expire.
    Episode age_offsets() {
        const LoadSpec* const member = any_load(does<MemberLoad>);
        if (member == nullptr) return {};
        const bool do_members_leave = dice_.percent(60);
        Episode episode;
        for (const LoadSpec& load : setup_.loads) {
            if (!do_members_leave || group_of_load(load) != group_of_load(*member)) continue;
            episode.push_back({Duration(), stop_for(load.client, plan_.fault_time_max())});
        }
        const Duration jump = dice_.between(Duration::seconds(50), Duration::seconds(150));
        for (const std::string& name : setup_.brokers) {
            episode.push_back({plan_.patience / 2,
                               FaultStep{.kind = &sim::kind_of(ClockSkew{}),
                                         .nodes = {name},
                                         .values = {jump},
                                         .lasting = plan_.end()}});
        }
        return episode;
    }

    // A group whose last member of the consumer protocol leaves becomes a classic one (KIP-848).
    Episode roll_back_protocol() {
        const auto member_of = [](const LoadSpec& load, MemberProtocol protocol) {
            const auto* const member = std::get_if<MemberLoad>(&load.work);
            return member != nullptr && member->protocol == protocol ? member : nullptr;
        };
        Episode episode;
        for (const LoadSpec& load : setup_.loads) {
            const MemberLoad* const member = member_of(load, MemberProtocol::consumer);
            const auto is_classic_peer = [&](const LoadSpec& other) {
                return member_of(other, MemberProtocol::classic) &&
                       group_of_load(other) == member->group;
            };
            if (member == nullptr || std::ranges::none_of(setup_.loads, is_classic_peer)) continue;
            const Duration absence = dice_.between(plan_.patience / 2, plan_.fault_time_max());
            episode.push_back({Duration(), stop_for(load.client, absence)});
        }
        return episode;
    }

    // One member comes and goes while the others are slow to respond, so that a rebalance begins
    // before the last one has ended. Or their heartbeats arrive after they have connected again.
    Episode flap_member() {
        const LoadSpec* const member = any_load(is_in_group);
        if (member == nullptr) return {};
        Episode episode;
        Duration time;
        for (std::int64_t left = dice_.between(2, 4); left > 0; --left) {
            const Duration absence = dice_.between(plan_.patience / 4, plan_.patience);
            episode.push_back({time, stop_for(member->client, absence)});
            time = time + absence + dice_.between(plan_.patience / 8, plan_.patience / 2);
        }
        for (const LoadSpec& peer : setup_.loads) {
            if (&peer == member || group_of_load(peer) != group_of_load(*member)) continue;
            FaultStep step{.kind = &sim::kind_of(SlowLink{}),
                           .nodes = {peer.client, other_nodes_word},
                           .values = {dice_.between(plan_.patience / 16, plan_.patience / 6)},
                           .lasting = time};
            if (dice_.percent(30))
                step = {&sim::kind_of(StallConnections{}),
                        step.nodes,
                        {},
                        dice_.between(time / 2, time)};
            episode.push_back({Duration(), std::move(step)});
        }
        return episode;
    }

    // The client is back before its session or its transaction has ended, so the servers must
    // replace its state instead of removing it.
    Episode restart_member() { return restart_quickly(any_load(is_in_group)); }

    Episode restart_writer() { return restart_quickly(any_load(has_state_as_writer)); }

    Episode remove_load() {
        const LoadSpec* const load = any_load(is_in_group);
        return load == nullptr ? Episode() : only(RemoveStep{RemoveStep::What::node, load->client});
    }

    Episode remove_group() {
        const LoadSpec* const load = any_load(does<MemberLoad>);
        return load == nullptr ? Episode()
                               : only(RemoveStep{RemoveStep::What::group, group_of_load(*load)});
    }

    Episode send() {
        const LoadSpec* const load = any_load(does<ProduceLoad>);
        if (load == nullptr) return {};
        return Episode(1 + dice_.below(4), Branch{Duration(), SendStep{load->client}});
    }

    Episode seek() {
        const LoadSpec* const load = any_load(does<MemberLoad>);
        if (load == nullptr) return {};
        const std::int64_t partition =
            dice_.between(0, find_topic(setup_, load->topic)->partitions - 1);
        return only(SeekStep{group_of_load(*load),
                             load->topic,
                             static_cast<std::int32_t>(partition),
                             dice_.magnitude(1, 32) - 1});
    }

    // Most denials end soon, because a load that stays denied need not finish its work.
    Episode deny() {
        if (!setup_.security.has_acls) return {};
        const protocol::Acl acl{
            .resource = any_topic().name,
            .principal = dice_.pick({"User:ana", "User:bia"}),
            .operation = dice_.pick({protocol::AclOperation::read, protocol::AclOperation::write}),
            .permission = protocol::Permission::deny};
        if (dice_.percent(25)) return only(AclStep{acl, true});
        return {{Duration(), AclStep{acl, true}}, {pause(), AclStep{acl, false}}};
    }

    Episode change_znodes() {
        const LoadSpec* const load = any_load([](const LoadSpec& one) {
            const auto* const session = std::get_if<SessionLoad>(&one.work);
            return session != nullptr && std::holds_alternative<PlainWork>(session->work);
        });
        Episode episode;
        for (Duration time; load != nullptr && episode.size() < 8; time = time + pause() / 8)
            episode.push_back({time, ZnodeStep{load->client, znode_operations()}});
        return episode;
    }

    Episode admin(const AdminKind& kind) {
        return draw_admin_episode(kind, setup_, [this] { return dice_.next(); });
    }

private:
    static Episode only(Step step) { return {{Duration(), std::move(step)}}; }

    Episode restart_quickly(const LoadSpec* load) {
        if (load == nullptr) return {};
        FaultStep step =
            stop_for(load->client, dice_.magnitude(plan_.patience / 64, plan_.patience / 4));
        if (dice_.percent(70)) step.kind = &sim::kind_of(Crash{});
        return only(std::move(step));
    }

    // The second step often comes before the cluster has carried out the first.
    Episode maybe_undone(Step step, Step undoing) {
        Episode episode = only(std::move(step));
        if (dice_.percent(40)) episode.push_back({pause(), std::move(undoing)});
        return episode;
    }

    Duration pause() { return dice_.magnitude(Duration::milliseconds(2), plan_.patience * 2); }

    const LoadSpec* any_load(bool (*fits)(const LoadSpec&)) {
        std::vector<const LoadSpec*> loads;
        for (const LoadSpec& load : setup_.loads) {
            if (fits(load)) loads.push_back(&load);
        }
        return loads.empty() ? nullptr : dice_.pick(loads);
    }

    // The other topics have writers that depend on their settings and partitions.
    std::vector<const TopicSpec*> written_topics() const {
        std::vector<const TopicSpec*> topics;
        for (const TopicSpec& topic : setup_.topics) {
            const auto writes = [&](const LoadSpec& load) {
                return does<ProduceLoad>(load) && load.topic == topic.name;
            };
            if (std::ranges::any_of(setup_.loads, writes)) topics.push_back(&topic);
        }
        return topics;
    }

    const TopicSpec& any_topic() {
        const std::vector<const TopicSpec*> topics = written_topics();
        return topics.empty() ? setup_.topics.front() : *dice_.pick(topics);
    }

    // Prefers a topic to which transactions and groups refer, because their state outlives it.
    std::string topic_in_use() {
        std::vector<std::string> names{any_topic().name};
        for (const TopicSpec* const topic : written_topics()) {
            for (const LoadSpec& load : setup_.loads) {
                const bool has_state = is_in_group(load) || transactions_of(load) != nullptr;
                if (has_state && load.topic == topic->name) names.push_back(topic->name);
            }
        }
        return dice_.pick(names);
    }

    std::string any_partition(const TopicSpec& topic) {
        return fmt::format("{}-{}", topic.name, dice_.between(0, topic.partitions - 1));
    }

    std::vector<ZnodeOperation> znode_operations() {
        const bool is_write = dice_.percent(70);
        std::vector<ZnodeOperation> operations(is_write ? dice_.pick<std::size_t>({1, 1, 2, 3})
                                                        : 1);
        for (ZnodeOperation& one : operations) {
            one.verb = is_write ? dice_.pick({"create", "create", "set", "delete", "check"})
                                : dice_.pick({"get", "ls", "exists", "sync", "close"});
            if (one.verb != "close")
                one.path = std::string(load_znode_prefix) + dice_.pick({"a", "a", "a/b", "c"});
            const bool is_creation = one.verb == "create";
            if (is_creation || one.verb == "set") one.data = std::to_string(dice_.below(100));
            one.is_ephemeral = is_creation && dice_.percent(30);
            one.is_sequential = is_creation && dice_.percent(15);
            one.has_bad_ttl = is_creation && dice_.percent(8);
            one.sets_watch =
                !is_write && one.verb != "sync" && one.verb != "close" && dice_.percent(60);
            if (is_write && !is_creation && dice_.percent(40)) one.version = dice_.pick({0, 1});
        }
        return operations;
    }

    const Plan& plan_;
    Dice& dice_;
    const Scenario& setup_;
};

// Exactly one of `draw` and `admin` is set. A kind without a feature may be in any scenario.
struct EpisodeKind {
    Episode (Operator::*draw)() = nullptr;
    std::optional<Feature> feature = {};
    const AdminKind* admin = nullptr;
};

constexpr EpisodeKind episode_table[]{{&Operator::recreate, Feature::topic_changes},
                                      {&Operator::grow, Feature::topic_changes},
                                      {&Operator::add_topic, Feature::topic_changes},
                                      {&Operator::remove_topic, Feature::topic_changes},
                                      {&Operator::reassign, Feature::reassignment},
                                      {&Operator::spread, Feature::reassignment},
                                      {&Operator::add_broker, Feature::broker_changes},
                                      {&Operator::remove_broker, Feature::broker_changes},
                                      {&Operator::remove_controller, Feature::voters},
                                      {&Operator::set_topic, Feature::setting_changes},
                                      {&Operator::set_broker, Feature::setting_changes},
                                      {&Operator::set_group, Feature::setting_changes},
                                      {&Operator::deny, Feature::security},
                                      {&Operator::change_znodes, Feature::zookeeper_clients},
                                      {&Operator::add_session, Feature::zookeeper_clients},
                                      {&Operator::set_load},
                                      {&Operator::add_load},
                                      {&Operator::remove_load},
                                      {&Operator::remove_group},
                                      {&Operator::send},
                                      {&Operator::seek}};

std::optional<Feature> feature_of(const AdminKind& kind) {
    switch (kind.operation) {
        case AdminOperation::delete_records:
            return Feature::deleted_records;
        case AdminOperation::quota:
            return Feature::quotas;
        case AdminOperation::move_replica:
            return Feature::directories;
        case AdminOperation::cancel_reassignment:
        case AdminOperation::throttle:
            return Feature::reassignment;
        case AdminOperation::rebalance:
        case AdminOperation::drain:
        case AdminOperation::uncordon:
        case AdminOperation::rolling_restart:
            return Feature::broker_changes;
        case AdminOperation::add_voter:
        case AdminOperation::remove_voter:
            return Feature::voters;
        case AdminOperation::add_user:
        case AdminOperation::remove_user:
        case AdminOperation::issue_token:
            return Feature::security;
        default:
            return std::nullopt;
    }
}

// Returns one entry for each episode of the scenario. Each feature gets some of its own.
std::vector<EpisodeKind> draw_episode_kinds(const Plan& plan, Dice& dice) {
    std::vector<EpisodeKind> kinds;
    if (!plan.has_brokers) {
        kinds.assign(3, EpisodeKind{&Operator::change_znodes});
        if (dice.percent(40)) kinds.push_back({&Operator::add_session});
        return kinds;
    }
    std::map<std::optional<Feature>, std::vector<EpisodeKind>> by_feature;
    for (const EpisodeKind& kind : episode_table)
        by_feature[kind.feature].push_back(kind);
    for (const AdminKind& kind : admin_kinds()) {
        if (!plan.is_strict || kind.operation != AdminOperation::elect_unclean)
            by_feature[feature_of(kind)].push_back({.feature = feature_of(kind), .admin = &kind});
    }
    for (const auto& [feature, own] : by_feature) {
        if (feature ? !plan.has(*feature) : dice.percent(45)) continue;
        const std::vector<EpisodeKind> swarm = dice.some(own, 1 + dice.below(own.size()));
        for (std::int64_t left = dice.magnitude(feature ? 1 : 2, feature ? 4 : 8); left > 0; --left)
            kinds.push_back(dice.pick(swarm));
    }
    return kinds;
}

Duration draw_routine_start(const Plan& plan, Dice& dice) {
    const Phase& phase = dice.pick(plan.busy);
    return dice.between(phase.from, phase.to - plan.routine_time_max() - Duration::milliseconds(1));
}

// One kind of episode comes many times in a row. Those that add nodes or logs would cost too much.
void repeat_an_episode(const Plan& plan,
                       Dice& dice,
                       std::multimap<Duration, EpisodeKind>& episodes) {
    std::vector<EpisodeKind> kinds;
    for (const auto& [time, kind] : episodes) {
        if (kind.admin != nullptr || kind.draw == &Operator::spread ||
            kind.draw == &Operator::set_topic || kind.draw == &Operator::seek)
            kinds.push_back(kind);
    }
    if (kinds.empty()) return;
    const EpisodeKind kind = dice.pick(kinds);
    const Duration begin = draw_routine_start(plan, dice);
    const Duration length = dice.magnitude(plan.patience / 4, plan.routine_time_max());
    for (std::int64_t left = dice.between(3, 10); left > 0; --left)
        episodes.emplace(dice.between(begin, begin + length), kind);
}

// Returns the episodes by their beginnings. Some are aimed at a state that the others seldom reach.
std::multimap<Duration, EpisodeKind> draw_episodes(const Plan& plan,
                                                   Dice& dice,
                                                   const Scenario& setup) {
    std::multimap<Duration, EpisodeKind> episodes;
    for (const EpisodeKind& kind : draw_episode_kinds(plan, dice))
        episodes.emplace(plan.draw_moment(dice), kind);
    const auto aim = [&](Duration time, Episode (Operator::*draw)()) {
        episodes.emplace(time, EpisodeKind{draw});
    };
    if (plan.has(Feature::deleted_records) && dice.percent(75))
        aim(plan.draw_late_moment(dice), &Operator::trim_topic);
    if (plan.has_cleanup() && dice.percent(50))
        aim(plan.draw_late_moment(dice), &Operator::add_consumer);
    if (plan.has_groups() && dice.percent(15)) aim(plan.draw_moment(dice), &Operator::age_offsets);
    if (plan.has(Feature::consumer_groups) && dice.percent(60))
        aim(plan.draw_moment(dice), &Operator::roll_back_protocol);
    if ((plan.has_groups() || plan.has(Feature::share_groups)) && dice.percent(50)) {
        const Phase& phase = dice.pick(plan.busy);
        aim(dice.between(phase.from, phase.from + phase.length() / 3), &Operator::flap_member);
    }
    if (plan.has(Feature::replication) && dice.percent(15))
        aim(plan.draw_moment(dice), &Operator::relax_topic);
    if (setup.is_quorum_static && dice.percent(40))
        aim(plan.draw_moment(dice), &Operator::make_quorum_dynamic);
    for (const auto& [key, value] : setup.broker_configs) {
        if (key == settings::replica_selector_class.key && plan.has(Feature::replication))
            aim(plan.busy.front().from, &Operator::move_to_rack);
    }
    if (dice.percent(25)) repeat_an_episode(plan, dice, episodes);
    const bool has_routine_work =
        plan.has_any({Feature::reassignment, Feature::deleted_records, Feature::topic_changes});
    if (plan.has_brokers && dice.percent(has_routine_work ? 40 : 20))
        aim(draw_routine_start(plan, dice), &Operator::routine);
    if (plan.has_brokers && dice.percent(50)) {
        const Duration latest = plan.end() - plan.routine_time_max();
        aim(std::min(plan.draw_late_moment(dice), latest), &Operator::coincidence);
    }
    if (plan.has(Feature::deleted_records) && dice.percent(plan.has(Feature::tiers) ? 85 : 35))
        aim(plan.draw_late_moment(dice), &Operator::trim_oldest);
    for (const auto restart : {&Operator::restart_member, &Operator::restart_writer}) {
        for (int left = dice.pick({0, 0, 1, 1, 2}); left > 0; --left)
            aim(plan.draw_late_moment(dice), restart);
    }
    if (plan.has(Feature::topic_changes) && dice.percent(plan.has(Feature::transactions) ? 60 : 25))
        aim(plan.draw_late_moment(dice), &Operator::remove_topic);
    return episodes;
}

// Puts steps in the order of their times, and keeps those that fit the set-up at their turn.
class Agenda {
public:
    Agenda(const Plan& plan, Scenario& scenario)
        : plan_(plan), scenario_(scenario), setup_(scenario) {}

    const Scenario& setup() const { return setup_; }

    // A step after the end would be skipped, and one that undoes another must not be.
    void plan(Duration time, Step step) {
        due_.emplace(std::min(time, plan_.end() - Duration::milliseconds(1)), std::move(step));
    }

    void plan(Duration begin, Episode episode) {
        for (Branch& branch : episode)
            plan(begin + branch.time, std::move(branch.step));
    }

    void advance_to(Duration time) {
        while (!due_.empty() && due_.begin()->first <= time) {
            auto next = due_.extract(due_.begin());
            if (apply(next.mapped()))
                scenario_.branches.push_back({next.key(), std::move(next.mapped())});
        }
    }

private:
    bool apply(const Step& step) {
        if (setup_conflict(setup_, step) || names_unknown_node(step)) return false;
        Scenario after = setup_;
        change_setup(after, step);
        if (!is_workable(after) || !is_allowed_change(after, step)) return false;
        setup_ = std::move(after);
        return true;
    }

    // The step that was to add the node may have been refused.
    bool names_unknown_node(const Step& step) const {
        const auto* const fault = std::get_if<FaultStep>(&step);
        const auto is_known = [this](const std::string& name) {
            const bool is_role = name == "controller" || name == "follower";
            return is_role || name == other_nodes_word || is_name_used(setup_, name);
        };
        return fault != nullptr && !std::ranges::all_of(fault->nodes, is_known);
    }

    // The internal topics are created at their first use, so their brokers must stay.
    bool is_allowed_change(const Scenario& after, const Step& step) const {
        if (after.brokers.size() < std::min<std::size_t>(scenario_.brokers.size(), 3)) return false;
        if (after.topics.empty() && plan_.has_brokers) return false;
        const auto* const set = std::get_if<SetTopicStep>(&step);
        return set == nullptr || is_accepted(after,
                                             *find_topic(after, set->topic),
                                             find_topic(setup_, set->topic)->configs);
    }

    const Plan& plan_;
    Scenario& scenario_;
    Scenario setup_;
    std::multimap<Duration, Step> due_;
};

void plan_late_starts(const Plan& plan, Dice& dice, Agenda& agenda) {
    std::vector<std::string> names = agenda.setup().late_brokers;
    for (const LoadSpec& load : agenda.setup().loads) {
        if (starts_later(load)) names.push_back(load.client);
    }
    for (const std::string& name : names)
        agenda.plan(plan.draw_moment(dice),
                    FaultStep{.kind = &sim::kind_of(Restart{}), .nodes = {name}});
}

// Only a setting of the group can hide aborted records from its workers.
void plan_isolated_queue(Agenda& agenda) {
    const auto worker = std::ranges::find_if(agenda.setup().loads, does<WorkerLoad>);
    if (worker == agenda.setup().loads.end()) return;
    agenda.plan(
        Duration(),
        AdminStep{.kind = &sim::kind_of(AdminOperation::set_group),
                  .subject = group_of_load(*worker),
                  .word = fmt::format("{}=read_committed", settings::share_isolation_level.key)});
}

// The producers stay connected, so that their ids can expire. Some groups leave, so that their
// offsets can. They do so late, because the end of a fault would start them again.
void plan_quiet_phase(const Plan& plan, Dice& dice, Agenda& agenda) {
    const Phase quiet{plan.busy.front().to, plan.busy.back().from};
    const bool do_groups_leave = dice.percent(50);
    for (const LoadSpec& load : agenda.setup().loads) {
        if (const auto* const producer = std::get_if<ProduceLoad>(&load.work)) {
            agenda.plan(quiet.from, SetLoadStep{load.client, {{"rate", "0/s"}}});
            agenda.plan(quiet.to,
                        SetLoadStep{load.client, {{"every", duration_text(producer->gap())}}});
        } else if (does<ConsumeLoad>(load) || (do_groups_leave && is_in_group(load))) {
            agenda.plan(quiet.from + plan.fault_time_max(),
                        stop_for(load.client, quiet.length() - plan.fault_time_max()));
        }
    }
}

}  // namespace

void draw_steps(const Plan& plan, Dice& dice, Scenario& scenario) {
    Agenda agenda(plan, scenario);
    Operator drawer(plan, dice, agenda.setup());
    plan_late_starts(plan, dice, agenda);
    if (plan.has(Feature::transactions) && dice.percent(60)) plan_isolated_queue(agenda);
    if (plan.has(Feature::upgrades)) {
        const Phase& first = plan.busy.front();
        const Duration begin = dice.between(first.from, first.from + first.length() / 4);
        agenda.plan(begin, drawer.upgrade());
    }
    std::multimap<Duration, EpisodeKind> episodes = draw_episodes(plan, dice, scenario);
    if (plan.subject) episodes.merge(draw_episodes(plan, dice, scenario));
    for (const Phase& phase : plan.busy) {
        for (auto at = episodes.lower_bound(phase.from); at != episodes.lower_bound(phase.to);
             ++at) {
            const auto& [begin, kind] = *at;
            agenda.advance_to(begin);
            Episode episode =
                kind.admin != nullptr ? drawer.admin(*kind.admin) : (drawer.*kind.draw)();
            if (kind.feature && dice.percent(10)) episode = drawer.amid_outage(std::move(episode));
            agenda.plan(begin, std::move(episode));
        }
        agenda.advance_to(phase.to);
        if (&phase != &plan.busy.back()) plan_quiet_phase(plan, dice, agenda);
    }
}

}  // namespace glasslog::sim::fuzz
