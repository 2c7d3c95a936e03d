// The commands of a script as requests of clients: the same code in the simulator and on sockets.

#include "core/client/admin/admin.hpp"
#include "core/client/admin/replicas.hpp"
#include "core/client/consumer/consumer.hpp"
#include "core/client/producer/producer.hpp"
#include "sim/direct/partitions/world.hpp"
#include "tests/digest/script.hpp"

#include <deque>

namespace glasslog::digest {
namespace {

using client::TopicPartition;

class Clients {
public:
    Clients(std::string topic,
            const runtime::Runtime& runtime,
            const client::ClusterConfig& cluster,
            const RunUntil& run_until)
        : topic_(std::move(topic)),
          runtime_(runtime),
          cluster_(cluster),
          run_until_(run_until),
          admin_(runtime, cluster),
          replicas_(runtime, cluster) {
        producers_.emplace_back(runtime, cluster, client::ProducerConfig{});
        producers_.emplace_back(runtime,
                                cluster,
                                client::ProducerConfig{.compression = protocol::Compression::lz4});
        producers_.emplace_back(
            runtime,
            cluster,
            client::ProducerConfig{client::Acks::leader, client::Idempotence::off});
    }

    void create_topic() {
        const std::vector<NodeId> first = sim::partitions::brokers_of(123);
        const client::NewTopic topic{.name = topic_,
                                     .assignment = {first, first},
                                     .configs = {{"min.insync.replicas", "2"}}};
        wait<client::CreatedTopic>([&](auto done) { admin_.create_topic(topic, done); });
        for (PartitionIndex index : {PartitionIndex(0), PartitionIndex(1)})
            wait_for_brokers({topic_, index}, [](const auto&) { return true; });
    }

    void execute(const sim::partitions::Command& command) {
        using sim::partitions::Verb;
        const TopicPartition partition{topic_, PartitionIndex(command.partition)};
        if (command.verb == Verb::produce) produce(partition, producers_.at(command.count));
        if (command.verb == Verb::prune) prune(partition, command.count);
        if (command.verb == Verb::move) move(partition, sim::partitions::brokers_of(command.count));
        if (command.verb == Verb::elect) elect(partition);
    }

    Digest read(PartitionIndex index) {
        const TopicPartition partition{topic_, index};
        const Offset end = high_watermark(partition);
        client::Consumer consumer(runtime_, cluster_, {});
        consumer.assign({{partition, client::Earliest{}}});
        Digest digest;
        while (consumer.position(partition) != end) {
            const auto records = wait<std::vector<client::ConsumedRecord>>(
                [&](auto done) { consumer.poll(1'000, Duration::seconds(1), done); });
            for (const client::ConsumedRecord& one : records)
                digest.add(one.offset,
                           {.key = one.key, .value = one.value, .headers = one.headers});
        }
        return digest;
    }

private:
    template <typename T>
    T wait(const auto& ask) {
        std::optional<Expected<T, client::ClientError>> answer;
        ask([&](Expected<T, client::ClientError> given) { answer.emplace(std::move(given)); });
        run_until_([&] { return answer.has_value(); });
        CHECK(answer->has_value(), "{}", answer->error().text());
        return **std::move(answer);
    }

    // Repeats a request until the condition holds, at most for a minute.
    void poll_until(const std::function<bool()>& holds) {
        const Instant deadline = runtime_.clock.now() + Duration::seconds(60);
        while (!holds())
            CHECK(runtime_.clock.now() < deadline, "a command of the script does not complete");
    }

    Offset high_watermark(const TopicPartition& partition) {
        const auto ends = wait<std::vector<client::ListedOffset>>(
            [&](auto done) { admin_.list_offsets({partition}, client::latest_timestamp, done); });
        return ends.at(0).offset;
    }

    void produce(const TopicPartition& partition, client::Producer& producer) {
        const auto index = static_cast<std::size_t>(partition.partition.value());
        auto records = records_of(index, ++batch_counts_.at(index));
        std::vector<Offset> offsets;
        for (client::NewRecord& record : records) {
            record.topic = topic_;
            record.partition = partition.partition;
            const auto accepted = producer.produce(record, [&](const auto& place) {
                CHECK(place.has_value(), "{}", place.error().text());
                offsets.push_back(place->offset);
            });
            CHECK(accepted.has_value());
        }
        run_until_([&] { return offsets.size() == records.size(); });
        poll_until([&] { return high_watermark(partition) > offsets.back(); });
    }

    void prune(const TopicPartition& partition, std::int64_t kept) {
        const Offset before = high_watermark(partition) - kept;
        if (before <= Offset(0)) return;
        wait<Offset>([&](auto done) { admin_.delete_records(partition, before, done); });
    }

    void move(const TopicPartition& partition, const std::vector<NodeId>& target) {
        wait<client::PartitionResults>(
            [&](auto done) { replicas_.reassign({{partition, target}}, done); });
        wait_for_brokers(partition, [&](const auto& view) { return view.replicas == target; });
    }

    void elect(const TopicPartition& partition) {
        wait<client::PartitionResults>([&](auto done) {
            replicas_.elect_leaders(protocol::ElectionType::preferred,
                                    std::vector{partition},
                                    done);
        });
        wait_for_brokers(partition,
                         [](const auto& view) { return view.leader == view.replicas[0]; });
    }

    // Until every broker has the change. Otherwise one could deny that the topic exists, and a
    // former leader would lose a record with acks=1.
    void wait_for_brokers(const TopicPartition& partition, const auto& is_changed) {
        const auto brokers = wait<std::vector<client::BrokerView>>(
            [&](auto done) { replicas_.describe_brokers(done); });
        for (const client::BrokerView& broker : brokers) {
            poll_until([&] {
                client::Admin there(runtime_, {.bootstrap = {broker.endpoint}});
                wait<std::vector<client::TopicView>>([&](auto done) { there.list_topics(done); });
                const auto* const known = there.cluster().view().find_partition(partition);
                return known != nullptr && is_changed(*known);
            });
        }
    }

    std::string topic_;
    runtime::Runtime runtime_;
    client::ClusterConfig cluster_;
    const RunUntil& run_until_;
    client::Admin admin_;
    client::ReplicaAdmin replicas_;
    std::deque<client::Producer> producers_;
    std::array<std::int64_t, sim::partitions::partitions_max> batch_counts_{};
};

}  // namespace

Digests run_with_clients(const Script& script,
                         const runtime::Runtime& runtime,
                         const client::ClusterConfig& cluster,
                         const RunUntil& run_until) {
    Clients clients(script.topic, runtime, cluster, run_until);
    clients.create_topic();
    for (const sim::partitions::Command& command : script.commands)
        clients.execute(command);
    return {clients.read(PartitionIndex(0)), clients.read(PartitionIndex(1))};
}

}  // namespace glasslog::digest
