#include "core/zookeeper_mode/active_controller.hpp"

#include "core/base/check.hpp"
#include "core/metadata/image/node_sets.hpp"
#include "core/runtime/rare_paths.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper::kafka {
namespace {

using protocol::WireError;

constexpr std::size_t waiting_requests_max = 10'000;
constexpr Duration first_balance_delay = Duration::seconds(5);  // as in Kafka
constexpr Duration response_delay_max = Duration::seconds(1);
constexpr Duration reload_delay = Duration::milliseconds(200);

// "" stands for a type of resource that has no znodes. ZooKeeper rejects "." and ".." in paths.
bool has_no_znode(const std::string& entity) {
    return entity.empty() || entity.ends_with("/.") || entity.ends_with("/..");
}

}  // namespace

void ActiveController::Asked::refuse(WireError error, std::string_view message) {
    if (shutdown_done) return shutdown_done({error, {}});
    done(metadata::refuse_all(std::get<metadata::Request>(request), error, message));
}

ActiveController::ActiveController(ControllerContext context,
                                   Mandate mandate,
                                   TopicIds topic_ids,
                                   runtime::Task fenced)
    : context_(context),
      mandate_(mandate),
      topic_ids_(std::move(topic_ids)),
      fenced_(std::move(fenced)),
      links_(context.runtime, context.options, mandate.epoch, [this] {
          may_complete_deletions_ = !deleting_.empty();
          work();
      }) {
    work();
    if (context_.options.controller.balance_interval == Duration::max()) return;
    const runtime::Runtime& runtime = context_.runtime;
    first_balance_timer_ =
        runtime.executor.at(runtime.clock.now() + first_balance_delay, gate_.wrap([this] {
            ask(protocol::ElectLeadersRequest{}, [](const metadata::Response&) {});
        }));
}

void ActiveController::stop() {
    gate_.close();
    links_.drop_all();
    release_responses();
    if (current_) waiting_.push_front(*std::exchange(current_, std::nullopt));
    for (Asked& asked : std::exchange(waiting_, {}))
        asked.refuse(WireError::not_controller);
}

void ActiveController::ask(metadata::Request request, metadata::Answer<metadata::Response> done) {
    enqueue({std::move(request), std::move(done), {}, {}});
}

void ActiveController::ask(const protocol::ControlledShutdownRequest& request,
                           metadata::Answer<protocol::ControlledShutdownResponse> done) {
    enqueue({request, {}, std::move(done), {}});
}

void ActiveController::enqueue(Asked asked) {
    if (waiting_.size() >= waiting_requests_max) return asked.refuse(WireError::request_timed_out);
    waiting_.push_back(std::move(asked));
    work();
}

void ActiveController::notify(const std::string& path) {
    fired_.insert(path);
    work();
}

void ActiveController::configs_changed(const std::vector<metadata::Record>& records) {
    if (decider_) replay(records);
}

// ---------------------------------------------------------------------------------------- events

// Begins the next event, which ends with finish(). Watches come first, so that no request is
// decided with a list of brokers that is known to be outdated. Events do not overlap, because the
// image changes only when the writes have succeeded: a second decision would be based on the state
// that the first is replacing. execute() asserts it.
void ActiveController::work() {
    if (std::exchange(is_busy_, true)) return;
    if (!decider_) return load();
    if (fired_.erase(paths::brokers) > 0) return read_broker_list();
    if (!fired_.empty()) return read(fired_.extract(fired_.begin()).value());
    if (std::exchange(may_complete_deletions_, false) && complete_deletions()) return;
    if (links_.is_idle()) release_responses();
    if (std::exchange(is_timer_due_, false)) {
        Plan plan = new_plan();
        plan.add_decision(decider_->on_timer(moment()).records, AskedBy::other, context_.configs);
        arm_timer();
        return execute(std::move(plan));
    }
    is_busy_ = !waiting_.empty();
    if (waiting_.empty()) return;
    current_ = std::move(waiting_.front());
    waiting_.pop_front();
    if (auto* const request = std::get_if<metadata::Request>(&current_->request))
        return decide(*request);
    shut_down(std::get<protocol::ControlledShutdownRequest>(current_->request));
}

void ActiveController::read_broker_list() {
    const runtime::Runtime& runtime = context_.runtime;
    const Duration pause = forced_pause(runtime, runtime::RarePath::late_broker_list);
    if (pause == Duration()) return read(paths::brokers);
    pause_timer_ = runtime.executor.at(runtime.clock.now() + pause,
                                       gate_.wrap([this] { read(paths::brokers); }));
}

void ActiveController::finish() {
    current_.reset();
    context_.runtime.executor.post(gate_.wrap([this] {
        is_busy_ = false;
        work();
    }));
}

// Any broker may write a configuration, so its znode is read before the decision that counts. A
// write replaces the whole znode, and one from an old copy would undo the other broker's change. It
// also names the version that was read, and fails if that change comes in between.
void ActiveController::decide(const metadata::Request& request) {
    if (std::holds_alternative<protocol::AlterPartitionRequest>(request))
        return write_decision(request);
    // If the last block cannot be read, the image begins at id 0 again. Two producers would share
    // an id, and leaders would drop the records of one as duplicates of the other's.
    // write_decision() asserts it.
    if (std::holds_alternative<protocol::AllocateProducerIdsRequest>(request) &&
        !has_producer_ids_) {
        current_->refuse(WireError::unknown_server_error);
        return finish();
    }
    auto entities = entities_of(decider_->handle(request, {}, moment()).records, *image());
    if (std::ranges::any_of(entities, has_no_znode)) {
        current_->refuse(WireError::invalid_request,
                         "ZooKeeper mode cannot store settings or ACLs of this type or name");
        return finish();
    }
    context_.configs.read(entities, gate_.wrap([this, &request, entities] {
        // The write would replace settings that nobody has seen, such as an unlimited retention.
        const auto is_unknown = [this](const std::string& entity) {
            const ConfigWatch::Stored* const stored = context_.configs.find(entity);
            return stored != nullptr && stored->is_stand_in;
        };
        const bool replaces_all = std::holds_alternative<metadata::CreateTopics>(request);
        if (replaces_all || std::ranges::none_of(entities, is_unknown))
            return write_decision(request);
        current_->refuse(
            WireError::invalid_request,
            "the znode of these settings cannot be read; correct it with glasslog zk set");
        finish();
    }));
}

void ActiveController::write_decision(const metadata::Request& request) {
    CHECK(
        has_producer_ids_ || !std::holds_alternative<protocol::AllocateProducerIdsRequest>(request),
        "a block of producer ids follows the last one");
    metadata::Decision decision = decider_->handle(request, {}, moment());
    const auto* const altering = std::get_if<protocol::AlterPartitionRequest>(&request);
    const bool is_of_leader = altering != nullptr && !altering->topics.empty();
    Plan plan = new_plan();
    plan.add_decision(decision.records,
                      is_of_leader ? AskedBy::leader : AskedBy::other,
                      context_.configs);
    current_->respond = [this,
                         is_of_user = metadata::is_user_operation(request),
                         response = std::move(decision.replies.front().response)]() mutable {
        if (!is_of_user) return current_->done(std::move(response));
        responses_.emplace_back(
            [done = std::move(current_->done), response = std::move(response)]() mutable {
                done(std::move(response));
            });
    };
    execute(std::move(plan));
}

// The broker stays live until it closes its session, but cannot become leader or join an ISR.
void ActiveController::shut_down(const protocol::ControlledShutdownRequest& request) {
    const NodeId id = request.broker_id;
    const metadata::Broker* const broker = image()->find_broker(id);
    // A late request of an earlier registration would take the running broker out of all ISRs. That
    // broker would also count as shutting down, and could not join them again until its next
    // restart.
    if (broker == nullptr ||
        (request.broker_epoch != no_broker_epoch && request.broker_epoch < broker->epoch)) {
        current_->refuse(broker == nullptr ? WireError::broker_not_available
                                           : WireError::stale_broker_epoch);
        return finish();
    }
    protocol::BrokerRegistrationChangeRecord change;
    change.broker_id = id;
    change.broker_epoch = shutting_down_[id] = broker->epoch;
    change.in_controlled_shutdown = 1;
    replay({change});
    Plan plan = new_plan();
    protocol::ControlledShutdownResponse response;
    image()->topics.for_each([&](const std::string& name, const metadata::TopicPtr& topic) {
        if (deleting_.contains(topic->id)) return;
        for (std::size_t at = 0; at < topic->partitions.size(); ++at) {
            if (!plan.hand_over(*topic, index_at(at), id) &&
                topic->partitions[at].replicas.size() > 1)
                response.remaining_partitions.push_back({name, index_at(at)});
        }
    });
    current_->respond = [this, response = std::move(response)] {
        responses_.emplace_back(
            [done = std::move(current_->shutdown_done), response]() mutable { done(response); });
    };
    execute(std::move(plan));
}

// ---------------------------------------------------------------------------------------- writes

// Brokers and clients learn of a decision only after ZooKeeper has it. Otherwise a broker could
// lead in an epoch that was never written, and the next controller would give that epoch to another
// broker. The property `one-leader-per-epoch` checks it.
void ActiveController::execute(Plan plan) {
    CHECK(is_busy_, "no other event begins until these writes are answered");
    std::vector<Write> writes = plan.take_writes();
    if (current_ && is_oversized(writes)) {
        current_->refuse(WireError::policy_violation,
                         "a znode would exceed ZooKeeper's limit of 1 MB");
        return finish();
    }
    if (!writes.empty() && !plan.changes().empty()) add_trusted_epochs(writes);
    auto answered = [this, plan = std::move(plan)](const WriteResult& result) mutable {
        if (result.outcome != WriteOutcome::written) return write_failed(result);
        ConfigWatch::Entities entities = plan.entities();
        context_.configs.read(std::move(entities),
                              gate_.wrap([this, plan = std::move(plan)] { written(plan); }));
    };
    write_fenced(context_.session,
                 mandate_,
                 context_.options.rules.writes,
                 std::move(writes),
                 gate_.wrap(std::move(answered)));
}

// This write comes last, so that it shares the transaction of the states, and never claims that a
// restarted broker has left its ISRs before it has. If it fails, the znode is read again.
void ActiveController::add_trusted_epochs(std::vector<Write>& writes) {
    // A broker that is down stays, so that its return shows whether its directory is an old copy.
    constexpr std::size_t absent_count_max = 2'000;
    KnownBrokers known = live_;
    if (trusted_.size() < absent_count_max) known.insert(trusted_.begin(), trusted_.end());
    if (std::exchange(trusted_, known) != known)
        writes.push_back({{set_data(paths::trusted_epochs, known_brokers_text(known))}});
}

void ActiveController::written(const Plan& plan) {
    replay(plan.records());
    for (const metadata::Record& record : plan.records()) {
        // Reading the znode of a new topic sets its watch.
        if (const auto* const topic = std::get_if<protocol::TopicRecord>(&record))
            fired_.insert(paths::topic(topic->name));
    }
    PartitionChanges changes = plan.changes();
    for (const Uuid& topic : plan.deletions())
        begin_deletion(topic, changes);
    if (current_) current_->respond();
    if (std::exchange(have_brokers_changed_, false) || !changes.empty())
        links_.announce(*image(), changes, deleting_);
    if (!responses_.empty() && !response_timer_.is_armed()) {
        const runtime::Runtime& runtime = context_.runtime;
        response_timer_ = runtime.executor.at(runtime.clock.now() + response_delay_max,
                                              gate_.wrap([this] { release_responses(); }));
    }
    finish();
}

// Some of the writes may have been executed, so the image can differ from the znodes. Suppose that
// C was added to an ISR, but the reply was lost. With the old image, this controller would not take
// C out when it fails, nor announce the new ISR. So the image is dropped and read again; new_plan()
// asserts that nothing is decided meanwhile. NOT_CONTROLLER makes the sender retry its request.
void ActiveController::write_failed(const WriteResult& result) {
    if (result.outcome == WriteOutcome::fenced) {
        log(trace::LogLevel::warning,
            fmt::format("ZooKeeper has rejected a write with controller epoch {}, because there is "
                        "a newer one",
                        mandate_.epoch));
        return fenced_();
    }
    log(trace::LogLevel::warning,
        fmt::format("a write to ZooKeeper has failed with {}; reading all znodes again",
                    result.problem));
    if (current_) std::exchange(current_, std::nullopt)->refuse(WireError::not_controller);
    drop_image();
    const runtime::Runtime& runtime = context_.runtime;
    reload_timer_ =
        runtime.executor.at(runtime.clock.now() + reload_delay, gate_.wrap([this] { finish(); }));
}

// A user who gets the response can usually see the change on every broker, and can create a topic
// that was just deleted.
void ActiveController::release_responses() {
    response_timer_.cancel();
    for (runtime::Task& respond : std::exchange(responses_, {}))
        respond();
}

void ActiveController::arm_timer() {
    timer_ = context_.runtime.executor.at(decider_->soft().next_deadline(), gate_.wrap([this] {
        is_timer_due_ = true;
        work();
    }));
}

// There is no log, so the offsets only count the records.
void ActiveController::replay(const std::vector<metadata::Record>& records) {
    if (!records.empty())
        decider_->replay(records, moment().next_offset, LeaderEpoch(mandate_.epoch));
}

metadata::Moment ActiveController::moment() const {
    return {context_.runtime.clock.now(), image()->offset + 1};
}

Plan ActiveController::new_plan() const {
    CHECK(decider_.has_value(), "after a failed write, the znodes are read before any decision");
    return {*image(), context_.options, mandate_.epoch};
}

void ActiveController::log(trace::LogLevel level, std::string text) const {
    trace::log(context_.runtime.trace, level, "controller", std::move(text));
}

}  // namespace glasslog::zookeeper::kafka
