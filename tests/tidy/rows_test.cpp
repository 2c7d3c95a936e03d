// The includes of the product, checked against cmake/rows.txt.

#include "tests/tidy/source_file.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <map>
#include <regex>
#include <set>

namespace glasslog::tidy {
namespace {

// For each folder, all folders that it may include, also itself.
using Rows = std::map<std::string, std::set<std::string>>;

// Reports a folder that names one below it, which is the only way to write a circle.
Rows read_rows(std::istream&& table, Findings& out) {
    Rows rows;
    for (std::string line; std::getline(table, line);) {
        if (line.empty() || starts_with(line, "#")) continue;
        std::istringstream words(line);
        std::string folder;
        std::string word;
        words >> folder >> word;
        std::set<std::string> allowed{folder};
        while (words >> word && word != "|") {
            if (rows.contains(word))
                allowed.insert(rows[word].begin(), rows[word].end());
            else
                out.push_back(fmt::format("{} names {}, which is not above it", folder, word));
        }
        rows[folder] = allowed;
    }
    return rows;
}

const Rows& project_rows() {
    static const Rows rows = [] {
        Findings out;
        Rows read = read_rows(std::ifstream(GLASSLOG_SOURCE_DIR "/cmake/rows.txt"), out);
        EXPECT_EQ(out, Findings{});
        return read;
    }();
    return rows;
}

// Returns the innermost folder of the rows that holds the file, or "" if there is no such folder.
std::string folder_of(std::filesystem::path path) {
    while (!path.empty() && !project_rows().contains(path.string()))
        path = path.parent_path();
    return path.string();
}

bool is_under(const std::string& path, const std::vector<std::string>& places) {
    return std::ranges::any_of(places, [&](const auto& one) { return starts_with(path, one); });
}

bool is_in_machine(const std::string& path) {
    return path.find("/machine/") != std::string::npos || is_under(path,
                                                                   {"core/metadata/image/",
                                                                    "core/metadata/configs/",
                                                                    "core/metadata/controller/",
                                                                    "core/replication/partition/",
                                                                    "core/zookeeper/member/",
                                                                    "core/zookeeper/tree/"});
}

bool may_include(const std::string& from, const std::string& to) {
    if (starts_with(from, "tests/")) return true;
    if (from == "cli/main.cpp") return is_under(to, {"core/", "cli/"});

    // A machine is a value, so no interface for I/O reaches it.
    const bool is_io = is_under(to, {"core/runtime/", "core/storage/", "core/rpc/"}) ||
                       to.find("/driver/") != std::string::npos;
    if (is_in_machine(from) && is_io) return false;

    // The window is a client of ZooKeeper. It reaches servers only through the simulator.
    const bool is_server = is_under(to, {"core/log/", "core/storage/", "core/raft/"}) ||
                           (starts_with(to, "core/zookeeper/") &&
                            !is_under(to, {"core/zookeeper/wire/", "core/zookeeper/client/"}));
    if (starts_with(from, "gui/") && !starts_with(from, "gui/page/") && is_server) return false;

    const auto row = project_rows().find(folder_of(from));
    return row != project_rows().end() && row->second.contains(folder_of(to));
}

// Returns the folders in which the functions of each class are defined, by namespace and class.
std::map<std::string, std::set<std::string>> homes_of_classes(
    const std::vector<SourceFile>& files) {
    static const std::regex definition(R"(^(?:[a-zA-Z][^(=]* )?([A-Z][\w:]*)::~?\w+\()");
    std::map<std::string, std::set<std::string>> homes;
    for (const SourceFile& file : files) {
        if (starts_with(file.path, "tests/") || !ends_with(file.path, ".cpp")) continue;
        std::string space;
        for (const std::string& line : file.lines) {
            if (starts_with(line, "namespace glasslog")) space = line.substr(10, line.size() - 12);
            std::smatch match;
            if (indentation(line) > 0 || line.find("::") == std::string::npos) continue;
            if (!std::regex_search(line, match, definition)) continue;
            homes[space + "::" + match[1].str()].insert(file.path.substr(0, file.path.rfind('/')));
        }
    }
    return homes;
}

TEST(RowsTest, NoIncludePointsUpwards) {
    const std::string directive = "#include \"";
    for (const SourceFile& file : tree()) {
        for (const std::string& line : file.lines) {
            if (!starts_with(line, directive)) continue;
            const std::size_t end = line.find('"', directive.size());
            const std::string target = line.substr(directive.size(), end - directive.size());

            EXPECT_NE(target.find('/'), std::string::npos)
                << file.path << ": include " << target << " by its path from the root";
            EXPECT_TRUE(may_include(file.path, target))
                << file.path << " may not include " << target << ": see cmake/rows.txt";
        }
    }
}

TEST(RowsTest, AClassStaysInOneFolder) {
    for (const auto& [name, folders] : homes_of_classes(tree()))
        EXPECT_EQ(folders.size(), 1U) << fmt::format("{} is defined in {}", name, folders);
}

TEST(RowsTest, FindsAClassInTwoFolders) {
    const std::string text = "namespace glasslog::log {\nint Log::size() const {\n";

    auto homes =
        homes_of_classes({source("core/log/a.cpp", text), source("core/log/b/b.cpp", text)});

    EXPECT_EQ(homes["glasslog::log::Log"].size(), 2U);
}

TEST(RowsTest, FindsACircle) {
    Findings out;

    read_rows(std::istringstream("sim/a | sim/b | one\nsim/b | sim/a | two\n"), out);

    EXPECT_EQ(out, Findings{"sim/a names sim/b, which is not above it"});
}

TEST(RowsTest, FindsAnUpwardInclude) {
    EXPECT_TRUE(may_include("core/storage/x.cpp", "core/base/bytes.hpp"));
    EXPECT_FALSE(may_include("core/log/x.cpp", "core/storage/segment/segment.hpp"));
    EXPECT_FALSE(may_include("core/broker/x.cpp", "sim/world/world.hpp"));
    EXPECT_FALSE(may_include("sim/language/x.cpp", "sim/run/run.hpp"));
    EXPECT_FALSE(may_include("sim/run/x.cpp", "core/os/process.hpp"));
    EXPECT_FALSE(may_include("gui/window/x.cpp", "sim/run/run.hpp"));
    EXPECT_FALSE(may_include("gui/window/x.cpp", "sim/world/world.hpp"));
    EXPECT_FALSE(may_include("gui/stage/x.cpp", "sim/run/run.hpp"));
    EXPECT_TRUE(may_include("gui/window/shell/x.cpp", "sim/run/run.hpp"));
    EXPECT_FALSE(may_include("core/unlisted/x.cpp", "core/base/bytes.hpp"));
}

TEST(RowsTest, KeepsInputAndOutputAwayFromMachines) {
    EXPECT_FALSE(may_include("core/replication/partition/x.cpp", "core/runtime/disk.hpp"));
    EXPECT_FALSE(may_include("core/raft/machine/x.cpp", "core/raft/driver/driver.hpp"));
}

TEST(RowsTest, KeepsServersAndTheLibrariesOfSchemasOutOfOtherPrograms) {
    EXPECT_FALSE(may_include("cli/client/x.cpp", "core/schema/serde/codec.hpp"));
    EXPECT_TRUE(may_include("gui/window/x.cpp", "core/schema/registry.hpp"));
    EXPECT_TRUE(may_include("gui/window/x.cpp", "core/zookeeper/client/client.hpp"));
    EXPECT_FALSE(may_include("gui/window/x.cpp", "core/zookeeper/tree/tree.hpp"));
}

}  // namespace
}  // namespace glasslog::tidy
