#pragma once

// BrokerChannel: sends requests to brokers by id, with one connection to each. A broker connects to
// its own listener too, so that every request takes the same path. Responses arrive in order, so
// requests that must not wait for each other need channels of their own.

#include "core/metadata/image/image.hpp"
#include "core/rpc/client.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <map>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::metadata {

class BrokerChannel {
public:
    struct Options {
        std::string listener;  // inter.broker.listener.name
        std::string client_id;
    };

    BrokerChannel(const runtime::Runtime& runtime, Options options);
    ~BrokerChannel();

    // Sends the request once. `done` runs after the call has returned. The error is `unreachable`
    // if the image has no such broker, or no listener of it; see rpc::RpcFailure for the others.
    template <typename Request>
    void send(const Image& image,
              NodeId broker,
              Request request,
              const rpc::SendOptions& options,
              rpc::Client::Done<typename Request::Response> done) {
        rpc::Client* const client = find_client(image, broker);
        if (client != nullptr) {
            return client->send<typename Request::Response>(std::move(request),
                                                            options,
                                                            std::move(done));
        }
        runtime_.executor.post(gate_.wrap([done = std::move(done)]() mutable {
            done(Unexpected{rpc::RpcError{rpc::RpcFailure::unreachable, "unknown broker"}});
        }));
    }

    // Marks a request that its receiver must withstand at any later time. The rare path
    // late-request-copy sends such a request again, one at a time.
    template <typename Request>
    void allow_late_copy(const Image& image, NodeId broker, const Request& request) {
        const std::optional<Instant> time = time_of_forced_copy();
        if (!time || find_client(image, broker) == nullptr) return;
        plan_copy(*time, broker, [request](rpc::Client& to) {
            to.send<typename Request::Response>(request, {}, [](const auto&) {});
        });
    }

    // The requests to this broker fail with RpcFailure::lost, instead of waiting for their timeout.
    void disconnect(NodeId broker);

private:
    rpc::Client* find_client(const Image& image, NodeId broker);
    std::optional<Instant> time_of_forced_copy();
    void plan_copy(Instant time, NodeId broker, UniqueFunction<void(rpc::Client&)> send_copy);

    runtime::Runtime runtime_;
    Options options_;
    std::map<NodeId, std::unique_ptr<rpc::Client>> clients_;
    runtime::Timer copy_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::metadata
