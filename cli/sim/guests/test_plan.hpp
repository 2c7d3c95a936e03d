#pragma once

// Writes the scenarios of `glasslog sim test`. It first runs the programs without faults, to learn
// their topics and requests, and then aims faults at these requests. Faults at random times seldom
// hit the few milliseconds between a commit and the work that it confirms.

#include "sim/run/run.hpp"

#include <map>
#include <span>
#include <string>
#include <vector>

namespace glasslog::cli {

struct TestedProgram {
    std::string command;  // for /bin/sh
    sim::GuestRole role = sim::GuestRole::application;
};

struct TestPlan {
    std::vector<TestedProgram> programs;
    std::vector<std::pair<std::string, std::string>> environment;
    std::map<std::string, std::int32_t> topics;  // the number of partitions of each
    Duration duration_max;                       // Faults strike for at most this long.
    bool restarts_after_failure = false;
    bool is_lenient = false;  // It demands only what Kafka promises for the clients' settings.
    bool demands_exactly_once = false;
};

// Returns a command that passes these words unchanged. A single word is taken for a command line.
std::string command_line_of(const std::vector<std::string>& words);

// Returns the word as it must be typed in a shell.
std::string quoted_for_shell(const std::string& word);

// True if a scenario can have a topic with this name.
bool can_declare_topic(const std::string& name);

// A short run without checkers, which only shows the topics that the programs ask for.
std::string survey_text(TestPlan plan);

// Adds the topics that the guests have asked for, but not created. Returns false if there are none.
bool add_wanted_topics(TestPlan& plan, std::span<const sim::GuestSummary> guests);

// A whole run without faults.
std::string rehearsal_text(const TestPlan& plan);

struct Rehearsal {
    sim::RunReport report;
    std::map<std::string, std::int64_t> receipt_counts;  // how often each guest has got records
};

Rehearsal rehearse(const sim::Scenario& scenario);

// The run with faults.
std::string search_text(const TestPlan& plan, const Rehearsal& rehearsal);

}  // namespace glasslog::cli
