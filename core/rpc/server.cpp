#include "core/rpc/server.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/base/tenants.hpp"
#include "core/rpc/server_connection.hpp"
#include "core/runtime/gate.hpp"
#include "core/trace/limits.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <functional>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace glasslog::rpc {
namespace {

// Wait before the next accept after a failed one, for example without free file descriptors.
constexpr Duration accept_retry = Duration::milliseconds(100);

// The pause between accepts while strangers replace each other. Otherwise a flood of connections
// and handshakes would take the reactor from the clients that have logged in.
constexpr Duration crowded_accept_delay = Duration::milliseconds(2);

// An idle connection is closed late by at most this fraction of the limit.
constexpr std::int64_t sweep_parts = 20;

}  // namespace

Responder& Responder::operator=(Responder&& other) noexcept {
    if (this == &other) return *this;
    if (is_open()) give(Close{});
    deliver_ = std::move(other.deliver_);
    account_ = other.account_;
    charged_bytes_ = other.charged_bytes_;
    throttle_time_ = other.throttle_time_;
    return *this;
}

Responder::~Responder() {
    if (is_open()) give(Close{});
}

void Responder::respond(Payload body, std::int16_t error) {
    give(Body{std::move(body), error});
}

void Responder::respond(Payload body, Login login) {
    give(Body{std::move(body), 0, login});
}

void Responder::no_answer() {
    give(NoAnswer{});
}

void Responder::close_connection() {
    give(Close{});
}

void Responder::throttle(Duration time) {
    throttle_time_ = std::max(throttle_time_, time);
}

void Responder::give(Answer answer) {
    CHECK(is_open());
    Deliver deliver = std::move(deliver_);
    deliver(std::move(answer), throttle_time_, charged_bytes_);
}

class Server::Reactor final : public ServerContext {
public:
    using ServerContext::ServerContext;
    ~Reactor() override;

    Expected<runtime::Endpoint, IoError> listen(const runtime::ListenerConfig& config);
    void stop(Instant deadline, UniqueFunction<void()> done);

    std::size_t connection_count() const { return connections_.size(); }

    bool is_protected(const std::string& listener) const;

    std::size_t member_count() const { return member_count_; }

    std::size_t member_count_at(const std::string& listener) const;
    std::size_t buffered_bytes() const;

    Responder make_responder(std::uint64_t number,
                             std::uint64_t sequence,
                             MemoryAccount& account,
                             std::uint32_t request_bytes) override;
    void hold_answer(MemoryAccount& account, std::size_t bytes) override;
    void wait_for_memory(std::uint64_t number) override;
    void memory_released() override;

    void offer_overdraft(std::uint64_t number) override;
    void logged_in(std::uint64_t number) override;
    void gone(std::uint64_t number) override;

private:
    struct Accepting {
        std::unique_ptr<runtime::Listener> listener;
        std::string name;
        runtime::Timer retry;
    };

    void accept_next(Accepting& accepting);
    void accepted(Accepting& accepting,
                  Expected<std::unique_ptr<runtime::Connection>, IoError> connection);
    bool take(std::unique_ptr<runtime::Connection> connection);
    std::size_t count_max_at(const std::string& listener) const;
    bool may_replace(const ConnectionFacts& facts) const;
    void reject_for_count(const runtime::Endpoint& peer);
    void close_stranger();
    void close_least_recently_used(std::uint64_t spared, std::optional<std::string_view> tenant);
    void resume_waiting();
    void sweep_at(Instant when);
    void sweep();
    void close_stalled(std::vector<ServerConnection*> stalled);
    void close_slow(ServerConnection& connection, CloseReason reason, const std::string& why);
    void finish_stop();

    std::map<std::uint64_t, std::unique_ptr<ServerConnection>> connections_;
    std::map<std::string, std::size_t> members_by_listener_;
    std::size_t member_count_ = 0;
    std::map<std::uint64_t, std::string> tenants_;  // by member, without protected listeners
    TenantLedger members_by_tenant_;
    std::uint64_t last_number_ = 0;
    std::vector<std::unique_ptr<Accepting>> accepting_;

    std::set<std::uint64_t> waiting_;  // for free memory
    bool is_resuming_ = false;         // a task that resumes them is queued

    runtime::Timer sweep_timer_;
    Instant sweep_at_ = Instant::never();

    UniqueFunction<void()> stopped_;
    runtime::Timer stop_timer_;

    runtime::Gate gate_;
};

Server::Reactor::~Reactor() {
    gate_.close();
    clear_in_order(accepting_);
    clear_in_order(connections_);
}

// --- accepting -----------------------------------------------------------------------------------

Expected<runtime::Endpoint, IoError> Server::Reactor::listen(
    const runtime::ListenerConfig& config) {
    auto listener = runtime.transport.listen(config);
    if (!listener) return Unexpected{std::move(listener).error()};
    accepting_.push_back(std::make_unique<Accepting>());
    Accepting& accepting = *accepting_.back();
    accepting.listener = std::move(listener).value();
    accepting.name = config.name;
    accept_next(accepting);
    return accepting.listener->endpoint();
}

void Server::Reactor::accept_next(Accepting& accepting) {
    accepting.listener->accept(gate_.wrap(
        [this, &accepting](Expected<std::unique_ptr<runtime::Connection>, IoError> connection) {
            accepted(accepting, std::move(connection));
        }));
}

void Server::Reactor::accepted(Accepting& accepting,
                               Expected<std::unique_ptr<runtime::Connection>, IoError> connection) {
    if (accepting_.empty()) return;  // stopped in the meantime
    Duration delay = accept_retry;
    if (connection) {
        const bool is_crowded = take(std::move(connection).value());
        delay = std::max(handler.accept_delay(accepting.name),
                         is_crowded ? crowded_accept_delay : Duration());
    } else {
        trace::log(runtime.trace,
                   trace::LogLevel::warning,
                   "rpc",
                   fmt::format("cannot accept connections on {}: {}; retrying in {}",
                               accepting.listener->endpoint().text(),
                               connection.error().text(),
                               accept_retry));
    }
    if (delay == Duration()) return accept_next(accepting);
    accepting.retry =
        runtime.executor.at(runtime.clock.now() + delay,
                            gate_.wrap([this, &accepting] { accept_next(accepting); }));
}

// Returns true if a stranger was closed to make room.
bool Server::Reactor::take(std::unique_ptr<runtime::Connection> connection) {
    const std::uint64_t number = ++last_number_;
    auto taken = std::make_unique<ServerConnection>(*this, number, std::move(connection));
    const ConnectionFacts& facts = taken->facts();
    if (member_count_ >= count_max_at(facts.listener) && !may_replace(facts)) {
        reject_for_count(facts.peer);
        return false;
    }
    if (!handler.admit(facts)) {
        ++counters.rejected_count;
        return false;
    }
    ++counters.accepted_count;
    ServerConnection& added = *taken;
    const bool is_crowded = facts.is_stranger && strangers.size() >= limits.stranger_count_max;
    if (is_crowded) close_stranger();
    connections_.emplace(number, std::move(taken));
    facts.is_stranger ? strangers.add(facts.peer.host, number) : logged_in(number);
    added.resume();
    sweep_at(runtime.clock.now() + limits.idle_max);
    return is_crowded;
}

std::size_t Server::Reactor::count_max_at(const std::string& listener) const {
    if (is_protected(listener)) return limits.connection_count_max;
    return std::min(limits.connection_count_max, handler.connection_count_max());
}

// A stranger counts as a new tenant, and is judged again after its login.
bool Server::Reactor::may_replace(const ConnectionFacts& facts) const {
    if (is_protected(facts.listener)) return true;
    const TenantUse use =
        members_by_tenant_.use_of(facts.is_stranger ? "" : handler.tenant_of(facts));
    return use.share_left(static_cast<std::int64_t>(count_max_at(facts.listener))) > 0 &&
           use.own + 1 < members_by_tenant_.use_of(members_by_tenant_.heaviest()).own;
}

void Server::Reactor::reject_for_count(const runtime::Endpoint& peer) {
    ++counters.rejected_count;
    trace::note_hit(runtime, trace::Limit::connections, "");
    trace::log(
        runtime.trace,
        trace::LogLevel::warning,
        "rpc",
        fmt::format("rejecting the connection from {}: {} connections are open (max.connections)",
                    peer.text(),
                    member_count_));
}

void Server::Reactor::close_stranger() {
    ServerConnection& oldest = *connections_.at(strangers.next_to_close());
    oldest.check_handshake();
    if (!oldest.facts().is_stranger) return;
    oldest.log_close("it has not logged in, and too many others are waiting");
    oldest.end(CloseReason::server);
}

void Server::Reactor::logged_in(std::uint64_t number) {
    ServerConnection& connection = *connections_.at(number);
    const ConnectionFacts& facts = connection.facts();
    const std::string tenant = handler.tenant_of(facts);
    const std::size_t count_max = count_max_at(facts.listener);
    const bool is_full = member_count_ >= count_max;
    if (is_full && is_protected(facts.listener)) {
        close_least_recently_used(number, std::nullopt);
    } else if (is_full && may_replace(facts)) {
        trace::note_hit(runtime, trace::Limit::connections, members_by_tenant_.heaviest());
        close_least_recently_used(number, members_by_tenant_.heaviest());
    } else if (is_full) {
        reject_for_count(facts.peer);
        connection.finish(CloseReason::server);
        // No limit would bound the connections that wait for their peers to close.
        runtime.executor.post(gate_.wrap([this, number] {
            if (connections_.contains(number)) connections_.at(number)->end(CloseReason::server);
        }));
    }
    if (!is_protected(facts.listener)) {
        tenants_[number] = tenant;
        members_by_tenant_.add(tenant, 1);
    }
    ++member_count_;
    ++members_by_listener_[facts.listener];
    connection.charge_to(tenant);
    trace::note_use(
        runtime,
        trace::Limit::connections,
        {static_cast<std::int64_t>(member_count_), static_cast<std::int64_t>(count_max)});
}

void Server::Reactor::close_least_recently_used(std::uint64_t spared,
                                                std::optional<std::string_view> tenant) {
    const auto last_use = [&](const auto& entry) {
        const auto owner = tenants_.find(entry.first);
        if (tenant && (owner == tenants_.end() || owner->second != *tenant))
            return Instant::never();
        const bool is_spared =
            entry.first == spared || entry.second->is_over() || entry.second->facts().is_stranger;
        return is_spared ? Instant::never() : entry.second->last_moved_at();
    };
    const auto oldest = std::ranges::min_element(connections_, {}, last_use);
    if (last_use(*oldest) == Instant::never()) return;
    trace::log(
        runtime.trace,
        trace::LogLevel::warning,
        "rpc",
        fmt::format("closing the connection from {} to make room for another {} (max.connections)",
                    oldest->second->facts().peer.text(),
                    tenant ? "tenant" : "node"));
    oldest->second->end(CloseReason::server);
}

bool Server::Reactor::is_protected(const std::string& listener) const {
    return std::ranges::count(limits.protected_listeners, listener) > 0;
}

std::size_t Server::Reactor::member_count_at(const std::string& listener) const {
    const auto found = members_by_listener_.find(listener);
    return found == members_by_listener_.end() ? 0 : found->second;
}

void Server::Reactor::gone(std::uint64_t number) {
    runtime.executor.post(gate_.wrap([this, number] {
        waiting_.erase(number);
        if (const auto tenant = tenants_.extract(number))
            members_by_tenant_.add(tenant.mapped(), -1);
        if (const auto at = connections_.find(number); at != connections_.end()) {
            const ConnectionFacts& facts = at->second->facts();
            handler.closed(facts);
            if (!facts.is_stranger) {
                --member_count_;
                --members_by_listener_[facts.listener];
            }
            connections_.erase(at);
        }
        if (connections_.empty()) finish_stop();
    }));
}

// --- answers -------------------------------------------------------------------------------------

Responder Server::Reactor::make_responder(std::uint64_t number,
                                          std::uint64_t sequence,
                                          MemoryAccount& account,
                                          std::uint32_t request_bytes) {
    ++account.holder_count;
    auto deliver = [this, number, sequence, &account](Responder::Answer answer,
                                                      Duration throttle_time,
                                                      std::size_t charged_bytes) {
        budget.release(account, charged_bytes);
        budget.let_go(account);
        const auto found = connections_.find(number);
        if (found != connections_.end()) {
            if (throttle_time > Duration()) found->second->mute(throttle_time);
            found->second->answer(sequence, std::move(answer));
        }
        memory_released();
    };
    return Responder(gate_.wrap(std::move(deliver)), account, request_bytes);
}

// --- memory --------------------------------------------------------------------------------------

std::size_t Server::Reactor::buffered_bytes() const {
    std::size_t bytes = 0;
    for (const auto& [number, connection] : connections_)
        bytes += connection->buffered_bytes();
    return bytes;
}

void Server::Reactor::hold_answer(MemoryAccount& account, std::size_t bytes) {
    budget.take(account, bytes);
    answer_bytes += bytes;
    if (is_short_of_answers()) sweep_at(runtime.clock.now() + limits.stall_max);
}

void Server::Reactor::wait_for_memory(std::uint64_t number) {
    waiting_.insert(number);
    sweep_at(runtime.clock.now() + limits.stall_max);
    memory_released();
}

void Server::Reactor::memory_released() {
    counters.memory_bytes_peak = budget.peak_bytes();
    trace::note_use(runtime,
                    trace::Limit::request_memory,
                    {static_cast<std::int64_t>(budget.used_bytes()),
                     static_cast<std::int64_t>(limits.memory_bytes_max)});
    if (waiting_.empty() || is_resuming_) return;
    if (!budget.take_relief() && budget.is_used_up()) return;
    is_resuming_ = true;
    runtime.executor.post(gate_.wrap([this] { resume_waiting(); }));
}

// The connections get the overdraft in turn, so that none waits until it counts as stalled. Nobody
// can take it before it is offered.
void Server::Reactor::offer_overdraft(std::uint64_t number) {
    overdrawn = UINT64_MAX;  // the number of no connection
    runtime.executor.post(gate_.wrap([this, number] {
        overdrawn = 0;
        std::uint64_t last = number;
        for (std::size_t left = waiting_.size(); left > 0 && overdrawn == 0; --left) {
            const auto next = waiting_.upper_bound(last);
            last = waiting_.extract(next == waiting_.end() ? waiting_.begin() : next).value();
            if (const auto found = connections_.find(last); found != connections_.end())
                found->second->resume();
        }
    }));
}

void Server::Reactor::resume_waiting() {
    is_resuming_ = false;
    const std::set<std::uint64_t> waiting = std::exchange(waiting_, {});
    for (const std::uint64_t number : waiting) {
        const auto found = connections_.find(number);
        if (found != connections_.end()) found->second->resume();
    }
}

// --- idle connections ----------------------------------------------------------------------------

void Server::Reactor::sweep_at(Instant when) {
    if (when >= sweep_at_) return;
    sweep_at_ = when;
    sweep_timer_ = runtime.executor.at(when, gate_.wrap([this] { sweep(); }));
}

// Closes idle connections. If memory is short, also closes connections without progress that use
// most of it.
void Server::Reactor::sweep() {
    sweep_at_ = Instant::never();
    const Instant now = runtime.clock.now();
    Instant next = Instant::never();
    std::vector<ServerConnection*> stalled;
    bool has_grown_share = false;  // because other tenants have left
    for (const auto& [number, connection] : connections_) {
        connection->observe_progress();
        const Duration silence = now - connection->last_moved_at();
        const bool is_idle = connection->is_peers_turn() && silence >= limits.idle_max;
        if (is_idle) {
            close_slow(*connection,
                       CloseReason::idle,
                       fmt::format("idle for {} (connections.max.idle.ms)", limits.idle_max));
            continue;
        }
        const Instant since = connection->is_peers_turn() ? connection->last_moved_at() : now;
        next = std::min(next, since + limits.idle_max);
        const bool is_stalled = silence >= limits.stall_max ||
                                now - connection->transfer_began_at() >= limits.transfer_time_max;
        const bool may_resume = waiting_.contains(number) && budget.is_used_up() &&
                                budget.share_left(connection->account()) > 0;
        has_grown_share = has_grown_share || may_resume;
        if (is_stalled && !may_resume && connection->may_be_ended())
            stalled.push_back(connection.get());
    }
    if (has_grown_share) runtime.executor.post(gate_.wrap([this] { resume_waiting(); }));
    if (!waiting_.empty() || is_short_of_answers()) {
        next = std::min(next, now + limits.stall_max / 2);
        close_stalled(std::move(stalled));
    }
    const Duration grain = std::min(limits.idle_max, limits.stall_max) / sweep_parts;
    if (next < Instant::never()) sweep_at(std::max(next, now + grain));
}

// Starts with the connection that uses most memory, until an eighth is free.
void Server::Reactor::close_stalled(std::vector<ServerConnection*> stalled) {
    const auto is_short = [this](std::size_t wanted_bytes) {
        return budget.left_bytes() <= wanted_bytes || is_short_of_answers();
    };
    if (!is_short(0)) return;
    std::ranges::stable_sort(stalled, std::greater(), &ServerConnection::held_bytes);
    for (ServerConnection* connection : stalled) {
        if (connection->held_bytes() == 0 || !is_short(limits.memory_bytes_max / 8)) return;
        const bool is_silent =
            runtime.clock.now() - connection->last_moved_at() >= limits.stall_max;
        if (!is_silent && is_within_share(connection->account())) continue;
        close_slow(*connection,
                   CloseReason::stalled,
                   is_silent
                       ? fmt::format("idle for {} while memory is low", limits.stall_max)
                       : fmt::format("a request or response takes over {} while memory is low",
                                     limits.transfer_time_max));
    }
}

void Server::Reactor::close_slow(ServerConnection& connection,
                                 CloseReason reason,
                                 const std::string& why) {
    trace::log(runtime.trace,
               trace::LogLevel::info,
               "rpc",
               fmt::format("closing the connection from {} on listener {}: {}",
                           connection.facts().peer.text(),
                           connection.facts().listener,
                           why));
    connection.end(reason);
}

// --- the end -------------------------------------------------------------------------------------

void Server::Reactor::stop(Instant deadline, UniqueFunction<void()> done) {
    CHECK(!stopped_);
    clear_in_order(accepting_);
    stopped_ = std::move(done);
    for (const auto& [number, connection] : connections_)
        connection->finish(CloseReason::server);
    if (connections_.empty()) return runtime.executor.post(gate_.wrap([this] { finish_stop(); }));
    stop_timer_ = runtime.executor.at(deadline, gate_.wrap([this] {
        for (const auto& [number, connection] : connections_)
            connection->end(CloseReason::server);
    }));
}

void Server::Reactor::finish_stop() {
    if (!stopped_) return;
    stop_timer_.cancel();
    UniqueFunction<void()> done = std::move(stopped_);
    done();
}

Server::Server(const runtime::Runtime& runtime, const ServerLimits& limits, Handler& handler)
    : reactor_(std::make_unique<Reactor>(runtime, limits, handler)) {
    CHECK(limits.memory_bytes_max >= limits.request_bytes_max);
}

Server::~Server() = default;

Expected<runtime::Endpoint, IoError> Server::listen(const runtime::ListenerConfig& config) {
    return reactor_->listen(config);
}

void Server::stop(Instant deadline, UniqueFunction<void()> done) {
    reactor_->stop(deadline, std::move(done));
}

void Server::charge(Responder& responder, std::size_t bytes) {
    // Without a request there is no tenant.
    if (!responder.is_open()) responder.account_ = &reactor_->budget.hold("");
    reactor_->budget.take(*responder.account_, bytes);
    responder.charged_bytes_ += bytes;
}

void Server::discharge(Responder& responder) {
    CHECK(responder.is_open());
    reactor_->budget.release(*responder.account_, std::exchange(responder.charged_bytes_, 0));
    reactor_->memory_released();
}

bool Server::is_protected(const std::string& listener) const {
    return reactor_->is_protected(listener);
}

std::size_t Server::connection_count() const {
    return reactor_->connection_count();
}

std::size_t Server::member_count() const {
    return reactor_->member_count();
}

std::size_t Server::member_count_at(const std::string& listener) const {
    return reactor_->member_count_at(listener);
}

std::size_t Server::memory_bytes() const {
    return reactor_->budget.used_bytes();
}

std::size_t Server::memory_bytes_left() const {
    return reactor_->budget.left_bytes();
}

std::size_t Server::buffered_bytes() const {
    return reactor_->buffered_bytes();
}

std::size_t Server::answer_bytes_left() const {
    const std::size_t used = reactor_->answer_bytes;
    const std::size_t whole = reactor_->limits.answer_bytes_max;
    return used < whole ? whole - used : 0;
}

std::size_t Server::room_for(const Responder& responder) const {
    const std::size_t left = std::min(answer_bytes_left(), memory_bytes_left());
    if (!responder.is_open() || !reactor_->is_within_share(*responder.account_)) return left;
    const MemoryAccount& account = *responder.account_;
    const std::size_t answers = reactor_->limits.answer_bytes_max / 4 - account.bytes;
    return std::max(left, std::min(answers, reactor_->budget.share_left(account)));
}

std::size_t Server::share_left(const Responder& responder) const {
    return responder.is_open() ? reactor_->budget.share_left(*responder.account_) : 0;
}

const ServerLimits& Server::limits() const {
    return reactor_->limits;
}

TimeShares& Server::time_shares() {
    return reactor_->time_shares;
}

const ServerCounters& Server::counters() const {
    return reactor_->counters;
}

}  // namespace glasslog::rpc
