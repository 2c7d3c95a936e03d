#include "core/broker/reactor.hpp"

#include "core/base/check.hpp"
#include "core/base/clear_in_order.hpp"
#include "core/broker/config/security.hpp"
#include "core/broker/dispatcher.hpp"
#include "core/broker/handlers/auto_create.hpp"
#include "core/broker/handlers/fetch/consumer_sessions.hpp"
#include "core/broker/handlers/fetch/follower_fetch.hpp"
#include "core/broker/handlers/fetch/session_home.hpp"
#include "core/broker/handlers/share/shares.hpp"
#include "core/broker/metrics/activity.hpp"
#include "core/broker/overlap.hpp"
#include "core/broker/quotas/client_quotas.hpp"
#include "core/broker/quotas/connection_limits.hpp"
#include "core/broker/verifier.hpp"
#include "core/config/settings/connections.hpp"
#include "core/config/settings/internal.hpp"
#include "core/coordinator/group/driver/service.hpp"
#include "core/coordinator/transaction/driver/transaction_service.hpp"
#include "core/rpc/time_shares.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace glasslog::broker {
namespace {

// Each reactor gets at least this much, which is enough for a few Fetch responses.
constexpr std::size_t answer_bytes_min = 8 * 1024 * 1024;

// This limits the connections that have yet to log in, on all reactors together. Each takes further
// memory for its TLS handshake.
constexpr std::int64_t stranger_count_max = 500;
constexpr std::int64_t stranger_bytes_max = 32 << 20;

// Divides the limits of the broker among its reactors.
rpc::ServerLimits limits_of(const Config& config) {
    const auto share = [&](std::int64_t whole) {
        return static_cast<std::size_t>(std::max<std::int64_t>(whole / config.reactor_count, 1));
    };
    rpc::ServerLimits limits;
    limits.connection_count_max = share(config.connection_count_max);
    limits.request_bytes_max =
        static_cast<std::size_t>(config.get(settings::socket_request_max_bytes));
    limits.memory_bytes_max =
        std::max(share(queued_request_bytes_max(config)), limits.request_bytes_max);
    limits.answer_bytes_max =
        std::max(limits.answer_bytes_max / static_cast<std::size_t>(config.reactor_count),
                 answer_bytes_min);
    limits.idle_max = config.connection_idle_max;
    for (const ListenerAddress& listener : config.quorum.listeners)
        limits.protected_listeners.push_back(listener.bind.name);
    if (config.listeners.size() > 1)
        limits.protected_listeners.push_back(config.replication_listener);
    for (const auto* group : {&config.listeners, &config.quorum.listeners}) {
        for (const ListenerAddress& listener : *group) {
            if (has_sasl(protocol_of(config, listener.bind.name)))
                limits.login_listeners.push_back(listener.bind.name);
        }
    }
    const std::int64_t login_bytes = config.security.login_bytes_max;
    limits.login_bytes_max = static_cast<std::size_t>(login_bytes);
    limits.stranger_count_max =
        share(std::min(stranger_count_max, stranger_bytes_max / login_bytes));
    return limits;
}

SessionLimits session_limits_of(const Config& config) {
    SessionLimits limits;
    limits.session_count_max =
        share_of_reactor(config, config.get(settings::max_incremental_fetch_session_cache_slots));
    limits.evictable_after = config.get(settings::glasslog_fetch_session_eviction);
    // However many reactors there are, each has room for one session of the largest size.
    constexpr std::size_t memory_bytes_min = 4 << 20;
    limits.memory_bytes_max =
        std::max(limits.memory_bytes_max / static_cast<std::size_t>(config.reactor_count),
                 memory_bytes_min);
    return limits;
}

void add_count(std::map<std::string, std::int64_t>& counts,
               const std::string& host,
               std::int64_t change) {
    counts[host] += change;
    if (counts[host] == 0) counts.erase(host);
}

// How long a stop waits for pending responses.
constexpr Duration stop_wait = Duration::seconds(5);
constexpr Duration outbox_retry = Duration::milliseconds(1);

}  // namespace

Reactor::Reactor(const runtime::Runtime& runtime, const Config& config, ReactorTable& table)
    : runtime_(runtime),
      config_(config),
      table_(table),
      consumer_sessions_(std::make_unique<ConsumerSessions>(
          session_limits_of(config), [this] { return draw_session_id(runtime_); })),
      quotas_(std::make_unique<ClientQuotas>(*this)),
      activity_(
          std::make_unique<Activity>(runtime.reactor == ReactorId(0) ? config.node_id : no_node)),
      image_(std::make_shared<const metadata::Image>()),
      server_(runtime, limits_of(config), *this) {
    if (config.security.authorizer) authorizer_.emplace(*config.security.authorizer);
}

Reactor::~Reactor() = default;

void Reactor::open_replicas(replication::DirectorySet& directories,
                            replication::ReplicaOptions options) {
    replicas_ =
        std::make_unique<replication::ReplicaManager>(runtime_, directories, std::move(options));
    replicas_->on_missing_metadata_topic(
        [this] { prepare_internal_topic(*this, remote_log_metadata_topic); });
    connect_idle_watches(*this);
    verifier_ = std::make_unique<Verifier>(*this);
    groups_ = std::make_unique<coordinator::Service>(runtime_,
                                                     config_.node_id,
                                                     *replicas_,
                                                     config_.groups,
                                                     authorizer());
    transactions_ = std::make_unique<coordinator::TransactionService>(runtime_,
                                                                      config_.node_id,
                                                                      *replicas_,
                                                                      config_.transactions,
                                                                      config_.replication_listener);
    shares_ = std::make_unique<Shares>(*this);
}

void Reactor::attach_control(ControllerChannel* channel, ControllerApis* apis, BrokerWatch* watch) {
    channel_ = channel;
    apis_ = apis;
    watch_ = watch;
}

void Reactor::set_image(metadata::ImagePtr image) {
    const metadata::ImagePtr before = std::exchange(image_, std::move(image));
    if (authorizer_) authorizer_->apply(image_);
    quotas_->apply(image_->security);
    activity_->apply(*image_);
    if (!is_ready_ || is_stopping_) return;
    review_sessions(*this, *before);
    replicas_->apply(image_);
    groups_->apply(image_);
    transactions_->apply(image_);
    shares_->apply(image_);
}

void Reactor::become_ready() {
    is_ready_ = true;
    replicas_->apply(image_);  // changes that arrived while the logs were opened
    groups_->apply(image_);
    transactions_->apply(image_);
    shares_->apply(image_);
    while (!early_.empty()) {
        EarlyRequest early = std::move(early_.front());
        early_.pop_front();
        handle(early.from, std::move(early.request));
    }
}

void Reactor::stop(UniqueFunction<void(bool is_clean)> done) {
    is_stopping_ = true;
    clear_in_order(early_);
    if (groups_) groups_->stop();
    if (transactions_) transactions_->stop();
    if (shares_) shares_->stop();
    if (replicas_) replicas_->end_waits();
    server_.stop(runtime_.clock.now() + stop_wait,
                 gate_.wrap([this, done = std::move(done)]() mutable {
                     parked_.clear();
                     // A controller has no replicas. A broker without them has not opened its logs,
                     // so its stop must not count as clean: the next start would skip the recovery
                     // that they may still need.
                     if (!replicas_) return done(!config_.roles.is_broker);
                     replicas_->stop(std::move(done));
                 }));
}

void Reactor::renew_lease(Duration time) {
    lease_end_ = runtime_.clock.now() + time;
    is_lease_overdue_ = false;
}

// After a pause of the whole process, this reactor can run first. So reactor 0 gets the time for
// two looks from when the lease is first found overdue.
bool Reactor::has_lease() {
    const Instant now = runtime_.clock.now();
    if (now >= lease_end_ && !std::exchange(is_lease_overdue_, true))
        lease_end_ = now + Duration::seconds(2);
    return now < lease_end_;
}

bool Reactor::is_controllers(const std::string& listener) const {
    const auto& listeners = config_.quorum.listeners;
    return std::any_of(listeners.begin(), listeners.end(), [&](const ListenerAddress& one) {
        return one.bind.name == listener;
    });
}

metadata::ImagePtr Reactor::image_at(const std::string& listener) const {
    return apis_ != nullptr && is_controllers(listener) ? apis_->image() : image_;
}

// The quorum communicates before the cluster is ready, so requests only wait for the metadata log.
void Reactor::handle_as_controller(const rpc::ConnectionFacts& from, rpc::Request request) {
    if (apis_ == nullptr) return;  // drops the responder: the connection closes
    const protocol::Version version = request.header.request_api_version;
    const protocol::ApiKey key = request.header.request_api_key;
    const Access access({apis_->authorizer(), &runtime_.trace, from.id, key}, requester(from));
    if (!apis_->can_authorize(key, access.requester())) {
        // Clients retry for as long as the quorum is down, so ever fewer refusals are logged.
        if (!std::has_single_bit(++refused_count_)) return request.responder.close_connection();
        trace::log(runtime_.trace,
                   trace::LogLevel::info,
                   "authorizer",
                   fmt::format("closing the connection from {}: until this controller has caught "
                               "up with the metadata log, only super users may send {} ({} "
                               "closed so far)",
                               from.peer.text(),
                               protocol::api_name(key),
                               refused_count_));
        return request.responder.close_connection();
    }
    if (watch_ != nullptr && key == protocol::BrokerHeartbeatRequest::key &&
        access.may(AclOperation::cluster_action, AclResource::cluster())) {
        const auto beat = protocol::decode<protocol::BrokerHeartbeatRequest>(request.body, version);
        if (beat) watch_->beat(from.id, beat->broker_id, beat->broker_epoch);
    }
    auto responder = std::make_shared<rpc::Responder>(std::move(request.responder));
    const bool is_taken =
        apis_->serve({key, version, access, from.listener},
                     request.body,
                     [responder](Payload body) { responder->respond(std::move(body)); });
    if (is_taken) return;
    trace::log(runtime_.trace,
               trace::LogLevel::info,
               "broker",
               fmt::format("closing the connection from {}: {} version {} is malformed, or not "
                           "supported by controllers",
                           from.peer.text(),
                           protocol::api_name(request.header.request_api_key),
                           request.header.request_api_version));
    responder->close_connection();
}

bool Reactor::admit(const rpc::ConnectionFacts& from) {
    const auto exceeded =
        is_controllers(from.listener) ? std::nullopt : admit_within_limits(*this, from);
    if (!exceeded) {
        close_tasks_.try_emplace(from.id);
        count_connection(from.peer.host, 1);
        return true;
    }
    trace::log(runtime_.trace,
               trace::LogLevel::warning,
               "broker",
               fmt::format("rejecting the connection from {}: it exceeds {}",
                           from.peer.text(),
                           *exceeded));
    return false;
}

std::size_t Reactor::connection_count_max() const {
    return current_connections_max(*this);
}

// The kernel spreads connections unevenly, so a share of the limit for each reactor would reject
// clients that are within it.
void Reactor::count_connection(const std::string& host, std::int64_t change) {
    add_count(connection_counts_, host, change);
    add_count(unsent_counts_, host, change);
    send_connection_counts();
}

// Behind a full mailbox the changes are summed up, so connections that come and go take no memory.
void Reactor::send_connection_counts() {
    if (!outbox_.empty() || unsent_counts_.empty()) return;
    const auto count = [changes = std::exchange(unsent_counts_, {})](Reactor& there) {
        for (const auto& [host, change] : changes)
            add_count(there.connection_counts_, host, change);
    };
    for (std::int32_t other = 0; other < runtime_.reactor_count; ++other) {
        if (ReactorId(other) != runtime_.reactor) tell(ReactorId(other), count);
    }
}

std::int64_t Reactor::connection_count_from(const std::string& host) const {
    const auto found = connection_counts_.find(host);
    return found == connection_counts_.end() ? 0 : found->second;
}

Duration Reactor::accept_delay(const std::string& listener) {
    return is_controllers(listener) ? Duration() : charge_accepted(*this, listener);
}

std::string Reactor::tenant_of(const rpc::ConnectionFacts& from) const {
    return logins_.tenant_of(from);
}

void Reactor::handle(const rpc::ConnectionFacts& from, rpc::Request request) {
    const bool is_for_controller = is_controllers(from.listener);
    if ((is_ready_ || is_for_controller) && logins_.intercept(from, request)) return;
    if (is_for_controller) return handle_as_controller(from, std::move(request));
    if (is_ready_) {
        const bool outer =
            std::exchange(serves_light_tenant_, request.tenant_load < ask_count_max / 8);
        Payer outer_payer = std::exchange(payer_, {std::move(request.tenant), request.body.size()});
        dispatch(*this, from, std::move(request));
        payer_ = std::move(outer_payer);
        serves_light_tenant_ = outer;
        return;
    }
    if (early_.size() >= early_count_max) return;  // drops the responder: the connection closes
    early_.push_back({from, std::move(request)});
}

bool Reactor::may_overlap(rpc::RequestKind unanswered, rpc::RequestKind next) const {
    return broker::may_overlap(unanswered, next);
}

void Reactor::interrupt(const rpc::ConnectionFacts& from) {
    const FollowerSession* const session = follower_sessions_.find(from.id);
    if (session != nullptr) interrupt_feeds(*this, *session);
}

void Reactor::on_close(std::uint64_t connection, UniqueFunction<void()> task) {
    CHECK(is_connected(connection));
    close_tasks_[connection] = std::move(task);
}

void Reactor::closed(const rpc::ConnectionFacts& from) {
    if (is_connected(from.id)) count_connection(from.peer.host, -1);
    if (auto task = close_tasks_.extract(from.id); task && task.mapped()) task.mapped()();
    if (const FollowerSession* const session = follower_sessions_.find(from.id)) {
        close_feeds(*this, *session);
        follower_sessions_.end(from.id);
    }
    consumer_sessions_->abandon(from.id);
    if (shares_) shares_->closed(from.id);
    logins_.closed(from.id);
    if (watch_ != nullptr) watch_->closed(from.id);
}

void Reactor::release_fetch_bytes(std::size_t bytes) {
    CHECK(fetch_bytes_reserved_ >= bytes);
    fetch_bytes_reserved_ -= bytes;
}

void Reactor::tell(ReactorId target, UniqueFunction<void(Reactor& there)> task) {
    auto message = [&there = table_.at(target), task = std::move(task)]() mutable { task(there); };
    if (target == runtime_.reactor) return runtime_.executor.post(std::move(message));
    outbox_.push_back({target, std::move(message)});
    flush_outbox();
}

void Reactor::run_on(ReactorId target, UniqueFunction<void(Reactor& there)> task) {
    if (target == runtime_.reactor) return task(*this);
    tell(target, std::move(task));
}

void Reactor::run_in_turn(const Payer& payer, runtime::Task task) {
    if (payer.tenant.empty()) return task();
    server_.time_shares().run(payer.tenant, payer.request_bytes, std::move(task));
}

void Reactor::flush_outbox() {
    if (outbox_timer_.is_armed()) return;
    while (!outbox_.empty()) {
        Outgoing& first = outbox_.front();
        if (!runtime_.mailbox.post_to(first.target, std::move(first.task))) {
            outbox_timer_ =
                runtime_.executor.at(runtime_.clock.now() + outbox_retry, gate_.wrap([this] {
                    outbox_timer_.cancel();
                    flush_outbox();
                    send_connection_counts();
                }));
            return;
        }
        outbox_.pop_front();
    }
}

bool Reactor::overloaded() {
    ++overload_count_;
    const bool is_power_of_two = (overload_count_ & (overload_count_ - 1)) == 0;
    if (is_power_of_two) {
        trace::log(runtime_.trace,
                   trace::LogLevel::warning,
                   "broker",
                   fmt::format("overloaded: dropped {} requests since the start and closed their "
                               "connections; clients retry",
                               overload_count_));
    }
    return false;
}

}  // namespace glasslog::broker
