#include "sim/language/admin_steps.hpp"

#include "core/base/check.hpp"
#include "core/base/text/parse.hpp"
#include "core/metadata/image/features.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/language/parser/step_parser.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim {
namespace {

using AdminType = AdminParameter::Type;

constexpr AdminParameter a_partition{.type = AdminType::partition};
constexpr AdminParameter a_partition_or_all{.type = AdminType::partition, .is_optional = true};
constexpr AdminParameter a_topic{.type = AdminType::topic};
constexpr AdminParameter a_group{.type = AdminType::group};
constexpr AdminParameter a_controller{.type = AdminType::controller};
constexpr AdminParameter a_user{.type = AdminType::user};
constexpr AdminParameter a_broker{.type = AdminType::broker};
// After this time, the operator interrupts the command.
constexpr AdminParameter an_interruption{
    .keyword = "for", .type = AdminType::time, .is_optional = true, .drawn = {100, 30'000}};

// Without it, the step removes the limit.
constexpr AdminParameter a_rate{"to", AdminType::number, true, {1, INT32_MAX}, {500, 200'000}};

constexpr AdminKind admin_table[]{
    {.name = "delete-records",
     .operation = AdminOperation::delete_records,
     .parameters = {a_partition,
                    {"before", AdminType::number, true, {-INT32_MAX, INT64_MAX}, {-200, 200}}},
     .example = "delete-records orders-0 before 12"},
    {.name = "delete-group",
     .operation = AdminOperation::delete_group,
     .parameters = {a_group},
     .example = "delete-group billing",
     .preparation = AdminPreparation::stop_members},
    {.name = "delete-offsets",
     .operation = AdminOperation::delete_offsets,
     .parameters = {a_group, a_topic},
     .example = "delete-offsets billing orders",
     .preparation = AdminPreparation::stop_members},
    {.name = "reset-offsets",
     .operation = AdminOperation::reset_offsets,
     .parameters = {a_group,
                    a_topic,
                    {.keyword = "to", .type = AdminType::position, .drawn = {10, 20'000}}},
     .example = "reset-offsets billing orders to earliest",
     .preparation = AdminPreparation::stop_members},
    {.name = "remove-member",
     .operation = AdminOperation::remove_member,
     .parameters = {AdminParameter{.type = AdminType::static_member}},
     .example = "remove-member m1"},
    {.name = "set-group",
     .operation = AdminOperation::set_group,
     .parameters = {a_group, {.type = AdminType::group_setting}},
     .example = "set-group billing consumer.session.timeout.ms=50000"},
    {.name = "fence",
     .operation = AdminOperation::fence,
     .parameters = {AdminParameter{.type = AdminType::writer}},
     .example = "fence t1"},
    {.name = "abort-hanging",
     .operation = AdminOperation::abort_hanging,
     .parameters = {a_partition},
     .example = "abort-hanging orders-0"},
    {.name = "quota",
     .operation = AdminOperation::quota,
     .parameters = {AdminParameter{.type = AdminType::quota_owner},
                    {.type = AdminType::quota_key},
                    a_rate},
     .example = "quota p1 producer_byte_rate to 2000",
     .undone_by = AdminOperation::quota,
     .is_hindrance = true},
    {.name = "throttle-replicas",
     .operation = AdminOperation::throttle,
     .parameters = {a_topic, a_rate},
     .example = "throttle-replicas orders to 2000",
     .undone_by = AdminOperation::throttle,
     .is_hindrance = true},
    {.name = "move-replica",
     .operation = AdminOperation::move_replica,
     .parameters = {a_partition, {"on", AdminType::broker}, {"to", AdminType::directory}},
     .example = "move-replica orders-0 on b1 to data2",
     .undone_by = AdminOperation::move_replica},
    {.name = "cancel-reassignment",
     .operation = AdminOperation::cancel_reassignment,
     .parameters = {a_partition},
     .example = "cancel-reassignment orders-0",
     .preparation = AdminPreparation::reassign},
    {.name = "elect-preferred",
     .operation = AdminOperation::elect_preferred,
     .parameters = {a_partition_or_all},
     .example = "elect-preferred"},
    {.name = "elect-unclean",
     .operation = AdminOperation::elect_unclean,
     .parameters = {a_partition_or_all},
     .example = "elect-unclean orders-0",
     .may_lose_records = true},
    {.name = "add-voter",
     .operation = AdminOperation::add_voter,
     .parameters = {a_controller},
     .example = "add-voter c3"},
    {.name = "remove-voter",
     .operation = AdminOperation::remove_voter,
     .parameters = {a_controller},
     .example = "remove-voter c3",
     .undone_by = AdminOperation::add_voter},
    {.name = "feature",
     .operation = AdminOperation::feature,
     .parameters = {AdminParameter{.type = AdminType::feature},
                    {"to", AdminType::number, false, {0, INT16_MAX}}},
     .example = "feature transaction.version to 1",
     .undone_by = AdminOperation::feature,
     .is_hindrance = true},
    {.name = "add-user",
     .operation = AdminOperation::add_user,
     .parameters = {a_user},
     .example = "add-user guest",
     .undone_by = AdminOperation::remove_user},
    {.name = "remove-user",
     .operation = AdminOperation::remove_user,
     .parameters = {a_user},
     .example = "remove-user guest"},
    {.name = "issue-token",
     .operation = AdminOperation::issue_token,
     .parameters = {AdminParameter{.keyword = "for", .type = AdminType::time, .drawn = {1, 9'000}}},
     .example = "issue-token for 2s"},
    {.name = "rebalance",
     .operation = AdminOperation::rebalance,
     .parameters = {an_interruption},
     .example = "rebalance for 2s"},
    {.name = "drain",
     .operation = AdminOperation::drain,
     .parameters = {a_broker, an_interruption},
     .example = "drain b3",
     .undone_by = AdminOperation::uncordon},
    {.name = "uncordon",
     .operation = AdminOperation::uncordon,
     .parameters = {a_broker},
     .example = "uncordon b3"},
    {.name = "rolling-restart",
     .operation = AdminOperation::rolling_restart,
     .parameters = {an_interruption},
     .example = "rolling-restart"},
};

std::vector<std::string> quota_owners(const Scenario& setup) {
    std::vector<std::string> names;
    for (const LoadSpec& load : setup.loads)
        names.push_back(load.client);
    for (const auto& [user, password] : setup.security.passwords)
        names.push_back(user);
    for (const std::string_view word : {all_clients_word, all_users_word, all_addresses_word})
        names.emplace_back(word);
    return names;
}

// These list the names that are spread over the loads, or that are made from a count.
std::vector<std::string> listed_admin_words(AdminType type, const Scenario& setup) {
    std::vector<std::string> names;
    for (const LoadSpec& load : setup.loads) {
        const auto* const member = std::get_if<MemberLoad>(&load.work);
        if (type == AdminType::static_member && member != nullptr && member->is_static)
            names.push_back(load.client);
    }
    for (std::int32_t i = 1; type == AdminType::directory && i <= setup.directories; ++i)
        names.push_back(i == 1 ? "data" : fmt::format("data{}", i));
    for (const metadata::SupportedFeature& feature : metadata::supported_features()) {
        if (type == AdminType::feature && !setup.is_zookeeper_mode)
            names.emplace_back(feature.name);
    }
    return names;
}

// Returns the argument as it is written, or nothing if it is left out.
std::string admin_argument_text(AdminType type, const AdminStep& step) {
    switch (type) {
        case AdminType::absent:
            return "";
        case AdminType::partition:
            return step.partition ? fmt::format("{}-{}", step.topic, *step.partition) : "";
        case AdminType::topic:
            return step.topic;
        case AdminType::quota_key:
        case AdminType::directory:
        case AdminType::group_setting:
            return step.word;
        case AdminType::number:
            return step.number ? std::to_string(*step.number) : "";
        case AdminType::time:
            return step.time ? duration_text(*step.time) : "";
        case AdminType::position:
            if (step.time) return duration_text(*step.time);
            return step.number == protocol::earliest_timestamp ? "earliest" : "latest";
        default:
            return step.subject;
    }
}

}  // namespace

std::span<const AdminKind> admin_kinds() {
    return admin_table;
}

const AdminKind* find_admin_kind(std::string_view name) {
    const auto* const found = std::ranges::find(admin_table, name, &AdminKind::name);
    return found == std::end(admin_table) ? nullptr : found;
}

const AdminKind& kind_of(AdminOperation operation) {
    const auto* const found = std::ranges::find(admin_table, operation, &AdminKind::operation);
    CHECK(found != std::end(admin_table), "every operation has a row");
    return *found;
}

bool names_server(const AdminKind& kind) {
    return std::ranges::any_of(kind.parameters, [](const AdminParameter& parameter) {
        return parameter.type == AdminType::broker || parameter.type == AdminType::controller;
    });
}

std::vector<std::string> admin_words(AdminParameter::Type type, const Scenario& setup) {
    Vocabulary words = vocabulary_of(setup);
    switch (type) {
        case AdminType::partition:
            return words.partitions;
        case AdminType::topic:
            return words.topics;
        case AdminType::group:
            words.groups.insert(words.groups.end(), words.queues.begin(), words.queues.end());
            return words.groups;
        case AdminType::writer:
            return words.writers;
        case AdminType::quota_owner:
            return quota_owners(setup);
        case AdminType::broker:
            return setup.brokers;
        case AdminType::controller:
            return setup.controllers;
        case AdminType::user:
            return {"guest", "visitor"};
        case AdminType::quota_key:
            return {"producer_byte_rate",
                    "consumer_byte_rate",
                    "request_percentage",
                    "controller_mutation_rate",
                    std::string(address_quota_key)};
        case AdminType::group_setting:
            return {"consumer.session.timeout.ms=50000",
                    "consumer.heartbeat.interval.ms=6000",
                    "share.heartbeat.interval.ms=6000",
                    "share.isolation.level=read_uncommitted",
                    "streams.session.timeout.ms=50000"};
        default:
            return listed_admin_words(type, setup);
    }
}

void set_admin_word(AdminParameter::Type type, const std::string& word, AdminStep& into) {
    if (type == AdminType::partition) {
        const std::size_t dash = word.rfind('-');
        into.topic = word.substr(0, dash);
        into.partition = parse_number<std::int32_t>(word.substr(dash + 1));
    } else if (type == AdminType::topic) {
        into.topic = word;
    } else if (type == AdminType::quota_key || type == AdminType::directory ||
               type == AdminType::group_setting) {
        into.word = word;
    } else {
        into.subject = word;
    }
}

std::string print_admin_step(const AdminStep& step) {
    std::string out(step.kind->name);
    for (const AdminParameter& parameter : step.kind->parameters) {
        const std::string text = admin_argument_text(parameter.type, step);
        if (text.empty()) continue;
        if (!parameter.keyword.empty()) out += fmt::format(" {}", parameter.keyword);
        out += " " + text;
    }
    return out;
}

}  // namespace glasslog::sim
