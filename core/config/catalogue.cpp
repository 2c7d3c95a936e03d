#include "core/config/catalogue.hpp"

#include "core/base/check.hpp"
#include "core/config/declarations.hpp"
#include "core/config/protections.hpp"
#include "core/config/settings/security.hpp"
#include "core/config/values.hpp"

#include <algorithm>
#include <map>
#include <vector>

namespace glasslog::config {
namespace {

// Adds the broker settings that give a topic setting its default. Kafka treats several units alike
// in all cases: only the finest can change at run time, and only the coarsest has a default.
void add_topic_defaults(const Definition& topic, std::vector<Definition>& all) {
    const auto count = std::ranges::count_if(topic.synonyms, [](Text key) { return key; });
    for (const Text key : std::span(topic.synonyms).first(static_cast<std::size_t>(count))) {
        Definition& broker = all.emplace_back(topic);
        broker.key = key;
        broker.resource = Resource::broker;
        broker.synonyms = {};
        broker.relation = Relation::default_of_topics;
        broker.related_key = topic.key;
        if (key != topic.synonyms.front()) {
            broker.scope = Scope::read_only;
            broker.bounds = {};
        }
        if (const std::int64_t unit_ms = milliseconds_per_unit(key); unit_ms > 1) {
            broker.type = Type::int32;
            broker.default_value = *std::get_if<std::int64_t>(&topic.default_value) / unit_ms;
        }
        if (key != topic.synonyms[static_cast<std::size_t>(count - 1)]) broker.default_value = {};
    }
}

// Adds the group setting that overrides a broker setting, and the broker settings that limit it.
void add_group_override(const Definition& broker, std::vector<Definition>& all) {
    const GroupOverride& of_group = broker.per_group;
    Definition& group = all.emplace_back(broker);
    group.key = of_group.key;
    group.resource = Resource::group;
    group.scope = Scope::cluster_wide;
    group.effect = Effect::full;
    group.synonyms = {broker.key.data()};
    group.relation = Relation::override_of_group;
    group.related_key = broker.key;
    for (const auto& [limit, relation] : {std::pair(of_group.lowest, Relation::lowest_of_groups),
                                          {of_group.highest, Relation::highest_of_groups}}) {
        if (limit.key == nullptr) continue;
        all.push_back({.key = limit.key,
                       .type = broker.type,
                       .default_value = literal_of(limit.default_value),
                       .relation = relation,
                       .related_key = of_group.key,
                       .section = broker.section});
    }
}

std::vector<Definition> collect_definitions() {
    std::vector<Definition> all;
    for (const Definition& declared : declared_settings()) {
        all.push_back(declared);
        if (declared.resource == Resource::topic) add_topic_defaults(declared, all);
        if (declared.per_group.key != nullptr) add_group_override(declared, all);
    }
    for (const IgnoredSetting& ignored : ignored_settings()) {
        all.push_back({.key = ignored.key,
                       .type = ignored.type,
                       .default_value = literal_of(ignored.default_value),
                       .bounds = ignored.bounds,
                       .scope = ignored.scope,
                       .effect = Effect::none,
                       .about = ignored.about.text});
    }
    for (const Protection& protection : unsupported_protections()) {
        all.push_back({.key = protection.key,
                       .type = protection.type,
                       .default_value = literal_of(protection.default_value),
                       .scope = protection.scope,
                       .effect = Effect::rejected});
    }
    return all;
}

// The definitions and their indexes. It never changes, so all threads can share it.
struct Catalogue {
    Catalogue() {
        for (const Definition& one : all) {
            const bool is_new = by_key.emplace(std::pair(one.resource, one.key), &one).second;
            CHECK(is_new, "the setting {} is declared twice", one.key);
        }
        for (const auto& [key, one] : by_key) {
            if (one->scope != Scope::file_only && one->scope != Scope::run_time_only)
                listed[one->resource].push_back(one);
        }
    }

    const std::vector<Definition> all = collect_definitions();
    std::map<std::pair<Resource, std::string_view>, const Definition*> by_key;
    std::map<Resource, std::vector<const Definition*>> listed;
};

const Catalogue& the_catalogue() {
    static const Catalogue catalogue;
    return catalogue;
}

const Definition* find_unless(Scope excluded, Resource resource, std::string_view key) {
    const auto& by_key = the_catalogue().by_key;
    const auto found = by_key.find({resource, key});
    return found == by_key.end() || found->second->scope == excluded ? nullptr : found->second;
}

}  // namespace

std::optional<std::string> text_of(const Literal& value) {
    if (const auto* number = std::get_if<std::int64_t>(&value)) return std::to_string(*number);
    if (const auto* text = std::get_if<std::string_view>(&value)) return std::string(*text);
    return std::nullopt;
}

std::span<const Definition> all_definitions() {
    return the_catalogue().all;
}

std::span<const Definition* const> listed(Resource resource) {
    const auto& lists = the_catalogue().listed;
    const auto found = lists.find(resource);
    if (found == lists.end()) return {};
    return found->second;
}

const Definition* find(Resource resource, std::string_view key) {
    const Definition* const found = find_unless(Scope::file_only, resource, key);
    return found != nullptr && found->scope == Scope::run_time_only ? nullptr : found;
}

const Definition* find_in_file(std::string_view key) {
    return find_unless(Scope::run_time_only, Resource::broker, key);
}

const Definition* find_alterable(Resource resource, std::string_view key) {
    if (resource == Resource::broker && key.starts_with(listener_prefix))
        return find(resource, without_listener(key));
    return find_unless(Scope::file_only, resource, key);
}

std::string_view without_listener(std::string_view key) {
    const std::size_t dot = key.find('.', listener_prefix.size());
    return key.starts_with(listener_prefix) && dot != key.npos ? key.substr(dot + 1) : key;
}

bool is_secret(std::string_view key) {
    const Definition* const definition = find_alterable(Resource::broker, key);
    return key.ends_with(settings::sasl_jaas_config.key) ||
           (definition != nullptr && definition->is_sensitive());
}

}  // namespace glasslog::config
