#include "sim/direct/zookeeper/command.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::sim::zk {
namespace {

bool has_who(Verb verb) {
    return is_of_client(verb) || is_of_server(verb);
}

std::optional<std::uint8_t> index_of(std::span<const std::string_view> all, std::string_view one) {
    const auto found = std::ranges::find(all, one);
    if (found == all.end()) return std::nullopt;
    return static_cast<std::uint8_t>(found - all.begin());
}

// `words` are the name of the command and its operands.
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

std::string text(const Command& command) {
    std::string out(kind_of(command.verb).name);
    if (has_who(command.verb)) out += fmt::format(" {}", command.who);
    if (has_path(command.verb)) out += fmt::format(" {}", paths.at(command.path));
    if (command.count != 0) out += fmt::format(" {}", command.count);
    return out;
}

Expected<Command, InputError> parse_command(std::string_view line, std::string_view where) {
    const std::vector<std::string_view> words = split_list(line, ' ');
    const std::string_view name = words.empty() ? "" : words.front();
    const std::size_t row = TRY(direct::find_row(command_kinds, "command", name, where));
    if (const auto command = with_operands(command_kinds[row].verb, words)) return *command;
    return Unexpected{InputError{
        .where = std::string(where),
        .what = fmt::format("invalid operands for '{}'", name),
        .expected = "the number of a client or server, for a request one of the paths /a, /a/b, "
                    "/a/b/b, /b, / or last, then a count; for example: get 1 /a 1",
        .hint = {}}};
}

}  // namespace glasslog::sim::zk
