#include "sim/language/parser/ecosystem_parser.hpp"

#include "sim/faults/duration_text.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <vector>

namespace glasslog::sim {
namespace {

constexpr std::size_t listed_max = 100;
constexpr std::size_t listed_bytes_max = 30;

// "ana, bia, caio". kind: "a field".
Expected<std::vector<std::string>, InputError> take_list(TokenReader& line, const Wording& kind) {
    std::vector<std::string> words;
    do {
        const TextPlace place = line.place();
        const std::string word = TRY(line.take_word(kind));
        if (word.size() > listed_bytes_max || word.find('=') != std::string::npos) {
            return Unexpected{line.error_at(
                place,
                Wording(tr_later("'%1' cannot be %2"), {Wording::verbatim(word), kind}),
                phrase("at most %1 bytes, without =", listed_bytes_max),
                phrase("separate the words of the list by commas"))};
        }
        if (words.size() == listed_max) {
            return Unexpected{line.error_at(place,
                                            phrase("the list is too long"),
                                            phrase("at most %1 words", listed_max),
                                            {})};
        }
        words.push_back(word);
    } while (line.skip(","));
    return words;
}

}  // namespace

Expected<void, InputError> take_source(TokenReader& line, const Scenario& above, LoadSpec& into) {
    SourceLoad load;
    into.topic = TRY(take_topic_name(line, above));
    const std::string first = TRY(line.take_one_of({"positions", "rows"}));
    if (first == "positions") {
        load.positions = TRY(take_topic_name(line, above));
        TRY(line.take_one_of({"rows"}));
    }
    load.rows = TRY(take_list(line, phrase("a row")));
    while (!line.is_at_end()) {
        const std::string word = TRY(line.take_one_of({"keys", "every", "store-every", "later"}));
        if (word == "keys") load.keys = TRY(take_list(line, phrase("a key")));
        if (word == "every") load.every = TRY(take_load_time(line));
        if (word == "store-every") load.store_every = TRY(line.take_count(1));
        if (word == "later") load.starts_later = true;
    }
    into.work = load;
    return {};
}

Expected<void, InputError> take_job(TokenReader& line, const Scenario& above, LoadSpec& into) {
    JobLoad load;
    into.topic = TRY(take_topic_name(line, above));
    TRY(line.take_one_of({"writes"}));
    load.output = TRY(take_topic_name(line, above));
    while (!line.is_at_end()) {
        const std::string word = TRY(line.take_one_of({"store-every", "offset-only"}));
        if (word == "store-every") load.store_every = TRY(line.take_count(1));
        if (word == "offset-only") load.is_offset_only = true;
    }
    into.work = load;
    return {};
}

Expected<void, InputError> take_registry(TokenReader& line, const Scenario& above, LoadSpec& into) {
    RegistryLoad load;
    const TextPlace place = line.place();
    into.topic = TRY(take_topic_name(line, above));
    if (find_topic(above, into.topic)->partitions > 1) {
        return Unexpected{
            line.error_at(place,
                          phrase("'%1' has several partitions", into.topic),
                          phrase("a topic with one partition"),
                          phrase("a registry numbers its schemas in the order of one log"))};
    }
    while (!line.is_at_end()) {
        TRY(line.take_one_of({"compatibility"}));
        load.compatibility = TRY(line.take_enum<Compatibility>());
    }
    into.work = load;
    return {};
}

Expected<SchemaUse, InputError> take_schema_use(TokenReader& line, const Scenario& above) {
    SchemaUse use;
    use.fields = TRY(take_list(line, phrase("a field")));
    const TextPlace place = line.place();
    if (!line.skip("registry")) return use;
    std::vector<std::string> names;
    for (const LoadSpec& load : above.loads) {
        if (std::holds_alternative<RegistryLoad>(load.work)) names.push_back(load.client);
    }
    if (names.empty()) {
        return Unexpected{line.error_at(place,
                                        phrase("there is no registry"),
                                        phrase("a registry defined above"),
                                        phrase("for example %1", "load r1 registry TOPIC"))};
    }
    use.registry = TRY(line.take_name(phrase("a registry defined above"), names));
    return use;
}

std::string print(const SourceLoad& load) {
    return fmt::format("{}rows {}{}{} every {} store-every {}{}",
                       load.positions.empty() ? "" : "positions " + load.positions + " ",
                       fmt::join(load.rows, ", "),
                       load.keys.empty() ? "" : " keys ",
                       fmt::join(load.keys, ", "),
                       duration_text(load.every),
                       load.store_every,
                       load.starts_later ? " later" : "");
}

std::string print(const JobLoad& load) {
    return fmt::format("writes {} store-every {}{}",
                       load.output,
                       load.store_every,
                       load.is_offset_only ? " offset-only" : "");
}

std::string print_schema_use(const std::string& word, const SchemaUse& use) {
    if (use.fields.empty()) return {};
    const std::string out = fmt::format(" {} {}", word, fmt::join(use.fields, ", "));
    return use.registry.empty() ? out : out + " registry " + use.registry;
}

}  // namespace glasslog::sim
