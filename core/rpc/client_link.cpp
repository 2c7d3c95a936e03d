#include "core/rpc/client_link.hpp"

#include "core/base/random.hpp"
#include "core/protocol/errors.hpp"
#include "core/protocol/messages/api_versions.hpp"
#include "core/protocol/messages/security/sasl_handshake.hpp"
#include "core/protocol/software.hpp"
#include "core/rpc/message_tag.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/trace/log.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::rpc {
namespace {

constexpr std::int64_t backoff_doublings_max = 10;

// Both errors mean that the peer does not support the version of ApiVersions. Their body has
// version 0.
bool is_version_refused(const Bytes& body) {
    return body.size() >= 2 &&
           load_be<std::int16_t>(body.data()) ==
               static_cast<std::int16_t>(protocol::WireError::unsupported_version);
}

RpcError connection_error(RpcFailure failure, const IoError& error) {
    return {.failure = failure,
            .detail = error.text(),
            .symptom = error.is_of_tls ? Symptom::tls : Symptom::none};
}

}  // namespace

void Client::Link::enqueue(Call call) {
    call.deadline = std::max(runtime_.clock.now(), throttled_until_) + call.options.timeout;
    if (queued_.size() >= config_.queued_count_max) {
        return fail_later(
            std::move(call),
            RpcError{
                RpcFailure::full,
                fmt::format("{} requests to {} are already queued", queued_.size(), peer_.text())});
    }
    queued_.push_back(std::move(call));
    arm();
    advance();
}

void Client::Link::throttle(Duration time) {
    const Instant now = runtime_.clock.now();
    const Duration added = (now + time) - std::max(now, throttled_until_);
    if (added <= Duration()) return;
    throttled_until_ = now + time;
    for (InFlight& sent : in_flight_)
        sent.deadline = sent.deadline + added;
    for (InFlight& sent : unwritten_)
        sent.deadline = sent.deadline + added;
    for (Call& call : queued_)
        call.deadline = call.deadline + added;
}

// Reports the error after the current call has returned.
void Client::Link::fail_later(Call call, RpcError error) {
    runtime_.executor.post(gate_.wrap([call = std::move(call), error = std::move(error)]() mutable {
        call.finish(Unexpected{std::move(error)});
    }));
}

void Client::Link::advance() {
    if (state_ == State::none && !queued_.empty()) {
        if (runtime_.clock.now() >= not_before_) return connect();
        state_ = State::waiting;
        connect_timer_ =
            runtime_.executor.at(not_before_, connection_gate_.wrap([this] { connect(); }));
        return;
    }
    if (state_ == State::ready && !queued_.empty() && renew_at_ != Instant::never() &&
        runtime_.clock.now() >= renew_at_) {
        if (auto credentials = runtime_.transport.credentials()) log_in(std::move(*credentials));
    }
    while (state_ == State::ready && !queued_.empty() &&
           in_flight_.size() < config_.in_flight_count_max) {
        Call call = std::move(queued_.front());
        queued_.pop_front();
        transmit(std::move(call));
    }
}

// --- connecting ----------------------------------------------------------------------------------

void Client::Link::connect() {
    state_ = State::connecting;
    connect_timer_ =
        runtime_.executor.at(runtime_.clock.now() + config_.connect_timeout,
                             connection_gate_.wrap([this] {
                                 lose(RpcError{RpcFailure::unreachable,
                                               fmt::format("no connection to {} within {}",
                                                           peer_.text(),
                                                           config_.connect_timeout)});
                             }));
    runtime_.transport.connect(
        peer_,
        connection_gate_.wrap(
            [this](Expected<std::unique_ptr<runtime::Connection>, IoError> connection) {
                connected(std::move(connection));
            }));
}

void Client::Link::connected(Expected<std::unique_ptr<runtime::Connection>, IoError> connection) {
    if (!connection) {
        return lose(connection_error(RpcFailure::unreachable, connection.error()));
    }
    connection_ = std::move(connection).value();
    frames_ = new_frames();
    state_ = State::negotiating;
    // Version 5 only adds the ids, and costs a round trip with Kafka 4.3.
    negotiate(protocol::Version(config_.expected.cluster_id.empty() ? 4 : 5));
    read_on();
}

void Client::Link::negotiate(protocol::Version version) {
    protocol::ApiVersionsRequest request;
    request.client_software_name = protocol::software_name;
    request.client_software_version = protocol::software_version;
    if (version >= protocol::Version(5)) {
        request.cluster_id = config_.expected.cluster_id;
        request.node_id = config_.expected.node;
    }
    const protocol::RequestHeader header = next_header(protocol::ApiVersionsRequest::key, version);
    write(header,
          protocol::encode(request, version),
          InFlight{header, Instant::never(), [this, version](Expected<Reply, RpcError> reply) {
                       negotiated(version, std::move(reply));
                   }});
}

void Client::Link::negotiated(protocol::Version version, Expected<Reply, RpcError> reply) {
    if (!reply) return;  // lose() reports the error
    constexpr protocol::Version oldest{0};
    if (is_version_refused(reply->body) && version != oldest) return negotiate(oldest);
    auto response = protocol::decode<protocol::ApiVersionsResponse>(reply->body, version);
    if (!response) return lose(RpcError{RpcFailure::garbage, response.error().text()});
    if (response->error_code == protocol::WireError::rebootstrap_required) {
        return lose(RpcError{RpcFailure::unreachable,
                             fmt::format("{} leads to another node than broker {} of this cluster",
                                         peer_.text(),
                                         config_.expected.node)});
    }
    PeerVersions versions;
    for (const auto& api : response->api_keys) {
        versions.insert_or_assign(api.api_key,
                                  protocol::VersionRange{api.min_version, api.max_version});
    }
    peer_versions_ = std::move(versions);
    auto credentials = runtime_.transport.credentials();
    credentials ? log_in(std::move(*credentials)) : become_ready();
}

// Kafka has version 1 of both requests of a login since 2.2.
template <typename Request, typename Then>
void Client::Link::send_own(const Request& request, Then done) {
    static constexpr protocol::Version version(1);
    const protocol::RequestHeader header = next_header(Request::key, version);
    auto finish = [this, done](Expected<Reply, RpcError> reply) {
        if (!reply) return;
        const auto response = protocol::decode<typename Request::Response>(reply->body, version);
        if (!response) return lose(RpcError{RpcFailure::garbage, response.error().text()});
        done(*response);
    };
    // A renewal has no connect_timer_, and may wait behind a long poll.
    Instant deadline = runtime_.clock.now();
    for (const InFlight& sent : in_flight_)
        deadline = std::max(deadline, sent.deadline);
    write(header,
          protocol::encode(request, version),
          InFlight{header, deadline + config_.connect_timeout, std::move(finish)});
    arm();
}

void Client::Link::log_in(runtime::Credentials credentials) {
    state_ = State::logging_in;
    const std::uint64_t high = runtime_.random.draw("login", peer_.text());
    const std::uint64_t low = runtime_.random.draw("login", peer_.text());
    login_.emplace(std::move(credentials), fmt::format("{:016x}{:016x}", high, low));
    send_own(protocol::SaslHandshakeRequest{login_->mechanism()},
             [this](const protocol::SaslHandshakeResponse& response) {
                 if (response.error_code == protocol::WireError::none)
                     return send_token(login_->first_token());
                 if (response.mechanisms.empty()) return fail_login("its listener has no SASL");
                 fail_login(fmt::format("its listener does not have {}, only {}",
                                        login_->mechanism(),
                                        fmt::join(response.mechanisms, ", ")));
             });
}

void Client::Link::send_token(const Secret& token) {
    send_own(protocol::SaslAuthenticateRequest{Bytes::copy_of(as_bytes(token.reveal()))},
             [this](const protocol::SaslAuthenticateResponse& response) { take_token(response); });
}

void Client::Link::take_token(const protocol::SaslAuthenticateResponse& response) {
    if (response.error_code != protocol::WireError::none)
        return fail_login(response.error_message.value_or("no reason was given"));
    const auto next = login_->answer(as_text(response.auth_bytes.view()));
    if (!next) return fail_login(next.error());
    if (*next) return send_token(**next);
    login_.reset();
    const std::int64_t lifetime_ms =
        std::min<std::int64_t>(response.session_lifetime_ms, INT32_MAX);
    // At least a millisecond, so that the waiting requests are sent before the next renewal.
    renew_at_ = lifetime_ms > 0
                    ? runtime_.clock.now() + Duration::milliseconds(lifetime_ms * 4 / 5 + 1)
                    : Instant::never();
    become_ready();
}

void Client::Link::fail_login(const std::string& why) {
    const std::string detail = fmt::format("cannot log in at {}: {:.300}", peer_.text(), why);
    trace::log(runtime_.trace, trace::LogLevel::warning, "rpc", detail);
    lose(RpcError{RpcFailure::rejected, detail});
}

void Client::Link::become_ready() {
    connect_timer_.cancel();
    failure_count_ = 0;
    state_ = State::ready;
    advance();
}

// --- sending -------------------------------------------------------------------------------------

std::optional<protocol::Version> Client::Link::choose_version(const Call& call) const {
    const auto theirs = peer_versions_->find(call.key);
    if (theirs == peer_versions_->end()) return std::nullopt;
    std::int16_t version = std::min(call.ours.last, theirs->second.last);
    if (call.options.version_max.has_value()) {
        version = std::min(version, call.options.version_max->value());
    }
    if (version < std::max(call.ours.first, theirs->second.first)) return std::nullopt;
    if (call.options.version_min && version < call.options.version_min->value()) {
        return std::nullopt;
    }
    return protocol::Version(version);
}

protocol::RequestHeader Client::Link::next_header(protocol::ApiKey key, protocol::Version version) {
    last_correlation_ = last_correlation_ == INT32_MAX ? 0 : last_correlation_ + 1;
    protocol::RequestHeader header;
    header.request_api_key = key;
    header.request_api_version = version;
    header.correlation_id = CorrelationId(last_correlation_);
    header.client_id = config_.client_id;
    return header;
}

void Client::Link::transmit(Call call) {
    const std::optional<protocol::Version> version = choose_version(call);
    if (!version.has_value()) {
        const auto theirs = peer_versions_->find(call.key);
        std::string detail =
            theirs == peer_versions_->end()
                ? fmt::format("{} does not support {}", peer_.text(), protocol::api_name(call.key))
                : fmt::format("{} supports {} {}-{}, this client {}-{}",
                              peer_.text(),
                              protocol::api_name(call.key),
                              theirs->second.first,
                              theirs->second.last,
                              call.ours.first,
                              call.ours.last);
        return fail_later(std::move(call), RpcError{RpcFailure::unsupported, std::move(detail)});
    }
    const protocol::RequestHeader header = next_header(call.key, *version);
    Payload body = call.encode(*version);
    if (call.options.answer == AnswerKind::none) {
        return write_one_way(header, std::move(body), std::move(call));
    }
    write(header, std::move(body), InFlight{header, call.deadline, std::move(call.finish)});
}

void Client::Link::write(const protocol::RequestHeader& header, Payload body, InFlight in_flight) {
    in_flight_.push_back(std::move(in_flight));
    connection_->write(protocol::encode_request_frame(header, std::move(body)),
                       tag_of(header, Direction::request),
                       connection_gate_.wrap([this](const Expected<void, IoError>& result) {
                           if (!result) {
                               lose(connection_error(RpcFailure::lost, result.error()));
                           }
                       }));
}

// A closed connection drops its callbacks, so the call waits in unwritten_, where lose() finds it.
void Client::Link::write_one_way(const protocol::RequestHeader& header, Payload body, Call call) {
    unwritten_.push_back(InFlight{header, call.deadline, std::move(call.finish)});
    auto written = [this](const Expected<void, IoError>& result) {
        if (!result) return lose(connection_error(RpcFailure::lost, result.error()));
        InFlight sent = std::move(unwritten_.front());
        unwritten_.pop_front();
        sent.finish(Reply{Bytes{}, sent.header.request_api_version, AnswerKind::none});
    };
    connection_->write(protocol::encode_request_frame(header, std::move(body)),
                       tag_of(header, Direction::request),
                       connection_gate_.wrap(written));
}

// --- receiving -----------------------------------------------------------------------------------

void Client::Link::read_on() {
    frames_.read_from(*connection_,
                      SIZE_MAX,
                      connection_gate_.wrap(
                          [this](Expected<Bytes, IoError> chunk) { received(std::move(chunk)); }));
}

void Client::Link::received(Expected<Bytes, IoError> chunk) {
    if (!chunk) return lose(connection_error(RpcFailure::lost, chunk.error()));
    if (chunk->empty()) {
        return lose(RpcError{.failure = RpcFailure::lost,
                             .detail = fmt::format("{} closed the connection", peer_.text()),
                             .symptom = Symptom::closed_by_peer});
    }
    frames_.append(std::move(chunk).value());
    const runtime::Connection* const from = connection_.get();
    while (connection_.get() == from) {
        FrameBuffer::Next next = frames_.next();
        if (std::holds_alternative<FrameBuffer::NeedsMore>(next)) return read_on();
        if (const auto* bad = std::get_if<BadFrameLength>(&next)) {
            constexpr std::int32_t tls_alert = 0x1503;  // its type, and the major version
            if (bad->announced_bytes >> 16 == tls_alert) {
                return lose(
                    RpcError{.failure = RpcFailure::unreachable,
                             .detail = fmt::format("the listener at {} needs TLS", peer_.text()),
                             .symptom = Symptom::tls});
            }
            return lose(RpcError{
                RpcFailure::garbage,
                fmt::format("{} sent a response of {} bytes", peer_.text(), bad->announced_bytes)});
        }
        take_answer(std::get<Bytes>(next));
    }
}

void Client::Link::take_answer(const Bytes& frame) {
    if (in_flight_.empty()) {
        return lose(RpcError{RpcFailure::garbage,
                             fmt::format("{} sent a response without a request", peer_.text())});
    }
    const protocol::RequestHeader& asked = in_flight_.front().header;
    auto opened =
        protocol::decode_response_frame(asked.request_api_key, asked.request_api_version, frame);
    if (!opened) return lose(RpcError{RpcFailure::garbage, opened.error().text()});
    if (opened->correlation_id != asked.correlation_id) {
        return lose(RpcError{RpcFailure::garbage,
                             fmt::format("{} sent the response to request {} instead of {}",
                                         peer_.text(),
                                         opened->correlation_id,
                                         asked.correlation_id)});
    }
    if (is_forced(runtime_, runtime::RarePath::lost_response))
        return lose(RpcError{RpcFailure::lost, fmt::format("{} did not respond", peer_.text())});
    InFlight answered = std::move(in_flight_.front());
    in_flight_.pop_front();
    answered.finish(Reply{std::move(opened->body), answered.header.request_api_version});
    advance();
}

// --- failures ------------------------------------------------------------------------------------

void Client::Link::drop(const RpcError& error) {
    if (state_ == State::none && queued_.empty()) return;
    runtime_.executor.post(gate_.wrap([this, error] { lose(error); }));
}

// Closes the connection and fails all queued and unanswered requests.
void Client::Link::lose(RpcError error) {
    error.peer = peer_;
    connection_gate_.close();
    connection_.reset();
    connect_timer_.cancel();
    state_ = State::none;
    not_before_ = runtime_.clock.now() + next_backoff();

    std::deque<InFlight> in_flight = std::exchange(in_flight_, {});
    std::ranges::move(std::exchange(unwritten_, {}), std::back_inserter(in_flight));
    std::deque<Call> queued = std::exchange(queued_, {});
    for (InFlight& sent : in_flight)
        sent.finish(Unexpected{error});
    for (Call& call : queued)
        call.finish(Unexpected{error});
}

Duration Client::Link::next_backoff() {
    const std::int64_t doublings = std::min(failure_count_++, backoff_doublings_max);
    const Duration full = std::min(config_.reconnect_backoff * (std::int64_t{1} << doublings),
                                   config_.reconnect_backoff_max);
    const std::int64_t fifth = full.nanoseconds() / 5;
    const std::uint64_t draw = runtime_.random.draw("reconnect", peer_.text());
    return full + Duration::nanoseconds(between(draw, -fifth, fifth));
}

// Sets the timer to the earliest deadline.
void Client::Link::arm() {
    Instant earliest = Instant::never();
    for (const InFlight& sent : in_flight_)
        earliest = std::min(earliest, sent.deadline);
    for (const InFlight& sent : unwritten_)
        earliest = std::min(earliest, sent.deadline);
    for (const Call& call : queued_)
        earliest = std::min(earliest, call.deadline);
    if (earliest >= armed_for_) return;
    armed_for_ = earliest;
    deadline_timer_ = runtime_.executor.at(earliest, gate_.wrap([this] { expire(); }));
}

void Client::Link::expire() {
    armed_for_ = Instant::never();
    const Instant now = runtime_.clock.now();
    const RpcError error{RpcFailure::timed_out,
                         fmt::format("no response from {} before the timeout", peer_.text())};
    // Responses come in order, so a missing one blocks all others: close the connection.
    const auto is_late = [now](const InFlight& sent) { return sent.deadline <= now; };
    if (std::ranges::any_of(in_flight_, is_late) || std::ranges::any_of(unwritten_, is_late)) {
        lose(error);
        return arm();
    }
    std::vector<Call> late;
    std::deque<Call> waiting;
    for (Call& call : queued_)
        call.deadline <= now ? late.push_back(std::move(call)) : waiting.push_back(std::move(call));
    queued_ = std::move(waiting);
    RpcError unsent = error;
    unsent.is_unsent = true;
    for (Call& call : late)
        call.finish(Unexpected{unsent});
    arm();
}

}  // namespace glasslog::rpc
