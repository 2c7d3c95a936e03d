#pragma once
// Trouble: something that only a broker itself knows, and that `glasslog status` shows. It is
// Glasslog's own addition to the protocol, in a tagged field.

#include <cstdint>
#include <string>

namespace glasslog::protocol {

// The comments name the subject and the amount. Errors and hits are reported for a while after the
// last one, with their number since the start of the broker. The numbers go over the wire, so new
// kinds belong at the end.
enum class TroubleKind : std::int8_t {
    damaged_replica,      // the partition
    uncleanable_replica,  // the partition
    stalled_disk,         // the directory
    full_disk,            // the directory, free bytes
    limit_hits,           // the limit
    store_errors,
    unlisted_segments,
    failed_logins,
    denied_requests,       // the API
    long_transaction,      // milliseconds
    expiring_certificate,  // the listener, seconds left
    quota_hits,            // the quota
    under_min_isr,         // the partition
    offline_replicas,
    repaired_damage,  // since the start
};

struct Trouble {
    TroubleKind kind = TroubleKind::damaged_replica;
    std::string subject = {};
    std::int64_t amount = 0;

    static void walk(auto& self, auto& w) {
        w.field("kind", self.kind);
        w.field("subject", self.subject);
        w.field("amount", self.amount);
    }

    friend bool operator==(const Trouble&, const Trouble&) = default;
};

}  // namespace glasslog::protocol
