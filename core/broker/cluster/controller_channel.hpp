#pragma once

// ControllerChannel: sends requests to the active controller, which may be this node: requests of
// the broker itself, and requests of clients, which are forwarded in an Envelope. On reactor 0.
// In ZooKeeper mode the controller is a broker, which gets all requests as they are, even its own.
// Source: KIP-590.

#include "core/base/expected.hpp"
#include "core/base/payload.hpp"
#include "core/broker/config/config.hpp"
#include "core/broker/controller_apis.hpp"
#include "core/metadata/driver/service.hpp"
#include "core/rpc/client.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"

#include <deque>
#include <memory>
#include <optional>
#include <string>

namespace glasslog::broker {

class ControllerChannel {
public:
    using Locate = UniqueFunction<std::optional<runtime::Endpoint>()>;

    static constexpr std::string_view client_id_suffix = "-to-controller";

    // This constructor is for ZooKeeper mode. `locate` returns the endpoint of the controller, if
    // it is known.
    ControllerChannel(const runtime::Runtime& runtime, Locate locate, const Config& config);

    ControllerChannel(const runtime::Runtime& runtime,
                      metadata::Service& service,
                      ControllerApis& apis,
                      const Config& config);

    // Sends a request of this node once. `done` runs after the call has returned, with the response
    // or an error message.
    template <typename Body>
    void ask(Body body, UniqueFunction<void(Expected<typename Body::Response, std::string>)> done) {
        using Response = typename Body::Response;
        if (is_controller()) {
            return apis_->handle(
                std::move(body),
                protocol::Version(Body::versions.last),
                {},
                [done = std::move(done)](Response response) mutable { done(std::move(response)); });
        }
        ask_remote(std::move(body), std::move(done));
    }

    // Works like ask(), but always sends the request over the network.
    template <typename Body>
    void ask_remote(Body body,
                    UniqueFunction<void(Expected<typename Body::Response, std::string>)> done) {
        using Response = typename Body::Response;
        rpc::Client* client = find_controller(own_);
        if (client == nullptr) {
            return later([done = std::move(done)]() mutable {
                done(Unexpected{std::string("the active controller is unknown")});
            });
        }
        client->send<Response>(
            std::move(body),
            {.timeout = ask_timeout},
            gate_.wrap([this, done = std::move(done)](
                           Expected<rpc::Answered<Response>, rpc::RpcError> answered) mutable {
                if (!answered) return done(Unexpected{answered.error().text()});
                if constexpr (requires { answered->response.error_code; })
                    check_controller(own_, answered->response.error_code);
                done(std::move(answered->response));
            }));
    }

    // Forwards a client's request, and retries until a controller has responded. After a time limit
    // the response is REQUEST_TIMED_OUT. The caller has checked the ACLs; a controller on another
    // node checks them again.
    template <typename Body>
    void forward(Body body,
                 protocol::Version version,
                 const Requester& requester,
                 metadata::Answer<typename Body::Response> done) {
        using Response = typename Body::Response;
        if (!is_controller())
            return forward_bytes(encoded(std::move(body), version, std::move(done)), requester);
        metadata::Answer<Response> decided = gate_.wrap(
            [this, body, version, requester, done = std::move(done)](Response response) mutable {
                if (!is_not_controller(response)) return done(std::move(response));
                forward_bytes(encoded(std::move(body), version, std::move(done)), requester);
            });
        apis_->handle(std::move(body), version, requester, std::move(decided));
    }

    // The active controller has changed: retries the waiting requests.
    void controller_changed();

    // The endpoint of the active controller. Empty if it is this node or unknown.
    std::optional<runtime::Endpoint> controller_endpoint();

private:
    using Link = std::unique_ptr<rpc::Client>;

    // The encoded response; nullopt if the request has failed.
    using Sent = UniqueFunction<void(std::optional<Bytes>)>;

    struct Forwarded {
        protocol::ApiKey key;
        protocol::Version version;
        Bytes body;
        Instant deadline;
        bool (*needs_retry)(const Bytes& response, protocol::Version);
        void (*send_as_is)(rpc::Client&, const Bytes& body, const rpc::SendOptions&, Sent);
        UniqueFunction<void(std::optional<Bytes>)> done;  // empty: timed out, or rejected
        Requester requester = {};
    };

    static constexpr std::size_t forwarded_count_max = 10'000;
    static constexpr Duration ask_timeout = Duration::seconds(5);
    static constexpr Duration forward_timeout = Duration::seconds(30);
    static constexpr Duration retry_interval = Duration::milliseconds(50);

    // True if the controller was replaced while the request waited there. It then returns
    // NOT_CONTROLLER for the whole request, or for each of its entries.
    template <typename Part>
    static bool is_not_controller(const Part& part) {
        if constexpr (requires { part.error_code; }) {
            return part.error_code == protocol::WireError::not_controller;
        } else if constexpr (requires { part.front(); }) {
            return !part.empty() && is_not_controller(part.front());
        } else if constexpr (requires { part.topics; }) {
            return is_not_controller(part.topics);
        } else if constexpr (requires { part.results; }) {
            return is_not_controller(part.results);
        } else if constexpr (requires { part.filter_results; }) {
            return is_not_controller(part.filter_results);
        } else if constexpr (requires { part.entries; }) {
            return is_not_controller(part.entries);
        } else {
            return is_not_controller(part.responses);
        }
    }

    template <typename Body>
    static Forwarded encoded(Body body,
                             protocol::Version version,
                             metadata::Answer<typename Body::Response> done) {
        using Response = typename Body::Response;
        Bytes bytes = protocol::encode(body, version).flatten();
        const auto needs_retry = [](const Bytes& answer, protocol::Version of_answer) {
            const auto response = protocol::decode<Response>(answer, of_answer);
            return response && is_not_controller(*response);
        };
        auto finish = [version, body = std::move(body), done = std::move(done)](
                          std::optional<Bytes> answer) mutable {
            if (answer) {
                auto response = protocol::decode<Response>(*answer, version);
                if (response) return done(std::move(*response));
            }
            constexpr auto error = protocol::WireError::request_timed_out;
            done(metadata::refuse_all(body, error, protocol::name(error)));
        };
        return {Body::key,
                version,
                std::move(bytes),
                {},
                needs_retry,
                send_as<Body>,
                std::move(finish)};
    }

    // The controller may use a lower version than the client, which is options.version_max.
    template <typename Body>
    static void send_as(rpc::Client& client,
                        const Bytes& body,
                        const rpc::SendOptions& options,
                        Sent sent) {
        const protocol::Version version = *options.version_max;
        client.send<typename Body::Response>(
            protocol::decode<Body>(body, version).value(),
            options,
            [version, sent = std::move(sent)](const auto& answer) mutable {
                if (!answer) return sent(std::nullopt);
                sent(protocol::encode(answer->response, version).flatten());
            });
    }

    bool is_controller() const { return service_ != nullptr && service_->is_active(); }

    rpc::Client* find_controller(Link& link);
    void leave_former_controller(Link& link);
    static void check_controller(Link& link, protocol::WireError error);
    void forward_bytes(Forwarded request, Requester requester);
    void send(Forwarded request);
    void send_to_broker(rpc::Client& client, Forwarded request);
    void answered(Forwarded request, std::optional<Bytes> body);
    void complete(Forwarded request, Bytes response);
    void wait(Forwarded request);
    void retry();
    void later(runtime::Task task);

    const runtime::Runtime& runtime_;
    metadata::Service* service_ = nullptr;  // both null in ZooKeeper mode
    ControllerApis* apis_ = nullptr;
    Locate locate_;
    const Config& config_;
    // These links lead to the last active controller. Responses arrive in order, so on a single
    // connection a slow request of a client would delay the heartbeats, and the broker would be
    // fenced.
    Link own_;
    Link forwarding_;
    std::deque<Forwarded> waiting_;  // requests that wait for a controller, in order
    std::size_t sent_count_ = 0;
    runtime::Timer retry_timer_;
    runtime::Gate gate_;
};

}  // namespace glasslog::broker
