#pragma once

// The programs of a simulated world with one real broker, "broker:9092", and clients.

#include "core/broker/broker.hpp"
#include "sim/world/world.hpp"

#include <gtest/gtest.h>

namespace glasslog::client {

class BrokerNode final : public sim::Program {
public:
    explicit BrokerNode(const std::vector<runtime::Runtime>& runtimes)
        : broker_(runtimes,
                  *broker::config_from({{"listeners", "PLAINTEXT://broker:9092"},
                                        {"log.dirs", "data"},
                                        {"glasslog.reactors", "1"},
                                        {"offsets.topic.num.partitions", "1"},
                                        {"transaction.state.log.num.partitions", "1"},
                                        {"group.initial.rebalance.delay.ms", "0"},
                                        {"group.consumer.min.session.timeout.ms", "6000"},
                                        {"group.consumer.session.timeout.ms", "6000"},
                                        {"group.consumer.min.heartbeat.interval.ms", "1000"},
                                        {"group.consumer.heartbeat.interval.ms", "1000"}},
                                       "test")) {}

    void start() override {
        broker_.start([](const auto& started) { EXPECT_TRUE(started.has_value()); });
    }

private:
    broker::Broker broker_;
};

class ClientNode final : public sim::Program {
public:
    void start() override {}
};

}  // namespace glasslog::client
