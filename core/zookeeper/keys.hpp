#pragma once

// The catalogue of the keys of zoo.cfg. A key whose value is read is a constant here, in the form
// of the broker's settings (core/config/setting.hpp), and has a place in a section of keys.cpp.
// The other keys are declared in those sections alone. Parsing, defaults, warnings, refusals, the
// help of `glasslog zookeeper` and the reference follow from the declarations.
//
// A key that ends in a dot stands for all that begin with it. Source: the ZooKeeper Administrator's
// Guide, "Configuration Parameters".

#include "core/config/setting.hpp"
#include "core/zookeeper/wire/codec.hpp"

#include <cstdint>
#include <span>
#include <string>
#include <string_view>

namespace glasslog::zookeeper {

// Limits a key that asks for a protection. With another value, a server refuses to start, because
// its operator would rely on a protection that does not exist.
struct KeyRestriction {
    std::string_view values;     // in lower case, separated by spaces; empty if all are accepted
    config::Prose lacking = "";  // completes "… is not supported"
};

// A declaration without its C++ type.
struct Key {
    std::string_view name;
    config::Type type = config::Type::string;
    std::int64_t default_number = 0;  // for numbers, milliseconds and flags
    const char* default_text = nullptr;
    config::Prose default_note = "";
    config::Bounds bounds = {};
    KeyRestriction restriction = {};
    config::Prose about = "";

    bool is_prefix() const { return name.ends_with('.'); }

    // Returns the default as it would be written in zoo.cfg, or "" if no fixed value applies.
    std::string written_default() const;
};

struct KeySection {
    config::Prose title;
    std::span<const Key> keys;
};

// Returns the keys that have an effect, by subject.
std::span<const KeySection> key_sections();

// Returns the keys that can only ask for something that Glasslog lacks.
std::span<const Key> restricted_keys();

// Returns the keys that are accepted without effect.
std::span<const Key> ignored_keys();

// Returns the declaration of this name, or else of its longest prefix. Null for an unknown key.
const Key* find_key(std::string_view name);

namespace keys {

using settings::between;
using settings::Setting;
using settings::Text;

// The default limits of a session's timeout, in ticks.
inline constexpr int session_ticks_min = 2;
inline constexpr int session_ticks_max = 20;

// --- Server

inline constexpr Setting<Text> data_dir{.key = "dataDir",
                                        .about =
                                            "This required folder holds the file myid, and the "
                                            "subfolder glasslog with the log and the snapshots."};

inline constexpr Setting<std::int32_t> client_port{
    .key = "clientPort",
    .default_value = -1,
    .default_note = "none",
    .bounds = between(0, UINT16_MAX),
    .about =
        "Clients connect to this port without TLS. A server needs it, or secureClientPort, or a "
        "client port in its line server.N."};

inline constexpr Setting<Text> client_port_address{
    .key = "clientPortAddress",
    .default_value = "0.0.0.0",
    .about =
        "The clientPort is opened on this address. Outside containers, a new standalone server "
        "uses 127.0.0.1 unless this is set."};

inline constexpr Setting<Duration> tick_time{
    .key = "tickTime",
    .default_value = Duration::seconds(3),
    .bounds = between(10, INT32_MAX / session_ticks_max),
    .about = "The unit of the timeouts, in milliseconds. Sessions expire at multiples of it."};

inline constexpr Setting<Duration> min_session_timeout{
    .key = "minSessionTimeout",
    .default_note = "2 ticks",
    .bounds = between(10, INT32_MAX),
    .about = "A client that asks for a shorter session timeout gets this many milliseconds."};

inline constexpr Setting<Duration> max_session_timeout{
    .key = "maxSessionTimeout",
    .default_note = "20 ticks",
    .bounds = between(10, INT32_MAX),
    .about = "A client that asks for a longer session timeout gets this many milliseconds."};

inline constexpr Setting<Duration> container_check_interval{
    .key = "znode.container.checkIntervalMs",
    .default_value = Duration::seconds(60),
    .bounds = between(10, INT32_MAX),
    .about =
        "The leader deletes emptied containers and znodes whose TTL has passed at this interval."};

inline constexpr Setting<bool> extended_types_enabled{
    .key = "extendedTypesEnabled", .about = "Clients can create znodes with a TTL."};

inline constexpr Setting<Text> four_letter_words{
    .key = "4lw.commands.whitelist",
    .about =
        "The server answers these four-letter words, separated by commas, or all for `*`. It "
        "always answers srvr."};

inline constexpr Setting<std::int32_t> snap_count{
    .key = "snapCount",
    .default_value = 100'000,
    .bounds = between(2, INT32_MAX),
    .about = "A snapshot is taken after this many records in the log."};

inline constexpr Setting<std::int32_t> snap_size_limit{
    .key = "snapSizeLimitInKb",
    .default_value = 64 << 10,
    .bounds = between(0, INT32_MAX),
    .about =
        "A snapshot is also taken after this many KiB of records, or the size of the tree if that "
        "is more. 0 means the default."};

// --- Ensemble

inline constexpr Setting<Text> server{
    .key = "server.",
    .about =
        "The key server.N gives the address of server N as `HOST:2888:3888[:observer][;2181]`. "
        "Without such lines, the server is standalone."};

inline constexpr Setting<Text> dynamic_config_file{
    .key = "dynamicConfigFile",
    .about =
        "More keys, usually the lines server.N, are read from this file. It is never rewritten."};

inline constexpr Setting<bool> reconfig_enabled{
    .key = "reconfigEnabled",
    .about =
        "The request reconfig can add and remove servers. The log then holds the list of voters, "
        "and the lines server.N give only its initial value."};

inline constexpr Setting<std::int32_t> sync_limit{
    .key = "syncLimit",
    .default_value = 5,
    .bounds = between(1, 10'000),
    .about =
        "A follower gives up a silent leader after this many ticks, but after 0.2 seconds at the "
        "earliest and 2 seconds at the latest."};

inline constexpr Setting<std::int32_t> init_limit{
    .key = "initLimit",
    .default_value = 10,
    .bounds = between(1, 1'000'000),
    .about =
        "This number is only printed, by the four-letter word conf. A follower may take any time "
        "to catch up."};

inline constexpr Setting<bool> quorum_listen_on_all_ips{
    .key = "quorumListenOnAllIPs",
    .about =
        "The port for the other servers is opened on all addresses, instead of the one in "
        "server.N."};

inline constexpr Setting<bool> read_only_mode_enabled{
    .key = "readonlymode.enabled",
    .about =
        "A server without a majority serves reads, which may be outdated, to clients that accept "
        "this."};

// --- Limits

inline constexpr Setting<std::int32_t> max_client_connections{
    .key = "maxClientCnxns",
    .default_value = 60,
    .bounds = between(0, INT32_MAX),
    .about =
        "One address may have this many connections to the server. With 0, there is no limit."};

inline constexpr Setting<std::int32_t> max_connections{
    .key = "maxCnxns",
    .default_value = 10'000,
    .bounds = between(0, INT32_MAX),
    .about =
        "The server accepts this many connections, or fewer if it lacks file descriptors. 0 means "
        "the default."};

inline constexpr Setting<std::int32_t> global_outstanding_limit{
    .key = "globalOutstandingLimit",
    .default_value = 1'000,
    .bounds = between(1, 1'000'000),
    .about =
        "While this many writes of the server's clients are unanswered, further ones wait, except "
        "for one small write of each connection."};

inline constexpr Setting<std::int32_t> jute_max_buffer{
    .key = "jute.maxbuffer",
    .default_value = frame_bytes_usual,
    .bounds = between(1024, INT32_MAX),
    .about =
        "A request with more bytes closes its connection. Values above 32 MiB are lowered to "
        "that."};

inline constexpr Setting<std::int32_t> max_tree_bytes{
    .key = "maxTreeBytes",
    .default_value = 512 << 20,
    .bounds = between(1 << 20, 900 << 20),
    .about =
        "A write fails if the znodes would need more memory than this. Apache ZooKeeper does not "
        "have this key."};

inline constexpr Setting<bool> enforce_quota{
    .key = "enforceQuota", .about = "A write fails if it would exceed the hard limit of a quota."};

// --- Authentication

inline constexpr Setting<bool> skip_acl{.key = "skipACL",
                                        .about = "The clients of this server pass every ACL."};

inline constexpr Setting<Text> super_digest{
    .key = "DigestAuthenticationProvider.superDigest",
    .about = "A client with this digest identity, such as `super:HASH`, passes every ACL."};

inline constexpr Setting<Text> super_user{.key = "superUser",
                                          .about = "This SASL user passes every ACL."};

inline constexpr Setting<Text> jaas_file{
    .key = "java.security.auth.login.config",
    .about = "This JAAS file lists the SASL users and their passwords."};

inline constexpr Setting<Text> jaas_section{
    .key = "sasl.serverconfig",
    .default_value = "Server",
    .about = "The users are in this section of the JAAS file."};

inline constexpr Setting<bool> session_requires_sasl{
    .key = "sessionRequireClientSASLAuth",
    .about = "A client that sends a request before it has logged in with SASL is disconnected."};

inline constexpr Setting<Text> require_client_auth_scheme{
    .key = "requireClientAuthScheme", .about = "Clients must log in with this scheme."};

inline constexpr Setting<Text> enforce_auth_enabled{
    .key = "enforce.auth.enabled",
    .default_value = "false",
    .about = "Clients must log in with the scheme in enforce.auth.schemes."};

inline constexpr Setting<Text> enforce_auth_schemes{
    .key = "enforce.auth.schemes",
    .about = "This is the scheme that enforce.auth.enabled demands."};

// --- TLS

inline constexpr Setting<std::int32_t> secure_client_port{
    .key = "secureClientPort",
    .default_value = -1,
    .default_note = "none",
    .bounds = between(0, UINT16_MAX),
    .about = "Clients connect to this port with TLS."};

inline constexpr Setting<Text> secure_client_port_address{
    .key = "secureClientPortAddress",
    .default_value = client_port_address.default_value,
    .about =
        "The secureClientPort is opened on this address. Its default is chosen like that of "
        "clientPortAddress."};

inline constexpr Setting<Text> key_store_location{
    .key = "ssl.keyStore.location",
    .about = "This PEM, PKCS12 or JKS file has the server's key and certificate."};

inline constexpr Setting<Text> key_store_password{.key = "ssl.keyStore.password",
                                                  .about = "This password opens the key store."};

inline constexpr Setting<Text> key_store_password_path{
    .key = "ssl.keyStore.passwordPath",
    .about = "The password of the store is read from this file instead."};

inline constexpr Setting<Text> trust_store_location{
    .key = "ssl.trustStore.location",
    .about =
        "The certificates of clients are verified with those in this PEM, PKCS12 or JKS file."};

inline constexpr Setting<Text> trust_store_password{
    .key = "ssl.trustStore.password", .about = "This password opens the trust store."};

inline constexpr Setting<Text> trust_store_password_path{
    .key = "ssl.trustStore.passwordPath",
    .about = "The password of the store is read from this file instead."};

inline constexpr Setting<Text> ssl_client_auth{
    .key = "ssl.clientAuth",
    .default_value = "need",
    .about =
        "With need, a client must show a trusted certificate. With want, it may, and with none, it "
        "is not asked."};

inline constexpr Setting<Text> ssl_enabled_protocols{
    .key = "ssl.enabledProtocols",
    .about = "Only these versions of TLS are accepted, separated by commas."};

inline constexpr Setting<Text> ssl_protocol{
    .key = "ssl.protocol",
    .about = "With TLSv1.3, only that version is accepted, unless ssl.enabledProtocols is set."};

inline constexpr Setting<Text> ssl_cipher_suites{
    .key = "ssl.ciphersuites",
    .about = "Only these cipher suites are accepted, separated by commas."};

// --- Keys that are read only to warn of them, or to refuse them

inline constexpr Setting<Text> data_log_dir{
    .key = "dataLogDir",
    .about = "The log is always in dataDir, with the snapshots. A server warns of this key."};

inline constexpr Setting<Text> force_sync{
    .key = "forceSync",
    .about = "Every write is synced before its reply. A server warns of the value no."};

inline constexpr Setting<Text> group{
    .key = "group.", .about = "Puts servers into a group of a hierarchical quorum."};

inline constexpr Setting<Text> weight{
    .key = "weight.", .about = "Gives a server's vote a weight in a hierarchical quorum."};

}  // namespace keys
}  // namespace glasslog::zookeeper
