#pragma once

// How a client or a node connects to a listener: with TLS or without, and as whom.

#include "core/os/security/tls_transport.hpp"
#include "core/os/settings/sasl_settings.hpp"

namespace glasslog::os {

struct Dialing {
    std::shared_ptr<const RenewableTls> tls;  // null: plain text
    CredentialSource credentials;
};

// Returns how a client with these settings connects. `where` names their source in errors.
Expected<Dialing, InputError> dialing_of(broker::Properties settings, const std::string& where);

// For both, `path` is a file like that of --command-config of Kafka's tools.
Expected<broker::Properties, InputError> read_client_file(const std::string& path);
Expected<Dialing, InputError> read_client_settings(const std::string& path);

// True if dialing_of() has taken the setting into account.
bool is_used_by(const Dialing& dialing, std::string_view key);

// Returns "acks, group.id have no effect". It never repeats a line that may be part of a secret.
std::string no_effect_text(const std::vector<std::string>& keys);

// The transport of one reactor. Only its outgoing connections use TLS; it listens without.
class DialingTransport final : public runtime::Transport {
public:
    DialingTransport(const runtime::Runtime& plain, const Dialing& dialing);

    Expected<std::unique_ptr<runtime::Listener>, IoError> listen(
        const runtime::ListenerConfig& config) override {
        return plain_.listen(config);
    }

    void connect(const runtime::Endpoint& endpoint, ConnectDone done) override {
        (tls_ ? *tls_ : plain_).connect(endpoint, std::move(done));
    }

    std::optional<runtime::Credentials> credentials() const override {
        return credentials_ ? std::optional(credentials_()) : std::nullopt;
    }

private:
    runtime::Transport& plain_;
    std::optional<TlsTransport> tls_;
    CredentialSource credentials_;
};

}  // namespace glasslog::os
