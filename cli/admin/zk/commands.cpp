#include "cli/admin/zk/commands.hpp"

#include "cli/common/json.hpp"
#include "cli/common/messages.hpp"
#include "core/os/process.hpp"

#include <fmt/chrono.h>
#include <fmt/format.h>

#include <algorithm>
#include <cstdio>

namespace glasslog::cli::zk {
namespace {

using zookeeper::CreateMode;
using zookeeper::Error;
using zookeeper::OpCode;
using zookeeper::Reply;
using zookeeper::Request;

// The letter of bit i of Acl::permissions.
constexpr std::string_view permission_letters = "rwcda";

// Far above the limit of a server, which can be raised.
constexpr std::size_t data_bytes_max = 64U << 20;

// --- input --------------------------------------------------------------------------------------

Result<std::string> read_to_end(int descriptor) {
    std::string data;
    while (data.size() <= data_bytes_max) {
        const auto more = os::read_some(descriptor, 1U << 16);
        if (!more) return Unexpected{unusable_input(unreadable(more.error(), "the data"))};
        if (more->empty()) return data;
        data += as_text(more->view());
    }
    return Unexpected{unusable_input({"standard input", "too long", "at most 64 MiB", {}})};
}

Result<std::string> data_of(const Flags& flags) {
    if (!flags.file) return flags.data.value_or("");
    if (flags.file == "-") return read_to_end(fileno(stdin));
    const auto bytes = os::read_file(*flags.file, data_bytes_max);
    if (!bytes)
        return Unexpected{unusable_input(unreadable(bytes.error(), "a file with the data"))};
    return std::string(as_text(bytes->view()));
}

// The id can contain colons.
Result<zookeeper::Acl> parse_acl(const std::string& text) {
    const std::size_t first = text.find(':');
    const std::size_t last = text.rfind(':');
    if (first == last || text.find_first_not_of(permission_letters, last + 1) != text.npos) {
        return Unexpected{unusable_input({"--acl",
                                          fmt::format("'{}' is not an ACL entry", text),
                                          "SCHEME:ID:PERMISSIONS, with letters of cdrwa",
                                          "for example world:anyone:r"})};
    }
    zookeeper::Acl acl{
        .identity = {text.substr(0, first), text.substr(first + 1, last - first - 1)}};
    for (const char letter : text.substr(last + 1))
        acl.permissions |= 1 << permission_letters.find(letter);
    return acl;
}

CreateMode mode_of(const Flags& flags) {
    if (flags.is_container) return CreateMode::container;
    if (flags.ttl_ms) {
        return flags.is_sequential ? CreateMode::persistent_sequential_with_ttl
                                   : CreateMode::persistent_with_ttl;
    }
    if (flags.is_ephemeral)
        return flags.is_sequential ? CreateMode::ephemeral_sequential : CreateMode::ephemeral;
    return flags.is_sequential ? CreateMode::persistent_sequential : CreateMode::persistent;
}

Result<Request> creation_of(const Flags& flags) {
    Request request = zookeeper::create(flags.path, TRY(data_of(flags)), mode_of(flags));
    request.op = flags.is_container ? OpCode::create_container
                 : flags.ttl_ms     ? OpCode::create_ttl
                                    : OpCode::create;
    request.ttl_ms = flags.ttl_ms.value_or(0);
    if (!flags.acl.empty()) request.acl.emplace();
    for (const std::string& text : flags.acl)
        request.acl->push_back(TRY(parse_acl(text)));
    return request;
}

// --- output -------------------------------------------------------------------------------------

// The keys are ZooKeeper's names. Zxids and sessions are text, because JavaScript would round them.
Json stat_json(const zookeeper::Stat& stat) {
    return {{"cZxid", hex(stat.czxid)},
            {"ctime", stat.ctime},
            {"mZxid", hex(stat.mzxid)},
            {"mtime", stat.mtime},
            {"pZxid", hex(stat.pzxid)},
            {"cversion", stat.cversion},
            {"dataVersion", stat.version},
            {"aclVersion", stat.aversion},
            {"ephemeralOwner", hex(stat.ephemeral_owner)},
            {"dataLength", stat.data_length},
            {"numChildren", stat.child_count}};
}

// "Sat Jan 02 03:33:07 UTC 2027"
std::string java_date_text(std::int64_t milliseconds) {
    return fmt::format("{:%a %b %d %H:%M:%S UTC %Y}", fmt::gmtime(milliseconds / 1'000));
}

std::string acl_text(const zookeeper::Acl& acl) {
    std::string text = fmt::format("{}:{}:", acl.identity.scheme, acl.identity.id);
    for (const char letter : std::string_view("cdrwa")) {
        if ((acl.permissions & (1 << permission_letters.find(letter))) != 0) text += letter;
    }
    return text;
}

// Prints the line at once, because a command may go on running.
void print_now(const std::string& line) {
    fmt::print("{}\n", line);
    std::fflush(stdout);
}

// --- subtrees -----------------------------------------------------------------------------------

std::string child_path(const std::string& parent, const std::string& name) {
    return (parent == "/" ? "" : parent) + "/" + name;
}

// Orders paths like a tree: /a, /a/b, /a-b.
bool is_listed_before(const std::string& left, const std::string& right) {
    const auto rank = [](unsigned char c) { return c == '/' ? 0 : c; };
    return std::ranges::lexicographical_compare(left, right, {}, rank, rank);
}

struct Subtree {
    std::vector<std::string> paths;  // level by level, beginning with the root
    std::optional<Failure> denied;   // for the first znode whose children may not be read
};

// The read is not atomic: it skips the children of a znode that is deleted meanwhile.
Result<Subtree> read_subtree(Session& session, const std::string& root) {
    Subtree tree{.paths = {root}};
    for (std::size_t at = 0; at < tree.paths.size();) {
        std::vector<Request> level;
        for (std::size_t i = at; i < tree.paths.size(); ++i)
            level.push_back(zookeeper::get_children(tree.paths[i]));
        const std::vector<Reply> replies = TRY(session.call_all(std::move(level)));
        for (const Reply& reply : replies) {
            const std::string parent = tree.paths[at++];
            for (const std::string& name : reply.names)
                tree.paths.push_back(child_path(parent, name));
            if (reply.error == Error::ok || (reply.error == Error::no_node && at > 1)) continue;
            Failure failure = explain(zookeeper::get_children(parent), reply.error);
            if (reply.error != Error::no_auth || at == 1) return Unexpected{std::move(failure)};
            if (!tree.denied) tree.denied = std::move(failure);
        }
    }
    return tree;
}

// They get the open ACL.
Result<void> create_parents(Session& session, const std::string& path) {
    for (auto end = path.find('/', 1); end != path.npos; end = path.find('/', end + 1)) {
        const Request request = zookeeper::create(path.substr(0, end), "");
        // Looks first, because an ACL may forbid to create a znode that exists.
        if (TRY(session.call_all({zookeeper::exists(request.path)}))[0].error != Error::no_node)
            continue;
        const Error error = TRY(session.call_all({request}))[0].error;
        if (error != Error::ok && error != Error::node_exists)
            return Unexpected{explain(request, error)};
    }
    return {};
}

// Returns how many znodes it has deleted.
Result<std::int64_t> delete_descendants(Session& session, const Flags& flags) {
    if (flags.version != zookeeper::any_version) {
        const Request request = zookeeper::exists(flags.path);
        if (TRY(session.call(request)).stat.version != flags.version)
            return Unexpected{explain(request, Error::bad_version)};
    }
    const Subtree tree = TRY(read_subtree(session, flags.path));
    std::vector<Request> requests;
    for (std::size_t i = tree.paths.size() - 1; i > 0; --i)
        requests.push_back(zookeeper::remove(tree.paths[i]));
    const std::vector<Reply> replies = TRY(session.call_all(requests));
    for (std::size_t i = 0; i < replies.size(); ++i) {
        if (replies[i].error == Error::ok || replies[i].error == Error::no_node) continue;
        if (replies[i].error != Error::not_empty)
            return Unexpected{explain(requests[i], replies[i].error)};
        return Unexpected{tree.denied.value_or(
            Failure{.what = fmt::format("{} has got new children (NotEmpty)", requests[i].path),
                    .advice = "stop the client that creates them, then run the command again"})};
    }
    return std::ranges::count(replies, Error::ok, &Reply::error);
}

}  // namespace

Result<void> run_ls(Session& session, const Flags& flags) {
    TRY(session.connect());
    Subtree tree;
    if (flags.is_recursive) {
        tree = TRY(read_subtree(session, flags.path));
    } else {
        tree.paths = TRY(session.call(zookeeper::get_children(flags.path))).names;
    }
    std::ranges::sort(tree.paths, is_listed_before);
    if (flags.is_json) {
        fmt::print("{}\n", to_text(tree.paths));
    } else if (flags.is_kafka_format && !flags.is_recursive) {
        fmt::print("[{}]\n", fmt::join(tree.paths, ", "));
    } else if (!tree.paths.empty()) {
        fmt::print("{}\n", fmt::join(tree.paths, "\n"));
    }
    if (tree.denied) return Unexpected{*tree.denied};
    return {};
}

Result<void> run_get(Session& session, const Flags& flags) {
    TRY(session.connect());
    const Reply reply = TRY(session.call(zookeeper::get_data(flags.path)));
    if (!flags.is_json) {
        const std::string data = reply.data.value_or(flags.is_kafka_format ? "null" : "");
        fmt::print("{}{}", data, flags.is_raw || data.ends_with('\n') ? "" : "\n");
        return {};
    }
    const Json data = reply.data ? json_of(Bytes::copy_of(as_bytes(*reply.data))) : Json();
    fmt::print("{}\n",
               to_text({{"path", flags.path}, {"data", data}, {"stat", stat_json(reply.stat)}}));
    return {};
}

Result<void> run_stat(Session& session, const Flags& flags) {
    TRY(session.connect());
    const Reply reply = TRY(session.call({.op = OpCode::get_acl, .path = flags.path}));
    std::vector<std::string> acl;
    std::ranges::transform(reply.acl, std::back_inserter(acl), acl_text);
    Json stat = stat_json(reply.stat);
    if (flags.is_kafka_format) {
        stat["ctime"] = java_date_text(reply.stat.ctime);
        stat["mtime"] = java_date_text(reply.stat.mtime);
    }
    if (flags.is_json) {
        fmt::print("{}\n", to_text({{"path", flags.path}, {"stat", stat}, {"acl", acl}}));
        return {};
    }
    for (const auto& [key, value] : stat.items())
        fmt::print("{} = {}\n", key, value.is_string() ? value.get<std::string>() : to_line(value));
    if (!flags.is_kafka_format) fmt::print("acl = {}\n", fmt::join(acl, " "));
    return {};
}

Result<void> run_set(Session& session, const Flags& flags) {
    if (!flags.data && !flags.file)
        return Unexpected{unusable_input({"DATA", "missing", "the new data, or --file FILE", {}})};
    const Request request = zookeeper::set_data(flags.path, TRY(data_of(flags)), flags.version);
    TRY(session.connect());
    const zookeeper::Stat stat = TRY(session.call(request)).stat;
    if (flags.is_kafka_format) return {};
    print_now(flags.is_json ? to_text({{"path", flags.path}, {"stat", stat_json(stat)}})
                            : fmt::format("{} has version {}", flags.path, stat.version));
    return {};
}

Result<void> run_create(Session& session, const Flags& flags) {
    const Request request = TRY(creation_of(flags));
    TRY(session.connect());
    if (flags.with_parents) TRY(create_parents(session, flags.path));
    const std::string path = TRY(session.call(request)).path;
    print_now(flags.is_json           ? to_line({{"path", path}})
              : flags.is_kafka_format ? "Created " + path
                                      : path);
    if (!flags.is_ephemeral) return {};
    fmt::print(stderr,
               "session {} owns this znode; Ctrl-C ends both\n",
               hex(session.client().session()));
    return session.hold([] { return false; });
}

Result<void> run_delete(Session& session, const Flags& flags) {
    // The server would reject only the last step.
    if (flags.path == "/" || flags.path == "/zookeeper")
        return Unexpected{
            unusable_input({flags.path, "cannot be deleted", "a znode below it", {}})};
    TRY(session.connect());
    const std::int64_t count =
        1 + (flags.is_recursive ? TRY(delete_descendants(session, flags)) : 0);
    TRY(session.call(zookeeper::remove(flags.path, flags.version)));
    if (flags.is_kafka_format) return {};
    print_now(flags.is_json ? to_line({{"path", flags.path}, {"deleted", count}})
                            : "deleted " + counted(static_cast<std::uint64_t>(count), "znode"));
    return {};
}

Result<void> run_watch(Session& session, const Flags& flags) {
    std::int64_t left = flags.event_count.value_or(INT64_MAX);
    const runtime::Gate gate;  // the session outlives this function
    const auto print_event = [&](const zookeeper::WatchEvent& event) {
        if (left == 0) return;
        --left;
        Json json{{"event", name(event.type)}, {"path", event.path}, {"zxid", nullptr}};
        if (event.zxid.value() >= 0) json["zxid"] = hex(event.zxid);  // since ZooKeeper 3.9
        print_now(flags.is_json ? to_line(json)
                                : fmt::format("{} {}", name(event.type), event.path));
    };
    const auto print_state = [&session](zookeeper::SessionState state) {
        const std::string server = session.client().server().text();
        if (state == zookeeper::SessionState::connecting)
            fmt::print(stderr, "disconnected; changes are not reported until it reconnects\n");
        if (state == zookeeper::SessionState::connected)
            fmt::print(stderr, "connected to {}\n", server);
    };
    TRY(session.connect({.on_state = gate.wrap(print_state), .on_event = gate.wrap(print_event)}));
    using zookeeper::WatchType;
    const WatchType type = flags.is_recursive ? WatchType::recursive : WatchType::persistent;
    TRY(session.call(zookeeper::add_watch(flags.path, type)));
    fmt::print(stderr, "watching {}; Ctrl-C ends it\n", flags.path);
    return session.hold([&left] { return left == 0 || std::ferror(stdout) != 0; });
}

}  // namespace glasslog::cli::zk
