#pragma once

// What transactions guarantee.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property transactions_sound{
    .name = "transactions-sound",
    .needs = Need::transactions,
    .statement = "Transactions are atomic and isolated, and they end."};

inline constexpr Property all_or_nothing{
    .name = "all-or-nothing",
    .part_of = &transactions_sound,
    .statement =
        "A `read_committed` consumer receives all records of a committed transaction, and no "
        "record of an aborted one.",
    .violated = tr_later("only a part of a transaction is visible"),
    .source = "KIP-98"};

inline constexpr Property no_aborted_read{
    .name = "no-aborted-read",
    .part_of = &transactions_sound,
    .statement = "A `read_committed` consumer receives no record of a transaction that is aborted.",
    .violated = tr_later("a consumer has received an aborted record"),
    .source = "KIP-98"};

inline constexpr Property no_precommitted_read{
    .name = "no-precommitted-read",
    .part_of = &transactions_sound,
    .statement = "A `read_committed` consumer receives no record before its commit was requested.",
    .violated = tr_later("a consumer has received a record of an open transaction"),
    .source = "KIP-98"};

inline constexpr Property no_circular_read{
    .name = "no-circular-read",
    .part_of = &transactions_sound,
    .statement = "No transaction processes a record that depends on its own results.",
    .violated = tr_later("a transaction has read its own results"),
    .source = "Adya's G1c"};

inline constexpr Property zombie_fenced{
    .name = "zombie-fenced",
    .part_of = &transactions_sound,
    .statement =
        "After a producer is initialized, no earlier producer with its transactional id commits.",
    .violated = tr_later("a replaced producer has committed a transaction"),
    .source = "KIP-98"};

inline constexpr Property exactly_once{
    .name = "exactly-once",
    .part_of = &transactions_sound,
    .needs = Need::groups,
    .statement =
        "In a group that reads and writes, each input below the group's position is processed in "
        "exactly one committed transaction.",
    .violated = tr_later("an input does not have exactly one result"),
    .source = "KIP-447"};

inline constexpr Property added_before_data{
    .name = "added-before-data",
    .part_of = &transactions_sound,
    .statement =
        "The coordinator has added a partition to a transaction before the partition stores a "
        "batch of it.",
    .violated = tr_later("a record was stored outside its transaction"),
    .source = "KIP-890"};

inline constexpr Property decision_durable{
    .name = "decision-durable",
    .part_of = &transactions_sound,
    .statement = "A decision is committed before its markers are written, and never changes.",
    .violated = tr_later("the decision of a transaction was not durable"),
    .source = "KIP-98"};

inline constexpr Property transaction_state_follows{
    .name = "transaction-state-follows",
    .part_of = &transactions_sound,
    .statement =
        "An open transaction keeps its partitions and its start time, does not expire, and does "
        "not time out early. Its epoch never falls, and rises when the producer must be fenced.",
    .violated = tr_later("the coordinator has changed a transaction against the rules"),
    .source = "KIP-98, KIP-890"};

inline constexpr Property marker_matches_decision{
    .name = "marker-matches-decision",
    .part_of = &transactions_sound,
    .statement = "A marker ends one transaction, as the coordinator has decided it.",
    .violated = tr_later("a marker contradicts the decision of its transaction"),
    .source = "KIP-890"};

inline constexpr Property coordinator_fenced{
    .name = "coordinator-fenced",
    .part_of = &transactions_sound,
    .statement = "No marker of a former coordinator follows one of a later coordinator.",
    .violated = tr_later("an old coordinator has written a marker"),
    .source = "KIP-98"};

inline constexpr Property last_stable_offset_exact{
    .name = "last-stable-offset-exact",
    .part_of = &transactions_sound,
    .statement =
        "The last stable offset of a leader is the start of its oldest open transaction, or else "
        "its high watermark.",
    .violated = tr_later("the last stable offset is wrong"),
    .source = "KIP-98"};

inline constexpr Property no_hanging_transaction{
    .name = "no-hanging-transaction",
    .part_of = &transactions_sound,
    .statement = "After the end, every transaction ends soon after its timeout.",
    .violated = tr_later("a transaction never ends"),
    .source = "KIP-664, KIP-890"};

inline constexpr const Property* transaction_list[]{&transactions_sound,
                                                    &all_or_nothing,
                                                    &no_aborted_read,
                                                    &no_precommitted_read,
                                                    &no_circular_read,
                                                    &zombie_fenced,
                                                    &exactly_once,
                                                    &added_before_data,
                                                    &decision_durable,
                                                    &transaction_state_follows,
                                                    &marker_matches_decision,
                                                    &coordinator_fenced,
                                                    &last_stable_offset_exact,
                                                    &no_hanging_transaction};

}  // namespace property

inline constexpr PropertySubject transaction_subject{
    .title = "Transactions",
    .introduction =
        "The first six compare what clients have seen with the final logs, so `glasslog sim "
        "trace history` also checks them for a real cluster. The others compare each partition "
        "with the committed records of the coordinator.",
    .properties = property::transaction_list};

}  // namespace glasslog::sim
