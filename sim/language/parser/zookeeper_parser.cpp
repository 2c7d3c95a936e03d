#include "sim/language/parser/zookeeper_parser.hpp"

#include "core/base/overloaded.hpp"
#include "sim/faults/duration_text.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

using Taken = Expected<void, InputError>;
using Words = std::vector<std::string>;

Words options_of(const std::string& verb) {
    Words words;
    if (verb == "lock") words = {"herd", "queue", "hold", "rest", "count", "writes", "every"};
    if (verb == "watch") words = {"children", "always", "once", "never"};
    if (verb == "present") words = {"ephemeral", "persistent"};
    if (verb == "random") words = {"every", "varied", "reading"};
    words.insert(words.end(), {"session", "servers", "later"});
    return words;
}

Taken take_lock_option(TokenReader& line,
                       const std::string& word,
                       const Scenario& above,
                       LockWork& lock) {
    if (word == "herd" || word == "queue") lock.is_herd = word == "herd";
    if (word == "hold") lock.hold = TRY(line.take_timeout());
    if (word == "rest") lock.rest = TRY(line.take_timeout());
    if (word == "every") lock.every = TRY(line.take_timeout());
    if (word == "count") lock.count = TRY(line.take_count(1));
    if (word != "writes") return {};
    Words resources;
    for (const LoadSpec& load : above.loads) {
        if (std::holds_alternative<ResourceLoad>(load.work)) resources.push_back(load.client);
    }
    lock.resource = TRY(line.take_name(phrase("a resource defined above"), resources));
    return {};
}

Taken take_session_option(TokenReader& line,
                          const std::string& word,
                          const Scenario& above,
                          SessionLoad& load) {
    if (word == "session") load.session_timeout = TRY(line.take_timeout());
    if (word == "later") load.starts_later = true;
    if (word == "servers") {
        load.servers.clear();
        do {
            load.servers.push_back(
                TRY(line.take_name(phrase("a ZooKeeper server"), above.ensemble)));
        } while (line.skip(","));
    }
    if (auto* const lock = std::get_if<LockWork>(&load.work))
        return take_lock_option(line, word, above, *lock);
    if (auto* const watch = std::get_if<WatchWork>(&load.work)) {
        if (word == "children") watch->is_of_children = true;
        if (word == "always") watch->watching = Watching::always;
        if (word == "once") watch->watching = Watching::once;
        if (word == "never") watch->watching = Watching::never;
    }
    if (word == "ephemeral" || word == "persistent") load.work = PresenceWork{word == "persistent"};
    if (auto* const random = std::get_if<RandomWork>(&load.work)) {
        if (word == "every") random->every = TRY(line.take_timeout());
        if (word == "varied") random->is_varied = true;
        if (word == "reading") random->only_reads = true;
    }
    return {};
}

Words options_of(const ZnodeOperation& operation) {
    if (operation.verb == "create") return {"ephemeral", "sequential", "bad-ttl"};
    if (operation.verb == "set" || operation.verb == "delete" || operation.verb == "check")
        return {"version"};
    return {"watch"};
}

bool is_at_operation_end(const TokenReader& line) {
    return line.is_at_end() || line.peek().text == "and";
}

Expected<ZnodeOperation, InputError> take_operation(TokenReader& line, const Words& allowed) {
    ZnodeOperation operation;
    operation.verb = TRY(line.take_one_of(allowed));
    if (operation.verb == "close") return operation;
    operation.path = TRY(take_znode_path(line));
    if (operation.verb == "sync") return operation;
    const Words options = options_of(operation);
    const bool has_data =
        !is_at_operation_end(line) && std::ranges::count(options, line.peek().text) == 0;
    if (operation.verb == "set" || (operation.verb == "create" && has_data))
        operation.data = TRY(line.take_word(phrase("the data: a number or a word")));
    while (!is_at_operation_end(line)) {
        const std::string word = TRY(line.take_one_of(options));
        if (word == "ephemeral") operation.is_ephemeral = true;
        if (word == "sequential") operation.is_sequential = true;
        if (word == "bad-ttl") operation.has_bad_ttl = true;
        if (word == "watch") operation.sets_watch = true;
        if (word == "version")
            operation.version = static_cast<std::int32_t>(TRY(line.take_count(0, INT32_MAX)));
    }
    return operation;
}

std::string print_lock(const LockWork& lock) {
    std::string out = fmt::format(" {} hold {} rest {}",
                                  lock.is_herd ? "herd" : "queue",
                                  duration_text(lock.hold),
                                  duration_text(lock.rest));
    if (lock.count) out += fmt::format(" count {}", *lock.count);
    if (!lock.resource.empty()) out += " writes " + lock.resource;
    return out + " every " + duration_text(lock.every);
}

std::string print_watch(const WatchWork& watch) {
    std::string out = watch.is_of_children ? " children" : "";
    if (watch.watching == Watching::once) out += " once";
    if (watch.watching == Watching::never) out += " never";
    return out;
}

std::string print_operation(const ZnodeOperation& operation) {
    std::string out = operation.verb;
    if (!operation.path.empty()) out += " " + operation.path;
    if (!operation.data.empty()) out += " " + operation.data;
    if (operation.is_ephemeral) out += " ephemeral";
    if (operation.is_sequential) out += " sequential";
    if (operation.has_bad_ttl) out += " bad-ttl";
    if (operation.sets_watch) out += " watch";
    if (operation.version >= 0) out += fmt::format(" version {}", operation.version);
    return out;
}

}  // namespace

const std::vector<std::string>& zookeeper_load_words() {
    static const Words words{"client", "lock", "watch", "present", "random", "resource"};
    return words;
}

Taken take_zookeeper_load(TokenReader& line,
                          const std::string& verb,
                          const Scenario& above,
                          LoadSpec& into) {
    if (verb == "resource") {
        ResourceLoad resource;
        while (!line.is_at_end())
            resource.is_fenced = TRY(line.take_one_of({"fenced", "unfenced"})) == "fenced";
        into.work = resource;
        return {};
    }
    SessionLoad load;
    if (verb == "lock") load.work = LockWork{};
    if (verb == "watch") load.work = WatchWork{};
    if (verb == "present") load.work = PresenceWork{};
    if (verb == "random") load.work = RandomWork{};
    if (verb != "client") {
        if (verb != "watch" && line.peek().text == "/") {
            return Unexpected{line.error(phrase(
                "a znode below the root, because the load takes all its children as its own"))};
        }
        load.path = TRY(take_znode_path(line));
    }
    const Words options = options_of(verb);
    while (!line.is_at_end()) {
        const std::string word = TRY(line.take_one_of(options));
        TRY(take_session_option(line, word, above, load));
    }
    into.work = std::move(load);
    return {};
}

Expected<Step, InputError> take_znode_step(TokenReader& line, const Vocabulary& words) {
    const Words writes{"create", "set", "delete", "check"};
    const Words all{"create", "set", "delete", "check", "get", "ls", "exists", "sync", "close"};
    ZnodeStep step;
    step.client = TRY(line.take_name(phrase("a load with a session"), words.sessions));
    step.operations.push_back(TRY(take_operation(line, all)));
    while (std::ranges::count(writes, step.operations.front().verb) > 0 && line.skip("and"))
        step.operations.push_back(TRY(take_operation(line, writes)));
    if (line.peek().text == "and") {
        return Unexpected{line.error(
            phrase("the end of the line, because a multi of a step has only writes and checks"))};
    }
    return Step(std::move(step));
}

Expected<std::string, InputError> take_znode_path(TokenReader& line) {
    const Wording expected = phrase("the path of a znode, such as /brokers/ids");
    const std::string& text = line.peek().text;
    const auto is_plain = [](char c) { return c > ' ' && c <= '~'; };
    const auto has = [&](const char* part) { return (text + "/").find(part) != std::string::npos; };
    const bool is_valid = text.starts_with('/') && std::ranges::all_of(text, is_plain) &&
                          !has("//") && !has("/./") && !has("/../");
    if (!is_valid && text != "/") return Unexpected{line.error(expected)};
    return line.take_word(expected);
}

std::string print(const SessionLoad& load) {
    const std::string& path = load.path;
    std::string out = std::visit(
        overloaded{[](const PlainWork&) { return std::string("client"); },
                   [&](const LockWork& lock) { return "lock " + path + print_lock(lock); },
                   [&](const WatchWork& watch) { return "watch " + path + print_watch(watch); },
                   [&](const PresenceWork& presence) {
                       return "present " + path + (presence.is_persistent ? " persistent" : "");
                   },
                   [&](const RandomWork& random) {
                       return "random " + path + " every " + duration_text(random.every) +
                              (random.is_varied ? " varied" : "") +
                              (random.only_reads ? " reading" : "");
                   }},
        load.work);
    out += " session " + duration_text(load.session_timeout);
    if (!load.servers.empty()) out += fmt::format(" servers {}", fmt::join(load.servers, ", "));
    return load.starts_later ? out + " later" : out;
}

std::string print_znode_step(const ZnodeStep& step) {
    Words parts;
    for (const ZnodeOperation& operation : step.operations)
        parts.push_back(print_operation(operation));
    return fmt::format("zk {} {}", step.client, fmt::join(parts, " and "));
}

}  // namespace glasslog::sim
