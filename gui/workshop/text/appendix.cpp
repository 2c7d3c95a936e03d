#include "gui/workshop/text/appendix.hpp"

#include "core/base/text/parse.hpp"
#include "gui/workshop/text/pieces.hpp"

#include <algorithm>

namespace glasslog::gui::workshop {
namespace {

constexpr std::string_view appendix_heading =
    "\n# The workshop keeps other branches, undo and unfinished text below. A run ignores them.";
constexpr std::string_view section_sign = "#:";
constexpr std::string_view section_line_sign = "#|";
constexpr std::string_view section_names[] = {"branch", "rewrite", "position", "draft"};

Section section_named_by(const SplitLine& line) {
    const auto* const name = std::ranges::find(section_names, line.word(0));
    Section section{Section::Kind(name - std::begin(section_names))};
    for (std::size_t i = 1; i < line.pieces.size(); ++i) {
        const auto number = parse_digits<std::int64_t>(line.word(i));
        if (!number) return {};
        section.numbers.push_back(*number);
    }
    return section;
}

// A text with n line breaks takes n + 1 lines, so that its end is kept exactly.
void append_section_lines(std::string& out, std::string_view text) {
    for (std::size_t begin = 0; begin <= text.size();) {
        const std::size_t end = std::min(text.find('\n', begin), text.size());
        out.append(section_line_sign).append(end > begin ? " " : "");
        out.append(text.substr(begin, end - begin)) += '\n';
        begin = end + 1;
    }
}

}  // namespace

Document Document::read(std::string_view text) {
    const std::size_t heading = text.rfind(appendix_heading);
    Document document{std::string(text.substr(0, heading))};
    if (heading == text.npos) return document;
    for (const SplitLine& line : split_lines(text.substr(heading + appendix_heading.size()))) {
        std::string_view rest = line.text.substr(std::min(section_sign.size(), line.text.size()));
        if (rest.starts_with(' ')) rest.remove_prefix(1);
        if (line.text.starts_with(section_sign))
            document.sections.push_back(section_named_by(SplitLine(rest)));
        else if (line.text.starts_with(section_line_sign) && !document.sections.empty())
            document.sections.back().text.append(rest) += '\n';
        else if (!line.is_blank())
            document.scenario.append("\n").append(line.text) += '\n';
    }
    for (Section& section : document.sections) {
        if (!section.text.empty()) section.text.pop_back();
    }
    return document;
}

std::string Document::text() const {
    if (sections.empty()) return scenario;
    std::string out = scenario + std::string(appendix_heading) + '\n';
    for (const Section& section : sections) {
        if (section.kind == Section::Kind::unknown) continue;
        out.append(section_sign).append(" ").append(section_names[std::size_t(section.kind)]);
        for (const std::int64_t number : section.numbers)
            out += " " + std::to_string(number);
        out += '\n';
        if (!section.text.empty()) append_section_lines(out, section.text);
    }
    return out;
}

std::optional<std::string> Document::draft() const {
    const auto found = std::ranges::find(sections, Section::Kind::draft, &Section::kind);
    return found == sections.end() ? std::nullopt : std::optional(found->text);
}

}  // namespace glasslog::gui::workshop
