// The five APIs of the share coordinator, which only brokers use. They have the same shape: a
// group, and topics with partitions.

#include "core/broker/handlers/routes.hpp"
#include "core/broker/handlers/share/shares.hpp"
#include "core/broker/scatter.hpp"

namespace glasslog::broker {
namespace {

using coordinator::share::StateRequest;
using coordinator::share::StateResult;

// Each entry has a copy of the group id. A request whose entries need more memory closes its
// connection.
constexpr std::size_t state_entry_bytes_max = 16 << 20;

void ask_share_coordinator(Reactor& there, StateRequest request, AnswerDone<StateResult> done) {
    there.shares().coordinators().ask(std::move(request), std::move(done));
}

template <typename Body, StateRequest::Kind kind>
void handle_share_state(Reactor& reactor, Call<Body> call) {
    const std::size_t entry_bytes = sizeof(StateRequest) + call.body.group_id.size();
    std::vector<Owned<StateRequest>> parts;
    for (const auto& topic : call.body.topics) {
        for (const auto& entry : topic.partitions) {
            if (parts.size() * entry_bytes > state_entry_bytes_max)
                return call.responder.close_connection();
            StateRequest request{kind, {call.body.group_id, topic.topic_id, entry.partition}};
            take_fields(entry, request);
            const auto home = coordinator::share::find_state_home(reactor.image(), request.key);
            const ReactorId owner =
                home ? replication::reactor_of(home->partition, reactor.runtime().reactor_count)
                     : reactor.runtime().reactor;
            parts.push_back({owner, std::move(request)});
        }
    }
    auto respond = [call = std::move(call)](const std::vector<StateResult>& results) mutable {
        typename Body::Response response;
        auto result = results.begin();
        for (const auto& topic : call.body.topics) {
            response.results.push_back({topic.topic_id});
            for (const auto& entry : topic.partitions) {
                response.results.back().partitions.push_back({entry.partition});
                put_fields(*result++, response.results.back().partitions.back());
            }
        }
        call.answer(response);
    };
    scatter<StateRequest, StateResult>(reactor,
                                       std::move(parts),
                                       ask_share_coordinator,
                                       std::move(respond));
}

}  // namespace

Routes share_state_routes() {
    using Kind = StateRequest::Kind;
    return routes_to<
        handle_share_state<protocol::WriteShareGroupStateRequest, Kind::write>,
        handle_share_state<protocol::ReadShareGroupStateRequest, Kind::read>,
        handle_share_state<protocol::InitializeShareGroupStateRequest, Kind::initialize>,
        handle_share_state<protocol::DeleteShareGroupStateRequest, Kind::remove>,
        handle_share_state<protocol::ReadShareGroupStateSummaryRequest, Kind::summary>>;
}

}  // namespace glasslog::broker
