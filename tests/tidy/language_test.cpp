// "Language" in docs/contributing/style.md, as far as a machine can check it: expressions that
// readers misunderstood in these texts, with what to write instead.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <regex>
#include <string>
#include <vector>

namespace glasslog {
namespace {

namespace fs = std::filesystem;

struct Misread {
    std::string part;  // occurs in every match; searched first, because std::regex is slow
    std::regex expression;
    std::string instead;
};

const std::vector<Misread>& misread() {
    static const std::vector<Misread> list{
        {"told", std::regex(R"(\btold\b)"), "who sends what to whom: 'the leader returns …'"},
        {"anew", std::regex(R"(\banew\b)"), "'again'"},
        {"is none", std::regex(R"(\bis none\b)"), "'does not exist', 'there is no …'"},
        {"no more", std::regex(R"(\bno more([^ ]|$))"), "'no longer …'"},
        {"hoever", std::regex(R"(\b[Ww]hoever\b)"), "the noun: 'the node that …'"}};
    return list;
}

std::vector<std::string> findings(const std::string& path, const std::string& line, int number) {
    std::vector<std::string> found;
    for (const Misread& one : misread()) {
        if (line.find(one.part) == std::string::npos) continue;
        if (!std::regex_search(line, one.expression)) continue;
        found.push_back(fmt::format("{}:{}: {}\n    write {}", path, number, line, one.instead));
    }
    return found;
}

bool is_text(const fs::path& path) {
    static const std::array<std::string, 9>
        endings{".cpp", ".hpp", ".md", ".txt", ".py", ".js", ".sh", ".scenario", ".direct"};
    return std::ranges::find(endings, path.extension().string()) != endings.end();
}

TEST(LanguageTest, FindsAnExpression) {
    EXPECT_EQ(findings("a.md", "The node votes no more.", 1).size(), 1U);
    EXPECT_EQ(findings("a.md", "There are no more records.", 1).size(), 0U);
}

TEST(LanguageTest, AvoidsExpressionsThatWereMisread) {
    const fs::path root(GLASSLOG_SOURCE_DIR);
    for (const char* top :
         {"README.md", "core", "docs", "gui", "cli", "scenarios", "sim", "tests"}) {
        std::vector<fs::path> files{root / top};
        if (fs::is_directory(files.front())) {
            files.clear();
            for (const auto& entry : fs::recursive_directory_iterator(root / top))
                if (entry.is_regular_file()) files.push_back(entry.path());
        }
        for (const fs::path& file : files) {
            const std::string path = fs::relative(file, root).string();
            const bool is_exempt = path == "docs/contributing/style.md" ||
                                   path == "tests/tidy/language_test.cpp" || !is_text(file);
            if (is_exempt) continue;
            std::ifstream stream(file);
            int number = 0;
            for (std::string line; std::getline(stream, line);) {
                for (const std::string& one : findings(path, line, ++number))
                    ADD_FAILURE() << one;
            }
        }
    }
}

}  // namespace
}  // namespace glasslog
