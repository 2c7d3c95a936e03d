#include "core/protocol/codec/printer.hpp"

#include "core/base/text/json.hpp"

#include <fmt/format.h>

#include <cstdlib>

namespace glasslog::protocol {
namespace {

// An IEEE 754 double in millionths, rounded. Empty if it is too large or not a number.
std::optional<std::int64_t> millionths(Float64 value) {
    constexpr int fraction_bits = 52;
    constexpr int exponent_bias = 1023;
    // A million times this many bits of the fraction still fit in 64 bits.
    constexpr int kept_bits = 40;
    constexpr std::uint64_t million = 1'000'000;
    const std::uint64_t implicit = std::uint64_t{1} << fraction_bits;
    const auto exponent =
        static_cast<int>((value.value() >> fraction_bits) & 0x7FF) - exponent_bias;
    if (exponent < -kept_bits) return 0;
    if (exponent >= kept_bits) return std::nullopt;
    const std::uint64_t mantissa = (value.value() & (implicit - 1)) | implicit;
    const int point = fraction_bits - exponent;  // bits behind the binary point, 13 to 92
    const std::uint64_t whole = point < 64 ? mantissa >> point : 0;
    const std::uint64_t behind = point < 64 ? mantissa - (whole << point) : mantissa;
    const std::uint64_t kept =
        point >= kept_bits ? behind >> (point - kept_bits) : behind << (kept_bits - point);
    const std::uint64_t half = std::uint64_t{1} << (kept_bits - 1);
    const auto size =
        static_cast<std::int64_t>(whole * million + ((kept * million + half) >> kept_bits));
    return (value.value() >> 63) != 0 ? -size : size;
}

}  // namespace

void Printer::structure(const FieldTable& table, const void* value) {
    out_ += '{';
    for (const Field& field : table.fields) {
        if (!field.spec.exists_in(version_)) continue;
        if (out_.back() != '{') out_ += ',';
        out_ += json_string(field.name);
        out_ += ':';
        if (field.spec.is_secret) {
            out_ += json_string("hidden");
        } else {
            put(*field.type, at(value, field.at));
        }
    }
    out_ += '}';
}

void Printer::put(const Type& type, const void* value) {
    switch (type.shape) {
        case Shape::number:
            out_ += type.is_signed
                        ? std::to_string(load_number(type, value))
                        : std::to_string(static_cast<std::uint64_t>(load_number(type, value)));
            return;
        case Shape::boolean:
            out_ += *static_cast<const bool*>(value) ? "true" : "false";
            return;
        case Shape::error:
            return put_error(*static_cast<const WireError*>(value));
        case Shape::float64:
            return put_float64(*static_cast<const Float64*>(value));
        case Shape::uuid:
            out_ += json_string(static_cast<const Uuid*>(value)->text());
            return;
        case Shape::text:
            out_ += json_string(*static_cast<const std::string*>(value));
            return;
        case Shape::bytes:
            out_ += json_string(to_hex(static_cast<const Bytes*>(value)->view()));
            return;
        case Shape::records:
            out_ += fmt::format("\"{} bytes\"", static_cast<const Payload*>(value)->size());
            return;
        case Shape::structure:
            return structure(type.structure(), value);
        case Shape::array: {
            const Elements elements = type.elements(value);
            out_ += '[';
            for (std::size_t i = 0; i < elements.count; ++i) {
                if (i != 0) out_ += ',';
                put(*type.inner, at(elements.first, i * type.inner->size));
            }
            out_ += ']';
            return;
        }
        case Shape::optional:
            const Elements elements = type.elements(value);
            if (elements.count == 0) {
                out_ += "null";
            } else {
                put(*type.inner, elements.first);
            }
    }
}

// Prints at most six decimals. Numbers out of range are printed as their bits.
void Printer::put_float64(Float64 value) {
    const auto scaled = millionths(value);
    if (!scaled) {
        out_ += fmt::format(R"("bits {:016x}")", value.value());
        return;
    }
    constexpr std::int64_t million = 1'000'000;
    const std::int64_t size = std::abs(*scaled);
    out_ += fmt::format("{}{}", *scaled < 0 ? "-" : "", size / million);
    if (size % million == 0) return;
    std::string decimals = fmt::format(".{:06}", size % million);
    decimals.erase(decimals.find_last_not_of('0') + 1);
    out_ += decimals;
}

void Printer::put_error(WireError error) {
    const std::string_view known = name(error);
    if (known.empty()) {
        out_ += fmt::format("{}", static_cast<int>(error));
    } else {
        out_ += json_string(known);
    }
}

}  // namespace glasslog::protocol
