#pragma once

// What the catalogue is built from. Only this folder includes this header.

#include "core/config/catalogue.hpp"

namespace glasslog::config {

// Returns the constants of settings/. The build writes this function from declarations.cpp.in.
std::span<const Definition> declared_settings();

// A broker setting of Kafka that no code reads, and that therefore needs no constant.
struct IgnoredSetting {
    const char* key;
    Type type;
    Text default_value;
    Scope scope;
    Prose about;
    Bounds bounds = {};
};

std::span<const IgnoredSetting> ignored_settings();

template <typename T>
constexpr Literal literal_of(T value) {
    if constexpr (std::is_same_v<T, Text>)
        return value == nullptr ? Literal() : Literal(std::string_view(value));
    else if constexpr (std::is_same_v<T, bool>)
        return std::string_view(value ? "true" : "false");
    else if constexpr (std::is_same_v<T, Duration>)
        return value.milliseconds();
    else
        return std::int64_t{value};
}

template <typename T, Resource Of>
constexpr Definition definition_of(const Setting<T, Of>& setting, Prose section) {
    const Literal own = literal_of(setting.default_value);
    const bool differs = setting.kafka_default != nullptr;
    return {.key = setting.key,
            .resource = Of,
            .type = setting.type,
            .default_value = differs ? literal_of(setting.kafka_default) : own,
            .own_default = differs ? own : Literal(),
            .default_note = setting.default_note.text,
            .bounds = setting.bounds,
            .check = setting.check,
            .scope = setting.scope,
            .effect = setting.effect,
            .synonyms = setting.synonyms,
            .per_group = setting.per_group,
            .section = section.text,
            .about = setting.about.text};
}

}  // namespace glasslog::config
