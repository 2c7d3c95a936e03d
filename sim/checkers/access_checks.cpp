#include "sim/checkers/access_checks.hpp"

#include "core/base/random.hpp"
#include "core/metadata/access/acls.hpp"
#include "core/protocol/codec/codec.hpp"
#include "core/protocol/messages/groups/offset_commit.hpp"
#include "core/protocol/messages/partitions/fetch.hpp"
#include "core/protocol/messages/partitions/produce.hpp"
#include "core/trace/kinds/security.hpp"
#include "sim/cluster/scenario_cluster.hpp"
#include "sim/history/group_record.hpp"
#include "sim/language/load_options.hpp"
#include "sim/language/setup.hpp"
#include "sim/properties/clients.hpp"
#include "sim/workloads/attackers.hpp"
#include "sim/workloads/strays/drift_program.hpp"

namespace glasslog::sim {
namespace {

using protocol::AclOperation;
using protocol::ResourceType;

// Newer versions of requests name a topic only by its id. Returns `name` if the id is unknown.
std::string topic_in(const metadata::Image& image, const std::string& name, const Uuid& id) {
    const metadata::Topic* const topic = image.find_topic(id);
    return topic == nullptr ? name : topic->name;
}

std::vector<std::uint64_t> value_hashes(const std::string& topic,
                                        const std::optional<Payload>& records) {
    std::vector<std::uint64_t> hashes;
    const Bytes bytes = records.value_or(Payload()).flatten();
    for (const ByteView value : record_values_in(bytes.view()))
        hashes.push_back(StableHash().add(topic).add(value).value());
    return hashes;
}

Bytes without_length(const Bytes& message) {
    constexpr std::size_t skipped = protocol::length_prefix_size;
    return message.slice(skipped, message.size() - skipped);
}

}  // namespace

AccessChecks::AccessChecks(const SecuritySpec& spec, ScenarioCluster& cluster, Reporter report)
    : spec_(spec), cluster_(cluster), report_(std::move(report)) {
    cluster.security().on_message([this](const auto& message) { see_message(message); });
}

// The programs of the nodes are destroyed later, and may still write.
AccessChecks::~AccessChecks() {
    cluster_.security().on_message({});
    cluster_.security().heal_all();
}

AccessChecks::Asker AccessChecks::asker_of(std::int64_t connection) {
    const Requests& requests = connections_.at(connection);
    const auto [client, server] = cluster_.security().ends(connection);
    auto& program = dynamic_cast<BrokerProgram&>(*cluster_.world().program(server));
    return {cluster_.world().name_of(client),
            program.image_at(requests.reactor, requests.listener)};
}

std::string AccessChecks::lack_of(const Asker& asker,
                                  AclOperation operation,
                                  ResourceType type,
                                  const std::string& resource) const {
    protocol::Acl wanted;
    wanted.principal = cluster_.security().principal_of(asker.name);
    if (wanted.principal.empty()) return asker.name + " cannot log in";
    if (!spec_.has_acls || metadata::user_of(wanted.principal) == cluster_user) return {};
    wanted.operation = operation;
    wanted.type = type;
    wanted.resource = resource;
    std::vector<protocol::Acl> acls;
    asker.image->security.access_rules.for_each(
        [&](const Uuid&, const auto& record) { acls.push_back(metadata::acl_of(*record)); });
    if (reference_allows(acls, wanted, spec_.allows_without_acl)) return {};
    return fmt::format("{} ({}) lacks {} on {}:{}",
                       asker.name,
                       wanted.principal,
                       name(operation),
                       name(type),
                       resource);
}

// A streams group creates its topics, and a worker changes the settings of its group. To find a
// leader or a coordinator needs Describe, which an ACL can deny while it allows the rest.
bool AccessChecks::may_complete(const LoadSpec& load) {
    const Asker asker{load.client, cluster_.latest_image()};
    if (asker.image == nullptr || load.topic.empty()) return true;
    using enum AclOperation;
    const auto may = [&](AclOperation operation, ResourceType type, const std::string& name) {
        return lack_of(asker, operation, type, name).empty() &&
               lack_of(asker, describe, type, name).empty();
    };
    if (transactions_of(load) != nullptr &&
        !may(write, ResourceType::transactional_id, transactional_id_of(load)))
        return false;
    if (std::holds_alternative<ProduceLoad>(load.work))
        return transactions_of(load) == nullptr || may(write, ResourceType::topic, load.topic);
    if (!may(read, ResourceType::topic, load.topic)) return false;
    if (const auto* const worker = std::get_if<WorkerLoad>(&load.work)) {
        return may(read, ResourceType::group, worker->group) &&
               may(alter_configs, ResourceType::group, worker->group);
    }
    const auto* const member = std::get_if<MemberLoad>(&load.work);
    if (member == nullptr) return true;
    if (!may(read, ResourceType::group, member->group)) return false;
    if (!member->output.empty() && !may(write, ResourceType::topic, member->output)) return false;
    const auto may_own = [&](const std::string& topic) {
        return may(create, ResourceType::topic, topic) && may(read, ResourceType::topic, topic) &&
               may(write, ResourceType::topic, topic);
    };
    return member->protocol != MemberProtocol::streams ||
           (may_own(repartition_topic(member->group)) && may_own(changelog_topic(member->group)));
}

bool AccessChecks::hides(const metadata::ImagePtr& image,
                         const std::string& topic,
                         const std::string& group) const {
    return std::ranges::any_of(cluster_.security().loads(), [&](const LoadSpec& load) {
        const bool drifts = std::holds_alternative<DriftLoad>(load.work);
        return (drifts ? drift_group : group_of_load(load)) == group &&
               !lack_of({load.client, image}, AclOperation::describe, ResourceType::topic, topic)
                    .empty();
    });
}

// Every client begins with ApiVersions, whose response shows the reactor of the connection.
void AccessChecks::see_message(const ScenarioSecurity::Message& message) {
    const std::string& client =
        cluster_.world().name_of(cluster_.security().ends(message.connection).client);
    if (client != "auditor" && !cluster_.security().is_load(client)) return;
    const protocol::ApiKey key{message.tag.api_key};
    const std::int32_t correlation = message.tag.correlation_id;
    if (!message.tag.is_response) {
        if (key == protocol::ProduceRequest::key || key == protocol::FetchRequest::key ||
            key == protocol::OffsetCommitRequest::key)
            connections_[message.connection].sent[correlation] = message.bytes;
        return;
    }
    Requests& requests = connections_[message.connection];
    requests.reactor = message.reactor;
    requests.listener = message.listener;
    const auto arrived = requests.arrived.extract(correlation);
    if (!arrived) return;
    const auto& [request, image] = arrived.mapped();
    const protocol::Version version = request.header.request_api_version;
    const Bytes body =
        protocol::decode_response_frame(key, version, without_length(message.bytes))->body;
    if (key == protocol::FetchRequest::key) return see_fetched({client, image}, body, version);
    see_committed({client, image}, request, body);
}

void AccessChecks::see_event(const trace::Event& event) {
    namespace kinds = trace::kinds;
    if (const auto request = trace::decode<kinds::RequestReceived>(event)) see_arrival(*request);
    if (const auto login = trace::decode<kinds::LoggedIn>(event)) {
        const ScenarioSecurity& security = cluster_.security();
        const std::string& client =
            cluster_.world().name_of(security.ends(login->connection).client);
        const bool is_own = login->principal == security.principal_of(client);
        demand(is_own, client, client + " has logged in as " + login->principal);
    }
    const auto denial = trace::decode<kinds::AccessDenied>(event);
    if (!denial || !connections_.contains(denial->connection)) return;
    const std::size_t colon = denial->resource.find(':');
    const Asker asker = asker_of(denial->connection);
    const std::string lack =
        lack_of(asker,
                *protocol::parse_acl_operation(denial->operation),
                *protocol::parse_resource_type(denial->resource.substr(0, colon)),
                denial->resource.substr(colon + 1));
    demand(!lack.empty(),
           asker.name,
           fmt::format("{} is denied {} on {}, which the ACLs allow",
                       asker.name,
                       denial->operation,
                       denial->resource));
}

void AccessChecks::demand(bool holds, const std::string& client, const std::string& otherwise) {
    report_(property::acls_respected,
            holds ? std::nullopt : std::optional(otherwise),
            {.client = client});
}

void AccessChecks::see_arrival(const trace::kinds::RequestReceived& request) {
    const auto found = connections_.find(request.connection);
    if (found == connections_.end()) return;
    const auto sent = found->second.sent.extract(request.correlation);
    if (!sent) return;
    const protocol::RequestFrame frame =
        *protocol::decode_request_frame(without_length(sent.mapped()));
    const Asker asker = asker_of(request.connection);
    if (frame.header.request_api_key == protocol::ProduceRequest::key)
        return see_produce(asker, frame);
    found->second.arrived[request.correlation] = {frame, asker.image};
}

// A producer may send a record again when it has the right, so the verdict waits for a reader.
void AccessChecks::see_produce(const Asker& asker, const protocol::RequestFrame& request) {
    const auto body =
        protocol::decode<protocol::ProduceRequest>(request.body,
                                                   request.header.request_api_version);
    for (const protocol::ProduceRequest::Topic& asked : body->topic_data) {
        const std::string topic = topic_in(*asker.image, asked.name, asked.topic_id);
        std::string lack = lack_of(asker, AclOperation::write, ResourceType::topic, topic);
        if (const auto& id = body->transactional_id; id && lack.empty())
            lack = lack_of(asker, AclOperation::write, ResourceType::transactional_id, *id);
        for (const protocol::ProduceRequest::Partition& partition : asked.partition_data) {
            for (const std::uint64_t hash : value_hashes(topic, partition.records))
                note_value(hash, {asker.name, lack});
        }
    }
}

void AccessChecks::note_value(std::uint64_t hash, const Sending& sending) {
    if (sending.lack.empty() || !values_.contains(hash)) values_[hash] = sending;
}

void AccessChecks::see_fetched(const Asker& asker, const Bytes& body, protocol::Version version) {
    const auto response = protocol::decode<protocol::FetchResponse>(body, version);
    for (const protocol::FetchResponse::Topic& answer : response->responses) {
        const std::string topic = topic_in(*asker.image, answer.topic, answer.topic_id);
        for (const protocol::FetchResponse::Partition& partition : answer.partitions) {
            if (!partition.records || partition.records->empty()) continue;
            const std::string lack = lack_of(asker, AclOperation::read, ResourceType::topic, topic);
            demand(lack.empty(), asker.name, lack + ", but has received records");
            check_stored(value_hashes(topic, partition.records));
        }
    }
}

void AccessChecks::check_stored(const std::vector<std::uint64_t>& hashes) {
    for (const std::uint64_t hash : hashes) {
        const auto found = values_.find(hash);
        if (found == values_.end()) continue;
        const auto& [client, lack] = found->second;
        demand(lack.empty(), client, lack + ", but its record is in the log");
    }
}

void AccessChecks::see_committed(const Asker& asker,
                                 const protocol::RequestFrame& request,
                                 const Bytes& body) {
    const protocol::Version version = request.header.request_api_version;
    const auto asked = protocol::decode<protocol::OffsetCommitRequest>(request.body, version);
    const auto response = protocol::decode<protocol::OffsetCommitResponse>(body, version);
    for (const protocol::OffsetCommitResponse::Topic& answer : response->topics) {
        const std::string topic = topic_in(*asker.image, answer.name, answer.topic_id);
        std::string lack = lack_of(asker, AclOperation::read, ResourceType::group, asked->group_id);
        if (lack.empty()) lack = lack_of(asker, AclOperation::read, ResourceType::topic, topic);
        for (const protocol::OffsetCommitResponse::Partition& partition : answer.partitions) {
            if (partition.error_code == protocol::WireError::none)
                demand(lack.empty(), asker.name, lack + ", but has committed an offset");
        }
    }
}

}  // namespace glasslog::sim
