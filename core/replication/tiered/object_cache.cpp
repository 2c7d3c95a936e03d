#include "core/replication/tiered/object_cache.hpp"

#include "core/base/check.hpp"

#include <utility>

namespace glasslog::replication {

namespace {

constexpr std::size_t prefetch_count_max = 16;
constexpr std::size_t entry_overhead_bytes = 1'024;  // its key twice, and the nodes of the maps

}  // namespace

void ObjectCache::get(const Key& key, runtime::IoDone<Bytes> done) {
    const auto entry = entries_.find(key);
    if (entry == entries_.end()) {
        const auto [waiting, is_new] = loading_.try_emplace(key);
        waiting->second.push_back(std::move(done));
        if (is_new) load(key, 1);
        return;
    }
    by_use_.erase(std::exchange(entry->second.used_at, ++use_count_));
    by_use_.emplace(use_count_, key);
    runtime_.executor.post(gate_.wrap(
        [bytes = entry->second.bytes, done = std::move(done)]() mutable { done(bytes); }));
}

void ObjectCache::prefetch(const Key& key) {
    if (loading_.size() >= prefetch_count_max || entries_.contains(key)) return;
    if (loading_.try_emplace(key).second) load(key, 1);
}

void ObjectCache::load(const Key& key, int attempt) {
    auto loaded = [this, key, attempt](const Expected<Bytes, IoError>& bytes) {
        if (!bytes && attempt < store_attempt_count) return load(key, attempt + 1);
        if (bytes) {
            insert(key, *bytes);
            runtime::count(runtime_, runtime::Counter::remote_fetch_bytes, std::ssize(*bytes));
        }
        auto waiting = loading_.extract(key);
        for (runtime::IoDone<Bytes>& done : waiting.mapped())
            done(bytes);
    };
    runtime_.store->get(key.object, key.range, gate_.wrap(std::move(loaded)));
}

void ObjectCache::insert(const Key& key, Bytes bytes) {
    CHECK(!entries_.contains(key), "the range would be counted twice");
    size_bytes_ += bytes.size() + entry_overhead_bytes;
    entries_.emplace(key, Entry{std::move(bytes), ++use_count_});
    by_use_.emplace(use_count_, key);
    while (size_bytes_ > bytes_max_)
        erase(entries_.find(by_use_.begin()->second));
}

// Bytes that were damaged on the way would otherwise stay cached, and every retry of the consumer
// would fail on them and keep them in use, although the store has the right ones.
void ObjectCache::evict(const std::string& object) {
    auto entry = entries_.lower_bound({object, {}});
    while (entry != entries_.end() && entry->first.object == object)
        erase(entry++);
}

void ObjectCache::erase(std::map<Key, Entry>::iterator entry) {
    size_bytes_ -= entry->second.bytes.size() + entry_overhead_bytes;
    by_use_.erase(entry->second.used_at);
    entries_.erase(entry);
}

}  // namespace glasslog::replication
