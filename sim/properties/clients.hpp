#pragma once

// Decides the properties of producers and consumers, which sim/specification/clients.hpp states. A
// result describes a violation, and is empty while the property holds.

#include "core/protocol/acl.hpp"
#include "sim/history/history.hpp"
#include "sim/specification/evidence.hpp"

#include <optional>
#include <span>
#include <string>
#include <vector>

namespace glasslog::sim {

// --- acked-records-kept

// Called after the audit. `audit` is that of the producer `name`.
std::optional<Evidence> acked_records_kept(const History& history,
                                           const std::string& name,
                                           const ProducerAudit& audit);

// --- consumed-in-order

// Called during the run.
std::optional<Evidence> consumed_in_order(const std::string& name, const ConsumerHistory& consumer);

// Called after the audit: the received records must be those in the log.
std::optional<Evidence> consumed_is_in_log(const History& history,
                                           const std::string& name,
                                           const TopicPartition& partition);

// These three return the worst result of all clients.
std::optional<Evidence> acked_records_kept(const History& history);
std::optional<Evidence> consumed_in_order(const History& history);
std::optional<Evidence> consumed_is_in_log(const History& history);

// A request that has no response, as with acks=0, can arrive after the audit has taken the end of
// the log. True if the present leader has this offset beyond all that the audit has read.
bool is_after_audit(const History& history, const TopicPartition& partition, Offset offset);

// --- acls-respected

// This reference shares no code with metadata::Authorizer: it visits every ACL.
// wanted: a principal, an operation, and the type and name of a resource. Scenarios have no ACLs
// for single hosts.
bool reference_allows(std::span<const protocol::Acl> acls,
                      const protocol::Acl& wanted,
                      bool allows_without_acl);

}  // namespace glasslog::sim
