// kafka-configs: one call can stand for several of our commands, because it sets and removes
// settings, quotas and the passwords of SCRAM.

#include "cli/common/key_values.hpp"
#include "cli/kafka/tools/tools.hpp"
#include "cli/kafka/tools/values.hpp"
#include "core/base/text/parse.hpp"
#include "core/os/settings/dialing.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

namespace glasslog::cli::kafka {
namespace {

// `type` is in the singular, as in our options. The name is empty for the default of the type.
struct Entity {
    std::string type;
    std::optional<std::string> name = {};
};

Unexpected<InputError> configs_error(std::string what, std::string expected = {}) {
    return Unexpected{InputError{"kafka-configs", std::move(what), std::move(expected), {}}};
}

// The n-th --entity-name or --entity-default belongs to the n-th --entity-type.
Expected<std::vector<Entity>, InputError> named_entities(const Call& call) {
    const Words types{"topic", "broker", "client", "user", "group"};
    // An empty name, as of a variable that is not set, must not change the default for all.
    for (const auto& [spelling, value] : call.options) {
        if (spelling->takes == Takes::value && value.empty())
            return configs_error(fmt::format("{} is empty", spelling->names));
    }
    if (!call.other_words.empty()) return configs_error("the line has words of glasslog config");
    std::vector<Entity> entities;
    for (const std::string& plural : call.values("--entity-type")) {
        entities.push_back({plural.substr(0, plural.size() - 1)});
        if (std::ranges::count(types, entities.back().type) == 0)
            return configs_error(fmt::format("the type '{}' is not supported", plural),
                                 "topics, brokers, clients, users or groups");
    }
    std::size_t named_count = 0;
    for (const auto& [spelling, value] : call.options) {
        if (spelling->names != "--entity-name" && spelling->names != "--entity-default") continue;
        if (named_count == entities.size()) return configs_error("an entity has no --entity-type");
        entities[named_count++].name = value;
    }
    for (const std::string& type : types) {
        for (const std::string& name : call.values("--" + type))
            entities.push_back({type, name});
        if (call.has(fmt::format("--{}-defaults", type))) entities.push_back({type, ""});
    }
    if (entities.empty()) return configs_error("no entity is named", "--entity-type TYPE");
    return entities;
}

Words subject_words(const std::vector<Entity>& entities) {
    Words words;
    for (const auto& [type, name] : entities) {
        if (!name) {
            words.insert(words.end(), {"--each", type});
        } else if (name->empty()) {
            words.push_back(fmt::format("--all-{}s", type));
        } else {
            words.insert(words.end(), {"--" + type, *name});
        }
    }
    return words;
}

// " key = value " becomes "key=value".
std::string without_blanks(std::string_view entry) {
    const std::size_t equals = entry.find('=');
    if (equals == entry.npos) return std::string(trim(entry));
    return fmt::format("{}={}", trim(entry.substr(0, equals)), trim(entry.substr(equals + 1)));
}

// Splits at the commas that are not in brackets.
Words entries_of(const std::vector<std::string>& lists) {
    Words entries;
    for (const std::string& list : lists) {
        entries.emplace_back();
        bool is_in_brackets = false;
        for (const char c : list) {
            if (c == '[' || c == ']') is_in_brackets = c == '[';
            if (c == ',' && !is_in_brackets) {
                entries.emplace_back();
            } else {
                entries.back() += c;
            }
        }
    }
    for (std::string& entry : entries)
        entry = without_blanks(entry);
    std::erase(entries, "");
    return entries;
}

// Collects commands that have the same options for connecting.
class CommandLines {
public:
    CommandLines(const Call& call, Translation common)
        : all_(std::move(common)),
          connecting_(all_.commands.front().begin() + std::ssize(words_of(call.form->command)),
                      all_.commands.front().end()) {
        all_.commands.clear();
    }

    void add(std::initializer_list<Words> parts) {
        Words& line = all_.commands.emplace_back();
        for (const Words& part : parts)
            line.insert(line.end(), part.begin(), part.end());
        line.insert(line.end(), connecting_.begin(), connecting_.end());
    }

    Translation done(std::string closing) {
        all_.closing = std::move(closing);
        return std::move(all_);
    }

private:
    Translation all_;
    Words connecting_;
};

// entry: "SCRAM-SHA-256=[iterations=8192,password=secret]".
Expected<Words, InputError> password_words(const std::string& entry) {
    const std::string plain = TRY(without_brackets(entry));
    const std::size_t equals = plain.find('=');
    // The error of the parser would show the password.
    auto parsed = parse_key_values(entries_of({plain.substr(equals + 1)}), "");
    if (!parsed || (*parsed)["password"].empty())
        return configs_error("the credential is not valid",
                             "SCRAM-SHA-256=[password=SECRET], without a comma in SECRET");
    auto& parts = *parsed;
    Words words{"--mechanism", plain.substr(0, equals), "--password", parts["password"]};
    if (parts.contains("iterations"))
        words.insert(words.end(), {"--iterations", parts["iterations"]});
    return words;
}

Expected<Words, InputError> added_settings(const Call& call) {
    Words added = entries_of(call.values("--add-config"));
    for (const std::string& path : call.values("--add-config-file")) {
        for (const auto& [key, value] : TRY(os::read_client_file(path)))
            added.push_back(fmt::format("{}={}", key, value));
    }
    return added;
}

// One command, so that all changes are made or none.
Words change_command(const Words& settings, const Words& removed_keys) {
    Words words{"config", settings.empty() ? "unset" : "set"};
    words.insert(words.end(), settings.begin(), settings.end());
    for (const std::string& key : removed_keys)
        words.push_back(settings.empty() ? key : "--unset=" + key);
    return words;
}

}  // namespace

Expected<Translation, InputError> describe_entity(Call call) {
    if (call.has("--bootstrap-controller"))
        return configs_error("controllers do not describe settings", "--bootstrap-server");
    const std::vector<Entity> entities = TRY(named_entities(call));
    CommandLines lines(call, TRY(by_table(call)));
    lines.add({{"config", "describe"},
               subject_words(entities),
               call.has("--all") ? Words{"--all"} : Words()});
    const auto& [type, name] = entities.front();
    if (entities.size() == 1 && type == "user" && name != "")
        lines.add({{"user", "list"}, name ? Words{*name} : Words()});
    return lines.done({});
}

Expected<Translation, InputError> alter_entity(Call call) {
    const std::vector<Entity> entities = TRY(named_entities(call));
    if (std::ranges::any_of(entities, [](const Entity& one) { return !one.name; }))
        return configs_error("an entity has no name", "--entity-name NAME, or --entity-default");
    const std::string& type = entities.front().type;
    const std::string& name = *entities.front().name;
    if (type == "user" && call.has("--bootstrap-controller"))
        return configs_error("only brokers change the quotas and passwords of users",
                             "--bootstrap-server");
    const auto is_password = [&](const std::string& entry) {
        return type == "user" && entry.starts_with("SCRAM-");
    };
    CommandLines lines(call, TRY(by_table(call)));
    Words settings;
    for (const std::string& entry : TRY(added_settings(call))) {
        if (!is_password(entry)) {
            settings.push_back(TRY(without_brackets(entry)));
            continue;
        }
        if (entities.size() > 1) return configs_error("a password belongs to a user alone");
        const Words password = TRY(password_words(entry));
        lines.add({{"user", "add", name}, password});
    }
    Words keys;
    for (const std::string& key : entries_of(call.values("--delete-config"))) {
        if (is_password(key) && entities.size() == 1) {
            lines.add({{"user", "remove", name, "--mechanism", key}});
        } else {
            keys.push_back(key);
        }
    }
    if (!settings.empty() || !keys.empty())
        lines.add({change_command(settings, keys), subject_words(entities)});
    Translation all = lines.done(
        name.empty()
            ? fmt::format("Completed updating default config for {}s in the cluster.", type)
            : fmt::format("Completed updating config for {} {}.", type, name));
    if (all.commands.empty())
        return configs_error("nothing is changed", "--add-config or --delete-config");
    return all;
}

Expected<Translation, InputError> alter_topic(Call call) {
    Words settings = call.values("--config");
    const Words keys = call.values("--delete-config");
    if (settings.empty() && keys.empty()) return by_table(call);
    if (call.has("--partitions") || call.has("--if-exists") || !call.has("--topic"))
        return Unexpected{
            InputError{"--alter",
                       "a change of settings needs --topic, and no --partitions or --if-exists",
                       {},
                       {}}};
    const std::string topic = call.values("--topic").back();
    const Form of_settings{.chosen_by = {}, .command = "config set", .habits = patient};
    call.form = &of_settings;
    CommandLines lines(call, TRY(by_table(call)));
    for (std::string& setting : settings)
        setting = TRY(without_brackets(setting));
    lines.add({change_command(settings, keys)});
    return lines.done(fmt::format("Updated config for topic {}.", topic));
}

}  // namespace glasslog::cli::kafka
