#include "tests/gui/stage_layout/models.hpp"

#include <algorithm>

namespace glasslog::gui {
namespace {

using trace::NodeState;

constexpr const char* sample_keys[] = {"ana", "bia", "caio", "davi", "eva", "gil"};

Content content_of(const std::string& key) {
    return {key, "2 pizzas", true};
}

std::string numbered(const char* first, const char* prefix, int index) {
    return index == 0 && first != nullptr ? first : prefix + std::to_string(index + 1);
}

void fill(StageLog& log, const std::vector<std::string>& keys) {
    log.tiles.clear();
    log.end = log.start;
    for (const std::string& key : keys) {
        log.tiles.push_back({log.end, LeaderEpoch(0), content_of(key)});
        ++log.end;
    }
}

void add_partition(StageModel& model, StageTopic& topic, const ClusterSize& size) {
    const int index = int(topic.partitions.size());
    const int leader = (index + int(model.topics.size()) - 1) % size.brokers;
    topic.partitions.push_back({{topic.name, PartitionIndex(index)}, NodeId(leader + 1)});
    StageLog log{topic.partitions.back().name, ReplicaRole::leader};
    log.end = Offset(size.records);
    for (int i = std::max(size.records - int(tiles_max), 0); i < size.records; ++i)
        log.tiles.push_back(
            {Offset(i), LeaderEpoch(0), content_of(sample_keys[(index * 2 + i % 2) % 6])});
    for (int i = 0; i < topic.replica_count; ++i) {
        model.brokers[std::size_t((leader + i) % size.brokers)].logs.push_back(log);
        log.role = ReplicaRole::follower;
    }
}

void add_groups(StageModel& model, const ClusterSize& size) {
    for (int i = 0; i < size.groups; ++i)
        model.groups.push_back(
            {numbered("billing", "group-", i), model.topics[std::size_t(i % size.topics)].name});
    for (int i = 0; i < size.consumers && size.groups > 0; ++i) {
        StageConsumer consumer{{NodeId(2001 + i), numbered(nullptr, "consumer-", i)}};
        consumer.is_member = true;
        model.groups[std::size_t(i % size.groups)].consumers.push_back(consumer);
    }
    for (std::size_t g = 0; g < model.groups.size(); ++g) {
        StageGroup& group = model.groups[g];
        std::vector<StagePartition>& partitions = model.topics[g % model.topics.size()].partitions;
        for (std::size_t i = 0; i < partitions.size(); ++i) {
            const int lag = std::min(int((i + g) % 4), size.records);
            partitions[i].bookmarks.push_back({group.name, Offset(size.records - lag)});
            if (group.consumers.empty()) continue;
            StageConsumer& consumer = group.consumers[i % group.consumers.size()];
            consumer.partitions.push_back(partitions[i].name);
            consumer.lag += lag;
        }
    }
}

// Makes random changes to a healthy cluster.
class Mischief {
public:
    Mischief(std::mt19937& random, StageModel& model) : random_(random), model_(model) {}

    void change_all();

private:
    int below(std::size_t count) { return int(random_() % count); }

    bool one_in(std::size_t count) { return below(count) == 0; }

    Content any_content();
    void change(StageNode& node);
    void change(StageLog& log);
    void change(StageProducer& producer);
    void change(StagePartition& partition);
    void add_cuts_and_flights();

    std::mt19937& random_;
    StageModel& model_;
    std::vector<StageNode> nodes_;
};

Content Mischief::any_content() {
    const std::string texts[] =
        {"", "ana", "W", "ação", "a key that is far too long", "{\n\"id\": 7}"};
    return {texts[below(6)], texts[below(6)], !one_in(6)};
}

void Mischief::change(StageNode& node) {
    if (one_in(6)) node.state = NodeState(below(6));
    if (one_in(8))
        model_.cast.actors[node.name] = {{"Warehouse of the north-west", "Armazém"}, Icon::barn};
    nodes_.push_back(node);
}

void Mischief::change(StageLog& log) {
    log.is_new_leader = one_in(6);
    log.is_in_sync = !one_in(8);
    if (one_in(10)) log.role = ReplicaRole(below(2));
    if (one_in(4))
        log.lacking.assign(std::size_t(below(3)), NodeId(1 + below(model_.brokers.size())));
    const auto state = TileState(below(4));
    const auto count = std::size_t(below(4));
    for (std::size_t i = 0; i < log.tiles.size(); ++i) {
        if (one_in(4)) log.tiles[i].content = any_content();
        if (i + count < log.tiles.size()) continue;
        log.tiles[i].state = state;
        if (state == TileState::arriving) log.end = std::min(log.end, log.tiles[i].offset);
    }
}

void Mischief::change(StageProducer& producer) {
    change(producer.node);
    producer.confirmed_count = one_in(4) ? 1'234'567 : below(20);
    producer.failed_count = one_in(5) ? 12 : 0;
    for (int count = one_in(3) ? below(tiles_max + 1) : 0; count > 0; --count)
        producer.queued.push_back(any_content());
    producer.waiting_count = std::int64_t(producer.queued.size());
    for (int count = below(9); count > 0; --count)
        producer.confirmed.push_back(any_content());
}

void Mischief::change(StagePartition& partition) {
    if (one_in(10)) partition.leader = no_node;
    Offset end;
    for (Bookmark& bookmark : partition.bookmarks) {
        end = std::max(end, bookmark.offset);
        if (one_in(4)) bookmark.offset = Offset(below(std::size_t(bookmark.offset.value()) + 1));
    }
    if (model_.producers.empty() || !one_in(8)) return;
    StageProducer& producer = model_.producers[std::size_t(below(model_.producers.size()))];
    for (int count = 1 + below(5); count > 0; --count, ++end, ++producer.lost_count)
        partition.lost.push_back(
            {{partition.name, end, LeaderEpoch(7)}, any_content(), producer.node.id});
}

void Mischief::add_cuts_and_flights() {
    const auto any_node = [&] { return nodes_[std::size_t(below(nodes_.size()))]; };
    const auto any_broker = [&] { return NodeId(1 + below(model_.brokers.size())); };
    for (int count = one_in(3) ? below(4) : 0; count > 0; --count)
        model_.cuts.push_back({any_broker(), any_node().id});
    const RecordId record{model_.topics[0].partitions[0].name, Offset(below(40)), LeaderEpoch(0)};
    for (int count = below(8); count > 0; --count)
        model_.flights.push_back({FlightKind(below(5)),
                                  any_node().id,
                                  any_broker(),
                                  below(101) / 100.0,
                                  record,
                                  any_content(),
                                  18});
    if (one_in(2)) model_.moment = Moment{MomentKind(below(12)), {}, any_node().name};
}

void Mischief::change_all() {
    for (StageBroker& broker : model_.brokers) {
        change(broker.node);
        broker.is_fenced = one_in(6);
        broker.is_controller = one_in(8);
        for (StageLog& log : broker.logs)
            change(log);
    }
    for (StageVoter& voter : model_.voters) {
        change(voter.node);
        voter.quorum.role = trace::QuorumRole(below(8));
    }
    for (StageProducer& producer : model_.producers)
        change(producer);
    for (StageTopic& topic : model_.topics) {
        if (one_in(6))
            model_.cast.actors[topic.name] = {{"deliveries-of-the-day", ""}, Icon::tomato};
        for (StagePartition& partition : topic.partitions)
            change(partition);
    }
    for (StageGroup& group : model_.groups) {
        group.is_rebalancing = one_in(5);
        if (one_in(6))
            model_.cast.actors[group.name] = {{"console-consumer-48213-of-a-class", ""}, {}};
        for (StageConsumer& consumer : group.consumers) {
            change(consumer.node);
            consumer.is_member = !one_in(8);
            if (one_in(5)) consumer.lag = 123'456;
        }
    }
    add_cuts_and_flights();
}

}  // namespace

StageModel cluster_of(const ClusterSize& size) {
    StageModel model;
    for (int i = 0; i < size.brokers; ++i)
        model.brokers.push_back({{NodeId(i + 1), numbered(nullptr, "b", i)}});
    for (int i = 0; i < size.voters; ++i) {
        StageVoter voter{{NodeId(101 + i), numbered(nullptr, "c", i)}};
        voter.quorum.role = i == 0 ? trace::QuorumRole::leader : trace::QuorumRole::follower;
        voter.quorum.epoch = LeaderEpoch(1);
        model.voters.push_back(voter);
    }
    for (int i = 0; i < size.topics; ++i) {
        model.topics.push_back(
            {numbered("orders", "topic-", i), std::min(size.replicas, size.brokers)});
        for (int count = 0; count < size.partitions; ++count)
            add_partition(model, model.topics.back(), size);
    }
    for (int i = 0; i < size.producers; ++i) {
        StageProducer producer{{NodeId(1001 + i), numbered("shop", "producer-", i)},
                               model.topics[std::size_t(i % size.topics)].name};
        producer.confirmed_count = std::int64_t(size.records) * size.partitions;
        producer.acks = Acks::all;
        producer.rate_per_second = 0;
        model.producers.push_back(producer);
    }
    add_groups(model, size);
    return model;
}

StageLog& log_in(StageModel& model, int broker, int partition) {
    return *std::ranges::find(model.brokers[std::size_t(broker - 1)].logs,
                              model.topics[0].partitions[std::size_t(partition)].name,
                              &StageLog::partition);
}

StageModel textbook_model() {
    StageModel model = cluster_of({.brokers = 3, .partitions = 3, .replicas = 3, .consumers = 4});
    for (const int broker : {1, 2, 3}) {
        fill(log_in(model, broker, 0), {"eva", "eva", "eva"});
        fill(log_in(model, broker, 1), {"ana", "caio", "davi", "ana", "caio", "ana"});
        fill(log_in(model, broker, 2), {"bia", "gil", "bia", "gil", "bia", "gil"});
    }
    log_in(model, 1, 0).tiles.back().state = TileState::unreadable;
    log_in(model, 1, 0).lacking = {NodeId(3)};
    log_in(model, 3, 0).tiles.back().state = TileState::arriving;
    log_in(model, 3, 0).end = Offset(2);
    log_in(model, 2, 1).tiles.push_back({Offset(6), LeaderEpoch(0), {}, TileState::arriving});
    std::vector<StagePartition>& partitions = model.topics[0].partitions;
    partitions[0].bookmarks[0].offset = partitions[1].bookmarks[0].offset = Offset(2);
    std::vector<StageConsumer>& consumers = model.groups[0].consumers;
    consumers[1].lag = 4;
    consumers[1].work = Duration::seconds(2);
    model.producers[0].confirmed_count = 14;
    model.producers[0].waiting_count = 2;
    model.producers[0].rate_per_second = 1;
    model.flights = {{FlightKind::produce,
                      NodeId(1001),
                      NodeId(2),
                      0.2,
                      {partitions[1].name, Offset(6), {}},
                      content_of("ana")},
                     {FlightKind::replicate,
                      NodeId(1),
                      NodeId(3),
                      0.72,
                      {partitions[0].name, Offset(2), {}},
                      content_of("eva")}};
    return model;
}

StageModel restaurant_model() {
    StageModel model = cluster_of({.consumers = 2, .groups = 2, .producers = 2, .topics = 2});
    model.cast.actors = {{"b1", {{"Pantry", "Despensa"}, {}}},
                         {"shop", {{"Farm", "Fazenda"}, Icon::barn}},
                         {"producer-2", {{"Dairy", "Laticínio"}, Icon::milk}},
                         {"orders", {{"tomatoes", "tomates"}, Icon::tomato}},
                         {"topic-2", {{"cheese", "queijo"}, Icon::cheese}},
                         {"consumer-1", {{"Pizza chef", "Chef de pizza"}, Icon::chef}},
                         {"consumer-2", {{"Pasta chef", "Chef de massas"}, Icon::chef}}};
    std::vector<StageLog>& logs = model.brokers[0].logs;
    logs[0].tiles.push_back({Offset(6), LeaderEpoch(0), {}, TileState::arriving});
    fill(logs[1], {"", "", ""});
    for (StageTopic& topic : model.topics)
        topic.partitions[0].bookmarks[0].offset = Offset(3);
    model.producers[0].waiting_count = 1;
    model.producers[1].confirmed_count = 3;
    model.groups[0].consumers[0].lag = 3;
    model.groups[1].consumers[0].lag = 0;
    model.flights = {
        {FlightKind::produce, NodeId(1001), NodeId(1), 0.19, {logs[0].partition, Offset(6), {}}},
        {FlightKind::consume, NodeId(1), NodeId(2001), 0.76, {logs[0].partition, Offset(3), {}}}};
    return model;
}

StageModel lost_records_model() {
    StageModel model = cluster_of({.brokers = 3, .replicas = 3, .consumers = 1, .records = 5});
    model.cast.actors = {{"shop", {{"Shop", "Loja"}, {}}},
                         {"consumer-1", {{"Billing", "Cobrança"}, {}}}};
    model.details = {StageDetail::controller, StageDetail::confirmations};
    std::vector<std::string> keys{"ana", "bia", "caio", "ana", "eva"};
    fill(log_in(model, 2, 0), keys);
    fill(log_in(model, 3, 0), keys);
    keys.insert(keys.end(), {"davi", "bia", "caio"});
    StageLog& old = log_in(model, 1, 0);
    fill(old, keys);
    old.role = ReplicaRole::follower;
    model.brokers[0].node.state = NodeState::crashed;
    log_in(model, 2, 0).role = ReplicaRole::leader;
    log_in(model, 2, 0).is_new_leader = true;
    StagePartition& partition = model.topics[0].partitions[0];
    partition.leader = NodeId(2);
    StageProducer& shop = model.producers[0];
    for (Tile& tile : old.tiles) {
        if (tile.offset < Offset(5)) {
            shop.confirmed.push_back(tile.content);
            continue;
        }
        tile.state = TileState::doomed;
        partition.lost.push_back(
            {{partition.name, tile.offset, tile.epoch}, tile.content, shop.node.id});
    }
    shop.acks = Acks::leader;
    shop.confirmed_count = 8;
    shop.lost_count = 3;
    model.groups[0].consumers[0].processed_count = 5;
    return model;
}

StageModel random_model(std::mt19937& random) {
    const auto pick = [&](std::initializer_list<int> values) {
        return values.begin()[random() % values.size()];
    };
    StageModel model = cluster_of({.brokers = pick({1, 1, 2, 3, 3, 4, 5, 6, 9}),
                                   .partitions = pick({1, 1, 1, 2, 3, 3, 4, 6, 12, 24, 60}),
                                   .replicas = pick({1, 2, 3}),
                                   .consumers = pick({0, 1, 2, 3, 4, 8, 20}),
                                   .groups = pick({0, 1, 1, 1, 2, 3, 8, 12}),
                                   .producers = pick({0, 1, 1, 1, 2, 3, 12}),
                                   .topics = pick({1, 1, 1, 2, 3}),
                                   .voters = pick({0, 1, 3, 5}),
                                   .records = pick({0, 2, 6, 9, 123'456})});
    if (!model.producers.empty() && random() % 3 == 0) model.producers.back().node.name = "you";
    Mischief(random, model).change_all();
    return model;
}

}  // namespace glasslog::gui
