#pragma once

// Logins, denials and attacks on the wire, as text.

#include "core/timeline/snapshot/snapshot.hpp"
#include "gui/model/text/language.hpp"

namespace glasslog::gui {

// "denied", "Read Topic:orders"; the detail may be empty.
struct SecurityWarning {
    std::string title;
    std::string detail;
};

// The most important of the recent notes of a client.
std::optional<SecurityWarning> security_warning(const trace::Snapshot& snapshot,
                                                NodeId client,
                                                Instant now,
                                                Translator tr);

// "eavesdropper" or "meddler", not yet translated, for each link that has one; the smaller id
// first.
std::map<std::pair<NodeId, NodeId>, std::string> attackers_of(const trace::Snapshot& snapshot);

bool has_expired_certificate(const trace::NodePicture& node);

// The title of a note of NodePicture::security.
std::string security_title(trace::SecuritySign sign, Translator tr);

}  // namespace glasslog::gui
