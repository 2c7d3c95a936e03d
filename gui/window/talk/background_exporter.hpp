#pragma once

// The Exporter of the window. Its thread plays a copy of the run, and shares only the status with
// the screens.

#include "gui/app/exporter.hpp"

#include <QThread>

#include <functional>
#include <memory>
#include <mutex>

namespace glasslog::gui::talk {

class BackgroundExporter final : public Exporter {
public:
    // It must call write() once the user has chosen a path.
    using AskForPath = std::function<void(const ExportOrder& order)>;

    explicit BackgroundExporter(AskForPath ask_for_path) : ask_for_path_(std::move(ask_for_path)) {}

    // Cancels what is being written.
    ~BackgroundExporter();

    // Begins to write. It replaces no file but the one at `path`, which the user has agreed to.
    void write(const ExportOrder& order, const QString& path);

    // Returns when nothing is being written.
    void wait();

    std::optional<Phrase> refusal_of(ExportFormat format) const override;

    void begin(const ExportOrder& order) override { ask_for_path_(order); }

    ExportStatus status() const override;
    void cancel() override;
    void open_result() override;

private:
    void work(const ExportOrder& order, const QString& path);
    void report(ExportStatus status, const QString& result = {});

    AskForPath ask_for_path_;
    std::unique_ptr<QThread> thread_;
    mutable std::mutex mutex_;  // guards the members below while the thread runs
    ExportStatus status_;
    QString result_;  // the file, or the folder of several
};

}  // namespace glasslog::gui::talk
