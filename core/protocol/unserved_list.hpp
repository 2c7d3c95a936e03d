#pragma once

// Messages of features that are not implemented. They can be decoded and printed through their
// MessageFacts, but their APIs are not advertised. Only api.cpp and unserved_list.cpp include this
// list, to keep the build short. To serve an API, move it to api_list.hpp.

#include "core/protocol/controller_api_list.hpp"
#include "core/protocol/messages/quorum/quorum_state.hpp"
#include "core/protocol/messages/telemetry/get_telemetry_subscriptions.hpp"
#include "core/protocol/messages/telemetry/push_telemetry.hpp"
#include "core/protocol/messages/transactions/records.hpp"

#include <variant>

namespace glasslog::protocol {

using UnservedApis = ApiList<GetTelemetrySubscriptionsRequest, PushTelemetryRequest>;

using UnusedRecords =
    std::variant<ControlRecordTypeSchema, EndTxnMarker, AbortedTxn, QuorumStateData>;

}  // namespace glasslog::protocol
