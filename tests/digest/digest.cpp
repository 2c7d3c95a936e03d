// digest SEED direct|full|PORT
//
// Executes the random script of a seed in the direct simulation, in the full simulation, or on the
// cluster that has a broker at 127.0.0.1:PORT. Prints the digest of each partition.

#include "core/os/os_node.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/direct/partitions/world.hpp"
#include "sim/run/run.hpp"
#include "tests/digest/script.hpp"

#include <fmt/format.h>

#include <string>

namespace glasslog::digest {

using sim::partitions::Command;
using sim::partitions::Verb;

void Digest::add(Offset offset, const client::NewRecord& record) {
    const auto add_bytes = [this](const std::optional<Bytes>& bytes) {
        hash.add(std::uint64_t{bytes ? bytes->size() + 1 : 0});
        if (bytes) hash.add(bytes->view());
    };
    ++record_count;
    hash.add(static_cast<std::uint64_t>(offset.value()));
    add_bytes(record.key);
    add_bytes(record.value);
    for (const client::Header& header : record.headers) {
        hash.add(header.key);
        add_bytes(header.value);
    }
}

std::vector<client::NewRecord> records_of(std::size_t partition, std::int64_t number) {
    std::vector<client::NewRecord> records;
    for (std::int32_t i = 0; i < sim::partitions::record_count_of(number); ++i) {
        const std::string name = fmt::format("{}/{}/{}", partition, number, i);
        client::NewRecord& record = records.emplace_back();
        if (number % 4 != 0) record.key = Bytes::copy_of(as_bytes("key " + name));
        if (number % 7 != 0) record.value = Bytes::copy_of(as_bytes("value " + name));
        if (number % 2 != 0) record.headers.push_back({"name", Bytes::copy_of(as_bytes(name))});
    }
    return records;
}

namespace {

Script draw_script(std::uint64_t seed) {
    constexpr std::size_t command_count = 120;
    constexpr std::size_t producer_count = 3;  // acks=0 loses records when a leader moves
    constexpr std::array<std::uint32_t, 6> targets{123, 234, 341, 412, 321, 143};
    auto draw = [seed, count = std::uint64_t{0}](std::size_t bound) mutable {
        return static_cast<std::uint8_t>(below(StableHash().add(seed).add(++count).value(), bound));
    };
    Script script{.topic = fmt::format("digest-{}", seed)};
    while (script.commands.size() < command_count) {
        const std::uint8_t partition = draw(shape.partitions);
        const std::uint8_t kind = draw(20);
        Command command{Verb::produce, 0, partition, draw(producer_count)};
        if (kind == 0) command = {Verb::prune, 0, partition, 30U + draw(10)};
        if (kind == 1) command = {Verb::elect, 0, partition};
        if (kind == 2 || kind == 3)
            command = {Verb::move, 0, partition, targets.at(draw(targets.size()))};
        script.commands.push_back(command);
    }
    return script;
}

// The logs of this simulation contain the number of each batch instead of its records.
Digest digest_of(const sim::ReplicaLog& log, std::size_t partition) {
    Digest digest;
    for (const sim::StoredBatch& batch : log.batches) {
        Offset offset = batch.base;
        for (const client::NewRecord& record : records_of(partition, batch.crc)) {
            if (log.start <= offset && offset < log.high_watermark) digest.add(offset, record);
            offset = offset + 1;
        }
    }
    return digest;
}

Digests run_direct(const Script& script) {
    sim::partitions::World world(shape);
    const auto leader = [&](std::size_t partition) {
        const NodeId node = world.controller().latest().partition(partition).leader;
        return static_cast<std::uint8_t>(node.value());
    };
    for (Command command : script.commands) {
        command.broker = leader(command.partition);
        world.apply(command);
        world.deliver_all();
    }
    CHECK(!world.finding(), "{}", world.finding()->text);
    Digests digests;
    for (std::size_t i = 0; i < digests.size(); ++i)
        digests.at(i) = digest_of(world.brokers()[leader(i) - 1U].replicas.at(i).log, i);
    return digests;
}

// Lends the runtime of a simulated node to the clients.
struct Idle final : sim::Program {
    void start() override {}
};

Digests run_full(const Script& script, std::uint64_t seed) {
    sim::Run run(*sim::parse_scenario("cluster brokers 4 controllers 3 reactors 2", ""), seed, {});
    sim::World& world = run.world();
    std::vector<runtime::Runtime> runtimes;
    world.start(world.add_node({.name = "client"}, [&](std::vector<runtime::Runtime> reactors) {
        runtimes = std::move(reactors);
        return std::make_unique<Idle>();
    }));
    world.run_for(Duration::seconds(10));  // all brokers register
    client::ClusterConfig cluster;
    cluster.bootstrap = {{"b1", 9092}};
    return run_with_clients(script, runtimes.front(), cluster, [&](const auto& is_done) {
        CHECK(world.run_until([&] { return is_done(); }, Duration::seconds(600)));
    });
}

Digests run_on_sockets(const Script& script, const std::string& port) {
    os::OsNode node(os::OsNodeConfig{.reactors = 1, .worker_threads = 1});
    client::ClusterConfig cluster;
    cluster.bootstrap = {{"127.0.0.1", static_cast<std::uint16_t>(std::stoi(port))}};
    return run_with_clients(script, node.runtimes().front(), cluster, [&](const auto& is_done) {
        CHECK(node.run_until([&] { return is_done(); }), "interrupted");
    });
}

Digests run(std::uint64_t seed, const std::string& where) {
    const Script script = draw_script(seed);
    if (where == "direct") return run_direct(script);
    return where == "full" ? run_full(script, seed) : run_on_sockets(script, where);
}

}  // namespace
}  // namespace glasslog::digest

int main(int count, char** words) {
    if (count != 3) {
        fmt::print(stderr, "usage: digest SEED direct|full|PORT\n");
        return 2;
    }
    for (const auto& digest : glasslog::digest::run(std::stoull(words[1]), words[2]))
        fmt::print("{} records {:016x}\n", digest.record_count, digest.hash.value());
}
