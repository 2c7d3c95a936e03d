#include "sim/workloads/ecosystem/registry_client.hpp"

#include "core/base/text/parse.hpp"
#include "sim/history/schemas.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::sim {
namespace {

std::string cannot_process(const client::ConsumedRecord& record, const std::string& problem) {
    return fmt::format("cannot process the record at {} offset {}: {}",
                       record.partition.text(),
                       record.offset,
                       problem);
}

}  // namespace

void RegistryClient::register_schema(const std::string& topic, Done done) {
    if (use_.registry.empty()) return done(std::nullopt);
    call(fmt::format("register {} {}", topic, schema_text(use_.fields)),
         [this, done = std::move(done)](Reply reply) mutable {
             if (!reply) return done(use_.registry + " refuses the schema: " + reply.error());
             id_ = parse_number<std::int32_t>(*reply);
             done(std::nullopt);
         });
}

Bytes RegistryClient::encode(std::int64_t number) const {
    return encode_fields(use_.fields, id_, number);
}

void RegistryClient::decode(std::vector<client::ConsumedRecord> records, Done done) {
    for (auto record = records.begin(); record != records.end(); ++record) {
        const std::optional<std::int32_t> id = unknown_id_in(*record);
        if (!id) {
            const std::optional<std::string> problem = problem_with(*record);
            if (problem) return done(cannot_process(*record, *problem));
            continue;
        }
        records.erase(records.begin(), record);
        auto replied =
            [this, id, rest = std::move(records), done = std::move(done)](Reply reply) mutable {
                if (!reply) return done(cannot_process(rest.front(), reply.error()));
                cache_[*id] = schema_from(*reply);
                decode(std::move(rest), std::move(done));
            };
        return call(fmt::format("schema {}", *id), std::move(replied));
    }
    done(std::nullopt);
}

// Returns the id of the record's schema if the registry has to be asked for it.
std::optional<std::int32_t> RegistryClient::unknown_id_in(
    const client::ConsumedRecord& record) const {
    if (!record.value || use_.registry.empty()) return std::nullopt;
    const std::optional<std::int32_t> id = schema_id_of(record.value->view());
    return id && !cache_.contains(*id) ? id : std::nullopt;
}

std::optional<std::string> RegistryClient::problem_with(
    const client::ConsumedRecord& record) const {
    if (!record.value) return std::nullopt;  // a tombstone has no fields
    const ByteView value = record.value->view();
    const std::optional<std::int32_t> id = schema_id_of(value);
    if (id && use_.registry.empty()) return "it has a schema id, but there is no registry";
    if (!id && !use_.registry.empty()) return "it has no schema id";
    const std::optional<std::string> field =
        missing_field(id ? cache_.at(*id) : named_fields(value), use_.fields);
    if (!field) return std::nullopt;
    return fmt::format("it has no field '{}'", *field);
}

void RegistryClient::call(std::string request, UniqueFunction<void(Reply)> done) {
    request_ = std::move(request);
    replied_ = std::move(done);
    attempt();
}

void RegistryClient::attempt() {
    gate_.close();
    retry_ = runtime_.executor.at(runtime_.clock.now() + Exchange::timeout, [this] { attempt(); });
    const auto replied = [this](const std::string& text) {
        if (text.empty()) return;  // the registry has ended
        retry_.cancel();
        const std::string rest = text.substr(text.find(' ') + 1);
        auto done = std::move(replied_);
        done(text.starts_with("ok ") ? Reply(rest) : Reply(Unexpected{rest}));
    };
    runtime_.transport.connect({use_.registry, registry_port},
                               gate_.wrap([this, replied](auto connection) {
                                   if (!connection) return;
                                   exchange_.emplace(*std::move(connection));
                                   exchange_->send(request_, {});
                                   exchange_->receive(gate_.wrap(replied));
                               }));
}

}  // namespace glasslog::sim
