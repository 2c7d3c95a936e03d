// load: the client side of the benchmarks, over librdkafka, the same for every broker.
//
//   load produce|consume|latency name=value ...
//
// produce writes `records` values of `size` bytes as fast as the broker accepts them; consume reads
// this many from offset 0; latency writes `rate` values a second and reads them at the same time.
// produce also takes `rate`, `producers`, and the records of one `transaction`. A name with a dot
// is a setting of librdkafka. Prints one line of JSON. On an error, exits with status 1 and prints
// the reason to stderr.
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <librdkafka/rdkafka.h>
#include <map>
#include <random>
#include <string>
#include <string_view>
#include <thread>
#include <vector>

namespace {

using Options = std::map<std::string, std::string>;
using Nanoseconds = std::int64_t;

constexpr int wait_ms_max = 60'000;

[[noreturn]] void fail(const std::string& text) {
    std::fprintf(stderr, "load: %s\n", text.c_str());
    std::exit(1);
}

Nanoseconds now() {
    return std::chrono::steady_clock::now().time_since_epoch().count();
}

const std::string& text_of(const Options& options, const std::string& name) {
    const auto found = options.find(name);
    if (found == options.end()) fail("the option " + name + "=... is missing");
    return found->second;
}

std::int64_t number_of(const Options& options, const std::string& name) {
    return std::stoll(text_of(options, name));
}

std::int64_t number_or(const Options& options, const std::string& name, std::int64_t otherwise) {
    return options.contains(name) ? number_of(options, name) : otherwise;
}

void check(rd_kafka_error_t* error) {
    if (error != nullptr) fail(rd_kafka_error_string(error));
}

// Round-trip times of a run. All are kept, so percentiles are exact.
class Times {
public:
    void add(Nanoseconds time) { all_.push_back(time); }

    std::string json(const std::string& name) {
        std::sort(all_.begin(), all_.end());
        std::string out;
        for (const auto& [label, per_mille] :
             {std::pair{"p50", 500U}, {"p99", 990U}, {"p999", 999U}}) {
            const Nanoseconds at = all_.empty() ? 0 : all_[(all_.size() - 1) * per_mille / 1000];
            out += ", \"" + name + "_" + label + "_us\": " + std::to_string(at / 1000);
        }
        return out;
    }

private:
    std::vector<Nanoseconds> all_;
};

// What delivery reports add up to; `times` only where the time of sending came along.
struct Delivered {
    std::int64_t count = 0;
    Times times;
};

void on_delivery(rd_kafka_t* /*client*/, const rd_kafka_message_t* message, void* opaque) {
    auto& delivered = *static_cast<Delivered*>(opaque);
    if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR)
        fail(std::string("a record was refused: ") + rd_kafka_err2str(message->err));
    ++delivered.count;
    if (message->_private == nullptr) return;
    // The address is the time of sending: no memory is taken per record.
    delivered.times.add(now() - reinterpret_cast<Nanoseconds>(message->_private));
}

rd_kafka_t* open_client(rd_kafka_type_t type,
                        const Options& options,
                        Options settings,
                        Delivered* delivered) {
    for (const auto& [name, value] : options) {
        if (name.find('.') != std::string::npos) settings[name] = value;
    }
    char problem[512];
    rd_kafka_conf_t* conf = rd_kafka_conf_new();
    for (const auto& [name, value] : settings) {
        if (rd_kafka_conf_set(conf, name.c_str(), value.c_str(), problem, sizeof problem) !=
            RD_KAFKA_CONF_OK)
            fail(problem);
    }
    rd_kafka_conf_set_opaque(conf, delivered);
    if (type == RD_KAFKA_PRODUCER) rd_kafka_conf_set_dr_msg_cb(conf, on_delivery);
    rd_kafka_t* client = rd_kafka_new(type, conf, problem, sizeof problem);
    if (client == nullptr) fail(problem);
    return client;
}

rd_kafka_t* open_producer(const Options& options, Delivered* delivered) {
    return open_client(
        RD_KAFKA_PRODUCER,
        options,
        {{"bootstrap.servers", text_of(options, "bootstrap")}, {"acks", "all"}, {"log_level", "3"}},
        delivered);
}

// Lines of JSON, which compress about as well as real events.
std::string events(std::size_t size) {
    std::minstd_rand draw;
    std::string text;
    while (text.size() < size) {
        text += "{\"parcel\":" + std::to_string(draw());
        text += ",\"depot\":\"d-" + std::to_string(draw() % 20'000);
        text += draw() % 4 == 0 ? "\",\"state\":\"delivered\"" : "\",\"state\":\"loaded\"";
        text += ",\"grams\":" + std::to_string(draw() % 30'000) + "}\n";
    }
    text.resize(size);
    return text;
}

struct Record {
    std::int32_t partition;
    void* value;
    std::size_t size;
    void* opaque;
};

// Produces one record; waits while the client's queue is full.
void send(rd_kafka_t* producer, const std::string& topic, const Record& record) {
    for (;;) {
        const rd_kafka_resp_err_t error =
            rd_kafka_producev(producer,
                              RD_KAFKA_V_TOPIC(topic.c_str()),
                              RD_KAFKA_V_PARTITION(record.partition),
                              RD_KAFKA_V_VALUE(record.value, record.size),
                              RD_KAFKA_V_MSGFLAGS(RD_KAFKA_MSG_F_COPY),
                              RD_KAFKA_V_OPAQUE(record.opaque),
                              RD_KAFKA_V_END);
        if (error == RD_KAFKA_RESP_ERR_NO_ERROR) return;
        if (error != RD_KAFKA_RESP_ERR__QUEUE_FULL) fail(rd_kafka_err2str(error));
        rd_kafka_poll(producer, 10);
    }
}

void finish(const std::vector<rd_kafka_t*>& producers,
            const Delivered& delivered,
            std::int64_t records) {
    for (rd_kafka_t* producer : producers) {
        if (rd_kafka_flush(producer, wait_ms_max) != RD_KAFKA_RESP_ERR_NO_ERROR)
            fail("not everything was acknowledged within a minute");
    }
    if (delivered.count != records)
        fail(std::to_string(delivered.count) + " acknowledged of " + std::to_string(records));
}

// The client knows the leaders when the load begins.
rd_kafka_t* ready_producer(const Options& options, Delivered* delivered) {
    rd_kafka_t* producer = open_producer(options, delivered);
    rd_kafka_topic_t* topic =
        rd_kafka_topic_new(producer, text_of(options, "topic").c_str(), nullptr);
    const rd_kafka_metadata_t* metadata = nullptr;
    if (const auto error = rd_kafka_metadata(producer, 0, topic, &metadata, wait_ms_max))
        fail(rd_kafka_err2str(error));
    rd_kafka_metadata_destroy(metadata);
    if (options.contains("transaction")) check(rd_kafka_init_transactions(producer, wait_ms_max));
    return producer;
}

void print(std::int64_t records, std::int64_t size, Nanoseconds took, const std::string& more) {
    std::printf("{\"records\": %lld, \"bytes\": %lld, \"seconds\": %.3f%s}\n",
                static_cast<long long>(records),
                static_cast<long long>(records * size),
                static_cast<double>(took) / 1e9,
                more.c_str());
}

void produce(const Options& options) {
    constexpr std::int64_t variety_bytes = 4 << 20;
    const auto records = number_of(options, "records");
    const auto partitions = number_of(options, "partitions");
    const auto size = number_of(options, "size");
    const auto rate = number_or(options, "rate", 0);
    const auto transaction = number_or(options, "transaction", 0);
    const auto& topic = text_of(options, "topic");
    std::string values = events(variety_bytes + size);
    Delivered delivered;
    std::vector<rd_kafka_t*> producers(number_or(options, "producers", 1));
    for (rd_kafka_t*& producer : producers)
        producer = ready_producer(options, &delivered);
    const Nanoseconds began = now();
    for (std::int64_t i = 0; i < records; ++i) {
        rd_kafka_t* producer = producers[i / partitions % producers.size()];
        while (rate > 0 && now() - began < i * 1'000'000'000 / rate) {
            rd_kafka_poll(producer, 0);
            std::this_thread::sleep_for(std::chrono::microseconds(20));
        }
        if (transaction > 0 && i % transaction == 0) check(rd_kafka_begin_transaction(producer));
        // In the first second, the producer waits for its id.
        void* const sent = rate > 0 && i >= rate ? reinterpret_cast<void*>(now()) : nullptr;
        send(producer,
             topic,
             {static_cast<std::int32_t>(i % partitions),
              &values[i * size % variety_bytes],
              static_cast<std::size_t>(size),
              sent});
        if (transaction > 0 && (i + 1) % transaction == 0)
            check(rd_kafka_commit_transaction(producer, wait_ms_max));
        if (i % 256 == 0) rd_kafka_poll(producer, 0);
    }
    finish(producers, delivered, records);
    print(records, size, now() - began, delivered.times.json("acknowledged"));
}

rd_kafka_t* open_consumer(const Options& options) {
    rd_kafka_t* client = open_client(RD_KAFKA_CONSUMER,
                                     options,
                                     {{"bootstrap.servers", text_of(options, "bootstrap")},
                                      {"group.id", "unused"},
                                      {"enable.auto.commit", "false"},
                                      {"enable.auto.offset.store", "false"},
                                      {"auto.offset.reset", "error"},
                                      {"fetch.wait.max.ms", "100"},
                                      {"queued.max.messages.kbytes", "1000000"},
                                      {"queued.min.messages", "1000000"},
                                      {"log_level", "3"}},
                                     nullptr);
    rd_kafka_poll_set_consumer(client);
    const auto partitions = static_cast<int>(number_of(options, "partitions"));
    rd_kafka_topic_partition_list_t* list = rd_kafka_topic_partition_list_new(partitions);
    for (int i = 0; i < partitions; ++i)
        rd_kafka_topic_partition_list_add(list, text_of(options, "topic").c_str(), i)->offset = 0;
    const rd_kafka_resp_err_t error = rd_kafka_assign(client, list);
    rd_kafka_topic_partition_list_destroy(list);
    if (error != RD_KAFKA_RESP_ERR_NO_ERROR) fail(rd_kafka_err2str(error));
    return client;
}

// Reads `records` and calls `seen(message)` for each. Returns the bytes of their values.
template <typename Seen>
std::int64_t read(rd_kafka_t* consumer, std::int64_t records, Seen seen) {
    std::int64_t bytes = 0;
    for (std::int64_t count = 0; count < records; ++count) {
        rd_kafka_message_t* message = rd_kafka_consumer_poll(consumer, wait_ms_max);
        if (message == nullptr)
            fail("nothing came for a minute, after " + std::to_string(count) + " records");
        if (message->err != RD_KAFKA_RESP_ERR_NO_ERROR)
            fail(std::string("reading: ") + rd_kafka_message_errstr(message));
        seen(*message);
        bytes += static_cast<std::int64_t>(message->len);
        rd_kafka_message_destroy(message);
    }
    return bytes;
}

void close(rd_kafka_t* consumer) {
    rd_kafka_consumer_close(consumer);
    rd_kafka_destroy(consumer);
}

void consume(const Options& options) {
    const auto records = number_of(options, "records");
    const Nanoseconds began = now();
    rd_kafka_t* consumer = open_consumer(options);
    const std::int64_t bytes = read(consumer, records, [](const rd_kafka_message_t&) {});
    const Nanoseconds took = now() - began;
    close(consumer);
    print(records, bytes / std::max<std::int64_t>(records, 1), took, "");
}

// Every value begins with the time at which it was sent, so that the reader can compute its age.
// The first second is not counted: connections are opened and code is loaded then.
void latency(const Options& options) {
    const auto records = number_of(options, "records");
    const auto rate = number_of(options, "rate");
    const auto partitions = number_of(options, "partitions");
    const auto& topic = text_of(options, "topic");
    Times through;
    std::thread reader([&] {
        rd_kafka_t* consumer = open_consumer(options);
        std::int64_t count = 0;
        read(consumer, records, [&](const rd_kafka_message_t& message) {
            if (++count <= rate) return;
            Nanoseconds sent = 0;
            std::memcpy(&sent, message.payload, sizeof sent);
            through.add(now() - sent);
        });
        close(consumer);
    });
    std::string value = events(static_cast<std::size_t>(number_of(options, "size")));
    Delivered delivered;
    rd_kafka_t* producer = open_producer(options, &delivered);
    const Nanoseconds began = now();
    for (std::int64_t i = 0; i < records; ++i) {
        while (now() - began < i * 1'000'000'000 / rate)
            rd_kafka_poll(producer, 1);
        const Nanoseconds sent = now();
        std::memcpy(value.data(), &sent, sizeof sent);
        send(producer,
             topic,
             {static_cast<std::int32_t>(i % partitions),
              value.data(),
              value.size(),
              i < rate ? nullptr : reinterpret_cast<void*>(sent)});
    }
    finish({producer}, delivered, records);
    reader.join();
    print(records,
          static_cast<std::int64_t>(value.size()),
          now() - began,
          delivered.times.json("acknowledged") + through.json("through"));
}

}  // namespace

int main(int argc, char** argv) {
    Options options;
    for (int i = 2; i < argc; ++i) {
        const std::string word = argv[i];
        const auto equals = word.find('=');
        if (equals == std::string::npos) fail("expected name=value, found " + word);
        options[word.substr(0, equals)] = word.substr(equals + 1);
    }
    const std::string_view verb = argc > 1 ? argv[1] : "";
    if (verb == "produce") {
        produce(options);
    } else if (verb == "consume") {
        consume(options);
    } else if (verb == "latency") {
        latency(options);
    } else {
        fail("the first word must be produce, consume or latency");
    }
    // The threads of the producers still run, so no library may be torn down.
    std::fflush(stdout);
    std::_Exit(0);
}
