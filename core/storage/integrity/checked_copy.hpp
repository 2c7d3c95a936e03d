#pragma once

// Kafka's small files have no checksum, and Kafka must still read them. So each has a copy beside
// it, NAME.checked, whose first line has the size and the CRC-32C of the rest:
//
//   checked 1 17 5e0f3c2a
//   0
//   1
//   orders 0 100
//
// A write makes NAME.tmp and NAME.checked.tmp durable, and then renames both. If a crash keeps only
// one rename, the other temporary file is still there with the same content. Every other difference
// between a file and its copy is therefore damage, also after a crash.

#include "core/base/bytes.hpp"
#include "core/runtime/gate.hpp"
#include "core/runtime/runtime.hpp"
#include "core/storage/job.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace glasslog::storage {

inline constexpr std::string_view copy_suffix = ".checked";

Bytes encode_checked_copy(ByteView content);

// Returns the content, or nothing if the copy is damaged.
std::optional<Bytes> decode_checked_copy(ByteView copy);

// The bytes of the four files. A missing one has no value.
struct CheckedPair {
    std::optional<Bytes> file = {};
    std::optional<Bytes> copy = {};
    std::optional<Bytes> new_file = {};  // NAME.tmp
    std::optional<Bytes> new_copy = {};  // NAME.checked.tmp
};

enum class PairState : std::uint8_t {
    intact,            // they agree, or both are missing
    foreign,           // another program has written the file, so the copy means nothing
    file_not_renamed,  // by a crash
    copy_not_renamed,
    file_damaged,  // it is missing or differs; in the second case the copy may be the outdated one
    copy_damaged,
};

struct PairVerdict {
    PairState state = PairState::intact;
    // The content to use. It has no value if the file was never written.
    std::optional<Bytes> content = {};
    // The file, if it differs from an intact copy. It may be garbage, older than `content`, or
    // newer. If it can be decoded, the caller takes what is safe in all three cases.
    std::optional<Bytes> rival = {};
    std::string reason = {};  // for report_damage

    bool is_damaged() const { return state >= PairState::file_damaged; }

    // Returns `path` or the path of its copy, whichever is damaged.
    std::string damaged_path(const std::string& path) const;
};

// `is_foreign` is that of OpenedDirectory.
PairVerdict judge_pair(const CheckedPair& pair, bool is_foreign);

// The temporary files are read only if the file and its copy do not agree.
Job read_pair(std::string path, std::shared_ptr<CheckedPair> pair);

// Returns the operations that replace a file and its copy.
std::vector<DiskOp> write_pair(const std::string& path, const Bytes& content);

// Returns the operations after which both files have `verdict.content`.
std::vector<DiskOp> mend_pair(const std::string& path, const PairVerdict& verdict);

// Returns the operations that remove a file and its copy, so that a crash leaves no damage.
std::vector<DiskOp> remove_pair(const std::string& path);

// Reads and writes one file and its copy. If several contents are passed during a write, only the
// newest of them is written.
class CheckedFile {
public:
    CheckedFile(const runtime::Runtime& runtime, std::string path);

    // Reads and judges the files, reports damage, and mends them. If the verdict has a rival,
    // nothing is changed: the caller chooses a content and writes it, which completes the repair.
    // Called while is_idle().
    void load(bool is_foreign, runtime::IoDone<PairVerdict> done);

    // `done` runs when this content, or a newer one, is durable. A content that the files have
    // already is not written again. After an error, every later write fails with the same error.
    void write(Bytes content, runtime::IoDone<void> done);

    // Compares the files with what was last loaded or written, and reports and repairs a
    // difference. Does nothing unless is_idle().
    void recheck();

    // Allows writes again after an error. Called while is_idle().
    void forget_failure() { failure_.reset(); }

    bool is_idle() const { return !runner_.is_running(); }

    const std::string& path() const { return path_; }

private:
    void mend(PairVerdict verdict, runtime::IoDone<PairVerdict> done);
    void start();
    void finished(Expected<void, IoError> outcome);

    runtime::Runtime runtime_;
    std::string path_;
    JobRunner runner_;
    std::optional<Bytes> durable_;  // has no value while the files may have something else
    std::optional<Bytes> next_;
    bool is_damaged_ = false;
    std::vector<runtime::IoDone<void>> in_flight_;
    std::vector<runtime::IoDone<void>> waiting_;
    std::optional<IoError> failure_;
    runtime::Gate gate_;
};

}  // namespace glasslog::storage
