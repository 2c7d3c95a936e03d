#pragma once

// What producers and consumers may rely on.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property acked_records_kept{
    .name = "acked-records-kept",
    .checked_in = in_scenarios | in_partitions,
    .needs = Need::producers,
    .statement =
        "Every acknowledged record is in the log, at its offset and in the order of sending, and "
        "only once if its producer is idempotent. Retention and compaction may remove it. A "
        "record that has certainly failed is in no log.",
    .violated = tr_later("an acknowledged record was lost")};

inline constexpr Property consumed_in_order{
    .name = "consumed-in-order",
    .needs = Need::consumers,
    .statement =
        "A consumer receives each offset once and in order, with the record that is in the log.",
    .violated = tr_later("a consumer has skipped or repeated records")};

inline constexpr Property acls_respected{
    .name = "acls-respected",
    .needs = Need::acls,
    .statement =
        "Nobody reads or writes what the ACLs of the broker forbade when the request arrived, and "
        "nothing is denied that they allow.",
    .violated = tr_later("a broker has not obeyed its ACLs"),
    .source = "KIP-11, KIP-290"};

inline constexpr const Property* client_list[]{
    &acked_records_kept, &consumed_in_order, &acls_respected};

}  // namespace property

inline constexpr PropertySubject client_subject{
    .title = "Producers and consumers",
    .introduction =
        "What applications may rely on. These properties compare what the clients have sent and "
        "received with the final logs.",
    .properties = property::client_list};

}  // namespace glasslog::sim
