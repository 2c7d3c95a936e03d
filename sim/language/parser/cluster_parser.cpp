#include "sim/language/parser/cluster_parser.hpp"

#include "core/base/text/nearest_word.hpp"
#include "core/base/text/parse.hpp"
#include "sim/language/parser/scenario_parser.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/server_properties.hpp"
#include "sim/language/setting_errors.hpp"
#include "sim/language/setup.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace glasslog::sim {
namespace {

constexpr std::int64_t members_max = 9;

class ClusterParser {
public:
    using Taken = Expected<void, InputError>;

    ClusterParser(TokenReader& line,
                  const std::set<std::string>& loads,
                  std::set<std::string>& names,
                  Scenario& into)
        : line_(line), loads_(loads), names_(names), scenario_(into) {}

    Taken parse() {
        names_.insert(role_words().begin(), role_words().end());
        const bool has_brokers = TRY(line_.take_one_of({"brokers", "ensemble"})) == "brokers";
        place_ = line_.place();
        TRY(has_brokers ? take_members("b", scenario_.brokers)
                        : take_members("z", scenario_.ensemble));
        while (!line_.is_at_end())
            TRY(take_option());
        std::erase_if(scenario_.late_brokers, [this](const std::string& name) {
            return std::ranges::count(scenario_.brokers, name) == 0;
        });
        if (scenario_.is_zookeeper_mode) TRY(replace_controllers());
        TRY(check_coordination());
        const bool needs_format = !scenario_.release.empty() || scenario_.is_quorum_static;
        if (needs_format && scenario_.controllers.empty()) combine_all();
        return check_settings();
    }

private:
    Taken take_option() {
        const bool has_brokers = !scenario_.brokers.empty();
        const std::string word = line_.peek().text;
        if (line_.skip("reactors")) {
            scenario_.reactors = static_cast<std::int32_t>(TRY(line_.take_count(1, 8)));
        } else if (has_brokers && line_.skip("directories")) {
            scenario_.directories = static_cast<std::int32_t>(TRY(line_.take_count(1, 9)));
        } else if (has_brokers && line_.skip("brokers")) {
            forget(scenario_.brokers);
            TRY(take_members("b", scenario_.brokers));
            if (scenario_.is_combined) combine_all();
        } else if (has_brokers && line_.skip("controllers")) {
            TRY(take_controllers());
        } else if (scenario_.ensemble.empty() && line_.skip("ensemble")) {
            TRY(take_members("z", scenario_.ensemble));
        } else if (has_brokers && line_.skip("coordination")) {
            const std::string mode = TRY(line_.take_one_of({"kraft", "zookeeper"}));
            scenario_.is_zookeeper_mode = mode == "zookeeper";
        } else if (has_brokers && line_.skip("later")) {
            TRY(take_late_broker());
        } else if (has_brokers && line_.skip("release")) {
            scenario_.release = TRY(take_release(line_));
        } else if (has_brokers && line_.skip("quorum")) {
            scenario_.is_quorum_static = TRY(line_.take_one_of({"static", "dynamic"})) == "static";
        } else if (has_brokers && line_.skip("clients")) {
            const auto choices = find_tuning_option("versions")->word->choices;
            scenario_.client_versions = TRY(line_.take_one_of({choices.begin(), choices.end()}));
        } else if (word.find('=') != std::string::npos) {
            TRY(take_setting(
                line_,
                is_of_ensemble(word) ? scenario_.ensemble_configs : scenario_.broker_configs));
        } else {
            return Unexpected{line_.error(
                has_brokers
                    ? phrase("controllers, quorum, release, clients, ensemble, coordination, "
                             "reactors, directories, later or key=value")
                    : phrase("key=value, as in zoo.cfg"),
                {"controllers", "ensemble", "coordination", "reactors"})};
        }
        return {};
    }

    // The keys of zoo.cfg that matter here have no dot, and those of a broker have one.
    bool is_of_ensemble(const std::string& setting) const {
        const bool has_ensemble = !scenario_.ensemble.empty() || scenario_.is_zookeeper_mode;
        return scenario_.brokers.empty() || (has_ensemble && setting.find('.') > setting.find('='));
    }

    bool is_at_option() const {
        const std::string& text = line_.peek().text;
        return text == "reactors" || text == "controllers" || text == "release" ||
               text == "later" || text == "ensemble" || text == "coordination" ||
               text == "directories" || text == "quorum" || text == "clients" ||
               text == "brokers" || text.find('=') != std::string::npos;
    }

    // The first broker always starts, so that clients have a bootstrap server.
    Taken take_late_broker() {
        const std::vector<std::string> others(scenario_.brokers.begin() + 1,
                                              scenario_.brokers.end());
        scenario_.late_brokers.push_back(
            TRY(line_.take_name(phrase("a broker except the first, which is the clients' way in"),
                                others)));
        return {};
    }

    // Takes "3", "combined" for all brokers, or names, of which some may be those of brokers.
    Taken take_controllers() {
        forget(scenario_.controllers);
        names_.insert(scenario_.brokers.begin(), scenario_.brokers.end());
        scenario_.is_combined = false;
        const bool is_c_taken = std::ranges::any_of(loads_, [](const std::string& name) {
            return name.starts_with('c') && parse_number<int>(name.substr(1));
        });
        if (!line_.skip("combined"))
            return take_members(is_c_taken ? "k" : "c", scenario_.controllers);
        combine_all();
        return {};
    }

    // As with settings, the last list of members wins, so that a change can replace one.
    void forget(std::vector<std::string>& members) {
        for (const std::string& name : std::exchange(members, {}))
            names_.erase(name);
    }

    void combine_all() {
        scenario_.is_combined = true;
        scenario_.controllers = scenario_.brokers;
    }

    // Names, or a number: "3" with the letter c means c1 c2 c3.
    Taken take_members(const std::string& letter, std::vector<std::string>& into) {
        const TextPlace place = line_.place();
        if (parse_number<std::int64_t>(line_.peek().text)) {
            const auto count = static_cast<std::size_t>(TRY(line_.take_count(1, members_max)));
            return add_numbered(letter, count, place, into);
        }
        do {
            const std::string name = line_.peek().text;
            const bool is_combined = &into == &scenario_.controllers &&
                                     std::ranges::count(scenario_.brokers, name) > 0 &&
                                     std::ranges::count(into, name) == 0;
            if (!is_combined || !line_.skip(name)) TRY(take_node_name(line_, names_));
            into.push_back(name);
        } while (!line_.is_at_end() && !is_at_option());
        return {};
    }

    Taken add_numbered(const std::string& letter,
                       std::size_t count,
                       TextPlace place,
                       std::vector<std::string>& into) {
        for (std::size_t i = 1; i <= count; ++i) {
            const std::string name = fmt::format("{}{}", letter, i);
            if (!names_.insert(name).second) {
                return Unexpected{line_.error_at(place,
                                                 phrase("the name '%1' is already used", name),
                                                 phrase("unused names"),
                                                 phrase("for example %1x %1y", letter))};
            }
            into.push_back(name);
        }
        return {};
    }

    // Separate controllers become ZooKeeper servers and keep their names, which steps may use.
    Taken replace_controllers() {
        std::vector<std::string> controllers = std::exchange(scenario_.controllers, {});
        for (const std::string& broker : scenario_.brokers)
            std::erase(controllers, broker);
        scenario_.is_combined = scenario_.is_quorum_static = false;
        scenario_.release.clear();
        if (!scenario_.ensemble.empty()) return {};
        if (!controllers.empty()) {
            scenario_.ensemble = controllers;
            return {};
        }
        return add_numbered("z", scenario_.brokers.size() > 1 ? 3 : 1, place_, scenario_.ensemble);
    }

    Taken check_coordination() const {
        const bool is_coordinated = !scenario_.controllers.empty() || scenario_.is_zookeeper_mode;
        if (scenario_.brokers.size() <= 1 || is_coordinated) return {};
        Wording hint = phrase("for example %1", "controllers 3");
        if (!scenario_.ensemble.empty()) hint = phrase("add coordination zookeeper");
        for (const std::string& name : scenario_.brokers) {
            const std::string meant = nearest_word(name, {"controllers", "reactors"});
            if (!meant.empty()) hint = phrase("did you mean '%1'?", meant);
        }
        return Unexpected{line_.error_at(place_,
                                         phrase("several brokers without controllers"),
                                         phrase("one broker, or a list of controllers"),
                                         hint)};
    }

    // The readers of settings do not know the position in the scenario. Without the name of a
    // file, the `where` of their errors is a key, or empty.
    Unexpected<InputError> at_cluster(const InputError& error,
                                      const broker::Properties& file = {}) const {
        return Unexpected{line_.error_at(place_, server_file_error(error, file))};
    }

    Taken check_settings() const {
        for (const std::string& name : scenario_.ensemble) {
            const auto config = ensemble_config(scenario_, name, "");
            if (!config) return at_cluster(config.error());
        }
        for (const std::string& name : server_names(scenario_)) {
            const broker::Properties file = server_properties(scenario_, name);
            const auto config = broker::config_from(file, "");
            if (!config) return at_cluster(config.error(), file);
            for (const std::string& key : broker::unknown_keys(*config)) {
                return Unexpected{line_.error_at(place_,
                                                 phrase("unknown broker setting %1", key),
                                                 {},
                                                 similar_setting(config::Resource::broker, key))};
            }
        }
        return {};
    }

    TokenReader& line_;
    const std::set<std::string>& loads_;
    std::set<std::string>& names_;
    Scenario& scenario_;
    TextPlace place_;
};

}  // namespace

Expected<void, InputError> take_cluster(TokenReader& line,
                                        const std::set<std::string>& loads,
                                        std::set<std::string>& names,
                                        Scenario& into) {
    return ClusterParser(line, loads, names, into).parse();
}

Expected<std::string, InputError> take_new_name(TokenReader& line, std::set<std::string>& names) {
    const TextPlace place = line.place();
    std::string name = TRY(line.take_word(phrase("a name")));
    if (names.insert(name).second) return name;
    return Unexpected{
        line.error_at(place,
                      phrase("the name '%1' is already used", name),
                      phrase("an unused name"),
                      phrase("'brokers N' and 'controllers N' use the names b1, … and c1, …"))};
}

Expected<std::string, InputError> take_node_name(TokenReader& line, std::set<std::string>& names) {
    const TextPlace place = line.place();
    std::string name = TRY(take_new_name(line, names));
    const bool is_own_client = name == "admin" || name == "auditor" || name == "operator";
    if (!is_own_client && !name.ends_with(copy_suffix)) return name;
    return Unexpected{line.error_at(place,
                                    phrase("'%1' is a node of the simulator", name),
                                    phrase("another name"),
                                    {})};
}

}  // namespace glasslog::sim
