#include "core/rpc/server_connection.hpp"

#include "core/base/overloaded.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/protocol/messages/security/sasl_authenticate.hpp"
#include "core/protocol/messages/transactions/add_partitions_to_txn.hpp"
#include "core/protocol/messages/transactions/write_txn_markers.hpp"
#include "core/rpc/message_tag.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/event.hpp"
#include "core/trace/limits.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>
#include <variant>

namespace glasslog::rpc {
namespace {

constexpr std::size_t discard_bytes = 64 * 1024;
constexpr std::size_t short_read_bytes = 3;  // less than the length of a frame

// Memory that a connection may use even if memory is used up, so that small requests still succeed.
constexpr std::size_t free_bytes = 4 * 1024;

// How long a closed connection waits for the peer to read all responses, before it is reset.
constexpr Duration linger_max = Duration::milliseconds(500);

std::size_t size_of(const Responder::Answer& answer) {
    const auto* body = std::get_if<Responder::Body>(&answer);
    return body == nullptr ? 0 : body->bytes.size();
}

// A request of a few bytes can have a response of megabytes, and is accepted even without free
// memory. A Fetch has already limited what it reads.
bool has_room_for(const ServerContext& context,
                  const MemoryAccount& account,
                  protocol::ApiKey key,
                  std::size_t bytes) {
    constexpr std::size_t small_bytes_max = 64 * 1024;
    return bytes <= small_bytes_max || key == protocol::FetchRequest::key ||
           context.answer_bytes / 4 < context.limits.answer_bytes_max ||
           (context.is_within_share(account) && bytes <= context.budget.share_left(account));
}

// Requests of brokers that a Produce can wait for: replication, the verification of its
// transaction, and the markers of the previous one.
bool is_awaited(protocol::ApiKey key) {
    return key == protocol::FetchRequest::key || key == protocol::AddPartitionsToTxnRequest::key ||
           key == protocol::WriteTxnMarkersRequest::key;
}

bool has_whole_request(const FrameBuffer& frames) {
    const std::optional<FrameBuffer::Start> next = frames.peek();
    return next &&
           std::cmp_less_equal(next->frame_bytes, frames.held_bytes() - sizeof(std::int32_t));
}

protocol::RequestFrame as_request(const Bytes& bare_token) {
    protocol::RequestFrame request{{}, bare_token};
    request.header.request_api_key = protocol::SaslAuthenticateRequest::key;
    request.header.request_api_version = protocol::Version(0);
    return request;
}

Payload frame_of_token(Payload bare_token) {
    std::vector<std::uint8_t> length;
    append_be(length, static_cast<std::int32_t>(bare_token.size()));
    Payload frame(Bytes::from(std::move(length)));
    frame.append(std::move(bare_token));
    return frame;
}

}  // namespace

ServerConnection::ServerConnection(ServerContext& context,
                                   std::uint64_t number,
                                   std::unique_ptr<runtime::Connection> connection)
    : context_(context),
      number_(number),
      connection_(std::move(connection)),
      facts_{connection_->id(),
             connection_->listener(),
             connection_->local(),
             connection_->peer(),
             context.runtime.clock.now()},
      account_(&context.budget.hold("")),
      frames_(context.limits.request_bytes_max),
      last_moved_at_(context.runtime.clock.now()) {
    const ServerLimits& limits = context.limits;
    has_sasl_ = std::ranges::count(limits.login_listeners, facts_.listener) > 0;
    is_in_handshake_ = connection_->is_in_handshake();
    facts_.is_stranger = has_sasl_ || is_in_handshake_;
    if (!facts_.is_stranger) return;
    frames_.set_limit(std::min(limits.login_bytes_max, limits.request_bytes_max));
    login_timer_ =
        context.runtime.executor.at(last_moved_at_ + limits.login_time_max, gate_.wrap([this] {
            check_handshake();
            if (!facts_.is_stranger) return;
            log_close(
                fmt::format("it has not logged in within {}", context_.limits.login_time_max));
            end(CloseReason::idle);
        }));
}

ServerConnection::~ServerConnection() {
    if (!is_over_) release_held();
    context_.budget.let_go(*account_);
}

void ServerConnection::charge_to(const std::string& tenant) {
    if (is_over_) return;
    MemoryBudget& budget = context_.budget;
    MemoryAccount& former = *std::exchange(account_, &budget.hold(tenant));
    const std::size_t bytes = buffer_bytes_ + waiting_bytes_ + unsent_bytes_;
    budget.release(former, bytes);
    budget.take(*account_, bytes);
    budget.let_go(former);
}

void ServerConnection::resume() {
    pump();
}

void ServerConnection::await_turn() {
    awaits_turn_ = true;
    context_.time_shares.wait(std::string(account_->tenant), gate_.wrap([this] {
        awaits_turn_ = false;
        pump();
    }));
}

void ServerConnection::mute(Duration time) {
    if (is_over_) return;
    muted_until_ = std::max(muted_until_, context_.runtime.clock.now() + time);
    mute_ = context_.runtime.executor.at(muted_until_, gate_.wrap([this] {
        mute_.cancel();
        pump();
    }));
}

std::size_t ServerConnection::held_bytes() const {
    return std::max(buffer_bytes_, reserve_bytes_) + waiting_bytes_ + unsent_bytes_;
}

void ServerConnection::release_held() {
    if (facts_.is_stranger) context_.strangers.remove(facts_.peer.host, number_);
    context_.budget.release(*account_, buffer_bytes_);
    context_.buffer_bytes -= buffer_bytes_;
    context_.reserve_bytes -= reserve_bytes_;
    context_.release_answer(*account_, waiting_bytes_ + unsent_bytes_);
}

void ServerConnection::observe_progress() {
    const std::size_t queue_bytes = connection_->write_queue_bytes();
    if (queue_bytes != last_queue_bytes_) last_moved_at_ = context_.runtime.clock.now();
    last_queue_bytes_ = queue_bytes;
}

// --- reading -------------------------------------------------------------------------------------

void ServerConnection::read_on() {
    if (is_reading_ || has_peer_ended_ || is_over_) return;
    is_reading_ = true;
    auto done = gate_.wrap([this](Expected<Bytes, IoError> chunk) { received(std::move(chunk)); });
    if (is_forced(context_.runtime, runtime::RarePath::short_socket_read))
        return connection_->read(short_read_bytes, std::move(done));
    if (is_closing_) return connection_->read(discard_bytes, std::move(done));
    if (facts_.is_stranger || would_overtake())
        return connection_->read(free_bytes, std::move(done));
    // Guesses leave most of the memory to bytes that have arrived.
    const MemoryBudget& budget = context_.budget;
    frames_.read_from(*connection_,
                      budget.left_bytes() - std::min(budget.left_bytes(), 3 * budget.used_bytes()),
                      std::move(done));
    account_buffer();
}

void ServerConnection::received(Expected<Bytes, IoError> chunk) {
    is_reading_ = false;
    // TLS reports its errors as IoCode::failed.
    if (!chunk && chunk.error().code == IoCode::failed) log_close(chunk.error().detail);
    if (!chunk) return end(CloseReason::peer);
    if (chunk->empty()) {
        has_peer_ended_ = true;
        if (is_closing_) return end(CloseReason::peer);
        // The peer may still read, but a request that waits for days must not keep the socket.
        if (!slots_.empty()) end_after(context_.limits.stall_max);
        look_ahead();
        // pump() finishes after the requests that wait.
        if (would_overtake() || awaits_turn_) return;
        return finish(CloseReason::peer);
    }
    context_.counters.received_bytes += chunk->size();
    if (is_closing_) return read_on();
    last_moved_at_ = context_.runtime.clock.now();
    if (frames_.held_bytes() == 0) transfer_began_at_ = last_moved_at_;
    check_handshake();
    if (is_finishing_) return;
    frames_.append(std::move(chunk).value());
    account_buffer();
    pump();
}

void ServerConnection::account_buffer() {
    const std::size_t held = frames_.charged_bytes();
    if (held > buffer_bytes_) context_.budget.take(*account_, held - buffer_bytes_);
    if (held < buffer_bytes_) context_.budget.release(*account_, buffer_bytes_ - held);
    const bool was_needed = context_.needs_overdraft();
    context_.buffer_bytes = context_.buffer_bytes - buffer_bytes_ + held;
    buffer_bytes_ = held;
    if (!was_needed && context_.needs_overdraft() && context_.overdrawn == 0)
        context_.offer_overdraft(number_);
}

// True if no further request may be read until a response is sent.
bool ServerConnection::is_full() const {
    if (facts_.is_stranger) return !slots_.empty() || unsent_bytes_ > 0;
    const bool is_short = context_.is_short_of_answers() && !context_.is_within_share(*account_);
    const std::size_t answer_bytes_max =
        is_short ? free_bytes : context_.limits.response_queue_bytes_max;
    return slots_.size() >= context_.limits.in_flight_count_max || awaits_fetch() ||
           waiting_bytes_ + unsent_bytes_ > answer_bytes_max || would_overtake();
}

// True if the next request could take effect before an unanswered one.
bool ServerConnection::would_overtake() const {
    if (slots_.empty()) return false;
    const std::optional<FrameBuffer::Start> next = frames_.peek();
    if (!next) return false;
    const protocol::RequestHeader& oldest = slots_.front().header;
    return !context_.handler.may_overlap(
        {oldest.request_api_key, oldest.request_api_version},
        {protocol::ApiKey{next->api_key}, protocol::Version(next->api_version)});
}

// No request is passed to the handler after an unanswered Fetch, so the Fetch is the last one.
bool ServerConnection::awaits_fetch() const {
    return !slots_.empty() && !slots_.back().answer.has_value() &&
           slots_.back().header.request_api_key == protocol::FetchRequest::key;
}

// True if the next frame may be read although memory is used up. Produce requests release their
// memory only after a Fetch of each follower, or after the controller has changed the ISR. The
// sender of a Fetch is unknown before its last bytes, so consumers get the reserve too.
bool ServerConnection::take_reserve() {
    if (!slots_.empty() || unsent_bytes_ > 0) return false;
    if (reserve_bytes_ > 0) return true;
    const std::optional<FrameBuffer::Start> start = frames_.peek();
    if (!start || start->frame_bytes <= 0) return false;
    const ServerLimits& limits = context_.limits;
    const protocol::ApiKey key{start->api_key};
    const bool is_protected = std::ranges::count(limits.protected_listeners, facts_.listener) > 0;
    const bool is_urgent = is_protected ? key != protocol::ProduceRequest::key : is_awaited(key);
    const auto bytes = static_cast<std::size_t>(start->frame_bytes);
    const std::size_t left = limits.reserve_bytes_max - context_.reserve_bytes;
    if (!is_urgent || bytes > std::min(left, limits.reserve_bytes_max / 4)) return false;
    reserve_bytes_ = bytes;
    context_.reserve_bytes += bytes;
    return true;
}

// No response releases the memory of requests that are still being read. If they use all of it,
// all connections would wait for each other, so one at a time may complete a request.
bool ServerConnection::take_overdraft() {
    if (!slots_.empty() || unsent_bytes_ > 0) return false;
    if (context_.needs_overdraft() && context_.overdrawn == 0) context_.overdrawn = number_;
    return context_.overdrawn == number_;
}

// Passes requests to the handler as far as the limits allow, then continues to read. Responses that
// the handler gives at once call this function again; only the outermost call loops.
void ServerConnection::pump() {
    if (is_pumping_) return;
    is_pumping_ = true;
    while (!is_finishing_ && !is_over_ && !mute_.is_armed() && !awaits_turn_ && !is_full()) {
        const bool is_small = held_bytes() + in_work_bytes_ <= free_bytes;
        const bool is_short =
            context_.budget.is_used_up() && !is_small && context_.budget.share_left(*account_) == 0;
        if (is_short && !take_reserve() && !take_overdraft()) {
            context_.wait_for_memory(number_);
            if (!std::exchange(account_->is_waiting, true))
                trace::note_hit(context_.runtime, trace::Limit::request_memory, account_->tenant);
            break;
        }
        if (has_whole_request(frames_) && !context_.time_shares.is_open(account_->tenant)) {
            await_turn();
            break;
        }
        if (!take_next_frame()) {
            has_peer_ended_ ? finish(CloseReason::peer) : read_on();
            break;
        }
    }
    is_pumping_ = false;
    // Otherwise a peer that closes the connection behind a waiting request would keep its socket.
    if (!is_finishing_ && !is_over_ && frames_.held_bytes() < free_bytes && would_overtake())
        read_on();
    look_ahead();
}

// Reads the first bytes that follow an unanswered Fetch: the peer has another request.
void ServerConnection::look_ahead() {
    if (is_over_ || is_finishing_ || has_interrupted_ || !awaits_fetch()) return;
    if (frames_.held_bytes() == 0 && !has_peer_ended_) return read_on();
    has_interrupted_ = true;
    context_.handler.interrupt(facts_);
}

// Returns false if the next frame is incomplete.
bool ServerConnection::take_next_frame() {
    FrameBuffer::Next next = frames_.next();
    if (std::holds_alternative<FrameBuffer::NeedsMore>(next)) return false;
    if (facts_.is_stranger && std::holds_alternative<BadFrameLength>(next)) {
        refuse("its request is too large for a login; does the client use TLS?");
        return true;
    }
    if (const auto* bad = std::get_if<BadFrameLength>(&next)) {
        refuse(
            fmt::format("a request of {} bytes exceeds the limit of {} (socket.request.max.bytes)",
                        bad->announced_bytes,
                        context_.limits.request_bytes_max));
        return true;
    }
    account_buffer();
    const Instant began = context_.runtime.clock.now();
    accept_frame(std::get<Bytes>(next));
    context_.time_shares.charge(account_->tenant, began, std::get<Bytes>(next).size());
    return true;
}

void ServerConnection::accept_frame(const Bytes& frame) {
    auto opened = has_bare_tokens_ ? as_request(frame) : protocol::decode_request_frame(frame);
    if (!opened) return refuse(opened.error().text());

    Slot slot;
    slot.header = std::move(opened->header);
    trace_client_id(slot.header);
    slot.frame_bytes = frame.size();
    slot.received_at = context_.runtime.clock.now();
    slot.event = trace::emit(context_.runtime.trace,
                             trace::kinds::RequestReceived{
                                 .connection = static_cast<std::int64_t>(facts_.id),
                                 .correlation = slot.header.correlation_id.value(),
                                 .api_key = static_cast<std::int16_t>(slot.header.request_api_key),
                                 .api_version = slot.header.request_api_version.value(),
                                 .bytes = static_cast<std::int64_t>(frame.size())});
    transfer_began_at_ = slot.received_at;
    ++context_.counters.request_count;
    context_.budget.take(*account_, frame.size());
    in_work_bytes_ += frame.size();

    const std::uint64_t sequence = first_sequence_ + slots_.size();
    // The slot keeps no client id: it can be long, and is not counted after Server::discharge.
    auto client_id = std::exchange(slot.header.client_id, std::nullopt);
    Request request{.header = slot.header,
                    .body = std::move(opened->body),
                    .received_at = slot.received_at,
                    .event = slot.event,
                    .responder = context_.make_responder(number_,
                                                         sequence,
                                                         *account_,
                                                         static_cast<std::uint32_t>(frame.size()))};
    request.header.client_id = std::move(client_id);
    request.tenant = account_->tenant;
    request.tenant_load = account_->holder_count;
    const runtime::EventId event = slot.event;
    slots_.push_back(std::move(slot));
    // The request is the cause of all events during handle().
    runtime::Trace& trace = context_.runtime.trace;
    const runtime::EventId before = trace.current_cause();
    if (event != runtime::no_event) trace.set_current_cause(event);
    context_.handler.handle(facts_, std::move(request));
    trace.set_current_cause(before);
}

// Emits the client id once, as soon as events are recorded: it does not change.
void ServerConnection::trace_client_id(const protocol::RequestHeader& header) {
    const bool is_recorded = context_.runtime.trace.wants(runtime::TraceLevel::state);
    // Again after a time without a trace, because the next reader has not seen it.
    if (std::exchange(is_client_id_traced_, is_recorded) || !is_recorded) return;
    std::string name = header.client_id.value_or("").substr(0, trace::kinds::client_name_bytes_max);
    std::replace_if(name.begin(), name.end(), [](char c) { return c < ' ' || c > '~'; }, '?');
    trace::emit(context_.runtime.trace,
                trace::kinds::ClientNamed{.connection = static_cast<std::int64_t>(facts_.id),
                                          .name = std::move(name)});
}

void ServerConnection::refuse(const std::string& what) {
    log_close(what, trace::LogLevel::warning);
    finish(CloseReason::garbage);
}

// --- answering -----------------------------------------------------------------------------------

void ServerConnection::answer(std::uint64_t sequence, Responder::Answer answer) {
    if (is_over_ || sequence < first_sequence_) return;
    const auto index = static_cast<std::size_t>(sequence - first_sequence_);
    if (index >= slots_.size()) return;  // after a request that closed the connection
    Slot& slot = slots_[index];
    CHECK(!slot.answer.has_value());
    const Duration taken = context_.runtime.clock.now() - slot.received_at;
    context_.counters.request_times[slot.header.request_api_key].add(taken);
    in_work_bytes_ -= slot.frame_bytes;
    if (index == 0) context_.reserve_bytes -= std::exchange(reserve_bytes_, 0);
    if (index == 0 && context_.overdrawn == number_) context_.offer_overdraft(number_);
    if (!has_room_for(context_, *account_, slot.header.request_api_key, size_of(answer))) {
        trace::log(context_.runtime.trace,
                   trace::LogLevel::warning,
                   "rpc",
                   fmt::format("closing the connection from {}: no memory is left for a large "
                               "response, because clients do not read theirs",
                               facts_.peer.text()));
        answer = Responder::Close{};
    }
    waiting_bytes_ += size_of(answer);
    context_.hold_answer(*account_, size_of(answer));
    const bool closes = std::holds_alternative<Responder::Close>(answer);
    if (index + 1 == slots_.size()) has_interrupted_ = false;
    slot.answer = std::move(answer);
    if (closes) finish(CloseReason::handler);
    flush();
    pump();
}

void ServerConnection::flush() {
    while (!is_over_ && !slots_.empty() && slots_.front().answer.has_value()) {
        Slot slot = std::move(slots_.front());
        slots_.pop_front();
        ++first_sequence_;
        std::visit(overloaded{[&](Responder::Body& body) { send(slot, std::move(body)); },
                              [](Responder::NoAnswer&) {},
                              [&](Responder::Close&) {
                                  // Responses to later requests are discarded.
                                  for (const Slot& later : slots_) {
                                      if (!later.answer.has_value()) continue;
                                      context_.release_answer(*account_, size_of(*later.answer));
                                      waiting_bytes_ -= size_of(*later.answer);
                                  }
                                  first_sequence_ += slots_.size();
                                  slots_.clear();
                              }},
                   *slot.answer);
    }
    close_when_done();
}

void ServerConnection::send(const Slot& slot, Responder::Body body) {
    if (body.bytes.size() > context_.limits.answer_frame_bytes_max) {
        return give_up(slot, body.bytes.size());
    }
    trace::emit(context_.runtime.trace,
                trace::kinds::RequestAnswered{
                    .connection = static_cast<std::int64_t>(facts_.id),
                    .correlation = slot.header.correlation_id.value(),
                    .api_key = static_cast<std::int16_t>(slot.header.request_api_key),
                    .error = body.error},
                slot.event);
    const std::size_t body_bytes = body.bytes.size();
    const protocol::ResponseTo request{slot.header.request_api_key,
                                       slot.header.request_api_version,
                                       slot.header.correlation_id};
    Payload frame = has_bare_tokens_
                        ? frame_of_token(std::move(body.bytes))
                        : protocol::encode_response_frame(request, std::move(body.bytes));
    ++context_.counters.response_count;
    const auto error = body.login == Responder::Login::rejected
                           ? protocol::WireError::sasl_authentication_failed
                           : static_cast<protocol::WireError>(body.error);
    if (error != protocol::WireError::none)
        context_.counters.errors[{slot.header.request_api_key, error}].add(
            context_.runtime.clock.now());
    context_.hold_answer(*account_, frame.size() - body_bytes);
    waiting_bytes_ -= body_bytes;
    if (unsent_bytes_ == 0) transfer_began_at_ = context_.runtime.clock.now();
    unsent_bytes_ += frame.size();
    const std::size_t frame_bytes = frame.size();
    connection_->write(std::move(frame),
                       tag_of(slot.header, Direction::response),
                       gate_.wrap([this, frame_bytes](const Expected<void, IoError>& result) {
                           written(frame_bytes, result);
                       }));
    continue_login(body.login);
}

void ServerConnection::continue_login(Responder::Login login) {
    using enum Responder::Login;
    if (login == bare_tokens) has_bare_tokens_ = true;
    if (login == rejected) finish(CloseReason::handler);
    if (login == accepted) accept_login();
}

void ServerConnection::check_handshake() {
    if (!is_in_handshake_ || connection_->is_in_handshake()) return;
    is_in_handshake_ = false;
    facts_.subject = connection_->peer_subject();
    if (!has_sasl_) accept_login();
}

void ServerConnection::accept_login() {
    has_bare_tokens_ = false;
    if (!std::exchange(facts_.is_stranger, false)) return;  // it has renewed its session
    context_.strangers.remove(facts_.peer.host, number_);
    frames_.set_limit(context_.limits.request_bytes_max);
    login_timer_.cancel();
    context_.logged_in(number_);
}

// The response exceeds the maximum size of a frame: closes the connection.
void ServerConnection::give_up(const Slot& slot, std::size_t body_bytes) {
    trace::log(context_.runtime.trace,
               trace::LogLevel::warning,
               "rpc",
               fmt::format("closing the connection from {} on listener {}: the response to {} has "
                           "{} bytes, and the limit is {}",
                           facts_.peer.text(),
                           facts_.listener,
                           protocol::api_name(slot.header.request_api_key),
                           body_bytes,
                           context_.limits.answer_frame_bytes_max));
    context_.release_answer(*account_, body_bytes);
    waiting_bytes_ -= body_bytes;
    end(CloseReason::handler);
}

void ServerConnection::written(std::size_t bytes, const Expected<void, IoError>& result) {
    unsent_bytes_ -= bytes;
    context_.release_answer(*account_, bytes);
    if (!result) return end(CloseReason::peer);
    context_.counters.sent_bytes += bytes;
    last_moved_at_ = context_.runtime.clock.now();
    transfer_began_at_ = last_moved_at_;
    context_.memory_released();
    const bool is_idle = slots_.empty() && unsent_bytes_ == 0 && frames_.held_bytes() == 0;
    if (is_idle && is_forced(context_.runtime, runtime::RarePath::dropped_idle_connection))
        finish(CloseReason::idle);
    const Duration pause = forced_pause(context_.runtime, runtime::RarePath::muted_connection);
    if (pause > Duration()) mute(pause);
    close_when_done();
    pump();
}

// --- ending --------------------------------------------------------------------------------------

void ServerConnection::finish(CloseReason reason) {
    if (is_finishing_ || is_over_) return;
    is_finishing_ = true;
    count_close(reason);
    close_when_done();
}

// Closes the sending direction after the last response, then reads until the peer closes too.
// Closing a connection with unread bytes would reset it, and the peer could lose the last response.
void ServerConnection::close_when_done() {
    if (!is_finishing_ || is_closing_ || is_over_) return;
    if (!slots_.empty() || unsent_bytes_ > 0) return;
    is_closing_ = true;
    connection_->close();
    if (has_peer_ended_) return end(CloseReason::peer);
    end_after(linger_max);
    read_on();
}

void ServerConnection::end_after(Duration time) {
    linger_ = context_.runtime.executor.at(context_.runtime.clock.now() + time,
                                           gate_.wrap([this] { end(CloseReason::peer); }));
}

void ServerConnection::end(CloseReason reason) {
    if (is_over_) return;
    is_over_ = true;
    if (!is_finishing_) count_close(reason);
    gate_.close();
    linger_.cancel();
    release_held();
    context_.memory_released();
    if (context_.overdrawn == number_) context_.offer_overdraft(number_);
    context_.gone(number_);
}

// The log limits the lines of each component, so those about strangers hide no others.
void ServerConnection::log_close(const std::string& why, trace::LogLevel level) const {
    trace::log(context_.runtime.trace,
               level,
               facts_.is_stranger ? "login" : "rpc",
               fmt::format("closing the connection from {} on listener {}: {}",
                           facts_.peer.text(),
                           facts_.listener,
                           why));
}

void ServerConnection::count_close(CloseReason reason) {
    switch (reason) {
        case CloseReason::garbage:
            ++context_.counters.garbage_closed_count;
            return;
        case CloseReason::idle:
            ++context_.counters.idle_closed_count;
            return;
        case CloseReason::stalled:
            ++context_.counters.stall_closed_count;
            return;
        case CloseReason::peer:
        case CloseReason::handler:
        case CloseReason::server:
            return;
    }
}

}  // namespace glasslog::rpc
