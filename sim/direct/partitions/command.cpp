#include "sim/direct/partitions/command.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <array>
#include <utility>

namespace glasslog::sim::partitions {
namespace {

// The operands, in this order. Zeros at the end are omitted.
enum class Operands : std::uint8_t { none, broker, broker_count, replica, partition_count };

struct Word {
    std::string_view text;
    Operands operands;
};

// Indexed by Verb.
constexpr std::array<Word, verb_count> command_words{
    {{"produce", Operands::replica},      {"retry", Operands::replica},
     {"consume", Operands::replica},      {"list", Operands::replica},
     {"prune", Operands::replica},        {"fetch", Operands::replica},
     {"serve", Operands::replica},        {"take", Operands::replica},
     {"lose", Operands::replica},         {"late", Operands::replica},
     {"write", Operands::replica},        {"sync", Operands::replica},
     {"tick", Operands::replica},         {"save", Operands::replica},
     {"learn", Operands::broker_count},   {"alter", Operands::replica},
     {"altered", Operands::replica},      {"beat", Operands::broker},
     {"fence", Operands::broker_count},   {"elect", Operands::partition_count},
     {"move", Operands::partition_count}, {"kill", Operands::broker},
     {"power", Operands::broker_count},   {"shutdown", Operands::broker},
     {"start", Operands::broker},         {"settle", Operands::none}}};

constexpr std::size_t operands_max = 3;

std::array<std::uint32_t, operands_max> numbers_of(const Command& command) {
    switch (command_words.at(static_cast<std::size_t>(command.verb)).operands) {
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
    switch (command_words.at(static_cast<std::size_t>(verb)).operands) {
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

std::string_view take_word(std::string_view& line) {
    const std::size_t begin = std::min(line.find_first_not_of(' '), line.size());
    const std::size_t end = std::min(line.find(' ', begin), line.size());
    const std::string_view found = line.substr(begin, end - begin);
    line.remove_prefix(end);
    return found;
}

}  // namespace

std::vector<NodeId> brokers_of(std::uint32_t target) {
    std::vector<NodeId> brokers;
    for (std::uint32_t rest = target; rest > 0; rest /= 10)
        brokers.insert(brokers.begin(), NodeId(static_cast<std::int32_t>(rest % 10)));
    return brokers;
}

std::string_view word(Verb verb) {
    return command_words.at(static_cast<std::size_t>(verb)).text;
}

std::string text(const Command& command) {
    const auto numbers = numbers_of(command);
    std::size_t used = operands_max;
    while (used > 0 && numbers.at(used - 1) == 0)
        --used;
    std::string out(word(command.verb));
    for (std::size_t i = 0; i < used; ++i)
        out += fmt::format(" {}", numbers.at(i));
    return out;
}

Expected<Command, InputError> parse_command(std::string_view line, std::string_view where) {
    const auto refuse = [&](std::string what, std::string expected) {
        return Unexpected{InputError{.where = std::string(where),
                                     .what = std::move(what),
                                     .expected = std::move(expected),
                                     .hint = {}}};
    };
    const std::string_view verb = take_word(line);
    std::array<std::uint32_t, operands_max> numbers{};
    std::size_t count = 0;
    for (std::string_view one = take_word(line); !one.empty(); one = take_word(line)) {
        const auto number = parse_number<std::uint32_t>(one);
        if (!number || count == operands_max)
            return refuse(fmt::format("invalid operands for '{}'", verb),
                          "up to three numbers, for example: fetch 2, produce 1 0 1, learn 3");
        numbers.at(count++) = *number;
    }
    for (std::size_t i = 0; i < command_words.size(); ++i) {
        if (command_words.at(i).text == verb) return command_of(static_cast<Verb>(i), numbers);
    }
    return refuse(fmt::format("unknown command '{}'", verb),
                  "produce, fetch, serve, take, learn, kill, start, …");
}

}  // namespace glasslog::sim::partitions
