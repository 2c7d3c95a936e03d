#pragma once

// BlockingStore: a store of tiered storage with calls that block. StoreThreads runs them off the
// reactors. Keys, results and errors are those of core/runtime/object_store.hpp.

#include "core/runtime/object_store.hpp"

#include <string>

namespace glasslog::os {

// Connects one call with the reactor that waits for it.
class StoreProgress {
public:
    virtual ~StoreProgress() = default;

    // Reports that the call has moved bytes. A call that stops doing so times out.
    virtual void advance() = 0;

    // True after a timeout, and when the node stops: the call should return an error soon.
    virtual bool is_cancelled() const = 0;
};

// Several threads call it at the same time.
class BlockingStore {
public:
    virtual ~BlockingStore() = default;

    virtual Expected<void, IoError> put(const std::string& key,
                                        const runtime::ObjectContent& content,
                                        StoreProgress& progress) = 0;

    virtual Expected<Bytes, IoError> get(const std::string& key,
                                         runtime::ByteRange range,
                                         StoreProgress& progress) = 0;

    virtual Expected<void, IoError> remove(const std::string& key, StoreProgress& progress) = 0;
    virtual Expected<runtime::ObjectNames, IoError> list(const std::string& folder,
                                                         StoreProgress& progress) = 0;
};

}  // namespace glasslog::os
