#include "sim/history/numbered_record.hpp"

#include "sim/history/history.hpp"

#include <fmt/format.h>

namespace glasslog::sim {

client::Header name_header(const LoadSpec& load, std::int64_t number) {
    return {"name", record_value(load.client, number, 0)};
}

client::NewRecord numbered_record(const LoadSpec& load,
                                  const ProduceLoad& work,
                                  std::int64_t number) {
    client::NewRecord record;
    record.topic = load.topic;
    std::string key = work.key;
    if (key.empty() && work.is_keyed) key = std::to_string(number);
    if (work.key_count > 0) key = fmt::format("k{}", number % work.key_count);
    const auto in_turn = [number](const std::vector<std::string>& texts) -> const std::string& {
        return texts[static_cast<std::size_t>(number % std::ssize(texts))];
    };
    if (!work.keys.empty()) key = in_turn(work.keys);
    if (!key.empty()) record.key = Bytes::copy_of(as_bytes(key));
    if (work.delete_every > 0 && (number + 1) % work.delete_every == 0) {
        record.headers.push_back(name_header(load, number));
    } else if (!work.values.empty()) {
        record.value = Bytes::copy_of(as_bytes(in_turn(work.values)));
        record.headers.push_back(name_header(load, number));
    } else {
        record.value = record_value(load.client, number, static_cast<std::size_t>(work.size_bytes));
    }
    return record;
}

void apply_send(const SendStep& step, const client::Header& name, client::NewRecord& record) {
    if (step.key || step.value) record.key.reset();
    if (step.key && !step.key->empty()) record.key = Bytes::copy_of(as_bytes(*step.key));
    if (!step.value) return;
    record.value = Bytes::copy_of(as_bytes(*step.value));
    record.headers = {name};
}

}  // namespace glasslog::sim
