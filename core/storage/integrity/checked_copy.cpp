#include "core/storage/integrity/checked_copy.hpp"

#include "core/base/check.hpp"
#include "core/base/encoding/crc32c.hpp"
#include "core/storage/atomic_file.hpp"
#include "core/storage/integrity/report.hpp"
#include "core/storage/names.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr std::size_t checked_bytes_max = 64U << 20;

std::string first_line_for(ByteView content) {
    return fmt::format("checked 1 {} {:08x}\n", content.size(), crc32c(content));
}

std::string copy_path_of(const std::string& path) {
    return path + std::string(copy_suffix);
}

std::string temporary_path_of(const std::string& path) {
    return path + std::string(temporary_suffix);
}

bool are_same_content(const std::optional<Bytes>& a, const std::optional<Bytes>& b) {
    return a && b && as_text(a->view()) == as_text(b->view());
}

std::optional<Bytes> content_of_copy(const std::optional<Bytes>& copy) {
    return copy ? decode_checked_copy(copy->view()) : std::nullopt;
}

bool is_intact_pair(const CheckedPair& pair) {
    return (!pair.file && !pair.copy) || are_same_content(pair.file, content_of_copy(pair.copy));
}

void add_synced_file(std::vector<DiskOp>& operations, const std::string& path, Bytes content) {
    constexpr FileSlot slot{0};
    operations.emplace_back(RemovePath{path, IfMissing::go_on});
    operations.emplace_back(OpenFile{slot, path, runtime::OpenMode::create, IfMissing::fail});
    if (!content.empty()) operations.emplace_back(AppendFile{slot, Payload(std::move(content))});
    operations.emplace_back(SyncFile{slot});
    operations.emplace_back(CloseFile{slot});
}

// Reads the four files of a pair, one after the other.
class PairReading {
public:
    PairReading(std::string path, std::shared_ptr<CheckedPair> pair)
        : path_(std::move(path)), pair_(std::move(pair)) {}

    Step operator()(Completion completion) {
        if (!job_) return begin_next();
        Step step = job_(std::move(completion));
        const auto* const finished = std::get_if<Finished>(&step);
        if (finished == nullptr) return step;
        if (finished->error && finished->error->code != IoCode::not_found) return step;
        const std::array parts{&pair_->file, &pair_->copy, &pair_->new_file, &pair_->new_copy};
        if (!finished->error) *parts.at(part_) = Bytes::from(std::move(*content_));
        ++part_;
        if (part_ == parts.size() || (part_ == 2 && is_intact_pair(*pair_))) return Finished{};
        return begin_next();
    }

private:
    Step begin_next() {
        std::string path = part_ % 2 == 0 ? path_ : copy_path_of(path_);
        if (part_ >= 2) path = temporary_path_of(path);
        content_ = std::make_shared<std::vector<std::uint8_t>>();
        job_ = read_whole({std::move(path), checked_bytes_max}, content_);
        return job_({});
    }

    std::string path_;
    std::shared_ptr<CheckedPair> pair_;
    std::size_t part_ = 0;
    std::shared_ptr<std::vector<std::uint8_t>> content_;
    Job job_;
};

}  // namespace

Bytes encode_checked_copy(ByteView content) {
    return Bytes::copy_of(as_bytes(first_line_for(content) + std::string(as_text(content))));
}

std::optional<Bytes> decode_checked_copy(ByteView copy) {
    const std::size_t end = as_text(copy).find('\n');
    if (end == std::string_view::npos) return std::nullopt;
    const ByteView content = copy.subspan(end + 1);
    if (as_text(copy).substr(0, end + 1) != first_line_for(content)) return std::nullopt;
    return Bytes::copy_of(content);
}

std::string PairVerdict::damaged_path(const std::string& path) const {
    return state == PairState::copy_damaged ? copy_path_of(path) : path;
}

PairVerdict judge_pair(const CheckedPair& pair, bool is_foreign) {
    if (is_intact_pair(pair)) return {PairState::intact, pair.file};
    if (is_foreign) return {PairState::foreign, pair.file};
    const std::optional<Bytes> copied = content_of_copy(pair.copy);
    if (are_same_content(copied, pair.new_file)) return {PairState::file_not_renamed, copied};
    if (are_same_content(content_of_copy(pair.new_copy), pair.file))
        return {PairState::copy_not_renamed, pair.file};
    if (!copied) {
        const char* const reason = pair.copy ? "its checksum is wrong" : "it is missing";
        return {PairState::copy_damaged, pair.file, std::nullopt, reason};
    }
    const char* const reason = pair.file ? "it differs from its checked copy" : "it is missing";
    return {PairState::file_damaged, copied, pair.file, reason};
}

Job read_pair(std::string path, std::shared_ptr<CheckedPair> pair) {
    return PairReading(std::move(path), std::move(pair));
}

// Without the first sync of the directory, a power loss could keep one rename and lose the name of
// the other temporary file, which would look like damage.
std::vector<DiskOp> write_pair(const std::string& path, const Bytes& content) {
    const std::string copy = copy_path_of(path);
    std::vector<DiskOp> operations;
    add_synced_file(operations, temporary_path_of(path), content);
    add_synced_file(operations, temporary_path_of(copy), encode_checked_copy(content.view()));
    operations.emplace_back(SyncDirectory{parent_of(path)});
    operations.emplace_back(RenamePath{temporary_path_of(copy), copy});
    operations.emplace_back(RenamePath{temporary_path_of(path), path});
    operations.emplace_back(SyncDirectory{parent_of(path)});
    return operations;
}

std::vector<DiskOp> mend_pair(const std::string& path, const PairVerdict& verdict) {
    const std::string copy = copy_path_of(path);
    const SyncDirectory sync{parent_of(path)};
    switch (verdict.state) {
        case PairState::intact:
            return {};
        case PairState::file_not_renamed:
            return {RenamePath{temporary_path_of(path), path}, sync};
        case PairState::copy_not_renamed:
            return {RenamePath{temporary_path_of(copy), copy}, sync};
        case PairState::file_damaged:
            return write_pair(path, *verdict.content);
        case PairState::foreign:
        case PairState::copy_damaged:
            break;
    }
    if (!verdict.content) return {RemovePath{copy, IfMissing::go_on}, sync};
    return write_atomically(copy, encode_checked_copy(verdict.content->view()));
}

// Until the copy is gone, the files look as if their first write had been interrupted.
std::vector<DiskOp> remove_pair(const std::string& path) {
    const SyncDirectory sync{parent_of(path)};
    return {RenamePath{path, temporary_path_of(path), IfMissing::go_on},
            sync,
            RemovePath{copy_path_of(path), IfMissing::go_on},
            RemovePath{temporary_path_of(copy_path_of(path)), IfMissing::go_on},
            sync,
            RemovePath{temporary_path_of(path), IfMissing::go_on}};
}

CheckedFile::CheckedFile(const runtime::Runtime& runtime, std::string path)
    : runtime_(runtime), path_(std::move(path)), runner_(runtime.executor, runtime.disk) {}

void CheckedFile::load(bool is_foreign, runtime::IoDone<PairVerdict> done) {
    const auto pair = std::make_shared<CheckedPair>();
    auto judge =
        [this, pair, is_foreign, done = std::move(done)](Expected<void, IoError> read) mutable {
            if (!read) return done(Unexpected{std::move(read).error()});
            mend(judge_pair(*pair, is_foreign), std::move(done));
        };
    runner_.run(read_pair(path_, pair), std::move(judge));
}

// A full disk does not fail the load, because a node must start for its operator to delete topics.
// The next write then repairs the files.
void CheckedFile::mend(PairVerdict verdict, runtime::IoDone<PairVerdict> done) {
    is_damaged_ = verdict.is_damaged();
    if (is_damaged_) {
        const char* const remedy = verdict.state == PairState::file_damaged
                                       ? "it is restored with the help of its checked copy"
                                       : "it is written again";
        report_damage(runtime_.trace, verdict.damaged_path(path_), verdict.reason, remedy);
    }
    if (verdict.state == PairState::intact) durable_ = verdict.content;
    if (verdict.state == PairState::intact || verdict.rival) return done(std::move(verdict));
    Job job = run_in_order(mend_pair(path_, verdict));
    auto mended = [this, verdict, done = std::move(done)](Expected<void, IoError> outcome) mutable {
        if (!outcome && (outcome.error().code != IoCode::full || !is_damaged_))
            return done(Unexpected{std::move(outcome).error()});
        if (outcome) durable_ = verdict.content;
        if (outcome && std::exchange(is_damaged_, false))
            report_repair(runtime_.trace, verdict.damaged_path(path_), "it was written again");
        done(verdict);
    };
    runner_.run(std::move(job), std::move(mended));
}

// One write runs at a time. Two would share the temporary files, and the older content could be
// renamed last. After an error nobody knows which content is durable, so all later writes fail.
void CheckedFile::write(Bytes content, runtime::IoDone<void> done) {
    if (failure_) {
        runtime_.executor.post(gate_.wrap([done = std::move(done), failure = *failure_]() mutable {
            done(Unexpected{std::move(failure)});
        }));
        return;
    }
    next_ = std::move(content);
    waiting_.push_back(std::move(done));
    if (!runner_.is_running()) start();
}

void CheckedFile::recheck() {
    if (!is_idle() || !durable_ || failure_) return;
    const auto pair = std::make_shared<CheckedPair>();
    runner_.run(read_pair(path_, pair), [this, pair](const Expected<void, IoError>& read) {
        const bool is_file_intact = are_same_content(pair->file, durable_);
        if (read && !(is_file_intact && is_intact_pair(*pair))) {
            report_damage(runtime_.trace,
                          is_file_intact ? copy_path_of(path_) : path_,
                          "it has changed since it was written",
                          "it is written again");
            is_damaged_ = true;
            if (!next_) next_ = durable_;
            durable_.reset();
        }
        if (next_) start();
    });
}

void CheckedFile::start() {
    CHECK(!failure_, "a write would hide that an earlier one has failed");
    in_flight_ = std::exchange(waiting_, {});
    const std::optional<Bytes> content = std::exchange(next_, std::nullopt);
    std::vector<DiskOp> operations;
    if (!are_same_content(std::exchange(durable_, std::nullopt), content))
        operations = write_pair(path_, *content);
    runner_.run(run_in_order(std::move(operations)),
                [this, content](Expected<void, IoError> outcome) {
                    if (outcome) durable_ = content;
                    finished(std::move(outcome));
                });
}

// The callbacks may destroy this object.
void CheckedFile::finished(Expected<void, IoError> outcome) {
    std::vector<runtime::IoDone<void>> answered = std::exchange(in_flight_, {});
    if (outcome && std::exchange(is_damaged_, false))
        report_repair(runtime_.trace, path_, "it was written again");
    if (!outcome) {
        failure_ = outcome.error();
        std::move(waiting_.begin(), waiting_.end(), std::back_inserter(answered));
        waiting_.clear();
        next_.reset();
    } else if (next_) {
        start();
    }
    for (runtime::IoDone<void>& done : answered)
        done(outcome);
}

}  // namespace glasslog::storage
