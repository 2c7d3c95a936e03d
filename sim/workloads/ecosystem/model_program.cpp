#include "sim/workloads/ecosystem/model_program.hpp"

#include "sim/history/numbered_record.hpp"
#include "sim/history/values.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

constexpr Duration model_wait = Duration::milliseconds(200);

std::string text_or_empty(const std::optional<Bytes>& bytes) {
    return bytes ? std::string(as_text(bytes->view())) : std::string();
}

}  // namespace

ModelProgram::ModelProgram(const runtime::Runtime& runtime,
                           const client::ClusterConfig& cluster,
                           const LoadSpec& load,
                           History& history)
    : runtime_(runtime),
      load_(load),
      history_(history),
      consumer_(runtime, cluster, {.fetch_wait_max = model_wait}),
      producer_(runtime, cluster, {}) {
    ProducerHistory& mine = history_.producer(load_.client);
    mine.starts.push_back(std::ssize(mine.records));
    mine.delivery.is_idempotent = true;
}

void ModelProgram::write(const std::string& topic,
                         const TextRecord& text,
                         UniqueFunction<void()> done) {
    const std::int64_t number = history_.produced(load_.client);
    client::NewRecord record{.topic = topic,
                             .partition = PartitionIndex(0),
                             .key = Bytes::copy_of(as_bytes(text.key)),
                             .value = Bytes::copy_of(as_bytes(text.value)),
                             .headers = {name_header(load_, number)}};
    history_.set_key(load_.client, number, record);
    const auto give_up = [this, topic, number](const client::ClientError& error) {
        history_.failed(load_.client, number);
        fail(fmt::format("cannot write to {}: {}", topic, error.text()));
    };
    auto answered =
        [this, number, give_up, written = value_to_write(load_, record), done = std::move(done)](
            Expected<client::RecordPlace, client::ClientError> place) mutable {
            is_writing_ = false;
            if (!place) return give_up(place.error());
            trace_written(runtime_.trace, written, *place);
            history_.acked(load_.client, number, *place);
            done();
        };
    is_writing_ = true;
    const auto taken = producer_.produce(std::move(record), gate_.wrap(std::move(answered)));
    if (!taken) give_up(taken.error());
}

void ModelProgram::read(const std::string& topic, client::StartAt start) {
    input_ = {topic, PartitionIndex(0)};
    consumer_.assign({{input_, start}});
    read_next();
}

void ModelProgram::read_next() {
    const auto polled =
        [this](Expected<std::vector<client::ConsumedRecord>, client::ClientError> got) {
            if (!got) {
                retry_ = runtime_.executor.at(runtime_.clock.now() + model_wait,
                                              [this] { read_next(); });
                return;
            }
            if (!got->empty()) {
                const client::ConsumedRecord& record = got->front();
                return see({text_or_empty(record.key), text_or_empty(record.value)}, record.offset);
            }
            const std::optional<Offset> position = consumer_.position(input_);
            const std::optional<Offset> end = consumer_.high_watermark(input_);
            if (position && end && *position >= *end) return caught_up();
            read_next();
        };
    consumer_.poll(1, model_wait, gate_.wrap(polled));
}

}  // namespace glasslog::sim
