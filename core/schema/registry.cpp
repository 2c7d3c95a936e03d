#include "core/schema/registry.hpp"

#include "core/base/text/parse.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <csignal>

namespace glasslog::schema {
namespace {

// A death can cost the child's whole time limit, so a topic full of such records must not repeat
// it.
constexpr int deaths_per_id_max = 5;
constexpr std::size_t deadly_ids_max = 1000;

constexpr Duration wait_step = Duration::milliseconds(20);

// The child limits its own time. This is for one that was stopped.
constexpr Duration silence_max = Duration::seconds(60);

// Looks for the program in the directory of this one, and then in PATH.
std::string serde_program() {
    const std::string own = os::executable_path();
    const std::string beside = own.substr(0, own.rfind('/') + 1) + "glasslog-serde";
    return os::path_exists(beside) ? beside : "glasslog-serde";
}

// A signal from outside is no fault of the record.
SchemaError death_error(const os::ExitStatus& status) {
    if (status.signal == SIGPROF) return {"it takes too long to convert"};
    const bool is_outage = status.signal == SIGKILL || status.signal == SIGTERM ||
                           status.code == 127;  // a shared library is missing
    if (is_outage) return {"glasslog-serde has ended: " + status.text(), "try again", true};
    return {
        fmt::format("it is nested too deeply, or has crashed glasslog-serde: {}", status.text())};
}

}  // namespace

Result<DecodedRecord> Registry::decode(ByteView record) {
    const SchemaId id = schema_id_of(record).value_or(SchemaId());
    const auto deaths = deaths_by_id_.find(id);
    if (deaths != deaths_by_id_.end() && deaths->second >= deaths_per_id_max) {
        return Unexpected{
            SchemaError{fmt::format("{} earlier records of this schema have ended glasslog-serde",
                                    deaths_per_id_max),
                        "start reading after them"}};
    }
    const int count_before = death_count_;
    auto response = call({"decode", std::string(as_text(record))});
    if (death_count_ > count_before) {
        if (deaths_by_id_.size() == deadly_ids_max) deaths_by_id_.clear();
        ++deaths_by_id_[id];
    }
    Fields fields = TRY(std::move(response));
    return DecodedRecord{std::move(fields[1]), std::move(fields[2])};
}

Result<Bytes> Registry::encode(const WriterSchema& schema, std::string_view json) {
    const Fields fields =
        TRY(call({"encode", std::to_string(schema.id.value()), schema.message, std::string(json)}));
    return Bytes::copy_of(as_bytes(fields[1]));
}

Result<std::string> Registry::type_of(SchemaId id) {
    const Fields fields = TRY(call({"describe", std::to_string(id.value())}));
    return fields[1];
}

Result<SchemaId> Registry::latest(const std::string& subject) {
    return call_for_id({"latest", subject});
}

Result<SchemaId> Registry::add(const std::string& subject, const SchemaText& schema) {
    return call_for_id({"register", subject, schema.type, schema.text});
}

Result<SchemaId> Registry::call_for_id(const Fields& request) {
    const Fields fields = TRY(call(request));
    return SchemaId(parse_digits<std::int32_t>(fields[1]).value_or(0));
}

Result<Fields> Registry::call(const Fields& request) {
    if (request.back().size() > field_bytes_max)
        return Unexpected{SchemaError{fmt::format("it has more than {} bytes", field_bytes_max)}};
    if (!serde_) TRY(start());
    return exchange(request);
}

// The child has its own process group, so that Ctrl-C does not end it before its parent.
Result<void> Registry::start() {
    auto spawned =
        os::spawn({.program = serde_program(), .has_pipes = true, .has_own_group = true});
    if (!spawned) {
        return Unexpected{
            SchemaError{spawned.error().text(),
                        "install glasslog-serde beside glasslog; ./run build makes it",
                        true}};
    }
    serde_ = std::move(*spawned);
    auto opened = exchange({"open", config_.url, fmt::to_string(config_.timeout.milliseconds())});
    if (opened) return {};
    stop();
    opened.error().is_outage = true;
    return Unexpected{opened.error()};
}

os::ExitStatus Registry::stop() {
    if (!serde_) return {};
    ignore(serde_->child.signal(SIGKILL), "it may have ended already");
    const auto status = serde_->child.wait();
    serde_.reset();
    return status ? *status : os::ExitStatus{};
}

// The response has at least three fields.
Result<Fields> Registry::exchange(const Fields& request) {
    const int output = serde_->output.get();
    Duration left = config_.timeout + silence_max;
    const auto wait = [&] {
        for (; left > Duration(); left = left - wait_step) {
            if (config_.is_cancelled && config_.is_cancelled()) return false;
            if (os::wait_readable({output}, wait_step)) return true;
        }
        return false;
    };
    auto fields =
        write_fields(serde_->input.get(), request) ? read_fields(output, wait) : std::nullopt;
    if (!fields) {
        ++death_count_;
        return Unexpected{death_error(stop())};
    }
    Fields& response = *fields;
    response.resize(std::max<std::size_t>(response.size(), 3));
    if (response[0] == "ok") return std::move(response);
    return Unexpected{SchemaError{response[1], response[2], response[0] == "outage"}};
}

std::string_view type_name(std::string_view type) {
    return type == "AVRO" ? "Avro" : type == "PROTOBUF" ? "Protobuf" : "JSON";
}

}  // namespace glasslog::schema
