#include "sim/language/setting_errors.hpp"

#include "core/config/values.hpp"
#include "core/metadata/configs/configs.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

namespace glasslog::sim {
namespace {

// Returns an empty text if the type and the bounds do not explain the refusal.
Wording valid_values(const config::Definition& setting, const std::string& value) {
    using enum config::Type;
    if (setting.type == boolean) return phrase("true or false");
    if (!setting.bounds.words.empty())
        return phrase("one of %1", fmt::format("{}", fmt::join(setting.bounds.words, ", ")));
    if (setting.type != int16 && setting.type != int32 && setting.type != int64) return {};
    const std::optional<std::int64_t> number = config::parse_integer(value);
    if (!number) return phrase("a whole number");
    const config::Bounds bounds = config::integer_bounds(setting);
    if (*number < bounds.first) return phrase("at least %1", bounds.first);
    if (*number > bounds.last) return phrase("at most %1", bounds.last);
    return {};
}

}  // namespace

std::optional<Wording> value_error(const config::Definition& setting, const std::string& value) {
    const std::optional<std::string> english = config::complaint(setting, value);
    if (!english) return std::nullopt;
    const InputWording gist{phrase("%1=%2 is not valid", setting.key, value),
                            valid_values(setting, value)};
    return Wording::with_gist(*english, gist.message());
}

std::optional<Wording> topic_settings_error(const std::map<std::string, std::string>& values) {
    for (const auto& [key, value] : values) {
        const config::Definition* const setting = config::find(config::Resource::topic, key);
        if (setting == nullptr) return phrase("unknown topic setting %1", key);
        if (auto error = value_error(*setting, value)) return error;
    }
    const auto english = metadata::topic_config_complaint({values.begin(), values.end()});
    if (!english) return std::nullopt;
    return Wording::with_gist(*english, phrase("the settings of the topic contradict each other"));
}

InputWording server_file_error(const InputError& error,
                               const std::map<std::string, std::string>& file) {
    if (error.wording) return *error.wording;
    const std::string what = error.where.empty() ? error.what : error.where + ": " + error.what;
    Wording gist = phrase("a server refuses its settings, and says: %1", what);
    for (const auto& [key, value] : file) {
        const config::Definition* const setting = config::find_in_file(key);
        if (setting != nullptr) gist = value_error(*setting, value).value_or(gist);
    }
    // The gist stands for all three parts.
    InputWording parts = wording_of(error);
    parts.what = Wording::verbatim(what);
    return {Wording::with_gist(parts.message().text(), gist)};
}

}  // namespace glasslog::sim
