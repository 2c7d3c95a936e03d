#pragma once

// Subscriptions to the metrics of clients (KIP-714), which Glasslog stores but does not serve.

#include "core/config/checks.hpp"
#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose client_metrics_title = "Client metrics";

inline constexpr ClientMetricsSetting<std::int32_t> client_metrics_interval_ms{
    .key = "interval.ms",
    .default_value = 300'000,
    .bounds = between(100, 3'600'000),
    .effect = Effect::none,
    .about = "Kafka asks the clients of a subscription to push their metrics at this interval."};

inline constexpr ClientMetricsSetting<Text> client_metrics_match{
    .key = "match",
    .type = Type::list,
    .default_value = "",
    .check = config::client_match_complaint,
    .effect = Effect::none,
    .about =
        "Kafka applies a subscription to the clients that match all of these SELECTOR=PATTERN "
        "pairs."};

inline constexpr ClientMetricsSetting<Text> client_metrics_names{
    .key = "metrics",
    .type = Type::list,
    .default_value = "",
    .effect = Effect::none,
    .about =
        "Kafka asks the clients of a subscription for the metrics whose names start with one of "
        "these."};

}  // namespace glasslog::settings
