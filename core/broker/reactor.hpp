#pragma once

// Reactor: the part of a broker that runs on one thread: a server, partitions, and an image of the
// metadata. Reactors communicate only through mailboxes; callbacks wait in Parked.

#include "core/broker/cluster/broker_watch.hpp"
#include "core/broker/cluster/controller_channel.hpp"
#include "core/broker/cluster/producer_ids.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/controller_apis.hpp"
#include "core/broker/disks/directory_health.hpp"
#include "core/broker/handlers/fetch/follower_sessions.hpp"
#include "core/broker/handlers/topic_creations.hpp"
#include "core/broker/parked.hpp"
#include "core/broker/security/logins.hpp"
#include "core/metadata/configs/configs.hpp"
#include "core/replication/replica_manager.hpp"
#include "core/rpc/server.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <vector>

namespace glasslog::coordinator {
class Service;
class TransactionService;
}  // namespace glasslog::coordinator

namespace glasslog::zookeeper::kafka {
class Coordination;
}

namespace glasslog::broker {

class Activity;
class ClientQuotas;
class ConsumerSessions;
class Reactor;
class Shares;
class Verifier;

// All reactors of a broker. Written before the reactors run.
struct ReactorTable {
    std::vector<std::unique_ptr<Reactor>> reactors;
    UniqueFunction<std::vector<DirectoryHealth>()> directories;  // only for reactor 0

    Reactor& at(ReactorId id) { return *reactors[static_cast<std::size_t>(id.value())]; }
};

template <typename Answer>
using AnswerDone = UniqueFunction<void(Answer)>;

// Code that runs on another reactor and calls `reply` once.
template <typename Answer>
using RemoteWork = UniqueFunction<void(Reactor& there, AnswerDone<Answer> reply)>;

// The request for which work is done. Without a tenant, it is the broker's own work.
struct Payer {
    std::string tenant;
    std::size_t request_bytes = 0;
};

class Reactor final : public rpc::Handler {
public:
    Reactor(const runtime::Runtime& runtime, const Config& config, ReactorTable& table);
    ~Reactor() override;

    // --- start and stop, called by broker.cpp on this reactor

    void open_replicas(replication::DirectorySet& directories, replication::ReplicaOptions options);
    void set_image(metadata::ImagePtr image);

    // Starts to handle requests, beginning with those that have already arrived.
    void become_ready();
    void stop(UniqueFunction<void(bool is_clean)> done);

    // --- rpc::Handler

    bool admit(const rpc::ConnectionFacts& from) override;
    Duration accept_delay(const std::string& listener) override;
    std::size_t connection_count_max() const override;
    std::string tenant_of(const rpc::ConnectionFacts& from) const override;
    void handle(const rpc::ConnectionFacts& from, rpc::Request request) override;
    bool may_overlap(rpc::RequestKind unanswered, rpc::RequestKind next) const override;
    void interrupt(const rpc::ConnectionFacts& from) override;
    void closed(const rpc::ConnectionFacts& from) override;

    // --- for handlers

    // Runs `work` on another reactor, or this one, and `done` here with its result. If too many
    // calls are outstanding, returns false and destroys `done`, which closes the connections that
    // wait.
    template <typename Answer>
    bool ask(ReactorId target, RemoteWork<Answer> work, AnswerDone<Answer> done) {
        if (target == runtime_.reactor) {
            work(*this, std::move(done));
            return true;
        }
        if (ask_count_ >= ask_count_max * (serves_light_tenant_ ? 2 : 1)) return overloaded();
        ++ask_count_;
        const std::uint64_t token =
            parked_.park<Answer>(1, [this, done = std::move(done)](Answer answer) mutable {
                --ask_count_;
                done(std::move(answer));
            });
        tell(target,
             [origin = runtime_.reactor, token, work = std::move(work)](Reactor& there) mutable {
                 work(there, [&there, origin, token](Answer answer) {
                     there.tell(origin, [token, answer = std::move(answer)](Reactor& home) mutable {
                         home.parked().resume<Answer>(token, std::move(answer));
                     });
                 });
             });
        return true;
    }

    // Who pays for work that the running handler sends to `owner`. It has no tenant in a later
    // callback, or for this reactor, whose time the server charges.
    Payer payer_on(ReactorId owner) const { return owner == runtime_.reactor ? Payer() : payer_; }

    // The task may have to wait, and keeps its order only among those of its tenant.
    void run_in_turn(const Payer& payer, runtime::Task task);

    // Runs `task` on the other reactor, in the order of the calls. Retries while its mailbox is
    // full, so the caller must limit the number of tasks.
    void tell(ReactorId target, UniqueFunction<void(Reactor& there)> task);

    // Works like tell(), but runs the task at once if `target` is this reactor.
    void run_on(ReactorId target, UniqueFunction<void(Reactor& there)> task);

    // Runs `task` when the connection closes, instead of the task of an earlier call.
    // Requires is_connected().
    void on_close(std::uint64_t connection, UniqueFunction<void()> task);

    bool is_connected(std::uint64_t connection) const { return close_tasks_.contains(connection); }

    // Counts the connections from this host on all reactors. Those on other reactors are counted a
    // moment late.
    std::int64_t connection_count_from(const std::string& host) const;

    const std::map<std::string, std::int64_t>& connection_counts() const {
        return connection_counts_;
    }

    const runtime::Runtime& runtime() const { return runtime_; }

    const Config& config() const { return config_; }

    const metadata::Image& image() const { return *image_; }

    // Returns the value of a broker setting: as set at run time, else in the file, else by default.
    template <typename T>
    config::Value<T> setting(const config::Setting<T>& declaration) const {
        return metadata::broker_value({image(), config_.properties, config_.node_id}, declaration);
    }

    // Returns the metadata for requests on this listener. A controller's listener gets the
    // controller's image, which exists before the broker is ready.
    metadata::ImagePtr image_at(const std::string& listener) const;

    // Returns null if the node has no authorizer.
    const metadata::Authorizer* authorizer() const { return authorizer_ ? &*authorizer_ : nullptr; }

    Requester requester(const rpc::ConnectionFacts& from) const { return logins_.requester(from); }

    coordinator::Service& groups() { return *groups_; }

    coordinator::TransactionService& transactions() { return *transactions_; }

    replication::ReplicaManager& replicas() { return *replicas_; }

    Shares& shares() { return *shares_; }

    Verifier& verifier() { return *verifier_; }

    rpc::Server& server() { return server_; }

    ConsumerSessions& consumer_sessions() { return *consumer_sessions_; }

    ClientQuotas& quotas() { return *quotas_; }

    Activity& activity() { return *activity_; }

    Parked& parked() { return parked_; }

    FollowerSessions& follower_sessions() { return follower_sessions_; }

    TopicCreations& topic_creations() { return topic_creations_; }

    // Only reactor 0 may call these: control() after the metadata log is open, and producer_ids()
    // after the broker has registered.
    ControllerChannel& control() const { return *channel_; }

    ProducerIds& producer_ids() const { return *producer_ids_; }

    // watch: null without glasslog.fast.fence.
    void attach_control(ControllerChannel* channel, ControllerApis* apis, BrokerWatch* watch);

    void attach_producer_ids(ProducerIds* producer_ids) { producer_ids_ = producer_ids; }

    // Only reactor 0 may call it.
    std::vector<DirectoryHealth> directories() const { return table_.directories(); }

    // Only on reactor 0, in ZooKeeper mode.
    zookeeper::kafka::Coordination& zookeeper_mode() const { return *zookeeper_mode_; }

    void attach_zookeeper_mode(zookeeper::kafka::Coordination* mode) { zookeeper_mode_ = mode; }

    const std::string& cluster_id() const { return cluster_id_; }

    void set_cluster_id(std::string id) { cluster_id_ = std::move(id); }

    bool is_ready() const { return is_ready_; }

    bool is_stopping() const { return is_stopping_; }

    // Reactor 0 sends the heartbeats and hands out the metadata. If it has not called again after
    // `time`, the broker is fenced without this reactor's knowledge.
    void renew_lease(Duration time);
    bool has_lease();

    // Bytes that the current reads for Fetch requests of this reactor's connections may return.
    // They are reserved because several reads start before the first response is counted by the
    // server.
    std::size_t fetch_bytes_reserved() const { return fetch_bytes_reserved_; }

    void reserve_fetch_bytes(std::size_t bytes) { fetch_bytes_reserved_ += bytes; }

    void release_fetch_bytes(std::size_t bytes);

    // Returns an id that is unique among all reactors.
    replication::WaitId next_wait_id() {
        const auto count = static_cast<std::uint64_t>(runtime_.reactor_count);
        const auto own = static_cast<std::uint64_t>(runtime_.reactor.value());
        return replication::WaitId(++last_wait_ * count + own);
    }

    // Outstanding calls to other reactors.
    std::size_t ask_count() const { return ask_count_; }

private:
    struct EarlyRequest {
        rpc::ConnectionFacts from;
        rpc::Request request;
    };

    static constexpr std::size_t ask_count_max = 1'500;
    static constexpr std::size_t early_count_max = 1'000;

    bool is_controllers(const std::string& listener) const;
    void handle_as_controller(const rpc::ConnectionFacts& from, rpc::Request request);

    void count_connection(const std::string& host, std::int64_t change);
    void send_connection_counts();

    // Counts and logs a dropped request. Returns false.
    bool overloaded();
    void flush_outbox();

    runtime::Runtime runtime_;
    const Config& config_;
    ReactorTable& table_;
    std::size_t fetch_bytes_reserved_ = 0;
    std::size_t ask_count_ = 0;  // the calls that wait in parked_
    Payer payer_;
    bool serves_light_tenant_ = false;  // it can ask although another has used up the limit
    std::uint64_t last_wait_ = 0;
    std::unique_ptr<ConsumerSessions> consumer_sessions_;
    std::unique_ptr<ClientQuotas> quotas_;
    std::unique_ptr<Activity> activity_;
    Parked parked_;
    // Every open connection has an entry.
    std::map<std::uint64_t, UniqueFunction<void()>> close_tasks_;
    std::map<std::string, std::int64_t> connection_counts_;  // by host
    std::map<std::string, std::int64_t> unsent_counts_;  // changes, while the outbox is not empty
    FollowerSessions follower_sessions_;
    TopicCreations topic_creations_;
    metadata::ImagePtr image_;
    std::optional<metadata::Authorizer> authorizer_;
    std::string cluster_id_;
    std::unique_ptr<replication::ReplicaManager> replicas_;
    std::unique_ptr<coordinator::Service> groups_;
    std::unique_ptr<coordinator::TransactionService> transactions_;
    std::unique_ptr<Shares> shares_;
    std::unique_ptr<Verifier> verifier_;
    ControllerChannel* channel_ = nullptr;
    ControllerApis* apis_ = nullptr;
    BrokerWatch* watch_ = nullptr;
    ProducerIds* producer_ids_ = nullptr;
    zookeeper::kafka::Coordination* zookeeper_mode_ = nullptr;
    bool is_ready_ = false;
    bool is_stopping_ = false;
    Instant lease_end_ = Instant::never();
    bool is_lease_overdue_ = false;
    std::uint32_t refused_count_ = 0;  // connections closed while the controller catches up
    std::deque<EarlyRequest> early_;

    struct Outgoing {
        ReactorId target;
        runtime::Task task;
    };

    // Limited by ask_count_max for each reactor, and by one Fetch for each connection.
    std::deque<Outgoing> outbox_;
    runtime::Timer outbox_timer_;
    std::int64_t overload_count_ = 0;
    Logins logins_{*this};
    rpc::Server server_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
