#pragma once

// Small scenarios for the tests of exploration.

#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"
#include "tests/sim/scenario_text.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace glasslog::sim::test {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::SizeIs;

inline const std::string three_brokers =
    "cluster brokers 3 controllers 1\nnet latency 5ms..20ms\n"
    "topic orders replicas 3 min.insync.replicas=2\nload p1 produce orders rate 40/s acks=1\n";

inline const std::string crashes =
    three_brokers +
    "chaos from 2s to 7s { crash 1/s, pause 1/s ..100ms } on brokers\n"
    "always acked-records-kept\nend at 8s\n";

inline std::vector<TimedFault> random_faults(const Scenario& scenario) {
    std::vector<TimedFault> faults;
    RunOptions options;
    options.on_random_fault = [&](const TimedFault& fault) { faults.push_back(fault); };
    run_scenario(scenario, scenario.seed, std::move(options));
    return faults;
}

}  // namespace glasslog::sim::test
