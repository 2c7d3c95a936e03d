// glasslog-serde: answers the requests of core/schema/pipe.hpp on standard input and output. The
// libraries trust their input: avro-c and valijson recurse as deep as a record or a schema demands,
// and std::regex can take exponential time. So this process limits its memory and its CPU time, and
// its parent starts another one when it dies.

#include "core/base/text/parse.hpp"
#include "core/schema/pipe.hpp"
#include "core/schema/serde/codec.hpp"
#include "core/schema/serde/rest_client.hpp"

#include <algorithm>
#include <map>
#include <sys/resource.h>
#include <sys/time.h>
#include <unistd.h>

namespace glasslog::schema {
namespace {

constexpr std::size_t cached_count_max = 1000;
constexpr std::size_t cached_bytes_max = 8 * 1024 * 1024;  // for the texts of all schemas
constexpr std::chrono::seconds failure_lifetime(30);
constexpr std::size_t error_bytes_max = 1000;

struct LoadedSchema {
    std::string type;
    std::unique_ptr<Codec> codec;
};

// The schema of an id never changes, so it is kept until the cache is full, which empties it.
// A missing or invalid schema is requested again after failure_lifetime. An outage is not cached.
class Schemas {
public:
    explicit Schemas(RestClient client) : client_(std::move(client)) {}

    // Valid until the next call.
    Result<const LoadedSchema*> find(SchemaId id) {
        const auto now = std::chrono::steady_clock::now();
        auto found = cache_.find(id);
        if (found == cache_.end() || (!found->second.schema && now > found->second.expiry)) {
            if (cache_.size() >= cached_count_max || bytes_ >= cached_bytes_max) clear();
            Result<LoadedSchema> loaded = load(id);
            if (!loaded && loaded.error().is_outage) return Unexpected{loaded.error()};
            Entry entry{std::move(loaded), now + failure_lifetime};
            found = cache_.insert_or_assign(id, std::move(entry)).first;
        }
        const Result<LoadedSchema>& schema = found->second.schema;
        if (!schema) return Unexpected{schema.error()};
        return &*schema;
    }

    RestClient& client() { return client_; }

private:
    struct Entry {
        Result<LoadedSchema> schema;
        std::chrono::steady_clock::time_point expiry;
    };

    void clear() {
        cache_.clear();
        bytes_ = 0;
    }

    Result<LoadedSchema> load(SchemaId id) {
        auto schema = client_.schema(id);
        if (!schema) {
            schema.error().what.resize(std::min(schema.error().what.size(), error_bytes_max));
            return Unexpected{schema.error()};
        }
        bytes_ += schema->text.size();
        for (const NamedSchema& reference : schema->references)
            bytes_ += reference.text.size();
        auto codec = make_codec(*schema);
        if (!codec) return invalid("the schema is invalid: {}", codec.error().what);
        return LoadedSchema{schema->type, std::move(*codec)};
    }

    RestClient client_;
    std::map<SchemaId, Entry> cache_;
    std::size_t bytes_ = 0;
};

std::int32_t number_in(const std::string& field) {
    return parse_digits<std::int32_t>(field).value_or(0);
}

Result<Fields> decode(Schemas& schemas, ByteView record) {
    const auto id = schema_id_of(record);
    if (!id) return invalid("it does not begin with a schema id");
    const LoadedSchema* const schema = TRY(schemas.find(*id));
    std::string json = TRY(schema->codec->decode(record.subspan(frame_bytes)));
    return Fields{"ok", schema->type, std::move(json)};
}

Result<Fields> encode(Schemas& schemas, const Fields& request) {
    const SchemaId id(number_in(request.at(1)));
    const LoadedSchema* const schema = TRY(schemas.find(id));
    const std::string payload = TRY(schema->codec->encode(request.at(3), request.at(2)));
    return Fields{"ok", std::string(as_text(frame_of(id))) + payload};
}

// Some registries accept a schema that nobody can parse, which then blocks its subject.
Result<Fields> add(Schemas& schemas, const Fields& request) {
    const Schema schema{request.at(2), request.at(3), {}};
    if (const auto codec = make_codec(schema); !codec)
        return Unexpected{SchemaError{codec.error().what, "correct the schema"}};
    const SchemaId id = TRY(schemas.client().add(request.at(1), schema));
    return Fields{"ok", std::to_string(id.value())};
}

Result<Fields> handle(std::optional<Schemas>& schemas, const Fields& request) {
    const std::string& verb = request.at(0);
    const std::string& first = request.at(1);
    if (verb == "open") {
        const std::chrono::milliseconds timeout(number_in(request.at(2)));
        schemas.emplace(TRY(RestClient::open(first, timeout)));
        return Fields{"ok"};
    }
    if (verb == "decode") return decode(schemas.value(), as_bytes(first));
    if (verb == "encode") return encode(schemas.value(), request);
    if (verb == "register") return add(schemas.value(), request);
    if (verb == "latest") {
        const SchemaId id = TRY(schemas.value().client().latest(first));
        return Fields{"ok", std::to_string(id.value())};
    }
    const LoadedSchema* const schema = TRY(schemas.value().find(SchemaId(number_in(first))));
    return Fields{"ok", schema->type};
}

// Errors quote records and responses, and are printed on terminals.
std::string printable(const std::string& text) {
    std::string line = text.substr(0, error_bytes_max);
    std::ranges::replace_if(line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
    return line;
}

Fields respond(std::optional<Schemas>& schemas, const Fields& request) {
    SchemaError error;
    try {
        auto response = handle(schemas, request);
        if (response && response->back().size() <= field_bytes_max) return std::move(*response);
        error = response ? SchemaError{fmt::format("it grows beyond {} bytes", field_bytes_max)}
                         : response.error();
    } catch (const std::bad_alloc&) {
        error.what = "it needs too much memory";
    } catch (const std::exception& exception) {
        error.what = exception.what();
    }
    return {error.is_outage ? "outage" : "error", printable(error.what), printable(error.fix)};
}

void limit_memory() {
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_CORE, &no_core);
#if !defined(__SANITIZE_ADDRESS__) && !defined(__SANITIZE_THREAD__)  // they map terabytes
    const rlimit address_space{1 << 30, 1 << 30};
    ::setrlimit(RLIMIT_AS, &address_space);
#endif
}

// Then SIGPROF ends the process. Waiting for the registry or for a busy CPU does not count.
void limit_cpu_time() {
    const itimerval limit{.it_interval = {}, .it_value = {.tv_sec = 3, .tv_usec = 0}};
    ::setitimer(ITIMER_PROF, &limit, nullptr);
}

int serve() {
    limit_memory();
    std::optional<Schemas> schemas;
    while (const auto request = read_fields(STDIN_FILENO, [] { return true; })) {
        limit_cpu_time();
        if (!write_fields(STDOUT_FILENO, respond(schemas, *request))) return 1;
    }
    return 0;
}

}  // namespace
}  // namespace glasslog::schema

int main(int argc, char**) {
    if (argc == 1 && ::isatty(STDIN_FILENO) == 0) return glasslog::schema::serve();
    fmt::print(stderr, "glasslog-serde is started by glasslog; see: glasslog consume --help\n");
    return 2;
}
