#pragma once

// Reads Kafka's settings sasl.*, for a listener and for a client. `where` names the file in errors.

#include "core/broker/config/config.hpp"

#include <functional>

namespace glasslog::os {

// An empty function means that the client does not log in.
using CredentialSource = std::function<runtime::Credentials()>;

// file: from broker::listener_settings(). With signed tokens it reads their keys, which blocks.
Expected<broker::ListenerSecurity, InputError> read_sasl_listener(broker::Properties file,
                                                                  const std::string& where);

// settings: with sasl.mechanism and sasl.jaas.config. librdkafka's sasl.username and sasl.password
// can replace the latter. A bearer token is read from its file for each login.
Expected<CredentialSource, InputError> read_credentials(broker::Properties file,
                                                        const std::string& where);

// True if OAUTHBEARER takes tokens that anybody can write.
bool accepts_unsigned_tokens(const broker::Properties& file);

}  // namespace glasslog::os
