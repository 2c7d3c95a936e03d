#pragma once

// All settings, for code that gets a key from a file or a request. Code that wants a particular
// setting uses its declaration in settings/ instead.

#include "core/config/setting.hpp"

#include <variant>

namespace glasslog::config {

// A default value, or the absence of one.
using Literal = std::variant<std::monostate, std::string_view, std::int64_t>;

// Returns the value as a file would spell it.
std::optional<std::string> text_of(const Literal& value);

// What a setting is to the one whose declaration implies it.
enum class Relation : std::uint8_t {
    none,
    default_of_topics,
    override_of_group,
    lowest_of_groups,
    highest_of_groups,
};

// A Setting without its C++ type, or a setting that a declaration implies.
struct Definition {
    std::string_view key = {};
    Resource resource = Resource::broker;
    Type type = Type::unknown;
    Literal default_value = {};  // Kafka's, if Kafka has the setting
    Literal own_default = {};    // only if Glasslog's differs
    std::string_view default_note = {};
    Bounds bounds = {};
    Check check = nullptr;
    Scope scope = Scope::read_only;
    Effect effect = Effect::full;
    std::array<const char*, 3> synonyms = {};  // the broker settings that give the default
    GroupOverride per_group = {};
    Relation relation = Relation::none;
    std::string_view related_key = {};
    std::string_view section = {};  // the title of its header in settings/
    std::string_view about = {};    // empty if `relation` or the protection says it all

    // The value of an unknown key may be a secret too.
    bool is_sensitive() const { return type == Type::password || type == Type::unknown; }
};

// Returns every setting, in the order of the declarations.
std::span<const Definition> all_definitions();

// Returns the settings that DescribeConfigs lists for a resource, sorted by key.
std::span<const Definition* const> listed(Resource resource);

// Returns the setting of listed() with this key. All functions that find return null for an unknown
// key.
const Definition* find(Resource resource, std::string_view key);

// Finds a key of server.properties, without the prefix of a listener.
const Definition* find_in_file(std::string_view key);

// Finds a key of AlterConfigs. For a broker, these include the rates of throttles (KIP-73), and
// listener.name.LISTENER.KEY, which has the definition of KEY (KIP-226).
const Definition* find_alterable(Resource resource, std::string_view key);

// Settings that begin with this, the name of a listener and a dot apply only to that listener.
inline constexpr std::string_view listener_prefix = "listener.name.";

// Returns KEY for listener.name.LISTENER.KEY, and any other key as it is.
std::string_view without_listener(std::string_view key);

// Returns true for a password, key or JAAS entry, also with the prefix of a listener or mechanism.
bool is_secret(std::string_view key);

}  // namespace glasslog::config
