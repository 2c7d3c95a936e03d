#include "cli/sim/exhibits/catalogue.hpp"

#include "cli/common/json.hpp"
#include "cli/sim/scenario_file.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/base/text/parse.hpp"
#include "sim/mistakes/mistakes.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>

namespace glasslog::cli {
namespace {

Expected<std::string, InputError> read_exhibit_file(const std::string& path) {
    const auto bytes = os::read_file(path, scenario_bytes_max);
    if (!bytes) return Unexpected{unreadable(bytes.error(), "a file of the exhibits")};
    return std::string(as_text(bytes->view()));
}

std::string first_comment(std::string_view text) {
    std::string joined;
    while (text.starts_with("# ")) {
        const std::size_t end = std::min(text.find('\n'), text.size());
        joined += fmt::format("{}{}", joined.empty() ? "" : " ", text.substr(2, end - 2));
        text.remove_prefix(std::min(end + 1, text.size()));
    }
    return joined;
}

// Returns the string with this key. A list of strings is joined as lines.
std::string text_in(const Json& entry, const char* key) {
    const auto value = entry.find(key);
    if (value == entry.end()) return {};
    if (value->is_string()) return value->get<std::string>();
    std::string lines;
    for (const Json& line : *value)
        lines += line.is_string() ? line.get<std::string>() + "\n" : "";
    return lines;
}

// An entry without "wrong" shows the mistake that its file plants. sim/mistakes knows its source.
void describe_planted_mistake(Exhibit& exhibit) {
    for (const std::string_view line : split_list(exhibit.text, '\n')) {
        const std::vector<std::string_view> words = split_list(line, ' ');
        if (words.size() != 2 || words[0] != "mistake") continue;
        const sim::Mistake* const mistake = sim::mistake_named(words[1]);
        if (mistake == nullptr) continue;
        exhibit.kind = "rule";
        exhibit.wrong = line;
        if (exhibit.source.empty()) exhibit.source = mistake->source;
    }
}

}  // namespace

std::string exhibits_directory() {
    return std::filesystem::path(lessons_directory()).replace_filename("exhibits");
}

Expected<std::vector<Exhibit>, InputError> read_exhibits(const std::string& directory) {
    const std::string path = directory + "/catalogue.json";
    const Json entries = Json::parse(TRY(read_exhibit_file(path)), nullptr, false);
    if (!entries.is_array())
        return Unexpected{InputError{path, "it is not valid", "a JSON array of exhibits", {}}};
    std::vector<Exhibit> exhibits;
    for (const Json& entry : entries) {
        Exhibit exhibit{.area = text_in(entry, "area"),
                        .kind = text_in(entry, "kind"),
                        .source = text_in(entry, "source"),
                        .file = text_in(entry, "file"),
                        .detector = text_in(entry, "detector"),
                        .wrong = text_in(entry, "wrong"),
                        .right = text_in(entry, "right"),
                        .search = text_in(entry, "search")};
        exhibit.name = std::filesystem::path(exhibit.file).stem();
        exhibit.text = TRY(read_exhibit_file(directory + "/" + exhibit.file));
        exhibit.explanation = first_comment(exhibit.text);
        if (exhibit.wrong.empty()) describe_planted_mistake(exhibit);
        if (exhibit.wrong.empty() || exhibit.text.find(exhibit.wrong) == std::string::npos) {
            return Unexpected{
                InputError{path,
                           fmt::format("{} lacks '{}'", exhibit.file, exhibit.wrong),
                           "words of that file in \"wrong\", or a line 'mistake NAME'",
                           {}}};
        }
        exhibits.push_back(std::move(exhibit));
    }
    return exhibits;
}

Expected<std::vector<Exhibit>, InputError> choose_exhibits(std::vector<Exhibit> all,
                                                           const std::vector<std::string>& names) {
    std::vector<std::string> known;
    for (const Exhibit& exhibit : all)
        known.push_back(exhibit.name);
    for (const std::string& name : names) {
        if (std::ranges::count(known, name) > 0) continue;
        const std::string meant = nearest_word(name, known);
        return Unexpected{InputError{name,
                                     "there is no such exhibit",
                                     "a name from glasslog sim exhibits list",
                                     meant.empty() ? "" : fmt::format("did you mean {}?", meant)}};
    }
    std::erase_if(all, [&](const Exhibit& exhibit) {
        return !names.empty() && std::ranges::count(names, exhibit.name) == 0;
    });
    return all;
}

}  // namespace glasslog::cli
