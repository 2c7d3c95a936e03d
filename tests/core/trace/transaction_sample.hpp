#pragma once

// Events of transactions and compaction in orders-0, for the tests of the trace and of the window.

#include "core/trace/kinds/client.hpp"
#include "core/trace/kinds/partition.hpp"
#include "core/trace/kinds/transaction.hpp"
#include "tests/core/trace/sample.hpp"

namespace glasslog::trace {

// All events have the same time. Broker 1 leads, and each broker appends every record.
class OrdersScript {
public:
    static constexpr PartitionIndex index{0};

    explicit OrdersScript(std::int32_t broker_count) {
        add(producer, kinds::NodeStarted{"p1", "producer", 1});
        add(consumer, kinds::NodeStarted{"c1", "consumer", 1});
        for (std::int32_t i = 1; i <= broker_count; ++i) {
            brokers_.emplace_back(i);
            add(NodeId(i), kinds::NodeStarted{"b" + std::to_string(i), "broker", 1});
            add(NodeId(i), kinds::LogOpened{"orders", index, Offset(0), Offset(0)});
            add(NodeId(i), kinds::LeaderChanged{"orders", index, broker, LeaderEpoch(0)});
        }
    }

    template <typename Kind>
    EventId add(NodeId node, const Kind& fields) {
        return script_.add(1, node, fields);
    }

    // Appends one record, and moves the high watermark. Returns the append of the leader.
    EventId append(bool is_control = false) {
        const kinds::BatchAppended batch{"orders", index, end_, end_, {}, 100, 1, is_control};
        const EventId first = add(broker, batch);
        for (std::size_t i = 1; i < brokers_.size(); ++i)
            add(brokers_[i], batch);
        add_to_all(kinds::HighWatermarkMoved{"orders", index, ++end_});
        return first;
    }

    EventId append_transactional(std::int64_t id) {
        add_to_all(kinds::TransactionalBatch{"orders", index, end_, end_, ProducerId(id), {}});
        return append();
    }

    EventId append_marker(std::int64_t id, const Word<MarkerResult>& result) {
        add_to_all(kinds::MarkerAppended{"orders", index, end_, ProducerId(id), {}, result});
        return append(true);
    }

    // An empty value is a tombstone.
    EventId append_value(const std::string& key, const std::string& value) {
        const EventId id = append();
        add(producer, kinds::ValueWritten{"orders", index, end_ - 1, key, value, value.empty()});
        return id;
    }

    void read(std::int64_t offset, const std::string& key, const std::string& value) {
        add(consumer,
            kinds::ValueRead{"orders", index, Offset(offset), key, value, value.empty(), true});
    }

    void hold_at(std::int64_t offset) {
        add_to_all(kinds::LastStableOffsetMoved{"orders", index, Offset(offset), true});
    }

    void compact(const OffsetList& removed) {
        add_to_all(kinds::SegmentsCompacted{.topic = "orders",
                                            .partition = index,
                                            .base = Offset(0),
                                            .upto = end_,
                                            .segments = 1,
                                            .removed = removed});
    }

    // Emits a change in the state of the transactional id "shop".
    void change(NodeId node,
                const Word<TransactionPhase>& state,
                const Word<TransactionCause>& reason = {}) {
        const PartitionList partitions = "orders-0,orders-1";
        add(node,
            kinds::TransactionChanged{"shop", {}, ProducerEpoch(2), state, partitions, reason});
    }

    const std::vector<Event>& events() const { return script_.events(); }

    Snapshot snapshot() const { return timeline_of(events()).after(events().size()); }

private:
    template <typename Kind>
    void add_to_all(const Kind& fields) {
        for (const NodeId node : brokers_)
            add(node, fields);
    }

    EventScript script_;
    std::vector<NodeId> brokers_;
    Offset end_{0};
};

}  // namespace glasslog::trace
