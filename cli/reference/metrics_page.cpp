#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "core/broker/metrics/prometheus.hpp"

namespace glasslog::cli {

std::string metrics_page() {
    std::vector<std::vector<std::string>> rows{{"metric", "type", "labels", "meaning"}};
    for (const broker::MetricDeclaration& metric : broker::metric_declarations())
        rows.push_back({markdown::code(metric.name), metric.type, metric.labels, metric.help});
    return "# Metrics\n\n"
           "A node that is started with `--metrics HOST:PORT` serves these metrics at `/metrics`, "
           "in the text format of Prometheus. [Monitor a cluster](../how-to/monitor.md) says which "
           "of them deserve an alert.\n\n"
           "Names that begin with `kafka_` are Kafka's, as the JMX exporter spells them with its "
           "usual rules. A metric of topics also has a series without a label, which is the "
           "total.\n\n" +
           markdown::table(rows);
}

}  // namespace glasslog::cli
