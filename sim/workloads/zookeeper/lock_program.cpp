#include "sim/workloads/zookeeper/lock_program.hpp"

#include "core/trace/event.hpp"
#include "core/trace/kinds/zookeeper.hpp"
#include "sim/history/ensemble_history.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::uint16_t resource_port = 7000;
constexpr std::size_t exchange_count_max = 64;

// "a1-0000000007" has the number 7.
std::int64_t ticket_of(const std::string& name) {
    return number_in(std::string_view(name).substr(name.rfind('-') + 1));
}

}  // namespace

void LockProgram::proceed() {
    if (!is_connected()) return;
    if (phase_ == Phase::starting) {
        if (is_finished_ || turn_count_ == work_.count) return;
        phase_ = Phase::waiting;
        claim(trace::ClaimState::trying);
    }
    if (phase_ == Phase::waiting) ensure(setup_.load.path, [this] { enqueue(); });
    if (phase_ == Phase::releasing) release();
}

// The reply to an earlier create may have been lost. A second znode would block the queue.
void LockProgram::enqueue() {
    if (!own_.empty()) return look_at_queue();
    const std::string prefix = fmt::format("{}/{}-", setup_.load.path, setup_.name);
    zookeeper::Request request;
    request.op = zookeeper::OpCode::get_ephemerals;
    request.data = prefix;
    send(std::move(request), [this, prefix](const zookeeper::Reply& found) {
        if (!found.names.empty()) {
            own_ = found.names.front();
            return look_at_queue();
        }
        send(zookeeper::create(prefix, "", zookeeper::CreateMode::ephemeral_sequential),
             [this](const zookeeper::Reply& created) {
                 if (created.error != zookeeper::Error::ok)
                     return fail("cannot join the queue of the lock: " + name(created.error));
                 own_ = created.path;
                 look_at_queue();
             });
    });
}

void LockProgram::look_at_queue() {
    send(zookeeper::get_children(setup_.load.path), [this](zookeeper::Reply reply) {
        if (phase_ != Phase::waiting || own_.empty()) return;
        std::vector<std::string>& ahead = reply.names;
        std::erase_if(ahead, [this](const std::string& one) {
            return ticket_of(one) < 0 || ticket_of(one) >= ticket_of(own_);
        });
        if (ahead.empty()) {
            if (setup_.on_granted) setup_.on_granted(own_, reply.zxid);
            return hold();
        }
        const auto [first, last] = std::ranges::minmax(ahead, {}, ticket_of);
        watched_ = setup_.load.path + "/" + (work_.is_herd ? first : last);
        // Unlike exists, getData sets no watch on a znode that is already gone.
        send(zookeeper::get_data(watched_, zookeeper::Watch::yes),
             [this](const zookeeper::Reply& read) {
                 if (read.error == zookeeper::Error::no_node) look_at_queue();
             });
    });
}

void LockProgram::see(const zookeeper::WatchEvent& event) {
    if (phase_ == Phase::waiting && event.path == watched_) look_at_queue();
}

void LockProgram::hold() {
    phase_ = Phase::holding;
    watched_.clear();
    ++turn_count_;
    claim(trace::ClaimState::won);
    phase_timer_ = after(work_.hold, [this] { give_up(trace::ClaimState::resigned); });
    if (!work_.resource.empty()) write();
}

// A write that is on its way cannot be taken back, whatever happens to the lock.
void LockProgram::write() {
    write_timer_ = after(work_.every, [this] { write(); });
    writing_.close();
    const std::string request = fmt::format("{} {}", setup_.node, ticket_of(own_));
    const auto answered = [this, turn = turn_count_](const std::string& response) {
        if (response == "rejected" && phase_ == Phase::holding && turn == turn_count_)
            give_up(trace::ClaimState::lost);
    };
    setup_.runtime.transport.connect({work_.resource, resource_port},
                                     writing_.wrap([this, request, answered](auto connection) {
                                         if (!connection) return;
                                         exchange_.emplace(*std::move(connection));
                                         exchange_->send(request, {});
                                         exchange_->receive(answered);
                                     }));
}

void LockProgram::give_up(trace::ClaimState state) {
    claim(state);
    phase_ = Phase::releasing;
    phase_timer_.cancel();
    write_timer_.cancel();
    proceed();
}

void LockProgram::release() {
    send(zookeeper::remove(own_), [this](const zookeeper::Reply&) {
        own_.clear();
        phase_ = Phase::resting;
        phase_timer_ = after(work_.rest, [this] {
            phase_ = Phase::starting;
            proceed();
        });
    });
}

void LockProgram::lose_session() {
    if (phase_ == Phase::holding || phase_ == Phase::waiting) claim(trace::ClaimState::lost);
    phase_ = Phase::starting;
    own_.clear();
    watched_.clear();
    phase_timer_.cancel();
    write_timer_.cancel();
}

void LockProgram::claim(trace::ClaimState state) {
    const std::int64_t token = phase_ == Phase::holding ? ticket_of(own_) : 0;
    trace::emit(setup_.runtime.trace, trace::kinds::RoleClaimed{setup_.load.path, state, token});
}

// --- the resource -------------------------------------------------------------------------------

void ResourceProgram::start() {
    auto listener = runtime_.transport.listen({"RESOURCE", {name_, resource_port}});
    if (!listener) return fail(listener.error().text());
    listener_ = *std::move(listener);
    accept();
}

void ResourceProgram::accept() {
    listener_->accept(gate_.wrap([this](auto connection) {
        accept();
        if (!connection) return;
        if (exchanges_.size() == exchange_count_max) exchanges_.pop_front();
        Exchange& exchange =
            *exchanges_.emplace_back(std::make_unique<Exchange>(*std::move(connection)));
        exchange.receive([this, &exchange](const std::string& text) { answer(exchange, text); });
    }));
}

void ResourceProgram::answer(Exchange& exchange, const std::string& request) {
    const std::size_t space = request.find(' ');
    if (space == std::string::npos) return;  // the client has ended
    const auto from = static_cast<std::int32_t>(number_in(request.substr(0, space)));
    const std::int64_t token = number_in(request.substr(space + 1));
    const bool is_accepted = token >= newest_token_ || !work_.is_fenced;
    trace::emit(runtime_.trace,
                trace::kinds::TokenChecked{trace::kinds::TokenChecked::write,
                                           from,
                                           token,
                                           newest_token_,
                                           is_accepted});
    newest_token_ = std::max(newest_token_, token);
    exchange.send(is_accepted ? "accepted" : "rejected", {.is_response = true});
}

}  // namespace glasslog::sim
