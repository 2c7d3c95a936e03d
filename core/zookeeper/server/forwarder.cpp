#include "core/zookeeper/server/forwarder.hpp"

#include "core/protocol/messages/cluster/envelope.hpp"
#include "core/runtime/rare_paths.hpp"
#include "core/zookeeper/wire/jute.hpp"

#include <algorithm>
#include <utility>

namespace glasslog::zookeeper {
namespace {

// An Envelope ends with the command that reaches this size.
constexpr std::size_t envelope_bytes_max = 1U << 20;
constexpr std::size_t envelopes_in_flight_max = 4;

}  // namespace

Bytes encode(const Forwarded& forwarded) {
    JuteWriter out;
    out(forwarded.active_sessions);
    for (const Bytes& command : forwarded.commands)
        out(command);
    return out.finish();
}

Expected<Forwarded, DecodeError> decode_forwarded(ByteView bytes) {
    JuteReader in(bytes);
    Forwarded forwarded;
    in(forwarded.active_sessions);
    while (!in.is_at_end() && !in.has_failed()) {
        in(forwarded.commands.emplace_back());
        // The leader appends these bytes as they are. If they could not be decoded, for example
        // because a newer release has sent them, they would be committed, and then stop every
        // server of this release at every start.
        const Command command = TRY(decode_command(forwarded.commands.back().view()));
        // Only the leader hears of all sessions. If it took an expiry from another server, such as
        // a deposed leader, it would end a session whose client is healthy. This is a second line
        // of defence: a server forwards none (Member::expire_sessions), as its `submit` asserts.
        if (command.kind > CommandKind::request) in.fail("only the leader makes this command");
    }
    return in.finish(std::move(forwarded));
}

Forwarder::Forwarder(const runtime::Runtime& runtime, Duration timeout, runtime::Task on_loss)
    : runtime_(runtime), timeout_(timeout), on_loss_(std::move(on_loss)) {}

void Forwarder::set_leader(const runtime::Endpoint& leader) {
    if (client_ && client_->peer() == leader) return;
    reset();
    rpc::ClientConfig config{.client_id = "zookeeper-forwarder", .connect_timeout = timeout_};
    config.reconnect_backoff_max = config.reconnect_backoff * 2;
    client_ = std::make_unique<rpc::Client>(runtime_, leader, config);
}

void Forwarder::reset() {
    gate_.close();
    commands_.clear();
    in_flight_count_ = 0;
    is_posted_ = false;
}

void Forwarder::add(Bytes command) {
    commands_.push_back(std::move(command));
    send_soon();
}

void Forwarder::add(const std::vector<SessionId>& active_sessions) {
    active_sessions_.insert(active_sessions_.end(), active_sessions.begin(), active_sessions.end());
    std::ranges::sort(active_sessions_);
    const auto repeated = std::ranges::unique(active_sessions_);
    active_sessions_.erase(repeated.begin(), repeated.end());
    send_soon();
}

void Forwarder::send_soon() {
    if (std::exchange(is_posted_, true)) return;
    runtime_.executor.post(gate_.wrap([this] {
        is_posted_ = false;
        while (in_flight_count_ < envelopes_in_flight_max &&
               !(commands_.empty() && active_sessions_.empty()))
            send();
    }));
}

void Forwarder::send() {
    Forwarded forwarded{.active_sessions = std::exchange(active_sessions_, {})};
    const bool is_short =
        commands_.size() > 1 && is_forced(runtime_, runtime::RarePath::one_command_envelope);
    const std::size_t bytes_max = is_short ? 1 : envelope_bytes_max;
    for (std::size_t bytes = 0; !commands_.empty() && bytes < bytes_max; commands_.pop_front()) {
        bytes += commands_.front().size();
        forwarded.commands.push_back(std::move(commands_.front()));
    }
    ++in_flight_count_;
    using Result = Expected<rpc::Answered<protocol::EnvelopeResponse>, rpc::RpcError>;
    client_->send<protocol::EnvelopeResponse>(
        protocol::EnvelopeRequest{.request_data = encode(forwarded)},
        {.timeout = timeout_},
        gate_.wrap([this](const Result& result) {
            --in_flight_count_;
            if (result && result->response.error_code == protocol::WireError::none)
                return send_soon();
            reset();
            // The host name may have led to another server, as with an old DNS entry.
            if (result) client_->disconnect();
            on_loss_();
        }));
}

}  // namespace glasslog::zookeeper
