#include "core/config/advice.hpp"

#include "core/base/check.hpp"
#include "core/base/text/nearest_word.hpp"
#include "core/config/modes.hpp"
#include "core/config/protections.hpp"
#include "core/config/settings/security.hpp"

#include <fmt/format.h>

namespace glasslog::config {
namespace {

std::string meaning_of(const Definition& definition) {
    const std::string_view related = definition.related_key;
    switch (definition.relation) {
        case Relation::none:
            return std::string(definition.about);
        case Relation::default_of_topics:
            return fmt::format("Gives topics their default for {}. {}", related, definition.about);
        case Relation::override_of_group:
            return fmt::format("Overrides {} for this group. {}", related, definition.about);
        case Relation::lowest_of_groups:
            return fmt::format("No group can set its {} lower than this.", related);
        case Relation::highest_of_groups:
            return fmt::format("No group can set its {} higher than this.", related);
    }
    UNREACHABLE();
}

// Only these families of settings are read for each listener. A mechanism of SASL can stand between
// the listener and the key.
std::string_view key_within_listener(std::string_view key) {
    for (const std::string_view family :
         {".ssl.", ".sasl.", ".connection.failed.", ".connections.max.reauth", ".max.connection"}) {
        const std::size_t own = key.rfind(family);
        if (key.starts_with(listener_prefix) && own != key.npos) key.remove_prefix(own + 1);
    }
    return key;
}

bool is_applied_when_altered(Resource resource, std::string_view key) {
    if (resource == Resource::group) return true;  // The controller refuses an unknown key.
    if (resource == Resource::broker && key.starts_with(listener_prefix)) {
        const std::string_view own = key_within_listener(key);
        return has_effect(own) && own != settings::ssl_principal_mapping_rules.key &&
               (own.starts_with("ssl.") || own.starts_with("max.connection"));
    }
    const Definition* definition = find_alterable(resource, key);
    if (definition == nullptr) definition = find(resource, key, Mode::zookeeper);
    if (definition == nullptr) return false;
    // A topic reads its default from all layers, in whichever unit it is given.
    return definition->relation == Relation::default_of_topics ? definition->effect == Effect::full
                                                               : applies_at_run_time(*definition);
}

}  // namespace

std::string documentation(const Definition& definition) {
    if (const Protection* const protection = find_protection(definition.key)) {
        return fmt::format(
            "Glasslog does not support this setting, and rejects any value but the default: if it "
            "were ignored, {}. Instead, {}.",
            protection->consequence,
            protection->alternative);
    }
    const bool is_ignored = definition.effect == Effect::none;
    return meaning_of(definition) + (is_ignored ? " It has no effect in Glasslog." : "");
}

std::string nearest_key(Resource resource, const std::string& key) {
    std::vector<std::string> known;
    for (const Definition* const definition : listed(resource))
        known.emplace_back(definition->key);
    for (const Definition& definition : all_definitions()) {
        if (definition.resource == resource && definition.scope == Scope::file_only)
            known.emplace_back(definition.key);
    }
    const std::string nearest = nearest_word(key, known);
    return nearest == key ? "" : nearest;
}

bool has_effect(std::string_view key) {
    const Definition* const definition = find_in_file(key_within_listener(key));
    return definition != nullptr && definition->effect != Effect::none &&
           definition->effect != Effect::rejected;
}

bool applies_at_run_time(const Definition& definition) {
    return definition.effect == Effect::full && definition.scope != Scope::read_only &&
           definition.scope != Scope::file_only;
}

std::optional<std::string> topic_setting_warning(std::string_view key) {
    const Definition* const definition = find(Resource::topic, key);
    if (definition == nullptr || find(Resource::broker, key) != nullptr) return std::nullopt;
    if (const Text synonym = definition->synonyms.front())
        return fmt::format("{} is a topic setting; for brokers use {}", key, synonym);
    return fmt::format("{} is a topic setting; set it for each topic", key);
}

std::optional<std::string> dynamic_setting_warning(Resource resource, std::string_view key) {
    if (resource == Resource::broker) {
        if (auto warning = topic_setting_warning(key)) return warning;
    }
    if (is_applied_when_altered(resource, key)) return std::nullopt;
    const bool is_static = resource == Resource::broker && has_effect(key);
    return fmt::format("{:.200} is stored, but has no effect {}",
                       key,
                       is_static
                           ? "on a running node; set it in server.properties, and restart the node"
                           : "in Glasslog; see docs/reference/settings.md");
}

}  // namespace glasslog::config
