#pragma once

// Encryption, logins and permissions. Those of TLS and SASL can have the prefix of a listener.

#include "core/config/setting.hpp"

namespace glasslog::settings {

inline constexpr config::Prose security_title = "TLS, SASL and ACLs";

inline constexpr Setting<Text> ssl_keystore_location{
    .key = "ssl.keystore.location",
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "Names the file with the key and the certificate of this node. A listener with TLS needs "
        "it, or ssl.keystore.key."};

inline constexpr Setting<Text> ssl_keystore_password{
    .key = "ssl.keystore.password",
    .type = Type::password,
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about = "Opens the key store of ssl.keystore.location."};

inline constexpr Setting<Text> ssl_key_password{
    .key = "ssl.key.password",
    .type = Type::password,
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about = "Decrypts the key in a JKS or PEM store, if it has a password of its own."};

inline constexpr Setting<Text> ssl_keystore_type{
    .key = "ssl.keystore.type",
    .default_value = "JKS",
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "The key store can be PEM, PKCS12 or JKS. You need not set this, because the format is "
        "recognized by the content."};

inline constexpr Setting<Text> ssl_keystore_key{
    .key = "ssl.keystore.key",
    .type = Type::password,
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about = "Holds the key of this node as PEM text, in place of ssl.keystore.location."};

inline constexpr Setting<Text> ssl_keystore_certificate_chain{
    .key = "ssl.keystore.certificate.chain",
    .type = Type::password,
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about = "Holds the certificates of ssl.keystore.key as PEM text."};

inline constexpr Setting<Text> ssl_truststore_location{
    .key = "ssl.truststore.location",
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "Names the file with the CAs of clients and other nodes. Without it, the certificates of "
        "nodes must come from a CA that the system trusts."};

inline constexpr Setting<Text> ssl_truststore_password{
    .key = "ssl.truststore.password",
    .type = Type::password,
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about = "Opens the trust store of ssl.truststore.location."};

inline constexpr Setting<Text> ssl_truststore_type{
    .key = "ssl.truststore.type",
    .default_value = "JKS",
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "The trust store can be PEM, PKCS12 or JKS. You need not set this, because the format is "
        "recognized by the content."};

inline constexpr Setting<Text> ssl_truststore_certificates{
    .key = "ssl.truststore.certificates",
    .type = Type::password,
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about = "Holds the trusted CAs as PEM text, in place of ssl.truststore.location."};

// Kafka lacks this setting. The name is librdkafka's.
inline constexpr Setting<Text> ssl_crl_location{
    .key = "ssl.crl.location",
    .scope = Scope::file_only,
    .about =
        "Names a PEM file with lists of revoked certificates, which is read whenever the stores "
        "are."};

inline constexpr Setting<Text> ssl_client_auth{
    .key = "ssl.client.auth",
    .default_value = "none",
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "With required, a client must present a certificate. With requested it may, and with none "
        "it is not asked."};

inline constexpr Setting<Text> ssl_enabled_protocols{
    .key = "ssl.enabled.protocols",
    .type = Type::list,
    .default_value = "TLSv1.2,TLSv1.3",
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "Lists the versions of TLS that peers may use. Versions before TLSv1.2 are never used."};

inline constexpr Setting<Text> ssl_cipher_suites{
    .key = "ssl.cipher.suites",
    .type = Type::list,
    .default_value = "",
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "Restricts the cipher suites to these, given by their names in Java. Without it, the "
        "defaults of OpenSSL apply."};

inline constexpr Setting<Text> ssl_principal_mapping_rules{
    .key = "ssl.principal.mapping.rules",
    .default_value = "DEFAULT",
    .effect = Effect::from_file,
    .about =
        "These rules turn the subject of a client's certificate into the user name that ACLs refer "
        "to."};

inline constexpr Setting<bool> ssl_allow_dn_changes{
    .key = "ssl.allow.dn.changes",
    .default_value = false,
    .about =
        "Lets a certificate that is renewed at run time have another subject. The node may then "
        "lose its permissions on other nodes."};

inline constexpr Setting<bool> ssl_allow_san_changes{
    .key = "ssl.allow.san.changes",
    .default_value = false,
    .about =
        "Lets a certificate that is renewed at run time have fewer host names. Clients that use a "
        "dropped name can then no longer connect."};

inline constexpr Setting<Text> ssl_endpoint_identification_algorithm{
    .key = "ssl.endpoint.identification.algorithm",
    .default_value = "https",
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "With https, a node checks that the certificate of another node names its host. If it is "
        "empty, every owner of a trusted certificate can pose as a node, and a warning says so."};

inline constexpr Setting<Text> ssl_engine_factory_class{
    .key = "ssl.engine.factory.class",
    .type = Type::class_name,
    .scope = Scope::per_broker,
    .effect = Effect::none,
    .about =
        "Kafka creates its TLS engines with this class. Glasslog refuses to use TLS if it is set."};

inline constexpr Setting<Text> sasl_enabled_mechanisms{
    .key = "sasl.enabled.mechanisms",
    .type = Type::list,
    .default_value = "",
    .kafka_default = "GSSAPI",
    .scope = Scope::per_broker,
    .effect = Effect::from_file,
    .about =
        "Clients can log in with these mechanisms. Choose among PLAIN, SCRAM-SHA-256, "
        "SCRAM-SHA-512 and OAUTHBEARER."};

inline constexpr Setting<Text> sasl_jaas_config{
    .key = "sasl.jaas.config",
    .type = Type::password,
    .scope = Scope::per_broker,
    .effect = Effect::after_restart,
    .about =
        "Holds the users of PLAIN, and the login of this node. Write it with the prefix "
        "listener.name.NAME.MECHANISM. The default is the section KafkaServer of the JAAS file "
        "that KAFKA_OPTS names."};

inline constexpr Setting<Text> sasl_mechanism_inter_broker_protocol{
    .key = "sasl.mechanism.inter.broker.protocol",
    .default_value = "",
    .kafka_default = "GSSAPI",
    .scope = Scope::per_broker,
    .effect = Effect::from_file,
    .about = "This node logs in at brokers with this mechanism."};

inline constexpr Setting<Text> sasl_mechanism_controller_protocol{
    .key = "sasl.mechanism.controller.protocol",
    .default_value = "",
    .kafka_default = "GSSAPI",
    .about =
        "This node logs in at controllers with this mechanism. It cannot be SCRAM, whose users are "
        "stored by the controllers."};

inline constexpr Setting<Text> security_inter_broker_protocol{
    .key = "security.inter.broker.protocol",
    .default_value = "PLAINTEXT",
    .about =
        "Brokers reach each other at the listener that has the name of this protocol. Set either "
        "this or inter.broker.listener.name."};

inline constexpr Setting<std::int32_t> sasl_server_max_receive_size{
    .key = "sasl.server.max.receive.size",
    .default_value = 16'384,
    .kafka_default = "524288",
    .about =
        "Before its login, a client may send requests of at most this many bytes. Values above "
        "524288 are lowered to that."};

inline constexpr Setting<Text> sasl_server_callback_handler_class{
    .key = "sasl.server.callback.handler.class",
    .type = Type::class_name,
    .about =
        "Chooses one of Kafka's two validators for OAUTHBEARER. With any other class the node does "
        "not start."};

inline constexpr Setting<Text> sasl_oauthbearer_jwks_endpoint_url{
    .key = "sasl.oauthbearer.jwks.endpoint.url",
    .about =
        "The keys that verify signed tokens are read from this file:, http: or https: address."};

inline constexpr Setting<Duration> sasl_oauthbearer_jwks_endpoint_refresh{
    .key = "sasl.oauthbearer.jwks.endpoint.refresh.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(3'600),
    .about =
        "The keys that verify tokens are read again at this interval, so that the issuer can "
        "replace them."};

inline constexpr Setting<Text> sasl_oauthbearer_expected_audience{
    .key = "sasl.oauthbearer.expected.audience",
    .type = Type::list,
    .default_value = "",
    .about = "A token is accepted only if it names one of these audiences."};

inline constexpr Setting<Text> sasl_oauthbearer_expected_issuer{
    .key = "sasl.oauthbearer.expected.issuer",
    .about = "A token is accepted only if it names this issuer."};

inline constexpr Setting<bool> sasl_oauthbearer_allow_unverified_audience{
    .key = "sasl.oauthbearer.allow.unverified.audience",
    .default_value = false,
    .about =
        "Lets you omit the expected audience. Tokens that were issued for other services are then "
        "accepted too."};

inline constexpr Setting<bool> sasl_oauthbearer_allow_unverified_issuer{
    .key = "sasl.oauthbearer.allow.unverified.issuer",
    .default_value = false,
    .about = "Lets you omit the expected issuer. Any token with a valid signature can then pass."};

inline constexpr Setting<Text> sasl_oauthbearer_sub_claim_name{
    .key = "sasl.oauthbearer.sub.claim.name",
    .default_value = "sub",
    .about = "This claim of a token holds the user name."};

inline constexpr Setting<std::int32_t> sasl_oauthbearer_clock_skew_seconds{
    .key = "sasl.oauthbearer.clock.skew.seconds",
    .default_value = 30,
    .about =
        "The times in a token may be off by this much, because the clocks of issuer and broker "
        "differ."};

inline constexpr Setting<Text> sasl_oauthbearer_token_endpoint_url{
    .key = "sasl.oauthbearer.token.endpoint.url",
    .about = "This node reads the token for its own logins from this file: address."};

inline constexpr Setting<Duration> connections_max_reauth{
    .key = "connections.max.reauth.ms",
    .type = Type::int64,
    .default_value = Duration::seconds(0),
    .effect = Effect::from_file,
    .about =
        "A client must log in again within this time, or its connection is closed. With 0, it "
        "never has to."};

inline constexpr Setting<Duration> connection_failed_authentication_delay{
    .key = "connection.failed.authentication.delay.ms",
    .default_value = Duration::milliseconds(100),
    .about =
        "The response to a failed login is delayed by this time, which slows down the guessing of "
        "passwords."};

inline constexpr Setting<Text> delegation_token_secret_key{
    .key = "delegation.token.secret.key",
    .type = Type::password,
    .about =
        "Enables delegation tokens. All nodes need the same key, or they reject each other's "
        "tokens."};

inline constexpr Setting<std::int64_t> delegation_token_expiry_time_ms{
    .key = "delegation.token.expiry.time.ms",
    .default_value = 86'400'000,
    .about = "A delegation token expires unless it is renewed within this time."};

inline constexpr Setting<std::int64_t> delegation_token_max_lifetime_ms{
    .key = "delegation.token.max.lifetime.ms",
    .default_value = 604'800'000,
    .about = "A delegation token cannot be renewed beyond this time after its creation."};

inline constexpr Setting<Text> authorizer_class_name{
    .key = "authorizer.class.name",
    .default_value = "",
    .about =
        "Set it to org.apache.kafka.metadata.authorizer.StandardAuthorizer to enforce ACLs, or "
        "in ZooKeeper mode to kafka.security.authorizer.AclAuthorizer. Without it, every client "
        "may do everything, and the node stops if the cluster has ACLs, unless the value is "
        "written empty."};

inline constexpr Setting<Text> super_users{
    .key = "super.users",
    .scope = Scope::file_only,
    .about =
        "These users may do everything, whatever the ACLs say. Write each as User:NAME, with "
        "semicolons between them."};

inline constexpr Setting<bool> allow_everyone_if_no_acl_found{
    .key = "allow.everyone.if.no.acl.found",
    .default_value = false,
    .scope = Scope::file_only,
    .about =
        "Opens a resource that has no ACL to all users. Otherwise only super users can use it."};

inline constexpr Setting<Text> glasslog_anonymous_listeners{
    .key = "glasslog.anonymous.listeners",
    .scope = Scope::file_only,
    .about =
        "Other machines may use these listeners without a login, even if the node runs with "
        "--require-logins."};

}  // namespace glasslog::settings
