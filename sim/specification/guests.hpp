#pragma once

// What the programs of users must do when they run as guests.

#include "sim/specification/property.hpp"

namespace glasslog::sim {

namespace property {

inline constexpr Property guest_survives{
    .name = "guest-survives",
    .needs = Need::guests,
    .statement =
        "A guest does not end by itself with an error or a signal. With the option `restarts` or "
        "`retries` it may, but once all faults are healed, it must not keep failing for a minute.",
    .violated = tr_later("a program has failed")};

inline constexpr Property checker_passes{
    .name = "checker-passes",
    .needs = Need::last_guests,
    .statement = "A `last` guest exits with 0 within ten minutes.",
    .violated = tr_later("the checker has found a mistake")};

inline constexpr Property guest_catches_up{
    .name = "guest-catches-up",
    .needs = Need::guests,
    .statement =
        "After the faults are healed, the guests in a consumer group fetch all records of its "
        "topics. They may make no progress for six minutes.",
    .violated = tr_later("a program has stopped reading")};

inline constexpr Property written_once{
    .name = "written-once",
    .needs = Need::guests,
    .not_promised = "an application may write equal records",
    .statement =
        "No two committed records that guests have written to a topic have the same key and "
        "value. Name it to test that a program writes each result exactly once.",
    .violated = tr_later("a program has written a record twice")};

inline constexpr const Property* guest_list[]{
    &guest_survives, &checker_passes, &guest_catches_up, &written_once};

}  // namespace property

inline constexpr PropertySubject guest_subject{
    .title = "Guests",
    .introduction =
        "What [your own programs](guests.md) must do. Their requests are also checked for "
        "`acked-records-kept`, `consumed-in-order` and `at-least-once`.",
    .properties = property::guest_list};

}  // namespace glasslog::sim
