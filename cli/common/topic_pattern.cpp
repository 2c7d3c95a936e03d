#include "cli/common/topic_pattern.hpp"

#include "core/base/text/pattern.hpp"

#include <fmt/format.h>

#include <algorithm>

namespace glasslog::cli {
namespace {

// A comma separates alternatives, except in a repetition such as {1,2}.
std::string with_commas_as_alternatives(std::string pattern) {
    bool is_in_braces = false;
    for (char& c : pattern) {
        if (c == '{' || c == '}') is_in_braces = c == '{';
        if (c == ',' && !is_in_braces) c = '|';
    }
    return pattern;
}

}  // namespace

Expected<std::vector<client::TopicView>, client::ClientError> matching_topics(Session& session,
                                                                              client::Admin& admin,
                                                                              std::string pattern) {
    std::erase_if(pattern, [](char c) { return c == ' ' || c == '"' || c == '\''; });
    const auto expression = Pattern::compile(with_commas_as_alternatives(pattern));
    if (!expression) {
        return Unexpected{client::refused(protocol::WireError::invalid_regular_expression,
                                          fmt::format("'{}': {}", pattern, expression.error()))};
    }
    auto topics = TRY(session.wait<std::vector<client::TopicView>>(
        [&](auto done) { admin.list_topics(std::move(done)); }));
    std::erase_if(topics,
                  [&](const client::TopicView& topic) { return !expression->matches(topic.name); });
    return topics;
}

void add_regex_flag(options::App& command, bool& is_regex, const std::string& more) {
    command.add_flag(
        "--regex",
        is_regex,
        "Take all topics whose whole name matches the given expression; a comma means or" + more);
}

}  // namespace glasslog::cli
