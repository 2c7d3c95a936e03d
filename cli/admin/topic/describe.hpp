#pragma once

// glasslog topic describe

#include "cli/common/exit_code.hpp"
#include "cli/common/session.hpp"

#include <string>

namespace glasslog::cli {

struct DescribeFlags {
    ClientFlags client;
    std::string topic;  // empty: all
    bool is_regex = false;
    bool is_tolerant = false;  // --if-exists
    bool hides_internal = false;
    bool wants_overrides = false;
    bool is_json = false;
    bool is_kafka_format = false;
    // List only such partitions; with several, those that match any.
    bool wants_under_replicated = false;
    bool wants_offline = false;
    bool wants_under_min_isr = false;
    bool wants_at_min_isr = false;

    bool has_filter() const {
        return wants_under_replicated || wants_offline || wants_under_min_isr || wants_at_min_isr;
    }
};

void add_describe_flags(CLI::App& command, DescribeFlags& flags);

ExitCode describe_topics(const DescribeFlags& flags);

}  // namespace glasslog::cli
