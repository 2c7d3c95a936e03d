#include "sim/language/parser/admin_parser.hpp"

#include "core/config/values.hpp"
#include "core/protocol/messages/partitions/special_timestamps.hpp"
#include "sim/language/parser/setting_parser.hpp"
#include "sim/language/setting_errors.hpp"

#include <algorithm>

namespace glasslog::sim {
namespace {

Phrase admin_noun(AdminParameter::Type type) {
    using enum AdminParameter::Type;
    switch (type) {
        case partition:
            return phrase("a partition");
        case topic:
            return phrase("a topic");
        case group:
            return phrase("a group");
        case static_member:
            return phrase("a static member of a group");
        case writer:
            return phrase("a load with transactions");
        case quota_owner:
            return phrase("a load, a user, or a word for all of a kind");
        case broker:
            return phrase("a broker");
        case controller:
            return phrase("a controller of the cluster line");
        case feature:
            return phrase("a feature of KRaft mode");
        case quota_key:
            return phrase("a quota");
        default:
            return phrase("a log directory");
    }
}

Expected<std::string, InputError> take_group_setting(TokenReader& line) {
    const TextPlace place = line.place();
    Settings settings;
    TRY(take_setting(line, settings));
    const auto& [key, value] = settings.front();
    const config::Definition* const setting = config::find(config::Resource::group, key);
    if (setting == nullptr) {
        const Wording hint = similar_setting(config::Resource::group, key);
        return Unexpected{line.error_at(place, phrase("unknown group setting %1", key), {}, hint)};
    }
    if (const auto complaint = value_error(*setting, value))
        return Unexpected{line.error_at(place, *complaint, {}, {})};
    return key + "=" + value;
}

Expected<void, InputError> take_log_position(TokenReader& line, AdminStep& step) {
    if (line.skip("earliest")) {
        step.number = protocol::earliest_timestamp;
    } else if (line.skip("latest")) {
        step.number = protocol::latest_timestamp;
    } else if (const auto age = line.take_duration()) {
        step.time = *age;
    } else {
        return Unexpected{
            line.error(phrase("earliest, latest, or an age such as 2s"), {"earliest", "latest"})};
    }
    return {};
}

Expected<std::string, InputError> take_admin_word(TokenReader& line,
                                                  const Vocabulary& words,
                                                  AdminParameter::Type type) {
    using enum AdminParameter::Type;
    if (type == user) return line.take_word(phrase("the name of a user"));
    if (type == group_setting) return take_group_setting(line);
    std::vector<std::string> names = admin_words(type, *words.setup);
    const std::string& next = line.peek().text;
    // A `set` step can make a member static, which only setup_conflict() knows.
    if (type == static_member && std::ranges::count(words.members, next) > 0) names.push_back(next);
    if (type != broker && type != controller) return line.take_name(admin_noun(type), names);
    const bool is_variable = next == "{" || std::ranges::count(words.lets, next) > 0;
    if (is_variable || line.is_at_call()) return take_node(line, words);
    if (type == controller && !names.empty()) names.insert(names.end(), {"controller", "follower"});
    return line.take_name(admin_noun(type), names);
}

}  // namespace

Expected<AdminStep, InputError> take_admin_step(TokenReader& line,
                                                const Vocabulary& words,
                                                const AdminKind& kind) {
    using enum AdminParameter::Type;
    AdminStep step{&kind};
    for (const AdminParameter& parameter : kind.parameters) {
        if (parameter.type == absent || (parameter.is_optional && line.is_at_end())) break;
        if (!parameter.keyword.empty()) TRY(line.take_one_of({std::string(parameter.keyword)}));
        if (parameter.type == number) {
            step.number = TRY(line.take_count(parameter.legal.low, parameter.legal.high));
        } else if (parameter.type == AdminParameter::Type::time) {
            step.time = TRY(line.take_duration());
        } else if (parameter.type == position) {
            TRY(take_log_position(line, step));
        } else {
            const std::string word = TRY(take_admin_word(line, words, parameter.type));
            set_admin_word(parameter.type, word, step);
        }
    }
    return step;
}

}  // namespace glasslog::sim
