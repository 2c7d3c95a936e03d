#include "cli/admin/zk/kafka_znodes.hpp"

#include "core/client/admin/access.hpp"
#include "core/metadata/access/scram.hpp"
#include "core/zookeeper_mode/config_znodes.hpp"
#include "core/zookeeper_mode/znode_protection.hpp"
#include "core/zookeeper_mode/znodes.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli::zk {
namespace {

namespace kafka = zookeeper::kafka;

protocol::UserScramCredentialRecord credential_record(const client::SaltedPassword& password) {
    protocol::UserScramCredentialRecord record;
    record.name = password.name;
    record.mechanism = password.mechanism;
    record.salt = password.salt;
    record.iterations = password.iterations;
    metadata::derive_scram_keys(password.salted_password.view(), record);
    return record;
}

// A new znode gets the ACL of its folder, because the brokers can have another user than ours.
Result<zookeeper::Reply> create_like_parent(Session& session, zookeeper::Request creation) {
    const std::string parent = creation.path.substr(0, creation.path.rfind('/'));
    creation.acl = TRY(session.call({.op = zookeeper::OpCode::get_acl, .path = parent})).acl;
    return session.call(creation);
}

}  // namespace

Result<std::string> find_brokers(Session& session) {
    const auto listed = TRY(session.call_all({zookeeper::get_children(kafka::paths::brokers)}));
    std::vector<zookeeper::Request> reads;
    for (const std::string& id : listed.front().names)
        reads.push_back(zookeeper::get_data(fmt::format("{}/{}", kafka::paths::brokers, id)));
    std::vector<std::string> addresses;
    for (const zookeeper::Reply& znode : TRY(session.call_all(std::move(reads)))) {
        const auto broker = kafka::parse_broker(no_node, znode);
        if (!broker || broker->endpoints.empty()) continue;
        const auto& best =
            *std::ranges::min_element(broker->endpoints,
                                      {},
                                      &metadata::ListenerEndpoint::security_protocol);
        addresses.push_back(runtime::Endpoint{best.host, best.port}.text());
    }
    return fmt::format("{}", fmt::join(addresses, ","));
}

// The znode also has the user's quotas, so the write names the version that was read.
Result<void> store_credential(Session& session,
                              const runtime::Credentials& user,
                              std::int32_t iterations) {
    const auto password = client::salt_password(user, iterations, session.random());
    const kafka::ConfigEdit edit = kafka::edit_of(credential_record(password), {}).value();
    const std::string path = kafka::config_path(edit.entity);
    std::vector<zookeeper::Request> requests;
    for (const char* folder : {"/config", "/config/users", kafka::paths::config_changes}) {
        requests.push_back(zookeeper::create(folder, std::nullopt));
        if (session.has_login()) requests.back().acl = kafka::protecting_acl(folder);
    }
    requests.push_back(zookeeper::get_data(path));
    const std::vector<zookeeper::Reply> replies = TRY(session.call_all(std::move(requests)));
    const zookeeper::Reply& stored = replies.back();
    metadata::ConfigValues values = kafka::parse_config(stored.data);
    values.insert_or_assign(edit.key, *edit.value);
    const std::string text = kafka::config_text(values);
    TRY(stored.error == zookeeper::Error::ok
            ? session.call(zookeeper::set_data(path, text, stored.stat.version))
            : create_like_parent(session, zookeeper::create(path, text)));
    TRY(create_like_parent(session, kafka::change_notification(edit.entity)));
    return {};
}

}  // namespace glasslog::cli::zk
