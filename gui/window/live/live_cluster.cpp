#include "gui/window/live/live_cluster.hpp"

#include "core/base/encoding/murmur2.hpp"
#include "gui/stage/pace/director.hpp"
#include "gui/window/live/changes.hpp"
#include "gui/window/live/interpreter.hpp"
#include "gui/window/live/record_clients.hpp"
#include "gui/window/live/refusals.hpp"
#include "gui/window/live/temporary_cluster.hpp"
#include "gui/window/sources/cluster_source.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

namespace glasslog::gui {
namespace {

// The source delivers events this often, so looking more often would find nothing.
constexpr Duration resting_wait = Duration::milliseconds(100);
constexpr Duration notice_length = Duration::seconds(12);
constexpr std::size_t waiting_changes_max = 8;
constexpr const char* further_user_name = tr_later("you (%1)");  // with the topic

Cast live_cast(bool is_temporary) {
    Cast cast;
    for (const char* const name : {user_name, unknown_producer_name})
        cast.actors[name].name = tr_both(name);
    if (is_temporary)
        cast.actors[fmt::format("c{}", TemporaryCluster::broker_count + 1)].name =
            tr_both("Controller");
    return cast;
}

// The threads and connections of a cluster whose address is known.
struct LiveClients {
    explicit LiveClients(const ClusterAccess& given)
        : access(given), source(attach(given)), records(given), worker(given) {}

    ClusterAccess access;
    std::unique_ptr<AttachedSource> source;
    RecordClients records;
    browser::Worker worker;
};

class LiveCluster final : public RealCluster {
public:
    explicit LiveCluster(std::unique_ptr<TemporaryCluster> temporary)
        : temporary_(std::move(temporary)),
          director_(std::make_unique<Director>(live_cast(temporary_ != nullptr), Timing::real)) {}

    void connect(const ClusterAccess& access) { clients_.emplace(access); }

    Progress advance(Duration elapsed) override;

    const StageModel& model() const override { return director_->model(); }

    std::optional<Phrase> refusal_of(const Gesture& gesture) const override;

    std::optional<Phrase> question_before(const Gesture& gesture) const override {
        return refusal_of(gesture) ? std::nullopt : live_question(gesture, facts());
    }

    Expected<void, Phrase> apply(const Gesture& gesture) override;

    void set_layer(Layer layer) override { director_->set_layer(layer); }

    Explanation why(const Subject& subject, const Translator& tr) const override;

    const std::vector<Moment>& moments() const override { return director_->moments(); }

    State state() const override;
    Phrase status() const override;

    std::string address() const override { return clients_ ? clients_->access.text() : ""; }

    bool is_locked() const override { return !temporary_ && clients_->access.lock.is_locked(); }

    void set_locked(bool is_wanted) override {
        if (!temporary_) clients_->access.lock.set_locked(is_wanted);
    }

private:
    LiveFacts facts() const {
        return {model(),
                switches_,
                producers_,
                temporary_ != nullptr,
                interpreter_.unsettled_count()};
    }

    void watch_process();
    void receive();
    void run_changes();
    bool show();
    void keep_producers();
    void add_producer(const std::string& topic);
    void notify(Phrase notice);

    void perform(const gestures::Switch& gesture);
    void perform(const gestures::Send& gesture);

    void perform(const gestures::SetAcks& gesture) {
        producers_.at(gesture.producer).acks = gesture.acks;
    }

    void perform(const gestures::AddProducer& gesture) { add_producer(gesture.topic); }

    void perform(const gestures::AddTopic& gesture);
    void perform(const gestures::Remove& gesture);

    // Each other gesture that live_refusal() allows is one Change.
    void perform(const auto& gesture) {
        if constexpr (requires { change_for(gesture); }) changes_.push_back(change_for(gesture));
    }

    std::unique_ptr<TemporaryCluster> temporary_;  // null for an attached cluster
    std::unique_ptr<Director> director_;
    Interpreter interpreter_;
    NodeSwitches switches_;
    OwnProducers producers_;
    std::deque<Change> changes_;
    std::int64_t sent_count_ = 0;
    bool is_running_ = false;
    bool was_locked_ = false;  // The layout Debug has a switch for the same lock.
    bool is_touched_ = false;  // by a gesture since the last advance()
    std::optional<client::ClientError> error_;
    Phrase notice_;
    Duration notice_left_;
    std::optional<LiveClients> clients_;
};

Progress LiveCluster::advance(Duration elapsed) {
    const auto before = std::pair(state(), status());
    notice_left_ = std::max(Duration(), notice_left_ - elapsed);
    bool has_changed = director_->advance(elapsed);
    if (temporary_) watch_process();
    if (clients_) {
        receive();
        run_changes();
        has_changed = show() || has_changed;
    }
    if (std::exchange(was_locked_, is_locked()) != is_locked()) has_changed = true;
    has_changed =
        std::exchange(is_touched_, false) || has_changed || before != std::pair(state(), status());
    const bool is_busy = director_->is_busy() || interpreter_.is_behind();
    if (temporary_ && temporary_->failure()) return {.has_changed = has_changed};
    return {has_changed, is_busy ? Duration() : resting_wait};
}

void LiveCluster::watch_process() {
    temporary_->poll();
    if (temporary_->failure()) return clients_.reset();
    if (clients_ || temporary_->address().empty()) return;
    const auto access = read_cluster_access(temporary_->address());
    if (!access) return;
    connect(*access);
    changes_ = {topic_creation(live_topic_names[0], TemporaryCluster::broker_count),
                group_preparation()};
}

void LiveCluster::receive() {
    if (!interpreter_.is_behind()) interpreter_.add(clients_->source->take().events);
    const RecordClients::News news = clients_->records.take();
    for (const FetchedRecord& record : news.records)
        interpreter_.learn(record);
    for (const SendResult& result : news.results)
        interpreter_.settle(result);
    if (news.send_error) notify(cause_and_advice(*news.send_error));
    error_ = clients_->source->error();
    if (!error_) error_ = news.read_error;

    const bool was_found = switches_.is_found();
    const bool was_busy = switches_.is_busy();
    switches_.find(clients_->source->brokers());
    if (const auto failure = switches_.take_failure()) notify(*failure);
    is_touched_ =
        is_touched_ || was_found != switches_.is_found() || was_busy != switches_.is_busy();
}

void LiveCluster::run_changes() {
    browser::Worker& worker = clients_->worker;
    worker.deliver();
    if (worker.is_busy() || changes_.empty()) return;
    worker.start(
        [this, change = std::move(changes_.front())](browser::Link& link) -> browser::Reply {
            const browser::Result<void> result = change(link);
            if (result) return {};
            return [this, error = result.error()] { notify(cause_and_advice(error)); };
        });
    changes_.pop_front();
}

// The cluster as it is found appears at once, and so does what the window has fallen behind on.
bool LiveCluster::show() {
    keep_producers();
    const Interpreter::Output output = interpreter_.take();
    for (const PartitionName& partition : output.dropped)
        clients_->records.drop(partition);
    for (const auto& [partition, from] : output.followed)
        clients_->records.follow(partition, from);
    for (const auto& [name, topic] : output.readers)
        director_->introduce(name, {topic, {}});
    director_->set_instant(!is_running_ || interpreter_.is_behind());
    for (const trace::Event& event : output.events)
        director_->see(event);
    director_->reach(output.time);
    const bool has_changed = director_->advance(Duration());

    StageModel& model = director_->model();
    for (StageProducer& producer : model.producers) {
        const auto own = producers_.find(producer.node.name);
        if (own == producers_.end()) continue;
        producer.acks = own->second.acks;
        producer.rate_per_second = 0;
        if (!model.cast.actors.contains(own->first))
            model.cast.actors[own->first].name = tr_both(further_user_name, own->second.topic);
    }
    const bool is_prepared = changes_.empty() && !clients_->worker.is_busy() &&
                             (model.topics.empty() ? !temporary_ || notice_left_ > Duration()
                                                   : !model.producers.empty());
    is_running_ = is_running_ || (!model.brokers.empty() && is_prepared);
    return has_changed;
}

// The user can send as long as there is a topic.
void LiveCluster::keep_producers() {
    std::erase_if(producers_, [this](const auto& entry) {
        const bool is_gone = live_topic(model(), entry.second.topic) == nullptr;
        if (is_gone) interpreter_.remove_card(entry.first);
        return is_gone;
    });
    if (producers_.empty() && !model().topics.empty()) add_producer(model().topics.front().name);
}

void LiveCluster::add_producer(const std::string& topic) {
    const std::string name =
        producers_.contains(user_name) ? phrase(further_user_name, topic).text() : user_name;
    producers_[name] = {.topic = topic};
    director_->introduce(name, {topic, {}});
    interpreter_.add_producer(name);
}

void LiveCluster::notify(Phrase notice) {
    notice_ = std::move(notice);
    notice_left_ = notice_length;
}

RealCluster::State LiveCluster::state() const {
    if (temporary_ && temporary_->failure()) return State::failed;
    if (is_running_) return State::running;
    return error_ && !temporary_ && model().brokers.empty() ? State::failed : State::starting;
}

Phrase LiveCluster::status() const {
    if (temporary_ && temporary_->failure()) return *temporary_->failure();
    if (state() == State::starting) {
        return temporary_ ? phrase("Starting three brokers and a controller…")
                          : phrase("Connecting to %1…", address());
    }
    if (notice_left_ > Duration()) return notice_;
    if (switches_.is_busy()) return phrase("Switching…");
    if (switches_.is_found() && is_running_ && running_broker_count(model()) == 0)
        return phrase("All brokers are off. Switch them on.");
    if (error_) return cause_and_advice(*error_);
    if (!model().topics.empty()) return {};
    const os::Dialing& dialing = clients_->access.dialing();
    if (!dialing.tls && !dialing.credentials) return phrase("The cluster has no topic yet.");
    return phrase(
        "No topic is visible. If there are any, your user needs an ACL for them: glasslog acl add");
}

std::optional<Phrase> LiveCluster::refusal_of(const Gesture& gesture) const {
    if (state() != State::running) return phrase("The cluster is not running.");
    if (changes_.size() == waiting_changes_max)
        return phrase("Earlier changes are still waiting. Try again later.");
    if (auto refusal = live_refusal(gesture, facts())) return refusal;
    if (is_locked()) return phrase("This cluster is read-only. Unlock it first.");
    return std::nullopt;
}

Expected<void, Phrase> LiveCluster::apply(const Gesture& gesture) {
    if (auto refusal = refusal_of(gesture)) return Unexpected{std::move(*refusal)};
    notice_left_ = {};
    is_touched_ = true;
    director_->hurry();
    std::visit([this](const auto& one) { perform(one); }, gesture);
    return {};
}

void LiveCluster::perform(const gestures::Switch& gesture) {
    using Order = NodeSwitches::Order;
    switches_.give(gesture.is_on ? Order::restart : Order::kill,
                   live_server(model(), gesture.node)->id);
}

// Records without a key go to the partitions in turns.
void LiveCluster::perform(const gestures::Send& gesture) {
    const OwnProducer& producer = producers_.at(gesture.producer);
    // The stage can still show a topic that has just been deleted.
    const std::int32_t count = std::max(1, interpreter_.partition_count(producer.topic));
    const PartitionIndex index = gesture.key.empty()
                                     ? PartitionIndex(std::int32_t(sent_count_ % count))
                                     : partition_of_key(as_bytes(gesture.key), count);
    const OwnRecord record{sent_count_++,
                           gesture.producer,
                           {producer.topic, index},
                           gesture.key,
                           gesture.value,
                           producer.acks};
    interpreter_.offer(record);
    clients_->records.send(record);
}

void LiveCluster::perform(const gestures::AddTopic& /*gesture*/) {
    const auto is_free = [this](const char* name) { return live_topic(model(), name) == nullptr; };
    const int replica_count = std::min(running_broker_count(model()), 3);
    changes_.push_back(
        topic_creation(*std::ranges::find_if(live_topic_names, is_free), replica_count));
}

void LiveCluster::perform(const gestures::Remove& gesture) {
    if (gesture.part.kind != Part::Kind::producer) return changes_.push_back(change_for(gesture));
    producers_.erase(gesture.part.name);
    interpreter_.remove_card(gesture.part.name);
}

Explanation LiveCluster::why(const Subject& subject, const Translator& tr) const {
    using Kind = Subject::Kind;
    Explanation explanation = director_->why(subject, tr);
    const bool is_of_producer =
        subject.kind == Kind::node &&
        std::ranges::any_of(model().producers, [&](const StageProducer& one) {
            return one.node.name == subject.name;
        });
    if (subject.kind != Kind::record && subject.kind != Kind::topic && !is_of_producer)
        return explanation;
    explanation.causes.push_back({.time = std::nullopt,
                                  .text = tr("Each producer chooses the partition with a hash of "
                                             "the key. This window uses murmur2, "
                                             "as Java does. kcat uses another hash, unless it gets "
                                             "-X partitioner=murmur2, so "
                                             "the same key can go to another partition.")});
    return explanation;
}

}  // namespace

std::unique_ptr<RealCluster> start_local_cluster(const std::string& program, int port) {
    return std::make_unique<LiveCluster>(std::make_unique<TemporaryCluster>(program, port));
}

std::unique_ptr<RealCluster> attach_cluster(const ClusterAccess& access) {
    auto cluster = std::make_unique<LiveCluster>(nullptr);
    cluster->connect(access);
    return cluster;
}

}  // namespace glasslog::gui
