#pragma once

// Shows the state of the cluster: on a terminal as a table that is redrawn in place, otherwise as
// one line per change, or with --json one object per change.

#include "cli/up/status/status.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace glasslog::cli {

class UpScreen {
public:
    enum class Form : std::uint8_t { in_place, lines, objects };

    explicit UpScreen(Form form) : form_(form) {}

    // The form for the present standard output.
    static Form form_for(bool is_json);

    // Redraws the table, or prints what has changed since the last call.
    void show(const ClusterRows& rows);

    // Prints a message above the table; not with --json.
    void print(const std::string& text);

    // Prints {"event": …}; only with --json.
    void print_event(const Json& event);

    // Leaves the table as it is; later output appears below it.
    void release();

private:
    // The text of the table. Sets drawn_count_.
    std::string drawn();

    // The escape sequence that removes the last table.
    std::string erased();

    // Erases the last table, and then draws the new one.
    std::string redrawn();

    Form form_;
    ClusterRows shown_;
    std::size_t drawn_count_ = 0;  // lines of the table above the cursor
};

}  // namespace glasslog::cli
