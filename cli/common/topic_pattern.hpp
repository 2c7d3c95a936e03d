#pragma once

// Selects topics by a regular expression, as the option --topic of Kafka's tools does.

#include "cli/common/session.hpp"
#include "core/client/admin/admin.hpp"

#include <string>
#include <vector>

namespace glasslog::cli {

// Returns the topics whose whole name matches, sorted by name. A comma outside braces is the same
// as '|'. An invalid expression fails with INVALID_REGULAR_EXPRESSION.
Expected<std::vector<client::TopicView>, client::ClientError> matching_topics(Session& session,
                                                                              client::Admin& admin,
                                                                              std::string pattern);

// Adds --regex. `more` is appended to its help.
void add_regex_flag(options::App& command, bool& is_regex, const std::string& more = {});

}  // namespace glasslog::cli
