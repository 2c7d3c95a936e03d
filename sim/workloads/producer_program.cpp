#include "sim/workloads/producer_program.hpp"

#include "core/base/clear_in_order.hpp"
#include "sim/history/numbered_record.hpp"
#include "sim/history/values.hpp"
#include "sim/workloads/tuned.hpp"

#include <algorithm>
#include <tuple>

namespace glasslog::sim {
namespace {

constexpr Duration hold_time_max = Duration::seconds(2);
constexpr Duration hold_check_interval = Duration::milliseconds(25);
constexpr Duration insisting_backoff = Duration::milliseconds(100);

client::ProducerConfig producer_config(const ProduceLoad& work) {
    client::ProducerConfig config;
    config.acks = client::Acks::all;
    if (work.acks == Acks::none) config.acks = client::Acks::none;
    if (work.acks == Acks::leader) config.acks = client::Acks::leader;
    const bool is_idempotent = work.is_idempotent && work.acks == Acks::all;
    config.idempotence = is_idempotent ? client::Idempotence::on : client::Idempotence::off;
    config.linger = work.linger;
    config.delivery_timeout = work.delivery_timeout;
    if (work.in_flight_count > 0)
        config.in_flight_count_max = static_cast<std::size_t>(work.in_flight_count);
    return config;
}

auto client_options(const ProduceLoad& work) {
    return std::tie(work.acks,
                    work.is_idempotent,
                    work.linger,
                    work.in_flight_count,
                    work.request_timeout,
                    work.delivery_timeout);
}

}  // namespace

ProducerProgram::ProducerProgram(const runtime::Runtime& runtime,
                                 const client::ClusterConfig& cluster,
                                 const LoadSpec& load,
                                 History& history)
    : runtime_(runtime),
      cluster_(cluster),
      load_(load),
      work_(std::get<ProduceLoad>(load.work)),
      history_(history),
      serializer_(runtime, work_.schema) {
    open_producer();
}

ProducerProgram::~ProducerProgram() {
    clear_in_order(producers_);
}

void ProducerProgram::open_producer() {
    // On the stage, settings change often, and each idle client would ask for metadata forever.
    for (std::unique_ptr<client::Producer>& old : producers_) {
        if (reporter().is_on() && old->buffered_bytes() == 0) old.reset();
    }
    std::erase(producers_, nullptr);
    client::ProducerConfig config = producer_config(work_);
    tune(load_.tuning, config);
    cluster_.request_timeout = work_.request_timeout;
    producers_.push_back(std::make_unique<client::Producer>(runtime_, cluster_, config));
    reported_retries_ = 0;
    ProducerHistory& mine = history_.producer(load_.client);
    // The new client also gets the records that are held.
    mine.starts.push_back(held_.empty() ? std::ssize(mine.records) : held_.front().first);
    mine.delivery = {.has_response = config.acks != client::Acks::none,
                     .waits_for_commit = config.acks == client::Acks::all,
                     .is_idempotent = config.idempotence == client::Idempotence::on,
                     .is_pipelined = work_.in_flight_count > 1};
}

void ProducerProgram::change(const ProduceLoad& work) {
    const bool needs_client = client_options(work) != client_options(work_);
    // A producer that its count has stopped must not make up for the time since then.
    const bool keeps_rhythm = work_.is_automatic() && work.count == work_.count;
    work_ = work;
    if (needs_client) open_producer();
    if (!next_ || !work_.is_automatic()) return;
    const Instant now = runtime_.clock.now();
    next_ = keeps_rhythm ? std::min(*next_, now + work_.gap()) : now;
    timer_ = runtime_.executor.at(*next_, [this] { tick(); });
}

void ProducerProgram::start() {
    serializer_.register_schema(load_.topic, [this](std::optional<std::string> problem) {
        if (problem) {
            reporter().emit(trace::kinds::ClientHalted{trace::HaltCause::schema_refused});
            return fail(*std::move(problem));
        }
        for (const SendStep& step : std::exchange(unencoded_, {}))
            send_record(step);
        next_ = runtime_.clock.now();
        tick();
    });
}

// A record that still waits for the registry could otherwise be written after the audit.
void ProducerProgram::finish() {
    is_finished_ = true;
    unencoded_.clear();
}

void ProducerProgram::tick() {
    if (!work_.is_automatic()) return;
    const Instant now = runtime_.clock.now();
    const auto resume = [this] {
        next_ = runtime_.clock.now();
        tick();
    };
    if (sleeps_until(resume)) return;
    while (!is_finished_ && *next_ <= now) {
        const auto so_far = std::ssize(history_.producer(load_.client).records);
        if (work_.count && so_far >= *work_.count) return;
        send_record({load_.client});
        next_ = *next_ + gap_before(load_.tuning, so_far + 1, work_.gap());
    }
    if (is_finished_) return;
    // At most once in a millisecond: a high rate produces several records at a time.
    const Instant wake = std::max(*next_, now + Duration::milliseconds(1));
    timer_ = runtime_.executor.at(wake, [this] { tick(); });
}

void ProducerProgram::send_record(const SendStep& step) {
    if (!serializer_.can_encode()) return unencoded_.push_back(step);
    is_insisting_ = is_finished_;
    const std::int64_t number = history_.produced(load_.client);
    client::NewRecord record = numbered_record(load_, work_, number);
    if (record.value && !work_.schema.fields.empty()) {
        record.value = serializer_.encode(number);
        record.headers.push_back(name_header(load_, number));
    }
    if (step.key || step.value) apply_send(step, name_header(load_, number), record);
    vary(runtime_, load_, number, record);
    history_.set_key(load_.client, number, record);
    ++outstanding_;
    reporter().offered(number, record);
    if (!is_holding_) return hand_over(number, std::move(record));
    held_.emplace_back(number, std::move(record));
}

void ProducerProgram::expect_partitions(std::int32_t count) {
    is_holding_ = true;
    look_for_partitions(count, runtime_.clock.now() + hold_time_max);
}

void ProducerProgram::look_for_partitions(std::int32_t count, Instant deadline) {
    const Instant now = runtime_.clock.now();
    client::Cluster& cluster = producers_.back()->cluster();
    const client::TopicView* const topic = cluster.view().find_topic(load_.topic);
    if (now < deadline && (topic == nullptr || std::ssize(topic->partitions) < count)) {
        cluster.watch(load_.topic);
        cluster.refresh({});
        hold_timer_ = runtime_.executor.at(now + hold_check_interval, [this, count, deadline] {
            look_for_partitions(count, deadline);
        });
        return;
    }
    is_holding_ = false;
    for (auto& [number, record] : std::exchange(held_, {}))
        hand_over(number, std::move(record));
}

void ProducerProgram::hand_over(std::int64_t number, client::NewRecord record) {
    // The settings can change while a record is held.
    ProducerHistory& mine = history_.producer(load_.client);
    mine.records[static_cast<std::size_t>(number)].delivery = mine.delivery;
    auto written = value_to_write(load_, record);
    const auto taken = producers_.back()->produce(
        std::move(record),
        gate_.wrap([this, number, written = std::move(written)](
                       Expected<client::RecordPlace, client::ClientError> place) {
            if (place) trace_written(runtime_.trace, written, *place);
            settle(number, place);
        }));
    if (!taken) settle(number, Unexpected{taken.error()});
}

void ProducerProgram::settle(std::int64_t number,
                             const Expected<client::RecordPlace, client::ClientError>& place) {
    --outstanding_;
    place ? history_.acked(load_.client, number, *place)
          : history_.failed(load_.client, number, place.error());
    const std::uint64_t retries = producers_.back()->counters().retry_count;
    reporter().settled(load_.topic, number, place, std::int64_t(retries - reported_retries_));
    reported_retries_ = retries;
    if (!is_insisting_ || outstanding_ > 0) return;
    is_insisting_ = !place && !is_flaw_of_record(place.error()) && !is_denial(place.error());
    if (!is_insisting_) return;
    timer_ = runtime_.executor.at(runtime_.clock.now() + insisting_backoff,
                                  [this] { send_record({load_.client}); });
}

}  // namespace glasslog::sim
