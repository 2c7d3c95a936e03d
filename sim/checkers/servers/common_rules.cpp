// The rules that hold for the responses of all APIs. They walk a message by its table of fields, so
// an API needs no code for them.

#include "core/protocol/messages/cluster/log_report.hpp"
#include "core/protocol/messages/groups/heartbeat.hpp"
#include "sim/checkers/servers/api_table.hpp"
#include "sim/specification/servers.hpp"
#include "sim/workloads/strays/decoys.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::servers {
namespace {

using protocol::Field;
using protocol::FieldTable;
using protocol::Shape;
using protocol::WireError;

// Collects the errors of a message, and the things that it lists.
class MessageSurvey {
public:
    MessageSurvey(const protocol::MessageFacts& facts,
                  const void* message,
                  protocol::Version version,
                  Echo echo)
        : version_(version), echo_(echo) {
        walk(facts.table(), message, {});
        if (echo == Echo::names) list_names(facts.table(), message);
        std::ranges::sort(listed);
    }

    std::vector<WireError> errors;
    std::vector<NamedPartition> listed;  // sorted; an entry of Echo::names has only a `topic`
    bool has_failed_as_whole = false;    // an error belongs to none of the listed things

private:
    static bool is_index(const protocol::Type& type) {
        return &type == &protocol::type_of<PartitionIndex>;
    }

    const void* first_of(const FieldTable& table, const void* value, Shape shape) const {
        for (const Field& field : table.fields) {
            if (field.type->shape == shape && field.spec.exists_in(version_))
                return protocol::at(value, field.at);
        }
        return nullptr;
    }

    // A structure is named by its first text and its first id.
    NamedPartition name_of(const FieldTable& table, const void* value) const {
        NamedPartition named;
        if (const void* const text = first_of(table, value, Shape::text))
            named.topic = *static_cast<const std::string*>(text);
        if (const void* const id = first_of(table, value, Shape::uuid))
            named.topic_id = *static_cast<const Uuid*>(id);
        return named;
    }

    // A structure with an index stands for a partition of the structure around it.
    void walk(const FieldTable& table, const void* value, const NamedPartition& around) {
        const bool lists_partitions = echo_ != Echo::nothing && echo_ != Echo::names;
        const bool is_partition =
            lists_partitions &&
            std::ranges::any_of(table.fields, [](const Field& one) { return is_index(*one.type); });
        const bool is_listed = is_partition || (echo_ == Echo::names && depth_ > 0);
        const NamedPartition topic =
            lists_partitions && !is_partition ? name_of(table, value) : around;
        ++depth_;
        for (const Field& field : table.fields) {
            // Glasslog's own fields are reports, which get no answer for each partition.
            if (field.spec.exists_in(version_) && field.spec.tag < protocol::first_own_tag)
                visit(*field.type, protocol::at(value, field.at), topic, is_listed);
        }
        --depth_;
    }

    void visit(const protocol::Type& type,
               const void* value,
               const NamedPartition& topic,
               bool is_listed) {
        if (type.shape == Shape::structure) return walk(type.structure(), value, topic);
        if (type.shape == Shape::error) {
            const WireError error = *static_cast<const WireError*>(value);
            if (error == WireError::none) return;
            errors.push_back(error);
            has_failed_as_whole = has_failed_as_whole || !is_listed;
        } else if (type.inner != nullptr) {
            const protocol::Elements all = type.elements(value);
            for (std::size_t i = 0; i < all.count; ++i)
                visit(*type.inner, protocol::at(all.first, i * type.inner->size), topic, is_listed);
        } else if (is_index(type) && echo_ != Echo::nothing && echo_ != Echo::names) {
            listed.push_back(
                {topic.topic, topic.topic_id, *static_cast<const PartitionIndex*>(value)});
        }
    }

    void list_names(const FieldTable& table, const void* message) {
        const auto array = std::ranges::find_if(table.fields, [this](const Field& field) {
            return field.type->shape == Shape::array && field.spec.exists_in(version_);
        });
        if (array == table.fields.end()) return;
        const protocol::Type& type = *array->type->inner;
        const protocol::Elements all = array->type->elements(protocol::at(message, array->at));
        for (std::size_t i = 0; i < all.count; ++i) {
            const void* const element = protocol::at(all.first, i * type.size);
            listed.push_back({type.shape == Shape::text
                                  ? *static_cast<const std::string*>(element)
                                  : name_of(type.structure(), element).topic});
        }
    }

    protocol::Version version_;
    Echo echo_;
    int depth_ = 0;
};

// What a request lists twice may be answered once or twice.
Complaint judge_echo(const MessageSurvey& request, const MessageSurvey& response, Echo echo) {
    if (response.has_failed_as_whole || request.listed.empty()) return std::nullopt;
    for (const NamedPartition& asked : request.listed) {
        if (!std::ranges::binary_search(response.listed, asked))
            return "the response omits something that was requested";
    }
    if (echo == Echo::partitions_and_others ||
        std::ranges::includes(request.listed, response.listed))
        return std::nullopt;
    return "the response has something twice, or something that was not requested";
}

// A coordinator that loads confirms every Heartbeat, as in Kafka. check_heartbeat() judges those.
bool must_be_refused(const Asked& asked) {
    return is_decoy(asked.header) && asked.rules->key != protocol::HeartbeatRequest::key;
}

bool refuses_all(const MessageSurvey& response) {
    return response.has_failed_as_whole ||
           response.errors.size() >= std::max<std::size_t>(response.listed.size(), 1);
}

}  // namespace

void check_exchange(const Exchange& exchange) {
    const ApiRules& rules = *exchange.asked.rules;
    const protocol::Version version = exchange.asked.header.request_api_version;
    const MessageSurvey response(*rules.response, exchange.answer, version, rules.echo);
    for (const WireError error : response.errors) {
        Complaint complaint;
        const bool is_explained = error == WireError::unknown_server_error &&
                                  rules.is_absurd != nullptr && rules.is_absurd(exchange.asked);
        if (!is_explained && !rules.allows(error, version))
            complaint = fmt::format("clients do not expect {}", protocol::name(error));
        exchange.report(property::errors_legal, complaint);
    }
    Complaint complaint;
    if (rules.echo != Echo::nothing) {
        const MessageSurvey request(*rules.request, exchange.asked.body.get(), version, rules.echo);
        complaint = judge_echo(request, response, rules.echo);
    }
    if (must_be_refused(exchange.asked) && !refuses_all(response))
        complaint = "a request that can never be valid is not refused";
    exchange.report(property::responses_well_formed, complaint);
    if (rules.check != nullptr && !complaint) rules.check(exchange);
}

}  // namespace glasslog::sim::servers
