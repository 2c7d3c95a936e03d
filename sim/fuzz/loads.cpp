// Draws the loads: their kinds, their speeds and pauses, and their options.

#include "core/base/overloaded.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/groups.hpp"
#include "core/config/settings/topics.hpp"
#include "core/config/values.hpp"
#include "core/metadata/image/features.hpp"
#include "core/metadata/image/releases.hpp"
#include "sim/fuzz/setting_rules.hpp"
#include "sim/fuzz/stages.hpp"
#include "sim/fuzz/workable.hpp"
#include "sim/language/drawing.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setup.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::sim::fuzz {
namespace {

constexpr Duration one_millisecond = Duration::milliseconds(1);
constexpr Duration option_time_min = Duration::milliseconds(10);

// Consumers and workers always let a Fetch wait for half of this.
constexpr Duration reader_timeout_min = Duration::seconds(1);

// A batch of one record is at most this much larger than its value.
constexpr std::int64_t batch_overhead_bytes = 100;

void make_idempotent(ProduceLoad& load) {
    load.acks = Acks::all;
    load.is_idempotent = true;
    load.in_flight_count = std::min(load.in_flight_count, idempotent_in_flight_limit);
}

// Draws the options of one load.
class OptionDrawer {
public:
    OptionDrawer(const Plan& plan, Dice& dice, const Scenario& setup)
        : plan_(plan), dice_(dice), setup_(setup) {}

    ProduceLoad producer(const std::string& topic) {
        ProduceLoad load;
        load.every = dice_.between(plan_.gap, plan_.gap * 2) *
                     std::min<std::int64_t>(std::ssize(setup_.topics), 2);
        load.size_bytes = dice_.magnitude(16, dice_.percent(97) ? 1'024 : 60'000);
        if (setup_.crash_model.sector_bytes == 512 && dice_.percent(50))
            load.size_bytes = dice_.between(1'024, 2'048);  // a batch then has several sectors
        load.acks =
            dice_.percent(80) ? Acks::all : dice_.pick({Acks::leader, Acks::leader, Acks::none});
        load.is_idempotent = load.acks == Acks::all && dice_.percent(75);
        load.linger =
            dice_.percent(20) ? Duration() : dice_.magnitude(one_millisecond, plan_.patience / 2);
        load.request_timeout = request_timeout();
        if (dice_.percent(25))
            load.in_flight_count =
                dice_.between(1, load.is_idempotent ? idempotent_in_flight_limit : 12);
        if (dice_.percent(20))
            load.delivery_timeout = load.linger + load.request_timeout * dice_.between(1, 4);
        if (dice_.percent(12)) load.count = dice_.magnitude(1, 100);
        if (dice_.percent(is_compacted(topic) ? 98 : 40)) draw_keys(load);
        // Under a tight limit, most producers have records that fit alone, but not as a batch.
        const std::int64_t room = batch_bytes_max(topic) - batch_overhead_bytes;
        if (load.size_bytes > room && dice_.percent(85))
            load.size_bytes = dice_.between(room / 2, room);
        return load;
    }

    // Some transactions take longer than they may, so that the coordinator aborts them.
    ProduceLoad transactional_producer(const std::string& topic, bool may_rest = true) {
        ProduceLoad load = producer(topic);
        make_idempotent(load);
        load.delivery_timeout = ProduceLoad().delivery_timeout;
        load.transaction_records = dice_.between(1, dice_.percent(85) ? 3 : 8);
        load.every = *load.every + plan_.gap;
        const Duration length =
            dice_.percent(85) ? *load.every * load.transaction_records : Duration();
        // An abort discards the records that are not sent yet, so it usually waits for them.
        const bool sends_all = dice_.percent(80);
        const Duration sending = dice_.between(plan_.patience / 32, plan_.patience / 16);
        if (sends_all) load.linger = std::min(load.linger, sending);
        const Duration hold_min = sends_all ? load.linger + sending : Duration();
        load.transactions = transactions(length + load.linger + hold_min);
        load.transactions.hold = std::max(load.transactions.hold, hold_min);
        if (!may_rest || dice_.percent(25)) keep_open(load);
        if (dice_.percent(5)) load.transactions.abort_every = 1;
        if (dice_.percent(8))
            load.transactions.hold = load.transactions.timeout + plan_.draw_period(dice_);
        return load;
    }

    ConsumeLoad consumer() {
        ConsumeLoad load;
        load.is_repeating = dice_.percent(40);
        load.is_read_committed = dice_.percent(plan_.has(Feature::transactions) ? 80 : 10);
        load.request_timeout = std::max(request_timeout(), reader_timeout_min);
        return load;
    }

    // Keeps what the members of a group have in common.
    MemberLoad member_like(MemberLoad load) {
        load.poll_records_max = dice_.magnitude(1, 64);
        load.work = work();
        const Duration poll = load.work * load.poll_records_max;
        load.poll_interval_max =
            poll * 2 + plan_.draw_timeout(dice_) * (dice_.percent(80) ? 2 : 20);
        load.request_timeout = request_timeout();
        load.fetch_wait_max = dice_.magnitude(
            std::min(plan_.patience / (dice_.percent(15) ? 16 : 2), load.request_timeout / 2),
            std::min(plan_.patience, load.request_timeout / 2));
        if (load.protocol == MemberProtocol::streams)
            load.process = dice_.percent(30) ? "shared" : "";
        load.is_static = dice_.percent(load.is_static ? 85 : 25);
        load.is_read_committed = dice_.percent(plan_.has(Feature::transactions) ? 70 : 5);
        if (!load.output.empty()) load.transactions = transactions(poll * 2 + plan_.patience);
        if (load.protocol != MemberProtocol::classic) return load;
        load.session_timeout = plan_.draw_timeout(dice_);
        load.heartbeat_interval = load.session_timeout / dice_.pick({3, 3, 3, 4, 6});
        load.heartbeat_interval = Duration::milliseconds(load.heartbeat_interval.milliseconds());
        return load;
    }

    // Keeps what the workers of a share group have in common.
    WorkerLoad worker_like(WorkerLoad load) {
        load.poll_records_max = dice_.magnitude(1, 32);
        const bool is_slow = load.work >= plan_.patience / 8 || dice_.percent(8);
        load.work = is_slow ? dice_.between(plan_.patience / 8, plan_.patience) : work();
        load.fail_every = dice_.percent(40) ? dice_.between(2, 9) : 0;
        load.reject_every = dice_.percent(30) ? dice_.between(2, 9) : 0;
        if (dice_.percent(25)) load.renew_every = dice_.between(plan_.patience / 8, plan_.patience);
        load.request_timeout = std::max(request_timeout(), reader_timeout_min);
        return load;
    }

    void tune(LoadSpec& load) {
        const std::size_t share = dice_.pick<std::size_t>({0, 0, 10, 30});
        for (const TuningOption& option : tuning_options()) {
            const bool is_of_versions = option.key == "versions";
            if (is_of_versions && !plan_.has(Feature::old_clients)) continue;
            const std::size_t usual = option.count == &Tuning::decoy_weight ? share + 15 : share;
            if (dice_.percent(is_of_versions ? 60 : usual))
                draw_tuning(option, load, [this] { return dice_.next(); });
        }
        // The records of a burst share few batches, so the budget allows more of them.
        auto* const producer = std::get_if<ProduceLoad>(&load.work);
        if (producer == nullptr) return;
        shape_batches(load.tuning);
        if (load.tuning.burst_count == 0) return;
        const Duration gap = *producer->every / std::min<std::int64_t>(load.tuning.burst_count, 4);
        producer->every = dice_.magnitude(gap, gap * 2);
    }

private:
    // The producer spends its time in transactions, not between them. So those of several producers
    // overlap, and what is left of one transaction meets the next.
    void keep_open(ProduceLoad& load) {
        const Duration gap = dice_.between(*load.every / 10, *load.every / 4);
        const Duration saved =
            std::min((*load.every - gap) * load.transaction_records, plan_.patience);
        load.every = std::max(gap, one_millisecond);
        load.transactions.hold = load.transactions.hold + saved;
        load.transactions.timeout = load.transactions.timeout + saved;
    }

    // If each batch has one record and all timestamps rise, a log start, a search or a compaction
    // never ends inside a batch, and the first, last and newest record are the same.
    void shape_batches(Tuning& tuning) {
        if (tuning.burst_count == 0 && dice_.percent(plan_.has_cleanup() ? 65 : 30))
            tuning.burst_count = dice_.between(2, 4);
        if (tuning.time_jitter == Duration() && dice_.percent(20))
            tuning.time_jitter = dice_.magnitude(one_millisecond, plan_.patience / 4);
    }

    // The default can keep the end of a run waiting for half a minute.
    Duration request_timeout() {
        return dice_.percent(97) ? plan_.draw_timeout(dice_) : ProduceLoad().request_timeout;
    }

    // One reader alone can keep up with the producers.
    Duration work() {
        if (dice_.percent(40)) return {};
        return dice_.magnitude(one_millisecond, std::min(plan_.gap, Duration::seconds(1)));
    }

    TransactionOptions transactions(Duration length) {
        TransactionOptions options;
        if (dice_.percent(70)) options.abort_every = dice_.between(2, 5);
        if (dice_.percent(50)) options.hold = dice_.magnitude(one_millisecond, plan_.patience / 2);
        options.timeout =
            std::min(length + options.hold + plan_.draw_timeout(dice_), Duration::seconds(300));
        options.keeps_epoch = dice_.percent(30);
        return options;
    }

    void draw_keys(ProduceLoad& load) {
        const std::size_t style = dice_.below(10);
        load.is_keyed = style < 2;
        if (style == 2) load.key = "only";
        if (style <= 2) return;
        load.key_count = dice_.magnitude(1, 64);
        if (dice_.percent(60)) load.delete_every = dice_.between(2, 9);
    }

    std::int64_t batch_bytes_max(const std::string& name) const {
        for (const auto& [key, value] : find_topic(setup_, name)->configs) {
            if (key == settings::max_message_bytes.key) return *config::parse_integer(value);
        }
        return INT32_MAX;
    }

    // Such a topic refuses records without a key.
    bool is_compacted(const std::string& name) const {
        const broker::Properties file = server_properties(setup_, setup_.brokers.front());
        const auto policy = file.find(settings::cleanup_policy.synonyms[0]);
        return has_compaction(find_topic(setup_, name)->configs) ||
               (policy != file.end() &&
                has_compaction({{settings::cleanup_policy.key, policy->second}}));
    }

    const Plan& plan_;
    Dice& dice_;
    const Scenario& setup_;
};

// Decides which loads a scenario has.
class LoadDrawer {
public:
    LoadDrawer(const Plan& plan, Dice& dice, Scenario& scenario)
        : plan_(plan),
          dice_(dice),
          scenario_(scenario),
          options_(plan, dice, scenario),
          inputs_(scenario.topics) {}

    void add_kafka_loads() {
        add_producers();
        for (std::size_t left = dice_.pick<std::size_t>({0, 1, 1, 1, 2}); left > 0; --left)
            add_reader("r", options_.consumer());
        if (plan_.has(Feature::classic_groups)) add_group(MemberProtocol::classic);
        if (plan_.has(Feature::consumer_groups)) add_group(MemberProtocol::consumer);
        if (plan_.has(Feature::streams_groups)) add_group(MemberProtocol::streams);
        if (plan_.has(Feature::share_groups)) add_share_group();
        add_administrators();
        if (dice_.percent(1)) add_models();
        if (dice_.percent(3)) add_users_of_schemas();
        if ((plan_.has_groups() || plan_.has(Feature::share_groups)) &&
            dice_.percent(plan_.has(Feature::transactions) ? 35 : 25))
            add_drifters();
        // A broker waits for five to ten seconds before it gives up on such a client.
        if (dice_.percent(plan_.end() > Duration::seconds(12) ? 12 : 2)) add_hog();
    }

    void add_zookeeper_loads() {
        enum : std::size_t { writers = 1, locks = 2, watches = 4, plain = 8 };

        const std::size_t kinds = 1 + dice_.below(2 * plain - 1);  // any but the empty set
        for (std::size_t left = (kinds & writers) != 0 ? 1 + dice_.below(2) : 0; left > 0; --left) {
            const Duration every = std::max(rounds_of(16, 80), option_time_min);
            add_session("random", RandomWork{.every = every, .is_varied = dice_.percent(75)});
        }
        if ((kinds & (writers | locks)) != 0 && scenario_.ensemble.size() > 1 && dice_.percent(70))
            add_znode_readers();
        if ((kinds & locks) != 0) add_lock_holders();
        if ((kinds & watches) != 0) {
            add_session("present", PresenceWork{dice_.percent(20)});
            add_session("present", WatchWork{.is_of_children = true});
            add_session(
                "random/a",
                WatchWork{
                    .watching = dice_.pick(
                        {Watching::always, Watching::always, Watching::once, Watching::never})});
        }
        if ((kinds & plain) != 0) add_session("", PlainWork{});
    }

private:
    using Work = decltype(LoadSpec::work);

    void add(std::string_view prefix, std::string topic, Work work) {
        LoadSpec load{.client = unused_name(scenario_, prefix),
                      .topic = std::move(topic),
                      .work = std::move(work)};
        options_.tune(load);
        scenario_.loads.push_back(std::move(load));
    }

    void add_reader(std::string_view prefix, Work work) {
        add(prefix, any_input(), std::move(work));
    }

    std::string any_input() { return dice_.pick(inputs_).name; }

    // Returns the interval of something that happens so often in the whole run.
    Duration rounds_of(std::int64_t low, std::int64_t high) {
        return dice_.magnitude(plan_.end() / high, plan_.end() / low);
    }

    // Adds a topic whose writers give their records no keys.
    std::string add_output_topic(std::string name, std::int32_t partitions) {
        scenario_.topics.push_back({name,
                                    partitions,
                                    inputs_.front().replicas,
                                    {{settings::cleanup_policy.key, "delete"}}});
        return name;
    }

    void add_producers() {
        const bool has_transactions = plan_.has(Feature::transactions);
        for (const TopicSpec& topic : inputs_) {
            const bool is_transactional =
                has_transactions && (&topic == &inputs_.back() || dice_.percent(60));
            if (is_transactional) add_transactional_producers(topic.name);
            if (!is_transactional || dice_.percent(30))
                add("p", topic.name, lasting(options_.producer(topic.name)));
            if (plan_.has_cleanup() && dice_.percent(40)) add_brief_producer(topic.name);
            if (!dice_.percent(20)) continue;
            ProduceLoad further = options_.producer(topic.name);
            further.starts_later = dice_.percent(30);
            add("p", topic.name, std::move(further));
        }
    }

    // If the main producer of a topic ends early, the faults find little to harm.
    ProduceLoad lasting(ProduceLoad load) {
        if (load.count && dice_.percent(70)) *load.count += 16;
        return load;
    }

    // The replicas must remember this producer when its few records have left their logs.
    void add_brief_producer(const std::string& topic) {
        ProduceLoad load = options_.producer(topic);
        make_idempotent(load);
        load.count = dice_.between(1, 3);
        add("p", topic, std::move(load));
    }

    // Their transactions overlap and enclose each other, and many are aborted.
    void add_overlapping_producers(const std::string& topic) {
        for (std::size_t left = dice_.pick<std::size_t>({2, 2, 3}); left > 0; --left) {
            ProduceLoad load = lasting(options_.transactional_producer(topic, false));
            load.transactions.abort_every = dice_.pick({1, 2, 2, 3});
            add("p", topic, std::move(load));
        }
    }

    // A second producer with the same id fences the first.
    void add_transactional_producers(const std::string& topic) {
        if (dice_.percent(25)) return add_overlapping_producers(topic);
        ProduceLoad first = lasting(options_.transactional_producer(topic));
        ProduceLoad second = options_.transactional_producer(topic);
        if (dice_.percent(47)) first.transactions.id = second.transactions.id = topic + "-writer";
        second.starts_later = !second.transactions.id.empty();
        add("p", topic, std::move(first));
        if (second.starts_later || dice_.percent(50)) add("p", topic, std::move(second));
    }

    bool may_mix_protocols() const {
        const broker::Properties file = server_properties(scenario_, scenario_.brokers.front());
        return plan_.has(Feature::classic_groups) &&
               !file.contains(settings::group_consumer_migration_policy.key);
    }

    void add_group(MemberProtocol protocol) {
        MemberLoad common{.group = std::string(trace::spelling(protocol)) + "-group",
                          .protocol = protocol};
        const std::string topic = any_input();
        if (dice_.percent(12)) common.from = OffsetReset::latest;
        if (plan_.has(Feature::transactions) &&
            dice_.percent(protocol == MemberProtocol::streams ? 35 : 60))
            add_results(common);
        if (protocol != MemberProtocol::streams) draw_habits(common);
        common.is_static = dice_.percent(25);
        const bool do_habits_differ = protocol != MemberProtocol::streams && dice_.percent(20);
        const bool is_mixed =
            protocol == MemberProtocol::consumer && may_mix_protocols() && dice_.percent(75);
        const std::size_t count = dice_.pick<std::size_t>({is_mixed ? 2U : 1U, 2, 2, 3, 3});
        for (std::size_t number = 0; number < count; ++number) {
            MemberLoad own = common;
            if (is_mixed && (number < 2 ? number == 0 : dice_.percent(50))) {
                own.protocol = MemberProtocol::classic;
                own.assignor = Assignor::unset;
            }
            if (do_habits_differ && number > 0 && own.commit != CommitMode::never)
                own.commit =
                    dice_.pick({CommitMode::after, CommitMode::automatic, CommitMode::before});
            own.starts_later = number > 0 && dice_.percent(30);
            const bool reads_another = protocol != MemberProtocol::streams && dice_.percent(10);
            add("m", reads_another ? any_input() : topic, options_.member_like(std::move(own)));
        }
    }

    void draw_habits(MemberLoad& member) {
        const std::vector<Assignor> assignors = assignors_of(member);
        if (dice_.percent(75)) member.assignor = dice_.pick(assignors);
        if (dice_.percent(member.output.empty() ? 35 : 20))
            member.commit = dice_.pick({CommitMode::automatic,
                                        CommitMode::automatic,
                                        CommitMode::before,
                                        CommitMode::never});
    }

    void add_results(MemberLoad& member) {
        member.output = add_output_topic(std::string(trace::spelling(member.protocol)) + "-results",
                                         dice_.pick({1, 2}));
        // A jump of a clock is never healed. If the topic refused the timestamp of each result for
        // it, the member would repeat one transaction for ever.
        for (const char* const key : {settings::message_timestamp_before_max_ms.key,
                                      settings::message_timestamp_after_max_ms.key})
            scenario_.topics.back().configs.emplace_back(key, std::to_string(INT64_MAX));
        if (dice_.percent(50)) add("r", member.output, options_.consumer());
    }

    bool has_dead_letters() const {
        if (scenario_.release.empty()) return false;
        const auto levels =
            metadata::initial_levels(*metadata::find_release(scenario_.release), {});
        const auto share = levels->find(metadata::share_version);
        return share != levels->end() && share->second >= 2;
    }

    void add_share_group() {
        WorkerLoad common{.group = "share-group",
                          .from = dice_.percent(85) ? OffsetReset::earliest : OffsetReset::latest};
        // If all workers are slow, one acknowledges records whose locks have passed to another.
        if (dice_.percent(20)) common.work = plan_.patience;
        if (dice_.percent(40)) common.poison = dice_.magnitude(1, 40);
        if (has_dead_letters() && dice_.percent(80)) {
            common.dead_letters = add_output_topic("dlq.jobs", 1);
            scenario_.topics.back().configs.emplace_back(
                settings::errors_deadletterqueue_group_enable.key,
                "true");
        }
        const std::string topic = any_input();
        const std::size_t count = dice_.pick<std::size_t>({1, 2, 2, 3});
        for (std::size_t number = 0; number < count; ++number) {
            common.starts_later = number > 0 && dice_.percent(25);
            add("w", topic, options_.worker_like(common));
        }
    }

    void add_administrators() {
        if (plan_.has(Feature::reassignment) && dice_.percent(70))
            add_reader("a", ReassignLoad{rounds_of(3, 12)});
        if (plan_.has(Feature::voters)) add("a", "", VotersLoad{rounds_of(4, 12)});
        if (dice_.percent(8)) add_reader("a", PipelineLoad{rounds_of(4, 20)});
        if (dice_.percent(30)) add_inspectors();
        if (dice_.percent(25)) add("x", "", MisfitLoad{rounds_of(24, 80)});
        const std::size_t local_percent = plan_.has_cleanup() ? 40 : 15;
        if (dice_.percent(plan_.has(Feature::tiers) ? 85 : local_percent))
            add("a", "", InspectLoad{.every = rounds_of(32, 80), .is_of_records = true});
        if (dice_.percent(plan_.has(Feature::snapshots) || plan_.has(Feature::voters) ? 35 : 8))
            add("a",
                "",
                TopicsLoad{dice_.magnitude(1, 8), dice_.between(1, 2), dice_.magnitude(2, 10)});
    }

    // No other load opens fetch sessions, so only a second inspector can evict one.
    void add_inspectors() {
        add("a", "", InspectLoad{rounds_of(16, 64)});
        if (!dice_.percent(20)) return;
        add("a", "", InspectLoad{rounds_of(16, 64)});
        put(scenario_.broker_configs,
            settings::max_incremental_fetch_session_cache_slots.key,
            std::to_string(scenario_.reactors));
    }

    void add_drifters() {
        for (std::size_t left = 2 + dice_.below(2); left > 0; --left)
            add("d", "", DriftLoad{std::max(rounds_of(24, 64), option_time_min)});
    }

    // Also lowers the limit that the hog is to reach.
    void add_hog() {
        constexpr std::int64_t request_bytes_max = 1 << 21;
        const auto limit = [this](const char* key, std::int64_t value) {
            put(scenario_.broker_configs, key, std::to_string(value));
        };
        HogLoad hog{.connection_count = dice_.between(100, 200), .every = rounds_of(1, 3)};
        const std::size_t choice = dice_.below(4);
        if (choice == 0) limit(settings::max_connections.key, 150);
        if (choice == 1) limit(settings::max_connections_per_ip.key, dice_.between(24, 96));
        if (choice > 1) {
            limit(settings::socket_request_max_bytes.key, request_bytes_max);
            limit(settings::queued_max_request_bytes.key, request_bytes_max);
            hog.connection_count = dice_.between(2, 4) * scenario_.reactors;
            hog.request_bytes = dice_.between(request_bytes_max / 2, request_bytes_max);
        }
        add("h", "", hog);
    }

    // These models only produce and consume, so they are rare.
    void add_models() {
        const std::string rows = add_output_topic("rows", dice_.pick({1, 3}));
        const std::string positions = add_output_topic("positions", dice_.pick({1, 2}));
        const std::string totals = add_output_topic("totals", dice_.pick({1, 2}));
        add("s",
            rows,
            SourceLoad{positions,
                       {"ana", "bia", "caio", "duda"},
                       rounds_of(4, 16),
                       dice_.between(1, 3)});
        add("j", rows, JobLoad{totals, dice_.between(1, 3), dice_.percent(50)});
    }

    // A reader that needs a field which is not written ends at its first record.
    void add_users_of_schemas() {
        std::string registry;
        if (dice_.percent(60)) {
            registry = unused_name(scenario_, "s");
            const std::string schemas = add_output_topic("schemas", 1);
            using enum Compatibility;
            add("s", schemas, RegistryLoad{dice_.pick({backward, forward, full, none})});
        }
        const std::string topic = add_output_topic("prices", dice_.pick({1, 2}));
        const auto add_user = [&](std::string_view prefix, auto work, Schema fields) {
            work.schema = {std::move(fields), registry};
            add(prefix, topic, std::move(work));
        };
        const auto needed = [&] { return Schema{dice_.percent(85) ? "price" : "tax"}; };
        add_user("p", options_.producer(topic), {"id", "price"});
        const ConsumeLoad consumer = options_.consumer();
        add_user("r", consumer, needed());
        if (plan_.has(Feature::classic_groups)) {
            const MemberLoad member = options_.member_like({.group = "price-group"});
            add_user("m", member, needed());
        }
        if (!plan_.has(Feature::share_groups)) return;
        const WorkerLoad worker = options_.worker_like({.group = "price-queue"});
        add_user("w", worker, needed());
    }

    void add_session(const std::string& name, decltype(SessionLoad::work) work) {
        SessionLoad load{.work = std::move(work), .session_timeout = plan_.draw_timeout(dice_)};
        if (!name.empty()) load.path = std::string(load_znode_prefix) + name;
        if (dice_.percent(25)) load.servers = dice_.some(scenario_.ensemble, 1 + dice_.below(2));
        add("k", "", std::move(load));
    }

    // Each server keeps a client, also when it lags or has been deposed.
    void add_znode_readers() {
        for (const std::string& server : scenario_.ensemble) {
            const Duration every = std::max(rounds_of(24, 60), option_time_min);
            add_session("random", RandomWork{.every = every, .only_reads = true});
            std::get<SessionLoad>(scenario_.loads.back().work).servers = {server};
        }
    }

    void add_lock_holders() {
        LockWork lock{.is_herd = dice_.percent(25), .resource = unused_name(scenario_, "f")};
        add("f", "", ResourceLoad{});
        for (std::size_t left = 2 + dice_.below(2); left > 0; --left) {
            lock.hold = std::max(rounds_of(6, 30), option_time_min);
            lock.rest = std::max(rounds_of(12, 60), option_time_min);
            lock.every = std::max(rounds_of(20, 60), option_time_min);
            add_session("lock", lock);
        }
    }

    const Plan& plan_;
    Dice& dice_;
    Scenario& scenario_;
    OptionDrawer options_;
    const std::vector<TopicSpec> inputs_;  // the topics that producers write
};

}  // namespace

void draw_loads(const Plan& plan, Dice& dice, Scenario& scenario) {
    LoadDrawer drawer(plan, dice, scenario);
    if (plan.has_brokers) drawer.add_kafka_loads();
    if (plan.has(Feature::zookeeper_clients)) drawer.add_zookeeper_loads();
    for (const auto& [key, value] : corrections_for(scenario))
        put(scenario.broker_configs, key, value);
}

LoadSpec draw_added_load(const Plan& plan,
                         Dice& dice,
                         const Scenario& setup,
                         const std::string& topic) {
    OptionDrawer options(plan, dice, setup);
    const auto peer = std::ranges::find_if(setup.loads, [&](const LoadSpec& load) {
        return load.topic == topic && !group_of_load(load).empty() && !starts_later(load);
    });
    LoadSpec load{.topic = topic};
    if (peer != setup.loads.end() && dice.percent(60)) {
        load.work = draw_again(plan, dice, setup, *peer).work;
    } else if (dice.percent(50)) {
        load.work = options.consumer();
    } else if (plan.has(Feature::transactions)) {
        load.work = options.transactional_producer(topic);
    } else {
        load.work = options.producer(topic);
    }
    load.client = unused_name(setup, "n");
    options.tune(load);
    return load;
}

LoadSpec draw_added_consumer(const Plan& plan,
                             Dice& dice,
                             const Scenario& setup,
                             const std::string& topic) {
    OptionDrawer options(plan, dice, setup);
    LoadSpec load{.client = unused_name(setup, "n"), .topic = topic, .work = options.consumer()};
    options.tune(load);
    return load;
}

LoadSpec draw_again(const Plan& plan, Dice& dice, const Scenario& setup, LoadSpec load) {
    OptionDrawer options(plan, dice, setup);
    std::visit(overloaded{[&](ProduceLoad& work) {
                              work = work.transaction_records > 0
                                         ? options.transactional_producer(load.topic)
                                         : options.producer(load.topic);
                          },
                          [&](ConsumeLoad& work) { work = options.consumer(); },
                          [&](MemberLoad& work) { work = options.member_like(work); },
                          [&](WorkerLoad& work) { work = options.worker_like(work); },
                          [](auto&) {}},
               load.work);
    return load;
}

}  // namespace glasslog::sim::fuzz
