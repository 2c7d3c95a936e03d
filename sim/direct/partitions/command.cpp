#include "sim/direct/partitions/command.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <array>

namespace glasslog::sim::partitions {
namespace {

constexpr std::size_t operands_max = 3;

std::array<std::uint32_t, operands_max> numbers_of(const Command& command) {
    switch (kind_of(command.verb).operands) {
        case Operands::none:
            return {};
        case Operands::broker:
            return {command.broker, 0, 0};
        case Operands::broker_count:
            return {command.broker, command.count, 0};
        case Operands::replica:
            return {command.broker, command.partition, command.count};
        case Operands::partition_count:
            return {command.partition, command.count, 0};
    }
    return {};
}

Command command_of(Verb verb, const std::array<std::uint32_t, operands_max>& numbers) {
    const auto small = [&](std::size_t at) { return static_cast<std::uint8_t>(numbers.at(at)); };
    switch (kind_of(verb).operands) {
        case Operands::none:
            return {.verb = verb};
        case Operands::broker:
            return {.verb = verb, .broker = small(0)};
        case Operands::broker_count:
            return {.verb = verb, .broker = small(0), .count = numbers[1]};
        case Operands::replica:
            return {.verb = verb, .broker = small(0), .partition = small(1), .count = numbers[2]};
        case Operands::partition_count:
            return {.verb = verb, .partition = small(0), .count = numbers[1]};
    }
    return {};
}

}  // namespace

std::vector<NodeId> brokers_of(std::uint32_t target) {
    std::vector<NodeId> brokers;
    for (std::uint32_t rest = target; rest > 0; rest /= 10)
        brokers.insert(brokers.begin(), NodeId(static_cast<std::int32_t>(rest % 10)));
    return brokers;
}

std::string text(const Command& command) {
    const auto numbers = numbers_of(command);
    std::size_t used = operands_max;
    while (used > 0 && numbers.at(used - 1) == 0)
        --used;
    std::string out(kind_of(command.verb).name);
    for (std::size_t i = 0; i < used; ++i)
        out += fmt::format(" {}", numbers.at(i));
    return out;
}

Expected<Command, InputError> parse_command(std::string_view line, std::string_view where) {
    const std::vector<std::string_view> words = split_list(line, ' ');
    const std::string_view name = words.empty() ? "" : words.front();
    const std::size_t row = TRY(direct::find_row(command_kinds, "command", name, where));
    std::array<std::uint32_t, operands_max> numbers{};
    for (std::size_t at = 1; at < words.size(); ++at) {
        const auto number = parse_number<std::uint32_t>(words[at]);
        if (!number || at > operands_max) {
            return Unexpected{InputError{
                .where = std::string(where),
                .what = fmt::format("invalid operands for '{}'", name),
                .expected = "up to three numbers, for example: fetch 2, produce 1 0 1, learn 3",
                .hint = {}}};
        }
        numbers.at(at - 1) = *number;
    }
    return command_of(command_kinds[row].verb, numbers);
}

}  // namespace glasslog::sim::partitions
