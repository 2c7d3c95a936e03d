#pragma once

// What a container gives its first process: variables, and files that are mounted.

#include "cli/common/commands.hpp"
#include "cli/node/broker/variables.hpp"
#include "core/broker/config/config.hpp"

#include <set>

namespace glasslog::cli::container {

// An entry of KAFKA_CREATE_TOPICS.
struct FirstTopic {
    std::string name;
    std::string partition_count;
    std::int16_t replica_count = 1;
    Words settings = {};  // KEY=VALUE
};

// The result of a translation.
struct Plan {
    broker::Properties settings;
    std::map<std::string, std::string> files = {};  // content by path; a relative path is temporary
    Words notes = {};                               // a line for each variable without effect

    // These are empty for ZooKeeper.
    std::map<std::string, std::string> sources = {};  // the variable of each setting
    std::string cluster_id = {};                      // empty: the stored one, or else the default
    Words format_options = {};                        // for `glasslog storage format`
    std::vector<runtime::Credentials> scram_users = {};
    std::vector<FirstTopic> topics = {};
    std::string jaas_file = {};
};

// Each variable can be taken once, so that those which are left can be reported.
class Environment {
public:
    // Leaves out the variables with which Kubernetes announces its services.
    explicit Environment(Variables variables);

    // Returns the value of the first of these that is set and not empty, or an empty text.
    std::string take(std::initializer_list<std::string_view> names);

    // Works like take(). In place of NAME, the variable NAME_FILE can name a file with the value.
    Expected<std::string, InputError> take_secret(std::string_view name);

    // Returns the output of the shell command in the first of these, or an empty text. A command
    // that prints nothing is an error, or only a line in `notes` if the node can do without it.
    Expected<std::string, InputError> take_output(std::initializer_list<std::string_view> names,
                                                  Words* notes = nullptr);

    // Removes and returns the variables that begin with this prefix.
    Variables take_all(std::string_view prefix);

    // These also see the variables that were taken. Only the last counts empty ones.
    bool has(std::string_view name) const;
    bool has_secret(std::string_view name) const;
    bool has_prefix(std::string_view prefix) const;

private:
    Variables all_;
    Variables left_;
};

// Returns true for "yes", "true" and "1".
bool is_yes(std::string_view value);

// Splits a list whose separators are commas, semicolons or spaces.
Words items_of(std::string list);

// Returns the first of these directories that lies on a volume, or else the last one. Each family
// of images has its own, and data that is written elsewhere would vanish with the container. One
// with the entry `mark` has data and comes first, so that a further mount cannot hide that data.
std::string directory_on_volume(const Words& candidates, const std::string& mark);

// Returns the content without the line break at its end.
Expected<std::string, InputError> read_secret(const std::string& path);

// Adds the settings of a file, if it exists. Those that the plan has already stay.
Expected<void, InputError> add_mounted_file(const std::string& path, Plan& plan);

// These translate the variables and mounted files of the images of Apache, Confluent, Bitnami and
// wurstmeister (docs/how-to/replace-the-image.md).
Expected<Plan, InputError> plan_node(Environment environment);
Expected<Plan, InputError> plan_zookeeper(Environment environment);

// The parts of plan_node() for TLS and SASL. They need the listeners.
Expected<void, InputError> add_stores(Environment& environment, Plan& plan);
Expected<void, InputError> add_logins(Environment& environment, Plan& plan);

// The listeners of a setting by their names, each as "HOST:PORT".
std::map<std::string, std::string> listeners_in(const Plan& plan, const std::string& key);

// Only Bitnami's image reads these prefixes and names.
bool is_of_bitnami(const Environment& environment);

}  // namespace glasslog::cli::container
