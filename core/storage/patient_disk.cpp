#include "core/storage/patient_disk.hpp"

#include "core/trace/log.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <deque>
#include <utility>

namespace glasslog::storage {

namespace {

constexpr Duration patient_pause = Duration::milliseconds(200);

}  // namespace

// Changes run one at a time, so that none overtakes an append that must be repeated. A sync begins
// when the changes before it are over; otherwise it would call a missing append durable.
class PatientDisk::PatientFile final : public runtime::File {
public:
    PatientFile(PatientDisk& disk, std::unique_ptr<runtime::File> file)
        : disk_(disk), file_(std::move(file)) {}

    void append(Payload payload, runtime::IoDone<void> done) override {
        size_ = size() + payload.size();
        add({Kind::append, std::move(payload), 0, std::move(done)});
    }

    void truncate(std::uint64_t size, runtime::IoDone<void> done) override {
        size_ = size;
        add({Kind::truncate, {}, size, std::move(done)});
    }

    void sync(runtime::IoDone<void> done) override { add({Kind::sync, {}, 0, std::move(done)}); }

    void read_at(std::uint64_t position, std::size_t max, runtime::IoDone<Bytes> done) override {
        file_->read_at(position, max, std::move(done));
    }

    void drop_cache(runtime::IoDone<void> done) override { file_->drop_cache(std::move(done)); }

    std::uint64_t size() const override { return changes_.empty() ? file_->size() : size_; }

    const std::string& path() const override { return file_->path(); }

private:
    enum class Kind : std::uint8_t { append, truncate, sync };

    struct Change {
        Kind kind;
        Payload payload;
        std::uint64_t size;  // the file's, before an append, or after a truncation
        runtime::IoDone<void> done;
    };

    void add(Change change) {
        changes_.push_back(std::move(change));
        if (changes_.size() == 1) begin_next();
    }

    void begin_next() {
        for (; !changes_.empty() && changes_.front().kind == Kind::sync; changes_.pop_front())
            file_->sync(std::move(changes_.front().done));
        if (changes_.empty()) return;
        Change& change = changes_.front();
        auto ended = [this](Expected<void, IoError> outcome) { end(std::move(outcome)); };
        if (change.kind == Kind::truncate)
            return file_->truncate(std::min(change.size, file_->size()), ended);
        change.size = file_->size();
        file_->append(change.payload, ended);
    }

    // The failed append may have written a part.
    void repeat() {
        if (changes_.front().kind == Kind::truncate) return begin_next();
        file_->truncate(
            std::min(changes_.front().size, file_->size()),
            [this](Expected<void, IoError> cut) { cut ? begin_next() : end(std::move(cut)); });
    }

    // Appends that were requested after a failed one fail too, or the file would have a hole. The
    // callbacks may destroy this file.
    void end(Expected<void, IoError> outcome) {
        if (!outcome && disk_.is_repeated(outcome.error()))
            return disk_.repeat_later(outcome.error(), gate_.wrap([this] { repeat(); }));
        if (outcome) {
            runtime::IoDone<void> done = std::move(changes_.front().done);
            changes_.pop_front();
            begin_next();
            return done({});
        }
        auto fail = gate_.wrap([&outcome](Change& change) { change.done(outcome); });
        for (Change& change : std::exchange(changes_, {}))
            fail(change);
    }

    PatientDisk& disk_;
    std::unique_ptr<runtime::File> file_;
    std::deque<Change> changes_;  // the first is running
    std::uint64_t size_ = 0;      // after all of them
    runtime::Gate gate_;
};

bool PatientDisk::is_waiting() const {
    return refused_at_ && runtime_.clock.now() < *refused_at_ + patient_pause * 5;
}

void PatientDisk::repeat_later(const IoError& why, runtime::Task task) {
    if (!is_waiting()) {
        const std::string text = fmt::format("the metadata log waits: {}", why.text());
        trace::log(runtime_.trace, trace::LogLevel::error, "storage", text);
    }
    refused_at_ = runtime_.clock.now();
    repeats_.push_back(std::move(task));
    if (repeats_.size() > 1) return;
    timer_ = runtime_.executor.at(runtime_.clock.now() + patient_pause, [this] {
        for (runtime::Task& repeat : std::exchange(repeats_, {}))
            repeat();
    });
}

template <typename T>
void PatientDisk::persist(std::function<void(runtime::IoDone<T>)> attempt,
                          runtime::IoDone<T> done) {
    attempt(
        gate_.wrap([this, attempt, done = std::move(done)](Expected<T, IoError> result) mutable {
            if (result || !is_repeated(result.error())) return done(std::move(result));
            repeat_later(result.error(), [this, attempt, done = std::move(done)]() mutable {
                persist<T>(attempt, std::move(done));
            });
        }));
}

void PatientDisk::open(const std::string& path,
                       runtime::OpenMode mode,
                       runtime::IoDone<std::unique_ptr<runtime::File>> done) {
    using Opened = std::unique_ptr<runtime::File>;
    persist<Opened>(
        [this, path, mode](auto tried) { runtime_.disk.open(path, mode, std::move(tried)); },
        [this, done = std::move(done)](Expected<Opened, IoError> file) mutable {
            if (!file) return done(std::move(file));
            done(Opened(std::make_unique<PatientFile>(*this, std::move(*file))));
        });
}

void PatientDisk::rename(const std::string& from,
                         const std::string& to,
                         runtime::IoDone<void> done) {
    persist<void>(
        [this, from, to](auto tried) { runtime_.disk.rename(from, to, std::move(tried)); },
        std::move(done));
}

void PatientDisk::remove(const std::string& path, runtime::IoDone<void> done) {
    runtime_.disk.remove(path, std::move(done));
}

void PatientDisk::make_directory(const std::string& path, runtime::IoDone<void> done) {
    persist<void>(
        [this, path](auto tried) { runtime_.disk.make_directory(path, std::move(tried)); },
        std::move(done));
}

// IoCode::full means here that the directory could not be opened; the sync itself never returns it.
void PatientDisk::sync_directory(const std::string& path, runtime::IoDone<void> done) {
    persist<void>(
        [this, path](auto tried) { runtime_.disk.sync_directory(path, std::move(tried)); },
        std::move(done));
}

void PatientDisk::sync_tree(const std::string& path, runtime::IoDone<void> done) {
    runtime_.disk.sync_tree(path, std::move(done));
}

void PatientDisk::list(const std::string& path,
                       runtime::IoDone<std::vector<runtime::DirectoryEntry>> done) {
    runtime_.disk.list(path, std::move(done));
}

void PatientDisk::modified_at(const std::string& path, runtime::IoDone<WallTime> done) {
    runtime_.disk.modified_at(path, std::move(done));
}

void PatientDisk::lock(const std::string& path,
                       runtime::IoDone<std::unique_ptr<runtime::DirectoryLock>> done) {
    runtime_.disk.lock(path, std::move(done));
}

void PatientDisk::space(const std::string& path, runtime::IoDone<Space> done) {
    runtime_.disk.space(path, std::move(done));
}

}  // namespace glasslog::storage
