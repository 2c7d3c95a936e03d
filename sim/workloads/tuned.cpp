#include "sim/workloads/tuned.hpp"

#include "core/base/random.hpp"
#include "sim/history/history.hpp"

namespace glasslog::sim {

void tune(const Tuning& tuning, client::ProducerConfig& config) {
    if (const auto codec = protocol::compression_named(trace::spelling(tuning.compression)))
        config.compression = *codec;
    if (tuning.batch_bytes > 0) config.batch_bytes = static_cast<std::size_t>(tuning.batch_bytes);
}

void tune(const Tuning& tuning, client::ConsumerConfig& config) {
    if (tuning.fetch_bytes_max > 0)
        config.partition_fetch_bytes_max = static_cast<std::int32_t>(tuning.fetch_bytes_max);
    if (tuning.fetch_bytes_min > 0)
        config.fetch_bytes_min = static_cast<std::int32_t>(tuning.fetch_bytes_min);
}

client::ProducerConfig tuned_producer(const Tuning& tuning) {
    client::ProducerConfig config;
    tune(tuning, config);
    return config;
}

// The pattern matches only the topic of the load, which is all that the checkers expect it to read.
client::Subscription subscription_of(const LoadSpec& load) {
    if (load.tuning.subscribe != SubscribeBy::pattern)
        return {.topics = {load.topic}, .pattern = {}};
    std::string pattern;
    for (const char c : load.topic)
        pattern += c == '.' ? std::string("\\.") : std::string(1, c);
    return {.topics = {}, .pattern = "(" + pattern + ")"};
}

void vary(const runtime::Runtime& runtime,
          const LoadSpec& load,
          std::int64_t number,
          client::NewRecord& record) {
    const Tuning& tuning = load.tuning;
    const bool has_filler = record.value && record.headers.empty();
    if (has_filler && tuning.size_bytes_max > std::int64_t(record.value->size())) {
        const std::int64_t size = between(runtime.random.draw("size", load.client),
                                          std::int64_t(record.value->size()),
                                          tuning.size_bytes_max);
        record.value = record_value(load.client, number, static_cast<std::size_t>(size));
    }
    if (tuning.timestamps == Timestamps::none ||
        (tuning.timestamps == Timestamps::some &&
         runtime.random.draw("no timestamp", load.client) % 2 == 0)) {
        record.timestamp = WallTime::from_milliseconds(-1);  // as the protocol writes "none"
        return;
    }
    if (tuning.time_shift == Duration() && tuning.time_jitter == Duration()) return;
    const std::int64_t jitter_ms = tuning.time_jitter.milliseconds();
    const std::int64_t drawn_ms =
        between(runtime.random.draw("timestamp", load.client), -jitter_ms, jitter_ms);
    record.timestamp = runtime.clock.wall() + tuning.time_shift + Duration::milliseconds(drawn_ms);
}

Duration gap_before(const Tuning& tuning, std::int64_t number, Duration gap) {
    if (tuning.burst_count <= 1) return gap;
    return number % tuning.burst_count == 0 ? gap * tuning.burst_count : Duration();
}

bool is_flaw_of_record(const client::ClientError& error) {
    using enum protocol::WireError;
    if (error.cause != client::Cause::refused)
        return error.cause == client::Cause::too_large || error.cause == client::Cause::unsupported;
    return error.code == message_too_large || error.code == record_list_too_large ||
           error.code == invalid_record || error.code == invalid_timestamp ||
           error.code == unsupported_compression_type;
}

bool is_denial(const client::ClientError& error) {
    return error.cause == client::Cause::refused &&
           error.code == protocol::WireError::topic_authorization_failed;
}

}  // namespace glasslog::sim
