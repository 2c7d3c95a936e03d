#include "sim/workloads/ecosystem/model_program.hpp"

#include "sim/history/numbered_record.hpp"
#include "sim/history/values.hpp"
#include "sim/workloads/tuned.hpp"

#include <fmt/format.h>

#include <utility>
#include <vector>

namespace glasslog::sim {
namespace {

constexpr Duration model_wait = Duration::milliseconds(200);

std::string text_or_empty(const std::optional<Bytes>& bytes) {
    return bytes ? std::string(as_text(bytes->view())) : std::string();
}

client::ConsumerConfig model_consumer(const Tuning& tuning) {
    client::ConsumerConfig config{.fetch_wait_max = model_wait};
    tune(tuning, config);
    return config;
}

}  // namespace

ModelProgram::ModelProgram(const runtime::Runtime& runtime,
                           const client::ClusterConfig& cluster,
                           const LoadSpec& load,
                           std::int32_t partition_count,
                           History& history)
    : runtime_(runtime),
      load_(load),
      history_(history),
      consumer_(runtime, cluster, model_consumer(load.tuning)),
      producer_(runtime, cluster, tuned_producer(load.tuning)),
      partition_count_(partition_count) {
    ProducerHistory& mine = history_.producer(load_.client);
    mine.starts.push_back(std::ssize(mine.records));
    mine.delivery.is_idempotent = true;
}

void ModelProgram::write(const std::string& topic,
                         const TextRecord& text,
                         UniqueFunction<void()> done) {
    const std::int64_t number = history_.produced(load_.client);
    client::NewRecord record{.topic = topic,
                             .partition = text.partition,
                             .key = Bytes::copy_of(as_bytes(text.key)),
                             .value = Bytes::copy_of(as_bytes(text.value)),
                             .headers = {name_header(load_, number)}};
    history_.set_key(load_.client, number, record);
    const auto give_up = [this, topic, number](const client::ClientError& error) {
        history_.failed(load_.client, number, error);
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

void ModelProgram::read(const std::string& topic,
                        client::StartAt start,
                        const std::map<PartitionIndex, Offset>& positions) {
    input_ = topic;
    std::vector<client::Assignment> assignments;
    for (std::int32_t i = 0; i < partition_count_; ++i) {
        assignments.push_back({{topic, PartitionIndex(i)}, start});
        if (const auto own = positions.find(PartitionIndex(i)); own != positions.end())
            assignments.back() = {{topic, own->first}, own->second};
    }
    consumer_.assign(std::move(assignments));
    read_next();
}

void ModelProgram::read_partitions(std::int32_t count) {
    for (; partition_count_ < count; ++partition_count_) {
        if (!input_.empty())
            consumer_.add({{input_, PartitionIndex(partition_count_)}, client::Earliest{}});
    }
}

bool ModelProgram::is_at_end() const {
    for (std::int32_t i = 0; i < partition_count_; ++i) {
        const std::optional<Offset> position = consumer_.position({input_, PartitionIndex(i)});
        const std::optional<Offset> end = consumer_.high_watermark({input_, PartitionIndex(i)});
        if (!position || !end || *position < *end) return false;
    }
    return true;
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
                const PartitionIndex partition = record.partition.partition;
                return see({text_or_empty(record.key), text_or_empty(record.value), partition},
                           record.offset);
            }
            is_at_end() ? caught_up() : read_next();
        };
    consumer_.poll(1, model_wait, gate_.wrap(polled));
}

}  // namespace glasslog::sim
