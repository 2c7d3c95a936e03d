#include "sim/language/anomaly.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace glasslog::sim::jepsen {
namespace {

// text: {0} is the key, {1} and {2} the value and its offset, {3} and {4} the other ones.
struct Description {
    const char* name;
    const char* text;
};

constexpr std::array<Description, 20> descriptions{{
    {"lost-write", "nobody has read {1} from offset {2} of {0}, although polls have reached it"},
    {"G1a", "a poll has returned {1} from {0}, although its send has failed"},
    {"precommitted-read", "a transaction has polled its own value {1} from {0}"},
    {"duplicate", "{1} is at the offsets {2} and {4} of {0}"},
    {"inconsistent-offsets", "offset {2} of {0} has both {1} and {3}"},
    {"unseen", "{1} was acknowledged for {0}, but no poll has returned it"},
    {"never-sent", "a poll has returned {1} from {0}, which no process has sent"},
    {"int-poll-skip", "one operation has polled {3} and then {1}, and skipped records of {0}"},
    {"int-nonmonotonic-poll", "one operation has polled {3} and then {1}, and gone back in {0}"},
    {"int-send-skip", "other records are between {3} and {1} of one transaction in {0}"},
    {"int-nonmonotonic-send", "one transaction has sent {3} and then {1}, which is earlier in {0}"},
    {"poll-skip", "a consumer has polled {3} and then {1}, and skipped records of {0}"},
    {"nonmonotonic-poll", "a consumer has polled {3} and then {1}, and gone back in {0}"},
    {"nonmonotonic-send", "a producer has sent {3} and then {1}, which is earlier in {0}"},
    {"G0", "the writes of transactions interleave"},
    {"G0-process", "the order of writes contradicts that of a process"},
    {"G0-realtime", "the order of writes contradicts real time"},
    {"G1c", "transactions depend on each other"},
    {"G1c-process", "a read contradicts the order of a process"},
    {"G1c-realtime", "a read contradicts real time"},
}};

constexpr std::size_t shown_operations_max = 10;

}  // namespace

const std::vector<std::string>& anomaly_names() {
    static const std::vector<std::string> names = [] {
        std::vector<std::string> all;
        for (const Description& one : descriptions)
            all.emplace_back(one.name);
        return all;
    }();
    return names;
}

const std::string& name_of(AnomalyKind kind) {
    return anomaly_names().at(static_cast<std::size_t>(kind));
}

bool is_anomaly(const std::string& name) {
    return std::ranges::count(anomaly_names(), name) > 0;
}

std::string describe(const Anomaly& anomaly, const Names& names) {
    const char* const pattern = descriptions.at(static_cast<std::size_t>(anomaly.kind)).text;
    std::string text = pattern;
    if (anomaly.kind < AnomalyKind::g0) {
        text = fmt::format(fmt::runtime(pattern),
                           names.key(anomaly.key),
                           names.value(anomaly.value),
                           anomaly.offset,
                           names.value(anomaly.other),
                           anomaly.other_offset);
    }
    const std::size_t count = anomaly.operations.size();
    for (std::size_t i = 0; i < std::min(count, shown_operations_max); ++i) {
        text += i > 0 ? ", " : count == 1 ? " (operation " : " (operations ";
        text += std::to_string(anomaly.operations[i]);
    }
    if (count > shown_operations_max) text += ", …";
    return count == 0 ? text : text + ")";
}

}  // namespace glasslog::sim::jepsen
