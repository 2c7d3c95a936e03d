#include "gui/window/sources/source.hpp"

#include "core/os/process.hpp"
#include "core/os/trace/trace_files.hpp"
#include "core/trace/file/merge.hpp"

#include <QDir>
#include <QFile>
#include <QFileInfo>
#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <set>

namespace glasslog::gui {
namespace {

constexpr std::size_t piece_bytes = 256 * 1024;
constexpr std::size_t pending_events_max = 100'000;
constexpr auto moment = std::chrono::milliseconds(100);

class FileSource final : public ThreadedSource {
public:
    explicit FileSource(const std::string& path) : file_(QString::fromStdString(path)) { begin(); }

    ~FileSource() override { finish(); }

protected:
    Piece read() override {
        if (!file_.isOpen() && !file_.open(QIODevice::ReadOnly))
            return {{}, true, file_.errorString().toStdString()};
        const QByteArray bytes = file_.read(piece_bytes);
        if (bytes.isEmpty()) pause();  // the file may still be written
        return {Bytes::copy_of(as_bytes({bytes.data(), std::size_t(bytes.size())})), false, {}};
    }

private:
    QFile file_;
};

// The header of a trace file; empty while it is incomplete.
std::optional<trace::TraceHeader> read_header(const std::string& path) {
    QFile file(QString::fromStdString(path));
    if (!file.open(QIODevice::ReadOnly)) return std::nullopt;
    trace::TraceReader reader;
    while (!reader.header()) {
        const QByteArray bytes = file.read(piece_bytes);
        reader.feed(as_bytes({bytes.data(), std::size_t(bytes.size())}));
        if (bytes.isEmpty() || !reader.next()) break;
    }
    return reader.header();
}

bool is_directly_in(const std::string& file, const std::string& directory) {
    const QDir above = QFileInfo(QString::fromStdString(file)).absoluteDir();
    return above == QDir(QString::fromStdString(directory));
}

class MergedSource final : public ThreadedSource {
public:
    explicit MergedSource(std::vector<std::string> paths) : paths_(std::move(paths)) {
        look();
        begin();
    }

    ~MergedSource() override { finish(); }

protected:
    Piece read() override {
        if (merger_.problem() && problem_.empty()) problem_ = merger_.problem()->text();
        if (!problem_.empty()) return {.bytes = {}, .is_end = true, .problem = problem_};
        // The first file is read last in each turn, so that every file has been read once before
        // all can be at their end.
        for (std::size_t turn = 0; turn < files_.size(); ++turn) {
            next_ = (next_ + 1) % files_.size();
            const QByteArray bytes = files_[next_]->read(piece_bytes);
            if (bytes.isEmpty()) continue;
            return {.bytes = Bytes::copy_of(as_bytes({bytes.data(), std::size_t(bytes.size())})),
                    .is_end = false,
                    .problem = {},
                    .file = next_};
        }
        if (last_ && has_ended(*last_)) return {.bytes = {}, .is_end = true, .problem = {}};
        pause();
        constexpr int pauses_between_looks = 10;
        if (++pauses_ % pauses_between_looks == 0) look();
        return {};
    }

    void place(std::size_t file, trace::Event event, std::vector<trace::Event>& out) override {
        out.push_back(merger_.take(file + 1, std::move(event)));
    }

private:
    void look();
    void add(const std::string& path);

    std::vector<std::string> paths_;
    std::vector<std::unique_ptr<QFile>> files_;
    std::set<std::int64_t> origins_;   // the clock origins of files_
    std::optional<std::size_t> last_;  // the trace of `glasslog up`, which ends after the others
    trace::TraceMerger merger_;
    std::string problem_;
    std::size_t next_ = 0;
    int pauses_ = 0;
};

void MergedSource::look() {
    for (const std::string& path : paths_) {
        if (!os::is_directory(path)) {
            add(path);
            continue;
        }
        const auto found = os::trace_files(path);
        if (!found) problem_ = found.error().text();
        for (const std::string& file : found ? *found : std::vector<std::string>()) {
            add(file);
            if (!last_ && files_.size() == 1 && is_directly_in(file, path)) last_ = 0;
        }
    }
}

// A restarted node renames its old trace, so files are identified by their clock origin, not by
// name.
void MergedSource::add(const std::string& path) {
    const auto header = read_header(path);
    if (!header || origins_.contains(header->origin.steady_ns)) return;
    auto file = std::make_unique<QFile>(QString::fromStdString(path));
    if (!file->open(QIODevice::ReadOnly)) return;
    const auto number = merger_.add(path, *header);
    if (!number) problem_ = number.error().text();
    if (!number) return;
    origins_.insert(header->origin.steady_ns);
    files_.push_back(std::move(file));
}

}  // namespace

Batch ThreadedSource::take() {
    const std::lock_guard lock(mutex_);
    Batch out = std::exchange(pending_, {});
    pending_.is_ended = out.is_ended;
    out.is_sampled = is_sampled();
    changed_.notify_all();
    return out;
}

void ThreadedSource::wait(Duration longest) {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, std::chrono::nanoseconds(longest.nanoseconds()), [this] {
        return !pending_.events.empty() || pending_.is_ended;
    });
}

void ThreadedSource::begin() {
    thread_ = std::thread([this] { run(); });
}

void ThreadedSource::finish() {
    {
        const std::lock_guard lock(mutex_);
        is_stopping_ = true;
        changed_.notify_all();
    }
    thread_.join();
}

void ThreadedSource::pause() {
    std::unique_lock lock(mutex_);
    changed_.wait_for(lock, moment, [this] { return is_stopping_; });
}

void ThreadedSource::run() {
    while (true) {
        const Piece piece = read();
        deliver(piece);
        std::unique_lock lock(mutex_);
        // When the window is behind, the reader waits, and because of the full pipe the simulator
        // too.
        changed_.wait(lock, [this] {
            return is_stopping_ || pending_.events.size() < pending_events_max;
        });
        if (is_stopping_ || pending_.is_ended) return;
    }
}

void ThreadedSource::deliver(const Piece& piece) {
    if (piece.file >= readings_.size()) readings_.resize(piece.file + 1);
    Reading& reading = readings_[piece.file];
    reading.reader.feed(piece.bytes.view());
    std::vector<trace::Event> events;
    std::string problem = piece.problem;
    while (true) {
        auto event = reading.reader.next();
        if (!event) problem = event.error().text();
        reading.is_over = reading.is_over || !event || reading.reader.is_finished();
        if (!event || !*event) break;
        place(piece.file, std::move(**event), events);
    }
    const std::lock_guard lock(mutex_);
    std::move(events.begin(), events.end(), std::back_inserter(pending_.events));
    if (const auto& header = readings_.front().reader.header()) pending_.header = header;
    if (!problem.empty()) pending_.problem = problem;
    pending_.is_ended = piece.is_end || is_over();
    changed_.notify_all();
}

// True when all files have ended.
bool ThreadedSource::is_over() const {
    return std::all_of(readings_.begin(), readings_.end(), [](const Reading& reading) {
        return reading.is_over;
    });
}

std::unique_ptr<Source> open_file(const std::string& path) {
    return std::make_unique<FileSource>(path);
}

std::unique_ptr<Source> open_merged(std::vector<std::string> paths) {
    return std::make_unique<MergedSource>(std::move(paths));
}

}  // namespace glasslog::gui
