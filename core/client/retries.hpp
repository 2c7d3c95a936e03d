#pragma once

// Retries: repeats the calls of a client until they succeed, fail with an error that does
// not pass by itself, or reach a time limit. They fail with the last error.

#include "core/client/client_error.hpp"
#include "core/client/cluster.hpp"
#include "core/runtime/gate.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <utility>

namespace glasslog::client {

class Retries {
public:
    explicit Retries(Cluster& cluster) : Retries(cluster, cluster.config().request_timeout) {}

    // No attempt begins later than `time_max` after the first.
    Retries(Cluster& cluster, Duration time_max) : cluster_(cluster), time_max_(time_max) {}

    Retries(const Retries&) = delete;
    Retries& operator=(const Retries&) = delete;

    // Calls `attempt` for each try.
    template <typename Out>
    void run(UniqueFunction<void(ClientDone<Out>)> attempt, ClientDone<Out> done) {
        auto call = std::make_unique<Call<Out>>();
        call->attempt = std::move(attempt);
        call->done = std::move(done);
        call->deadline = cluster_.runtime().clock.now() + time_max_;
        call->number = ++last_number_;
        take(std::move(call));
    }

    // Sends the request to any broker. `read` converts the response to the result of the call.
    template <typename Response, typename Out, typename Request>
    void ask(const Request& request,
             UniqueFunction<Expected<Out, ClientError>(const Response&)> read,
             ClientDone<Out> done) {
        ask<Response, Out>(no_node, request, std::move(read), std::move(done));
    }

    // This overload sends the request to one broker, which must be in the view of the cluster.
    template <typename Response, typename Out, typename Request>
    void ask(NodeId broker,
             const Request& request,
             UniqueFunction<Expected<Out, ClientError>(const Response&)> read,
             ClientDone<Out> done) {
        run<Out>(
            [this, broker, request, read = std::move(read)](ClientDone<Out> answered) mutable {
                using Answer = Expected<rpc::Answered<Response>, rpc::RpcError>;
                cluster_.send<Response>(
                    broker,
                    request,
                    rpc::SendOptions{.timeout = cluster_.config().request_timeout},
                    gate_.wrap(
                        [&read, answered = std::move(answered)](const Answer& answer) mutable {
                            if (answer) return answered(read(answer->response));
                            answered(Unexpected{from_rpc(answer.error())});
                        }));
            },
            std::move(done));
    }

private:
    template <typename Out>
    struct Call {
        UniqueFunction<void(ClientDone<Out>)> attempt;
        ClientDone<Out> done;
        Instant deadline;
        std::uint64_t number = 0;
    };

    // The callback of each attempt owns the call.
    template <typename Out>
    void take(std::unique_ptr<Call<Out>> owned) {
        Call<Out>& call = *owned;
        call.attempt(
            gate_.wrap([this, own = std::move(owned)](Expected<Out, ClientError>&& result) mutable {
                finish(std::move(own), std::move(result));
            }));
    }

    template <typename Out>
    void finish(std::unique_ptr<Call<Out>> owned, Expected<Out, ClientError>&& result) {
        const runtime::Runtime& runtime = cluster_.runtime();
        const Instant next = runtime.clock.now() + cluster_.config().retry_backoff;
        const std::uint64_t number = owned->number;
        if (result || !should_retry(result.error()) || next >= owned->deadline) {
            timers_.erase(number);
            return owned->done(std::move(result));
        }
        timers_.insert_or_assign(
            number,
            runtime.executor.at(next, gate_.wrap([this, own = std::move(owned)]() mutable {
                take(std::move(own));
            })));
    }

    // A missing topic does not appear by retrying.
    static bool should_retry(const ClientError& error) {
        return is_retriable(error) &&
               error.code != protocol::WireError::unknown_topic_or_partition &&
               error.code != protocol::WireError::unknown_topic_id;
    }

    Cluster& cluster_;
    Duration time_max_;
    // Each call that waits for its next attempt has a timer.
    std::map<std::uint64_t, runtime::Timer> timers_;
    std::uint64_t last_number_ = 0;
    runtime::Gate gate_;
};

}  // namespace glasslog::client
