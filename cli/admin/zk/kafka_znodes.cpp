#include "cli/admin/zk/kafka_znodes.hpp"

#include "core/client/admin/access.hpp"
#include "core/metadata/access/scram.hpp"
#include "core/zookeeper_mode/config_znodes.hpp"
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
    const std::vector<zookeeper::Reply> replies =
        TRY(session.call_all({zookeeper::create("/config", std::nullopt),
                              zookeeper::create("/config/users", std::nullopt),
                              zookeeper::create(kafka::paths::config_changes, std::nullopt),
                              zookeeper::get_data(path)}));
    const zookeeper::Reply& stored = replies.back();
    metadata::ConfigValues values = kafka::parse_config(stored.data);
    values.insert_or_assign(edit.key, *edit.value);
    const std::string text = kafka::config_text(values);
    TRY(session.call(stored.error == zookeeper::Error::ok
                         ? zookeeper::set_data(path, text, stored.stat.version)
                         : zookeeper::create(path, text)));
    TRY(session.call(kafka::change_notification(edit.entity)));
    return {};
}

}  // namespace glasslog::cli::zk
