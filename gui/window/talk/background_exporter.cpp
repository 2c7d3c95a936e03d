#include "gui/window/talk/background_exporter.hpp"

#include "gui/window/talk/film/encoder.hpp"
#include "gui/window/talk/talk_files.hpp"

#include <QDesktopServices>
#include <QFileInfo>
#include <QUrl>

namespace glasslog::gui::talk {

BackgroundExporter::~BackgroundExporter() {
    cancel();
    wait();
}

void BackgroundExporter::write(const ExportOrder& order, const QString& path) {
    cancel();
    wait();
    status_ = {.state = ExportStatus::State::working, .number = status_.number + 1};
    thread_.reset(QThread::create([this, order, path] { work(order, path); }));
    thread_->start();
}

void BackgroundExporter::work(const ExportOrder& order, const QString& path) {
    using enum ExportStatus::State;
    const auto is_wanted = [] { return !QThread::currentThread()->isInterruptionRequested(); };
    const Meter meter([&](int percent) {
        report({working, percent});
        return is_wanted();
    });
    const Translator tr(order.language);
    const auto paths = write_files(order, {.path = path, .may_replace_others = false}, meter);
    if (!paths) return report({is_wanted() ? failed : idle, 0, tr(paths.error())});
    const QFileInfo first(paths->front());
    const bool is_single = paths->size() == 1;
    const std::string names = first.absoluteFilePath().toStdString() + (is_single ? "" : ", …");
    report({saved, 100, tr("Saved: %1", names)},
           is_single ? first.absoluteFilePath() : first.absolutePath());
}

void BackgroundExporter::report(ExportStatus status, const QString& result) {
    const std::lock_guard lock(mutex_);
    status.number = status_.number;
    status_ = std::move(status);
    result_ = result;
}

ExportStatus BackgroundExporter::status() const {
    const std::lock_guard lock(mutex_);
    return status_;
}

void BackgroundExporter::wait() {
    if (thread_) thread_->wait();
}

void BackgroundExporter::cancel() {
    if (thread_) thread_->requestInterruption();
}

void BackgroundExporter::open_result() {
    std::unique_lock lock(mutex_);
    const QUrl url = QUrl::fromLocalFile(result_);
    lock.unlock();
    QDesktopServices::openUrl(url);
}

std::optional<Phrase> BackgroundExporter::refusal_of(ExportFormat format) const {
    if (format != ExportFormat::video) return std::nullopt;
    const Outcome found = find_ffmpeg();
    return found ? std::nullopt : std::optional(found.error());
}

}  // namespace glasslog::gui::talk
