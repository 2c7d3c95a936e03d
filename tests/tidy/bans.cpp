// Every ban says what to use instead.

#include "tests/tidy/source_file.hpp"

#include <fmt/format.h>

#include <regex>

namespace glasslog::tidy {
namespace {

struct Ban {
    std::string pattern;
    std::string instead;
    std::vector<std::string> where;   // path prefixes
    std::vector<std::string> except;  // path prefixes
    // A line without any of these cannot match: std::regex is slow, most lines are innocent.
    std::vector<std::string> triggers;
};

// Spelled apart, so that a search finds only what is left over.
const std::string to_do = std::string("TO") + "DO";
const std::string fix_me = std::string("FIX") + "ME";
const std::string three_x(3, 'X');
const std::string simulated = std::string("is_simu") + "lated";
const std::string simulation = std::string("SIMU") + "LATION";

const std::vector<Ban>& word_bans() {
    static const std::vector<std::string> core_and_sim{"core/", "sim/", "cli/"};
    static const std::vector<std::string> product{"core/", "sim/", "gui/", "cli/"};
    static const std::vector<std::string> everything{"core/", "sim/", "gui/", "cli/", "tests/"};
    static const std::vector<std::string> real_world{"core/os/", "cli/"};
    static const std::vector<Ban> list{
        {R"(\bunordered_\w+)",
         "std::map, a sorted vector or base/hash_map",
         core_and_sim,
         real_world,
         {"unordered_"}},
        {R"(\bstd::hash\b)", "StableHash", core_and_sim, real_world, {"std::hash"}},
        {R"(_distribution\b|\bstd::shuffle\b|\brandom_device\b|\bmt19937)",
         "runtime::Random",
         core_and_sim,
         {},
         {"_distribution", "shuffle", "random_device", "mt19937"}},
        {R"(\b(s?rand)\()", "runtime::Random", everything, {}, {"rand("}},
        {R"(\b(system_clock|steady_clock|high_resolution_clock)\b)",
         "runtime::Clock",
         core_and_sim,
         {"core/os/", "core/schema/serde/"},
         {"_clock"}},
        {R"(\b(double|float)\b)",
         "Ratio, Duration or integers",
         core_and_sim,
         {"cli/", "core/schema/serde/"},
         {"double", "float"}},
        {R"(\bstd::(thread|mutex|jthread|condition_variable|atomic|future|async)\b)"
         R"(|\bstd::(lock_guard|unique_lock)\b)",
         "the executor, or core/os",
         core_and_sim,
         {"core/os/"},
         {"std::"}},
        {R"(\b(getenv|setlocale)\b|\bstd::locale\b)",
         "Config",
         core_and_sim,
         real_world,
         {"getenv", "setlocale", "std::locale"}},
        {R"(\bthread_local\b)", "a member", everything, {}, {"thread_local"}},
        {R"(\bthrow\b)", "Expected", product, {}, {"throw"}},
        // Two builds compile these without the code for exceptions (-fignore-exceptions).
        {R"(\bcatch \()", "Expected", product, {"cli/", "core/os/", "core/schema/"}, {"catch"}},
        {R"(\bco_(await|return|yield)\b)", "a named state", everything, {}, {"co_"}},
        {R"(\bassert\()", "CHECK", everything, {}, {"assert("}},
        {R"(\busing namespace\b)", "names", everything, {}, {"using namespace"}},
        {"\\b(" + to_do + "|" + fix_me + "|" + three_x + ")\\b",
         "an issue, or the fix",
         everything,
         {},
         {to_do, fix_me, three_x}},
        {"\\b" + simulated + "\\b|ifdef " + simulation,
         "an interface of core/runtime",
         everything,
         {},
         {simulated, simulation}},
        {R"(\bmalloc\(|\bfree\(|\bnew\s+char\[)",
         "std::vector or Bytes",
         core_and_sim,
         {},
         {"malloc(", "free(", "char["}},
        {R"(\b(sleep_for|usleep|sleep)\()",
         "virtual time, or a condition",
         everything,
         {"tests/bench/load.cpp"},  // it paces a load in real time
         {"sleep"}},
    };
    return list;
}

const std::vector<Ban>& include_bans() {
    static const std::vector<std::string> core_and_sim{"core/", "sim/", "cli/"};
    static const std::vector<std::string> real_world{"core/os/",
                                                     "cli/",
                                                     "core/schema/",
                                                     "sim/host/"};
    static const std::vector<Ban> list{
        {R"(#include <(thread|mutex|atomic|condition_variable|future)>)"
         R"(|#include <(random|regex|iostream|locale|chrono)>)",
         "core/os, cli or nothing",
         core_and_sim,
         real_world,
         {"#include <"}},
        {R"(#include <(boost/asio|sys/|unistd|fcntl|netinet|arpa/|poll|csignal|pthread))",
         "core/os",
         {"core/", "sim/", "gui/", "cli/"},
         real_world,
         {"#include <"}},
        {R"(#include <Q)", "gui/", core_and_sim, {}, {"#include <Q"}},
        {R"(#include <Q)",
         "gui/window",
         {"gui/model/",
          "gui/scene/",
          "gui/session/",
          "gui/page/",
          "gui/classroom/",
          "gui/controls/",
          "gui/stage/",
          "gui/workshop/",
          "gui/app/"},
         {},
         {"#include <Q"}},
    };
    return list;
}

const std::vector<Ban>& bans() {
    static const std::vector<Ban> all = [] {
        std::vector<Ban> joined = word_bans();
        joined.insert(joined.end(), include_bans().begin(), include_bans().end());
        return joined;
    }();
    return all;
}

bool under_any(const std::string& path, const std::vector<std::string>& prefixes) {
    return std::ranges::any_of(prefixes,
                               [&](const std::string& p) { return starts_with(path, p); });
}

}  // namespace

void check_bans(const SourceFile& file, Findings& out) {
    static const std::vector<std::regex> patterns = [] {
        std::vector<std::regex> compiled;
        for (const Ban& ban : bans())
            compiled.emplace_back(ban.pattern);
        return compiled;
    }();
    if (file.path == "tests/tidy/bans.cpp") return;
    for (std::size_t b = 0; b < bans().size(); ++b) {
        const Ban& ban = bans()[b];
        if (!under_any(file.path, ban.where) || under_any(file.path, ban.except)) continue;
        const bool in_prose = ban.pattern.find(fix_me) != std::string::npos;
        for (std::size_t i = 0; i < file.lines.size(); ++i) {
            if (!contains_any(file.lines[i], ban.triggers)) continue;
            const std::string text = in_prose ? file.lines[i] : code_of(file.lines[i]);
            std::smatch match;
            if (!std::regex_search(text, match, patterns[b])) continue;
            out.push_back(
                fmt::format("{}:{}: '{}': use {}", file.path, i + 1, match.str(), ban.instead));
        }
    }
}

}  // namespace glasslog::tidy
