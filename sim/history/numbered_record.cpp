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
    if (!key.empty()) record.key = Bytes::copy_of(as_bytes(key));
    if (work.delete_every > 0 && (number + 1) % work.delete_every == 0) {
        record.headers.push_back(name_header(load, number));
    } else {
        record.value = record_value(load.client, number, static_cast<std::size_t>(work.size_bytes));
    }
    return record;
}

}  // namespace glasslog::sim
