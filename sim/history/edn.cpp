#include "sim/history/edn.hpp"

#include "core/base/text/json.hpp"
#include "core/base/text/parse.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <map>

namespace glasslog::sim::jepsen {
namespace {

template <typename T>
using Parsed = Expected<T, std::string>;

constexpr std::array<std::string_view, 4> type_words{":invoke", ":ok", ":fail", ":info"};
constexpr std::array<std::string_view, 6> function_words{
    ":send", ":poll", ":txn", ":assign", ":subscribe", ":crash"};

constexpr int depth_max = 64;
constexpr std::size_t error_bytes_max = 200;

// --- writing

std::string poll_text(const Poll& poll, Type type) {
    if (type == Type::invoke || (type != Type::ok && poll.empty())) return "[:poll]";
    std::map<Key, std::vector<std::string>> records;
    for (const Polled& record : poll)
        records[record.key].push_back(fmt::format("[{} {}]", record.offset, record.value));
    std::vector<std::string> keys;
    for (const auto& [key, pairs] : records)
        keys.push_back(fmt::format("{} [{}]", key, fmt::join(pairs, " ")));
    return fmt::format("[:poll {{{}}}]", fmt::join(keys, ", "));
}

std::string send_text(const Send& send) {
    if (!send.offset) return fmt::format("[:send {} {}]", send.key, send.value);
    return fmt::format("[:send {} [{} {}]]", send.key, *send.offset, send.value);
}

// --- reading

// An element of EDN, as its text. Its elements are found when they are needed.
class Element {
public:
    explicit Element(std::string_view text = "nil") : text_(text) {}

    // Removes the first element from `rest`. Empty at its end, or before a closing bracket.
    static Parsed<std::optional<Element>> take(std::string_view& rest, int depth = 0) {
        if (depth > depth_max) return Unexpected{std::string("it is nested too deeply")};
        rest.remove_prefix(std::min(rest.find_first_not_of(" \t\r,"), rest.size()));
        if (rest.empty() || is_one_of(rest[0], ")]};")) return std::optional<Element>();
        const std::string_view all = rest;
        if (rest.starts_with("#_")) {
            rest.remove_prefix(2);
            TRY(take(rest, depth + 1));
            return take(rest, depth + 1);
        }
        if (rest.starts_with("#{")) rest.remove_prefix(1);
        if (is_one_of(rest[0], "([{")) {
            TRY(skip_collection(rest, depth));
        } else if (rest[0] == '"') {
            TRY(skip_string(rest));
        } else {
            const std::size_t first = rest[0] == '\\' ? 2 : 1;
            rest.remove_prefix(std::min(rest.find_first_of(" \t\r,()[]{}\";", first), rest.size()));
            const bool is_tag = all[0] == '#' && !all.starts_with("##");
            if (is_tag) return take(rest, depth + 1);
        }
        return std::optional(Element(all.substr(0, all.size() - rest.size())));
    }

    std::string_view text() const { return text_; }

    bool is_collection() const { return is_one_of(text_[0], "([{") || text_.starts_with("#{"); }

    // Returns the inner elements: for a map, keys and values in turn; for nil, nothing.
    Parsed<std::vector<Element>> items() const {
        std::vector<Element> all;
        if (text_ == "nil") return all;
        if (!is_collection()) return unexpected("a vector or map");
        std::string_view rest = text_.substr(text_[0] == '#' ? 2 : 1);
        while (const std::optional<Element> item = TRY(take(rest)))
            all.push_back(*item);
        return all;
    }

    Parsed<std::vector<Element>> items(std::size_t count, const char* expected) const {
        auto all = items();
        if (!all || all->size() != count) return unexpected(expected);
        return all;
    }

    // Maelstrom writes keys as "9".
    Parsed<std::int64_t> number() const {
        const std::string_view digits = text_[0] == '"' ? text_.substr(1, text_.size() - 2) : text_;
        if (const auto value = parse_number<std::int64_t>(digits)) return *value;
        return unexpected("an integer");
    }

    // Reads an offset or a time, which must not be negative.
    Parsed<std::int64_t> natural() const {
        const std::int64_t value = TRY(number());
        if (value < 0 || value > INT64_MAX / 2) return unexpected("an integer from 0 to 2^62");
        return value;
    }

    Unexpected<std::string> unexpected(const char* expected) const {
        return Unexpected{fmt::format("found {}, expected {}", text_.substr(0, 40), expected)};
    }

private:
    static bool is_one_of(char c, std::string_view all) { return all.find(c) != all.npos; }

    static Parsed<void> skip_collection(std::string_view& rest, int depth) {
        const char closing = rest[0] == '(' ? ')' : rest[0] == '[' ? ']' : '}';
        rest.remove_prefix(1);
        for (bool has_more = true; has_more;)
            has_more = TRY(take(rest, depth + 1)).has_value();
        if (!rest.starts_with(closing))
            return Unexpected{
                fmt::format("a {} is missing; an operation must be on one line", closing)};
        rest.remove_prefix(1);
        return {};
    }

    static Parsed<void> skip_string(std::string_view& rest) {
        for (std::size_t at = 1; at < rest.size(); at += rest[at] == '\\' ? 2U : 1U) {
            if (rest[at] != '"') continue;
            rest.remove_prefix(at + 1);
            return {};
        }
        return Unexpected{std::string("a string has no end")};
    }

    std::string_view text_;
};

// Returns nil if the map lacks the key.
Element field(const std::vector<Element>& map, std::string_view key) {
    for (std::size_t at = 0; at + 1 < map.size(); at += 2) {
        if (map[at].text() == key) return map[at + 1];
    }
    return Element();
}

Parsed<Send> parse_send(const Element& part) {
    const auto items = TRY(part.items(3, "[:send key value]"));
    Send send{.key = TRY(items[1].number())};
    Element value = items[2];
    if (value.is_collection()) {
        const auto pair = TRY(value.items(2, "[offset value]"));
        if (pair[0].text() != "nil") send.offset = TRY(pair[0].natural());
        value = pair[1];
    }
    send.value = TRY(value.number());
    return send;
}

Parsed<Poll> parse_poll(const Element& by_key) {
    Poll poll;
    const auto map = TRY(by_key.items());
    if (map.size() % 2 != 0) return by_key.unexpected("{key [[offset value] …] …}");
    for (std::size_t at = 0; at < map.size(); at += 2) {
        const Key key = TRY(map[at].number());
        const auto records = TRY(map[at + 1].items());
        for (const Element& record : records) {
            const auto pair = TRY(record.items(2, "[offset value]"));
            const std::int64_t offset = TRY(pair[0].natural());
            const Value value = TRY(pair[1].number());
            poll.push_back({key, offset, value});
        }
    }
    return poll;
}

Parsed<MicroOperation> parse_part(const Element& part) {
    const auto items = TRY(part.items());
    const std::string_view verb = items.empty() ? "" : items[0].text();
    if (verb == ":send") return MicroOperation(TRY(parse_send(part)));
    if (verb != ":poll" || items.size() > 2) return part.unexpected("[:send …] or [:poll …]");
    return MicroOperation(TRY(parse_poll(items.size() == 2 ? items[1] : Element())));
}

Parsed<void> add_keys(const Element& list, std::vector<Key>& keys) {
    const auto items = TRY(list.items());
    for (const Element& key : items)
        keys.push_back(TRY(key.number()));
    return {};
}

Parsed<void> parse_value(const std::vector<Element>& map, Operation& operation) {
    const Element value = field(map, ":value");
    if (operation.function == Function::crash) return {};
    if (operation.function >= Function::assign) return add_keys(value, operation.keys);
    const auto parts = TRY(value.items());
    for (const Element& part : parts)
        operation.parts.push_back(TRY(parse_part(part)));
    const auto rebalances = TRY(field(map, ":rebalance-log").items());
    for (const Element& rebalance : rebalances) {
        const auto fields = TRY(rebalance.items());
        TRY(add_keys(field(fields, ":keys"), operation.rebalanced_keys));
    }
    return {};
}

Parsed<EdnLine> parse_operation(const std::vector<Element>& map) {
    EdnLine line;
    if (const Element index = field(map, ":index"); index.text() != "nil")
        line.index = TRY(index.natural());
    const auto type = std::ranges::find(type_words, field(map, ":type").text());
    if (type == type_words.end())
        return field(map, ":type").unexpected("the :type :invoke, :ok, :fail or :info");
    const auto function = std::ranges::find(function_words, field(map, ":f").text());
    const Element process = field(map, ":process");
    if (function == function_words.end() || process.text() == ":nemesis") return line;
    Operation& operation = line.operation.emplace();
    if (const Element time = field(map, ":time"); time.text() != "nil")
        operation.time = Instant::from_nanoseconds(TRY(time.natural()));
    operation.process = TRY(process.number());
    operation.type = static_cast<Type>(type - type_words.begin());
    operation.function = static_cast<Function>(function - function_words.begin());
    std::string_view error = field(map, ":error").text();
    if (error.starts_with('"')) error = error.substr(1, error.size() - 2);
    if (error != "nil") operation.error = error.substr(0, error_bytes_max);
    TRY(parse_value(map, operation));
    return line;
}

}  // namespace

std::string to_edn(const Operation& operation, std::int64_t index) {
    std::vector<std::string> items;
    for (const Key key : operation.keys)
        items.push_back(std::to_string(key));
    for (const MicroOperation& part : operation.parts) {
        const auto* const send = std::get_if<Send>(&part);
        items.push_back(send != nullptr ? send_text(*send)
                                        : poll_text(std::get<Poll>(part), operation.type));
    }
    std::string text =
        fmt::format("{{:index {}, :time {}, :type {}, :process {}, :f {}, :value [{}]",
                    index,
                    operation.time.nanoseconds(),
                    type_words.at(static_cast<std::size_t>(operation.type)),
                    operation.process,
                    function_words.at(static_cast<std::size_t>(operation.function)),
                    fmt::join(items, " "));
    if (!operation.rebalanced_keys.empty())
        text += fmt::format(", :rebalance-log [{{:keys [{}]}}]",
                            fmt::join(operation.rebalanced_keys, " "));
    if (!operation.error.empty()) text += ", :error " + json_string(operation.error);
    return text + "}";
}

Expected<EdnLine, std::string> parse_edn(std::string_view line) {
    line.remove_prefix(std::min(line.find_first_not_of(" \t["), line.size()));
    const std::optional<Element> first = TRY(Element::take(line));
    line.remove_prefix(std::min(line.find_first_not_of(" \t\r,]"), line.size()));
    if (first && !first->text().starts_with('{')) return first->unexpected("a map");
    if (!line.empty() && line[0] != ';')
        return Element(line).unexpected("one operation on each line");
    if (!first) return EdnLine();
    return parse_operation(TRY(first->items()));
}

}  // namespace glasslog::sim::jepsen
