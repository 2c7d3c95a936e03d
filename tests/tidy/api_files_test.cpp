// A new API key touches at most four files: docs/contributing/adding-an-api.md.
// Clients that use the API do not count, nor do rights and checks other than the default. The
// APIs of this test may be named in their declaration, the list of APIs, one handler file and their
// tests. A fifth file that must name each API names these too.

#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <map>
#include <regex>
#include <string>
#include <vector>

namespace glasslog {
namespace {

namespace fs = std::filesystem;

// Contents of files by their paths from the root.
using Tree = std::map<std::string, std::string>;

std::string read(const fs::path& path) {
    std::ifstream stream(path);
    return {std::istreambuf_iterator<char>(stream), {}};
}

Tree source_tree() {
    const fs::path root(GLASSLOG_SOURCE_DIR);
    Tree tree;
    for (const char* top : {"core", "sim", "gui", "cli", "tests"}) {
        for (const auto& entry : fs::recursive_directory_iterator(root / top)) {
            const std::string path = fs::relative(entry.path(), root).string();
            const bool is_source = path.ends_with(".cpp") || path.ends_with(".hpp") ||
                                   path.ends_with("CMakeLists.txt");
            if (is_source) tree.emplace(path, read(entry.path()));
        }
    }
    return tree;
}

// The files that name an API, as "DescribeLogDirs" or "describe_log_dirs", and count.
std::vector<std::string> files_of(const std::string& api, const Tree& tree) {
    std::string file_name;
    for (const char c : api) {
        const bool is_upper = c >= 'A' && c <= 'Z';
        if (is_upper && !file_name.empty()) file_name += '_';
        file_name += is_upper ? static_cast<char>(c - 'A' + 'a') : c;
    }
    std::vector<std::string> found;
    for (const auto& [path, text] : tree) {
        const bool is_named =
            text.find(api) != std::string::npos || text.find(file_name) != std::string::npos;
        const bool is_optional = path.ends_with("_test.cpp") || path.starts_with("core/client/") ||
                                 path.starts_with("sim/workloads/") ||
                                 path.starts_with("core/broker/security/screen") ||
                                 path.starts_with("sim/checkers/servers/");
        if (is_named && !is_optional) found.push_back(path);
    }
    return found;
}

void expect_files(const std::string& api, const std::string& list, const std::string& handler) {
    std::vector<std::string> found = files_of(api, source_tree());

    const auto is_expected = [&](const std::string& path) {
        return path.starts_with("core/protocol/messages/") || path == list || path == handler;
    };
    EXPECT_EQ(found.size(), 3U) << api << ": its declaration, the list and the handler";
    std::erase_if(found, is_expected);
    for (const std::string& path : found)
        ADD_FAILURE() << path << " names " << api << ": derive it from " << list;
}

TEST(ApiFilesTest, AnApiOfBrokersTakesFourFiles) {
    expect_files("DescribeLogDirs",
                 "core/protocol/api_list.hpp",
                 "core/broker/handlers/log_dirs.cpp");
    expect_files("OffsetForLeaderEpoch",
                 "core/protocol/api_list.hpp",
                 "core/broker/handlers/offsets.cpp");
}

TEST(ApiFilesTest, AnApiOfTheControllerTakesFourFiles) {
    expect_files("ListPartitionReassignments",
                 "core/protocol/controller_api_list.hpp",
                 "core/metadata/controller/reassignment.cpp");
}

TEST(ApiFilesTest, TheDocumentedRecipeHasFourFiles) {
    const std::string recipe =
        read(fs::path(GLASSLOG_SOURCE_DIR) / "docs/contributing/adding-an-api.md");

    const std::regex row("\n\\| (?!file|-)");
    const auto rows = std::distance(std::sregex_iterator(recipe.begin(), recipe.end(), row), {});

    EXPECT_EQ(rows, 4);
}

TEST(ApiFilesTest, FindsAFifthFile) {
    const Tree tree{{"core/protocol/messages/groups/list_groups.hpp", "struct ListGroupsRequest {"},
                    {"core/broker/metrics.cpp", "case ApiKey::list_groups:"},
                    {"core/broker/groups.cpp", "struct Group {"},
                    {"tests/core/broker/groups_test.cpp", "ListGroupsRequest request;"}};

    EXPECT_EQ(files_of("ListGroups", tree),
              (std::vector<std::string>{"core/broker/metrics.cpp",
                                        "core/protocol/messages/groups/list_groups.hpp"}));
}

}  // namespace
}  // namespace glasslog
