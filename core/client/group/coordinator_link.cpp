#include "core/client/group/coordinator_link.hpp"

#include "core/base/clear_in_order.hpp"
#include "core/protocol/messages/groups/find_coordinator.hpp"
#include "core/runtime/rare_paths.hpp"

#include <iterator>

namespace glasslog::client {
namespace {

using protocol::FindCoordinatorResponse;

template <typename Found>
Expected<CoordinatorAddress, ClientError> coordinator_in(const Found& found,
                                                         const std::string& subject) {
    if (found.error_code != protocol::WireError::none)
        return Unexpected{refused(found.error_code, subject)};
    return CoordinatorAddress{found.node_id,
                              {.host = found.host, .port = static_cast<std::uint16_t>(found.port)}};
}

}  // namespace

Expected<void, ClientError> CoordinatorLink::check(protocol::WireError code,
                                                   const std::optional<std::string>& message) {
    if (code == protocol::WireError::none) return {};
    // The address may have led to another broker, which would refuse this connection for ever.
    constexpr std::size_t refusals_between_connects = 8;
    if (code == protocol::WireError::not_coordinator && coordinator_ &&
        ++refusal_count_ % refusals_between_connects == 0)
        disconnect();
    if (code == protocol::WireError::not_coordinator ||
        code == protocol::WireError::coordinator_not_available) {
        discard_coordinator();
    }
    return Unexpected{marked(refused(code, message.value_or(subject())))};
}

std::string CoordinatorLink::subject() const {
    return (type_ == CoordinatorType::group ? "group " : "transactional id ") + key_;
}

ClientError CoordinatorLink::marked(ClientError error) const {
    error.is_of_transaction = type_ != CoordinatorType::group;
    return error;
}

void CoordinatorLink::cancel_requests() {
    gate_.close();
    waiting_.clear();
    clear_in_order(connections_);
}

// The first request of an API usually changes the most, so its repetition is the hardest to get
// right.
bool CoordinatorLink::loses_response(protocol::ApiKey api, protocol::WireError code) {
    return code == protocol::WireError::none && answered_.insert(api).second &&
           is_forced(cluster_.runtime(), runtime::RarePath::lost_first_response);
}

void CoordinatorLink::disconnect() {
    cluster_.runtime().executor.post(gate_.wrap([this, endpoint = coordinator_->endpoint] {
        const auto found = connections_.find(endpoint);
        if (found != connections_.end()) found->second->disconnect();
    }));
}

void CoordinatorLink::discard_coordinator() {
    coordinator_.reset();
    is_confirmed_ = false;
}

void CoordinatorLink::connect(ClientDone<rpc::Client*> done) {
    if (coordinator_ && is_forced(cluster_.runtime(), runtime::RarePath::forgotten_coordinator))
        discard_coordinator();
    if (!coordinator_.has_value()) {
        waiting_.push_back(std::move(done));
        if (waiting_.size() == 1) find_coordinator();
        return;
    }
    std::unique_ptr<rpc::Client>& client = connections_[coordinator_->endpoint];
    if (client == nullptr) {
        const rpc::ClientConfig config{.client_id = cluster_.config().client_id};
        client = std::make_unique<rpc::Client>(cluster_.runtime(), coordinator_->endpoint, config);
    }
    done(client.get());
}

// Brokers take turns, because one that is cut off from the controller names a former coordinator.
// The first turn is for any connection, which includes the bootstrap endpoints.
void CoordinatorLink::find_coordinator() {
    const auto& brokers = cluster_.view().brokers();
    const auto turn = static_cast<std::ptrdiff_t>(search_count_++ % (brokers.size() + 1));
    cluster_.send<FindCoordinatorResponse>(
        turn == 0 ? no_node : std::next(brokers.begin(), turn - 1)->first,
        protocol::FindCoordinatorRequest{.coordinator_key = key_,
                                         .key_type = static_cast<std::int8_t>(type_),
                                         .coordinator_keys = {key_}},
        rpc::SendOptions{.timeout = cluster_.config().request_timeout},
        gate_.wrap(
            [this](const Expected<rpc::Answered<FindCoordinatorResponse>, rpc::RpcError>& answer) {
                if (!answer) return finish_search(Unexpected{from_rpc(answer.error())});
                const auto& listed = answer->response.coordinators;  // from version 4 on
                finish_search(listed.empty() ? coordinator_in(answer->response, subject())
                                             : coordinator_in(listed.front(), subject()));
            }));
}

void CoordinatorLink::finish_search(const Expected<CoordinatorAddress, ClientError>& found) {
    if (found) coordinator_ = *found;
    for (ClientDone<rpc::Client*>& done : std::exchange(waiting_, {}))
        found ? connect(std::move(done)) : done(Unexpected{marked(found.error())});
}

}  // namespace glasslog::client
