#include "gui/window/live/record_clients.hpp"

#include "gui/window/browser/formats.hpp"

#include <utility>

namespace glasslog::gui {
namespace {

constexpr std::size_t waiting_records_max = 4096;
constexpr auto newest_count = std::int64_t(tiles_max);

// With the limits of a Fetch, these keep a busy topic from taking the processor or the network.
constexpr Duration poll_pause = Duration::milliseconds(50);
constexpr Duration pause_after_error = Duration::seconds(5);

std::string text_of_part(const std::optional<Bytes>& bytes) {
    return bytes ? tile_text(bytes->view()) : std::string();
}

}  // namespace

std::string tile_text(ByteView bytes) {
    constexpr qsizetype length_max = 64;
    QString text = browser::preview_of(bytes, browser::Format::automatic);
    if (text.size() <= length_max) return text.toStdString();
    text.truncate(text[length_max - 1].isLowSurrogate() ? length_max - 2 : length_max - 1);
    return text.toStdString() + "…";
}

RecordClients::RecordClients(const ClusterAccess& access)
    : access_(access),
      reactor_(access),
      consumer_(reactor_.runtime(),
                access.config(),
                {.out_of_range = client::OutOfRange::earliest,
                 .fetch_bytes_max = 512 * 1024,
                 .partition_fetch_bytes_max = 64 * 1024,
                 .batch_bytes_max = 64 * 1024 * 1024,
                 .detects_truncation = true}) {
    post([this] { poll(); });
    thread_ = std::thread([this] { reactor_.node().run(); });
}

RecordClients::~RecordClients() {
    reactor_.node().stop();
    thread_.join();
}

void RecordClients::follow(const PartitionName& partition, Offset from) {
    post(
        [this, partition, from] { consumer_.add({{partition.topic, partition.partition}, from}); });
}

void RecordClients::drop(const PartitionName& partition) {
    post([this, partition] { consumer_.remove({partition.topic, partition.partition}); });
}

void RecordClients::send(const OwnRecord& record) {
    post([this, record] { produce(record); });
}

RecordClients::News RecordClients::take() {
    const std::lock_guard lock(mutex_);
    News taken = std::exchange(news_, {});
    news_.read_error = taken.read_error;
    return taken;
}

void RecordClients::post(runtime::Task task) {
    reactor_.node().post_from_outside(ReactorId(0), std::move(task));
}

void RecordClients::poll() {
    using Polled = Expected<std::vector<client::ConsumedRecord>, client::ClientError>;
    consumer_.poll(waiting_records_max, Duration::seconds(5), [this](const Polled& records) {
        if (records) keep(*records);
        const runtime::Runtime runtime = reactor_.runtime();
        const Duration pause = records ? poll_pause : pause_after_error;
        pause_ = runtime.executor.at(runtime.clock.now() + pause, [this] { poll(); });
        const std::lock_guard lock(mutex_);
        news_.read_error = records ? std::nullopt : std::optional(records.error());
    });
}

void RecordClients::keep(const std::vector<client::ConsumedRecord>& records) {
    std::map<client::TopicPartition, Offset> ends;
    for (const client::ConsumedRecord& record : records) {
        const Offset end = consumer_.high_watermark(record.partition).value_or(record.offset);
        ends[record.partition] = end;
        if (record.offset < end - newest_count) continue;
        const auto& [topic, index] = record.partition;
        FetchedRecord fetched{{{topic, index}, record.offset, record.leader_epoch},
                              text_of_part(record.key),
                              text_of_part(record.value)};
        const std::lock_guard lock(mutex_);
        if (news_.records.size() < waiting_records_max) news_.records.push_back(std::move(fetched));
    }
    for (const auto& [partition, end] : ends) {
        if (consumer_.position(partition).value_or(end) < end - newest_count)
            consumer_.seek(partition, end - newest_count);
    }
}

void RecordClients::produce(const OwnRecord& own) {
    client::NewRecord record;
    record.topic = own.partition.topic;
    record.partition = own.partition.partition;
    if (!own.key.empty()) record.key = Bytes::copy_of(as_bytes(own.key));
    record.value = Bytes::copy_of(as_bytes(own.value));
    using Placed = Expected<client::RecordPlace, client::ClientError>;
    const auto settle = [this, number = own.number](const Placed& place) {
        const std::lock_guard lock(mutex_);
        if (place) return news_.results.push_back({number, place->offset, 0});
        const bool is_refused = place.error().cause == client::Cause::refused;
        const auto error = is_refused ? std::int16_t(place.error().code) : std::int16_t(-1);
        news_.results.push_back({number, no_offset, error});
        news_.send_error = place.error();
    };
    const auto accepted = producer_for(own.acks).produce(std::move(record), settle);
    if (!accepted) settle(Unexpected{accepted.error()});
}

client::Producer& RecordClients::producer_for(Acks acks) {
    constexpr client::Acks of_client[] = {client::Acks::none,
                                          client::Acks::leader,
                                          client::Acks::all};
    client::ProducerConfig config;
    config.acks = of_client[std::size_t(acks)];
    config.idempotence = acks == Acks::all ? client::Idempotence::on : client::Idempotence::off;
    config.linger = Duration();
    config.delivery_timeout = Duration::seconds(60);
    return producers_
        .try_emplace(acks, reactor_.runtime(), access_.config(sending_client_id), config)
        .first->second;
}

}  // namespace glasslog::gui
