#pragma once

// KafkaTap: the transport of a guest. A guest writes bytes, and the tap cuts those that go to a
// broker into requests, so that traces and faults can name them. It shows the requests and their
// responses to an ExchangeReader, and changes neither bytes nor times.

#include "sim/workloads/guests/exchange_reader.hpp"
#include "sim/workloads/guests/guest_host.hpp"
#include "sim/workloads/layers.hpp"

namespace glasslog::sim {

// It must outlive its connections.
class KafkaTap {
public:
    KafkaTap(runtime::Transport& inner, ExchangeReader& reader, GuestObserver& observer);

    runtime::Transport& transport() { return transport_; }

private:
    class Connection;

    ExchangeReader& reader_;
    GuestObserver& observer_;
    LayeredTransport transport_;
};

}  // namespace glasslog::sim
