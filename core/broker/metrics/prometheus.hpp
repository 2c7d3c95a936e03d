#pragma once

// The metrics of a node in the text format 0.0.4 of Prometheus. A metric that Kafka has is named as
// the JMX exporter names it with its usual rules for Kafka, and the two for the lag of groups as
// kafka_exporter names them. The others begin with "glasslog_".

#include "core/broker/metrics/sample.hpp"

#include <string>
#include <vector>

namespace glasslog::broker {

// A metric as the reference page lists it.
struct MetricDeclaration {
    std::string name;
    const char* type;    // "counter", "gauge" or "histogram"
    const char* labels;  // their names, separated by commas
    const char* help;
};

// Returns the metrics of a node that is both a broker and a controller.
std::vector<MetricDeclaration> metric_declarations();

// Returns the body of /metrics for the sample of all reactors. Any thread can call it.
std::string prometheus_text(const NodeSample& sample);

}  // namespace glasslog::broker
