#pragma once

// The catalogue of admin steps: what an operator asks of a running cluster with one of Kafka's
// tools. One row of admin_steps.cpp says how a step is written, which arguments are legal, and what
// undoes it. The parser, the printer and the fuzzer derive from these rows, and
// sim/workloads/admin/admin_attempt.cpp carries the steps out. See
// docs/reference/scenario-admin.md.

#include "core/base/time.hpp"
#include "sim/language/tuning.hpp"

#include <array>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::sim {

struct Scenario;

enum class AdminOperation : std::uint8_t {
    delete_records,
    delete_group,
    delete_offsets,
    reset_offsets,
    remove_member,
    set_group,
    fence,
    abort_hanging,
    quota,
    throttle,
    move_replica,
    cancel_reassignment,
    elect_preferred,
    elect_unclean,
    add_voter,
    remove_voter,
    feature,
    add_user,
    remove_user,
    issue_token,
    rebalance,
    drain,
    uncordon,
    rolling_restart,
};

// One argument of a step. The comments name the field of AdminStep that holds it.
struct AdminParameter {
    enum class Type : std::uint8_t {
        absent,         // an unused entry of AdminKind::parameters
        partition,      // topic and partition
        topic,          // topic
        group,          // subject
        static_member,  // subject
        writer,         // subject
        quota_owner,    // subject
        broker,         // subject, which may be a role
        controller,     // subject, which may be a role
        user,           // subject
        feature,        // subject
        quota_key,      // word
        directory,      // word
        group_setting,  // word, as key=value
        number,         // number
        time,           // time
        position,       // number for an end of the log, as in ListOffsets, or time
    };

    std::string_view keyword = {};  // precedes the value, and may be empty
    Type type = Type::absent;
    bool is_optional = false;
    NumberRange legal = {0, INT64_MAX};
    NumberRange drawn = {};
};

// What must happen before a step, so that it has an effect.
enum class AdminPreparation : std::uint8_t { nothing, stop_members, reassign };

struct AdminKind {
    std::string_view name;
    AdminOperation operation = AdminOperation::delete_records;
    std::array<AdminParameter, 3> parameters = {};
    std::string_view example = {};  // a whole step, as it is printed
    AdminPreparation preparation = AdminPreparation::nothing;
    std::optional<AdminOperation> undone_by = {};

    // True if the step can keep the cluster from catching up. The end of a run undoes it.
    bool is_hindrance = false;
    bool may_lose_records = false;  // acknowledged ones, which the operator has not asked to delete
};

struct AdminStep {
    const AdminKind* kind = nullptr;
    std::string subject = {};
    std::string topic = {};
    std::optional<std::int32_t> partition = {};
    std::string word = {};
    std::optional<std::int64_t> number = {};
    std::optional<Duration> time = {};
};

// These owners of a quota stand for all client ids, users or addresses that have no own quota.
inline constexpr std::string_view all_clients_word = "clients";
inline constexpr std::string_view all_users_word = "users";
inline constexpr std::string_view all_addresses_word = "addresses";

// This is the only quota that addresses can have, and nothing else can have it.
inline constexpr std::string_view address_quota_key = "connection_creation_rate";

std::span<const AdminKind> admin_kinds();

// Returns null for an unknown name.
const AdminKind* find_admin_kind(std::string_view name);
const AdminKind& kind_of(AdminOperation operation);

// True if the subject of such a step is a broker or a controller, which a role can stand for.
bool names_server(const AdminKind& kind);

// Returns the words that an argument of this type can be in this set-up. The list is empty for
// numbers and times, and has only examples for users and settings.
std::vector<std::string> admin_words(AdminParameter::Type type, const Scenario& setup);

// Stores one of the admin_words() in the field for its type.
void set_admin_word(AdminParameter::Type type, const std::string& word, AdminStep& into);

std::string print_admin_step(const AdminStep& step);

}  // namespace glasslog::sim
