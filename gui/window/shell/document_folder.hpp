#pragma once

// The documents of the workshop as .scenario files in one folder.

#include "gui/app/document/store.hpp"

#include <QDir>
#include <QLockFile>

#include <memory>

namespace glasslog::gui {

// A window locks the document that it has written last, so that no other one writes it meanwhile.
class DocumentFolder final : public DocumentStore {
public:
    // The folder is created with its first document.
    explicit DocumentFolder(const QString& path) : folder_(path) {}

    std::vector<std::string> names() override;
    std::string read(const std::string& name) override;
    Expected<bool, Phrase> replace(const StoredDocument& known, const std::string& text) override;
    std::string path_of(const std::string& name) const override;

private:
    QDir folder_;
    std::unique_ptr<QLockFile> lock_;
    std::string locked_name_;
};

}  // namespace glasslog::gui
