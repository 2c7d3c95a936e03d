#pragma once

// Finds the coordinator of one group or transactional id, and sends requests to it. Uses
// connections of its own, because a waiting JoinGroup delays all requests behind it.

#include "core/client/cluster.hpp"
#include "core/client/retries.hpp"
#include "core/runtime/gate.hpp"

#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::client {

// The result of FindCoordinator.
struct CoordinatorAddress {
    NodeId node = no_node;
    runtime::Endpoint endpoint;
};

// The key_type of FindCoordinator.
enum class CoordinatorType : std::int8_t { group = 0, transaction = 1 };

class CoordinatorLink {
public:
    CoordinatorLink(Cluster& cluster,
                    std::string key,
                    CoordinatorType type = CoordinatorType::group)
        : cluster_(cluster), key_(std::move(key)), type_(type) {}

    ~CoordinatorLink() { cancel_requests(); }

    // One attempt, preceded by FindCoordinator if necessary. Requests keep their order.
    template <typename Request, typename Response = typename Request::Response>
    void send(Request request,
              const rpc::SendOptions& options,
              ClientDone<typename Request::Response> done) {
        connect([this, options, body = std::move(request), reply = std::move(done)](
                    const Expected<rpc::Client*, ClientError>& client) mutable {
            if (!client) return reply(Unexpected{client.error()});
            (*client)->send<Response>(
                std::move(body),
                options,
                [this, finish = std::move(reply)](
                    Expected<rpc::Answered<Response>, rpc::RpcError> answer) mutable {
                    if constexpr (requires { answer->response.error_code; }) {
                        if (answer && loses_response(Request::key, answer->response.error_code))
                            answer = Unexpected{rpc::RpcError{.detail = "a response was lost"}};
                    }
                    if (answer) return finish(std::move(answer->response));
                    discard_coordinator();
                    finish(Unexpected{from_rpc(answer.error())});
                });
        });
    }

    // Repeats send() as long as `retries` allows. `read` converts a response to the result.
    template <typename Out, typename Request, typename Read>
    void ask(Retries& retries, const Request& request, Read read, ClientDone<Out> done) {
        retries.run<Out>(
            [this, request, read](ClientDone<Out> answered) {
                send(request,
                     {.timeout = cluster_.config().request_timeout},
                     [read, finish = std::move(answered)](const auto& response) mutable {
                         if (!response) return finish(Unexpected{response.error()});
                         finish(read(*response));
                     });
            },
            std::move(done));
    }

    // Converts the error code of a response. If it means that the coordinator has moved, the next
    // request finds it again.
    Expected<void, ClientError> check(protocol::WireError code,
                                      const std::optional<std::string>& message = std::nullopt);

    // This overload checks the result of send(), if the response has its error code at the top
    // level.
    template <typename Response>
    Expected<void, ClientError> check(const Expected<Response, ClientError>& response) {
        if (!response) return Unexpected{response.error()};
        if constexpr (requires { response->error_message; }) {
            return check(response->error_code, response->error_message);
        } else {
            return check(response->error_code);
        }
    }

    // Closes the connections, without calling the waiting callbacks. Such a callback must not call
    // it.
    void cancel_requests();

    // Records that the present coordinator has accepted the member's generation. A former
    // coordinator that is cut off from the cluster does not, and would return outdated offsets.
    void confirm() { is_confirmed_ = coordinator_.has_value(); }

    bool is_confirmed() const { return is_confirmed_; }

    const std::optional<CoordinatorAddress>& coordinator() const { return coordinator_; }

    // The group id or the transactional id.
    const std::string& key() const { return key_; }

    // For messages: "group billing".
    std::string subject() const;

private:
    void connect(ClientDone<rpc::Client*> done);
    void find_coordinator();
    ClientError marked(ClientError error) const;
    void finish_search(const Expected<CoordinatorAddress, ClientError>& found);
    bool loses_response(protocol::ApiKey api, protocol::WireError code);
    void disconnect();
    void discard_coordinator();

    Cluster& cluster_;
    std::string key_;
    CoordinatorType type_;
    std::optional<CoordinatorAddress> coordinator_;
    bool is_confirmed_ = false;
    std::size_t search_count_ = 0;
    std::size_t refusal_count_ = 0;                  // responses with NOT_COORDINATOR
    std::vector<ClientDone<rpc::Client*>> waiting_;  // for the response to FindCoordinator
    std::map<runtime::Endpoint, std::unique_ptr<rpc::Client>> connections_;
    std::set<protocol::ApiKey> answered_;  // the APIs that have had a successful response
    runtime::Gate gate_;
};

}  // namespace glasslog::client
