// Draws coincidences: a few steps and faults whose times must fit each other. Independent draws
// hardly ever produce them, and some code that fences or recovers runs only then.

#include "core/config/settings/logs.hpp"
#include "core/config/settings/topics.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

namespace glasslog::sim::fuzz {
namespace {

class CoincidenceDrawer {
public:
    CoincidenceDrawer(const Plan& plan, Dice& dice, const Scenario& setup, const TopicSpec& topic)
        : plan_(plan), dice_(dice), setup_(setup), topic_(topic) {}

    std::vector<Branch> draw() {
        const std::vector<Kind> kinds = fitting_kinds();
        if (!kinds.empty()) (this->*dice_.pick(kinds))();
        return std::move(steps_);
    }

private:
    using Kind = void (CoincidenceDrawer::*)();

    std::vector<Kind> fitting_kinds() const {
        std::vector<Kind> kinds;
        if (setup_.is_zookeeper_mode) kinds.push_back(&CoincidenceDrawer::depose_amid_write);
        if (setup_.is_zookeeper_mode && setup_.brokers.size() > 1) {
            kinds.push_back(&CoincidenceDrawer::overtake_command);
            if (may_delete_topics()) kinds.push_back(&CoincidenceDrawer::hide_deletion);
        }
        if (setup_.directories > 1) kinds.push_back(&CoincidenceDrawer::disturb_moves);
        if (plan_.has(Feature::tiers)) kinds.push_back(&CoincidenceDrawer::abandon_slow_read);
        return kinds;
    }

    bool may_delete_topics() const {
        const Settings::value_type refusal{settings::delete_topic_enable.key, "false"};
        return std::ranges::count(setup_.broker_configs, refusal) == 0;
    }

    // The controller keeps its session, so only the epoch in its write can stop that write. Other
    // faults spoil most rounds.
    void depose_amid_write() {
        const std::string client = add_zookeeper_shell();
        for (const std::int32_t round : {0, 1, 2}) {
            const Duration begin = plan_.patience * (1 + 5 * round) / 8;
            const Duration absence = dice_.between(plan_.patience / 5, plan_.patience / 3);
            for (const std::string& server : setup_.ensemble)
                add(begin, FaultStep{&sim::kind_of(Clog{}), {"controller", server}, {}, absence});
            add(begin, GrowStep{topic_.name, topic_.partitions + 1 + round});
            force_election(begin + absence / 4, client);
        }
    }

    // The next controller knows nothing of the topic, so a broker without a replica must notice
    // the deletion by itself.
    void hide_deletion() {
        const std::string client = add_zookeeper_shell();
        const std::string name = unused_name(setup_, "brief");
        add(Duration(), AddTopicStep{{.name = name}});
        const Duration begin = plan_.patience / 2;
        const auto brokers = static_cast<std::int64_t>(PeerRole::brokers);
        strike(begin, sim::kind_of(CutOff{}), "follower", plan_.patience, {brokers, {}});
        add(begin, RemoveStep{RemoveStep::What::topic, name});
        force_election(begin + plan_.patience / 2, client);
    }

    // The controller gives up a connection that still holds a command for the broker. The command
    // arrives after later ones, which have undone it.
    void overtake_command() {
        const std::vector<std::string> link{"controller", "follower"};
        add(Duration(), FaultStep{&sim::kind_of(StallConnections{}), link, {}, plan_.patience});
        add(plan_.patience / 4, FaultStep{&sim::kind_of(HalfOpen{}), link});
        std::vector<std::string> brokers =
            dice_.some(setup_.brokers, std::size_t(std::max(topic_.replicas, 2)));
        for (const std::int64_t round : {0, 1, 2}) {
            std::ranges::rotate(brokers, brokers.begin() + 1);
            const std::vector<std::string> fewer(brokers.begin() + round % 2, brokers.end());
            add(plan_.patience * round / 4, ReassignStep{topic_.name + "-0", fewer, {}});
        }
    }

    // A move between directories takes milliseconds, unless the disk is slow.
    void disturb_moves() {
        const std::string& broker = dice_.pick(setup_.brokers);
        const std::int64_t factor = dice_.magnitude(2, 16);
        strike(Duration(), sim::kind_of(SlowDisk{}), broker, plan_.patience / 2, {factor});
        const FaultStep move{.kind = &sim::kind_of(FaultOperation::move_replicas),
                             .nodes = {broker}};
        add(Duration(), move);
        const Duration time = dice_.magnitude(plan_.patience / 128, plan_.patience / 3);
        const std::size_t choice = dice_.below(5);
        if (choice == 0) add(time, move);
        if (choice == 1) add(time, request(AdminOperation::delete_records, 0));
        if (choice == 2) fail_directory(time, broker);
        if (choice == 3 && plan_.has(Feature::topic_changes)) {
            add(time, RecreateStep{topic_.name});
        } else if (choice >= 3) {
            strike(time, sim::kind_of(FaultOperation::stop), broker, plan_.patience / 4, {});
        }
    }

    // The store responds when no Fetch waits for it, so the result is kept until the reader is
    // back, or expires. By default a Fetch waits 500 ms for the store.
    void abandon_slow_read() {
        const std::string& tiered = setup_.topics.front().name;
        const std::string age = std::to_string(plan_.patience.milliseconds() / 8);
        add(Duration(),
            SetTopicStep{
                tiered,
                {{settings::segment_ms.key, age}, {settings::local_retention_ms.key, "1"}}});
        const Duration begin = plan_.patience;
        const Duration delay = Duration::milliseconds(dice_.between(300, 700));
        add(begin, FaultStep{&sim::kind_of(SlowStore{}), {}, {delay}, delay * 2});
        const LoadSpec reader = draw_added_consumer(plan_, dice_, setup_, tiered);
        add(begin, AddLoadStep{reader});
        const Duration absence = dice_.between(delay * 2, delay * 4);
        strike(begin + delay / 2, sim::kind_of(Pause{}), reader.client, absence, {});
    }

    std::string add_zookeeper_shell() {
        const std::string client = unused_name(setup_, "n");
        add(Duration(), AddLoadStep{{.client = client, .work = SessionLoad{.work = PlainWork{}}}});
        return client;
    }

    // This is how an operator of Kafka moves the controller to another broker.
    void force_election(Duration time, const std::string& client) {
        add(time, ZnodeStep{client, {{.verb = "delete", .path = "/controller", .data = {}}}});
    }

    void fail_directory(Duration time, const std::string& broker) {
        const std::string directory = fmt::format("data{}", dice_.between(2, setup_.directories));
        strike(time, sim::kind_of(DeadDirectory{}), broker, plan_.patience / 2, {directory});
    }

    void strike(Duration time,
                const FaultKind& kind,
                const std::string& node,
                Duration lasting,
                std::vector<FaultArgument> values) {
        add(time, FaultStep{&kind, {node}, std::move(values), lasting});
    }

    AdminStep request(AdminOperation operation, std::int32_t index) const {
        return {.kind = &sim::kind_of(operation), .topic = topic_.name, .partition = index};
    }

    void add(Duration time, Step step) { steps_.push_back({time, std::move(step)}); }

    const Plan& plan_;
    Dice& dice_;
    const Scenario& setup_;
    const TopicSpec& topic_;
    std::vector<Branch> steps_;
};

}  // namespace

std::vector<Branch> draw_coincidence(const Plan& plan,
                                     Dice& dice,
                                     const Scenario& setup,
                                     const TopicSpec& topic) {
    return CoincidenceDrawer(plan, dice, setup, topic).draw();
}

}  // namespace glasslog::sim::fuzz
