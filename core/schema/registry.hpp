#pragma once

// Converts keys and values to and from JSON, with the schemas of a registry that has Confluent's
// REST API. The work is done by a child process, glasslog-serde, so that no record and no schema
// can crash or stall this one: docs/contributing/decisions/0020-schemas-in-a-child-process.md.

#include "core/base/time.hpp"
#include "core/os/process.hpp"
#include "core/schema/frame.hpp"
#include "core/schema/pipe.hpp"
#include "core/schema/schema_error.hpp"

#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

namespace glasslog::schema {

// url: http or https, with USER:PASSWORD@ if the registry needs them. timeout: to fetch one schema
// with all its references. is_cancelled: checked every 20 ms while a call waits.
struct RegistryConfig {
    std::string url;
    Duration timeout = Duration::seconds(5);
    std::function<bool()> is_cancelled = {};
};

// Here and below, `type` is the registry's name of the format: AVRO, JSON or PROTOBUF.
struct SchemaText {
    std::string type;
    std::string text;
};

// `json` is valid, has one line, and is nested at most 100 deep.
struct DecodedRecord {
    std::string type;
    std::string json;
};

// message: the name of a Protobuf message; empty for the first one of the schema.
struct WriterSchema {
    SchemaId id;
    std::string message = {};
};

// All calls block. The child starts with the first call, and again after it has died; it ends with
// the thread that has started it.
class Registry {
public:
    explicit Registry(RegistryConfig config) : config_(std::move(config)) {}

    Registry(const Registry&) = delete;
    Registry& operator=(const Registry&) = delete;

    ~Registry() { stop(); }

    // record: a key or a value with its frame.
    Result<DecodedRecord> decode(ByteView record);

    // Returns the key or the value with its frame.
    Result<Bytes> encode(const WriterSchema& schema, std::string_view json);

    // Fetches and parses the schema.
    Result<std::string> type_of(SchemaId id);

    Result<SchemaId> latest(const std::string& subject);

    // Registers a schema without references; returns its old id if the subject has it already.
    Result<SchemaId> add(const std::string& subject, const SchemaText& schema);

private:
    Result<void> start();
    os::ExitStatus stop();
    Result<Fields> call(const Fields& request);
    Result<Fields> exchange(const Fields& request);
    Result<SchemaId> call_for_id(const Fields& request);

    RegistryConfig config_;
    std::optional<os::Spawned> serde_;
    int death_count_ = 0;
    std::map<SchemaId, int> deaths_by_id_;  // while records were decoded
};

// "Avro" for AVRO, and so on.
std::string_view type_name(std::string_view type);

}  // namespace glasslog::schema
