#pragma once

// Decides which requests of one connection may be in progress together. According to Kafka's
// protocol guide ("Network"), they are processed in the order in which they were sent. So a request
// waits until all earlier ones are answered: otherwise an EndTxn could commit a transaction before
// the Produce that was sent ahead of it. The exceptions are requests that take effect in order by
// themselves, and would be slow if each waited for the replication of the previous one (decision
// 0008).

#include "core/rpc/server.hpp"

namespace glasslog::broker {

bool may_overlap(rpc::RequestKind unanswered, rpc::RequestKind next);

}  // namespace glasslog::broker
