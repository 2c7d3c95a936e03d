#include "cli/node/broker/trace_output.hpp"

#include "cli/node/broker/redacted_properties.hpp"
#include "core/trace/file/writer.hpp"

#include <fmt/format.h>

namespace glasslog::cli {
namespace {

constexpr const char* ring_file = "glasslog.trace";

Expected<std::size_t, InputError> size_of(const std::string& text) {
    std::size_t used = 0;
    unsigned long long count = 0;
    while (used < text.size() && text[used] >= '0' && text[used] <= '9' && used < 12) {
        count = count * 10 + static_cast<unsigned long long>(text[used++] - '0');
    }
    const std::string unit = text.substr(used);
    const std::size_t scale = unit == "MiB"   ? 1 << 20
                              : unit == "KiB" ? 1 << 10
                              : unit.empty()  ? 1
                                              : 0;
    if (count > 0 && scale > 0) return static_cast<std::size_t>(count) * scale;
    return Unexpected{
        InputError{"--trace", fmt::format("'ring:{}' has no valid size", text), "ring:64MiB", {}}};
}

InputError unwritable_trace(const IoError& error) {
    return InputError{"--trace", error.text(), "a writable file", {}};
}

}  // namespace

Expected<std::unique_ptr<TraceOutput>, InputError> TraceOutput::open(
    const std::string& where,
    const broker::Properties& properties,
    const trace::ClockOrigin& origin) {
    auto output = std::make_unique<TraceOutput>();
    const trace::TraceHeader header{.seed = 0,
                                    .build = "glasslog",
                                    .configuration = redacted_text(properties),
                                    .origin = origin};
    if (where.starts_with("ring:")) {
        const std::size_t bytes = TRY(size_of(where.substr(5)));
        output->ring_ = std::make_unique<trace::RingSink>(bytes);
    } else if (!where.empty()) {
        auto file = os::FileSink::create(where);
        if (!file) return Unexpected{unwritable_trace(file.error())};
        output->file_ = std::move(*file);
    }
    trace::Sink* const file =
        output->ring_ ? static_cast<trace::Sink*>(output->ring_.get()) : output->file_.get();
    output->feed_ = std::make_unique<os::TraceFeed>(file);
    const auto written = trace::write_header(*output->feed_, header);
    if (!written) return Unexpected{unwritable_trace(written.error())};
    return output;
}

Expected<void, IoError> TraceOutput::finish() {
    if (ring_) {
        file_ = TRY(os::FileSink::create(ring_file));
        TRY(ring_->dump(*file_));
    }
    if (file_) TRY(file_->finish());
    if (ring_) {
        fmt::print(stderr,
                   "glasslog broker: wrote the last {} bytes of the trace to {}\n",
                   ring_->bytes(),
                   ring_file);
    }
    return {};
}

}  // namespace glasslog::cli
