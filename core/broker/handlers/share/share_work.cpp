#include "core/broker/handlers/share/share_work.hpp"

#include "core/broker/handlers/group_calls.hpp"
#include "core/broker/handlers/share/shares.hpp"

namespace glasslog::broker {
namespace {

using coordinator::share::StateRequest;
using coordinator::share::StateResult;

void send_state_request(Reactor& here, StateRequest request, AnswerDone<StateResult> done) {
    here.shares().channel().send(std::move(request), std::move(done));
}

// `results` has those of the start offsets first, then those of the removed partitions.
coordinator::ShareWorkDone work_done(const coordinator::ShareWork& work,
                                     const std::vector<StateResult>& results,
                                     ShareErrors& errors) {
    coordinator::ShareWorkDone done;
    auto result = results.begin();
    const auto has_succeeded = [&](const coordinator::TopicIdPartition& partition) {
        const protocol::WireError error = (result++)->error;
        if (error != protocol::WireError::none) errors[partition] = error;
        return error == protocol::WireError::none;
    };
    for (const auto& [partition, start] : work.starts) {
        if (has_succeeded(partition)) done.initialized.insert(partition);
    }
    for (const coordinator::TopicIdPartition& partition : work.removed) {
        if (has_succeeded(partition)) done.removed.insert(partition.topic);
    }
    for (const auto& [partition, error] : errors)
        done.removed.erase(partition.topic);
    // A new topic succeeds as a whole, or its failed partitions would count as added ones.
    std::erase_if(done.initialized, [&](const coordinator::TopicIdPartition& partition) {
        const auto failed = errors.lower_bound({partition.topic, PartitionIndex(0)});
        return failed != errors.end() && failed->first.topic == partition.topic &&
               work.starts.at(partition) == no_offset;
    });
    return done;
}

}  // namespace

void do_share_work(Reactor& reactor,
                   const std::string& group,
                   const coordinator::ShareWork& work,
                   AnswerDone<ShareErrors> done) {
    std::vector<StateRequest> requests;
    for (const auto& [partition, start] : work.starts) {
        requests.push_back({StateRequest::Kind::initialize,
                            {group, partition.topic, partition.index},
                            work.state_epoch});
        requests.back().progress.raise_start(start);
    }
    for (const auto& [topic, index] : work.removed)
        requests.push_back({StateRequest::Kind::remove, {group, topic, index}, work.state_epoch});
    auto report = [&reactor, group, work, done = std::move(done)](
                      const std::vector<StateResult>& results) mutable {
        ShareErrors errors;
        coordinator::Request request{.group = group, .body = work_done(work, results, errors)};
        ask_group(
            reactor,
            std::move(request),
            [errors, done = std::move(done)](const GroupResponse& /*reported*/) mutable {
                done(std::move(errors));  // after a failure, the next heartbeat repeats the work
            });
    };
    gather<StateRequest, StateResult>(reactor,
                                      std::move(requests),
                                      send_state_request,
                                      std::move(report));
}

}  // namespace glasslog::broker
