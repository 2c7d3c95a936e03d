#pragma once

// The commands of `glasslog zk`. Each checks its flags, connects, and prints its result.

#include "cli/admin/zk/session.hpp"

namespace glasslog::cli::zk {

struct Flags {
    ConnectionFlags connection;
    std::string path = "/";
    std::optional<std::string> data;
    std::optional<std::string> file;  // "-": standard input
    std::vector<std::string> acl;     // "digest:alice:HASH:cdrwa"
    std::int32_t version = zookeeper::any_version;
    std::optional<std::int64_t> ttl_ms;
    std::optional<std::int64_t> event_count;
    bool is_json = false;
    bool is_kafka_format = false;
    bool is_raw = false;
    bool is_recursive = false;
    bool is_ephemeral = false;
    bool is_sequential = false;
    bool is_container = false;
    bool with_parents = false;
};

Result<void> run_ls(Session& session, const Flags& flags);
Result<void> run_get(Session& session, const Flags& flags);
Result<void> run_stat(Session& session, const Flags& flags);
Result<void> run_set(Session& session, const Flags& flags);
Result<void> run_create(Session& session, const Flags& flags);
Result<void> run_delete(Session& session, const Flags& flags);
Result<void> run_watch(Session& session, const Flags& flags);

}  // namespace glasslog::cli::zk
