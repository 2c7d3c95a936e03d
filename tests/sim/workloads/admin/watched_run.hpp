#pragma once

// Runs a scenario to its end, and keeps the events in which tests of steps and loads see effects.

#include "core/protocol/api.hpp"
#include "core/trace/kinds/network.hpp"
#include "core/trace/kinds/node.hpp"
#include "core/trace/kinds/partition.hpp"
#include "sim/checkers/parse.hpp"
#include "sim/run/run.hpp"

#include <gtest/gtest.h>

#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

namespace glasslog::sim {

struct WatchedRun {
    // The test fails unless the scenario parses, prints as it parses, and holds.
    explicit WatchedRun(const std::string& text) {
        const auto scenario = parse_scenario(text, "test");
        if (!scenario) {
            ADD_FAILURE() << scenario.error().text();
            return;
        }
        const auto again = parse_scenario(print(*scenario), "printed");
        EXPECT_EQ(again ? print(*again) : again.error().text(), print(*scenario));
        RunOptions options;
        options.observe = [this](const trace::Event& event) { see(event); };
        const RunReport report = run_scenario(*scenario, scenario->seed, std::move(options));
        EXPECT_EQ(report.code, RunCode::holds)
            << report_text(report) << text << testing::PrintToString(operator_lines);
    }

    void see(const trace::Event& event) {
        namespace kinds = trace::kinds;
        if (const auto started = trace::decode<kinds::NodeStarted>(event))
            names[event.node] = started->name;
        const auto line = trace::decode<kinds::LogLine>(event);
        if (line && line->room == "operator") operator_lines.push_back(line->text);
        if (line) log += line->text + "\n";
        const auto answered = trace::decode<kinds::RequestAnswered>(event);
        if (answered && answered->correlation < 0)
            decoy_apis.insert(protocol::api_name(protocol::ApiKey(answered->api_key)));
        const auto sent = trace::decode<kinds::MessageSent>(event);
        if (sent && !sent->is_response && sent->api_key >= 0) {
            const std::string api = protocol::api_name(protocol::ApiKey(sent->api_key));
            versions[names[event.node]][api].insert(sent->api_version);
        }
        const auto batch = trace::decode<kinds::BatchAppended>(event);
        if (batch && !batch->is_control) batches[batch->topic].push_back(*batch);
    }

    std::map<NodeId, std::string> names;
    std::vector<std::string> operator_lines;
    std::string log;                   // the lines of all nodes
    std::set<std::string> decoy_apis;  // whose decoys were answered
    std::map<std::string, std::map<std::string, std::set<int>>> versions;     // by sender and API
    std::map<std::string, std::vector<trace::kinds::BatchAppended>> batches;  // by topic
};

}  // namespace glasslog::sim
