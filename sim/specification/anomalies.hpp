#pragma once

// The anomalies of a Kafka history. They have the names of Jepsen's Kafka workload, so each name
// says what must not happen.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property history{.name = "history",
                                  .needs = Need::producers,
                                  .statement = "The history has no anomaly that Kafka rules out."};

inline constexpr Property lost_write{
    .name = "lost-write",
    .part_of = &history,
    .statement = "Polls that reach the place of a committed value return this value.",
    .violated = tr_later("a committed record was lost")};

inline constexpr Property unseen{
    .name = "unseen",
    .part_of = &history,
    .statement =
        "Some poll returns each acknowledged value. So a test must end with polls of everything.",
    .violated = tr_later("nobody has read an acknowledged record")};

inline constexpr Property duplicate{.name = "duplicate",
                                    .part_of = &history,
                                    .statement = "A value has one offset.",
                                    .violated = tr_later("records are stored twice")};

inline constexpr Property inconsistent_offsets{
    .name = "inconsistent-offsets",
    .part_of = &history,
    .statement = "An offset has one value.",
    .violated = tr_later("an offset has two different records")};

inline constexpr Property never_sent{
    .name = "never-sent",
    .part_of = &history,
    .statement =
        "Polls return only values that some process has sent. Jepsen has no name for this.",
    .violated = tr_later("a consumer has received a record that nobody has sent")};

inline constexpr Property g1a{.name = "G1a",
                              .part_of = &history,
                              .needs = Need::transactions,
                              .statement = "No poll returns a value whose send has failed.",
                              .violated = tr_later("a consumer has received an aborted record")};

inline constexpr Property precommitted_read{
    .name = "precommitted-read",
    .part_of = &history,
    .needs = Need::transactions,
    .statement = "No operation polls a value that it has sent.",
    .violated = tr_later("a transaction has read its own results")};

inline constexpr Property int_poll_skip{
    .name = "int-poll-skip",
    .part_of = &history,
    .statement = "Within an operation, polls skip no value, except after a rebalance.",
    .violated = tr_later("a consumer has skipped records")};

inline constexpr Property int_nonmonotonic_poll{
    .name = "int-nonmonotonic-poll",
    .part_of = &history,
    .statement = "Within an operation, polls advance, except after a rebalance.",
    .violated = tr_later("a consumer has gone back in the log")};

inline constexpr Property poll_skip{
    .name = "poll-skip",
    .part_of = &history,
    .statement =
        "From one operation of a process to its next, polls skip no value. Kafka allows this "
        "anomaly if any process subscribes.",
    .violated = tr_later("a consumer has skipped records")};

inline constexpr Property nonmonotonic_poll{
    .name = "nonmonotonic-poll",
    .part_of = &history,
    .statement =
        "From one operation of a process to its next, polls advance. Kafka allows this anomaly if "
        "any process subscribes.",
    .violated = tr_later("a consumer has gone back in the log")};

inline constexpr Property int_send_skip{
    .name = "int-send-skip",
    .part_of = &history,
    .needs = Need::transactions,
    .statement = "No other value is between two sends of an operation. Kafka allows this anomaly.",
    .violated = tr_later("the writes of transactions interleave")};

inline constexpr Property int_nonmonotonic_send{
    .name = "int-nonmonotonic-send",
    .part_of = &history,
    .needs = Need::transactions,
    .statement = "The sends of an operation keep their order.",
    .violated = tr_later("records are stored out of order")};

inline constexpr Property nonmonotonic_send{
    .name = "nonmonotonic-send",
    .part_of = &history,
    .statement = "The sends of a process keep their order.",
    .violated = tr_later("records are stored out of order")};

inline constexpr Property g0{
    .name = "G0",
    .part_of = &history,
    .needs = Need::transactions,
    .not_promised = "Kafka does not isolate the writes of transactions",
    .statement =
        "The order of writes has no cycle. Kafka allows this anomaly. That order is inferred only "
        "with `--write-order`, or if a scenario names a G0.",
    .violated = tr_later("the writes of transactions interleave"),
    .source = "Adya"};

inline constexpr Property g0_process{
    .name = "G0-process",
    .part_of = &history,
    .not_promised = "Kafka does not isolate the writes of transactions",
    .statement = "The order of writes agrees with that of each process. Kafka allows this anomaly.",
    .violated = tr_later("the writes of transactions interleave"),
    .source = "Adya"};

inline constexpr Property g0_realtime{
    .name = "G0-realtime",
    .part_of = &history,
    .not_promised = "Kafka does not isolate the writes of transactions",
    .statement = "The order of writes agrees with real time. Kafka allows this anomaly.",
    .violated = tr_later("the writes of transactions interleave"),
    .source = "Adya"};

inline constexpr Property g1c{
    .name = "G1c",
    .part_of = &history,
    .needs = Need::transactions,
    .statement =
        "Operations do not read from each other in a cycle. With `--write-order`, all cycles are "
        "allowed.",
    .violated = tr_later("transactions depend on each other"),
    .source = "Adya"};

inline constexpr Property g1c_process{
    .name = "G1c-process",
    .part_of = &history,
    .statement = "What operations read agrees with the order of each process.",
    .violated = tr_later("transactions depend on each other"),
    .source = "Adya"};

inline constexpr Property g1c_realtime{.name = "G1c-realtime",
                                       .part_of = &history,
                                       .statement = "What operations read agrees with real time.",
                                       .violated = tr_later("transactions depend on each other"),
                                       .source = "Adya"};

inline constexpr const Property* anomaly_list[]{&history,
                                                &lost_write,
                                                &unseen,
                                                &duplicate,
                                                &inconsistent_offsets,
                                                &never_sent,
                                                &g1a,
                                                &precommitted_read,
                                                &int_poll_skip,
                                                &int_nonmonotonic_poll,
                                                &poll_skip,
                                                &nonmonotonic_poll,
                                                &int_send_skip,
                                                &int_nonmonotonic_send,
                                                &nonmonotonic_send,
                                                &g0,
                                                &g0_process,
                                                &g0_realtime,
                                                &g1c,
                                                &g1c_process,
                                                &g1c_realtime};

// These anomalies belong to the consumer that has polled. The others belong to a producer.
inline constexpr const Property* poll_anomaly_list[]{
    &never_sent, &g1a, &int_poll_skip, &int_nonmonotonic_poll, &poll_skip, &nonmonotonic_poll};

}  // namespace property

inline constexpr PropertySubject anomaly_subject{
    .title = "Anomalies of a history",
    .introduction =
        "Write `always no NAME`, or `history kafka` for all that Kafka rules out. A write is "
        "*committed* if it is acknowledged, or if a poll has returned a value of its operation. "
        "The *order* of a key has the offsets that polls have returned and those of committed "
        "writes.",
    .properties = property::anomaly_list};

}  // namespace glasslog::sim
