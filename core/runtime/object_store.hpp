#pragma once

// ObjectStore: the store of tiered storage (docs/explanation/tiered-storage.md), which all brokers
// of a cluster share. A key has the form "folder/name"; both parts consist of letters, digits and
// "._-".
//
// Guarantees:
// - an object exists completely or not at all. After a put has succeeded, it is durable;
// - a put or a remove that has failed may have taken effect, or may still take effect;
// - a store may be eventually consistent: for some time, a get can miss a new object, and find a
//   removed one. So can a list. The broker writes each key once.
//
// No call blocks the reactor. Callbacks run on the reactor of the call, after it has returned, and
// exactly once while the store exists: a call that hangs ends with IoCode::timed_out.

#include "core/base/bytes.hpp"
#include "core/runtime/disk.hpp"

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

namespace glasslog::runtime {

// A whole file on this node's Disk, which does not change while it is read.
struct LocalFile {
    std::string path;
};

using ObjectContent = std::variant<Bytes, LocalFile>;

struct ByteRange {
    std::uint64_t position = 0;
    std::size_t max_bytes = 0;  // positive; a limit, often far above the size of the object

    friend auto operator<=>(const ByteRange&, const ByteRange&) = default;
};

using ObjectNames = std::vector<std::string>;

inline constexpr std::size_t listed_name_count_max = 5'000'000;

class ObjectStore {
public:
    virtual ~ObjectStore() = default;

    virtual void put(const std::string& key, ObjectContent content, IoDone<void> done) = 0;

    // Returns fewer bytes, or no bytes, only at the end of the object. IoCode::not_found if the
    // object does not exist.
    virtual void get(const std::string& key, ByteRange range, IoDone<Bytes> done) = 0;

    // Also succeeds if the object does not exist.
    virtual void remove(const std::string& key, IoDone<void> done) = 0;

    // Returns the sorted names in a folder, or the folders if `folder` is empty. A folder without
    // objects has no names. IoCode::full if there are more than listed_name_count_max.
    virtual void list(const std::string& folder, IoDone<ObjectNames> done) = 0;
};

}  // namespace glasslog::runtime
