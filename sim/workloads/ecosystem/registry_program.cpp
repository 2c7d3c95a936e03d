#include "sim/workloads/ecosystem/registry_program.hpp"

#include "core/base/text/parse.hpp"
#include "sim/history/schemas.hpp"

#include <fmt/format.h>

#include <utility>

namespace glasslog::sim {

void RegistryProgram::see(const TextRecord& record, Offset /*offset*/) {
    versions_.push_back({record.key, schema_from(record.value.substr(record.value.find(' ') + 1))});
    read_next();
}

void RegistryProgram::caught_up() {
    consumer_.assign({});
    auto listener = runtime_.transport.listen({"REGISTRY", {load_.client, registry_port}});
    if (!listener) return fail(listener.error().text());
    listener_ = *std::move(listener);
    accept();
}

void RegistryProgram::accept() {
    serving_.close();
    listener_->accept(serving_.wrap([this](auto connection) {
        const Instant later = runtime_.clock.now() + Exchange::timeout;
        timeout_ = runtime_.executor.at(later, [this] { accept(); });
        if (!connection) return;
        exchange_.emplace(*std::move(connection));
        exchange_->receive(serving_.wrap([this](const std::string& request) { answer(request); }));
    }));
}

void RegistryProgram::answer(const std::string& request) {
    timeout_.cancel();
    const std::vector<std::string_view> words = split_list(request, ' ');
    if (words.size() == 3 && words[0] == "register")
        return add({std::string(words[1]), schema_from(words[2])});
    if (words.size() != 2 || words[0] != "schema") return reply("error unknown request");
    const std::size_t id = parse_digits<std::size_t>(words[1]).value_or(0);
    if (id == 0 || id > versions_.size()) return reply("error its schema id is unknown");
    reply("ok " + schema_text(versions_[id - 1].schema));
}

void RegistryProgram::add(const Version& next) {
    std::optional<std::string> reason;  // only the latest version of the topic counts
    for (std::size_t id = 1; id <= versions_.size(); ++id) {
        const Version& known = versions_[id - 1];
        if (known.topic != next.topic) continue;
        if (known.schema == next.schema) return reply(fmt::format("ok {}", id));
        reason = incompatibility(std::get<RegistryLoad>(load_.work), known.schema, next.schema);
    }
    if (reason) {
        history_.refused_schema(load_.client);
        reporter().emit(trace::kinds::SchemaJudged{next.schema});
        return reply("error " + *reason);
    }
    if (is_finished_) return accept();  // the audit may have read the topic already
    const std::string value = fmt::format("#{} {}", versions_.size() + 1, schema_text(next.schema));
    write(load_.topic, {next.topic, value, PartitionIndex(0)}, [this, next] {
        versions_.push_back(next);
        reporter().emit(trace::kinds::SchemaJudged{next.schema, std::int32_t(versions_.size())});
        reply(fmt::format("ok {}", versions_.size()));
    });
}

void RegistryProgram::reply(const std::string& text) {
    exchange_->send(text, {.is_response = true});
    accept();
}

}  // namespace glasslog::sim
