#include "sim/language/parser/fault_parser.hpp"

#include "core/base/check.hpp"
#include "core/base/internal_topics.hpp"
#include "core/base/random.hpp"
#include "core/base/text/parse.hpp"
#include "sim/faults/duration_text.hpp"
#include "sim/faults/file_kinds.hpp"
#include "sim/language/parser/security_parser.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <bit>
#include <utility>

namespace glasslog::sim {
namespace {

template <typename T>
using Read = Expected<T, InputError>;

// --- nodes

// Takes `|` or `->`, and returns the kind that has this sign and begins with the same word.
Read<const FaultKind*> take_link_sign(TokenReader& line, const FaultKind& named) {
    Wording expected;
    for (const FaultKind& kind : fault_kinds()) {
        if (kind.first_word() != named.first_word()) continue;
        const bool is_link = kind.nodes == FaultNodes::link;
        if (line.skip(is_link ? "|" : "->")) return &kind;
        const char* const only_sign = is_link ? "'|'" : "'->'";
        expected = expected.empty() ? Wording::verbatim(only_sign)
                                    : Wording(phrase("| (both ways) or -> (one way)"));
    }
    return Unexpected{line.error(expected)};
}

Read<void> take_two_nodes(TokenReader& line, const Vocabulary& words, FaultStep& step) {
    Vocabulary choices = words;
    if (step.kind->others == OthersAllowed::either) choices.nodes.emplace_back(other_nodes_word);
    step.nodes.push_back(TRY(take_node(line, choices)));
    step.kind = TRY(take_link_sign(line, *step.kind));
    if (step.kind->others == OthersAllowed::second) choices.nodes.emplace_back(other_nodes_word);
    // A connection of a node to itself never fails.
    std::erase(choices.nodes, step.nodes.front());
    step.nodes.push_back(TRY(take_node(line, choices)));
    return {};
}

Read<void> take_fault_nodes(TokenReader& line, const Vocabulary& words, FaultStep& step) {
    if (step.kind->has_two_nodes()) return take_two_nodes(line, words, step);
    if (step.kind->nodes == FaultNodes::one) step.nodes.push_back(TRY(take_node(line, words)));
    if (step.kind->nodes == FaultNodes::server) step.nodes.push_back(TRY(take_server(line, words)));
    return {};
}

// --- parameters

// Takes "1000", "x10", "100ppm" or "1000/s".
Read<std::int64_t> take_fault_number(TokenReader& line, const FaultParameter& form) {
    const std::size_t affix_size = form.prefix.size() + form.suffix.size();
    if (affix_size == 0) return line.take_count(form.low, form.high);
    const Wording expected =
        phrase("a number from %1%3%2 to %1%4%2", form.prefix, form.suffix, form.low, form.high);
    const std::string_view text = line.peek().text;
    std::optional<std::int64_t> value;
    if (text.starts_with(form.prefix) && text.ends_with(form.suffix) && text.size() > affix_size)
        value =
            parse_number<std::int64_t>(text.substr(form.prefix.size(), text.size() - affix_size));
    if (!value || *value < form.low || *value > form.high) return Unexpected{line.error(expected)};
    TRY(line.take_word(expected));
    return *value;
}

Wording a_data_path() {
    return phrase("a path in the data directory, such as data/orders-0/");
}

// Takes a path on the disk of a simulated node, whose log.dirs are "data", "data2", ….
Read<std::string> take_path(TokenReader& line) {
    const Wording expected = a_data_path();
    const std::string& text = line.peek().text;
    const std::string first = text.substr(0, text.find('/'));
    const bool is_further = first.size() == 5 && first.back() >= '2' && first.back() <= '9';
    if (first.substr(0, is_further ? 4 : first.size()) != "data")
        return Unexpected{line.error(expected)};
    return line.take_word(expected);
}

// The disk and the checkers recognize damage by its path, so each file must have one spelling.
Read<std::string> take_damaged_path(TokenReader& line) {
    std::vector<std::string_view> names = split_list(line.peek().text, '/');
    std::erase(names, ".");
    if (names.size() < 2) return Unexpected{line.error(a_data_path())};
    const std::string path = fmt::format("{}", fmt::join(names, "/"));
    TRY(take_path(line));
    return path;
}

// Internal topics are not declared, and the brokers' settings say how many partitions they have.
bool is_internal_partition(std::string_view name) {
    const std::size_t dash = name.rfind('-');
    if (dash == name.npos || !parse_number<std::uint32_t>(name.substr(dash + 1))) return false;
    const std::string_view topic = name.substr(0, dash);
    return topic == metadata_topic || topic == offsets_topic || topic == transaction_topic ||
           topic == share_state_topic || topic == remote_log_metadata_topic;
}

Read<std::string> take_partition_of_file(TokenReader& line, const Vocabulary& words) {
    if (is_internal_partition(line.peek().text)) return line.take_word(phrase("a partition"));
    return line.take_name(phrase("a partition"), words.partitions);
}

// Takes a path, or a kind of file: "segment", or "segment(orders-0)".
Read<FaultArgument> take_file(TokenReader& line, const Vocabulary& words) {
    if (line.peek().text.find('/') != std::string::npos)
        return FaultArgument(TRY(take_damaged_path(line)));
    std::vector<std::string> names;
    for (const FileKind& kind : file_kinds())
        names.emplace_back(kind.name);
    FileChoice choice{find_file_kind(TRY(line.take_one_of(names)))};
    const FilePlace place = choice.kind->place;
    if ((place == FilePlace::partition || place == FilePlace::anywhere) && line.skip("(")) {
        choice.partition = TRY(take_partition_of_file(line, words));
        TRY(line.take_one_of({")"}));
    }
    return FaultArgument(std::move(choice));
}

std::int64_t index_of_word(const std::vector<std::string>& words, std::string_view word) {
    const auto found = std::ranges::find(words, word);
    CHECK(found != words.end(), "{}", word);
    return found - words.begin();
}

Read<FaultArgument> take_fault_value(TokenReader& line,
                                     const Vocabulary& words,
                                     const FaultParameter& parameter) {
    using enum FaultParameter::Type;
    switch (parameter.type) {
        case number:
            return FaultArgument(TRY(take_fault_number(line, parameter)));
        case time:
            return FaultArgument(TRY(line.take_duration()));
        case signed_time:
            return FaultArgument(TRY(line.take_signed_duration()));
        case path:
            return FaultArgument(TRY(take_path(line)));
        case file:
            return take_file(line, words);
        case directory: {
            const std::string whole = TRY(take_path(line));
            return FaultArgument(whole.substr(0, whole.find('/')));
        }
        case release:
            return FaultArgument(TRY(take_release(line)));
        case crash_model:
            return FaultArgument(TRY(take_crash_model(line)));
        case word: {
            const std::vector<std::string> choices = parameter.words();
            const std::string taken = TRY(line.take_one_of(choices));
            return FaultArgument(index_of_word(choices, taken));
        }
        case absent:
            break;
    }
    return FaultArgument();
}

bool is_left_out(const TokenReader& line, const FaultParameter& parameter) {
    if (!parameter.is_optional) return false;
    const std::string& next = line.peek().text;
    if (!parameter.keyword.empty()) return next != parameter.keyword;
    return line.is_at_end() || next == "for" || next == "as";
}

Read<std::vector<FaultArgument>> take_fault_values(TokenReader& line,
                                                   const Vocabulary& words,
                                                   const FaultKind& kind) {
    std::vector<FaultArgument> values;
    for (const FaultParameter& parameter : kind.parameters) {
        if (parameter.type == FaultParameter::Type::absent) break;
        values.emplace_back();
        if (is_left_out(line, parameter)) continue;
        if (!parameter.keyword.empty()) TRY(line.take_one_of({std::string(parameter.keyword)}));
        values.back() = TRY(take_fault_value(line, words, parameter));
    }
    return values;
}

// Each order of magnitude is equally likely, because 1 ms and 1 s are different faults, whereas 4 s
// and 5 s are hardly so.
std::int64_t draw_size(const FaultParameter& parameter, StableHash random) {
    const auto bits_of = [](std::int64_t size) {
        return static_cast<std::int64_t>(std::bit_width(static_cast<std::uint64_t>(size)));
    };
    const std::int64_t bits = between(random.add("bits").value(),
                                      bits_of(parameter.drawn_low),
                                      bits_of(parameter.drawn_high));
    const std::int64_t first = std::int64_t{1} << (bits - 1);
    return between(random.add("size").value(),
                   std::max(first, parameter.drawn_low),
                   std::min(2 * first - 1, parameter.drawn_high));
}

std::optional<FaultArgument> draw_fault_value(const FaultParameter& parameter, StableHash random) {
    using enum FaultParameter::Type;
    if (parameter.type == word) {
        const std::vector<std::string> words = parameter.words();
        const auto usual = parameter.drawn_words;
        if (usual.empty()) return between(random.value(), 0, std::ssize(words) - 1);
        return index_of_word(words, usual[below(random.value(), usual.size())]);
    }
    if (parameter.drawn_high == 0) return std::nullopt;
    const bool is_signed = parameter.type == signed_time || parameter.low < 0;
    const std::int64_t sign = is_signed && random.value() % 2 == 0 ? -1 : 1;
    const std::int64_t value = sign * draw_size(parameter, random);
    return parameter.type == number ? FaultArgument(value) : Duration::milliseconds(value);
}

}  // namespace

std::vector<std::string> fault_words() {
    std::vector<std::string> words;
    for (const FaultKind& kind : fault_kinds()) {
        if (kind.keyword.empty()) words.emplace_back(kind.name);
    }
    return words;
}

Read<FaultStep> take_fault(TokenReader& line, const Vocabulary& words, const std::string& word) {
    FaultStep step{.kind = find_fault_kind(word), .place = line.place()};
    TRY(require_security(line, *step.kind, words.security));
    TRY(take_fault_nodes(line, words, step));
    step.values = TRY(take_fault_values(line, words, *step.kind));
    while (!line.is_at_end()) {
        if (!step.lasting && line.skip("for")) {
            step.lasting = TRY(line.take_duration());
        } else if (step.label.empty() && line.skip("as")) {
            step.label = TRY(line.take_word(phrase("a name for this fault")));
        } else {
            return Unexpected{line.error(phrase("for TIME, as NAME, or the end of the line"))};
        }
    }
    return step;
}

std::vector<FaultArgument> values_in_chaos(const FaultKind& kind) {
    TokenReader line = *TokenReader::split(kind.in_chaos, "in_chaos", 1);
    auto values = take_fault_values(line, Vocabulary(), kind);
    CHECK(values.has_value(), "{}: {}", kind.name, values.error().text());
    return std::move(*values);
}

std::vector<FaultArgument> drawn_values(const FaultKind& kind, std::uint64_t random) {
    std::vector<FaultArgument> values = values_in_chaos(kind);
    for (std::size_t at = 0; at < values.size(); ++at) {
        const StableHash own = StableHash().add(random).add(std::uint64_t{at});
        if (auto value = draw_fault_value(kind.parameters.at(at), own))
            values[at] = std::move(*value);
    }
    return values;
}

std::string print_fault(const FaultStep& step) {
    std::string out = fault_step_text(*step.kind, step.nodes, step.values);
    if (step.lasting) out += " for " + duration_text(*step.lasting);
    if (!step.label.empty()) out += " as " + step.label;
    return out;
}

}  // namespace glasslog::sim
