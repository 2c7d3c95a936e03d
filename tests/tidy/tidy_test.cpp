// The style guide, as far as a machine can check it. Every rule has a specimen below that breaks
// it, so that the rule itself is known to work.

#include "tests/tidy/source_file.hpp"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <map>
#include <optional>
#include <regex>
#include <set>
#include <sstream>
#include <string>
#include <vector>

namespace glasslog::tidy {
namespace {

namespace fs = std::filesystem;

// --- sizes --------------------------------------------------------------------------------------

bool is_test(const SourceFile& file) {
    return starts_with(file.path, "tests/");
}

bool is_table(const SourceFile& file) {
    return file.path.find("_table.") != std::string::npos;
}

void check_size(const SourceFile& file, Findings& out) {
    const std::size_t limit = 900;
    if (file.lines.size() > limit) {
        out.push_back(fmt::format("{}: {} lines, at most {}: split it by concern",
                                  file.path,
                                  file.lines.size(),
                                  limit));
    }
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
        if (columns(file.lines[i]) <= 100) continue;
        out.push_back(fmt::format("{}:{}: {} columns, at most 100",
                                  file.path,
                                  i + 1,
                                  columns(file.lines[i])));
    }
}

struct Function {
    std::size_t begin = 0;  // line index of the signature's first line
    std::size_t open = 0;   // index of the line that ends in '{'
    std::size_t end = 0;    // index of the line with the closing '}'
};

bool begins_with_any(const std::string& text, const std::vector<std::string>& prefixes) {
    return std::ranges::any_of(prefixes, [&](const std::string& prefix) {
        return starts_with(text, prefix);
    });
}

bool begins_function(const std::string& line) {
    static const std::vector<std::string> other{
        "namespace", "class",    "struct",     "enum",         "union",   "extern", "if",
        "for",       "while",    "switch",     "do",           "else",    "case",   "return",
        "#",         "//",       "}",          "public",       "private", "using",  "TEST",
        "template",  "RC_GTEST", "TYPED_TEST", "static_assert"};
    return !line.empty() && indentation(line) <= 8 && line.find('(') != std::string::npos &&
           !begins_with_any(trimmed(line), other);
}

// Finds `signature… {` … `}` with the closing brace in the signature's column: what clang-format
// makes of every function.
std::vector<Function> functions_of(const SourceFile& file) {
    std::vector<Function> found;
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
        if (!begins_function(file.lines[i])) continue;
        std::size_t open = i;
        while (open < file.lines.size() && open < i + 12 && !ends_with(file.lines[open], "{") &&
               !ends_with(file.lines[open], ";") && !ends_with(file.lines[open], "}")) {
            ++open;
        }
        if (open >= file.lines.size() || !ends_with(file.lines[open], " {")) continue;
        const std::string closing = std::string(indentation(file.lines[i]), ' ') + "}";
        std::size_t end = open + 1;
        while (end < file.lines.size() && file.lines[end] != closing) {
            if (!file.lines[end].empty() && indentation(file.lines[end]) < closing.size() - 1)
                break;
            ++end;
        }
        if (end >= file.lines.size() || file.lines[end] != closing) continue;
        found.push_back({i, open, end});
        i = end;
    }
    return found;
}

// Commas at the top level of the first parenthesis of the signature, plus one.
std::size_t parameters_of(const SourceFile& file, const Function& function) {
    std::string signature;
    for (std::size_t i = function.begin; i <= function.open; ++i)
        signature += code_of(file.lines[i]);
    const std::size_t begin = signature.find('(');
    int depth = 0;
    std::size_t count = signature.compare(begin, 2, "()") == 0 ? 0 : 1;
    for (std::size_t i = begin; i < signature.size(); ++i) {
        const char c = signature[i];
        if (c == '(' || c == '<' || c == '{' || c == '[') ++depth;
        if (c == ')' || c == '>' || c == '}' || c == ']') --depth;
        if (c == ',' && depth == 1) ++count;
        if (depth == 0) break;
    }
    return count;
}

bool is_pure_switch(const SourceFile& file, const Function& function) {
    std::size_t cases = 0;
    for (std::size_t i = function.open + 1; i < function.end; ++i) {
        const std::string line = trimmed(file.lines[i]);
        if (starts_with(line, "case ") && line.find(": return") != std::string::npos) ++cases;
    }
    return cases * 10 >= (function.end - function.open) * 8;
}

void check_functions(const SourceFile& file, Findings& out) {
    if (is_table(file)) return;
    for (const Function& function : functions_of(file)) {
        const std::size_t length = function.end - function.begin + 1;
        if (length > 70 && !is_pure_switch(file, function)) {
            out.push_back(fmt::format("{}:{}: a function of {} lines, at most 70",
                                      file.path,
                                      function.begin + 1,
                                      length));
        }
        if (parameters_of(file, function) > 5) {
            out.push_back(fmt::format("{}:{}: {} parameters, at most 5: make a struct",
                                      file.path,
                                      function.begin + 1,
                                      parameters_of(file, function)));
        }
    }
}

// Control statements inside control statements; a switch counts once though it indents twice.
void check_nesting(const SourceFile& file, Findings& out) {
    static const std::vector<std::string> control{"if (",
                                                  "if constexpr",
                                                  "for (",
                                                  "while (",
                                                  "do {",
                                                  "switch ("};
    for (const Function& function : functions_of(file)) {
        std::vector<std::size_t> open;  // columns of the control statements around this line
        for (std::size_t i = function.open + 1; i < function.end; ++i) {
            const std::string line = trimmed(file.lines[i]);
            if (line.empty()) continue;
            const std::size_t column = indentation(file.lines[i]);
            while (!open.empty() && open.back() >= column && line[0] != '}')
                open.pop_back();
            if (!begins_with_any(line, control)) continue;
            open.push_back(column);
            if (open.size() <= 3) continue;
            out.push_back(
                fmt::format("{}:{}: nested {} deep, at most 3: return early or name a function",
                            file.path,
                            i + 1,
                            open.size()));
        }
    }
}

// The formatter sets the brace of a block apart on both sides.
bool opens_block(const std::string& line, std::size_t brace) {
    const std::string before = " " + line.substr(0, brace);
    return (brace + 1 == line.size() || line[brace + 1] == ' ') && ends_with(before, " ") &&
           !ends_with(before, "= ") && !ends_with(before, "return ");
}

// When TRY returns from the middle of an initializer, g++ does not destroy the elements before it.
// With Znode{data, TRY(acl)}, each refused request of a client would leak its data.
void check_initializers(const SourceFile& file, Findings& out) {
    enum class Bracket { block, round, first_element, later_element };
    std::vector<Bracket> open{Bracket::block};
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
        const std::string line = code_of(file.lines[i]);
        for (std::size_t at = 0; at < line.size(); ++at) {
            const char c = line[at];
            if (c == '{')
                open.push_back(opens_block(line, at) ? Bracket::block : Bracket::first_element);
            if (c == '(') open.push_back(Bracket::round);
            if (c == '[') open.push_back(Bracket::first_element);
            if ((c == '}' || c == ')' || c == ']') && open.size() > 1) open.pop_back();
            if (c == ',' && open.back() == Bracket::first_element)
                open.back() = Bracket::later_element;
            if (c != 'T' || line.compare(at, 4, "TRY(") != 0) continue;
            const auto block = std::find(open.rbegin(), open.rend(), Bracket::block);
            if (std::find(open.rbegin(), block, Bracket::later_element) == block) continue;
            out.push_back(
                fmt::format("{}:{}: TRY after an element in braces leaks it: name the value",
                            file.path,
                            i + 1));
        }
    }
}

// --- names, headers, comments -------------------------------------------------------------------

void check_names(const SourceFile& file, Findings& out) {
    static const std::regex type(R"(^\s*(?:class|struct|enum class)\s+([A-Za-z_]\w*)\b[^;]*\{?$)");
    static const std::regex pascal(R"([A-Z][A-Za-z0-9]*)");
    static const std::set<std::string> like_std{"overloaded"};
    static const std::regex macro(R"(^#define\s+([A-Za-z_]\w*).*)");
    static const std::set<std::string> macros{"CHECK", "UNREACHABLE", "TRY"};
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
        if (!contains_any(file.lines[i], {"class ", "struct ", "#define "})) continue;
        std::smatch match;
        const std::string line = code_of(file.lines[i]);
        if (std::regex_match(line, match, type) && !std::regex_match(match[1].str(), pascal) &&
            line.find("::") == std::string::npos && !like_std.contains(match[1].str())) {
            out.push_back(
                fmt::format("{}:{}: type {} is not PascalCase", file.path, i + 1, match[1].str()));
        }
        if (std::regex_match(line, match, macro) && !macros.contains(match[1].str()) &&
            !is_test(file)) {
            out.push_back(fmt::format("{}:{}: macro {}: only CHECK, UNREACHABLE and TRY",
                                      file.path,
                                      i + 1,
                                      match[1].str()));
        }
    }
}

void check_header(const SourceFile& file, Findings& out) {
    if (!ends_with(file.path, ".hpp")) return;
    if (std::ranges::find(file.lines, "#pragma once") == file.lines.end()) {
        out.push_back(file.path + ": #pragma once is missing");
    }
    const bool commented = std::ranges::any_of(file.lines, [](const std::string& line) {
        return starts_with(trimmed(line), "//");
    });
    if (!commented && !is_test(file)) out.push_back(file.path + ": a header without a comment");
}

// Such a comment continues a sentence that the reader has to guess.
void check_comments(const SourceFile& file, Findings& out) {
    static const std::regex fragment(R"(^// ([Oo]f|[Tt]he same|[Nn]ot)\b)");
    bool is_continued = false;
    for (std::size_t i = 0; i < file.lines.size(); ++i) {
        const std::string comment = comment_of(file.lines[i]);
        const bool is_alone = starts_with(trimmed(file.lines[i]), "//");
        const bool is_first = !(is_alone && is_continued);
        is_continued = comment.size() > 2;
        if (!is_first || comment.empty() || !std::regex_search(comment, fragment)) continue;
        out.push_back(
            fmt::format("{}:{}: write the comment as a whole sentence", file.path, i + 1));
    }
}

// --- the tree -----------------------------------------------------------------------------------

Findings all_findings(const SourceFile& file) {
    Findings out;
    check_size(file, out);
    check_functions(file, out);
    check_nesting(file, out);
    check_initializers(file, out);
    check_bans(file, out);
    check_names(file, out);
    check_header(file, out);
    check_comments(file, out);
    return out;
}

TEST(TidyTest, TheTreeFollowsTheGuide) {
    std::size_t seen = 0;

    for (const SourceFile& file : tree()) {
        ++seen;
        for (const std::string& finding : all_findings(file))
            ADD_FAILURE() << finding;
    }

    EXPECT_GT(seen, 20U) << "the tree was not found under " << GLASSLOG_SOURCE_DIR;
}

// Lessons and their twins are lists that users select from by name, and so are the documents.
TEST(TidyTest, NoFolderHasMoreThanFortyFiles) {
    const fs::path root(GLASSLOG_SOURCE_DIR);
    std::map<std::string, int> counts;
    for (const char* top : {"core", "sim", "gui", "cli", "tests", "scenarios"}) {
        for (const auto& entry : fs::recursive_directory_iterator(root / top)) {
            if (entry.is_regular_file())
                ++counts[entry.path().parent_path().lexically_relative(root).string()];
        }
    }

    for (const auto& [folder, count] : counts) {
        if (starts_with(folder, "scenarios/lessons") || ends_with(folder, "__pycache__")) continue;
        EXPECT_LE(count, 40) << folder << " is full: give it inner folders";
    }
}

// --- specimens: each rule finds what it should
// -----------------------------------------------------------------

std::string first_finding(const std::string& path, const std::string& text) {
    const Findings found = all_findings(source(path, text));
    return found.empty() ? "nothing" : found.front();
}

TEST(TidyTest, FindsALongFunction) {
    std::string text = "void f() {\n";
    for (int i = 0; i < 80; ++i)
        text += "    g();\n";

    EXPECT_EQ(first_finding("core/log/x.cpp", text + "}\n"),
              "core/log/x.cpp:1: a function of 82 lines, at most 70");
}

TEST(TidyTest, FindsSixParameters) {
    EXPECT_EQ(
        first_finding("core/log/x.cpp",
                      "void f(int a, std::map<int, int> b, int c, int d, int e, int g) {\n}\n"),
        "core/log/x.cpp:1: 6 parameters, at most 5: make a struct");
    EXPECT_EQ(first_finding("core/log/x.cpp",
                            "void f(int a, std::map<int, int> b, int c, int d, int e) {\n}\n"),
              "nothing");
}

TEST(TidyTest, FindsDeepNesting) {
    const std::string text =
        "void f() {\n    if (a) {\n        for (;;) {\n            if (b) {\n                if "
        "(c) {\n"
        "                }\n            }\n        }\n    }\n}\n";

    EXPECT_EQ(first_finding("core/log/x.cpp", text),
              "core/log/x.cpp:5: nested 4 deep, at most 3: return early or name a function");
}

TEST(TidyTest, FindsATryThatLeaksTheElementsBeforeIt) {
    const std::string finding =
        "core/log/x.cpp:2: TRY after an element in braces leaks it: name the value";

    EXPECT_EQ(first_finding("core/log/x.cpp", "A a{text,\n    TRY(f())};\n"), finding);
    EXPECT_EQ(first_finding("core/log/x.cpp", "g({\n    .a = text, .b = h(TRY(f()))});\n"),
              finding);
    EXPECT_EQ(first_finding("core/log/x.cpp", "g([text,\n    b = TRY(f())] {});\n"), finding);
    EXPECT_EQ(first_finding("core/log/x.cpp", "return {\n    text, TRY(f())};\n"), finding);
    EXPECT_EQ(first_finding("core/log/x.cpp", "A a = {\n    text, TRY(f())};\n"), finding);
    EXPECT_EQ(first_finding("core/log/x.cpp", "\nif (g(A{text, TRY(f())})) {\n}\n"), finding);
    EXPECT_EQ(first_finding("core/log/x.cpp", "A a{TRY(f()), g(text, 1)};\n"), "nothing");
    EXPECT_EQ(first_finding("core/log/x.cpp", "g(text, TRY(f()));\n"), "nothing");
    EXPECT_EQ(first_finding("core/log/x.cpp", "A a{text, [] { return TRY(f()); }};\n"), "nothing");
}

TEST(TidyTest, FindsBannedWordsInCodeOnly) {
    EXPECT_EQ(first_finding("sim/x.cpp", "std::unordered_map<int, int> m;\n"),
              "sim/x.cpp:1: 'unordered_map': use std::map, a sorted vector or base/hash_map");
    EXPECT_EQ(first_finding("core/log/x.cpp", "int a = 1;  // no unordered_map here\n"), "nothing");
    EXPECT_EQ(first_finding("core/os/x.cpp", "std::chrono::steady_clock::now();\n"), "nothing");
}

TEST(TidyTest, FindsACommentThatIsAFragment) {
    const std::string finding = "core/log/x.cpp:1: write the comment as a whole sentence";

    EXPECT_EQ(first_finding("core/log/x.cpp", "// Of one check.\n"), finding);
    EXPECT_EQ(first_finding("core/log/x.cpp",
                            "int a = 0; "
                            " // the same for b\n"),
              finding);
    EXPECT_EQ(first_finding("core/log/x.cpp", "// Returns the end\n// of the log.\n"), "nothing");
    EXPECT_EQ(first_finding("core/log/x.cpp", "// Nothing follows.\n"), "nothing");
}

TEST(TidyTest, FindsLongLinesAndBadNames) {
    EXPECT_EQ(first_finding("core/log/x.cpp", std::string(101, 'a') + "\n"),
              "core/log/x.cpp:1: 101 columns, at most 100");
    EXPECT_EQ(first_finding("core/log/x.cpp", "struct bad_name {\n"),
              "core/log/x.cpp:1: type bad_name is not PascalCase");
    EXPECT_EQ(first_finding("core/log/x.hpp", "#pragma once\nint f();\n"),
              "core/log/x.hpp: a header without a comment");
}

}  // namespace
}  // namespace glasslog::tidy
