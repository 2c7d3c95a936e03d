#pragma once

// Events as sentences for the window, in the language of the user.

#include "core/trace/snapshot.hpp"

#include <QObject>

namespace glasslog::gui {

inline QString tr(const char* text) {
    return QObject::tr(text);
}

inline QString shown(const std::string& text) {
    return QString::fromStdString(text);
}

// Describes one event. A kind without a sentence is described by its fields.
QString sentence(const trace::Event& event, const trace::Snapshot& names);

// "Produce", "Fetch", …; "request 99" when unknown.
QString api_name(std::int16_t api_key);

// "UNKNOWN_MEMBER_ID".
QString error_name(std::int16_t error);

// "1.250 000", in seconds.
QString time_text(Instant time);

}  // namespace glasslog::gui
