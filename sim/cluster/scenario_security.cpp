#include "sim/cluster/scenario_security.hpp"

#include "core/base/random.hpp"
#include "core/base/security/sha2.hpp"
#include "core/metadata/access/acls.hpp"
#include "core/metadata/access/scram.hpp"
#include "sim/workloads/attackers.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::string_view cluster_subject_end = ",O=cluster";

// Extracts the user from a subject such as "CN=alice" or "CN=b1,O=cluster".
std::optional<std::string> user_in_subject(const std::string& subject) {
    return subject.ends_with(cluster_subject_end) ? cluster_user : subject.substr(3);
}

bool is_port_of_kafka(std::uint16_t port) {
    return port == broker_port || port == controller_port || port == plaintext_port ||
           port == replication_port;
}

}  // namespace

void ScenarioSecurity::configure(broker::Config& config) const {
    if (!spec_.is_given) return;
    broker::ListenerSecurity listener{.mechanisms = {"PLAIN", "SCRAM-SHA-256"},
                                      .session_max = spec_.session_max,
                                      .user_of_subject = user_in_subject};
    listener.passwords.emplace(cluster_user, password_of(cluster_user));
    for (const auto& [user, password] : spec_.passwords)
        listener.passwords.emplace(user, password);
    config.security.listeners[security_protocol(spec_)] = listener;
    config.security.listeners["CONTROLLER"] = listener;
}

const std::vector<metadata::Record>& ScenarioSecurity::bootstrap_records() {
    if (!records_.empty()) return records_;
    for (const auto& [user, password] : spec_.passwords) {
        if (!spec_.has_sasl) break;
        protocol::UserScramCredentialRecord record;
        record.name = user;
        record.mechanism = 1;
        record.salt = Bytes::copy_of(as_bytes(user));
        record.iterations = metadata::scram_iterations_min;
        const Digest salted = pbkdf2(Sha2::sha256, {as_bytes(password), record.salt.view()});
        metadata::derive_scram_keys(salted, record);
        records_.emplace_back(std::move(record));
    }
    for (const protocol::Acl& acl : spec_.acls)
        records_.emplace_back(metadata::record_of(acl));
    return records_;
}

const LoadSpec* ScenarioSecurity::find_load(const std::string& name) const {
    const auto found = std::ranges::find(loads_, name, &LoadSpec::client);
    return found == loads_.end() ? nullptr : &*found;
}

std::string ScenarioSecurity::password_of(const std::string& user) const {
    return user == cluster_user ? "cluster-secret" : spec_.passwords.at(user);
}

// Returns the login with its password. Controllers could not check SCRAM before they have a quorum.
std::optional<LoginSpec> ScenarioSecurity::login_of(const std::string& name) const {
    if (spec_.plaintext.contains(name)) return std::nullopt;
    auto given = spec_.logins.find(name);
    if (given == spec_.logins.end() && is_load(name)) given = spec_.logins.find(other_loads_word);
    if (given == spec_.logins.end() && is_load(name)) return std::nullopt;
    LoginSpec login = given == spec_.logins.end() ? LoginSpec{cluster_user} : given->second;
    if (login.user == cluster_user) login.is_plain = true;
    if (login.password.empty()) login.password = password_of(login.user);
    return login;
}

std::string ScenarioSecurity::principal_of(const std::string& name) const {
    const std::optional<LoginSpec> login = login_of(name);
    if (!login) return spec_.has_sasl && !spec_.plaintext.contains(name) ? "" : "User:ANONYMOUS";
    return login->password == password_of(login->user) ? "User:" + login->user : "";
}

Certificate ScenarioSecurity::certificate_of(const std::string& name) const {
    const std::optional<LoginSpec> login = login_of(name);
    if (!login) return {};
    Certificate certificate{"CN=" + login->user};
    if (login->user == cluster_user)
        certificate.subject = fmt::format("CN={}{}", name, cluster_subject_end);
    for (const Attack& one : attacks_) {
        if (one.is(FaultSort::certificate_expired) && world_.name_of(one.node) == name)
            certificate.ends_at_ms = std::min(certificate.ends_at_ms, one.since_ms - 1);
    }
    return certificate;
}

runtime::Runtime ScenarioSecurity::secured(const std::string& name,
                                           const runtime::Runtime& runtime) {
    if (!spec_.is_given) return runtime;
    std::optional<runtime::Credentials> credentials;
    if (const auto login = login_of(name); login && spec_.has_sasl)
        credentials = {login->is_plain ? "PLAIN" : "SCRAM-SHA-256",
                       login->user,
                       Secret(login->password)};
    return layered(name, runtime, std::move(credentials));
}

// In ZooKeeper mode, brokers do not log in to each other.
runtime::Runtime ScenarioSecurity::secured_server(const std::string& name,
                                                  const runtime::Runtime& runtime) {
    const bool is_anonymous = spec_.is_given && scenario_.is_zookeeper_mode;
    return is_anonymous ? layered(name, runtime, std::nullopt) : secured(name, runtime);
}

runtime::Runtime ScenarioSecurity::layered(const std::string& name,
                                           const runtime::Runtime& runtime,
                                           std::optional<runtime::Credentials> credentials) {
    const auto layers = [this, name, runtime](ConnectionPtr inner) {
        return wrap(name, runtime, std::move(inner));
    };
    return runtime.with(
        transports_.emplace_back(runtime.transport, layers, std::move(credentials)));
}

// From the network up: the attackers, TLS, the observer. With SASL, only listeners have
// certificates. The connections to ZooKeeper, to a registry and to a resource have no layers.
ConnectionPtr ScenarioSecurity::wrap(const std::string& name,
                                     const runtime::Runtime& runtime,
                                     ConnectionPtr inner) {
    const auto id = static_cast<std::int64_t>(inner->id());
    const std::string listener = inner->listener();
    const std::uint16_t port = inner->peer().port;
    if (listener.empty() ? !is_port_of_kafka(port) : is_load(name)) return inner;
    const bool is_replication =
        listener.empty() ? port == replication_port : listener == replication_listener;
    inner = std::make_unique<LayeredConnection>(
        std::move(inner),
        [this, id, &trace = runtime.trace](Bytes& message, const runtime::MessageTag&) {
            attack(trace, id, message);
        });
    if (spec_.has_tls && !is_replication && listener != "PLAINTEXT" &&
        !spec_.plaintext.contains(name)) {
        const bool has_none = listener.empty() && spec_.has_sasl;
        inner =
            with_tls(std::move(inner), runtime, has_none ? Certificate() : certificate_of(name));
    }
    return std::make_unique<LayeredConnection>(
        std::move(inner),
        [this, id, listener, at = runtime.reactor](Bytes& bytes, const runtime::MessageTag& tag) {
            if (on_message_) on_message_({id, at, listener, tag, bytes});
        });
}

// --- faults -------------------------------------------------------------------------------------

bool ScenarioSecurity::is_attacked(FaultSort attacker, std::int64_t connection) const {
    const Ends& link = ends(connection);
    const auto has = [&link](NodeId node) { return node == link.client || node == link.server; };
    return std::ranges::any_of(attacks_, [&](const Attack& one) {
        return one.is(attacker) && has(one.node) && (one.other == no_node || has(one.other));
    });
}

// Changed records of the metadata log or of internal topics would only make a server stop.
void ScenarioSecurity::attack(runtime::Trace& trace, std::int64_t connection, Bytes& message) {
    const auto report = [&](auto events) {
        for (auto& event : events) {
            event.connection = connection;
            trace::emit(trace, event);
        }
    };
    if (is_attacked(FaultSort::eavesdropper, connection)) report(overhear(message));
    if (!is_attacked(FaultSort::meddler, connection)) return;
    if (have_servers_tls() || is_load(world_.name_of(ends(connection).client)))
        report(meddle(message));
}

FaultId ScenarioSecurity::inject(const FaultKind& kind, const std::vector<NodeId>& nodes) {
    const std::vector<FaultArgument> arguments(nodes.begin(), nodes.end());
    const trace::kinds::FaultInjected event = fault_event(kind, arguments, world_.node_names());
    world_.emit(no_node, event);
    for (Attack& one : attacks_) {
        const bool has_expired =
            one.is(FaultSort::certificate_expired) && one.node == nodes.front();
        if (has_expired && kind.sort == FaultSort::certificate_renewed) one.is_over = true;
    }
    const WallTime wall = WorldConfig().wall_start + (world_.now() - Instant());
    attacks_.push_back({event, nodes.front(), nodes.back(), wall.milliseconds()});
    return FaultId(static_cast<std::int32_t>(attacks_.size()) - 1);
}

void ScenarioSecurity::heal(FaultId id) {
    Attack& one = attacks_[static_cast<std::size_t>(id.value())];
    if (!std::exchange(one.is_over, true)) world_.emit(no_node, healing_event(one.event));
}

void ScenarioSecurity::heal_all() {
    for (Attack& one : attacks_)
        one.is_over = true;
}

std::vector<Cut> ScenarioSecurity::meddled_links() const {
    std::vector<Cut> links;
    for (const Attack& one : attacks_) {
        if (have_servers_tls() && one.is(FaultSort::meddler))
            links.push_back({one.node, one.other});
    }
    return links;
}

// The names are those that the node uses, prefixes of them, and others that almost match.
AclStep ScenarioSecurity::random_acl_change(NodeId node) {
    using enum protocol::AclOperation;
    const auto draw = [&](std::size_t count) { return below(world_.draw(node, "acl", ""), count); };
    const std::string& name = world_.name_of(node);
    const std::string principal = principal_of(name);
    std::vector<protocol::Acl> own = spec_.acls;
    std::erase_if(own, [&](const protocol::Acl& acl) {
        return acl.principal != principal && acl.principal != "User:*";
    });
    if (!own.empty() && draw(3) == 0) return {own[draw(own.size())], false};
    protocol::Acl acl;
    acl.permission = draw(2) == 0 ? protocol::Permission::allow : protocol::Permission::deny;
    acl.principal = principal.empty() || draw(4) == 0 ? "User:*" : principal;
    acl.operation = std::array{all, read, read, write, write, describe}[draw(6)];
    const LoadSpec* const load = find_load(name);
    acl.resource = load == nullptr || load->topic.empty() ? name : load->topic;
    const auto* const member = load == nullptr ? nullptr : std::get_if<MemberLoad>(&load->work);
    if (member != nullptr && draw(2) == 0) {
        acl.type = protocol::ResourceType::group;
        acl.resource = member->group;
    }
    if (draw(2) == 0) acl.pattern = protocol::PatternType::prefixed;
    if (draw(2) == 0) acl.resource.resize(1 + draw(acl.resource.size()));
    if (draw(6) == 0) acl.resource += 'x';
    if (acl.pattern == protocol::PatternType::literal && draw(4) == 0) acl.resource = "*";
    return {acl, std::ranges::count(spec_.acls, acl) == 0};
}

}  // namespace glasslog::sim
