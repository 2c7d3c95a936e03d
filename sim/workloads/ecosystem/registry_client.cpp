#include "sim/workloads/ecosystem/registry_client.hpp"

#include "core/base/text/parse.hpp"
#include "sim/history/schemas.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::sim {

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

void RegistryClient::decode(const client::ConsumedRecord& record, Done done) {
    if (!record.value) return done(std::nullopt);  // a tombstone has no fields
    const ByteView value = record.value->view();
    const std::optional<std::int32_t> id = schema_id_of(value);
    if (id && use_.registry.empty()) return done("it has a schema id, but there is no registry");
    if (use_.registry.empty()) return done(problem_with(named_fields(value)));
    if (!id) return done("it has no schema id");
    if (cache_.contains(*id)) return done(problem_with(cache_.at(*id)));
    call(fmt::format("schema {}", *id), [this, id, done = std::move(done)](Reply reply) mutable {
        if (!reply) return done(reply.error());
        cache_[*id] = schema_from(*reply);
        done(problem_with(cache_.at(*id)));
    });
}

std::optional<std::string> RegistryClient::problem_with(const Schema& written) const {
    const std::optional<std::string> field = missing_field(written, use_.fields);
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
