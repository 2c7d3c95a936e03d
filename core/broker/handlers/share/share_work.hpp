#pragma once

// What a handler does for the coordinator of a share group: see coordinator::ShareWork.

#include "core/broker/reactor.hpp"
#include "core/coordinator/group/machine/requests.hpp"

namespace glasslog::broker {

// The error of each partition whose request has failed.
using ShareErrors = std::map<coordinator::TopicIdPartition, protocol::WireError>;

// Sends the requests to the share coordinators, and reports the result to the group coordinator.
void do_share_work(Reactor& reactor,
                   const std::string& group,
                   const coordinator::ShareWork& work,
                   AnswerDone<ShareErrors> done);

}  // namespace glasslog::broker
