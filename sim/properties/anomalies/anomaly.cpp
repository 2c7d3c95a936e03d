#include "sim/properties/anomalies/anomaly.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>

namespace glasslog::sim::jepsen {
namespace {

// In the order of AnomalyKind. text: {0} is the key, {1} and {2} the value and its offset, {3} and
// {4} the other ones.
struct Description {
    const Property* property;
    const char* text;
};

constexpr std::array<Description, 20> descriptions{{
    {&property::lost_write,
     "nobody has read {1} from offset {2} of {0}, although polls have reached it"},
    {&property::g1a, "a poll has returned {1} from {0}, although its send has failed"},
    {&property::precommitted_read, "a transaction has polled its own value {1} from {0}"},
    {&property::duplicate, "{1} is at the offsets {2} and {4} of {0}"},
    {&property::inconsistent_offsets, "offset {2} of {0} has both {1} and {3}"},
    {&property::unseen, "{1} was acknowledged for {0}, but no poll has returned it"},
    {&property::never_sent, "a poll has returned {1} from {0}, which no process has sent"},
    {&property::int_poll_skip,
     "one operation has polled {3} and then {1}, and skipped records of {0}"},
    {&property::int_nonmonotonic_poll,
     "one operation has polled {3} and then {1}, and gone back in {0}"},
    {&property::int_send_skip, "other records are between {3} and {1} of one transaction in {0}"},
    {&property::int_nonmonotonic_send,
     "one transaction has sent {3} and then {1}, which is earlier in {0}"},
    {&property::poll_skip, "a consumer has polled {3} and then {1}, and skipped records of {0}"},
    {&property::nonmonotonic_poll, "a consumer has polled {3} and then {1}, and gone back in {0}"},
    {&property::nonmonotonic_send, "a producer has sent {3} and then {1}, which is earlier in {0}"},
    {&property::g0, "the writes of transactions interleave"},
    {&property::g0_process, "the order of writes contradicts that of a process"},
    {&property::g0_realtime, "the order of writes contradicts real time"},
    {&property::g1c, "transactions depend on each other"},
    {&property::g1c_process, "a read contradicts the order of a process"},
    {&property::g1c_realtime, "a read contradicts real time"},
}};

constexpr std::size_t shown_operations_max = 10;

}  // namespace

const Property& property_of(AnomalyKind kind) {
    return *descriptions.at(static_cast<std::size_t>(kind)).property;
}

std::string name_of(AnomalyKind kind) {
    return std::string(property_of(kind).name);
}

std::string describe(const Anomaly& anomaly, const Names& names) {
    const char* const pattern = descriptions.at(static_cast<std::size_t>(anomaly.kind)).text;
    std::string text = pattern;
    if (!is_cycle(anomaly.kind)) {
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
