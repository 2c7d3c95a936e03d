#pragma once

// How the functions of the WebAssembly module return texts and pictures to the script that has
// called them, gui/page/web/module.js. The script copies the bytes at once.
//
// A text argument is an address and a size, in memory from malloc() that the caller frees.

#include "gui/page/drawing.hpp"

#include <cstddef>
#include <string_view>

extern "C" {
// Receives the text that the current call returns.
[[clang::import_module("page"), clang::import_name("reply")]]
void send_reply(const char* text, std::size_t size);

// Receives the numbers of a Drawing, after its texts were sent as the reply.
[[clang::import_module("page"), clang::import_name("drawing")]]
void send_drawing(const float* numbers, std::size_t count);
}

namespace glasslog::page {

inline void reply(std::string_view text) {
    send_reply(text.data(), text.size());
}

inline void reply(const Drawing& drawing) {
    reply(drawing.texts);
    send_drawing(drawing.numbers.data(), drawing.numbers.size());
}

}  // namespace glasslog::page
