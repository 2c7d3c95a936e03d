#include "cli/common/topic_pattern.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <re2/re2.h>

namespace glasslog::cli {

Expected<std::vector<client::TopicView>, client::ClientError> matching_topics(Session& session,
                                                                              client::Admin& admin,
                                                                              std::string pattern) {
    std::ranges::replace(pattern, ',', '|');
    std::erase_if(pattern, [](char c) { return c == ' ' || c == '"' || c == '\''; });
    const re2::RE2 expression(pattern, re2::RE2::Quiet);
    if (!expression.ok()) {
        return Unexpected{client::refused(protocol::WireError::invalid_regular_expression,
                                          fmt::format("'{}': {}", pattern, expression.error()))};
    }
    auto topics = TRY(session.wait<std::vector<client::TopicView>>(
        [&](auto done) { admin.list_topics(std::move(done)); }));
    std::erase_if(topics, [&](const client::TopicView& topic) {
        return !re2::RE2::FullMatch(topic.name, expression);
    });
    return topics;
}

void add_regex_flag(options::App& command, bool& is_regex) {
    command.add_flag("--regex",
                     is_regex,
                     "Take all topics whose whole name matches the given expression");
}

}  // namespace glasslog::cli
