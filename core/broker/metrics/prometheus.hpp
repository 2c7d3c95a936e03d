#pragma once

// The metrics of a node in the text format 0.0.4 of Prometheus. A metric that Kafka has is named as
// the JMX exporter names it with its usual rules for Kafka; the others begin with "glasslog_".

#include "core/broker/metrics/sample.hpp"

#include <string>

namespace glasslog::broker {

// sample: of all reactors. Can be called in any thread.
std::string prometheus_text(const NodeSample& sample);

}  // namespace glasslog::broker
