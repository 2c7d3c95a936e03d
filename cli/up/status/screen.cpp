#include "cli/up/status/screen.hpp"

#include "core/os/process.hpp"

#include <fmt/format.h>

#include <cstdio>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utility>

namespace glasslog::cli {
namespace {

// The size of the terminal. Wrapped lines, or more lines than fit, would break the redrawing in
// place.
struct Size {
    std::size_t columns = 80;
    std::size_t lines = 24;
};

Size terminal_size() {
    winsize size{};
    const bool is_known =
        ::ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 && size.ws_row > 2;
    return is_known ? Size{size.ws_col, size.ws_row} : Size{};
}

// One write, so that the terminal cannot echo typed characters, such as ^C, into the middle.
void put(const std::string& text) {
    std::fflush(stdout);
    ignore(os::write_all(STDOUT_FILENO, as_bytes(text)), "the terminal may be closed");
}

}  // namespace

UpScreen::Form UpScreen::form_for(bool is_json) {
    if (is_json) return Form::objects;
    return ::isatty(STDOUT_FILENO) == 1 ? Form::in_place : Form::lines;
}

void UpScreen::show(const ClusterRows& rows) {
    const ClusterRows before = std::exchange(shown_, rows);
    switch (form_) {
        case Form::in_place:
            if (before == rows && drawn_count_ > 0) return;
            put(redrawn());
            break;
        case Form::lines:
            for (const std::string& line : changes(before, rows))
                fmt::print("{}\n", line);
            break;
        case Form::objects:
            for (const Json& object : change_objects(before, rows))
                fmt::print("{}\n", to_line(object));
            break;
    }
    std::fflush(stdout);
}

void UpScreen::print(const std::string& text) {
    if (form_ == Form::objects) return;
    if (form_ == Form::lines) {
        fmt::print("{}\n", text);
        std::fflush(stdout);
        return;
    }
    const bool has_table = drawn_count_ > 0;
    std::string all = erased();
    all += text + "\n";
    if (has_table) all += drawn();
    put(all);
}

void UpScreen::print_event(const Json& event) {
    if (form_ != Form::objects) return;
    fmt::print("{}\n", to_line(event));
    std::fflush(stdout);
}

void UpScreen::release() {
    drawn_count_ = 0;
}

std::string UpScreen::erased() {
    const std::size_t count = std::exchange(drawn_count_, 0);
    return count > 0 ? fmt::format("\033[{}A\r\033[J", count) : std::string();
}

// erased() comes first: drawn() sets the number of lines that the next call erases.
std::string UpScreen::redrawn() {
    std::string text = erased();
    text += drawn();
    return text;
}

// Uses one line less than the terminal has, for the cursor.
std::string UpScreen::drawn() {
    const Size now = terminal_size();
    std::vector<std::string> lines = table(shown_);
    if (lines.size() >= now.lines) {
        const std::string last = lines.back();  // the leader
        lines.resize(now.lines - 1);
        lines.back() = last;
    }
    std::string text;
    for (const std::string& line : lines)
        text += line.substr(0, now.columns) + "\n";
    drawn_count_ = lines.size();
    return text;
}

}  // namespace glasslog::cli
