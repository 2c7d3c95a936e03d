#include "sim/direct/zookeeper/command.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim::zk {
namespace {

// Indexed by Verb.
constexpr std::array<std::string_view, verb_count> verb_words{
    "create",  "delete",  "set",        "set-acl",   "multi",   "get",      "exists",  "ls",
    "reads",   "count",   "ephemerals", "watch-all", "unwatch", "sync",     "ping",    "close",
    "lock",    "act",     "unlock",     "elect",     "control", "direct",   "connect", "serve",
    "late",    "take",    "cut",        "forward",   "drop",    "resubmit", "apply",   "snapshot",
    "install", "restart", "look",       "lead",      "stall",   "wait",     "deliver", "settle"};

bool has_who(Verb verb) {
    return is_of_client(verb) || is_of_server(verb);
}

std::optional<std::uint8_t> index_of(std::span<const std::string_view> all, std::string_view one) {
    const auto found = std::ranges::find(all, one);
    if (found == all.end()) return std::nullopt;
    return static_cast<std::uint8_t>(found - all.begin());
}

// words: the verb and its operands.
std::optional<Command> with_operands(Verb verb, const std::vector<std::string_view>& words) {
    std::size_t next = 1;
    const auto take = [&] { return next < words.size() ? words[next++] : std::string_view("0"); };
    const auto who = parse_number<std::uint8_t>(has_who(verb) ? take() : "0");
    const auto path = index_of(paths, has_path(verb) ? take() : paths[0]);
    const auto count = parse_number<std::uint32_t>(take());
    if (!who || !path || !count || next < words.size()) return std::nullopt;
    if (has_who(verb) && *who == 0) return std::nullopt;
    return Command{verb, *who, *path, *count};
}

}  // namespace

std::string_view word(Verb verb) {
    return verb_words.at(static_cast<std::size_t>(verb));
}

std::string text(const Command& command) {
    std::string out(word(command.verb));
    if (has_who(command.verb)) out += fmt::format(" {}", command.who);
    if (has_path(command.verb)) out += fmt::format(" {}", paths.at(command.path));
    if (command.count != 0) out += fmt::format(" {}", command.count);
    return out;
}

Expected<Command, InputError> parse_command(std::string_view line, std::string_view where) {
    const auto refuse = [&](std::string what, std::string expected) {
        return Unexpected{InputError{std::string(where), std::move(what), std::move(expected), {}}};
    };
    const std::vector<std::string_view> words = split_list(line, ' ');
    const std::string_view first = words.empty() ? "" : words.front();
    const auto verb = index_of(verb_words, first);
    if (!verb)
        return refuse(fmt::format("unknown command '{}'", first),
                      "connect, create, get, serve, forward, apply, take, deliver, wait, …");
    if (const auto command = with_operands(static_cast<Verb>(*verb), words)) return *command;
    return refuse(fmt::format("invalid operands for '{}'", first),
                  "the number of a client or server, for a request one of the paths /a, /a/b, "
                  "/a/b/b, /b, / or last, then a count; for example: get 1 /a 1");
}

}  // namespace glasslog::sim::zk
