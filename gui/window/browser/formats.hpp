#pragma once

// Texts for the bytes of records, for names from a cluster, and for its errors.

#include "core/base/bytes.hpp"
#include "core/base/ids.hpp"
#include "core/base/text/phrase.hpp"
#include "core/client/client_error.hpp"

#include <QString>

#include <string_view>
#include <vector>

namespace glasslog::gui::browser {

// The automatic format is JSON if that is valid, else text if it is printable UTF-8, else hex.
enum class Format : std::uint8_t { automatic, text, json, hex };

// Returns at most 300 characters in one line. Control characters, also those that change the
// direction of text, are replaced by visible ones.
QString line_of(std::string_view text);

// The beginning of the bytes in one line. JSON is shown as text.
QString preview_of(ByteView bytes, Format format);

// All bytes in several lines. JSON keeps the order of its keys and the digits of its numbers;
// invalid JSON is shown as text.
QString document_of(ByteView bytes, Format format);

// Translates a phrase or a plural into the language of the widgets.
QString translated(const Phrase& text);

// Returns a list such as "1, 2, 3".
QString list_of(const std::vector<NodeId>& nodes);

// Returns `failure`, the cause and what to do, or nothing for a call that was cancelled.
QString explain(const QString& failure, const client::ClientError& error);

}  // namespace glasslog::gui::browser
