#pragma once

// ObjectCache keeps recently read ranges of objects in memory. Objects never change, because each
// copy has its own id (object_key), so an entry is never outdated. Readers of the same range share
// one call to the store, and keep their bytes after an eviction (KAFKA-17184).

#include "core/runtime/gate.hpp"
#include "core/runtime/object_store.hpp"
#include "core/runtime/runtime.hpp"

#include <map>
#include <string>
#include <vector>

namespace glasslog::replication {

// Stores fail single calls now and then, so each call is tried this often before it counts as
// failed.
inline constexpr int store_attempt_count = 3;

// An index or a snapshot is read with this range.
inline constexpr runtime::ByteRange whole_object{0, 64 << 20};

class ObjectCache {
public:
    struct Key {
        std::string object;
        runtime::ByteRange range;

        friend auto operator<=>(const Key&, const Key&) = default;
    };

    // runtime.store must be set.
    explicit ObjectCache(const runtime::Runtime& runtime) : runtime_(runtime) {}

    void set_bytes_max(std::size_t bytes) { bytes_max_ = bytes; }

    // `done` runs in a later task. Errors are not cached.
    void get(const Key& key, runtime::IoDone<Bytes> done);

    // Begins to read a range that will probably be needed, unless many reads are in flight.
    void prefetch(const Key& key);

    // Called when an object has wrong bytes, which may have been damaged on the way.
    void evict(const std::string& object);

    const runtime::Runtime& runtime() const { return runtime_; }

    std::size_t size_bytes() const { return size_bytes_; }

private:
    struct Entry {
        Bytes bytes;
        std::uint64_t used_at = 0;
    };

    void load(const Key& key, int attempt);
    void insert(const Key& key, Bytes bytes);
    void erase(std::map<Key, Entry>::iterator entry);

    const runtime::Runtime& runtime_;
    std::size_t bytes_max_ = 0;
    std::size_t size_bytes_ = 0;
    std::uint64_t use_count_ = 0;
    std::map<Key, Entry> entries_;
    std::map<std::uint64_t, Key> by_use_;
    std::map<Key, std::vector<runtime::IoDone<Bytes>>> loading_;
    runtime::Gate gate_;
};

}  // namespace glasslog::replication
