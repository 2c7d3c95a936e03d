#include "cli/reference/markdown.hpp"
#include "cli/reference/pages.hpp"
#include "core/base/check.hpp"
#include "core/trace/kinds.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

constexpr std::string_view events_introduction =
    "# Trace events\n\n"
    "Every node, real or simulated, reports its changes of state as events. `glasslog sim trace "
    "show` prints them, and the window draws them. [The trace format](trace-format.md) describes "
    "what all events have in common, and how a file stores them.\n\n"
    "A trace of one level also has the events of the levels before it: `log`, `state`, `messages`, "
    "`bytes`. The fields are in the order of their encoding. An optional field is absent if it is "
    "empty or has its default value, and in older traces. Commas separate the items of a list.\n\n";

std::string event_level_name(trace::Level level) {
    constexpr const char* names[]{"log", "state", "messages", "bytes"};
    return names[static_cast<std::size_t>(level)];
}

std::string event_field_type(const protocol::Field& field, const trace::FieldMeaning& meaning) {
    switch (meaning.sort) {
        case trace::FieldSort::number:
            return fmt::format("{}int{}", field.type->is_signed ? "" : "u", 8 * field.type->size);
        case trace::FieldSort::boolean:
            return "boolean";
        case trace::FieldSort::text:
            return "string";
        case trace::FieldSort::node:
            return "node id";
        case trace::FieldSort::offset:
            return "offset";
        case trace::FieldSort::word:
            return fmt::format("one of `{}`", fmt::join(meaning.words, "`, `"));
        case trace::FieldSort::node_list:
            return "list of node ids";
        case trace::FieldSort::offset_list:
            return "list of offsets and ranges";
        case trace::FieldSort::name_list:
            return "list of names";
    }
    UNREACHABLE();
}

std::string event_fields(const trace::KindFields& fields) {
    std::vector<std::string> texts;
    for (const protocol::Field& field : fields.encoding.fields) {
        texts.push_back(fmt::format("`{}` ({}{})",
                                    field.name,
                                    field.spec.is_tagged() ? "optional " : "",
                                    event_field_type(field, fields.meanings[texts.size()])));
    }
    return fmt::format("{}", fmt::join(texts, ", "));
}

}  // namespace

std::string events_page() {
    std::string out(events_introduction);
    for (const trace::KindFamily& family : trace::kind_families()) {
        std::vector<std::vector<std::string>> rows{
            {"number", "kind", "level", "fields", "meaning"}};
        for (const auto& [type, about] : family.kinds) {
            rows.push_back({std::to_string(type->facts.number),
                            markdown::code(type->facts.name),
                            event_level_name(type->facts.level),
                            event_fields(type->fields()),
                            std::string(about)});
        }
        out += fmt::format("## {}\n\n{}\n\n{}", family.title, family.about, markdown::table(rows));
    }
    return out;
}

}  // namespace glasslog::cli
