#include "gui/window/shell/document_folder.hpp"

#include "core/os/process.hpp"
#include "gui/app/parts/plain_text.hpp"

#include <QFile>
#include <QFileInfo>

namespace glasslog::gui {

std::vector<std::string> DocumentFolder::names() {
    std::vector<std::string> all;
    folder_.refresh();
    for (const QFileInfo& file : folder_.entryInfoList({"*.scenario"}, QDir::Files))
        all.push_back(file.completeBaseName().toStdString());
    return all;
}

std::string DocumentFolder::path_of(const std::string& name) const {
    return folder_.filePath(QString::fromStdString(name + ".scenario")).toStdString();
}

std::string DocumentFolder::read(const std::string& name) {
    const auto bytes = os::read_file(path_of(name));
    return std::string(bytes ? without_byte_order_mark(as_text(bytes->view())) : "");
}

// A file system without locks still has the comparison of the texts.
Expected<bool, Phrase> DocumentFolder::replace(const StoredDocument& known,
                                               const std::string& text) {
    const auto failure = [](const IoError& error) {
        return Unexpected{phrase("%1", error.text())};
    };
    if (const auto made = os::make_directories(folder_.path().toStdString()); !made)
        return failure(made.error());
    std::unique_ptr<QLockFile> lock;
    if (known.name != locked_name_) {
        lock = std::make_unique<QLockFile>(
            folder_.filePath(QString::fromStdString("." + known.name + ".lock")));
        lock->setStaleLockTime(0);  // It lasts as long as its process.
        if (!lock->tryLock(0) && lock->error() == QLockFile::LockFailedError) return false;
    }
    const std::string path = path_of(known.name);
    const QString file = QString::fromStdString(path);
    if (known.text.empty() ? QFileInfo::exists(file) : read(known.name) != known.text) return false;
    if (text.empty()) return QFile::remove(file);
    if (const auto written = os::replace_file(path, as_bytes(text)); !written)
        return failure(written.error());
    if (lock) {
        lock_ = std::move(lock);
        locked_name_ = known.name;
    }
    return true;
}

}  // namespace glasslog::gui
