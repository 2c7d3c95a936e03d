#include "core/zookeeper_mode/coordination.hpp"

#include "core/base/check.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "core/trace/log.hpp"
#include "core/trace/marks.hpp"
#include "core/zookeeper_mode/active_controller.hpp"
#include "core/zookeeper_mode/command_fence.hpp"
#include "core/zookeeper_mode/first_contact.hpp"
#include "core/zookeeper_mode/metadata_cache.hpp"

#include <algorithm>
#include <type_traits>
#include <utility>

namespace glasslog::zookeeper::kafka {

using protocol::WireError;

class Coordination::Core {
public:
    Core(const runtime::Runtime& runtime, ModeOptions options, UniqueFunction<void(IoError)> failed)
        : runtime_(runtime),
          to_zookeeper_(runtime.with(runtime.transport.to_controllers())),
          options_(std::move(options)),
          failed_(std::move(failed)),
          session_(
              to_zookeeper_,
              options_.client,
              [this] { session_renewed(); },
              [this](const WatchEvent& event) { notify(event); }),
          configs_(runtime,
                   session_,
                   options_,
                   [this](const auto& records) { configs_changed(records); }),
          publisher_(runtime) {}

    void connect(UniqueFunction<void(std::string)> done) {
        auto connected = [this, done = std::move(done)](Expected<std::string, IoError> id) mutable {
            if (!id) return fail(std::move(id).error().detail);
            options_.cluster_id = *id;
            publisher_.set_cluster_id(*id);
            done(std::move(*id));
        };
        first_contact_.emplace(to_zookeeper_, session_, options_, std::move(connected));
    }

    // The sync brings this broker's ZooKeeper server up to date. If a lagging one did not list a
    // new topic, the broker would take its logs for strays, and set them aside. The deletions
    // are listed first, because the znode of a deletion outlives those of its topic.
    void load(metadata::Broker self, TopicIds on_disk, runtime::Task done) {
        self_ = std::move(self);
        on_disk_ = std::move(on_disk);
        loaded_ = std::move(done);
        session_.send_until_answered(
            {sync("/"), get_children(paths::deletions), get_children(paths::topics)},
            [this](const Replies& listed) {
                if (const Error error = listed.back().error; error != Error::ok)
                    return fail(
                        fmt::format("cannot list the znode {}: {}", paths::topics, name(error)));
                const std::vector<std::string>& names = listed.back().names;
                session_.send_until_answered(
                    read_children(paths::topics, names),
                    [this, names, deletions = listed[1].names](const Replies& znodes) {
                        take_topics(names, znodes, deletions);
                    });
            });
    }

    void join(JoinListener listener) {
        listener_ = std::move(listener);
        ElectionListener of_election;
        of_election.on_registered = [this](BrokerEpoch epoch) { registered(epoch); };
        of_election.on_id_taken = [this] { wait_for_id(); };
        of_election.on_result = [this](std::optional<Mandate> mandate) { elected(mandate); };
        of_election.on_error = [this](std::string why) { fail(std::move(why)); };
        election_.emplace(runtime_, session_, self_, std::move(of_election));
        election_->run();
    }

    void close(runtime::Task done) {
        is_closed_ = true;
        failed_ = {};
        id_timer_.cancel();
        resign();
        session_.close(std::move(done));
    }

    template <typename Command>
    typename Command::Response take(const Command& request) {
        typename Command::Response response;
        response.error_code =
            refusal(protocol::api_name(Command::key),
                    {request.controller_id, request.controller_epoch, request.broker_epoch});
        if (response.error_code != WireError::none) return response;
        CHECK(request.broker_epoch == no_broker_epoch || request.broker_epoch >= self_.epoch,
              "the request is not meant for an earlier registration");
        response = cache_->take(request);
        if constexpr (std::is_same_v<Command, protocol::StopReplicaRequest>) {
            for (const auto& partition : response.partition_errors) {
                if (partition.error_code == WireError::fenced_leader_epoch)
                    trace::mark(runtime_.trace, trace::Mark::late_stop_replica);
            }
        }
        follow_topics();
        return response;
    }

    void metadata_updated() {
        publish();
        if (listener_.on_metadata) listener_.on_metadata();
    }

    ActiveController* controller() { return controller_.get(); }

    metadata::Publisher& publisher() { return publisher_; }

    const BrokerEpoch& epoch() const { return self_.epoch; }

    // Until this is called, each registration repeats the previous epoch of the first one, also
    // after a clean shutdown. Otherwise a broker could hide a power loss by restarting once more.
    void vouch_for_logs() {
        are_logs_proven_ = true;
        self_.previous_epoch = self_.epoch;
        if (election_) election_->set_previous_epoch(self_.epoch);
    }

    BrokerEpoch complete_epoch() const {
        return std::max(self_.previous_epoch.value_or(no_broker_epoch), no_broker_epoch);
    }

    SessionId session() const { return session_.id(); }

private:
    void log(trace::LogLevel level, std::string text) {
        trace::log(runtime_.trace, level, "broker", std::move(text));
    }

    // Ends the start. Later errors are logged, and their cause is retried.
    void fail(std::string why) {
        IoError error{.subject = subject_of(options_.client.ensemble), .detail = std::move(why)};
        if (failed_) return std::exchange(failed_, {})(std::move(error));
        if (!is_closed_) log(trace::LogLevel::error, error.text());
    }

    // --- images

    void take_topics(const std::vector<std::string>& names,
                     const Replies& znodes,
                     const std::vector<std::string>& deletions) {
        std::vector<metadata::Topic> topics;
        for (std::size_t at = 0; at < names.size(); ++at) {
            if (auto topic = parse_topic(names[at], znodes[at], on_disk_)) {
                topics.push_back(std::move(*topic));
            } else if (znodes[at].error != Error::no_node && on_disk_.contains(names[at])) {
                return fail(fmt::format(
                    "cannot read the replicas in the znode {}; restore its data, or check its ACL",
                    paths::topic(names[at])));
            }
        }
        cache_.emplace(self_, std::move(topics));
        // With delete.topic.enable=false, the controller discards these requests.
        for (const std::string& topic : deletions) {
            if (options_.deletes_topics) cache_->note_deletion(topic);
        }
        configs_.load([this] { take_configs(); });
    }

    // The broker does not start while settings of logs are unreadable. If a topic keeps its records
    // for ever and its znode is garbled, the default retention would delete all that are older than
    // a week.
    void take_configs() {
        for (const std::string& entity : configs_.unreadable()) {
            if (!must_be_readable(entity)) continue;
            return fail(
                fmt::format("cannot read the settings in the znode {}; correct its data with "
                            "glasslog zk set, or check its ACL",
                            config_path(entity)));
        }
        // The topics of a broker that restarts are in the trace of its earlier incarnation.
        publish(!on_disk_.empty());
        std::exchange(loaded_, {})();
    }

    void publish(bool is_traced = false) {
        is_image_due_ = false;
        metadata::Image image = cache_->image();
        image.configs = configs_.image().configs;
        image.security = configs_.image().security;
        image.offset = publisher_.image()->offset + 1;
        publisher_.publish(std::move(image), is_traced);
    }

    // Publishes one image for all changes in this turn of the executor.
    void publish_soon() {
        if (loaded_ || std::exchange(is_image_due_, true)) return;
        runtime_.executor.post(gate_.wrap([this] {
            if (is_image_due_) publish();
        }));
    }

    void configs_changed(const std::vector<metadata::Record>& records) {
        if (controller_) controller_->configs_changed(records);
        publish_soon();
    }

    // No notification is written for the configuration of a new topic. The controller's request can
    // be ahead of this broker's ZooKeeper server. Without the sync, the broker would find no znode
    // and keep the defaults, with which retention deletes records that the topic is meant to keep.
    void follow_topics() {
        TopicNews news = cache_->take_news();
        for (const std::string& topic : news.removed)
            configs_.drop_topic(topic);
        publish_soon();
        ConfigWatch::Entities entities;
        for (const Uuid& id : news.added) {
            if (const std::string* topic = cache_->find_name(id))
                entities.insert(topic_entity(*topic));
        }
        if (entities.empty()) return;
        auto configured = [this, added = std::move(news.added)] {
            for (const Uuid& id : added)
                cache_->configured(id);
            publish_soon();
        };
        session_.send_until_answered({sync("/")}, [this, entities, configured](const Replies&) {
            configs_.read(entities, configured);
        });
    }

    // A deletion only waits for brokers with replicas. Others miss it while they are not
    // registered, or when the controller fails.
    void drop_deleted_topics() {
        auto listed = [this, known = cache_->image().topics](Replies replies) {
            if (replies.back().error != Error::ok) return;
            std::vector<std::string>& names = replies.back().names;
            std::ranges::sort(names);
            known.for_each([&](const std::string& topic, const metadata::TopicPtr& one) {
                if (!std::ranges::binary_search(names, topic)) cache_->drop_unless_hosted(one->id);
            });
            follow_topics();
        };
        session_.send_until_answered({sync("/"), get_children(paths::topics)}, std::move(listed));
    }

    // --- fencing

    WireError refusal(std::string what, const CommandSender& sender) {
        using enum CommandFence::Verdict;
        const std::int32_t newest = fence_.newest_epoch();
        const CommandFence::Verdict verdict = fence_.judge(sender, self_.epoch);
        if (verdict == stale_broker_epoch) return WireError::stale_broker_epoch;
        const bool is_accepted = verdict != stale_controller_epoch;
        trace::emit(runtime_.trace,
                    trace::kinds::TokenChecked{what,
                                               sender.controller.value(),
                                               sender.controller_epoch,
                                               newest,
                                               is_accepted});
        if (!is_accepted) {
            log(trace::LogLevel::warning,
                fmt::format("rejecting {} from controller {} with epoch {}: the current controller "
                            "epoch is {}",
                            what,
                            sender.controller,
                            sender.controller_epoch,
                            newest));
            return WireError::stale_controller_epoch;
        }
        if (verdict == new_controller) drop_deleted_topics();
        return WireError::none;
    }

    // --- the session and the election

    void notify(const WatchEvent& event) {
        if (configs_.notify(event.path)) return;
        if (event.path == paths::controller || event.path == paths::broker(self_.id))
            return election_->run();
        if (controller_) controller_->notify(event.path);
    }

    void session_renewed() {
        log(trace::LogLevel::warning,
            "the session with ZooKeeper has expired, because this broker was paused or cut off for "
            "longer than zookeeper.session.timeout.ms; it registers again");
        // /controller has gone with the session, so another broker may have the role already.
        elected(std::nullopt);
        if (cache_) configs_.load([] {});
        if (election_) election_->run();
        if (controller_) controller_->notify(paths::brokers);
    }

    void registered(BrokerEpoch epoch) {
        id_timer_.cancel();
        const BrokerEpoch before = std::exchange(self_.epoch, epoch);
        if (before == epoch) return;
        if (are_logs_proven_) vouch_for_logs();
        log(trace::LogLevel::info,
            fmt::format("registered as {} with broker epoch {}", paths::broker(self_.id), epoch));
        cache_->set_own_epoch(epoch);
        publish();
        if (before != no_broker_epoch) return drop_deleted_topics();
        failed_ = {};
        listener_.on_registered();
    }

    // Kafka stops at once. But after a crash, the znode belongs to the broker's own last session.
    void wait_for_id() {
        if (id_timer_.is_armed()) return;
        const std::string path = paths::broker(self_.id);
        const Duration patience = options_.registration_timeout;
        log(trace::LogLevel::warning,
            fmt::format(
                "{} belongs to another session: this broker has crashed, or another one has "
                "the same broker.id; waiting up to {} for that session to expire",
                path,
                patience));
        id_timer_ = runtime_.executor.at(runtime_.clock.now() + patience, gate_.wrap([this, path] {
            fail(
                fmt::format("{} still exists, so another broker with broker.id {} is running; stop "
                            "one of the two, or use another broker.id and an empty directory",
                            path,
                            self_.id));
        }));
    }

    void elected(std::optional<Mandate> mandate) {
        if (controller_ && controller_->mandate() == mandate) return;
        if (!mandate && options_.rules.resign == ResignRule::when_fenced) return;
        resign();
        if (!mandate) return;
        trace::emit(
            runtime_.trace,
            trace::kinds::RoleClaimed{paths::controller, trace::ClaimState::won, mandate->epoch});
        log(trace::LogLevel::info,
            fmt::format("this broker is the controller, with epoch {}", mandate->epoch));
        controller_ = std::make_unique<ActiveController>(
            ControllerContext{runtime_, session_, configs_, options_},
            *mandate,
            topic_ids_of(cache_->image()),
            [this] {
                resign();
                election_->run();
            });
    }

    // May be called by the controller, so a later task destroys it.
    void resign() {
        if (!controller_) return;
        trace::emit(runtime_.trace,
                    trace::kinds::RoleClaimed{paths::controller,
                                              trace::ClaimState::resigned,
                                              controller_->mandate().epoch});
        log(trace::LogLevel::info, "this broker is no longer the controller");
        resigned_.push_back(std::move(controller_));
        resigned_.back()->stop();
        runtime_.executor.post(gate_.wrap([this] { resigned_.erase(resigned_.begin()); }));
    }

    const runtime::Runtime& runtime_;
    // The ensemble has the place of the controllers: the TLS among brokers does not apply to it.
    runtime::Runtime to_zookeeper_;
    ModeOptions options_;
    UniqueFunction<void(IoError)> failed_;  // until the broker has registered
    BrokerSession session_;
    ConfigWatch configs_;
    metadata::Publisher publisher_;
    std::optional<FirstContact> first_contact_;

    metadata::Broker self_;
    TopicIds on_disk_;
    runtime::Task loaded_;
    std::optional<MetadataCache> cache_;
    CommandFence fence_{options_.rules.controller_epoch};
    bool is_image_due_ = false;
    bool are_logs_proven_ = false;

    JoinListener listener_;
    std::optional<Election> election_;
    std::unique_ptr<ActiveController> controller_;
    std::vector<std::unique_ptr<ActiveController>> resigned_;
    runtime::Timer id_timer_;
    bool is_closed_ = false;
    runtime::Gate gate_;
};

Coordination::Coordination(const runtime::Runtime& runtime,
                           ModeOptions options,
                           UniqueFunction<void(IoError)> failed)
    : core_(std::make_unique<Core>(runtime, std::move(options), std::move(failed))) {}

Coordination::~Coordination() = default;

void Coordination::connect(UniqueFunction<void(std::string)> done) {
    core_->connect(std::move(done));
}

void Coordination::load(metadata::Broker self, TopicIds on_disk, runtime::Task done) {
    core_->load(std::move(self), std::move(on_disk), std::move(done));
}

void Coordination::join(JoinListener listener) {
    core_->join(std::move(listener));
}

void Coordination::close(runtime::Task done) {
    core_->close(std::move(done));
}

protocol::LeaderAndIsrResponse Coordination::take(const protocol::LeaderAndIsrRequest& request) {
    return core_->take(request);
}

protocol::StopReplicaResponse Coordination::take(const protocol::StopReplicaRequest& request) {
    return core_->take(request);
}

protocol::UpdateMetadataResponse Coordination::take(
    const protocol::UpdateMetadataRequest& request) {
    const protocol::UpdateMetadataResponse response = core_->take(request);
    if (response.error_code == WireError::none) core_->metadata_updated();
    return response;
}

void Coordination::ask(metadata::Request request, metadata::Answer<metadata::Response> done) {
    if (auto* const controller = core_->controller())
        return controller->ask(std::move(request), std::move(done));
    done(metadata::refuse_all(request, WireError::not_controller));
}

void Coordination::ask(const protocol::ControlledShutdownRequest& request,
                       metadata::Answer<protocol::ControlledShutdownResponse> done) {
    if (auto* const controller = core_->controller())
        return controller->ask(request, std::move(done));
    done({WireError::not_controller, {}});
}

void Coordination::subscribe(ReactorId reactor, metadata::MetadataFeed feed) {
    core_->publisher().subscribe(reactor, std::move(feed));
}

metadata::ImagePtr Coordination::image() const {
    return core_->publisher().image();
}

const BrokerEpoch& Coordination::epoch() const {
    return core_->epoch();
}

void Coordination::vouch_for_logs() {
    core_->vouch_for_logs();
}

BrokerEpoch Coordination::complete_epoch() const {
    return core_->complete_epoch();
}

SessionId Coordination::session() const {
    return core_->session();
}

std::optional<std::int32_t> Coordination::controller_epoch() const {
    const ActiveController* const controller = core_->controller();
    return controller == nullptr ? std::nullopt : std::optional(controller->mandate().epoch);
}

}  // namespace glasslog::zookeeper::kafka
