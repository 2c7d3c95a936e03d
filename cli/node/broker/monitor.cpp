#include "cli/node/broker/monitor.hpp"

#include "core/broker/metrics/prometheus.hpp"
#include "core/os/machine.hpp"
#include "core/trace/log.hpp"

#include <memory>

namespace glasslog::cli {
namespace {

constexpr Duration reactor_wait_max = Duration::seconds(5);
constexpr unsigned http_ok = 200;
constexpr unsigned http_not_found = 404;
constexpr unsigned http_unavailable = 503;

os::HttpResponse status_response(unsigned code, std::string_view word) {
    return {code, fmt::format("{{\"status\":\"{}\"}}\n", word), "application/json"};
}

void read_health(broker::Broker& node, ReactorId reactor, broker::Health& health) {
    if (reactor == ReactorId(0)) health = broker::health_of(node);
    if (health == broker::Health::ready && broker::has_damaged_replica(node, reactor))
        health = broker::Health::damaged;
}

}  // namespace

Monitor::Monitor(os::OsNode& node, broker::Broker& monitored)
    : broker_(monitored),
      first_reactor_(node.runtimes().front()),
      caller_(node, reactor_wait_max),
      server_([this](std::string_view path) { return respond(path); }) {}

Expected<void, IoError> Monitor::listen(const runtime::Endpoint& endpoint) {
    const runtime::Endpoint bound = TRY(server_.listen(endpoint));
    trace::log(first_reactor_.trace,
               trace::LogLevel::info,
               "broker",
               fmt::format("serving /metrics and /health at http://{}", bound.text()));
    return {};
}

template <typename Result>
std::optional<Result> Monitor::collect(void (*add)(broker::Broker&, ReactorId, Result&)) {
    const auto result = std::make_shared<Result>();  // a late task outlives this call
    for (std::int32_t i = 0; i < first_reactor_.reactor_count; ++i) {
        const ReactorId reactor(i);
        const auto task = [this, add, reactor, result] { add(broker_, reactor, *result); };
        if (!caller_.call(reactor, task)) return std::nullopt;
    }
    return std::move(*result);
}

os::HttpResponse Monitor::respond(std::string_view path) {
    if (path == "/metrics") return metrics();
    if (path != "/health" && path != "/health/live")
        return {http_not_found, "unknown path; expected /metrics, /health or /health/live\n"};
    const auto health = collect(read_health);
    if (!health) return status_response(http_unavailable, "unresponsive");
    const bool is_good = broker::is_ready(*health) || path == "/health/live";
    return status_response(is_good ? http_ok : http_unavailable, broker::health_name(*health));
}

os::HttpResponse Monitor::metrics() {
    auto sample = collect(broker::add_sample);
    if (!sample) return status_response(http_unavailable, "unresponsive");
    const os::ProcessUsage usage = os::process_usage();
    sample->cpu_time = usage.cpu_time;
    sample->resident_bytes = usage.resident_bytes;
    sample->descriptors = {usage.descriptor_count, usage.descriptor_count_max};
    return {http_ok, broker::prometheus_text(*sample), "text/plain; version=0.0.4; charset=utf-8"};
}

}  // namespace glasslog::cli
