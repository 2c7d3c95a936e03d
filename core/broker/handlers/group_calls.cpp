#include "core/broker/handlers/group_calls.hpp"

#include <set>

namespace glasslog::broker {

void ask_coordinator(Reactor& there, GroupPart part, AnswerDone<GroupResponse> done) {
    const Payer payer = std::move(part.payer);
    there.run_in_turn(payer, [&there, part = std::move(part), done = std::move(done)]() mutable {
        there.groups().ask(part.partition, std::move(part.request), std::move(done));
    });
}

Owned<GroupPart> group_part(const Reactor& reactor, coordinator::Request request) {
    const metadata::Topic* topic = reactor.image().find_topic(offsets_topic);
    if (topic == nullptr)
        return {reactor.runtime().reactor, {PartitionIndex(-1), std::move(request)}};
    const PartitionIndex index = coordinator::partition_of(request.group, topic->partitions.size());
    const ReactorId owner =
        replication::reactor_of({topic->id, index}, reactor.runtime().reactor_count);
    // Only the coordinator counts the memory of these two, so they must not queue up before it.
    const bool takes_turn = !std::holds_alternative<protocol::JoinGroupRequest>(request.body) &&
                            !std::holds_alternative<protocol::SyncGroupRequest>(request.body);
    return {owner, {index, std::move(request), takes_turn ? reactor.payer_on(owner) : Payer()}};
}

void ask_group(Reactor& reactor, coordinator::Request request, AnswerDone<GroupResponse> done) {
    Owned<GroupPart> owned = group_part(reactor, std::move(request));
    const ReactorId home = reactor.runtime().reactor;
    const std::uint64_t token = reactor.parked().park<GroupResponse>(1, std::move(done));
    auto work = [home, token, part = std::move(owned.part)](Reactor& there) mutable {
        ask_coordinator(there, std::move(part), [&there, home, token](GroupResponse response) {
            there.tell(home, [token, response = std::move(response)](Reactor& back) mutable {
                back.parked().resume(token, std::move(response));
            });
        });
    };
    if (owned.owner == home) return work(reactor);
    reactor.tell(owned.owner, std::move(work));
}

std::vector<Owned<GroupPart>> parts_for(const Reactor& reactor,
                                        std::vector<std::string>& ids,
                                        const coordinator::Request::Body& body) {
    std::set<std::string> seen;
    std::erase_if(ids, [&](const std::string& id) { return !seen.insert(id).second; });
    std::vector<Owned<GroupPart>> parts;
    for (const std::string& id : ids)
        parts.push_back(group_part(reactor, {.group = id, .body = body}));
    return parts;
}

}  // namespace glasslog::broker
