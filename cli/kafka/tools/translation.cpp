#include "cli/kafka/tools/translation.hpp"

#include "cli/common/key_values.hpp"
#include "core/base/text/letter_case.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/settings/dialing.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

namespace glasslog::cli::kafka {
namespace {

bool is_listed(std::string_view names, std::string_view name) {
    return std::ranges::count(split_list(names, ' '), name) > 0;
}

// Kafka's tools take long options with one dash, too.
std::string with_two_dashes(const std::string& word) {
    const bool is_long = word.size() > 2 && word[0] == '-' && word[1] >= 'a' && word[1] <= 'z';
    return is_long ? '-' + word : word;
}

std::vector<const Spelling*> spellings_of(const Call& call) {
    std::vector<const Spelling*> all;
    for (const auto& table : {call.form->spellings, call.tool->spellings}) {
        for (const Spelling& spelling : table)
            all.push_back(&spelling);
    }
    return all;
}

const Spelling* find_spelling(const Call& call, std::string_view name) {
    for (const Spelling* const spelling : spellings_of(call)) {
        if (is_listed(spelling->names, name)) return spelling;
    }
    return nullptr;
}

// Removes the word that selects the form.
Expected<const Form*, InputError> take_form(const Tool& tool, Words& words) {
    if (tool.forms.front().chosen_by.empty()) return &tool.forms.front();
    for (auto word = words.begin(); word != words.end(); ++word) {
        for (const Form& form : tool.forms) {
            if (!is_listed(form.chosen_by, with_two_dashes(*word))) continue;
            words.erase(word);
            return &form;
        }
    }
    Words choices;
    for (const Form& form : tool.forms)
        choices.push_back(words_of(form.chosen_by).front());
    return Unexpected{InputError{std::string(tool.name),
                                 "no supported action is named",
                                 fmt::format("one of {}", fmt::join(choices, ", ")),
                                 {}}};
}

InputError unknown_option(const Call& call, const std::string& word) {
    Words known;
    for (const Spelling* const spelling : spellings_of(call)) {
        if (spelling->names.starts_with('-')) known.push_back(words_of(spelling->names).front());
    }
    const std::string nearest = nearest_word(word, known);
    return {
        std::string(call.tool->name),
        fmt::format("{} is not supported here", word),
        {},
        nearest.empty() ? "see the options with --help" : fmt::format("did you mean {}?", nearest)};
}

// True for a property of the reader or formatter of lines, and false for one of the client.
bool is_of_lines(std::string_view key) {
    return is_listed("parse print ignore null line key value headers",
                     key.substr(0, key.find('.')));
}

// As in Kafka, a property on the command line overrides a file, wherever it stands. One that is
// given to the wrong part has no effect: `--property group.id=g` must not move the offsets of g.
Expected<void, InputError> add_option(const Spelling& spelling, std::string value, Call& call) {
    std::map<std::string, std::string> given;
    if (spelling.takes == Takes::property)
        given = TRY(parse_key_values({value}, words_of(spelling.names).front()));
    if (spelling.takes == Takes::file && !call.is_hint) given = TRY(os::read_client_file(value));
    const bool is_for_lines =
        std::ranges::count(call.form->spellings, spelling.names, &Spelling::names) > 0;
    for (const auto& [key, text] : given) {
        if (is_of_lines(key) != is_for_lines) {
            call.misplaced_keys.push_back(key);
        } else if (spelling.takes == Takes::property || !call.properties.contains(key)) {
            call.properties[key] = text;
        }
    }
    if (spelling.takes != Takes::property) call.options.push_back({&spelling, std::move(value)});
    return {};
}

Expected<Call, InputError> read_call(const Tool& tool, Words words, bool is_hint) {
    Call call{.tool = &tool, .is_hint = is_hint};
    call.form = TRY(take_form(tool, words));
    for (std::size_t at = 0; at < words.size(); ++at) {
        const std::string word = with_two_dashes(words[at]);
        const std::string name = word.substr(0, word.find('='));
        const Spelling* const spelling =
            name.starts_with('-') ? find_spelling(call, name) : nullptr;
        if (spelling == nullptr) {
            if (!is_hint && !call.form->takes_other_words)
                return Unexpected{unknown_option(call, name)};
            call.other_words.push_back(words[at]);
            continue;
        }
        const bool has_next = at + 1 < words.size();
        std::string value;
        if (name != word) {
            if (spelling->takes == Takes::nothing)
                return Unexpected{
                    InputError{std::string(tool.name), name + " takes no value", {}, {}}};
            value = word.substr(name.size() + 1);
        } else if (spelling->takes == Takes::optional_value) {
            if (has_next && !words[at + 1].starts_with('-')) value = words[++at];
        } else if (spelling->takes != Takes::nothing) {
            if (!has_next)
                return Unexpected{
                    InputError{std::string(tool.name), name + " needs a value", {}, {}}};
            value = words[++at];
        }
        TRY(add_option(*spelling, std::move(value), call));
    }
    if (call.has("--zookeeper")) call.properties.erase("bootstrap.servers");
    return call;
}

// Kafka's tools take a repeated option, which our commands refuse.
Expected<void, InputError> add_words(const Spelling& spelling, std::string value, Words& line) {
    Words ours = words_of(spelling.ours);
    const bool has_value = std::ranges::count(ours, "{}") > 0;
    if (spelling.convert != nullptr) {
        const bool is_given = !value.empty();
        value = TRY(spelling.convert(value));
        if (value.empty() && is_given) return {};
    }
    if (has_value && value.empty() && spelling.takes == Takes::optional_value) return {};
    std::ranges::replace(ours, std::string("{}"), value);
    if (std::ranges::search(line, ours).empty()) line.insert(line.end(), ours.begin(), ours.end());
    return {};
}

Expected<void, InputError> add_property(const Call& call,
                                        const std::string& key,
                                        const std::string& value,
                                        Translation& out) {
    Words& line = out.commands.front();
    if (!is_of_lines(key)) {
        line.insert(line.end(), {"--command-property", key + '=' + value});
        return {};
    }
    const std::string lower = in_lower_case(trim(value));
    const Spelling* spelling = find_spelling(call, fmt::format("{}={}", key, lower));
    if (spelling == nullptr) spelling = find_spelling(call, key);
    const bool is_overridden =
        std::ranges::count(call.options, spelling, &Call::Option::spelling) > 0;
    if (is_overridden) return {};
    if (spelling != nullptr) return add_words(*spelling, value, line);
    const bool is_default =
        find_spelling(call, key + (lower == "true" ? "=false" : "=true")) != nullptr;
    if (!is_default) out.ignored.push_back(key);
    return {};
}

Expected<Translation, InputError> compose(Call call) {
    return call.form->compose == nullptr ? by_table(call) : call.form->compose(std::move(call));
}

std::string for_shell(const std::string& word) {
    if (word == "\t") return "$'\\t'";
    const bool is_plain =
        !word.empty() && word.find_first_of(" \t|&;<>()$`\\\"*?[]#~") == word.npos;
    return is_plain ? word : fmt::format("'{}'", word);
}

}  // namespace

std::vector<std::string> Call::values(std::string_view name) const {
    std::vector<std::string> all;
    for (const Option& option : options) {
        if (words_of(option.spelling->names).front() == name) all.push_back(option.value);
    }
    return all;
}

Words words_of(std::string_view text) {
    const std::vector<std::string_view> words = split_list(text, ' ');
    return {words.begin(), words.end()};
}

Expected<Translation, InputError> by_table(const Call& call) {
    Translation out{.commands = {words_of(call.form->command)},
                    .ignored = call.misplaced_keys,
                    .is_daemon = call.has("--daemon")};
    Words& line = out.commands.front();
    line.insert(line.end(), call.other_words.begin(), call.other_words.end());
    for (const auto& [spelling, value] : call.options) {
        if (spelling->ours == no_effect) {
            out.ignored.emplace_back(spelling->names);
        } else if (spelling->takes != Takes::file || call.is_hint) {
            TRY(add_words(*spelling, value, line));
        }
    }
    for (const auto& [key, value] : call.properties)
        TRY(add_property(call, key, value, out));
    if (!call.is_hint) std::ranges::move(words_of(call.form->habits), std::back_inserter(line));
    return out;
}

Expected<Translation, InputError> translate(const Tool& tool, const Words& words) {
    return compose(TRY(read_call(tool, words, false)));
}

std::string meant_line(const Tool& tool, const Words& words) {
    const auto call = read_call(tool, words, true);
    const auto meant = call ? compose(*call) : Unexpected{call.error()};
    if (!meant || meant->commands.empty()) return {};
    const Words& line = meant->commands.front();
    const bool is_news = std::ranges::any_of(words, [&line](const std::string& word) {
        return word.starts_with('-') && word != "-b" && word.find('=') == word.npos &&
               std::ranges::count(line, word) == 0;
    });
    // A hint must not repeat a password, and a second command would be missing.
    const auto is_secret = [](const std::string& word) {
        return word.find("password") != word.npos || word.find("jaas") != word.npos;
    };
    if (!is_news || call->has("--zookeeper") || meant->commands.size() > 1 ||
        std::ranges::any_of(line, is_secret))
        return {};
    std::string text = "glasslog";
    for (const std::string& word : line)
        text += ' ' + for_shell(word);
    return text;
}

}  // namespace glasslog::cli::kafka
