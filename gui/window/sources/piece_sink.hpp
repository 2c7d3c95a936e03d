#pragma once

// Collects the bytes of a trace that a source writes itself.

#include "core/trace/file/sink.hpp"

#include <utility>
#include <vector>

namespace glasslog::gui {

// Only one thread may use it.
class PieceSink final : public trace::Sink {
public:
    Expected<void, IoError> write(ByteView frame) override {
        bytes_.insert(bytes_.end(), frame.begin(), frame.end());
        return {};
    }

    Bytes take() { return Bytes::from(std::exchange(bytes_, {})); }

private:
    std::vector<std::uint8_t> bytes_;
};

}  // namespace glasslog::gui
