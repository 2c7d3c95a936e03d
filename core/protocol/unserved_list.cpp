#include "core/protocol/unserved_list.hpp"

#include "core/protocol/codec/message_codec.hpp"

namespace glasslog::protocol {

// Only the facts are instantiated, because nothing calls the typed codecs of these messages.
template const MessageFacts& MessageCodec<GetTelemetrySubscriptionsRequest>::facts();
template const MessageFacts& MessageCodec<GetTelemetrySubscriptionsResponse>::facts();
template const MessageFacts& MessageCodec<PushTelemetryRequest>::facts();
template const MessageFacts& MessageCodec<PushTelemetryResponse>::facts();
template const MessageFacts& MessageCodec<ControlRecordTypeSchema>::facts();
template const MessageFacts& MessageCodec<EndTxnMarker>::facts();
template const MessageFacts& MessageCodec<AbortedTxn>::facts();
template const MessageFacts& MessageCodec<QuorumStateData>::facts();

}  // namespace glasslog::protocol
