#pragma once

// An accepted connection: reads frames, passes requests to the handler, sends responses in order.

#include "core/rpc/frame_buffer.hpp"
#include "core/rpc/memory_budget.hpp"
#include "core/rpc/server.hpp"
#include "core/rpc/strangers.hpp"
#include "core/rpc/time_shares.hpp"
#include "core/runtime/gate.hpp"
#include "core/trace/log.hpp"

#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::rpc {

// Why a connection was closed, for counters and the log.
enum class CloseReason : std::uint8_t { peer, handler, garbage, idle, stalled, server };

// The common state of the connections of a reactor, and their calls to the server.
class ServerContext {
public:
    ServerContext(const runtime::Runtime& shared_runtime,
                  const ServerLimits& shared_limits,
                  Handler& shared_handler)
        : runtime(shared_runtime),
          limits(shared_limits),
          handler(shared_handler),
          budget(shared_limits.memory_bytes_max) {}

    virtual ~ServerContext() = default;

    // A responder for request `sequence` of connection `number`. No effect after the connection
    // ended.
    virtual Responder make_responder(std::uint64_t number,
                                     std::uint64_t sequence,
                                     MemoryAccount& account,
                                     std::uint32_t request_bytes) = 0;

    // Counts an unsent response, until release_answer.
    virtual void hold_answer(MemoryAccount& account, std::size_t bytes) = 0;

    void release_answer(MemoryAccount& account, std::size_t bytes) {
        budget.release(account, bytes);
        answer_bytes -= bytes;
    }

    // True if more than half of answer_bytes_max is used.
    bool is_short_of_answers() const { return answer_bytes > limits.answer_bytes_max / 2; }

    // True if others have used up the memory, so that this tenant should not suffer from it.
    bool is_within_share(const MemoryAccount& account) const {
        return account.bytes < limits.answer_bytes_max / 4 && budget.share_left(account) > 0;
    }

    bool needs_overdraft() const { return buffer_bytes >= limits.memory_bytes_max; }

    // Memory is used up. The server calls resume() when some is free again.
    virtual void wait_for_memory(std::uint64_t number) = 0;

    // Memory was released.
    virtual void memory_released() = 0;

    // Ends the overdraft, and offers it to the waiting connections, beginning after this one.
    virtual void offer_overdraft(std::uint64_t number) = 0;

    // The connection is no longer a stranger.
    virtual void logged_in(std::uint64_t number) = 0;

    // The connection has ended. The server destroys it after the current task.
    virtual void gone(std::uint64_t number) = 0;

    runtime::Runtime runtime;
    ServerLimits limits;
    Handler& handler;
    MemoryBudget budget;
    std::size_t answer_bytes = 0;   // part of budget
    std::size_t reserve_bytes = 0;  // the used part of reserve_bytes_max
    std::size_t buffer_bytes = 0;   // part of budget: received, and not passed to the handler
    std::uint64_t overdrawn = 0;    // the connection that may exceed the budget; 0: none
    Strangers strangers;
    TimeShares time_shares{runtime};
    ServerCounters counters;
};

class ServerConnection {
public:
    ServerConnection(ServerContext& context,
                     std::uint64_t number,
                     std::unique_ptr<runtime::Connection> connection);
    ~ServerConnection();

    // Starts to read. Called again when memory is free.
    void resume();

    // Called by the responder. The caller releases the bytes of the request.
    void answer(std::uint64_t sequence, Responder::Answer answer);

    // Reads and handles no request for this time.
    void mute(Duration time);

    // Accepts no further requests, and closes the connection after the pending responses.
    void finish(CloseReason reason);

    // Closes the connection at once.
    void end(CloseReason reason);

    void log_close(const std::string& why, trace::LogLevel level = trace::LogLevel::info) const;

    // At a listener without SASL, a stranger stops being one when its handshake is complete.
    void check_handshake();

    // Checks whether bytes were sent since the last call. Call it before the following functions.
    void observe_progress();

    Instant last_moved_at() const { return last_moved_at_; }

    // Since when it has been receiving one request, or sending one response.
    Instant transfer_began_at() const { return transfer_began_at_; }

    const MemoryAccount& account() const { return *account_; }

    // Moves what the connection holds to the account of its tenant.
    void charge_to(const std::string& tenant);

    bool is_over() const { return is_over_; }

    // True if no request is unanswered, so that the peer has to act next.
    bool is_peers_turn() const { return slots_.empty(); }

    // True if the connection may be closed when memory is short: no request is unanswered except
    // one Fetch, which may wait for a long time.
    bool may_be_ended() const { return slots_.empty() || (slots_.size() == 1 && awaits_fetch()); }

    // Bytes of received frames, or of the reserve for them, and of unsent responses.
    std::size_t held_bytes() const;

    std::size_t buffered_bytes() const { return is_over_ ? 0 : frames_.held_bytes(); }

    const ConnectionFacts& facts() const { return facts_; }

private:
    // An unanswered request, or a response that waits for an earlier one.
    struct Slot {
        protocol::RequestHeader header;
        std::size_t frame_bytes = 0;
        Instant received_at;
        runtime::EventId event;
        std::optional<Responder::Answer> answer;
    };

    void read_on();
    void received(Expected<Bytes, IoError> chunk);
    void account_buffer();
    bool is_full() const;
    bool awaits_fetch() const;
    bool would_overtake() const;
    void release_held();
    bool take_reserve();
    bool take_overdraft();
    void await_turn();
    void pump();
    void look_ahead();
    bool take_next_frame();
    void accept_frame(const Bytes& frame);
    void refuse(const std::string& what);
    void trace_client_id(const protocol::RequestHeader& header);
    void continue_login(Responder::Login login);
    void accept_login();
    void flush();
    void send(const Slot& slot, Responder::Body body);
    void give_up(const Slot& slot, std::size_t body_bytes);
    void written(std::size_t bytes, const Expected<void, IoError>& result);
    void close_when_done();
    void end_after(Duration time);
    void count_close(CloseReason reason);

    ServerContext& context_;
    std::uint64_t number_;
    std::unique_ptr<runtime::Connection> connection_;
    ConnectionFacts facts_;

    MemoryAccount* account_;  // all strangers have the same one
    FrameBuffer frames_;
    std::size_t buffer_bytes_ = 0;   // the memory of frames_, as counted in context_.budget
    std::size_t reserve_bytes_ = 0;  // for the oldest request, until it is answered
    bool is_reading_ = false;
    bool is_pumping_ = false;
    bool awaits_turn_ = false;
    bool is_finishing_ = false;  // accepts no further requests
    bool is_closing_ = false;    // connection_->close() was called
    bool has_peer_ended_ = false;
    bool has_interrupted_ = false;  // the unanswered Fetch
    bool is_over_ = false;
    bool is_client_id_traced_ = false;
    bool has_sasl_ = false;
    bool is_in_handshake_ = false;
    bool has_bare_tokens_ = false;

    std::deque<Slot> slots_;
    std::uint64_t first_sequence_ = 0;  // the sequence of slots_.front()
    std::size_t in_work_bytes_ = 0;     // frames of the unanswered requests in slots_
    std::size_t waiting_bytes_ = 0;     // responses in slots_
    std::size_t unsent_bytes_ = 0;      // responses passed to the transport

    std::size_t last_queue_bytes_ = 0;
    Instant last_moved_at_;
    Instant transfer_began_at_;
    Instant muted_until_;
    runtime::Timer mute_;  // armed while the connection is muted
    runtime::Timer linger_;
    runtime::Timer login_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::rpc
